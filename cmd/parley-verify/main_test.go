package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/compliance/proof"
	"parley/internal/export/proofcheck"
	"parley/log/event"
)

//suite:core it checks stored proofs

func verify(args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = run(args, nil, &out, &err)
	return code, out.String(), err.String()
}

// linesFor returns what a program reads about a proof without findings.
func linesFor(r *proof.Report) string {
	var out strings.Builder
	new(command).printLines(&out, proofcheck.Outcome{Report: r, Verdict: r.Verdict()})
	return out.String()
}

// Proofs of every released format stay valid. v1 is from a sandbox that ran for some seconds.
func TestGolden(t *testing.T) {
	code, out, errs := verify("--key", "testdata/v1.vkey", "--since", "testdata/v1.since", "testdata/v1")
	if code != 0 || !strings.HasPrefix(out, "proven in part: feed lyncxml, events 1 to 24. ") ||
		!strings.Contains(out, `"Lobby": 4 events, 1 messages`) ||
		!strings.HasSuffix(out, "the checkpoint continues the earlier one\n") || errs != "" ||
		!strings.Contains(out, "not compared: the contents of the files") ||
		strings.Contains(out, "Nothing is missing") {
		t.Errorf("%d\n%s%s", code, out, errs)
	}
	if code, out, _ := verify("--quiet", "--key", "testdata/v1.vkey", "testdata/v1"); code != 0 || out != "" {
		t.Errorf("%d %s", code, out)
	}
	if code, out, _ := verify("--complete", "--key", "testdata/v1.vkey", "testdata/v1"); code != 1 || !strings.Contains(out, "not compared") {
		t.Errorf("--complete: %d %s", code, out)
	}
	if code, out, _ := verify("--complete", "--key", "testdata/v3.vkey", "testdata/v3"); code != 0 || !strings.HasPrefix(out, "proven: ") {
		t.Errorf("--complete: %d %s", code, out)
	}
}

// v3 is of a feed with the messages of one room, and begins with its third file.
func TestGoldenTexts(t *testing.T) {
	code, out, errs := verify("--key", "testdata/v3.vkey", "testdata/v3")
	first, _, _ := strings.Cut(out, "\n")
	for _, s := range []string{"proven: feed few, events 33 to 41. ", "From 22 Dec 2026, 10:04:46 UTC",
		`Only room "Lobby"`, "Nothing is missing from what was selected."} {
		if !strings.Contains(first, s) {
			t.Errorf("no %q in the first line: %s", s, first)
		}
	}
	for _, s := range []string{"\nnote: The sender of an archive could omit records from outside its period",
		"\nleft out by the filter: 7 events, among them 1 messages in 1 rooms\n",
		`"Lobby": 2 events, 1 messages`} {
		if code != 0 || !strings.Contains(out, s) || errs != "" {
			t.Errorf("no %q: %d\n%s%s", s, code, out, errs)
		}
	}
}

// A proof that is shorter than what the auditor wants is refused. Its events are from 10:04:46.86 to 10:04:48.16.
func TestSpan(t *testing.T) {
	for _, c := range []struct {
		from, to string
		code     int
	}{
		{"33", "41", 0}, {"40", "35", 2}, {"35", "40", 0}, {"2026-12-22", "2026-12-21", 2}, {"41", "2026-12-21", 2}, {"2026-12-23", "34", 2}, {"2026-12-21", "2026-12-21", 1}, {"32", "", 1}, {"", "42", 1}, {"2026-12-22T10:04:46.9Z", "2026-12-22T10:04:48Z", 0},
		{"2026-12-22", "", 1}, {"", "2026-12-22", 1}, {"", "2026-12-21", 0}, {"2026-12-22T10:04:40Z", "", 1}, {"yesterday", "", 2}, {"", "0", 2}, {"42", "", 1}, {"2027-06-01", "", 1},
	} {
		if code, out, errs := verify("--key", "testdata/v3.vkey", "--from", c.from, "--to", c.to, "testdata/v3"); code != c.code || code != 0 && out+errs == "" {
			t.Errorf("%+v: %d %s%s", c, code, out, errs)
		}
	}
}

