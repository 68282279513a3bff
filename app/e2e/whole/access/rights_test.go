package access

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
)

// Every endpoint meets every change of access. Whoever has the right gets the markers, nobody else does, and the audit
// log has each of them as read.
func TestEveryEndpoint(t *testing.T) {
	t.Parallel()
	f := newFixture(t, 3, nil)
	var subtests sync.WaitGroup
	slots := make(chan struct{}, 8) // with all subtests at once, the pool is overloaded on a busy machine
	start := func(name string, subtest func(*testing.T)) {
		slots <- struct{}{}
		subtests.Go(func() {
			defer func() { <-slots }()
			t.Run(name, subtest)
		})
	}
	start("no content", f.testNoContent)
	start("messages hidden", f.testHiddenMessages)
	start("across a barrier", f.testAcrossABarrier)
	start("random barriers", f.testRandomBarriers)
	for row, c := range slices.Concat(accessChanges(), barrierChanges()) {
		if c.short || !testing.Short() {
			start(c.name, func(t *testing.T) { f.testChange(t, row, &c) })
		}
	}
	subtests.Wait()
}

// testChange tries all endpoints before a change, while it lasts, and after it was undone.
func (f *fixture) testChange(t *testing.T, row int, c *change) {
	s := f.newScenario(t, fmt.Sprint("row", row), cmp.Or(c.room, closedRoom))
	s.must(c.prepare...)
	s.joinThread()
	nodes := s.pool.Nodes
	old := s.connect("old", nodes[row%len(nodes)])
	s.set("token", old.auditorToken)
	withheld := map[push]bool{}
	s.checkRound("before", withheld, expectation{old, granted, granted, granted})

	for _, step := range []struct {
		name     string
		requests []string
		password string
		allowed  func(*outcome) allowed
	}{
		{"during", c.do, cmp.Or(c.password, pooltest.Password), func(o *outcome) allowed { return o.during }},
		{"after", c.undo, pooltest.Password, func(o *outcome) allowed { return o.after }},
	} {
		s.must(step.requests...)
		if slices.Contains(step.requests, createUser) { // a new owner of the address has no threads
			s.joinThread()
		}
		rights := func(o *outcome) (ofNew, ofOld right) {
			if o == nil {
				return uncertain, uncertain
			}
			return grantedIf(step.allowed(o).newClients), grantedIf(step.allowed(o).oldClients)
		}
		newUser, oldUser := rights(c.user)
		newBots, oldBots := rights(cmp.Or(c.bots, c.user))
		newAuditor, oldAuditor := rights(c.auditor)
		fresh := s.connectAs("new", s.name, step.password, nodes[(row+1)%len(nodes)])
		s.checkRound(step.name, withheld,
			expectation{fresh, newUser, newBots, newAuditor}, expectation{old, oldUser, oldBots, oldAuditor})
		fresh.disconnect()
	}
	s.checkListOfReads()
}

// A right says whether a client must get the markers.
type right int

const (
	denied right = iota
	granted
	uncertain // stored markers may be sent or not, but only with a record
)

func grantedIf(condition bool) right {
	if condition {
		return granted
	}
	return denied
}

// An expectation is a user's clients with the rights that they have now.
type expectation struct {
	*clients
	asUser, asBot, asAuditor right
}

func (e expectation) rightAt(route string) right {
	if _, isAdmin := adminPath(route); isAdmin {
		return e.asAuditor
	}
	if strings.Contains(route, pooltest.BotAPI) {
		return e.asBot
	}
	return e.asUser
}

// A push is a new message on its way to one listener.
type push struct {
	to      *clients
	route   string
	message *marker
}

// checkRound lets all clients listen while a message is posted, and then ask at each endpoint. withheld collects the
// pushes that must not arrive, in this round or a later one.
func (s *scenario) checkRound(step string, withheld map[push]bool, expectations ...expectation) {
	inboxes := map[*clients]map[string]*pooltest.Inbox{} // by route
	for _, e := range expectations {
		inboxes[e.clients] = e.listenEverywhere()
	}
	var news *marker
	if room := s.roomState(); !room.removed && !room.Disabled && !room.Frozen {
		news = s.post(step)
	}
	for _, e := range expectations {
		for route, inbox := range inboxes[e.clients] {
			switch {
			case news == nil:
			case e.rightAt(route) != granted:
				withheld[push{e.clients, route, news}] = true
			case !s.t.Failed() && !inbox.Await(news.word):
				e.failAt(step, route, "the new message has not come")
			}
		}
		e.checkEndpoints(step, e.asUser, clientEndpoints())
		e.checkEndpoints(step, e.asBot, botEndpoints())
		e.checkEndpoints(step, e.asAuditor, adminEndpoints())
		s.checkImpostor(step)
		e.checkPushes(step, withheld)
		e.checkMissed(step, e.asUser, withheld)
	}
}

