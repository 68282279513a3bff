// Package doctor implements the checks of `parley doctor`. It takes the status reports of all nodes, and returns the
// problems that it finds, each with advice.
package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/past/walls"
	"parley/log/event"
)

const (
	// clockOff is how far a clock may be off. The pool's log has one order of time, so the fastest clock of a leader stays.
	clockOff = time.Second
	// late is how old a daily backup, or what a daily feed has to archive, may be.
	late = 26 * time.Hour
)

// Facts are what is known about a pool. What is nil is not known.
type Facts struct {
	Now      time.Time     // halfway between the question for Machines and the answer, by the clock of this machine
	Within   time.Duration // by how much Now may be wrong
	Nodes    []adminapi.NodeStatus
	Machines []adminapi.Machine
	Feeds    []adminapi.FeedStatus
	Backup   *Backup
	Walls    []walls.Wall
	Pool     adminapi.PoolInfo
	Upgrade  *adminapi.Upgrade
	Written  []event.NodeID // the nodes in the directory of the pool
	// Outsiders has the own status of those among them that run, but take no part in the pool.
	Outsiders []adminapi.NodeStatus

	FactorRule *adminapi.FactorRule
	SignIn     SignInFacts
	Compliance *adminapi.ComplianceOverview // nil: not asked for
	// MailFeeds are those of Feeds whose adapters can name recipients, with their settings.
	MailFeeds []adminapi.Feed
	// Resume is the preview of `parley pool resume`, if deletion is paused after a long stop.
	Resume *adminapi.PoolResumed
	// ByHandOnDataDisk is the directory of the last backup of a pool without a schedule, if it is on a data disk.
	ByHandOnDataDisk string
}

// Finding is one line of the answer.
type Finding struct {
	Check string `json:"check"`
	OK    bool   `json:"ok"`
	Nodes string `json:"nodes,omitempty"` // that it is about; empty: the pool
	// Skipped says that the check could not look, for a reason that needs no action. It is not OK then.
	Skipped bool   `json:"skipped,omitempty"`
	Text    string `json:"text"` // what was found, and what to do if it is not OK
	// Advice says that the text is a recommendation. The finding is OK, because the pool works without it.
	Advice bool `json:"advice,omitempty"`

	ID       int `json:"id,omitempty"`        // only of a cause that has consequences
	CausedBy int `json:"caused_by,omitempty"` // only of a consequence: the ID of its cause

	about *subject // only during Examine
}

// ToDo reports whether somebody has to act. A consequence ends with its cause.
func (x Finding) ToDo() bool { return x.isProblem() && x.CausedBy == 0 }

func (x Finding) isProblem() bool { return !x.OK && !x.Skipped }

// String returns the line for people.
func (x Finding) String() string {
	mark := "TO DO"
	switch {
	case x.Advice:
		mark = "hint"
	case x.OK:
		mark = "ok"
	case x.Skipped:
		mark = "?"
	}
	text := strings.Join(strings.Fields(x.Text), " ")
	if x.Nodes != "" {
		text = x.Nodes + ": " + text
	}
	if x.CausedBy != 0 {
		return fmt.Sprintf("%-5s    %-10s    - %s", "", x.Check, text)
	}
	return fmt.Sprintf("%-5s  %-12s  %s", mark, x.Check, text)
}

// Unreached is all that can be said of a pool that Ask could not ask.
func Unreached(err error) []Finding { return []Finding{{Check: "reach", Text: err.Error()}} }

type findings []Finding

func (f *findings) ok(check, format string, args ...any) {
	*f = append(*f, Finding{Check: check, OK: true, Text: fmt.Sprintf(format, args...)})
}

// unknown adds the line of a check that could not look.
func (f *findings) unknown(check string, node event.NodeID, format string, args ...any) {
	*f = append(*f, Finding{Check: check, Skipped: true, Nodes: string(node), Text: "not checked: " + fmt.Sprintf(format, args...)})
}

// bad adds a problem whose subject is just its check.
func (f *findings) bad(check string, node event.NodeID, format string, args ...any) {
	f.badAbout(subject{topic: ownTopic(check)}, check, node, format, args...)
}

