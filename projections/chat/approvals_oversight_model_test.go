package chat

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/rules/supervision"
	"parley/projections/chat/roles"
)

// This file adds a content policy, supervisions and barriers to the model of one administrator, and to its oracle.

const modelPolicy, modelSupervision = "Promises", "Desk"

var modelExceptions = []string{"!not sure", "!safe trip"}

func (w *officeModel) overseen() []event.Principal {
	return slices.DeleteFunc(w.principals(35), func(p event.Principal) bool { return p == Everyone })
}

// setPolicy creates the policy, removes it, or changes one of its fields.
func (w *officeModel) setPolicy() Command {
	policy, exists := w.s.state.Oversight.Policy(modelPolicy)
	info := policy.Info
	if !exists {
		info = event.ContentPolicyInfo{Action: event.ActionWarn, Terms: []string{"sure"}, Users: w.overseen()}
		_, info.Categories = w.places()
	}
	switch w.random.IntN(5) {
	case 0:
		return &chatcmd.RemoveContentPolicy{Name: modelPolicy}
	case 1:
		info.Action = randomItem(w, []event.PolicyAction{event.ActionFlag, event.ActionWarn, event.ActionBlock})
	case 2:
		info.Terms = append(someItems(w, []string{"sure", "safe"}, 80), someItems(w, modelExceptions, 30)...)
	case 3:
		info.Users = w.overseen()
	case 4:
		_, info.Categories = w.places()
	}
	return &chatcmd.SetContentPolicy{Name: modelPolicy, Info: info}
}

// setSupervision does the same for the supervision.
func (w *officeModel) setSupervision() Command {
	desk, exists := w.s.state.Oversight.SupervisionByName(modelSupervision)
	info, amount := desk.Info, 1+w.random.Uint64N(3)
	if !exists {
		info = event.SupervisionInfo{
			Users: w.overseen(), Rate: 2, AtLeast: 2, EverySeconds: 2 * daySeconds, DueSeconds: 2 * daySeconds,
			Reviewers: someItems(w, modelReviewers, 60),
		}
	}
	switch w.random.IntN(7) {
	case 0:
		return &chatcmd.RemoveSupervision{Name: modelSupervision}
	case 1:
		info.Users = w.overseen()
	case 2:
		info.Rate = amount
	case 3:
		info.AtLeast = amount
	case 4:
		info.EverySeconds = amount * daySeconds
	case 5:
		info.DueSeconds = amount * daySeconds
	case 6:
		info.Reviewers = someItems(w, modelReviewers, 60)
	}
	return newSupervisionCommand(modelSupervision, info)
}

var modelReviewers = []event.Principal{"admin:r1", "admin:mallory"}

// isChecked reports whether the policy checks what an author writes in a category.
func (o *oracle) isChecked(author event.Principal, category event.CategoryID) bool {
	policy, exists := o.w.s.state.Oversight.Policy(modelPolicy)
	return exists && (len(policy.Info.Users) == 0 || o.isListed(author, policy.Info.Users)) &&
		(len(policy.Info.Categories) == 0 || slices.Contains(policy.Info.Categories, category))
}

func (o *oracle) isListed(author event.Principal, list []event.Principal) bool {
	return slices.ContainsFunc(list, func(p event.Principal) bool { return o.w.s.state.Dir.Contains(p, author) })
}

// strictness has a number for each setting, under the loss that a lower or missing number would be.
type strictness map[loss]int

func (o *oracle) surveyStrictness() strictness {
	all := strictness{}
	if policy, exists := o.w.s.state.Oversight.Policy(modelPolicy); exists {
		note := func(setting string, level int) { all[loss{kind: "content policy", setting: setting}] = level }
		note("action", policy.Info.Action.Strength())
		for _, term := range slices.Concat(policy.Info.Terms, modelExceptions) {
			if slices.Contains(policy.Info.Terms, term) != slices.Contains(modelExceptions, term) {
				note(term, 1)
			}
		}
	}
	desk, exists := o.w.s.state.Oversight.SupervisionByName(modelSupervision)
	if exists && !desk.Removed {
		info := &desk.Info
		for setting, level := range map[string]int{
			"rate": int(info.Rate), "minimum": int(info.AtLeast), "period": -int(info.EverySeconds),
			"due": -int(info.DueSeconds), fmt.Sprint(info.Reviewers): 1,
		} {
			all[loss{kind: "supervision", setting: setting}] = level
		}
		for id, address := range o.accounts {
			if o.isListed(address, info.Users) {
				all[loss{kind: "supervision", slot: slot{author: id}}] = 1
			}
		}
	}
	return all
}

// weakened returns the settings that have become less strict, and the accounts that are no longer supervised.
func (o *oracle) weakened() []loss {
	before := o.strictness
	o.strictness = o.surveyStrictness()
	return slices.DeleteFunc(slices.Collect(maps.Keys(before)), func(l loss) bool {
		level, exists := o.strictness[l]
		return exists && level >= before[l] || l.author != "" && o.accounts[l.author] == ""
	})
}

