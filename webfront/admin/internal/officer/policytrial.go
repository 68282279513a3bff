package officer

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/asread"
	"parley/internal/text/lexicon"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// Limits of the examples in the trial of a content policy.
const (
	examplesPerTerm   = 3
	termsWithExamples = 100
	exampleSideBytes  = 60 // before and after a match
	exampleMatchBytes = 200
)

// maxRecordedTermBytes is the size of the longest search that the audit log takes.
const maxRecordedTermBytes = 256 << 10

// tryContentPolicy answers with what a policy would have matched since a time. The record lists its terms and examples.
func (a *API) tryContentPolicy(w http.ResponseWriter, r *http.Request, o chat.Origin,
	c *chatcmd.SetContentPolicy) error {
	query := core.QueryOf(r)
	since := query.Time("since")
	if since > a.Now() {
		query.Fail(chat.Refuse(chat.CodeInvalid, "since=%s is in the future", since).InField("since"))
	}
	if query.Err != nil {
		return query.Err
	}
	would, err := chat.Decide(a.Pool.Scratch(), chat.Request{Origin: o, Command: c}, a.TrialEnv())
	if err != nil {
		return err
	}
	if err := a.Admission.Wait(r.Context(), admission.Search, 1, admission.Briefly); err != nil {
		return err
	}
	release, err := a.AcquireReplaySlot()
	if err != nil {
		return err
	}
	defer release()
	trial, err := a.runPolicyTrial(r.Context(), &c.Info, since)
	if err != nil {
		return a.NameNodeIn(err)
	}
	shown := trial.finish(c.Info.Terms)
	var omitted struct {
		Terms int `json:"unrecorded_terms"`
	}
	scope := event.Disclosure{Messages: len(shown) > 0, Since: since, Name: c.Name, InFiles: c.Info.Files}
	scope.Words, omitted.Terms = trial.termsToRecord(c.Info.Terms)
	record := core.PendingRead{Scope: scope, Question: core.QuestionWith(r, omitted), Shown: &shown}
	if err := a.SubmitRead(r, record); err != nil {
		return err
	}
	trial.out.WhatIf, trial.out.Since, trial.out.NeedsApproval = true, since.String(), would.Needs
	return answer.JSON(w, http.StatusOK, trial.out)
}

// runPolicyTrial reads the messages that a policy covers by today's groups and categories.
func (a *API) runPolicyTrial(
	ctx context.Context, info *event.ContentPolicyInfo, since event.Time,
) (*policyTrial, error) {
	_, terms, err := a.Policies.BlockingLexicons().Compile(info)
	if err != nil {
		return nil, err
	}
	s, selection := a.Pool.State(), core.Selection{Query: event.Query{From: since}}
	if selection.Among, err = a.Index.Messages(ctx, a.Log, s, nil, selection.Query); err != nil {
		return nil, err
	}
	d := a.Desk()
	trial := &policyTrial{terms: terms, hits: map[string]*adminapi.TermHits{}}
	for room := range s.Rooms() {
		if len(info.Categories) > 0 && !slices.Contains(info.Categories, room.Info.Category) {
			continue
		}
		for m, err := range a.Find(ctx, s, room, selection) {
			if err != nil {
				return nil, err
			}
			author := m.By
			if person, known := s.People().At(m.By, m.At); known {
				author = s.People().Name(person.ID)
			}
			switch {
			case m.Replaces.Withdrawn || !s.ContentPolicyCovers(info, author, room.Info.Category):
			case m.Erased || m.ByAdmin:
				trial.out.Erased++
			default:
				trial.check(&room, &m, d.AsRead(m.Text, m.By, m.Offset, m.At))
			}
		}
	}
	if info.Files {
		err = a.tryOnFiles(ctx, s, info, since, trial)
	}
	return trial, err
}

// policyTrial counts the matches of a list of terms.
type policyTrial struct {
	terms *lexicon.Lexicon
	text  lexicon.Text
	hits  map[string]*adminapi.TermHits
	out   adminapi.ContentPolicyTrial
}

