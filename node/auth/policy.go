package auth

import (
	"strings"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

// level is the least that a method requires of its caller.
type level uint8

const (
	unlisted    level = iota // denied to everyone (A1)
	public                   // no credentials
	member                   // valid credentials, or a grant to the anonymous user
	reader                   // a role on some repository
	lister                   // a role on some repository, or the monitor role
	monitor                  // the monitor role
	writer                   // the writer role on some repository
	graphWriter              // the writer role on *
	admin
)

// policy is how one method is guarded.
type policy struct {
	level level
	// check tests the request; it also runs while authentication is off.
	check func(c *Call, req any) error
	// filter edits the response of a unary call.
	filter     func(c *Call, resp any) error
	audited    bool
	diagnostic bool // served by a node that has lost the meta leader
	unmetered  bool // a step of an import or job, which must not fail halfway on the rate limit
}

// policies has an entry for each method of the client port. An entry for a whole service, which
// ends in a slash, covers the methods that have none.
var policies = map[string]policy{
	"/grpc.health.v1.Health/":                    {level: public},
	"/grpc.reflection.v1.ServerReflection/":      {level: member},
	"/grpc.reflection.v1alpha.ServerReflection/": {level: member},

	// Each request of a conversation passes through the policy of its own method.
	queryAPI + "ConversationService/Converse": {level: public},
	// Handlers limit these to the caller's repositories and queries (A3), and Execute checks each
	// change of a statement that writes.
	queryAPI + "QueryService/Execute":       {level: reader},
	queryAPI + "QueryService/Explain":       {level: reader},
	queryAPI + "QueryService/GetSymbol":     {level: reader},
	queryAPI + "QueryService/SearchSymbols": {level: reader},
	queryAPI + "QueryService/Neighbors":     {level: reader},
	queryAPI + "QueryService/Callers":       {level: reader},
	queryAPI + "QueryService/Callees":       {level: reader},
	queryAPI + "QueryService/Impact":        {level: reader},
	queryAPI + "QueryService/FindPath":      {level: reader},
	queryAPI + "QueryService/Export":        {level: reader},
	queryAPI + "QueryService/Await":         {level: reader},
	queryAPI + "QueryService/ListQueries":   {level: reader},
	queryAPI + "QueryService/CancelQuery":   {level: reader, audited: true},
	queryAPI + "SearchService/Search":       {level: reader},
	queryAPI + "SearchService/GetSource":    {level: reader},
	queryAPI + "VertexService/GetVertices":  {level: reader},
	queryAPI + "AnalysisService/":           {level: reader},

	writeAPI + "WriteService/Mutate":     {level: graphWriter, check: auditDeletes},
	writeAPI + "WriteService/MutateMany": {level: graphWriter, check: auditDeletes},

	ingestAPI + "IngestService/Map":     {level: member, unmetered: true},
	ingestAPI + "IngestService/Open":    {level: writer, check: checkOpen, filter: askForPaths},
	ingestAPI + "IngestService/Base":    {level: reader, check: checkBase, unmetered: true},
	ingestAPI + "IngestService/Write":   {level: writer, check: checkBatch, unmetered: true},
	ingestAPI + "IngestService/Renew":   {level: writer, check: checkImport, unmetered: true},
	ingestAPI + "IngestService/Commit":  {level: writer, check: checkImport, unmetered: true},
	ingestAPI + "IngestService/Abort":   {level: writer, check: checkImport, unmetered: true},
	ingestAPI + "IngestService/Audited": {level: reader},

	ingestAPI + "EmbeddingService/GetModel":     {level: lister, filter: filterModel},
	ingestAPI + "EmbeddingService/SetModel":     {level: admin, audited: true},
	ingestAPI + "EmbeddingService/Embed":        {level: writer, unmetered: true},
	ingestAPI + "EmbeddingService/ReadDocument": {level: reader, unmetered: true},

	adminAPI + "AdminService/":           adminService,
	adminAPI + "AdminService/Status":     {level: member, filter: filterStatus, diagnostic: true},
	adminAPI + "AdminService/ListNodes":  {level: monitor, diagnostic: true},
	adminAPI + "AdminService/ListShards": {level: monitor, diagnostic: true},
	adminAPI + "AdminService/ListRepositories": {level: lister, check: checkListed,
		filter: filterRepositories},

	adminAPI + "AuthService/":                  adminService,
	adminAPI + "AuthService/WhoAmI":            {level: member},
	adminAPI + "BackupService/":                adminService,
	adminAPI + "PlacementService/":             adminService,
	adminAPI + "PlacementService/GetPlacement": {level: monitor, diagnostic: true},
	adminAPI + "UpgradeService/":               adminService,

	adminAPI + "BackupService/GetBackupStatus":    {level: monitor},
	adminAPI + "BackupPinService/":                adminService,
	adminAPI + "BackupPinService/ListBackupPins":  {level: monitor},
	adminAPI + "UpgradeService/GetClusterVersion": {level: monitor},

	adminAPI + "JobService/AddJob": {level: writer, check: checkAddJob, filter: filterJob,
		audited: true},
	adminAPI + "JobService/ListSources": {level: lister, check: checkListSources,
		filter: filterSources},
	adminAPI + "JobService/ForgetSource": {level: writer, check: checkForgetSource, audited: true},
	adminAPI + "JobService/LeaseJob":     {level: admin, unmetered: true},
	adminAPI + "JobService/RenewJob":     {level: admin, unmetered: true},
	adminAPI + "JobService/EndJob":       {level: admin, unmetered: true},

	operationsAPI:                    adminService,
	operationsAPI + "ListOperations": {level: lister, filter: filterOperations},
	operationsAPI + "GetOperation":   {level: lister, check: checkOperation, filter: filterOperation},
	operationsAPI + "WaitOperation":  {level: lister, check: checkOperation, filter: filterOperation},
}

const (
	queryAPI      = "/codegraph.query.v1."
	writeAPI      = "/codegraph.write.v1."
	ingestAPI     = "/codegraph.ingest.v1."
	adminAPI      = "/codegraph.admin.v1."
	operationsAPI = "/google.longrunning.Operations/"
)

// adminService is the policy of a service for admins. Its methods are audited, except those whose
// names begin with Get or List.
var adminService = policy{level: admin, audited: true}

func policyOf(method string) policy {
	if p, ok := policies[method]; ok {
		return p
	}
	at := strings.LastIndexByte(method, '/') + 1
	p := policies[method[:at]]
	if strings.HasPrefix(method[at:], "Get") || strings.HasPrefix(method[at:], "List") {
		p.audited = false
	}
	return p
}

// HasPolicy reports whether the table covers a method.
func HasPolicy(method string) bool { return policyOf(method).level != unlisted }

func (l level) admit(p *Principal) error {
	switch {
	case l == unlisted:
		return graph.Errorf(op, graph.KindForbidden, "this method has no access policy")
	case l == graphWriter:
		return p.RequireGraphWrite()
	case (l == member || l == lister || l == monitor) && p.monitors():
		return nil
	case l == monitor:
		return p.forbid("the monitor or admin role")
	case l == admin && !p.IsAdmin():
		return p.forbid("the admin role")
	case l == writer && !p.has(access.Writer, anyPattern):
		return p.forbid("the writer role")
	case (l == reader || l == lister || !p.Identified()) && !p.has(access.Reader, anyPattern):
		return p.forbid("the reader role")
	}
	return nil
}
