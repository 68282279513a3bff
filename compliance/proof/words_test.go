package proof

import (
	"os"
	"slices"
	"strings"
	"testing"

	"parley/compliance/proof/contents"
	"parley/internal/export/verdict"
	"parley/log/event"
)

const exampleDay = event.Time(24 * 60 * 60 * 1e9)

// exportWithEveryCount has all sentences of an export that do not exclude each other.
func exportWithEveryCount() *Report {
	c := &Case{Page: PageFormat4, Since: exampleDay, People: []event.Principal{"ann"}, Later: &CaseLater{Messages: 2},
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

// Verifiers draw a cover again, so other words would make stored proofs fail. They need a new format of the page.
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
		v := r.coverVerdict()
		lines = slices.Concat(lines, []string{v.Summary}, v.GapTexts(), v.Selection, v.Vouched, v.Details, []string{""})
	}
	for _, kind := range verdict.GapKinds() {
		v := verdict.Verdict{Gaps: []verdict.Gap{{Kind: kind}}}
		v.Conclude(string(kind)+".", "")
		lines = append(lines, v.Summary)
	}
	want, err := os.ReadFile("testdata/page4/words.txt")
	if got := strings.Join(lines, "\n") + "\n"; err != nil || got != string(want) {
		t.Errorf("the words differ from testdata/page4/words.txt (%v):\n%s", err, got)
	}
}
