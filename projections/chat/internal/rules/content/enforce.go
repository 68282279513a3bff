package content

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"parley/internal/text/asread"
	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// maxRecordedTerms is how many terms of one policy the record of a match lists.
const maxRecordedTerms = 20

// Enforce checks the texts of a decision against the content policies. It puts a record into each post that
// matches and after each other text, or refuses the decision. A blocked text has its record as the attempt.
func (d Decider) Enforce(out rules.Decision) (rules.Decision, error) {
	if d.State.Oversight.PolicyCount() == 0 || d.Screening == rules.ScreenNothing {
		return out, nil
	}
	if !slices.ContainsFunc(out.Events, d.needsMatching) {
		return out, nil
	}
	if d.Env.Lexicons == nil {
		d.Env.Lexicons = new(rules.Lexicons)
	}
	if err := d.loadLexicons(); err != nil {
		return rules.Decision{}, err
	}
	if d.Env.BeforeMatching != nil {
		if err := d.Env.BeforeMatching(out.Events); err != nil {
			return rules.Decision{}, err
		}
	}
	for i := len(out.Events) - 1; i >= 0; i-- {
		e := &out.Events[i]
		found, err := d.screen(e)
		if err != nil {
			return rules.Decision{}, err
		}
		outcome := event.OutcomeFlagged
		switch {
		case len(found.matches) == 0:
			if e.Event.Kind() != event.KindPosted && d.needsMatching(*e) {
				out.Events = slices.Insert(out.Events, i+1, d.recordNoMatch(e.By, e.Room, "")...)
			}
			continue
		case found.action == event.ActionBlock:
			attempt := []event.Draft{d.record(e, &found, event.OutcomeBlocked)}
			return rules.Decision{Attempt: attempt}, found.refuse(refusal.CauseContentBlocked, "does not allow")
		case found.action == event.ActionWarn && d.Screening == rules.ScreenOverridden:
			outcome = event.OutcomeOverridden
		case found.action == event.ActionWarn && d.canBeWarned(e):
			return rules.Decision{}, found.refuse(refusal.CauseContentWarning, "warns against")
		}
		if posted, ok := e.Event.(*event.Posted); ok && d.State.Uses(event.Format08) {
			posted.Match = &event.PostedMatch{Outcome: outcome, Written: found.field, Matches: found.matches}
			continue
		}
		out.Events = slices.Insert(out.Events, i+1, d.record(e, &found, outcome))
	}
	return out, nil
}

// needsMatching reports whether an event has a text. It does not ask whether a policy covers that text, so that a
// refusal by BeforeMatching does not reveal this.
func (d Decider) needsMatching(e event.Draft) bool {
	if e.Event.Kind() == event.KindPosted { // its RTF need not be read
		return true
	}
	return slices.ContainsFunc(d.fieldsOf(&e), func(field Field) bool { return field.Text != "" })
}

// canBeWarned reports whether the client of the author offers to edit a text or to send it anyway.
func (d Decider) canBeWarned(e *event.Draft) bool {
	return !d.Trusted && d.Screening != rules.ScreenUnattended && e.Event.Kind() != event.KindReacted
}

// findings are the matches in the texts of one event.
type findings struct {
	matches []event.PolicyMatch

	// Of the strongest policy that matches.
	action event.PolicyAction
	notice string
	field  string
}

// screen matches the texts of an event together, because the operands of a line can be in different ones.
func (d Decider) screen(e *event.Draft) (found findings, err error) {
	fields := slices.DeleteFunc(d.fieldsOf(e), func(field Field) bool { return field.Text == "" })
	if len(fields) == 0 {
		return found, nil
	}
	checks, err := d.checksOf(e)
	if err != nil || len(checks) == 0 {
		return found, err
	}
	text := &d.Env.Lexicons.Text
	for _, field := range fields {
		text.Set(field.Text)
		for i := range checks {
			checks[i].search.Add(text)
		}
	}
	if posted, ok := e.Event.(*event.Posted); ok {
		if read := asread.WithNames(d.State, posted.Text, e.By, d.State.Offset(), d.Env.At); read != posted.Text {
			fields = append(fields, Field{"message", read})
			text.Set(read)
			for i := range checks {
				checks[i].search.AddReading(text)
			}
		}
	}
	for i := range checks {
		if matches, _ := checks[i].search.Finish(); len(matches) > 0 {
			found.add(&checks[i].policy, fields[matches[0].Text].Name, matches)
		}
	}
	return found, nil
}

// check is the search for the terms of one policy.
type check struct {
	policy oversight.ContentPolicy
	search lexicon.Search
}

