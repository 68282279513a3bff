package processes

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

// setStatus signs Bob in to the web client's API, and changes his profile.
func (p *drillPool) setStatus(status string) {
	const opsAfterSIP = 4 // ports
	api := fmt.Sprintf("http://127.0.0.1:%d/chat/v1", netip.MustParseAddrPort(p.sip["n1"]).Port()+opsAfterSIP)
	jar, _ := cookiejar.New(nil) // it never fails
	for _, step := range [][3]string{
		{"POST", "/session", `{"address":"bob","password":"parley"}`},
		{"PATCH", "/me/profile", fmt.Sprintf(`{"status":%q}`, status)},
	} {
		r, err := http.NewRequestWithContext(p.t.Context(), step[0], api+step[1], strings.NewReader(step[2]))
		if err != nil {
			p.t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		answer, err := (&http.Client{Jar: jar}).Do(r)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusOK {
			p.t.Fatalf("%s: %v, %v", step[1], answer, err)
		}
	}
}

// recordsIn returns the files of an export that have an extension, one after the other.
func recordsIn(t *testing.T, dir, extension string) (records string) {
	files, _ := filepath.Glob(filepath.Join(dir, "case*."+extension)) // the pattern is valid
	for _, file := range files {
		records += text(t, file)
	}
	return records
}

// What people write in a profile is found, archived and proven, although it belongs to no room.
func TestProfileTextsInRecords(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 1)
	archive := t.TempDir()
	p.succeeds("parley", "feed", "set", "mail", "--adapter", "eml", "--option", "dir="+archive, "--every", "1s")
	p.setStatus("selling quokkas")
	contains(t, p.succeeds("parley", "message", "search", "--filter", "quokkas", "--all-texts", "--purpose", "test"),
		event.ProfilesName)

	prove := func(args ...string) (dir string) {
		t.Helper()
		dir = filepath.Join(t.TempDir(), "proof")
		p.succeeds("parley", append(args, "--out", dir)...)
		runProgram(t, true, "parley-verify", "--key", filepath.Join(p.dir, "pool.vkey"), dir)
		return dir
	}
	export := []string{"case", "export", "--purpose", "test"}
	for format, extension := range map[string]string{
		"csv": "csv", "jsonl": "jsonl", "lyncxml": "xml", "actiance": "xml", "eml": "", "rsmf": "",
	} {
		dir := prove(append(export, "--user", "bob", "--format", format)...)
		if extension == "" { // its text is in base64, and the verifier compares it
			continue
		}
		records := recordsIn(t, dir, extension)
		if contains(t, records, "selling quokkas"); format != "jsonl" {
			contains(t, records, string(event.ProfilesID))
		}
	}
	selected := prove(append(export, "--user", "bob", "--selected-only=false", "--format", "jsonl")...)
	contains(t, recordsIn(t, selected, "jsonl"), "selling quokkas")
	prove(append(export, "--user", "alice", "--with-rooms")...)
	prove(append(export, "--user", "bob", "--with-rooms=false", "--selected-only=false")...)
	prove(append(export, "--room", "Lobby")...)

	p.until("the mail about the profile", time.Minute, func() bool {
		mails, _ := filepath.Glob(filepath.Join(archive, "*"+string(event.ProfilesID)+"*.eml")) // the pattern is valid
		return len(mails) == 1
	})
	type entry struct{ Offset event.Offset }
	set := auditlog.Decode[entry](p.audited("profile_set")).Await(1)[0]
	receipts := auditlog.Decode[entry](p.audited("feed_receipt", `"feed":"mail"`))
	receipts.Where(func(receipt entry) bool { return receipt.Offset > set.Offset }).Await(1)
	prove("feed", "prove", "--feed", "mail")
}
