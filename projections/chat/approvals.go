package chat

import (
	"bytes"
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
)

// Where a pool has turned approvals on, one administrator asks for a guarded change (guarded.go), and it takes effect in the
// decision in which another one approves it. So there is no approval that could be used twice, or for something else.

// Limits of approvals.
const (
	MaxApprovals = 1000          // requests that wait
	ApprovalFor  = 7 * holds.Day // a request waits, and an administrator counts as the person who asked for their role or credential
)

// ApprovalRule says that approvals are on. Pools without them have no such row.
type ApprovalRule struct {
	By         event.Principal
	Since      event.Time
	Configured []event.Principal
	ties       []tie
	offset     event.Offset // of the event that turned them on; 0 before format 0.4
}

// tie says that an administrator got the role or a credential on the request of another one.
type tie struct {
	admin, applicant event.Principal
	at               event.Time
}

func (r *ApprovalRule) code(c *wire.Coder) {
	wire.Str(c, 1, &r.By)
	wire.Int(c, 2, &r.Since)
	wire.Strs(c, 3, &r.Configured)
	wire.Subs(c, 4, &r.ties, func(t *tie, c *wire.Coder) {
		wire.Str(c, 1, &t.admin)
		wire.Str(c, 2, &t.applicant)
		wire.Int(c, 3, &t.at)
	})
	wire.Uint(c, 5, &r.offset)
}

// Approval is a request that has not ended. It may have expired. Its plan is only in the log.
//
//wiregen:method code
type Approval struct {
	Number    event.Offset    `wire:"1"` // of its event.ApprovalAsked
	Applicant event.Principal `wire:"2"`
	At        event.Time      `wire:"3"`
	Expires   event.Time      `wire:"4"`
	What      []string        `wire:"5"`
	Reason    string          `wire:"6"`
	sum       []byte          `wire:"7"`
	hadRoles  bool            `wire:"8"` // if not, the applicant has a credential in the configuration

	// Since format 0.4.
	Reach  string       `wire:"9"`  // the rooms, people and revisions that it reached when it was made, in words
	effect []byte       `wire:"10"` // the hash of all that it reached
	right  roles.Action `wire:"11"`
}

// SetApprovals turns approvals on or off. Configured has the administrators in the configuration of the caller's node.
type SetApprovals struct {
	On         bool              `wire:"1"`
	Configured []event.Principal `wire:"2"`
}

// AskApproval asks for a change that was refused by RuleSecond. Result.First is the number of the request.
type AskApproval struct {
	Plan   event.Plan `wire:"1"`
	Reason string     `wire:"2"`
	// Repeats has the waiting requests whose plans this one repeats (Plan.Repeats); the state lacks their plans. It
	// replaces those that have its applicant and its words. Before format 0.4 these two alone decide.
	Repeats []event.Offset `wire:"3"`
}

// Approve carries out a request. Plan is that of its event, in which the caller has planned a removal again.
type Approve struct {
	Approval event.Offset `wire:"1"`
	Plan     event.Plan   `wire:"2"`
}

// DropApproval declines a request, or withdraws the caller's own.
type DropApproval struct {
	Approval event.Offset `wire:"1"`
}

func (d *decider) setApprovals(c *SetApprovals) (Decision, error) {
	if _, on := d.s.ApprovalRule(); on == c.On {
		return Decision{}, nil
	}
	if !c.On {
		return d.one("", &event.ApprovalsSet{}, Result{})
	}
	for _, p := range c.Configured {
		if err := d.checkAdmin("turn approvals on", p); err != nil {
			return Decision{}, err
		}
	}
	if all := d.s.Administrators(c.Configured, d.env.At); len(all) < 2 {
		return Decision{}, Refuse(CodeConflict, "cannot turn approvals on: they need two people with the role administrator and an account or a token, and the pool has %s; `parley admin set` gives the role", onlyThese(all)).Breaks(RuleTwo, d.By)
	}
	return d.one("", &event.ApprovalsSet{On: true, Configured: sorted(c.Configured)}, Result{})
}

