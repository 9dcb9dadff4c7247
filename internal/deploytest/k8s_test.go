//go:build k8s

package deploytest

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	cgctlPath = root + "/bin/cgctl"
	service   = "127.0.0.1:7600"
)

// cgctl reaches the cluster only through its Service.
func (k *kubelet) cgctl(args ...string) string {
	k.t.Helper()
	return run(k.t, cgctlPath, append(args, "--gateway")...)
}

func (k *kubelet) contains(text string, wants ...string) {
	k.t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			k.t.Fatalf("want %q in:\n%s", want, text)
		}
	}
}

// apply runs Helm or kubectl. The API server warns of a template outside the restricted profile.
func (k *kubelet) apply(program string, args ...string) {
	k.t.Helper()
	if out := run(k.t, program, args...); strings.Contains(out, "PodSecurity") {
		k.t.Fatal(out)
	}
}

func (k *kubelet) awaitRollout() {
	k.t.Helper()
	run(k.t, "kubectl", "rollout", "status", "statefulset/codegraph", "--timeout=5m")
}

// nodePods returns the uid of each node's pod, after checking its image.
func (k *kubelet) nodePods(image string) map[string]string {
	k.t.Helper()
	pods, err := k.pods()
	must(k.t, err)
	uids := map[string]string{}
	for _, p := range pods {
		if c := p.Spec.Containers[0]; c.Name == "codegraphd" {
			if uids[p.Metadata.Name] = p.Metadata.UID; c.Image != image {
				k.t.Fatalf("%s runs %s, want %s", p.Metadata.Name, c.Image, image)
			}
		}
	}
	return uids
}

// untouched checks that a step restarts none of the nodes.
func (k *kubelet) untouched(image string, step func()) {
	k.t.Helper()
	before := k.nodePods(image)
	step()
	k.awaitRollout()
	after := k.nodePods(image)
	maps.DeleteFunc(after, func(name, _ string) bool { return before[name] == "" })
	if !maps.Equal(before, after) {
		k.t.Fatalf("pods were replaced: %v, then %v", before, after)
	}
}

func (k *kubelet) secret(name, key string) string {
	var secret struct{ Data map[string][]byte }
	must(k.t, k.call(http.MethodGet, "secrets/"+name, nil, &secret))
	return write(k.t, k.dir, name+"-"+key, string(secret.Data[key]))
}

