# Three nodes and a worker on one machine, for evaluation: no TLS and no authentication, with the
# client ports published on loopback only.
#
#   docker compose -f deploy/compose.yaml up --build --wait
#   cgctl --gateway status
name: codegraph

x-node: &node
  build: {context: .., target: node}
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 20s
  environment:
    CODEGRAPH_INSECURE: "true"
    CODEGRAPH_BOOTSTRAP_EXPECT: "3"
    CODEGRAPH_JOIN: node-1:7602,node-2:7602,node-3:7602
    CODEGRAPH_LISTEN_CLIENT: 0.0.0.0:7600
    CODEGRAPH_LISTEN_PEER: 0.0.0.0:7601
    CODEGRAPH_LISTEN_GOSSIP: 0.0.0.0:7602
    CODEGRAPH_LISTEN_OPS: 0.0.0.0:7603
    CODEGRAPH_LISTEN_HTTP: 0.0.0.0:7604
  healthcheck:
    test: [CMD, /cgctl, status]
    interval: 5s
    start_period: 60s

services:
  node-1:
    <<: *node
    command: [start, --advertise-host=node-1]
    ports: ["127.0.0.1:7600:7600", "127.0.0.1:7604:7604"]
    volumes: ["node-1:/var/lib/codegraph"]
  node-2:
    <<: *node
    command: [start, --advertise-host=node-2]
    ports: ["127.0.0.1:7610:7600"]
    volumes: ["node-2:/var/lib/codegraph"]
  node-3:
    <<: *node
    command: [start, --advertise-host=node-3]
    ports: ["127.0.0.1:7620:7600"]
    volumes: ["node-3:/var/lib/codegraph"]
  worker:
    build: {context: .., target: worker}
    command: [job, work, --insecure, "--address=node-1:7600,node-2:7600,node-3:7600"]
    cap_drop: [ALL]
    restart: unless-stopped
    depends_on: [node-1, node-2, node-3]

volumes:
  node-1:
  node-2:
  node-3:
