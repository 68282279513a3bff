package proof

import (
	"cmp"
	"fmt"
	"slices"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// Custodians has the fields of a case that say more about its people than their addresses.
type Custodians struct {
	// WithConversations says that the case also has what others wrote in the direct conversations of its people.
	WithConversations bool `json:"with_conversations,omitempty"`
	// Conversations has those of these conversations in which somebody wrote during the case, ascending. The verifier
	// compares the list with the log, except in a selection.
	Conversations []event.RoomID `json:"conversations,omitempty"`

	// The following fields belong to the feature "received". The verifier checks them only in part.

	// ImportedConversations has those of the Conversations that are rooms with imported direct messages, ascending.
	ImportedConversations []event.RoomID `json:"imported_conversations,omitempty"`
	// WithRooms says that the case also has what its people received or read in any room.
	WithRooms bool `json:"with_rooms,omitempty"`
	// Received says what that was, by room, ascending.
	Received []ReceivedRoom `json:"received,omitempty"`

	// Only the pool's signature of the case vouches for the following fields.

	Groups        []CaseGroup    `json:"groups,omitempty"`
	EarlierOwners []EarlierOwner `json:"earlier_owners,omitempty"`
	// Authors has an item for each author who wrote under several addresses, or under the address of another author.
	// A period lasts from the first to the last message of the case that this author wrote under the address.
	Authors []event.Tenures `json:"authors,omitempty"`
}

// CaseGroup is a group whose members are among the people of an export: those of its period, or without
// featureGroupsOfPeriod those at the time of the export.
type CaseGroup struct {
	Name    string `json:"name"`
	Members int    `json:"members"`
}

// EarlierOwner is somebody who had the address or the name of one of the people of a case, and is left out.
type EarlierOwner struct {
	Had     string          `json:"had"`               // the address, or the display name
	Until   event.Time      `json:"until,omitempty"`   // 0: it is not known
	Name    string          `json:"name,omitempty"`    // the display name; not in a selection
	Address event.Principal `json:"address,omitempty"` // that selects this person; not in a selection
}

// hasCustodians reports whether a field is set.
func (c *Custodians) hasCustodians() bool {
	lists := len(c.Conversations) + len(c.Groups) + len(c.EarlierOwners) + len(c.Authors)
	return c.WithConversations || lists > 0 || c.hasReceived()
}

// hasReceived reports whether a field of the feature "received" is set.
func (c *Custodians) hasReceived() bool {
	return c.WithRooms || len(c.Received)+len(c.ImportedConversations) > 0
}

// checkCustodians returns an error if the people of a case contradict its Custodians.
func (p *Proof) checkCustodians() error {
	c := p.Case
	switch {
	case c.WithConversations && len(c.People) == 0, !c.WithConversations && len(c.Conversations) > 0:
		return fmt.Errorf("%s has direct conversations, but no people whose conversations it selects", FileProof)
	case !slices.IsSorted(c.Conversations):
		return fmt.Errorf("%s: the direct conversations are not in order", FileProof)
	case slices.ContainsFunc(c.Authors, func(author event.Tenures) bool { return len(author) == 0 }):
		return fmt.Errorf("%s has an author without an address", FileProof)
	case slices.ContainsFunc(c.EarlierOwners, func(owner EarlierOwner) bool { return owner.Had == "" }):
		return fmt.Errorf("%s has an earlier owner, but not the address or name that was theirs", FileProof)
	}
	for _, group := range c.Groups {
		if group.Name == "" || group.Members < 1 || group.Members > len(c.People) {
			return fmt.Errorf("%s: a group %q with %d members cannot be among its %d addresses",
				FileProof, group.Name, group.Members, len(c.People))
		}
	}
	for _, period := range slices.Concat(c.Authors...) {
		if period.Address == "" || period.To != 0 && period.From > period.To {
			return fmt.Errorf("%s has a period of an author without an address, or that ends before it begins",
				FileProof)
		}
	}
	return cmp.Or(p.checkReceived(), p.checkNarrowing())
}

// checkHidden returns an error if the list of hidden messages is malformed.
func (p *Proof) checkHidden() error {
	next := p.First
	for _, message := range p.Case.Hidden {
		if message < next || message > p.Last {
			return fmt.Errorf("%s: the hidden messages are not ascending events of the export", FileProof)
		}
		next = message + 1
	}
	return nil
}

// conversationCheck compares the direct conversations that a case lists with the log. Nobody can be added to a direct
// conversation, so the event that created it has all its members.
type conversationCheck struct {
	about   *Case
	rooms   map[event.RoomID]membership
	unknown map[event.RoomID]bool // conversations that are left out, and of which the log does not name every member

	unlistedImports map[event.RoomID]bool // see Said.UnlistedImports
}

// membership says whether a room is a direct conversation of the people of a case.
type membership int

const (
	notMember   membership = iota // also: the room is no direct conversation
	maybeMember                   // an import has created it without the members who have no account
	member
	maybeUnlistedImport // it begins like a room with imported direct messages, but the case does not call it one
)

// newConversationCheck returns nil, which checks nothing, unless a proof is of a complete case with conversations.
func newConversationCheck(p *Proof) *conversationCheck {
	if p.Case == nil || !p.Case.WithConversations || p.IsSelection() {
		return nil
	}
	return &conversationCheck{p.Case, map[event.RoomID]membership{}, map[event.RoomID]bool{}, map[event.RoomID]bool{}}
}

func (c *conversationCheck) isCustodian(address event.Principal, at event.Time) bool {
	return slices.Contains(c.about.People, address) && c.about.During.Allows(address, at)
}

// follow learns who is in a room that an event creates.
func (c *conversationCheck) follow(e *event.Head) {
	created, ok := e.Event.(*event.RoomCreated)
	if c == nil || !ok {
		return
	}
	hasCustodian := slices.ContainsFunc(created.Access, func(a event.Access) bool {
		return c.isCustodian(a.Principal, e.At)
	})
	_, imported := slices.BinarySearch(c.about.ImportedConversations, e.Room)
	switch {
	case imported && mayBeImportedConversation(created):
		c.rooms[e.Room] = maybeMember
	case created.Info.Direct != 0 && hasCustodian:
		c.rooms[e.Room] = member
	case uint64(len(created.Access)) < created.Info.Direct:
		c.rooms[e.Room] = maybeMember
	case mayBeImportedConversation(created):
		c.rooms[e.Room] = maybeUnlistedImport
	default:
		c.rooms[e.Room] = notMember
	}
}

// mayBeImportedConversation reports whether a room begins as those of imported direct messages do: secret, and with
// nothing but members. Their names tell the rest, but a case need not show the name that a room began with.
func mayBeImportedConversation(created *event.RoomCreated) bool {
	isMore := func(a event.Access) bool { return a.Role&^event.RoleMember != 0 }
	return created.Info.Direct == 0 && created.Info.Privacy == event.PrivacySecret &&
		!slices.ContainsFunc(created.Access, isMore)
}

// check follows the next event of the case. It returns an error if somebody writes in a room that the list wrongly
// has or lacks, or of which the proof does not show what it is.
func (c *conversationCheck) check(e *event.Head) error {
	if c == nil {
		return nil
	}
	c.follow(e)
	isInRoom := contents.Written(e.Event) && e.Kind() != event.KindProfileSet
	if !isInRoom || len(c.about.Rooms) > 0 && !slices.Contains(c.about.Rooms, e.Room) {
		return nil
	}
	status, known := c.rooms[e.Room]
	if imported, ok := e.Event.(*event.MessageImported); ok && status == maybeMember {
		if c.isCustodian(imported.Author, imported.PostedAt) {
			status = member
		}
	}
	_, listed := slices.BinarySearch(c.about.Conversations, e.Room)
	switch {
	case !known:
		return fmt.Errorf("the file %s lacks the event that created room %s, so nothing shows whether event %d "+
			"is in a direct conversation of the selected people", FileContext, e.Room, e.Offset)
	case status == member && !listed:
		return fmt.Errorf("lacks room %s, a direct conversation of the selected people with event %d", e.Room, e.Offset)
	case (status == notMember || status == maybeUnlistedImport) && listed:
		return fmt.Errorf("lists room %s, which is no direct conversation of the selected people", e.Room)
	case status == maybeMember && !listed:
		c.unknown[e.Room] = true
	case status == maybeUnlistedImport && e.Kind() == event.KindMessageImported:
		c.unlistedImports[e.Room] = true
	}
	return nil
}
