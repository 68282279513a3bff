package coverage

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// This file finds how a change of barriers or of the directory changes who reviews whom.

// inForce reports whether a supervision covers people now.
func inForce(v oversight.Supervision) bool { return !v.Removed || v.Period.Open }

func hasSupervision(s *state.State) bool {
	for v := range s.Oversight.Supervisions() {
		if inForce(v) {
			return true
		}
	}
	return false
}

// supervises reports whether an address is supervised in the open period, or will be in the next one.
func supervises(s *state.State, v *oversight.Supervision, address event.Principal) bool {
	return Includes(s, v.Period.Users, address) || !v.Removed && Includes(s, v.Info.Users, address)
}

// sideChange is the sides of all barriers that somebody is on, before and after a change.
type sideChange struct{ before, after barriers.Sides }

// reviewer is somebody who gets the items of a supervision.
type reviewer struct {
	sideChange
	address event.Principal // in the earlier state
	listed  bool            // by the supervision; otherwise they are a compliance officer
	able    bool            // they have the role and an enabled account, or need no account
}

// reviewerTeams are the selections of reviewers that are checked. Each must see as much of an author as before. Taking
// a role away or disabling an account needs no approval, so teams are checked with and without reviewers who are
// disabled or lack the role. Otherwise one administrator could disable a reviewer briefly, or leave items to a leaver.
var reviewerTeams = []func(reviewer) bool{
	func(r reviewer) bool { return r.listed },
	func(r reviewer) bool { return r.listed && r.able },
	func(r reviewer) bool { return r.able },
	func(reviewer) bool { return true },
}

// compareReviewers finds the supervised people whom barriers newly separate from their reviewers.
func (c *comparison) compareReviewers(moved []person) {
	if c.after.Sides == nil || !hasSupervision(c.before.State) {
		return
	}
	onOtherSides := slices.DeleteFunc(slices.Clone(moved), func(p person) bool {
		sides := c.sidesOf(p)
		return sides.before == sides.after
	})
	for v := range c.before.Oversight.Supervisions() {
		if !inForce(v) {
			continue
		}
		reviewers, authors := c.reviewersOf(&v), onOtherSides
		if slices.ContainsFunc(reviewers, func(r reviewer) bool { return r.before != r.after }) {
			authors = c.peopleIn(&scope{moved: slices.Concat(v.Period.Users, v.Info.Users)})
		}
		c.addUnreviewed(&v, c.authorsLosingReviewers(&v, authors, reviewers))
	}
}

func (c *comparison) reviewersOf(v *oversight.Supervision) (all []reviewer) {
	addresses := slices.Clone(v.Info.Reviewers)
	for admin := range c.before.Admins() {
		if c.before.AdminRoles(admin.Name).Has(roles.ComplianceOfficer) {
			addresses = append(addresses, admin.Name)
		}
	}
	for _, address := range state.Sorted(addresses) {
		account, later := person{after: c.after.Dir.User(address)}, address
		if u := c.before.Dir.User(address); u != nil {
			account = c.follow(u)
		}
		if account.after != nil {
			later = account.after.URI
		}
		all = append(all, reviewer{
			sideChange: c.sidesOf(account), address: address, listed: slices.Contains(v.Info.Reviewers, address),
			able: c.after.AdminRoles(later).May(roles.Review) && (!state.IsUser(later) || c.after.Enabled(later)),
		})
	}
	return all
}

// sidesOf leaves a removed account on its sides, because taking access away is no loss.
func (c *comparison) sidesOf(p person) sideChange {
	before := c.before.SidesOf(p.before)
	if p.after == nil {
		return sideChange{before, before}
	}
	return sideChange{before, c.after.SidesOf(p.after)}
}

func (c *comparison) authorsLosingReviewers(v *oversight.Supervision, authors []person, reviewers []reviewer) []person {
	type situation struct {
		sideChange
		reviewer event.Principal // the author, if they are one
	}
	known := map[situation]bool{}
	return slices.DeleteFunc(slices.Clone(authors), func(p person) bool {
		isAuthor := func(r reviewer) bool { return r.address == p.before.URI }
		key := situation{sideChange: c.sidesOf(p)}
		if slices.ContainsFunc(reviewers, isAuthor) {
			key.reviewer = p.before.URI
		}
		loses, isKnown := known[key]
		if !isKnown {
			loses = losesReviewers(key.sideChange, slices.DeleteFunc(slices.Clone(reviewers), isAuthor))
			known[key] = loses
		}
		return !loses || p.after == nil || !supervises(c.before.State, v, p.before.URI)
	})
}

