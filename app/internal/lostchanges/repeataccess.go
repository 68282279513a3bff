package lostchanges

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// This file plans what takes access away again.

func setsPassword(e *event.Envelope, v *event.UserChanged) bool {
	return v.NewPassword || e.Erased || !directory.NoSecret(&v.Secret)
}

func (p *planner) changeUser(v *event.UserChanged) {
	account, exists := p.s.User(p.inPool(v.User))
	if !exists {
		return
	}
	user, until := account.URI, v.Info.GuestUntil
	endsEarlier := until != 0 && until < account.Info.GuestUntil
	switch {
	case !v.Info.Active():
		p.disable(user, "")
	case endsEarlier && until <= p.s.At():
		p.disable(user, ", whose access as a guest has ended")
	case endsEarlier:
		what := fmt.Sprintf("end the access of the guest %s at %s", p.name(user), inSeconds(until))
		body := fields{"guest_until": until.String()}
		p.plan(subject("leaver", user), topicLeaver, what, request(http.MethodPatch, body, "users", user.Address()))
	default:
		p.forget(subject("leaver", user))
	}
	if setsPassword(p.event, v) || v.Info.Origin.Directory != "" { // a directory ends the account's own password
		p.endPassword(user)
	}
}

// endPassword replaces the password of the backup with one that nobody knows.
func (p *planner) endPassword(user event.Principal) {
	account, exists := p.s.User(user)
	_, isBound := p.s.Binding(user)
	if !exists || directory.NoSecret(&account.Secret) || isBound || account.Info.Origin.Directory != "" {
		return
	}
	replace := request(http.MethodPatch, nil, "users", user.Address())
	replace.RandomPassword = true
	p.plan(subject("password", user), topicPassword, "make the old password of "+p.name(user)+" useless", replace)
}

func (p *planner) disable(user event.Principal, remark string) {
	if account, exists := p.s.User(user); exists && account.Info.Active() {
		disable := request(http.MethodPatch, fields{"enable_persistent_chat": false}, "users", user.Address())
		p.plan(subject("leaver", user), topicLeaver, "disable "+p.name(user)+remark, disable)
	}
}

func (p *planner) takeRoles(v *event.AdminChanged) {
	admin := p.inPool(v.Admin)
	p.forget(subject("roles", admin))
	taken := without(p.s.AdminRoles(admin).Names(), v.Roles)
	if len(taken) > 0 {
		what := fmt.Sprintf("take from %s the roles: %s", p.name(admin), strings.Join(taken, ", "))
		body := fields{"roles": fields{"remove": taken}}
		p.plan(subject("roles", admin), topicRevocation, what, request(http.MethodPatch, body, "admins", string(admin)))
	}
}

func (p *planner) revokeAdminToken(v *event.TokenRevoked) {
	if token, exists := p.s.AdminToken(v.Token); exists {
		what := fmt.Sprintf("revoke the admin token %s of %s", token.ID, p.name(token.Admin))
		revoke := request(http.MethodDelete, nil, "admin-tokens", string(token.ID))
		p.plan(subject("token", token.ID), topicRevocation, what, revoke)
	}
}

// revokeBotTokens leaves people out, because the restore has ended all their sign-ins.
func (p *planner) revokeBotTokens(v *event.SignedOut) {
	bot, exists := p.s.User(p.inPool(v.User))
	if !exists || !bot.Info.Bot {
		return
	}
	for in := range p.s.SignIns(bot.URI) {
		if in.Offset < p.restore && (v.SignIn == "" || v.SignIn == in.SignIn) {
			revoke := request(http.MethodDelete, nil, "users", bot.URI.Address(), "sign-ins")
			revoke.Query += "&" + url.Values{"id": {string(in.SignIn)}}.Encode()
			what := fmt.Sprintf("revoke the token %s of the bot %s", in.SignIn, p.name(bot.URI))
			p.plan(subject("token", in.SignIn), topicRevocation, what, revoke)
		}
	}
}

// roomLists are the fields of a room that have its roles.
var roomLists = []struct {
	role  event.Role
	field string
}{{event.RoleManager, "managers"}, {event.RolePresenter, "presenters"}, {event.RoleMember, "members"}}

// privacies are in the order of strictness.
var privacies = []event.Privacy{event.PrivacyOpen, event.PrivacyClosed, event.PrivacySecret}

