package bundle

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestOnlyWhatIsListedIsKept(t *testing.T) {
	c := collector{phrases: phrasesIn([]byte("xcannot deliver to %s: %wconnection refusedan administrator\x00"))}
	for line, want := range map[string]string{
		"cannot deliver to https://u:p@h/?k=1: connection refused": `{"text":"cannot deliver to … connection refused"}`,

		`n12: administrator 1234`:                        `{"text":"n12: …"}`,
		`mx: STARTTLS: 454 "secret"`:                     `{"text":"… STARTTLS: 454 …"}`,
		`said "a \" connection refused b"`:               `{"text":"…"}`,
		`x {"time":"1:2","new":"a","msg":"word"}`:        `{"msg":"…","time":"1:2"}`,
		`{"time":"","feed":"a b","error":{"secret":77}}`: `{"error":{},"feed":"…","time":""}`,
		`{"time":"cut off`:                               `{"text":"…"}`,
		"\tparley/log/log.go:12 +0x1d":                   `{"frame":"parley/log/log.go:12"}`,
	} {
		if got, err := json.Marshal(c.logRecord([]byte(line))); err != nil || string(got) != want {
			t.Errorf("%s: got %s, want %s: %v", line, got, want, err)
		}
	}
}

// plant gives every text in a value the same content, and every list one item.
func plant(value reflect.Value, text string) {
	switch value.Kind() {
	case reflect.String:
		value.SetString(text)
	case reflect.Slice:
		value.Set(reflect.MakeSlice(value.Type(), 1, 1))
		plant(value.Index(0), text)
	case reflect.Struct:
		for i := range value.NumField() {
			plant(value.Field(i), text)
		}
	}
}

// A new field of the status is either added to the bundle, or hidden on purpose.
func TestStatusHidesOnlyNamesOfPlaces(t *testing.T) {
	listed := strings.Fields(strings.ReplaceAll(statusFields, "~", ""))
	var hidden []string
	var visit func(reflect.Type)
	visit = func(of reflect.Type) {
		switch of.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			visit(of.Elem())
		case reflect.Struct:
			for field := range of.Fields() {
				if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); !slices.Contains(listed, name) {
					hidden = append(hidden, name)
				}
				visit(field.Type)
			}
		}
	}
	visit(reflect.TypeFor[adminapi.NodeStatus]())
	slices.Sort(hidden)
	want := []string{"address", "api", "destination", "site", "storage"}
	if got := slices.Compact(hidden); !slices.Equal(got, want) {
		t.Errorf("the bundle hides %q, want %q", got, want)
	}
}

func TestStatusHasNetworkAndSymptoms(t *testing.T) {
	link := adminapi.Link{Address: "secret:1", Fault: adminapi.LinkLoss}
	view := adminapi.NetworkView{Members: []adminapi.MemberView{{Node: "n3", Peer: link, Certificate: "secret"}}}
	status, err := json.Marshal(adminapi.NodeStatus{
		Network:  &view,
		Relayed:  map[event.NodeID]adminapi.NetworkView{"n2": view},
		Symptoms: []adminapi.Symptom{{Check: "feeds", Text: "secret", Destination: "secret", Storage: "secret"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	c := collector{phrases: phrasesIn(nil)}
	shown, err := c.allow(statusFields).document(status)
	for part, want := range map[string]int{"secret": 0, `"fault": "loss"`: 2, `"check": "feeds"`: 1} {
		if got := strings.Count(string(shown), part); err != nil || got != want {
			t.Errorf("%s occurs %d times, want %d: %v\n%s", part, got, want, err, shown)
		}
	}
}

func TestLongServerLogKeepsItsLastWholeLines(t *testing.T) {
	const line = "0123456789\n"
	end, err := lastLines(strings.NewReader(strings.Repeat(line, logBytes/4) + "last"))
	if err != nil || len(end) > logBytes || !strings.HasSuffix(string(end), line+"last") {
		t.Fatalf("%d bytes: %v", len(end), err)
	}
	if !strings.HasPrefix(string(end), line) {
		t.Errorf("it begins with %.20q", end)
	}
}

func TestEverySettingIsHiddenUnlessListed(t *testing.T) {
	all := reflect.ValueOf(new(config.Config)).Elem()
	plant(all, "planted")
	shown, err := json.Marshal(shownSetting("", all))
	if err != nil || strings.Count(string(shown), "planted") != len(shownTexts) {
		t.Errorf("%s: %v", shown, err)
	}
}
