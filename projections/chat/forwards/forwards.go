// Package forwards knows which messages link to which. A message with a link to another one is a forward, and the
// other one is its original. Only links whose author could read the original are recorded.
//
// Each version of a forward has its own links. An original counts with all its versions, also later ones. A row goes
// when its forward or its original is removed or replaced, but stays when one of them is only hidden.
package forwards

import (
	"cmp"
	"fmt"
	"iter"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Link says that one version of a message links to an original.
//
//wiregen:method code
type Link struct {
	Room    event.RoomID  `wire:"1"`
	Message event.Posting `wire:"2"`

	ToRoom event.RoomID `wire:"3"`
	ToID   uint64       `wire:"4"` // as event.Original.MessageID

	Imported   bool `wire:"5"` // the forward was imported
	Unresolved bool `wire:"6"` // as in event.Original
}

// Version is a version of an original.
//
//wiregen:method code
type Version struct {
	Room    event.RoomID  `wire:"1"`
	First   uint64        `wire:"2"` // id of the first version
	Message event.Posting `wire:"3"`
}

func hex(n uint64) string { return fmt.Sprintf("%016x", n) }

func (l *Link) hint() uint64       { return table.Hint(string(l.Room), 0) }
func (l *Link) targetHint() uint64 { return table.Hint(string(l.ToRoom), 0) }

func (l *Link) parts() []string {
	return []string{string(l.Room), hex(l.Message.MessageID), string(l.ToRoom), hex(l.ToID)}
}

func compareForwards(a, b *Link) int {
	return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.Message.MessageID, b.Message.MessageID))
}

func compareTargets(a, b *Link) int {
	return cmp.Or(cmp.Compare(a.ToRoom, b.ToRoom), cmp.Compare(a.ToID, b.ToID))
}

func linksByForward(a, b *Link) bool { return cmp.Or(compareForwards(a, b), compareTargets(a, b)) < 0 }
func linksByTarget(a, b *Link) bool  { return cmp.Or(compareTargets(a, b), compareForwards(a, b)) < 0 }

func (v *Version) hint() uint64       { return table.Hint(string(v.Room), 0) }
func (v *Version) offsetHint() uint64 { return uint64(v.Message.Offset) }
func (v *Version) parts() []string {
	return []string{string(v.Room), hex(v.First), hex(v.Message.MessageID)}
}

func versionsByOriginal(a, b *Version) bool {
	return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.First, b.First),
		cmp.Compare(a.Message.MessageID, b.Message.MessageID)) < 0
}

func versionsByOffset(a, b *Version) bool { return a.Message.Offset < b.Message.Offset }

// Table has the links, and the versions of their originals. It is a copy-on-write value: Copy takes O(1). Callers must
// not change the rows that it returns.
type Table struct {
	links    table.Tupled[Link]
	versions table.Tupled[Version]

	// Derived by Reindex.
	byTarget   table.Index[Link]
	unresolved table.Index[Link] // by target too
	byOffset   table.Index[Version]
}

// New returns an empty table whose rows have two prefixes.
func New(link, version byte) Table {
	return Table{
		links:    table.NewTupled(link, (*Link).hint, linksByForward, (*Link).parts, (*Link).code),
		versions: table.NewTupled(version, (*Version).hint, versionsByOriginal, (*Version).parts, (*Version).code),

		byTarget:   table.NewIndex((*Link).targetHint, linksByTarget),
		unresolved: table.NewIndex((*Link).targetHint, linksByTarget),
		byOffset:   table.NewIndex((*Version).offsetHint, versionsByOffset),
	}
}

// Rows returns the tables that are saved.
func (t *Table) Rows() (links, versions table.Rows) { return t.links, t.versions }

// Copy returns an independent copy in O(1). Only the owner of t may call it.
func (t *Table) Copy() Table {
	return Table{
		table.Copy(t.links), table.Copy(t.versions),
		table.Copy(t.byTarget), table.Copy(t.unresolved), table.Copy(t.byOffset),
	}
}

// Reindex builds what is derived, after the rows are loaded.
func (t *Table) Reindex() {
	t.links.Scan(func(l *Link) bool {
		t.index(l)
		return true
	})
	t.versions.Scan(func(v *Version) bool {
		t.byOffset.Set(v)
		return true
	})
}

