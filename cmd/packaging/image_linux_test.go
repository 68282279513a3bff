package packaging

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"parley/internal/testutil/auditlog"
)

var imageFile = flag.String("image", "", "the file of `make image`, for TestImage; it needs root")

// TestImage unpacks the image, and chats in it: in the sandbox, and in the pools that compose.yaml and kubernetes.yaml describe.
func TestImage(t *testing.T) {
	if *imageFile == "" {
		t.Skip("no image: make peers builds one")
	}
	t.Run("sandbox", func(t *testing.T) {
		e := newEngine(t, *imageFile, "box")
		must(t, e.root, "test", "-s", "usr/share/parley/parley-verify.html")
		c := container{host: "box", args: []string{"sandbox", "--no-chatter"}, mounts: []mount{{from: e.volume("/var/lib/parley"), to: "/var/lib/parley"}}}
		pool := e.start(e.command(c))
		e.until(c, "test message --timeout 60s")
		if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pool.Process.Pid)); err != nil || !bytes.Contains(status, []byte("Uid:\t65532\t65532")) {
			t.Errorf("%s, %v", status, err)
		}
		e.uploadAndReadPDF(c)
		e.stop(pool)
	})
	t.Run("compose", compose)
	t.Run("kubernetes", kubernetes)
}

// uploadAndReadPDF shows that the sandbox in a container can start the child process that reads files.
func (e *engine) uploadAndReadPDF(sandbox container) {
	const upload = `curl="curl --noproxy 127.0.0.1 --insecure --fail --silent --show-error"
		api=https://127.0.0.1:15012/bots/v1
		token=$($curl --user alice:parley -X POST $api/token | cut -d'"' -f4)
		$curl --header "Authorization: Bearer $token" --data-binary @letter.pdf "$api/rooms/Lobby/files?name=a.pdf"`
	must(e.t, "../../internal/front/filereader/testdata",
		"nsenter", "--net", "--target", e.hosts[sandbox.host], "sh", "-ec", upload)
	for late := time.Now().Add(5 * time.Minute); ; time.Sleep(time.Second) {
		status := e.until(sandbox, "pool file-reading status --json")
		if strings.Contains(status, `"read":1,`) {
			return
		}
		if time.Now().After(late) {
			e.t.Fatalf("the PDF file is not read: %s", status)
		}
	}
}

// until runs a command of parley in a container until it succeeds, and returns what it prints.
func (e *engine) until(c container, line string) string {
	e.t.Helper()
	c.args = strings.Fields(line)
	return e.succeed(func() *exec.Cmd { return e.command(c) })
}