func (d *decider) askApproval(c *AskApproval) (Decision, error) {
	plan, err := ReadPlan(c.Plan)
	if err != nil {
		return Decision{}, err
	}
	for _, c := range plan.Commands {
		if clear, ok := c.(*ClearRoom); ok { // the second administrator cannot judge what is yet to be posted
			clear.Until = min(clear.Until, d.env.At)
		}
	}
	origin := Origin{By: d.By, Node: d.Node, Configured: d.Configured}.AsAdministrator(d.Roles)
	would, err := d.try(plan, origin)
	if err == nil {
		err = d.s.known(would.Events) // a leader of an earlier release may get the approval
	}
	switch {
	case err != nil:
	case len(would.Needs) == 0:
		err = Refuse(CodeConflict, "this change needs no approval any more: repeat it")
	case strings.TrimSpace(c.Reason) == "":
		option := "--reason"
		if _, hold := plan.Commands[0].(*SetHold); hold {
			option = "--remark"
		}
		const text = "this needs a reason and a second administrator: %.350s. Repeat it with a reason (%s)"
		err = Refuse(CodeInvalid, text, would.Needs[0], option).Breaks(RuleSecond, d.By).
			Because(CauseNeedsReason, would.Needs[0])
	default:
		err = checkLine("the reason", c.Reason, MaxDescriptionBytes)
	}
	if err != nil {
		return Decision{}, err
	}
	number := d.s.Offset() + 1
	plan.salt = d.env.NewID()
	asked := &event.ApprovalAsked{What: would.Needs, Reason: c.Reason, Expires: d.env.At + ApprovalFor,
		SHA256: plan.sum(number), Plan: plan.Bytes()}
	if d.s.Uses(event.Format04) {
		if plan.Removal() != "" {
			if would, err = d.erasureOf(plan); err != nil {
				return Decision{}, err
			}
		}
		reached := d.reachOf(&would, number)
		asked.Reach, asked.Effect, asked.Right = reached.String(), reached.sum(), string(rightOf(plan))
	}
	out := Decision{Events: []event.Draft{d.draft("", asked)}, Result: Result{First: uint64(number)}}
	waiting := 0
	for a := range d.s.Approvals() {
		repeated := slices.Contains(c.Repeats, a.Number) || !d.s.Uses(event.Format04)
		switch {
		case a.Expires <= d.env.At:
			out.Events = d.drop(out.Events, &a, "expired")
		case repeated && a.Applicant == d.By && slices.Equal(a.What, asked.What):
			out.Events = d.drop(out.Events, &a, "replaced")
		default:
			waiting++
		}
	}
	if waiting >= MaxApprovals {
		return Decision{}, Refuse(CodeTooLarge, "cannot ask for approval: %d requests wait already, which is the maximum; approve or decline some first", waiting)
	}
	d.complete = true
	return out, nil
}

// drop adds the events that end a request without its change.
func (d *decider) drop(events []event.Draft, a *Approval, outcome string) []event.Draft {
	return append(events, d.draft("", &event.ApprovalDropped{Approval: a.Number, Applicant: a.Applicant, What: a.What, Outcome: outcome}),
		d.draft("", &event.TextsErased{Events: []event.Offset{a.Number}}))
}

// decidable returns a request that the caller's roles may approve, decline or withdraw.
func (d *decider) decidable(number event.Offset) (Approval, error) {
	a, err := d.s.Approval(number)
	if err != nil || d.IsPool() {
		return a, err
	}
	return a, a.CheckRoles(d.By, d.Roles)
}

// CheckRoles refuses somebody whose roles could not make the change of a request.
func (a *Approval) CheckRoles(by event.Principal, has roles.Set) error {
	if has.May(a.Right()) {
		return nil
	}
	const text = "%s may not approve or decline request %d: %s"
	return Refuse(CodeForbidden, text, by, a.Number, roles.Needs(a.Right())).Breaks(RuleRole, by)
}

