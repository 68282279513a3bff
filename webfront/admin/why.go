package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func (a *API) whyRoutes() []core.Route {
	return []core.Route{{Method: "GET", Path: "/rooms/{room}/why", Right: roles.EligibleRead,
		Summary: "Why a user can, or cannot, enter a room", Out: []adminapi.Condition{},
		Params: []core.Param{{Name: "user", Doc: "address or display name; required"}}, Handle: a.getWhy}}
}

func (a *API) getWhy(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	room, err := objects.FindRoomAs(s, core.ViewerOf(r), r.PathValue("room"))
	if err != nil {
		return err
	}
	name := r.URL.Query().Get("user")
	if name == "" {
		return chat.Refuse(chat.CodeInvalid, "give the user").InField("user")
	}
	p, err := objects.Author(s, name)
	if err != nil {
		return objects.InField("user", err)
	}
	user, ok := s.User(p)
	if !ok {
		return objects.NoUser(p).InField("user")
	}
	return answer.JSON(w, http.StatusOK, why(s, &room, &user))
}

// why explains the rights of a user in a room. The result is that of the rules, and not of the explanation.
func why(s *chat.State, room *chat.Room, u *chat.User) (out []adminapi.Condition) {
	who := cmp.Or(u.Info.DisplayName, u.URI.Address())
	add := func(check, rule string, ok bool, chain []objects.WhoObject, format string, args ...any) {
		out = append(out, adminapi.Condition{Check: check, Rule: rule, OK: ok, Chain: chain,
			Text: fmt.Sprintf(format, args...) + desk.Through(chain) + "."})
	}
	switch {
	case u.Info.Origin.Off || u.URI.Parked():
		add("account", "R15", false, nil, "The account is disabled in its directory, or gone from it")
	case !u.Info.Active():
		add("account", "R15", false, nil, "The account is disabled")
	default:
		add("account", "R15", true, nil, "The account is enabled")
	}
	if choice := s.Policies().Choose(u.URI); choice.Policy == nil {
		add("policy", "R15", true, nil, "No policy applies, so the account decides")
	} else {
		add("policy", "R15", choice.Allows(), desk.ChainTo(s, u.URI, []event.Principal{choice.Grantee}),
			"The policy %q %s chat", strings.TrimPrefix(string(choice.Policy.Scope), "user:"),
			pick(choice.Allows(), "allows", "forbids"))
	}
	c, _ := s.Category(room.Info.Category)
	allowed, denied := desk.ChainTo(s, u.URI, c.Info.Allowed), desk.ChainTo(s, u.URI, c.Info.Denied)
	add("allowed", "R1", allowed != nil, allowed, "The category %s %s %s", c.Info.Name, pick(allowed != nil, "allows", "does not allow"), who)
	add("denied", "R1", denied == nil, denied, "The category %s %s %s", c.Info.Name, pick(denied == nil, "does not deny", "denies"), who)
	add("room", "R7", !room.Info.Disabled, nil, "The room is %s", pick(room.Info.Disabled, "disabled", "enabled"))
	var members []event.Principal
	for x := range s.Access(room.ID) {
		if x.Role&event.RoleMember != 0 {
			members = append(members, x.Principal)
		}
	}
	if member := desk.ChainTo(s, u.URI, members); room.Info.Privacy == event.PrivacyOpen {
		add("member", "R5", true, nil, "The room is open, so nobody has to be a member")
	} else {
		add("member", "R5", member != nil, member, "The room is %s, and %s is %s", room.Info.Privacy, who, pick(member != nil, "a member", "not a member"))
	}
	for _, x := range walls.Explain(s, room.ID, u.URI, who) {
		add("wall", chat.RuleWall, x.OK, nil, "%s", x.Text)
	}
	switch rights := s.Rights(room.ID, u.URI); {
	case !rights.Join:
		add("result", "", false, nil, "%s cannot enter %s", who, room.Info.Name)
	case !rights.Post && s.Frozen(room.ID):
		add("result", chat.RuleFrozen, true, nil,
			"%s can enter %s and read, but nobody can write while an information barrier has frozen it", who,
			room.Info.Name)
	case !rights.Post && room.Info.Direct != 0:
		add("result", "", true, nil, "%s can enter %s and read, but the category has direct conversations off", who, room.Info.Name)
	case !rights.Post:
		add("result", "R6", true, nil, "%s can enter %s and read, but only presenters can write", who, room.Info.Name)
	default:
		add("result", "", true, nil, "%s can enter %s, read and write", who, room.Info.Name)
	}
	return out
}

func pick(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}
