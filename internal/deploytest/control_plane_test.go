//go:build k8s

package deploytest

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

const (
	apiURL    = "https://127.0.0.1:6443"
	namespace = "graph"
	bridgeIP  = "10.88.0.1"
)

// controlPlane is a real etcd, API server and controller manager.
type controlPlane struct {
	t      *testing.T
	dir    string
	token  string
	client *http.Client
}

// startControlPlane also points kubectl and Helm at a namespace with the restricted profile.
func startControlPlane(t *testing.T) *controlPlane {
	if os.Getenv("E2E_WORK") == "" {
		t.Fatal("run this test with make e2e-k8s")
	}
	c := &controlPlane{t: t, dir: filepath.Join(os.Getenv("E2E_WORK"), t.Name()), token: rand.Text()}
	must(t, os.Mkdir(c.dir, 0o755))
	key, cert := c.dir+"/accounts.key", c.dir+"/certs/apiserver.crt"
	run(t, "openssl", "genrsa", "-out", key, "2048")
	serve(t, c.dir, "etcd", "--data-dir="+c.dir+"/etcd", "--listen-peer-urls=http://127.0.0.1:2380",
		"--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379")
	serve(t, c.dir, "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
		"--bind-address=127.0.0.1", "--advertise-address="+bridgeIP, "--cert-dir="+c.dir+"/certs",
		"--token-auth-file="+write(t, c.dir, "tokens", c.token+",admin,admin,system:masters\n"),
		"--authorization-mode=RBAC", "--service-cluster-ip-range=10.89.0.0/24",
		"--service-account-issuer=test", "--service-account-key-file="+key,
		"--service-account-signing-key-file="+key)
	config := write(t, c.dir, "kubeconfig", fmt.Sprintf(`{apiVersion: v1, kind: Config,
current-context: c, contexts: [{name: c, context: {cluster: c, user: c, namespace: %s}}],
clusters: [{name: c, cluster: {server: %q, certificate-authority: %q}}],
users: [{name: c, user: {token: %q}}]}`, namespace, apiURL, cert, c.token))
	t.Setenv("KUBECONFIG", config)
	t.Setenv("HOME", c.dir)
	t.Setenv("XDG_CONFIG_HOME", c.dir)
	await(t, "the API server is ready", func() error {
		_, err := try("kubectl", "get", "--raw=/readyz")
		return err
	})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, cert)))
	c.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	serve(t, c.dir, "kube-controller-manager", "--kubeconfig="+config, "--leader-elect=false",
		"--secure-port=0",
		"--controllers=statefulset,deployment,replicaset,job,disruption,serviceaccount,"+
			"garbagecollector,pvc-protection")
	run(t, "kubectl", "create", "namespace", namespace)
	run(t, "kubectl", "label", "namespace", namespace,
		"pod-security.kubernetes.io/enforce=restricted", "pod-security.kubernetes.io/warn=restricted")
	return c
}

// call sends a request for a core resource of the namespace.
func (c *controlPlane) call(method, path string, in, out any) error {
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	req, err := http.NewRequest(method, apiURL+"/api/v1/namespaces/"+namespace+"/"+path,
		bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	req.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	resp, err := c.client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	if body, err = io.ReadAll(resp.Body); err != nil || resp.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s: %s: %w", method, path, resp.Status, body, err)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(body, out)
}

type fields = map[string]any

// pod has the fields that the stand-in for the kubelet acts on.
type pod struct {
	Metadata struct {
		Name, UID, DeletionTimestamp string
		Labels                       map[string]string
	}
	Spec struct {
		NodeName, Hostname, Subdomain, RestartPolicy string
		TerminationGracePeriodSeconds                int
		SecurityContext                              struct{ RunAsUser, RunAsGroup, FSGroup int }
		InitContainers, Containers                   []container
		Volumes                                      []volume
	}
}

type volume struct {
	Name              string
	ConfigMap, Secret *struct {
		Name, SecretName string
		DefaultMode      os.FileMode
		Items            []struct{ Key, Path string }
	}
	PersistentVolumeClaim *struct{ ClaimName string }
}

type container struct {
	Name, Image   string
	Command, Args []string
	Env           []struct {
		Name, Value string
		ValueFrom   *struct{ FieldRef struct{ FieldPath string } }
	}
	Ports []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	Lifecycle struct {
		PreStop struct{ Sleep struct{ Seconds int } }
	}
	StartupProbe, LivenessProbe, ReadinessProbe *probe
}

type probe struct {
	HTTPGet                                         struct{ Path, Port string }
	PeriodSeconds, TimeoutSeconds, FailureThreshold int
}

func (c *controlPlane) pods() ([]pod, error) {
	var list struct{ Items []pod }
	err := c.call(http.MethodGet, "pods", nil, &list)
	return list.Items, err
}
