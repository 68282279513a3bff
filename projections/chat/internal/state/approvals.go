package state

import (
	"fmt"
	"iter"
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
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

	// Since format 0.5; see event.ApprovalAsked.
	fingerprints []event.EffectFingerprint `wire:"12"`
	named        []event.Principal         `wire:"13"`
}

// CheckRoles refuses somebody whose roles could not make the change of a request.
func (a *Approval) CheckRoles(by event.Principal, has roles.Set) error {
	if has.May(a.Right()) {
		return nil
	}
	text := "%s may not approve or decline request %d: %s"
	if a.MayDecline(has) {
		text = "%s may decline request %d, but not approve it: %s"
	}
	return refusal.Refuse(refusal.CodeForbidden, text, by, a.Number, roles.Needs(a.Right())).Breaks(RuleRole, by)
}

// MayDecline reports whether some roles can decline the request. Compliance officers can also decline what erases.
func (a *Approval) MayDecline(has roles.Set) bool {
	erases := func(f event.EffectFingerprint) bool { return effect.Kind(f.Kind).Erases() }
	return has.May(a.Right()) || has.Has(roles.ComplianceOfficer) && slices.ContainsFunc(a.fingerprints, erases)
}

// AnotherPerson reports whether who acts as second now is somebody else than who acted as first at a time. An address
// is followed to its person. While approvals are on, whoever has lately asked for the role or a credential of an
// administrator may be able to act as that one, so they count as the same.
//
// Rule A3: The approver must be a different person than the requester, and the request [must not name the
// approver](../compliance/four-eyes.md#who-can-approve).
func (s *State) AnotherPerson(first event.Principal, at event.Time, second event.Principal, now event.Time) bool {
	first, _ = s.Author(first, at)
	one, other := s.PeopleBehind(first, now), s.PeopleBehind(second, now)
	return !slices.ContainsFunc(other, func(p event.Principal) bool { return slices.Contains(one, p) })
}

// PeopleBehind returns an administrator, and all who have lately asked for the role or a credential of one of these.
func (s *State) PeopleBehind(admin event.Principal, now event.Time) []event.Principal {
	rule, _ := s.ApprovalRule()
	all := []event.Principal{admin}
	for _, t := range slices.Backward(rule.ties) {
		if vouched, _ := s.Author(t.admin, t.at); now < t.at+ApprovalFor && slices.Contains(all, vouched) {
			applicant, _ := s.Author(t.applicant, t.at)
			all = append(all, applicant)
		}
	}
	return all
}

// Administrators returns who has the role administrator and can use it, by name: with an account that is enabled, a
// token, or one of the configured credentials.
func (s *State) Administrators(configured []event.Principal, now event.Time) (out []event.Principal) {
	return s.UsersOfRight(roles.AdminChange, configured, now)
}

// UsersOfRight is Administrators for all whose roles allow an action.
func (s *State) UsersOfRight(right roles.Action, configured []event.Principal, now event.Time) (out []event.Principal) {
	usable := slices.Clone(configured)
	for t := range s.Reg.Tokens() {
		if t.Expires == 0 || now < t.Expires {
			usable = append(usable, t.Admin)
		}
	}
	for a := range s.Reg.Admins() {
		if s.Reg.Admin(a.Name).May(right) && (s.Enabled(a.Name) || slices.Contains(usable, a.Name)) {
			out = append(out, a.Name)
		}
	}
	for _, p := range configured {
		if s.Reg.Admin(p) == 0 {
			out = append(out, p)
		}
	}
	return Sorted(out)
}

// ApprovalRule reports whether approvals are on, and since when.
func (s *State) ApprovalRule() (ApprovalRule, bool) { return s.ApprovalRuleTable.Value("") }

// Approvals returns the requests that have not ended, oldest first.
func (s *State) Approvals() iter.Seq[Approval] { return s.ApprovalTable.All() }

