package transfer_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/export/exportformat"
	"parley/internal/testutil/suite"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/webfront/admin/admintest"
	"parley/webfront/files"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

// shared returns the file service of a pool with one node.
func shared(t *testing.T, p *admintest.Pool, blocked ...string) *files.Service {
	t.Helper()
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = views.Close() })
	index := projected.New()
	run, err := views.Run(context.Background(), p.Log, index)
	if err != nil {
		t.Fatal(err)
	}
	store, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return files.New(files.Config{Store: store, Index: index, Blocked: blocked, Logger: slog.New(slog.DiscardHandler),
		Settled: func(ctx context.Context) error { return run.WaitFor(ctx, p.Log.Head().Offset) },
		Members: func() (files.Member, []files.Member) { return files.Member{ID: "n1", Voter: true}, nil }})
}

// An export has the files that its messages link to, and an import brings them into another pool.
func TestLargeFiles(t *testing.T) {
	suite.Long(t)
	from := admintest.New(t, "")
	town(t, from, 0)
	there := shared(t, from)
	limits, _ := from.State().Policies().Configuration("pool:contoso.test")
	limits.Info.MaxFileSizeKB = 20_000
	from.Must(t, boss, &chat.SetConfiguration{Scope: limits.Scope, Info: limits.Info, Revision: limits.Revision})
	lobby, _ := from.State().RoomByName("Lobby")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	large := make([]byte, 9<<20) // three pieces
	for i := range large {
		large[i] = byte(rand.Uint32())
	}
	contents := map[event.FileID][]byte{}
	share := func(name string, content []byte) event.FileID {
		t.Helper()
		k, size := files.Key{User: alice.By, Room: lobby.ID, Name: name}, uint64(len(content))
		if have, err := there.Append(k, size, 0, bytes.NewReader(content)); err != nil || have != size {
			t.Fatal(have, err)
		}
		done, err := there.Finish(t.Context(), k, name)
		if err != nil {
			t.Fatal(err)
		}
		id := from.Must(t, alice, &chat.UploadFile{Room: lobby.ID, Size: size, SHA256: done.Sum[:], Type: done.Kind.Type, Extension: chat.FileExtension(name)}).Result.File
		link := event.Link{Kind: event.LinkFile, URI: chat.FileURI(admintest.Domain, lobby.ID, id, chat.FileExtension(name)), Name: name, Size: size, Type: done.Kind.Type, Width: 3, Height: 4}
		for range 2 {
			from.Must(t, alice, &chat.Post{Room: lobby.ID, Links: []event.Link{link}})
		}
		contents[id] = content
		return id
	}
	share("plan.bin", large)
	share("empty", nil)
	notes := share("notes.log", []byte("x"))

	with := export(t, from, exporter.Selection{Files: there})
	if n := strings.Count(strings.Join(with, "\n"), `{"row":"file"`); n != 5 {
		t.Errorf("%d pieces of files, want 5", n)
	}
	bring := func(to *admintest.Pool, fs *files.Service, f io.ReadSeeker) (exportformat.Result, error) {
		x := target(to)
		x.Files, x.RecreateRemoved = fs, true
		return importer.Import(t.Context(), f, x, false, func(string, int) {})
	}

	to := later(t)
	here := shared(t, to)
	if res, err := bring(to, here, file(with)); err != nil || len(res.Refused) > 0 {
		t.Fatal(res, err)
	}
	for id, want := range contents {
		if exists, _, err := here.Known(t.Context(), id); !exists || err != nil {
			t.Fatal(exists, err)
		}
		f, ok, err := here.Get(id)
		if err != nil || !ok || f.Messages != 2 || f.Due != 0 {
			t.Fatalf("%+v %t %v", f, ok, err)
		}
		content, err := here.Checked(t.Context(), &f)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(content); err != nil || !bytes.Equal(got, want) {
			t.Errorf("file %s has %d bytes, %v; want %d", id, len(got), err, len(want))
		}
		_ = content.Close()
	}
	differ(t, content(t, export(t, to, exporter.Selection{Files: here})), content(t, with))
	if res, err := bring(to, here, file(with)); err != nil || res.Events != 0 {
		t.Errorf("imported again: %+v, %v", res, err)
	}

	// A room that was removed comes back with its files.
	var gone []event.FileRef
	for id := range contents {
		f, _, _ := here.Get(id)
		gone = append(gone, event.FileRef{File: id, Offset: f.Offset, Size: f.Size})
	}
	to.Must(t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, &chat.RemoveFiles{Room: lobby.ID, Files: gone})
	if res, err := bring(to, here, file(with)); err != nil || res.Events != 0 {
		t.Errorf("removed files are imported into a room that has its messages: %+v, %v", res, err)
	}
	to.Must(t, boss, &chat.RemoveRoom{ID: lobby.ID})
	if res, err := load(t, to, file(with), false); err != nil || res.Events != 0 {
		t.Errorf("the files of a removed room: %+v, %v", res, err)
	}
	if _, err := bring(to, here, file(with)); err != nil {
		t.Fatal(err)
	}
	for id := range contents {
		if exists, _, err := here.Known(t.Context(), id); !exists || err != nil {
			t.Errorf("%t %v", exists, err)
		}
		if f, _, _ := here.Get(id); f.Messages != 2 || f.Due != 0 {
			t.Errorf("%+v", f)
		}
	}

	// An import was interrupted before its messages, and the files were removed a day later, while people talked.
	late := later(t)
	waiting, x := shared(t, late), target(late)
	x.Files, x.Submit = waiting, func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
		if _, ok := c.(*chat.ImportMessages); ok {
			return chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "no leader")
		}
		return target(late).Submit(ctx, step, c)
	}
	if _, err := importer.Import(t.Context(), file(with), x, false, func(string, int) {}); err == nil {
		t.Fatal("it was not interrupted")
	}
	late.Must(t, alice, &chat.Join{Rooms: []event.RoomID{lobby.ID}})
	late.Must(t, alice, &chat.Post{Room: lobby.ID, Text: "where is it all?"})
	due, err := waiting.Due(t.Context(), late.Now().UTC().Add(2*projected.Unposted))
	if err != nil || len(due) != 1 {
		t.Fatal(due, err)
	}
	late.Must(t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, due[0])
	if _, err := bring(late, waiting, file(with)); err != nil {
		t.Fatal(err)
	}
	if exists, _, err := waiting.Known(t.Context(), notes); !exists || err != nil {
		t.Errorf("the repeated import has not brought the file: %v", err)
	}

	// A file that the pool does not accept is told. The others and all messages come.
	strict := later(t)
	if res, err := bring(strict, shared(t, strict, "log"), file(with)); err != nil || len(res.Refused) != 1 || !strings.HasPrefix(res.Refused[0], string(notes)) || res.Rows != len(with)-2 {
		t.Errorf("%+v, %v", res, err)
	}

	// Pieces that are missing or altered change nothing.
	for what, change := range map[string]func(row map[string]any){
		"altered": func(row map[string]any) {
			if row["row"] == "file" && row["offset"] == json.Number("4194304") {
				row["content"] = "AAAA" + row["content"].(string)[4:]
			}
		},
		"cut": func(row map[string]any) {
			if row["row"] == "file" && row["offset"] == json.Number("8388608") {
				row["content"] = ""
			}
		},
	} {
		other := later(t)
		before := other.Log.Head()
		if _, err := bring(other, shared(t, other), rewrite(t, slices.Clone(with), change)); chat.AsRefusal(err) == nil || other.Log.Head() != before {
			t.Errorf("%s: %v", what, err)
		}
	}

	// Without files, the same messages can be imported by a node without a file service.
	withoutFiles := file(export(t, from, exporter.Selection{}))
	if res, err := bring(later(t), nil, withoutFiles); err != nil || res.Counts[exportformat.RowFile] != 0 {
		t.Errorf("%+v, %v", res, err)
	}
}

