package chat

import (
	"iter"
	"strings"

	"parley/log/event"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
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
func (d *decider) checkAddIn(id event.AddInID, info *event.AddInInfo) error {
	info.Name = strings.TrimSpace(info.Name)
	if err := checkTitle("add-in", info.Name, maxAddInName); err != nil {
		return err
	}
	if other, taken := d.s.AddInByName(info.Name); taken && other.ID != id {
		return Refuse(CodeConflict, "cannot save add-in %q: another add-in has this name", info.Name).Breaks("R12", "")
	}
	if len(info.URL) > maxAddInURL {
		return Refuse(CodeTooLarge, "cannot save add-in %q: the URL has %d bytes; the maximum is %d", info.Name, len(info.URL), maxAddInURL)
	}
	if err := policy.CheckURL("URL", info.URL); err != nil {
		return Refuse(CodeInvalid, "cannot save add-in %q: %v", info.Name, err)
	}
	return nil
}

func (d *decider) createAddIn(c *CreateAddIn) (Decision, error) {
	raw, err := d.freshID("create the add-in", string(c.ID))
	if err != nil {
		return Decision{}, err
	}
	id := event.AddInID(raw)
	if _, exists := d.s.reg.AddIn(id); exists {
		return Decision{}, Refuse(CodeConflict, "cannot create the add-in: there is already one with the id %s", id)
	}
	info := c.Info
	if err := d.checkAddIn(id, &info); err != nil {
		return Decision{}, err
	}
	if count(d.s.AddIns()) >= MaxAddIns {
		return Decision{}, Refuse(CodeTooLarge, "cannot create the add-in: there are %d already, which is the maximum", MaxAddIns)
	}
	return d.one("", &event.AddInCreated{AddIn: id, Info: info}, Result{AddIn: id})
}

func (d *decider) changeAddIn(c *ChangeAddIn) (Decision, error) {
	old, ok := d.s.reg.AddIn(c.ID)
	if !ok {
		return Decision{}, Refuse(CodeNotFound, "cannot change the add-in: there is none with the id %q", c.ID)
	}
	if err := changed("add-in "+old.Info.Name, "addin get", c.Revision, old.Revision); err != nil {
		return Decision{}, err
	}
	info := c.Info
	if err := d.checkAddIn(c.ID, &info); err != nil {
		return Decision{}, err
	}
	return d.one("", &event.AddInChanged{AddIn: c.ID, Info: info}, Result{AddIn: c.ID})
}

func (d *decider) removeAddIn(c *RemoveAddIn) (Decision, error) {
	old, ok := d.s.reg.AddIn(c.ID)
	if !ok {
		return Decision{}, Refuse(CodeNotFound, "cannot remove the add-in: there is none with the id %q", c.ID)
	}
	var user *Room
	d.s.rooms.Scan(func(r *Room) bool {
		if r.Info.AddIn == string(c.ID) {
			user = r
		}
		return user == nil
	})
	if user != nil {
		return Decision{}, inRoom(user.ID, CodeConflict, "cannot remove add-in %q: it is in use, for example by room %q", old.Info.Name, user.Info.Name)
	}
	return d.one("", &event.AddInRemoved{AddIn: c.ID, Name: old.Info.Name}, Result{AddIn: c.ID})
}

// AddIn returns an add-in.
func (s *State) AddIn(id event.AddInID) (registry.AddIn, bool) { return s.reg.AddIn(id) }

// AddInByName finds an add-in by name, ignoring case.
func (s *State) AddInByName(name string) (registry.AddIn, bool) { return s.reg.AddInByName(name) }

// AddIns returns all add-ins, by id.
func (s *State) AddIns() iter.Seq[registry.AddIn] { return s.reg.AddIns() }