// badAbout adds a problem. If another node has the same one, the node is added to that.
func (f *findings) badAbout(about subject, check string, node event.NodeID, format string, args ...any) {
	f.add(Finding{Check: check, Nodes: string(node), Text: fmt.Sprintf(format, args...), about: &about})
}

// add adds a problem, or its nodes to an equal problem.
func (f *findings) add(x Finding) {
	for i, old := range *f {
		if old.Check == x.Check && old.Text == x.Text && old.CausedBy == x.CausedBy && !old.OK {
			nodes := slices.Concat(old.nodes(), x.nodes())
			slices.Sort(nodes)
			(*f)[i].Nodes = joinNodes(slices.Compact(nodes))
			return
		}
	}
	*f = append(*f, x)
}

// bads returns how many findings are not OK.
func (f findings) bads() (n int) {
	for _, x := range f {
		if !x.OK {
			n++
		}
	}
	return n
}

// Examine returns what it finds, at least one line for each thing it looks at. The problems come first: the most
// fundamental cause, its consequences, then the next cause.
func Examine(f Facts) []Finding {
	if old := tooOld(f); len(old) > 0 {
		return append(old, Problems(f.Nodes, f.Outsiders...)...)
	}
	var out findings
	for _, look := range []func(Facts, *findings){health, versions, outsiders, members, machines, quorum, votes, sites,
		clocks, certificates, disks, feeds, backups, settings} {
		look(f, &out)
	}
	pastElections(f, &out)
	longStop(f, &out)
	otherTimelines(f, &out)
	setAsideData(f, &out)
	upgrade(f, &out)
	secondFactor(f, &out)
	singleSignOn(f, &out)
	duplicateAccounts(f, &out)
	guests(f, &out)
	unsafeSecrets(f, &out)
	regulated(f, &out)
	complianceControls(f, &out)
	participants(f, &out)
	for _, x := range walls.Findings(f.Walls) {
		out = append(out, Finding{Check: "walls", OK: x.OK, Text: x.Text})
	}
	return byCause(f, withTrial(f.Nodes, out))
}

// Problems returns what the health checks of the nodes report, each cause with its consequences after it.
// outside is as Facts.Outsiders.
func Problems(nodes []adminapi.NodeStatus, outside ...adminapi.NodeStatus) []Finding {
	f := Facts{Nodes: nodes, Outsiders: outside}
	var out findings
	outsiders(f, &out)
	reportedProblems(f, &out)
	remainingMajority(f, &out)
	return byCause(f, out)
}

func reportedProblems(f Facts, out *findings) {
	covered := networkFaults(f, out)
	for _, n := range f.Nodes {
		for _, p := range n.Problems {
			isCovered := strings.HasPrefix(p, "nodes: ") && slices.Contains(covered, n.Node)
			if !isCovered && (!isPauseAfterStop(p) || !f.pauseDelaysNothing()) {
				healthProblem(n, p, out)
			}
		}
	}
}

func health(f Facts, out *findings) {
	before := out.bads()
	reportedProblems(f, out)
	for _, n := range f.Nodes {
		switch {
		case len(n.Problems) > 0 || n.Ready:
		case n.State == adminapi.StateDown:
			healthProblem(n, "no answer: start the node, or look at its log messages", out)
		default:
			out.bad("health", n.Node, "no service for clients: look at the log messages of the node")
		}
	}
	if out.bads() == before {
		out.ok("health", "all %d nodes say that they are ready, and none of their checks fails%s", len(f.Nodes), skippedChecks(f))
	}
}

// skippedChecks returns the end of a line that names the health checks which could not look.
func skippedChecks(f Facts) string {
	var names []string
	for _, n := range f.Nodes {
		for _, text := range n.Unchecked {
			name, _, _ := strings.Cut(text, ": ")
			names = append(names, name)
		}
	}
	if slices.Sort(names); len(names) == 0 {
		return ""
	}
	return "; not checked everywhere: " + strings.Join(slices.Compact(names), ", ") + " (`parley pool status --json` says why)"
}

