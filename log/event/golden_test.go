package event

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the goldens that are missing; a golden that is there is never changed")

// golden is a stored entry with the text that must always be read from it.
type golden struct {
	name    string
	batch   Batch // the batch that was sealed
	chain   Chain
	exact   bool // sealing again must give the same bytes; compressed blocks may differ
	erasing bool // the first body is erased afterwards
}

// fullName returns the name of the newest golden with all fields of a kind. When a kind gets a field, it gets a new golden with
// the next number, and its earlier ones stay valid.
func fullName(k Kind) string {
	name := k.String()
	for n := 2; ; n++ {
		next := fmt.Sprintf("%s-%d", k, n)
		if _, err := os.Stat(goldenPath(next)); err != nil {
			return name
		}
		name = next
	}
}

// nextName returns the name of the golden after that of fullName.
func nextName(k Kind) string {
	name, n, _ := strings.Cut(fullName(k), "-")
	number, _ := strconv.Atoi(n)
	return fmt.Sprintf("%s-%d", name, max(number, 1)+1)
}

func goldenPath(name string) string { return filepath.Join(goldenDir, name+".txt") }

func goldens() []golden {
	prev := Chain{0: 0xaa, 31: 0xbb}
	const at = Time(1_234_567_890_123_456_789)
	var out []golden
	for k := range kinds {
		out = append(out,
			golden{name: fullName(k), exact: true,
				batch: Batch{Base: 41, At: at, Prev: prev, Events: []Draft{{Meta: fullMeta, Event: full(k)}}}},
			golden{name: k.String() + "-empty", exact: true,
				batch: Batch{Base: 1, At: 1, Events: []Draft{{Event: kinds[k].make()}}}})
	}
	long := strings.Repeat("A line that comes again.\n", 100)
	mixed := Batch{Base: 1 << 40, At: -1, Prev: prev, Events: []Draft{
		{Meta: fullMeta, Event: &Posted{Endpoint: "e1", MessageID: 1, Text: long}},
		{Meta: fullMeta, Event: &Joined{Endpoint: "e2", Incarnation: 3}},
		{Meta: fullMeta, Event: &Posted{Endpoint: "e1", MessageID: 2, Text: "short", RTF: `{\rtf1 short}`}},
		{Meta: fullMeta, Event: &UserCreated{User: "sip:bob@contoso.test", Secret: Secret{Realm: "contoso.test", HA1SHA256: []byte{1}, HA1MD5: []byte{2}}}},
		{Meta: fullMeta, Event: &RoomRemoved{Name: long}},
	}}
	meta := Meta{By: "admin:root", Room: fullMeta.Room, Salted: true}
	salted := Batch{Base: 7, At: at, Prev: prev, Salts: strings.NewReader(strings.Repeat("0123456789abcdefghijklmnopq", 9)), Events: []Draft{
		{Meta: meta, Event: &RoomChanged{Info: RoomInfo{Name: "Board", Topic: "tides", Privacy: PrivacySecret}}},
		{Meta: meta, Event: &Posted{MessageID: 1, Text: "yes"}},
		{Meta: meta, Event: &Joined{Endpoint: "e2"}},
		{Meta: meta, Event: &MessagesRemoved{Replaced: true, Text: "gone", Query: Query{Text: "yes"}}},
	}}
	meta = fullMeta
	meta.Salted, meta.Concealed = true, true
	concealed := Batch{Base: 9, At: at, Prev: prev}
	concealed.Events = []Draft{{Meta: meta, Event: &Posted{MessageID: 1, Text: "no"}}}
	concealed.Salts = strings.NewReader(strings.Repeat("0123456789abcdefghijklmnopq", 10))
	for _, k := range []Kind{KindPosted, KindContentMatched, KindMessagesShown, KindMessageReviewed} {
		concealed.Events = append(concealed.Events, Draft{Meta: meta, Event: full(k)})
	}
	concealed.Events = append(concealed.Events, Draft{Meta: meta, Event: &ContentMatched{Outcome: OutcomeBlocked}})
	out = append(out, golden{name: "batch-concealed", batch: concealed})
	return append(out, golden{name: "batch-compressed", batch: mixed},
		golden{name: "batch-salted", exact: true, batch: salted},
		golden{name: "batch-erased", batch: mixed, erasing: true},
		golden{name: "batch-unerased-small", exact: true, batch: Batch{Base: 5, At: 6, Events: mixed.Events[1:4]}})
}

