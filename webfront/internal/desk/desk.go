// Package desk answers the questions of a compliance officer: who wrote some words, what stood around them, who saw them, what a room was
// like, and what somebody did. It reads indexes and the log, and records nothing: the admin API does that before it sends an answer.
package desk

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"parley/internal/admin/dump"
	"parley/internal/front/filesearch"
	"parley/internal/past/logreplay"
	"parley/internal/text/spans"
	"parley/internal/views/auditindex"
	"parley/internal/views/erasure/traces"
	"parley/internal/views/mentionnames"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/search"
)

// Desk answers one request. No answer has an event that is later than State.
type Desk struct {
	State    *chat.State
	Log      dump.Source
	History  func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	Timeline func(ctx context.Context) (history.Timeline, error)
	Traces   *traces.Finder    // nil: only the history counts in a search
	Index    *auditindex.Index // nil: the whole log is read
	Search   *search.Search    // nil: the same
	Files    filesearch.Files  // nil: no search looks into files

	Threads func() *threads.Index // nil: messages do not name their threads

	Names *mentionnames.Cache // nil: a search does not find mentions by name
	// Spans parses a message with the accounts of its time, if it can. nil: the accounts of State count.
	Spans func(text string, by event.Principal, at event.Offset) (all []spans.Span, ok bool)
}

// each visits the events first..last of the state that may answer one of some questions, and perhaps others.
// They may lack their Chain and Index.
func (d *Desk) each(ctx context.Context, first, last event.Offset, visit func(*event.Envelope) error, questions ...auditindex.All) error {
	return d.Index.Find(first, min(last, d.State.Offset()), questions...).Skim(ctx, d.Log, visit)
}

// placed returns the time by which the event at an offset is ordered, if it has a time.
func (d *Desk) placed(o event.Offset, at event.Time) event.Time {
	return event.NotAfterCorrections(o, at, event.CorrectionsOf(d.Log))
}

// messageOf returns the message of an event, with the place that it has in the history.
func (d *Desk) messageOf(e *event.Envelope) history.Message {
	m := history.Of(e)
	if placed := d.placed(e.Offset, m.At); placed < m.At {
		m.Redated = placed
	}
	return m
}

// hitTime returns the time by which the search index orders a message.
func (d *Desk) hitTime(m *history.Message) event.Time {
	if m.Importer != "" {
		return m.At
	}
	return d.placed(m.Offset, m.At)
}

func (d *Desk) event(o event.Offset) (*event.Envelope, error) {
	run, err := d.Log.Read(o, 1)
	if err != nil {
		return nil, err
	}
	if len(run) == 0 {
		return nil, fmt.Errorf("this node does not have event %d yet", o)
	}
	return &run[0], nil
}

// timeOf returns the time of an event, without reading the event if the log can do that.
func (d *Desk) timeOf(o event.Offset) (event.Time, error) {
	if log, ok := d.Log.(interface {
		TimeOf(event.Offset) (event.Time, error)
	}); ok {
		return log.TimeOf(o)
	}
	e, err := d.event(o)
	if err != nil {
		return 0, err
	}
	return e.At, nil
}

// reasonOf returns the reason that came with the command of an event, if any.
func (d *Desk) reasonOf(e *event.Envelope) (string, error) {
	e, err := d.event(e.Offset) // with its Index
	if err != nil {
		return "", err
	}
	for from := e.Offset + 1; from <= d.State.Offset(); {
		run, err := d.Log.Read(from, 8)
		if err != nil || len(run) == 0 {
			return "", err
		}
		for _, next := range run {
			if !logreplay.SameCommand(&next, e) {
				return "", nil
			}
			if v, ok := next.Event.(*event.ReasonGiven); ok {
				return v.Reason, nil
			}
		}
		from += event.Offset(len(run))
	}
	return "", nil
}

// Actor is who wrote, read or did something.
type Actor struct {
	By   event.Principal `json:"by" doc:"the address that means this person now, admin:NAME or node:NAME"`
	Name string          `json:"name" doc:"for people"`
}

func (d *Desk) actor(by event.Principal, at event.Time) Actor {
	if kind, name, _ := strings.Cut(string(by), ":"); kind == "admin" || kind == "node" {
		return Actor{by, name}
	}
	now, name := d.State.Author(by, at)
	return Actor{now, cmp.Or(name, by.Address())}
}

func isNode(p event.Principal) bool { return strings.HasPrefix(string(p), "node:") }

// period returns the events of a period of the state, both ends included; 0 is an open end.
func (d *Desk) period(p event.Period) (first, last event.Offset, err error) {
	last = d.State.Offset()
	if p.Since != 0 {
		first, err = d.Log.At(p.Since - 1)
	}
	if p.Until != 0 && err == nil {
		last, err = d.Log.At(p.Until)
	}
	return first + 1, min(last, d.State.Offset()), err
}
