package state

import (
	"iter"
	"slices"

	"parley/log/event"
)

// Source is an LDAP directory that accounts, groups and units come from.
//
//wiregen:method code
type Source struct {
	Name     string              `wire:"1"`
	Info     event.DirectoryInfo `wire:"2"`
	Secret   event.Secret        `wire:"3"` // the password of Info.BindDN, sealed
	Revision event.Offset        `wire:"4"`
	SetAt    event.Time          `wire:"5"`
	Serial   uint64              `wire:"6"` // grows with each change of the source and each SyncDirectory
	Mark     event.DirectoryMark `wire:"7"` // of the last read that changed something
}

func (s *State) foldSource(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.DirectorySet:
		x := Source{Name: v.Directory, Info: v.Info, Secret: v.Secret, Revision: e.Offset, SetAt: e.At, Serial: uint64(e.Offset)}
		if old := s.SourceTable.Get(v.Directory); old != nil {
			x.Mark = old.Mark
		}
		s.SourceTable.Put(save, &x)
	case *event.DirectoryRemoved:
		if s.SourceTable.Get(v.Directory) == nil {
			return contradiction("there is no directory %q", v.Directory)
		}
		s.SourceTable.Remove(save, v.Directory)
	case *event.DirectorySynced:
		x, ok := s.SourceTable.Value(v.Directory)
		if !ok {
			return contradiction("there is no directory %q", v.Directory)
		}
		x.Serial, x.Mark = x.Serial+1, v.Mark
		s.SourceTable.Put(save, &x)
	}
	return nil
}

// Source returns a directory.
func (s *State) Source(name string) (Source, bool) { return s.SourceTable.Value(name) }

// Sources returns the directories, by name.
func (s *State) Sources() iter.Seq[Source] { return s.SourceTable.All() }

// Named reports whether a group or unit has a role in a room or a policy, or a category or a wall names it.
func (s *State) Named(p event.Principal) (named bool) {
	named = s.Grants.hasAny(p) || s.Book.Granted(p) != ""
	if r, ok := s.Dir.Find(p); ok && !named {
		s.CategoryTable.Scan(func(g *CategoryRow) bool {
			named = slices.Contains(g.Allowed.Shared, r) || slices.Contains(g.Denied.Shared, r) || slices.Contains(g.Creators.Shared, r)
			return !named
		})
	}
	return named || len(s.WallsNaming(p)) > 0
}
