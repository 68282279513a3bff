package doctor

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/base/symptom"
	"parley/log/event"
)

// noCause is the index of the cause of a problem that is not a consequence.
const noCause = -1

// byCause puts the problems before the other findings: each cause, the most fundamental first, with its consequences
// after it. The rules are in explains.go.
func byCause(f Facts, all findings) (out findings) {
	var problems, others findings
	for _, x := range all {
		switch {
		case x.isProblem():
			x.about = cmp.Or(x.about, &subject{topic: ownTopic(x.Check)})
			problems = append(problems, x)
		case x.Check == "trial": // it says how to read the rest
			out = append(out, x)
		default:
			others = append(others, x)
		}
	}
	slices.SortStableFunc(problems, func(a, b Finding) int { return cmp.Compare(rank(a), rank(b)) })
	causes := directCauses(f, problems)
	lastID := 0
	stated := map[[2]string]bool{} // nodes and brief text: a consequence of two causes comes under the first
	for i, cause := range problems {
		if causes[i] != noCause {
			continue
		}
		var consequences findings
		for j, x := range problems {
			brief := [2]string{x.Nodes, x.about.brief}
			if j == i || rootCause(causes, j) != i || x.about.brief != "" && stated[brief] {
				continue
			}
			stated[brief] = true
			x.CausedBy, x.Text = lastID+1, consequenceText(cause, x, problems)
			consequences.add(x)
		}
		if len(consequences) > 0 {
			lastID++
			cause.ID = lastID
		}
		out = append(append(out, cause), consequences...)
	}
	out = append(out, others...)
	for i := range out {
		out[i].about = nil
	}
	return out
}

// directCauses returns for each problem the index of the first one that explains it. Of problems that explain each
// other, the first is the cause.
func directCauses(f Facts, problems findings) []int {
	causes := slices.Repeat([]int{noCause}, len(problems))
	for i, effect := range slices.Backward(problems) {
		for j, cause := range problems {
			if rootCause(causes, j) != i && f.explains(cause, effect) {
				causes[i] = j
				break
			}
		}
	}
	return causes
}

func rootCause(causes []int, i int) int {
	for causes[i] != noCause {
		i = causes[i]
	}
	return i
}

// consequenceText returns the text of a consequence, without what the cause says already, or says better.
func consequenceText(cause, x Finding, problems findings) string {
	isOutage := cause.is(topicNetwork, "nodes", topicUnreached, topicExpired, topicNoPool, "member", "data")
	// One node cannot know why the others are silent.
	isGuess := x.is("leader", "started", "files", topicUnreached) || x.Check == "quorum"
	missesNodes := x.is(topicNetwork) || x.is("nodes") && cause.about.Kind == symptom.Unreached
	repeatsStorage := cause.about.Storage != "" ||
		cause.about.Kind == symptom.Destination && x.about.Kind == symptom.Delivery && x.onlyOn(cause.nodes())
	switch {
	case x.about.brief != "":
		return x.about.brief
	case x.is(topicNoPool) && cause.is("member"): // both checks have the same text
		return "leader: this node has no leader"
	case (repeatsStorage || isOutage && x.is("feeds") && !hasOwnReason(x, problems)) && storageEffect(x) != "":
		return x.about.topic + ": " + storageEffect(x)
	case isOutage && isGuess, missesNodes, x.about.Kind == symptom.Waiting,
		x.is("clock") && cause.is(topicNodeClock):
		return withoutAdvice(x.Text)
	}
	return x.Text
}

// hasOwnReason reports whether only this problem says why its nodes cannot take a feed over.
func hasOwnReason(x Finding, problems findings) bool {
	var explained []event.NodeID
	for _, other := range problems {
		if other.about.Kind == symptom.Destination && isSame(other.about.Feed, x.about.Feed) {
			explained = append(explained, other.nodes()...)
		}
	}
	return x.about.Follows == "" && !x.onlyOn(explained)
}

// withoutAdvice returns the fact with which the text of a problem begins. Reasons and advice come after a colon.
func withoutAdvice(text string) string {
	prefix := checkName.FindString(text)
	fact, _, _ := strings.Cut(strings.TrimPrefix(text, prefix), ": ")
	if strings.Count(fact, "(") > strings.Count(fact, ")") { // the colon is in a quoted error
		fact, _, _ = strings.Cut(fact, " (")
	}
	return prefix + fact
}

// storageEffect says what a failed share or bucket means for a health check, without repeating why it has failed.
func storageEffect(x Finding) string {
	switch about := x.about; {
	case x.is("backup"):
		return "this node cannot make backups"
	case x.is("files"):
		return "users cannot upload files"
	case x.is("feeds") && about.Kind == symptom.Delivery:
		return "feed " + about.Feed + " cannot deliver"
	case x.is("archive-files") && about.Kind == symptom.Destination:
		return "feed " + about.Feed + " cannot use " + cmp.Or(about.Destination, "its bucket")
	}
	return ""
}
