package approvalnotes

import (
	"iter"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/oversight"
	"parley/projections/internal/people"
	"parley/projections/internal/table"
)

// State is what the notes need to ask the room state.
type State interface {
	Uses(format string) bool
	IsEnabled(*directory.User) bool
	Author(by event.Principal, at event.Time) (now event.Principal, name string)
	// BarrierSides yields the two sides of each information barrier.
	BarrierSides() iter.Seq2[event.WallID, []event.Principal]
	// CategoriesOf returns the categories that admit an account, and those of them with direct conversations.
	CategoriesOf(*directory.User) (all, direct []event.CategoryID)
	// ListedByCategories reports whether any category allows, and whether any denies, one of some sorted principals.
	ListedByCategories(sorted []event.Principal) (allowed, denied bool)
	// CategoryInfo returns nil if there is no such category.
	CategoryInfo(event.CategoryID) *event.CategoryInfo
}

// Pool is the notes with the other parts of one room state.
type Pool struct {
	State
	Notes       *Tables
	Dir         *directory.Directory
	People      *people.Book
	Holds       *holds.Holds
	Oversight   *oversight.Tables
	ApprovalsOn bool
}

// Pending is what Fold needs to know of the state before an event.
type Pending struct {
	hadNotes  bool              // the pool had format 0.5 already
	safeguard effect.Object     // that the event sets or ends, if any
	listed    []event.Principal // by the safeguard; nil: it is new
	named     []event.Principal
	admitted  []Account // the present categories of people who may lose them
}

// Prepare looks at the state before an event.
func (p Pool) Prepare(e event.Event) (before Pending) {
	if !p.Uses(event.Format05) {
		return before
	}
	before.hadNotes = true
	if before.safeguard = safeguardChangedBy(e); before.safeguard.Type != "" {
		before.listed, _ = p.coveredBy(before.safeguard)
		before.named = p.NamedBy(before.safeguard)
	}
	if !p.ApprovalsOn {
		return before
	}
	if people := p.mayLoseCategory(e); len(people) > 0 {
		before.admitted = p.admissionsOf(people)
	}
	return before
}

// Fold follows an event that the rest of the state has folded.
func (p Pool) Fold(e event.Event, by event.Principal, at event.Time, before *Pending, save table.Saver) {
	if !before.hadNotes {
		if _, raised := e.(*event.FormatRaised); raised && p.Uses(event.Format05) {
			p.noteEarlierSafeguards(save)
		}
		return
	}
	if before.safeguard.Type != "" {
		p.noteDefinition(before, at, save)
	}
	p.Notes.followAccount(e, by, at, save)
	p.noteShutOut(e, before.admitted, save)
}