// check counts a message once for each term that it contains. read is its text as its readers saw it.
func (t *policyTrial) check(room *chat.Room, m *core.StoredMessage, read string) {
	counted := map[string]bool{}
	message := m.AsRead()
	message.Named = read
	texts := message.Texts(asread.Written)
	firstReading := len(texts)
	texts = append(texts, message.Texts(asread.Named)...)
	matches, excepted := lexicon.FindWithReadings(t.terms, texts, firstReading, &t.text)
	for _, match := range matches {
		if counted[match.Term] {
			continue
		}
		counted[match.Term] = true
		hits := t.hitsOf(match.Term)
		hits.Hits++
		if len(hits.Examples) < examplesPerTerm {
			hits.Examples = append(hits.Examples, termExample(room, m, texts[match.Text], match))
		}
	}
	t.out.Messages++
	if m.Importer != "" {
		t.out.ImportedChecked++
	}
	if len(counted) > 0 {
		t.out.Matched++
	}
	for _, match := range excepted {
		if !counted[match.Term] {
			counted[match.Term] = true
			t.hitsOf(match.Term).Excepted++
		}
	}
}

func (t *policyTrial) hitsOf(term string) *adminapi.TermHits {
	if t.hits[term] == nil {
		t.hits[term] = &adminapi.TermHits{Term: term, Examples: []adminapi.TermExample{}}
	}
	return t.hits[term]
}

// termExample copies its parts of the text, so that it does not keep a whole story in memory.
func termExample(room *chat.Room, m *core.StoredMessage, text string, match lexicon.Match) adminapi.TermExample {
	part := func(text string, maxBytes int) string { return strings.Clone(plain.Truncate(text, maxBytes)) }
	return adminapi.TermExample{
		Room: room.Info.Name, RoomID: room.ID, MessageID: m.ID, At: m.At.String(), Author: m.By,
		Before: part(text[max(0, match.Start-exampleSideBytes):match.Start], exampleSideBytes),
		Match:  part(text[match.Start:match.End], exampleMatchBytes),
		After:  part(text[match.End:], exampleSideBytes),
	}
}

// finish puts the terms into the answer, and returns the messages that its examples quote.
func (t *policyTrial) finish(terms []string) (shown []event.Hit) {
	t.out.Terms = []adminapi.TermHits{}
	for _, term := range terms {
		if hits := t.hits[term]; hits != nil {
			t.out.Terms = append(t.out.Terms, *hits)
		} else if !lexicon.IsException(term) {
			t.out.TermsWithoutHits++
		}
	}
	slices.SortStableFunc(t.out.Terms, func(a, b adminapi.TermHits) int {
		return cmp.Compare(b.Hits+b.Files, a.Hits+a.Files)
	})
	for i := range t.out.Terms {
		term := &t.out.Terms[i]
		if i >= termsWithExamples {
			term.Examples = term.Examples[:0]
		}
		for _, example := range term.Examples {
			if hit := (event.Hit{Room: example.RoomID, MessageID: example.MessageID}); !slices.Contains(shown, hit) {
				shown = append(shown, hit)
			}
		}
	}
	return shown
}

// termsToRecord returns a term a line, and how many have no room. After finish, it begins with the terms that the
// answer lists, so padding cannot displace those with examples.
func (t *policyTrial) termsToRecord(terms []string) (lines string, omitted int) {
	ordered := make([]string, 0, len(terms))
	for _, hits := range t.out.Terms {
		ordered = append(ordered, hits.Term)
	}
	for _, term := range terms {
		if t.hits[term] == nil {
			ordered = append(ordered, term)
		}
	}
	size := 0
	for i, term := range ordered {
		size += len(term) + len("\n")
		if size > maxRecordedTermBytes {
			return strings.Join(ordered[:i], "\n"), len(ordered) - i
		}
	}
	return strings.Join(ordered, "\n"), 0
}