func (e *engine) succeed(command func() *exec.Cmd) string {
	e.t.Helper()
	for late := time.Now().Add(time.Minute); ; time.Sleep(500 * time.Millisecond) {
		cmd := command()
		cmd.Stdin = strings.NewReader("a long password\n")
		out, err := cmd.CombinedOutput()
		if err == nil {
			return string(out)
		}
		if time.Now().After(late) {
			e.t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
}

func (e *engine) stop(cmd *exec.Cmd) {
	e.t.Helper()
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		e.t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		e.t.Errorf("stop: %v", err)
	}
}

// chat starts nodes, and lets two new users talk through two of them. Then all containers are replaced, and they talk again.
func (e *engine) chat(admin container, nodes []container, sips [2]string) {
	var running []*exec.Cmd
	for _, c := range nodes {
		running = append(running, e.start(e.command(c)))
	}
	for _, line := range []string{"pool status", "category new General --allowed-members-add *", "room new Lobby --category General --privacy open",
		"user new alice --password-file -", "user new bob --password-file -"} {
		e.until(admin, line)
	}
	if err := os.WriteFile(e.root+"/password", []byte("a long password\n"), 0o644); err != nil {
		e.t.Fatal(err)
	}
	talk := "test message --tls --sender-sip-address alice --receiver-sip-address bob --sender-password-file /password --receiver-password-file /password" +
		" --target " + sips[0] + " --receiver-target " + sips[1]
	e.until(admin, talk)
	for _, cmd := range running {
		e.stop(cmd)
	}
	for _, c := range nodes {
		e.start(e.command(c))
	}
	e.until(admin, talk)
	dump := func() string { return e.until(admin, "log dump --kind posted --json") }
	auditlog.Lines(e.t, dump, `"kind":"posted"`).Await(4)
}

// described returns a file, and the `pool init` of its comment.
func described(t *testing.T, name string) (text []byte, init string) {
	text, err := os.ReadFile(name)
	init = regexp.MustCompile(`pool init .*`).FindString(strings.ReplaceAll(string(text), "\\\n#", ""))
	if err != nil || init == "" {
		t.Fatalf("%s: %q, %v", name, init, err)
	}
	return text, init
}

func compose(t *testing.T) {
	var file struct {
		Services map[string]struct {
			Environment map[string]string
			Ports       []string
			Volumes     []struct {
				Source, Target string
				ReadOnly       bool `yaml:"read_only"`
				Volume         struct{ Subpath string }
			}
		}
	}
	text, init := described(t, "compose.yaml")
	if err := yaml.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	e, volumes := newEngine(t, *imageFile, "admin", "n1", "n2", "n3"), map[string]string{}
	service := func(name string) container {
		c := container{host: name}
		for k, v := range file.Services[name].Environment {
			c.env = append(c.env, k+"="+v)
		}
		for _, v := range file.Services[name].Volumes {
			if volumes[v.Source] == "" {
				volumes[v.Source] = e.volume(v.Target)
			}
			c.mounts = append(c.mounts, mount{filepath.Join(volumes[v.Source], v.Volume.Subpath), v.Target, v.ReadOnly})
		}
		return c
	}
	sips := func(name string) string { // the first of the published range
		var first int
		_, _ = fmt.Sscanf(file.Services[name].Ports[0], "%d", &first)
		return fmt.Sprintf("%s:%d", name, first)
	}
	admin := service("admin")
	e.until(admin, init)
	e.chat(admin, []container{service("n1"), service("n2"), service("n3")}, [2]string{sips("n1"), sips("n3")})
}

// statefulSet has what the test needs of one.
type statefulSet struct {
	Metadata struct{ Name string }
	Spec     struct {
		ServiceName string `yaml:"serviceName"`
		Replicas    int
		Ordinals    struct{ Start int }
		Template    struct {
			Spec struct {
				SecurityContext struct {
					FSGroup int `yaml:"fsGroup"`
				} `yaml:"securityContext"`
				Containers []struct {
					Args  []string
					Env   []struct{ Name, Value string }
					Ports []struct {
						Port int `yaml:"containerPort"`
					}
					Probe struct {
						Get map[string]string `yaml:"httpGet"`
					} `yaml:"readinessProbe"`
					Mounts []struct {
						Name string
						Path string `yaml:"mountPath"`
					} `yaml:"volumeMounts"`
				}
				Volumes []struct {
					Name   string
					Secret struct {
						Name string `yaml:"secretName"`
						Mode int    `yaml:"defaultMode"`
					}
				}
			}
		}
	}
}

func kubernetes(t *testing.T) {
	text, init := described(t, "kubernetes.yaml")
	var set statefulSet
	if err := yaml.Unmarshal(text[bytes.LastIndex(text, []byte("\n---\n")):], &set); err != nil {
		t.Fatal(err)
	}
	pod, hosts := set.Spec.Template.Spec, []string{"admin"}
	for i := range set.Spec.Replicas {
		hosts = append(hosts, fmt.Sprintf("%s-%d.%s", set.Metadata.Name, set.Spec.Ordinals.Start+i, set.Spec.ServiceName))
	}
	e := newEngine(t, *imageFile, hosts...)
	home := e.volume("/var/lib/parley")
	admin := container{host: "admin", env: []string{"PARLEY_DIR=pool"}, mounts: []mount{{from: home, to: "/var/lib/parley"}}}
	e.until(admin, init)

	// Volumes belong to root and the pod's group. The files of a secret are links.
	secrets, owner := map[string]string{}, fmt.Sprint("0:", pod.SecurityContext.FSGroup)
	for _, v := range pod.Volumes {
		if node, ok := strings.CutPrefix(v.Secret.Name, "parley-"); ok {
			secrets[v.Name] = t.TempDir()
			must(t, secrets[v.Name], "sh", "-ec", fmt.Sprintf(`mkdir ..data; cp %q/* ..data; chmod %o ..data/*; chown -R %s .; chmod 755 . ..data; ln -s ..data/* .`,
				filepath.Join(home, "pool", node), v.Secret.Mode, owner))
		}
	}
	var nodes []container
	spec := pod.Containers[0]
	for i, host := range hosts[1:] {
		c := container{host: host, args: spec.Args}
		index := fmt.Sprint(set.Spec.Ordinals.Start + i)
		for _, v := range spec.Env {
			c.env = append(c.env, v.Name+"="+strings.ReplaceAll(v.Value, "$(INDEX)", index))
		}
		for _, m := range spec.Mounts {
			at := mount{secrets[m.Name], m.Path, true}
			if at.from == "" {
				at.from, at.readOnly = t.TempDir(), false
				must(t, at.from, "sh", "-ec", "chown "+owner+" .; chmod 2775 .")
			}
			c.mounts = append(c.mounts, at)
		}
		nodes = append(nodes, c)
	}
	sips := fmt.Sprint(":", spec.Ports[0].Port)
	e.chat(admin, nodes, [2]string{hosts[1] + sips, hosts[3] + sips})
	get := spec.Probe.Get
	e.succeed(func() *exec.Cmd { // as the kubelet asks: by the address, without a look at the certificate
		return exec.Command("nsenter", "--net", "--target", e.hosts["admin"], "curl", "--noproxy", "*", "--insecure", "--fail", get["scheme"]+"://10.0.0.3:"+get["port"]+get["path"])
	})
}
