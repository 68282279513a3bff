package accounts

import (
	"reflect"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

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

// RuleOvertaken is the rule for overtaken directory syncs.
const RuleOvertaken = "D9"

func (d Decider) SetDirectory(c *SetDirectory) (rules.Decision, error) {
	if err := rules.CheckTitle("directory", c.Directory, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	i := &c.Info
	for _, text := range append([]string{i.URL, i.BindDN, i.Base}, i.AddressFrom...) {
		if err := rules.CheckLine("a name in the settings of the directory", text, rules.MaxDescriptionBytes); err != nil {
			return rules.Decision{}, err
		}
	}
	if err := rules.CheckLine("the filter of the directory", i.Filter, maxPeopleFilterBytes); err != nil {
		return rules.Decision{}, err
	}
	old := d.State.SourceTable.Get(c.Directory)
	switch {
	case i.URL == "" || i.BindDN == "" || i.Base == "" || len(c.Secret.Sealed) == 0:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set directory %q: it needs a URL, a bind DN with its password, and a base", c.Directory)
	case len(i.CA) > maxCABytes || len(c.Secret.Sealed) > maxSealed || len(i.AddressFrom) > maxFromList || i.Every > maxEvery:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot set directory %q: the limits are %d bytes of certificates, %d of the sealed password, %d attributes for the address, and a year between runs",
			c.Directory, maxCABytes, maxSealed, maxFromList)
	case old == nil && d.State.SourceTable.Len() >= MaxSources:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot set directory %q: there are %d already, which is the maximum; remove one first", c.Directory, MaxSources)
	case old != nil:
		if err := stale("change the directory", "directory get", c.Revision, old.Revision); err != nil {
			return rules.Decision{}, err
		}
		if reflect.DeepEqual(old.Info, c.Info) && slices.Equal(old.Secret.Sealed, c.Secret.Sealed) {
			return rules.Decision{}, nil
		}
	}
	return d.One("", &event.DirectorySet{Directory: c.Directory, Info: c.Info, Secret: c.Secret}, rules.Result{})
}

// NoSource returns the refusal for a directory that does not exist.
func NoSource(name string) error {
	return refusal.Refuse(refusal.CodeNotFound, "there is no directory %q", name)
}

func (d Decider) RemoveDirectory(c *RemoveDirectory) (rules.Decision, error) {
	if d.State.SourceTable.Get(c.Directory) == nil {
		return rules.Decision{}, NoSource(c.Directory)
	}
	return d.One("", &event.DirectoryRemoved{Directory: c.Directory}, rules.Result{})
}

// SyncDirectory decides one step of a directory sync.
//
// Rule D9: A step of a [directory sync](../administer/ldap.md) is refused if, since that sync began, the directory's
// settings were changed or another sync has changed something.
func (d Decider) SyncDirectory(c *SyncDirectory) (rules.Decision, error) {
	switch x := d.State.SourceTable.Get(c.Directory); {
	case x == nil:
		return rules.Decision{}, NoSource(c.Directory)
	case x.Serial != c.Serial:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "directory %q was changed, or read by another run, since this run began", c.Directory).Breaks(RuleOvertaken, "")
	}
	out, err := d.ImportDirectory(&ImportDirectory{Rows: c.Rows})
	if err != nil {
		return out, err
	}
	out.Events = slices.Insert(out.Events, 0, d.Draft("", new(c.DirectorySynced)))
	return out, nil
}
