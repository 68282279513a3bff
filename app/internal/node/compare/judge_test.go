package compare

import (
	"errors"
	"fmt"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/state"
)

// Each letter is the digest of a node; the first one is that of this node.
func TestJudge(t *testing.T) {
	for nodes, want := range map[string]string{
		"a": "", "aa": "", "aaaa": "",
		"ab": "differs", "aab": "differs", "aabb": "differs", "abc": "differs", // there is no majority
		"abb": "outvoted", "abbb": "outvoted", "abcc": "outvoted", "aaab": "differs",
	} {
		digest := func(i int) adminapi.Digest {
			return adminapi.Digest{Node: event.NodeID(fmt.Sprint("n", i)), Offset: 7, Chain: "same", State: nodes[i : i+1]}
		}
		var others []adminapi.Digest
		for i := 1; i < len(nodes); i++ {
			others = append(others, digest(i))
		}
		v := judge(digest(0), others)
		got := ""
		switch {
		case v.outvoted:
			got = "outvoted"
		case v.Err != nil:
			got = "differs"
		}
		if got != want || want != "" && !errors.Is(v.Err, event.ErrCorrupt) || len(v.differ) == 0 != (want == "") {
			t.Errorf("%s: %q, want %q: %+v", nodes, got, want, v)
		}
	}
}

// During an upgrade another state hash does not lead to quarantine, but another log does in every version.
func TestJudgeVersions(t *testing.T) {
	digest := func(version, chain, state string) adminapi.Digest {
		return adminapi.Digest{Node: "n", Offset: 7, Version: version, Chain: chain, State: state}
	}
	mine := digest("2", "c", "new")
	if v := judge(mine, []adminapi.Digest{digest("1", "c", "old"), digest("1", "c", "old")}); v.Err != nil {
		t.Error(v.Err)
	}
	if v := judge(mine, []adminapi.Digest{digest("1", "c", "old"), digest("2", "c", "other"), digest("2", "c", "other")}); !v.outvoted {
		t.Errorf("%+v", v)
	}
	if v := judge(mine, []adminapi.Digest{digest("1", "x", "old"), digest("1", "x", "old")}); !v.outvoted {
		t.Errorf("%+v", v)
	}
}

// A node that differed is reported until it agrees again.
func TestRemember(t *testing.T) {
	agrees := func(id event.NodeID, state string) adminapi.Digest { return adminapi.Digest{Node: id, State: state} }
	for _, c := range []struct {
		before, now []event.NodeID
		answers     []adminapi.Digest
		want        string
	}{
		{nil, nil, nil, "[]"},
		{nil, []event.NodeID{"n2"}, []adminapi.Digest{agrees("n2", "x")}, "[n2]"},
		{[]event.NodeID{"n2"}, nil, nil, "[n2]"},                                 // the node has ended
		{[]event.NodeID{"n2"}, nil, []adminapi.Digest{agrees("n2", "")}, "[n2]"}, // its log is equal, but its state is not known
		{[]event.NodeID{"n2"}, nil, []adminapi.Digest{agrees("n2", "x")}, "[]"},  // its state is equal again
		{[]event.NodeID{"n2"}, []event.NodeID{"n2", "n1"}, []adminapi.Digest{agrees("n2", "x"), agrees("n1", "y")}, "[n1 n2]"},
	} {
		if got := fmt.Sprint(remember(c.before, c.now, c.answers)); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// A node that is slow does not reach the agreed offset, while the others do. It must not take that for a difference.
func TestANodeThatIsBehindDoesNotDiffer(t *testing.T) {
	const head = 8 // of this node's log; its state is at 7
	chainAt := func(o event.Offset) (event.Chain, error) {
		if o > head {
			return event.Chain{}, errors.New("not here yet")
		}
		return event.Chain{byte(o)}, nil
	}
	digest := func(o event.Offset, chain byte) adminapi.Digest {
		return adminapi.Digest{Node: "n", Offset: o, Chain: event.Chain{chain}.String()}
	}
	mine := digest(7, 7)
	for _, c := range []struct {
		other             adminapi.Digest
		compared, differs bool
	}{
		{digest(9, 9), false, false},
		{digest(8, 8), true, false},
		{digest(7, 7), true, false},
		{digest(5, 5), true, false},
		{digest(8, 99), true, true},
		{digest(7, 99), true, true},
		{digest(5, 99), true, true},
	} {
		d, ok := align(mine, c.other, chainAt)
		if differs := ok && judge(mine, []adminapi.Digest{d, d}).outvoted; ok != c.compared || differs != c.differs {
			t.Errorf("%+v: compared %v, differs %v", c.other, ok, differs)
		}
	}
}

// A node whose state had passed the offset has no hash of it, and so does not differ.
func TestJudgeWithoutOwnState(t *testing.T) {
	other := adminapi.Digest{Offset: 7, Chain: "c", State: "s"}
	if v := judge(adminapi.Digest{Offset: 7, Chain: "c"}, []adminapi.Digest{other, other}); v.Err != nil {
		t.Error(v.Err)
	}
}

func TestJudgeIndex(t *testing.T) {
	at := func(marker event.Offset, root string) adminapi.Digest {
		return adminapi.Digest{Offset: 9, Chain: "c", State: "s", IndexMarker: marker, IndexRoot: root}
	}
	for name, c := range map[string]struct {
		others            []adminapi.Digest
		differs, outvoted bool
		confirmed         event.Offset
	}{
		"equal":           {others: []adminapi.Digest{at(7, "a"), at(7, "a")}, confirmed: 7},
		"other markers":   {others: []adminapi.Digest{at(5, "b"), at(0, "")}},
		"one differs":     {others: []adminapi.Digest{at(7, "a"), at(7, "b")}, differs: true},
		"no majority":     {others: []adminapi.Digest{at(7, "b"), at(5, "b")}, differs: true},
		"the others, too": {others: []adminapi.Digest{at(7, "b"), at(7, "b")}, differs: true, outvoted: true},
	} {
		v := judge(at(7, "a"), c.others)
		if (v.Err != nil) != c.differs || v.outvoted != c.outvoted || v.confirmedMarker != c.confirmed {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestStatesAreComparedWithThePreviousRelease(t *testing.T) {
	if version := state.New().Version(); version != 12 {
		t.Fatalf("the rows have version %d, and those of 0.7 have 12: judge cannot compare them", version)
	}
	mine := adminapi.Digest{Node: "n1", Version: "0.8.0", State: "a"}
	for theirs, differing := range map[string]int{"a": 0, "": 0, "b": 2} {
		old := adminapi.Digest{Node: "n2", Version: "0.7.0", State: theirs}
		v := judge(mine, []adminapi.Digest{old, old})
		if len(v.differ) != differing || (v.Err != nil) != (differing > 0) || v.outvoted {
			t.Errorf("their state is %q: %+v", theirs, v)
		}
	}
}