// listenEverywhere starts all listeners, and returns their inboxes by route.
func (c *clients) listenEverywhere() map[string]*pooltest.Inbox {
	inboxes := map[string]*pooltest.Inbox{}
	for _, l := range listeners() {
		inbox := l.listen(c)
		inboxes[l.route] = inbox
		c.routes[inbox] = l.route
	}
	return inboxes
}

func (c *clients) failAt(step, route, format string, args ...any) {
	c.t.Helper()
	c.t.Errorf("%s, %s client, %s: %s", step, c.label, route, fmt.Sprintf(format, args...))
}

// checkEndpoints asks at endpoints, and compares each answer with the right. Whatever an answer has must be among the
// events that the audit log has got between the request and that answer.
func (c *clients) checkEndpoints(step string, right right, endpoints []endpoint) {
	if right == denied {
		for _, e := range endpoints {
			if sent := c.markersIn(e.ask(c)); len(sent) > 0 {
				c.failAt(step, e.route, "%s was sent without the right", sent[0].word)
			}
		}
		return
	}

	sent := make([][]*marker, len(endpoints))
	heads := []uint64{c.pool.Head()} // the end of the audit log before each request, and after the last
	for i, e := range endpoints {
		answer := e.ask(c)
		heads = append(heads, c.pool.Head())
		sent[i] = c.markersIn(answer)
		hasContent := slices.Contains(sent[i], c.planted[e.gives]) || e.gives == anyMessage && len(sent[i]) > 0
		if right == granted && !hasContent {
			c.failAt(step, e.route, "the %s is missing in %.400q", e.gives, answer)
		}
	}

	records := c.recordsOf(c.principal(), heads[0]+1)
	for i, e := range endpoints {
		meanwhile := slices.DeleteFunc(slices.Clone(records), func(r record) bool {
			return r.Offset <= heads[i] || r.Offset > heads[i+1]
		})
		for _, m := range sent[i] {
			c.checkRecorded(step, e.route, m, meanwhile)
		}
	}
}

// checkRecorded looks for the record that says that a marker was read at a route.
func (c *clients) checkRecorded(step, route string, m *marker, records []record) {
	path, isAdmin := adminPath(c.fill(route))
	i := slices.IndexFunc(records, func(r record) bool {
		if isAdmin {
			return r.recordsAdminRead(path, m)
		}
		return r.recordsUserRead(m)
	})
	if i < 0 {
		c.failAt(step, route, "%s was sent, and the audit log does not say so", m.word)
	} else if m.room == c.room {
		c.readings[records[i].Offset] = true
	}
}

func (s *scenario) checkImpostor(step string) {
	impostor := s.proxy.Impostor
	got := impostor.Type(s.roomAddress(), "last 20") + impostor.Pushed.Take() + impostor.Missed.Take()
	if len(s.markersIn(got)) > 0 {
		s.t.Errorf("%s: a client without the password, on the proxy's connection, got %q", step, got)
	}
}

// checkPushes compares what the listeners have got since the last call with the rights and the audit log.
func (c *clients) checkPushes(step string, withheld map[push]bool) {
	pushed := map[subscription][]*marker{}
	for _, s := range c.subscriptions {
		pushed[s] = c.markersIn(s.inbox.Take())
	}
	records := c.recordsOf(c.principal(), c.start)
	for s, markers := range pushed {
		route := c.routes[s.inbox]
		for _, m := range markers {
			if withheld[push{c, route, m}] {
				c.failAt(step, route, "%s was sent without the right", m.word)
			}
			if !explainsPush(records, s, m) {
				c.failAt(step, route, "%s was sent, and the audit log does not say so", m.word)
			}
		}
	}
}

// checkMissed checks the messages with which the softphone has caught up. They are recorded reads, so it may get a
// withheld message once it has the right.
func (c *clients) checkMissed(step string, right right, withheld map[push]bool) {
	missed, route := c.markersIn(c.softphone.Missed.Take()), c.routes[c.softphone.Pushed]
	records := c.recordsOf(c.principal(), c.start)
	for _, m := range missed {
		if right == denied && withheld[push{c, route, m}] {
			c.failAt(step, route, "%s was sent without the right", m.word)
		}
		recordsRead := func(r record) bool {
			return strings.HasPrefix(r.Endpoint, c.softphoneID) && r.recordsUserRead(m)
		}
		if !slices.ContainsFunc(records, recordsRead) {
			c.failAt(step, route, "%s was sent, and the audit log does not say so", m.word)
		}
	}
}

// checkListOfReads checks that `parley log dump --reads` of the room has all records that were found.
func (s *scenario) checkListOfReads() {
	list := s.must("GET /log/events?reads=true&room=" + s.roomURI()).Text
	for offset := range s.readings {
		if !strings.Contains(list, fmt.Sprintf(`{"offset":%d,`, offset)) {
			s.t.Errorf("the reads of the room lack event %d", offset)
		}
	}
}
