package content

// This file applies content policies to the contents of files. The sender of a command matches the terms, and the
// leader decides by these matches.

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// FilePolicies are the content policies that read one file.
type FilePolicies []oversight.ContentPolicy

// PoliciesOfFile returns the policies that read what a user uploads to a room. upload is 0 before the upload.
func PoliciesOfFile(s *state.State, uploader event.Principal, room event.RoomID, upload event.Offset) FilePolicies {
	file := oversight.Upload{By: uploader, Offset: upload}
	if r := s.RoomTable.Get(room); r != nil {
		file.Category = r.Info.Category
	}
	return s.Oversight.PoliciesOfUpload(s.Dir, file)
}

// CouldBlock reports whether the upload of the file must wait for its text.
func (p FilePolicies) CouldBlock() bool {
	return slices.ContainsFunc(p, func(policy oversight.ContentPolicy) bool {
		return policy.Info.Action == event.ActionBlock || policy.Info.Unreadable == event.UnreadableBlock
	})
}

// Match finds the terms of the policies in the text of the file. lexicons may be nil.
func (p FilePolicies) Match(lexicons *rules.Lexicons, text string) (out chatcmd.FileMatches, err error) {
	if len(p) == 0 {
		return out, nil
	}
	var prepared lexicon.Text
	prepared.Set(text)
	for i := range p {
		compiled, err := rules.LexiconOf(lexicons, p[i].Info.Terms, lexicon.OptionsOf(&p[i].Info))
		if err != nil {
			return chatcmd.FileMatches{}, cannotApply(&p[i])
		}
		matches, _ := compiled.Scan(&prepared)
		found := findingsIn(text, matches)
		found.Revision = p[i].Revision
		out.Policies = append(out.Policies, found)
	}
	return out, nil
}

// Blocks reports whether the leader will refuse an upload, if it has the same policies.
func (p FilePolicies) Blocks(screening *chatcmd.UploadScreening) bool {
	const isMedia = false // it decides only whether a file is flagged
	found, err := p.judge(cmp.Or(screening.Outcome, event.FileWaiting), isMedia, &screening.Matches)
	return err == nil && found.action == event.ActionBlock
}

// fileFindings is what the policies have against a file.
type fileFindings struct {
	findings
	passages []string
	unread   event.FileOutcome // set if a policy objects to a file that was not read completely
	forTerms bool              // a policy blocks the file for its terms
}

func outdatedMatches() error {
	return refusal.Refuse(refusal.CodeConflict, "the rules for files have just changed: try again")
}

// judge refuses matches that lack one of the policies. A file that is still waiting has no matches.
func (p FilePolicies) judge(outcome event.FileOutcome, isMedia bool, matches *chatcmd.FileMatches,
) (found fileFindings, err error) {
	for _, policy := range p {
		if outcome != event.FileWaiting {
			isOwn := func(f chatcmd.PolicyFindings) bool { return f.Revision == policy.Revision }
			i := slices.IndexFunc(matches.Policies, isOwn)
			if i < 0 {
				return found, outdatedMatches()
			}
			found.addTerms(&policy, &matches.Policies[i])
		}
		if action := policy.Info.Unreadable.On(isMedia); action != "" && outcome != event.FileComplete {
			policy.Info.Action, found.unread = action, outcome
			found.add(&policy, chatcmd.WrittenFile, []lexicon.Match{{}}) // a match without a term
		}
	}
	return found, nil
}

func (f *fileFindings) addTerms(policy *oversight.ContentPolicy, found *chatcmd.PolicyFindings) {
	if len(found.Terms) == 0 {
		return
	}
	matches := make([]lexicon.Match, len(found.Terms))
	for i, term := range found.Terms {
		matches[i].Term = term
	}
	f.add(policy, chatcmd.WrittenFile, matches)
	f.forTerms = f.forTerms || policy.Info.Action == event.ActionBlock
	for _, passage := range found.Passages {
		if !slices.Contains(f.passages, passage) {
			f.passages = append(f.passages, passage)
		}
	}
}

// recordFile returns the event.ContentMatched for a file. A blocked file has no id.
func (d Decider) recordFile(found *fileFindings, by event.Principal, room event.RoomID, file event.FileID) event.Draft {
	matched := &event.ContentMatched{
		Outcome: event.OutcomeFlagged, Supervisions: d.State.Oversight.SupervisionsOf(d.State.Dir, by), ForRoom: room,
		Written: chatcmd.WrittenFile, Matches: found.matches, File: file, Unread: found.unread,
		Text: strings.Join(found.passages, chatcmd.BetweenPassages),
	}
	if file == "" {
		matched.Outcome = event.OutcomeBlocked
	}
	draft := d.Draft("", matched)
	draft.By = by
	return draft
}
