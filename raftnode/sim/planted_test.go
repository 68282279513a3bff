package sim

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/planted"
)

// bug is a possible fault: a piece of the source, and the text that replaces it while the bug is switched on. BUG
// stands for the switch.
type bug struct {
	name, file  string
	is, planted string
	caught      string // the test that must fail, as PACKAGE:NAME
}

const (
	inPool      = "sim:TestSeeds"
	inOutages   = "sim:TestPowerCuts"
	inHandOvers = "sim:TestHandOvers"

	preVote = "	return t.NetworkTransport.RequestPreVote(id, target, args, resp)\n"
	between = "}\n\n// RequestVote implements raft.Transport.\nfunc (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {\n	if !t.mayStand() {\n		return errNoVote\n	}\n"
	vote    = "	return t.NetworkTransport.RequestVote(id, target, args, resp)\n"
)

var bugs = []bug{
	{"acknowledge before the sync", "log/append.go",
		"	if err := submitBatch(l, b, nil, true); err != nil {\n		return fmt.Errorf(\"cannot append",
		"	if err := submitBatch(l, b, nil, !BUG); err != nil {\n		return fmt.Errorf(\"cannot append",
		inOutages},
	{"skip the check of the chain", "log/commit.go",
		"case !e.continues(m.Head):",
		"case !e.continues(m.Head) && !BUG:", "raftnode:TestOneOfTwoIsVoid"},
	{"vote for a short log", "raftnode/vote.go",
		preVote + between + vote,
		"	if a := *args; BUG {\n		a.LastLogTerm = a.Term\n		args = &a\n	}\n" + preVote + between +
			"	if a := *args; BUG {\n		a.LastLogTerm = a.Term\n		args = &a\n	}\n" + vote,
		"raftnode:TestShortLogDoesNotLead"},
	{"forget a vote", "raftnode/internal/store/vote.go",
		"	if err := s.WriteDirectly([]byte(VoteKey), candidate); err != nil {",
		"	if BUG {\n		return nil\n	}\n" +
			"	if err := s.WriteDirectly([]byte(VoteKey), candidate); err != nil {",
		"raftnode:TestOneVoteATerm"},
	{"reuse an epoch", "projections/chat/internal/rules/pool/nodes.go",
		"inc = n.Incarnation + 1",
		"inc = n.Incarnation + 1\n		if BUG {\n			inc--\n		}", inPool},
	{"count a node with an empty disk", "raftnode/suffrage/view.go",
		"return v.Self.Earned && fine",
		"return (v.Self.Earned || BUG) && fine", "raftnode:TestNewDiskHasNoVote"},
	{"vote without having earned it", "raftnode/eligibility.go",
		"	return errNoVote\n",
		"	if BUG {\n		return nil\n	}\n	return errNoVote\n", "raftnode:TestNewDiskHasNoVote"},
	{"drop the key that tells a command sent twice", "projections/chat/dedup.go",
		"if r.ID.IsZero() {",
		"if r.ID.IsZero() || BUG {", inPool},
	{"apply twice after a restart", "projections/runner.go",
		"		r.verified = true\n	}\n	read := ",
		"		r.verified = true\n		if BUG && cp.Offset > 0 {\n" +
			"			cp.Offset--\n		}\n	}\n	read := ", inPool},
	{"read past the mark", "raftnode/internal/store/log.go",
		"		return s.Stable.Reach.Appended(newest.Index, newest.Term)\n",
		"		if BUG {\n			if _, err := s.Log.Commit(newest.Index); err != nil {\n				return err\n			}\n		}\n		return s.Stable.Reach.Appended(newest.Index, newest.Term)\n", "raftnode:TestCommitNeedsAMajority"},
	{"heartbeats beside the main loop", "raftnode/transport.go",
		"SetHeartbeatHandler(func(raft.RPC)) {}",
		"SetHeartbeatHandler(f func(raft.RPC)) {\n	if BUG {\n		t.NetworkTransport.SetHeartbeatHandler(f)\n	}\n}", "raftnode:TestHeartbeatsDoNotBypassTheMainLoop"},
	{"commit what the call did not compare", "raftnode/inbox.go",
		"	a.LeaderCommitIndex = min(",
		"	if BUG {\n		return\n	}\n	a.LeaderCommitIndex = min(", "raftnode:TestCommitEndsWhereTheComparisonEnds"},
	{"tell of a commit before a majority has it", "raftnode/tell.go",
		"	commit := event.Index(n.raft.CommitIndex())\n",
		"	commit := event.Index(n.raft.CommitIndex())\n	if BUG {\n		commit = n.cfg.Log.LastIndex()\n	}\n", "raftnode:TestCommitNeedsAMajority"},
	{"hand over to a voter that is gone", "raftnode/transfer.go",
		"if answers && n.vouch.mayLead",
		"if (BUG || answers) && n.vouch.mayLead", "raftnode:TestTransferGoesToAVoterThatAnswers"},
	{"stay shut after a hand-over that failed", "raftnode/transfer.go",
		"	defer n.door.open()\n",
		"	if !BUG {\n		defer n.door.open()\n	}\n", "raftnode:TestFailedTransferLeavesNothingBehind"},
	{"recover with the shorter log", "raftnode/evidence/evidence.go",
		"if !older(n, all[e.Best]) {",
		"if older(n, all[e.Best]) == BUG {", "sim:TestRecovered"},
	{"go on in spite of a dispute", "raftnode/dispute.go",
		"d != nil && v.counts(d) {",
		"d != nil && v.counts(d) && !BUG {", "raftnode:TestLeaderHearsOfADispute"},
	{"continue the pool alone although it is alive", "raftnode/recover.go",
		"		case why != \"\":\n",
		"		case why != \"\" && !BUG:\n", "raftnode:TestRecoveredAlthoughThePoolIsAlive"},
	{"listen to a node that a recovery left out", "raftnode/internal/lineage/leftout.go",
		"	if !lacks {\n		return nil\n	}\n	state := ",
		"	if !lacks || BUG {\n		return nil\n	}\n	state := ", "sim:TestLostSiteReturns"},
	{"go on as the old pool after a recovery", "raftnode/leftout.go",
		"	if next == before {",
		"	if next == before || BUG {", "sim:TestLostSiteReturns"},
	{"forget an uncommitted message of the old pool", "raftnode/internal/lineage/compare.go",
		"	case !isLonger:",
		"	case !isLonger || BUG:", "raftnode:TestUncommittedEntriesOfALeftOutNode"},
	{"remove a node that is needed", "raftnode/members.go",
		"	if spared {",
		"	if BUG || spared {", "raftnode:TestNeededNodeStays"},
	{"start without the end of the log that may not be committed", "raftnode/node.go",
		"	meta, ok, err := snapshots.Pointer()\n",
		"	if BUG {\n		if err := n.cfg.Log.TruncateSuffix(n.cfg.Log.Head().Index + 1); err != nil {\n			return err\n		}\n	}\n	meta, ok, err := snapshots.Pointer()\n", inOutages},
	{"lead without waiting for what earlier leaders left", "raftnode/sequencer/sequencer.go",
		"if err := s.cfg.Proposer.Barrier(ctx); err != nil {",
		"if BUG {\n	} else if err := s.cfg.Proposer.Barrier(ctx); err != nil {", inHandOvers},
	{"answer without asking whether one still leads", "raftnode/propose.go",
		"	return yes > voters/2\n",
		"	return yes > voters/2 || BUG\n", "raftnode:TestVerify"},
	{"tell a voter too early that it is none", "raftnode/outvoted.go",
		"e.Type != raft.LogConfiguration || ",
		"e.Type != raft.LogConfiguration || BUG || ", "raftnode:TestVoterIsNeededUntilItsDemotionIsCommitted"},
	{"take one's own vote away", "raftnode/outvoted.go",
		"	if id != n.cfg.ID ||",
		"	if BUG || id != n.cfg.ID ||", "raftnode:TestLeaderDoesNotTakeItsOwnVote"},
	{"pass no reports on", "raftnode/callers.go",
		"if id != to && r.counts() {",
		"if id != to && r.counts() && !BUG {", "sim:TestOneBrokenLink"},
	{"trust a link that has just been broken", "raftnode/damping.go",
		"return d.failures > 0 &&",
		"return !BUG && d.failures > 0 &&", "sim:TestLinksThatFailInTurn"},
	{"give the leadership back to a node with a broken link", "raftnode/brokenlinks.go",
		"	return len(n.links.stable(",
		"	return !BUG && len(n.links.stable(", "sim:TestDrainedNodeLeadsUntilTheRepair"},
	{"take what was sent before a refusal was known", "raftnode/inbound.go",
		"full = full && f.status == statusFollows; full",
		"full = full && f.status == statusFollows; full && !BUG", "raftnode:TestNothingOvertakesARefusal"},
}

