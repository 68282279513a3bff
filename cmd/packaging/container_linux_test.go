package packaging

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// engine does with an unpacked image what Docker or Kubernetes would: each host has a network namespace, all on one bridge with no way
// out, and each container has the image as its root, read only, and the image's user.
type engine struct {
	t     *testing.T
	root  string
	image struct {
		User, WorkingDir     string
		Entrypoint, Cmd, Env []string
	}
	hosts map[string]string // the process that holds the namespace of each
}

type mount struct {
	from, to string
	readOnly bool
}

type container struct {
	host      string
	args, env []string
	mounts    []mount
}

func newEngine(t *testing.T, archive string, hosts ...string) *engine {
	dir := t.TempDir()
	e := &engine{t: t, root: dir + "/bundle/rootfs", hosts: map[string]string{}}
	must(t, dir, "skopeo", "--insecure-policy", "copy", "--quiet", "docker-archive:"+archive, "oci:oci:parley")
	must(t, dir, "umoci", "unpack", "--image", "oci:parley", "bundle")
	if err := json.Unmarshal([]byte(must(t, dir, "skopeo", "inspect", "--config", "oci:oci:parley")), &struct{ Config any }{&e.image}); err != nil {
		t.Fatal(err)
	}
	if e.image.User == "" || strings.HasPrefix(e.image.User, "0") {
		t.Fatalf("the user of the image is %q", e.image.User)
	}
	namespace := func() string {
		holder := exec.Command("sleep", "1h")
		holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
		e.start(holder)
		return fmt.Sprint(holder.Process.Pid)
	}
	in := func(pid, script string) { must(t, dir, "nsenter", "--net", "--target", pid, "sh", "-ec", script) }
	bridge, names := namespace(), "127.0.0.1 localhost\n"
	in(bridge, "ip link add name hub type bridge; ip link set dev hub up")
	for i, host := range hosts {
		e.hosts[host] = namespace()
		in(bridge, fmt.Sprintf("ip link add name port%d type veth peer name eth0 netns %s; ip link set dev port%[1]d master hub up", i, e.hosts[host]))
		in(e.hosts[host], fmt.Sprintf("ip link set dev lo up; ip address add 10.0.0.%d/24 dev eth0; ip link set dev eth0 up", i+2))
		names += fmt.Sprintf("10.0.0.%d %s\n", i+2, host)
	}
	if err := os.WriteFile(e.root+"/etc/hosts", []byte(names), 0o644); err != nil {
		t.Fatal(err)
	}
	return e
}

// start runs a process until the test ends, at the latest.
func (e *engine) start(cmd *exec.Cmd) *exec.Cmd {
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		e.t.Fatal(err)
	}
	e.t.Cleanup(func() {
		if _, _ = cmd.Process.Kill(), cmd.Wait(); e.t.Failed() {
			e.t.Log(said.String())
		}
	})
	return cmd
}

// volume returns a new volume, with the owner that its place has in the image.
func (e *engine) volume(at string) string {
	dir := filepath.Join(e.t.TempDir(), "volume")
	must(e.t, ".", "cp", "-a", e.root+at, dir)
	return dir
}

// command returns the process of a container.
func (e *engine) command(c container) *exec.Cmd {
	script := `root=$1; shift; mount --bind -o ro "$root" "$root"; mount -t proc proc "$root/proc"; mount -t tmpfs tmp "$root/tmp"`
	must(e.t, e.root, "mkdir", "-p", "proc")
	for _, m := range c.mounts {
		must(e.t, e.root, "mkdir", "-p", "."+m.to)
		script += fmt.Sprintf(`; mount --bind -o %s %q "$root"%q`, map[bool]string{true: "ro", false: "rw"}[m.readOnly], m.from, m.to)
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		e.t.Fatal(err)
	}
	if c.args == nil {
		c.args = e.image.Cmd
	}
	user, group, _ := strings.Cut(e.image.User, ":")
	return exec.Command("nsenter", slices.Concat([]string{"--net", "--target", e.hosts[c.host], unshare, "--mount", "sh", "-ec", script + `; exec env -i "$@"`, "sh", e.root},
		e.image.Env, c.env, []string{unshare, "--root", e.root, "--wd", e.image.WorkingDir, "--setuid", user, "--setgid", group}, e.image.Entrypoint, c.args)...)
}
