package objects

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
)

// AddIn is an add-in in the API.
type AddIn struct {
	AddIn    string        `json:"add_in" doc:"name"`
	ID       event.AddInID `json:"id"`
	URL      string        `json:"url"`
	Rooms    int           `json:"rooms" doc:"number of rooms that use it"`
	Revision event.Offset  `json:"revision"`

	Trusted bool `json:"trusted" doc:"the page learns the room, the user and the theme, and can add text to the draft"`
}

// AddInChange is the body of POST and PATCH. Missing fields stay as they are.
type AddInChange struct {
	Name *string `json:"name,omitempty" doc:"unique in the pool; required in a new add-in"`
	URL  *string `json:"url,omitempty" doc:"http or https; required in a new add-in"`
	Seen

	Trusted *bool `json:"trusted,omitempty" doc:"tell the page the room and the user, and let it add text to drafts"`
}

// apply returns the changed add-in. Trust is for one origin, so a move ends it, unless it is given again.
func (c *AddInChange) apply(info event.AddInInfo) event.AddInInfo {
	if c.URL != nil && !sameOrigin(info.URL, *c.URL) {
		info.Trusted = false
	}
	Set(&info.Name, c.Name)
	Set(&info.URL, c.URL)
	Set(&info.Trusted, c.Trusted)
	return info
}

func sameOrigin(a, b string) bool {
	first, errA := url.Parse(a)
	second, errB := url.Parse(b)
	return errA == nil && errB == nil && first.Scheme == second.Scheme && strings.EqualFold(first.Host, second.Host)
}

// AddIns is a type of object.
func AddIns() *Resource[registry.AddIn, AddIn, AddInChange, *AddInChange] {
	return &Resource[registry.AddIn, AddIn, AddInChange, *AddInChange]{
		Path: "/add-ins", Key: "add_in", Noun: "add-in", Identity: "GUID or name",
		Read: roles.AddInRead, Create: roles.AddInChange, Change: roles.AddInChange, Remove: roles.AddInChange,
		Lists: "Add-ins, by name", Makes: "Register an add-in", Alters: "Change an add-in", Drops: "Remove an add-in that no room uses",
		Find: findAddIn,
		List: func(_ context.Context, s *chat.State, _ url.Values) ([]registry.AddIn, error) {
			return slices.Collect(s.AddIns()), nil
		},
		Order:    func(x AddIn) string { return x.AddIn },
		ID:       func(x registry.AddIn) string { return string(x.ID) },
		Name:     func(x registry.AddIn) string { return x.Info.Name },
		Revision: func(x registry.AddIn) event.Offset { return x.Revision },
		Show: func(v View, x registry.AddIn) AddIn {
			out := AddIn{AddIn: x.Info.Name, ID: x.ID, URL: x.Info.URL, Revision: x.Revision, Trusted: x.Info.Trusted}
			for r := range v.State.Rooms() {
				if r.Info.AddIn == string(x.ID) {
					out.Rooms++
				}
			}
			return out
		},
		Make: func(_ *chat.State, c *AddInChange) (chat.Command, error) {
			if c.Name == nil || c.URL == nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new add-in needs a name and a url")
			}
			return &chat.CreateAddIn{Info: c.apply(event.AddInInfo{})}, nil
		},
		Made: func(_ *chat.State, _ *AddInChange, out chat.Result) string { return string(out.AddIn) },
		Alter: func(_ *chat.State, x registry.AddIn, c *AddInChange, revision event.Offset) (chat.Command, error) {
			return &chat.ChangeAddIn{ID: x.ID, Info: c.apply(x.Info), Revision: revision}, nil
		},
		Drop: func(x registry.AddIn, _ url.Values) (chat.Command, error) { return &chat.RemoveAddIn{ID: x.ID}, nil },
	}
}

// findAddIn finds an add-in by GUID or name.
func findAddIn(s *chat.State, identity string) (registry.AddIn, error) {
	return find("add-in", identity, s.AddIn, s.AddInByName)
}