// checksOf returns a check for each policy that covers an event.
func (d Decider) checksOf(e *event.Draft) ([]check, error) {
	var checks []check
	category := d.categoryOf(e)
	for policy := range d.State.Oversight.Policies() {
		if !oversight.Covers(d.State.Dir, &policy.Info, e.By, category) {
			continue
		}
		compiled := d.Env.Lexicons.ByRevision[policy.Revision]
		if compiled == nil {
			return nil, cannotApply(&policy)
		}
		checks = append(checks, check{policy, lexicon.Search{Lexicon: compiled}})
	}
	return checks, nil
}

// cannotApply gives no reason, because that would quote a term to the author.
func cannotApply(policy *oversight.ContentPolicy) error {
	return refusal.Refuse(refusal.CodeInternal,
		"this version cannot apply the content policy of event %d; a compliance officer must set it again",
		policy.Revision)
}

// loadLexicons gets the lexicon of each policy in force, or nil for an invalid one. It does not ask which policies
// cover the author, so that a delay does not reveal this.
func (d Decider) loadLexicons() error {
	cache := d.Env.Lexicons
	if cache.ByRevision == nil {
		cache.ByRevision = map[event.Offset]*lexicon.Lexicon{}
	}
	for policy := range d.State.Oversight.Policies() {
		if _, known := cache.ByRevision[policy.Revision]; known {
			continue
		}
		compiled, err := rules.LexiconOf(cache, policy.Info.Terms, lexicon.OptionsOf(&policy.Info))
		if refused, ok := errors.AsType[*refusal.Refusal](err); ok && refused.Code == refusal.CodeUnavailable {
			return err
		}
		cache.ByRevision[policy.Revision] = compiled
	}
	if len(cache.ByRevision) > d.State.Oversight.PolicyCount() {
		inForce := map[event.Offset]*lexicon.Lexicon{}
		for policy := range d.State.Oversight.Policies() {
			inForce[policy.Revision] = cache.ByRevision[policy.Revision]
		}
		cache.ByRevision = inForce
	}
	return nil
}

func (f *findings) add(policy *oversight.ContentPolicy, field string, matches []lexicon.Match) {
	if policy.Info.Action.Strength() > f.action.Strength() {
		f.action, f.notice, f.field = policy.Info.Action, "", field
	}
	if policy.Info.Action == f.action {
		f.notice = cmp.Or(f.notice, policy.Info.Notice)
	}
	recorded := map[string]bool{}
	for _, m := range matches {
		if !recorded[m.Term] && len(recorded) < maxRecordedTerms {
			recorded[m.Term] = true
			match := event.PolicyMatch{Policy: policy.Name, Revision: policy.Revision, Term: m.Term}
			f.matches = append(f.matches, match)
		}
	}
}

// refuse tells the author the notice, but neither the policy nor the term.
func (f *findings) refuse(cause refusal.Cause, verb string) error {
	refused := refusal.Refuse(refusal.CodeForbidden, "a content policy %s this %s", verb, f.field)
	if f.notice != "" {
		refused.Text += ": " + f.notice
	}
	return refused.Because(cause, f.notice)
}

// record returns the event.ContentMatched for an event.
func (d Decider) record(e *event.Draft, found *findings, outcome event.MatchOutcome) event.Draft {
	matched := &event.ContentMatched{
		Outcome: outcome, Supervisions: d.State.Oversight.SupervisionsOf(d.State.Dir, e.By),
		ForRoom: e.Room, Written: found.field, Matches: found.matches,
	}
	blocked := outcome == event.OutcomeBlocked
	if posted, ok := e.Event.(*event.Posted); ok && !blocked {
		matched.MessageID = posted.MessageID
	} else {
		matched.Text = joinFields(d.fieldsOf(e))
	}
	if blocked && e.Event.Kind() == event.KindRoomCreated { // there will be no such room
		matched.ForRoom = ""
	}
	draft := d.Draft("", matched)
	draft.By = e.By
	return draft
}

// recordNoMatch returns the event that takes the place of a match, if the pool writes one. That must not depend on whom
// or what the policies cover, because every proof with all events shows it.
func (d Decider) recordNoMatch(by event.Principal, room event.RoomID, file event.FileID) []event.Draft {
	policies := d.State.Oversight.PolicyCount()
	if policies == 0 || !d.State.Uses(event.Format08) {
		return nil
	}
	draft := d.Draft("", &event.ContentScreened{ForRoom: room, File: file, Policies: uint64(policies)})
	draft.By = by
	return []event.Draft{draft}
}

// joinFields returns the different texts of some fields, each on its own lines.
func joinFields(fields []Field) string {
	var texts []string
	for _, field := range fields {
		if field.Text != "" && !slices.Contains(texts, field.Text) {
			texts = append(texts, field.Text)
		}
	}
	return strings.Join(texts, "\n")
}
