package cli

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/released"
)

// The data directory of a released version can be opened completely: the log is unchanged, and so is everything derived
// from it.
func TestReleasedDirectory(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node")
	}
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "box")
	base := fmt.Sprint(freeport.Program.Ports(t, 10) - 10)
	parley(t, 0, "pool", "init", "--dir", dir, "--nodes", "1", "--base-port", base, "--demo")
	data := released.Unpack(t, dir)
	var res adminapi.VerifyResult
	if err := json.Unmarshal([]byte(parley(t, 0, "log", "verify", "--json", "--data", data)), &res); err != nil || res.Last != released.Events || res.Chain != released.Chain {
		t.Errorf("%+v, %v", res, err)
	}
	before := parley(t, 0, "log", "dump", "--json", "--data", data)

	b := startBox(t, "--dir", dir, "--no-chatter")
	at := func(args ...string) string { return parley(t, 0, append([]string{"--dir", dir, "--json"}, args...)...) }
	if now := at("log", "dump"); !strings.HasPrefix(now, before) || strings.Count(before, `"kind":"posted"`) != released.Posts {
		t.Errorf("the log does not start with the stored events:\n%s", now)
	}
	for what, c := range map[string]struct {
		args []string
		want string
	}{
		"rooms":      {[]string{"room", "get", "Operations"}, `"name":"Operations"`},
		"history":    {[]string{"message", "get", "Operations"}, "alice says 5 in Operations"},
		"search":     {[]string{"message", "get", "Lobby", "--filter", "answers"}, "bob answers 5"},
		"holds":      {[]string{"hold", "get"}, "letter of 3 March"},
		"feeds":      {[]string{"feed", "list"}, `"feed":"lyncxml"`},
		"membership": {[]string{"pool", "status"}, `"state":"leader"`},
	} {
		if got := at(c.args...); !strings.Contains(got, c.want) {
			t.Errorf("%s: %q is not in\n%s", what, c.want, got)
		}
	}
	if got := at("message", "get", "Lobby"); strings.Contains(got, "alice says 3") || strings.Contains(got, "bob answers 4") {
		t.Errorf("removed messages are back:\n%s", got)
	}
	at("test", "message", "--timeout", "60s") // and the pool accepts new messages
	b.end()
	parley(t, 0, "log", "verify", "--data", data)
}

// What a release has stored opens, and its pool goes on in the new format with everything that it had.
func TestWhatReleasesStored(t *testing.T) {
	if testing.Short() {
		t.Skip("starts nodes")
	}
	t.Parallel()
	for _, version := range released.Versions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			old, dir := released.UnpackAll(t, version), filepath.Join(t.TempDir(), "box")
			in := func(name ...string) string { return filepath.Join(append([]string{old}, name...)...) }
			at := func(args ...string) string { return parley(t, 0, append([]string{"--dir", dir, "--json"}, args...)...) }
			parley(t, 0, "pool", "init", "--dir", dir, "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10), "--demo")
			adopt(t, old, dir)
			b := startBox(t, "--dir", dir, "--no-chatter")
			defer b.end()

			keepsFields(t, text(t, in("dump.jsonl")), at("log", "dump"))
			contains(t, at("pool", "get"), `"format":"`+max(strings.TrimSuffix(version, ".0"), "0.3")+`"`)
			if version >= "0.5.0" {
				keepsFeatures := func() {
					keepsFeaturesOf05(t, old, at)
					if version >= "0.6.0" {
						keepsFeaturesOf06(t, at)
						keepsClientFeaturesOf06(t, old, "https://"+b.nodes[0].HTTPS, filepath.Join(dir, "ca.pem"))
					}
				}
				keepsFeatures()
				at("projection", "rebuild", "--all")
				keepsFeatures()
			}
			if version >= "0.4.0" {
				keepsFeaturesOf04(t, old, at)
			}
			if version >= "0.3.0" {
				contains(t, at("wall", "get", "Deals"), `"wall":"Deals"`)
				contains(t, at("category", "get", "Records"), `"keep_at_least_days":7`)
				contains(t, at("message", "get", "Lobby"), "👍")
			}
			provesSelection(t, dir, in("pool.vkey"), version >= "0.5.0")
			if read := at("log", "dump", "--kind", "file_read"); read != "" {
				t.Errorf("files are read before the upgrade is finished: %s", read)
			}
			contains(t, at("pool", "upgrade", "finish"), `"format":"0.7"`)
			until(t, "the reading of the file that the release has stored", func() bool {
				return version == "0.1.0" || // it had no files
					strings.Contains(at("message", "find", "--filter", "price", "--file-contents"), `"text":"price 17"`)
			})
			provesSelection(t, dir, in("pool.vkey"), true)
			at("test", "message", "--timeout", "60s")
			at("log", "verify", "--checkpoint", in("checkpoint"), "--key", in("pool.vkey"))
			for _, adapter := range []string{"lyncxml", "jsonl", "csv", "eml", "actiance"} {
				out := t.TempDir()
				at("feed", "replay", "to-"+adapter, "--out", filepath.Join(out, "again")) // compares with the receipts
				at("feed", "prove", "--feed", "to-"+adapter, "--files", in("archives", adapter), "--out", filepath.Join(out, "feed"))
				at("case", "export", "--room", "Lobby", "--format", adapter, "--out", filepath.Join(out, "case"))
				proven(t, in("pool.vkey"), filepath.Join(out, "feed"))
				proven(t, in("pool.vkey"), filepath.Join(out, "case"))
			}
			at("data", "import", in("export.jsonl"), "--force")
			if version == "0.1.0" { // it had neither bots nor backups
				return
			}
			bots, ca := "https://"+b.nodes[0].HTTPS+"/bots/v1", filepath.Join(dir, "ca.pem")
			postAsBot(t, bots+"/messages", ca, in("bot.token"))
			if version >= "0.5.0" {
				var lobby struct{ ID string }
				if err := json.Unmarshal([]byte(at("room", "get", "Lobby")), &lobby); err != nil {
					t.Fatal(err)
				}
				postAsBot(t, bots+"/rooms/"+lobby.ID+"/messages", ca, in("bot-account.token"))
			}
			restored := filepath.Join(t.TempDir(), "restored")
			parley(t, 0, "backup", "verify", in("backup"))
			parley(t, 0, "backup", "restore", in("backup"), "--dir", restored, "--nodes", "1", "--signing-key", in("pool.key"))
			if dump := parley(t, 0, "log", "dump", "--data", filepath.Join(restored, "n1", "data")); !strings.Contains(dump, "see the terms") {
				t.Errorf("the restored log lacks a message:\n%s", dump)
			}
		})
	}
}

