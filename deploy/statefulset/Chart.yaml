apiVersion: v2
name: codegraph
description: A distributed, sharded graph database for source code
type: application
version: 0.1.0
appVersion: latest
kubeVersion: ">=1.30.0-0"
