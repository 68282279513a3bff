package convert_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/convert/converttest"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

var (
	general = event.CategoryID(convert.ID("category"))
	noon    = time.Date(2015, 3, 2, 12, 0, 0, 0, time.UTC)
)

func room(w *convert.Writer, key, name string) event.RoomID {
	id := event.RoomID(convert.ID("room", key))
	w.Category(exportformat.Category{ID: general, Name: "General", ChatHistory: true})
	w.Room(exportformat.Room{ID: id, Name: name, Category: general})
	return id
}

func said(room event.RoomID, id uint64, text string) exportformat.Message {
	return exportformat.Message{Room: room, MessageID: id, Author: "sip:alice@contoso.test", PostedAt: convert.Time(noon.Add(time.Duration(id) * time.Second)), Text: text}
}

func source(read func(*convert.Writer) error) convert.Source {
	return func(_ context.Context, _ string, w *convert.Writer) error { return read(w) }
}

func content(b []byte) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(b)), nil }
}

func TestIDsNeverChange(t *testing.T) {
	if got := convert.ID("slack", "room", "C1"); got != "3da28f58-8765-53ee-9515-16a551fc8cb1" {
		t.Errorf("the id is %s: rooms of earlier conversions would not be found", got)
	}
}

func TestAnyOrderGivesTheSameFile(t *testing.T) {
	convert.SmallRuns(t)
	var first []byte
	for seed := range uint64(3) {
		f := converttest.Convert(t, source(func(w *convert.Writer) error {
			for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(700) {
				n := i % 600 // the first hundred come twice
				name := fmt.Sprint("room ", n%7)
				w.Expect(room(w, name, name), 1)
				if err := w.Message(said(room(w, name, name), uint64(n+1), fmt.Sprint("text ", n))); err != nil {
					return err
				}
			}
			return nil
		}), ".")
		if len(f.Messages) != 600 || len(f.LeftOut) != 1 || f.LeftOut[0].N != 100 {
			t.Fatalf("%d messages, and left out %v", len(f.Messages), f.LeftOut)
		}
		for i, m := range f.Messages[1:] {
			if before := f.Messages[i]; m.Room < before.Room || m.Room == before.Room && m.MessageID <= before.MessageID {
				t.Fatalf("%+v comes after %+v", m, before)
			}
		}
		b, err := os.ReadFile(f.File)
		if first == nil {
			first = b
		}
		if err != nil || !bytes.Equal(b, first) {
			t.Errorf("order %d gives another file (%v)", seed, err)
		}
	}
}

func TestWhatAPoolWouldRefuseIsMendedOrCounted(t *testing.T) {
	long := strings.Repeat("ä", 40_000)
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 3, 2))); err != nil {
		t.Fatal(err)
	}
	f := converttest.Convert(t, source(func(w *convert.Writer) error {
		id := room(w, "a", "general")
		room(w, "b", "two\nlines")
		link, err := w.File(id, event.FileID(convert.ID("file")), "plan.png", content(picture.Bytes()))
		all := []exportformat.Message{said(id, 1, ""), said(id, 2, long), said(id, 3, "a\xffb"), said(id, 3, "another"), said(id, 4, ""), said(id, 5, "body"),
			said(id, 6, "second"), said(id, 7, "third"), said(id, 9, "alone"), said(id, 10, "")}
		all[4].Links = []exportformat.Link{link}
		all[5].Title, all[5].RTF = strings.Repeat("t", 300), long
		all[6].Replaces, all[7].Replaces = &exportformat.Replaced{MessageID: 3}, &exportformat.Replaced{MessageID: 6}
		all[8].Replaces, all[9].Replaces = &exportformat.Replaced{MessageID: 8}, &exportformat.Replaced{MessageID: 8, Withdrawn: true}
		w.Expect(id, len(all))
		for _, m := range all {
			err = errors.Join(err, w.Message(m))
		}
		return err
	}), ".")
	by := map[uint64]exportformat.Message{}
	for _, m := range f.Messages {
		if by[m.MessageID] = m; len(m.Text) > 64_000 || len(m.RTF) > 64_000 || len(m.Title) > 256 {
			t.Errorf("a pool refuses message %d", m.MessageID)
		}
	}
	if want := map[string]int{"message: no text and no file": 1, "message: another message of the room has the same id, and came first": 1,
		"message: withdraws a message that the source lacks": 1}; !maps.Equal(converttest.Counted(f.LeftOut), want) || len(f.Changed) != 7 {
		t.Errorf("left out %v, changed %v", f.LeftOut, f.Changed)
	}
	whole := false
	for _, piece := range f.Files {
		whole = whole || string(piece.Content) == long && strings.Contains(by[2].Links[0].URI, string(piece.ID))
	}
	if !whole || by[3].Text != "a\ufffdb" || by[5].Text != strings.Repeat("t", 300)+"\nbody" {
		t.Errorf("text is lost: attached %v, %q, %q", whole, by[3].Text, by[5].Text)
	}
	if l := by[4].Links[0]; l.Type != "image/png" || l.Width != 3 || l.Size != uint64(picture.Len()) {
		t.Errorf("the link to the picture is %+v", l)
	}
	if r := by[7].Replaces; r == nil || *r != (exportformat.Replaced{MessageID: 6, PostedAt: by[6].PostedAt, First: 3}) || by[9].Replaces != nil {
		t.Errorf("the corrections replace %+v and %+v", r, by[9].Replaces)
	}
	for _, r := range f.Rooms {
		if r.Privacy != event.PrivacySecret || r.Name != "two lines" && r.Name != "general ("+string(r.ID[:8])+")" {
			t.Errorf("room %q is %s", r.Name, r.Privacy)
		}
	}
}

func TestAFailureKeepsTheEarlierFile(t *testing.T) {
	for want, read := range map[string]func(*convert.Writer) error{
		"counts 2 messages in room \"a\", but 1 were read": func(w *convert.Writer) error {
			w.Expect(room(w, "a", "a"), 2)
			return w.Message(said(room(w, "a", "a"), 1, "text"))
		},
		`the source has 3 of the kind "block", but 1 were converted and 1 left out`: func(w *convert.Writer) error {
			w.Found("block", 3)
			w.Imported("block", 1)
			w.LeftOut("block", "unknown", "here")
			return nil
		},
		`the source has 0 of the kind "message", but 1 were converted`: func(w *convert.Writer) error {
			return w.Message(said(room(w, "a", "a"), 1, "text"))
		},
		"has changed during the conversion": func(w *convert.Writer) error {
			b := []byte("before")
			_, err := w.File(room(w, "a", "a"), event.FileID(convert.ID("file")), "a.txt", content(b))
			b[0] = 'B'
			return err
		},
		"its id is out of range": func(w *convert.Writer) error { return w.Message(said(room(w, "a", "a"), 0, "text")) },
	} {
		dir := t.TempDir()
		out := filepath.Join(dir, "out")
		if err := os.WriteFile(out, []byte("earlier"), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := convert.Run(t.Context(), source(read), convert.Options{Path: ".", Domain: "contoso.test", Out: out})
		left, _ := os.ReadDir(dir)
		if b, _ := os.ReadFile(out); err == nil || !strings.Contains(err.Error(), want) || len(left) != 1 || string(b) != "earlier" {
			t.Errorf("%v, want %q; the directory has %v", err, want, left)
		}
		if _, err := convert.Run(t.Context(), source(read), convert.Options{Path: out, Domain: "contoso.test", Out: out}); err == nil || !strings.Contains(err.Error(), "is the source") {
			t.Errorf("writing over the source: %v", err)
		}
	}
}
