package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/traits"
)

func TestMessageLine(t *testing.T) {
	for in, want := range map[string]string{
		`{"message_id":1,"at":"T","by":"sip:a@x","body":"b","title":""}`:                                     `1  T  sip:a@x  "b"`,
		`{"message_id":1,"at":"T","by":"sip:a@x","body":"b","title":"t","imported_by":"admin:x","newest":3}`: `1  T  sip:a@x  "t: b"  imported by admin:x  newest version: message 3`,
		`{"message_id":2,"at":"T","by":"sip:a@x","body":"c","replaces":1,"newest":3}`:                        `2  T  sip:a@x  "c"  replaces message 1  newest version: message 3`,
		`{"message_id":3,"at":"T","by":"sip:a@x","body":"","replaces":2,"withdrawn":true}`:                   `3  T  sip:a@x  ""  withdraws message 2`,
		`{"message_id":4,"at":"T","by":"sip:a@x","body":"I agree","by_admin":true}`:                          `4  T  sip:a@x  "I agree"  text by an administrator`,
	} {
		var o map[string]json.RawMessage
		if err := json.Unmarshal([]byte(in), &o); err != nil {
			t.Fatal(err)
		}
		if got := string(messageLine(o)); got != want {
			t.Errorf("%s\nis %s\nwant %s", in, got, want)
		}
	}
}

func TestTraitsReachTheCommandLine(t *testing.T) {
	var o map[string]json.RawMessage
	if b, err := json.Marshal(adminapi.Message{Body: "the text", Traits: traits.Sample()}); err != nil || json.Unmarshal(b, &o) != nil {
		t.Fatal("the message is no object of JSON: ", err)
	}
	for _, want := range append(traits.Sample().Listed(), "the text") {
		if got := string(messageLine(o)); !strings.Contains(got, want) {
			t.Errorf("messageLine does not show %s: %s", want, got)
		}
	}
}