// What a link leads to can change after the verification.
func TestLink(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "proof")
	if err := os.CopyFS(dir, os.DirFS("testdata/v3")); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "few-*.csv"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	elsewhere := filepath.Join(t.TempDir(), "elsewhere")
	if err := errors.Join(os.Rename(files[0], elsewhere), os.Symlink(elsewhere, files[0])); err != nil {
		t.Fatal(err)
	}
	if code, out, _ := verify("--key", "testdata/v3.vkey", dir); code != 1 || !strings.Contains(out, "is a link") {
		t.Errorf("%d %s", code, out)
	}
}

// Each finding is one line on standard output, and the exit code is 1.
func TestFindings(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "proof")
	if err := os.CopyFS(dir, os.DirFS("testdata/v1")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "more.xml"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "lyncxml-*.xml"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2]++
	if err := os.WriteFile(files[0], b, 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, _ := verify("--key", "testdata/v1.vkey", dir)
	want := filepath.Base(files[0]) + ": was altered after it was delivered\nmore.xml: the proof does not cover it\n"
	if code != 1 || out != want {
		t.Errorf("%d\n%s", code, out)
	}
}

// Mistakes in the command line are reported on standard error, with exit code 2.
func TestUsage(t *testing.T) {
	for _, args := range [][]string{{}, {"testdata/v1"}, {"--key", "testdata/v1.vkey"}, {"--key", "nowhere", "testdata/v1"},
		{"--key", "testdata/v1.since", "testdata/v1"}, {"--key", "testdata/v1.vkey", "nowhere"}, {"--key", "testdata/v1.vkey", "testdata/v1.vkey"},
		{"--key", "testdata/v1.vkey", "--since", "nowhere", "testdata/v1"}, {"--nothing"}} {
		if code, out, errs := verify(args...); code != 2 || out != "" || errs == "" {
			t.Errorf("%q: %d %q %q", args, code, out, errs)
		}
	}
	if code, _, errs := verify("--help"); code != 0 || !strings.Contains(errs, "usage:") {
		t.Errorf("%d %s", code, errs)
	}
}

// v2 is from a pool that had revoked its first key, with the signature of a witness.
func TestGoldenRotated(t *testing.T) {
	args := []string{"--witness-key", "testdata/v2.witness.vkey", "--since", "testdata/v2.since", "testdata/v2"}
	code, out, errs := verify(append([]string{"--key", "testdata/v2.vkey"}, args...)...)
	for _, s := range []string{"proven in part: feed lyncxml, events 1 to 26. ", "\nkey revoked: ",
		"a later key of the pool than the one that was given\n", "\nalso signed by witness.example/w1\n"} {
		if code != 0 || !strings.Contains(out, s) || errs != "" {
			t.Errorf("no %q: %d\n%s%s", s, code, out, errs)
		}
	}
	if code, out, _ := verify(append([]string{"--key", "testdata/v2.new.vkey"}, args...)...); code != 0 || strings.Contains(out, "a later key of the pool") {
		t.Errorf("%d\n%s", code, out)
	}
	if code, out, errs := verify("--key", "testdata/v2.vkey", "--key", "testdata/v2.witness.vkey", "testdata/v2"); code != 0 || !strings.Contains(out, "\nalso signed by witness.example/w1\n") {
		t.Errorf("a witness after the pool's key: %d\n%s%s", code, out, errs)
	}
	if code, out, _ := verify("--key", "testdata/v1.vkey", "testdata/v2"); code != 1 || !strings.HasPrefix(out, "keys.json: ") {
		t.Errorf("%d\n%s", code, out)
	}
	if code, out, _ := verify("--key", "testdata/v1.vkey", "--witness-key", "testdata/v2.witness.vkey", "testdata/v1"); code != 1 || !strings.Contains(out, "not signed by witness.example/w1") {
		t.Errorf("%d\n%s", code, out)
	}
}

