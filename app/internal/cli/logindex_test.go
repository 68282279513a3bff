package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/datadir"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/eventindex"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

func TestLogVerifyChecksTheIndex(t *testing.T) {
	create := func(alter byte) string {
		data := t.TempDir()
		p := admintest.New(t, filepath.Join(data, datadir.Log))
		fill(t, p)
		node := chat.Origin{By: "node:n1", Node: "n1"}.AsPool()
		marked := p.Must(t, node, &chatcmd.MarkIndex{Version: eventindex.Version})
		s, err := eventindex.Build(t.Context(), p.Log, marked.Offset)
		if err != nil {
			t.Fatal(err)
		}
		s.Root[0] ^= alter
		p.Must(t, node, &chatcmd.CommitIndex{Marker: s.Marker, Root: s.Root, Version: eventindex.Version})
		if err := p.Log.Close(); err != nil {
			t.Fatal(err)
		}
		return data
	}
	right, wrong := create(0), create(1)
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{right}, 0, "the verifiable index follows from these events (roots checked: 1)"},
		{[]string{right, "--json"}, 0, `"index_roots":1`},
		{[]string{wrong}, 4, "as they were written, but 1 of 1 roots of the verifiable index do not follow"},
		{[]string{wrong, "--json"}, 4, `"ok":false`},
		{[]string{wrong, "--from", "2"}, 0, "as they were written"},
	} {
		var out strings.Builder
		a := newApp(&out, &out, "HOME="+t.TempDir())
		code := a.run(t.Context(), append([]string{"log", "verify", "--data"}, c.args...))
		if code != c.code || !strings.Contains(out.String(), c.says) || strings.Contains(out.String(), "damaged") {
			t.Errorf("%v: exit code %d, want %d with %q:\n%s", c.args, code, c.code, c.says, out.String())
		}
	}
}
