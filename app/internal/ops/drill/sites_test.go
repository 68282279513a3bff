package drill

import (
	"errors"
	"io/fs"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"parley/app/internal/pooldir"
)

// The machines of a pool with two sites. The east has the voters.
var east, west = []int{1, 2, 3}, []int{4, 5, 6}

// enclosedScene returns a scene whose nodes can have machines, or nil if the test has run in another process.
func enclosedScene(t *testing.T) *scene {
	if refused := RefusesMachines(); refused != nil {
		t.Skip(refused)
	}
	parley, done := enclose(t, nil, false)
	if done {
		return nil
	}
	return &scene{t: t, program: parley}
}

func (s *scene) openTwoSites() {
	create := func(dir string, o pooldir.Options) (*pooldir.Pool, error) {
		o.Sites = map[string]string{"n1": "east", "n2": "east", "n3": "east", "n4": "west", "n5": "west", "n6": "west"}
		return pooldir.Init(dir, o, time.Now())
	}
	s.open(SandboxOptions{Enclosed: true, Nodes: len(east) + len(west), Restore: create}, backupSetting)
}

// separateSites gives the link between the sites a round-trip time. It relays the packets, because not every kernel
// has netem.
func (s *scene) separateSites(roundTrip time.Duration) {
	tun, err := divert(east, west)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		s.t.Skip(err)
	}
	s.must(err)
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 10000)
	var relay sync.WaitGroup
	relay.Go(func() {
		defer close(underWay)
		buffer := make([]byte, 1<<16)
		for {
			n, err := tun.Read(buffer)
			if err != nil {
				return
			}
			underWay <- packet{slices.Clone(buffer[:n]), time.Now().Add(roundTrip / 2)}
		}
	})
	relay.Go(func() {
		for p := range underWay {
			time.Sleep(time.Until(p.due))
			_, _ = tun.Write(p.data) // a packet may be lost
		}
	})
	s.t.Cleanup(func() {
		s.must(tun.Close())
		relay.Wait()
	})
	target, began := s.server("n4"), time.Now()
	s.must(s.box.machines.within(east[0], func() error {
		conn, err := net.DialTimeout("tcp", target, *faultWithin)
		if err != nil {
			return err
		}
		return conn.Close()
	}))
	if took := time.Since(began); took < roundTrip {
		s.t.Fatalf("the relay is bypassed: a connection between the sites took %v", took)
	}
}
