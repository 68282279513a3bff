package whole

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/planted"
	"parley/internal/testutil/suite"
	"parley/log/wire"
	"parley/projections/chat"
)

// byTheClock are commands that jobs give at their own time, so a run may or may not reach them.
const byTheClock = "MarkIndex CommitIndex EndCrossings"

// unreached lists the commands that no operation gives. Each reason ends with the package that tests them.
var unreached = []struct{ commands, reason string }{
	{"RaiseFormat", "only in a pool of an earlier format: app/e2e/processes"},
	{"FinishUpgrade", "only in TestRollingUpgradeAndWayBack: app/e2e/whole"},
	{"AcceptGroups FollowGroupsClaim", "only with groups from the single sign-on provider: webfront/browser"},
	{"RecordForwards", "only after an upgrade, or an import with links between messages: app/e2e/whole"},
	{"ReleaseFeed", "only for an archive feed by mail: app/internal/node"},
	{"IssueInvitationLink", "only for a mailed invitation without single sign-on: app/e2e/whole/mail"},
	{"SubscribePush", "only with a push service: webfront/browser"},
	{"ChangeFeedHold", "only with WORM storage: webfront/realbrowser"},
	{"RecordFeedCheck", "only for a damaged archive: app/e2e/whole/evidence"},
	{"RecordRollback", "only after a loss of events, which changes answers: app/e2e/whole/evidence"},
	{"PauseDeletion", "only from a node of the previous release: projections/chat"},
	{"ShrinkCut", "only for a target that refuses a batch: compliance"},
	{"ChooseVoters", "only while a standby has taken over a vote: app/e2e/processes"},
	{byTheClock, "only if a job happens to run: app/internal/node"},
	{"TryRoom", "the operation crossing gives it, but the leader always refuses it: projections/chat"},
}

// commandProbe makes the leader write each command that it accepts into its server log.
var commandProbe = planted.Bug{
	Name: "commands", File: "raftnode/submit/submit.go",
	Is: "at := o.Last\n", Becomes: `if err == nil {
		println(fmt.Sprintf("accepted %T", q.Command))
	}
	at := o.Last
`}

var acceptedCommand = regexp.MustCompile(`(?m)^accepted \*\w+\.(\w+)$`)

// buildWith returns the path of a program with planted bugs.
func buildWith(t *testing.T, bugs ...planted.Bug) string {
	dir := t.TempDir()
	if err := binaries.Build(dir, planted.Overlay(t, planted.Sources(t, bugs))); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "parley")
}

// The operations run round after round, until the leader has accepted each command that is not listed as unreached.
func TestEveryCommandIsReached(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const mostRounds = 15
	all := allCommands()
	var listed []string
	for _, row := range unreached {
		listed = append(listed, strings.Fields(row.commands)...)
	}
	for _, command := range listed {
		if !slices.Contains(all, command) {
			t.Errorf("there is no command %s: delete it from unreached", command)
		}
	}

	probed, accepted := buildWith(t, commandProbe), map[string]bool{}
	isListed := func(command string) bool { return slices.Contains(listed, command) }
	missing := slices.DeleteFunc(slices.Clone(all), isListed)
	for round := 1; round <= mostRounds && len(missing) > 0 && !t.Failed(); round++ {
		tour := tourOfOperations(round)
		tour.program = probed
		result := run(t, tour)
		for _, found := range result.findings {
			t.Errorf("%s: %s\n%s\nmake whole REPLAY=%q", found.oracle, found.kind, found.detail, tour)
		}
		for _, match := range acceptedCommand.FindAllStringSubmatch(result.serverLogs, -1) {
			accepted[match[1]] = true
		}
		missing = slices.DeleteFunc(missing, func(command string) bool { return accepted[command] })
		t.Logf("after round %d, no operation has given %v", round, missing)
	}
	if len(missing) > 0 {
		t.Errorf("no operation gives %v: add a row to operations, or a reason to unreached", missing)
	}
	for _, command := range listed {
		if accepted[command] && !slices.Contains(strings.Fields(byTheClock), command) {
			t.Errorf("an operation gives %s: delete it from unreached", command)
		}
	}
	t.Logf("the operations give %d of %d commands", len(accepted), len(all))
}

// beforeSafeguards are the operations that begin a tour, because a legal hold or a minimum retention would stop their
// commands. The second change of a feed retires the deliveries of the feed that the first one has added.
const beforeSafeguards = "feed four-eyes erase-user feed"

// tourOfOperations returns a plan with each quick operation several times. The first round also has the slow ones.
func tourOfOperations(round int) plan {
	p := plan{nodes: 1, oracle: "health"}
	if round == 1 {
		p.nodes = 3
	}
	add := func(o *operation) { p.steps = append(p.steps, step{o, uint64(round*stepsPerSeed + len(p.steps))}) }
	for name := range strings.FieldsSeq(beforeSafeguards) {
		add(operationNamed(name))
	}
	for pass := range 3 {
		for _, o := range operations {
			if !o.slow || round == 1 && pass == 1 {
				add(o)
			}
		}
	}
	return p
}

// allCommands returns the name of each command that a node can decode.
func allCommands() (names []string) {
	const numberField = 2
	for number := range uint64(math.MaxUint16) {
		var request chat.Request
		encoded := protowire.AppendVarint(protowire.AppendTag(nil, numberField, protowire.VarintType), number)
		if wire.Unmarshal(encoded, &request) == nil {
			_, name, _ := strings.Cut(fmt.Sprintf("%T", request.Command), ".")
			names = append(names, name)
		}
	}
	return names
}
