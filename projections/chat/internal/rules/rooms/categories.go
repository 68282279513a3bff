package rooms

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/pool"
	"parley/projections/chat/internal/state"
)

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

func (d Decider) checkCategory(id event.CategoryID, info *event.CategoryInfo) error {
	*info = d.State.WithGuestEntry(*info)
	info.Name = strings.TrimSpace(info.Name)
	if err := rules.CheckTitle("category", info.Name, rules.MaxNameCharacters); err != nil {
		return refusal.AsRefusal(err).InField("name")
	}
	if other, taken := d.State.CategoryByName(info.Name); taken && other.ID != id {
		return refusal.Refuse(refusal.CodeConflict,
			"cannot save category %q: another category has this name",
			info.Name).Breaks("R12", "").InField("name")
	}
	if err := rules.CheckText("the description of the category", info.Description, rules.MaxNameCharacters); err != nil {
		return refusal.AsRefusal(err).InField("description")
	}
	if info.RetentionDays > holds.MaxDays {
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot save category %q: the retention is %d days; use 1 to %d, or 0 to keep messages for ever",
			info.Name, info.RetentionDays, holds.MaxDays).InField("retention_days")
	}
	if err := CheckRetention("save", info); err != nil {
		return err
	}
	for _, list := range [][]event.Principal{info.Allowed, info.Denied, info.Creators} {
		if err := rules.CheckPrincipals(fmt.Sprintf("cannot save category %q", info.Name), list); err != nil {
			return err
		}
		if err := d.CheckKnown(fmt.Sprintf("save category %q", info.Name), list); err != nil {
			return err
		}
	}
	return pool.Decider(d).CheckArchive(id, info)
}

func (d Decider) CreateCategory(c *CreateCategory) (rules.Decision, error) {
	raw, err := d.FreshID("create the category", string(c.ID))
	if err != nil {
		return rules.Decision{}, err
	}
	id := event.CategoryID(raw)
	if d.State.CategoryTable.Get(id) != nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot create the category: there is already one with the id %s", id)
	}
	info := c.Info
	if err := d.checkCategory(id, &info); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.CategoryCreated{Category: id, Info: info}, rules.Result{Category: id})
}

// ChangeCategory replaces the fields, and ends the sessions of users who are no longer inside the category. They keep
// their roles in its rooms, which count again when the category admits them again.
func (d Decider) ChangeCategory(c *ChangeCategory) (rules.Decision, error) {
	g := d.State.CategoryTable.Get(c.ID)
	if g == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot change the category: there is none with the id %q", c.ID)
	}
	if err := refusal.Changed("category "+g.Info.Name, "category get", c.Revision, g.Revision); err != nil {
		return rules.Decision{}, err
	}
	info := c.Info
	if err := d.checkCategory(c.ID, &info); err != nil {
		return rules.Decision{}, err
	}
	out, err := d.One("", &event.CategoryChanged{Category: c.ID, Info: info}, rules.Result{Category: c.ID})
	if slices.Equal(info.Allowed, g.Info.Allowed) && slices.Equal(info.Denied, g.Info.Denied) {
		return out, err
	}
	next := state.NewCategory(c.ID, info, g.Revision, d.State.Dir.Find)
	d.State.RoomTable.Scan(func(r *state.Room) bool {
		if r.Info.Category == c.ID {
			out.Events = d.Kick(out.Events, r.ID, &r.Info, next, nil)
		}
		return true
	})
	return out, err
}

func (d Decider) RemoveCategory(c *RemoveCategory) (rules.Decision, error) {
	g := d.State.CategoryTable.Get(c.ID)
	if g == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot remove the category: there is none with the id %q", c.ID)
	}
	if id, has := d.State.RoomIn(c.ID); has {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot remove category %q: it still has rooms, for example %q; remove or move them first", g.Info.Name, d.State.RoomTable.Get(id).Info.Name)
	}
	if err := d.CheckCategoryUnprotected(c.ID, g.Info.Name); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.CategoryRemoved{Category: c.ID}, rules.Result{Category: c.ID})
}