func (p *planner) changeRoom(v *event.RoomChanged) {
	room, exists := p.s.Room(p.event.Room)
	if !exists || room.Info.Direct != 0 {
		return
	}
	change := func(key string, isNeeded bool, topic, what string, body fields) {
		p.forget(subject(key, room.ID))
		if isNeeded {
			p.plan(subject(key, room.ID), topic, what, request(http.MethodPatch, body, "rooms", string(room.ID)))
		}
	}
	for _, access := range v.Access {
		who := p.inPool(access.Principal)
		taken, body := p.s.Role(room.ID, who)&^access.Role, fields{}
		var lists []string
		for _, list := range roomLists {
			if taken&list.role != 0 {
				body[list.field], lists = fields{"remove": []event.Principal{who}}, append(lists, list.field)
			}
		}
		from := strings.Join(lists, " and ")
		what := fmt.Sprintf("remove %s from the %s of the room %q", p.name(who), from, room.Info.Name)
		change("role "+string(who), who != "" && taken != 0, topicMember, what, body)
	}
	isStricter := slices.Index(privacies, v.Info.Privacy) > slices.Index(privacies, room.Info.Privacy)
	change("privacy", isStricter, topicMember, fmt.Sprintf("make the room %q %s", room.Info.Name, v.Info.Privacy),
		fields{"privacy": v.Info.Privacy})
	change("disabled", v.Info.Disabled && !room.Info.Disabled, topicMember,
		fmt.Sprintf("disable the room %q", room.Info.Name), fields{"disabled": true})
	p.forget(subject("category", room.ID))
	if v.Info.Category != room.Info.Category {
		p.planManual(subject("category", room.ID), topicRetention,
			fmt.Sprintf("move the room %q to its later category", room.Info.Name), "that can shorten its retention")
	}
}

func (p *planner) changeGroup(v *event.GroupChanged) {
	group := event.GroupPrincipal(v.Group)
	if p.lacks(group) {
		return
	}
	isMember := func(who event.Principal) bool { return slices.Contains(p.s.Directory().MemberOf(who), group) }
	for _, who := range v.Removed {
		who = p.inPool(who)
		p.forget(subject("member", group, who))
		if who != "" && isMember(who) {
			body := fields{"members": fields{"remove": []event.Principal{who}}}
			p.plan(subject("member", group, who), topicMember, "remove "+p.name(who)+" from "+p.name(group),
				request(http.MethodPatch, body, "groups", string(v.Group)))
		}
	}
	for _, who := range v.Added {
		who = p.inPool(who)
		p.forget(subject("member", group, who))
		if who != "" && !isMember(who) && p.isWatched(group) {
			what := fmt.Sprintf("add %s to %s, which a barrier or a legal hold names", p.name(who), p.name(group))
			p.planManual(subject("member", group, who), topicBarrier, what, "that also grants access")
		}
	}
}

// isWatched reports whether the members of a group are on a side of an information barrier, or are custodians.
func (p *planner) isWatched(group event.Principal) bool {
	isNamed := func(who event.Principal) bool { return p.watched[who] }
	return isNamed(group) || slices.ContainsFunc(p.s.Directory().Containing(group), isNamed)
}

// watchedBy returns whom the barriers and legal holds of a pool name, including the lost ones.
func watchedBy(s *chat.State, lost []lostEvent) map[event.Principal]bool {
	watched := map[event.Principal]bool{}
	add := func(named ...event.Principal) {
		for _, who := range named {
			watched[who] = true
		}
	}
	for wall := range s.Walls() {
		add(wall.Info.A, wall.Info.B)
	}
	for hold := range s.Holds().All() {
		if !hold.Released {
			add(hold.Info.Authors...)
		}
	}
	for _, e := range lost {
		switch v := e.Event.(type) {
		case *event.WallSet:
			add(v.Info.A, v.Info.B)
		case *event.HoldSet:
			add(v.Info.Authors...)
		}
	}
	return watched
}

// shutOutOfCategory plans the entries that a category no longer allows, or now denies.
func (p *planner) shutOutOfCategory(id event.CategoryID, present, lost *event.CategoryInfo) {
	known := func(list []event.Principal) (out []event.Principal) {
		for _, who := range list {
			if who = p.inPool(who); who != "" && !p.lacks(who) {
				out = append(out, who)
			}
		}
		return out
	}
	allowed, key := known(lost.Allowed), subject("admitted", id)
	removed, denied := without(present.Allowed, allowed), without(known(lost.Denied), present.Denied)
	var names []string
	for _, who := range slices.Concat(removed, denied) {
		names = append(names, p.name(who))
	}
	body := fields{}
	if len(removed) > 0 { // narrower entries may have replaced them
		body["allowed_members"] = fields{"set": append([]event.Principal{}, allowed...)}
	}
	if len(denied) > 0 {
		body["denied_members"] = fields{"add": denied}
	}
	p.forget(key)
	if len(body) > 0 {
		what := fmt.Sprintf("stop admitting %s to the category %q", strings.Join(names, " and "), present.Name)
		p.plan(key, topicMember, what, request(http.MethodPatch, body, "categories", string(id)))
	}
}

// without returns the items of a list that are not among others.
func without[T comparable](list, others []T) []T {
	isOther := map[T]bool{}
	for _, item := range others {
		isOther[item] = true
	}
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return isOther[item] })
}