func (d *decider) dropApproval(c *DropApproval) (Decision, error) {
	a, err := d.decidable(c.Approval)
	if err != nil {
		return Decision{}, err
	}
	outcome := "declined"
	if d.s.Wrote(d.By, a.Applicant, a.At) {
		outcome = "withdrawn"
	}
	d.complete = true
	return Decision{Events: d.drop(nil, &a, outcome)}, nil
}

func (d *decider) approve(c *Approve) (Decision, error) {
	a, err := d.decidable(c.Approval)
	if err == nil {
		err = d.s.MayApprove(&a, d.By, d.env.At)
	}
	if err != nil {
		return Decision{}, err
	}
	plan, err := ReadPlan(c.Plan)
	if err != nil {
		return Decision{}, err
	}
	for _, c := range plan.Commands {
		if err := (&Request{Origin: d.Origin, Command: c}).entitled(); err != nil {
			return Decision{}, err
		}
	}
	if !bytes.Equal(plan.sum(a.Number), a.sum) {
		return Decision{}, RefuseLapsed(&a, "its commands are no longer those that were asked for")
	}
	applicant := decider{s: d.s, env: d.env, Origin: d.s.applicantOf(&a)}
	applicant.Node, applicant.Configured = d.Node, d.Configured
	out, lapsed := applicant.review(&a, plan)
	if lapsed != "" {
		return Decision{}, RefuseLapsed(&a, lapsed)
	}
	if plan.Removal() != "" { // the review has not asked the holds
		if out, err = d.try(plan, applicant.Origin); err != nil {
			return Decision{}, err
		}
		if added := without(CertainLosses(out.Losses), sorted(a.What)); len(added) > 0 {
			return Decision{}, RefuseLapsed(&a, "it would now "+added[0])
		}
	}
	given := &event.ApprovalGiven{Approval: a.Number, Applicant: a.Applicant, What: a.What, Reason: a.Reason}
	events := []event.Draft{d.draft("", given), d.draft("", &event.TextsErased{Events: []event.Offset{a.Number}})}
	for _, e := range out.Events {
		if whom, _ := applicant.vouches(e.Event); whom != "" {
			given.Vouched = sorted(append(given.Vouched, whom))
		}
		if _, off := e.Event.(*event.ApprovalsSet); off {
			for other := range d.s.Approvals() {
				if other.Number != a.Number {
					events = d.drop(events, &other, "needless")
				}
			}
		}
	}
	applicant.Reason = a.Reason
	if out, err = applicant.withReason(out); err != nil {
		return Decision{}, err
	}
	d.complete = true
	return Decision{Events: append(events, out.Events...), Result: out.Result, Losses: out.Losses}, nil
}

// administrator is the set with that role, which may do all that needs an approval.
var administrator, _ = roles.Of(string(roles.Administrator))

// MayApprove returns why somebody cannot approve a request now, apart from their roles.
func (s *State) MayApprove(a *Approval, by event.Principal, now event.Time) error {
	switch gone := s.applicantGone(a); {
	case a.Expires <= now:
		return Refuse(CodeConflict, "cannot approve request %d: it has expired at %s; let %s ask again", a.Number, toSecond(a.Expires), a.Applicant).Breaks(RuleSecond, a.Applicant)
	case s.Wrote(by, a.Applicant, a.At):
		return Refuse(CodeForbidden, "%s cannot approve request %d, because it is their own: another administrator must", by, a.Number).Breaks(RuleAnother, by)
	case !s.AnotherPerson(a.Applicant, a.At, by, now):
		return Refuse(CodeForbidden, "%s cannot approve request %d of %s: one of them got the role or a credential on the request of the other, or both on that of a third, so for %d days they count as one person", by, a.Number, a.Applicant, ApprovalFor/holds.Day).Breaks(RuleAnother, by)
	case gone != "":
		return RefuseLapsed(a, gone)
	}
	return nil
}