// Approval returns a request that has not ended, or a refusal.
func (s *State) Approval(number event.Offset) (Approval, error) {
	if a, ok := s.ApprovalTable.Value(ApprovalKey(number)); ok {
		return a, nil
	}
	return Approval{}, refusal.Refuse(refusal.CodeNotFound, "no request with the number %d waits for approval; `parley approval list` shows those that do", number)
}

func (s *State) foldApproval(e *event.Envelope, save Saver) error {
	rule, on := s.ApprovalRule()
	end := func(n event.Offset) error {
		if _, err := s.Approval(n); err != nil {
			return contradiction("there is no request %d", n)
		}
		s.ApprovalTable.Remove(save, ApprovalKey(n))
		return nil
	}
	switch v := e.Event.(type) {
	case *event.ApprovalsSet:
		if v.On {
			rule = ApprovalRule{By: e.By, Since: e.At, Configured: v.Configured}
			if s.Uses(event.Format04) {
				rule.offset = e.Offset
			}
			s.ApprovalRuleTable.Put(save, &rule)
		} else {
			s.ApprovalRuleTable.Remove(save, "")
		}
	case *event.ApprovalAsked:
		s.ApprovalTable.Put(save, &Approval{Number: e.Offset, Applicant: e.By, At: e.At, Expires: v.Expires, What: v.What, Reason: v.Reason,
			sum: v.SHA256, hadRoles: s.Reg.Admin(e.By) != 0,
			Reach: v.Reach, effect: v.Effect, right: roles.Action(v.Right), fingerprints: v.Effects, named: v.Named})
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
		s.ApprovalRuleTable.Put(save, &rule)
	}
	return nil
}

// Rules of approvals.
const (
	RuleSecond  = "A2" // the rule for changes that need an approval
	RuleAnother = "A3" // the rule for who can approve
	RuleTwo     = "A4" // the rule for the number of administrators
)

// ApprovalKey returns the key of a request in its table.
func ApprovalKey(n event.Offset) string { return fmt.Sprintf("%016x", uint64(n)) }

// ApplicantGone says why the applicant no longer stands behind a request, "" if they do.
func (s *State) ApplicantGone(a *Approval) string {
	has := s.Reg.Admin(a.Applicant)
	if s.Ended(a.Applicant, a.Number) || !has.May(a.Right()) && (a.hadRoles || has != 0) {
		return fmt.Sprintf("the role, the address or the sign-ins of %s have ended since", a.Applicant)
	}
	return ""
}

// RefuseLapsed returns the refusal to approve a request that has lapsed.
func RefuseLapsed(a *Approval, why string) *refusal.Refusal {
	const text = "cannot approve request %d: it has lapsed, so decline it and let %s ask again: %s"
	return refusal.Refuse(refusal.CodeConflict, text, a.Number, a.Applicant, why).Breaks(RuleSecond, a.Applicant)
}

// Right returns what somebody must be allowed to do in order to approve, decline or withdraw the request.
func (a *Approval) Right() roles.Action {
	if a.right == "" {
		return roles.AdminChange
	}
	return a.right
}

// VisibleTo reports whether somebody with these roles may see the request. Auditors and compliance officers see all.
func (a *Approval) VisibleTo(has roles.Set) bool {
	return has.Has(roles.Auditor) || has.Has(roles.ComplianceOfficer) || has.May(a.Right())
}

// FingerprintsOf returns the effects that a request asks for. Requests from before format 0.5 have none.
func FingerprintsOf(a *Approval) []event.EffectFingerprint { return a.fingerprints }

// NamedBy returns the people with a role whom a request named when it was made, by their addresses of that time.
func NamedBy(a *Approval) []event.Principal { return a.named }

// SumOf returns the hash of the commands that a request asks for.
func SumOf(a *Approval) []byte { return a.sum }

// EffectOf returns the hash of what a request reached when it was made.
func EffectOf(a *Approval) []byte { return a.effect }
