package packaging

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/mod/semver"

	"parley/internal/testutil/freeport"
)

//suite:slow it builds the packages
//suite:cost long=400

// clone copies the source, as an archive without a repository has it.
func clone(t *testing.T) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "a clone")
	err := fs.WalkDir(os.DirFS("../.."), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		skip := name[0] == '.' || slices.Contains([]string{"bin", "dist", "tmp"}, name) || e.Name() == "node_modules"
		if skip && e.IsDir() {
			return fs.SkipDir
		} else if skip || e.IsDir() {
			return nil
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		b, err := os.ReadFile(filepath.Join("../..", name))
		return errors.Join(err, os.MkdirAll(filepath.Join(to, filepath.Dir(name)), 0o755), os.WriteFile(filepath.Join(to, name), b, info.Mode().Perm()))
	})
	if err != nil {
		t.Fatal(err)
	}
	return to
}

// run runs a command in a directory, without what a make around this test has set, and returns what it prints.
func run(dir, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "MAKE") && !strings.HasPrefix(v, "MFLAGS") {
			cmd.Env = append(cmd.Env, v)
		}
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return string(out), err
}

func must(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	out, err := run(dir, name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func one(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil || len(found) != 1 {
		t.Fatalf("%s: %v, %v", pattern, found, err)
	}
	return found[0]
}

// TestPackages builds what users install, puts it into directories that have nothing else, and runs it there.
func TestPackages(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the programs")
	}
	src := clone(t)
	t.Run("install", func(t *testing.T) { install(t, src) })
	must(t, src, "install", "-D", "LICENSE", "dist/other.txt")
	must(t, src, "make", "package", "VERSION=1.2.3-rc.1")
	must(t, src, "cmp", "LICENSE", "dist/other.txt") // other files in the directory stay
	root := t.TempDir()
	if _, err := exec.LookPath("dpkg"); err == nil {
		must(t, src, "mkdir", "-p", root+"/var/lib/dpkg/updates", root+"/var/lib/dpkg/info", root+"/var/lib/dpkg/tmp.ci")
		must(t, src, "touch", root+"/var/lib/dpkg/status")
		must(t, src, "dpkg", "--root="+root, "--force-not-root", "--force-architecture", "--log=/dev/null", "--unpack", one(t, src+"/dist/parley_1.2.3~rc.1-1_*.deb"))
	} else {
		must(t, src, "tar", "-C", root, "--strip-components=1", "-xf", one(t, src+"/dist/*.tar.gz"))
	}
	for _, name := range []string{"bin/parley-verify", "share/man/man1/parley.1.gz", "share/man/man1/parley-serve.1.gz", "share/man/man1/parley-verify.1.gz",
		"share/bash-completion/completions/parley", "share/fish/vendor_completions.d/parley.fish", "share/doc/parley/parley.yaml", "share/doc/parley/LICENSES",
		"share/doc/parley/CHANGELOG.md", "share/doc/parley/docs/operate/backup.md", "share/doc/parley/compose.yaml",
		"share/parley/parley-verify.html", "share/doc/parley/parley-prepare.env",
		"lib/systemd/system/parley-prepare.service", "lib/systemd/system/parley-prepare.timer",
		"lib/systemd/system/parley.service", "lib/sysusers.d/parley.conf", "lib/tmpfiles.d/parley.conf"} {
		if info, err := os.Stat(filepath.Join(root, "usr", name)); err != nil || info.Size() == 0 {
			t.Errorf("%s is missing or empty: %v", name, err)
		}
	}
	licences := must(t, root, "cat", "usr/share/doc/parley/LICENSES")
	// Go, highlight.js, gemoji and PDFium
	for _, holder := range []string{"The Go Authors", "Ivan Sagalaev", "Titus Wormer", "The PDFium Authors"} {
		if !strings.Contains(licences, holder) {
			t.Errorf("LICENSES lacks the copyright of %s", holder)
		}
	}
	t.Run("rpm", func(t *testing.T) { sameFiles(t, one(t, src+"/dist/parley-1.2.3~rc.1-1.*.rpm"), root) })
	if err := os.RemoveAll(src); err != nil {
		t.Fatal(err)
	}
	t.Run("sandbox", func(t *testing.T) { sandbox(t, root) })
	t.Run("service", func(t *testing.T) { service(t, root) })
}

// install installs below a place with a space in its name.
func install(t *testing.T, src string) {
	to := filepath.Join(t.TempDir(), "my programs, 100%")
	must(t, src, "make", "install", "PREFIX="+to, "VERSION=1.2.3-rc.1")
	must(t, src, "make", "build", "VERSION=1.2.3-rc.1")
	must(t, src, "make", "install", "PREFIX="+to, "GO=false") // root needs no Go
	must(t, src, "cmp", "bin/parley-verify.html", to+"/share/parley/parley-verify.html")
	if out := must(t, "/", to+"/bin/parley", "version"); !strings.HasPrefix(out, "parley 1.2.3-rc.1 (") {
		t.Errorf("version: %s", out)
	}
	verify := []string{"verify", "--man=no"}
	for _, unit := range []string{"parley.service", "parley-prepare.service", "parley-prepare.timer"} {
		verify = append(verify, to+"/lib/systemd/system/"+unit)
	}
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Log("systemd-analyze is not here, so nobody has read the unit (Debian: systemd)")
		if os.Getenv("CI") == "true" {
			t.Fail()
		}
	} else if out := must(t, src, "systemd-analyze", verify...); strings.Contains(out, "parley") {
		t.Errorf("systemd says about the unit:\n%s", out)
	}
	for arg, want := range map[string]string{
		"PREFIX=here": "give a path that begins with /",
		"DESTDIR=" + filepath.Join(src, "go.mod"): "cannot be written",
	} {
		if out, err := run(src, "make", "install", arg); err == nil || !strings.Contains(out, "make install: ") || !strings.Contains(out, want) {
			t.Errorf("make install %s: %v, %s", arg, err, out)
		}
	}
}