// data returns the entry of a golden.
func (g *golden) data(t *testing.T) []byte {
	data, chain := mustSeal(t, g.batch)
	g.chain = chain
	if !g.erasing {
		return data
	}
	e, _, err := parse(data)
	if err != nil {
		t.Fatal(err)
	}
	head, _, err := Split(data)
	if err != nil {
		t.Fatal(err)
	}
	var block []byte
	for i, body := range e.bodies {
		switch {
		case body == nil:
		case i == 0:
			block = appendBody(block, i, bodyErased, nil)
		default:
			block = appendBody(block, i, bodyPresent, body)
		}
	}
	return append(bytes.Clone(head), compressLike(head, block)...)
}

// render prints an entry for review.
func render(t *testing.T, data []byte) string {
	t.Helper()
	e, envelopes, err := parse(data)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "base %d at %d prev %s chain %s\n", e.Base, e.At, e.Prev, e.Chain)
	for _, v := range envelopes {
		fields, err := json.Marshal(v.Event)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "%d %s by %q room %q node %q command %x erased %v\n  leaf %x\n  chain %s\n  %s\n",
			v.Offset, v.Kind(), v.By, v.Room, v.Node, v.Command, v.Erased, v.Leaf, v.Chain, fields)
	}
	return b.String()
}

const goldenDir = "testdata/golden"

// TestGoldens reads all stored entries. To add missing ones run `go test ./log/event -update`. Existing ones are never
// changed, because logs on disk have these bytes.
func TestGoldens(t *testing.T) {
	stored := readGoldens(t)
	for name, g := range stored {
		if got := render(t, g.data); got != g.text {
			t.Errorf("%s: reads as\n%s\nand must read as\n%s\nA new field needs the tag `json:\",omitempty\"`.", name, got, g.text)
		}
	}
	if t.Failed() {
		return
	}
	for _, g := range goldens() {
		data, old := g.data(t), stored[g.name]
		if old.data != nil && (!g.exact || bytes.Equal(data, old.data)) {
			if got := render(t, data); got != old.text {
				t.Errorf("%s: written and read again gives\n%s\nwant\n%s", g.name, got, old.text)
			}
			continue
		}
		if old.data != nil { // the event has a new field
			k := g.batch.Events[0].Event.Kind()
			if g.name != fullName(k) {
				t.Errorf("%s: written as\n%x\ninstead of\n%x", g.name, data, old.data)
				continue
			}
			g.name = nextName(k)
		}
		if !*update {
			t.Errorf("%s: golden is missing; add it with: go test ./log/event -update", g.name)
			continue
		}
		if err := os.WriteFile(goldenPath(g.name), []byte(hexLines(data)+"\n"+render(t, data)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// Stored events are written again with the same bytes.
func TestGoldensAgain(t *testing.T) {
	for name, g := range readGoldens(t) {
		e, envelopes, err := parse(g.data)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if strings.HasPrefix(name, "batch-") { // compressed or erased
			continue
		}
		b := Batch{Base: e.Base, At: e.At, Prev: e.Prev}
		for _, v := range envelopes {
			b.Events = append(b.Events, Draft{Meta: v.Meta, Event: v.Event})
		}
		if data, _ := mustSeal(t, b); !bytes.Equal(data, g.data) {
			t.Errorf("%s: written again as\n%x\ninstead of\n%x", name, data, g.data)
		}
	}
}

type storedGolden struct {
	data []byte
	text string
}

func readGoldens(t testing.TB) map[string]storedGolden {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(goldenDir, "*.txt"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no goldens: %v", err)
	}
	out := make(map[string]storedGolden)
	for _, p := range paths {
		b, err := os.ReadFile(p)
		if err != nil {
			t.Fatal(err)
		}
		dump, text, ok := strings.Cut(string(b), "\n\n")
		if !ok {
			t.Fatalf("%s: no empty line between bytes and meaning", p)
		}
		data, err := hex.DecodeString(strings.ReplaceAll(dump, "\n", ""))
		if err != nil {
			t.Fatalf("%s: %v", p, err)
		}
		out[strings.TrimSuffix(filepath.Base(p), ".txt")] = storedGolden{data, text}
	}
	return out
}

func hexLines(b []byte) string {
	var s strings.Builder
	for len(b) > 0 {
		n := min(len(b), 64)
		fmt.Fprintf(&s, "%x\n", b[:n])
		b = b[n:]
	}
	return s.String()
}

// An event with all fields set differs from an empty one in each field.
func TestFullIsFull(t *testing.T) {
	for k := range kinds {
		v := reflect.ValueOf(full(k)).Elem()
		for _, f := range fieldsOf(v.Type()) {
			if v.FieldByIndex(f.Index).IsZero() {
				t.Errorf("%s: field %s is not set", k, f.Name)
			}
		}
	}
}
