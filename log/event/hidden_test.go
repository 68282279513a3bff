package event

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// open has the fields of the type string or []byte that stay in the stored bytes of a salted event, with the reason. Fields of
// other types, such as Principal and RoomID, are ids.
var open = map[string]string{
	"pool_formed.Domain": "every proof names the pool", "pool_formed.PoolURI": "the same",
	".Format": "of the program", ".Version": "the same", "node_lost.Reason": "the same", ".What": "the same", ".Rule": "the same",
	".Roles": "the same", ".Scanner": "the same", ".Adapter": "the same", ".Kinds": "the same", ".Scheme": "the same",
	"format_raised.Oldest": "a release of the program", "admin_read.Disclosed.Route": "a path with placeholders",

	".Feed": "verifiers find the receipts of a feed by it", ".ArchiveFeeds": "names of feeds", ".AddIn": "a GUID",
	"feed_receipt.Name":       "made of the feed and the offsets; `feed prove` of 0.2 finds the files by it",
	"message_imported.Source": "the address of a pool", "token_issued.SHA256": "of 256 random bits", "signed_in.SHA256": "the same", "password_link_issued.SHA256": "the same",
	"bot_token_issued.SHA256": "the same",
	"signing_key_rotated.Old": "public", "signing_key_rotated.New": "public", "signing_key_rotated.Signatures": "public",

	"index_committed.Root": "a salted hash, with which verifiers compare a proof",

	"enrolment_link_issued.SHA256": "of 256 random bits",
}

func saltedEntry(t *testing.T, e Event) (*Entry, []byte) {
	t.Helper()
	meta := fullMeta
	meta.Salted, meta.Concealed = true, IsConcealable(e)
	data, _ := mustSeal(t, Batch{Base: 1, At: 1, Salts: rand.Reader, Events: []Draft{{Meta: meta, Event: e}}})
	entry, envelopes, err := parse(data)
	if err != nil {
		t.Fatal(err)
	}
	if got := envelopes[0]; got.Meta != meta || !reflect.DeepEqual(got.Event, e) {
		t.Fatalf("%+v is read as %+v", e, got)
	}
	return entry, data
}

// texts calls f with the path of each text and each list of bytes that is set.
func texts(v reflect.Value, path string, f func(path string)) {
	switch {
	case v.IsZero():
	case v.Type() == reflect.TypeFor[string](), v.Type() == reflect.TypeFor[[]byte](), v.Type() == reflect.TypeFor[Scope]():
		f(path)
	case v.Kind() == reflect.Pointer:
		texts(v.Elem(), path, f)
	case v.Kind() == reflect.Slice:
		texts(v.Index(0), path, f)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			texts(v.Field(i), path+"."+v.Type().Field(i).Name, f)
		}
	}
}

func TestStoredBytesHaveNoText(t *testing.T) {
	for k := range kinds {
		entry, _ := saltedEntry(t, full(k))
		h, err := ParseHead(1, 1, entry.Stored(0))
		if err != nil {
			t.Fatal(err)
		}
		texts(reflect.ValueOf(h.Event).Elem(), k.String(), func(path string) {
			if open[path] == "" && open[path[strings.LastIndex(path, "."):]] == "" {
				t.Errorf(`every proof would show %s: give it the tag hidden:"label" or hidden:"body"`, path)
			}
		})
		if (h.BodyHash != nil) != HasBody(h.Event, true) {
			t.Errorf("%s: HasBody is wrong", k)
		}
		if h.LabelHash != nil {
			err = h.OpenLabel(entry.Label(0))
		}
		if h.BodyHash != nil {
			err = errors.Join(err, h.Open(entry.Body(0)))
		}
		if err != nil || !reflect.DeepEqual(h.Event, full(k)) {
			t.Errorf("%s with its label and body is %+v: %v", k, h.Event, err)
		}
	}
}

func TestEachPartHasItsOwnSalt(t *testing.T) {
	salt := regexp.MustCompile(`(?s)^z\x10`) // field 15 with 16 bytes
	seen := map[string]bool{}
	for k := range kinds {
		for _, e := range []Event{full(k), full(k), New(k)} {
			entry, _ := saltedEntry(t, e)
			for _, part := range [][]byte{entry.Label(0), entry.Body(0)} {
				if part == nil {
					continue
				}
				end := part[max(len(part)-2-saltBytes, 0):]
				if !salt.Match(end) || seen[string(end)] {
					t.Errorf("%s: a part ends with %x", k, end)
				}
				seen[string(end)] = true
			}
		}
	}
}

func TestErasureTakesTheSaltAndLeavesTheLabel(t *testing.T) {
	entry, data := saltedEntry(t, &RoomChanged{Info: RoomInfo{Name: "Board", Topic: "takeover", Description: "falcon", Privacy: PrivacySecret}})
	salt := entry.Body(0)[len(entry.Body(0))-saltBytes:]
	head, bodies, _ := Split(data)
	rest, _, err := Erase(head, bodies, []int{0})
	if err != nil {
		t.Fatal(err)
	}
	data = slices.Concat(head, rest)
	if bytes.Contains(data, salt) || bytes.Contains(data, []byte("takeover")) {
		t.Error("the entry still has the salt or the topic")
	}
	data, err = Prefix(data, 1)
	if err != nil {
		t.Fatal(err)
	}
	_, got, err := parse(data)
	if want := (&RoomChanged{Info: RoomInfo{Name: "Board", Privacy: PrivacySecret}}); err != nil || !got[0].Erased || !reflect.DeepEqual(got[0].Event, want) {
		t.Errorf("read %+v: %v", got, err)
	}
}

