package cli

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance/proof"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
)

// slackOfAlice returns an export of Slack in which Bob has written to Alice in a direct message, in a channel with a
// file, and in an archived channel. Each text is "zebra" and the name of its conversation.
func slackOfAlice() fstest.MapFS {
	export := fstest.MapFS{}
	put := func(name, content string) { export[name] = &fstest.MapFile{Data: []byte(content)} }
	put("users.json", `[{"id":"U1","team_id":"T1","name":"alice","profile":{"email":"alice@contoso.test"}},
		{"id":"U2","team_id":"T1","name":"bob","profile":{"email":"bob@contoso.test"}}]`)
	put("channels.json", `[{"id":"C1","name":"desk","members":["U1","U2"]},
		{"id":"C2","name":"closed","is_archived":true,"members":["U1","U2"]},
		{"id":"C3","name":"others","members":["U2"]}]`)
	put("dms.json", `[{"id":"D1","members":["U1","U2"]}]`)
	put("__uploads/F1/plan.txt", "the plan")
	const message = `[{"type":"message","user":"U2","ts":"1709283600.000100","text":"zebra %s"%s}]`
	for _, folder := range []string{"closed", "others", "D1"} {
		put(folder+"/2024-03-01.json", fmt.Sprintf(message, folder, ""))
	}
	put("desk/2024-03-01.json", fmt.Sprintf(message, "desk", `,"files":[{"id":"F1","name":"plan.txt","size":8}]`))
	return export
}

// An import gives rooms their members before their messages, so that even a disabled account has received these.
func TestWithRoomsAfterAnImport(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	work := t.TempDir()
	in := func(name string) string { return filepath.Join(work, name) }
	if err := os.CopyFS(in("slack"), slackOfAlice()); err != nil {
		t.Fatal(err)
	}
	parley(t, 0, "data", "convert", in("slack"), "--from", "slack", "--domain", "contoso.test", "--out", in("s.jsonl"))
	b := startBox(t, "--dir", in("box"), "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10),
		"--no-chatter")
	defer b.end()
	run := func(args ...string) (stdout, stderr string) {
		t.Helper()
		var out, errs strings.Builder
		if newApp(&out, &errs, "HOME="+work).run(t.Context(), append([]string{"--dir", in("box")}, args...)) != 0 {
			t.Fatalf("%q: %s%s", args, &out, &errs)
		}
		return out.String(), errs.String()
	}
	run("user", "set", "alice", "--enable-persistent-chat=false")
	run("data", "import", in("s.jsonl"), "--force")

	for i, c := range []struct {
		option          string
		messages, files int
	}{
		{"--with-rooms=false", 0, 0},
		{"--with-conversations", 1, 0},
		{"", 3, 1},
		{"--format=rsmf", 3, 1},
	} {
		out := in(fmt.Sprintf("case%d.zip", i))
		args := append([]string{"case", "export", "--user", "alice", "--out", out}, strings.Fields(c.option)...)
		if c.messages > 0 { // the period has nothing but imported messages
			args = append(args, "--until", "2024-03-31")
		}
		run(args...)
		archive, err := zip.OpenReader(out)
		if err != nil {
			t.Fatal(err)
		}
		defer archive.Close()
		r, err := proof.Verify(archive, nil, poolKey(t, in("box")))
		if err != nil || len(r.Findings) > 0 || r.Said.Messages != c.messages || r.Said.Shared.Files != c.files {
			t.Errorf("%s: %v, %+v", c.option, err, r)
		}
		if texts, _ := fs.ReadFile(archive, "proof/texts"); strings.Contains(string(texts), "zebra others") {
			t.Errorf("%s has a message of a channel that Alice was not in", c.option)
		}
	}
}