// losesReviewers reports whether somebody in a team saw items of an author that nobody in the team sees afterwards.
func losesReviewers(author sideChange, reviewers []reviewer) bool {
	for _, inTeam := range reviewerTeams {
		for _, r := range reviewers {
			blindBefore, saw := blindSides(&r.before, &author.before)
			seesAsMuch := func(other reviewer) bool {
				blind, sees := blindSides(&other.after, &author.after)
				return inTeam(other) && sees && !blind.A.But(blindBefore.A).Or(blind.B.But(blindBefore.B)).Any()
			}
			if inTeam(r) && saw && !seesAsMuch(r) && !slices.ContainsFunc(reviewers, seesAsMuch) {
				return true
			}
		}
	}
	return false
}

// blindSides returns the sides of a reviewer that an author is not on. The author can write in rooms of the opposite
// sides, which the reviewer may not see. sees is false if the reviewer may see nothing of the author.
func blindSides(reviewer, author *barriers.Sides) (blind barriers.Sides, sees bool) {
	blind = barriers.Sides{A: reviewer.A.But(author.A), B: reviewer.B.But(author.B)}
	return blind, !reviewer.Against(author).Any() && !reviewer.Both().Any()
}

// addUnreviewed notes the loss. It names those of the authors who are on a side, or whom the supervision names.
func (c *comparison) addUnreviewed(v *oversight.Supervision, authors []person) {
	if len(authors) == 0 {
		return
	}
	loss := effect.On(effect.SeparateReviewers, effect.Supervision, v.Name)
	named := c.namedBy(&loss)
	for _, p := range authors {
		loss.People = append(loss.People, p.before.URI)
		if sides := c.after.SidesOf(p.after); sides.Any() || Includes(c.before.State, named, p.before.URI) {
			loss.Named = append(loss.Named, p.before.URI)
		}
	}
	c.add(loss.Described("let an information barrier hide messages of %s from their reviewers in %s",
		SomePeople(loss.People), nameOrKind("supervision", v.Name, c.named)))
}

// AssignmentsTo returns an effect for each supervision of a reviewer that gains people by a change of the directory.
func AssignmentsTo(reviewer event.Principal, s *state.State, events []event.Draft, now event.Time, named bool,
) (effects []effect.Effect, err error) {
	own := slices.DeleteFunc(slices.Collect(s.Oversight.Supervisions()), func(v oversight.Supervision) bool {
		return !inForce(v) || !slices.Contains(v.Info.Reviewers, reviewer)
	})
	if len(own) == 0 {
		return nil, nil
	}
	var changed scope
	var created []event.Principal
	for i := range events {
		changed.add(s, &events[i])
		if v, ok := events[i].Event.(*event.UserCreated); ok {
			created = append(created, v.User)
		}
	}
	if len(changed.moved)+len(created) == 0 {
		return nil, nil
	}
	after := s.Clone()
	if err := after.FoldDrafts(events, now); err != nil {
		return nil, err
	}
	c := newComparison(s, after, now, named)
	moved := c.peopleIn(&changed)
	for _, v := range own {
		if joiners := c.joiners(&v, moved, created, reviewer); len(joiners) > 0 {
			c.addFor(joiners, effect.On(effect.AssignSelf, effect.Supervision, v.Name).Described(
				"let %s, who is the applicant, review %s in %s",
				reviewer, SomePeople(joiners), nameOrKind("supervision", v.Name, named)))
		}
	}
	return c.found, nil
}

// joiners returns who comes under a supervision, except its reviewer. A new account does not count if its address alone
// puts it there.
func (c *comparison) joiners(v *oversight.Supervision, moved []person, created []event.Principal,
	reviewer event.Principal,
) (joiners []event.Principal) {
	now, _ := c.after.Oversight.Supervision(v.ID)
	consider := func(earlier, later event.Principal) {
		if earlier != reviewer && !supervises(c.before.State, v, earlier) && supervises(c.after.State, &now, later) {
			joiners = append(joiners, earlier)
		}
	}
	for _, p := range moved {
		if p.after != nil {
			consider(p.before.URI, p.after.URI)
		}
	}
	for _, address := range created {
		consider(address, address)
	}
	return state.Sorted(joiners)
}
