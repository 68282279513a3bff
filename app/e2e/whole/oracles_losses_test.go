package whole

// This oracle compares what is stored and covered before and after a step. It reads the safeguards as an auditor would,
// and uses none of the pool's own judgements of a change.

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/objects"
)

const (
	lossOracle = "losses"

	coverageIsLost    = "a step lowers coverage without naming or confirming that"
	messageIsLost     = "a message is erased that no step has named, and that has not expired"
	violationIsLost   = "the message of a violation is erased before its release"
	refusalChanges    = "a change that is refused for its loss changes something"
	namedObjectIsLost = "an object is removed although a safeguard names it"
)

// An intent is what the present step has said about losses.
type intent struct {
	onlyChats bool     // so the next look can wait for a later step
	named     []string // the safeguards that it is meant to end or to lift, by their paths
	confirmed bool     // an administrator has repeated a request with force
}

// declining are the operations whose administrator sometimes declines to confirm a loss. The others need their changes.
var declining = strings.Fields(
	"change-room deny tighten retention hire rename remove-user group barrier hold content-policy supervision")

// confirmsLoss is the administrator's answer when the pool refuses a change for lack of force.
func (w *world) confirmsLoss() bool {
	if slices.Contains(declining, w.step.operation.name) && w.dice.hash("declines")%3 == 0 {
		w.result.counts["losses declined"]++
		return false
	}
	w.result.counts["losses confirmed"]++
	w.tracef("the administrator confirms a loss")
	w.intent.confirmed = true
	return true
}

// checkRefusalChangesNothing looks into the audit log after a loss that was not confirmed.
func (w *world) checkRefusalChangesNothing(c previewedChange) {
	for _, e := range w.pool.Events(c.before + 1) {
		if len(w.appendChange(nil, e.Line)) > 0 {
			w.report(lossOracle, refusalChanges, "%s: %s", c.request, e.Line)
		}
	}
}

// nameLoss notes that the purpose of the present step is to end or to lift a safeguard.
func (w *world) nameLoss(safeguard string) { w.intent.named = append(w.intent.named, safeguard) }

// A cover says that a safeguard applies to a person, a group or a room.
type cover struct {
	safeguard string // its path in the admin API, and after a comma its part; or a kind of retention
	subject   any    // *person, *room, the principal of a group, everybody or allRooms
}

const (
	everybody = "everybody"
	allRooms  = "all rooms"

	maximumRetention = "the maximum retention"
	minimumRetention = "the minimum retention"
	forEver          = math.MaxInt
)

// coverage has the strength of each cover. More is safer.
type coverage map[cover]int

func (c coverage) strengthOf(one cover) int {
	if _, isRoom := one.subject.(*room); isRoom || one.subject == allRooms {
		return max(c[one], c[cover{one.safeguard, allRooms}])
	}
	return max(c[one], c[cover{one.safeguard, everybody}])
}

// hasExpired reports whether a message is older than the maximum retention of its room.
func (c coverage) hasExpired(m *message, now time.Time) bool {
	days, isKnown := c[cover{maximumRetention, m.room}]
	return isKnown && days != forEver && m.posted.AddDate(0, 0, days).Before(now)
}

// compareLossesWithIntent follows an erasure to the end, which can come many steps after the one that named it.
func compareLossesWithIntent(w *world, complain complaint) {
	if w.intent.onlyChats || w.isUpgrading() { // the previous release refuses no loss
		return
	}
	stored, before, after := w.storedMessages(), w.coverage, w.readCoverage()
	w.coverage = after
	for one, strength := range before {
		left := after.strengthOf(one)
		if left >= strength || one.endsWithSubject() {
			continue
		}
		w.result.counts["losses of coverage"]++
		if !w.intent.confirmed && !slices.Contains(w.intent.named, strings.Split(one.safeguard, ",")[0]) {
			complain(coverageIsLost, "%s for %v falls from %d to %d", one.safeguard, one.subject, strength, left)
		}
	}
	now := w.pool.Now()
	for _, m := range w.messages {
		wasUnwatched := before == nil // during an upgrade
		m.mayBeGone = m.mayBeGone || wasUnwatched || before.hasExpired(m, now) || after.hasExpired(m, now)
		for _, text := range m.versions {
			if !stored[text] && !m.mayBeGone && !text.erased && !text.owed {
				complain(messageIsLost, "%s in %s", text, m.room)
			}
		}
	}
}

// endsWithSubject reports whether the subject is removed, and needs the cover no longer: a removed room has no
// messages, and a removed account reads nothing. A custodian's or supervised person's account could be made again.
func (c cover) endsWithSubject() bool {
	switch subject := c.subject.(type) {
	case *room:
		return subject.removed
	case *person:
		return subject.removed && strings.HasPrefix(c.safeguard, "/walls/")
	}
	return false
}

// A coverageReader turns the lists of the admin API into covers.
type coverageReader struct {
	*world
	found      coverage
	members    map[string][]string // of each group, by its principal
	categoryOf map[*room]objects.Category
}

func getDecoded[T any](w *world, path string) T {
	return pooltest.Decode[T](w.t, w.admin().Do("GET %s", path))
}

