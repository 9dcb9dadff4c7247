//go:build deploy

package deploytest

import (
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/codegraphdb/codegraph/node/settings"
)

var digest = "sha256:" + strings.Repeat("0a", 32)

func template(dir, values string, flags ...string) (string, error) {
	return try("helm", append([]string{"template", "db", dir, "--namespace=ns",
		"--kube-version=1.34.0", "--set=" + values}, flags...)...)
}

func render(t *testing.T, values string, flags ...string) map[string]map[string]any {
	t.Helper()
	return renderChart(t, chart, values, flags...)
}

// renderChart returns the objects by kind and name. Duplicate keys are an error.
func renderChart(t *testing.T, dir, values string, flags ...string) map[string]map[string]any {
	t.Helper()
	text, err := template(dir, values, flags...)
	must(t, err)
	objects := map[string]map[string]any{}
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var o map[string]any
		if err := decoder.Decode(&o); errors.Is(err, io.EOF) {
			return objects
		} else if must(t, err); o != nil {
			objects[o["kind"].(string)+"/"+o["metadata"].(map[string]any)["name"].(string)] = o
		}
	}
}

func TestChartOptions(t *testing.T) {
	for _, c := range []struct {
		values, object string
		has, lacks     []string
	}{
		{"", "StatefulSet/db", []string{"--auth-bootstrap-token-file", "--gossip-key-file",
			"'*.db-peers.ns.svc'", "requiredDuringScheduling"}, nil},
		{"", "Deployment/db-worker", []string{"replicas: 1", "secretName: db-worker-token"},
			[]string{"ca.key", "db-auth"}},
		{"", "StatefulSet/db", []string{"CODEGRAPH_AUTH_WORKER_TOKEN_FILE", "db-worker-token"}, nil},
		{"", "Secret/db-worker-token", []string{"token: ", "resource-policy: keep"}, nil},
		{"auth.workerToken=admin", "Deployment/db-worker", []string{"db-auth"}, nil},
		{"auth.existingSecret=a", "Deployment/db-worker", []string{"secretName: a\n"}, nil},
		{"auth.existingSecret=a,auth.workerSecret=w", "Deployment/db-worker",
			[]string{"secretName: w\n"}, []string{"secretName: a\n"}},
		{"auth.enabled=false", "StatefulSet/db", nil, []string{"WORKER_TOKEN"}},
		{"image.digest=" + digest, "StatefulSet/db", []string{"codegraphd@" + digest},
			[]string{"codegraphd:"}},
		{"worker.image.digest=" + digest, "Deployment/db-worker", []string{"worker@" + digest}, nil},
		{"gateway.enabled=true,image.digest=" + digest, "Deployment/db-gateway-blue",
			[]string{"codegraphd@" + digest}, nil},
		{"gateway.enabled=true,gateway.tracks.blue.tag=v3,image.digest=" + digest,
			"Deployment/db-gateway-blue", []string{"codegraphd:v3"}, []string{digest}},
		{"gateway.enabled=true,config.oidc-issuer=https://id.example", "Deployment/db-gateway-blue",
			[]string{"CODEGRAPH_OIDC_ISSUER", "https://id.example"}, nil},
		{"podLabels.team=a", "StatefulSet/db", []string{"team: a"}, nil},
		{"worker.podLabels.team=a,worker.affinity.podAffinity.x=y", "Deployment/db-worker",
			[]string{"team: a", "podAffinity"}, nil},
		{"gateway.enabled=true,gateway.podLabels.team=a,gateway.affinity.podAffinity.x=y",
			"Deployment/db-gateway-blue", []string{"team: a", "podAffinity"}, nil},
		{"affinity.nodeAffinity.x=y,affinity.podAntiAffinity." +
			"requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=rack", "StatefulSet/db",
			[]string{"nodeAffinity", "topologyKey: rack", "topologyKey: kubernetes.io/hostname"}, nil},
		{"podSecurityContext.runAsUser=null,podSecurityContext.fsGroup=7," +
			"securityContext.readOnlyRootFilesystem=false", "Deployment/db-worker",
			[]string{"fsGroup: 7", "runAsNonRoot: true", "readOnlyRootFilesystem: false", "- ALL"},
			[]string{"runAsUser"}},
		{"worker.knownHosts=git.example ssh-ed25519 AAAA", "ConfigMap/db-known-hosts",
			[]string{"git.example ssh-ed25519 AAAA"}, nil},
		{"worker.knownHosts=x", "Deployment/db-worker", []string{"/etc/ssh/ssh_known_hosts"}, nil},
		{"backup.location=s3://b/p,restore.enabled=true,podLabels.team=a", "Job/db-restore",
			[]string{"--from=s3://b/p", "hook: post-install\n", "team: a"}, []string{"--backup"}},
		{"restore.enabled=true,restore.from=s3://old/p,restore.backup=id,restore.asOf=2026-01-02",
			"Job/db-restore", []string{"--from=s3://old/p", "--backup=id", "--as-of=2026-01-02"}, nil},
		{"backup.location=s3://b/p,restore.enabled=true,restore.from=s3://old/p", "ConfigMap/db",
			[]string{"backup-locations: s3://b/p,s3://old/p"}, nil},
		{"http.hosts={a.example},http.webhookSecret=hook", "StatefulSet/db", []string{"0.0.0.0:7604",
			"db.ns.svc.cluster.local,a.example", "secretName: hook", "codegraph-webhook/secrets"}, nil},
		{"http.enabled=false", "Service/db", nil, []string{"7604"}},
		{"gateway.enabled=true", "Deployment/db-gateway-blue", []string{"--address=db:7600",
			"db-gateway.ns.svc", "--http-tls=off"}, []string{"db-auth", "tls.key", "replicas"}},
		{"gateway.enabled=true", "HorizontalPodAutoscaler/db-gateway-blue", []string{"name: cpu"}, nil},
		{"gateway.enabled=true,gateway.tracks.green.tag=v3", "Deployment/db-gateway-green",
			[]string{"codegraphd:v3"}, nil},
		{"gateway.enabled=true,gateway.tracks.green.tag=v3,gateway.active=green", "Service/db-gateway",
			[]string{"track: green"}, nil},
		{"replicas=5", "StatefulSet/db", []string{"db-2.db-peers:7602\n", "expect=3"}, nil},
		{"placement.hosts=preferred", "StatefulSet/db", []string{"preferredDuring"},
			[]string{"requiredDuring"}},
		{"tls.mode=existing,tls.secretName=own", "StatefulSet/db", []string{"secretName: own"},
			[]string{"initContainers"}},
		{"tls.mode=cert-manager", "Certificate/db", []string{"codegraph://db/peer", "name: db-ca"}, nil},
		{"tls.mode=cert-manager,tls.issuerRef.name=own,tls.extraNames={lb.example}", "Certificate/db",
			[]string{"name: own", "- lb.example"}, nil},
		{"worker.autoscaling.enabled=true", "Deployment/db-worker", nil, []string{"replicas"}},
		{"worker.autoscaling.enabled=true", "HorizontalPodAutoscaler/db-worker",
			[]string{"codegraph_job_backlog"}, nil},
		{"worker.tokenSecret=own", "Deployment/db-worker", []string{"own"}, []string{"db-auth"}},
		{"networkPolicy.clientsFrom[0].podSelector.matchLabels.app=shop", "NetworkPolicy/db",
			[]string{"app: shop", "- db-worker"}, nil},
		{"backup.location=s3://b/p,backup.keySecret=k", "Job/db-backup", []string{"--to=s3://b/p"}, nil},
		{"monitoring.serviceMonitor=true,monitoring.labels.release=p", "ServiceMonitor/db",
			[]string{"replacement: ns/db", "release: p"}, nil},
		{"monitoring.serviceMonitor=true", "Service/db-peers", []string{"name: ops"}, nil},
		{"monitoring.rules=true", "PrometheusRule/db", []string{"alert: CodegraphNodeDown"}, nil},
		{"monitoring.dashboards=true", "ConfigMap/db-dashboards", []string{"overview.json"}, nil},
	} {
		object := render(t, c.values)[c.object]
		text, err := yaml.Marshal(object)
		if err != nil || object == nil {
			t.Fatalf("%q renders no %s: %v", c.values, c.object, err)
		}
		for _, want := range c.has {
			if !strings.Contains(string(text), want) {
				t.Errorf("%q: %s lacks %q:\n%s", c.values, c.object, want, text)
			}
		}
		for _, unwanted := range c.lacks {
			if strings.Contains(string(text), unwanted) {
				t.Errorf("%q: %s has %q", c.values, c.object, unwanted)
			}
		}
	}
}

