package chat

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
)

// Category is a category with its fields.
type Category struct {
	ID       event.CategoryID
	Info     event.CategoryInfo
	Revision event.Offset
}

// category is a category with its lists in a form that makes checks fast.
type category struct {
	Category
	allowed, denied, creators scope
}

// newCategory prepares the lists. number maps principals to their numbers: State.number or Directory.Find.
func newCategory(id event.CategoryID, info event.CategoryInfo, revision event.Offset, number func(event.Principal) (directory.Ref, bool)) *category {
	return &category{Category: Category{ID: id, Info: info, Revision: revision}, allowed: newScope(info.Allowed, number),
		denied: newScope(info.Denied, number), creators: newScope(info.Creators, number)}
}

func (g *category) code(c *wire.Coder) {
	wire.Str(c, 1, &g.ID)
	c.Sub(2, g.Info.Code)
	wire.Uint(c, 3, &g.Revision)
}

// covers reports whether p is inside the category: allowed and not denied (rule R1). in are the principals that contain
// p.
func (g *category) covers(p event.Principal, in []directory.Ref) bool {
	return g.allowed.has(p, in) && !g.denied.has(p, in)
}

// CreateCategory creates a category. An empty ID gets a new one.
type CreateCategory struct {
	ID   event.CategoryID   `wire:"1"`
	Info event.CategoryInfo `wire:"2"`
}

// ChangeCategory replaces the fields of a category. Revision 0 skips the check for a concurrent change.
type ChangeCategory struct {
	ID       event.CategoryID   `wire:"1"`
	Info     event.CategoryInfo `wire:"2"`
	Revision event.Offset       `wire:"3"`
}

// RemoveCategory removes an empty category.
type RemoveCategory struct {
	ID event.CategoryID `wire:"1"`
}

func (d *decider) checkCategory(id event.CategoryID, info *event.CategoryInfo) error {
	info.Name = strings.TrimSpace(info.Name)
	if err := checkTitle("category", info.Name, MaxNameCharacters); err != nil {
		return err
	}
	if other, taken := d.s.CategoryByName(info.Name); taken && other.ID != id {
		return Refuse(CodeConflict, "cannot save category %q: another category has this name", info.Name).Breaks("R12", "")
	}
	if _, taken := d.s.RoomByName(info.Name); taken {
		return Refuse(CodeConflict, "cannot save category %q: a room has this name", info.Name).Breaks("R12", "")
	}
	if err := checkText("the description of the category", info.Description, MaxNameCharacters); err != nil {
		return err
	}
	if info.RetentionDays > holds.MaxDays {
		return Refuse(CodeInvalid, "cannot save category %q: the retention is %d days; use 1 to %d, or 0 to keep messages for ever", info.Name, info.RetentionDays, holds.MaxDays)
	}
	if err := CheckRetention("save", info); err != nil {
		return err
	}
	for _, list := range [][]event.Principal{info.Allowed, info.Denied, info.Creators} {
		if err := checkPrincipals(fmt.Sprintf("cannot save category %q", info.Name), list); err != nil {
			return err
		}
		if err := d.checkKnown(fmt.Sprintf("save category %q", info.Name), list); err != nil {
			return err
		}
	}
	return d.checkArchive(id, info)
}

func (d *decider) createCategory(c *CreateCategory) (Decision, error) {
	raw, err := d.freshID("create the category", string(c.ID))
	if err != nil {
		return Decision{}, err
	}
	id := event.CategoryID(raw)
	if d.s.categories.Get(id) != nil {
		return Decision{}, Refuse(CodeConflict, "cannot create the category: there is already one with the id %s", id)
	}
	info := c.Info
	if err := d.checkCategory(id, &info); err != nil {
		return Decision{}, err
	}
	return d.one("", &event.CategoryCreated{Category: id, Info: info}, Result{Category: id})
}

// changeCategory replaces the fields, and ends the sessions of users who are no longer inside the category. They keep
// their roles in its rooms, which count again when the category admits them again.
func (d *decider) changeCategory(c *ChangeCategory) (Decision, error) {
	g := d.s.categories.Get(c.ID)
	if g == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot change the category: there is none with the id %q", c.ID)
	}
	if err := changed("category "+g.Info.Name, "category get", c.Revision, g.Revision); err != nil {
		return Decision{}, err
	}
	info := c.Info
	if err := d.checkCategory(c.ID, &info); err != nil {
		return Decision{}, err
	}
	out, err := d.one("", &event.CategoryChanged{Category: c.ID, Info: info}, Result{Category: c.ID})
	if slices.Equal(info.Allowed, g.Info.Allowed) && slices.Equal(info.Denied, g.Info.Denied) {
		return out, err
	}
	next := newCategory(c.ID, info, g.Revision, d.s.dir.Find)
	d.s.rooms.Scan(func(r *Room) bool {
		if r.Info.Category == c.ID {
			out.Events = d.kick(out.Events, r.ID, &r.Info, next, nil)
		}
		return true
	})
	return out, err
}

