package dirsync

import (
	"cmp"
	"errors"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/webfront/transfer/importer"
)

// limits bound the weight of a command, in memberships: the leader decides nothing else meanwhile.
type limits struct {
	step int
	tied int // of the command that moves groups and units together with the people in them, without their sessions
}

var usual = limits{step: 1000 * rowWeight, tied: 15_000 * rowWeight}

// maxStepBytes keeps the events of a command below the 8 MiB that the sequencer takes.
const maxStepBytes = 7 << 20

const (
	rowWeight     = 20
	sessionWeight = 4 // each can be an event, and a command has at most event.MaxBatchEvents
)

// batch is the rows of the next command.
type batch struct {
	rows   []bulk.Row
	about  []*item
	weight int
	err    error // of an earlier command
}

// order makes the commands. Most runs need one. In a larger one no command gives a right that the person has neither before nor
// after the run: each person's changes are in one command, together with those of the groups and units that the person is in.
func (c *comparison) order() error {
	for _, it := range c.all() {
		if it.vacates {
			row := it.bare(bulk.HasName)
			if it.kind != bulk.KindUser {
				row.Name = it.alias(it.old.Name)
			}
			c.add(it, row, rowWeight)
		}
	}
	c.flush()

	var moved []*item
	for _, it := range slices.Concat(c.units, c.groups) {
		switch {
		case !it.changes() && !it.vacates:
		case it.was != "" && (it.kind == bulk.KindUnit && it.now.Unit != it.old.Unit || len(it.joins)+len(it.leaves) > 0):
			moved = append(moved, it)
		default: // new and still empty, or only renamed
			c.add(it, it.row(it.joins), c.weight(it))
		}
	}
	for _, it := range c.move(moved) {
		c.add(it, it.row(it.joins), c.weight(it))
	}
	later := c.create()
	c.join(later, false)
	c.remove()
	c.join(later, true)
	return c.waiting.err
}

// move adds the groups and units that change their place, in one command with the people who are tied to them. It
// returns the other people of the pool who change, first those who are disabled.
func (c *comparison) move(moved []*item) (rest []*item) {
	tied, rest := c.findTied(moved)
	together := c.batchOf(slices.Concat(moved, tied))
	if c.waiting.weight+together.weight > c.limits.step {
		c.flush()
	}
	c.oversized = nil
	if together.weight > c.limits.step && !c.fitsOneCommand(together) {
		for _, it := range tied {
			if !it.own {
				moved = append(moved, it)
				continue
			}
			c.pause(it)
			rest = append(rest, it)
			if it.staysEnabled() {
				c.oversized = together.about
			}
		}
		c.flush()
		together = c.batchOf(moved)
	}
	for i, it := range together.about {
		c.waiting.put(it, together.rows[i], c.weight(it))
	}
	first := func(it *item) int { return map[bool]int{true: 0, false: 1}[it.turnsOff()] }
	slices.SortStableFunc(rest, func(a, b *item) int { return cmp.Compare(first(a), first(b)) })
	return rest
}

// findTied divides the people of the pool who change. Tied people cannot change in a command of their own: they would
// mix old and new rights, because their groups or units move too, or one would take the address that another still has.
func (c *comparison) findTied(moved []*item) (tied, rest []*item) {
	under := map[directory.Ref]bool{}
	for _, it := range moved {
		r, _ := c.dir.Find(it.was)
		under[r] = true
	}
	passesAddress := map[*item]bool{}
	for _, it := range c.accounts {
		if it.was == "" || it.now.Address == it.was {
			continue
		}
		if holder := c.inPool[it.now.Address]; holder != nil && holder.staysEnabled() {
			passesAddress[it] = true
			passesAddress[holder] = true
		}
	}
	var reach []directory.Ref
	for _, it := range c.accounts {
		if it.was == "" || !it.changes() && !it.vacates {
			continue
		}
		reach = c.dir.ReachOf(it.was, reach[:0])
		isMoved := slices.ContainsFunc(reach, func(r directory.Ref) bool { return under[r] })
		if passesAddress[it] || isMoved && (it.takes() || len(it.joins) > 0) {
			tied = append(tied, it)
		} else {
			rest = append(rest, it)
		}
	}
	return tied, rest
}

func (c *comparison) batchOf(items []*item) (b batch) {
	for _, it := range items {
		b.put(it, it.row(it.joins), c.weight(it))
	}
	return b
}

// fitsOneCommand reports whether the pool takes a batch as the next command. Only a trial shows how many sessions end.
func (c *comparison) fitsOneCommand(b batch) bool {
	weight := 0
	for _, it := range b.about {
		weight += rowWeight + len(it.joins) + len(it.leaves)
	}
	if weight > c.limits.tied {
		return false
	}
	request := chat.Request{Origin: trialOrigin, Command: c.nextStep(b)}
	decision, err := chat.Decide(c.after, request, chat.Env{At: max(c.Now, c.after.At()), NewID: c.NewID})
	if err != nil {
		return false
	}
	total := 0
	for i := range decision.Events {
		size, err := decision.Events[i].Size()
		if err != nil {
			return false
		}
		total += size
	}
	return total <= maxStepBytes
}

// pause disables an account until its own row comes: no rights for a moment are better than wrong ones.
func (c *comparison) pause(it *item) {
	if it.old.Origin.Off {
		return
	}
	row := it.bare(bulk.HasOrigin)
	row.Origin = it.now.Origin
	row.Origin.Off = true
	c.add(it, row, c.weight(it))
}

