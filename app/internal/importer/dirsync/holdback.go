package dirsync

import (
	"math"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/issuers"
	"parley/internal/front/access/whois"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// HoldBack plans the part of a sync that needs no confirmation. Call it at most once, for a plan with questions or a
// Failure. The plan that it returns has the same report with Meanwhile added, and the code that confirms the rest.
// Its Walls tell the moves that are applied from those that are held back.
//
// A change is held back for one of three reasons:
//   - It is in question (holds.go).
//   - Together with a held change it could give somebody access that neither the pool nor the directory gives
//     (settle, gains.go).
//   - It would end a question without an answer, as when new accounts make a mass disabling look small.
func (p *Plan) HoldBack() (*Plan, error) {
	h := p.holdChangesInQuestion()
	var widest *Plan
	for h.floor = anyChange; h.floor <= leaveOnly; h.floor++ {
		part, err := h.plan()
		if err != nil || len(h.oversized) > 0 {
			continue // the pool cannot take this mixture of old and new, but perhaps one with fewer changes
		}
		if h.leavesQuestionsOpen(part) {
			return part, nil
		}
		if widest == nil {
			widest = part
		}
	}
	if widest != nil {
		return widest, nil
	}
	return h.plan() // with disableOnly
}

// holdChangesInQuestion takes out the changes that the questions and the Failure of a plan concern.
func (p *Plan) holdChangesInQuestion() *holdback {
	c := p.comparison
	h := &holdback{comparison: c, original: p, complete: c.after, asked: c.questions}
	h.questionTexts = slices.Clone(p.Report.Questions)
	for i, q := range h.asked {
		keptBefore := c.keepsMissingGroup()
		q.hold()
		if !keptBefore && c.keepsMissingGroup() {
			h.questionTexts[i] += newcomersWait
		}
	}
	c.holdNewcomers()
	switch {
	case p.Failure == "":
	case c.unidentified:
		c.distrustRead(0)
	default: // only addresses are missing, so an entry that is not there is really gone
		c.distrustRead(math.MaxInt64)
	}
	return h
}

// holdback plans a part of a sync. It takes changes out of the items of the comparison, and never puts one back.
type holdback struct {
	*comparison
	original *Plan
	complete *chat.State // the pool after the complete sync
	asked    []question
	floor    restraint // holds for all items

	questionTexts []string // of asked, for the report
}

// plan tries the changes that are left, and restrains the people who would gain by them until nobody does.
func (h *holdback) plan() (*Plan, error) {
	for again := true; again; again = h.restrainGainers() {
		h.settle()
		h.units = slices.DeleteFunc(h.units, (*item).isDropped)
		h.groups = slices.DeleteFunc(h.groups, (*item).isDropped)
		h.accounts = slices.DeleteFunc(h.accounts, (*item).isDropped)
		h.Plan, h.waiting, h.after = Plan{}, batch{}, h.before.Clone()
		h.untried, h.tryAll = false, true
		h.forgetIdleStamps()
		h.giveNames()
		if err := h.order(); err != nil {
			return nil, err
		}
	}
	h.tell()
	h.hashRemovals()
	done := h.Report
	part := &Plan{Steps: h.Steps, Takes: h.Takes, Report: h.original.Report,
		Failure: h.original.Failure, Incomplete: h.original.Incomplete, Pending: h.stillPending}
	part.Report.Questions = h.questionTexts
	part.Report.UnknownState = h.unknownStates()
	part.Report.Walls = h.wallsReport()
	part.Report.Coverage = coverageWarnings(h.before, h.after)
	part.Report.Duplicates = whois.Warnings(whois.NewDuplicates(h.before, h.after))
	if len(part.Report.Tokens) == 0 { // those of the whole sync, unless the pool has refused it
		part.Report.Tokens = issuers.OutlastingTokens(h.Log, h.before, h.after)
	}
	if len(part.Steps) > 0 {
		part.Report.Meanwhile = &adminapi.DirectoryChanges{Changed: done.Changed, Created: done.Created,
			Renamed: done.Renamed, Disabled: done.Disabled, Enabled: done.Enabled, Updated: done.Updated,
			Joined: done.Joined, Left: done.Left, Changes: done.Changes}
	}
	return part, nil
}

// settle spreads restraints until they agree. What is in a group or unit with a held change is between the old and
// the new state too. The groups and units of such a person must not pass on more than the person may get directly.
func (h *holdback) settle() {
	all := h.all()
	for again := true; again; {
		again = false
		for _, it := range all {
			before := it.held
			parents := h.parents(it)
			if slices.ContainsFunc(parents, func(parent *item) bool { return parent.held.partly }) {
				it.markPartly()
			}
			h.restrain(it)
			again = again || it.held != before
			if it.now.Origin.Off || it.held.dropped {
				continue // has no rights
			}
			for _, parent := range parents {
				if parent.held.restraint < it.held.restraint {
					parent.held.restraint, again = it.held.restraint, true
				}
			}
		}
	}
}

// restrain holds back the changes of an item that its restraint forbids, or that depend on a held change.
func (h *holdback) restrain(it *item) {
	limit := max(it.held.restraint, h.floor)
	becomesEnabled := it.was == "" || it.old.Origin.Off && !it.now.Origin.Off
	if it.kind == bulk.KindUser && limit >= noNewAccess && becomesEnabled {
		h.holdEntirely(it)
	}
	h.holdJoins(it, func(g *item) bool {
		return g.held.members || g.held.partly || limit >= leaveOnly || limit >= noNewAccess && !g.denied
	})
	h.holdLeaves(it, func(g *item) bool {
		return g.held.members || limit >= disableOnly || limit >= keepLimits && g.denied
	})
	if it.now.Unit != it.old.Unit {
		target := h.unit(it.now.Unit)
		if target != nil && target.held.partly || limit >= keepLimits && it.was != "" && it.kind != bulk.KindGroup {
			h.holdMove(it)
		}
	}
	if it.now.Address != it.old.Address {
		holder := h.inPool[it.now.Address]
		if holder != nil && holder.held.address || limit >= keepLimits {
			h.holdAddress(it)
		}
	}
}

// forgetIdleStamps keeps the old time of change of the items that have no change left.
func (h *holdback) forgetIdleStamps() {
	all := h.all()
	for _, it := range all {
		it.touched, it.vacates = false, false
	}
	for _, it := range all {
		for _, g := range slices.Concat(it.joins, it.leaves) {
			g.touched = true
		}
	}
	h.touchGroupsOfFiltered()
	for _, it := range all {
		unstamped := it.now
		unstamped.Origin.Changed = it.old.Origin.Changed
		if unstamped == it.old && !it.touched && !it.movesByItself() {
			it.now = it.old
		}
	}
}

// leavesQuestionsOpen reports whether the next sync would ask again about everything that is held back. It gives part
// the code that the next sync will want.
func (h *holdback) leavesQuestionsOpen(part *Plan) bool {
	if len(part.Steps) == 0 || len(h.asked) == 0 {
		return true
	}
	options := h.Options
	options.Pending = part.Pending
	options.Source, _ = h.after.Source(h.Source.Name)
	next, err := Compare(h.after.Clone(), h.list, options)
	if err != nil {
		return false
	}
	if next.Report.Confirm != "" {
		part.Report.Confirm = next.Report.Confirm
	}
	return len(next.Steps) == 0 || !slices.ContainsFunc(h.asked, func(q question) bool {
		sameTopic := func(again question) bool { return again.topic == q.topic }
		return !slices.ContainsFunc(next.comparison.questions, sameTopic)
	})
}
