package state

import (
	"iter"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory"
)

// Category is a category with its fields.
type Category struct {
	ID       event.CategoryID
	Info     event.CategoryInfo
	Revision event.Offset
}

// CategoryRow is a category with its lists in a form that makes checks fast.
type CategoryRow struct {
	Category
	Allowed, Denied, Creators Scope
}

// NewCategory prepares the lists. number maps principals to their numbers: State.number or Directory.Find.
func NewCategory(id event.CategoryID, info event.CategoryInfo, revision event.Offset,
	number func(event.Principal) (directory.Ref, bool)) *CategoryRow {
	return &CategoryRow{Category: Category{ID: id, Info: info, Revision: revision},
		Allowed: NewScope(info.Allowed, number),
		Denied:  NewScope(info.Denied, number), Creators: NewScope(info.Creators, number)}
}

func (g *CategoryRow) code(c *wire.Coder) {
	wire.Str(c, 1, &g.ID)
	c.Sub(2, g.Info.Code)
	wire.Uint(c, 3, &g.Revision)
}

// Covers reports whether p is inside the category. in are the principals that contain p.
//
// Rule R1: Only principals that a category admits can be members, managers, presenters or creators in that category. A
// denial overrides an allowance. If the category stops admitting somebody, that person's roles stay, but have no effect
// meanwhile. The category's rooms are also [hidden](../spec/protocol.md#commands) from users whom it does not admit.
// Source: features.
func (g *CategoryRow) Covers(p event.Principal, in []directory.Ref) bool {
	return g.Allowed.Has(p, in) && !g.Denied.Has(p, in)
}

func (s *State) putCategory(save Saver, g *CategoryRow) {
	if old := s.CategoryTable.Get(g.ID); old != nil {
		unname(s.CategoryNames, old.Info.Name, g.ID)
	}
	s.CategoryTable.Put(save, g)
	s.CategoryNames.Set(event.FoldName(g.Info.Name), g.ID)
}

func (s *State) categoryRemoved(v *event.CategoryRemoved, save Saver) error {
	g := s.CategoryTable.Get(v.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Category)
	}
	if id, has := s.RoomIn(v.Category); has {
		return contradiction("category %s still has room %s", v.Category, id)
	}
	unname(s.CategoryNames, g.Info.Name, g.ID)
	s.CategoryTable.Remove(save, v.Category)
	return nil
}

// RoomIn returns a room of a category, if there is one.
func (s *State) RoomIn(g event.CategoryID) (id event.RoomID, found bool) {
	s.RoomTable.Scan(func(r *Room) bool {
		if r.Info.Category == g {
			id, found = r.ID, true
		}
		return !found
	})
	return id, found
}

func (s *State) InCategory(room event.RoomID, g event.CategoryID) bool {
	r := s.RoomTable.Get(room)
	return r != nil && r.Info.Category == g
}

// Category returns a category. The caller must not change its lists.
func (s *State) Category(id event.CategoryID) (Category, bool) {
	if g := s.CategoryTable.Get(id); g != nil {
		return g.Category, true
	}
	return Category{}, false
}

// CategoryByName finds a category by name, ignoring case.
func (s *State) CategoryByName(name string) (Category, bool) {
	id, ok := s.CategoryNames.Get(event.FoldName(name))
	if !ok {
		return Category{}, false
	}
	return s.Category(id)
}

// Categories returns all categories, by id.
func (s *State) Categories() iter.Seq[Category] {
	return func(yield func(Category) bool) {
		s.CategoryTable.Scan(func(g *CategoryRow) bool { return yield(g.Category) })
	}
}

// Covers reports whether a principal is inside a category (rule R1).
func (s *State) Covers(id event.CategoryID, p event.Principal) bool {
	g := s.CategoryTable.Get(id)
	return g != nil && g.Covers(p, s.Dir.ReachOf(p, nil))
}

func (s *State) Creates(g *CategoryRow, u *User) bool {
	in := s.Dir.Reach(u, nil)
	return s.IsEnabled(u) && u.Info.GuestUntil == 0 && g.Creators.Has(u.URI, in) && g.Covers(u.URI, in)
}

// MayCreateIn reports whether a user may create rooms in a category (rules R1 and R2).
func (s *State) MayCreateIn(id event.CategoryID, user event.Principal) bool {
	g, u := s.CategoryTable.Get(id), s.Dir.User(user)
	return g != nil && u != nil && s.Creates(g, u)
}

// Creatable returns the categories in which a user may create rooms, by id.
func (s *State) Creatable(user event.Principal) iter.Seq[Category] {
	return func(yield func(Category) bool) {
		u := s.Dir.User(user)
		if u == nil {
			return
		}
		s.CategoryTable.Scan(func(g *CategoryRow) bool { return !s.Creates(g, u) || yield(g.Category) })
	}
}

// Retention returns how many days the messages of a room are kept, 0 for ever.
func (s *State) Retention(room event.RoomID) uint64 {
	if r := s.RoomTable.Get(room); r != nil {
		if g := s.CategoryTable.Get(r.Info.Category); g != nil {
			return g.Info.RetentionDays
		}
	}
	return 0
}
