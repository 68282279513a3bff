package proof

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/log/event"
)

const exampleDay = event.Time(24 * 60 * 60 * 1e9)

// exportWithEveryCount has all sentences of an export that do not exclude each other.
func exportWithEveryCount() *Report {
	c := &Case{Page: page.Format4, Since: exampleDay, People: []event.Principal{"ann"}, Later: &CaseLater{Messages: 2},
		Newer: &CaseLater{Messages: 3}, Withheld: []WithheldRoom{{Room: "desk", Messages: 4}},
		Restored: map[event.RoomID][]event.Offset{"desk": nil}, Hidden: []event.Offset{1}}
	c.Groups, c.EarlierOwners = withOneMore(c.Groups), withOneMore(c.EarlierOwners)
	r := &Report{Case: c, Selection: &Selection{Indexed: true, Vouched: 2}, To: 2 * exampleDay, SureUntil: exampleDay,
		trial: true, Rotations: []Rotated{{SigningKeyRotated: event.SigningKeyRotated{RevokedFrom: 1}}}}
	said := &r.Said
	*said = Said{Adapter: contents.RSMF, UnreadWhy: "a template", Imported: map[event.Principal]int{"ann": 2},
		Selected: []Selected{{}, {From: 2, Only: "by ann"}}, Lacks: contents.Kinds{"reactions": 2}}
	for _, count := range append(said.counts(), &said.Earlier, &said.Unheld, &said.Withheld, &said.WithheldOutside,
		&said.UnknownConversations, &said.UnlistedImports, &said.Shared.Unselected, &said.Addressed.Missing) {
		*count = 2
	}
	r.losses = []verdict.Loss{{Cause: verdict.Restore, Since: exampleDay}, {Cause: verdict.Recovery},
		{Cause: verdict.Rollback}, {Cause: verdict.Rollback, Since: exampleDay, Noticed: true}}
	return r
}

func withOneMore[T any](list []T) []T {
	var zero T
	return append(list, zero)
}

// Verifiers draw an old cover again, so other words would make stored proofs fail.
func TestCoversKeepTheirWords(t *testing.T) {
	people := []event.Principal{"ann"}
	var lines []string
	for _, r := range []*Report{
		exportWithEveryCount(),
		{Case: &Case{People: people, Custodians: Custodians{WithConversations: true}}, Unsalted: 1},
		{Case: &Case{Custodians: Custodians{WithRooms: true}}, Selection: &Selection{}},
		{Case: &Case{}, Said: Said{Unshown: contents.Kinds{"room_created": 2}}},
		{Wall: &Wall{}, WallOmitsIndirect: true},
		{Wall: &Wall{Held: true}, WallIndirect: 1, shortWall: true, losses: []verdict.Loss{{}}},
		{Wall: &Wall{Held: true}, WallNotInForce: []event.Period{{Until: exampleDay}}},
		{Supervision: &SupervisionResult{}},
		{Supervision: &SupervisionResult{Complete: true}},
	} {
		r.signer, r.subject, r.Said.Compared = "example.com+01234567", `"Deals"`, r.Case != nil
		v := oldCover{r}.verdict()
		lines = slices.Concat(lines, []string{v.Summary}, v.GapTexts(), v.Selection, v.Vouched, v.Details, []string{""})
	}
	for _, kind := range verdict.GapKinds() {
		if kind == verdict.Listed { // no such cover has it
			continue
		}
		v := verdict.Verdict{Gaps: []verdict.Gap{{Kind: kind}}}
		v.ConcludeInOldWords(string(kind)+".", "")
		lines = append(lines, v.Summary)
	}
	expectWords(t, "testdata/page4/words.txt", lines)
}

func expectWords(t *testing.T, file string, lines []string) {
	t.Helper()
	want, err := os.ReadFile(file)
	if got := strings.Join(lines, "\n") + "\n"; err != nil || got != string(want) {
		t.Errorf("the words differ from %s (%v):\n%s", file, err, got)
	}
}

