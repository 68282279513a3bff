package node

import (
	"bufio"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// disclosing is a recorded route of the admin API.
type disclosing struct {
	route string // method and path
	base  string // the query of a valid request
	// variants has changes of that query, separated by blanks. Together they must have each parameter of the route.
	variants string
	messages bool // the answer to base has a message or file; otherwise no answer may make a reader
	body     string
}

const (
	byPeriod = " since={then} since={began} until={then} until={tomorrow}"
	byFilter = " filter=news filter=NEWS+vault match_clause=or match_clause=exact start_date={then} end_date={then}" +
		" user_uri={writer} user_uri={user} user_uri=group:{group} result_size=1"
	bySearch = " room={name} all_texts=true all_texts=true&filter=topic user_uri={user}&with_conversations=true" +
		" user_uri={user}&with_rooms=true" + byFilter
	byCase = " room={name} room={decoy} user={writer} user={user} user=admin:boss selected_only=true" +
		" user=group:{group} withhold_room={decoy} withhold_room={name} without_policy_matches=true" + byPeriod
	byOffset = " from={posted} to={posted}"
	byPage   = " skip=1 result_size=1 csv=true via=true"

	withConversations = " user={user}&with_conversations=true&version=3 user={user}&with_rooms=true"
)

var disclosingRoutes = []disclosing{
	{route: "GET /activity", variants: "user=admin:boss room={name} about=imports about=reads about=rooms" +
		" about=looks before={posted} result_size=500 csv=true via=true" + byPeriod},
	{route: "GET /backup", messages: true, variants: "after= files=0 to=/backups to=/backups&anchor=mount"},
	{route: "GET /case", base: "format=jsonl", messages: true,
		variants: "format=csv format=eml option=files%3Dtrue earlier=1 version=2" + withConversations + byCase},
	{route: "GET /case/count", variants: "version=4" + withConversations + byCase},
	{route: "GET /case/zip", messages: true,
		variants: "format=jsonl option=files%3Dfalse earlier=1" + withConversations + byCase},
	{route: "GET /data/export", messages: true, variants: "level=user level=category level=roomdirectory" +
		" level=content scope={category} start_date={then} files=true"},
	{route: "GET /feeds/{feed}/bucket", messages: true, variants: "whole=true check=true" + byOffset + byPeriod},
	{route: "GET /feeds/{feed}/proof", variants: "since=1 size={head} texts=true" + byOffset},
	{route: "GET /feeds/{feed}/proof/zip", messages: true, variants: byPeriod},
	{route: "GET /feeds/{feed}/replay", messages: true, variants: "refused=true" + byOffset},
	{route: "GET /feeds/{feed}/replay/zip", messages: true, variants: byPeriod},
	{route: "GET /feeds/{feed}/texts", base: "{proven}", messages: true, variants: "{proven} size={head}"},
	{route: "GET /log/events", messages: true, variants: "room={name} room={decoy} user={writer} user=admin:boss" +
		" reads=true kind=posted kind=message_imported kind=room_changed kind=joined follow=true&from=1" +
		" until={longago}" + byOffset + byPeriod},
	{route: "GET /log/records", variants: byOffset},
	{route: "GET /log/state", base: "at={head}&room={name}", messages: true,
		variants: "at={posted} at={then} room= room={room} messages=0 messages=1"},
	{route: "GET /messages", base: "filter=mark", messages: true,
		variants: "case_sensitive=true" + bySearch},
	{route: "GET /messages/page", messages: true,
		variants: "category={category} oldest_first=true after={posted}" + bySearch},
	{route: "GET /review/context", base: "item={item}", messages: true, variants: "item={item} around=0 around=1"},
	{route: "GET /review/items", variants: "supervision=0 status=closed after={item} result_size=1 " +
		"verdict=violation author={user} policy= since=2020-01-01T00:00:00Z until=2020-01-01T00:00:00Z csv=true"},
	{route: "GET /review/items/{item}/file", base: "file={file}", messages: true, variants: "file={picture}"},
	{route: "GET /rooms/{room}/conversation", messages: true,
		variants: "id=1 id=3&result_size=0 before=2 after=2 file={file} at={then} result_size=1 all_texts=true" +
			" thread=1"},
	{route: "GET /rooms/{room}/file", base: "file={file}", messages: true, variants: "file={picture} name=b.txt"},
	{route: "GET /rooms/{room}/insiders", variants: byPage + byPeriod},
	{route: "GET /rooms/{room}/messages", messages: true,
		variants: "id=1 id=3 case_sensitive=true user_uri={user}&with_conversations=true" +
			" user_uri={user}&with_rooms=true" + byFilter},
	{route: "GET /rooms/{room}/past", variants: "at={then}"},
	{route: "GET /rooms/{room}/readers", variants: "id=1 file={file}" + byPage + byPeriod},
	{route: "PUT /content-policies/{policy}", base: "what_if=true&since={began}", messages: true,
		variants: "what_if=true since={then} reason=trial",
		body:     `{"action":"flag","terms":["news"],"category":["{category}"]}`},
	{route: "POST /walls", base: "what_if=true&since={began}", variants: "what_if=true since={then} result_size=1" +
		" reason=trial", body: `{"name":"tried","between":"{group}","and":"domain:right.test"}`},
	{route: "GET /supervisions/{supervision}/proof", variants: "since={began} until={tomorrow} earlier=1 cover=true"},
	{route: "GET /walls", variants: "brief=true list_size=1"},
	{route: "GET /walls/{wall}", variants: "brief=true list_size=1"},
	{route: "GET /walls/{wall}/proof",
		variants: "since={walled} until={tomorrow} earlier=1 version=2 since={walled}&short=true cover=true"},
}

// Whoever gets a planted text from a recorded route is named by "Who saw this" for it, whatever parameter was used.
func TestEveryReadIsDisclosed(t *testing.T) {
	t.Parallel()
	h := newDoorHouse(t, suite.Size(1, 3))
	s := h.vault
	decoy := s.plant()
	s.checkDisclosingRoutes()

	var probes []probe
	for _, d := range disclosingRoutes {
		for _, variant := range append([]string{""}, strings.Fields(d.variants)...) {
			p := s.probe(d, variant, fmt.Sprint("probe ", len(probes)))
			if variant == "" && d.messages && !slices.ContainsFunc(p.got, (*mark).hasReaders) {
				t.Errorf("%s has no planted text, so it tests nothing", p.request)
			}
			probes = append(probes, p)
		}
	}

	scopes := map[string]event.Disclosure{} // by purpose
	for _, e := range s.eventsOf("admin:boss", s.start) {
		if read, ok := e.Event.(*event.AdminRead); ok {
			scopes[read.Purpose] = read.Scope()
		}
	}
	s.known.Range(func(_, value any) bool {
		m := value.(*mark)
		if !m.hasReaders() {
			for _, p := range probes {
				scope := scopes[p.purpose]
				if slices.Contains(p.got, m) && !(scope.Details && scope.Covers(m.room)) {
					t.Errorf("%s has the topic %s, and is recorded as %+v", p.request, m.text, scope)
				}
			}
			return true
		}
		readers := s.purposesOfReaders(m)
		for _, p := range probes {
			switch got, listed := slices.Contains(p.got, m), readers[p.purpose]; {
			case got && !listed:
				t.Errorf("%s has %s, and Who saw this lacks the reader", p.request, m.text)
			case listed && !p.messages:
				t.Errorf("%s has no messages, and makes a reader of %s", p.request, m.text)
			case listed && p.oneRoom && m.room == decoy:
				t.Errorf("%s is about another room, and makes a reader of %s", p.request, m.text)
			}
		}
		return true
	})
}

// hasReaders reports whether a mark is in a message or file, and not in a topic.
func (m *mark) hasReaders() bool { return m.id != 0 || m.file != "" }

// plant adds marks in an imported message, a topic, a direct conversation and another room, whose id it returns.
func (s *scene) plant() (decoy event.RoomID) {
	other := s.scene(s.t, "decoy", "")
	s.names["{decoy}"] = "decoy"
	s.plantReviewItem()

	longAgo := time.Now().Add(-time.Hour)
	s.names["{longago}"] = longAgo.Add(time.Minute).UTC().Format(time.RFC3339)
	imported := s.newMark("imported")
	imported.id = 50
	close(imported.stored)
	old := chat.ImportedMessage{ID: imported.id, Author: s.user, PostedAt: event.Time(longAgo.UnixNano()),
		Text: "old news: " + imported.text}
	out, err := s.nodes[0].Do(s.t.Context(), chat.Request{Origin: chat.Origin{By: "admin:boss"}.AsPool(),
		Command: &chat.ImportMessages{Room: s.room, Messages: []chat.ImportedMessage{old}}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.await(s.t, out.Offset)

	topic := s.newMark("topic")
	close(topic.stored)
	s.must(`PATCH /rooms/{room} {"topic":"`+topic.text+`"}`,
		`POST /walls {"name":"wall","between":"domain:left.test","and":"domain:right.test"}`)
	s.names["{wall}"], s.names["{walled}"] = "wall", time.Now().UTC().Format(time.RFC3339Nano)

	var conversation struct{ ID event.RoomID }
	s.decode(s.request(s.nodes[0], s.writer, "", "POST", browser.Prefix+"/direct", `{"with":["{user}"]}`),
		&conversation)
	direct := *s
	direct.room, direct.names = conversation.ID, maps.Clone(s.names)
	direct.names["{room}"] = string(conversation.ID)
	direct.write("direct", "POST", "", "")

	s.names["{supervision}"] = "desk"
	s.must(`PUT /supervisions/{supervision} {"user":["{writer}"]}`)
	s.write("supervised", "POST", "", "")

	s.names["{head}"] = fmt.Sprint(s.nodes[0].views.State().Offset())
	return other.room
}

// plantReviewItem posts a mark that a content policy flags, by an author who has no supervision.
func (s *scene) plantReviewItem() {
	info := event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{"flagged"}}
	_, err := s.nodes[0].Do(s.t.Context(), chat.Request{
		Origin: chat.Origin{By: "admin:boss"}.AsPool(), Command: &chatcmd.SetContentPolicy{Name: "review", Info: info},
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.names["{item}"] = fmt.Sprint("0-", s.post("flagged").offset)
}

// checkDisclosingRoutes compares disclosingRoutes with the routes that take a purpose, which are the recorded ones.
func (s *scene) checkDisclosingRoutes() {
	var api struct {
		Paths map[string]map[string]struct{ Parameters []struct{ Name, In string } }
	}
	s.decode(s.must("GET /openapi.json"), &api)
	for path, methods := range api.Paths {
		for method, operation := range methods {
			var names []string
			for _, p := range operation.Parameters {
				if p.In == "query" {
					names = append(names, p.Name)
				}
			}
			if slices.Contains(names, "purpose") {
				s.checkDisclosing(strings.ToUpper(method)+" "+path, names)
			}
		}
	}
}

func (s *scene) checkDisclosing(route string, parameters []string) {
	i := slices.IndexFunc(disclosingRoutes, func(d disclosing) bool { return d.route == route })
	if i < 0 {
		s.t.Errorf("%s is recorded; give it a row in disclosingRoutes", route)
		return
	}
	tried := s.queryOf(strings.Join(strings.Fields(disclosingRoutes[i].variants), "&"))
	for _, name := range parameters {
		if name != "purpose" && name != "download" && !tried.Has(name) {
			s.t.Errorf("%s has the parameter %s; give it a variant in disclosingRoutes", route, name)
		}
	}
}

func (s *scene) queryOf(text string) url.Values {
	query, err := url.ParseQuery(s.fill(text))
	if err != nil {
		s.t.Fatal(err)
	}
	return query
}

// probe is a request with the marks in its answer.
type probe struct {
	request, purpose string
	messages         bool // its route can show messages
	oneRoom          bool // it is limited to the room of the scene
	got              []*mark
}

// probe sends a request, whose purpose tells it from all others.
func (s *scene) probe(d disclosing, variant, purpose string) probe {
	method, path, _ := strings.Cut(d.route, " ")
	query := s.queryOf(d.base)
	maps.Copy(query, s.queryOf(variant))
	p := probe{request: d.route + "?" + query.Encode(), purpose: purpose, messages: d.messages}
	p.oneRoom = strings.Contains(path, "{") || query.Get("room") == s.names["{name}"] || query.Has("scope")
	query.Set("purpose", purpose)
	address := adminapi.Prefix + path + "?" + query.Encode()
	if query.Has("follow") {
		p.got = s.marksIn(s.followUpTo(address, s.marks[archived]))
		return p
	}
	answer := s.request(s.nodes[0], nil, s.boss, method, address, d.body)
	if answer.status != 200 {
		s.t.Errorf("%s: %d %.300s", p.request, answer.status, answer.text)
	}
	p.got = s.marksIn(decoded(answer.text))
	return p
}

// followUpTo returns the lines of an endless answer up to the one with a mark.
func (s *scene) followUpTo(address string, last *mark) string {
	response := s.send(s.nodes[0], nil, s.boss, "GET", address, "")
	defer response.Body.Close()
	var text strings.Builder
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		text.WriteString(lines.Text())
		if strings.Contains(lines.Text(), last.text) {
			return text.String()
		}
	}
	s.t.Fatalf("%s ended before %s: %.300s", address, last.text, text.String())
	return ""
}

// purposesOfReaders returns the purposes under which Who saw this names an administrator for a mark.
func (s *scene) purposesOfReaders(m *mark) map[string]bool {
	subject, version := fmt.Sprint("id=", m.id), 1
	if m.file != "" {
		subject = "file=" + string(m.file)
	}
	if strings.Contains(m.text, aCorrection) {
		version = 2
	}
	var readers []struct {
		Purpose  string
		Versions []int
	}
	s.decode(s.must(fmt.Sprintf("GET /rooms/%s/readers?%s", m.room, subject)), &readers)
	purposes := map[string]bool{}
	for _, r := range readers {
		if len(r.Versions) == 0 || slices.Contains(r.Versions, version) {
			purposes[r.Purpose] = true
		}
	}
	return purposes
}
