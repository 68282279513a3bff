package ediscovery

import (
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling/choose"
	"parley/log/event"
	"parley/projections/chat"
)

// forwardHits makes a forward a hit of an export if one of its originals has the terms.
type forwardHits struct {
	state    *chat.State
	log      *cullingLog
	terms    adminapi.CaseTerms
	withheld map[choose.Ref]bool

	hasTerms map[choose.Ref]bool // by the first version of an original
	err      error               // the first failure; hits may be missing then
}

func newForwardHits(s *chat.State, log *cullingLog, terms adminapi.CaseTerms, withhold []choose.Withholding,
) *forwardHits {
	f := &forwardHits{state: s, log: log, terms: terms,
		withheld: map[choose.Ref]bool{}, hasTerms: map[choose.Ref]bool{}}
	for _, message := range withhold {
		f.withheld[message.Ref] = true
	}
	return f
}

// isHit reports whether a message has the terms, or forwards a message that has them.
func (f *forwardHits) isHit(e *event.Envelope) bool {
	if f.terms.Finds(e) {
		return true
	}
	m, _ := event.MessageOf(e)
	return slices.ContainsFunc(f.state.Forwards().OriginalsOf(e.Room, m.ID), func(original event.Original) bool {
		return f.mayShow(&m, &original) && f.finds(&original)
	})
}

// mayShow reports whether the export may reveal what an original says. The author of the forward could read it, and is
// a reader of the forward's room. So only an export of people needs one of them to be that author, or a reader too.
func (f *forwardHits) mayShow(forward *event.ChatMessage, original *event.Original) bool {
	scope := f.log.messages
	isWithheld := func(v event.Posting) bool { return f.withheld[choose.Ref{Room: original.Room, ID: v.MessageID}] }
	if slices.Contains(scope.Withheld, original.Room) || slices.ContainsFunc(original.Versions, isWithheld) {
		return false
	}
	isSelected := slices.Contains(scope.People, forward.By) && scope.During.Allows(forward.By, forward.At)
	if len(scope.People) == 0 || isSelected {
		return true
	}
	return slices.ContainsFunc(scope.People, func(person event.Principal) bool {
		return scope.During.Allows(person, f.state.At()) && f.state.ShowsMessages(original.Room, person)
	})
}

func (f *forwardHits) finds(original *event.Original) bool {
	key := choose.Ref{Room: original.Room, ID: original.MessageID}
	found, known := f.hasTerms[key]
	for i := 0; i < len(original.Versions) && !known && !found && f.err == nil; i++ {
		var run []event.Envelope
		run, f.err = f.log.prover.Log.Read(original.Versions[i].Offset, 1)
		found = len(run) > 0 && !run[0].Erased && f.terms.Finds(&run[0])
	}
	f.hasTerms[key] = found
	return found
}
