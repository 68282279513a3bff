package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// People should find Slack's history where they chat in the pool: in their direct conversations, and in the room
// general. A room that the pool already had remembers the file's id in RoomInfo.ImportedID. A later import changes
// such a room, or a direct conversation, only to shut out people whom Slack has shut out.

// Reasons of notes.
const (
	whyFillsEmptyRoom = "it fills the pool's empty room of this name, which keeps its settings. " +
		"These people can READ ITS HISTORY"
	whyNotFilled = "it does not fill the pool's empty room of this name, " +
		"because this person could read only one of the two rooms"
	whyNoConversation = "it is taken as a secret room instead of a direct conversation, because "
)

// generalName is the name of the channel that all members of a Slack workspace are in, and of the room of parley init.
const generalName = "general"

// takeNativeRoom takes a room from Slack as a direct conversation or as the pool's general. It reports false if the
// row is an ordinary room.
func (p *pass) takeNativeRoom(ctx context.Context, line uint32, v *exportformat.Room) (taken bool, err error) {
	s := p.now()
	room, exists := s.Room(exportformat.Mapped(p.ids.Rooms, v.ID))
	var command chat.Command
	switch {
	case exists && room.Info.Direct != 0:
		p.conversations[fmt.Sprint(p.membersOf(v))] = true
		command, taken = p.withoutLeavers(s, &room, v), true
	case exists:
		return p.removed.filled[v.ID] == room.ID && v.Privacy == event.PrivacyOpen, nil
	case p.t.Log == nil || !s.Uses(event.Format06):
	case isWholeDirectMessage(v):
		command = p.conversationFor(s, v)
	default:
		command = p.generalFor(s, v)
	}
	if command == nil {
		return taken, nil
	}
	if fill, ok := command.(*chat.ChangeRoom); ok {
		p.ids.Rooms[v.ID] = fill.ID
	}
	return true, p.launch(ctx, line, command)
}

// isWholeDirectMessage reports whether a row is a direct message, all of whose people are members. Its name lists them
// all, even a bot, which gets no role: without the bot, the row would pass for the conversation of the others.
func isWholeDirectMessage(v *exportformat.Room) bool {
	names, isDirect := strings.CutPrefix(v.Name, holds.DirectPrefix)
	people := strings.Count(names, ", ") + 1
	isPlain := v.Privacy == event.PrivacySecret && v.Type == event.RoomNormal && !v.ReadOnly && len(v.Managers) == 0
	return isDirect && isPlain && people == len(v.Members) && people > 1 && len(v.FormerMembers) == 0
}

// membersOf returns the members of a row by their addresses in the pool, sorted.
func (p *pass) membersOf(v *exportformat.Room) (people []event.Principal) {
	for _, member := range v.Members {
		people = append(people, p.ids.Principal(member))
	}
	return slices.Compact(slices.Sorted(slices.Values(people)))
}

// withoutLeavers returns the command that takes those people out of a conversation whom its row lacks, or nil.
func (p *pass) withoutLeavers(s *chat.State, room *chat.Room, v *exportformat.Room) chat.Command {
	members := p.membersOf(v)
	change := &chat.ChangeRoom{ID: room.ID, Info: room.Info, Revision: room.Revision}
	for access := range s.Access(room.ID) {
		if !slices.Contains(members, access.Principal) {
			change.Access = append(change.Access, event.Access{Principal: access.Principal})
			p.roleReplaced(room, access.Principal, access.Role, 0)
		}
	}
	if len(change.Access) == 0 {
		return nil
	}
	return p.change(exportformat.RowRoom, room.Info.Name, change)
}

// generalFor returns the command that lets the file's public general fill the pool's, or nil.
func (p *pass) generalFor(s *chat.State, v *exportformat.Room) chat.Command {
	room, exists := s.RoomByName(generalName)
	areOpen := v.Privacy == event.PrivacyOpen && room.Info.Privacy == event.PrivacyOpen
	if !exists || v.Name != generalName || !areOpen || room.LastMessage != 0 {
		return nil
	}
	category := exportformat.Mapped(p.ids.Categories, v.Category)
	for _, address := range slices.Sorted(maps.Keys(p.authors)) {
		who := p.ids.Principal(address)
		if s.Enabled(who) && s.Covers(category, who) != s.Covers(room.Info.Category, who) { // such as a guest
			p.notes.name(exportformat.RowRoom, whyNotFilled, room.Info.Name+": "+who.Address())
			return nil
		}
	}
	command, err := p.fillCommand(s, &room, v)
	if err != nil {
		return nil
	}
	p.notes.name(exportformat.RowRoom, whyFillsEmptyRoom, room.Info.Name+": "+describeReaders(s, &room))
	return command
}

