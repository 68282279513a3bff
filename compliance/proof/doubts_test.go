package proof

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/export/verdict"
	"parley/log/event"
)

func TestCheckpointStatesLosses(t *testing.T) {
	c := Checkpoint{Origin: "contoso.test", Size: 9, Losses: []verdict.Loss{
		{Event: 7, Cause: verdict.Rollback, Since: 100, Until: 200, Noticed: true},
		{Cause: verdict.Recovery, Since: 300},
	}}
	if read, err := ParseCheckpoint(c.text()); err != nil || !slices.Equal(read.Losses, c.Losses) {
		t.Errorf("%q is read as %+v, %v", c.text(), read, err)
	}
	for _, text := range []string{c.text() + "other\n", c.text() + "\n", strings.Replace(c.text(), "true", "t", 1)} {
		if _, err := ParseCheckpoint(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestLossesOfTheCheckpointReachTheVerdict(t *testing.T) {
	noticed := verdict.Loss{Event: 7, Cause: verdict.Rollback, Since: 100, Until: 200, Noticed: true}
	leftOut := verdict.Loss{Cause: verdict.Recovery, Since: 100}
	for name, c := range map[string]struct {
		loss  verdict.Loss
		first event.Offset
		end   event.Time
		want  []bool // for each gap of the loss, whether it is partial
	}{
		"an uncompared destination":   {verdict.Loss{Cause: verdict.Rollback}, 1, 50, []bool{true}},
		"before a node was left out":  {leftOut, 1, 50, nil},
		"after a node was left out":   {leftOut, 1, 150, []bool{true}},
		"before an estimate":          {noticed, 1, 50, []bool{false}},
		"recorded after the delivery": {noticed, 1, 150, []bool{true}},
		"after the record":            {noticed, 8, 250, nil},
	} {
		r := &Report{First: c.first, Last: c.first, To: c.end, Checkpoint: Checkpoint{Losses: []verdict.Loss{c.loss}}}
		(&verifier{report: r, proof: new(Proof)}).findLosses()
		var got []bool
		for _, gap := range r.gaps() {
			if gap.Kind == c.loss.Cause {
				got = append(got, gap.Partial)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
