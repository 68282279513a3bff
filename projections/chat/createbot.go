package chat

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/roles"
)

// createBot joins the events of the single commands in one decision, so that all of them take effect or none.
func (d decider) createBot(c *chatcmd.CreateBot) (all Decision, err error) {
	bot := c.Token.User
	steps := []Command{&CreateUser{User: bot, Info: event.UserInfo{DisplayName: c.Name, Enabled: true, Bot: true}}}
	if c.Room != "" {
		admission, err := d.admissionOf(bot, c.Room)
		if err != nil {
			return Decision{}, err
		}
		steps = append(steps, admission)
	}
	next := decider{&rules.Decider{State: d.State.Clone(), Env: d.Env, Origin: d.Origin}}
	for _, step := range append(steps, &c.Token) {
		if err := accounts.Decider(next).SparesAdmins(step); err != nil {
			return Decision{}, err
		}
		out, err := rowOf(step).decide(next, step)
		if err != nil {
			return Decision{}, err
		}
		if err := next.State.FoldDrafts(out.Events, d.Env.At); err != nil {
			return Decision{}, err
		}
		all.Events = append(all.Events, out.Events...)
	}
	if err := accounts.Decider(d).CheckBotName(c.Name); err != nil {
		return Decision{}, err
	}
	return all, nil
}

// admissionOf returns the command that lets a bot post in a room.
func (d decider) admissionOf(bot event.Principal, id event.RoomID) (Command, error) {
	if rules.LacksRight(&d.Origin, roles.RoomChange) {
		return nil, Refuse(CodeForbidden, "%s", roles.Denial(string(d.By), roles.RoomChange)).Breaks(RuleRole, d.By)
	}
	room := d.State.RoomTable.Get(id)
	switch {
	case room == nil || room.Info.Direct != 0:
		return nil, Refuse(CodeNotFound, "cannot create the bot: there is no room %s", id).InField("room")
	case room.Info.Disabled || room.Info.ReadOnly:
		return nil, Refuse(CodeConflict, "cannot create the bot: room %q is disabled or archived", room.Info.Name).
			InField("room")
	}
	role := event.RoleMember
	if room.Info.Type == event.RoomAuditorium {
		role |= event.RolePresenter
	}
	return &ChangeRoom{ID: id, Info: room.Info, Access: []event.Access{{Principal: bot, Role: role}}}, nil
}
