package doctor

import (
	"cmp"
	"fmt"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	chatfeeds "parley/projections/chat/feeds"
)

func feeds(f Facts, out *findings) {
	if f.Feeds == nil {
		out.unanswered("feeds", "the archive feeds")
		return
	}
	before, archives := out.bads(), 0
	for _, x := range f.Feeds {
		feed(x, out)
		if x.Adapter != chatfeeds.SyslogAdapter {
			archives++
		}
	}
	switch {
	case out.bads() > before || f.reported("feeds"):
	case len(f.Feeds) == 0:
		out.ok("feeds", "the pool has no feeds: nothing is archived")
	case archives == 0:
		out.ok("feeds", "the pool has only syslog feeds: no message is archived")
	case archives < len(f.Feeds):
		out.ok("feeds", "feeds whose last delivery has succeeded: %d, of which archives: %d", len(f.Feeds), archives)
	default:
		out.ok("feeds", "feeds whose last delivery has succeeded: %d", len(f.Feeds))
	}
}

// feed adds the problems in the status of a feed. The health checks report most of them too. The row then only says
// what that means for the feed, as a consequence: scripts look for it.
func feed(x adminapi.FeedStatus, out *findings) {
	say := func(topic, kind, brief, text string) {
		about := subject{topic: topic, brief: x.Feed + ": " + brief}
		about.Kind, about.Feed = kind, x.Feed
		out.badAbout(about, "feeds", x.Owner, "%s: %s", x.Feed, text)
	}
	isPaused := x.Reason != "" || x.State == "paused"
	effect := "its archive is not in order"
	if isPaused || x.LastError != "" {
		effect = "it archives nothing"
	}
	if isPaused {
		say(topicFeedStatus, symptom.Paused, effect,
			fmt.Sprintf("it is paused (%s) and archives nothing; `parley feed resume %s` continues it",
				cmp.Or(x.Reason, "no reason given"), x.Feed))
	}
	if x.LastError != "" {
		say(topicFeedStatus, symptom.Delivery, effect, "the last attempt failed: "+x.LastError)
	} else if age := time.Duration(x.OldestAgeSeconds) * time.Second; age > late && x.State != "paused" {
		waited := fmt.Sprintf("events have waited for %v", age.Round(time.Hour))
		say(ownTopic("feeds"), symptom.Waiting, waited,
			waited+": look at the archive, and at the log messages of this node")
	}
	for _, p := range []struct{ kind, text string }{
		{symptom.Files, x.FilesError}, {symptom.Refused, x.Refused}, {symptom.Holds, x.HoldsError},
	} {
		if p.text != "" {
			say(topicFeedStatus, p.kind, effect, p.text)
		}
	}
	if x.ShortLock != "" {
		out.bad("feeds", x.Owner, "%s: %s", x.Feed, x.ShortLock)
	}
	switch {
	case x.State == "standby":
		const ownerless = "no node says that it delivers this feed"
		say(topicFeedOwner, "", ownerless,
			ownerless+": if that stays so, start the nodes that are down, and look at their log messages")
	case x.Untried && x.State != "paused" && x.LastError == "":
		out.unknown("feeds", x.Owner,
			"%s has delivered nothing with its present settings yet, so its archive may not work", x.Feed)
	}
}
