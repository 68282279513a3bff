package gate_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
)

func TestAsk(t *testing.T) {
	p := newPool(t)
	p.Must(t, root, &chat.CreateUser{User: "sip:z1@contoso.test", Info: event.UserInfo{DisplayName: "Zoë van Lee"}})
	for i := range chat.MaxAuthors {
		p.Must(t, root, &chat.CreateUser{User: event.Principal(fmt.Sprintf("sip:u%d@contoso.test", i)), Info: event.UserInfo{DisplayName: "Bob Lee"}})
	}
	p.removeBob()
	at := func(s string) event.Time {
		v, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t.Fatal(err)
		}
		return event.Time(v.UnixNano())
	}
	type query = event.Query
	zone := time.FixedZone("", 2*60*60)
	for typed, want := range map[string]gate.Asked{
		` budget  "next  year" `:              {Query: query{Text: `budget "next  year"`}},
		`From:@Bob budget from:x@old.test`:    {Query: query{Text: "budget", Authors: []event.Principal{bob.By, "sip:x@old.test"}}},
		`from:zoe`:                            {Query: query{Authors: []event.Principal{"sip:zoe@contoso.test", "sip:z1@contoso.test"}}},
		`from:"lee zoë"`:                      {Query: query{Authors: []event.Principal{"sip:z1@contoso.test"}}},
		`in:“desk” in:#Desk has:FILE`:         {Rooms: []event.RoomID{p.room}, HasFile: true},
		`after:2024-02-28 before:2024-03-05`:  {Query: query{From: at("2024-02-28T22:00:00Z"), To: at("2024-03-04T22:00:00Z") - 1}},
		`before:2024-03-05 before:2025-01-01`: {Query: query{To: at("2024-03-04T22:00:00Z") - 1}},
		`after:2024-02-28T10:00:00Z`:          {Query: query{From: at("2024-02-28T10:00:00Z") + 1}},
		`from:Me on:2024-03-05`:               {Query: query{Authors: []event.Principal{alice.By}, From: at("2024-03-04T22:00:00Z"), To: at("2024-03-05T22:00:00Z") - 1}},
		`before:1970-01-01`:                   {Query: query{To: 1}},
		`"a from:bob" login:x 5" disk from:`:  {Query: query{Text: `"a from:bob" login:x 5" disk from:`}},
		`x from: bob before:  2024-03-05`: {Query: query{Text: "x", Authors: []event.Principal{bob.By},
			To: at("2024-03-04T22:00:00Z") - 1}},
		`in: "Desk" has: file login: x`: {Query: query{Text: "login: x"}, Rooms: []event.RoomID{p.room}, HasFile: true},
	} {
		if got, refusal := gate.Ask(p.State(), alice.By, query{Text: typed}, zone); refusal != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v\nwant %+v", typed, got, refusal, want)
		}
	}
	for typed, want := range map[string]string{
		"after:monday": "after:2024-12-31", "before:9999-01-01": "2261", "before:2024-02-30": "not a day", "has:link": "has:file", "on:friday": "on:2024-12-31",
		"in:Desk x": "no such room", "in:Nowhere x": "no such room", "from:lee": "whole name", `from:"no one"`: "nobody",
		strings.Repeat("x", chat.MaxQueryBytes+1): "1024",
	} {
		if _, refusal := gate.Ask(p.State(), bob.By, query{Text: typed}, zone); refusal == nil || !strings.Contains(refusal.Error(), want) {
			t.Errorf("%.20s: %v, want a refusal with %q", typed, refusal, want)
		}
	}
}

func TestSearchWithoutWordsRecordsItsFilters(t *testing.T) {
	for typed, want := range map[string]string{
		"is:important": "is:important", "is:important has:file": "has:file is:important", "is:important sell": "sell",
	} {
		asked, refusal := gate.Ask(chat.NewState(), bob.By, event.Query{Text: typed}, time.UTC)
		if got := asked.Recorded().Text; refusal != nil || got != want {
			t.Errorf("%s is recorded as %q, %v", typed, got, refusal)
		}
	}
}

func TestAskWithOperators(t *testing.T) {
	p := newPool(t)
	for typed, want := range map[string]string{
		"merger takeover":                  "all: merger takeover",
		"from:bob merger OR takeover":      "boolean: merger OR takeover",
		`("mail from:bob" OR b) has:file`:  `boolean: ("mail from:bob" OR b)`,
		"from:bob AND merger AND has:file": "all: merger",
		"a AND from:bob AND NOT b":         "boolean: a AND NOT b",
		"a NOT from:bob b":                 "apply to the whole search",
		"from:bob OR from:alice a":         "all, doubted: OR a",
		"a NOT (b from:bob c)":             "apply to the whole search",
		"from:bob NOT FOUND":               "all, doubted: NOT FOUND",
		"(merger":                          "all, doubted: (merger",
		"(merger OR takeover":              "not closed",
	} {
		query := event.Query{Text: typed, Match: event.MatchBoolean}
		asked, refusal := gate.Ask(p.State(), alice.By, query, time.UTC)
		how := string(asked.Match)
		if asked.Doubt != nil {
			how += ", doubted"
		}
		if refusal != nil && !strings.Contains(refusal.Error(), want) || refusal == nil && how+": "+asked.Text != want {
			t.Errorf("%s: %+v, %v; want %s", typed, asked, refusal, want)
		}
	}
	for _, ofSIP := range []event.Query{
		{Text: "(a AND b", Match: event.MatchOr}, {Text: "(a AND b", Match: event.MatchAll},
		{Text: "a NOT b", Match: event.MatchAll},
	} {
		if asked, refusal := gate.Ask(p.State(), alice.By, ofSIP, time.UTC); !reflect.DeepEqual(asked.Query, ofSIP) {
			t.Errorf("with a match of its own: %+v, %v", asked.Query, refusal)
		}
	}
}

