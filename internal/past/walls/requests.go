package walls

import (
	"strconv"
	"strings"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// NewWall is the body of POST /walls.
type NewWall struct {
	Name    string   `json:"name" doc:"unique in the pool; required"`
	Between string   `json:"between" doc:"one side: a group, unit, domain or account; required"`
	And     string   `json:"and" doc:"the other side; required"`
	Exempt  []string `json:"exempt,omitempty" doc:"rooms that both sides may use"`
}

// WallChange is the body of PATCH /walls/{wall}.
type WallChange struct {
	Exempt *objects.ListChange `json:"exempt,omitempty" doc:"rooms that both sides may use; one that is no longer exempt is frozen"`
	objects.Seen
}

// SideChoice is the body of POST /walls/{wall}/choose.
type SideChoice struct {
	Side  string   `json:"side" doc:"one of the two principals of the barrier; required"`
	Rooms []string `json:"rooms,omitempty" doc:"frozen rooms"`
	All   bool     `json:"all,omitempty" doc:"all rooms that the barrier has frozen, instead of rooms"`
}

// Crosser is the body of POST /rooms/{room}/crossings/end.
type Crosser struct {
	User string `json:"user" doc:"who crosses: an address or a display name; required"`
}

// NewCrossing is the body of POST /rooms/{room}/crossings.
type NewCrossing struct {
	Crosser
	Reason string `json:"reason" doc:"why this person needs the room; required"`
	Until  string `json:"until" doc:"when it ends, RFC 3339, within 366 days; required"`
}

// CrossingApproval is the body of POST /rooms/{room}/crossings/approve.
type CrossingApproval struct {
	Crosser
	objects.Seen
}

// wallSide reads a side. A person can also be named as an author is, and a unit by its name if no other has that.
func wallSide(s *chat.State, name string) (event.Principal, error) {
	p, err := objects.Principal(s, name)
	if err == nil {
		return p, nil
	}
	if who, failed := objects.Author(s, name); failed == nil && s.Directory().Exists(who) {
		return who, nil
	}
	var units []string
	for u := range s.Directory().Units() {
		if event.FoldName(u.Info.Name) == event.FoldName(strings.TrimSpace(name)) {
			p = event.UnitPrincipal(u.ID)
			units = append(units, strconv.Quote(s.DistinguishedName(p)))
		}
	}
	switch len(units) {
	case 0:
		return "", err
	case 1:
		return p, nil
	}
	return "", chat.Refuse(chat.CodeInvalid, "several units are called %q; use one of %s", name, Some(units, len(units)))
}

// roomIDs applies a change to a list of rooms.
func roomIDs(s *chat.State, c *objects.ListChange, old []event.RoomID) ([]event.RoomID, error) {
	return objects.ApplyTo(c, old, func(name string) (event.RoomID, error) {
		r, err := objects.FindRoom(s, name)
		return r.ID, err
	})
}

// Info returns the fields of the wall.
func (c *NewWall) Info(s *chat.State) (info event.WallInfo, err error) {
	if info.Name = strings.TrimSpace(c.Name); info.Name == "" || strings.TrimSpace(c.Between) == "" || strings.TrimSpace(c.And) == "" {
		return info, chat.Refuse(chat.CodeInvalid, "a new information barrier needs a name and two sides")
	}
	if info.A, err = wallSide(s, c.Between); err != nil {
		return info, objects.InField("between", err)
	}
	if info.B, err = wallSide(s, c.And); err != nil {
		return info, objects.InField("and", err)
	}
	info.Exempt, err = roomIDs(s, &objects.ListChange{Add: c.Exempt}, nil)
	return info, objects.InField("exempt", err)
}

// sideMeant finds a side of a wall by its principal, or by the name that the wall shows for it.
func sideMeant(s *chat.State, info *event.WallInfo, name string) (event.Side, error) {
	p, _ := wallSide(s, name) // the name of a unit or a domain is no principal
	a, b := nameOf(s, info.A), nameOf(s, info.B)
	isA, isB := p == info.A, p == info.B
	if !isA && !isB {
		isA, isB = strings.EqualFold(strings.TrimSpace(name), a), strings.EqualFold(strings.TrimSpace(name), b)
	}
	switch {
	case isA == isB:
		return 0, chat.Refuse(chat.CodeInvalid, "%q is not one side of information barrier %q; use %s (%s) or %s (%s)",
			name, info.Name, a, info.A, b, info.B)
	case isA:
		return event.SideA, nil
	}
	return event.SideB, nil
}

// Command returns the command for a change of a wall.
func (c *WallChange) Command(s *chat.State, w *chat.Wall) (cmd *chat.SetWall, err error) {
	cmd = &chat.SetWall{ID: w.ID, Info: w.Info, Revision: w.Revision}
	objects.Set(&cmd.Revision, c.Revision)
	cmd.Info.Exempt, err = roomIDs(s, c.Exempt, w.Info.Exempt)
	return cmd, err
}

// Command returns the command for a choice.
func (c *SideChoice) Command(s *chat.State, w *chat.Wall) (cmd *chat.ChooseSide, err error) {
	cmd = &chat.ChooseSide{Wall: w.ID}
	if cmd.Side, err = sideMeant(s, &w.Info, c.Side); err != nil {
		return nil, err
	}
	if c.All == (len(c.Rooms) > 0) {
		return nil, chat.Refuse(chat.CodeInvalid, "give either some rooms or all")
	}
	cmd.Rooms, err = roomIDs(s, &objects.ListChange{Add: c.Rooms}, nil)
	if c.All {
		for _, r := range Show(s, w, All).Frozen {
			cmd.Rooms = append(cmd.Rooms, r.ID)
		}
	}
	return cmd, err
}

// Find returns the room and the person of a crossing.
func (c *Crosser) Find(s *chat.State, room string) (event.RoomID, event.Principal, error) {
	r, err := objects.FindRoom(s, room)
	if err != nil {
		return "", "", err
	}
	if strings.TrimSpace(c.User) == "" {
		return "", "", chat.Refuse(chat.CodeInvalid, "give the user who crosses").InField("user")
	}
	user, err := objects.Author(s, c.User)
	return r.ID, user, objects.InField("user", err)
}
