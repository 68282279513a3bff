package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/base/wait"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/sipfront/siptest"
)

const benchPassword = "parley"

// giveSecrets gives the accounts of a directory passwords that work with NTLM.
func giveSecrets(cfg *config.Config, reqs []chat.Request, password string) error {
	vault, err := passwords.NewVault(func() (seeds [][]byte, err error) {
		keys, err := pki.LoadSigningKeys(cfg.SigningKey)
		for _, k := range keys {
			seeds = append(seeds, k.Seed)
		}
		return seeds, err
	})
	if err != nil {
		return err
	}
	for _, r := range reqs {
		if u, ok := r.Command.(*chat.CreateUser); ok {
			u.Secret = vault.Secret(u.User, domain, password, false)
		}
	}
	return nil
}

// signingBench compares clients that signed in with NTLM, whose messages are signed in both directions, with clients
// without a password. It measures the server's costs of a sign-in, of a delivered message, and of an idle client.
func signingBench(ctx context.Context, o *options, r *report) (err error) {
	signIn, fanOut, memory := series{}, series{}, series{}
	var rooms [2]*room // plain, signed
	for i := range rooms {
		rm := &room{o: o, got: newDeliveries(), text: strings.Repeat("x", bodyBytes)}
		dir := filepath.Join(o.dir, fmt.Sprint("signing", i))
		if rm.proc, err = spawnNode(ctx, childConfig{Dir: dir, Users: o.members, Rooms: 1, Passwords: i == 1}, o.log); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, rm.close()) }()
		rooms[i] = rm
	}
	for i := range o.rounds {
		var joined [2]struct{ cpu, kib float64 }
		for side, rm := range rooms {
			hangUp(rm.clients)
			if joined[side].cpu, joined[side].kib, err = rm.admit(ctx, side == 1); err != nil {
				return err
			}
		}
		signIn.add(joined[1].cpu, joined[0].cpu)
		memory.add(joined[1].kib, joined[0].kib)
		var told [2]cost
		for side, rm := range rooms {
			if told[side], err = rm.sip(ctx, 1, max(o.posts, 2)); err != nil {
				return err
			}
		}
		fanOut.add(told[1].cpu, told[0].cpu)
		o.progress("signing: round %d of %d: %s us of server CPU for a message, unsigned %s us; %s us for a sign-in", i+1, o.rounds,
			number(told[1].cpu), number(told[0].cpu), number(joined[1].cpu))
	}
	return errors.Join(
		r.add(fmt.Sprintf("single posts to %d members who signed in with NTLM: server CPU", o.members), "us a message", "us, members whose messages are not signed", fanOut, atMost("ratio", 1.5), ""),
		r.add("sign-in with NTLM until the room is joined: server CPU", "us", "us, without a password", signIn,
			atMost("value", 2000), ""), // 1,000 a second on two cores
		r.add("client who signed in with NTLM, in a room", "KiB", "KiB, without a password", memory, atMost("value", 32), ""),
	)
}

// admit signs all clients in and returns the server's costs for each client.
func (rm *room) admit(ctx context.Context, signed bool) (cpu, kib float64, err error) {
	before, err := rm.proc.atRest(ctx)
	if err != nil {
		return 0, 0, err
	}
	rm.clients, err = connect(ctx, rm.proc.hello.SIP, rm.o.members, []string{roomURI(0)}, rm.got.count, func(o *siptest.Options) {
		o.NTLM, o.Password = signed, benchPassword
	})
	if err != nil {
		return 0, 0, err
	}
	if err := wait.Sleep(ctx, 50*time.Millisecond); err != nil {
		return 0, 0, err
	}
	used, err := rm.proc.usage()
	if err != nil {
		return 0, 0, err
	}
	after, err := rm.proc.do(order{Do: "collect"})
	n := float64(rm.o.members)
	return us(used.CPU-before.CPU) / n, float64(after.RSS-before.RSS) / 1024 / n, err
}
