package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// People should find Slack's history where they chat in the pool: in their direct conversations, and in the room
// general. A room that the pool already had remembers the file's id in RoomInfo.ImportedID. A later import never
// changes the pool's general, and takes out of a direct conversation only those who have left it in Slack.

// Reasons of notes.
const (
	whyFillsEmptyRoom = "it fills the pool's empty room of this name, which keeps its settings. " +
		"These people can READ ITS HISTORY"
	whyFillsNewRoom = "it fills the pool's room of this name, which keeps its settings and its few messages. " +
		"These people can READ ITS HISTORY"
	whyArchived = "at most one person can still read this conversation, so it is archived; " +
		"`parley room set ROOM --read-only=false` reopens it"
	whyNotFilled      = "it gets the file's settings, not those of the pool's room of this name, because "
	whyKeepsSettings  = "Slack has restricted it, but it has filled a room of the pool, which keeps its settings"
	whyOtherReaders   = "this person could read only one of the two rooms"
	whyNoConversation = "it is taken as a secret room instead of a direct conversation, because "
)

// generalName is the name of the channel that all members of a Slack workspace are in, and of the room of parley init.
const generalName = "general"

// maxTrialMessages is how many messages people may have sent to try out a new server. A room general with more is in
// use, and an import does not mix another history into it.
const maxTrialMessages = 20

// takeNativeRoom takes a room from Slack as a direct conversation or as the pool's general. It reports false if the
// row is an ordinary room.
func (p *pass) takeNativeRoom(ctx context.Context, line uint32, v *exportformat.Room) (isNative bool, err error) {
	s := p.now()
	room, exists := s.Room(exportformat.Mapped(p.ids.Rooms, v.ID))
	var command chat.Command
	switch {
	case exists && room.Info.Direct != 0:
		p.conversations[fmt.Sprint(p.membersOf(v))] = true
		command, isNative = p.withoutLeavers(s, &room, v), true
	case exists && p.removed.filled[v.ID] == room.ID:
		return true, p.fault(line, p.checkReaders(s, &room, v))
	case exists, p.t.Log == nil:
	case isWholeDirectMessage(v):
		command = p.conversationFor(s, v)
	default:
		command = p.generalFor(s, v)
	}
	if command == nil {
		return isNative, nil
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

// archiveIfDeserted archives the room of a direct message in which nobody is left to talk to: the others have left, are
// apps, or never existed. A room that the pool has is archived only by --overwrite. A row that became a direct
// conversation does not get here, even with --overwrite: that conversation stays open, and shows "Has left".
func (p *pass) archiveIfDeserted(s *chat.State, v *exportformat.Room) {
	isDirect := strings.HasPrefix(v.Name, holds.DirectPrefix) && v.Privacy == event.PrivacySecret
	room, exists := s.Room(exportformat.Mapped(p.ids.Rooms, v.ID))
	if !isDirect || exists && (room.Info.ReadOnly || !p.overwrites()) {
		return
	}
	category := exportformat.Mapped(p.ids.Categories, v.Category)
	cannotRead := func(who event.Principal) bool { return !s.Enabled(who) || !s.Covers(category, who) }
	if readers := slices.DeleteFunc(p.membersOf(v), cannotRead); len(readers) <= 1 {
		v.ReadOnly = true
		p.notes.name(exportformat.RowRoom, whyArchived, v.Name)
	}
}

// membersOf returns the members of a row by their addresses in the pool, sorted.
func (p *pass) membersOf(v *exportformat.Room) (people []event.Principal) {
	for _, member := range v.Members {
		people = append(people, p.ids.Principal(member))
	}
	return slices.Compact(slices.Sorted(slices.Values(people)))
}

// checkReaders refuses to add messages to a filled room that somebody could read whom Slack's channel shuts out.
func (p *pass) checkReaders(s *chat.State, room *chat.Room, v *exportformat.Room) error {
	if v.Privacy == event.PrivacyOpen {
		return nil
	}
	members := p.membersOf(v)
	for _, address := range slices.Sorted(maps.Keys(p.authors)) {
		who := p.ids.Principal(address)
		if p.authors.isEnabled(address) && !slices.Contains(members, who) && s.Rights(room.ID, who).ReadHistory {
			return chat.Refuse(chat.CodeConflict, "room %q: %s can read it, but is no member of its channel, which "+
				"Slack has restricted; take that access away with `parley room set`, and repeat the import",
				room.Info.Name, who.Address())
		}
	}
	p.notes.name(exportformat.RowRoom, whyKeepsSettings, room.Info.Name)
	return nil
}

// withoutLeavers returns the command that takes those people out of a conversation whom its row lacks, or nil. A former
// member stays: Slack has only deactivated that account, and nobody can be added to a conversation again.
func (p *pass) withoutLeavers(s *chat.State, room *chat.Room, v *exportformat.Room) chat.Command {
	members := p.membersOf(v)
	for _, former := range v.FormerMembers {
		members = append(members, p.ids.Principal(former.User))
	}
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
	if !exists || v.Name != generalName || !areOpen || room.LastImported != 0 {
		return nil
	}
	if room.LastMessage > maxTrialMessages {
		p.noteObstacle(whyNotFilled, room.Info.Name, obstacle("people already chat in that room"))
		return nil
	}
	category := exportformat.Mapped(p.ids.Categories, v.Category)
	for _, address := range slices.Sorted(maps.Keys(p.authors)) {
		who := p.ids.Principal(address)
		if s.Enabled(who) && s.Covers(category, who) != s.Covers(room.Info.Category, who) { // such as a guest
			p.notes.name(exportformat.RowRoom, whyNotFilled+whyOtherReaders, room.Info.Name+": "+who.Address())
			return nil
		}
	}
	command, err := p.fillCommand(s, &room, v)
	if err != nil {
		p.noteObstacle(whyNotFilled, room.Info.Name, err)
		return nil
	}
	why := whyFillsEmptyRoom
	if room.LastMessage != 0 {
		why = whyFillsNewRoom
	}
	p.notes.name(exportformat.RowRoom, why, room.Info.Name+": "+describeReaders(s, &room))
	return command
}

// conversationFor returns the command that creates or fills the direct conversation of a row. If the pool allows none,
// it notes the reason and returns nil.
func (p *pass) conversationFor(s *chat.State, v *exportformat.Room) chat.Command {
	command, err := p.conversationCommand(s, v)
	if err != nil {
		p.noteObstacle(whyNoConversation, v.Name, err)
		return nil
	}
	return command
}

// obstacle completes the sentence whyNoConversation or whyNotFilled.
type obstacle string

const errBarrier obstacle = "an information barrier forbids that"

func (o obstacle) Error() string { return string(o) }

// noteObstacle says why a row stays a room of its own. A refusal of the rules names people, so it goes with the room.
func (p *pass) noteObstacle(why, room string, err error) {
	if known, ok := errors.AsType[obstacle](err); ok {
		p.notes.name(exportformat.RowRoom, why+known.Error(), room)
		return
	}
	p.notes.name(exportformat.RowRoom, why+"the pool refuses that", fmt.Sprintf("%s (%v)", room, err))
}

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
			return create, p.checkDestination(s, v, id, created.Info.Category, create)
		}
	}
	return nil, errBarrier
}

