package verdict

import (
	"crypto/rand"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"parley/log/event"
)

func TestWhereALossBegins(t *testing.T) {
	events := map[rune]event.Event{
		'p': &event.Posted{}, 'n': &event.TimeSkipped{}, 's': &event.NodeStarted{}, '?': &event.NodeStarted{IDFloor: 1},
		'2': &event.NodeStarted{}, '3': &event.NodeStarted{},
		'R': &event.PoolRecovered{After: 1},
		'A': &event.PoolRecovered{After: 99},
		'L': &event.PoolRecovered{After: 1, Lost: []event.NodeID{"n2"}},
		'O': &event.PoolRecovered{After: 2, RolledBack: true, Kept: []event.NodeID{"n1"}},
		'N': &event.PoolRecovered{After: 3, RolledBack: true},
	}
	for _, c := range []struct {
		name, log string
		cause     GapKind
		since     event.Time
	}{
		{"a restore", "pR", Restore, 1},
		{"a clock that was ahead", "pA", Restore, 0},
		{"lost disks", "pnL", Recovery, 1},
		{"a rollback that the operator declared", "spnO", Rollback, 2},
		{"noticed at the start", "spspnssN", Rollback, 4},
		{"noticed later", "spsppN", Rollback, 2},
		{"noticed after starts that could not tell", "sps?ps?psN", Rollback, 2},
		{"later starts clear no doubt", "sps?pspsN", Rollback, 2},
		{"noticed after a rolling restart", "s23ps23psp2p33N", Rollback, 4},
		{"a doubt of one node", "s23ps?p23N", Rollback, 4},
		{"the start is not shown", "ppN", Rollback, 0},
	} {
		var finder LossFinder
		for i, letter := range c.log {
			e := event.Envelope{Event: events[letter]}
			e.At, e.By = event.Time(i+1), event.NodePrincipal("n1")
			switch letter {
			case '2', '3':
				e.By = event.NodePrincipal(event.NodeID(letter))
			case 'p':
				e.By = "sip:ann@example.com"
			}
			finder.Follow(&e)
		}
		if got := finder.Losses; len(got) != 1 || got[0].Cause != c.cause || got[0].Since != c.since {
			t.Fatalf("%s: %+v", c.name, got)
		}
		if text := finder.Losses[0].Gap().Text; strings.Contains(text, "or a copy") != strings.HasSuffix(c.log, "N") {
			t.Errorf("%s: %s", c.name, text)
		}
	}
}

func TestFingerprintBeginsWithTheKeysID(t *testing.T) {
	private, public, err := note.GenerateKey(rand.Reader, "example.com/parley")
	if err != nil {
		t.Fatal(err)
	}
	groups := strings.Fields(Fingerprint(public + "\r\n"))
	if len(groups) != 4 || groups[0] != strings.Split(public, "+")[1] || Fingerprint(private) != "" {
		t.Errorf("%s has the fingerprint %v", public, groups)
	}
}

func TestSummaryNamesAnUnlistedKindOfGap(t *testing.T) {
	v := Verdict{Gaps: []Gap{{Kind: "flood"}}}
	v.Conclude("", "")
	if !strings.HasSuffix(v.Summary, ": flood.") {
		t.Error(v.Summary)
	}
}
