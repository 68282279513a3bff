package coverage

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"parley/internal/rules/effect"
	"parley/internal/text/lexicon"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
)

// This file compares the definitions of content policies and supervisions.

// comparePolicies must keep the words `content policy "`: by them, package ediscovery recognises stored approvals.
func (c *comparison) comparePolicies() {
	stopsReading := c.before.ReadsFiles() && !c.after.ReadsFiles()
	for old := range c.before.Oversight.Policies() {
		now, exists := c.after.Oversight.Policy(old.Name)
		losesFiles := stopsReading && old.Info.Files
		if exists && now.Revision == old.Revision && !losesFiles {
			continue
		}
		loss := effect.On(effect.WeakenPolicy, effect.ContentPolicy, old.Name)
		loss.Named = c.namedBy(&loss)
		if !exists {
			c.add(loss.Described("remove content policy %q", old.Name))
			continue
		}
		ways := append(weakerPolicy(&old.Info, &now.Info), c.fewerPeople(&loss, usersOf(&old), usersOf(&now))...)
		if losesFiles {
			ways = append(ways, "the contents of new files are not checked, not even later")
		}
		c.addBecause(loss.Described("weaken content policy %q", old.Name), ways)
	}
}

// usersOf returns the principals whose texts a policy checks.
func usersOf(p *oversight.ContentPolicy) []event.Principal {
	if len(p.Info.Users) == 0 {
		return []event.Principal{state.Everyone}
	}
	return p.Info.Users
}

// weakerPolicy says in which ways a policy finds or stops less. It only counts terms, because a watch list can be
// confidential, and the words of a request are never erased.
func weakerPolicy(was, is *event.ContentPolicyInfo) (ways []string) {
	if is.Action.Strength() < was.Action.Strength() {
		ways = append(ways, fmt.Sprintf("%s instead of %s", is.Action, was.Action))
	}
	isTerm := func(line string) bool { return !lexicon.IsException(line) }
	lost := slices.DeleteFunc(state.Without(was.Terms, state.Sorted(is.Terms)), lexicon.IsException)
	if len(lost) > 0 {
		ways = append(ways, plain.Count(len(lost), "term")+" removed or changed")
	}
	if added := slices.DeleteFunc(state.Without(is.Terms, state.Sorted(was.Terms)), isTerm); len(added) > 0 {
		ways = append(ways, plain.Count(len(added), "new exception"))
	}
	if fewerPlaces(nil, was.Categories, nil, state.Sorted(is.Categories)) {
		ways = append(ways, "fewer categories")
	}
	return append(ways, weakerOptions(was, is)...)
}

// weakerOptions says which changes of its options can make a policy find less.
func weakerOptions(was, is *event.ContentPolicyInfo) (ways []string) {
	used := func(operators ...string) bool {
		return was.Operators &&
			slices.ContainsFunc(was.Terms, func(term string) bool { return lexicon.HasOperator(term, operators...) })
	}
	switch {
	case is.Operators && !was.Operators:
		ways = append(ways, "operators switched on")
	case !is.Operators && used("AND", "OR", "NOT", "NEAR"): // such lines become phrases
		ways = append(ways, "operators switched off")
	}
	switch {
	case is.ExactCase && !was.ExactCase:
		ways = append(ways, "exact case switched on")
	case was.ExactCase && !is.ExactCase && used("NOT"):
		ways = append(ways, "exact case switched off, so that NOT excludes more")
	}
	switch {
	case was.Files && !is.Files:
		ways = append(ways, "files no longer checked")
	case is.Unreadable.Strength() < was.Unreadable.Strength():
		ways = append(ways, fmt.Sprintf("%s instead of %s for unreadable files",
			cmp.Or(is.Unreadable, event.UnreadableAllow), was.Unreadable))
	}
	return ways
}

// fewerPeople says which principals a new list no longer includes, and notes the accounts that leave in the loss.
func (c *comparison) fewerPeople(loss *effect.Effect, was, is []event.Principal) (ways []string) {
	stays := func(p event.Principal) bool { return Includes(c.after.State, is, p) }
	dropped := slices.DeleteFunc(slices.Clone(was), stays)
	switch {
	case len(dropped) == 0:
		return nil
	case slices.Contains(dropped, state.Everyone):
		return []string{"only " + SomeOf(is, c.after.Called) + " instead of everybody"}
	}
	for _, p := range dropped {
		for u := range c.before.Dir.UsersIn(p) {
			loss.People = append(loss.People, u.URI)
		}
	}
	loss.People = slices.DeleteFunc(state.Sorted(loss.People), stays)
	return []string{"without " + SomeOf(dropped, c.before.Called)}
}

func (c *comparison) compareSupervisions() {
	for old := range c.before.Oversight.Supervisions() {
		now, _ := c.after.Oversight.Supervision(old.ID)
		if now.Revision == old.Revision && now.Removed == old.Removed {
			continue
		}
		loss := effect.On(effect.WeakenSupervision, effect.Supervision, old.Name)
		loss.Named = c.namedBy(&loss)
		if now.Removed {
			c.add(loss.Described("remove supervision %q", old.Name))
			continue
		}
		ways := otherReviewers(&loss, old.Info.Reviewers, now.Info.Reviewers)
		if !old.Removed { // of a removed one, only the reviewers of its items are left
			ways = append(ways, weakerSampling(&old.Info, &now.Info)...)
			ways = append(ways, c.fewerPeople(&loss, old.Info.Users, now.Info.Users)...)
		}
		c.addBecause(loss.Described("change supervision %q", old.Name), ways)
	}
}

// otherReviewers says who becomes a reviewer or ceases to be one, and names them in the loss.
func otherReviewers(loss *effect.Effect, was, is []event.Principal) (ways []string) {
	added, removed := state.Without(is, was), state.Without(was, is)
	if len(added) > 0 {
		ways = append(ways, "reviewed also by "+SomePeople(added))
	}
	if len(removed) > 0 {
		ways = append(ways, "no longer reviewed by "+SomePeople(removed))
	}
	loss.Named = slices.Concat(loss.Named, added, removed)
	return ways
}

// weakerSampling says in which ways fewer messages are reviewed, or later.
func weakerSampling(was, is *event.SupervisionInfo) (ways []string) {
	if is.Rate < was.Rate {
		ways = append(ways, fmt.Sprintf("a sample of %g%% instead of %g%%", percent(is.Rate), percent(was.Rate)))
	}
	if is.AtLeast < was.AtLeast {
		const text = "at least %s of each person instead of %d"
		ways = append(ways, fmt.Sprintf(text, plain.Count(is.AtLeast, "message"), was.AtLeast))
	}
	if was.Files && !is.Files {
		ways = append(ways, "no longer every message with a file")
	}
	if is.EverySeconds > was.EverySeconds {
		ways = append(ways, "periods of "+duration(is.EverySeconds)+" instead of "+duration(was.EverySeconds))
	}
	if is.DueSeconds > was.DueSeconds {
		ways = append(ways, "due after "+duration(is.DueSeconds)+" instead of "+duration(was.DueSeconds))
	}
	return ways
}

func percent(rate uint64) float64 { return float64(rate) * 100 / event.WholeSample }

func duration(seconds uint64) string {
	const day = 24 * 60 * 60
	if seconds%day == 0 {
		return plain.Count(seconds/day, "day")
	}
	return (time.Duration(seconds) * time.Second).String()
}
