package ediscovery

import (
	"cmp"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/culling/choose"
	"parley/log/event"
)

// forwardHits makes a forward a hit of an export if one of its originals has the terms.
type forwardHits struct {
	log      *cullingLog
	terms    adminapi.CaseTerms
	withheld map[choose.Ref]bool

	forwards []forwardInScope    // that isHit has seen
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
	originals := f.log.messages.originals[e.Offset]
	if len(originals) > 0 {
		m, _ := event.MessageOf(e)
		ref := event.MessageRef{MessageID: m.ID, Offset: e.Offset}
		f.forwards = append(f.forwards, forwardInScope{e.Room, event.Posting{MessageRef: ref, By: m.By, At: m.At}})
	}
	return f.terms.Finds(e) || slices.ContainsFunc(originals, func(original event.Original) bool {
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

// addUnread adds to a plan the unread files that only originals have, each with its first forward. The withheld
// originals must be left out by now.
func (f *forwardHits) addUnread(plan *culling.Plan) error {
	unreadOf := unreadFilesOf(f.terms)
	if unreadOf == nil {
		return nil
	}
	isListed := map[culling.UnreadFile]bool{} // as unreadOf returns them
	for _, file := range plan.Unread {
		isListed[culling.UnreadFile{File: file.File, Name: file.Name, Size: file.Size, Reason: file.Reason}] = true
	}
	isRead := map[event.Offset]bool{}
	for _, forward := range f.forwards {
		if plan.Fate(forward.Offset) == culling.IsWithheld {
			continue
		}
		for _, version := range versionsOf(f.log.messages.originals[forward.Offset]) {
			if isRead[version.Offset] {
				continue
			}
			isRead[version.Offset] = true
			run, err := f.log.prover.Log.Read(version.Offset, 1)
			if err != nil {
				return err
			}
			original, _ := event.MessageOf(&run[0])
			for _, file := range unreadOf(&original) {
				if !isListed[file] {
					isListed[file] = true
					file.Offset, file.Room, file.MessageID = forward.Offset, forward.room, forward.MessageID
					file.By, file.At = forward.By, forward.At
					plan.Unread = append(plan.Unread, file)
				}
			}
		}
	}
	slices.SortStableFunc(plan.Unread, func(a, b culling.UnreadFile) int { return cmp.Compare(a.Offset, b.Offset) })
	plan.UnreadFiles = len(plan.Unread)
	return nil
}

func versionsOf(originals []event.Original) (versions []event.Posting) {
	for i := range originals {
		versions = append(versions, originals[i].Versions...)
	}
	return versions
}
