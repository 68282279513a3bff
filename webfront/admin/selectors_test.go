package admin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
)

// chatter makes the room Lobby with a message each of alice, bob and carol, and a second room.
func (f *fixture) chatter() {
	f.t.Helper()
	f.town()
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Deals, 2026","category":"General"}`)
	room := want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Lobby","category":"General","privacy":"open"}`)
	for _, name := range []string{"alice", "bob", "carol"} {
		o := chat.Origin{By: event.UserPrincipal(name + "@contoso.test"), Endpoint: "e1", Node: "n1", Incarnation: 1}
		f.pool.Must(f.t, o, &chat.Join{Rooms: []event.RoomID{room.ID}})
		f.pool.Must(f.t, o, &chat.Post{Room: room.ID, Text: "hello from " + name})
	}
}

// jsonFields returns the fields of a body by their names, with those of embedded structs.
func jsonFields(body any) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	if body == nil {
		return fields
	}
	for _, f := range reflect.VisibleFields(reflect.TypeOf(body)) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields[name] = f.Type
		}
	}
	return fields
}

// Each parameter and field of each route that removes something is sent empty, and twice.
func TestNoRemovalTakesAnEmptyOrLostValue(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	removes := regexp.MustCompile(`^(Remove|Purge|Erase|Delete|Prune|Release|Revoke|End)\b`)
	remarks := strings.Fields("reason replace_message remove hide match_clause case_sensitive retention_days")
	names := strings.NewReplacer("{room}", "Lobby", "{user}", "alice", "{category}", "General")
	tried := 0
	refused := func(rt admin.Route, name, query, body string) {
		t.Helper()
		tried++
		path := pathParam.ReplaceAllString(names.Replace(rt.Path), "x") + "?" + query
		if p := f.refused(400, chat.CodeInvalid, rt.Method, path, body); !strings.Contains(p.Detail, name) {
			t.Errorf("%s %s %s is refused for something else: %s", rt.Method, path, body, p.Detail)
		}
	}
	for _, rt := range admin.Routes(f.api) {
		if rt.Method != http.MethodDelete && !removes.MatchString(rt.Summary) {
			continue
		}
		emptyBody := ""
		if rt.In != nil {
			emptyBody = "{}"
			refused(rt, "null", "", "null")
		}
		for _, p := range rt.Params {
			if !p.Many {
				refused(rt, p.Name, url.Values{p.Name: {"true", "false"}}.Encode(), emptyBody)
			}
			for _, values := range [][]string{{""}, {" "}, {","}, {"true", ""}} {
				if !slices.Contains(remarks, p.Name) {
					refused(rt, p.Name, url.Values{p.Name: values}.Encode(), emptyBody)
				}
			}
		}
		for name, typ := range jsonFields(rt.In) {
			value := map[reflect.Kind]string{reflect.Bool: "true", reflect.Uint64: "1", reflect.Slice: "[1]"}
			one := `"x"`
			if typ.Kind() == reflect.Pointer {
				typ = typ.Elem()
			}
			if value[typ.Kind()] != "" {
				one = value[typ.Kind()]
			}
			refused(rt, "twice", "", fmt.Sprintf(`{%q:%s,%q:%[2]s}`, name, one, strings.ToUpper(name)))
			for _, empty := range []string{`null`, `""`, `" "`, `","`, `"\u200b"`, `[]`, `[""]`, `["bob",null]`} {
				if !slices.Contains(remarks, name) {
					refused(rt, name+" is empty", "", fmt.Sprintf(`{%q:%s}`, name, empty))
				}
			}
		}
	}
	if tried < 200 {
		t.Errorf("only %d requests were tried", tried)
	}
	const remove = "/rooms/Lobby/messages/remove"
	f.refused(400, chat.CodeInvalid, "POST", remove, `{"end_date":"1970-01-01T00:00:00Z"}`)
	if got := want[adminapi.MessagesRemoved](f, 200, "POST", remove+"?reason=", `{"all":true}`); got.Messages != 3 {
		t.Errorf("%d of 3 messages were left", got.Messages)
	}
}

// An empty selector may be a variable that is not set. Only next to ids can it do no harm.
func TestRemovalSaysWhatItTakes(t *testing.T) {
	const (
		remove  = "/rooms/Lobby/messages/remove?what_if=true"
		noDates = `"start_date":"","end_date":""`
		nulls   = `"start_date":null,"end_date":null,"id":null,"match_clause":null,"case_sensitive":null,"hide":null`
		refused = 0
	)
	f := newFixture(t)
	f.chatter()
	for _, c := range []struct {
		fields   string
		messages int
	}{
		{`"all":true`, 3},
		{`"id":2,"user_uri":[ ]`, 1},
		{`"filter":"bob","match_clause":"","replace_message":null`, 1},

		{`"hide":false`, refused},
		{`"all":false`, refused},
		{`"all":true,"filter":"bob"`, refused},
		{`"filter":"","user_uri":["bob"],` + noDates, refused},
		{`"filter":null,"user_uri":null,` + nulls, refused},
		{`"filter":"hello","user_uri":[]`, refused},
		{`"filter":"","user_uri":[],` + noDates, refused},
		{`"filter":" ","user_uri":[],` + noDates, refused},
		{`"filter":"hello","user_uri":[""],` + noDates, refused},
		{`"filter":null,"user_uri":[],` + nulls, refused},
		{`"filter":"hello","user_uri":null,"ids":[],` + nulls, refused},
	} {
		body := `{"remove":true,` + c.fields + `}`
		if c.messages == refused {
			f.refused(400, chat.CodeInvalid, "POST", remove, body)
			continue
		}
		w := f.do("POST", remove, body)
		var got adminapi.WhatIf
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != 200 || *got.Messages != c.messages {
			t.Errorf("%s: %d %s, want %d messages", body, w.Code, w.Body, c.messages)
		}
	}
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":1}`)
	want[objects.Purged](f, 200, "POST", "/categories/General/purge", `{"retention_days":null}`)
}