// create adds the new people. Each begins in the groups that are denied somewhere or on a side of a wall. The others only give rights,
// and are left for later, because a group that gets a few members in each command has an event in each.
func (c *comparison) create() (later map[*item][]string) {
	later = map[*item][]string{}
	for _, it := range c.accounts {
		if it.was != "" {
			continue
		}
		var denied []*item
		for _, g := range it.joins {
			if g.denied {
				denied = append(denied, g)
			} else {
				later[g] = append(later[g], string(it.now.Address))
			}
		}
		c.add(it, it.row(denied), rowWeight+len(denied))
	}
	return later
}

// join puts the new people into the new groups, or into the others. The former is most of a first run, and is not tried: members.go
// has settled all that could be refused, and no question or later command depends on it.
func (c *comparison) join(later map[*item][]string, newGroups bool) {
	c.untried = newGroups && !c.tryAll
	for _, g := range c.groups {
		if (g.was == "") != newGroups {
			continue
		}
		for some := range slices.Chunk(later[g], c.limits.step) {
			c.add(g, bulk.Row{Kind: bulk.KindGroup, ID: g.id, Joining: some}, rowWeight+len(some))
		}
	}
	c.flush()
}

// remove removes the groups and units that are gone, if nothing in the pool refers to them.
func (c *comparison) remove() {
	for left := slices.Concat(c.groups, c.units); c.waiting.err == nil; c.flush() { // a unit can go after what was in it
		n := len(left)
		left = slices.DeleteFunc(left, func(it *item) bool {
			if !it.own || it.entry != nil || it.held.stays {
				return false
			}
			if c.after.Named(it.was) || len(c.after.Directory().MemberOf(it.was)) > 0 {
				return false
			}
			if _, lived := c.after.Directory().Resident(event.UnitID(it.id)); lived {
				return false
			}
			c.add(it, bulk.Row{Kind: it.kind, ID: it.id, Name: it.now.Name, Remove: true}, rowWeight)
			return true
		})
		if len(left) == n {
			return
		}
	}
}

// bare returns a row that only finds the item. If it can, it leaves the address out, which may be another person's by then.
func (it *item) bare(has bulk.Fields) bulk.Row {
	r := bulk.Row{Kind: it.kind, ID: it.id, Has: has}
	if it.id == "" || it.adopted {
		r.Address = it.was.Address()
	}
	if it.adopted && !it.own { // the takeover waits, so the account must not get the entry's id
		r.ID = ""
	}
	return r
}

// row returns the row that makes the item what it is to be, but puts it only into these groups.
func (it *item) row(joins []*item) bulk.Row {
	f := &it.now
	r := it.bare(0)
	if r.Name, r.MemberOf, r.Leaves = f.Name, names(joins), names(it.leaves); f.Address != it.old.Address {
		r.Address = f.Address.Address()
	}
	if !it.own {
		if it.turnsOff() {
			r.Has, r.Origin = bulk.HasOrigin, f.Origin
		}
		return r
	}
	if f.Unit != "" {
		r.Unit = string(event.UnitPrincipal(f.Unit))
	}
	r.DisplayName, r.Email, r.Description, r.GivenName, r.Surname, r.Company, r.Origin = f.DisplayName, f.Email, f.Description, f.Given, f.Surname, f.Firm, f.Origin
	r.Has = bulk.HasName | bulk.HasUnit | bulk.HasDisplayName | bulk.HasEmail | bulk.HasDescription | bulk.HasGivenName | bulk.HasSurname | bulk.HasCompany | bulk.HasOrigin
	if f.Title != it.old.Title {
		r.Title, r.Has = f.Title, r.Has|bulk.HasTitle
	}
	return r
}

func names(groups []*item) (out []string) {
	for _, g := range groups {
		out = append(out, string(g.principal()))
	}
	return out
}

func (c *comparison) weight(it *item) int {
	n := rowWeight + len(it.joins) + len(it.leaves)
	if it.kind == bulk.KindUser && it.was != "" {
		for range c.before.SessionsOf(it.was) {
			n += sessionWeight
		}
	}
	return n
}

// add adds a row to the next command, or to the one after it if that is full.
func (c *comparison) add(it *item, row bulk.Row, weight int) {
	if c.waiting.weight+weight > c.limits.step {
		c.flush()
	}
	c.waiting.put(it, row, weight)
}

func (b *batch) put(it *item, row bulk.Row, weight int) {
	row.Line = uint32(len(b.rows) + 1)
	b.rows, b.about, b.weight = append(b.rows, row), append(b.about, it), b.weight+weight
}

func (c *comparison) nextStep(b batch) *chat.SyncDirectory {
	return &chat.SyncDirectory{DirectorySynced: event.DirectorySynced{Directory: c.Source.Name, Mark: c.mark},
		Serial: c.Source.Serial + uint64(len(c.Steps)), Rows: b.rows}
}

var trialOrigin = chat.Origin{By: event.NodePrincipal("scratch")}.AsPool()

// flush ends a command, and tries it.
func (c *comparison) flush() {
	b := c.waiting
	if c.waiting = (batch{err: b.err}); len(b.rows) == 0 || b.err != nil {
		return
	}
	step := c.nextStep(b)
	if c.Steps = append(c.Steps, step); c.untried {
		c.Report.Changed += 1 + len(b.rows) // directory_synced, and an event for each group
		return
	}
	n, err := importer.Try(c.after, trialOrigin, step, c.Now, c.NewID)
	if f, ok := errors.AsType[*chat.Refusal](err); ok && len(f.Rows) > 0 {
		err = chat.Refuse(f.Code, "the pool cannot take %s: %s", b.about[f.Rows[0].Line-1], f.Rows[0].Text)
	}
	c.waiting.err = err
	c.Report.Changed += n
}
