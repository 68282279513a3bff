package rooms

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

var sidebarID = regexp.MustCompile(`^[a-z0-9-]{1,40}$`)

func checkSidebarID(id string) error {
	if !sidebarID.MatchString(id) {
		return refusal.Refuse(refusal.CodeInvalid, "an id must have 1 to 40 lower-case letters, digits or hyphens")
	}
	return nil
}

// sidebarList describes the topic feeds or the sections of a user.
type sidebarList[T any] struct {
	noun   string
	limit  int
	fields func(*T) (id, name *string)
	code   func(*T) []byte
}

var (
	topicFeedList = sidebarList[event.TopicFeed]{
		noun: "topic feed", limit: chatcmd.MaxTopicFeeds,
		fields: func(f *event.TopicFeed) (id, name *string) { return &f.ID, &f.Name },
		code:   func(f *event.TopicFeed) []byte { return wire.Marshal(f) },
	}
	sectionList = sidebarList[event.Section]{
		noun: "section", limit: chatcmd.MaxSections,
		fields: func(s *event.Section) (id, name *string) { return &s.ID, &s.Name },
		code:   func(s *event.Section) []byte { return wire.Marshal(s) },
	}
)

func (l sidebarList[T]) index(items []T, wanted string) int {
	return slices.IndexFunc(items, func(item T) bool {
		id, _ := l.fields(&item)
		return *id == wanted
	})
}

func (l sidebarList[T]) equal(a, b []T) bool {
	return slices.EqualFunc(a, b, func(x, y T) bool { return bytes.Equal(l.code(&x), l.code(&y)) })
}

// apply returns a changed copy of a list, and the item in it that the change is about. That is nil after a removal.
func (l sidebarList[T]) apply(items []T, c *chatcmd.SidebarChange) ([]T, *T, error) {
	if err := checkSidebarID(c.ID); err != nil {
		return nil, nil, err
	}
	var item T
	others, place := slices.Clone(items), l.index(items, c.ID)
	switch {
	case place >= 0:
		item, others = items[place], slices.Delete(others, place, place+1)
	case c.Remove: // another device was faster
	case !c.Create:
		return nil, nil, refusal.Refuse(refusal.CodeNotFound, "there is no such %s", l.noun)
	case len(items) >= l.limit:
		return nil, nil, refusal.Refuse(refusal.CodeTooLarge,
			"you can have at most %d %ss; remove one first", l.limit, l.noun)
	}
	if c.Remove {
		return others, nil, nil
	}
	id, name := l.fields(&item)
	*id = c.ID
	if c.Rename {
		*name = strings.TrimSpace(c.Name)
	}
	if err := l.checkName(*name, others); err != nil {
		return nil, nil, err
	}
	if c.Move && c.Before != c.ID {
		place = l.index(others, c.Before)
	}
	if place < 0 {
		place = len(others)
	}
	items = slices.Insert(others, place, item)
	return items, &items[place], nil
}

func (l sidebarList[T]) checkName(name string, others []T) error {
	if name == "" {
		return refusal.Refuse(refusal.CodeInvalid, "the name of the %s is missing", l.noun)
	}
	for i := range others {
		if _, other := l.fields(&others[i]); strings.EqualFold(*other, name) {
			return refusal.Refuse(refusal.CodeConflict, "you already have a %s with this name", l.noun)
		}
	}
	return rules.CheckText("the name of the "+l.noun, name, chatcmd.MaxSidebarNameCharacters)
}

// ChangeTopicFeed needs no rights in the rooms of the search, because these are checked whenever it is made.
func (d Decider) ChangeTopicFeed(c *chatcmd.ChangeTopicFeed) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if c.ID == event.TopicFeedWords || c.ID == event.TopicFeedImportant {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"this topic feed is built in; you can change only whether it notifies")
	}
	old, _ := d.State.Personal.Sidebar(d.By)
	feeds, feed, err := topicFeedList.apply(old.TopicFeeds, &c.SidebarChange)
	if feed != nil {
		err = d.changeSearch(feed, c)
	}
	if err != nil || topicFeedList.equal(feeds, old.TopicFeeds) {
		return rules.Decision{}, err
	}
	events := []event.Draft{d.Draft("", &event.SidebarSet{TopicFeeds: feeds, Sections: old.Sections})}
	if c.Remove {
		events = append(events, d.Draft("", &event.TopicFeedSeen{TopicFeed: c.ID}))
	}
	return rules.Decision{Events: events}, nil
}