// sameFiles asks that a package has the files that stand below root.
func sameFiles(t *testing.T, rpm, root string) {
	if _, err := exec.LookPath("rpm"); err != nil {
		if os.Getenv("CI") == "true" {
			t.Fatal(err)
		}
		t.Skip("needs rpm")
	}
	n := 0
	for line := range strings.Lines(must(t, "/", "rpm", "-qp", "--qf", "[%{FILEDIGESTS} %{FILENAMES}\n]", rpm)) {
		sum, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if sum == "" || strings.Contains(name, "/zsh/") { // a directory; a place that differs
			continue
		}
		n++
		b, err := os.ReadFile(filepath.Join(root, name))
		if err != nil || fmt.Sprintf("%x", sha256.Sum256(b)) != sum {
			t.Errorf("%s: not as in the other package: %v", name, err)
		}
	}
	if n < 50 {
		t.Errorf("%d files", n)
	}
}

// sandbox runs a pool where there is nothing but the package.
func sandbox(t *testing.T, root string) {
	parley := func(args ...string) *exec.Cmd {
		if os.Getuid() != 0 { // who may not change the root has at least no checkout
			cmd := exec.Command(root+"/usr/bin/parley", append(args, "--dir", root+"/box")...)
			cmd.Dir, cmd.Env = root, []string{}
			return cmd
		}
		cmd := exec.Command("/usr/bin/parley", append(args, "--dir", "/box")...)
		cmd.Dir, cmd.Env, cmd.SysProcAttr = "/", []string{}, &syscall.SysProcAttr{Chroot: root}
		return cmd
	}
	var errs bytes.Buffer
	pool := parley("sandbox", "--json", "--no-chatter", "--nodes", "1", "--base-port", fmt.Sprint(freeport.Packaging.Ports(t, 10)-10))
	pool.Stderr = &errs
	out, err := pool.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := pool.Start(); err != nil {
		t.Fatal(err)
	}
	stopped := false
	defer func() {
		if !stopped {
			_ = pool.Process.Kill() // the test has failed
			_ = pool.Wait()
			t.Logf("%s", errs.String())
		}
	}()
	ready := false
	var node struct{ Ops string }
	for lines := bufio.NewScanner(out); !ready && lines.Scan(); {
		if ready = strings.HasPrefix(lines.Text(), `{"ready":true`); !ready {
			if err := json.Unmarshal(lines.Bytes(), &node); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !ready {
		t.Fatal("the sandbox is not ready")
	}
	said, err := parley("test", "message", "--json", "--timeout", "60s").Output()
	var res struct{ Result string }
	if e := json.Unmarshal(said, &res); err != nil || e != nil || res.Result != "success" {
		t.Fatalf("test message: %v, %s", err, said)
	}
	measured(t, root, node.Ops)
	if err := pool.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	stopped = true
	if err := pool.Wait(); err != nil {
		t.Errorf("stop: %v\n%s", err, errs.String())
	}
}

// optionalMetric matches the metrics that need a directory, a second node, a public certificate, or a preparation.
var optionalMetric = regexp.MustCompile(`^parley_(directory|link|public_certificate|prepare)_`)

// measured asks that a node has each metric that the installed alerts and the dashboard name.
func measured(t *testing.T, root, ops string) {
	named := map[string]string{}
	for _, file := range []string{"prometheus-alerts.yaml", "grafana-dashboard.json"} {
		b, err := os.ReadFile(filepath.Join(root, "usr/share/doc/parley", file))
		if err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile(`\bparley_[a-z0-9_]+`).FindAllString(string(b), -1)
		if len(found) < 10 {
			t.Errorf("%s: %d metrics", file, len(found))
		}
		for _, m := range found {
			if !optionalMetric.MatchString(m) {
				named[m] = file
			}
		}
	}
	for begin := time.Now(); ; time.Sleep(100 * time.Millisecond) { // some appear when the node has heard from the others
		resp, err := http.Get("http://" + ops + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		there, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		for m := range named {
			if bytes.Contains(there, []byte("\n"+m+"{")) || bytes.Contains(there, []byte("\n"+m+" ")) {
				delete(named, m)
			}
		}
		if len(named) == 0 {
			return
		}
		if time.Since(begin) > time.Minute {
			t.Fatalf("a node does not have: %v", named)
		}
	}
}

// TestAlerts: Prometheus accepts the alerts, and they fire when they should.
func TestAlerts(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is missing: make peers")
	}
	must(t, ".", "promtool", "check", "rules", "prometheus-alerts.yaml")
	must(t, ".", "promtool", "test", "rules", "testdata/alerts.yaml")
}

// TestVersion: packages are named after their tag, or after the number in the source and the commit.
func TestVersion(t *testing.T) {
	dir := t.TempDir()
	source, err := os.ReadFile("../../internal/version/version.go")
	if err != nil {
		t.Fatal(err)
	}
	script, err := filepath.Abs("version.sh")
	if err != nil {
		t.Fatal(err)
	}
	must(t, dir, "mkdir", "-p", "internal/version")
	if err := os.WriteFile(dir+"/internal/version/version.go", source, 0o600); err != nil {
		t.Fatal(err)
	}
	version := func() string { return strings.TrimSpace(must(t, dir, script)) }
	number := version()
	if number == "" || !bytes.Contains(source, []byte(`"`+number+`"`)) {
		t.Errorf("without a repository: %q", number)
	}
	git := func(args ...string) {
		must(t, dir, "git", append([]string{"-c", "user.name=x", "-c", "user.email=x@x.test", "-c", "commit.gpgsign=false", "-c", "tag.gpgsign=false"}, args...)...)
	}
	git("init", "-q")
	git("add", ".")
	git("commit", "-qm", "one")
	if got := version(); !strings.HasPrefix(got, number+"+20") || !semver.IsValid("v"+got) {
		t.Errorf("without a tag: %q", got)
	}
	git("tag", "v1.2.3")
	if got := version(); got != "1.2.3" {
		t.Errorf("at a tag: %q", got)
	}
	git("commit", "-qm", "two", "--allow-empty")
	if got := version(); !strings.HasPrefix(got, number+"+20") {
		t.Errorf("after a tag: %q", got)
	}
}

// TestVerifyPage: the page that is written by hand has every option of the program.
func TestVerifyPage(t *testing.T) {
	page, err := os.ReadFile("parley-verify.1")
	if err != nil {
		t.Fatal(err)
	}
	sources, err := filepath.Glob("../parley-verify/*.go")
	if err != nil {
		t.Fatal(err)
	}
	options := 0
	for _, name := range sources {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(b)) {
			_, call, ok := strings.Cut(line, "flags.")
			kind, _, _ := strings.Cut(call, "(")
			kind = strings.TrimSuffix(kind, "Var")
			_, rest, quoted := strings.Cut(call, `"`)
			if !ok || !quoted || !slices.Contains([]string{"String", "Bool", "Func"}, kind) {
				continue
			}
			options++
			option, _, _ := strings.Cut(rest, `"`)
			if want := `\fB\-\-` + strings.ReplaceAll(option, "-", `\-`) + `\fR`; !bytes.Contains(page, []byte("\n"+want)) {
				t.Errorf("%s: the page has no %s", name, want)
			}
		}
	}
	if options < 8 {
		t.Errorf("%d options", options)
	}
}
