package desk

import (
	"cmp"
	"context"
	"errors"

	"parley/internal/admin/adminapi"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat/forwards"
	"parley/projections/chat/roles"
	"parley/projections/history"
	"parley/search"
)

// storedAt returns a version of a message as it is now, also a hidden one. It returns nil if the version is gone.
func (d *Desk) storedAt(ctx context.Context, room event.RoomID, ref event.MessageRef) (*history.Message, error) {
	list, err := d.History(ctx, room, ref.MessageID, ref.MessageID)
	if len(list) == 0 && err == nil && d.Traces != nil {
		list, err = d.Traces.Unlogged(ctx, d.State, room, ref.MessageID, ref.MessageID)
	}
	if err != nil || len(list) == 0 || list[0].Offset != ref.Offset || list[0].Erased {
		return nil, err
	}
	return &list[0], nil
}

// ForwardsWith returns the forwards whose originals have the words of a question, and the forwards of those, by offset.
// It ignores the filters.
func (d *Desk) ForwardsWith(ctx context.Context, q Question) (map[event.Offset]*forwards.Link, error) {
	if d.State.Forwards().CountVersions() == 0 {
		return nil, nil
	}
	a, err := d.prepare(ctx, q)
	if err != nil {
		return nil, err
	}
	return d.forwardsWith(ctx, a)
}

func (d *Desk) forwardsWith(ctx context.Context, a *asked) (map[event.Offset]*forwards.Link, error) {
	table := d.State.Forwards()
	if table.CountVersions() == 0 || a.words.Size() == 0 {
		return nil, nil
	}
	var versions []event.Offset
	var upTo event.Offset
	if d.Search != nil && !a.words.NeedsOriginals() {
		q := search.MessageQuery{AsOf: d.State.Offset()}
		q.SetCompliance(a.words)
		if a.InFiles != nil {
			q.SetFiles(a.InFiles.Finds)
		}
		var err error
		versions, upTo, err = d.Search.AuditOriginals(ctx, q, table)
		if err != nil && !errors.Is(err, search.ErrInvalidQuery) { // more words than the index takes
			return nil, err
		}
	}
	anywhere := asked{Question: Question{InFiles: a.InFiles}, words: a.words}
	for version := range table.VersionsFrom(upTo + 1) {
		m, err := d.storedAt(ctx, version.Room, version.Message.MessageRef)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if m != nil && anywhere.means(version.Room, m) {
			versions = append(versions, m.Offset)
		}
	}
	found := map[event.Offset]*forwards.Link{}
	for ; len(versions) > 0; versions = versions[1:] {
		for _, link := range table.ForwardsOf(versions[0]) {
			if forward := link.Message.Offset; found[forward] == nil { // once, so that circles end
				found[forward], versions = link, append(versions, forward)
			}
		}
	}
	return found, a.InFiles.Err()
}

// eachForward visits the forwards that a question may find by their originals, and lets the question mean them.
func (d *Desk) eachForward(ctx context.Context, a *asked, visit func(event.RoomID, *history.Message)) (err error) {
	if a.forwards, err = d.forwardsWith(ctx, a); err != nil {
		return err
	}
	for _, link := range a.forwards {
		if !d.coversForward(a, link) {
			continue
		}
		m, err := d.storedAt(ctx, link.Room, link.Message.MessageRef)
		if err != nil {
			return err
		}
		if m != nil {
			visit(link.Room, m)
		}
	}
	return nil
}

// coversForward reports whether a forward passes the filters of a question, without reading the forward.
func (d *Desk) coversForward(a *asked, link *forwards.Link) bool {
	var m history.Message
	m.Offset, m.By, m.At = link.Message.Offset, link.Message.By, link.Message.At
	m.Redated = d.placed(m.Offset, m.At)
	return a.covers(link.Room, &m)
}

// OriginalsOf returns the messages that one version of a message forwards, for somebody who may read all rooms.
func (d *Desk) OriginalsOf(ctx context.Context, room event.RoomID, id uint64) ([]adminapi.Original, error) {
	return d.originalsOf(ctx, room, id, func(event.RoomID, *history.Message) bool { return true })
}