// An export does not take a withdrawn file along with a later message that links to it, and an import does not show it.
func TestWithdrawnFile(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 0)
	there := shared(t, from)
	lobby, _ := from.State().RoomByName("Lobby")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	k := files.Key{User: alice.By, Room: lobby.ID, Name: "k"}
	if _, err := there.Append(k, 1, 0, strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	done, err := there.Finish(t.Context(), k, "a.txt")
	if err != nil {
		t.Fatal(err)
	}
	id := from.Must(t, alice, &chat.UploadFile{Room: lobby.ID, Size: 1, SHA256: done.Sum[:], Extension: "txt"}).Result.File
	post := &chat.Post{Room: lobby.ID, Links: []event.Link{{Kind: event.LinkFile, URI: chat.FileURI(admintest.Domain, lobby.ID, id, "txt"), Name: "a.txt"}}}
	first := from.Must(t, alice, post)
	from.Must(t, alice, &chat.Correct{New: chat.Post{Room: lobby.ID}, Withdraw: true,
		Old: chat.Version{MessageRef: event.MessageRef{MessageID: first.Result.MessageID, Offset: first.Offset}, By: alice.By, At: first.At, First: first.At, Seen: first.Offset}})
	again := from.Must(t, alice, post)
	if _, _, err := there.Known(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	for since, exported := range map[event.Time]bool{0: true, again.At: false} {
		to := later(t)
		x := target(to)
		x.Files = shared(t, to)
		archive := file(export(t, from, exporter.Selection{Files: there, Since: since}))
		if _, err := importer.Import(t.Context(), archive, x, false, func(string, int) {}); err != nil {
			t.Fatal(err)
		}
		exists, _, err := x.Files.Known(t.Context(), id)
		if f, _, _ := x.Files.Get(id); err != nil || exists != exported || exists && f.Shown() {
			t.Errorf("since %d: %t %+v %v", since, exists, f, err)
		}
	}
}

// The list of files is behind, as after a restart without the views. It is filled when somebody waits for it.
func TestExportWaitsForTheListOfFiles(t *testing.T) {
	p := admintest.New(t, "")
	town(t, p, 0)
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer views.Close()
	index := projected.New()
	run, err := views.Run(t.Context(), p.Log, index)
	if err != nil {
		t.Fatal(err)
	}
	if err := run.WaitFor(t.Context(), p.Log.Head().Offset); err != nil {
		t.Fatal(err)
	}
	resume := sync.OnceFunc(run.Pause())
	store, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	service := files.New(files.Config{Store: store, Index: index, Logger: slog.New(slog.DiscardHandler),
		Members: func() (files.Member, []files.Member) { return files.Member{ID: "n1", Voter: true}, nil },
		Settled: func(ctx context.Context) error {
			resume()
			return run.WaitFor(ctx, p.Log.Head().Offset)
		}})
	lobby, _ := p.State().RoomByName("Lobby")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	key := files.Key{User: alice.By, Room: lobby.ID, Name: "a.txt"}
	if _, err := service.Append(key, 1, 0, strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	done, err := service.Finish(t.Context(), key, "a.txt")
	if err != nil {
		t.Fatal(err)
	}
	upload := &chat.UploadFile{Room: lobby.ID, Size: 1, SHA256: done.Sum[:], Type: done.Kind.Type, Extension: "txt"}
	uri := chat.FileURI(admintest.Domain, lobby.ID, p.Must(t, alice, upload).Result.File, "txt")
	link := event.Link{Kind: event.LinkFile, URI: uri, Name: "a.txt", Size: 1, Type: done.Kind.Type}
	p.Must(t, alice, &chat.Post{Room: lobby.ID, Links: []event.Link{link}})
	rows := export(t, p, exporter.Selection{Files: service})
	if !strings.Contains(strings.Join(rows, ""), `"row":"file"`) {
		t.Error("the export lacks the file")
	}
}
