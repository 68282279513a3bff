package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"parley/app/internal/config"
	"parley/sipfront/siptest"
)

const (
	shortLog      = 10_000
	stormRooms    = 4
	stormTrips    = 7 // requests of a returning client: REGISTER, SUBSCRIBE, INVITE, INFO, BYE, INVITE, INFO
	servePatience = time.Minute
)

// rejoinBench kills a server and measures how soon it serves again, with a short and a long log. Then many clients
// return at the same time.
func rejoinBench(ctx context.Context, o *options, r *report) (err error) {
	dirs := map[int]string{}
	few := max(shortLog/o.scale, 10)
	many := max(o.events, few+1)
	for _, n := range []int{few, many} {
		dirs[n] = filepath.Join(o.dir, fmt.Sprintf("rejoin%d", n))
		if err := prepareLog(ctx, o, dirs[n], n); err != nil {
			return fmt.Errorf("make a log of %d events: %w", n, err)
		}
	}
	var serving, slower series
	timeout := ms(config.Default().Raft.ElectionTimeout)
	for i := range o.restarts {
		took := map[int]time.Duration{}
		for _, n := range []int{few, many} {
			if took[n], err = restart(ctx, o, dirs[n]); err != nil {
				return fmt.Errorf("restart with %d events: %w", n, err)
			}
		}
		o.progress("rejoin: round %d of %d: serving after %s ms with %d events, %s ms with %d", i+1, o.restarts,
			number(ms(took[few])), few, number(ms(took[many])), many)
		serving.add(ms(took[many]), timeout)
		slower.add(ms(took[many]), ms(took[few]))
	}
	storm, cpu, err := stormRounds(ctx, o, dirs[few])
	if err != nil {
		return fmt.Errorf("storm: %w", err)
	}
	return errors.Join(
		r.add(fmt.Sprintf("kill -9 to first post acknowledged, %d events", many), "ms", "ms, the election timeout", serving, atMost("value", timeout+1500), ""),
		r.add(fmt.Sprintf("the same against a log of %d events", few), "ms", "ms", slower, atMost("ratio", 1.2), ""),
		r.add(fmt.Sprintf("storm: %d clients sign in and join %d rooms", o.storm, stormRooms), "ms until the last",
			fmt.Sprintf("ms for %d bare connections with %d echoes each", o.storm, stormTrips), storm, nil, ""),
		r.add("storm: server CPU", "us a client", "us, bare", cpu, nil, ""),
	)
}

// prepareLog fills a log and kills the server.
func prepareLog(ctx context.Context, o *options, dir string, events int) error {
	p, err := spawnNode(ctx, childConfig{Dir: dir, Users: max(o.storm, 1), Rooms: stormRooms}, o.log)
	if err != nil {
		return err
	}
	defer p.kill()
	a, err := p.do(order{Do: "fill", N: events})
	if err == nil {
		o.progress("rejoin: %d events committed in %s s", events, number(a.Took.Seconds()))
	}
	return err
}

// restart starts a killed server, returns the time until the first acknowledged post, and kills the server again.
func restart(ctx context.Context, o *options, dir string) (time.Duration, error) {
	start := time.Now()
	p, err := spawn(ctx, childConfig{Dir: dir, Rooms: stormRooms}, o.log)
	if err != nil {
		return 0, err
	}
	defer p.kill()
	c := siptest.Dial(siptest.Options{Addr: p.hello.SIP, User: userAddress(0), Timeout: servePatience})
	defer c.Close()
	c.SignIn().Join(roomURI(0))
	status := c.Post(roomURI(0), "back")
	took := time.Since(start)
	if err := c.Err(); err != nil {
		return 0, err
	}
	if status != 200 {
		return 0, fmt.Errorf("the server answered the first post with status %d", status)
	}
	return took, nil
}

// stormRounds signs many clients in at the same time, in several rounds that alternate with bare connections.
func stormRounds(ctx context.Context, o *options, dir string) (took, cpu series, err error) {
	p, err := spawn(ctx, childConfig{Dir: dir, Rooms: stormRooms}, o.log)
	if err != nil {
		return took, cpu, err
	}
	defer func() { err = errors.Join(err, p.stop()) }()
	raw, err := p.do(order{Do: "raw", Echo: true})
	if err != nil {
		return took, cpu, err
	}
	side := func(arrive func() error) (took time.Duration, cpu float64, err error) {
		used, err := p.spent(ctx, func() error {
			start := time.Now()
			if err := arrive(); err != nil {
				return err
			}
			took = time.Since(start)
			return quiet(ctx, p) // the remaining work for them belongs to this round
		})
		return took, us(used.CPU) / float64(o.storm), err
	}
	for i := range o.rounds {
		var conns *bare
		bareTook, bareCPU, err := side(func() (err error) {
			conns, err = dialBare(ctx, raw.Addr, o.storm, (*bare).echo)
			return err
		})
		conns.close()
		if err != nil {
			return took, cpu, fmt.Errorf("bare TCP: %w", err)
		}
		var clients []*siptest.Client
		ourTook, ourCPU, err := side(func() (err error) {
			clients, err = connect(ctx, p.hello.SIP, o.storm, roomURIs(stormRooms), func() {})
			return err
		})
		hangUp(clients)
		if err != nil {
			return took, cpu, err
		}
		o.progress("rejoin: storm %d of %d: %d clients in %s ms, %s us of CPU each", i+1, o.rounds, o.storm, number(ms(ourTook)), number(ourCPU))
		took.add(ms(ourTook), ms(bareTook))
		cpu.add(ourCPU, bareCPU)
	}
	return took, cpu, nil
}
