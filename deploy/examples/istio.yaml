# Publishes the gateway of a release named codegraph through Istio. Install the chart with
#   --set gateway.enabled=true --set 'http.hosts={codegraph.example.com}'
# Keep the nodes out of the mesh: they have their own mutual TLS and gossip over UDP. The TLS Secret
# belongs in the namespace of Istio's ingress gateway.
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  name: codegraph
spec:
  selector: {istio: ingressgateway}
  servers:
    - port: {number: 443, name: https, protocol: HTTPS}
      hosts: [codegraph.example.com]
      tls: {mode: SIMPLE, credentialName: codegraph-example-com}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: codegraph
spec:
  hosts: [codegraph.example.com]
  gateways: [codegraph]
  http:
    - route:
        - destination: {host: codegraph-gateway, port: {number: 7604}}
      timeout: 130s
      # A POST may write, so only requests that never reached a gateway are retried.
      retries: {attempts: 2, retryOn: "connect-failure,refused-stream"}
