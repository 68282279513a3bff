package age

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"parley/app/internal/bench/company"
	"parley/internal/text/sampletext"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// clientsAtOnce is small, so that few commands share a Raft entry.
const clientsAtOnce = 8

// rebuildAfterClients starts without projections on a log that real clients wrote. Both releases get the same log.
func (t *trial) rebuildAfterClients(ctx context.Context) error {
	if err := t.stopFirstNode(); err != nil {
		return err
	}
	other := newTrial(t.options, t.release, t.report)
	err := other.open(ctx, t.options.oldest, recipe{Size: t.options.Size, ByClients: true})
	if err == nil {
		other.add(Figure{Name: "a log that clients wrote", Value: float64(other.Events), Unit: "events"})
		err = other.startWithoutProjections(ctx, "a start without projections on that log")
	}
	return errors.Join(err, other.reportErr, other.close())
}

// playClients has SIP clients make the visits of all working days, as fast as they can.
func (n *node) playClients(ctx context.Context, size Size, played func(days int)) error {
	firm, text := newFirm(size.People), sampletext.NewText(1)
	for visit := range size.Days * visitsPerDay {
		clients, running := errgroup.WithContext(ctx)
		clients.SetLimit(clientsAtOnce)
		for person := 0; person < size.People && running.Err() == nil; person++ {
			var rooms, posts []string
			for _, room := range firm.roomsOf[person] {
				rooms = append(rooms, chat.RoomURI(company.Domain, company.RoomID(room)))
			}
			for range postsPerVisit {
				posts = append(posts, text.Message())
			}
			clients.Go(func() error { return n.playVisit(person, visit, rooms, posts) })
		}
		if err := errors.Join(clients.Wait(), ctx.Err()); err != nil {
			return err
		}
		played((visit + 1) / visitsPerDay)
	}
	return nil
}

// playVisit signs a person in, joins one room after the other, reads, posts and signs out.
func (n *node) playVisit(person, visit int, rooms, posts []string) error {
	const messagesRead = 25
	client := siptest.Dial(siptest.Options{Addr: n.settings.Listen.SIP, User: company.User(person).Address(),
		Password: company.Password, Timeout: time.Minute, NoNotices: true, Hasty: true, OnPost: func(*xccos.Post) {}})
	defer client.Close()
	client.SignIn()
	for _, room := range rooms {
		client.Join(room)
	}
	rng := rand.New(rand.NewPCG(uint64(person), uint64(visit)))
	for range readsPerVisit {
		client.History(rooms[rng.IntN(len(rooms))], messagesRead)
	}
	for _, text := range posts {
		if status := client.Post(rooms[rng.IntN(len(rooms))], text); status != http.StatusOK {
			return errors.Join(fmt.Errorf("a post of %s got the status %d", client.User(), status), client.Err())
		}
	}
	client.SignOut()
	return client.Err()
}