// provesSelection exports only the events of a room. Once the upgrade is finished, the index proves that these are all,
// also those that the release has stored. Until then the command says what to do.
func provesSelection(t *testing.T, dir, keyFile string, finished bool) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "case")
	var said strings.Builder
	args := []string{"--dir", dir, "case", "export", "--room", "Lobby", "--selected-only", "--out", out}
	code := newApp(&said, &said, "HOME="+t.TempDir()).run(t.Context(), args)
	if code != 0 || strings.Contains(said.String(), "pool upgrade finish") == finished {
		t.Fatalf("the upgrade is finished: %t, exit code %d\n%s", finished, code, &said)
	}
	key, err := note.NewVerifier(strings.TrimSpace(text(t, keyFile)))
	if err != nil {
		t.Fatal(err)
	}
	r, err := proof.Verify(os.DirFS(out), nil, key)
	if err != nil || len(r.Findings) > 0 || r.Selection.Indexed != finished || r.Said.Messages == 0 {
		t.Errorf("the upgrade is finished: %t: %v, %+v", finished, err, r)
	}
}

// keepsFeaturesOf04 checks what store.sh stores from release 0.4 on. at runs a command on the pool.
func keepsFeaturesOf04(t *testing.T, old string, at func(...string) string) {
	t.Helper()
	contains(t, at("hold", "get", "case 18"), `"with_conversations":true`)
	contains(t, at("log", "dump", "--kind", "factor_added"), "zoe@contoso.test")
	contains(t, at("admin", "self", "--credentials", filepath.Join(old, "officer.token")), "compliance-officer")
	contains(t, at("message", "get", "Lobby"), "a reply in the thread")
	parley(t, 0, "backup", "restore", filepath.Join(old, "encrypted"), "--nodes", "1",
		"--passphrase-file", filepath.Join(old, "passphrase"), "--dir", filepath.Join(t.TempDir(), "restored"))
}

// keepsFeaturesOf05 checks what store.sh stores from release 0.5 on. at runs a command on the pool.
func keepsFeaturesOf05(t *testing.T, old string, at func(...string) string) {
	t.Helper()
	contains(t, at("supervision", "get", "Floor"), `"sample":"10%"`)
	contains(t, at("content-policy", "get", "Promises"), `"action":"flag"`)
	open := at("review", "list", "--credentials", filepath.Join(old, "officer.token")) // only officers see reports
	contains(t, open, `"flagged"`)
	contains(t, open, `"reported"`)
	contains(t, at("review", "list", "--status", "closed"), "violation")
	at("supervision", "prove", "Desk", "--out", filepath.Join(t.TempDir(), "desk.zip")) // fails unless it is complete
	contains(t, at("hold", "get", "case 19"), `"with_rooms":true`)
	contains(t, at("room", "get", "Attic"), `"read_only":true`)
}

