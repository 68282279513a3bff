package doctor

import (
	"context"
	"errors"
	"fmt"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

func askMailFeeds(ctx context.Context, c *apiclient.Client, all []adminapi.FeedStatus) ([]adminapi.Feed, error) {
	var out []adminapi.Feed
	for _, status := range all {
		if adminapi.RecipientOptions(status.Adapter) == nil {
			continue
		}
		var feed adminapi.Feed
		err := c.Do(ctx, apiclient.Get(nil, "feeds", status.Feed), &feed)
		if errors.Is(err, chat.ErrNotFound) || errors.Is(err, apiclient.ErrUnavailable) {
			continue // it was removed meanwhile, or the check of the feeds reports the node
		}
		if err != nil {
			return nil, err
		}
		out = append(out, feed)
	}
	return out, nil
}

// participants recommends the form with recipients for the feeds whose administrators have not chosen a form.
func participants(f Facts, out *findings) {
	for _, feed := range f.MailFeeds {
		if feed.Options[adminapi.OptionParticipants] != "" {
			continue
		}
		step := fmt.Sprintf("`parley feed set %s --option participants=recipients` switches it; "+
			"participants=sessions keeps its form and ends this hint", feed.Feed)
		if feed.Configured == "file" {
			step = fmt.Sprintf("a feed of the configuration files cannot be switched: replace it with "+
				"`parley feed set %s-2 --adapter %s --option dir=DIRECTORY --from %d`",
				feed.Feed, feed.Adapter, feed.Offset+1)
		}
		text := fmt.Sprintf("%s names only the people who were connected, so its archive misses offline recipients; %s",
			feed.Feed, step)
		*out = append(*out, Finding{Check: "feeds", OK: true, Advice: true, Text: text})
	}
}
