package threads

import (
	"errors"
	"math"
	"slices"

	"parley/log/event"
	"parley/log/wire"
)

// This file keeps who follows which thread. People follow a thread once they write in it, are mentioned in it, or ask
// for it. Each follower has a read position of their own, because the read marker of a room passes folded replies.

// follower is somebody who follows a thread, or has stopped doing so.
//
//wiregen:method Code
type follower struct {
	user      event.Principal `wire:"1"` // the present address
	following bool            `wire:"2"`
	unread    uint64          `wire:"3"` // the folded replies from this id on are unread; 0: none is
	since     event.Offset    `wire:"4"` // from which some are unread
}

// audience is the row with the followers of a thread. It is one row, so that a reply needs no scan.
//
//wiregen:method Code
type audience struct {
	followers  []follower `wire:"1"`
	lastFolded uint64     `wire:"2"` // id of the newest folded reply
	replies    int64      `wire:"3"` // as in threadSum, which a writer cannot read
	day        uint64     `wire:"4"` // of the newest reply, as dayOf counts; 0: it has never had one
}

func getAudience(rows getter, room event.RoomID, root uint64) (audience, error) {
	var a audience
	value, _, err := rows.Get(key(threadAudiences+room, root))
	if err != nil {
		return a, err
	}
	err = wire.Unmarshal(value, &a)
	return a, err
}

// find returns the entry of a user, or nil.
func (a *audience) find(user event.Principal) *follower {
	if i := slices.IndexFunc(a.followers, func(f follower) bool { return f.user == user }); i >= 0 {
		return &a.followers[i]
	}
	return nil
}

// setFollowing makes a user follow the thread, or stop. Either way, the user has an entry afterwards.
func (a *audience) setFollowing(user event.Principal, following bool) {
	switch f := a.find(user); {
	case user == "":
	case f == nil:
		a.followers = append(a.followers, follower{user: user, following: following})
	case f.following != following:
		*f = follower{user: user, following: following}
	}
}

// addFolded makes a new reply unread for all followers but its author.
func (a *audience) addFolded(reply *message) {
	a.lastFolded = max(a.lastFolded, reply.id)
	for i := range a.followers {
		if f := &a.followers[i]; f.following && f.unread == 0 && f.user != reply.by {
			f.unread, f.since = reply.id, reply.offset
		}
	}
}

// read moves the read position of a user to a reply.
func (a *audience) read(user event.Principal, upTo uint64) {
	switch f := a.find(user); {
	case f == nil || f.unread == 0:
	case upTo >= a.lastFolded:
		f.unread, f.since = 0, 0
	default:
		f.unread = max(f.unread, upTo+1)
	}
}

// editAudience changes the audience of a thread, and the rows by which its followers find it.
func (w roomWriter) editAudience(root uint64, edit func(*audience)) error {
	a, err := getAudience(w.rows, w.room, root)
	if err != nil {
		return err
	}
	before := make(map[event.Principal]follower, len(a.followers))
	for _, f := range a.followers {
		before[f.user] = f
	}
	was, day := slices.Clone(a.followers), a.day
	edit(&a)
	for _, f := range a.followers {
		if before[f.user] != f || a.day != day {
			err = errors.Join(err, w.indexFollower(root, a.day, f))
		}
		delete(before, f.user)
	}
	for _, f := range was {
		_, gone := before[f.user]
		if gone || a.day != day {
			err = errors.Join(err, w.rows.Delete(followerKey(userThreads, f.user, day, w.room, root)))
		}
		if gone {
			err = errors.Join(err, w.rows.Delete(followerKey(userUnread, f.user, 0, w.room, root)))
		}
	}
	if len(a.followers) == 0 && a.replies == 0 {
		return errors.Join(err, w.rows.Delete(key(threadAudiences+w.room, root)))
	}
	return errors.Join(err, w.rows.Set(key(threadAudiences+w.room, root), wire.Marshal(&a)))
}

func (w roomWriter) indexFollower(root, day uint64, f follower) error {
	value, unreadKey := wire.Marshal(&f), followerKey(userUnread, f.user, 0, w.room, root)
	if err := w.rows.Set(followerKey(userThreads, f.user, day, w.room, root), value); err != nil {
		return err
	}
	if f.unread == 0 {
		return w.rows.Delete(unreadKey)
	}
	return w.rows.Set(unreadKey, value)
}

// mark applies what a user has done with a thread.
func (w roomWriter) mark(by event.Principal, v *event.ThreadMarked) error {
	root, err := w.rootFor(v.Root)
	if err != nil {
		return err
	}
	return w.editAudience(root, func(a *audience) {
		switch v.Change {
		case event.ThreadFollow, event.ThreadUnfollow:
			a.setFollowing(by, v.Change == event.ThreadFollow)
		case event.ThreadRead:
			a.read(by, v.Read)
		case event.ThreadMention:
			for _, user := range v.Mentioned {
				a.setFollowing(user, true)
			}
		}
	})
}

// moveUser gives the threads of an address to the account's new address. Without one, the account was removed.
func moveUser(rows writableRows, from, to event.Principal, at event.Offset) error {
	var threads []Followed
	err := scanFollowed(rows.Scan, userThreads, from, func(thread Followed, _ uint64) bool {
		threads = append(threads, thread)
		return true
	})
	for _, thread := range threads {
		err = errors.Join(err, roomWriter{rows, thread.Room, at}.editAudience(thread.Root, func(a *audience) {
			moved := *a.find(from)
			a.followers = slices.DeleteFunc(a.followers, func(f follower) bool {
				return f.user == from || f.user == to
			})
			if to != "" {
				moved.user = to
				a.followers = append(a.followers, moved)
			}
		}))
	}
	var known moves
	err = errors.Join(err, known.load(rows, from))
	known.all = append(known.all, move{at, to})
	return errors.Join(err, rows.Set([]byte(addressMoves+from), wire.Marshal(&known)))
}