func TestAskOnDaysWhenTheClocksChange(t *testing.T) {
	for _, c := range []struct{ zone, typed, from, before string }{
		{"Europe/Berlin", "on:2024-10-27", "2024-10-26T22:00:00Z", "2024-10-27T23:00:00Z"},
		{"Europe/Berlin", "on:2024-03-31", "2024-03-30T23:00:00Z", "2024-03-31T22:00:00Z"},
		{"Europe/Berlin", "after:2024-01-01 before:2024-07-01", "2024-01-01T23:00:00Z", "2024-06-30T22:00:00Z"},
		{"Africa/Cairo", "on:2024-10-31", "2024-10-30T21:00:00Z", "2024-10-31T22:00:00Z"},     // 23:00 comes twice
		{"America/Havana", "on:2024-11-03", "2024-11-03T04:00:00Z", "2024-11-04T05:00:00Z"},   // midnight comes twice
		{"America/Santiago", "on:2024-09-08", "2024-09-08T04:00:00Z", "2024-09-09T03:00:00Z"}, // it is skipped
		{"America/Santiago", "on:2024-09-07", "2024-09-07T04:00:00Z", "2024-09-08T04:00:00Z"},
		{"Pacific/Kiritimati", "on:2024-12-31", "2024-12-30T10:00:00Z", "2024-12-31T10:00:00Z"},
	} {
		zone, err := time.LoadLocation(c.zone)
		if err != nil {
			t.Fatal(err)
		}
		got, refusal := gate.Ask(chat.NewState(), alice.By, event.Query{Text: c.typed}, zone)
		from, before := got.From.UTC().Format(time.RFC3339Nano), (got.To + 1).UTC().Format(time.RFC3339Nano)
		if refusal != nil || from != c.from || before != c.before {
			t.Errorf("%+v: from %s, before %s, %v", c, from, before, refusal)
		}
	}
}

// The words that are left are among those that were typed, and a period never begins before 1970.
func FuzzAsk(f *testing.F) {
	f.Add(`from:"a b" "c in:d" after:2024-01-01 has:file e`)
	st := chat.NewState()
	f.Fuzz(func(t *testing.T, typed string) {
		a, _ := gate.Ask(st, bob.By, event.Query{Text: typed}, time.UTC)
		for w := range strings.FieldsSeq(a.Text) {
			if !strings.Contains(typed, w) {
				t.Errorf("%q has the word %q", typed, w)
			}
		}
		if a.From < 0 || a.To < 0 {
			t.Errorf("%q is from %d to %d", typed, a.From, a.To)
		}
	})
}

// Across an information barrier, a name that exists gets the same answer as one that does not.
func TestAskRevealsNoNameAcrossABarrier(t *testing.T) {
	const robert, gone = event.Principal("sip:rq@contoso.test"), event.Principal("sip:gone@contoso.test")
	p := newPool(t)
	p.Must(t, root, &chat.CreateUser{User: robert, Info: event.UserInfo{DisplayName: "Robert Quill"}})
	p.Must(t, root, &chat.CreateUser{User: gone, Info: event.UserInfo{DisplayName: "Gina Gone"}})
	side := func(name string, members ...event.Principal) event.Principal {
		out := p.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: members})
		return event.GroupPrincipal(out.Result.Group)
	}
	wall := event.WallInfo{Name: "Deals", A: side("Research", alice.By), B: side("Banking", robert, gone)}
	p.Must(t, root, &chat.SetWall{Info: wall})
	p.Must(t, root, &chat.RemoveUser{User: gone})
	for _, typed := range []string{`from:"Robert Quill"`, `from:"Gina Gone"`} {
		_, refusal := gate.Ask(p.State(), alice.By, event.Query{Text: typed}, time.UTC)
		if refusal == nil || refusal.Code != chat.CodeNotFound {
			t.Errorf("%s from the other side: %v", typed, refusal)
		}
		asked, refusal := gate.Ask(p.State(), bob.By, event.Query{Text: typed}, time.UTC)
		if refusal != nil || len(asked.Authors) != 1 {
			t.Errorf("%s from no side: %v, %v", typed, asked.Authors, refusal)
		}
	}
}
