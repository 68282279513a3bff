package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/log/event"
)

// report lets the nodes with the given indexes report a problem in one part.
func report(f *Facts, s adminapi.Symptom, nodes ...int) {
	for _, i := range nodes {
		n := &f.Nodes[i]
		if !n.Reports(s.Check) {
			n.Problems = append(n.Problems, s.Check+": "+s.Text)
		}
		n.Symptoms = append(n.Symptoms, s)
	}
}

// say lets the nodes with the given indexes report a problem without saying what it is about.
func say(f *Facts, problem string, nodes ...int) {
	for _, i := range nodes {
		f.Nodes[i].Problems = append(f.Nodes[i].Problems, problem)
	}
}

func stop(f *Facts, i int) {
	id := f.Nodes[i].Node
	f.Nodes[i] = adminapi.NodeStatus{Node: id, State: adminapi.StateDown, Vote: adminapi.VoteYes,
		Problems: []string{"does not answer (refused): start it"}}
	f.Machines[i] = adminapi.Machine{Node: id, Error: "refused"}
}

func oneNodeStops(f *Facts) {
	stop(f, 2)
	say(f, "nodes: n3 is away", 0, 1)
}

func majorityIsLost(f *Facts) {
	stop(f, 0)
	stop(f, 2)
	f.Machines, f.Feeds = nil, nil
	say(f, "leader: no leader: start n1 and n3", 1)
	say(f, "nodes: n1 and n3 are away", 1)
	report(f, adminapi.Symptom{Check: "files", Text: "lacking", Follows: "nodes"}, 1)
	report(f, adminapi.Symptom{Check: "jobs", Text: "unavailable", Follows: "leader"}, 1)
}

// shareHangs stops two feeds and the backup.
func shareHangs(f *Facts) {
	f.Feeds = nil
	for _, feed := range []string{"a", "b"} {
		report(f, adminapi.Symptom{Check: "feeds", Text: feed + " fails", Kind: symptom.Delivery, Feed: feed}, 0)
		report(f, adminapi.Symptom{Check: "archive-files", Text: feed + " hangs", Kind: symptom.Destination, Feed: feed,
			Destination: "/mnt/" + feed, Storage: "/mnt"}, 0, 1, 2)
		f.Feeds = append(f.Feeds, adminapi.FeedStatus{Feed: feed, Owner: "n1", LastError: "fails", FilesError: "hangs"})
	}
	report(f, adminapi.Symptom{Check: "backup", Text: "hangs", Kind: symptom.Destination, Storage: "/mnt"}, 0, 1, 2)
	report(f, adminapi.Symptom{Check: "archive", Text: "blocked", Kind: symptom.Waiting, Feed: "b"}, 0, 1, 2)
	report(f, adminapi.Symptom{Check: "deletion", Text: "paused", Kind: symptom.Waiting, Destination: "/mnt/a"}, 1)
}

func diskIsFull(f *Facts) {
	say(f, "disk: full", 1)
	f.Machines[1].DiskFree = 0
	report(f, adminapi.Symptom{Check: "jobs", Text: "no space", Follows: "disk"}, 1)
}

func clockIsAhead(f *Facts) {
	f.Machines[1].ClockMS += 600_000
	say(f, "clock: n2 is ahead", 0, 2)
	say(f, "clock: this node is ahead", 1)
	report(f, adminapi.Symptom{Check: "deletion", Text: "paused", Kind: symptom.Waiting, Follows: "clock"}, 1)
}

