package drift

import (
	"errors"
	"fmt"
	"slices"

	"parley/app/internal/config"
	"parley/projections/chat"
)

// MissingFeeds names the feeds that the log knows from configuration files, that nobody has ended, and that are not
// among those of this node's file.
func MissingFeeds(s *chat.State, inFile []config.Feed) error {
	var problems []error
	for feed := range s.Feeds() {
		listed := slices.ContainsFunc(inFile, func(f config.Feed) bool { return f.Name == feed.Name })
		if !feed.Active() || feed.Configured() || listed {
			continue
		}
		problems = append(problems, fmt.Errorf("feed %s is missing from this node's configuration file, so the node "+
			"does not deliver it, and categories with --archive-lag can refuse posts: add it to `feeds:` on every "+
			"node, and restart the nodes. To end the feed, run `parley feed rm %[1]s`", feed.Name))
	}
	return errors.Join(problems...)
}

// FeedObjection returns why nothing may be deleted automatically: a missing feed has yet to archive it. The objection
// is shown beside the result of MissingFeeds, and so does not repeat it.
func FeedObjection(s *chat.State, inFile []config.Feed) error {
	if MissingFeeds(s, inFile) != nil {
		return errors.New("a feed is missing from this node's configuration file (the health check feeds names it, " +
			"and the next step)")
	}
	return nil
}