// The same holds for what parley-page/5 adds.
func TestCoversOfVersion07KeepTheirWords(t *testing.T) {
	routine := verdict.Erasure{At: exampleDay, RetentionDays: 30}
	ordered := verdict.Erasure{At: 2 * exampleDay, By: "sip:eve@example.com"}
	unsure := verdict.Erasure{At: 3 * exampleDay, By: event.NodePrincipal("n1"), Unsure: true}
	carriedOut := verdict.Erasure{At: 2 * exampleDay, By: unsure.By}
	carriedOut.Order = verdict.Order{At: exampleDay, By: ordered.By}
	var lines []string
	for _, c := range []struct {
		plan     *culling.Plan
		said     Said
		erasures []verdict.Erasure
	}{
		{&culling.Plan{Terms: `falcon OR "project f"`, Around: 10}, Said{Messages: 40, Listed: 931, WithheldMessages: 2,
			Sealed: 5, Erased: 2, culledErased: 2, culledMaybeErased: 3, excludedFiles: 1},
			[]verdict.Erasure{routine, ordered, unsure, {}}},
		{&culling.Plan{}, Said{Messages: 1, WithheldMessages: 1, Sealed: 1, Erased: 1}, []verdict.Erasure{routine}},
		{&culling.Plan{Terms: "falcon"}, Said{Messages: 2}, nil},
		{nil, Said{Erased: 1, Unshown: contents.Kinds{"room_created": 2}}, []verdict.Erasure{unsure}},
		{nil, Said{Erased: 1, Withheld: 1, Unshown: contents.Kinds{"joined": 2, "marked": 1}},
			[]verdict.Erasure{carriedOut}},
	} {
		r := &Report{Case: &Case{Page: page.Format5, Culling: c.plan}, Said: c.said, vouchesForErasures: true}
		r.signer, r.Said.Adapter, r.Said.Compared = "example.com+01234567", "csv", true
		for _, erasure := range c.erasures {
			r.Said.erasures.Add(erasure, "desk", "Desk", 0)
		}
		v := oldCover{r}.verdict()
		if len(strings.Fields(v.Summary))+fingerprintWords > 60 {
			t.Errorf("too long: %s", v.Summary)
		}
		lines = slices.Concat(lines, []string{v.Summary}, v.GapTexts(), v.Selection, v.Vouched, []string{""})
	}
	expectWords(t, "testdata/page5/words.txt", lines)
}

func TestVerdictCountsADirectConversationOnce(t *testing.T) {
	for want, received := range map[string][]ReceivedRoom{
		"direct conversations (1), or received or read by them in rooms (1).": {{Room: "desk"}, {Room: "direct"}},
		"direct conversations (1).": {{Room: "direct"}},
	} {
		c := &Case{}
		c.Conversations, c.Received = []event.RoomID{"direct"}, received
		selection := contents.Selection{People: []event.Principal{"ann"}, Conversations: c.Conversations,
			Received: c.receivedRanges()}
		r := &Report{Case: c, Said: Said{Selected: []Selected{{Only: selection.Describe(contents.NewScene())}}}}
		if got := strings.Join(r.genuineVerdict().Selection, " "); !strings.Contains(got, want) {
			t.Error(got)
		}
	}
}

// Today's words are free to change only if no old cover prints them.
func TestOldCoversUseNoneOfTodaysWords(t *testing.T) {
	todays := regexp.MustCompile(`verdict\.(\w+Title|TrialGap|ClockGap)|\.(Conclude|Gap|Gaps|Summary|AboutFiles|` +
		`genuineVerdict|exportVerdict|verdictWith|document|writeText|Cover)\(|\b(gapNames|draw[A-Z]\w*\(s)\b`)
	own, ownErr := filepath.Glob("old*.go")
	below, belowErr := filepath.Glob("internal/*/old*.go")
	if ownErr != nil || belowErr != nil || len(own) == 0 || len(below) == 0 {
		t.Fatal(own, below, ownErr, belowErr)
	}
	for _, name := range slices.Concat(own, below, []string{"../../internal/export/verdict/oldwords.go"}) {
		source, err := os.ReadFile(name)
		if used := todays.Find(source); err != nil || used != nil {
			t.Errorf("%s uses %s (%v)", name, used, err)
		}
	}
}
