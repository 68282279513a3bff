package bench

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
	"parley/app/internal/bench/consolepages"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	messagesPerPercent = 20_000 // of the company, for the console
	postsPerVisit      = 10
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
			if visit++; visit%(consolepages.RareEvery/postsPerVisit) == 0 {
				commands[2].(*chat.Post).Text += " " + consolepages.RareWord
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