// A witness signs its first checkpoint only with --first, and then only checkpoints that continue the last one.
func TestCosign(t *testing.T) {
	dir := t.TempDir()
	key, state := filepath.Join(dir, "w.key"), filepath.Join(dir, "state")
	if code, out, errs := verify("witness-key", "witness.example/w1", key); code != 0 || !strings.HasPrefix(out, "witness.example/w1+") || errs != "" {
		t.Fatal(code, out, errs)
	}
	if code, _, _ := verify("witness-key", "witness.example/w1", key); code != 1 {
		t.Error("a key was overwritten")
	}
	if code, out, errs := verify("witness-key", "--algorithm", "ml-dsa-44", "witness.example/w2", key+"2"); code != 0 || !strings.HasPrefix(out, "witness.example/w2+") || errs != "" {
		t.Fatal(code, out, errs)
	}
	args := []string{"cosign", "--witness", key, "--key", "testdata/v2.vkey", "--state", state}
	if code, out, errs := verify(append(args, "testdata/v2.request")...); code != 2 || out != "" || !strings.Contains(errs, "--first") {
		t.Error(code, out, errs)
	}
	if err := os.Mkdir(state, 0o700); err != nil {
		t.Fatal(err)
	}
	if code, out, errs := verify(append(args, "testdata/v2.request")...); code != 1 || out != "" || !strings.Contains(errs, "--first") {
		t.Error(code, out, errs)
	}
	if err := os.RemoveAll(state); err != nil {
		t.Fatal(err)
	}
	code, out, errs := verify(append(args, "--first", "testdata/v2.request")...)
	if code != 0 || strings.Count(out, "\n— ") != 2 || errs != "" {
		t.Error(code, out, errs)
	}
	if code, out, _ := verify(append(args, "--line", "testdata/v2.request")...); code != 0 || !strings.HasPrefix(out, "— witness.example/w1 ") || strings.Count(out, "\n") != 1 {
		t.Error(code, out)
	}
	if code, _, _ := verify(append(args[:3:3], "--key", "testdata/v1.vkey", "--state", state, "testdata/v2.request")...); code != 1 {
		t.Error("the key of another pool is accepted")
	}
	for _, args := range [][]string{{"cosign"}, {"cosign", "--witness", key, "--key", "testdata/v2.vkey", "--state", "nowhere", "x"}, {"witness-key"}, {"witness-key", "--algorithm", "rot13", "w", "k"},
		{"cosign", "--witness", "testdata/v2.vkey", "--key", "testdata/v2.vkey", "--state", state, "testdata/v2.request"}} {
		if code, out, errs := verify(args...); code != 2 || out != "" || errs == "" {
			t.Errorf("%q: %d %q %q", args, code, out, errs)
		}
	}
}

// The verdict says which texts nobody can compare any more.
func TestErased(t *testing.T) {
	for _, c := range []struct {
		said proof.Said
		want string
	}{
		{proof.Said{Compared: true}, "Nothing is missing"},
		{proof.Said{Compared: true, Lacks: map[string]int{"names of files": 2}}, "cannot contain: 2 names of files"},
		{proof.Said{Compared: true, Erased: 3}, "\ngap: Messages whose texts were erased, so that only author and " +
			"time remain: 3.\n"},
		{proof.Said{Compared: true, Imported: map[event.Principal]int{"admin:zoe": 4}}, "cannot confirm: 4."},
		{proof.Said{Compared: true, Lost: 2}, "proven in part: "},
		{proof.Said{Compared: true, Lost: 2}, "later erased on the server, so their wording cannot be checked: 2."},
	} {
		if v := linesFor(&proof.Report{Feed: "f", First: 1, Last: 9, Said: c.said}); !strings.Contains(v, c.want) {
			t.Errorf("no %q: %s", c.want, v)
		}
	}
}

// The verdict on a case says which shared files it lacks.
func TestUnshared(t *testing.T) {
	for want, shared := range map[string]proof.Shared{
		"2, without their contents, which need the option files=true": {Without: 2},
		"because they belong to other rooms: 3.":                      {Foreign: 3},
		"because they were deleted on the server: 1.":                 {Files: 4, Removed: 1},
	} {
		v := linesFor(&proof.Report{Case: new(proof.Case), Said: proof.Said{Compared: true, Shared: shared}})
		if !strings.Contains(v, want) {
			t.Errorf("no %q: %s", want, v)
		}
	}
}

