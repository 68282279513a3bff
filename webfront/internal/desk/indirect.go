package desk

// This file finds who could get at a room without reading it under their own name.

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/rules/effect"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// The indirect ways.
const (
	ThroughFeed    Way = "feed"
	ThroughAccount Way = "account"
)

// roomPast is what decides whether indirect access concerns a room.
type roomPast struct {
	id         event.RoomID
	created    event.Offset
	categories []event.CategoryID // all that it has been in
}

func (d *Desk) pastOf(ctx context.Context, room event.RoomID) (roomPast, error) {
	past := roomPast{id: room}
	moves, err := d.placementsOf(ctx, room)
	for _, move := range moves {
		past.created = cmp.Or(past.created, move.from)
		past.categories = append(past.categories, move.category)
	}
	past.categories = slices.Compact(past.categories)
	return past, err
}

// openedAccount returns the present address of somebody else's account that an event opens, if that matters to a room.
// Every account is created or invited once, so that counts only if a barrier keeps its maker out of the room. An admin
// token shows in the reads that are made with it.
func (d *Desk) openedAccount(e *event.Envelope, found effect.Effect, room roomPast) event.Principal {
	if !found.Kind.OpensAccount() || found.Own || len(found.People) == 0 || found.Kind == effect.IssueToken {
		return ""
	}
	isRoutine := found.Kind == effect.CreateAccount || found.Kind != effect.SetPassword && e.Offset < room.created
	if isRoutine && len(d.State.Barring(room.id, d.actor(e.By, e.At).By)) == 0 {
		return ""
	}
	return d.actor(found.People[0], e.At).By
}

// opensRoom reports whether an event sets up a feed of a room, or opens the account of somebody who can read it.
func (d *Desk) opensRoom(e *event.Envelope, room roomPast) bool {
	found := effect.Recorded(e.By, e.Event)
	account := d.openedAccount(e, found, room)
	return found.Delivers(room.id, room.categories) || account != "" && d.State.Rights(room.id, account).Join
}

// addIndirectReaders comes after all other readers are known.
func (t *tally) addIndirectReaders(ctx context.Context) error {
	past, err := t.pastOf(ctx, t.ID)
	if err != nil {
		return err
	}
	if err := t.addAccountHolders(ctx, past); err != nil {
		return err
	}
	return t.addFeedSetters(ctx, past)
}

// opening is an act that gave somebody indirect access.
type opening struct {
	by   event.Principal
	at   event.Time
	kind effect.Kind
}

// addAccountHolders adds those who could sign in as a reader before that reader last got the subject.
func (t *tally) addAccountHolders(ctx context.Context, past roomPast) error {
	lastRead := map[event.Principal]event.Time{}
	for _, r := range t.rows {
		lastRead[r.By] = max(lastRead[r.By], r.last)
	}
	addresses := t.State.People().Find(slices.Collect(maps.Keys(lastRead))...).Addresses()
	if len(addresses) == 0 {
		return nil
	}
	openings := map[event.Principal][]opening{}
	visit := func(e *event.Envelope) error {
		found := effect.Recorded(e.By, e.Event)
		if found.Kind == effect.SetPassword && e.Offset < past.created { // the earlier password never opened the room
			account := t.actor(found.People[0], e.At).By
			openings[account] = slices.DeleteFunc(openings[account], func(o opening) bool {
				return o.kind == effect.SetPassword || o.kind == effect.CreateAccount
			})
		}
		if account := t.openedAccount(e, found, past); account != "" && e.At <= lastRead[account] {
			openings[account] = append(openings[account], opening{e.By, e.At, found.Kind})
		}
		return nil
	}
	err := t.each(ctx, 1, t.State.Offset(), visit, auditindex.All{auditindex.Accounts(addresses...)},
		auditindex.All{auditindex.People(addresses...), auditindex.Kinds(effect.AccessKinds()...)})
	for account, all := range openings {
		t.addOpenings(all, ThroughAccount, account.Address())
	}
	return err
}

// addFeedSetters adds those who have set up or changed a feed that can have delivered the subject in the period.
func (t *tally) addFeedSetters(ctx context.Context, past roomPast) error {
	existsFrom := max(past.created, t.uploaded)
	if len(t.versions) > 0 {
		existsFrom = t.versions[0].Offset
	}
	openings := map[string][]opening{}
	err := t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.FeedSet:
			found := effect.Recorded(e.By, v)
			if found.Delivers(t.ID, past.categories) && (t.During.Until == 0 || e.At <= t.During.Until) {
				openings[v.Feed] = append(openings[v.Feed], opening{e.By, e.At, found.Kind})
			}
		case *event.FeedRemoved:
			if e.Offset < existsFrom || e.At < t.During.Since {
				delete(openings, v.Feed)
			}
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindFeedSet, event.KindFeedRemoved)})
	for name, all := range openings {
		t.addOpenings(all, ThroughFeed, quoted(name))
	}
	return err
}

func (t *tally) addOpenings(all []opening, way Way, object string) {
	for _, o := range all {
		t.addMany(o.by, o.at, o.at, 1, how{way: way, perhaps: true, via: o.kind.Sentence(object)})
	}
}
