package access

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/testutil/suite"
)

// Whoever gets a marker from a recorded route is named by "Who saw this?" for it, whatever parameter was used.
func TestEveryReadIsDisclosed(t *testing.T) {
	t.Parallel()
	f := newFixture(t, suite.Size(1, 3), nil)
	s := f.archive
	decoy := f.newScenario(t, "decoy", closedRoom)
	s.set("decoy", decoy.name)
	s.plantMoreMarkers()
	s.set("hold", "Matter")
	s.must(`PUT /holds/{hold} {"rooms":["{name}"]}`)
	s.checkRecordedRoutesAreListed()

	var probes []probe
	for _, route := range recordedRoutes {
		for _, variant := range append([]string{""}, strings.Fields(route.variants)...) {
			p := s.sendProbe(route, variant, fmt.Sprint("probe ", len(probes)))
			if variant == "" && route.messages && !slices.ContainsFunc(p.got, (*marker).hasReaders) {
				t.Errorf("%s has no marker, so it tests nothing", p.request)
			}
			probes = append(probes, p)
		}
	}

	reads := s.recordsOf(officer, s.start)
	for _, value := range f.markers.Range {
		if m := value.(*marker); m.hasReaders() {
			s.checkReaders(m, probes, m.room == decoy.room)
		} else {
			s.checkReadsOfTopic(m, probes, reads)
		}
	}
}

// hasReaders reports whether a marker is in a message or file, and not in a topic.
func (m *marker) hasReaders() bool { return m.id != 0 || m.file != "" }

// checkReaders compares the probes that have got a marker with those that "Who saw this?" lists for it.
func (s *scenario) checkReaders(m *marker, probes []probe, inOtherRoom bool) {
	readers := s.purposesOfReaders(m)
	for _, p := range probes {
		switch got, listed := slices.Contains(p.got, m), readers[p.purpose]; {
		case got && !listed:
			s.t.Errorf("%s has %s, and Who saw this lacks the reader", p.request, m.word)
		case listed && !p.messages:
			s.t.Errorf("%s has no messages, and makes a reader of %s", p.request, m.word)
		case listed && p.oneRoom && inOtherRoom:
			s.t.Errorf("%s is about another room, and makes a reader of %s", p.request, m.word)
		}
	}
}

// checkReadsOfTopic checks that each probe that has got a topic is recorded as a read of that room's details.
func (s *scenario) checkReadsOfTopic(m *marker, probes []probe, records []record) {
	byPurpose := map[string][]record{} // the excerpts of files have records of their own
	for _, r := range records {
		byPurpose[r.Purpose] = append(byPurpose[r.Purpose], r)
	}
	coversTopic := func(r record) bool {
		return r.Disclosed.Details && (len(r.Disclosed.Rooms) == 0 || slices.Contains(r.Disclosed.Rooms, m.room))
	}
	for _, p := range probes {
		if slices.Contains(p.got, m) && !slices.ContainsFunc(byPurpose[p.purpose], coversTopic) {
			s.t.Errorf("%s has the topic %s, and is recorded as %+v", p.request, m.word, byPurpose[p.purpose])
		}
	}
}

// plantMoreMarkers adds markers in a flagged message, an imported one, a topic, a direct conversation and a supervised
// message.
func (s *scenario) plantMoreMarkers() {
	s.must(`PUT /content-policies/review {"action":"flag","terms":["flagged"]}`)
	s.set("item", fmt.Sprint("0-", s.post("flagged").offset)) // 0: its author has no supervision yet
	s.set("policy", "tried")

	longAgo := time.Now().Add(-time.Hour)
	s.importMarker(longAgo)
	s.set("longago", timestamp(longAgo.Add(time.Minute)))

	s.set("wall", "wall")
	s.must(
		`PATCH /rooms/{room} {"topic":"`+s.newPlainMarker("topic").word+`"}`,
		`POST /walls {"name":"{wall}","between":"domain:left.test","and":"domain:right.test"}`,
	)
	s.set("walled", timestamp(time.Now()))

	conversation := s.idOf(s.asWriter(`POST /direct {"with":["{user}"]}`))
	s.inRoom(conversation).post("direct")

	s.set("supervision", "desk")
	s.must(`PUT /supervisions/{supervision} {"user":["{writer}"]}`)
	s.post("supervised")
	s.set("head", s.pool.Settle())
}