// A finding names the cause. What an editor or a mail program does to the end of a line changes nothing.
func TestCauses(t *testing.T) {
	crlf := func(b string) string { return strings.ReplaceAll(b, "\n", "\r\n") }
	marked := func(b string) string { return "\ufeff" + b }
	gone := func(string) string { return "" }
	later := func(format string) func(string) string {
		return func(b string) string {
			return `{"more": 1, "format": "` + format + `",` + b[strings.Index(b, ",")+1:]
		}
	}
	for _, c := range []struct {
		proof, key, since string
		file              string // to change; "since" is the earlier checkpoint
		change            func(string) string
		want              string // "": it is proven
	}{
		{"v3", "v1.vkey", "", "", nil, "not signed with the given key contoso.test/parley+c6d42478, but with contoso.test/parley+1d99a2ea"},
		{"v2", "v1.vkey", "", "", nil, "contoso.test/parley+c6d42478, is not a key of this pool"},
		{"v2", "v2.vkey", "", "keys.json", gone, "keys.json is missing"},
		{"v3", "v3.vkey", "", "few-00000000000000000033-00000000000000000036.csv", marked,
			"begins with a byte order mark"},
		{"v3", "v3.vkey", "", "proof.json", later("parley-proof/99"), `proof.json: has the format "parley-proof/99": this program is too old`},
		{"v3", "v1.vkey", "", "proof.json", later("parley-other/1"), "too old"},
		{"v2", "v2.vkey", "", "keys.json", later("parley-keys/99"), `keys.json: has the format "parley-keys/99": this program is too old`},
		{"v3", "v3.vkey", "", "proof.json", later("parley-proof/2"), `unknown field "more"`},
		{"v3", "v3.vkey", "", "checkpoint", crlf, ""},
		{"v3", "v3.vkey", "", "checkpoint", marked, ""},
		{"v3", "v3.vkey", "", "proof.json", crlf, ""},
		{"v2", "v2.vkey", "", "keys.json", crlf, ""},
		{"v1", "v1.vkey", "v1.since", "since", crlf, ""},
		{"v1", "v1.vkey", "v1.since", "since", func(s string) string { return s + "\r\n" }, ""},
		{"v1", "v1.vkey", "v1.since", "since", strings.TrimSpace, ""},
		{"v1", "v1.vkey", "v1.since", "since", func(s string) string { return strings.ReplaceAll(s, "\n", "\n ") },
			"is not a signed checkpoint"},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/"+c.proof)); err != nil {
			t.Fatal(err)
		}
		since := filepath.Join(t.TempDir(), "since")
		if c.since != "" {
			b, err := os.ReadFile("testdata/" + c.since)
			if err := errors.Join(err, os.WriteFile(since, b, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		if name := filepath.Join(dir, c.file); c.file != "" {
			if c.file == "since" {
				name = since
			}
			b, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if text := c.change(string(b)); text == "" {
				err = os.Remove(name)
			} else {
				err = os.WriteFile(name, []byte(text), 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		args := []string{"--quiet", "--key", "testdata/" + c.key, dir}
		if c.since != "" {
			args = append([]string{"--since", since}, args...)
		}
		if code, out, errs := verify(args...); (code == 0) != (c.want == "") || !strings.Contains(out, c.want) || errs != "" {
			t.Errorf("%s of %s: no %q: %d\n%s%s", c.file, c.proof, c.want, code, out, errs)
		}
	}
}

// A case of only the selected events is never proven in full, and the summary says what a case gives away.
func TestOtherEvents(t *testing.T) {
	r := &proof.Report{Case: new(proof.Case), Selection: &proof.Selection{Events: 5, Vouched: 2}, Said: proof.Said{Compared: true}}
	if v := linesFor(r); !strings.HasPrefix(v, "proven in part: ") || strings.Contains(v, "is missing") ||
		!strings.Contains(v, "not that this is all") || !strings.Contains(v, "The content of 2 old records") {
		t.Error(v)
	}
	out := linesFor(&proof.Report{Case: new(proof.Case), Unsalted: 7, Said: proof.Said{Compared: true}})
	if !strings.Contains(out, "7 events in this directory are from before format 0.3") {
		t.Error(out)
	}
}

func TestMistypedOptionGetsASuggestion(t *testing.T) {
	if code, _, said := verify("--kye", "x"); code != 2 || !strings.Contains(said, "did you mean --key?") {
		t.Errorf("exit code %d: %s", code, said)
	}
}

// The verdict says if the signed log goes on after the index and the event that commits it.
func TestVerdictNamesTheEndOfAnEarlierIndex(t *testing.T) {
	for size, want := range map[int64]bool{101: false, 5000: true} {
		r := &proof.Report{Case: new(proof.Case), Checkpoint: proof.Checkpoint{Size: size},
			Selection: &proof.Selection{Indexed: true, Marker: 100, Committed: 101}}
		if got := linesFor(r); strings.Contains(got, "imported after event 100") != want {
			t.Errorf("with %d events: %s", size, got)
		}
	}
}
