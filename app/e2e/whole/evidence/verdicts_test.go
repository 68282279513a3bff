package evidence

import (
	"encoding/json"
	"html"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/export/handover"
	"parley/internal/export/verdict"
	"parley/internal/testutil/suite"
)

var verdictColumns = []verdict.ProofKind{
	verdict.Archive, verdict.Bucket, verdict.Export, verdict.SelectedExport, verdict.Barrier, verdict.Supervision,
}

// gapRow says what each kind of proof makes of a kind of gap.
type gapRow struct {
	// cells has a word for each of verdictColumns: "part" if the gap gives "proven in part", "list" if it is only
	// listed, and "-" if it does not concern that proof.
	cells string
	cause func(*proofSender)
}

var verdictTable = map[verdict.GapKind]gapRow{
	verdict.Restore:        {"part part part part part part", (*proofSender).restoreBackup},
	verdict.Rollback:       {"part part part part part part", (*proofSender).rollBackDisk},
	verdict.Recovery:       {"part part part part part part", (*proofSender).loseOtherDisks},
	verdict.TrialCopy:      {"list -    list list list list", (*proofSender).becomeTrialCopy},
	verdict.DoubtedClock:   {"list list list list list list", (*proofSender).stopForLong},
	verdict.Erased:         {"part -    list list -    list", (*proofSender).eraseFlaggedMessage},
	verdict.Retired:        {"part part -    -    -    -   ", (*proofSender).retireDeliveries},
	verdict.Withheld:       {"-    -    list list -    -   ", (*proofSender).withholdRoom},
	verdict.Listed:         {"-    -    list list -    -   ", (*proofSender).exportByTerms},
	verdict.MissingFiles:   {"list list list list -    -   ", (*proofSender).omitSharedFile},
	verdict.RefusedMail:    {"part -    -    -    -    -   ", (*proofSender).refuseMail},
	verdict.NotCompared:    {"part part -    -    -    -   ", (*proofSender).useTemplates},
	verdict.LeftOut:        {"-    -    list list -    -   ", (*proofSender).correctAfterPeriod},
	verdict.TimeNotCovered: {"-    -    -    -    part part", (*proofSender).askForEarlierTime},
	verdict.Sampling:       {"-    -    -    -    -    part", (*proofSender).postInOpenPeriod},
	// Only exports of earlier releases have these gaps. So the rows show that a sound pool's proofs have none.
	verdict.LossUnknown: {"- - - - - -", func(*proofSender) {}},
	verdict.MaybeNotAll: {"- - - - - -", func(*proofSender) {}},
}

func TestVerdictTableHasEveryKind(t *testing.T) {
	if kinds := verdict.ProofKinds(); !slices.Equal(verdictColumns, kinds) {
		t.Errorf("verdictColumns needs the kinds of proof %q", kinds)
	}
	for _, kind := range verdict.GapKinds() {
		if len(strings.Fields(verdictTable[kind].cells)) != len(verdictColumns) {
			t.Errorf("verdictTable needs a row for %s, with a cell for each kind of proof", kind)
		}
	}
}

// The recipient's verdict, the cover, the command's warning and the console agree about each gap in each proof.
func TestSenderSeesTheRecipientsVerdict(t *testing.T) {
	t.Parallel()
	for _, gap := range slices.Sorted(maps.Keys(verdictTable)) {
		t.Run(string(gap), func(t *testing.T) {
			if gap != verdict.Restore {
				suite.Long(t)
			}
			t.Parallel()
			nodes := 1
			if gap == verdict.Recovery {
				nodes = 3
			}
			s := newProofSender(t, nodes)
			verdictTable[gap].cause(s)
			s.deliver()
			for i, cell := range strings.Fields(verdictTable[gap].cells) {
				s.checkCell(verdictColumns[i], gap, cell)
			}
		})
	}
}

func (s *proofSender) checkCell(kind verdict.ProofKind, gap verdict.GapKind, cell string) {
	if kind == verdict.Bucket { // its recipient copies the folder, so it has no sender and no cover
		s.checkGap(verdictOn(s.copyOfBucket(), s.firstKey), kind, gap, cell)
		return
	}
	files, said := s.byCommand(kind)
	received := verdictOn(files, s.pool.ReadFile(publicKeyFile))
	s.checkGap(received, kind, gap, cell)
	s.checkCover(files, received)
	if want := received.Text(false); !strings.Contains(said, want) {
		s.t.Errorf("%s: the command says\n%s\nbut the recipient gets\n%s", kind, said, want)
	}
	if warns := strings.Contains(said, "warning: the recipient's"); warns != (len(received.Gaps) > 0) {
		s.t.Errorf("%s has %d gaps, and the command says:\n%s", kind, len(received.Gaps), said)
	}

	files, status := s.byConsole(kind)
	if status.State != handover.Done {
		s.t.Fatalf("%s: the console says %+v", kind, status)
	}
	received = verdictOn(files, s.pool.ReadFile(publicKeyFile))
	s.checkGap(received, kind, gap, cell)
	s.checkCover(files, received)
	shown, shownErr := json.Marshal(status.Verdict)
	want, wantErr := json.Marshal(received)
	must(s.t, shownErr, wantErr)
	if string(shown) != string(want) {
		s.t.Errorf("%s: the console shows\n%s\nbut the recipient gets\n%s", kind, shown, want)
	}
}

func (s *proofSender) checkGap(v verdict.Verdict, kind verdict.ProofKind, gap verdict.GapKind, cell string) {
	got, result := "-", verdict.Proven
	for _, found := range v.Gaps {
		if found.Partial {
			result = verdict.ProvenInPart
		}
		switch {
		case slices.Contains(s.sideEffects, found.Kind):
		case found.Kind != gap:
			s.t.Errorf("%s has another gap: %+v", kind, found)
		case found.Partial:
			got = "part"
		case got == "-":
			got = "list"
		}
	}
	if got != cell || v.Result != result || v.Proof != kind {
		s.t.Errorf("%s: got %q, want %q:\n%s", kind, got, cell, v.Text(false))
	}
}

var markup = regexp.MustCompile(`<[^>]*>`)

func (s *proofSender) checkCover(files fs.FS, v verdict.Verdict) {
	if v.Proof == verdict.Archive { // it has no cover
		return
	}
	page, err := fs.ReadFile(files, "index.html")
	must(s.t, err)
	cover := html.UnescapeString(markup.ReplaceAllString(string(page), ""))
	for _, text := range append(v.GapTexts(), v.Summary) {
		if !strings.Contains(cover, text) {
			s.t.Errorf("%s: the cover does not say %q", v.Proof, text)
		}
	}
	claimsAll := strings.Contains(cover, "Nothing is missing")
	if n := strings.Count(string(page), "<li data-gap="); n != len(v.Gaps) || n > 0 && claimsAll {
		s.t.Errorf("%s has %d gaps. Its cover has %d, and claims to be whole: %t", v.Proof, len(v.Gaps), n, claimsAll)
	}
}
