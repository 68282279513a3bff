package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"parley/app/internal/cli/shell"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/export/exportformat"
	"parley/internal/testutil/freeport"
)

// withoutWord returns a converted file as a converter would write it that loses a word.
func withoutWord(t *testing.T, file, word string) string {
	t.Helper()
	in, err := exportformat.NewReader(strings.NewReader(text(t, file)))
	if err != nil {
		t.Fatal(err)
	}
	var lines bytes.Buffer
	out := exportformat.NewWriter(func(line []byte) error {
		lines.Write(append(line, '\n'))
		return nil
	})
	for err = out.Put(&in.Header); err == nil; {
		var row exportformat.Row
		if row, err = in.Next(); err != nil {
			break
		}
		if m, ok := row.Value.(*exportformat.Message); ok {
			m.Text = strings.ReplaceAll(m.Text, word, "")
		}
		err = out.Put(row.Value)
	}
	if !errors.Is(err, io.EOF) || out.EndWithTotals(in.Totals) != nil {
		t.Fatal(err)
	}
	return write(t, lines.String())
}

// The table, the JSON and the report say what is missing and what was not compared, also when the command fails.
func TestOutputOfTheProof(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node")
	}
	t.Parallel()
	has := func(output string, want ...string) {
		t.Helper()
		for _, line := range want {
			if !strings.Contains(output, line) {
				t.Errorf("%q is not in:\n%s", line, output)
			}
		}
	}
	work := t.TempDir()
	in := func(name string) string { return filepath.Join(work, name) }
	err := os.CopyFS(in("slack"), fstest.MapFS{
		"users.json":           {Data: []byte(`[{"id":"U1","name":"ann","profile":{"email":"ann@contoso.test"}}]`)},
		"channels.json":        {Data: []byte(`[{"id":"C1","name":"desk","members":["U1"]}]`)},
		"desk/2024-03-01.json": {Data: []byte(`[{"user":"U1","ts":"1709283600.000100","text":"do not sell"}]`)},
	})
	if err = errors.Join(err, mgctest.Write(in("dump"), mgctest.Size{Users: 2, Rooms: 1, Messages: 3})); err != nil {
		t.Fatal(err)
	}
	convert := func(source, from string) string {
		return parley(t, 0, "data", "convert", in(source), "--from", from, "--domain", "contoso.test",
			"--out", in(from+".jsonl"))
	}
	const total = "total: message 1 in the source = 1 imported + 0 left out"
	has(convert("slack", "slack"), total, "words: 3 in the source = 3 present + 0 left out\n")
	convert("dump", "persistent-chat")
	unknownField := `[{"user":"U1","ts":"1709283600.000100","text":"buy","postscript":"at noon"}]`
	if err := os.WriteFile(in("slack/desk/2024-03-01.json"), []byte(unknownField), 0o600); err != nil {
		t.Fatal(err)
	}
	again := []string{"data", "convert", in("slack"), "--from", "slack", "--domain", "x.test", "--out", in("lacks")}
	has(parley(t, shell.ExitFailed, again...), "MISSING: word 2", "is written")
	if out := parley(t, shell.ExitFailed, append(again, "--team", "T1")...); out != "" {
		t.Errorf("no user has that team, but the conversion says %s", out)
	}

	b := startBox(t, "--dir", in("box"), "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10),
		"--no-chatter")
	defer b.end()
	load := func(code int, file string, more ...string) string {
		args := []string{"--dir", in("box"), "data", "import", file, "--force", "--report", in("report.html")}
		return parley(t, code, append(args, more...)...)
	}
	faulty := withoutWord(t, in("slack.jsonl"), "not")
	const sum = "words: 3 in the source = 2 present + 0 left out"
	has(load(shell.ExitFailed, faulty, "--what-if"), sum, "what if: ", "to be imported; in the file MISSING: words 1,",
		"total: message 1 in the source = 1 to be imported + 0 left out")
	has(text(t, in("report.html")), "<th>To be imported</th>")
	has(load(shell.ExitFailed, faulty), total, sum,
		"MISSING: words 1,", `1709283600000100 in desk: "not"`, "0 of 1 rooms")
	has(text(t, in("report.html")), "Failed", "<h2>Totals</h2>", "1 MISSING", "in desk: &#34;not&#34;")
	var res exportformat.Result
	err = json.NewDecoder(strings.NewReader(load(shell.ExitFailed, faulty, "--json"))).Decode(&res)
	if err != nil || res.Contents == nil || res.Contents.Words.Missing != 1 ||
		len(res.Rooms) != 1 || res.Rooms[0].Equal {
		t.Errorf("%+v, %v", res, err)
	}

	err = os.CopyFS(in("cut"), fstest.MapFS{
		"users.json":    {Data: []byte(`[{"id":"U1","name":"ann","profile":{"email":"ann@contoso.test"}}]`)},
		"channels.json": {Data: []byte(`[{"id":"C2","name":"plans","members":["U1"]}]`)},
		"plans/2024-03-01.json": {Data: []byte(`[{"user":"U1","ts":"1709283600.000100",
			"files":[{"id":"F1","name":"a.txt","size":50000},{"id":"F2","name":"b.txt","size":4}]}]`)},
		"__uploads/F1/a.txt": {Data: []byte("cut")},
		"__uploads/F2/b.txt": {Data: []byte("plan")},
	})
	if err != nil {
		t.Fatal(err)
	}
	const otherSize = "2 present + 0 left out; 1 with ANOTHER SIZE"
	has(convert("cut", "slack"), otherSize)
	has(load(0, in("slack.jsonl")), otherSize)
	has(text(t, in("report.html")), "1 with ANOTHER SIZE")

	const notCompared = "words and files were NOT compared"
	has(load(0, in("persistent-chat.jsonl")), notCompared, "total: room 1 in the source = 1 imported")
	has(text(t, in("report.html")), notCompared)
}
