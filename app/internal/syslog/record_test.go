package syslog

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// rfc5424 matches a whole message: the header, no structured data, and a JSON object in printable ASCII.
var rfc5424 = regexp.MustCompile(`^<(10[89]|110)>1 \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z [!-~]{1,255} parley - ` +
	`[!-~]{1,32} - (\{[ -~]*\})$`)

func parse(t *testing.T, message string) record {
	t.Helper()
	parts := rfc5424.FindStringSubmatch(message)
	if parts == nil {
		t.Fatalf("not a message of RFC 5424: %q", message)
	}
	var r record
	if err := json.Unmarshal([]byte(parts[2]), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

func formatted(t *testing.T, e event.Event) string {
	t.Helper()
	return formattedWithin(t, e, defaultMessageBytes)
}

func formattedWithin(t *testing.T, e event.Event, maxBytes int) string {
	t.Helper()
	envelope := event.Envelope{Offset: 7, At: 1767323045678901234, Event: e}
	envelope.By, envelope.Node = "sip:olivia@contoso.test", "n1"
	message, err := format(&envelope, position{pool: "parley@contoso.test", feed: "siem", previous: 4}, maxBytes)
	if err != nil {
		t.Fatal(err)
	}
	return message
}

func everyKind() (all []event.Event) {
	for kind := range event.Kind(1000) {
		if e := event.New(kind); e != nil {
			all = append(all, e)
		}
	}
	return all
}

// plant fills every field. A text gets a word with the names of its type and field, unless its own type is that of
// an identifier or a fixed word. It calls visit for each struct.
func plant(v reflect.Value, name string, visit func(reflect.Type)) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		plant(v.Elem(), name, visit)
	case reflect.Struct:
		visit(v.Type())
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() {
				plant(v.Field(i), v.Type().Name()+"."+field.Name, visit)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		plant(v.Index(0), name, visit)
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			v.SetString("PLANTED:" + name)
		} else {
			v.SetString("id")
		}
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Uint8: // of a secret or a hash
		v.SetUint(251)
	default:
		if v.CanInt() {
			v.SetInt(1)
		} else if v.CanUint() {
			v.SetUint(1)
		}
	}
}

// sentTexts are the only fields of the type string that a SIEM may get. None can contain what users write.
var sentTexts = strings.Fields(`
	ContentPolicySet.Policy ContentPolicyRemoved.Policy SupervisionSet.Name SupervisionRemoved.Name
	SignedIn.Scheme SignedIn.Address Attempts.Address AdminRead.What AdminRefused.What AdminRefused.Rule
	Disclosure.Route AdminChanged.Roles GroupInfo.Name GroupRemoved.Name UnitInfo.Name UnitRemoved.Name
	CategoryInfo.Name FactorRefused.Address ApprovalAsked.Right ApprovalAsked.Action FeedOption.Name
	CategoryInfo.ArchiveFeeds DirectorySet.Directory DirectoryRemoved.Directory DirectorySynced.Directory
	HoldSet.Hold HoldReleased.Hold FeedSet.Feed FeedRemoved.Feed FeedPaused.Feed FeedResumed.Feed FeedReleased.Feed
	FeedRetired.Feed FeedChecked.Feed GroupInfo.ClaimValue HoldTermsSet.Hold HoldMarksSet.Hold HoldExported.Hold
	FeedInfo.Adapter FeedInfo.Kinds WallInfo.Name WallRemoved.Name NodeStarted.Version FormatRaised.Format
	SettingChange.Key SettingChange.Old SettingChange.New TraceStarted.Address AdminRead.Address
`)

func TestNoTextOrSecretOfAnyKindIsSent(t *testing.T) {
	planted := regexp.MustCompile(`PLANTED:([\w.]+)`)
	sent := map[string]bool{}
	for _, e := range everyKind() {
		plant(reflect.ValueOf(e).Elem(), "", func(typ reflect.Type) {
			for field := range typ.Fields() {
				if tag, ok := field.Tag.Lookup("siem"); ok && tag != "send" {
					t.Errorf(`%s.%s has the tag siem:%q instead of siem:"send"`, typ, field.Name, tag)
				}
			}
		})
		message := formatted(t, e)
		if r := parse(t, message); r.Kind != e.Kind().String() {
			t.Errorf("the kind is not %s: %s", e.Kind(), message)
		}
		if strings.Contains(message, "[251]") {
			t.Errorf("bytes are sent: %s", message)
		}
		for _, found := range planted.FindAllStringSubmatch(message, -1) {
			sent[found[1]] = true
			if !slices.Contains(sentTexts, found[1]) {
				t.Errorf("%s reveals %s", e.Kind(), found[1])
			}
		}
	}
	for _, field := range sentTexts {
		if !sent[field] {
			t.Errorf("%s is not sent", field)
		}
	}
}

