package event

import "slices"

// TextsErased erases the bodies of earlier events that are not messages: the words of a search, the topic of a room. The
// events stay.
//
//wiregen:kind 75
type TextsErased struct {
	Events []Offset `wire:"1" siem:"send"` // ascending. Those that are not Erasable, or have no body, stay as they are
	// Deferred are searches and reads, ascending, that keep their words while a legal hold or a minimum retention
	// covers them. This event does not erase them; a later one does.
	Deferred []Offset `wire:"2" json:",omitempty" since:"v0.5" siem:"send"`
	// Reactions leave messages of the room Meta.Room that stay. Their emoji are among Events.
	Reactions []ReactionRef `wire:"3" json:",omitempty" since:"v0.6"`
}

// ReactionRef names a reaction without its emoji.
type ReactionRef struct {
	MessageID uint64    `wire:"1"`
	By        Principal `wire:"2"`
	At        Time      `wire:"3"` // of an imported reaction: that of its message
}

func (*TextsErased) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: Yes, ChangesState: No, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// Names reports whether it erases the body of an earlier event, if that has one.
func (e *TextsErased) Names(o Offset, k Kind) bool {
	_, listed := slices.BinarySearch(e.Events, o)
	return listed && k.Erasable()
}

// Erasable reports whether a TextsErased can erase the bodies of a kind. Messages go only by removals, which holds can
// refuse, and the secrets of accounts stay, as does what the room state has of sign-ins and settings.
func (k Kind) Erasable() bool {
	body := k.Traits().Body
	return body != KeptBody && body != KeptSecret
}

// RemovalOf returns a function that reports whether an event removes a message of its room, by the message's reference,
// author and time. It is nil if the event removes none.
func RemovalOf(e *Envelope) func(m MessageRef, by Principal, at Time) bool {
	switch v := e.Event.(type) {
	case *MessagesPurged:
		return v.Names
	case *MessagesRemoved:
		if v.Until != 0 {
			removal := e.Offset // if the function used e, every envelope that Fold gets would move to the heap
			return func(m MessageRef, _ Principal, at Time) bool { return m.Offset < removal && at <= v.Until }
		}
		named := make(map[MessageRef]bool, len(v.Messages))
		for _, m := range v.Messages {
			named[m] = true
		}
		return func(m MessageRef, _ Principal, _ Time) bool { return named[m] }
	}
	return nil
}

// ErasureOrdered releases the texts of a person for erasure, and empties their notification words. The pool erases each
// text with MessagesRemoved or TextsErased as soon as nothing protects it.
//
//wiregen:kind 136
type ErasureOrdered struct {
	User   Principal `wire:"1" siem:"send"` // the account may be removed
	Person UserID    `wire:"2" siem:"send"` // empty for an author of imported messages who never had an id
	// Addresses and UpTo limit the order: it covers the events up to that offset that were written under them.
	Addresses []Tenure `wire:"3" hidden:"label"`
	UpTo      Offset   `wire:"4" siem:"send"`
}

func (*ErasureOrdered) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByAdmin, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Ordered the erasure of the texts of {{.User.Address}}",
		About: about(func(e *ErasureOrdered) Principal { return e.User }),
	}
}

// Covers reports whether the order means a text with an offset, an author and a time.
func (e *ErasureOrdered) Covers(o Offset, by Principal, at Time) bool {
	return o <= e.UpTo && Tenures(e.Addresses).Has(by, at)
}

// RemovalDeferred takes the place of a removal in the room Meta.Room while automatic deletion is paused, because the
// pool may have lost a legal hold. The messages are hidden next. After the pause, the pool removes each of them as
// soon as nothing protects it.
//
//wiregen:kind 137
type RemovalDeferred struct {
	Messages []MessageRef `wire:"1" siem:"send"` // as in MessagesRemoved
	Until    Time         `wire:"2" siem:"send"` // as in MessagesRemoved
	// WithRoom says that the room goes too once it is empty, unless somebody has changed it after this event.
	WithRoom bool `wire:"3" siem:"send"`
}

func (*RemovalDeferred) traits() KindTraits {
	return KindTraits{
		Since: "v0.8", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No,
		MayNeedApproval: No, // the rules judge the removal that it replaces
		SecurityEvent:   Yes, Reveals: RevealsNothing,
		Sentence: "Ordered a removal for the end of the pause of deletion",
	}
}
