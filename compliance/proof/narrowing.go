package proof

import (
	"fmt"
	"slices"

	"parley/log/event"
)

// FileSearches lists the searches that an export leaves out because they name other rooms.
const FileSearches = "searches.csv"

// Narrowing has the fields of a case that select less than its rooms, people and period do.
type Narrowing struct {
	// FromEvent says that the case begins with the event First, although its period begins earlier.
	FromEvent bool `json:"from_event,omitempty"`
	// RoomRanges has those of the rooms that are selected only in some ranges of events, ascending.
	RoomRanges []ReceivedRoom `json:"room_ranges,omitempty"`
	// ByAuthor says that an imported message is not selected because one of the people imported it.
	ByAuthor bool `json:"by_author,omitempty"`
	// WithoutAdministration says that a selection can lack what its people did as administrators, their searches and
	// read markers, the events of information barriers, purges and removals.
	WithoutAdministration bool `json:"without_administration,omitempty"`
}

// checkNarrowing returns an error if the Narrowing of a case is malformed, or contradicts its other fields.
func (p *Proof) checkNarrowing() error {
	c := p.Case
	if c.WithoutAdministration && !p.IsSelection() {
		return fmt.Errorf("%s: only an export of the selected events can have without_administration", FileProof)
	}
	for i, r := range c.RoomRanges {
		inOrder := slices.Contains(c.Rooms, r.Room) && (i == 0 || c.RoomRanges[i-1].Room < r.Room)
		merged := len(r.Ranges) > 0 && slices.Equal(r.Ranges, event.MergeRanges(slices.Clone(r.Ranges)))
		if !inOrder || !merged {
			return fmt.Errorf("%s: the ranges of room %q are not in order, or it is not selected", FileProof, r.Room)
		}
	}
	return nil
}

// mayOmitAnywhere reports whether a case may lack an event of a kind, whoever caused it. The file context of a
// selection says who erased its messages, so it needs no purge or removal.
func (n *Narrowing) mayOmitAnywhere(kind event.Kind) bool {
	erasesMessages := kind == event.KindMessagesPurged || kind == event.KindMessagesRemoved
	return n.WithoutAdministration && (erasesMessages || kind.Traits().Topics.Has(event.TopicWalls))
}

// mayOmitAct reports whether a case may lack an event of a kind although one of its people caused it.
func (n *Narrowing) mayOmitAct(kind event.Kind) bool {
	if kind == event.KindMessageImported {
		return n.ByAuthor
	}
	if kind == event.KindMessageSearched || kind == event.KindReadMarkersMoved { // they list rooms wholesale
		return n.WithoutAdministration
	}
	traits := kind.Traits()
	return n.WithoutAdministration && traits.Writes == event.No && traits.CausedBy != event.ByUser
}

// hidesQuery reports whether an event is a removal whose body the case lacks, because it only says how the messages
// were found.
func (n *Narrowing) hidesQuery(e *event.Head) bool {
	removal, ok := e.Event.(*event.MessagesRemoved)
	return ok && n.WithoutAdministration && e.Salted && !removal.Replaced
}

// narrowingSentences says what the rooms, people and period of a case do not say about its selection.
func (r *Report) narrowingSentences() (out sentences) {
	c := r.Case
	out.addIf(c.FromEvent, fmt.Sprintf("Only what the server recorded from record %d on, whenever it was written.",
		r.First))
	out.count(len(c.RoomRanges), "Rooms that are selected only for the ranges of records in the field room_ranges "+
		"of proof.json")
	out.addIf(c.ByAuthor, "Imported messages count for their authors, and not for whoever imported them.")
	out.addIf(c.WithoutAdministration && len(c.People) > 0, "What these people did as administrators or managers of "+
		"rooms was not selected, unless it concerns only themselves or the rooms of their messages.")
	out.addIf(c.WithoutAdministration && len(c.People) > 0, "Their searches and read markers were not selected if "+
		"they name other rooms.")
	out.addIf(r.listsSearches, "The words of those searches are in "+FileSearches+".")
	out.addIf(c.WithoutAdministration, "Records of information barriers, of old purges that name a legal hold, and "+
		"of removals that name other people or search terms were not selected, whether or not there are any.")
	out.addIf(len(c.Rooms) > 0 && !c.WithoutMatches, "Blocked texts were not selected, whether or not there are "+
		"any: they never reached a room. The same goes for the policy matches that parley 0.7 or earlier recorded.")
	return out
}
