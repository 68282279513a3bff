// Package compliance delivers the event log to archives outside the pool, each event exactly once.
//
// A Feed delivers the log, or the events of the rooms that its filter selects, to one archive. At any time one node
// owns the feed. A node claims the feed with an event that carries a number, the epoch. The pool then refuses anything
// that the owners of earlier epochs send. The owner records the next range of events with an event (the Cut), passes
// the range to an Adapter, and records the delivery with another event (the Receipt). What the adapter writes depends
// only on the feed's configuration and the log. So a cut that is delivered again after a crash, on any node, produces
// the same bytes under the same name:
//
//	feed_claimed(feed, epoch)                  who may cut
//	   └─► feed_cut(feed, epoch, first, last)  which events to deliver next
//	          └─► Adapter.Deliver              temporary file, sync, link, sync of the directory
//	                 └─► feed_receipt(feed, epoch, first, last, name, bytes, sha256)
//
// A crash after feed_cut and before feed_receipt leaves the cut open. The next owner delivers that cut again. It finds
// no file, or a file that equals what it would write. If the file differs, the owner raises an alarm and does not
// change the file. A former owner may still write the same file, which does no harm; its receipt is refused.
//
// A slow or broken archive delays only its own feed, because each feed reads the log on a goroutine of its own.
package compliance

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"iter"
	"strings"

	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
)

// Adapter writes events to a target.
type Adapter interface {
	// Name is the type of the adapter for people, for example "lyncxml".
	Name() string
	// Deliver writes a run durably and reports what it wrote. The run is gapless but for what the feed's filter left out.
	// It must
	//
	//   - read the run to its end, and return the error that the run yields, if any, without having made the output visible;
	//   - produce output that depends on nothing but the adapter's configuration, the cut's Feed, First and Last, and the run;
	//   - find its own earlier output of the same cut and acknowledge it instead of writing it twice;
	//   - return soon after ctx ends.
	//
	// The run may be ranged over again: each time it starts from First. Deliver is never called twice at a time.
	Deliver(ctx context.Context, cut Cut, run iter.Seq2[event.Envelope, error]) (Receipt, error)
}

// Tidier is an Adapter that may leave temporary data when its process dies. The next delivery may be on another node
// and would not delete that data, so a feed calls Tidy.
type Tidier interface {
	// Tidy deletes what earlier processes of some nodes left for a feed: of this node, and of those that the pool has
	// lost. It is called at the start and when this node becomes the owner of the feed, before anything is delivered.
	// A new owner also calls it for all other nodes, because a former owner may hang in a delivery.
	Tidy(feed string, nodes []event.NodeID) error
}

// tidy calls the Tidy of an adapter, if it has one.
func tidy(a Adapter, feed string, nodes []event.NodeID) error {
	if t, ok := a.(Tidier); ok {
		return t.Tidy(feed, nodes)
	}
	return nil
}

// Receipt says what an adapter delivered. The zero Receipt says that the range had nothing for the target.
type Receipt struct {
	Name   string // of the file, without a directory
	Bytes  uint64
	SHA256 [sha256.Size]byte // zero: it is not recorded
	// Listed is the size of the files that Name lists, if it is a list.
	Listed uint64
	// Exceptions says what the target did not take as it is; nil: nothing.
	Exceptions *Exceptions
	// Lock says where the delivery is, if the target is a locked bucket.
	Lock event.FeedLock
}

// MaxRefused is the maximum number of refused files in a receipt.
const MaxRefused = chat.MaxRefused

// Exceptions is what a mail server did not take as it is.
type Exceptions struct {
	Limit   uint64              // bytes of its largest message, if longer ones were split
	Refused []event.RefusedFile // what it will never take
}

// Empty reports whether nothing was written.
func (r Receipt) Empty() bool { return r.Name == "" }

// Cut is a range of the log to be delivered, with the state of the pool at each of its events.
type Cut struct {
	Feed        string
	First, Last event.Offset
	// Timeline is that of the pool during the delivery: 0 until its first restore, recovery or rollback, and in
	// exports. Timelines use the same offsets, so whatever is named by First and Last must also be named by Timeline.
	Timeline uint64
	dir      *cursor
	filter   *Filter
	form     form
	limit    uint64
	whole    bool
	previous string
	salted   bool
	listSalt *Salt // see WithSaltInList

	exportedUpTo event.Offset   // in a case: the last event of its checkpoint
	traced       bool           // it was delivered, and is read for its proof
	current      *feedOwnership // see CurrentSettings; no func, so that cuts stay comparable
}