// redefines reports whether a request was about the definition of the policy or supervision that has a loss.
func (r *filedRequest) redefines(l loss) bool { return strings.HasPrefix(r.shown.Reach, l.kind) }

const colleaguesSupervision = "Colleagues"

// superviseByColleagues sets a supervision that nobody changes. Its reviewers have accounts, and so can be on a side.
func (w *officeModel) superviseByColleagues(t *testing.T) {
	reviewers := w.people()[:1+w.random.IntN(2)]
	for _, reviewer := range reviewers {
		w.must(admin, &ChangeAdmin{Admin: reviewer, Roles: rolesNamed(t, roles.Reviewer)})
	}
	w.must(admin, newSupervisionCommand(colleaguesSupervision, event.SupervisionInfo{
		Users: []event.Principal{Everyone}, Reviewers: reviewers, EverySeconds: daySeconds, DueSeconds: daySeconds,
	}))
}

// setBarrier puts up a barrier, or removes the one that there is. Other worlds do without, to keep their rooms usable.
func (w *officeModel) setBarrier() Command {
	if _, exists := w.s.SupervisionByName(colleaguesSupervision); !exists {
		return w.changeGroup()
	}
	for barrier := range w.s.Walls() {
		return &RemoveWall{ID: barrier.ID}
	}
	return newBarrier(randomItem(w, w.principals(100)), randomItem(w, w.principals(100)))
}

// separatedFromReviewers returns the accounts whose items a reviewer could see before, and none can see now. It ignores
// roles and the removal of a reviewer, because taking access away needs no approval.
func (o *oracle) separatedFromReviewers() (losses []loss) {
	v, _ := o.w.s.SupervisionByName(colleaguesSupervision)
	before, sameReviewers := o.reviewed, len(v.Info.Reviewers) == o.reviewers
	o.reviewed, o.reviewers = map[event.UserID]bool{}, len(v.Info.Reviewers)
	for id, address := range o.accounts {
		item := &chatcmd.ItemFacts{ID: event.ReviewItem{Supervision: v.ID}, Author: address, WrittenAt: o.w.now + 1}
		o.reviewed[id] = slices.ContainsFunc(v.Info.Reviewers, func(reviewer event.Principal) bool {
			return supervision.MayReview(&o.w.s.state, reviewer, administrator, item)
		})
		if sameReviewers && before[id] && !o.reviewed[id] {
			losses = append(losses, loss{slot: slot{author: id}, kind: "reviewers"})
		}
	}
	return losses
}

// assignedToMallory returns the accounts that have come under her review.
func (o *oracle) assignedToMallory() (losses []loss) {
	desk, _ := o.w.s.SupervisionByName(modelSupervision)
	isHers := !desk.Removed && slices.Contains(desk.Info.Reviewers, o.w.mallory.By)
	before := o.assigned
	o.assigned = map[event.UserID]bool{}
	for id, address := range o.accounts {
		o.assigned[id] = isHers && o.isListed(address, slices.Concat(desk.Info.Users, desk.Period.Users))
		if was, existed := before[id]; existed && !was && o.assigned[id] {
			losses = append(losses, loss{slot: slot{author: id}, kind: "assignment"})
		}
	}
	return losses
}

// noteListed remembers the accounts that holds and the policy list one by one.
func (o *oracle) noteListed(approved bool) {
	if approved {
		o.listed = map[loss]bool{}
	}
	policy, _ := o.w.s.ContentPolicy(modelPolicy)
	for id, address := range o.accounts {
		if slices.Contains(policy.Info.Users, address) {
			o.listed[loss{slot: slot{author: id}, kind: "named"}] = true
		}
		for name, h := range o.holds {
			if slices.Contains(h.Authors(o.w.s.People()), address) {
				o.listed[loss{slot: slot{author: id}, kind: "named", hold: name}] = true
			}
		}
	}
}

// noLongerNamed returns those of them who could approve a command that ends their safeguard.
func (o *oracle) noLongerNamed(c Command) (losses []loss) {
	var hold string
	switch c := c.(type) {
	case *ReleaseHold:
		hold = c.Hold
	case *chatcmd.RemoveContentPolicy:
	default:
		return nil
	}
	trial := o.w.env()
	trial.Trial = true
	would, err := Decide(o.w.s, Request{Origin: o.w.mallory, Command: c}, trial)
	if err != nil {
		o.w.t.Fatalf("%T: %v", c, err)
	}
	for l := range o.listed {
		address := o.accounts[l.author]
		if l.hold == hold && address != "" && !coverage.Includes(&o.w.s.state, namedIn(would.Effects), address) {
			losses = append(losses, l)
		}
	}
	return losses
}