// oneFault has faults with several symptoms each, and the start of the text that names the cause.
var oneFault = map[string]struct {
	set   func(*Facts)
	cause string
}{
	"a node stops":       {oneNodeStops, "nodes: n3 is away"},
	"it is not missed":   {func(f *Facts) { stop(f, 2) }, "does not answer"},
	"a majority is lost": {majorityIsLost, "nodes: n1 and n3 are away"},
	"a share hangs":      {shareHangs, "archive-files: a hangs"},
	"a disk is full":     {diskIsFull, "disk: full"},
	"a clock is ahead":   {clockIsAhead, "its clock is 10m0s ahead"},
	"a feed's owner dies": {func(f *Facts) {
		oneNodeStops(f)
		f.Feeds[0].Owner, f.Feeds[0].State = "n3", "standby"
	}, "nodes: "},
	"only the dead owner reaches an archive": {func(f *Facts) {
		oneNodeStops(f)
		f.Feeds[0].Owner, f.Feeds[0].State, f.Feeds[0].LastError = "n3", "failing", "stranded"
		report(f, adminapi.Symptom{Check: "feeds", Text: "not on n1", Kind: symptom.Delivery, Feed: "archive"}, 0)
		report(f, adminapi.Symptom{Check: "feeds", Text: "not on n2", Kind: symptom.Delivery, Feed: "archive"}, 1)
	}, "nodes: "},
	"a problem of the feeds names no feed": {func(f *Facts) {
		say(f, "feeds: feed archive: denied", 0)
		f.Feeds[0].LastError = "denied"
	}, "feeds: feed archive: denied"},
	"a paused feed blocks posts": {func(f *Facts) {
		report(f, adminapi.Symptom{Check: "feeds", Text: "paused", Kind: symptom.Paused, Feed: "archive"}, 0, 1, 2)
		report(f, adminapi.Symptom{Check: "archive", Text: "blocked", Kind: symptom.Waiting, Feed: "archive"}, 0, 1)
		f.Feeds[0].State = "paused"
	}, "feeds: paused"},
	"a new pool waits for a node": {func(f *Facts) {
		stop(f, 2)
		f.Machines, f.Feeds = nil, nil
		say(f, "started: not ready", 0, 1)
		say(f, "vote: not yet", 0, 1)
		report(f, adminapi.Symptom{Check: "leader", Text: "no pool yet: start n3", Kind: symptom.NoPool}, 0, 1)
	}, "leader: no pool yet: start n3"},
	"a removed node is asked": {func(f *Facts) {
		stop(f, 0)
		stop(f, 1)
		f.Nodes[2].State = adminapi.StateOutside
		say(f, "leader: none", 2)
		say(f, "member: removed", 2)
	}, "member: removed"},
	"the active server is drained": {func(f *Facts) {
		say(f, "active-servers: none", 0, 1)
		say(f, "drained: it is", 2)
	}, "drained: "},
	"all certificates have expired": {func(f *Facts) {
		stop(f, 1)
		stop(f, 2)
		say(f, "leader: none", 0)
		say(f, "certificate: expired", 0)
		say(f, "nodes: n2 and n3 are away", 0)
		f.Nodes[0].State, f.Nodes[0].Failing = adminapi.StateVoter, []string{"leader", "certificate"}
	}, "certificate: expired"},
}

func causesOf(found []Finding) (texts []string) {
	for _, x := range found {
		if x.ToDo() {
			texts = append(texts, x.Text)
		}
	}
	return texts
}

func TestOneFaultGivesOneThingToDo(t *testing.T) {
	for name, c := range oneFault {
		f := healthy()
		c.set(&f)
		found := Examine(f)
		if len(causesOf(found)) != 1 || !found[0].ToDo() || !strings.HasPrefix(found[0].Text, c.cause) {
			t.Errorf("%s: want the cause %q first and alone:\n%v", name, c.cause, found)
		}
		if next := found[1]; next.OK || next.CausedBy == 0 || next.CausedBy != found[0].ID ||
			strings.Contains(next.String(), "TO DO") || !strings.HasPrefix(next.String(), " ") {
			t.Errorf("%s: the second line is no consequence of the first: %#v", name, next)
		}
	}
}

