package dirimport

import (
	"cmp"
	"context"
	"strings"

	"parley/log/event"
)

// PoolGroup is a group that the pool has. The zero value means that it has none.
type PoolGroup struct {
	ID      string            `json:"id"`
	Name    string            `json:"name"`
	Members []event.Principal `json:"members"`
}

// FindGroup returns the pool's group with an id, or else with a name.
type FindGroup func(ctx context.Context, id, name string) (PoolGroup, error)

// nameTaken is the reason for skipping a posixGroup, which often has a twin of another class. Names are unique in a
// pool, and the file is not refused for that.
const nameTaken Reason = "a posixGroup that has the name of another group; rename one of them to import both"

const (
	noteAmbiguous = noteMember + "a memberUid that several accounts in the file have as their uid; add the right " +
		"one to the group yourself"
	noteMembersStay = "a posixGroup may have members whose accounts are not in the file, so those stay in the " +
		"group; to remove them, export all people together with the groups, and import with --all-people"
)

// poolGroup returns what the pool has under the id or name of a group.
func (in *reading) poolGroup(h *pending) (PoolGroup, error) {
	if in.o.FindGroup == nil {
		return PoolGroup{}, nil
	}
	return in.o.FindGroup(in.ctx, h.row.ID, h.row.Name)
}

// skipPOSIXTwins skips the groups that are only a posixGroup, and whose name another group of the file or the pool has.
func (in *reading) skipPOSIXTwins() error {
	t := in.tree
	uses := map[string]int{}
	for _, h := range t.groups {
		uses[event.FoldName(h.row.Name)]++
	}
	kept := t.groups[:0]
	for _, h := range t.groups {
		if !h.onlyPOSIX {
			kept = append(kept, h)
			continue
		}
		known, err := in.poolGroup(h)
		if err != nil {
			return err
		}
		isAnother := known.ID != "" && h.row.ID != "" && known.ID != h.row.ID
		if uses[event.FoldName(h.row.Name)] == 1 && !isAnother {
			kept = append(kept, h)
			continue
		}
		t.see(h.steps, passedOver)
		t.skipped[t.key(h.steps)] = nameTaken
		in.skip(h.row.Line, string(nameTaken))
	}
	t.groups = kept
	return nil
}

// membersByLogin returns the accounts that the memberUid of a group names, and whether the file tells who each is.
func (in *reading) membersByLogin(h *pending) (members []string, complete bool) {
	t := in.tree
	complete = true
	for _, login := range h.memberUIDs {
		switch addresses := t.logins[login]; len(addresses) {
		case 1:
			members = append(members, addresses[0])
		case 0:
			in.note(h.row.Line, noteMember+string(cmp.Or(t.skippedLogins[login], t.whyUnknown(login))), login)
			complete = complete && t.skippedLogins[login] != ""
		default:
			in.note(h.row.Line, noteAmbiguous, login)
			complete = false
		}
	}
	return members, complete
}

// whyUnknown returns why a memberUid names no entry of the file.
func (t *tree) whyUnknown(login string) Reason {
	if len(t.withLoginInAnyCase(login)) > 0 {
		return "a memberUid that differs from a uid in case; correct it, or add that person to the group yourself"
	}
	return "a memberUid that no account in the file has as its uid"
}

// undecidedMembers returns the members that the pool has in a group, and of whom the file says nothing. A uid or a
// gidNumber means something only within the file, and a denied group must not lose people for that.
func (in *reading) undecidedMembers(h *pending) ([]string, error) {
	known, err := in.poolGroup(h)
	if err != nil || len(known.Members) == 0 {
		return nil, err
	}
	t := in.tree
	if t.withOwnLogin == nil {
		t.withOwnLogin = map[event.Principal]bool{}
		for _, addresses := range t.logins {
			if len(addresses) == 1 {
				t.withOwnLogin[event.UserPrincipal(addresses[0])] = true
			}
		}
	}
	undecided := func(member event.Principal) bool { return !t.withOwnLogin[member] }
	if in.o.AllPeople && in.accounts > 0 {
		meant := t.possiblyMeant(h)
		undecided = func(member event.Principal) bool { return meant[member] }
	}
	var members []string
	for _, member := range known.Members {
		if undecided(member) {
			members = append(members, string(member))
		}
	}
	if len(members) > 0 && (!in.o.AllPeople || in.accounts == 0) {
		in.note(h.row.Line, noteMembersStay, h.row.Name+": "+strings.Join(members, ", "))
	}
	return members, nil
}

// possiblyMeant returns the accounts that share a uid which a group names, or whose uid it names in another case.
func (t *tree) possiblyMeant(h *pending) map[event.Principal]bool {
	meant := map[event.Principal]bool{}
	for _, login := range h.memberUIDs {
		if len(t.logins[login]) == 1 {
			continue
		}
		for _, address := range t.withLoginInAnyCase(login) {
			meant[event.UserPrincipal(address)] = true
		}
	}
	return meant
}

// withLoginInAnyCase returns the addresses of the accounts with a uid, ignoring case.
func (t *tree) withLoginInAnyCase(login string) []string {
	if t.lowerLogins == nil {
		t.lowerLogins = make(map[string][]string, len(t.logins))
		for uid, addresses := range t.logins {
			lower := strings.ToLower(uid)
			t.lowerLogins[lower] = append(t.lowerLogins[lower], addresses...)
		}
	}
	return t.lowerLogins[strings.ToLower(login)]
}
