# Generated from the chart by `make manifest`. README.md says what to prepare.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: "codegraph"}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7600}, {port: 7601}, {port: 7602}, {port: 7602, protocol: UDP}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: "codegraph"}
    - ports: [{port: 7600}, {port: 7604}]
    - ports: [{port: 7603}]
---
# Workers accept no connections.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: codegraph-worker
  labels: {app.kubernetes.io/name: codegraph-worker}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: codegraph-worker}
  policyTypes: [Ingress]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: "codegraph"}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
  annotations: {codegraph/defaults: "3"} # tells upgrades which defaults the installation had
data:
  node.yaml: |
    cache-size: 512MiB
    log-level: info
    memory-limit: 2560MiB
    retention: 24h
    workers: 0
---
# Lists nodes from the moment they start: they must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: codegraph-peers
  labels: {app.kubernetes.io/name: "codegraph", app.kubernetes.io/component: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: "codegraph"}
  ports:
    - {name: peer, port: 7601, targetPort: peer}
    - {name: gossip, port: 7602, targetPort: gossip}
    - {name: gossip-udp, port: 7602, targetPort: gossip-udp, protocol: UDP}
---
# For clients: any ready node takes any request.
apiVersion: v1
kind: Service
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: "codegraph"}
  ports:
    - {name: client, port: 7600, targetPort: client}
    - {name: https, port: 7604, targetPort: http}
---
# Workers parse untrusted repositories, so they run apart from the nodes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: codegraph-worker
  labels: {app.kubernetes.io/name: codegraph-worker}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: codegraph-worker}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: codegraph-worker
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # CODEGRAPH_* in the environment are settings
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      nodeSelector: {}
      tolerations: []
      containers:
        - name: worker
          image: "codegraph-worker:latest"
          imagePullPolicy: IfNotPresent
          command: [/cgctl]
          args: [job, work, --cache=/var/cache/codegraph/clones, --memory-mib=2GiB]
          env:
            - {name: CGCTL_ADDRESS, value: "codegraph:7600"}
            - {name: CGCTL_TLS_CA, value: /etc/codegraph-tls/ca.crt}
          resources:
            limits:
              memory: 5Gi
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: cache, mountPath: /var/cache/codegraph}
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/codegraph-tls, readOnly: true}
      volumes:
        - name: cache
          emptyDir: {sizeLimit: 20Gi}
        - name: tmp
          emptyDir: {}
        - name: tls
          secret:
            secretName: codegraph-tls
            items: [{key: ca.crt, path: ca.crt}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: codegraph
  labels: {app.kubernetes.io/name: "codegraph"}
spec:
  serviceName: codegraph-peers
  replicas: 3
  # The nodes bootstrap together: none is ready until all have started.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: "codegraph"}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: codegraph
      annotations:
        checksum/config: "07d8816f10f88ca11880707fb648e76585f97861aac27ff3893d25962191cb76"
        prometheus.io/scrape: "true"
        prometheus.io/port: "7603"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: codegraph
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false # CODEGRAPH_* in the environment are settings
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      nodeSelector: {}
      tolerations: []
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/name: codegraph
            topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: "codegraph"}
      containers:
        - name: codegraphd
          image: "codegraphd:latest"
          imagePullPolicy: IfNotPresent
          command: [/codegraphd]
          args:
            - start
            - --config=/etc/codegraph/node.yaml
            - --data-dir=/var/lib/codegraph
            - --cluster-name=codegraph
            - --listen-client=0.0.0.0:7600
            - --listen-peer=0.0.0.0:7601
            - --listen-gossip=0.0.0.0:7602
            - --listen-ops=0.0.0.0:7603
            - --advertise-host=$(POD_NAME).codegraph-peers.$(POD_NAMESPACE).svc
            - --join=codegraph-0.codegraph-peers:7602,codegraph-1.codegraph-peers:7602,codegraph-2.codegraph-peers:7602
            - --bootstrap-expect=3
            - --locality=zone=$(ZONE),host=$(NODE_NAME)
            - --tls-cert=/etc/codegraph-tls/tls.crt
            - --tls-key=/etc/codegraph-tls/tls.key
            - --tls-ca=/etc/codegraph-tls/ca.crt
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: ZONE # empty before Kubernetes 1.35
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: CODEGRAPH_LISTEN_HTTP, value: "0.0.0.0:7604"}
            - {name: CODEGRAPH_HTTP_HOSTS, value: "codegraph,codegraph.default,codegraph.default.svc,codegraph.default.svc.cluster.local"}
            # For `kubectl exec POD -- /cgctl`.
            - {name: CGCTL_ADDRESS, value: "codegraph:7600"}
            - {name: CGCTL_TLS_CA, value: /etc/codegraph-tls/ca.crt}
          ports:
            - {name: client, containerPort: 7600}
            - {name: peer, containerPort: 7601}
            - {name: gossip, containerPort: 7602}
            - {name: gossip-udp, containerPort: 7602, protocol: UDP}
            - {name: ops, containerPort: 7603}
            - {name: http, containerPort: 7604}
          # Keeps serving until the Service has dropped the pod.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          # Ten minutes to find the other nodes and replay the log.
          startupProbe:
            httpGet: {path: /startupz, port: ops}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready only once the replicas have caught up, so a rollout keeps every quorum.
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "1"
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/codegraph}
            - {name: config, mountPath: /etc/codegraph, readOnly: true}
            - {name: tls, mountPath: /etc/codegraph-tls, readOnly: true}
      volumes:
        - name: config
          configMap: {name: codegraph}
        - name: tls
          secret: {secretName: codegraph-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