func (d Decider) changeSearch(feed *event.TopicFeed, c *chatcmd.ChangeTopicFeed) error {
	if c.SetNotify {
		feed.Notify = c.Notify
	}
	if feed.Since == 0 { // an edit keeps the position, which would otherwise pass unseen matches
		feed.Since = d.State.Offset()
	}
	search := &feed.Search
	if c.SetSearch {
		*search = c.Search
	}
	switch {
	case search.Text == "" && len(search.Rooms)+len(search.Authors) == 0:
		return refusal.Refuse(refusal.CodeInvalid, "a topic feed needs words, people, rooms or is:important")
	case len(search.Rooms) > chatcmd.MaxTopicFeedRooms:
		return refusal.Refuse(refusal.CodeTooLarge, "a topic feed can name at most %d rooms", chatcmd.MaxTopicFeedRooms)
	case search.Zone != "" && !zoneName.MatchString(search.Zone):
		return refusal.Refuse(refusal.CodeInvalid, "the time zone must be a name such as Europe/Berlin")
	}
	for _, room := range search.Rooms {
		if err := rules.CheckName("room", string(room)); err != nil {
			return err
		}
	}
	return checkQuery("search", &event.Query{Text: search.Text, Match: event.MatchAll, Authors: search.Authors})
}

// SeeTopicFeed writes an event only if the position moves in the command's direction.
func (d Decider) SeeTopicFeed(c *chatcmd.SeeTopicFeed) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	seen, exists := d.State.Personal.Seen(d.By, c.ID)
	switch {
	case !exists:
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "there is no such topic feed")
	case c.UpTo > d.State.Offset():
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "there is no event %d yet", c.UpTo)
	case c.UpTo == seen || c.Back != (c.UpTo < seen):
		return rules.Decision{}, nil
	}
	return d.One("", &event.TopicFeedSeen{TopicFeed: c.ID, UpTo: c.UpTo}, rules.Result{})
}

// ChangeSection keeps each room in at most one section.
func (d Decider) ChangeSection(c *chatcmd.ChangeSection) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	old, _ := d.State.Personal.Sidebar(d.By)
	sections, section, err := sectionList.apply(old.Sections, &c.SidebarChange)
	if section != nil {
		err = d.moveRooms(sections, section, c)
	}
	if err != nil || sectionList.equal(sections, old.Sections) {
		return rules.Decision{}, err
	}
	return d.One("", &event.SidebarSet{TopicFeeds: old.TopicFeeds, Sections: sections}, rules.Result{})
}

// moveRooms also drops the rooms that the user can no longer see, which would count towards the limit for ever.
func (d Decider) moveRooms(sections []event.Section, target *event.Section, c *chatcmd.ChangeSection) error {
	tooMany := refusal.Refuse(refusal.CodeTooLarge,
		"your sections can have at most %d rooms together", chatcmd.MaxSectionRooms)
	if max(len(c.AddRooms), len(c.RemoveRooms)) > chatcmd.MaxSectionRooms {
		return tooMany
	}
	isHidden := func(room event.RoomID) bool { return !d.State.Rights(room, d.By).See }
	if slices.ContainsFunc(c.AddRooms, isHidden) {
		return refusal.Refuse(refusal.CodeNotFound, "there is no such room")
	}
	total := 0
	for i := range sections {
		section := &sections[i]
		section.Rooms = slices.DeleteFunc(slices.Clone(section.Rooms), func(room event.RoomID) bool {
			return isHidden(room) || slices.Contains(c.AddRooms, room) ||
				section == target && slices.Contains(c.RemoveRooms, room)
		})
		total += len(section.Rooms)
	}
	for _, room := range c.AddRooms {
		if !slices.Contains(target.Rooms, room) {
			target.Rooms = append(target.Rooms, room)
			total++
		}
	}
	if total > chatcmd.MaxSectionRooms {
		return tooMany
	}
	return nil
}

// withCollapsed returns the ids of the collapsed sections after a change. Clients have sections of their own, so any id
// is accepted, and the oldest make way.
func withCollapsed(collapsed, ids []string, collapse bool) ([]string, error) {
	const limit = 2 * chatcmd.MaxSections
	for _, id := range ids {
		if err := checkSidebarID(id); err != nil {
			return nil, err
		}
		if !collapse {
			collapsed = slices.DeleteFunc(slices.Clone(collapsed), func(other string) bool { return other == id })
		} else if !slices.Contains(collapsed, id) {
			collapsed = slices.Concat(collapsed[max(0, len(collapsed)+1-limit):], []string{id})
		}
	}
	return collapsed, nil
}
