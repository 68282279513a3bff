package compare

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/log/event"
)

// Verdict is the result of a comparison.
type Verdict struct {
	Answers  []adminapi.Digest // of the other nodes
	Err      error             // nil: all agree
	differ   []event.NodeID    // nodes with another digest than this one
	outvoted bool              // more nodes agree on another digest than on this node's

	confirmedMarker event.Offset // at which other nodes have this node's root of the verifiable index, and none another
}

// align makes the digest of another node comparable with mine if they are of different offsets, because one of the two has not
// reached the agreed one. Then only the logs are compared, at the offset of the other node. It reports false if this node does not
// have that event: a node that is behind does not differ.
func align(mine, other adminapi.Digest, chainAt func(event.Offset) (event.Chain, error)) (adminapi.Digest, bool) {
	if other.Offset == mine.Offset {
		return other, true
	}
	chain, err := chainAt(other.Offset)
	if other.State = ""; chain.String() == other.Chain {
		other.Chain = mine.Chain
	} else {
		other.Chain = fmt.Sprintf("%d:%s", other.Offset, other.Chain)
	}
	return other, err == nil
}

// ofPreviousRelease reports whether a node has the previous release. Until the upgrade is finished, its room state has
// the same rows and hash as ours.
func ofPreviousRelease(version string) bool {
	return strings.HasPrefix("v"+version, event.PreviousFormat+".")
}

// judge compares digests at one offset. It compares the logs of all nodes, but the states only of nodes with the same
// rows: another version may have more in its state, and so another hash. If the two sides are equally large, it
// does not decide, and the operators must.
func judge(mine adminapi.Digest, others []adminapi.Digest) Verdict {
	v := count("log", mine, others, func(d adminapi.Digest) string { return d.Chain })
	if v.Err != nil {
		return v
	}
	v = judgeState(mine, others, func(version string) bool { return version == mine.Version })
	if v.Err != nil {
		return v
	}
	v = judgeIndex(mine, others)
	earlier := judgeState(mine, others, ofPreviousRelease)
	if v.Err == nil { // only a warning: a fault of one version must not end each node that is upgraded
		v.Err, v.differ = earlier.Err, earlier.differ
	}
	return v
}

// judgeState compares the room state with that of the nodes of some versions.
func judgeState(mine adminapi.Digest, others []adminapi.Digest, counts func(version string) bool) Verdict {
	others = slices.DeleteFunc(slices.Clone(others), func(d adminapi.Digest) bool {
		return !counts(d.Version) || d.State == "" || mine.State == ""
	})
	return count("room state", mine, others, func(d adminapi.Digest) string { return d.State })
}

// judgeIndex compares the roots of the verifiable index with those of the nodes that are at the same marker. The root
// is the same in every version.
func judgeIndex(mine adminapi.Digest, others []adminapi.Digest) Verdict {
	others = slices.DeleteFunc(slices.Clone(others), func(d adminapi.Digest) bool {
		return d.IndexMarker != mine.IndexMarker
	})
	mine.Offset = mine.IndexMarker
	v := count("verifiable index", mine, others, func(d adminapi.Digest) string { return d.IndexRoot })
	if v.Err == nil && len(others) > 0 {
		v.confirmedMarker = mine.IndexMarker
	}
	return v
}

// count compares one value of the digests.
func count(what string, mine adminapi.Digest, others []adminapi.Digest, of func(adminapi.Digest) string) (v Verdict) {
	votes := map[string]int{of(mine): 1}
	for _, d := range others {
		if votes[of(d)]++; of(d) != of(mine) {
			v.differ = append(v.differ, d.Node)
		}
	}
	if len(v.differ) == 0 {
		return v
	}
	for _, n := range votes {
		v.outvoted = v.outvoted || n > votes[of(mine)]
	}
	v.Err = class.Errorf(event.ErrCorrupt, "the %s of %s at event %d differs from that of %s", what, mine.Node, mine.Offset, event.And(v.differ))
	return v
}

// remember returns the nodes that differ now, and those that differed before and have not agreed since. A node that
// differed ends, and must not be forgotten because it does not answer any more.
func remember(before, now []event.NodeID, answers []adminapi.Digest) []event.NodeID {
	out := slices.Clone(now)
	for _, id := range before {
		agrees := slices.ContainsFunc(answers, func(d adminapi.Digest) bool { return d.Node == id && d.State != "" })
		if !agrees && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return out
}
