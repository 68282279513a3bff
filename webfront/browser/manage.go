package browser

import (
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// Place is a category in which the user may create rooms.
type Place struct {
	ID          event.CategoryID `json:"id"`
	Name        string           `json:"name"`
	Description string           `json:"description,omitempty"`

	Guests bool `json:"guests,omitempty"` // it is a guest category, whose rooms are secret
}

// categories lists where the user may create rooms.
func (c *call) categories() error {
	out := []Place{}
	for g := range c.front.cfg.Pool.State().Creatable(c.ticket.User) {
		out = append(out, Place{g.ID, g.Info.Name, g.Info.Description, g.Info.Guests})
	}
	slices.SortFunc(out, func(a, b Place) int { return strings.Compare(event.FoldName(a.Name), event.FoldName(b.Name)) })
	return answer.JSON(c.w, http.StatusOK, out)
}

// addInChoice is an add-in that a manager can choose. Only those who may enter a room with it get its address.
type addInChoice struct {
	ID   event.AddInID `json:"id"`
	Name string        `json:"name"`
}

func (c *call) listAddIns() error {
	out := []addInChoice{}
	for addIn := range c.front.cfg.Pool.State().AddIns() {
		out = append(out, addInChoice{addIn.ID, addIn.Info.Name})
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// rooms are the rooms as objects of the admin API: fields, lists of people and the check for concurrent changes are the same.
var rooms = objects.Rooms(&objects.Env{})

// createRoom makes a room. The rules decide whether the user may.
func (c *call) createRoom() error {
	var in objects.RoomChange
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	cmd, err := rooms.Make(c.front.cfg.Pool.State(), &in)
	if err != nil {
		return err
	}
	out, err := c.do(cmd, event.CommandID{})
	if err != nil {
		return err
	}
	return c.showRoom(out.Result.Room)
}

// roomDetails returns everything about a room to its managers.
func (c *call) roomDetails() error {
	r, err := c.room()
	if err != nil {
		return err
	}
	st := c.front.cfg.Pool.State()
	if !st.Rights(r.ID, c.ticket.User).Manager {
		return chat.Refuse(chat.CodeForbidden, "only the managers of a room see its settings")
	}
	out := rooms.Show(objects.View{State: st, Objects: true}, r)
	out.Walls = "" // the name of a wall may be that of a deal
	for _, list := range []*[]objects.Who{&out.Members, &out.Managers, &out.Presenters} {
		*list = slices.DeleteFunc(*list, func(p objects.Who) bool { return apart.KeptOut(st, r.ID, p.Principal) })
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// changeRoom changes a room. With a revision, a change by somebody else in the meantime is not overwritten (rule R13).
func (c *call) changeRoom() error {
	r, err := c.room()
	if err != nil {
		return err
	}
	var in objects.RoomChange
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	var revision event.Offset
	if seen := in.Saw(); seen != nil {
		revision = *seen
	}
	st := c.front.cfg.Pool.State()
	cmd, err := rooms.Alter(st, r, &in, revision)
	if err != nil {
		return err
	}
	if change, ok := cmd.(*chat.ChangeRoom); ok {
		change.Access = apart.Sparing(st, r.ID, change.Access)
		change.SharesHistory = c.r.URL.Query().Get("share_history") == "true"
	}
	if _, err := c.do(cmd, event.CommandID{}); err != nil {
		return err
	}
	room, err := c.presentRoom(r.ID)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, room)
}