// but returns the end of a line that names the nodes whose machines a check has not seen. sees tells that of one that has answered.
func (f Facts) but(sees func(adminapi.Machine) bool) string {
	var left []event.NodeID
	for _, n := range f.Nodes {
		if !slices.ContainsFunc(f.known(), func(m adminapi.Machine) bool { return m.Node == n.Node && sees(m) }) {
			left = append(left, n.Node)
		}
	}
	if len(left) == 0 {
		return ""
	}
	return "; not checked: " + event.And(left)
}

func anyMachine(adminapi.Machine) bool { return true }

// reported reports whether a health check fails or warns on some node. The line of health has it, and no other line may call it ok.
func (f Facts) reported(check string) bool {
	return slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Reports(check) })
}

// machines says so if the checks that need the machines have nothing to look at.
func machines(f Facts, out *findings) {
	if len(f.known()) == 0 {
		out.unanswered("machines", "voters, clocks, certificates, disks and settings")
	}
}

// unanswered adds the problem that the node that was asked has not told what a check needs.
func (f *findings) unanswered(check, what string) {
	about := subject{topic: topicUnanswered, brief: what + " were not checked"}
	f.badAbout(about, check, "", "%s, because the node that was asked cannot tell them now: "+
		"try again when it is ready, or ask another one with --server if one runs", about.brief)
}

func versions(f Facts, out *findings) {
	var all []string
	for _, n := range f.Nodes {
		if n.Version != "" && !slices.Contains(all, n.Version) {
			all = append(all, n.Version)
		}
	}
	if len(all) == 1 {
		out.ok("versions", "all nodes that answer run %s", all[0])
		return
	}
	for _, n := range f.Nodes {
		if n.Version != "" {
			out.bad("versions", n.Node, "runs %s, and others another version: install the newest one everywhere, then `parley pool restart`", n.Version)
		}
	}
}

// known returns the machines that have answered.
func (f Facts) known() (out []adminapi.Machine) {
	for _, m := range f.Machines {
		if m.Error == "" {
			out = append(out, m)
		}
	}
	return out
}

// members finds nodes that the pool does not have, for example after a recovery without them. The DNS records still name them.
func members(f Facts, out *findings) {
	if mayLackData(f) {
		return
	}
	for _, id := range f.Written {
		if !hasRow(f.Nodes, id) && !hasRow(f.Outsiders, id) && !hasReturned(f, id) {
			out.bad("members", id, "the pool does not have it: start it (after a recovery, with `parley pool rejoin` "+
				"on its machine) and run `parley pool add %[1]s`, "+
				"or `parley pool remove %[1]s` if it is gone for good", id)
		}
	}
}

// hasReturned reports whether a node that a recovery left out runs again. The finding about the network names it.
func hasReturned(f Facts, id event.NodeID) bool {
	isNamed := func(r adminapi.ReturnedNode) bool { return r.Node == id }
	return slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool {
		return n.Network != nil && slices.ContainsFunc(n.Network.Returned, isNamed)
	})
}

func clocks(f Facts, out *findings) {
	known := f.known()
	if len(known) == 0 {
		return
	}
	off := func(m adminapi.Machine) time.Duration { return time.Duration(m.ClockMS-m.AskedMS) * time.Millisecond }
	sorted := slices.Clone(known)
	slices.SortFunc(sorted, func(a, b adminapi.Machine) int { return cmp.Compare(off(a), off(b)) })
	middle, before := off(sorted[len(sorted)/2]), out.bads()
	for _, m := range known {
		if d := off(m) - middle; d.Abs() > clockOff {
			out.badAbout(subject{topic: topicNodeClock, clockOff: d}, "clocks", m.Node, "its clock is %s most others: "+
				"check its time synchronisation, for example with `timedatectl`", apart(d))
		}
	}
	if d := f.Now.Sub(time.UnixMilli(known[0].AskedMS).Add(middle)); d.Abs() > clockOff+f.Within {
		out.badAbout(subject{topic: topicOwnClock, clockOff: d}, "clocks", "",
			"the clock of this machine is %s the pool: check the time synchronisation of both", apart(d))
	}
	switch {
	case out.bads() > before || f.reported("clock") || f.reported("log-time"):
	case len(known) == 1:
		out.ok("clocks", "the clock of %s is within %v of that of this machine%s", known[0].Node, (clockOff + f.Within).Round(100*time.Millisecond), f.but(anyMachine))
	default:
		out.ok("clocks", "no clock is off by more than %v%s", clockOff, f.but(anyMachine))
	}
}

