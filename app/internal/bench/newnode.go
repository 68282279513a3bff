package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	writers         = 2000
	writersRooms    = 500
	indexedMessages = `parley_search_documents{index="search_messages"}`
)

// newNodeBench gives a pool a history while one node is away, and starts that node with an empty disk. The baseline is the time
// in which the others have stored and indexed the same messages.
func newNodeBench(ctx context.Context, o *options, r *report) error {
	cfg := childConfig{Dir: filepath.Join(o.dir, "newnode"), Node: 2}
	nodes, err := spawnPool(ctx, o, cfg, writers/o.scale, writersRooms/o.scale)
	defer func() { killAll(nodes) }()
	if err != nil {
		return err
	}
	pool, err := pooldir.Open(cfg.Dir)
	if err != nil {
		return err
	}
	settings, err := pool.Nodes[cfg.Node].Load(nil)
	if err != nil {
		return err
	}
	if err := errors.Join(nodes[cfg.Node].stop(), os.RemoveAll(settings.Data)); err != nil {
		return err
	}
	o.progress("newnode: posting %d messages", o.history)
	began := time.Now()
	if _, err := nodes[0].do(order{Do: "chat", N: o.history}); err != nil {
		return err
	}
	if err := together(2, func(i int) error { return nodes[i].searches(ctx, o.history) }); err != nil {
		return err
	}
	posted, began := time.Since(began), time.Now()

	o.progress("newnode: n3 starts with an empty disk")
	if nodes[cfg.Node], err = spawn(ctx, cfg, o.log); err != nil {
		return err
	}
	ready := time.Since(began)
	if err := nodes[cfg.Node].searches(ctx, o.history); err != nil {
		return err
	}
	complete := time.Since(began)
	used, err := orderAll(nodes, order{Do: "company status"})
	if err := errors.Join(err, nodes[cfg.Node].stop(), nodes[1].stop()); err != nil {
		return err
	}
	var errs []error
	add := func(name, unit, against string, value, baseline float64) {
		errs = append(errs, r.add(name, unit, against, series{value: []float64{value}, baseline: []float64{baseline}}, nil, ""))
	}
	const others = "a node that was there when they were posted"
	name := fmt.Sprintf("%d messages, an empty disk: ", o.history)
	add(name+"ready after", "s", "s to post and index them", ready.Seconds(), posted.Seconds())
	add(name+"search complete after", "s", "s to post and index them", complete.Seconds(), posted.Seconds())
	add(name+"processor time", "s", "s, "+others, used[cfg.Node].CPU.Seconds(), used[1].CPU.Seconds())
	add(name+"peak memory", "MiB", "MiB, "+others, float64(max(used[cfg.Node].Peak, 1))/(1<<20), float64(max(used[1].Peak, 1))/(1<<20))
	old, err := pool.Nodes[1].Load(nil)
	for _, part := range []string{datadir.Log, datadir.Views, datadir.Search} {
		each := func(data string) float64 { return float64(dirBytes(filepath.Join(data, part))) / float64(o.history) }
		add(name+part+" on the disk", "bytes a message", "bytes, "+others, each(settings.Data), each(old.Data))
	}
	return errors.Join(append(errs, err)...)
}

// searches waits until the index of a node has some messages.
func (p *process) searches(ctx context.Context, messages int) error {
	for {
		if n, err := p.metric(ctx, indexedMessages); err != nil || n >= float64(messages) {
			return err
		}
		if err := wait.Sleep(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
}

// chat commits posts like those of real chats. The share of a room is inverse to its rank.
func (c *child) chat(ctx context.Context, posts int) error {
	const atOnce = 4096
	text, rng := sampletext.NewText(1), rand.New(rand.NewPCG(7, 8))
	perRoom := c.cfg.Users / c.cfg.Rooms
	request := func(user int, cmd chat.Command) chat.Request {
		return chat.Request{Origin: chat.Origin{By: userURI(user), Endpoint: "bench", ID: randomCommand(rng), Incarnation: 1}, Command: cmd}
	}
	var reqs []chat.Request
	for user := range perRoom * c.cfg.Rooms {
		reqs = append(reqs, request(user, &chat.Join{Rooms: []event.RoomID{roomID(user / perRoom)}}))
	}
	for left := posts; len(reqs) > 0; {
		if err := insist(ctx, func() error { return c.submit(reqs) }); err != nil {
			return err
		}
		for reqs = reqs[:0]; left > 0 && len(reqs) < atOnce; left-- {
			room := int(math.Pow(float64(c.cfg.Rooms+1), rng.Float64())) - 1
			reqs = append(reqs, request(room*perRoom+rng.IntN(perRoom), &chat.Post{Room: roomID(room), Text: text.Message()}))
		}
	}
	return nil
}
