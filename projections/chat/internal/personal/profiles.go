package personal

import (
	"parley/log/event"
	"parley/projections/internal/table"
)

// Profile is what a user has said of themselves.
//
//wiregen:method code
type Profile struct {
	user   event.Principal `wire:"1"`
	Title  string          `wire:"2"`
	Status string          `wire:"3"`
	// Picture is the offset of the event that contains the picture; 0: there is none.
	Picture event.Offset `wire:"4"`
	Texts   event.Offset `wire:"5"` // of the event.ProfileSet that contains the title and the status
	// Checksum is that of the event.PictureSynced; 0: the picture is not from a directory.
	Checksum uint64 `wire:"6"`
	// StatusUntil is when the status ends; 0: never. No event follows then, so readers use StatusAt.
	StatusUntil event.Time `wire:"7"`
}

// StatusAt returns the status and its end, or nothing if it has ended by a time.
func (p Profile) StatusAt(now event.Time) (status string, until event.Time) {
	if p.Status == "" || p.StatusUntil != 0 && p.StatusUntil <= now {
		return "", 0
	}
	return p.Status, p.StatusUntil
}

// clearing is the row of a person whose profile an administrator has cleared. It outlives the account.
//
//wiregen:method code
type clearing struct {
	person event.UserID `wire:"1"`
	offset event.Offset `wire:"2"`
	erased bool         `wire:"3"` // an event.ErasureOrdered names the person
}

// Profiles has the profiles of all users. It is a copy-on-write value: Copy takes O(1).
type Profiles struct {
	profiles  table.Keyed[event.Principal, Profile]
	clearings table.Keyed[event.UserID, clearing]
}

// NewProfiles returns no profiles. The arguments are the row prefixes of the two tables.
func NewProfiles(profileRows, clearingRows byte) Profiles {
	return Profiles{
		profiles: table.NewKeyed(profileRows, skipScheme,
			func(p *Profile) event.Principal { return p.user }, (*Profile).code),
		clearings: table.NewKeyed(clearingRows, 0,
			func(c *clearing) event.UserID { return c.person }, (*clearing).code),
	}
}

// Rows returns the two tables.
func (p *Profiles) Rows() (profiles, clearings table.Rows) { return p.profiles, p.clearings }

// Copy returns an independent copy. Only the owner of p may call it.
func (p *Profiles) Copy() Profiles { return Profiles{table.Copy(p.profiles), table.Copy(p.clearings)} }

// Fold applies a ProfileSet, a PictureSet or a PictureSynced to the profile of a user.
func (p *Profiles) Fold(save table.Saver, user event.Principal, e *event.Envelope) {
	profile := p.Of(user)
	profile.user = user
	switch v := e.Event.(type) {
	case *event.ProfileSet:
		profile.Title, profile.Status, profile.Texts = v.Title, v.Status, e.Offset
		profile.StatusUntil = v.StatusUntil
	case *event.PictureSet:
		profile.Picture, profile.Checksum = e.Offset, 0
		if v.Removed {
			profile.Picture = 0
		}
	case *event.PictureSynced:
		profile.Picture, profile.Checksum = e.Offset, v.Checksum
		if v.Checksum == 0 {
			profile.Picture = 0
		}
	}
	p.profiles.Put(save, &profile)
}

// Clear applies a ProfileCleared at an offset.
func (p *Profiles) Clear(save table.Saver, v *event.ProfileCleared, at event.Offset) {
	p.Forget(save, v.User)
	p.clearings.Put(save, &clearing{v.Person, at, p.IsErased(v.Person)})
}

// Rename moves the profile of a user to a new address.
func (p *Profiles) Rename(save table.Saver, from, to event.Principal) {
	if profile, exists := p.profiles.Value(from); exists {
		profile.user = to
		p.profiles.Put(save, &profile)
		p.Forget(save, from)
	}
}

// ChangeID keeps the clearing of a person who gets another id, as from a directory. An empty id changes nothing.
func (p *Profiles) ChangeID(save table.Saver, from, to event.UserID) {
	if at := p.ClearedAt(from); at != 0 && to != "" && to != from {
		p.clearings.Put(save, &clearing{to, max(at, p.ClearedAt(to)), p.IsErased(from) || p.IsErased(to)})
		p.clearings.Remove(save, from)
	}
}

// ForgetTexts empties the title and the status of a user, as if their event had been erased before it was folded.
func (p *Profiles) ForgetTexts(user event.Principal) {
	if profile, exists := p.profiles.Value(user); exists {
		profile.Title, profile.Status = "", ""
		p.profiles.Put(nil, &profile)
	}
}

// Forget removes the profile of a user.
func (p *Profiles) Forget(save table.Saver, user event.Principal) { p.profiles.Remove(save, user) }

// Of returns the profile of a user, which may be empty.
func (p *Profiles) Of(user event.Principal) Profile {
	profile, _ := p.profiles.Value(user)
	return profile
}

// ClearedAt returns the offset of the last ProfileCleared of a person, 0 if there is none.
func (p *Profiles) ClearedAt(person event.UserID) event.Offset {
	last, _ := p.clearings.Value(person)
	return last.offset
}

// MarkErased notes an ErasureOrdered.
func (p *Profiles) MarkErased(save table.Saver, person event.UserID) {
	p.clearings.Put(save, &clearing{person, p.ClearedAt(person), true})
}

// IsErased reports whether the erasure of a person was ever ordered.
func (p *Profiles) IsErased(person event.UserID) bool {
	last, _ := p.clearings.Value(person)
	return last.erased
}
