# Publishes the gateway of a release named codegraph. Install the chart with
#   --set gateway.enabled=true --set 'http.hosts={codegraph.example.com}'
# The controller must pass the Host header on, and allow bodies of 25 MiB and two-minute requests.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: codegraph
spec:
  tls:
    - hosts: [codegraph.example.com]
      secretName: codegraph-example-com
  rules:
    - host: codegraph.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: codegraph-gateway, port: {name: http}}