func TestUnknownKindIsSentWithoutFields(t *testing.T) {
	e := &event.Unknown{Type: 999, Payload: []byte("a secret")}
	if r := parse(t, formatted(t, e)); !isSecurityEvent(e) || r.Kind != "kind_999" || r.Details != nil {
		t.Errorf("%+v", r)
	}
}

func TestMessage(t *testing.T) {
	refused := &event.SignInsRefused{Count: 3, Attempts: []event.Attempts{
		{User: "sip:bob@contoso.test", Door: "page", Cause: "password", Address: "192.0.2.7", Count: 3},
	}}
	want := `<108>1 2026-01-02T03:04:05.678901Z n1 parley - sign_ins_refused - {"pool":"parley@contoso.test",` +
		`"feed":"siem","offset":7,"previous":4,"at":"2026-01-02T03:04:05.678901234Z","kind":"sign_ins_refused",` +
		`"by":"sip:olivia@contoso.test","node":"n1","details":{"attempts":[{"address":"192.0.2.7",` +
		`"cause":"password","count":3,"door":"page","user":"sip:bob@contoso.test"}],"count":3}}`
	if got := formatted(t, refused); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestPasswordChangeIsShown(t *testing.T) {
	with := parse(t, formatted(t, &event.UserChanged{Secret: event.Secret{Sealed: []byte{1}}}))
	without := parse(t, formatted(t, &event.UserChanged{}))
	if with.Details["password_set"] != true || without.Details["password_set"] != false {
		t.Errorf("with a password: %v; without: %v", with.Details, without.Details)
	}
}

func TestNameCannotForgeLineOrField(t *testing.T) {
	name := "x\",\"by\":\"admin:root\"}\r\n52 <109>1 - - - - - [a b=\"c\"]\x00\x7f\u0085\u2028\u202e😀\\"
	r := parse(t, formatted(t, &event.GroupRemoved{Name: name}))
	if r.Details["name"] != name || r.By != "sip:olivia@contoso.test" {
		t.Errorf("%+v", r)
	}
	if got := headerField("a b\né", 4); got != "a_b_" {
		t.Errorf("field of the header: %q", got)
	}
}

func TestLongListIsShortenedAndCounted(t *testing.T) {
	e := &event.GroupCreated{}
	for i := range 5000 {
		e.Members = append(e.Members, event.Principal(fmt.Sprintf("sip:%s%d@contoso.test", strings.Repeat("é", 40), i)))
	}
	for _, limit := range []int{defaultMessageBytes, leastMessageBytes} {
		message := formattedWithin(t, e, limit)
		r := parse(t, message)
		members, _ := r.Details["members"].([]any)
		if len(message) > limit || len(members) == 0 || len(members)+r.Omitted != 5000 {
			t.Errorf("%d of %d bytes, %d members, %d omitted", len(message), limit, len(members), r.Omitted)
		}
	}
}

func TestRecordThatIsTooLongWithoutListsHasNoDetails(t *testing.T) {
	message := formattedWithin(t, &event.HoldReleased{Hold: strings.Repeat("é", 400)}, leastMessageBytes)
	if r := parse(t, message); len(message) > leastMessageBytes || r.Details != nil || r.Omitted != 1 {
		t.Errorf("%d bytes: %+v", len(message), r)
	}
}

func TestRecordOfAReportNamesNobody(t *testing.T) {
	report := event.Report{Reporter: "sip:secret@contoso.test", Room: "secret", Author: "sip:secret", Note: "secret"}
	if message := formatted(t, &event.MessageReported{Report: report}); strings.Contains(message, "secret") {
		t.Error(message)
	}
}
