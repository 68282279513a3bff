package event

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"parley/log/wire"
)

// TestSchema decodes all goldens with event.proto. All fields must be in the schema, and the goldens with all fields
// must set each field of the schema. -update adds missing fields of events to the schema.
func TestSchema(t *testing.T) {
	s := readSchema(t)
	seen := make(map[Kind]bool)
	for name, g := range readGoldens(t) {
		e, envelopes, err := parse(g.data)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for i, v := range envelopes {
			whole := name == fullName(v.Kind())
			if err := s.checkEvent(e.raw[i], e.bodies[i], e.erased[i], v, whole); err != nil {
				t.Errorf("%s, event %d: %v", name, i, err)
			}
			seen[v.Kind()] = seen[v.Kind()] || whole
		}
		l, n := protowire.ConsumeVarint(g.data[2:])
		if n < 0 {
			t.Fatalf("%s: no header", name)
		}
		if _, err := s.decode("Header", g.data[2+n:2+n+int(l)], name == "posted"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for k := range kinds {
		if !seen[k] {
			t.Errorf("%s: no golden with every field set", k)
		}
	}
}

type schema struct {
	source   string
	messages protoreflect.MessageDescriptors
}

func readSchema(t *testing.T) schema {
	t.Helper()
	if *update {
		addFields(t)
	}
	source, err := os.ReadFile("event.proto")
	if err != nil {
		t.Fatal(err)
	}
	c := protocompile.Compiler{Resolver: &protocompile.SourceResolver{}}
	files, err := c.Compile(t.Context(), "event.proto")
	if err != nil {
		t.Fatal(err)
	}
	return schema{string(source), files[0].Messages()}
}

// checkEvent decodes one stored event, its payload and its body.
func (s *schema) checkEvent(raw, body []byte, erased bool, v Envelope, whole bool) error {
	m, err := s.decode("Event", raw, false)
	if err != nil {
		return err
	}
	if whole && !m.Has(m.Descriptor().Fields().ByName("meta")) {
		return fmt.Errorf("it has no meta")
	}
	if got := m.Get(m.Descriptor().Fields().ByName("kind")).Uint(); got != uint64(v.StoredKind()) {
		return fmt.Errorf("kind is %d, want %d", got, v.StoredKind())
	}
	name := reflect.TypeOf(v.Event).Elem().Name()
	payload := m.Get(m.Descriptor().Fields().ByName("payload")).Bytes()
	if _, err := s.decode(name, payload, whole); err != nil {
		return err
	}
	hash := m.Has(m.Descriptor().Fields().ByName("body_hash"))
	if hash != (body != nil) {
		return fmt.Errorf("body hash %v, body %v", hash, body != nil)
	}
	if body == nil || erased || v.Salted { // TestSchemaOfSalted
		return nil
	}
	bodies := map[Kind]string{KindFeedReleased: "FeedReleasedBody", KindFactorAdded: "Secret",
		KindPushSubscribed: "Secret", KindPictureSet: "PictureBody", KindPictureSynced: "PictureBody",
		KindSignInConfirmed: "Secret", KindDevicePasswordIssued: "Secret",
		KindReviewPeriodOpened: "Secret", KindMessageReported: "Report", KindReportNoted: "ReportNotedBody",
		KindPosted: "PostedBody", KindMessageSearched: "QueryBody", KindMessagesRemoved: "QueryBody", KindUserCreated: "Secret", KindUserChanged: "Secret",
		KindAdminRead: "AdminReadBody", KindAdminRefused: "AdminRefusedBody", KindMessageImported: "ImportedBody",
		KindSignedIn: "SignedInBody", KindSignInsRefused: "SignInsRefusedBody", KindAccountBound: "AccountBoundBody", KindCommandKeySet: "CommandKeyBody", KindDirectorySet: "Secret"}
	if bodies[v.Kind()] == "" {
		return fmt.Errorf("name the message of the body of %s here and in event.proto", v.Kind())
	}
	_, err = s.decode(bodies[v.Kind()], body, whole)
	return err
}

func (s *schema) decode(name string, b []byte, whole bool) (*dynamicpb.Message, error) {
	d := s.messages.ByName(protoreflect.Name(name))
	if d == nil {
		return nil, fmt.Errorf("event.proto has no message %s", name)
	}
	m := dynamicpb.NewMessage(d)
	if err := proto.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return m, check(m, name, whole)
}

// check finds unknown fields at any depth and, if whole, fields that are not set.
func check(m protoreflect.Message, path string, whole bool) error {
	if u := m.GetUnknown(); len(u) > 0 {
		return fmt.Errorf("%s: fields unknown to event.proto: %x", path, []byte(u))
	}
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		at := path + "." + string(f.Name())
		if !m.Has(f) {
			if whole {
				return fmt.Errorf("%s is in event.proto, but not in the golden with every field set", at)
			}
			continue
		}
		if f.Kind() != protoreflect.MessageKind {
			continue
		}
		if !f.IsList() {
			if err := check(m.Get(f).Message(), at, whole); err != nil {
				return err
			}
			continue
		}
		for l, j := m.Get(f).List(), 0; j < l.Len(); j++ {
			if err := check(l.Get(j).Message(), at, whole); err != nil {
				return err
			}
		}
	}
	return nil
}

// addFields adds to event.proto what events have and it lacks: kinds without a body, and fields.
func addFields(t *testing.T) {
	b, err := os.ReadFile("event.proto")
	if err != nil {
		t.Fatal(err)
	}
	source := string(b)
	for _, k := range slices.Sorted(maps.Keys(kinds)) {
		made := reflect.ValueOf(kinds[k].make()).Elem()
		if !strings.Contains(source, "\nmessage "+made.Type().Name()+" {") {
			source += fmt.Sprintf("\nmessage %s { // kind %d\n}\n", made.Type().Name(), k)
		}
		source = withFields(t, source, made, made.Type().Name(), coded(made))
	}
	body := new(Posted)
	source = withFields(t, source, reflect.ValueOf(body).Elem(), "PostedBody", body.codeBody)
	imported := new(MessageImported)
	source = withFields(t, source, reflect.ValueOf(imported).Elem(), "ImportedBody", imported.codeBody)
	if source != string(b) {
		if err := os.WriteFile("event.proto", []byte(source), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// withFields adds the missing fields of a struct, and of those in it, to the message that visit writes.
func withFields(t *testing.T, source string, in reflect.Value, message string, visit func(*wire.Coder)) string {
	head := "\nmessage " + message + " {"
	if visit == nil || !strings.Contains(source, head) {
		return source
	}
	for _, f := range fieldsOf(in.Type()) {
		fill(in.FieldByIndex(f.Index), f.Name)
		raw := written(t, visit)
		in.FieldByIndex(f.Index).SetZero()
		number, _, n := protowire.ConsumeTag(raw)
		if n < 0 {
			continue // it is in the other part
		}
		repeated, of := "", f.Type
		if of.Kind() == reflect.Slice && of.Elem().Kind() != reflect.Uint8 {
			repeated, of = "repeated ", of.Elem()
		}
		if of.Kind() == reflect.Struct {
			inner := reflect.New(of).Elem()
			source = withFields(t, source, inner, of.Name(), coded(inner))
		}
		start := strings.Index(source, head)
		end := start + strings.Index(source[start:], "\n}")
		if !strings.Contains(source[start:end], fmt.Sprintf(" = %d;", number)) {
			source = source[:end] + fmt.Sprintf("\n  %s%s %s = %d;", repeated, schemaType(of), schemaName(f.Name), number) + source[end:]
		}
	}
	return source
}

// coded returns the function that writes a struct, nil if it has none.
func coded(v reflect.Value) func(*wire.Coder) {
	switch c := v.Addr().Interface().(type) {
	case interface{ code(*wire.Coder) }:
		return c.code
	case interface{ Code(*wire.Coder) }:
		return c.Code
	}
	return nil
}

func schemaType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Struct:
		return t.Name()
	case reflect.Slice, reflect.Array:
		return "bytes"
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return "uint64"
	}
	return t.Kind().String()
}

// schemaName returns the name of a field in the schema: add_in for AddIn, sha256 for SHA256.
func schemaName(name string) string {
	return strings.ToLower(regexp.MustCompile(`([a-z0-9]|URL|ID)([A-Z])`).ReplaceAllString(name, "${1}_$2"))
}