// A second value of a parameter is used or refused on every route.
func TestRepeatedParametersAreNotDropped(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	for _, rt := range admin.Routes(f.api) {
		path := pathParam.ReplaceAllString(rt.Path, "Lobby")
		for _, p := range rt.Params {
			if !p.Many {
				f.refused(400, chat.CodeInvalid, rt.Method, path+"?"+url.Values{p.Name: {"1", "2"}}.Encode(), "")
			}
		}
	}
	for query, lines := range map[string]int{
		"/rooms/Lobby/messages?id=3&id=1&id=3":               2,
		"/messages?filter=hello&room=Deals,+2026&room=Lobby": 3,
		"/messages?filter=hello&room=Lobby,Lobby":            3,
	} {
		if w := f.do("GET", query, ""); w.Code != 200 || strings.Count(w.Body.String(), "\n") != lines {
			t.Errorf("%s: %d %s", query, w.Code, w.Body)
		}
	}
	w := f.do("GET", "/rooms?privacy=open&privacy=closed&type=normal&type=auditorium&result_size=1", "")
	if total := w.Header().Get("Parley-Total"); total != "2" {
		t.Errorf("%s rooms: %s", total, w.Body)
	}
	f.refused(400, chat.CodeInvalid, "PATCH", "/rooms/Lobby", `{"members":{"add":["alice"],"add":["bob"]}}`)
}

func TestRemovalOfSeveralIDsIsOneChange(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	const remove = "/rooms/Lobby/messages/remove"
	want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["bob"],"with_rooms":false}`)
	if w := f.do("POST", remove, `{"remove":true,"ids":[1,2]}`); w.Code < 400 {
		t.Errorf("a held message is removed: %s", w.Body)
	}
	const body = `{"remove":true,"id":3,"ids":[1,3]}`
	if got := want[adminapi.WhatIf](f, 200, "POST", remove+"?what_if=true", body); *got.Messages != 2 {
		t.Errorf("the preview counts %d messages", *got.Messages)
	}
	want[adminapi.MessagesRemoved](f, 200, "POST", remove, body)
	left := f.do("GET", "/rooms/Lobby/messages", "").Body.String()
	if strings.Count(left, "hello") != 1 || !strings.Contains(left, "hello from bob") {
		t.Errorf("left: %s", left)
	}
}

func TestSignOutOfSeveralIDs(t *testing.T) {
	f := newFixture(t)
	f.town()
	for _, secret := range []string{"1", "2", "3"} {
		body := fmt.Sprintf(`{"admin":"alice@contoso.test","roles":["auditor"],"sha256":%q}`, hashOf(secret))
		want[map[string]any](f, 201, "POST", "/admin-tokens", body)
	}
	const path = "/users/alice/sign-ins"
	all := want[[]adminapi.SignIn](f, 200, "GET", path, "")
	f.refused(404, chat.CodeNotFound, "DELETE", path+"?id="+all[0].ID+"&id=typo", "")
	want[adminapi.SignedOut](f, 200, "DELETE", path+"?id="+all[0].ID+"&id="+all[2].ID, "")
	if left := want[[]adminapi.SignIn](f, 200, "GET", path, ""); len(left) != 1 || left[0].ID != all[1].ID {
		t.Errorf("left: %+v", left)
	}
}

func TestNewHoldTakesNoEmptyList(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	for _, body := range []string{`{"rooms":[]}`, `{"categories":[]}`, `{"rooms":["Lobby"],"user_uri":[]}`} {
		f.refused(400, chat.CodeInvalid, "PUT", "/holds/h", body)
	}
}

func TestEmptyListNarrowsAHoldOnlyWithItsRevision(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	hold := want[objects.Hold](f, 200, "PUT", "/holds/h", `{"rooms":["Lobby"],"categories":["General"]}`)
	for _, body := range []string{`{"rooms":[]}`, `{"categories":[]}`, `{"user_uri":["bob"],"user_uri":["carol"]}`} {
		f.refused(400, chat.CodeInvalid, "PUT", "/holds/h", body)
	}
	want[objects.Hold](f, 200, "PUT", "/holds/h", fmt.Sprintf(`{"rooms":[],"revision":%d}`, hold.Revision))
	if all := want[objects.Hold](f, 200, "PUT", "/holds/h", `{"categories":[]}`); len(all.Categories) != 0 {
		t.Errorf("the hold was not widened to all rooms: %+v", all)
	}
}
