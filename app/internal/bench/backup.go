package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/sipfront/siptest"
)

// The load of backup: people in one room.
const (
	talkers  = 8
	talkRate = 200 // posts a second of all together
)

// backupBench measures what a backup costs the node that is asked for it, while people post there.
func backupBench(ctx context.Context, o *options, r *report) (err error) {
	dir := filepath.Join(o.dir, "backup")
	p, err := spawnNode(ctx, childConfig{Dir: dir, Users: talkers, Rooms: stormRooms}, o.log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	if _, err := p.do(order{Do: "fill", N: o.events}); err != nil {
		return err
	}
	// The command is a process of its own, so that it does not delay the clients.
	command, err := spawn(ctx, childConfig{}, o.log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, command.stop()) }()
	people, err := connect(ctx, p.hello.SIP, talkers, []string{roomURI(0)}, func() {})
	if err != nil {
		return err
	}
	defer hangUp(people)
	var cpu, waited, next series
	for i := range o.rounds {
		save := order{Do: "save", Pool: dir, Dir: filepath.Join(o.dir, fmt.Sprint("set", i))}
		var with [2]talked
		var whole answer
		for _, side := range sides(i) {
			with[side], err = talk(ctx, o, p, people, func() error {
				if side == 1 {
					whole, err = command.do(save)
				}
				return err
			})
			if err != nil {
				return err
			}
		}
		cpu.add(ms(with[1].cpu)/with[1].lasted.Seconds(), ms(with[0].cpu)/with[0].lasted.Seconds())
		waited.add(ms(percentile(with[1].waits, 99)), ms(percentile(with[0].waits, 99)))

		if _, err := command.do(save); err != nil { // up to here
			return err
		}
		posts, err := talk(ctx, o, p, people, func() error { return nil })
		if err != nil {
			return err
		}
		if err := wait.Sleep(ctx, o.period/4); err != nil { // the search index writes what it has for some time
			return err
		}
		more, err := p.spent(ctx, func() error { _, err := command.do(save); return err })
		if err != nil {
			return err
		}
		next.add(ms(more.CPU), ms(posts.cpu))
		o.progress("backup: round %d of %d: the whole log in %s s, %s ms of CPU a second, %s without it; %s ms for %d new posts, which took %s ms", i+1, o.rounds,
			number(whole.Took.Seconds()), number(cpu.value[i]), number(cpu.baseline[i]), number(ms(more.CPU)), len(posts.waits), number(ms(posts.cpu)))
	}
	return errors.Join(
		r.add(fmt.Sprintf("%d posts/s during a first backup of %d events: CPU of the node", talkRate, o.events), "ms a second", "ms a second without a backup", cpu, nil, ""),
		r.add("the same: p99 of a post", "ms", "ms without a backup", waited, nil, ""),
		r.add("a later backup of the new posts: CPU of the node", "ms", "ms for the posts themselves", next, atMost("ratio", 0.01), ""),
	)
}

// talked is what people felt, and what the node used.
type talked struct {
	waits       []time.Duration // from when a post was due until it was acknowledged
	cpu, lasted time.Duration
}

// talk lets people post at talkRate for a period, and longer if meanwhile needs that.
func talk(ctx context.Context, o *options, p *process, people []*siptest.Client, meanwhile func() error) (out talked, err error) {
	used, err := p.spent(ctx, func() error {
		began, stop := time.Now(), make(chan struct{})
		var mu sync.Mutex
		var work sync.WaitGroup
		var failed error
		for i, c := range people {
			work.Go(func() {
				for n := i; ; n += len(people) {
					due := began.Add(time.Duration(n) * time.Second / talkRate)
					select {
					case <-stop:
						return
					case <-time.After(time.Until(due)):
					}
					status := c.Post(roomURI(0), fmt.Sprintf("message %d of somebody who has something to say", n))
					mu.Lock()
					out.waits = append(out.waits, time.Since(due))
					if status != 200 {
						failed = fmt.Errorf("a post was answered with %d", status)
					}
					mu.Unlock()
				}
			})
		}
		err := meanwhile()
		if rest := o.period - time.Since(began); err == nil && rest > 0 {
			err = wait.Sleep(ctx, rest)
		}
		close(stop)
		work.Wait()
		out.lasted = time.Since(began)
		return errors.Join(err, failed)
	})
	out.cpu = used.CPU
	return out, err
}

// save adds to a backup what is new, as `parley backup create` does.
func save(ctx context.Context, pool, dir string) error {
	api, err := apiclient.New(apiclient.Options{Dir: pool})
	if err != nil {
		return err
	}
	set, err := backup.Open(dir)
	if err != nil {
		return err
	}
	_, err = set.Create(backup.Creating{Copy: func(after backup.Mark, shared event.Offset, w io.Writer) error {
		return backup.CopyPool(ctx, api, after, shared, w)
	}})
	return err
}
