package threads

import (
	"cmp"
	"errors"

	"parley/log/event"
)

// moveMarkers moves the read positions of a user in many threads.
func moveMarkers(rows writableRows, e *event.Envelope, moved *event.ReadMarkersMoved) (err error) {
	for _, marker := range moved.Threads {
		w := roomWriter{rows, marker.Room, e.Offset}
		switch {
		case marker.Root == 0:
			err = w.readAllThreads(e.By, marker)
		case moved.Back:
			err = w.editAudience(marker.Root, func(a *audience) { a.unreadFrom(e.By, marker.Read+1, e.Offset) })
		default:
			err = w.editAudience(marker.Root, func(a *audience) { a.read(e.By, marker.Read) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readAllThreads applies a marker without a root.
func (w roomWriter) readAllThreads(user event.Principal, marker event.ThreadMarker) error {
	var roots []uint64
	err := scanFollowed(w.rows.Scan, userUnread, user, func(thread Followed, _ uint64) bool {
		if thread.Room == w.room && thread.Unread > marker.After {
			roots = append(roots, thread.Root)
		}
		return true
	})
	for _, root := range roots {
		err = errors.Join(err, w.editAudience(root, func(a *audience) { a.read(user, marker.Read) }))
	}
	return err
}

// unreadFrom makes the folded replies from an id on unread for a user, who then follows the thread.
func (a *audience) unreadFrom(user event.Principal, first uint64, now event.Offset) {
	if first > a.lastFolded || user == "" {
		return
	}
	a.setFollowing(user, true)
	f := a.find(user)
	f.unread, f.since = min(cmp.Or(f.unread, first), first), cmp.Or(f.since, now)
}
