package whole

// This file connects the clients of a world, and notes all that they are sent.

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// progress says how far a step has got. It succeeds if it has done something, and has not been held up.
type progress struct{ hasDone, isHeldUp bool }

// perform runs a step, and then the oracles that look at each step.
func (w *world) perform(s step) (succeeded bool) {
	w.step, w.dice, w.wordCount, w.actor, w.progress = s, &dice{step: s.number}, 0, nil, progress{}
	w.intent, w.pool.ConfirmsLoss = intent{onlyChats: !s.operation.through.changesRights()}, w.confirmsLoss
	w.result.steps = append(w.result.steps, s)
	w.result.trace = append(w.result.trace, s.String()+"\n")
	w.reconnect()
	s.operation.run(w)
	succeeded = w.progress.hasDone && !w.progress.isHeldUp
	if succeeded {
		w.result.successes[s.operation]++
	}
	w.pool.Settle()
	w.followGuests()
	if s.operation.through.changesRights() {
		w.rightsChanged()
	}
	w.ask(afterEachStep)
	return succeeded
}

// tracef adds a line to the description of the present step.
func (w *world) tracef(format string, args ...any) {
	if steps := w.result.trace; len(steps) > 0 {
		line := strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")
		steps[len(steps)-1] += fmt.Sprintf("    %.400s\n", line)
	}
}

// donef is tracef for something that the operation is meant to do.
func (w *world) donef(format string, args ...any) {
	w.progress.hasDone = true
	w.tracef(format, args...)
}

// heldUpf is tracef for the reason why the step is no success.
func (w *world) heldUpf(format string, args ...any) {
	w.progress.isHeldUp = true
	w.tracef(format, args...)
}

// aside runs a part of an operation that does not decide its success, such as a request that is meant to be refused.
func (w *world) aside(part func()) {
	before := w.progress
	part()
	w.progress = before
}

// traceOutcome adds a request of an operation to the trace, and counts it.
func (w *world) traceOutcome(who any, request string, ok bool, answer any) {
	if ok {
		w.result.counts["requests done"]++
		w.donef("%v: %s", who, request)
	} else {
		w.result.counts["requests refused"]++
		w.heldUpf("%v: %.150s, refused: %v", who, request, answer)
	}
}

// rightsChanged forgets what may have changed with the rights.
func (w *world) rightsChanged() {
	clear(w.rights)
	for _, p := range w.people {
		p.unread = nil // a read marker begins where its user gets access
	}
}

// admin returns the client of the administrator.
func (w *world) admin() *pooltest.Client { return w.watched(w.pool.Admin(), nil) }

// officer returns the client of the compliance officer, who is also the reviewer.
func (w *world) officer() *pooltest.Client {
	return w.watched(w.pool.WithToken(pooltest.AdminAPI, w.officerToken), nil)
}

// watched lets the world see the answers to a client. p is nil for administrators.
func (w *world) watched(c *pooltest.Client, p *person) *pooltest.Client {
	c.Observe = func(request string, reply pooltest.Reply) {
		if reply.Failed() {
			w.report("health", "a request fails", "%.200s: %v", request, reply)
		}
		if p == nil {
			return
		}
		p.noteLearnt(reply.Text, fmt.Sprintf("%.100s", request))
		asked := w.wordsIn(request)
		for _, sent := range w.wordsIn(reply.Text).without(asked) {
			if sent.message != nil && !w.mayRead(p, sent.room) {
				w.report("secrecy", "an answer has a message of a room that the person may not read",
					"%s got %s by %.200s", p, sent, request)
			}
			if m := sent.message; m != nil && (m.versions[0].erased || m.versions[0].hidden) {
				w.report("erasure", "an answer has a text or a file of a removed message",
					"%s got %s by %.200s", p, sent, request)
			}
			w.noteShown(p, sent, fmt.Sprintf("%.100s", request))
		}
	}
	return c
}

func (w *world) noteShown(p *person, sent *word, how string) {
	if p.shown[sent] == "" {
		p.shown[sent] = how
	}
}