func (w *world) readCoverage() coverage {
	r := coverageReader{w, coverage{}, map[string][]string{}, map[*room]objects.Category{}}
	for _, group := range getDecoded[[]struct {
		Group   string
		Members []string
	}](w, "/groups") {
		r.members[group.Group] = group.Members
	}
	r.readRetention()
	r.readHolds()
	r.readFeeds()
	r.readPoliciesAndSupervisions()
	r.readBarriers()
	return r.found
}

func (r coverageReader) readRetention() {
	categories := getDecoded[[]objects.Category](r.world, "/categories")
	listed := getDecoded[[]struct{ ID, Category string }](r.world, "/rooms")
	for _, known := range r.existingRooms() {
		i := slices.IndexFunc(listed, func(l struct{ ID, Category string }) bool { return l.ID == known.id })
		if i < 0 {
			continue
		}
		isItsCategory := func(c objects.Category) bool { return c.Category == listed[i].Category }
		category := categories[slices.IndexFunc(categories, isItsCategory)]
		r.categoryOf[known] = category
		r.found[cover{minimumRetention, known}] = int(category.KeepDays)
		r.found[cover{maximumRetention, known}] = cmp.Or(int(category.RetentionDays), forEver)
	}
}

// addRooms notes the rooms that a safeguard selects by their ids, or by the names or ids of their categories.
func (r coverageReader) addRooms(safeguard string, rooms, categories []string) {
	if len(rooms)+len(categories) == 0 {
		r.found[cover{safeguard, allRooms}] = 1
	}
	for known, category := range r.categoryOf {
		if slices.Contains(rooms, known.id) || slices.Contains(categories, category.Category) ||
			slices.Contains(categories, string(category.ID)) {
			r.found[cover{safeguard, known}] = 1
		}
	}
}

// addPeople notes the accounts and groups that a safeguard names, and the members of those groups.
func (r coverageReader) addPeople(safeguard string, principals []string, strength int) {
	if len(principals) == 0 {
		r.found[cover{safeguard, everybody}] = strength
	}
	for _, principal := range principals {
		if members, isGroup := r.members[principal]; isGroup {
			r.found[cover{safeguard, principal}] = strength
			if len(members) > 0 {
				r.addPeople(safeguard, members, strength)
			}
		}
	}
	for _, p := range r.present() {
		if slices.Contains(principals, p.uri()) {
			r.found[cover{safeguard, p}] = strength
		}
	}
}

func (r coverageReader) readHolds() {
	type hold struct {
		Hold              string
		Rooms, Categories []string
		Custodians        []string `json:"user_uri"`
		WithConversations bool     `json:"with_conversations"`
		WithRooms         bool     `json:"with_rooms"`
	}
	reachOf, namesPeople := map[string]int{}, false
	for _, h := range getDecoded[[]hold](r.world, "/holds") {
		switch {
		case h.WithRooms:
			reachOf[h.Hold] = 3
		case h.WithConversations:
			reachOf[h.Hold] = 2
		default:
			reachOf[h.Hold] = 1
		}
		namesPeople = namesPeople || len(h.Custodians) > 0
		// An address in the list may have another owner by now, so the custodians come from each person's own list.
		isAddress := func(custodian string) bool { return strings.HasPrefix(custodian, "sip:") }
		groups := slices.DeleteFunc(slices.Clone(h.Custodians), isAddress)
		if len(groups) > 0 || len(h.Custodians) == 0 {
			r.addPeople("/holds/"+h.Hold, groups, reachOf[h.Hold])
		}
		r.addRooms("/holds/"+h.Hold, h.Rooms, h.Categories)
	}
	if !namesPeople {
		return
	}
	for _, p := range r.present() {
		for _, h := range getDecoded[[]hold](r.world, "/holds?user="+p.name) {
			r.found[cover{"/holds/" + h.Hold, p}] = reachOf[h.Hold]
		}
	}
}

func (r coverageReader) readFeeds() {
	for _, name := range r.feeds {
		feed := getDecoded[struct {
			State             string
			Rooms, Categories []string
		}](r.world, "/feeds/"+name)
		if feed.State != "removed" {
			r.addRooms("/feeds/"+name, feed.Rooms, feed.Categories)
		}
	}
}

func (r coverageReader) readPoliciesAndSupervisions() {
	type safeguard struct {
		Name, Action      string
		Users, Categories []string
		Removed           bool // a supervision
	}
	for _, policy := range getDecoded[[]safeguard](r.world, "/content-policies") {
		strength := 1 + slices.Index([]string{"flag", "warn", "block"}, policy.Action)
		r.addPeople("/content-policies/"+policy.Name, policy.Users, strength)
		r.addRooms("/content-policies/"+policy.Name, nil, policy.Categories)
	}
	for _, supervision := range getDecoded[[]safeguard](r.world, "/supervisions?removed=true") {
		if !supervision.Removed {
			r.addPeople("/supervisions/"+supervision.Name, supervision.Users, 1)
		}
	}
}

func (r coverageReader) readBarriers() {
	type barrier struct {
		Wall         string
		Between, And struct{ Principal string }
		Exempt       []struct{ ID string }
	}
	for _, b := range getDecoded[[]barrier](r.world, "/walls") {
		path := "/walls/" + b.Wall
		r.addPeople(path+", one side", []string{b.Between.Principal}, 1)
		r.addPeople(path+", the other side", []string{b.And.Principal}, 1)
		for known := range r.categoryOf {
			if !slices.Contains(b.Exempt, struct{ ID string }{known.id}) {
				r.found[cover{path, known}] = 1
			}
		}
	}
}
