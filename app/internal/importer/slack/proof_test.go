package slack_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/slack"
	"parley/internal/export/exportformat"
	"parley/internal/export/wordcheck"
	"parley/log/blobs"
	"parley/projections"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/webfront/admin/admintest"
	webfiles "parley/webfront/files"
	"parley/webfront/transfer/importer"
)

const slackDay = `[
	{"user":"U1","ts":"1409283601.000000","text":"New order <@U1> :tada:","blocks":[{"type":"rich_text","elements":[
		{"type":"rich_text_section","elements":[{"type":"text","text":"Buy 500 lots"}]}]}]},
	{"user":"U1","ts":"1409283602.000000","text":"try ` + "`ping <http://db1.example.com|db1.example.com>`" + `"},
	{"user":"U1","ts":"1409283603.000000","text":"the plan","files":[{"id":"F1","name":"plan.txt"}]},
	{"user":"U1","ts":"1409283604.000000","subtype":"channel_join","text":"<@U1> has joined"},
	{"user":"U1","ts":"1409283605.000000","text":"on Friday"},
	{"user":"U1","ts":"1409370000.000000","subtype":"message_changed","original_ts":"1409283605.000000",
		"text":"on Friday","previous":{"text":"on Monday"}}]`

// fromSlack converts a small export, and returns the file after change has seen each of its rows. A row for which
// change returns false is dropped.
func fromSlack(t *testing.T, change func(row any) bool) *bytes.Reader {
	t.Helper()
	source := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.CopyFS(source, fstest.MapFS{
		"users.json":              {Data: []byte(`[{"id":"U1","name":"ann","profile":{"email":"ann@contoso.test"}}]`)},
		"channels.json":           {Data: []byte(`[{"id":"C1","name":"desk","members":["U1"]}]`)},
		"desk/2014-08-29.json":    {Data: []byte(slackDay)},
		"attachments/F1-plan.txt": {Data: []byte("the content")},
	}))
	converted, err := os.ReadFile(converttest.Convert(t, slack.Read, source).File)
	must(err)
	in, err := exportformat.NewReader(bytes.NewReader(converted))
	must(err)
	var lines []string
	out := exportformat.NewWriter(func(line []byte) error {
		lines = append(lines, string(line))
		return nil
	})
	must(out.Put(&in.Header))
	for {
		row, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(err)
		if change(row.Value) {
			must(out.Put(row.Value))
		}
	}
	must(out.EndWithTotals(in.Totals))
	return bytes.NewReader([]byte(strings.Join(lines, "\n") + "\n"))
}

func unchanged(any) bool { return true }

// inMessages changes each message of a file.
func inMessages(change func(*exportformat.Message)) func(any) bool {
	return func(row any) bool {
		if m, ok := row.(*exportformat.Message); ok {
			change(m)
		}
		return true
	}
}

func replaceText(old, new string) func(any) bool {
	return inMessages(func(m *exportformat.Message) { m.Text = strings.ReplaceAll(m.Text, old, new) })
}

// withFiles returns a pool that stores files, except those with some extensions.
func withFiles(t *testing.T, blocked ...string) importer.Target {
	p := admintest.New(t, "")
	admin := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	return importer.Target{
		State: p.State, Scratch: p.Scratch, Origin: admin, History: p.History, Timeline: p.Timeline,
		Now: p.Now, NewID: p.NewID, Files: fileService(t, p, blocked),
		Submit: func(ctx context.Context, _ string, c chat.Command) (chat.Outcome, error) {
			return p.Submit(ctx, chat.Request{Origin: admin, Command: c})
		},
	}
}

func fileService(t *testing.T, p *admintest.Pool, blocked []string) *webfiles.Service {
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
	return webfiles.New(webfiles.Config{
		Store: store, Index: index, Blocked: blocked, Logger: slog.New(slog.DiscardHandler),
		Settled: func(ctx context.Context) error { return run.WaitFor(ctx, p.Log.Head().Offset) },
		Members: func() (webfiles.Member, []webfiles.Member) { return webfiles.Member{ID: "n1", Voter: true}, nil },
	})
}

func importInto(t *testing.T, to importer.Target, f io.ReadSeeker, dry bool) (exportformat.Result, error) {
	return importer.Import(t.Context(), f, to, dry, func(string, int) {})
}

// missing returns what the proof misses for no known reason.
func missing(res exportformat.Result) (all []string) {
	for _, n := range res.Notes {
		if n.Missing {
			all = append(all, fmt.Sprint(n.Count, " ", n.What, " ", n.Examples))
		}
	}
	return all
}

