package doctor

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

var now = time.Date(2031, 5, 6, 12, 0, 0, 0, time.UTC)

// healthy returns the facts of a pool of three nodes in which all is well.
func healthy() Facts {
	f := Facts{Now: now, Within: 20 * time.Millisecond, Feeds: []adminapi.FeedStatus{{Feed: "archive", Owner: "n1", State: "waiting"}}, Backup: &Backup{Dir: "b", Last: now.Add(-time.Hour)}}
	for _, id := range []event.NodeID{"n1", "n2", "n3"} {
		m := adminapi.Machine{Node: id, AskedMS: now.UnixMilli(), ClockMS: now.UnixMilli() + 3, Certificate: now.AddDate(1, 0, 0).Unix(), DiskFree: 50e9, DiskSize: 100e9, GrowthPerDay: 1e8, SpareVoters: 1}
		m.GrowthDays = forecastAfter
		n := adminapi.NodeStatus{Node: id, State: adminapi.StateVoter, Version: "1.0", Ready: true}
		f.Nodes, f.Machines = append(f.Nodes, n), append(f.Machines, m)
	}
	f.Nodes[0].State = adminapi.StateLeader
	return f
}

func TestExamine(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Facts)
		want   string // check, nodes and a part of the text of what is not OK
	}{
		"all is well": {func(*Facts) {}, ""},
		"a node is too old": {func(f *Facts) { f.Nodes[1].Version, f.Machines[1].SpareVoters = "0.6.0", -1 },
			"versions/n2/runs 0.6.0, which is too old for a rolling upgrade"},
		"a pool that is not formed yet": {func(f *Facts) { f.Pool.Format = "0.2" }, ""},
		"the data is too old": {func(f *Facts) {
			f.Pool, f.Machines = adminapi.PoolInfo{Formed: true, Format: "0.6"}, nil
			f.Nodes[0].Problems = []string{"disk: full"}
		}, "upgrade//format 0.6, which is too old\nhealth/n1/disk: full"},
		"one node has the new version too early": {func(f *Facts) {
			f.Pool, f.Machines = adminapi.PoolInfo{Formed: true, Format: "0.6"}, nil
			f.Nodes[0].Failing, f.Nodes[0].Problems = []string{"format"}, []string{"format: it waits"}
			f.Nodes[1].Version, f.Nodes[2].Version = "0.7.0", "0.7.0"
		}, "upgrade//Run `parley pool upgrade finish --server NODE` with a node of release 0.7\nhealth/n1/it waits"},
		"four voters": {func(f *Facts) {
			f.Nodes = append(f.Nodes, adminapi.NodeStatus{Node: "n4", State: adminapi.StateVoter, Version: "1.0", Ready: true})
		}, "quorum//choose an odd number"},
		"the node with the data is outside": {func(f *Facts) {
			f.Written, f.Nodes[0].Problems = []event.NodeID{"n4"}, []string{"one-pool: n4 has the data"}
		}, "health/n1/n4 has the data"},
		"a node is down": {func(f *Facts) {
			f.Nodes[2] = adminapi.NodeStatus{Node: "n3", State: adminapi.StateDown, Problems: []string{"does not answer n1"}}
			f.Machines[2] = adminapi.Machine{Node: "n3", Error: "refused"}
			f.Machines[0].SpareVoters, f.Machines[1].SpareVoters = 0, 0
		}, "health/n3/does not answer n1\nquorum//if one more voter fails"},
		"a voter was killed, and the others have not missed it yet": {func(f *Facts) {
			f.Nodes[2] = adminapi.NodeStatus{Node: "n3", State: adminapi.StateDown, Vote: adminapi.VoteYes}
			f.Machines[2] = adminapi.Machine{Node: "n3", Error: "refused"}
		}, "health/n3/no answer\nquorum//if one more voter fails"},
		"a node whose address is unknown": {func(f *Facts) {
			f.Machines[2] = adminapi.Machine{Node: "n3", Error: "no address"}
			f.Machines[0].SpareVoters, f.Machines[1].SpareVoters = 0, 0
		}, "quorum//start the nodes that are down\nsettings/n3/no address"},
		"a feed has vanished from the files": {func(f *Facts) {
			f.Feeds[0].State, f.Feeds[0].LastError = "failing", "missing from this node's configuration file"
			f.Nodes[0].Problems = []string{"feeds: feed archive is missing"}
		}, "health/n1/feed archive is missing\nfeeds/n1/archive: it archives nothing"},
		"a feed has vanished, and health has not noticed yet": {func(f *Facts) {
			f.Feeds[0].State, f.Feeds[0].LastError = "failing", "missing from this node's configuration file"
		}, "feeds/n1/missing from this node's configuration file"},
		"the same on two nodes": {func(f *Facts) {
			f.Nodes[0].Problems, f.Nodes[1].Problems = []string{"disk: full"}, []string{"disk: full"}
		}, "health/n1, n2/disk: full"},
		"one node lacks the public certificate": {func(f *Facts) {
			f.Machines[0].PublicCertificate, f.Machines[1].PublicCertificate = now.Unix()+1e6, now.Unix()+1e6
		}, "certificates/n3/no certificate for browsers"},
		"the leader makes no backups": {func(f *Facts) {
			f.Machines[1].Settings = map[string]string{"backup.dir": "chat"}
		}, "settings//backup.dir is not set on n1, n3 but chat on n2"},
		"two versions": {func(f *Facts) { f.Nodes[1].Version = "1.1" }, "versions/n1, n3/runs 1.0\nversions/n2/runs 1.1"},
		"a voter does not take part": {func(f *Facts) {
			for i := range f.Machines {
				f.Machines[i].SpareVoters = 0
			}
		}, "quorum//does not take part"},
		"two histories": {func(f *Facts) { f.Nodes[0].Problems = []string{"one-history: no commands"} }, "health/n1/one-history: no commands"},
		"few voters": {func(f *Facts) {
			f.Nodes[2].State = adminapi.StateStandby
			for i := range f.Machines {
				f.Machines[i].SpareVoters = 0
			}
		}, "quorum//have at least three voters"},
		"one node": {func(f *Facts) {
			f.Nodes, f.Machines = f.Nodes[:1], f.Machines[:1]
			f.Machines[0].SpareVoters = 0
		}, ""},
		"the pool was recovered without a node": {func(f *Facts) { f.Written = []event.NodeID{"n1", "n4"} }, "members/n4/parley pool remove n4"},
		"a clock":                               {func(f *Facts) { f.Machines[1].ClockMS -= 5000 }, "clocks/n2/5s behind most others"},
		"this clock":                            {func(f *Facts) { f.Now = now.Add(time.Minute) }, "clocks//1m0s ahead of the pool"},
		"a slow answer tells less": {func(f *Facts) {
			f.Now, f.Within = now.Add(2*time.Second), 3*time.Second
		}, ""},
		"a disk fills":            {func(f *Facts) { f.Machines[2].GrowthPerDay = 10e9 }, "disks/n3/within 5 days"},
		"a feed fails":            {func(f *Facts) { f.Feeds[0].LastError = "disk is read-only" }, "feeds/n1/archive: the last attempt failed: disk is read-only"},
		"a hold is not in place":  {func(f *Facts) { f.Feeds[0].HoldsError = "denied" }, "feeds/n1/archive: denied"},
		"a lock is too short":     {func(f *Facts) { f.Feeds[0].ShortLock = "short" }, "feeds/n1/archive: short"},
		"a feed is paused":        {func(f *Facts) { f.Feeds[0].State, f.Feeds[0].Reason = "paused", "moving" }, "feeds/n1/parley feed resume archive"},
		"a feed is late":          {func(f *Facts) { f.Feeds[0].OldestAgeSeconds = 2 * 86400 }, "feeds/n1/events have waited for 48h"},
		"no backup":               {func(f *Facts) { f.Backup.Last = time.Time{} }, "backup//parley backup create"},
		"an old backup":           {func(f *Facts) { f.Backup.Last = now.AddDate(0, 0, -3) }, "backup//2031-05-03"},
		"another backup":          {func(f *Facts) { f.Backup.Foreign = true }, "backup//is not of this pool"},
		"a setting":               {func(f *Facts) { f.Machines[0].Unusual = []string{"demo: on"} }, "settings/n1/demo: on"},
		"a node that is behind":   {func(f *Facts) { f.Machines, f.Feeds = nil, nil }, "machines//were not checked\nfeeds//were not checked"},
		"a feed without an owner": {func(f *Facts) { f.Feeds[0].State = "standby" }, "feeds/n1/no node says that it delivers"},
	} {
		f := healthy()
		c.change(&f)
		var bad []Finding
		for _, x := range Examine(f) {
			if !x.OK {
				bad = append(bad, x)
			}
		}
		var want [][]string
		for line := range strings.Lines(c.want) {
			want = append(want, strings.SplitN(strings.TrimSpace(line), "/", 3))
		}
		if len(bad) != len(want) {
			t.Errorf("%s: %+v", name, bad)
			continue
		}
		for i, w := range want {
			if bad[i].Check != w[0] || bad[i].Nodes != w[1] || !strings.Contains(bad[i].Text, w[2]) {
				t.Errorf("%s: %+v, want %q", name, bad[i], w)
			}
		}
	}
}

