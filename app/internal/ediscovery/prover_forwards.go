package ediscovery

import (
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling/choose"
	"parley/log/event"
)

// forwardHits makes a forward a hit of an export if one of its originals has the terms.
type forwardHits struct {
	log      *cullingLog
	terms    adminapi.CaseTerms
	withheld map[choose.Ref]bool

	hasTerms map[choose.Ref]bool // by the first version of an original
	err      error               // the first failure; hits may be missing then
}

func newForwardHits(log *cullingLog, terms adminapi.CaseTerms, withhold []choose.Withholding) *forwardHits {
	f := &forwardHits{log: log, terms: terms, withheld: map[choose.Ref]bool{}, hasTerms: map[choose.Ref]bool{}}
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
	return slices.ContainsFunc(f.log.messages.originals[e.Offset], func(original event.Original) bool {
		isWithheld := func(v event.Posting) bool { return f.withheld[choose.Ref{Room: original.Room, ID: v.MessageID}] }
		return !slices.ContainsFunc(original.Versions, isWithheld) && f.finds(&original)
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
