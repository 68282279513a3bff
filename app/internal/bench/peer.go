package bench

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"time"

	"parley/internal/base/wait"
	"parley/internal/front/delivery"
	"parley/internal/text/sampletext"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	peerPeople  = 600
	returnEvery = 100 * time.Millisecond // as in the company
	peerPosts   = 280
)

// peerRooms are the small and the medium rooms of the company: their sizes, and how many of them a person has.
var peerRooms = []struct{ size, perPerson int }{{30, 12}, {150, 2}}

// chatServer is one side of the comparison.
type chatServer interface {
	// enter signs a person in over TLS without a password, and joins rooms. heard is called for each message.
	enter(ctx context.Context, person int, rooms []int, heard func()) (chatClient, error)
	cpu() (time.Duration, error)
}

type chatClient interface {
	post(room int, text string) error
	Close()
}

// seating says who is in which room.
type seating struct {
	roomsOf [][]int // by person
	sizes   []int   // by room
}

func newSeating(people int) seating {
	s := seating{roomsOf: make([][]int, people)}
	random := rand.New(rand.NewPCG(1, 0))
	for _, kind := range peerRooms {
		for range kind.perPerson {
			for seat, person := range random.Perm(people) {
				if seat%kind.size == 0 {
					s.sizes = append(s.sizes, min(kind.size, people-seat))
				}
				s.roomsOf[person] = append(s.roomsOf[person], len(s.sizes)-1)
			}
		}
	}
	return s
}

// peerCosts are the processor times of a server for one of each, in microseconds.
type peerCosts struct{ signIn, comeBack, delivery float64 }

// peerBench compares the processor time of one node with that of ejabberd, for the same people in the same rooms.
func peerBench(ctx context.Context, o *options, r *report) error {
	seats := newSeating(max(peerPeople/o.scale, 3))
	theirs, err := startEjabberd(ctx, filepath.Join(o.dir, "ejabberd"))
	if err != nil {
		return err
	}
	defer theirs.kill()
	config := childConfig{Dir: filepath.Join(o.dir, "peer"), Users: len(seats.roomsOf), Rooms: len(seats.sizes)}
	node, err := spawnNode(ctx, config, o.log)
	if err != nil {
		return err
	}
	defer node.kill()
	var signIn, comeBack, deliver series
	for round := range o.rounds {
		var costs [2]peerCosts
		for side, server := range []chatServer{sipServer{node}, theirs} {
			if costs[side], err = seats.visit(ctx, server, max(peerPosts/o.scale, 1)); err != nil {
				return err
			}
		}
		o.progress("peer: round %d of %d: parley %+.0f us, ejabberd %+.0f us", round+1, o.rounds, costs[0], costs[1])
		signIn.add(costs[0].signIn, costs[1].signIn)
		comeBack.add(costs[0].comeBack, costs[1].comeBack)
		deliver.add(costs[0].delivery, costs[1].delivery)
	}
	const against = "us, ejabberd"
	return errors.Join(
		r.add("a person signs in and joins 14 rooms: server CPU", "us", against, signIn, atMost("ratio", 1.0/12), ""),
		r.add("a person loses the connection and returns", "us", against, comeBack, atMost("ratio", 1.0/12), ""),
		r.add("one delivery of a single post", "us", against, deliver, atMost("ratio", 1), ""),
	)
}

// visit signs everybody in, lets a sixth of them return, posts, and hangs up.
func (s seating) visit(ctx context.Context, server chatServer, posts int) (costs peerCosts, err error) {
	clients, got := make([]chatClient, len(s.roomsOf)), newDeliveries()
	defer func() {
		for _, c := range clients {
			if c != nil {
				c.Close()
			}
		}
		err = errors.Join(err, awaitRest(ctx, server))
	}()
	enter := func(person int) (err error) {
		clients[person], err = server.enter(ctx, person, s.roomsOf[person], got.count)
		return err
	}
	if costs.signIn, err = cpuForEach(ctx, server, func() (int, error) {
		return len(clients), parallel(ctx, len(clients), enter)
	}); err != nil {
		return costs, err
	}
	if costs.comeBack, err = cpuForEach(ctx, server, func() (int, error) {
		returning := max(len(clients)/6, 1)
		for person := range returning {
			clients[person].Close()
			if err := errors.Join(wait.Sleep(ctx, returnEvery), enter(person)); err != nil {
				return 0, err
			}
		}
		return returning, nil
	}); err != nil {
		return costs, err
	}
	costs.delivery, err = cpuForEach(ctx, server, func() (int, error) { return s.post(ctx, clients, got, posts) })
	return costs, err
}

// post posts in all kinds of rooms, each message when everybody has the one before. It returns the deliveries.
func (s seating) post(ctx context.Context, clients []chatClient, got *deliveries, posts int) (int, error) {
	text, want := sampletext.NewText(1), 0
	for i := range posts {
		person := i % len(clients)
		room := s.roomsOf[person][i%len(s.roomsOf[person])]
		want += s.sizes[room]
		if err := clients[person].post(room, text.Message()); err != nil {
			return 0, err
		}
		if err := got.await(ctx, int64(want)); err != nil {
			return 0, err
		}
	}
	return want, nil
}

// cpuForEach returns the microseconds of the server for each piece of some work, with what it does after it.
func cpuForEach(ctx context.Context, server chatServer, work func() (pieces int, err error)) (float64, error) {
	before, err := server.cpu()
	if err != nil {
		return 0, err
	}
	pieces, err := work()
	if err == nil {
		err = awaitRest(ctx, server)
	}
	if err != nil {
		return 0, err
	}
	after, err := server.cpu()
	return us(max(after-before, time.Microsecond)) / float64(pieces), err
}

// awaitRest waits until the server has sent its delayed updates of presence, and uses almost no processor time.
func awaitRest(ctx context.Context, server chatServer) error {
	const look, still = 500 * time.Millisecond, 20 * time.Millisecond
	if err := wait.Sleep(ctx, delivery.Window); err != nil {
		return err
	}
	for {
		before, errBefore := server.cpu()
		errSleep := wait.Sleep(ctx, look)
		after, errAfter := server.cpu()
		if err := errors.Join(errBefore, errSleep, errAfter); err != nil || after-before <= still {
			return err
		}
	}
}

// sipServer is a node with SIP clients.
type sipServer struct{ node *process }

func (s sipServer) cpu() (time.Duration, error) {
	used, err := s.node.usage()
	return used.CPU, err
}

func (s sipServer) enter(_ context.Context, person int, rooms []int, heard func()) (chatClient, error) {
	c := siptest.Dial(siptest.Options{
		Addr: s.node.hello.SIPS, User: userAddress(person), Timeout: time.Minute, NoNotices: true,
		TLS:    &tls.Config{InsecureSkipVerify: true}, // #nosec G402 -- our own server
		OnPost: func(*xccos.Post) { heard() },
	})
	uris := make([]string, len(rooms))
	for i, room := range rooms {
		uris[i] = roomURI(room)
	}
	c.SignIn().BJoin(uris...)
	return sipClient{c}, c.Err()
}

type sipClient struct{ *siptest.Client }

func (c sipClient) post(room int, text string) error {
	if status := c.Post(roomURI(room), text); status != 200 {
		return errors.Join(fmt.Errorf("a post got the SIP status %d", status), c.Err())
	}
	return nil
}