func (d *Desk) originalsOf(ctx context.Context, room event.RoomID, id uint64,
	maySee func(event.RoomID, *history.Message) bool,
) (all []adminapi.Original, err error) {
	for _, original := range d.State.Forwards().OriginalsOf(room, id) {
		in, _ := d.State.Room(original.Room)
		shown := adminapi.Original{RoomID: in.ID, RoomName: in.Info.Name}
		for _, version := range original.Versions {
			m, err := d.storedAt(ctx, original.Room, version.MessageRef)
			if err != nil {
				return nil, err
			}
			if m != nil && !maySee(original.Room, m) {
				shown = adminapi.Original{LeftOut: true}
				break
			}
			if m != nil {
				d.addVersion(&shown, m)
			}
		}
		if shown.LeftOut || shown.ID != 0 {
			all = append(all, shown)
		}
	}
	return all, nil
}

// addVersion adds the next version to an original.
func (d *Desk) addVersion(to *adminapi.Original, m *history.Message) {
	if m.Replaces.Withdrawn {
		to.Withdrawn = true
		return
	}
	if to.ID != 0 {
		to.Earlier = append(to.Earlier, to.OriginalVersion)
	}
	v, author := d.readVersionOf(m, false), d.actor(m.By, m.At)
	to.By, to.Name, to.Hidden = author.By, author.Name, m.Hidden
	to.OriginalVersion = adminapi.OriginalVersion{ID: v.ID, At: v.At, Title: v.Title, Text: cmp.Or(v.AsRead, v.Text),
		More: v.More}
	for _, file := range v.Files {
		to.Files = append(to.Files, file.Name)
	}
}

// AddOriginalsToHits gives the forwards among some hits their originals, and returns those for the record of the read.
// It also returns the hits that are further versions, which the scope of that record does not cover either.
func (d *Desk) AddOriginalsToHits(ctx context.Context, hits []SearchHit) (shown []event.Hit, err error) {
	for i := range hits {
		hit := &hits[i]
		if hit.Kind != "" {
			continue
		}
		if hit.Originals, err = d.OriginalsOf(ctx, hit.Room, hit.ID); err != nil {
			return nil, err
		}
		shown = adminapi.AppendShown(shown, hit.Originals)
		if hit.isFurther {
			shown = append(shown, event.Hit{Room: hit.Room, MessageID: hit.ID})
		}
	}
	return shown, nil
}

// AddOriginals is AddOriginalsToHits for a part of a room's conversation.
func (d *Desk) AddOriginals(ctx context.Context, room event.RoomID, list []Said) ([]event.Hit, error) {
	err := eachVersion(list, func(_ *Said, v *MessageVersion) (err error) {
		v.Originals, err = d.OriginalsOf(ctx, room, v.ID)
		return err
	})
	return OriginalsShown(list), err
}

// OriginalsShown lists the versions of the originals in a conversation.
func OriginalsShown(list []Said) (shown []event.Hit) {
	for i := range list {
		for _, v := range list[i].Versions() {
			shown = adminapi.AppendShown(shown, v.Originals)
		}
	}
	return shown
}

func eachVersion(list []Said, visit func(*Said, *MessageVersion) error) error {
	for i := range list {
		message := &list[i]
		for j := range message.Earlier {
			if err := visit(message, &message.Earlier[j]); err != nil {
				return err
			}
		}
		if err := visit(message, &message.MessageVersion); err != nil {
			return err
		}
	}
	return nil
}

// addOriginals gives the forwards around an item their originals, or says that these are left out.
func (r *Review) addOriginals(ctx context.Context, around *Surroundings, item *reviews.Item) error {
	author := r.actor(item.Author, item.WrittenAt)
	add := func(forward *Said, v *MessageVersion) (err error) {
		v.Originals, err = r.originalsOf(ctx, item.Room, v.ID, func(room event.RoomID, m *history.Message) bool {
			return r.maySeeOriginal(item, forward.By == author.By, room, m)
		})
		return err
	}
	return cmp.Or(eachVersion(around.Conversation, add), eachVersion(around.Thread, add))
}

// maySeeOriginal reports whether the reviewer of an item may see a forwarded message. As in the context of an item, a
// reviewer sees what its author could see, but nothing that the review queue would keep from that reviewer.
func (r *Review) maySeeOriginal(item *reviews.Item, byItemsAuthor bool, room event.RoomID, m *history.Message) bool {
	facts := item.ItemFacts
	facts.Room, facts.Author, facts.WrittenAt = room, m.By, m.At
	if r.State.MayReview(r.Reviewer, r.Roles, &facts) &&
		(byItemsAuthor || room == item.Room || r.Roles.May(roles.MessageRead)) {
		return true
	}
	isCurrent := !m.Hidden && m.Newest == 0 && !m.Replaces.Any() // users see no other versions
	return isCurrent && r.State.ShowsMessages(room, r.Reviewer)
}
