package processes

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// plantedSettings has secrets in a URL and in a command. The archiving program repeats them and the messages in its
// error, which reaches the feed's status, the health checks and the server log.
const plantedSettings = `
log_level: debug
programs:
  - name: leaky
    command: [/bin/sh, -c, 'echo $0 $1 $LEAKY_TOKEN $(cat %[1]s) >&2; exit 1', SECRET, 'https://u:SECRET@h/?k=SECRET']
mail_servers:
  - {name: relay, address: "127.0.0.1:1", user: SECRET, password_file: %[1]s}
`

func TestBundleHasNoSecrets(t *testing.T) {
	suite.Long(t)
	secret := "s" + strings.ToLower(rand.Text())
	message := "Zebulon buys Quuxcorp tomorrow"
	t.Setenv("LEAKY_TOKEN", secret)
	t.Setenv("PARLEY_ORGANISATION", secret)
	t.Setenv("PARLEY_UNKNOWN", secret)
	p := startPool(t, 1)
	write := func(name, content string) {
		if err := os.WriteFile(name, []byte(strings.ReplaceAll(content, "SECRET", secret)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p.kill("n1")
	settings, passwordFile := filepath.Join(p.dir, "n1", "parley.yaml"), filepath.Join(p.dir, "n1", "data", secret)
	write(passwordFile, "SECRET\n"+message)
	write(settings, text(t, settings)+fmt.Sprintf(plantedSettings, passwordFile))
	p.start("n1")
	t.Setenv("PARLEY_DIR", p.dir)
	p.parley("user", "new", secret, "--password", secret+" horse")
	p.parley("feed", "set", "leaky", "--adapter", "external", "--option", "program=leaky", "--every", "0s")
	p.parley("feed", "set", "paused", "--adapter", "jsonl", "--option", "dir="+filepath.Join(t.TempDir(), secret))
	p.parley("feed", "pause", "paused", "--reason", secret)
	alice := siptest.Dial(siptest.Options{Addr: p.sip["n1"], User: "alice@contoso.test", Password: "parley"})
	defer alice.Close()
	alice.SignIn().Join(p.lobby)
	if status := alice.Post(p.lobby, message); status != 200 {
		t.Fatal(status, alice.Err())
	}
	serverLog := filepath.Join(p.dir, "n1.err")
	p.until("leak into the server log", time.Minute, func() bool {
		return strings.Contains(text(t, serverLog), secret+" "+message)
	})

	keys := p.parley("admin", "token", "new", "otto", "--roles", "operator") + text(t, settings)
	for _, file := range []string{"admin.token", "pool.key", "ca.key", "n1/key.pem"} {
		keys += text(t, filepath.Join(p.dir, file))
	}
	planted := append(regexp.MustCompile(`[\w+/-]{40,}`).FindAllString(keys, -1), secret)
	planted = append(planted, strings.Fields(message)...)
	check := func(when string, wanted map[string]string) {
		files := p.bundle(serverLog)
		for name, content := range files {
			for _, leak := range planted {
				if strings.Contains(name+content, leak) {
					t.Errorf("%s, %s contains %s", when, name, leak)
				}
			}
		}
		for name, part := range wanted {
			if !strings.Contains(files[name], part) {
				t.Errorf("%s, %s lacks %s:\n%s\n%s", when, name, part, files[name], files["missing.txt"])
			}
		}
	}
	check("while the node runs", map[string]string{"status.json": `"leader"`, "feeds.json": `"leaky"`,
		"doctor.json": "and archives nothing", "n1/health.txt": "]leader ",
		"n1/metrics.txt": "parley_build_info", "n1/goroutines.txt": "parley/raftnode"})
	p.kill("n1")
	check("while the node is down", map[string]string{"n1/settings.json": `"log_level": "debug"`,
		"n1/data.json": `"bytes"`, "server-log.jsonl": `"feed":"leaky"`, "missing.txt": "connection refused"})
	write(settings, text(t, settings)+"SECRET: SECRET\nsign_in_lifetime: SECRET\n")
	check("with a wrong configuration", map[string]string{"config-1/error.txt": "line "})
}

// bundle returns the files of a new bundle by their names.
func (p *drillPool) bundle(serverLog string) map[string]string {
	name := filepath.Join(p.t.TempDir(), "bundle.zip")
	p.parley("doctor", "--dir", p.dir, "--bundle", name, "--server-log", serverLog)
	return unzipped(p.t, text(p.t, name))
}

// A container may have no way to fetch a file, and its server log is outside.
func TestBundleThroughPipes(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 1)
	cmd := exec.Command(p.program, "doctor", "--config", filepath.Join(p.dir, "n1", "parley.yaml"),
		"--bundle", "-", "--server-log", "-")
	cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(`{"time":"1:2","feed":"piped"}`)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	const endOfZip = 22 // the length of the last record; readers would skip text before and after the zip file
	if !bytes.HasPrefix(out, []byte("PK\x03\x04")) || !bytes.HasPrefix(out[len(out)-endOfZip:], []byte("PK\x05\x06")) {
		t.Errorf("the output is more than a zip file: %.40q … %q", out, out[max(0, len(out)-40):])
	}
	files := unzipped(t, string(out))
	for name, part := range map[string]string{"server-log.jsonl": "piped", "n1/health.txt": "]leader "} {
		if !strings.Contains(files[name], part) {
			t.Errorf("%s lacks %s:\n%s", name, part, files["missing.txt"])
		}
	}
	if left, err := os.ReadDir(cmd.Dir); err != nil || len(left) > 0 {
		t.Errorf("the command has written %v: %v", left, err)
	}
}

func unzipped(t *testing.T, content string) map[string]string {
	archive, err := zip.NewReader(strings.NewReader(content), int64(len(content)))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			t.Fatal(err)
		}
		files[file.Name] = string(content)
	}
	return files
}
