package rollout

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	containerName  = "codegraphd"
	fromAnnotation = "codegraph/upgrade-from"
	toAnnotation   = "codegraph/upgrade-to"
)

var (
	objectName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)
	imageName  = regexp.MustCompile(`^[A-Za-z0-9][\w.:/@-]*$`)
)

// StatefulSet drives a Kubernetes StatefulSet through kubectl. A release is an image.
//
// It upgrades by lowering the partition. It rolls back under the OnDelete strategy: a partition can
// only select the highest ordinals, and the broken pod must go first.
type StatefulSet struct {
	namespace, name, kubeContext string
	opsPort                      int
	initContainers               []string // those that use the node's image
}

// OpenStatefulSet finds the StatefulSet "[NAMESPACE/]NAME". An empty context is the current one.
func OpenStatefulSet(ctx context.Context, ref, kubeContext string) (*StatefulSet, error) {
	s := &StatefulSet{name: ref, kubeContext: kubeContext}
	if namespace, name, ok := strings.Cut(ref, "/"); ok {
		s.namespace, s.name = namespace, name
	}
	if !objectName.MatchString(s.name) || s.name != ref && !objectName.MatchString(s.namespace) {
		return nil, graph.Errorf("", graph.KindInvalid, "%q is not [NAMESPACE/]NAME", ref)
	}
	set, err := s.get(ctx)
	if err != nil {
		return nil, err
	}
	s.namespace = set.Metadata.Namespace
	pod := set.Spec.Template.Spec
	for _, c := range pod.InitContainers {
		if c.Image == nodeContainer(pod.Containers).Image {
			s.initContainers = append(s.initContainers, c.Name)
		}
	}
	for _, p := range nodeContainer(pod.Containers).Ports {
		if p.Name == "ops" {
			s.opsPort = p.ContainerPort
			return s, nil
		}
	}
	return nil, graph.Errorf("", graph.KindInvalid, "%s has no container %s with a port named ops",
		s.Name(), containerName)
}

// object has the fields of a StatefulSet or a pod that the driver reads.
type object struct {
	Metadata struct {
		Name, Namespace, DeletionTimestamp string
		Generation                         int64
		Annotations                        map[string]string
	}
	Spec struct {
		Replicas   int
		Selector   struct{ MatchLabels map[string]string }
		Containers []container
		Template   struct {
			Spec struct{ Containers, InitContainers []container }
		}
	}
	Status struct {
		ObservedGeneration int64
		UpdatedReplicas    int

		ContainerStatuses, InitContainerStatuses []containerStatus
	}
}

type containerStatus struct {
	Name  string
	State struct{ Waiting, Terminated *struct{ Reason string } }
}

type container struct {
	Name, Image string
	Ports       []struct {
		Name          string
		ContainerPort int
	}
}

func nodeContainer(all []container) container {
	if i := slices.IndexFunc(all, func(c container) bool { return c.Name == containerName }); i >= 0 {
		return all[i]
	}
	return container{}
}

func (s *StatefulSet) kubectl(ctx context.Context, args ...string) ([]byte, error) {
	// Not --request-timeout, with which kubectl ignores the service account of its pod.
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "kubectl",
		append(args, "--context="+s.kubeContext, "--namespace="+s.namespace)...)
	cmd.WaitDelay = time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, graph.Errorf("", graph.KindUnavailable, "kubectl %s: %w: %s", args[0], err,
			bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}

func (s *StatefulSet) get(ctx context.Context) (set object, err error) {
	out, err := s.kubectl(ctx, "get", "statefulset", s.name, "--output=json")
	if err != nil {
		return set, err
	}
	return set, json.Unmarshal(out, &set)
}

// Name implements Driver.
func (s *StatefulSet) Name() string { return "statefulset " + s.namespace + "/" + s.name }

// Instances implements Driver.
func (s *StatefulSet) Instances(ctx context.Context, nodes []*adminv1.Node) ([]Instance, error) {
	set, err := s.get(ctx)
	if err != nil {
		return nil, err
	}
	var selector []string
	for key, value := range set.Spec.Selector.MatchLabels {
		selector = append(selector, key+"="+value)
	}
	var pods struct{ Items []object }
	raw, err := s.kubectl(ctx, "get", "pods", "--output=json",
		"--selector="+strings.Join(selector, ","))
	if err == nil {
		err = json.Unmarshal(raw, &pods)
	}
	if err != nil {
		return nil, err
	}
	var out []Instance
	for ordinal := set.Spec.Replicas - 1; ordinal >= 0; ordinal-- {
		in := Instance{Name: fmt.Sprint(s.name, "-", ordinal)}
		if in.Node = only(nodes, func(n *adminv1.Node) bool {
			return strings.HasPrefix(n.GetPeerAddress(), in.Name+".") &&
				strings.Contains(n.GetPeerAddress(), "."+s.namespace+".svc")
		}); in.Node == nil {
			return nil, notMember("pod " + in.Name)
		}
		for _, pod := range pods.Items {
			if pod.Metadata.Name == in.Name && pod.Metadata.DeletionTimestamp == "" {
				in.Release, in.Failure = nodeContainer(pod.Spec.Containers).Image, podFailure(pod)
			}
		}
		out = append(out, in)
	}
	return out, nil
}

