package accounts

import (
	"strings"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// Limits of a profile.
const (
	MaxProfileCharacters = 100 // of the title, and of the status
	MaxPictureBytes      = 48 << 10
)

func (d Decider) SetProfile(c *chatcmd.SetProfile) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	set := &event.ProfileSet{Title: strings.TrimSpace(c.Title), Status: strings.TrimSpace(c.Status)}
	if err := checkProfileText("the title", set.Title); err != nil {
		return rules.Decision{}, err
	}
	if err := checkProfileText("the status", set.Status); err != nil {
		return rules.Decision{}, err
	}
	if set.Status != "" {
		set.StatusUntil = c.StatusUntil
	}
	old := d.State.Profiles.Of(d.By)
	if old.Title == set.Title && old.Status == set.Status && old.StatusUntil == set.StatusUntil {
		return rules.Decision{}, nil
	}
	return d.One("", set, rules.Result{})
}

func checkProfileText(what, text string) error {
	if n := utf8.RuneCountInString(text); n > MaxProfileCharacters {
		return refusal.Refuse(refusal.CodeTooLarge,
			"%s has %d characters; the maximum is %d", what, n, MaxProfileCharacters)
	}
	return rules.CheckLine(what, text, MaxProfileCharacters*utf8.UTFMax)
}

func (d Decider) SetPicture(c *chatcmd.SetPicture) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if err := checkPicture(c.JPEG); err != nil {
		return rules.Decision{}, err
	}
	if d.State.HasDirectoryPicture(d.By) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden,
			"cannot change the picture: it comes from the directory")
	}
	removes := len(c.JPEG) == 0
	if removes && d.State.Profiles.Of(d.By).Picture == 0 {
		return rules.Decision{}, nil
	}
	return d.One("", &event.PictureSet{Removed: removes, JPEG: c.JPEG}, rules.Result{})
}

func checkPicture(jpeg []byte) error {
	if len(jpeg) > MaxPictureBytes {
		return refusal.Refuse(refusal.CodeTooLarge,
			"the picture has %d bytes; the maximum is %d", len(jpeg), MaxPictureBytes)
	}
	return nil
}

func (d Decider) SyncPicture(c *chatcmd.SyncPicture) (rules.Decision, error) {
	u, exists := d.State.UserByID(c.Person)
	if !exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "no account has the id %.64q", c.Person)
	}
	if err := checkPicture(c.JPEG); err != nil {
		return rules.Decision{}, err
	}
	if d.State.Profiles.Of(u.URI).Checksum == c.Checksum || d.State.Profiles.IsErased(c.Person) {
		return rules.Decision{}, nil
	}
	return d.One("", &event.PictureSynced{User: u.URI, Checksum: c.Checksum, JPEG: c.JPEG}, rules.Result{})
}

func (d Decider) ClearProfile(c *chatcmd.ClearProfile) (rules.Decision, error) {
	user := d.State.PeopleTable.Name(c.Person)
	if user == "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot clear the profile: nobody has had the id %.64q", c.Person)
	}
	return d.One("", &event.ProfileCleared{User: user, Person: c.Person}, rules.Result{})
}

func (d Decider) OrderErasure(c *chatcmd.OrderErasure) (rules.Decision, error) {
	if len(c.Addresses) == 0 || c.UpTo == 0 || c.UpTo > d.State.Offset() {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"an erasure needs the addresses of a person, and an offset that is in the audit log")
	}
	order := event.ErasureOrdered(*c)
	if c.Person == "" {
		return d.One("", &order, rules.Result{})
	}
	cleared, err := d.ClearProfile(&chatcmd.ClearProfile{Person: c.Person})
	if err != nil {
		return rules.Decision{}, err
	}
	order.User = d.State.PeopleTable.Name(c.Person)
	return rules.Decision{Events: append([]event.Draft{d.Draft("", &order)}, cleared.Events...)}, nil
}
