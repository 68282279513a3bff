package cli

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/app/internal/datadir"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// keepCheckpoint signs the present log of a pool and returns the name of the file.
func keepCheckpoint(t *testing.T, p *admintest.Pool, key note.Signer) string {
	t.Helper()
	run, err := p.Log.Read(1, 1000)
	if err != nil {
		t.Fatal(err)
	}
	var hashes []tlog.Hash
	stored := tlog.HashReaderFunc(func(at []int64) (out []tlog.Hash, _ error) {
		for _, i := range at {
			out = append(out, hashes[i])
		}
		return out, nil
	})
	for i := range run {
		more, err := tlog.StoredHashesForRecordHash(int64(i), run[i].RecordHash(), stored)
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, more...)
	}
	root, err := tlog.TreeHash(int64(len(run)), stored)
	if err != nil {
		t.Fatal(err)
	}
	b, err := proof.Checkpoint{Origin: key.Name(), Size: int64(len(run)), Root: root}.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	return write(t, string(b))
}

func write(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// A log that was put back to an older state is whole in itself. Only a checkpoint that was kept shows what is missing, also
// after the pool went on from there.
func TestKeptCheckpoints(t *testing.T) {
	private, public, err := note.GenerateKey(rand.Reader, "contoso.test/parley")
	if err != nil {
		t.Fatal(err)
	}
	key, err := note.NewSigner(private)
	if err != nil {
		t.Fatal(err)
	}
	_, other, err := note.GenerateKey(rand.Reader, "contoso.test/parley")
	if err != nil {
		t.Fatal(err)
	}
	create := func(data string) *admintest.Pool {
		p := admintest.New(t, filepath.Join(data, datadir.Log))
		fill(t, p)
		return p
	}
	user := func(p *admintest.Pool, name string) {
		p.Must(t, chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}, &chat.CreateUser{User: event.UserPrincipal(name + "@contoso.test"), Info: event.UserInfo{Enabled: true}})
	}
	whole, back, on := t.TempDir(), t.TempDir(), t.TempDir()
	p := create(whole)
	early := keepCheckpoint(t, p, key)
	user(p, "carol")
	late := keepCheckpoint(t, p, key)
	user(p, "dave")
	older := create(back) // the same events, because clock and ids are the same
	forked := create(on)
	user(forked, "mallory")
	for _, p := range []*admintest.Pool{p, older, forked} {
		if err := p.Log.Close(); err != nil {
			t.Fatal(err)
		}
	}
	vkey, wrong := write(t, public+"\n"), write(t, other)
	signed, err := os.ReadFile(late)
	if err != nil {
		t.Fatal(err)
	}
	altered := write(t, strings.Replace(string(signed), "\n11\n", "\n10\n", 1))
	for name, x := range map[string]struct {
		data string
		code int
		says string
		args []string
	}{
		"whole":           {whole, 0, "the log continues " + late + ", a checkpoint of 11 events", []string{"--checkpoint", late, "--checkpoint", early, "--key", wrong, "--key", vkey}},
		"without a key":   {whole, 0, "the log continues " + early, []string{"--checkpoint", early}},
		"back, early":     {back, 0, "the log continues", []string{"--checkpoint", early}},
		"back":            {back, 4, "the log has fewer events than the checkpoint " + late, []string{"--checkpoint", early, "--checkpoint", late}},
		"went on":         {on, 4, "does not continue the checkpoint " + late, []string{"--checkpoint", late}},
		"json":            {on, 4, `"ok":false`, []string{"--json", "--checkpoint", late}},
		"part of the log": {on, 4, "does not continue the checkpoint " + late, []string{"--checkpoint", late, "--from", "1", "--to", "2"}},
		"other key":       {whole, 1, late, []string{"--checkpoint", late, "--key", wrong}},
		"altered":         {whole, 1, altered, []string{"--checkpoint", altered, "--key", vkey}},
		"no checkpoint":   {whole, 1, "not a signed checkpoint", []string{"--checkpoint", vkey}},
		"no key":          {whole, 1, "not a public key", []string{"--checkpoint", late, "--key", late}},
		"key alone":       {whole, 2, "--key needs", []string{"--key", vkey}},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			a := newApp(&out, &out, "HOME="+t.TempDir())
			if got := a.run(t.Context(), append([]string{"log", "verify", "--data", x.data}, x.args...)); got != x.code || !strings.Contains(out.String(), x.says) {
				t.Errorf("exit code %d, want %d with %q:\n%s", got, x.code, x.says, out.String())
			}
		})
	}
}