// podFailure ignores ErrImagePull and ImagePullBackOff, which often pass; the timeout covers them.
func podFailure(pod object) string {
	for _, c := range pod.Status.InitContainerStatuses {
		if c.State.Waiting != nil && c.State.Waiting.Reason == "CrashLoopBackOff" {
			return "the init container " + c.Name + " is in CrashLoopBackOff"
		}
	}
	for _, c := range pod.Status.ContainerStatuses {
		switch state := c.State; {
		case c.Name != containerName:
		case state.Terminated != nil:
			return "the container has exited: " + state.Terminated.Reason
		case state.Waiting != nil && slices.Contains([]string{"CrashLoopBackOff", "InvalidImageName",
			"ErrImageNeverPull", "CreateContainerConfigError"}, state.Waiting.Reason):
			return "the container is in " + state.Waiting.Reason
		}
	}
	return ""
}

// Metrics implements Driver, through the API server's proxy.
func (s *StatefulSet) Metrics(ctx context.Context, in Instance) ([]byte, error) {
	return s.kubectl(ctx, "get", fmt.Sprintf("--raw=/api/v1/namespaces/%s/pods/%s:%d/proxy/metrics",
		s.namespace, in.Name, s.opsPort))
}

// Check implements Driver.
func (s *StatefulSet) Check(ctx context.Context, release string) error {
	if !imageName.MatchString(release) {
		return graph.Errorf("", graph.KindInvalid, "%q is not an image name", release)
	}
	set, err := s.get(ctx)
	if err != nil {
		return err
	}
	if set.Status.UpdatedReplicas != set.Spec.Replicas ||
		set.Status.ObservedGeneration < set.Metadata.Generation {
		return graph.Errorf("", graph.KindConflict, "%s has a change that has not reached all pods",
			s.Name()).WithRemedy("wait for `kubectl rollout status statefulset/%s`", s.name)
	}
	return s.patch(ctx, release, partition(set.Spec.Replicas), "--dry-run=server")
}

type fields = map[string]any

func partition(n int) fields {
	return fields{"type": "RollingUpdate", "rollingUpdate": fields{"partition": n}}
}

func (s *StatefulSet) patch(ctx context.Context, image string, strategy fields,
	flags ...string) error {
	pod := map[string][]fields{"containers": {{"name": containerName, "image": image}}}
	for _, name := range s.initContainers {
		pod["initContainers"] = append(pod["initContainers"], fields{"name": name, "image": image})
	}
	patch, err := json.Marshal(fields{"spec": fields{"updateStrategy": strategy,
		"template": fields{"spec": pod}}})
	if err != nil {
		return err
	}
	_, err = s.kubectl(ctx, append([]string{"patch", "statefulset", s.name,
		"--patch=" + string(patch)}, flags...)...)
	return err
}

// Approve implements Driver.
func (s *StatefulSet) Approve(ctx context.Context, r *Record) error {
	_, err := s.kubectl(ctx, "annotate", "statefulset", s.name, "--overwrite",
		fromAnnotation+"="+r.From, toAnnotation+"="+r.To)
	return err
}

func (s *StatefulSet) checkApproved(ctx context.Context, image string) error {
	set, err := s.get(ctx)
	if a := set.Metadata.Annotations; err == nil &&
		(image == "" || image != a[fromAnnotation] && image != a[toAnnotation]) {
		return notApproved(image, s.Name())
	}
	return err
}

// Replace implements Driver.
func (s *StatefulSet) Replace(ctx context.Context, in Instance, r *Record) error {
	if err := s.checkApproved(ctx, r.Target()); err != nil {
		return err
	}
	if r.Phase == Upgrading {
		ordinal, err := strconv.Atoi(strings.TrimPrefix(in.Name, s.name+"-"))
		if err != nil {
			return err
		}
		return s.patch(ctx, r.To, partition(ordinal))
	}
	if err := s.patch(ctx, r.From, fields{"type": "OnDelete", "rollingUpdate": nil}); err != nil {
		return err
	}
	err := await(ctx, r.NodeTimeout, func() error {
		set, err := s.get(ctx)
		if err == nil && set.Status.ObservedGeneration < set.Metadata.Generation {
			return errors.New("the StatefulSet controller has not seen the previous image yet")
		}
		return err
	})
	if err == nil {
		_, err = s.kubectl(ctx, "delete", "pod", in.Name, "--wait=false", "--ignore-not-found")
	}
	return err
}

// Finish implements Driver.
func (s *StatefulSet) Finish(ctx context.Context, r *Record) error {
	if err := s.checkApproved(ctx, r.Target()); err != nil {
		return err
	}
	return s.patch(ctx, r.Target(), partition(0))
}