func TestProofOfAFaithfulConversion(t *testing.T) {
	want := wordcheck.Contents{
		Words: wordcheck.Presence{Source: 22, Present: 20, Skipped: 2}, // "has joined"
		Code:  wordcheck.Presence{Source: 1, Present: 1},
		Files: wordcheck.Presence{Source: 1, Present: 1},
	}
	to := withFiles(t)
	for _, dry := range []bool{true, false, false} {
		res, err := importInto(t, to, fromSlack(t, unchanged), dry)
		if err != nil || res.Contents == nil {
			t.Fatalf("%+v, %v", res, err)
		}
		if r := res.Rooms[0]; *res.Contents != want || *r.Contents != want || r.Equal == dry {
			t.Errorf("what if: %v: %+v, want %+v; notes %+v", dry, *res.Contents, want, res.Notes)
		}
		total := exportformat.Total{What: "message", Source: 6, Imported: 5, Skipped: 1}
		if !slices.Contains(res.Totals, total) {
			t.Errorf("the totals are %+v, want %+v", res.Totals, total)
		}
	}
}

// The pool has exactly what the file has, and the proof disagrees all the same.
func TestProofFindsFaultsOfTheConverter(t *testing.T) {
	for want, fault := range map[string]func(any) bool{
		`3 word [1409283601000000 in desk: "Buy 500 lots"]`:                  replaceText("Buy 500 lots", ""),
		`1 word [1409283601000000 in desk: "500"]`:                           replaceText("500", "5000"),
		`1 word [1409283605000000 in desk: "Monday"]`:                        replaceText("Monday", "Friday"),
		`1 piece of code [1409283602000000 in desk: "ping db1.example.com"]`: replaceText("db1.", "http://db1."),
		`1 file content [1409283603000000 in desk: "F1"]`: func(row any) bool {
			_, isFile := row.(*exportformat.File)
			return !isFile // its message still links to it
		},
	} {
		to := withFiles(t)
		res, err := importInto(t, to, fromSlack(t, fault), true)
		if !errors.Is(err, chat.ErrConflict) || !slices.Equal(missing(res), []string{want}) {
			t.Errorf("what if: %q, want %s; %v", missing(res), want, err)
		}
		res, err = importInto(t, to, fromSlack(t, fault), false)
		if !errors.Is(err, chat.ErrConflict) || !slices.Equal(missing(res), []string{want}) {
			t.Fatalf("%q, want %s; %v", missing(res), want, err)
		}
		if r := res.Rooms[0]; r.Equal || r.Source != r.Pool {
			t.Errorf("%s: %+v", want, r)
		}
	}
}

func TestProofReadsFilesBackFromThePool(t *testing.T) {
	to := withFiles(t)
	submit := to.Submit
	to.Submit = func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
		if m, ok := c.(*chat.ImportMessages); ok {
			for i := range m.Messages {
				m.Messages[i].Links = nil
			}
		}
		return submit(ctx, step, c)
	}
	res, err := importInto(t, to, fromSlack(t, unchanged), false)
	if err == nil || res.Contents.Files.Missing != 1 {
		t.Errorf("a pool that loses the links to files: %+v, %v", res.Contents, err)
	}

	res, err = importInto(t, withFiles(t, "txt"), fromSlack(t, unchanged), false)
	if err != nil || res.Contents.Files != (wordcheck.Presence{Source: 1, Skipped: 1}) ||
		!slices.Contains(res.Totals, exportformat.Total{What: "file", Source: 1, Skipped: 1}) {
		t.Errorf("a pool that refuses the file: %+v, %+v, %v", res.Contents, res.Totals, err)
	}
}

// A message keeps the text of its first import. A better conversion shows what that has lost.
func TestProofAfterAnEarlierConversion(t *testing.T) {
	lossy := replaceText("Buy 500 lots", "")
	withoutFigures := func(row any) bool {
		if source, ok := row.(*exportformat.Source); ok {
			source.Expected = nil
		}
		_, isExpected := row.(*exportformat.Expected)
		return !isExpected && lossy(row)
	}
	to := withFiles(t)
	res, err := importInto(t, to, fromSlack(t, withoutFigures), false)
	if err != nil || res.Contents != nil || res.Rooms[0].Contents != nil || res.ConvertedFrom == "" {
		t.Fatalf("a file as version 0.3 writes it: %+v, %v", res, err)
	}
	res, err = importInto(t, to, fromSlack(t, unchanged), false)
	if err != nil || res.Rooms[0].Equal || res.Contents.Words.Skipped != 2+3 || res.Contents.Missing() != 0 {
		t.Errorf("%+v, %+v, %v", res.Contents, res.Notes, err)
	}
}

func TestFiguresThatDoNotAddUpAreRefused(t *testing.T) {
	for want, keep := range map[string]func(any) bool{
		"the source has 22 words": func(row any) bool {
			o, ok := row.(*exportformat.Expected)
			return !ok || o.MessageID != 1409283601000000
		},
		`the source has 6 of the kind "message", but the file has 5, and notes of 0`: func(row any) bool {
			switch row.(type) {
			case *exportformat.Note, *exportformat.Source:
				return false
			}
			return true
		},
	} {
		_, err := importInto(t, withFiles(t), fromSlack(t, keep), false)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
