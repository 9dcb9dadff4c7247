//go:build deploy

package deploytest

import (
	"errors"
	"io"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/codegraphdb/codegraph/node/settings"
)

func template(values string) (string, error) {
	return try("helm", "template", "db", chart, "--namespace=ns", "--kube-version=1.34.0",
		"--set="+values)
}

// render returns the objects by kind and name. Duplicate keys are an error.
func render(t *testing.T, values string) map[string]map[string]any {
	t.Helper()
	text, err := template(values)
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
		{"", "Deployment/db-worker", []string{"replicas: 1", "db-auth"}, []string{"ca.key"}},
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
		"gateway.enabled=true,http.webhookSecret=s": "webhookTokenSecret"} {
		if out, err := template(values); err == nil || !strings.Contains(out, want) {
			t.Errorf("%s: want an error about %q, got %v", values, want, err)
		}
	}
}