// CurrentSettings returns the settings that the feed has at this moment, for an adapter that waits during a delivery.
// They must not affect the bytes of its output. They are nil unless a feed that is configured in the log delivers the
// cut. An error says that the feed was paused or has another owner, so the adapter should return it instead of waiting.
func (c Cut) CurrentSettings() (*event.FeedInfo, error) {
	if c.current == nil {
		return nil, nil
	}
	return c.current.settings()
}

// PreviousName returns the name in the feed's receipt for the cut before this one. It is empty for the first cut, and
// in replays and exports.
func (c Cut) PreviousName() string { return c.previous }

// Whole reports whether the cut is a part of a case. The output of a case also has the events that happened outside of
// rooms, such as changes by administrators, if the format can represent them.
func (c Cut) Whole() bool { return c.whole }

// Limit returns the size in bytes above which mail was split when the cut was delivered, for a replay; 0: none was.
func (c Cut) Limit() uint64 { return c.limit }

// form is a version of the bytes that adapters write for a cut. A version of parley that changes them adds a form.
// Delivered files stay as they are. Since 0.3 the log has the form of a cut; a replay finds an earlier one by the receipt.
type form int

const (
	form06 form = iota - 2 // this and form03 are only for cuts that the log says so of; see In
	form03
	form02
	formBackslash
	formMixed
	formFirst
)

// In returns the cut for the format that its files must have: the CutFormat of its feed.
func (c Cut) In(format string) Cut {
	switch format {
	case event.Format03:
		c.form = form03
	case event.Format06:
		c.form = form06
	}
	return c
}

// FilesApart reports whether each shared file must be a mail of its own, so that a mail filter that refuses the file
// refuses nothing else.
func (c Cut) FilesApart() bool { return c.form == form06 }

// Full reports whether the output has the form of 0.3, with all that a room saw: RTF forms that differ from the text, names of files,
// links, topics, and replacements. In that form a guarded cell can be turned back, and any line end in a text ends a line of a mail.
func (c Cut) Full() bool { return c.form <= form03 }

// forms has the forms that a cut without a format can have, the newest first.
var forms = []form{form02, formBackslash, formMixed, formFirst}

// Early reports whether the output must have the first form. In that form only the adapters that write all kinds of
// events include imported messages. If the filter of a feed leaves out that a user joined, actiance still counts that
// the user left, so a later message can be by somebody who never entered.
func (c Cut) Early() bool { return c.form == formFirst }

// Mixed reports whether the output must have an older form, in which imported messages are in the conversation of their
// room, with the time of the import, and csv protects fewer cells against formulas. In the newest form imported
// messages have conversations of their own; see package render.
func (c Cut) Mixed() bool { return c.form >= formMixed }

// Backslash reports whether names of recipients can have a backslash in an encoded word, which RFC 2047 section 5.3 forbids.
func (c Cut) Backslash() bool { return c.form >= formBackslash }

// Older returns the cut in the next older form of the output; ok is false if it can have none.
func (c Cut) Older() (older Cut, ok bool) {
	if c.Full() || c.form == formFirst {
		return c, false
	}
	c.form++
	return c, true
}

// cursor is the position of a run: the state before the event that it yielded last.
type cursor struct {
	state *chat.State
	ended bool    // the run was read to its end
	log   without // zero if no text counts as erased

	shared *chat.State // takes the place of an equal state at its offset, to save memory; may be nil

	salt Salt // of all events that the run has yielded

	source       Source
	audiences    recipients.Audiences
	accounts     []event.Principal // see Cut.ChangedAccounts
	rights       *chat.State       // see frozenRights
	filesSettled bool
	missing      []event.Envelope // the uploads of the files that are AttachmentMissing

	// shown has the sessions that the events of a selection have opened and not ended. They can differ from those in
	// the state even in a selected room, because a wrong clock can date a join or a part outside the selected period.
	// Each run starts from a clone of shownAtStart. Both are nil except in a selection.
	shownAtStart, shown *logreplay.Sessions
}