func TestReturnedNodeGetsOneAdvice(t *testing.T) {
	f := healthy()
	back := []adminapi.ReturnedNode{{Node: "n4", History: adminapi.HistoryDiffers}}
	f.Written, f.Nodes[0].Network = []event.NodeID{"n4", "n5"}, &adminapi.NetworkView{Leader: "n1", Returned: back}
	advice := map[string]string{}
	for _, finding := range Examine(f) {
		advice[finding.Nodes] += finding.Text
	}
	if !strings.Contains(advice["n4"], "pool rejoin") || strings.Contains(advice["n4"], "pool add") ||
		!strings.Contains(advice["n5"], "pool add") {
		t.Errorf("n4 is back: %s\nn5 is off: %s", advice["n4"], advice["n5"])
	}
}

// No line says ok for what was not looked at.
func TestOKMeansChecked(t *testing.T) {
	n3Down := func(f *Facts) {
		f.Nodes[2], f.Machines[2] = adminapi.NodeStatus{Node: "n3", State: adminapi.StateDown}, adminapi.Machine{Node: "n3", Error: "refused"}
	}
	for _, c := range []struct {
		change      func(*Facts)
		check, want string // a pattern for all lines of the check
	}{
		{func(*Facts) {}, "clocks", `^ok .* 1s\n$`},
		{n3Down, "clocks", `^ok .*; not checked: n3\n$`},
		{n3Down, "certificates", `^ok .*; not checked: n3\n$`},
		{n3Down, "disks", `^ok .*; not checked: n3\n$`},
		{n3Down, "settings", `^ok .*; not checked: n3\n$`},
		{func(f *Facts) { f.Machines[0].DiskSize = 0 }, "disks", `^ok .*; not checked: n1\n$`},
		{func(f *Facts) { f.Machines = []adminapi.Machine{{Node: "n1"}} }, "disks", `^[?] .*not checked`},
		{func(f *Facts) { f.Nodes[0].Problems = []string{"disk: nearly full"} }, "disks", `^$`},
		{func(f *Facts) { f.Nodes[0].Problems = []string{"certificate: new files cannot be used"} }, "certificates", `^$`},
		{func(f *Facts) { f.Nodes[1].Unchecked = []string{"nodes-agree: not yet"} }, "health", `^ok .*; not checked everywhere: nodes-agree `},
		{func(f *Facts) { f.Feeds[0].Untried = true }, "feeds", `^[?] .*n1: not checked: archive has delivered nothing.*\n$`},
		{func(f *Facts) {
			f.Backup, f.Machines[0].Backup = nil, &adminapi.ScheduledBackup{Last: now.Unix(), Checked: now.Unix()}
		}, "backup", `^ok .* n1 found its files there `},
		{func(f *Facts) { f.Backup.Unmatched = errors.New("forbidden") }, "backup", `\n[?] .*whether it is of this pool: forbidden\n$`},
	} {
		f, got := healthy(), ""
		c.change(&f)
		for _, x := range Examine(f) {
			if x.Check == c.check {
				got += x.String() + "\n"
			}
		}
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: %q, want %s", c.check, got, c.want)
		}
	}
}
