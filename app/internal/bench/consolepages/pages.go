// Package consolepages has the requests that each page of the console sends, and times them.
package consolepages

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/log/event"
)

// One message in RareEvery must contain RareWord.
const (
	RareWord  = "zeppelin"
	RareEvery = 10_000
)

const (
	pageOfList = "as_object=true&list_size=4&result_size=50"
	wholeForm  = "?as_object=true&list_size=0"
)

// Page is what a page of the console asks for. A request is "PATH?QUERY", or "METHOD PATH?QUERY BODY".
type Page struct {
	Name     string
	Requests []string
}

// Pool names what the pages show. The pool must also have the account user7 and the category Company.
type Pool struct {
	Accounts   int
	LargeGroup event.GroupID
	LargeRoom  event.RoomID
	BusyRoom   event.RoomID
	Message    int             // in the middle of BusyRoom
	Author     event.Principal // who writes in BusyRoom
}

// All returns the pages of administrators and of compliance officers.
func All(p Pool) []Page { return append(administration(p), compliance(p)...) }

func page(name string, requests ...string) Page { return Page{name, requests} }

func administration(p Pool) []Page {
	room, group := "/rooms/"+string(p.LargeRoom), string(p.LargeGroup)
	return []Page{
		page("the start", "/self", "/openapi.json"),
		page("Overview", "/status", "/pulse", "/findings", "/feeds", "/upkeep", "/machines", "/directories"),
		page("Users", "/users?"+pageOfList),
		page("Users, the last page", fmt.Sprintf("/users?%s&skip=%d", pageOfList, max(p.Accounts-50, 0))),
		page("Users, found by a name", "/users?filter=user+12&"+pageOfList),
		page("Users of a large group", "/users?member_of=group:"+group+"&"+pageOfList),
		page("a user", "/users/user7"+wholeForm, "/users/user7/sign-ins", "/admins"),
		page("Groups", "/groups?"+pageOfList),
		page("Groups, only large ones", "/groups?filter=list&"+pageOfList),
		page("a large group", "/groups/"+group+wholeForm),
		page("Categories", "/categories?"+pageOfList),
		page("Rooms", "/rooms?direct=false&"+pageOfList),
		page("Rooms without a manager", "/rooms?managed=false&"+pageOfList),
		page("a room, and why", room+wholeForm, room+"/why?user=user7"),
		page("suggestions of people and groups", "/users?filter=12&result_size=6&list_size=1",
			"/groups?filter=12&result_size=6&list_size=1", "/units?filter=12"),
		page("Policies, Add-ins, Limits, Bot tokens", "/policies", "/add-ins", "/configurations",
			"/bot-tokens?result_size=50"),
		page("preview: a user is disabled", `PATCH /users/user7?what_if=true {"enable_persistent_chat":false}`),
		page("preview: a category denies a large group",
			`PATCH /categories/Company?what_if=true {"denied_members":{"add":["group:`+group+`"]}}`),
		page("preview: a room is disabled", `PATCH `+room+`?what_if=true {"disabled":true}`),
	}
}

func compliance(p Pool) []Page {
	const future = "2200-01-01T00:00:00Z"
	room, author := "/rooms/"+string(p.BusyRoom), string(p.Author)
	around := fmt.Sprintf("%s/conversation?id=%d", room, p.Message)
	return []Page{
		page("Search, a rare word, oldest first", "/messages/page?oldest_first=true&filter="+RareWord),
		page("Search, letters that are in many words", "/messages/page?filter=ing"),
		page("Search, a phrase of frequent words", "/messages/page?filter=%22to+the%22"),
		page("Search, a word that is in all names", "/messages/page?filter=user"),
		page("Search, everything", "/messages/page?start_date=2020-01-01T00:00:00Z"),
		page("the busiest room, around a message", room+"?list_size=1", around),
		page("the busiest room at a moment", room+"/conversation?at="+future, room+"/past?at="+future),
		page("who saw a message of it", around+"&result_size=0",
			fmt.Sprintf("%s/readers?result_size=50&id=%d", room, p.Message)),
		page("who saw the busiest room", room+"/readers?result_size=50"),
		page("what a person wrote, and read", "/messages/page?with_rooms=false&user_uri="+author,
			"/activity?about=reads&result_size=50&user="+author),
		page("what a person received", "/messages/page?with_rooms=true&user_uri="+author),
		page("Holds, Retention, Feeds", "/holds?released=true", "/categories?result_size=50&list_size=1", "/feeds"),
		page("preview: a hold on a category", `PUT /holds/matter?what_if=true {"categories":["Company"]}`,
			"/messages/page?result_size=0&category=Company"),
		page("Activity", "/activity?result_size=50"),
	}
}

// Time sends requests at the same time, as a browser does, and returns the milliseconds until the last answer.
func Time(ctx context.Context, api *apiclient.Client, requests ...string) (float64, error) {
	began := time.Now()
	errs := make([]error, len(requests))
	var all sync.WaitGroup
	for i, request := range requests {
		all.Go(func() { errs[i] = send(ctx, api, request) })
	}
	all.Wait()
	return float64(time.Since(began).Microseconds()) / 1000, errors.Join(errs...)
}

func send(ctx context.Context, api *apiclient.Client, request string) error {
	req, address := apiclient.Request{Method: http.MethodGet}, request
	if words := strings.SplitN(request, " ", 3); len(words) == 3 {
		req.Method, address, req.Body = words[0], words[1], json.RawMessage(words[2])
	}
	u, err := url.Parse(address)
	if err != nil {
		return err
	}
	req.Path, req.Query = strings.Split(u.Path[1:], "/"), u.Query()
	return api.Stream(ctx, req, func([]byte) error { return nil })
}