// sessions returns the sessions that the reader of the output can know of.
func (c *cursor) sessions() logreplay.SessionSet {
	if c.shown != nil {
		return c.shown
	}
	return c.state
}

// FileName returns the name of the cut's output: the feed and both offsets with 20 digits, so that names sort like the
// log, and the timeline unless it is the first. ext has no dot.
func (c Cut) FileName(ext string) string {
	return fmt.Sprintf("%s-%020d-%020d%s.%s", c.Feed, c.First, c.Last, event.TimelineTag(c.Timeline), ext)
}

// PartName returns the name of one of several files of the cut, such as that of a room.
func (c Cut) PartName(part, ext string) string {
	return fmt.Sprintf("%s-%020d-%020d%s-%s.%s", c.Feed, c.First, c.Last, event.TimelineTag(c.Timeline), part, ext)
}

// State returns the state before the event that the run yielded last: who was in which room, and names. It is
// read-only, and valid until the run continues. Its positions of SIP devices are not kept up to date.
func (c Cut) State() *chat.State { return c.dir.state }

// Person is a principal with the data of the directory at an event.
type Person struct {
	Principal   event.Principal
	DisplayName string // the address if the account has none
	Email       string
	Known       bool // has an account
	GivenName   string
	Surname     string
	Company     string
	Internal    bool // the address is in the pool's domain, or it is a node or an administrator
}

// Person finds a principal in the state before the present event.
func (c Cut) Person(p event.Principal) Person {
	out := c.Stranger(p)
	if u, ok := c.dir.state.User(p); ok {
		out.Known, out.Email = true, u.Info.Email
		out.GivenName, out.Surname, out.Company = u.Info.GivenName, u.Info.Surname, u.Info.Company
		if u.Info.DisplayName != "" {
			out.DisplayName = u.Info.DisplayName
		}
	}
	return out
}

// Stranger is Person for somebody else than the account with the address: see event.MessageImported.Former.
func (c Cut) Stranger(p event.Principal) Person {
	_, isUser := strings.CutPrefix(string(p), "sip:")
	return Person{Principal: p, DisplayName: p.Address(), Internal: !isUser || strings.HasSuffix(string(p), "@"+c.dir.state.Domain())}
}

// Place is a room with its data at an event.
type Place struct {
	ID     event.RoomID
	URI    string // ma-chan://DOMAIN/GUID
	Name   string // the URI if the room no longer exists
	Logged bool   // chat history is on in its category

	Description string
	Category    string // its name
	Type        event.RoomType
	Privacy     event.Privacy

	revision event.Offset // of the event with Description; 0: it is the present one
}

// Place finds a room in the state before the present event.
func (c Cut) Place(id event.RoomID) Place {
	r, _ := c.dir.state.Room(id)
	if c.dir.log.erases(r.Revision) { // the state may be from a node that had not erased it yet
		r.Info.Description = ""
	}
	place := c.PlaceWith(id, &r.Info)
	place.revision = r.Revision
	return place
}

// PlaceWith is Place for a room with other data, such as one that the present event creates.
func (c Cut) PlaceWith(id event.RoomID, info *event.RoomInfo) Place {
	if id == "" {
		id, info = event.ProfilesID, &event.RoomInfo{Name: event.ProfilesName}
	}
	uri := chat.RoomURI(c.dir.state.Domain(), id)
	out := Place{ID: id, URI: uri, Name: cmp.Or(info.Name, uri), Description: info.Description, Type: info.Type, Privacy: info.Privacy}
	if cat, ok := c.dir.state.Category(info.Category); ok {
		out.Logged, out.Category = cat.Info.ChatHistory, cat.Info.Name
	}
	return out
}

// Parts returns the sessions that an event ends without saying so, one Parted for each, by room, user and endpoint.
// NodeLost ends the sessions of a node up to an incarnation, NodeStarted those of all earlier ones. The results have
// the offset, time and chain value of the event. Call Parts while e is the present event of the run.
func (c Cut) Parts(e event.Envelope) []event.Envelope { return c.filter.parts(c.dir, &e) }

