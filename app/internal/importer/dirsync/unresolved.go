package dirsync

import (
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
)

// IncompleteGroup is a group with members that the pool cannot know. That matters only while the group keeps people
// out, which can begin long after the sync.
type IncompleteGroup struct {
	group   event.Principal
	dn      string
	members []dirimport.SkippedMember // the first ones
	more    int
}

// maxNamedMembers is how many unknown members of one group are named.
const maxNamedMembers = 10

func (g *IncompleteGroup) add(m dirimport.SkippedMember) {
	if len(g.members) < maxNamedMembers {
		g.members = append(g.members, m)
	} else {
		g.more++
	}
}

// findIncompleteGroups notes the groups that have unknown members, after countMembers.
func (c *comparison) findIncompleteGroups() {
	for _, g := range c.groups {
		if !g.partial && !g.opens {
			continue
		}
		incomplete := IncompleteGroup{dn: g.entry.DN}
		c.addUnknown(&incomplete, g, g.entry, nil)
		if len(incomplete.members) > 0 {
			incomplete.group = g.principal()
			c.Incomplete = append(c.Incomplete, incomplete)
		}
	}
}

// addUnknown adds the unknown members of an entry to those of g. Like fill it looks into the groups that are not
// members themselves; opened has those that it has looked into.
func (c *comparison) addUnknown(
	incomplete *IncompleteGroup, g *item, from *dirimport.Object, opened map[*dirimport.Object]bool,
) {
	for _, m := range from.SkippedMembers {
		if c.mayHaveAccount(m) && c.fromAbroad(g, m.Value) == nil {
			incomplete.add(m)
		}
	}
	for _, m := range from.Members {
		switch reason := c.whyNoMember(m); {
		case reason == "" && !g.opens:
		case m.Kind != bulk.KindGroup:
			if reason != "" && !m.Off {
				incomplete.add(dirimport.SkippedMember{Value: m.DN, Reason: reason})
			}
		case reason == tooManyGroups:
			incomplete.add(dirimport.SkippedMember{Value: m.DN, Reason: reason})
		case m == g.entry || opened[m]:
		case c.of[m] == nil || !slices.Contains(c.of[m].want, g):
			if opened == nil {
				opened = map[*dirimport.Object]bool{}
			}
			opened[m] = true
			c.addUnknown(incomplete, g, m, opened)
		}
	}
}

// whyNoMember returns why an account or group of the directory is in no group of the pool, or "".
func (c *comparison) whyNoMember(o *dirimport.Object) dirimport.Reason {
	if c.overfull[o] {
		return tooManyGroups
	}
	if reason := c.skipped[o]; reason != otherDirectory && reason != unreadableGroup {
		return reason
	}
	return ""
}

// Unresolved names the unknown members of the groups that a category denies or a barrier has as a side, and of the
// groups that are nested in those.
func Unresolved(s *chat.State, groups []IncompleteGroup) (out []adminapi.OddEntry) {
	if len(groups) == 0 {
		return nil
	}
	uses := map[event.Principal]string{}
	for p, cause := range denials(s) {
		uses[p] = cause + " it"
	}
	for p, wall := range sides(s) {
		uses[p] = fmt.Sprintf("it is on a side of the information barrier %q", wall)
	}
	if len(uses) == 0 {
		return nil
	}
	for _, incomplete := range groups {
		above := s.Directory().Containing(incomplete.group)
		at := slices.IndexFunc(above, func(p event.Principal) bool { return directory.IsGroup(p) && uses[p] != "" })
		if at < 0 {
			continue
		}
		dn := fmt.Sprintf("%.400s", incomplete.dn)
		for _, m := range incomplete.members {
			why := fmt.Sprintf("%s, but nobody is kept out through its member %.300s: %s. %s",
				uses[above[at]], m.Value, m.Reason, advice(m.Reason))
			if stopsNewcomers(m.Reason) {
				why = fmt.Sprintf("%s, but its members cannot all be read, so no account is created or enabled for "+
					"anybody who may be one of them (%.300s: %s). %s",
					uses[above[at]], m.Value, m.Reason, advice(m.Reason))
			}
			if m.Reason == dirimport.AmbiguousLogin {
				why = fmt.Sprintf("%s, and several people have the uid %.300s. All of them count as members, also in "+
					"rooms that admit the group. Give each person a uid of their own", uses[above[at]], m.Value)
			}
			if m.Reason == dirimport.LoginCase {
				why = fmt.Sprintf("%s, and its memberUid %.300s differs from a uid in case. A sync counts that person "+
					"as a member, also in rooms that admit the group. Correct the memberUid", uses[above[at]], m.Value)
			}
			out = append(out, adminapi.OddEntry{DN: dn, Why: why})
		}
		if incomplete.more > 0 {
			out = append(out,
				adminapi.OddEntry{DN: dn, Why: fmt.Sprintf("it has %d more such members", incomplete.more)})
		}
		if len(out) >= maxOdd {
			return out[:maxOdd]
		}
	}
	return out
}

// advice says what to do about an unknown member.
func advice(reason dirimport.Reason) string {
	switch reason {
	case dirimport.OutsideBase:
		return "Widen the base, or add that member's directory"
	case dirimport.ForeignMember, dirimport.OtherDomain:
		return "Add that member's directory, or put the people into the group"
	case dirimport.NotFound, dirimport.UnknownLogin:
		return "If it was deleted, remove it from the group; otherwise let the bind account read it"
	case dirimport.NotRead:
		return "If it was deleted, remove it from the group; otherwise raise the server's size limit"
	case dirimport.Filtered:
		return "The pool has an account for that person; let the filter include the person, or disable the account"
	case doubtfulFilter:
		return "Correct the filter or the permissions"
	case dirimport.MembersHidden, dirimport.ClassesHidden, noID:
		return "Give the bind account the permission to read it"
	case dirimport.BadMemberURL:
		return "Correct the memberURL, or list the members in the group"
	case dirimport.RefusedMemberURL:
		return "Check the base in the memberURL, and the bind account's limits and permissions"
	case dirimport.HiddenInMemberURL:
		return "Give the bind account the permission to read the attributes in that filter, and check their spelling"
	case tooManyGroups:
		return "Take it out of some groups"
	}
	return "Correct that entry, or remove it from the group"
}