// schedules is the most runs that a test gets to show a bug. A seed does not fix the order of the goroutines, and some
// bugs do no harm in some orders.
const schedules = 12

var withPlantedBugs = flag.Bool("sim.planted", false, "run TestPlantedBugs, which builds the tests again")

// plantBugs returns the files that the bugs change, by their paths in the module.
func plantBugs(t *testing.T) map[string]string {
	t.Helper()
	var changes []planted.Bug
	for _, b := range bugs {
		changes = append(changes, planted.Bug{Name: b.name, File: b.file, Is: b.is, Becomes: b.planted})
	}
	return planted.Sources(t, changes)
}

// TestPlantedBugs is run rarely. This test fails as soon as the source has lost the place of a bug.
func TestBugsMatchTheSource(t *testing.T) {
	plantBugs(t)
}

// Each bug is planted into the source from which these tests are built, and its test must notice it. The product
// itself has no switch for the bugs.
func TestPlantedBugs(t *testing.T) {
	if !*withPlantedBugs {
		t.Skip("only with -sim.planted: make test-long STEP=simulation")
	}
	dir, overlay := t.TempDir(), planted.Overlay(t, plantBugs(t))
	for pkg, path := range map[string]string{"sim": ".", "raftnode": ".."} {
		run(t, "go", "test", "-c", "-vet=off", overlay, "-o", filepath.Join(dir, pkg), path)
	}

	// runOnce runs a test with a bug, or with none.
	runOnce := func(test, bug string) (output string, err error) {
		pkg, name, _ := strings.Cut(test, ":")
		cmd := exec.Command(filepath.Join(dir, pkg), "-test.run", "^"+name+"$", "-test.failfast", "-test.timeout=5m")
		cmd.Env = append(os.Environ(), planted.Variable+"="+bug)
		if pkg == "sim" {
			cmd.Args = append(cmd.Args, "-sim.dir", dir, "-sim.seeds=5")
		} else {
			cmd.Dir = ".."
		}
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	needed := map[string]int{} // by test: the most runs that it took to show a bug
	for _, b := range bugs {
		t.Run(b.name, func(t *testing.T) {
			var output string
			for runs := 1; runs <= schedules; runs++ {
				var err error
				output, err = runOnce(b.caught, b.name)
				if said := complaint(output); err != nil && said != "" {
					needed[b.caught] = max(needed[b.caught], runs)
					t.Logf("run %d: %s", runs, said)
					return
				}
			}
			t.Fatalf("%s does not notice:\n%s", b.caught, output[max(0, len(output)-2000):])
		})
	}

	// A failure shows a bug only if the same program passes as many runs without it.
	for _, test := range slices.Sorted(maps.Keys(needed)) {
		t.Run("control of "+test, func(t *testing.T) {
			for range needed[test] {
				if output, err := runOnce(test, ""); err != nil {
					t.Fatalf("it fails without a bug: %v\n%s", err, output)
				}
			}
		})
	}
}

// complaint returns the message of the test that failed, or nothing if the run failed for another reason.
func complaint(out string) string {
	lines := strings.Split(out, "\n")
	i := slices.IndexFunc(lines, func(l string) bool {
		return strings.Contains(l, "_test.go:") && !strings.Contains(l, "commands acknowledged")
	})
	if !strings.Contains(out, "--- FAIL") || i < 0 {
		return ""
	}
	_, said, _ := strings.Cut(strings.TrimSpace(lines[i]), ": ")
	return said[:min(len(said), 160)]
}

func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.Command(name, args...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}
