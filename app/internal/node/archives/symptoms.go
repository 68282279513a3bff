package archives

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/internal/base/symptom"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
)

// feedProblem returns a problem of a feed for a health check. cause may be nil, or say more about the destination.
func feedProblem(feed, kind, text string, cause error) error {
	about := symptom.Of(cause)
	about.Kind, about.Feed = kind, feed
	if errors.Is(cause, chat.ErrUnavailable) {
		about.Follows = "leader"
	}
	return symptom.Tag(fmt.Errorf("feed %s: %s", feed, text), about)
}

// problems returns what a report has for the health check.
func (r *fileReport) problems(feed string) []error {
	if len(r.texts) == 0 {
		return nil
	}
	kind := symptom.Files
	if r.unusable != nil {
		kind = symptom.Destination
	}
	return []error{feedProblem(feed, kind, strings.Join(r.texts, "; "), r.unusable)}
}

// stalledCheck returns the problem that the check of a feed's directory hangs.
func stalledCheck(feed, dir string) error {
	about := symptom.About{Kind: symptom.Destination, Feed: feed}
	if dir != "" {
		about.Destination, about.Storage = destination.Place{Dir: dir}.String(), destination.ShareOf(dir)
	}
	return symptom.Tag(fmt.Errorf("feed %s: the check of its files has not advanced for over a minute; "+
		"check the server of the share", feed), about)
}

// aboutBlocked names the feed for which the posts in a category wait, if they wait for one.
func aboutBlocked(s *chat.State, c *chat.Category, now event.Time) symptom.About {
	required := c.Info.ArchiveFeeds
	for _, name := range required {
		if fd, exists := s.Feed(name); !exists || fd.Removed {
			return symptom.About{}
		}
	}
	for fd := range s.Feeds() {
		archivesRoom := func(id event.RoomID) bool {
			room, exists := s.Room(id)
			return exists && room.Info.Category == c.ID && fd.Archives(id, c.ID)
		}
		counts := (len(required) == 0 || slices.Contains(required, fd.Name)) &&
			(fd.Archives("", c.ID) || slices.ContainsFunc(fd.Info.Rooms, archivesRoom))
		if since := s.FeedWaits(&fd); counts && since != 0 && now-since > event.Time(c.Info.ArchiveLag) {
			return symptom.About{Kind: symptom.Waiting, Feed: fd.Name, Follows: "leader"}
		}
	}
	return symptom.About{}
}
