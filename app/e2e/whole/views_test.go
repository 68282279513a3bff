package whole

// This file reads everything that the web client can show to a person.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"net/url"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// A shownMessage is a message as the web client and bots get it.
type shownMessage struct {
	ID, Version, Thread uint64
	Replaces            uint64
	At, Text            string
	By                  struct{ Address string }
	Importer            *struct{ Address string }
	Alert, Pinned       bool
	Hidden, Withdrawn   bool
	Erased              bool
	InThread            bool `json:"in_thread"` // the room does not show this reply
	ByAdmin             bool `json:"by_admin"`
	Files               []struct{ Name string }
	Spans               []struct{ Type, Address string }
	Replies             *struct{ Count int }
	Reactions           *struct {
		List []struct {
			Emoji  string
			Count  int
			People []struct{ Address string }
		}
	}
}

func (m *shownMessage) firstID() uint64 { return cmp.Or(m.Replaces, m.ID) }

// isShown reports whether the web client shows a text in the place of a message.
func (m *shownMessage) isShown() bool { return !m.Hidden && !m.Withdrawn && !m.Erased }

func (m *shownMessage) mentions(p *person) bool {
	return slices.ContainsFunc(m.Spans, func(s struct{ Type, Address string }) bool {
		return s.Type == "mention" && s.Address == p.address()
	})
}

func (p *person) address() string { return addressOf(p.name) }
func (p *person) uri() string     { return "sip:" + p.address() }

func addressOf(name string) string {
	if strings.Contains(name, "@") {
		return name
	}
	return name + "@" + pooltest.Domain
}

type hit struct {
	Room    string
	Offset  uint64
	Message shownMessage
}

type hits struct {
	Hits   []hit
	Before uint64
	Seen   uint64 // of a topic feed
}

type listedThread struct {
	Room        string
	Root        uint64
	Replies     int
	First, Last *shownMessage
	Followed    followedThread
}

// A view is what a person finds in the web client.
type view struct {
	history  map[*room][]shownMessage // of the rooms that the person may read
	found    hits                     // by a search for commonWord
	mentions hits
	threads  []listedThread
}

// viewOf reads a person's view once for each check.
func (w *world) viewOf(p *person) *view {
	if w.views[p] == nil {
		w.views[p] = w.readView(p.browser)
	}
	return w.views[p]
}

func (w *world) readView(browser *pooltest.Client) *view {
	v := &view{history: map[*room][]shownMessage{}}
	for _, r := range w.rooms {
		if messages, ok := w.readHistory(browser, r.id); ok {
			v.history[r] = messages
		}
	}
	v.found = w.search(browser, "text="+commonWord)
	v.mentions = pooltest.Decode[hits](w.t, browser.Do("GET /mentions"))
	v.threads = pooltest.Decode[struct{ Threads []listedThread }](w.t, browser.Do("GET /threads")).Threads
	return v
}

// readHistory reads all pages of a room's history. It reports false if the pool refuses that.
func (w *world) readHistory(browser *pooltest.Client, room string) (all []shownMessage, ok bool) {
	const pageSize = 40
	for before := ""; ; before = fmt.Sprint("&before=", all[0].ID) {
		reply := browser.Do("GET /rooms/%s/history?limit=%d%s", room, pageSize, before)
		if !reply.OK() {
			return nil, false
		}
		page := pooltest.Decode[struct{ Messages []shownMessage }](w.t, reply).Messages
		if len(page) == 0 {
			return oncePerMessage(all), true
		}
		all = append(page, all...)
	}
}

// oncePerMessage drops the corrections from a history, which has their text in the place of the first version too. If
// the first version has expired, the newest correction takes its place, as in the web client.
func oncePerMessage(history []shownMessage) (messages []shownMessage) {
	for _, m := range history {
		i := slices.IndexFunc(messages, func(earlier shownMessage) bool { return earlier.firstID() == m.firstID() })
		if i < 0 {
			messages = append(messages, m)
		} else if messages[i].Replaces != 0 {
			messages[i] = m
		}
	}
	return messages
}

// search reads all pages of a search or a topic feed.
func (w *world) search(browser *pooltest.Client, query string) hits {
	all := pooltest.Decode[hits](w.t, browser.Do("GET /messages?%s", query))
	for all.Before != 0 {
		page := pooltest.Decode[hits](w.t, browser.Do("GET /messages?%s&before=%d", query, all.Before))
		all.Hits, all.Before = append(all.Hits, page.Hits...), page.Before
	}
	return all
}

func textQuery(text string) string { return "text=" + url.QueryEscape(text) }

func (w *world) wordsOfHits(found []hit) wordSet {
	var texts []string
	for _, h := range found {
		texts = append(texts, h.Message.Text)
	}
	return w.wordsIn(strings.Join(texts, " "))
}

// wordsOfHistory returns the words of the messages in a view's history that meet a condition.
func (w *world) wordsOfHistory(v *view, meets func(*shownMessage) bool) wordSet {
	var texts []string
	for _, messages := range v.history {
		for _, m := range messages {
			if meets(&m) {
				texts = append(texts, m.Text)
			}
		}
	}
	return w.wordsIn(strings.Join(texts, " "))
}

func anyMessage(*shownMessage) bool { return true }

// eventsOf decodes the events of some types in a stream of the web client.
func eventsOf[T any](stream *pooltest.Inbox, eventTypes ...string) iter.Seq[T] {
	return func(yield func(T) bool) {
		for line := range strings.Lines(stream.Text()) {
			data, isData := strings.CutPrefix(line, "data: ")
			eventType, _, _ := strings.Cut(strings.TrimPrefix(data, `{"type":"`), `"`)
			isWanted := isData && slices.Contains(eventTypes, eventType)
			var event T
			if isWanted && json.Unmarshal([]byte(data), &event) == nil && !yield(event) {
				return
			}
		}
	}
}

// lastEvent returns the newest of eventsOf.
func lastEvent[T any](stream *pooltest.Inbox, eventType string) (last T, found bool) {
	for event := range eventsOf[T](stream, eventType) {
		last, found = event, true
	}
	return last, found
}

// firstEvent opens another tab of a person's browser until it has got an event of a type.
func firstEvent[T any](w *world, p *person, query, eventType string) (event T, found bool) {
	tab := p.browser.Listen("/events?tab=look" + query)
	pooltest.Until(w.t, "the event "+eventType, func() bool {
		event, found = lastEvent[T](tab, eventType)
		return found || tab.Ended()
	})
	tab.Close()
	for sent := range w.wordsIn(tab.Text()) {
		w.noteShown(p, sent, "a new tab")
	}
	return event, found
}
