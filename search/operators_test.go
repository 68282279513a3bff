package search

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

var testNames = Names{
	Authors: func(name string) ([]event.Principal, error) { return []event.Principal{event.Principal(name)}, nil },
	Room: func(name string) (event.RoomID, error) {
		if name == "secret" {
			return "", invalid("no such room")
		}
		return event.RoomID(name), nil
	},
}

func TestParse(t *testing.T) {
	zone := time.FixedZone("", 2*60*60)
	at := func(s string) event.Time {
		v, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t.Fatal(err)
		}
		return event.Time(v.UnixNano())
	}
	for typed, want := range map[string]MessageQuery{
		` budget  "next  year" `:              {Text: `budget "next  year"`},
		`From:@bob budget from:"Ann Lee"`:     {Text: "budget", By: []event.Principal{"bob", "Ann Lee"}},
		`in:“Night Shift” in:Lobby has:FILE`:  {Rooms: []event.RoomID{"Night Shift", "Lobby"}, HasFile: true},
		`after:2024-02-28 before:2024-03-05`:  {From: at("2024-02-28T22:00:00Z"), To: at("2024-03-04T22:00:00Z")},
		`before:2024-03-05 before:2025-01-01`: {To: at("2024-03-04T22:00:00Z")},
		`after:2024-02-28T10:00:00Z`:          {From: at("2024-02-28T10:00:00Z") + 1},
		`before:1970-01-01`:                   {To: 1},
		`"a from:bob" login:x from: 5" disk`:  {Text: `"a from:bob" login:x from: 5" disk`},
	} {
		if got, err := Parse(typed, zone, testNames); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v\nwant %+v", typed, got, err, want)
		}
	}
	for typed, want := range map[string]string{
		"after:monday": "after:2024-12-31", "before:9999-01-01": "2261", "before:2024-02-30": "not a day", "has:link": "has:file",
		"in:secret x": "no such room", strings.Repeat("x", MaxQueryBytes+1): "1024",
	} {
		if _, err := Parse(typed, zone, testNames); !errors.Is(err, ErrInvalidQuery) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.20s: %v, want a refusal with %q", typed, err, want)
		}
	}
}

// Whatever is typed is a query or is refused.
func FuzzParse(f *testing.F) {
	f.Add(`from:"a b" in:x "c in:d" after:2024-01-01 has:file e`)
	f.Fuzz(func(t *testing.T, typed string) {
		q, err := Parse(typed, time.UTC, testNames)
		if err == nil {
			_, err = q.selection()
		}
		if err != nil && !errors.Is(err, ErrInvalidQuery) {
			t.Fatal(err)
		}
	})
}