// move says that an account gave up an address.
//
//wiregen:method Code
type move struct {
	offset event.Offset    `wire:"1"`
	to     event.Principal `wire:"2"` // empty: the account was removed
}

// moves is the row of an address that accounts have given up, the earliest first.
//
//wiregen:method Code
type moves struct {
	all []move `wire:"1"`
}

func (m *moves) load(rows getter, address event.Principal) error {
	value, _, err := rows.Get([]byte(addressMoves + address))
	if err != nil {
		return err
	}
	return wire.Unmarshal(value, m)
}

// presentAuthor returns the address that the author of a message has now, or "" if the account is gone.
func presentAuthor(rows getter, m *message) (event.Principal, error) {
	if m.former {
		return "", nil
	}
	address, since := m.by, m.offset
	for address != "" {
		var known moves
		if err := known.load(rows, address); err != nil {
			return "", err
		}
		next := slices.IndexFunc(known.all, func(later move) bool { return later.offset > since })
		if next < 0 {
			break
		}
		address, since = known.all[next].to, known.all[next].offset
	}
	return address, nil
}

// Followed is a thread as one user has it.
type Followed struct {
	Room      event.RoomID
	Root      uint64
	Following bool
	Decided   bool   // the user follows the thread, or has stopped doing so
	Unread    uint64 // the folded replies of others from this id on are unread; 0: none is
	Since     event.Offset
}

func followedBy(f follower, room event.RoomID, root uint64) Followed {
	return Followed{Room: room, Root: root, Following: f.following, Decided: true, Unread: f.unread, Since: f.since}
}

// scanFollowed visits a user's rows of one kind, until visit returns false.
func scanFollowed(scan scanFunc, kind string, user event.Principal, visit func(_ Followed, day uint64) bool) error {
	const afterRoom = 1 + 8 // bytes of a key: NUL and the root
	prefix := kind + string(user) + "\x00"
	roomBegins := len(prefix) + 8
	var bad error
	err := scan([]byte(prefix), []byte(prefix+"\xff"), func(k, v []byte) bool {
		var f follower
		room := event.RoomID(k[roomBegins : len(k)-afterRoom])
		bad = wire.Unmarshal(v, &f)
		return bad == nil && visit(followedBy(f, room, idOfKey(k)), idOfKey(k[:roomBegins]))
	})
	return errors.Join(err, bad)
}

// LatestFollowedBy returns the threads that a user follows in some rooms, by the day of their last reply, the latest
// day first. It stops at the end of the day with which it has reached the wanted number.
func (x *Index) LatestFollowedBy(
	user event.Principal, wanted int, inRoom func(event.RoomID) bool,
) (threads []Followed, err error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	var lastDay uint64
	err = scanFollowed(rows.ScanBack, userThreads, user, func(thread Followed, day uint64) bool {
		if len(threads) >= wanted && day < lastDay {
			return false
		}
		if thread.Following && inRoom(thread.Room) {
			threads, lastDay = append(threads, thread), day
		}
		return true
	})
	return threads, err
}

// UnreadBy returns the threads that a user follows and that may have unread replies. It does not look at the others.
func (x *Index) UnreadBy(user event.Principal) (threads []Followed, err error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	err = scanFollowed(rows.Scan, userUnread, user, func(thread Followed, _ uint64) bool {
		threads = append(threads, thread)
		return true
	})
	return threads, err
}

// ForUser returns a thread as a user has it. The author of a message without replies follows it.
func (x *Index) ForUser(user event.Principal, room event.RoomID, root uint64) (Followed, error) {
	thread := Followed{Room: room, Root: root}
	rows, err := x.rows()
	if err != nil {
		return thread, err
	}
	a, err := getAudience(rows, room, root)
	if err != nil {
		return thread, err
	}
	if f := a.find(user); f != nil {
		return followedBy(*f, room, root), nil
	}
	first, err := x.shownMessage(rows, room, root)
	if err != nil {
		return thread, err
	}
	author, err := presentAuthor(rows, &first)
	thread.Following = author == user
	return thread, err
}

// FollowersOf returns who follows the thread of a reply, sorted.
func (x *Index) FollowersOf(room event.RoomID, reply uint64) ([]event.Principal, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	posted, err := getMessage(rows, room, reply)
	if err != nil || posted.by == "" || posted.root == 0 || posted.root == reply {
		return nil, err
	}
	a, err := getAudience(rows, room, posted.root)
	var users []event.Principal
	for _, f := range a.followers {
		if f.following {
			users = append(users, f.user)
		}
	}
	slices.Sort(users)
	return users, err
}

// CountUnread returns how many replies of a thread are unread by a person, up to a limit.
func (x *Index) CountUnread(thread Followed, person event.Tenures, limit int) (n int, err error) {
	rows, err := x.rows()
	if err != nil || thread.Unread == 0 {
		return 0, err
	}
	err = x.scanReplies(rows, thread.Room, thread.Root, thread.Unread, math.MaxUint64, func(m message) bool {
		if m.folded && !m.imported && !person.Has(m.by, m.at) {
			n++
		}
		return n < limit
	})
	return n, err
}

// RepliesOfOthers returns the ids of a thread's replies up to an id that can be unread for a person, ascending.
func (x *Index) RepliesOfOthers(room event.RoomID, root, upTo uint64, person event.Tenures) ([]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	var ids []uint64
	err = x.scanReplies(rows, room, root, 0, upTo, func(m message) bool {
		if !m.imported && !person.Has(m.by, m.at) {
			ids = append(ids, m.id)
		}
		return true
	})
	slices.Reverse(ids)
	return ids, err
}