// conversationFor returns the command that creates or fills the direct conversation of a row. If the pool allows none,
// it notes the reason and returns nil.
func (p *pass) conversationFor(s *chat.State, v *exportformat.Room) chat.Command {
	command, err := p.conversationCommand(s, v)
	if err != nil {
		p.notes.name(exportformat.RowRoom, whyNoConversation+err.Error(), v.Name)
		return nil
	}
	return command
}

// obstacle completes the sentence whyNoConversation.
type obstacle string

const errWalled obstacle = "an information barrier forbids the conversation"

func (o obstacle) Error() string { return string(o) }

func (p *pass) conversationCommand(s *chat.State, v *exportformat.Room) (chat.Command, error) {
	people := p.membersOf(v)
	lacksAccount := func(who event.Principal) bool { return !s.Enabled(who) }
	if len(people) != len(v.Members) || slices.ContainsFunc(people, lacksAccount) {
		return nil, obstacle("one of its people has no enabled account")
	}
	if p.conversations[fmt.Sprint(people)] {
		return nil, obstacle("the file has another conversation of the same people")
	}
	p.conversations[fmt.Sprint(people)] = true
	// The rules say which conversation these people would get if one of them opened it.
	opened, err := p.decide(s, chat.Origin{By: people[0]}, &chat.OpenDirect{With: people[1:]})
	if err != nil {
		return nil, err
	}
	if room, exists := s.Room(opened.Result.Room); exists {
		return p.fillCommand(s, &room, v)
	}
	for _, draft := range opened.Events {
		if created, ok := draft.Event.(*event.RoomCreated); ok {
			id := exportformat.Mapped(p.removed.successors, v.ID)
			create := &chat.CreateRoom{ID: id, Info: created.Info, Access: created.Access}
			create.Info.Invitations = event.InvitationsFalse // old conversations are no news
			return create, p.checkPlace(s, created.Info.Category, create)
		}
	}
	return nil, errWalled
}

// fillCommand returns the command that makes a room of the pool the place for the messages of a row.
func (p *pass) fillCommand(s *chat.State, room *chat.Room, v *exportformat.Room) (chat.Command, error) {
	if room.LastImported != 0 || room.Info.ImportedID != "" || p.removed.successors[v.ID] != "" {
		return nil, obstacle("the conversation of these people is, or was, filled by another import")
	}
	fill := &chat.ChangeRoom{ID: room.ID, Info: room.Info, Revision: room.Revision}
	fill.Info.ImportedID = v.ID
	return fill, p.checkPlace(s, room.Info.Category, fill)
}

// checkPlace fails unless the pool accepts a command for a room, and the room's category would keep the messages.
func (p *pass) checkPlace(s *chat.State, id event.CategoryID, c chat.Command) error {
	if category, _ := s.Category(id); !category.Info.ChatHistory {
		return obstacle("the category of direct conversations keeps no history")
	}
	_, err := p.decide(s, p.t.Origin, c)
	return err
}

// decide tries a command without applying it. Its error is an obstacle.
func (p *pass) decide(s *chat.State, origin chat.Origin, c chat.Command) (chat.Decision, error) {
	origin.ID = event.CommandID{} // do not look for duplicates
	env := chat.Env{At: max(p.t.Now(), s.At()), NewID: p.t.NewID}
	decision, err := chat.Decide(s, chat.Request{Origin: origin, Command: c}, env)
	switch {
	case breach(err) != nil:
		return decision, errWalled
	case err != nil:
		return decision, obstacle("the pool does not allow its people one")
	}
	return decision, nil
}

// describeReaders says who may read an open room.
func describeReaders(s *chat.State, room *chat.Room) string {
	category, _ := s.Category(room.Info.Category)
	if slices.Contains(category.Info.Allowed, chat.Everyone) && len(category.Info.Denied) == 0 {
		return "everybody with an account"
	}
	return "everybody whom the category " + category.Info.Name + " admits"
}