// AnotherPerson reports whether who acts as second now is somebody else than who acted as first at a time. An address is followed
// to its person. While approvals are on, whoever has lately asked for the role or a credential of an administrator may be able to
// act as that one, so they count as the same.
func (s *State) AnotherPerson(first event.Principal, at event.Time, second event.Principal, now event.Time) bool {
	present := func(p event.Principal, at event.Time) event.Principal { p, _ = s.Author(p, at); return p }
	rule, _ := s.ApprovalRule()
	behind := func(p event.Principal) []event.Principal {
		all := []event.Principal{p}
		for _, t := range slices.Backward(rule.ties) {
			if now < t.at+ApprovalFor && slices.Contains(all, present(t.admin, t.at)) {
				all = append(all, present(t.applicant, t.at))
			}
		}
		return all
	}
	one := behind(present(first, at))
	return !slices.ContainsFunc(behind(second), func(p event.Principal) bool { return slices.Contains(one, p) })
}

// Administrators returns who has the role administrator and can use it, by name: with an account that is enabled, a token, or one of
// the configured credentials.
func (s *State) Administrators(configured []event.Principal, now event.Time) (out []event.Principal) {
	return s.usersOfRight(roles.AdminChange, configured, now)
}

// usersOfRight is Administrators for all whose roles allow an action.
func (s *State) usersOfRight(right roles.Action, configured []event.Principal, now event.Time) (out []event.Principal) {
	usable := slices.Clone(configured)
	for t := range s.reg.Tokens() {
		if t.Expires == 0 || now < t.Expires {
			usable = append(usable, t.Admin)
		}
	}
	for a := range s.reg.Admins() {
		if s.reg.Admin(a.Name).May(right) && (s.Enabled(a.Name) || slices.Contains(usable, a.Name)) {
			out = append(out, a.Name)
		}
	}
	for _, p := range configured {
		if s.reg.Admin(p) == 0 {
			out = append(out, p)
		}
	}
	return sorted(out)
}

// ApprovalRule reports whether approvals are on, and since when.
func (s *State) ApprovalRule() (ApprovalRule, bool) { return s.approvalRule.Value("") }

// Approvals returns the requests that have not ended, oldest first.
func (s *State) Approvals() iter.Seq[Approval] { return s.approvals.All() }

// Approval returns a request that has not ended, or a refusal.
func (s *State) Approval(number event.Offset) (Approval, error) {
	if a, ok := s.approvals.Value(approvalKey(number)); ok {
		return a, nil
	}
	return Approval{}, Refuse(CodeNotFound, "no request with the number %d waits for approval; `parley approval list` shows those that do", number)
}

func (s *State) foldApproval(e *event.Envelope, save Saver) error {
	rule, on := s.ApprovalRule()
	end := func(n event.Offset) error {
		if _, err := s.Approval(n); err != nil {
			return contradiction("there is no request %d", n)
		}
		s.approvals.Remove(save, approvalKey(n))
		return nil
	}
	switch v := e.Event.(type) {
	case *event.ApprovalsSet:
		if v.On {
			rule = ApprovalRule{By: e.By, Since: e.At, Configured: v.Configured}
			if s.Uses(event.Format04) {
				rule.offset = e.Offset
			}
			s.approvalRule.Put(save, &rule)
		} else {
			s.approvalRule.Remove(save, "")
		}
	case *event.ApprovalAsked:
		s.approvals.Put(save, &Approval{Number: e.Offset, Applicant: e.By, At: e.At, Expires: v.Expires, What: v.What, Reason: v.Reason,
			sum: v.SHA256, hadRoles: s.reg.Admin(e.By) != 0,
			Reach: v.Reach, effect: v.Effect, right: roles.Action(v.Right)})
	case *event.ApprovalDropped:
		return end(v.Approval)
	case *event.ApprovalGiven:
		if err := end(v.Approval); err != nil || !on || len(v.Vouched) == 0 {
			return err
		}
		rule.ties = slices.DeleteFunc(slices.Clone(rule.ties), func(t tie) bool { return t.at+ApprovalFor <= e.At })
		for _, p := range v.Vouched {
			rule.ties = append(rule.ties, tie{p, v.Applicant, e.At})
		}
		s.approvalRule.Put(save, &rule)
	}
	return nil
}