func (t *Table) index(l *Link) {
	t.byTarget.Set(l)
	if l.Unresolved {
		t.unresolved.Set(l)
	}
}

// Links yields all links, by their forwards.
func (t *Table) Links() iter.Seq[*Link] {
	return func(yield func(*Link) bool) { t.links.Scan(yield) }
}

// LinksOf returns the links of one version of a message. The original of a link may have no versions.
func (t *Table) LinksOf(room event.RoomID, id uint64) []*Link {
	like := &Link{Room: room}
	like.Message.MessageID = id
	return table.While(t.links.From, like, func(l *Link) bool { return compareForwards(l, like) == 0 })
}

// OriginalsOf returns the originals of one version of a message, by room and id. Each has at least one version.
func (t *Table) OriginalsOf(room event.RoomID, id uint64) (originals []event.Original) {
	for _, link := range t.LinksOf(room, id) {
		original := event.Original{Room: link.ToRoom, MessageID: link.ToID}
		for _, v := range t.versionsOf(link.ToRoom, link.ToID) {
			original.Versions = append(original.Versions, v.Message)
		}
		if len(original.Versions) > 0 && !link.Unresolved {
			originals = append(originals, original)
		}
	}
	return originals
}

// ForwardsOf returns the links to the message that has a version at an offset.
func (t *Table) ForwardsOf(version event.Offset) []*Link {
	if v := t.versionAt(version); v != nil {
		return t.linksTo(v.Room, v.First)
	}
	return nil
}

// IsOriginal reports whether an event is a version of an original.
func (t *Table) IsOriginal(version event.Offset) bool { return t.versionAt(version) != nil }

// CountVersions returns how many versions all originals have.
func (t *Table) CountVersions() int { return t.versions.Len() }

// VersionsFrom yields the versions of originals in the order of the log, from an offset on.
func (t *Table) VersionsFrom(first event.Offset) iter.Seq[*Version] {
	like := new(Version)
	like.Message.Offset = first
	return func(yield func(*Version) bool) { t.byOffset.From(like, yield) }
}

// Unresolved yields the links whose originals have yet to be looked up.
func (t *Table) Unresolved() iter.Seq[*Link] {
	return func(yield func(*Link) bool) { t.unresolved.Scan(yield) }
}

// HasUnresolved reports whether the original of a link has yet to be looked up.
func (t *Table) HasUnresolved() bool { return t.unresolved.Len() > 0 }

// HasUnresolvedInto is HasUnresolved for the links that lead into a room.
func (t *Table) HasUnresolvedInto(room event.RoomID) (has bool) {
	if t.HasUnresolved() {
		t.unresolved.From(&Link{ToRoom: room}, func(l *Link) bool {
			has = l.ToRoom == room
			return false
		})
	}
	return has
}

func (t *Table) versionAt(offset event.Offset) *Version {
	like := new(Version)
	like.Message.Offset = offset
	return t.byOffset.Get(like)
}

func (t *Table) versionsOf(room event.RoomID, first uint64) []*Version {
	isOfOriginal := func(v *Version) bool { return v.Room == room && v.First == first }
	return table.While(t.versions.From, &Version{Room: room, First: first}, isOfOriginal)
}

func (t *Table) versionsIn(room event.RoomID) []*Version {
	return table.While(t.versions.From, &Version{Room: room}, func(v *Version) bool { return v.Room == room })
}

// linksTo returns the links to an original, without the unresolved ones.
func (t *Table) linksTo(room event.RoomID, first uint64) (links []*Link) {
	t.eachLinkTo(room, first, func(l *Link) bool {
		links = append(links, l)
		return true
	})
	return links
}

func (t *Table) eachLinkTo(room event.RoomID, first uint64, visit func(*Link) bool) {
	t.byTarget.From(&Link{ToRoom: room, ToID: first}, func(l *Link) bool {
		return l.ToRoom == room && l.ToID == first && (l.Unresolved || visit(l))
	})
}

func (t *Table) isLinked(room event.RoomID, first uint64) (linked bool) {
	t.eachLinkTo(room, first, func(*Link) bool {
		linked = true
		return false
	})
	return linked
}

func (t *Table) hasVersions(room event.RoomID, first uint64) (has bool) {
	t.versions.From(&Version{Room: room, First: first}, func(v *Version) bool {
		has = v.Room == room && v.First == first
		return false
	})
	return has
}