// listen adds a stream or a SIP connection to the clients of a person.
func (w *world) listen(p *person, name string, inbox *pooltest.Inbox) *listener {
	l := &listener{inbox: inbox, name: name, shown: wordSet{}}
	p.listeners = append(p.listeners, l)
	w.mayCatchUp(p)
	return l
}

// mayCatchUp notes which messages a person could rightly be sent now, even if they arrive after a change of rights.
func (w *world) mayCatchUp(p *person) {
	for _, m := range w.messages {
		for _, text := range m.versions {
			text.admitted[p] = text.admitted[p] || w.mayRead(p, m.room)
		}
	}
}

// collect notes what has arrived at all listeners.
func (w *world) collect() {
	const longestWord = 30 // a word may have arrived in part
	for _, p := range w.people {
		for _, l := range p.listeners {
			text := l.inbox.Text()
			for sent := range w.wordsIn(text[max(0, l.scanned-longestWord):]) {
				l.shown[sent] = true
				w.noteShown(p, sent, l.name)
			}
			p.noteLearnt(text[max(0, l.scanned-longestWord):], l.name)
			l.scanned = len(text)
		}
	}
}

// nodeOf spreads people over the running nodes.
func (w *world) nodeOf(p *person) *pooltest.Node {
	running := w.pool.Running()
	return running[slices.Index(w.people, p)%len(running)]
}

// reconnect gives everybody who may chat a browser with an open tab.
func (w *world) reconnect() {
	w.followGuests()
	for _, p := range w.present() {
		if p.disabled || p.browser != nil && !p.tab.Ended() {
			continue
		}
		if p.formerBrowser != nil {
			// For a while, the pool takes a browser without a stream for one that listens and will be back.
			p.formerBrowser.Observe = nil
			p.formerBrowser.Do("DELETE /session")
		}
		p.browser = w.watched(w.pool.Browser(w.nodeOf(p)), p)
		p.formerBrowser = p.browser
		if reply := p.browser.SignIn(p.name, pooltest.Password); !reply.OK() {
			w.t.Fatalf("%s cannot sign in: %v", p, reply)
		}
		p.tab = p.browser.Listen("/events?tab=main&topic_feeds=1")
		w.listen(p, "the web client's stream", p.tab)
		if !p.tab.Await(`"type":"state"`) {
			w.t.Fatalf("the web client of %s gets no state: %s", p, p.tab.Text())
		}
	}
}

// signedOut notes that the pool has ended the sign-ins of a person. The oracles go on reading their listeners.
func (w *world) signedOut(p *person) {
	p.browser = nil
	clear(p.devices)
}

// online returns the people who have a browser.
func (w *world) online() []*person {
	return slices.DeleteFunc(w.present(), func(p *person) bool { return p.browser == nil })
}

// as returns the sender of an operation's requests through a client of a person.
func (w *world) as(p *person, client *pooltest.Client) sender {
	w.actor = p
	return func(format string, args ...any) pooltest.Reply {
		request := fmt.Sprintf(format, args...)
		reply := client.Send(request)
		w.traceOutcome(p, request, reply.OK(), reply)
		return reply
	}
}

// web returns the sender of a person's browser.
func (w *world) web(p *person) sender { return w.as(p, p.browser) }

// send sends a request of an administrator's operation, without a preview.
func (w *world) send(client *pooltest.Client, format string, args ...any) pooltest.Reply {
	request := fmt.Sprintf(format, args...)
	reply := client.Send(request)
	w.traceOutcome("an administrator", request, reply.OK(), reply)
	return reply
}

// run runs a command of an operation, without a preview.
func (w *world) run(arguments ...string) pooltest.Result {
	result := w.pool.Run(arguments...)
	w.traceOutcome("an administrator", "parley "+strings.Join(arguments, " "), result.OK(), result)
	if result.Code != 0 && result.Code != 1 || strings.Contains(result.Stderr, "internal error") {
		w.report("health", "a command neither succeeds nor is refused", "%q: %v", arguments, result)
	}
	return result
}

func toJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}
