package dirsync

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

// tooManyOf reports whether n of all are too many for one sync without a question: 500, or 5 that are more than a
// tenth.
func tooManyOf(n, all int) bool { return n >= 500 || n >= 5 && n*10 > all }

// tooManyAccountsOf is tooManyOf for accounts, of which a small directory has too few for a tenth: 3 that are more
// than half count too.
func tooManyAccountsOf(n, all int) bool { return tooManyOf(n, all) || n >= 3 && 2*n > all }

// inQuestion returns the changes that need a confirmation, given in classes that can be told apart: the classes that
// are too many by themselves, or else all classes if they are too many together.
func inQuestion[T any](tooMany func(int) bool, classes ...[]T) (found []T) {
	for _, class := range classes {
		if tooMany(len(class)) {
			found = append(found, class...)
		}
	}
	if all := slices.Concat(classes...); found == nil && tooMany(len(all)) {
		return all
	}
	return found
}

// question is something that a person must confirm.
type question struct {
	topic    string // the same in each sync that asks it, whomever it concerns
	text     string
	concerns []string // people or groups, sorted
	hold     func()   // holds back the changes in question
}

func (c *comparison) ask(topic, text string, concerns []string, hold func()) {
	slices.Sort(concerns)
	c.questions = append(c.questions, question{topic, text, concerns, hold})
}

// findQuestions finds what somebody must confirm. The code of the confirmation depends on whom the questions concern,
// so it counts for nothing else, while other changes in the directory do not spoil it.
func (c *comparison) findQuestions() {
	if len(c.Steps) == 0 {
		return
	}
	c.askOfAge()
	c.askOfHomeForests()
	c.askOfDisabled()
	c.askOfForbidden()
	c.askOfEmptied()
	c.askOfRenamed()
	c.askOfDenied()
	c.askOfAdopted()
	c.askOfDoubtful()
	c.askOfWalls()
	c.askOfOversized()
	code := sha256.New()
	fmt.Fprintln(code, c.Source.Name)
	for _, q := range c.questions {
		fmt.Fprintln(code, q.text, q.concerns)
		text := q.text + ": " + strings.Join(q.concerns[:min(len(q.concerns), 3)], ", ")
		if len(q.concerns) > 3 {
			text += fmt.Sprintf(" and %d more", len(q.concerns)-3)
		}
		c.Report.Questions = append(c.Report.Questions, text)
		c.Report.Confirm = fmt.Sprintf("%x", code.Sum(nil)[:4])
	}
}

// askOfOversized lets somebody choose the time of a reorganisation that signs people out.
func (c *comparison) askOfOversized() {
	changing := slices.DeleteFunc(slices.Clone(c.oversized), (*item).turnsOff)
	if len(changing) == 0 {
		return
	}
	const text = "these changes belong together but are too large for one step, so their people would be signed out " +
		"and disabled until the sync reaches them"
	c.ask("oversized", text, listed(changing), func() {
		all := func(*item) bool { return true }
		for _, it := range changing {
			c.holdJoins(it, all)
			c.holdLeaves(it, all)
			if it.now.Unit != it.old.Unit {
				c.holdMove(it)
			}
			if it.kind == bulk.KindUser {
				c.holdAddress(it)
			}
		}
	})
}

// hashRemovals sets Plan.Takes.
func (c *comparison) hashRemovals() {
	takes, some := sha256.New(), false
	for _, it := range c.all() {
		if it.takes() {
			fmt.Fprintln(takes, it.was, it.now.Origin.Off, it.now.Origin.DN, it.now.Address, names(it.leaves))
			some = true
		}
	}
	if some {
		c.Takes = string(takes.Sum(nil))
	}
}

// askOfDenied notices people who get out of one of the denials. That includes the disabled people who cannot be kept
// there: when they are enabled again, nothing shows that they were denied.
func (c *comparison) askOfDenied() {
	denied, after := denials(c.before), c.after.Directory()
	for _, p := range slices.Sorted(maps.Keys(denied)) {
		var out []*item
		for u := range c.dir.UsersIn(p) {
			it := c.inPool[u.URI]
			now := it.now.Address
			if moved, ok := c.after.UserByID(event.UserID(it.id)); ok {
				now = moved.URI
			}
			if !now.Parked() && !after.Contains(p, now) {
				out = append(out, it)
			}
		}
		if len(out) == 0 {
			continue
		}
		what := string(p)
		if it := c.inPool[p]; it != nil {
			what = it.String()
		}
		text := fmt.Sprintf("%s %s, and these would no longer be in it", denied[p], what)
		c.ask("denied "+string(p), text, listed(out), func() {
			for _, it := range out {
				c.holdPathsTo(it, p)
			}
		})
	}
}

