package chat

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
)

// A request from before format 0.5 has no fingerprints of its effects, and its words may be those of an earlier
// release. Its effects count as the same while nothing that they depend on has a later revision than the request.

// knownTo04 reports whether release 0.4 found effects of this kind.
func knownTo04(e effect.Effect) bool {
	return !slices.Contains([]effect.Kind{
		effect.WidenFeed, effect.ChangeHeldAuthors, effect.LeaveSide, effect.LeavePolicy, effect.LeaveSupervision,
		effect.SeparateReviewers, effect.AssignSelf,
	}, e.Kind)
}

// changedSinceEarlierRequest says why the effects of such a request may be other ones now, or returns "". hashed says
// that the request has the hash of format 0.4 of their people and roles.
func changedSinceEarlierRequest(s *state.State, a *Approval, effects []effect.Effect, hashed bool) string {
	for _, e := range effects {
		loss := e.Kind.LowersCoverage() || e.Kind == effect.AssignSelf
		switch {
		case loss && !changesOwnDefinition(e) && safeguardsChanged(s, a.Number):
			return "categories, legal holds, feeds or other safeguards have changed after the request"
		case loss && (!hashed || !knownTo04(e)) && peopleMoved(s, e.People, a.Number),
			concernsFutureMembers(e) && groupsChanged(s, a.Number):
			return "accounts, groups or units have changed after the request"
		case !hashed && e.Kind.OpensAccount() && !mentionsRoles(a, e.Roles):
			return fmt.Sprintf("the roles of %s have changed after the request", e.Object.Key)
		}
	}
	if hashed && len(selectEffects(effects, knownTo04)) > len(a.What) { // format 0.4 has a sentence for each
		return "it would now do more: " + strings.Join(wordsOf(effects), "; ")
	}
	return ""
}

// concernsFutureMembers reports whether a loss is about whoever joins a group. It has no People, so the hash of format
// 0.4 has nothing of it.
func concernsFutureMembers(e effect.Effect) bool {
	leaving := []effect.Kind{effect.LeaveHold, effect.LeavePolicy, effect.LeaveSupervision}
	return len(e.People) == 0 && slices.Contains(leaving, e.Kind)
}

// changesOwnDefinition reports whether a loss depends on one object alone, to whose revision the request is bound.
func changesOwnDefinition(e effect.Effect) bool {
	return slices.Contains([]effect.Kind{
		effect.ReleaseHold, effect.NarrowHold, effect.NarrowArchive, effect.AlterFeed, effect.LowerMinimum,
		effect.LoosenPostBlock,
	}, e.Kind)
}

func safeguardsChanged(s *state.State, since event.Offset) bool {
	return hasAny(s.HoldTable.All(), func(h holds.Hold) bool { return h.Revision > since }) ||
		hasAny(s.Feeds(), func(f Feed) bool { return f.Revision > since }) ||
		hasAny(s.Categories(), func(c Category) bool { return c.Revision > since }) ||
		hasAny(s.Walls(), func(w Wall) bool { return w.Revision > since }) ||
		hasAny(s.Oversight.Policies(), func(p oversight.ContentPolicy) bool { return p.Revision > since }) ||
		hasAny(s.Oversight.Supervisions(), func(v oversight.Supervision) bool { return v.Revision > since })
}

// peopleMoved reports whether somebody may have become one of some people.
func peopleMoved(s *state.State, people []event.Principal, since event.Offset) bool {
	changed := func(p event.Principal) bool {
		account := s.Dir.User(p)
		return account != nil && account.Revision > since
	}
	return len(people) > 0 && (slices.ContainsFunc(people, changed) || groupsChanged(s, since))
}

func groupsChanged(s *state.State, since event.Offset) bool {
	return hasAny(s.Dir.Groups(), func(g directory.Group) bool { return g.Revision > since }) ||
		hasAny(s.Dir.Units(), func(u directory.Unit) bool { return u.Revision > since })
}

// mentionsRoles reports whether a request has the names of some roles. Roles have no revision, and format 0.3 stores
// those of an account nowhere else.
func mentionsRoles(a *Approval, names []string) bool {
	words := strings.Fields(strings.Join(a.What, " "))
	return len(state.Without(names, state.Sorted(words))) == 0
}

func hasAny[T any](all iter.Seq[T], meets func(T) bool) bool {
	for item := range all {
		if meets(item) {
			return true
		}
	}
	return false
}