// keepsFeaturesOf06 checks what store.sh stores from release 0.6 on. at runs a command on the pool.
func keepsFeaturesOf06(t *testing.T, at func(...string) string) {
	t.Helper()
	contains(t, at("bot", "list"), `"name":"Build"`)
	contains(t, at("content-policy", "get", "Exact"), `"exact_case":true`)
	contains(t, at("supervision", "get", "Files"), `"files":true`)
	contains(t, at("feed", "status", "retired"), `"retired_up_to":`)
	contains(t, at("group", "get", "Claimed"), "sam@contoso.test")
	contains(t, at("message", "get", "Imported"), `"bot":true`)
	readers := at("message", "readers", "Lobby", "--id", "1", "--purpose", "a test")
	if !regexp.MustCompile(`"name":"Bob","way":"live".*"perhaps":false`).MatchString(readers) {
		t.Errorf("the receipt of Bob's SIP device does not make him a certain reader:\n%s", readers)
	}
	canteen := at("message", "get", "Canteen")
	contains(t, canteen, "soup today")
	if strings.Contains(canteen+at("log", "dump"), "my private") || strings.Contains(canteen, "👍") {
		t.Errorf("what the erased person wrote is back:\n%s", canteen)
	}
}

// keepsClientFeaturesOf06 checks what the web client and a bot get of a fixture of 0.6. node is a URL.
func keepsClientFeaturesOf06(t *testing.T, old, node, ca string) {
	t.Helper()
	c := httpsClient(t, ca)
	request(t, c, "POST", node+"/chat/v1/session", `{"address":"xena","password":"correct horse"}`,
		"Content-Type", "application/json")
	me := request(t, c, "GET", node+"/chat/v1/me", "")
	for _, want := range []string{`"name":"Coupons"`, `"name":"Rates desk"`, `"compact":true`, `"gilt"`} {
		contains(t, me, want)
	}
	token := "Bearer " + strings.TrimSpace(text(t, filepath.Join(old, "bot-made.token")))
	found := request(t, httpsClient(t, ca), "GET", node+"/bots/v1/search?text=green", "", "Authorization", token)
	contains(t, found, `"name":"Build","bot":true`)
}

func text(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// adopt gives a new pool of one node the data and the signing key of an old one, whose certificates may have expired.
func adopt(t *testing.T, old, dir string) {
	t.Helper()
	files := map[string]string{"n1/ca.pem": text(t, filepath.Join(dir, "ca.pem")) + text(t, filepath.Join(old, "ca.pem"))}
	for _, name := range []string{"pool.key", "pool.vkey", "n1/pool.key"} {
		files[name] = text(t, filepath.Join(old, filepath.Base(name)))
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Rename(filepath.Join(old, "data"), filepath.Join(dir, "n1", "data")); err != nil {
		t.Fatal(err)
	}
}

// keepsFields checks that each line of JSON that an old version printed has all its fields in the same line of a new one.
func keepsFields(t *testing.T, before, now string) {
	t.Helper()
	old, current := json.NewDecoder(strings.NewReader(before)), json.NewDecoder(strings.NewReader(now))
	for old.More() {
		var was, is map[string]any
		if err := errors.Join(old.Decode(&was), current.Decode(&is)); err != nil {
			t.Fatal(err)
		}
		for name, value := range was {
			if !reflect.DeepEqual(is[name], value) {
				t.Errorf("event %v: %s was %v and is %v", was["offset"], name, value, is[name])
			}
		}
	}
}

// proven checks a proof or a case as parley-verify does.
func proven(t *testing.T, key, dir string) {
	t.Helper()
	v, err := note.NewVerifier(strings.TrimSpace(text(t, key)))
	if err != nil {
		t.Fatal(err)
	}
	if r, err := proof.Verify(os.DirFS(dir), nil, v); err != nil || len(r.Findings) > 0 || r.Files == 0 || !r.Said.Compared {
		t.Errorf("%s: %+v, %v", dir, r, err)
	}
}

func postAsBot(t *testing.T, url, ca, tokenFile string) {
	t.Helper()
	token := "Bearer " + strings.TrimSpace(text(t, tokenFile))
	request(t, httpsClient(t, ca), http.MethodPost, url, "still here", "Authorization", token)
}

// httpsClient returns a client that trusts the CA in a file, and keeps cookies.
func httpsClient(t *testing.T, ca string) *http.Client {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(text(t, ca)))
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}
	return &http.Client{Transport: transport, Jar: jar}
}

// request returns the body of an answer, which must have status 200. header has names and values in turns.
func request(t *testing.T, c *http.Client, method, url, body string, header ...string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	answer, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	got, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Errorf("%s %s: status %d, %v: %s", method, url, answer.StatusCode, err, got)
	}
	return string(got)
}

func contains(t *testing.T, output, want string) {
	t.Helper()
	if !strings.Contains(output, want) {
		t.Errorf("%q is not in:\n%s", want, output)
	}
}
