package chat

import (
	"iter"
	"reflect"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory/bulk"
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

// SetDirectory adds a directory or replaces it. Revision 0 skips the check for a concurrent change.
type SetDirectory struct {
	Directory string              `wire:"1"`
	Info      event.DirectoryInfo `wire:"2"`
	Secret    event.Secret        `wire:"3"`
	Revision  event.Offset        `wire:"4"`
}

// RemoveDirectory removes a directory. Its accounts, groups and units stay as they are.
type RemoveDirectory struct {
	Directory string `wire:"1"`
}

// SyncDirectory is ImportDirectory for one step of a run. Serial is that of the source before the directory was read, plus the steps
// since. Another one is a conflict, so an older read never undoes a newer one, whichever node has made it.
type SyncDirectory struct {
	event.DirectorySynced
	Serial uint64
	Rows   []bulk.Row
}

func (m *SyncDirectory) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Directory)
	c.Sub(2, m.Mark.Code)
	c.Bool(3, &m.Confirmed)
	wire.Uint(c, 4, &m.Serial)
	wire.Subs(c, 5, &m.Rows, (*bulk.Row).Code)
}

// Limits of directories.
const (
	MaxSources  = 64
	maxCABytes  = 256 << 10
	maxSealed   = 2048
	maxEvery    = 366 * 24 * 3600
	maxFromList = 16
)

// MaxDirectoryServers is how many servers one directory can have.
const MaxDirectoryServers = 8

// maxPeopleFilterBytes leaves room for a filter that names some dozens of groups.
const maxPeopleFilterBytes = 8192

// RuleOvertaken is the rule that a run ends when its directory was changed, or read by another run, since it began.
const RuleOvertaken = "D9"

func (d *decider) setDirectory(c *SetDirectory) (Decision, error) {
	if err := checkTitle("directory", c.Directory, MaxNameCharacters); err != nil {
		return Decision{}, err
	}
	i := &c.Info
	for _, text := range append([]string{i.URL, i.BindDN, i.Base}, i.AddressFrom...) {
		if err := checkLine("a name in the settings of the directory", text, MaxDescriptionBytes); err != nil {
			return Decision{}, err
		}
	}
	if err := checkLine("the filter of the directory", i.Filter, maxPeopleFilterBytes); err != nil {
		return Decision{}, err
	}
	old := d.s.sources.Get(c.Directory)
	switch {
	case i.URL == "" || i.BindDN == "" || i.Base == "" || len(c.Secret.Sealed) == 0:
		return Decision{}, Refuse(CodeInvalid, "cannot set directory %q: it needs a URL, a bind DN with its password, and a base", c.Directory)
	case len(i.CA) > maxCABytes || len(c.Secret.Sealed) > maxSealed || len(i.AddressFrom) > maxFromList || i.Every > maxEvery:
		return Decision{}, Refuse(CodeTooLarge, "cannot set directory %q: the limits are %d bytes of certificates, %d of the sealed password, %d attributes for the address, and a year between runs",
			c.Directory, maxCABytes, maxSealed, maxFromList)
	case old == nil && d.s.sources.Len() >= MaxSources:
		return Decision{}, Refuse(CodeTooLarge, "cannot set directory %q: there are %d already, which is the maximum; remove one first", c.Directory, MaxSources)
	case old != nil:
		if err := stale("change the directory", "directory get", c.Revision, old.Revision); err != nil {
			return Decision{}, err
		}
		if reflect.DeepEqual(old.Info, c.Info) && slices.Equal(old.Secret.Sealed, c.Secret.Sealed) {
			return Decision{}, nil
		}
	}
	return d.one("", &event.DirectorySet{Directory: c.Directory, Info: c.Info, Secret: c.Secret}, Result{})
}

// NoSource returns the refusal for a directory that does not exist.
func NoSource(name string) error { return Refuse(CodeNotFound, "there is no directory %q", name) }

func (d *decider) removeDirectory(c *RemoveDirectory) (Decision, error) {
	if d.s.sources.Get(c.Directory) == nil {
		return Decision{}, NoSource(c.Directory)
	}
	return d.one("", &event.DirectoryRemoved{Directory: c.Directory}, Result{})
}

func (d *decider) syncDirectory(c *SyncDirectory) (Decision, error) {
	switch x := d.s.sources.Get(c.Directory); {
	case x == nil:
		return Decision{}, NoSource(c.Directory)
	case x.Serial != c.Serial:
		return Decision{}, Refuse(CodeConflict, "directory %q was changed, or read by another run, since this run began", c.Directory).Breaks(RuleOvertaken, "")
	}
	out, err := d.importDirectory(&ImportDirectory{Rows: c.Rows})
	if err != nil {
		return out, err
	}
	out.Events = slices.Insert(out.Events, 0, d.draft("", new(c.DirectorySynced)))
	return out, nil
}

func (s *State) foldSource(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.DirectorySet:
		x := Source{Name: v.Directory, Info: v.Info, Secret: v.Secret, Revision: e.Offset, SetAt: e.At, Serial: uint64(e.Offset)}
		if old := s.sources.Get(v.Directory); old != nil {
			x.Mark = old.Mark
		}
		s.sources.Put(save, &x)
	case *event.DirectoryRemoved:
		if s.sources.Get(v.Directory) == nil {
			return contradiction("there is no directory %q", v.Directory)
		}
		s.sources.Remove(save, v.Directory)
	case *event.DirectorySynced:
		x, ok := s.sources.Value(v.Directory)
		if !ok {
			return contradiction("there is no directory %q", v.Directory)
		}
		x.Serial, x.Mark = x.Serial+1, v.Mark
		s.sources.Put(save, &x)
	}
	return nil
}

// Source returns a directory.
func (s *State) Source(name string) (Source, bool) { return s.sources.Value(name) }

// Sources returns the directories, by name.
func (s *State) Sources() iter.Seq[Source] { return s.sources.All() }

// Named reports whether a group or unit has a role in a room, or a category or a wall names it.
func (s *State) Named(p event.Principal) (named bool) {
	s.grantsOf.From(&grant{principal: p}, func(g *grant) bool { named = g.principal == p; return false })
	if r, ok := s.dir.Find(p); ok && !named {
		s.categories.Scan(func(g *category) bool {
			named = slices.Contains(g.allowed.shared, r) || slices.Contains(g.denied.shared, r) || slices.Contains(g.creators.shared, r)
			return !named
		})
	}
	return named || len(s.wallsNaming(p)) > 0
}
