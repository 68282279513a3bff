// Package view has the objects that browsers and bots get as JSON, such as rooms and messages, and makes them from the
// room state and the indexes. Responses and streams share them. It reads no stored texts: those come from the gate.
package view

import (
	"log/slog"
	"time"

	"parley/internal/front/people"
	"parley/internal/text/spans"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
)

// Reader looks up what a client is shown beside the room state: reactions, threads and mentions. These have no
// texts, so there is no read to record.
type Reader struct {
	// Pool has the room state. It may also be a history.Timelines, a threads.Source and a MentionFinder.
	Pool interface{ State() *chat.State }
	// Mentions visits the messages that mention a user, unless Pool is a MentionFinder; nil: none are known.
	Mentions func(user event.Principal, visit func(event.RoomID, uint64) bool) error
	// Spans is mentions.Mentions.Spans, or nil.
	Spans  func(text string, by event.Principal, at event.Offset) ([]spans.Span, bool)
	Logger *slog.Logger
	Now    func() time.Time // the clock of presence: time.Now, but for tests

	Reviews reviews.Source // may be nil

	Headers HeaderCache
	Names   *people.NameWords
}