func (d *decider) removeCategory(c *RemoveCategory) (Decision, error) {
	g := d.s.categories.Get(c.ID)
	if g == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot remove the category: there is none with the id %q", c.ID)
	}
	if id, has := d.s.roomIn(c.ID); has {
		return Decision{}, Refuse(CodeConflict, "cannot remove category %q: it still has rooms, for example %q; remove or move them first", g.Info.Name, d.s.rooms.Get(id).Info.Name)
	}
	return d.one("", &event.CategoryRemoved{Category: c.ID}, Result{Category: c.ID})
}

func (s *State) putCategory(save Saver, g *category) {
	if old := s.categories.Get(g.ID); old != nil {
		unname(s.categoryNames, old.Info.Name, g.ID)
	}
	s.categories.Put(save, g)
	s.categoryNames.Set(event.FoldName(g.Info.Name), g.ID)
}

func (s *State) categoryRemoved(v *event.CategoryRemoved, save Saver) error {
	g := s.categories.Get(v.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Category)
	}
	if id, has := s.roomIn(v.Category); has {
		return contradiction("category %s still has room %s", v.Category, id)
	}
	unname(s.categoryNames, g.Info.Name, g.ID)
	s.categories.Remove(save, v.Category)
	return nil
}

// roomIn returns a room of a category, if there is one.
func (s *State) roomIn(g event.CategoryID) (id event.RoomID, found bool) {
	s.rooms.Scan(func(r *Room) bool {
		if r.Info.Category == g {
			id, found = r.ID, true
		}
		return !found
	})
	return id, found
}

func (s *State) inCategory(room event.RoomID, g event.CategoryID) bool {
	r := s.rooms.Get(room)
	return r != nil && r.Info.Category == g
}

// Category returns a category. The caller must not change its lists.
func (s *State) Category(id event.CategoryID) (Category, bool) {
	if g := s.categories.Get(id); g != nil {
		return g.Category, true
	}
	return Category{}, false
}

// CategoryByName finds a category by name, ignoring case.
func (s *State) CategoryByName(name string) (Category, bool) {
	id, ok := s.categoryNames.Get(event.FoldName(name))
	if !ok {
		return Category{}, false
	}
	return s.Category(id)
}

// Categories returns all categories, by id.
func (s *State) Categories() iter.Seq[Category] {
	return func(yield func(Category) bool) {
		s.categories.Scan(func(g *category) bool { return yield(g.Category) })
	}
}

// Covers reports whether a principal is inside a category (rule R1).
func (s *State) Covers(id event.CategoryID, p event.Principal) bool {
	g := s.categories.Get(id)
	return g != nil && g.covers(p, s.dir.ReachOf(p, nil))
}

func (s *State) creates(g *category, u *User) bool {
	in := s.dir.Reach(u, nil)
	return s.enabled(u) && g.creators.has(u.URI, in) && g.covers(u.URI, in)
}

// MayCreateIn reports whether a user may create rooms in a category (rules R1 and R2).
func (s *State) MayCreateIn(id event.CategoryID, user event.Principal) bool {
	g, u := s.categories.Get(id), s.dir.User(user)
	return g != nil && u != nil && s.creates(g, u)
}

// Creatable returns the categories in which a user may create rooms, by id.
func (s *State) Creatable(user event.Principal) iter.Seq[Category] {
	return func(yield func(Category) bool) {
		u := s.dir.User(user)
		if u == nil {
			return
		}
		s.categories.Scan(func(g *category) bool { return !s.creates(g, u) || yield(g.Category) })
	}
}

// Retention returns how many days the messages of a room are kept, 0 for ever.
func (s *State) Retention(room event.RoomID) uint64 {
	if r := s.rooms.Get(room); r != nil {
		if g := s.categories.Get(r.Info.Category); g != nil {
			return g.Info.RetentionDays
		}
	}
	return 0
}