func TestChartConfigLoads(t *testing.T) {
	config := render(t, "backup.location=s3://bucket/p,backup.keySecret=k,config.shards=32,"+
		"tracing.endpoint=http://collector:4318")["ConfigMap/db"]["data"].(map[string]any)
	file := write(t, t.TempDir(), "node.yaml", config["node.yaml"].(string))
	o, err := settings.Load(map[string]string{"config": file}, func(string) string { return "" })
	if err != nil || o.Shards != 32 || len(o.BackupLocations) != 1 || o.TraceEndpoint == nil {
		t.Errorf("%v:\n%s", err, config["node.yaml"])
	}
}

func TestChartRefusesBadValues(t *testing.T) {
	for values, want := range map[string]string{"replica=3": "replica", "replicas=2": "at least",
		"tls.mode=none": "mode", "config.insecure=true": "insecure", "backup.location=b": "location",
		"bootstrapExpect=2": "bootstrapExpect", "gateway.enabled=true,gateway.active=red": "active",
		"gateway.enabled=true,http.webhookSecret=s": "webhookTokenSecret",
		"restore.enabled=true":                      "restore.from", "image.digest=v3": "digest",
		"resources.limits.memory=4GiB": "usable size", "auth.workerSecret=db-auth": "admin's",
		"worker.tokenSecret=a,auth.workerSecret=b": "only one",
		`podLabels.app\.kubernetes\.io/name=x`:     "cannot replace"} {
		if out, err := template(chart, values); err == nil || !strings.Contains(out, want) {
			t.Errorf("%s: want an error about %q, got %v", values, want, err)
		}
	}
}

