package age

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/app/internal/datadir"
	"parley/internal/past/logreplay"
	"parley/internal/views/eventindex"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// monday is a time at which the last working day lies before a weekend.
var monday = time.Date(2026, 3, 16, 11, 30, 0, 0, time.UTC)

func TestGeneratedLog(t *testing.T) {
	for _, format := range []string{event.PreviousFormat, event.NewestFormat} {
		dir, size := filepath.Join(t.TempDir(), "pool"), Size{People: LeastPeople, Days: 9}
		wanted := recipe{Size: size, Format: format, Made: monday}
		if _, err := generate(t.Context(), dir, wanted, 15000, observer{}); err != nil {
			t.Fatal(err)
		}
		l, err := log.Open(filepath.Join(dir, firstNode, "data", datadir.Log), log.Options{ReadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		counts, state := map[event.Kind]int{}, chat.NewState()
		for e, err := range logreplay.Events(t.Context(), l, 1, l.Head().Offset) {
			if gap := time.Duration(e.At - state.At()); e.Offset > 1 && gap > chat.LeapAhead {
				t.Errorf("%s: a node would take the %v before event %d for a leap of its clock", format, gap, e.Offset)
			}
			if err == nil {
				err = state.Fold(e, nil)
			}
			if err != nil {
				t.Fatal(err)
			}
			counts[e.Event.Kind()]++
		}
		visits := size.People * size.Days * visitsPerDay
		for kind, want := range map[event.Kind]int{
			event.KindJoined: visits * roomsPerPerson, event.KindParted: visits * roomsPerPerson,
			event.KindPosted: visits * postsPerVisit, event.KindSignedOut: visits,
		} {
			if counts[kind] < want || counts[kind] > want+size.People*size.Days {
				t.Errorf("%s: %d events %s, want %d", format, counts[kind], kind, want)
			}
		}
		for _, kind := range []event.Kind{event.KindMarked, event.KindMessagesPurged, event.KindFeedReceipt} {
			if counts[kind] == 0 {
				t.Errorf("%s: no event %s", format, kind)
			}
		}
		if state.Format() != format[1:] || monday.Sub(state.At().UTC()) > chat.LeapAhead {
			t.Errorf("%s: the log has format %s, and ends at %v", format, state.Format(), state.At())
		}
		roots, err := eventindex.Verify(t.Context(), l, l.Head().Offset, func(event.Offset) {})
		if err != nil || roots < uint64(size.Days) {
			t.Errorf("%s: %d roots of the index, %v", format, roots, err)
		}
	}
}

func TestExportedRoomIsTheSameInALargerFirm(t *testing.T) {
	inRoom := func(people int) []act {
		return slices.DeleteFunc(newFirm(people).workingDay(3), func(a act) bool {
			return a.room != exportedRoom || a.kind != post && a.kind != readHistory
		})
	}
	if small, large := inRoom(60), inRoom(600); len(small) == 0 || !slices.Equal(small, large) {
		t.Errorf("with 60 people %v\nwith 600 %v", small, large)
	}
}

func TestParseStat(t *testing.T) {
	const line = "7 (a b) c) S 1 7 7 0 -1 4194304 90 0 0 0 120 30 5 5 20 0 9 0 400 999999 3 1844 0"
	cpu, resident, err := parseStat(line)
	if err != nil || cpu != 1500*time.Millisecond || resident != 3*int64(os.Getpagesize()) {
		t.Errorf("got %v, %d bytes, %v", cpu, resident, err)
	}
	if _, _, err := parseStat("7 (a) S 1"); err == nil {
		t.Error("a short line was accepted")
	}
}

func TestBaselines(t *testing.T) {
	earlier := map[string]float64{"a": 10, "b": 20}
	for _, c := range []struct{ in, want Figure }{
		{Figure{Name: "a", Unit: "s", RatioAtMost: 2}, Figure{Baseline: 10, RatioAtMost: 2}},
		{Figure{Name: "a", Unit: "s", earlierName: "b"}, Figure{Baseline: 20}},
		{Figure{Name: "a", Against: "its own", Baseline: 1}, Figure{Baseline: 1}},
		{Figure{Name: "c", RatioAtMost: 2}, Figure{}},
	} {
		got := withBaseline(c.in, earlier)
		isNamed := (got.Against != "") == (got.Baseline > 0)
		if got.Baseline != c.want.Baseline || got.RatioAtMost != c.want.RatioAtMost || !isNamed {
			t.Errorf("%+v became %+v", c.in, got)
		}
	}
}

func TestPreparedRestoreMustEqualTheOrdinaryOne(t *testing.T) {
	ordinary := restoration{stateHash: "a", hits: []byte("1\n2\n")}
	if err := ordinary.checkSameAs(ordinary); err != nil {
		t.Error(err)
	}
	for name, pair := range map[string][2]restoration{
		"another state": {{stateHash: "b", hits: ordinary.hits}, ordinary},
		"a missing hit": {{stateHash: "a", hits: []byte("1\n")}, ordinary},
		"no hashes":     {{hits: ordinary.hits}, {hits: ordinary.hits}},
		"no hits":       {{stateHash: "a"}, {stateHash: "a"}},
	} {
		if pair[0].checkSameAs(pair[1]) == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func TestRenewalFigures(t *testing.T) {
	const signInDays = renewedSignIns * renewedDays
	const renewals = signInDays * 32
	for _, habit := range tokenHabits {
		most := renewals / 8
		if habit.spent {
			most = renewals
		}
		events, bytes, err := playRenewals(newLeader(nil, event.NewestFormat), habit)
		if err != nil || events == 0 || events > most {
			t.Errorf("%s: %d renewals write %d events (%v)", habit.name, renewals, events, err)
		}
		t.Logf("%s: %.1f events and %d bytes a day", habit.name, float64(events)/signInDays, bytes/signInDays)
	}
}
