package core

import (
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

const (
	maxLosses     = 50      // users in an answer
	maxComparison = 100_000 // pairs of a user and a room
	roomsOfLoss   = 5
)

// reachOf is what the events of a change can take from somebody.
type reachOf struct {
	rooms      []event.RoomID
	categories []event.CategoryID
	directory  bool // accounts, groups, units or policies
	renamed    []event.Principal
	walls      []event.WallID // that are new, or have other exemptions
}

func reachOfEvents(events []event.Draft) (x reachOf) {
	for i := range events {
		switch v := events[i].Event.(type) {
		case *event.RoomChanged, *event.RoomRemoved, *event.CrossingEnded:
			x.rooms = append(x.rooms, events[i].Room)
		case *event.CategoryChanged:
			x.categories = append(x.categories, v.Category)
		case *event.WallSet:
			x.walls = append(x.walls, v.Wall)
		case *event.UserRenamed:
			x.renamed = append(x.renamed, v.User)
		case *event.UserChanged, *event.UserRemoved, *event.GroupChanged, *event.GroupRemoved, *event.UnitChanged,
			*event.PolicySet, *event.PolicyRemoved, *event.PolicyGranted, *event.PoolPlaced:
			x.directory = true
		}
	}
	return x
}

// losing compares who can enter, post in and manage which room before and after a change. It returns nil if nobody
// loses anything. It leaves out the rooms that are hidden from the viewer.
func losing(before, after *chat.State, events []event.Draft, viewer apart.Viewer) *adminapi.Losing {
	x := reachOfEvents(events)
	if !x.directory && len(x.rooms)+len(x.categories)+len(x.walls) == 0 {
		return nil
	}
	var rooms []event.RoomID
	for r := range before.Rooms() {
		if viewer.Hides(before, r.ID) {
			continue
		}
		if x.directory || len(x.walls) > 0 || slices.Contains(x.categories, r.Info.Category) || slices.Contains(x.rooms, r.ID) {
			rooms = append(rooms, r.ID)
		}
	}
	out, compared := adminapi.Losing{Users: []adminapi.Loss{}}, 0
	for u := range before.Directory().UsersIn(event.Everyone) {
		if !before.Enabled(u.URI) || slices.Contains(x.renamed, u.URI) || !x.touches(before, after, u) {
			continue
		}
		if len(out.Users) == maxLosses {
			out.More++
			continue
		}
		loss := lossOf(before, after, u)
		if loss.Uncounted = compared > maxComparison; !loss.Uncounted && !loss.Chat {
			compared += len(rooms)
			restrictions := countLoss(&loss, before, after, rooms)
			if len(out.Restricted) < maxLosses {
				out.Restricted = append(out.Restricted, restrictions...)
			} else if len(restrictions) > 0 {
				out.MoreRestricted++
			}
		}
		switch {
		case loss.Chat || loss.RoomCount+len(loss.Categories) > 0:
			out.Users = append(out.Users, loss)
		case loss.Uncounted:
			out.More++
		}
	}
	if len(out.Users)+out.More+len(out.Restricted) == 0 {
		return nil
	}
	return &out
}

// touches is a quick test that holds for everybody who loses something.
func (x *reachOf) touches(before, after *chat.State, u *chat.User) bool {
	if x.directory {
		now := after.Directory().User(u.URI)
		var was, is [256]directory.Ref
		if !after.Enabled(u.URI) || !slices.Equal(before.Directory().Reach(u, was[:0]), after.Directory().Reach(now, is[:0])) {
			return true
		}
	}
	return slices.ContainsFunc(x.walls, func(w event.WallID) bool { return after.SideOf(w, u.URI) != 0 }) ||
		slices.ContainsFunc(x.categories, func(c event.CategoryID) bool { return !after.Admits(c, u.URI) && before.Admits(c, u.URI) }) ||
		slices.ContainsFunc(x.rooms, func(r event.RoomID) bool {
			was, is := before.Rights(r, u.URI), after.Rights(r, u.URI)
			return was.Join && !is.Join || was.Post && !is.Post || was.Manage && !is.Manage
		})
}

func lossOf(before, after *chat.State, u *chat.User) adminapi.Loss {
	loss := adminapi.Loss{User: u.URI, Name: u.Info.DisplayName, Chat: !after.Enabled(u.URI)}
	if loss.Chat {
		return loss
	}
	for c := range before.Categories() {
		if before.Admits(c.ID, u.URI) && !after.Admits(c.ID, u.URI) {
			loss.Categories = append(loss.Categories, c.Info.Name)
		}
	}
	return loss
}

// countLoss adds the rooms that a user can no longer enter, and returns what they lose in the others.
func countLoss(loss *adminapi.Loss, before, after *chat.State, rooms []event.RoomID) []adminapi.Restriction {
	post := adminapi.Restriction{User: loss.User, Name: loss.Name, Right: "post"}
	manage := adminapi.Restriction{User: loss.User, Name: loss.Name, Right: "manage"}
	add := func(id event.RoomID, names *[]string, count *int) {
		*count++
		if *count <= roomsOfLoss {
			room, _ := before.Room(id)
			*names = append(*names, room.Info.Name)
		}
	}
	for _, id := range rooms {
		was := before.Rights(id, loss.User)
		if !was.Join && !was.Manage {
			continue
		}
		is := after.Rights(id, loss.User)
		if was.Join && !is.Join {
			add(id, &loss.Rooms, &loss.RoomCount)
			continue
		}
		if was.Post && !is.Post {
			add(id, &post.Rooms, &post.RoomCount)
		}
		if was.Manage && !is.Manage {
			add(id, &manage.Rooms, &manage.RoomCount)
		}
	}
	isEmpty := func(r adminapi.Restriction) bool { return r.RoomCount == 0 }
	return slices.DeleteFunc([]adminapi.Restriction{post, manage}, isEmpty)
}
