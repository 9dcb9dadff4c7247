//go:build k8s

package deploytest

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/internal/pace"
)

const restartBackoff = 5 * time.Second

// sandbox is the life of a pod with one container.
type sandbox struct {
	*kubelet
	pod             pod
	netns, ip, home string
	deleted         context.Context
	markDeleted     context.CancelFunc
	ready           atomic.Bool
	restarts        int
}

// run returns when the pod has succeeded or is deleted, or when ctx ends.
func (s *sandbox) run(ctx context.Context) error {
	if err := s.prepare(); err != nil {
		return err
	}
	for _, c := range s.pod.Spec.InitContainers {
		cmd, err := s.start(c)
		if err == nil {
			err = cmd.Wait()
		}
		if err != nil {
			return fmt.Errorf("init container %s: %w", c.Name, err)
		}
	}
	for ; ctx.Err() == nil && s.deleted.Err() == nil; s.restarts++ {
		cmd, err := s.start(s.pod.Spec.Containers[0])
		if err != nil {
			return err
		}
		s.report("Running", fields{"running": fields{}})
		s.supervise(ctx, cmd)
		s.ready.Store(false)
		if cmd.ProcessState.Success() && s.pod.Spec.RestartPolicy != "Always" {
			s.report("Succeeded", fields{"terminated": fields{"exitCode": 0, "reason": "Completed"}})
			return nil
		}
		if ctx.Err() == nil && s.deleted.Err() == nil {
			s.report("Running", fields{"waiting": fields{"reason": "CrashLoopBackOff"}})
			_ = pace.Sleep(s.deleted, restartBackoff)
		}
	}
	return nil
}

func (s *sandbox) report(phase string, state fields) {
	c, ready := s.pod.Spec.Containers[0], map[bool]string{true: "True", false: "False"}
	err := s.call(http.MethodPatch, "pods/"+s.pod.Metadata.Name+"/status", fields{"status": fields{
		"phase": phase, "podIP": s.ip, "podIPs": []fields{{"ip": s.ip}},
		"conditions": []fields{{"type": "Ready", "status": ready[s.ready.Load()],
			"lastTransitionTime": time.Now().UTC().Format(time.RFC3339)}},
		"containerStatuses": []fields{{"name": c.Name, "image": c.Image, "ready": s.ready.Load(),
			"restartCount": s.restarts, "state": state}}}}, nil)
	if err != nil {
		s.t.Error(err)
	}
}

// supervise probes the container until it exits or must stop.
func (s *sandbox) supervise(ctx context.Context, cmd *exec.Cmd) {
	c := s.pod.Spec.Containers[0]
	alive, exited := context.WithCancel(context.Background())
	go func() { _ = cmd.Wait(); exited() }()
	defer func() { _ = cmd.Process.Kill(); <-alive.Done() }()
	startup, liveness := prober{probe: c.StartupProbe}, prober{probe: c.LivenessProbe}
	readiness := prober{probe: c.ReadinessProbe}
	for s.deleted.Err() == nil && !startup.failed() && !liveness.failed() {
		if pace.Sleep(alive, 100*time.Millisecond) != nil || ctx.Err() != nil {
			return
		}
		if !startup.passed {
			startup.poll(s)
			continue
		}
		liveness.poll(s)
		readiness.poll(s)
		if ready := readiness.passed && !readiness.failed(); s.ready.Swap(ready) != ready {
			s.report("Running", fields{"running": fields{}})
		}
	}
	preStop := c.Lifecycle.PreStop.Sleep.Seconds
	_ = pace.Sleep(alive, time.Duration(preStop)*time.Second)
	_ = cmd.Process.Signal(syscall.SIGTERM)
	_ = pace.Sleep(alive, time.Duration(s.pod.Spec.TerminationGracePeriodSeconds-preStop)*time.Second)
}

// prober runs one of a container's probes. A missing probe passes.
type prober struct {
	probe    *probe
	due      time.Time
	passed   bool // at least once
	failures int  // in a row
}

func (p *prober) failed() bool { return p.probe != nil && p.failures >= p.probe.FailureThreshold }

func (p *prober) poll(s *sandbox) {
	if p.probe == nil {
		p.passed = true
		return
	}
	if time.Now().Before(p.due) {
		return
	}
	p.due = time.Now().Add(time.Duration(p.probe.PeriodSeconds) * time.Second)
	client := http.Client{Timeout: time.Duration(p.probe.TimeoutSeconds) * time.Second,
		Transport: &http.Transport{DisableKeepAlives: true}}
	p.failures++
	resp, err := client.Get("http://" + s.address(p.probe.HTTPGet.Port) + p.probe.HTTPGet.Path)
	if err == nil && resp.Body.Close() == nil && resp.StatusCode < 400 {
		p.passed, p.failures = true, 0
	}
}

// address resolves a named port.
func (s *sandbox) address(port string) string {
	for _, p := range s.pod.Spec.Containers[0].Ports {
		if p.Name == port {
			return fmt.Sprint(s.ip, ":", p.ContainerPort)
		}
	}
	return "unknown-port"
}
