package contents

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// NamesRecipients reports whether the files of a feed or case name the recipients of messages, so that its proof has
// the file recipients.
func NamesRecipients(settings *event.FeedInfo) bool {
	return settings.Adapter == RSMF || Lists(settings.Adapter) &&
		slices.Contains(settings.Options, event.FeedOption{Name: "participants", Value: "recipients"})
}

// Attaches reports whether the files of a feed or case contain the files that messages link to.
func Attaches(settings *event.FeedInfo) bool {
	if settings.Adapter == RSMF {
		return !slices.Contains(settings.Options, event.FeedOption{Name: "files", Value: "false"})
	}
	return NamesRecipients(settings) && settings.Adapter != "actiance"
}

// Addressed reports whether an event has recipients: a message, a reaction, a pin or another text in a room.
func Addressed(e event.Event) bool { return Written(e) && e.Kind() != event.KindFileUploaded }

// MayHaveLine reports whether the file recipients can have a line for a selected event.
func MayHaveLine(settings *event.FeedInfo, meta *event.Meta, e event.Event) bool {
	inConversation := meta.Room != "" || e.Kind() == event.KindProfileSet
	return NamesRecipients(settings) && Addressed(e) || settings.Adapter == RSMF && inConversation && !Omits(RSMF, e)
}

// RecipientLine is a line of the file recipients of a proof. It has what is new at a selected event.
type RecipientLine struct {
	Event event.Offset `json:"event"`
	// Added and Removed change the audience of the event's room, which is empty at first. Imported messages have an
	// audience of their own. Both ascend.
	Added   []event.Principal `json:"added,omitempty"`
	Removed []event.Principal `json:"removed,omitempty"`
	// Mentioned has the other recipients of this event, ascending.
	Mentioned []event.Principal `json:"mentioned,omitempty"`
	// People has the recipients whose names differ from those in earlier lines.
	People []Recipient `json:"people,omitempty"`
	// Begins says that the event begins a conversation, in a format that addresses a conversation as a whole.
	Begins bool `json:"begins,omitempty"`
	// Files has an item for each link to a file, in a format that Attaches.
	Files []LinkedFile `json:"files,omitempty"`

	// The following fields are only for the format RSMF.

	// Author is the id of the event's author as a participant, unless that is the address.
	Author string `json:"author,omitempty"`
	// Reactors are the people whose reactions were imported with the message.
	Reactors []Recipient `json:"reactors,omitempty"`
	// Readers are the people of the case who have read the event without being its author or its recipients.
	Readers []Recipient `json:"readers,omitempty"`
}

// Recipient is what the files show of a recipient.
type Recipient struct {
	Person event.Principal `json:"person"`
	Name   string          `json:"name,omitempty"`
	Email  string          `json:"email,omitempty"`
	ID     string          `json:"id,omitempty"` // as a participant in the format RSMF, unless that is the address
}

// LinkedFile is a file that a message links to. Only an attached one has more than a state.
type LinkedFile struct {
	State     string `json:"state"`
	Extension string `json:"extension,omitempty"`
	Type      string `json:"type,omitempty"`
	Size      uint64 `json:"size,omitempty"`
	SHA256    []byte `json:"sha256,omitempty"`
}

// The states of a LinkedFile.
const (
	FileAttached = "attached"
	FileRemoved  = "removed"
	FileForeign  = "foreign" // not uploaded in the room of the message
	FileMissing  = "missing" // the pool has lost its content
)

// Recipients reads the file recipients along with the events.
type Recipients struct {
	in        *json.Decoder
	next      *RecipientLine // read, and not reached yet
	audiences map[audienceKey][]event.Principal
	people    map[event.Principal]Recipient
	earlier   map[event.Principal][]formerRecipient // oldest first
	changes   int                                   // of people

	// Line is that of the last event that Follow has had. It is empty if the file has none for that event.
	Line RecipientLine
	// Audience is that of the same event, ascending. It is never changed in place.
	Audience []event.Principal
}

// formerRecipient has the names of a person before an event.
type formerRecipient struct {
	Recipient
	before event.Offset
}

type audienceKey struct {
	room     event.RoomID
	imported bool
}

// NewRecipients returns a reader for the file recipients.
func NewRecipients(file io.Reader) *Recipients {
	in := json.NewDecoder(bufio.NewReader(file))
	in.DisallowUnknownFields()
	return &Recipients{in: in, audiences: map[audienceKey][]event.Principal{}, people: map[event.Principal]Recipient{},
		earlier: map[event.Principal][]formerRecipient{}}
}

// Follow takes the next selected event that MayHaveLine, with its text. Call it before Cut.Add.
func (r *Recipients) Follow(e *event.Head) error {
	if err := r.peek(); err != nil {
		return err
	}
	r.Line = RecipientLine{}
	if r.next != nil && r.next.Event < e.Offset {
		return r.End()
	}
	if r.next != nil && r.next.Event == e.Offset {
		r.Line, r.next = *r.next, nil
	}
	for _, p := range r.Line.People {
		r.earlier[p.Person] = append(r.earlier[p.Person], formerRecipient{r.people[p.Person], e.Offset})
		r.people[p.Person] = p
		r.changes++
	}
	key := audienceKey{e.Room, e.Kind() == event.KindMessageImported}
	audience, ok := changedAudience(r.audiences[key], r.Line.Added, r.Line.Removed)
	if !ok || !ascends(r.Line.Mentioned) {
		return fmt.Errorf("the line of event %d does not fit the lines before it", e.Offset)
	}
	r.audiences[key], r.Audience = audience, audience
	return nil
}

// End returns an error if the file has more lines.
func (r *Recipients) End() error {
	if err := r.peek(); err != nil || r.next == nil {
		return err
	}
	return fmt.Errorf("has a line for event %d, which is not in order or has no recipients in the files", r.next.Event)
}

func (r *Recipients) peek() error {
	if r.next != nil {
		return nil
	}
	line := new(RecipientLine)
	err := r.in.Decode(line)
	if errors.Is(err, io.EOF) {
		return nil
	}
	r.next = line
	return jsonerror.Reword(err)
}

// person returns a recipient of the last event with the names at that event.
func (r *Recipients) person(s *Scene, p event.Principal) person {
	known := r.people[p]
	return s.personWith(p, event.UserInfo{DisplayName: known.Name, Email: known.Email})
}

// personAt returns a recipient of an event that Follow has had, with the names at that event.
func (r *Recipients) personAt(s *Scene, p event.Principal, at event.Offset) person {
	for _, former := range r.earlier[p] {
		if at < former.before {
			return s.personWith(p, event.UserInfo{DisplayName: former.Name, Email: former.Email})
		}
	}
	return r.person(s, p)
}

// changedAudience applies a line. ok is false if it adds somebody who is there, or removes somebody who is not.
func changedAudience(before, added, removed []event.Principal) (after []event.Principal, ok bool) {
	if len(added)+len(removed) == 0 {
		return before, true
	}
	after = slices.DeleteFunc(slices.Clone(before), func(p event.Principal) bool { return listed(removed, p) })
	after = append(after, added...)
	slices.Sort(after)
	return after, ascends(after) && len(after) == len(before)+len(added)-len(removed)
}

func listed(ascending []event.Principal, p event.Principal) bool {
	_, found := slices.BinarySearch(ascending, p)
	return found
}

func ascends(list []event.Principal) bool {
	for i := 1; i < len(list); i++ {
		if list[i-1] >= list[i] {
			return false
		}
	}
	return true
}
