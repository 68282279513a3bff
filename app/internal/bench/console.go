package bench

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
	"parley/app/internal/bench/consolepages"
	"parley/log/event"
)

// consoleBench makes a company on one node, and times the requests of each page of the console, which a browser sends together.
func consoleBench(ctx context.Context, o *options, r *report) error {
	m, dir := company.New(o.percent, companySeed), filepath.Join(o.dir, "console")
	node, err := spawnNode(ctx, childConfig{Dir: dir, Memory: nodeMemory}, o.log)
	if err != nil {
		return err
	}
	defer node.kill()
	o.progress("console: making %d accounts and %d rooms", m.Accounts, len(m.Rooms))
	if _, err := node.do(order{Do: "company make", N: o.percent}); err != nil {
		return err
	}
	o.progress("console: writing %d messages", o.percent*messagesPerPercent)
	if _, err := node.do(order{Do: "company talk", N: o.percent}); err != nil {
		return err
	}
	api, err := apiclient.New(apiclient.Options{Dir: dir})
	if err != nil {
		return err
	}
	if err := indexed(ctx, api); err != nil {
		return err
	}
	var lists []struct{ ID event.GroupID }
	if err := api.Do(ctx, apiclient.Get(url.Values{"filter": {"list"}, "result_size": {"1"}}, "groups"), &lists); err != nil {
		return err
	}
	pool := consolepages.Pool{Accounts: m.Accounts, LargeGroup: lists[0].ID,
		LargeRoom: company.RoomID(len(m.Rooms) - 1), BusyRoom: company.RoomID(0),
		Message: m.Percent * messagesPerPercent / 40, Author: company.User(m.Rooms[0].People()[0])}
	for _, page := range consolepages.All(pool) {
		var took series
		before, err := node.usage()
		if err != nil {
			return err
		}
		for range o.rounds {
			least, err := consolepages.Time(ctx, api, "/pool")
			if err != nil {
				return err
			}
			ms, err := consolepages.Time(ctx, api, page.Requests...)
			if err != nil {
				return fmt.Errorf("%s: %w", page.Name, err)
			}
			took.add(ms, least)
		}
		after, err := node.usage()
		if err != nil {
			return err
		}
		note := fmt.Sprintf("%d ms of the node's processor time", (after.CPU-before.CPU).Milliseconds()/int64(o.rounds))
		const against = "ms, a request that reads nothing"
		if err := r.add(page.Name, "ms", against, took, atMost("value", 500), note); err != nil {
			return err
		}
	}
	return compareExports(ctx, api, r)
}

// compareExports times one export by terms and one of the same scope. The former comes first, so no cache favours it.
func compareExports(ctx context.Context, api *apiclient.Client, r *report) error {
	byTerms, err := consolepages.TimeExport(ctx, api, consolepages.RareTerms)
	if err != nil {
		return fmt.Errorf("export by terms: %w", err)
	}
	whole, err := consolepages.TimeExport(ctx, api, "")
	if err != nil {
		return fmt.Errorf("export of the whole pool: %w", err)
	}
	var took series
	took.add(byTerms, whole)
	return r.add("an export of the whole pool by terms", "s", "s, without terms", took, atMost("ratio", 1), "")
}
