package importer

import (
	"errors"

	"parley/log/event"
	"parley/projections/chat"
)

// An import that gives held messages another author needs a four-eyes approval, and no other command can ask for that
// change. So the import asks for it. Once it is approved, the pool has those former addresses, and the import runs.

// NeedsApproval is the error of an import that is valid, except that one of its commands needs an approval.
type NeedsApproval struct {
	Command chat.Command
	Refusal error
}

func (e *NeedsApproval) Error() string { return e.Refusal.Error() }
func (e *NeedsApproval) Unwrap() error { return e.Refusal }

// guardedAuthors are the former addresses of a file that need an approval.
type guardedAuthors struct {
	list    []event.FormerAddressImported
	refusal error // of the first
}

func needsApproval(err error) bool {
	refusal, ok := errors.AsType[*chat.Refusal](err)
	return ok && refusal.Rule == chat.RuleSecond
}

// foldFormerAddresses folds former addresses. It sets aside those that need an approval, and goes on as if they had it.
// It finds them by halving the list, because each decision compares two states.
func (p *pass) foldFormerAddresses(c *chat.ImportFormerAddresses) error {
	err := p.fold(c)
	if !needsApproval(err) {
		return err
	}
	if half := len(c.List) / 2; half > 0 {
		if err := p.foldFormerAddresses(&chat.ImportFormerAddresses{List: c.List[:half]}); err != nil {
			return err
		}
		return p.foldFormerAddresses(&chat.ImportFormerAddresses{List: c.List[half:]})
	}
	if len(p.guarded.list) == 0 {
		p.guarded.refusal = err
	}
	p.guarded.list = append(p.guarded.list, c.List...)
	return foldAsApproved(p.state, &p.t, c.List)
}

func foldAsApproved(s *chat.State, t *Target, list []event.FormerAddressImported) error {
	var events []event.Draft
	for i := range list {
		events = append(events, event.Draft{Meta: event.Meta{By: t.Origin.By}, Event: &list[i]})
	}
	return s.FoldDrafts(events, max(t.Now(), s.At()))
}

// judge returns the warnings of a checked import, or what keeps it from running.
func (p *pass) judge(before *chat.State) (warnings []string, err error) {
	if len(p.guarded.list) == 0 {
		return chat.JudgeImport(&p.t.Origin, before, p.state, p.t.Now())
	}
	approved := p.t.Scratch()
	if err := foldAsApproved(approved, &p.t, p.guarded.list); err != nil {
		return nil, err
	}
	if _, err := chat.JudgeImport(&p.t.Origin, approved, p.state, p.t.Now()); err != nil {
		return nil, err // the approval would not be enough
	}
	first := p.guarded.list[:min(len(p.guarded.list), chunkRows)] // the next attempt asks for the others
	return nil, &NeedsApproval{Command: &chat.ImportFormerAddresses{List: first}, Refusal: p.guarded.refusal}
}
