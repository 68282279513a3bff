package accounts

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/personal"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of one contact list.
const (
	MaxContacts      = 250
	MaxContactGroups = 63 // also the highest id of a group
	maxContactText   = 256
)

// ChangeContacts causes no event if the list stays as it is.
func (d Decider) ChangeContacts(c *chatcmd.ChangeContacts) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	change, before := c.Change, d.State.Personal.Contacts(d.By)
	if err := checkContactChange(&change); err != nil {
		return rules.Decision{}, err
	}
	kept := before.After(&event.ContactChange{Clear: change.Clear, RemovedGroups: change.RemovedGroups}).Groups()
	var err error
	if change.Groups, err = numberGroups(kept, change.Groups); err != nil {
		return rules.Decision{}, err
	}
	after := before.After(&change)
	if len(after.Contacts()) > MaxContacts {
		return rules.Decision{}, tooManyContacts()
	}
	if err := checkMemberships(after.Groups(), change.Contacts); err != nil {
		return rules.Decision{}, err
	}
	if after.SameEntries(before) {
		return rules.Decision{}, nil
	}
	return d.One("", &event.ContactsChanged{Change: change}, rules.Result{})
}

func tooManyContacts() error {
	return refusal.Refuse(refusal.CodeTooLarge, "a contact list has at most %d contacts; remove one first", MaxContacts)
}

func tooManyGroups() error {
	return refusal.Refuse(refusal.CodeTooLarge,
		"a contact list has at most %d groups; remove one first", MaxContactGroups)
}

// checkContactChange checks what does not depend on the list.
func checkContactChange(change *event.ContactChange) error {
	switch {
	case max(len(change.Contacts), len(change.Removed)) > MaxContacts:
		return tooManyContacts()
	case max(len(change.Groups), len(change.RemovedGroups)) > MaxContactGroups:
		return tooManyGroups()
	case slices.Contains(change.RemovedGroups, personal.DefaultGroup):
		return refusal.Refuse(refusal.CodeInvalid, "the default group of a contact list cannot be removed")
	}
	for _, address := range change.Removed {
		if err := checkContactAddress(address); err != nil {
			return err
		}
	}
	for _, c := range change.Contacts {
		if err := checkContactAddress(c.Address); err != nil {
			return err
		}
		if err := checkContactTexts("contact", c.Name, c.ExternalURI); err != nil {
			return err
		}
	}
	for _, g := range change.Groups {
		if g.Name == "" || g.ID > MaxContactGroups {
			return refusal.Refuse(refusal.CodeInvalid,
				"a group of contacts needs a name, and an id of at most %d", MaxContactGroups)
		}
		if err := checkContactTexts("group", g.Name, g.ExternalURI); err != nil {
			return err
		}
	}
	return nil
}

func checkContactAddress(address event.Principal) error {
	if !state.IsUser(address) {
		return refusal.Refuse(refusal.CodeInvalid, "a contact needs an address such as sip:name@example.com")
	}
	return rules.CheckLine("the address of a contact", string(address), maxContactText)
}

func checkContactTexts(what, name, externalURI string) error {
	if err := rules.CheckLine("the name of a "+what, name, maxContactText); err != nil {
		return err
	}
	return rules.CheckLine("the external URI of a "+what, externalURI, maxContactText)
}

// numberGroups returns the groups of a change with an id each. Clients tell groups apart by name, so names are unique.
func numberGroups(kept, changed []event.ContactGroup) ([]event.ContactGroup, error) {
	var numbered []event.ContactGroup
	for _, g := range changed {
		namesake := slices.IndexFunc(kept, func(k event.ContactGroup) bool { return k.Name == g.Name })
		switch {
		case namesake >= 0 && g.ID == 0:
			g.ID = kept[namesake].ID
		case namesake >= 0 && g.ID != kept[namesake].ID:
			return nil, refusal.Refuse(refusal.CodeConflict,
				"the contact list has a group of this name; choose another")
		case g.ID == 0:
			for g.ID = 1; hasGroup(kept, g.ID) || hasGroup(changed, g.ID); {
				g.ID++
			}
		}
		if g.ID > MaxContactGroups {
			return nil, tooManyGroups()
		}
		kept = append(slices.DeleteFunc(kept, func(k event.ContactGroup) bool { return k.ID == g.ID }), g)
		numbered = append(numbered, g)
	}
	return numbered, nil
}

func hasGroup(groups []event.ContactGroup, id uint64) bool {
	return slices.ContainsFunc(groups, func(g event.ContactGroup) bool { return g.ID == id })
}

func checkMemberships(groups []event.ContactGroup, contacts []event.Contact) error {
	for _, c := range contacts {
		if len(c.Groups) > MaxContactGroups {
			return tooManyGroups()
		}
		for _, id := range c.Groups {
			if !hasGroup(groups, id) {
				return refusal.Refuse(refusal.CodeNotFound, "the contact list has no group %d; add it first", id)
			}
		}
	}
	return nil
}

// PublishStatus causes an event for each sign-in whose status changes.
func (d Decider) PublishStatus(c *chatcmd.PublishStatus) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	known := []event.Availability{"", event.AvailabilityAway, event.AvailabilityBusy, event.AvailabilityDoNotDisturb,
		event.AvailabilityOffline}
	if !slices.Contains(known, c.Status.Chosen) || !slices.Contains(known, c.Status.Detected) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "a status is empty or one of %v", known[1:])
	}
	own := d.State.FindSignIn(d.By, c.SignIn)
	if c.OnlyStream {
		return d.publishStream(own, c.HasStream)
	}
	if own == nil || own.Door != event.DoorSIP && !own.InBrowser() {
		return rules.Decision{}, refusal.Refuse(refusal.CodeUnavailable,
			"cannot publish the status: the pool does not know the device yet, or no longer; try again")
	}
	var out rules.Decision
	for in := range d.State.SignIns(d.By) {
		status := in.Status
		switch {
		case in.SignIn == c.SignIn && c.KeepChoice:
			status.Detected = c.Status.Detected
		case in.SignIn == c.SignIn:
			status = c.Status
		case c.Overrule:
			status.Chosen = ""
		}
		if status != in.Status {
			published := &event.StatusPublished{SignIn: in.SignIn, Status: status, StreamNode: d.streamNode(&in)}
			out.Events = append(out.Events, d.Draft("", published))
		}
	}
	return out, nil
}

// streamNode returns the node on which the browser of a sign-in has a stream, or "".
func (d Decider) streamNode(in *state.SignedIn) event.NodeID {
	if d.State.HasStream(in) {
		return in.StreamNode
	}
	return ""
}

// publishStream causes an event only for the first node that has a stream of a browser, and for the end of that stream.
func (d Decider) publishStream(in *state.SignedIn, isOpen bool) (rules.Decision, error) {
	if in == nil || !in.InBrowser() {
		return rules.Decision{}, nil
	}
	published := &event.StatusPublished{SignIn: in.SignIn, Status: in.Status}
	switch node := d.streamNode(in); {
	case isOpen && node == "":
		published.StreamNode = d.Node
	case isOpen || node != d.Node:
		return rules.Decision{}, nil
	}
	return d.One("", published, rules.Result{})
}
