package bench

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
	"parley/internal/adminapi"
	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	messagesPerPercent = 20_000 // of the company, for the console
	postsPerVisit      = 10
	rareWord           = "zeppelin" // is in one message of 10,000
)

// talk lets the people of a company write: each comes into a room, reads its history, posts and leaves. The first room gets most of the
// messages, a fifteenth at full size.
func (c *child) talk(ctx context.Context, percent int) error {
	const visitsAtOnce = 400
	m, text, rng := company.New(percent, companySeed), sampletext.NewText(1), rand.New(rand.NewPCG(7, 8))
	for visit := 0; visit < percent*messagesPerPercent/postsPerVisit; {
		var reqs []chat.Request
		for range visitsAtOnce {
			n := int(math.Pow(float64(len(m.Rooms)+1), rng.Float64())) - 1
			room, people := company.RoomID(n), m.Rooms[n].People()
			o := chat.Origin{By: company.User(people[rng.IntN(len(people))]), Endpoint: "bench", Incarnation: 1, Trusted: true}
			commands := []chat.Command{&chat.Join{Rooms: []event.RoomID{room}}, &chat.ReadHistory{Room: room, Last: 25}}
			for range postsPerVisit {
				commands = append(commands, &chat.Post{Room: room, Text: text.Message()})
			}
			if visit++; visit%(10_000/postsPerVisit) == 0 {
				commands[2].(*chat.Post).Text += " " + rareWord
			}
			for _, cmd := range append(commands, &chat.Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked}) {
				o.ID = randomCommand(rng)
				reqs = append(reqs, chat.Request{Origin: o, Command: cmd})
			}
		}
		if err := insist(ctx, func() error { return c.submit(reqs) }); err != nil {
			return err
		}
	}
	return nil
}

// indexed returns when the node's indexes have its log.
func indexed(ctx context.Context, api *apiclient.Client) error {
	for {
		var all []adminapi.ProjectionStatus
		if err := api.Do(ctx, apiclient.Get(nil, "projections"), &all); err != nil || !slices.ContainsFunc(all, func(p adminapi.ProjectionStatus) bool { return p.Lag > 0 }) {
			return err
		}
		if err := wait.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

// deskPages returns the pages of the compliance officer, for a company that has talked.
func deskPages(m *company.Model) []consolePage {
	room, author := "/rooms/"+string(company.RoomID(0)), company.User(m.Rooms[0].People()[0])
	middle := m.Percent * messagesPerPercent / 40
	around := fmt.Sprintf("%s/conversation?id=%d", room, middle)
	return []consolePage{
		{"Search, a rare word, oldest first", []string{"/messages/page?oldest_first=true&filter=" + rareWord}},
		{"Search, letters that are in many words", []string{"/messages/page?filter=ing"}},
		{"Search, everything", []string{"/messages/page?start_date=2020-01-01T00:00:00Z"}},
		{"the busiest room, around a message", []string{room + "?list_size=1", around}},
		{"the busiest room at a moment", []string{room + "/conversation?at=2200-01-01T00:00:00Z", room + "/past?at=2200-01-01T00:00:00Z"}},
		{"who saw a message of it", []string{around + "&result_size=0", fmt.Sprintf("%s/readers?result_size=50&id=%d", room, middle)}},
		{"who saw the busiest room", []string{room + "/readers?result_size=50"}},
		{"what a person wrote, and read", []string{"/messages/page?user_uri=" + string(author), "/activity?about=reads&result_size=50&user=" + string(author)}},
		{"what a person received", []string{"/messages/page?with_rooms=true&user_uri=" + string(author)}},
		{"Holds, Retention, Feeds", []string{"/holds?released=true", "/categories?result_size=50&list_size=1", "/feeds"}},
		{"preview: a hold on a category", []string{`PUT /holds/matter?what_if=true {"categories":["Company"]}`, "/messages/page?result_size=0&category=Company"}},
		{"Activity", []string{"/activity?result_size=50"}},
	}
}
