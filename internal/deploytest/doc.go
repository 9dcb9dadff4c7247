// Package deploytest tests what is in deploy/ against real programs. Its tests need build tags:
//
//	deploy   the chart with Helm, and the alerts and dashboards with Prometheus (make test-deploy)
//	k8s      the images, the chart and the manifest on a Kubernetes control plane (make e2e-k8s)
//
// The k8s tests must run as root, in the private namespaces that scripts/e2e-k8s.sh creates. They
// stand in for the scheduler, the kubelet, DNS and kube-proxy. The stand-in enforces neither
// NetworkPolicies, resource limits nor seccomp profiles.
package deploytest