func apart(d time.Duration) string {
	if d < 0 {
		return (-d).Round(100*time.Millisecond).String() + " behind"
	}
	return d.Round(100*time.Millisecond).String() + " ahead of"
}

func certificates(f Facts, out *findings) {
	known := f.known()
	if len(known) == 0 {
		return
	}
	first := slices.MinFunc(known, func(a, b adminapi.Machine) int { return cmp.Compare(a.Certificate, b.Certificate) })
	if end := time.Unix(first.Certificate, 0); end.Sub(f.Now) > 60*24*time.Hour && !f.reported("certificate") { // after that the checks of the node warn
		out.ok("certificates", "the first one expires on %s, that of %s%s", end.UTC().Format(time.DateOnly), first.Node, f.but(anyMachine))
	}
	public := slices.DeleteFunc(slices.Clone(known), func(m adminapi.Machine) bool { return m.PublicCertificate == 0 })
	warned := slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool {
		return n.Reports("public-certificate")
	})
	if len(public) == 0 || warned {
		return
	}
	for _, m := range known {
		if m.PublicCertificate == 0 {
			out.bad("certificates", m.Node, "it has no certificate for browsers and SIP clients, and %s has one: give it the same tls.public_cert or tls.acme", public[0].Node)
		}
	}
	first = slices.MinFunc(public, func(a, b adminapi.Machine) int { return cmp.Compare(a.PublicCertificate, b.PublicCertificate) })
	expires := time.Unix(first.PublicCertificate, 0).UTC().Format(time.DateOnly)
	if lackSIP(f.Nodes) {
		out.ok("certificates", "the one for browsers expires on %s, on %s", expires, first.Node)
		return
	}
	out.ok("certificates", "the one for browsers and SIP clients expires on %s, on %s; "+
		"`parley test message --tls --target NAME:PORT` tries it as a client does", expires, first.Node)
}

func size(n uint64) string {
	for _, u := range []struct {
		name string
		of   uint64
	}{{"GB", 1e9}, {"MB", 1e6}} {
		if n >= u.of {
			return fmt.Sprintf("%.1f %s", float64(n)/float64(u.of), u.name)
		}
	}
	return fmt.Sprintf("%d kB", n/1000)
}

func settings(f Facts, out *findings) {
	before := out.bads()
	for _, m := range f.Machines {
		if m.Error != "" && !down(f, m.Node) { // otherwise its health says so
			about := subject{topic: topicMachineUnknown, brief: "its clock, disk and settings are not known"}
			out.badAbout(about, "settings", m.Node, "%s: %s", about.brief, strings.TrimSpace(m.Error))
		}
		for _, text := range m.Unusual {
			out.bad("settings", m.Node, "%s", text)
		}
	}
	hasAdvice := adviseOfIneffectiveSettings(f.Machines, out)
	if f.reported("settings") {
		return
	}
	for _, d := range differences(f.known()) {
		out.bad("settings", "", "%s; give all nodes the same", d)
	}
	if len(f.known()) > 0 && out.bads() == before && !hasAdvice && !f.reported("restart") {
		out.ok("settings", "nothing unusual%s", f.but(anyMachine))
	}
}

// differences compares the pool-wide settings.
func differences(machines []adminapi.Machine) []config.Difference {
	byNode := map[string]config.Settings{}
	for _, m := range machines {
		byNode[string(m.Node)] = m.Settings
	}
	return config.Differences(byNode)
}

func down(f Facts, id event.NodeID) bool {
	return slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Node == id && n.State == adminapi.StateDown })
}