// fillCommand returns the command that makes a room of the pool the place for the messages of a row.
func (p *pass) fillCommand(s *chat.State, room *chat.Room, v *exportformat.Room) (chat.Command, error) {
	if room.LastImported != 0 || room.Info.ImportedID != "" || p.removed.successors[v.ID] != "" {
		return nil, obstacle("the pool's room has the messages of another import, or this room was removed before")
	}
	fill := &chat.ChangeRoom{ID: room.ID, Info: room.Info, Revision: room.Revision}
	fill.Info.ImportedID = v.ID
	return fill, p.checkDestination(s, v, room.ID, room.Info.Category, fill)
}

// checkDestination fails unless the pool accepts a command that puts a row into a room, and would keep its messages
// there as well as in the row's own category.
func (p *pass) checkDestination(s *chat.State, v *exportformat.Room, room event.RoomID, id event.CategoryID,
	c chat.Command,
) error {
	place, _ := s.Category(id)
	if !place.Info.ChatHistory {
		return obstacle(fmt.Sprintf("the category %q keeps no history", place.Info.Name))
	}
	if own, exists := s.Category(exportformat.Mapped(p.ids.Categories, v.Category)); exists {
		if safeguard := lostSafeguard(s, &own, room, &place); safeguard != "" {
			return obstacle(fmt.Sprintf("%s covers the category %q, but not the category %q",
				safeguard, own.Info.Name, place.Info.Name))
		}
	}
	_, err := p.decide(s, p.t.Origin, c)
	return err
}

// lostSafeguard names what keeps or archives the rooms of one category, but not a room in another; "" if nothing does.
// It does not name a legal hold, because an import's report is passed on.
func lostSafeguard(s *chat.State, from *chat.Category, room event.RoomID, to *chat.Category) string {
	for hold := range s.Holds().All() {
		covered := hold.Info.Categories
		coversRoom := slices.Contains(covered, to.ID) || slices.Contains(hold.Info.Rooms, room)
		if !hold.Released && slices.Contains(covered, from.ID) && !coversRoom {
			return "a legal hold"
		}
	}
	for feed := range s.Feeds() {
		if feed.Archives("", from.ID) && !feed.Archives(room, to.ID) {
			return fmt.Sprintf("the archive feed %q", feed.Name)
		}
	}
	if from.Info.KeepDays > to.Info.KeepDays {
		return "a minimum retention of " + plain.Count(from.Info.KeepDays, "day")
	}
	return ""
}

// decide tries a command without applying it.
func (p *pass) decide(s *chat.State, origin chat.Origin, c chat.Command) (chat.Decision, error) {
	origin.ID = event.CommandID{} // do not look for duplicates
	env := chat.Env{At: max(p.t.Now(), s.At()), NewID: p.t.NewID}
	decision, err := chat.Decide(s, chat.Request{Origin: origin.Forced(), Command: c}, env)
	if breach(err) != nil {
		return decision, errBarrier
	}
	return decision, err
}

// describeReaders says who may read an open room.
func describeReaders(s *chat.State, room *chat.Room) string {
	category, _ := s.Category(room.Info.Category)
	if slices.Contains(category.Info.Allowed, chat.Everyone) &&
		len(exportformat.WithoutGuestGroup(category.Info).Denied) == 0 {
		return "everybody with an account"
	}
	return "everybody whom the category " + category.Info.Name + " admits"
}
