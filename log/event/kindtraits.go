package event

import "slices"

// KindTraits says how the rest of the program treats the events of a kind. Each kind declares them beside its type.
// No zero value means "no": TestEveryKindHasAllTraits names a trait that is left out.
type KindTraits struct {
	// Since is the first release that knows the kind, such as v0.4. The pool refuses such events until its upgrade to
	// that release is finished.
	Since    string
	CausedBy Initiator
	// About returns the people whom an event concerns besides Meta.By, so that a query for one of them finds it.
	// Write "About: nobody", or for one person "About: about(func(e *SignedOut) Principal { return e.User })".
	About func(Event) []Principal
	// Topics are the filters of the activity list that select the kind.
	Topics  Topics
	Content Content
	Body    BodyRule

	// Reads is Yes if somebody gets messages or files by the event, or can get them from then on.
	Reads Answer
	// Writes is Yes if the event puts something before the readers of its room, as a message or a reaction does.
	Writes Answer
	// Erases is Yes if the event names earlier events whose bodies must be erased.
	Erases Answer
	// ChangesState is Yes if package chat must fold the event.
	ChangesState Answer
	// ChangesAccess is Yes if the rights in rooms depend on the event. Replays of these rights read only such kinds.
	ChangesAccess Answer
	// MayNeedApproval is Yes if the event can erase something, end what keeps or archives messages, or let one person
	// act as another. Package chat says when it needs four-eyes approval.
	MayNeedApproval Answer
	// SecurityEvent is Yes if a SIEM gets the event, with only the fields that have the tag siem:"send". That tag is
	// for identifiers, numbers, fixed words, and the names that administrators give to their objects. It is never for
	// what can quote a message (reasons, descriptions, queries), what users write, or a secret or its hash.
	SecurityEvent Answer
	// Reveals says what the event can tell the recipient of an eDiscovery export beyond the export's subject.
	Reveals Revelation

	// Sentence says in the activity list what somebody did. It is SentenceFromName, SentenceInCode, or a text/template
	// of the event with the functions name (of principals), counted (a number and a noun), minute (a time) and join.
	Sentence string
	// Reason is a template of the reason that the event has. It is the only optional trait.
	Reason string
}

// Answer is a trait that is Yes or No.
type Answer uint8

// The answers.
const (
	No Answer = iota + 1
	Yes
)

// Initiator says who usually causes the events of a kind.
type Initiator uint8

// The initiators. The activity list shows what administrators do, except in their role as users.
const (
	ByUser       Initiator = iota + 1
	ByAdmin                // also if the managers of a room can do it too
	ByNode                 // the pool itself
	ByImport               // in such numbers that the activity list shows them only under their topic
	ByOtherEvent           // a part of what another event of the same command records, or its consequence
)

// Topics is a set of the filters of the activity list.
type Topics uint16

// The topics.
const (
	NoTopic Topics = 1 << iota
	TopicLooks
	TopicRefusals
	TopicHolds
	TopicRemovals
	TopicRooms
	TopicRoles
	TopicArchiving
	TopicWalls
	TopicApprovals
	TopicImports
	TopicReads
	TopicPeople
	TopicSupervision
)

// Has reports whether the set has one of some topics.
func (t Topics) Has(some Topics) bool { return t&some != 0 }

// Content is a set of what events can reveal of conversations. Reads of such events are recorded accordingly.
type Content uint8

// The contents.
const (
	NoContent         Content = 1 << iota
	ContentMessage            // the text of a message, or the text that replaces one
	ContentAttachment         // a file, a profile picture or a reaction
	ContentRoom               // the name, topic or members of a room
	ContentSearch             // words that somebody searched for
	// ContentRoomText is what somebody writes in the room Meta.Room apart from messages: see RoomTexts. Searches of
	// all texts find it, archives show it, and it is erased with the room. The text of a profile has no room.
	ContentRoomText
)

// Has reports whether the set has one of some contents.
func (c Content) Has(some Content) bool { return c&some != 0 }

// Revelation is a set of the confidential things that events can reveal. A stored proof names the kinds that it leaves
// out for that reason, so a released kind can gain a revelation, but never lose one.
type Revelation uint8

// The revelations.
const (
	RevealsNothing     Revelation = 1 << iota
	RevealsAnyRoom                // a free text can name any room, or quote its messages
	RevealsClosedRoom             // Meta.By was kept out of Meta.Room, and may not know that it exists
	RevealsHolds                  // the name, reason, terms or custodians of a legal hold
	RevealsSupervision            // a content policy, a match, a report, a review, or who is supervised
)

// Has reports whether the set has one of some revelations.
func (r Revelation) Has(some Revelation) bool { return r&some != 0 }

// KindsRevealing returns the kinds that an export leaves out in order to reveal none of some things, by number. Kinds
// that write or erase are never among them, because they are what an export proves.
func KindsRevealing(some Revelation) []Kind {
	return KindsWith(func(t KindTraits) bool { return t.Reveals.Has(some) && t.Writes == No && t.Erases == No })
}

// BodyRule says what may happen to the body of an event.
type BodyRule uint8

// The rules for bodies. No proof, feed or dump shows a secret.
const (
	NoBody         BodyRule = iota + 1
	ErasableBody            // a TextsErased can erase it
	KeptBody                // a message, which goes only by a removal, or what the room state needs
	ErasableSecret          // like ErasableBody
	KeptSecret              // like KeptBody
)

// The values of KindTraits.Sentence that are not templates.
const (
	SentenceFromName = "(name)" // endpoint_set is "Set: endpoint"
	SentenceInCode   = "(code)" // it needs other events or the state, so package desk composes it
)

// nobody is KindTraits.About for a kind that concerns only Meta.By.
func nobody(Event) []Principal { return nil }

// about returns KindTraits.About for a kind that concerns one more person.
func about[E Event](person func(E) Principal) func(Event) []Principal {
	return func(e Event) []Principal { return []Principal{person(e.(E))} }
}

// traitsByKind has the traits at the index of each kind, so that readers of every event need no map.
var traitsByKind = func() []KindTraits {
	out := make([]KindTraits, slices.Max(Kinds())+1)
	for k, row := range kinds {
		out[k] = *row.traits
	}
	return out
}()

// Traits returns the traits of a kind. All are zero, and so neither Yes nor No, if this version does not know the kind.
func (k Kind) Traits() KindTraits {
	if int(k) >= len(traitsByKind) {
		return KindTraits{}
	}
	return traitsByKind[k]
}

// KindsWith returns the kinds whose traits meet a condition, by number.
func KindsWith(condition func(KindTraits) bool) []Kind {
	return slices.DeleteFunc(Kinds(), func(k Kind) bool { return !condition(k.Traits()) })
}

// PeopleIn returns the people whom an event concerns besides Meta.By. Some may be empty.
func PeopleIn(e Event) []Principal {
	if people := e.Kind().Traits().About; people != nil {
		return people(e)
	}
	return nil
}