func TestASecondFaultIsNotHidden(t *testing.T) {
	for _, second := range []adminapi.Symptom{
		{Check: "nodes-agree"},
		{Check: "passwords"},
		{Check: "deletion"},
		{Check: "jobs"},
		{Check: "files", Storage: "s3.example.com"},
		{Check: "backup", Kind: symptom.Destination, Destination: "/srv/backup", Storage: "/srv"},
		{Check: "feeds", Kind: symptom.Refused, Feed: "a"},
		{Check: "feeds", Kind: symptom.Delivery, Feed: "c"},
		{Check: "archive-files", Kind: symptom.Files, Feed: "a"},
		{Check: "archive-files", Kind: symptom.Destination, Feed: "c", Destination: "/mnt/c"}, // such as a wrong owner
		{Check: "archive", Kind: symptom.Waiting, Feed: "c"},
	} {
		for name, c := range oneFault {
			f := healthy()
			c.set(&f)
			second.Text = "the second fault"
			running := slices.IndexFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Version != "" })
			report(&f, second, running)
			if got := causesOf(Examine(f)); !slices.Contains(got, second.Check+": "+second.Text) {
				t.Errorf("%s hides %+v: %q", name, second, got)
			}
		}
	}
}

func TestEachNodeSaysOnceWhyItCannotTakeAFeedOver(t *testing.T) {
	f := healthy()
	oneNodeStops(&f)
	feed := &f.Feeds[0]
	feed.Owner, feed.State, feed.LastError, feed.FilesError = "n3", "failing", "stranded", "no mark"
	report(&f, adminapi.Symptom{Check: "feeds", Text: "no mark", Kind: symptom.Delivery, Feed: "archive"}, 0)
	report(&f, adminapi.Symptom{Check: "archive-files", Text: "no mark", Kind: symptom.Destination, Feed: "archive"}, 0)
	report(&f, adminapi.Symptom{Check: "feeds", Text: "a copy", Kind: symptom.Delivery, Feed: "archive"}, 1)
	found := fmt.Sprint(Examine(f))
	for _, text := range []string{"no mark", "a copy", "it archives nothing"} {
		if n := strings.Count(found, text); n != 1 {
			t.Errorf("%q comes %d times in %s", text, n, found)
		}
	}
}

func TestSeveralFaultsComeInOrder(t *testing.T) {
	f := healthy()
	shareHangs(&f)
	diskIsFull(&f)
	oneNodeStops(&f)
	want := []string{"nodes: n3 is away", "disk: full", "archive-files: a hangs"}
	if got := causesOf(Examine(f)); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestWhatFollowsALeaderNeedsItsLoss(t *testing.T) {
	f := healthy()
	oneNodeStops(&f)
	report(&f, adminapi.Symptom{Check: "archive", Text: "blocked", Feed: "archive", Follows: "leader"}, 0, 1)
	if got := causesOf(Examine(f)); len(got) != 2 {
		t.Errorf("%q", got)
	}
}

// Scripts look for these rows.
func TestConsequencesKeepTheirRows(t *testing.T) {
	f := healthy()
	shareHangs(&f)
	oneNodeStops(&f)
	found := Examine(f)
	for _, check := range []string{"feeds", "health", "quorum"} {
		if !slices.ContainsFunc(found, func(x Finding) bool { return x.Check == check && !x.OK && !x.Skipped }) {
			t.Errorf("no row of %s is left: %v", check, found)
		}
	}
}

func TestStoppedNodesAreOneCauseBeforeAllAreMissed(t *testing.T) {
	f := healthy()
	stop(&f, 0)
	stop(&f, 2)
	var all findings
	health(f, &all)
	all.badAbout(subject{topic: topicNetwork, involved: []event.NodeID{"n3"}}, "health", "n3", "nodes: n3 is away")
	if found := byCause(f, all); len(causesOf(found)) != 1 || found[0].Nodes != "n1, n3" {
		t.Errorf("%v", found)
	}
}

func TestANetworkFaultExplainsOnlyItsNodes(t *testing.T) {
	f := healthy()
	stop(&f, 2)
	say(&f, "leader: no leader: start n1", 1)
	var all findings
	health(f, &all)
	link := subject{topic: topicNetwork, involved: []event.NodeID{"n1", "n2"}}
	all.badAbout(link, "health", "", "nodes: they cannot reach each other")
	found := byCause(f, all)
	want := []string{"nodes: they cannot reach each other", "does not answer (refused): start it"}
	if got := causesOf(found); !slices.Equal(got, want) || found[1].Text != "leader: no leader" {
		t.Errorf("%v", found)
	}
}