// importMarker imports an export file with one message of the user.
func (s *scenario) importMarker(postedAt time.Time) {
	m := s.newMarker("imported")
	defer close(m.stored)
	reply := s.must("POST /data/import " + pooltest.ImportFile(
		s.fill(`{"row":"header","format":"parley-data","version":1,"domain":"{domain}","level":"content"}`),
		s.fill(`{"row":"message","room":"{room}","message_id":50,"author":"sip:{user}@{domain}",`+
			`"posted_at":"`+timestamp(postedAt)+`","text":"old news: `+m.word+`"}`),
	))

	imported := s.recordsSince(s.start, "kind=message_imported")
	if len(imported) != 1 {
		s.t.Fatalf("the import has added %d messages: %v", len(imported), reply)
	}
	m.id = imported[0].MessageID
}

// checkRecordedRoutesAreListed compares recordedRoutes with the routes that take a purpose, as recorded ones do.
func (s *scenario) checkRecordedRoutesAreListed() {
	for route, parameters := range s.offeredAdminRoutes() {
		if !slices.Contains(parameters, "purpose") {
			continue
		}
		i := slices.IndexFunc(recordedRoutes, func(r recordedRoute) bool { return r.route == route })
		if i < 0 {
			s.t.Errorf("%s is recorded; give it a row in recordedroutes_test.go", route)
			continue
		}
		tried := s.parseQuery(strings.Join(strings.Fields(recordedRoutes[i].variants), "&"))
		for _, name := range parameters {
			if name != "purpose" && name != "download" && !tried.Has(name) {
				s.t.Errorf("%s has the parameter %s; give it a variant in recordedroutes_test.go", route, name)
			}
		}
	}
}

func (s *scenario) parseQuery(text string) url.Values {
	query, err := url.ParseQuery(s.fill(text))
	if err != nil {
		s.t.Fatal(err)
	}
	return query
}

// A probe is a request with the markers in its answer.
type probe struct {
	request, purpose string
	messages         bool // its route can show messages
	oneRoom          bool // it is limited to the room of the scenario
	got              []*marker
}

// sendProbe sends a request, whose purpose tells it from all others.
func (s *scenario) sendProbe(r recordedRoute, variant, purpose string) probe {
	method, path, _ := pooltest.SplitRequest(r.route)
	query := s.parseQuery(r.base)
	maps.Copy(query, s.parseQuery(variant))
	p := probe{
		request: r.route + "?" + query.Encode(), purpose: purpose, messages: r.messages,
		oneRoom: placeholder.MatchString(path) || query.Get("room") == s.name || query.Has("scope"),
	}
	query.Set("purpose", purpose)
	path += "?" + query.Encode()
	if query.Has("follow") {
		p.got = s.markersIn(s.followUpTo(path, s.planted[anArchivedMessage]))
		return p
	}
	reply := s.try(method + " " + path + " " + r.body)
	if reply.Status != http.StatusOK {
		s.t.Errorf("%s: %v", p.request, reply)
	}
	p.got = s.markersIn(s.unpack(reply.Text))
	return p
}

// followUpTo returns the beginning of an endless answer, at least up to a marker.
func (s *scenario) followUpTo(path string, last *marker) string {
	stream := s.watched(s.officer).Listen(path)
	defer stream.Close()
	if !stream.Await(last.word) {
		s.t.Fatalf("%s ended before %s: %.300s", path, last.word, stream.Text())
	}
	return stream.Text()
}

// purposesOfReaders returns the purposes under which "Who saw this?" names an administrator for a marker.
func (s *scenario) purposesOfReaders(m *marker) map[string]bool {
	subject, version := fmt.Sprint("id=", m.id), 1
	if m.file != "" {
		subject = "file=" + m.file
	}
	if strings.Contains(m.word, aCorrection) {
		version = 2
	}
	type reader struct {
		Purpose  string
		Versions []int
	}
	purposes := map[string]bool{}
	for _, r := range pooltest.Decode[[]reader](s.t, s.must("GET /rooms/"+m.room+"/readers?"+subject)) {
		if len(r.Versions) == 0 || slices.Contains(r.Versions, version) {
			purposes[r.Purpose] = true
		}
	}
	return purposes
}
