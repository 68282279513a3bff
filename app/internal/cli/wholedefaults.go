package cli

// A node of release 0.7 gives new content policies, new feeds and data exports no files. So until the upgrade is
// finished, the commands spell out the defaults of this release.

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// mayHaveOlderNodes reports whether the pool's upgrade is not finished.
func (a *app) mayHaveOlderNodes(ctx context.Context) (bool, error) {
	var self adminapi.Self
	err := a.Pool().Do(ctx, apiclient.Get(nil, "self"), &self)
	return self.Format == "" || "v"+self.Format == event.PreviousFormat, err
}

// isNewForOlderNodes reads the object that a request sets, and reports whether it is new and a node of release 0.7 may
// create it. isOlder is false if the request will be refused anyway.
func (a *app) isNewForOlderNodes(ctx context.Context, path []string, stored any) (isNew, isOlder bool, err error) {
	if isOlder, err = a.mayHaveOlderNodes(ctx); err != nil || !isOlder {
		return false, false, err
	}
	switch err := a.Pool().Do(ctx, apiclient.Get(nil, path...), stored); {
	case errors.Is(err, chat.ErrNotFound):
		return true, true, nil
	case errors.Is(err, chat.ErrForbidden):
		return false, false, nil
	default:
		return false, true, err
	}
}

// askForFiles says in the query of a data export whether it is to have files, unless that is every node's default.
func (a *app) askForFiles(ctx context.Context, query url.Values, withFiles bool) error {
	if !withFiles {
		query.Set("files", "false")
		return nil
	}
	isOlder, err := a.mayHaveOlderNodes(ctx)
	if isOlder {
		query.Set("files", "true")
	}
	return err
}

// askForWholePolicy adds the defaults to a request that sets a content policy. It leaves all other requests alone.
func (a *app) askForWholePolicy(ctx context.Context, req *apiclient.Request) error {
	body, _ := req.Body.(map[string]any)
	if req.Method != http.MethodPut || req.Path[0] != "content-policies" || body == nil {
		return nil
	}
	var stored adminapi.ContentPolicy
	isNew, isOlder, err := a.isNewForOlderNodes(ctx, req.Path, &stored)
	if err != nil || !isOlder {
		return err
	}
	addMissing := func(key string, value any) {
		if body[key] == nil {
			body[key] = value
		}
	}
	if isNew {
		addMissing("operators", true)
		addMissing("files", true)
	}
	if body["files"] == true && !stored.Files {
		addMissing("unreadable", event.UnreadableFlag)
	}
	return nil
}

// askForWholeFeed adds the option for shared files to the change that creates a feed.
func (a *app) askForWholeFeed(ctx context.Context, name string, c *adminapi.FeedChange) error {
	if c.Adapter == nil || c.Options == nil {
		return nil
	}
	isNew, _, err := a.isNewForOlderNodes(ctx, []string{"feeds", name}, new(adminapi.Feed))
	if err != nil || !isNew {
		return err
	}
	var adapters []adminapi.FeedAdapter
	if err := a.Pool().Do(ctx, apiclient.Get(nil, "node", "adapters"), &adapters); err != nil {
		return err
	}
	info := event.FeedInfo{Adapter: strings.ToLower(*c.Adapter)}
	options := map[string]string{adminapi.OptionParticipants: adminapi.ByRecipients} // where the adapter has it
	maps.Copy(options, *c.Options)
	for name, value := range options {
		info.Options = append(info.Options, event.FeedOption{Name: name, Value: value})
	}
	if c.Kinds != nil {
		info.Kinds = *c.Kinds
	}
	if adminapi.GetsFilesOption(&info, adapters) {
		(*c.Options)[adminapi.OptionFiles] = "true"
	}
	return nil
}
