//go:build k8s

package deploytest

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

// image is an unpacked OCI image.
type image struct {
	rootfs string
	env    []string
}

// load unpacks an archive of `make image` and registers it under a name.
func (k *kubelet) load(name, repository string) image {
	tag := os.Getenv("E2E_IMAGE_TAG")
	dir, err := os.MkdirTemp(k.dir, "image")
	must(k.t, err)
	run(k.t, "tar", "-C", dir, "-xf", fmt.Sprintf("%s/dist/%s-%s.oci.tar", root, repository, tag))
	run(k.t, "umoci", "unpack", "--image", dir+":"+tag, dir+"/bundle")
	var config struct {
		Process struct {
			Env  []string
			User struct{ UID int }
		}
	}
	must(k.t, json.Unmarshal([]byte(read(k.t, dir+"/bundle/config.json")), &config))
	if config.Process.User.UID == 0 {
		k.t.Fatalf("the image %s runs as root", repository)
	}
	im := image{rootfs: dir + "/bundle/rootfs", env: config.Process.Env}
	k.images.Store(name, im)
	return im
}

// loadRelease registers both images under a tag, with the programs of an earlier release.
func (k *kubelet) loadRelease(tag, dir string) {
	node := k.load("codegraphd"+tag, "codegraphd")
	k.install(node, dir+"/bin/codegraphd", "/codegraphd")
	k.install(node, dir+"/bin/cgctl", "/cgctl")
	k.install(k.load("codegraph-worker"+tag, "codegraph-worker"), dir+"/bin/cgctl", "/cgctl")
}

// install copies a program and its libraries into an image.
func (k *kubelet) install(im image, program, path string) {
	run(k.t, "install", program, im.rootfs+path)
	for _, library := range regexp.MustCompile(`/\S+`).FindAllString(run(k.t, "ldd", program), -1) {
		run(k.t, "install", "-D", library, im.rootfs+library)
	}
}

// prepare creates the pod's network and volumes.
func (s *sandbox) prepare() error {
	for _, line := range []string{"netns add NS", "link add NS type veth peer name eth0 netns NS",
		"link set NS master br0 up", "-n NS link set lo up", "-n NS link set eth0 up",
		"-n NS addr add " + s.ip + "/16 dev eth0"} {
		if _, err := try("ip", strings.Fields(strings.ReplaceAll(line, "NS", s.netns))...); err != nil {
			return err
		}
	}
	for _, v := range s.pod.Spec.Volumes {
		dir := s.volumeDir(v.Name)
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.Chmod(dir, 0o770|os.ModeSetgid),
			os.Chown(dir, 0, s.pod.Spec.SecurityContext.FSGroup), s.project(v, dir)); err != nil {
			return err
		}
	}
	return nil
}

func (s *sandbox) volumeDir(name string) string {
	for _, v := range s.pod.Spec.Volumes {
		if v.Name == name && v.PersistentVolumeClaim != nil {
			return filepath.Join(s.dir, "claims", v.PersistentVolumeClaim.ClaimName)
		}
	}
	return filepath.Join(s.home, "volumes", name)
}

// project writes the files of a ConfigMap or a Secret.
func (s *sandbox) project(v volume, dir string) error {
	source := cmp.Or(v.ConfigMap, v.Secret)
	if source == nil {
		return nil
	}
	path := "configmaps/" + source.Name
	if v.Secret != nil {
		path = "secrets/" + source.SecretName
	}
	var object struct{ Data map[string]string }
	err := s.call(http.MethodGet, path, nil, &object)
	items := source.Items
	if items == nil {
		for key := range object.Data {
			items = append(items, struct{ Key, Path string }{key, key})
		}
	}
	for _, item := range items {
		data := []byte(object.Data[item.Key])
		if v.Secret != nil {
			data, _ = base64.StdEncoding.DecodeString(string(data)) // the API server has encoded it
		}
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, item.Path), data, source.DefaultMode))
	}
	return err
}

// bind mounts a file or a directory, read-only if asked.
func bind(from, to string, readOnly bool) error {
	info, err := os.Stat(from)
	if err == nil && info.IsDir() {
		err = os.MkdirAll(to, 0o755)
	} else if err == nil {
		err = errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, nil, 0o644))
	}
	if err == nil {
		err = syscall.Mount(from, to, "", syscall.MS_BIND|syscall.MS_REC, "")
	}
	if err == nil && readOnly {
		err = syscall.Mount("", to, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, "")
	}
	return err
}

// start runs a container from a read-only copy of its image, as the pod's user.
func (s *sandbox) start(c container) (*exec.Cmd, error) {
	found, ok := s.images.Load(c.Image)
	if !ok {
		return nil, fmt.Errorf("no image %s", c.Image)
	}
	im, rootfs := found.(image), filepath.Join(s.home, fmt.Sprint(c.Name, ".", s.restarts))
	if _, err := try("cp", "-al", im.rootfs, rootfs); err != nil {
		return nil, err
	}
	err := bind(s.hostsFile(), rootfs+"/etc/hosts", true)
	for _, path := range []string{"/proc", "/dev/null", "/dev/urandom"} {
		err = errors.Join(err, bind(path, rootfs+path, false))
	}
	for _, m := range c.VolumeMounts {
		err = errors.Join(err, bind(s.volumeDir(m.Name), rootfs+m.MountPath, m.ReadOnly))
	}
	if err := errors.Join(err, bind(rootfs, rootfs, true)); err != nil {
		return nil, err
	}
	log, err := os.Create(rootfs + ".log")
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	env, args := s.expand(c)
	user := s.pod.Spec.SecurityContext
	chroot, err := exec.LookPath("chroot") // the image's PATH may not have it
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("nsenter", slices.Concat([]string{"--net=/run/netns/" + s.netns, "setpriv",
		"--no-new-privs", "env", "-i"}, im.env, env, []string{chroot,
		fmt.Sprintf("--userspec=%d:%d", user.RunAsUser, user.RunAsGroup),
		fmt.Sprint("--groups=", user.FSGroup), rootfs}, args)...)
	cmd.Stdout, cmd.Stderr = log, log
	return cmd, cmd.Start()
}

// expand resolves the downward API and $(NAME) references.
func (s *sandbox) expand(c container) (env, args []string) {
	downward := map[string]string{"metadata.name": s.pod.Metadata.Name,
		"metadata.namespace": namespace, "spec.nodeName": s.pod.Spec.NodeName}
	args = slices.Concat(c.Command, c.Args)
	for _, e := range c.Env {
		if e.ValueFrom != nil {
			e.Value = downward[e.ValueFrom.FieldRef.FieldPath]
		}
		env = append(env, e.Name+"="+e.Value)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "$("+e.Name+")", e.Value)
		}
	}
	return env, args
}
