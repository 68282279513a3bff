package cli

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/released"
	"parley/log/event"
)

// The data directory of a released version can be opened completely: the log is unchanged, and so is everything derived
// from it.
func TestReleasedDirectory(t *testing.T) {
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

// What a release has stored opens, and its pool goes on in the new format with everything that it had. The clock of the
// node begins when the answers were recorded, so that nothing expires as the fixtures get older.
func TestWhatReleasesStored(t *testing.T) {
	t.Parallel()
	program := binaries.Parley(t)
	for _, fixture := range released.Fixtures() {
		t.Run(fixture.Name(), func(t *testing.T) {
			t.Parallel()
			old, answers, s := fixture.Unpack(t), fixture.Answers(t), newSingleServer(t)
			if requestLapses(fixture) {
				answers = slices.DeleteFunc(answers, func(a released.Answer) bool { return a.Command[0] == "approval" })
			}
			s.adopt(old)
			s.start(program, answers[len(answers)-1].At)
			hasFormat(t, s.run("pool", "get"), event.PreviousFormat)
			keepsFields(t, text(t, filepath.Join(old, "dump.jsonl")), s.run("log", "dump"))
			keepsAll := func() {
				awaitReadFiles(s, fixture)
				answersAsBefore(s, old, answers)
				keepsFeatures(s, fixture, old)
				provesSelection(s)
			}
			keepsAll()
			if !fixture.Upgraded {
				provesFeedForRelease07(s, old)
			}
			s.run("projection", "rebuild", "--all")
			hasFormat(t, s.run("pool", "upgrade", "finish"), event.NewestFormat)
			keepsAll()

			if fixture.Upgraded {
				decidesWaitingRequest(s, fixture, old)
				endsOpenDeliveries(s, old)
			} else {
				acceptsTokensOfBots(s, fixture, old)
				s.run("data", "import", filepath.Join(old, "export.jsonl"), "--force")
			}
			s.run("test", "message", "--timeout", "60s")
			continuesCheckpoint(s, filepath.Join(old, "checkpoint"))
			replaysArchives(s, fixture, old)
		})
	}
}

func hasFormat(t *testing.T, answer, format string) {
	t.Helper()
	contains(t, answer, `"format":"`+strings.TrimPrefix(format, "v")+`"`)
}

// awaitReadFiles waits until the pool has read and indexed the files that the release has stored.
func awaitReadFiles(s singleServer, fixture released.Fixture) {
	s.t.Helper()
	if fixture.Version == "0.1.0" { // it had no files
		return
	}
	until(s.t, "the reading of the stored files", func() bool {
		return strings.Contains(s.run("pool", "file-reading", "status"), `"waiting":0`) &&
			strings.Contains(s.run("message", "find", "--filter", "price", "--file-contents"), `"text":"price 17`)
	})
}

// continuesCheckpoint checks the log against a checkpoint that the pool's present key has signed.
func continuesCheckpoint(s singleServer, checkpoint string) {
	s.t.Helper()
	for _, line := range jsonLines(s.t, s.run("pool", "key", "list")) {
		if key := line.(map[string]any); key["state"] == "signs" {
			s.write("present.vkey", key["key"].(string))
		}
	}
	s.run("log", "verify", "--checkpoint", checkpoint, "--key", s.file("present.vkey"))
}

// provesFeedForRelease07 checks that release 0.7 can read the proof of a feed before the upgrade is finished.
func provesFeedForRelease07(s singleServer, old string) {
	s.t.Helper()
	out := filepath.Join(s.t.TempDir(), "feed")
	s.run("feed", "prove", "--feed", "to-csv", "--files", filepath.Join(old, "archives", "csv"), "--out", out)
	proven(s.t, s.file("pool.vkey"), out)
	contains(s.t, text(s.t, filepath.Join(out, proof.FileProof)), `"format": "parley-proof/3",`+"\n"+`  "feed"`)
}

// replaysArchives checks that the pool writes the archives of a fixture again, and proves them.
func replaysArchives(s singleServer, fixture released.Fixture, old string) {
	t := s.t
	t.Helper()
	for _, adapter := range []string{"lyncxml", "jsonl", "csv", "eml", "actiance"} {
		feed, archive, out := "to-"+adapter, filepath.Join(old, "archives", adapter), t.TempDir()
		s.run("feed", "replay", feed, "--out", filepath.Join(out, "again"))
		stored, again := deliveredFiles(t, archive), deliveredFiles(t, filepath.Join(out, "again"))
		if len(stored) == 0 || !maps.Equal(stored, again) {
			t.Errorf("the archive of %s has the files\n%v\nand its replay\n%v", feed, stored, again)
		}
		s.run("feed", "prove", "--feed", feed, "--files", archive, "--out", filepath.Join(out, "feed"))
		s.run("case", "export", "--room", "Lobby", "--format", adapter, "--selected-only=false",
			"--out", filepath.Join(out, "case"))
		proven(t, s.file("pool.vkey"), filepath.Join(out, "feed"))
		contains(t, text(t, filepath.Join(out, "feed", proof.FileProof)), proof.Format)
		proven(t, s.file("pool.vkey"), filepath.Join(out, "case"))
	}
	// The fixtures lack these mails, but a replay compares them with the receipts.
	if fixture.Upgraded {
		s.run("feed", "replay", "open-mail", "--out", filepath.Join(t.TempDir(), "again"))
	} else if fixture.Version >= "0.7.0" {
		s.run("feed", "replay", "mail", "--out", filepath.Join(t.TempDir(), "again"))
	}
}

// deliveredFiles returns the SHA-256 of each file in an archive. It skips the marker and the copies of shared files.
func deliveredFiles(t *testing.T, archive string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(archive)
	if err != nil {
		t.Fatal(err)
	}
	hashes := map[string]string{}
	for _, entry := range entries {
		if name := entry.Name(); !entry.IsDir() && !strings.HasPrefix(name, ".") {
			hashes[name] = fmt.Sprintf("%x", sha256.Sum256([]byte(text(t, filepath.Join(archive, name)))))
		}
	}
	return hashes
}

// endsOpenDeliveries checks that the deliveries which a release has begun end with the bytes of that release.
func endsOpenDeliveries(s singleServer, old string) {
	t := s.t
	t.Helper()
	s.run("feed", "set", "open-eml", "--option", "dir="+filepath.Join(old, "archives", "open-eml"), "--force")
	receipts := jsonLines(t, text(t, filepath.Join(old, "open-receipts.jsonl")))
	if len(receipts) != 2 {
		t.Fatalf("the fixture has %d open deliveries, not one to a directory and one by mail", len(receipts))
	}
	for _, line := range receipts {
		want := line.(map[string]any)
		s.run("feed", "resume", want["feed"].(string))
		var got map[string]any
		until(t, "the end of the open delivery", func() bool {
			for _, line := range jsonLines(t, s.run("log", "dump", "--kind", "feed_receipt")) {
				if got = line.(map[string]any); got["feed"] == want["feed"] && got["first"] == want["first"] {
					return true
				}
			}
			return false
		})
		s.run("feed", "pause", want["feed"].(string))
		for _, loss := range lossesOf("receipt", want, got, []string{"offset", "at", "epoch", "chain"}) {
			t.Errorf("feed %s: %s", want["feed"], loss)
		}
	}
}

// requestLapses reports whether the fixture has a waiting request from before format 0.5, which nobody can approve.
func requestLapses(fixture released.Fixture) bool {
	return fixture.Upgraded && fixture.Version >= "0.3.0" && fixture.Version < "0.5.0"
}

// decidesWaitingRequest approves or declines the request to release a legal hold, which upgrade.sh leaves from release
// 0.3 on. Then it turns approvals off.
func decidesWaitingRequest(s singleServer, fixture released.Fixture, old string) {
	t := s.t
	t.Helper()
	if fixture.Version < "0.3.0" {
		return
	}
	decide := func(verb string, code int) {
		t.Helper()
		var request struct{ Approval int }
		if err := json.Unmarshal([]byte(s.run("approval", "list")), &request); err != nil {
			t.Fatal(err)
		}
		parley(t, code, "--dir", s.dir, "approval", verb, fmt.Sprint(request.Approval), "--force",
			"--credentials", filepath.Join(old, "second.token"))
	}
	if requestLapses(fixture) {
		contains(t, s.run("approval", "list"), `"state":"lapsed"`)
		decide("approve", 1)
		decide("rm", 0)
		contains(t, s.run("hold", "list"), `"hold":"case 17"`)
	} else {
		decide("approve", 0)
		contains(t, s.run("log", "dump", "--kind", "hold_released"), `"hold":"case 17"`)
	}
	parley(t, 1, "--dir", s.dir, "approval", "off", "--reason", "a test", "--force") // it waits too
	decide("approve", 0)
}

func acceptsTokensOfBots(s singleServer, fixture released.Fixture, old string) {
	t := s.t
	t.Helper()
	bots := s.url() + "/bots/v1"
	if fixture.Version >= "0.2.0" {
		postAsBot(t, bots+"/messages", s.file("ca.pem"), filepath.Join(old, "bot.token"))
	}
	if fixture.Version >= "0.5.0" {
		var lobby struct{ ID string }
		if err := json.Unmarshal([]byte(s.run("room", "get", "Lobby")), &lobby); err != nil {
			t.Fatal(err)
		}
		postAsBot(t, bots+"/rooms/"+lobby.ID+"/messages", s.file("ca.pem"), filepath.Join(old, "bot-account.token"))
	}
}

// provesSelection exports only the events of a room. The index proves that these are all, also those that the release
// has stored.
func provesSelection(s singleServer) {
	t := s.t
	t.Helper()
	out := filepath.Join(t.TempDir(), "case")
	s.run("case", "export", "--room", "Lobby", "--selected-only", "--out", out)
	key, err := note.NewVerifier(strings.TrimSpace(text(t, s.file("pool.vkey"))))
	if err != nil {
		t.Fatal(err)
	}
	r, err := proof.Verify(os.DirFS(out), nil, key)
	if err != nil || len(r.Findings) > 0 || !r.Selection.Indexed || r.Said.Messages == 0 {
		t.Errorf("%v, %+v", err, r)
	}
}

// keepsFeatures checks what store.sh stores. Unlike the recorded answers, it does not rely on a release.
func keepsFeatures(s singleServer, fixture released.Fixture, old string) {
	t := s.t
	t.Helper()
	if fixture.Upgraded {
		return
	}
	if fixture.Version >= "0.3.0" {
		contains(t, s.run("wall", "get", "Deals"), `"wall":"Deals"`)
		contains(t, s.run("category", "get", "Records"), `"keep_at_least_days":7`)
		contains(t, s.run("message", "get", "Lobby"), "👍")
	}
	if fixture.Version >= "0.4.0" {
		keepsFeaturesOf04(t, old, s.run)
	}
	if fixture.Version >= "0.5.0" {
		keepsFeaturesOf05(t, old, s.run)
	}
	if fixture.Version >= "0.6.0" {
		keepsFeaturesOf06(t, s.run)
		keepsClientFeaturesOf06(t, old, s.url(), s.file("ca.pem"))
	}
	if fixture.Version >= "0.7.0" {
		keepsFeaturesOf07(t, s.run)
		keepsClientFeaturesOf07(t, s.url(), s.file("ca.pem"))
	}
}

// keepsFeaturesOf04 checks what store.sh stores from release 0.4 on. at runs a command on the pool.
func keepsFeaturesOf04(t *testing.T, old string, at func(...string) string) {
	t.Helper()
	contains(t, at("hold", "get", "case 18"), `"with_conversations":true`)
	contains(t, at("log", "dump", "--kind", "factor_added"), "zoe@contoso.test")
	contains(t, at("admin", "self", "--credentials", filepath.Join(old, "officer.token")), "compliance-officer")
	contains(t, at("message", "get", "Lobby"), "a reply in the thread")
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

// keepsFeaturesOf07 checks what store.sh stores from release 0.7 on. at runs a command on the pool.
func keepsFeaturesOf07(t *testing.T, at func(...string) string) {
	t.Helper()
	contains(t, at("user", "get", "--guests"), "gina@acme.test")
	contains(t, at("user", "invitations"), "later@contoso.test")
	contains(t, at("notice", "get"), `"accepted":[{"user":"sip:xena@contoso.test"`)
	contains(t, at("content-policy", "get", "Attachments"), `"unreadable":"flag"`)
	contains(t, at("user", "get", "otto"), `"may_chat":false`)
	matter := at("hold", "matter", "case 21")
	contains(t, matter, `"terms":"falcon"`)
	contains(t, matter, "Legal advice")
	contains(t, at("message", "find", "--filter", "peregrine", "--file-contents"), "the peregrine lands in May")
	if found := at("message", "find", "--filter", "erased", "--file-contents"); found != "" {
		t.Errorf("the erased file is back:\n%s", found)
	}
}

// keepsClientFeaturesOf07 checks what the web client gets of a fixture of 0.7. node is a URL.
func keepsClientFeaturesOf07(t *testing.T, node, ca string) {
	t.Helper()
	signedIn := func(address string) *http.Client {
		c := httpsClient(t, ca)
		request(t, c, "POST", node+"/chat/v1/session", `{"address":"`+address+`","password":"correct horse"}`,
			"Content-Type", "application/json")
		return c
	}
	xena := signedIn("xena")
	contains(t, request(t, xena, "GET", node+"/chat/v1/me", ""), `"reminders":[{`)
	contains(t, request(t, xena, "GET", node+"/chat/v1/messages?text=myself", ""), "a note to myself")
	notice := request(t, signedIn("gina@acme.test"), "GET", node+"/chat/v1/me/notice", "")
	contains(t, notice, "Chats are recorded.")
}

func text(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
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
			isErased := value == "PIN 4711" && is[name] == "" // release 0.2 stopped between its removal and its erasure
			if !isErased && !reflect.DeepEqual(is[name], value) {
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
