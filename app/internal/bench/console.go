package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
)

// consolePage is what a page of the console asks for. A request is "PATH?QUERY", or "METHOD PATH?QUERY BODY".
type consolePage struct {
	name     string
	requests []string
}

const (
	pageOfList = "as_object=true&list_size=4&result_size=50"
	wholeForm  = "?as_object=true&list_size=200"
)

// consolePages returns the pages that are measured, with the names of a company.
func consolePages(m *company.Model, group string) []consolePage {
	room := "/rooms/" + string(company.RoomID(len(m.Rooms)-1))
	return []consolePage{
		{"the start", []string{"/self", "/openapi.json"}},
		{"Overview", []string{"/status", "/pulse", "/findings", "/feeds", "/upkeep", "/machines", "/directories"}},
		{"Users", []string{"/users?" + pageOfList}},
		{"Users, the last page", []string{fmt.Sprintf("/users?%s&skip=%d", pageOfList, m.Accounts-50)}},
		{"Users, found by a name", []string{"/users?filter=user+12&" + pageOfList}},
		{"Users of a large group", []string{"/users?member_of=group:" + group + "&" + pageOfList}},
		{"a user", []string{"/users/user7" + wholeForm, "/users/user7/sign-ins", "/admins"}},
		{"Groups", []string{"/groups?" + pageOfList}},
		{"Groups, only large ones", []string{"/groups?filter=list&" + pageOfList}},
		{"a large group", []string{"/groups/" + group + wholeForm}},
		{"Categories", []string{"/categories?" + pageOfList}},
		{"Rooms", []string{"/rooms?direct=false&" + pageOfList}},
		{"Rooms without a manager", []string{"/rooms?managed=false&" + pageOfList}},
		{"a room, and why", []string{room + wholeForm, room + "/why?user=user7"}},
		{"suggestions of people and groups", []string{"/users?filter=12&result_size=6&list_size=1", "/groups?filter=12&result_size=6&list_size=1", "/units?filter=12"}},
		{"Policies, Add-ins, Limits, Bot tokens", []string{"/policies", "/add-ins", "/configurations", "/bot-tokens?result_size=50"}},
		{"preview: a user is disabled", []string{`PATCH /users/user7?what_if=true {"enable_persistent_chat":false}`}},
		{"preview: a category denies a large group", []string{`PATCH /categories/Company?what_if=true {"denied_members":{"add":["group:` + group + `"]}}`}},
		{"preview: a room is disabled", []string{`PATCH ` + room + `?what_if=true {"disabled":true}`}},
	}
}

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
	var lists []struct{ ID string }
	if err := api.Do(ctx, apiclient.Get(url.Values{"filter": {"list"}, "result_size": {"1"}}, "groups"), &lists); err != nil {
		return err
	}
	for _, page := range append(consolePages(m, lists[0].ID), deskPages(m)...) {
		var took series
		before, err := node.usage()
		if err != nil {
			return err
		}
		for range o.rounds {
			least, err := timePage(ctx, api, "/pool")
			if err != nil {
				return err
			}
			ms, err := timePage(ctx, api, page.requests...)
			if err != nil {
				return fmt.Errorf("%s: %w", page.name, err)
			}
			took.add(ms, least)
		}
		after, err := node.usage()
		if err != nil {
			return err
		}
		note := fmt.Sprintf("%d ms of the node's processor time", (after.CPU-before.CPU).Milliseconds()/int64(o.rounds))
		if err := r.add(page.name, "ms", "ms, a request that reads nothing", took, atMost("value", 500), note); err != nil {
			return err
		}
	}
	return nil
}

// timePage sends requests at the same time, and returns the milliseconds until the last answer.
func timePage(ctx context.Context, api *apiclient.Client, requests ...string) (float64, error) {
	began := time.Now()
	err := together(len(requests), func(i int) error {
		req, address := apiclient.Request{Method: http.MethodGet}, requests[i]
		if words := strings.SplitN(address, " ", 3); len(words) == 3 {
			req.Method, address, req.Body = words[0], words[1], json.RawMessage(words[2])
		}
		u, err := url.Parse(address)
		if err != nil {
			return err
		}
		req.Path, req.Query = strings.Split(u.Path[1:], "/"), u.Query()
		return api.Stream(ctx, req, func([]byte) error { return nil })
	})
	return float64(time.Since(began).Microseconds()) / 1000, err
}
