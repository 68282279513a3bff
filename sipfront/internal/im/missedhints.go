package im

import (
	"context"
	"maps"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/sipfront/internal/catchup"
)

const (
	// rejoinTime is how long a device has for entering its rooms again. These rooms report their own mentions.
	rejoinTime = 2 * time.Second
	// maxMissedHints is how many hints a device gets at its sign-in. One line counts the others.
	maxMissedHints = 10
)

// mentionFinder is implemented by a pool that has an index of mentions.
type mentionFinder interface {
	NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error)
}

// hintMissed announces the mentions and invitations from before a sign-in. After a failure, the next sign-in does.
func (d *Device) hintMissed(signedIn *chat.State) {
	if d.cfg.Turn(d.ctx) != nil {
		return
	}
	mentioned, hints := d.missedMentions(signedIn, asEveryone), d.missedInvitations(signedIn)
	if len(mentioned)+len(hints) == 0 {
		return
	}
	select {
	case <-time.After(rejoinTime):
	case <-d.ctx.Done():
		return
	}
	st, origin := d.cfg.Pool.State(), d.link.Origin()
	hasEntered := func(room event.RoomID) bool { return st.Joined(room, d.user, origin.Endpoint, origin.Node) }
	hints = slices.DeleteFunc(hints, func(h hint) bool { return hasEntered(h.room) })
	for _, room := range slices.Sorted(maps.Keys(mentioned)) {
		if hasEntered(room) && catchup.HasVisited(signedIn, d.user, room) {
			continue
		}
		m, found := d.mostPersonal(signedIn, room, mentioned[room])
		if !found {
			continue
		}
		h, place := d.mentionHint(m), len(hints)
		h.receipt.Mention = slices.Max(mentioned[room]) // one hint speaks for the room
		if m.reach == byName {
			place = 0
		}
		hints = slices.Insert(hints, place, h)
	}
	d.queueHints(slices.DeleteFunc(hints, func(h hint) bool { return d.textOf(h) == "" }))
}

// mostPersonal chooses the mention that a hint announces, from all that the user has missed in a room.
func (d *Device) mostPersonal(signedIn *chat.State, room event.RoomID, all []uint64) (m mention, found bool) {
	var morePersonal []uint64
	for how := byName; how >= asEveryone; how-- {
		atLeast := all
		if how > asEveryone {
			atLeast = d.missedMentions(signedIn, how, room)[room]
		}
		ids := slices.DeleteFunc(slices.Clone(atLeast), func(id uint64) bool {
			return slices.Contains(morePersonal, id)
		})
		morePersonal = atLeast
		if len(ids) == 0 {
			continue
		}
		newest, _ := d.gate().About(d.ctx, room, slices.Max(ids))
		if st := d.cfg.Pool.State(); newest != nil && catchup.IsRecent(newest.At, st.At()) {
			by, _ := st.Author(newest.By, newest.At)
			return mention{room: room, message: newest.ID, by: by, reach: how, earlier: len(ids) - 1}, true
		}
	}
	return mention{}, false
}

// hasUntoldMentionByName reports whether a mention follows one by name of which the user does not know yet.
func (d *Device) hasUntoldMentionByName(m mention) bool {
	ids := d.missedMentions(d.cfg.Pool.State(), byName, m.room)[m.room]
	return len(ids) > 0 && ids[0] < m.message
}

// missedMentions finds the mentions that are at least as personal as a reach. Without rooms, it looks in all.
func (d *Device) missedMentions(st *chat.State, least reach, rooms ...event.RoomID) mentions.Found {
	finder, ok := d.cfg.Pool.(mentionFinder)
	if !ok {
		return nil
	}
	query := catchup.Mentions(st, d.link.Returning())
	query.Rooms, query.Personal, query.ByName = rooms, least >= asGroupMember, least == byName
	found, _ := finder.NewestMentions(d.user, query) // with an error, it has found a part
	return found
}

func (d *Device) missedInvitations(st *chat.State) (hints []hint) {
	if d.bound().OtherXCCOS { // it asks for its invitations
		return nil
	}
	for _, invitation := range slices.Backward(catchup.Invitations(st, d.link.Returning())) {
		hints = append(hints, d.invitationHint(invitation.Room, invitation.ID))
	}
	return hints
}

func (d *Device) queueHints(hints []hint) {
	for _, h := range hints[:min(len(hints), maxMissedHints)] {
		d.add("", d.hintItem(h))
	}
	if len(hints) <= maxMissedHints {
		return
	}
	rest := hints[maxMissedHints:]
	d.add("", item{optional: true, send: func(ctx context.Context) error {
		return d.announce(ctx, moreHints(len(rest), d.cfg.Site), rest...)
	}})
}
