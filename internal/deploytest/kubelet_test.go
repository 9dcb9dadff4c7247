//go:build k8s

package deploytest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/internal/pace"
)

// gitHost is the name in net/http/httptest's certificate. Pods resolve it to the test's server.
const gitHost = "example.com"

// kubelet runs the namespace's pods, and gives them DNS names and the client Service.
type kubelet struct {
	*controlPlane
	images sync.Map // image by name

	mu      sync.Mutex
	running map[string]*sandbox // by pod uid
}

// sandboxes numbers the pods of all tests. Each gets a new address, as on a real cluster.
var sandboxes atomic.Int32

func startKubelet(t *testing.T) *kubelet {
	k := &kubelet{controlPlane: startControlPlane(t), running: map[string]*sandbox{}}
	must(t, os.WriteFile(k.hostsFile(), nil, 0o644))
	service, err := net.Listen("tcp", ":7600")
	must(t, err)
	go k.proxy(service)
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() {
		for seen := map[string]bool{}; pace.Sleep(ctx, 300*time.Millisecond) == nil; {
			for _, s := range k.sync(seen) {
				all.Go(func() { k.runPod(ctx, s) })
			}
		}
	})
	t.Cleanup(func() {
		cancel()
		all.Wait()
		must(t, service.Close())
	})
	return k
}

// sync stops deleted pods and returns the new ones, each bound to its own host.
func (k *kubelet) sync(seen map[string]bool) (added []*sandbox) {
	pods, _ := k.pods() // the next round retries
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, p := range pods {
		if s := k.running[p.Metadata.UID]; s != nil && p.Metadata.DeletionTimestamp != "" {
			s.markDeleted()
		}
		p.Spec.NodeName = "host-" + p.Metadata.Name
		if seen[p.Metadata.UID] || k.call(http.MethodPost, "pods/"+p.Metadata.Name+"/binding",
			fields{"metadata": fields{"name": p.Metadata.Name},
				"target": fields{"name": p.Spec.NodeName}}, nil) != nil {
			continue
		}
		n := sandboxes.Add(1)
		s := &sandbox{kubelet: k, pod: p, netns: fmt.Sprint("pod", n), ip: fmt.Sprint("10.88.1.", n),
			home: filepath.Join(k.dir, fmt.Sprint(p.Metadata.Name, ".", n))}
		s.deleted, s.markDeleted = context.WithCancel(context.Background())
		seen[p.Metadata.UID], k.running[p.Metadata.UID], added = true, s, append(added, s)
	}
	if len(added) > 0 {
		k.writeHosts()
	}
	return added
}

func (k *kubelet) runPod(ctx context.Context, s *sandbox) {
	err := s.run(ctx)
	k.mu.Lock()
	delete(k.running, s.pod.Metadata.UID)
	k.writeHosts()
	k.mu.Unlock()
	_, netErr := try("ip", "netns", "delete", s.netns)
	if err == nil && s.deleted.Err() != nil {
		_ = k.call(http.MethodDelete, "pods/"+s.pod.Metadata.Name, fields{"gracePeriodSeconds": 0,
			"preconditions": fields{"uid": s.pod.Metadata.UID}}, nil) // it may be gone already
	}
	if err := errors.Join(err, netErr); err != nil {
		k.t.Errorf("pod %s: %v", s.pod.Metadata.Name, err)
	}
}

func (k *kubelet) hostsFile() string { return filepath.Join(k.dir, "hosts") }

// writeHosts overwrites the file that pods have mounted, without a moment in which it is empty.
func (k *kubelet) writeHosts() {
	text := "127.0.0.1 localhost\n" + bridgeIP + " codegraph " + gitHost + "\n"
	for _, s := range k.running {
		if spec := s.pod.Spec; spec.Subdomain != "" {
			text += fmt.Sprintf("%s %s %[2]s.%s.svc\n", s.ip, spec.Hostname+"."+spec.Subdomain, namespace)
		}
	}
	f, err := os.OpenFile(k.hostsFile(), os.O_WRONLY, 0)
	if err == nil {
		_, err = fmt.Fprintf(f, "%-2048s", text)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		k.t.Error(err)
	}
}

// proxy forwards each connection to a ready pod that the client Service selects.
func (k *kubelet) proxy(l net.Listener) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = client.Close() }()
			server, err := k.dialBackend()
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(server, client)
				_ = server.Close()
			}()
			_, _ = io.Copy(client, server)
		}()
	}
}

func (k *kubelet) dialBackend() (net.Conn, error) {
	var service struct {
		Spec struct {
			Selector map[string]string
			Ports    []struct{ TargetPort string }
		}
	}
	if err := k.call(http.MethodGet, "services/codegraph", nil, &service); err != nil {
		return nil, err
	}
	address := ""
	k.mu.Lock()
	for _, s := range k.running { // in random order
		selected := s.ready.Load() && s.deleted.Err() == nil
		for key, value := range service.Spec.Selector {
			selected = selected && s.pod.Metadata.Labels[key] == value
		}
		if selected {
			address = s.address(service.Spec.Ports[0].TargetPort)
		}
	}
	k.mu.Unlock()
	if address == "" {
		return nil, errors.New("no ready pod")
	}
	return net.DialTimeout("tcp", address, time.Second)
}
