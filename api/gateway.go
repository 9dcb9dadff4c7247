package api

// ClientAddressHeader is the metadata key under which a gateway passes its caller's IP address. A
// node believes it only from the gateway in its own process, but takes any call that has it as
// not local.
const ClientAddressHeader = "codegraph-client-address"