func TestAlteredLabelIsFound(t *testing.T) {
	_, data := saltedEntry(t, &RoomRemoved{Name: "Board"})
	head, bodies, _ := Split(bytes.Replace(data, []byte("Board"), []byte("Beard"), 1))
	_, _, audited := new(Auditor).Audit(head, bodies, 1, func(Kind) bool { return false }, nil)
	_, _, decoded := new(Auditor).Decode(head, bodies, 1)
	alone, err := ParseEntry(head, nil)
	if err != nil {
		t.Fatal(err)
	}
	for way, err := range map[string]error{"Audit": audited, "Decode": decoded, "Verify": alone.Verify()} {
		if !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", way, err)
		}
	}
}

// A reader with event.proto gets the payload of an unsalted event by merging the hidden fields.
func TestSchemaOfSalted(t *testing.T) {
	s := readSchema(t)
	for k := range kinds {
		entry, _ := saltedEntry(t, full(k))
		stored, err := s.decode("Event", entry.Stored(0), false)
		if err != nil {
			t.Fatal(err)
		}
		merged := slices.Clone(stored.Get(stored.Descriptor().Fields().ByName("payload")).Bytes())
		for _, part := range [][]byte{entry.Label(0), entry.Body(0)} {
			var common []byte // without the kind's own body
			for len(part) > 0 {
				number, _, n := protowire.ConsumeField(part)
				if number >= fieldSealedMatches && number <= fieldSalt {
					common = append(common, part[:n]...)
				}
				part = part[n:]
			}
			m, err := s.decode("Hidden", common, false)
			if err != nil {
				t.Fatalf("%s: %v", k, err)
			}
			field := func(name protoreflect.Name) []byte { return m.Get(m.Descriptor().Fields().ByName(name)).Bytes() }
			if k == KindMessagesShown && len(field("concealed")) > 0 {
				merged = nil
			}
			merged = slices.Concat(merged, field("fields"), field("concealed"))
			if m, err = s.decode("Hidden", field("assignment"), false); err != nil {
				t.Fatalf("%s: %v", k, err)
			}
			merged = append(merged, field("fields")...)
		}
		if _, err := s.decode(reflect.TypeOf(New(k)).Elem().Name(), merged, true); err != nil {
			t.Errorf("%s: %v", k, err)
		}
	}
}

func TestNoSaltedEventCanBeGuessed(t *testing.T) {
	for k := range kinds {
		a, _ := saltedEntry(t, full(k))
		if b, _ := saltedEntry(t, full(k)); bytes.Equal(a.Stored(0), b.Stored(0)) {
			t.Errorf("%s is stored twice with the same bytes", k)
		}
	}
}

// A verifier must notice what a later version has added, wherever it is, and nothing else.
func TestNewer(t *testing.T) {
	for k := range kinds {
		entry, _ := saltedEntry(t, full(k))
		h, err := ParseHead(1, 1, entry.Stored(0))
		if h.LabelHash != nil {
			err = errors.Join(err, h.OpenLabel(entry.Label(0)))
		}
		if h.BodyHash != nil {
			err = errors.Join(err, h.Open(entry.Body(0)))
		}
		if err != nil || h.Newer {
			t.Errorf("%s is not known in full: %v", k, err)
		}
	}
	const more, posted = "\xe8\x01\x01", "\x10\x0c" // field 29; the kind
	for what, stored := range map[string]string{"kind": "\x10\xff\x7f", "frame": posted + more, "meta": "\x0a\x03" + more + posted,
		"payload": posted + "\x1a\x03" + more, "message in the payload": posted + "\x1a\x05\x32\x03" + more} {
		if h, err := ParseHead(1, 1, []byte(stored)); err != nil || !h.Newer {
			t.Errorf("%s: %+v %v", what, h, err)
		}
	}
	sum := sha256.Sum256([]byte(more))
	h, err := ParseHead(1, 1, []byte(posted+"\x22\x20"+string(sum[:])))
	if err != nil || h.Newer || h.Open([]byte(more)) != nil || !h.Newer {
		t.Errorf("body: %+v %v", h, err)
	}
}

// The help of `case export` has this list, so it must be exactly what a reader of the stored bytes gets.
func TestTold(t *testing.T) {
	for _, k := range Kinds() {
		entry, _ := saltedEntry(t, full(k))
		h, err := ParseHead(1, 1, entry.Stored(0))
		if err != nil {
			t.Fatal(err)
		}
		got := reflect.ValueOf(h.Event).Elem()
		for _, path := range k.Told() {
			v := got
			for _, name := range path {
				v = reflect.Indirect(v).FieldByName(name)
			}
			if v.IsZero() {
				t.Errorf("%s: %v is not in the stored bytes", k, path)
			}
			v.SetZero()
		}
		if rest := written(t, h.Event.code); len(rest) > 0 {
			t.Errorf("%s: the stored bytes also have %+v", k, h.Event)
		}
	}
}

// Readers of dumps and feeds find the words in preferences_set in every format.
func TestOnlyMarkedNotificationWordsAreErasable(t *testing.T) {
	for _, erasable := range []bool{false, true} {
		stored := &PreferencesSet{Words: []string{"outage"}, Theme: "dark", ErasableWords: erasable}
		left := WithoutBody(stored, true).(*PreferencesSet)
		if HasBody(stored, true) != erasable || (len(left.Words) == 0) != erasable || left.Theme != "dark" {
			t.Errorf("the erasure of %+v leaves %+v", stored, left)
		}
	}
}
