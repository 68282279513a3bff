package browser

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// correct replaces a message of the user by another text.
func (c *call) correct() error {
	var in Post
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	return c.replace(&in, false)
}

// withdraw deletes a message of the user for other users.
func (c *call) withdraw() error { return c.replace(&Post{Key: c.r.URL.Query().Get("key")}, true) }

// replaceWithin is how long a correction is repeated if others change messages of the room at the same time.
const replaceWithin = 2 * time.Second

// replace corrects or withdraws the message of the path, which may be named by any of its versions. With version=ID in the query it is
// refused if that is no longer the newest version.
func (c *call) replace(in *Post, withdraw bool) error {
	if err := checkKey(in.Key); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	id, err := messageID(c.r.PathValue("message"))
	if err != nil {
		return err
	}
	if id > room.LastMessage {
		if err := c.learn(); err != nil {
			return err
		}
	}
	var saw uint64
	if v := c.r.URL.Query().Get("version"); v != "" {
		if saw, err = strconv.ParseUint(v, 10, 63); err != nil {
			return chat.Refuse(chat.CodeInvalid, "version=%q is not the id of a message", v)
		}
	}
	post, command, err := c.prepare(room.ID, in, id)
	if err != nil {
		return err
	}
	for begun, pause := time.Now(), 20*time.Millisecond; ; pause *= 2 {
		old, m, err := c.newest(room.ID, id)
		if err != nil {
			return err
		}
		next := *post
		next.Alert, next.Story, next.Title = in.Alert || m.Alert, m.Story, m.Title
		next.Inherit(m.Traits)
		out, err := c.do(&chat.Correct{New: next, Withdraw: withdraw, Old: old, Saw: saw}, command)
		if err == nil && !withdraw {
			c.followCorrection(post, cmp.Or(m.Replaces.Original(), m.ID))
		}
		if !errors.Is(err, chat.ErrUnavailable) || time.Since(begun) > replaceWithin {
			return c.committed(post, out, err)
		}
		select {
		case <-time.After(pause):
		case <-c.r.Context().Done():
			return err
		}
	}
}

// one returns what is known of a message without reading it, nil if it is not in the history.
func (c *call) one(room event.RoomID, id uint64) (*history.Message, error) {
	return c.gate().About(c.r.Context(), room, id)
}

// newest returns the newest version of a message, for the rules.
func (c *call) newest(room event.RoomID, id uint64) (v chat.Version, m history.Message, err error) {
	v.Seen = c.front.cfg.Pool.State().Offset() // the history is not behind it
	is, err := c.one(room, id)
	if err == nil && is != nil && is.Newest != 0 {
		is, err = c.one(room, is.Newest)
	}
	if err != nil || is == nil || is.Erased {
		return v, m, err
	}
	v.MessageRef = event.MessageRef{MessageID: is.ID, Offset: is.Offset}
	v.By, v.At, v.First, v.Replaces, v.Imported, v.ByAdmin = is.By, is.At, is.At, is.Replaces, is.Importer != "", is.ByAdmin
	v.Bot = is.Bot
	if is.Replaces.Any() {
		v.First = is.Replaces.At
		first, err := c.one(room, is.Replaces.Original())
		if err != nil {
			return v, m, err
		}
		if first != nil {
			v.First, v.Bot = first.At, first.Bot
		}
	}
	return v, *is, nil
}

// versions returns the messages of a list by id, with the newest versions of those that begin there. Versions after the end of the list
// are further reads, so that the log has each message that is shown.
func (c *call) versions(room event.RoomID, list []history.Message) (map[uint64]*history.Message, error) {
	all := make(map[uint64]*history.Message, len(list))
	var later []uint64
	for i := range list {
		all[list[i].ID] = &list[i]
	}
	for i := range list {
		m, last := &list[i], &list[len(list)-1]
		if !m.Replaces.Any() && m.Newest != 0 && all[m.Newest] == nil && (m.Newest > last.ID || m.Importer != "" || last.Importer != "") {
			later = append(later, m.Newest)
		}
	}
	for slices.Sort(later); len(later) > 0; {
		n := 1
		for n < len(later) && later[n] == later[n-1]+1 {
			n++
		}
		_, more, err := c.history(&chat.ReadHistory{Room: room, From: later[0], UpTo: later[n-1], Last: uint64(n)})
		if err != nil {
			return nil, err
		}
		for i := range more {
			all[more[i].ID] = &more[i]
		}
		later = later[n:]
	}
	return all, nil
}

// inPlace returns messages as the page shows them: the newest version in the place of the first one. Corrections are in the list too,
// for pages that have the first version already.
func (c *call) inPlace(room event.RoomID, list []history.Message) ([]view.Message, error) {
	versions, err := c.versions(room, list)
	if err != nil {
		return nil, err
	}
	st := c.front.cfg.Pool.State()
	out := make([]view.Message, 0, len(list))
	for i := range list {
		m := &list[i]
		shown := c.front.kept(st, room, m)
		switch {
		case m.Replaces.Any() && m.Newest == 0:
			first, err := c.one(room, m.Replaces.Original())
			if err != nil {
				return nil, err
			}
			if first == nil { // it was removed: the correction has a place of its own
				shown = c.front.edited(st, room, m, m)
				shown.Replaces, shown.Hidden = m.Replaces.Original(), shown.Withdrawn
			}
		case !m.Replaces.Any() && versions[m.Newest] != nil:
			shown = c.front.edited(st, room, m, versions[m.Newest])
		case m.Newest != 0:
			shown = view.Message{ID: m.ID, At: m.At.UTC(), By: shown.By, Importer: shown.Importer, Hidden: true}
		}
		out = append(out, shown)
	}
	return out, c.annotate(room, out)
}

// edited is the newest version of a message in the place of the first one.
func (f *Front) edited(st *chat.State, room event.RoomID, first, newest *history.Message) view.Message {
	out, at := f.kept(st, room, newest), newest.At.UTC()
	out.ID, out.At, out.Edited, out.Version, out.Replaces = first.ID, first.At.UTC(), &at, newest.ID, 0
	out.ReplyTo = cmp.Or(newest.ReplyTo, first.ReplyTo) // an imported correction may lack it
	out.ThreadOnly = first.ThreadOnly
	out.By.Bot = first.Bot // before format 0.6, a correction does not store it
	return out
}

// found returns a message that a search has found, in the place where the page shows it.
func (c *call) found(room event.RoomID, m *history.Message) (view.Message, error) {
	st := c.front.cfg.Pool.State()
	if !m.Replaces.Any() {
		return c.front.kept(st, room, m), nil
	}
	first, err := c.one(room, m.Replaces.Original())
	if err != nil {
		return view.Message{}, err
	}
	if first == nil {
		first = m
	}
	return c.front.edited(st, room, first, m), nil
}
