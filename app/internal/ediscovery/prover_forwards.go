package ediscovery

import (
	"cmp"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/culling/choose"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
)

// forwardHits makes a forward a hit of an export if an original that the export may show with it has the terms.
type forwardHits struct {
	log      *cullingLog
	terms    adminapi.CaseTerms
	withheld map[choose.Ref]bool
	table    *forwards.Table

	shown    *chainSearch
	forwards []forwardInScope      // that isHit has seen
	missed   []forwardInScope      // those that are no hits
	hasTerms map[event.Offset]bool // by the version of an original
	err      error                 // the first failure; hits may be missing then
}

func newForwardHits(log *cullingLog, terms adminapi.CaseTerms, withhold []choose.Withholding) *forwardHits {
	f := &forwardHits{log: log, terms: terms, withheld: map[choose.Ref]bool{}, hasTerms: map[event.Offset]bool{},
		table: log.prover.Views.State().Forwards()}
	for _, message := range withhold {
		f.withheld[message.Ref] = true
	}
	f.shown = f.newSearch(func(forward forwardInScope) []event.Original {
		return log.messages.originals[forward.Offset]
	})
	return f
}

// isHit reports whether a message has the terms, or forwards a message that has them, also through further forwards.
func (f *forwardHits) isHit(e *event.Envelope) bool {
	m, _ := event.MessageOf(e)
	if len(f.table.LinksOf(e.Room, m.ID)) == 0 {
		return f.terms.Finds(e)
	}
	ref := event.MessageRef{MessageID: m.ID, Offset: e.Offset}
	forward := forwardInScope{e.Room, event.Posting{MessageRef: ref, By: m.By, At: m.At}}
	f.forwards = append(f.forwards, forward)
	hasTerms := f.terms.Finds(e)
	if f.shown.finds(forward) || hasTerms { // both, so that no term of an original counts as unused
		return true
	}
	f.missed = append(f.missed, forward)
	return false
}

// describeMissed names the forwards that would be hits if the export's people could have read their originals. It
// returns "" if there are none. The terms that it finds no longer count as unused.
func (f *forwardHits) describeMissed(state *chat.State) (string, error) {
	scope := f.log.messages
	anywhere := f.newSearch(func(forward forwardInScope) []event.Original {
		isInWithheldRoom := func(original event.Original) bool { return slices.Contains(scope.Withheld, original.Room) }
		return slices.DeleteFunc(f.table.OriginalsOf(forward.room, forward.MessageID), isInWithheldRoom)
	})
	var refs []choose.Ref
	for _, forward := range f.missed {
		if anywhere.finds(forward) {
			refs = append(refs, choose.Ref{Room: forward.room, ID: forward.MessageID})
		}
	}
	if len(refs) == 0 || f.err != nil {
		return "", f.err
	}
	why := "no selected person could read"
	if len(scope.People) == 0 {
		why = "their authors could not read"
	}
	return "these forwards are left out of the hits, because " + why + " the originals with the terms: " +
		nameMessages(state, refs), nil
}

// isWithheld reports whether the export is asked to withhold a version of an original.
func (f *forwardHits) isWithheld(original *event.Original) bool {
	return slices.ContainsFunc(original.Versions, func(version event.Posting) bool {
		return f.withheld[choose.Ref{Room: original.Room, ID: version.MessageID}]
	})
}

// findsIn reports whether the version of an original has the terms itself.
func (f *forwardHits) findsIn(version event.Offset) bool {
	found, isKnown := f.hasTerms[version]
	if !isKnown && f.err == nil {
		var run []event.Envelope
		run, f.err = f.log.prover.Log.Read(version, 1)
		found = len(run) > 0 && !run[0].Erased && f.terms.Finds(&run[0])
		f.hasTerms[version] = found
	}
	return found
}

// chainSearch looks for the terms in the originals of forwards, and in theirs. A withheld original ends a chain.
type chainSearch struct {
	hits         *forwardHits
	originalsOf  func(forwardInScope) []event.Original
	leadsToTerms map[event.Offset]bool // by forward, where that is known
}

func (f *forwardHits) newSearch(originalsOf func(forwardInScope) []event.Original) *chainSearch {
	return &chainSearch{hits: f, originalsOf: originalsOf, leadsToTerms: map[event.Offset]bool{}}
}

// finds reports whether a chain leads from a forward to the terms.
func (c *chainSearch) finds(forward forwardInScope) bool {
	if _, isKnown := c.leadsToTerms[forward.Offset]; !isKnown {
		c.settle(forward)
	}
	return c.leadsToTerms[forward.Offset]
}

// settle decides about a forward and about all undecided versions that it leads to, so that each link is followed once.
func (c *chainSearch) settle(forward forwardInScope) {
	var leading []event.Offset // to the terms
	forwardsOf := map[event.Offset][]event.Offset{}
	c.leadsToTerms[forward.Offset] = false
	for steps := []forwardInScope{forward}; len(steps) > 0; steps = steps[1:] {
		step := steps[0]
		for _, original := range c.originalsOf(step) {
			if c.hits.isWithheld(&original) {
				continue
			}
			for _, version := range original.Versions {
				forwardsOf[version.Offset] = append(forwardsOf[version.Offset], step.Offset)
				leadsOn, isKnown := c.leadsToTerms[version.Offset]
				if c.hits.findsIn(version.Offset) || leadsOn {
					leading = append(leading, step.Offset)
				}
				if !isKnown {
					c.leadsToTerms[version.Offset] = false
					steps = append(steps, forwardInScope{original.Room, version})
				}
			}
		}
	}
	for ; len(leading) > 0; leading = leading[1:] {
		if version := leading[0]; !c.leadsToTerms[version] {
			c.leadsToTerms[version] = true
			leading = append(leading, forwardsOf[version]...)
		}
	}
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
		selected := f.log.messages.selectedFor(forward.Offset)
		if plan.Fate(selected) == culling.IsWithheld {
			continue
		}
		err := f.log.messages.originals.each(f.log.prover.Log, forward.Offset, isRead, func(e *event.Envelope) error {
			original, _ := event.MessageOf(e)
			for _, file := range unreadOf(&original) {
				if !isListed[file] {
					isListed[file] = true
					file.Offset, file.Room, file.MessageID = selected, forward.room, forward.MessageID
					file.By, file.At, file.Reason = forward.By, forward.At, file.Reason+", in a forwarded message"
					plan.Unread = append(plan.Unread, file)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	slices.SortStableFunc(plan.Unread, func(a, b culling.UnreadFile) int { return cmp.Compare(a.Offset, b.Offset) })
	plan.UnreadFiles = len(plan.Unread)
	return nil
}
