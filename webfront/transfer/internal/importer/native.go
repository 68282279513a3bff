package importer

import (
	"context"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// People should find Slack's history where they chat in the pool: in their direct conversations, and in the room
// general. A room that the pool already had remembers the file's id in RoomInfo.ImportedID. An import never changes
// the settings of such a room, or of a direct conversation.

// Reasons of notes.
const (
	whyFillsEmptyRoom = "it fills the pool's empty room of this name, which keeps its settings. " +
		"These people can READ ITS HISTORY"
	whyNoConversation = "it becomes a secret room instead of a direct conversation, because "
)

// generalName is the name of the channel that all members of a Slack workspace are in, and of the room of parley init.
const generalName = "general"

// takeNativeRoom takes a room from Slack as a direct conversation or as the pool's general. It reports false if the
// row is an ordinary room.
func (p *pass) takeNativeRoom(ctx context.Context, line uint32, v *exportformat.Room) (taken bool, err error) {
	s := p.now()
	if room, exists := s.Room(exportformat.Mapped(p.ids.Rooms, v.ID)); exists {
		return room.Info.Direct != 0 || p.removed.filled[v.ID] == room.ID, nil
	}
	if p.t.Log == nil || !s.Uses(event.Format06) {
		return false, nil
	}
	var command chat.Command
	if v.Direct != 0 {
		command = p.conversationFor(s, v)
	} else {
		command = p.generalFor(s, v)
	}
	if command == nil {
		return false, nil
	}
	if fill, ok := command.(*chat.ChangeRoom); ok {
		p.ids.Rooms[v.ID] = fill.ID
	}
	return true, p.launch(ctx, line, command)
}

// generalFor returns the command that lets the file's public general fill the pool's, or nil.
func (p *pass) generalFor(s *chat.State, v *exportformat.Room) chat.Command {
	room, exists := s.RoomByName(generalName)
	if !exists || v.Name != generalName || v.Privacy != event.PrivacyOpen || room.LastMessage != 0 {
		return nil
	}
	isShutOut := func(member event.Principal) bool {
		who := p.ids.Principal(member)
		return s.Enabled(who) && !s.Rights(room.ID, who).ReadHistory
	}
	if room.Info.Privacy != event.PrivacyOpen || slices.ContainsFunc(v.Members, isShutOut) {
		return nil // it is the room of other people, such as those of another workspace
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
	var people []event.Principal
	for _, member := range v.Members {
		people = append(people, p.ids.Principal(member))
	}
	people = slices.Compact(slices.Sorted(slices.Values(people)))
	lacksAccount := func(who event.Principal) bool { return !s.Enabled(who) }
	if uint64(len(people)) != v.Direct || slices.ContainsFunc(people, lacksAccount) {
		return nil, obstacle("one of its people has no enabled account")
	}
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
