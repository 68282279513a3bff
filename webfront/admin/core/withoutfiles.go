package core

// This file names the stored feeds and content policies that skip shared files.

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/views/subjects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// ExistingFeeds returns the feeds of the log and of this node's configuration file. The state also has feeds that
// were removed, or taken out of that file.
func (a *Server) ExistingFeeds(s *chat.State) (out []chat.Feed) {
	running := a.Pool.Feeds()
	for feed := range s.Feeds() {
		runs := slices.ContainsFunc(running, func(status adminapi.FeedStatus) bool { return status.Feed == feed.Name })
		if feed.Configured() || runs && !feed.Removed {
			out = append(out, feed)
		}
	}
	return out
}

// WithoutFiles names the content policies and archive feeds that skip shared files, as far as the caller may see them.
// A finding is OK if somebody has chosen that.
func (a *Server) WithoutFiles(r *http.Request) []adminapi.Finding {
	s, found := a.Pool.State(), []adminapi.Finding{}
	if CallerOf(r).May(roles.SupervisionRead) == nil {
		for policy := range s.ContentPolicies() {
			if !policy.Info.Files {
				found = append(found, policyWithoutFiles(&policy))
			}
		}
	}
	if CallerOf(r).May(roles.FeedRead) != nil {
		return found
	}
	feeds := a.ExistingFeeds(s)
	archivesAllFiles := func(feed chat.Feed) bool {
		copies := filesOption(&feed) == "true" && adminapi.Delivers(&feed.Info, event.KindFileUploaded)
		return feed.Archives("", "") && (copies || contents.Attaches(&feed.Info))
	}
	for _, feed := range feeds {
		switch {
		case !feed.Configured():
			if !a.FeedOps.IsDemo && !slices.ContainsFunc(feeds, archivesAllFiles) {
				found = append(found, adminapi.Finding{Check: "feeds", Text: fmt.Sprintf("feed %s of the "+
					"configuration files cannot archive shared files, so a purge destroys their only copy. Add a feed "+
					"that does: `parley feed set NAME --adapter jsonl --option dir=DIRECTORY`", feed.Name)})
			}
		case filesOption(&feed) != "true" && adminapi.Delivers(&feed.Info, event.KindPosted) &&
			adminapi.NeedsFilesOption(&feed.Info, a.FeedOps.Adapters):
			found = append(found, feedWithoutFiles(&feed))
		}
	}
	return found
}

func filesOption(feed *chat.Feed) string {
	return adminapi.FeedOption(&feed.Info, adminapi.OptionFiles)
}

func policyWithoutFiles(policy *chat.ContentPolicy) adminapi.Finding {
	text := fmt.Sprintf("content policy %q does not check files", policy.Name)
	if policy.Info.FilesDeclined {
		return adminapi.Finding{Check: "policies", OK: true, Text: text + ", on purpose"}
	}
	return adminapi.Finding{Check: "policies", Text: fmt.Sprintf("%s, so its terms pass in an attachment. "+
		"Run %s, or keep it so with `--files=false`", text, subjects.OfPolicy(policy).CommandLine("set", "--files"))}
}

func feedWithoutFiles(feed *chat.Feed) adminapi.Finding {
	text := fmt.Sprintf("feed %s does not archive shared files", feed.Name)
	if filesOption(feed) == "false" {
		return adminapi.Finding{Check: "feeds", OK: true, Text: text + ", on purpose"}
	}
	cure := fmt.Sprintf("parley feed set %s --option files=true", feed.Name)
	if !adminapi.Delivers(&feed.Info, event.KindFileUploaded) {
		kinds := append(slices.Clone(feed.Info.Kinds), event.KindFileUploaded.String())
		cure += " --kind " + strings.Join(kinds, ",")
	}
	return adminapi.Finding{Check: "feeds", Text: fmt.Sprintf("%s, so a purge can destroy their only copy. "+
		"`%s` adds those that are shared from now on. Or keep it so with `--option files=false`", text, cure)}
}
