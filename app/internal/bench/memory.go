package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
)

const idleRooms = 4

// memoryBench signs idle clients in. It divides the growth of the server's resident memory, after a garbage
// collection, by their number. The accounts exist before. The baseline is a process with the same number of bare
// connections and a reader for each.
func memoryBench(ctx context.Context, o *options, r *report) error {
	s := series{}
	var ours growth
	for i := range o.rounds {
		bare, err := bareMemory(ctx, o)
		if err != nil {
			return fmt.Errorf("bare TCP: %w", err)
		}
		ours, err = idleMemory(ctx, o, filepath.Join(o.dir, fmt.Sprintf("memory%d", i)), func(hello *answer) (func(), error) {
			clients, err := connect(ctx, hello.SIP, o.idle, roomURIs(idleRooms), func() {})
			return func() { hangUp(clients) }, err
		})
		if err != nil {
			return err
		}
		o.progress("memory: round %d of %d: %s KiB a client, bare %s KiB", i+1, o.rounds, number(ours.rss), number(bare))
		s.add(ours.rss, bare)
	}
	err := r.add(fmt.Sprintf("%d idle clients in %d rooms each, TCP", o.idle, idleRooms), "KiB a client", "KiB, a bare connection with a reader", s,
		atMost("value", 40), ours.note())
	if err != nil {
		return err
	}
	return browserMemory(ctx, o, r)
}

func bareMemory(ctx context.Context, o *options) (kib float64, err error) {
	p, err := spawn(ctx, childConfig{}, o.log)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	raw, err := p.do(order{Do: "raw", Echo: true})
	if err != nil {
		return 0, err
	}
	before, err := p.do(order{Do: "collect"})
	if err != nil {
		return 0, err
	}
	conns, err := dialBare(ctx, raw.Addr, o.idle, (*bare).echo)
	if err != nil {
		return 0, err
	}
	defer conns.close()
	after, err := p.do(order{Do: "collect"})
	return float64(max(after.RSS-before.RSS, 4096)) / 1024 / float64(o.idle), err // a few connections may need no new page
}

// growth is the memory of a node for each client, in KiB.
type growth struct{ rss, heap, stack float64 }

func (g growth) note() string {
	return fmt.Sprintf("of it heap %s, stacks %s", number(g.heap), number(g.stack))
}

// idleMemory returns what a node uses more after clients have connected.
func idleMemory(ctx context.Context, o *options, dir string, connect func(hello *answer) (leave func(), err error)) (g growth, err error) {
	p, err := spawnNode(ctx, childConfig{Dir: dir, Users: o.idle, Rooms: idleRooms}, o.log)
	if err != nil {
		return g, err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	before, err := p.atRest(ctx)
	if err != nil {
		return g, err
	}
	leave, err := connect(&p.hello)
	defer leave()
	if err != nil {
		return g, err
	}
	after, err := p.atRest(ctx)
	kib := func(a, b float64) float64 { return (b - a) / 1024 / float64(o.idle) }
	return growth{kib(float64(before.RSS), float64(after.RSS)), kib(float64(before.Heap), float64(after.Heap)), kib(float64(before.Stack), float64(after.Stack))}, err
}