// serveRepository serves a git repository over HTTPS, and puts its CA into the ConfigMap git-ca.
func (k *kubelet) serveRepository() (url string) {
	dir := k.t.TempDir()
	write(k.t, dir, "shop.py", "def total():\n    return 1\n\ndef checkout():\n    return total()\n")
	for _, line := range []string{"init", "add .", "-c user.name=t -c user.email=t commit -m one"} {
		run(k.t, "git", append([]string{"-C", dir}, strings.Fields(line)...)...)
	}
	git, err := exec.LookPath("git")
	must(k.t, err)
	l, err := net.Listen("tcp", bridgeIP+":443")
	must(k.t, err)
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: &cgi.Handler{Path: git,
		Args: []string{"http-backend"},
		Env:  []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL="}}}}
	server.StartTLS()
	k.t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	run(k.t, "kubectl", "create", "configmap", "git-ca", "--from-literal=ca.crt="+string(ca))
	return "https://" + gitHost + "/.git"
}

// startLoad writes through the Service. The returned function stops it and checks that no write
// has failed and that each is stored once.
func (k *kubelet) startLoad() func() {
	client, err := codegraph.Dial(k.t.Context(), codegraph.Options{Addresses: []string{service},
		Gateway: true, TLSCA: os.Getenv("CGCTL_TLS_CA"), AuthTokenFile: os.Getenv("CGCTL_TOKEN_FILE")})
	must(k.t, err)
	ctx, cancel := context.WithCancel(k.t.Context())
	var all sync.WaitGroup
	written := 0
	all.Go(func() {
		for ; pace.Sleep(ctx, 100*time.Millisecond) == nil; written++ {
			rows, err := client.Query(context.Background(),
				&queryv1.ExecuteRequest{Query: "CREATE (:Load)"})
			if err == nil {
				for _, err = range rows.All() {
				}
			}
			if err != nil {
				k.t.Errorf("write %d: %v", written, err)
			}
		}
	})
	stop := sync.OnceFunc(func() { cancel(); all.Wait(); must(k.t, client.Close()) })
	k.t.Cleanup(stop)
	return func() {
		stop()
		stored := k.cgctl("query", "--strong", "MATCH (l:Load) RETURN '<' + toString(count(l)) + '>'")
		k.contains(stored, fmt.Sprintf("<%d>", written))
		k.cgctl("shard", "verify", "all")
		k.t.Logf("%d writes through the Service", written)
	}
}

const chartValues = `
image: {tag: v1}
config: {shards: 4}
backup: {location: "file:///backups"}
extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
extraVolumeMounts: [{name: backups, mountPath: /backups}]
worker:
  replicas: 0
  extraEnv: [{name: GIT_SSL_CAINFO, value: /etc/git-ca/ca.crt}]
  extraVolumes: [{name: git-ca, configMap: {name: git-ca}}]
  extraVolumeMounts: [{name: git-ca, mountPath: /etc/git-ca}]
`

func TestChart(t *testing.T) {
	k := startKubelet(t)
	for _, tag := range []string{":v1", ":v2"} {
		k.load("codegraphd"+tag, "codegraphd")
		k.load("codegraph-worker"+tag, "codegraph-worker")
	}
	k.install(k.load("codegraphd:crashing", "codegraphd"), "/bin/false", "/codegraphd")
	url := k.serveRepository()
	await(t, "the namespace refuses an unrestricted pod", func() error {
		out, err := try("kubectl", "run", "unrestricted", "--image=none", "--dry-run=server")
		if err == nil || !strings.Contains(out, "violates PodSecurity") {
			return fmt.Errorf("got %s", out)
		}
		return nil
	})

	values := write(t, k.dir, "values", chartValues)
	k.apply("helm", "install", "codegraph", chart, "--values", values)
	k.awaitRollout()
	t.Setenv("CGCTL_ADDRESS", service)
	t.Setenv("CGCTL_TLS_CA", k.secret("codegraph-tls", "ca.crt"))
	if out, err := try(cgctlPath, "--gateway", "repo", "list"); err == nil {
		t.Fatalf("served without a token: %s", out)
	}
	t.Setenv("CGCTL_TOKEN_FILE", k.secret("codegraph-auth", "token"))
	k.contains(k.cgctl("backup", "status"), "file:///backups")
	out, _ := try(cgctlPath, "--gateway", "repo", "add", url, "--name=shop", "--wait", "--timeout=12s")
	k.contains(out, "no worker has taken it")

	verify := k.startLoad()
	helm := func(values string) {
		k.apply("helm", "upgrade", "codegraph", chart, "--reuse-values", "--set", values)
	}
	k.untouched("codegraphd:v1", func() { helm("replicas=4,worker.replicas=1") })
	k.cgctl("repo", "sync", "shop", "--wait", "--timeout=2m")
	k.contains(k.cgctl("callers", "total", "--strong"), "checkout")
	k.wantWorkerUser("system:worker")
	k.cgctl("rebalance", "resume", "--wait", "--timeout=3m")
	k.wantReplicasOnAll(4)

	k.upgrade()
	k.untouched("codegraphd:v2", func() { helm("image.tag=v2,worker.autoscaling.enabled=true") })
	k.cgctl("upgrade", "rollback")
	k.untouched("codegraphd:v1", func() {})
	k.evict()
	verify()
	k.contains(k.cgctl("backup", "status"), "done")
	k.restore(values)
}

// wantWorkerUser checks whose token the worker pods have mounted.
func (k *kubelet) wantWorkerUser(user string) {
	k.t.Helper()
	secret := run(k.t, "kubectl", "get", "deployment/codegraph-worker",
		`-o=jsonpath={.spec.template.spec.volumes[?(@.name=="auth")].secret.secretName}`)
	token := k.secret(secret, "token")
	k.contains(k.cgctl("auth", "whoami", "--token-file", token), user)
	out, err := try(cgctlPath, "--gateway", "auth", "list", "--token-file", token)
	if (err != nil) != (user == "system:worker") {
		k.t.Fatalf("`auth list` as %s: %s", user, out)
	}
}

// restore follows the procedure of the chart's README, in the old namespace.
func (k *kubelet) restore(values string) {
	count := []string{"query", "--strong", "MATCH (l:Load) RETURN count(l)"}
	before, _, _ := strings.Cut(k.cgctl(count...), "#")
	k.cgctl("backup", "create", "--to=file:///backups", "--wait", "--timeout=2m")
	run(k.t, "helm", "uninstall", "codegraph")
	run(k.t, "kubectl", "delete", "pvc", "-l", "app.kubernetes.io/name=codegraph", "--timeout=3m")
	k.removeVolumes("data-codegraph-*")

	k.apply("helm", "install", "codegraph", chart, "--values", values, "--timeout=10m",
		"--set=restore.enabled=true,worker.replicas=1")
	k.awaitRollout()
	k.contains(k.cgctl(count...), before)
	k.contains(k.cgctl("callers", "total", "--strong"), "checkout")
	k.contains(k.cgctl("backup", "status"), "restore  done", "schedule: every")
	k.cgctl("repo", "sync", "shop", "--wait", "--timeout=2m")
	k.untouched("codegraphd:v1", func() { // a second restore would be refused, and fail this
		k.apply("helm", "upgrade", "codegraph", chart, "--reuse-values")
	})
}

// removeVolumes stands in for the provisioner, once their claims are deleted.
func (k *kubelet) removeVolumes(pattern string) {
	dirs, err := filepath.Glob(filepath.Join(k.dir, "claims", pattern))
	if err != nil || len(dirs) == 0 {
		k.t.Fatalf("no volumes match %s: %v", pattern, err)
	}
	for _, dir := range dirs {
		must(k.t, os.RemoveAll(dir))
	}
}

// TestChartUpgrade moves an installation of the previous release to this chart and its images.
func TestChartUpgrade(t *testing.T) {
	k := startKubelet(t)
	previous := os.Getenv("CODEGRAPH_PREVIOUS")
	k.loadRelease(":v1", previous)
	k.load("codegraphd:v2", "codegraphd")
	k.load("codegraph-worker:v2", "codegraph-worker")
	url := k.serveRepository()
	values := write(t, k.dir, "values", chartValues)
	helm := func(command, dir, set string) {
		k.apply("helm", command, "codegraph", dir, "--values", values,
			"--set=worker.replicas=1,resources.limits.memory=8Gi,"+set)
	}
	helm("install", previous+"/deploy/statefulset", "image.tag=v1")
	k.awaitRollout()
	t.Setenv("CGCTL_ADDRESS", service)
	t.Setenv("CGCTL_TLS_CA", k.secret("codegraph-tls", "ca.crt"))
	t.Setenv("CGCTL_TOKEN_FILE", k.secret("codegraph-auth", "token"))

	k.untouched("codegraphd:v1", func() { helm("upgrade", chart, "image.tag=v1") })
	k.wantWorkerUser("system:bootstrap")
	k.cgctl("repo", "add", url, "--name=shop", "--wait", "--timeout=2m")

	helm("upgrade", chart, "image.tag=v2,auth.workerToken=restricted,config.memory-limit=auto")
	k.awaitRollout()
	k.wantWorkerUser("system:worker")
	k.cgctl("repo", "sync", "shop", "--wait", "--timeout=2m")
	k.contains(run(t, "kubectl", "get", "configmap/codegraph", "-o=yaml"), "memory-limit: 5120MiB")
}

func (k *kubelet) wantReplicasOnAll(n int) {
	var list struct{ Nodes []struct{ Replicas int } }
	out := k.cgctl("node", "list", "-o=json")
	must(k.t, json.NewDecoder(strings.NewReader(out)).Decode(&list))
	for _, node := range list.Nodes {
		if node.Replicas > 0 {
			n--
		}
	}
	if n != 0 {
		k.t.Fatalf("not every node has replicas: %s", out)
	}
}

func (k *kubelet) upgrade() {
	start := []string{"upgrade", "start", "--gateway", "--statefulset=codegraph", "--canary-soak=5s",
		"--soak=2s", "--to"}
	before := k.nodePods("codegraphd:v1")
	out, _ := try(cgctlPath, append(start, "codegraphd:crashing")...)
	k.contains(out, "failed and is rolled back: codegraph-3", "CrashLoopBackOff")
	k.awaitRollout()
	for name, uid := range k.nodePods("codegraphd:v1") {
		if (uid != before[name]) != (name == "codegraph-3") {
			k.t.Fatalf("only the canary should have been replaced, but see %s:\n%s", name, out)
		}
	}
	began := time.Now()
	out = run(k.t, cgctlPath, append(start, "codegraphd:v2")...)
	k.t.Logf("upgraded in %v:\n%s", time.Since(began).Round(time.Second), out)
}

func (k *kubelet) evict() {
	evict := func(name string) error {
		return k.call(http.MethodPost, "pods/"+name+"/eviction", fields{"apiVersion": "policy/v1",
			"kind": "Eviction", "metadata": fields{"name": name}}, nil)
	}
	await(k.t, "the budget allows one eviction", func() error { return evict("codegraph-1") })
	k.contains(fmt.Sprint(evict("codegraph-2")), "429", "disruption budget")
	run(k.t, "kubectl", "wait", "pdb/codegraph", "--for=jsonpath={.status.disruptionsAllowed}=1",
		"--timeout=3m")
}

func TestManifest(t *testing.T) { upgradeManifest(t, os.Getenv("CODEGRAPH_PREVIOUS"), 2) }

func TestManifestOverFirstRelease(t *testing.T) {
	upgradeManifest(t, os.Getenv("CODEGRAPH_FIRST"), 1)
}

// upgradeManifest applies the plain manifest over an earlier release's, and then restarts the pods.
func upgradeManifest(t *testing.T, previous string, clusterVersion int) {
	k := startKubelet(t)
	k.loadRelease(":previous", previous)
	k.load("codegraphd:latest", "codegraphd")
	k.load("codegraph-worker:latest", "codegraph-worker")
	run(t, cgctlPath, "certs", "ca", "--dir", k.dir)
	run(t, cgctlPath, "certs", "node", "--dir", k.dir, "--name=tls",
		"*.codegraph-peers."+namespace+".svc", "codegraph", "127.0.0.1")
	run(t, "kubectl", "create", "secret", "generic", "codegraph-tls", "--from-file", k.dir+"/ca.crt",
		"--from-file", k.dir+"/tls.crt", "--from-file", k.dir+"/tls.key")
	t.Setenv("CGCTL_ADDRESS", service)
	t.Setenv("CGCTL_TLS_CA", k.dir+"/ca.crt")
	k.apply("kubectl", "apply", "-f", write(t, k.dir, "previous.yaml", strings.ReplaceAll(
		read(t, previous+"/deploy/statefulset/codegraph.yaml"), ":latest", ":previous")))
	k.awaitRollout()
	k.contains(k.cgctl("upgrade", "status"), fmt.Sprintf("# cluster version %d", clusterVersion))

	verify := k.startLoad()
	k.apply("kubectl", "apply", "-f", chart+"/codegraph.yaml")
	k.awaitRollout()
	k.cgctl("upgrade", "finalize")
	before := k.nodePods("codegraphd:latest")
	run(t, "kubectl", "rollout", "restart", "statefulset/codegraph")
	k.awaitRollout()
	for name, uid := range k.nodePods("codegraphd:latest") {
		if uid == before[name] {
			t.Errorf("%s was not restarted", name)
		}
	}
	verify()
}