// Covers reports whether events of a room are for this feed.
func (c Cut) Covers(room event.RoomID) bool {
	return c.filter.covers(c.dir.state, room) && !c.filter.withholdsRoom(room)
}

// Present yields the sessions in a room before the present event, as far as the output may tell of them.
func (c Cut) Present(room event.RoomID) iter.Seq[chat.Session] {
	if c.filter.withholdsRoom(room) {
		return func(func(chat.Session) bool) {}
	}
	return c.dir.sessions().SessionsIn(room)
}

// Source reads the committed log. *log.Log is one.
type Source interface {
	// Read returns up to max events from an offset on, fewer at the end of an entry, none at the end of the log.
	Read(from event.Offset, max int) ([]event.Envelope, error)
	// WaitFor returns once the event at an offset is committed here.
	WaitFor(ctx context.Context, at event.Offset) error
}

// readEvents is the number of events in one read.
const readEvents = 512

// NewCut returns a cut and its run, without what the filter leaves out (nil: nothing). base is the state just before
// first; the run changes only clones of it. Feeds, replays and tests of adapters use it.
func NewCut(feed string, first, last event.Offset, base *chat.State, src Source, filter *Filter) (Cut, iter.Seq2[event.Envelope, error], error) {
	if first == 0 || last < first || base.Offset() != first-1 {
		return Cut{}, nil, fmt.Errorf("internal error: a delivery of feed %s from event %d to event %d cannot follow event %d", feed, first, last, base.Offset())
	}
	cut := Cut{Feed: feed, First: first, Last: last, dir: &cursor{state: base, source: src}, filter: filter}
	cut.dir.log, _ = src.(without)
	events := logreplay.Events(context.Background(), src, first, last)
	return cut, cut.run(base, events, logreplay.ApplyWithoutReceipts), nil
}

// run returns what the filter of the cut wants of some events. It applies each of the events to a clone of base.
func (c Cut) run(
	base *chat.State, events iter.Seq2[event.Envelope, error], apply func(*chat.State, *event.Envelope) error,
) iter.Seq2[event.Envelope, error] {
	return func(yield func(event.Envelope, error) bool) {
		s := base.Clone()
		*c.dir = cursor{state: s, log: c.dir.log, source: c.dir.source, shownAtStart: c.dir.shownAtStart,
			shared: c.dir.shared}
		if c.filter.alone() {
			c.dir.shown = c.dir.shownAtStart.Clone()
		}
		var e event.Envelope // it escapes to the heap, so all events share it
		var err error
		for e, err = range events {
			if err != nil {
				yield(event.Envelope{}, err)
				return
			}
			selected := c.filter.wants(c.dir, &e) && !c.filter.withholdsEvent(s, &e) && !c.filter.omits(&e)
			sealed := selected && c.filter.seals(&e)
			if sealed && c.filter.sealed != nil {
				if err := c.filter.sealed(&e); err != nil {
					yield(event.Envelope{}, err)
					return
				}
			}
			if selected && !sealed {
				c.dir.salt.Add(ShownSalt(&e))
			}
			if selected && !sealed && !yield(c.filter.shown(e), nil) {
				return
			}
			if selected && c.dir.shown != nil {
				c.dir.shown.Follow(&e, nil)
			}
			c.dir.follow(&e)
			if err := apply(s, &e); err != nil {
				yield(event.Envelope{}, err)
				return
			}
			if shared := c.dir.shared; shared != nil && shared.Offset() == e.Offset {
				s = shared.Clone()
				c.dir.state = s
			}
		}
		c.dir.ended = true
	}
}

// StateAt applies the log from its first event to an offset. It takes about a second for a million events.
func StateAt(ctx context.Context, src Source, at event.Offset) (*chat.State, error) {
	s := chat.NewStateToRead()
	if err := FoldTo(ctx, src, s, at); err != nil {
		return nil, err
	}
	return s, nil
}

// FoldTo applies the log to a state up to an offset that the state has not passed.
func FoldTo(ctx context.Context, src Source, s *chat.State, at event.Offset) error {
	return logreplay.Advance(ctx, src, s, at, nil)
}