func TestChartMemoryLimit(t *testing.T) {
	for _, c := range []struct{ values, flag, want string }{
		{"", "", "2560MiB"},
		{"resources.limits.memory=16Gi", "", "10240MiB"},
		{"resources.limits.memory=1.5Gi", "", "960MiB"},
		{"resources.limits.memory=2048Mi", "", "1280MiB"},
		{"resources.limits.memory=8G", "", "4768MiB"},
		{"resources.limits.memory=8e9", "", "4768MiB"},
		{"resources.limits.memory=8589934592", "", "5120MiB"},
		{"", "--set-json=resources.limits.memory=8589934592", "5120MiB"},
		{"resources.limits=null", "", "2560MiB"},
		{"resources=null", "", "2560MiB"},
		{"resources.limits.memory=16Gi,config.memory-limit=3GiB", "", "3GiB"},
		{"resources.limits.memory=16Gi", "--is-upgrade", "2560MiB"},
		{"resources.limits.memory=16Gi,config.memory-limit=auto", "--is-upgrade", "10240MiB"},
	} {
		data := render(t, c.values, strings.Fields(c.flag)...)["ConfigMap/db"]["data"].(map[string]any)
		if config := data["node.yaml"].(string); !strings.Contains(config, "memory-limit: "+c.want) {
			t.Errorf("%s %s: want %s in:\n%s", c.values, c.flag, c.want, config)
		}
	}
}

// An upgrade of the previous release's installation changes no object, so it restarts no pod.
func TestChartKeepsAnExistingInstallation(t *testing.T) {
	previous := os.Getenv("CODEGRAPH_PREVIOUS") + "/deploy/statefulset"
	reused := t.TempDir() // the chart as `helm upgrade --reuse-values` sees it
	must(t, os.CopyFS(reused, os.DirFS(chart)))
	write(t, reused, "values.yaml", read(t, previous+"/values.yaml"))
	for _, values := range []string{"", "auth.enabled=false,placement.hosts=preferred,image.tag=v2",
		"resources.limits.memory=16Gi,backup.location=s3://b/p?region=r,backup.keep=1000000",
		"gateway.enabled=true,gateway.tracks.green.tag=v3,worker.tokenSecret=own,worker.image.tag=w",
		"auth.existingSecret=a,config.memory-limit=1GiB,tls.mode=cert-manager"} {
		want := renderChart(t, previous, values, "--is-upgrade")
		for _, dir := range []string{chart, reused} {
			got := renderChart(t, dir, values, "--is-upgrade")
			if len(got) != len(want) {
				t.Errorf("%q: %d objects, were %d", values, len(got), len(want))
			}
			for name, object := range want {
				if !strings.HasPrefix(name, "Secret/") && !reflect.DeepEqual(got[name], object) {
					t.Errorf("%q: %s is now\n%v\nand was\n%v", values, name, got[name], object)
				}
			}
		}
	}
}
