package pool

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/policy"
)

// CreateAddIn registers an add-in. An empty ID gets a new one.
type CreateAddIn struct {
	ID   event.AddInID   `wire:"1"`
	Info event.AddInInfo `wire:"2"`
}

// ChangeAddIn replaces the fields of an add-in.
type ChangeAddIn struct {
	ID       event.AddInID   `wire:"1"`
	Info     event.AddInInfo `wire:"2"`
	Revision event.Offset    `wire:"3"`
}

// RemoveAddIn removes an add-in that no room uses.
type RemoveAddIn struct {
	ID event.AddInID `wire:"1"`
}

// Limits of add-ins.
const (
	MaxAddIns    = 1000
	maxAddInName = 50  // characters, as in Microsoft's server
	maxAddInURL  = 255 // bytes, as in Microsoft's server
)

// checkAddIn refuses invalid fields of an add-in, and trims its name.
func (d Decider) checkAddIn(id event.AddInID, info *event.AddInInfo) error {
	info.Name = strings.TrimSpace(info.Name)
	if err := rules.CheckTitle("add-in", info.Name, maxAddInName); err != nil {
		return refusal.AsRefusal(err).InField("name")
	}
	if other, taken := d.State.AddInByName(info.Name); taken && other.ID != id {
		return refusal.Refuse(refusal.CodeConflict,
			"cannot save add-in %q: another add-in has this name", info.Name).Breaks("R12", "").InField("name")
	}
	if len(info.URL) > maxAddInURL {
		return refusal.Refuse(refusal.CodeTooLarge,
			"cannot save add-in %q: the URL has %d bytes; the maximum is %d", info.Name, len(info.URL), maxAddInURL).
			InField("url")
	}
	if err := policy.CheckURL("URL", info.URL); err != nil {
		return refusal.Refuse(refusal.CodeInvalid, "cannot save add-in %q: %v", info.Name, err).InField("url")
	}
	return nil
}

func (d Decider) CreateAddIn(c *CreateAddIn) (rules.Decision, error) {
	raw, err := d.FreshID("create the add-in", string(c.ID))
	if err != nil {
		return rules.Decision{}, err
	}
	id := event.AddInID(raw)
	if _, exists := d.State.Reg.AddIn(id); exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot create the add-in: there is already one with the id %s", id)
	}
	info := c.Info
	if err := d.checkAddIn(id, &info); err != nil {
		return rules.Decision{}, err
	}
	if rules.Count(d.State.AddIns()) >= MaxAddIns {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot create the add-in: there are %d already, which is the maximum", MaxAddIns)
	}
	return d.One("", &event.AddInCreated{AddIn: id, Info: info}, rules.Result{AddIn: id})
}

func (d Decider) ChangeAddIn(c *ChangeAddIn) (rules.Decision, error) {
	old, ok := d.State.Reg.AddIn(c.ID)
	if !ok {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot change the add-in: there is none with the id %q", c.ID)
	}
	if err := refusal.Changed("add-in "+old.Info.Name, "addin get", c.Revision, old.Revision); err != nil {
		return rules.Decision{}, err
	}
	info := c.Info
	if err := d.checkAddIn(c.ID, &info); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.AddInChanged{AddIn: c.ID, Info: info}, rules.Result{AddIn: c.ID})
}

func (d Decider) RemoveAddIn(c *RemoveAddIn) (rules.Decision, error) {
	old, ok := d.State.Reg.AddIn(c.ID)
	if !ok {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot remove the add-in: there is none with the id %q", c.ID)
	}
	var user *state.Room
	d.State.RoomTable.Scan(func(r *state.Room) bool {
		if r.Info.AddIn == string(c.ID) {
			user = r
		}
		return user == nil
	})
	if user != nil {
		return rules.Decision{}, refusal.InRoom(user.ID, refusal.CodeConflict, "cannot remove add-in %q: it is in use, for example by room %q", old.Info.Name, user.Info.Name)
	}
	return d.One("", &event.AddInRemoved{AddIn: c.ID, Name: old.Info.Name}, rules.Result{AddIn: c.ID})
}
