package packaging

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/internal/testutil/freeport"
)

// service follows the guide for a single server where there is nothing but the package: `parley init` as root, and
// then the unit's command as the unit's user.
func service(t *testing.T, root string) {
	if _, err := exec.LookPath("systemd-sysusers"); err != nil || os.Getuid() != 0 {
		if os.Getenv("CI") == "true" && os.Getuid() == 0 {
			t.Fatal(err)
		}
		t.Skip("needs root and systemd-sysusers")
	}
	must(t, root, "mkdir", "-p", "etc")
	must(t, root, "systemd-sysusers", "--root="+root, "parley.conf") // as postinstall.sh does
	must(t, root, "systemd-tmpfiles", "--root="+root, "--create", "parley.conf")
	account := serviceAccount(t, root)
	installed := func(as *syscall.Credential, line string) *exec.Cmd {
		words := strings.Fields(line)
		return &exec.Cmd{Path: words[0], Args: words, Dir: "/", Env: []string{},
			SysProcAttr: &syscall.SysProcAttr{Chroot: root, Credential: as}}
	}

	refusal, err := installed(nil, "/usr/bin/parley init --dir /etc/parley --host 127.0.0.1 --domain example.test "+
		"--admin alice@example.test --backup-dir /home/backup").CombinedOutput()
	if err == nil || !bytes.Contains(refusal, []byte("cannot reach /home/backup")) {
		t.Fatalf("init with a directory that the unit hides: %v\n%s", err, refusal)
	}

	port := freeport.Packaging.Ports(t, 10)
	var complaints bytes.Buffer
	setup := installed(nil, fmt.Sprintf("/usr/bin/parley init --dir /etc/parley --host 127.0.0.1 "+
		"--domain example.test "+
		"--admin alice@example.test --json --base-port %d --https-port %d", port-10, port+5))
	setup.Stderr = &complaints
	said, err := setup.Output()
	if err != nil {
		t.Fatalf("init: %v\n%s", err, &complaints)
	}
	var made struct {
		URL, CA, Start string
		Link           string `json:"password_link"`
	}
	if err := json.Unmarshal(said, &made); err != nil || made.Start != "systemctl enable --now parley" {
		t.Fatalf("init says %s: %v", said, err)
	}

	unit := must(t, root, "cat", "usr/lib/systemd/system/parley.service")
	server := installed(account, regexp.MustCompile(`(?m)^ExecStart=(.*)$`).FindStringSubmatch(unit)[1])
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := server.Process.Signal(syscall.SIGTERM); err != nil {
			t.Error(err)
		}
		if err := server.Wait(); err != nil {
			t.Errorf("stop: %v", err)
		}
	}()
	// Once the service has written its first backup, doctor only objects that it is on the disk of the data.
	for begin := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		said, err := installed(nil, "/usr/bin/parley doctor --dir /etc/parley "+
			"--backup /srv/parley/backup").CombinedOutput()
		if strings.Count(string(said), "TO DO") == 1 && strings.Contains(string(said), "same disk as the data") {
			break
		}
		if time.Since(begin) > time.Minute {
			t.Fatalf("doctor: %v\n%s", err, said)
		}
	}

	_, secret, _ := strings.Cut(made.Link, "#password=")
	newBrowser(t, made.URL, root+made.CA)("POST", "/chat/v1/session/link",
		fmt.Sprintf(`{"link":%q,"password":"a long new password"}`, secret))
	browser := newBrowser(t, made.URL, root+made.CA)
	browser("POST", "/chat/v1/session", `{"address":"alice","password":"a long new password"}`)
	if self := browser("GET", "/api/v1/self", ""); !strings.Contains(self, `"administrator"`) {
		t.Errorf("alice is %s", self)
	}

	// The service can read a key that root has renewed, but not the administrator's token.
	if said, err := installed(nil, "/usr/bin/parley pool renew --dir /etc/parley").CombinedOutput(); err != nil {
		t.Errorf("renew: %v\n%s", err, said)
	}
	check := installed(account, "/usr/bin/parley config check --config /etc/parley/parley.yaml")
	if said, err := check.CombinedOutput(); err != nil {
		t.Errorf("after the renewal: %v\n%s", err, said)
	}
	said, err = installed(account, "/usr/bin/parley pool status --dir /etc/parley").CombinedOutput()
	if err == nil || !bytes.Contains(said, []byte("permission denied")) {
		t.Errorf("the service's user administers the pool: %v\n%s", err, said)
	}

	if page := browser("GET", "/help", ""); !strings.Contains(page, "single-server") {
		t.Errorf("/help has no link to the guide:\n%s", page)
	}
}

// serviceAccount returns the user parley of the system below root.
func serviceAccount(t *testing.T, root string) *syscall.Credential {
	ids := regexp.MustCompile(`(?m)^parley:x:(\d+):(\d+):`).FindStringSubmatch(must(t, root, "cat", "etc/passwd"))
	if ids == nil {
		t.Fatal("there is no user parley")
	}
	number := func(text string) uint32 {
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			t.Fatal(err)
		}
		return uint32(n)
	}
	return &syscall.Credential{Uid: number(ids[1]), Gid: number(ids[2])}
}

// newBrowser returns a function that sends alice's requests with the cookies of the earlier ones, and wants status 200.
func newBrowser(t *testing.T, url, caFile string) func(method, path, body string) string {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(must(t, "/", "cat", caFile)))
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}}
	return func(method, path, body string) string {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, url+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Parley-User", "alice@example.test")
		request.Header.Set("Sec-Fetch-Site", "same-origin")
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		answer, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %s, %v\n%s", method, path, response.Status, err, answer)
		}
		return string(answer)
	}
}

// If a share is absent at the start, message ids jump for good.
func TestUnitWaitsForNetworkMounts(t *testing.T) {
	unit, err := os.ReadFile("parley.service")
	if err != nil || !regexp.MustCompile(`(?m)^After=.*\bremote-fs\.target`).Match(unit) {
		t.Errorf("the unit does not start after remote-fs.target: %v", err)
	}
}