// keepInDeniedUnits leaves disabled people where a category denies them. To ask at once would stop a run for every leaver, so the question
// comes when they are enabled again.
func (c *comparison) keepInDeniedUnits() {
	for p := range denials(c.before) {
		if _, isUnit := p.Unit(); !isUnit {
			continue
		}
		for u := range c.dir.UsersIn(p) {
			if it := c.inPool[u.URI]; it.own && it.now.Origin.Off && c.staysIn(c.unit(it.old.Unit), p) {
				it.now.Unit = it.old.Unit
			}
		}
	}
}

// staysIn reports whether a unit has an entry, and is within another unit after the sync.
func (c *comparison) staysIn(unit *item, outer event.Principal) bool {
	if unit.entry == nil {
		return false
	}
	for unit != nil && unit.principal() != outer {
		unit = c.unit(unit.now.Unit)
	}
	return unit != nil
}

// keepInDeniedGroups is the same for groups.
func (c *comparison) keepInDeniedGroups() {
	denied, stays := denials(c.before), map[*item]bool{} // denied after the run too
	for _, g := range c.groups {
		stays[g] = g.entry != nil && (denied[g.was] != "" || slices.ContainsFunc(g.want, func(in *item) bool { return stays[in] }) ||
			slices.ContainsFunc(c.groupsOf(g), func(in *item) bool { return !in.own && in.denied }))
	}
	for _, it := range c.accounts {
		if !it.now.Origin.Off {
			continue
		}
		for _, g := range c.groupsOf(it) {
			if stays[g] && !slices.Contains(it.want, g) {
				it.want = append(it.want, g)
			}
		}
	}
}

// keepInUnreadableGroups lets nobody out of a denied group or a side of a barrier whose members cannot all be read.
func (c *comparison) keepInUnreadableGroups() {
	for _, g := range c.groups {
		if !g.unread || !g.denied || g.was == "" {
			continue
		}
		for member := range c.dir.Members(g.was) {
			if it := c.inPool[member]; it != nil && !slices.Contains(it.want, g) && !g.willBeIn(it, map[*item]bool{}) {
				it.want = append(it.want, g)
			}
		}
	}
}

// willBeIn reports whether an item is to be in a group, at any depth. seen has the groups that were looked at.
func (it *item) willBeIn(group *item, seen map[*item]bool) bool {
	if group.kind != bulk.KindGroup || seen[it] {
		return false
	}
	seen[it] = true
	return slices.ContainsFunc(it.want, func(in *item) bool { return in == group || in.willBeIn(group, seen) })
}

// groupsOf returns the groups that an item is directly in before the run.
func (c *comparison) groupsOf(it *item) (out []*item) {
	for _, r := range c.dir.In(it.was) {
		if g := c.inPool[c.dir.Principal(r)]; g != nil && g.kind == bulk.KindGroup {
			out = append(out, g)
		}
	}
	return out
}

// askOfAdopted notices an entry that would get the rooms and messages of an imported account with another name, by its address alone.
func (c *comparison) askOfAdopted() {
	var others []*item
	var concerns []string
	for _, it := range c.accounts {
		was, now := it.old.DisplayName, it.now.DisplayName
		if it.adopted && c.isImported(it) && event.OtherName(was, now) && c.doubtful[it.entry] == "" {
			others = append(others, it)
			concern := fmt.Sprintf("%s (%q, in the directory %q)", it.was, was, now)
			concerns = append(concerns, concern+c.restrictionNote(it))
		}
	}
	if len(others) == 0 {
		return
	}
	const text = "these imported accounts would go to entries with other names, with their rooms and messages; " +
		"rename or remove those of other people first"
	c.ask("adopted", text, concerns, func() {
		for _, it := range others {
			c.holdAdoption(it)
		}
	})
}

func listed(items []*item) (out []string) {
	for _, it := range items {
		out = append(out, it.String())
	}
	return out
}

func isEmpty(members iter.Seq[event.Principal]) bool {
	for range members {
		return false
	}
	return true
}
