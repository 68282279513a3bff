package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/datadir"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/state"
	"parley/webfront/browser"
)

// stopWithWrongCopy stops all nodes, and gives the first one a copied room state in which all accounts are Mallory.
func (x *trio) stopWithWrongCopy() {
	x.t.Helper()
	wrong := chat.NewState()
	events := auditlog.All(x.t, x.nodes[0].log).Now()
	for _, e := range events {
		if created, ok := e.Event.(*event.UserCreated); ok {
			changed := *created
			changed.Info.DisplayName = "Mallory"
			e.Event = &changed
		}
		if err := wrong.Fold(e, nil); err != nil {
			x.t.Fatal(err)
		}
	}
	x.stopAll()
	dir := filepath.Join(x.cfg[0].Data, datadir.Views)
	if err := os.RemoveAll(dir); err != nil {
		x.t.Fatal(err)
	}
	store, err := projections.OpenStore(dir, projections.Options{})
	if err != nil {
		x.t.Fatal(err)
	}
	err = store.Seed(state.New(), wrong.Offset(), events[len(events)-1].Chain, wrong.Rows())
	err = errors.Join(err, store.Close(), os.WriteFile(filepath.Join(dir, "copy-unchecked"), nil, 0o600))
	if err != nil {
		x.t.Fatal(err)
	}
}

// findWrongCopy returns the first node once it knows that its room state is wrong. It cannot rebuild the state until
// release is called, because another rebuild stands still. It tries again and again, with a pause of retryAfter.
func (x *trio) findWrongCopy(retryAfter time.Duration) (n *Node, release func()) {
	x.t.Helper()
	x.stopWithWrongCopy()
	n = x.open(0) // alone it does not get ready, and does not check its state
	n.views.RetryCopiesAfter = retryAfter
	x.nodes[0] = n
	ctx, cancel := context.WithCancel(x.t.Context())
	begun := make(chan struct{})
	standStill := sync.OnceFunc(func() {
		close(begun)
		<-ctx.Done()
	})
	ended := make(chan error, 1)
	go func() { ended <- n.views.Rooms.Rebuild(ctx, func(_, _ event.Offset) { standStill() }) }()
	release = func() {
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			x.t.Errorf("the rebuild that stood still has ended with %v, want it cancelled", err)
		}
	}
	select {
	case <-begun:
	case err := <-ended:
		x.t.Fatalf("the rebuild that should stand still has ended: %v", err)
	}
	x.nodes[1], x.nodes[2] = x.open(1), x.open(2)
	x.ready(0)
	until(x.t, "the node has tried to replace its wrong state", func() bool { return n.views.CopiesProblem() != nil })
	return n, sync.OnceFunc(release)
}

// wantService checks whether the first node serves SIP clients, browsers and administrators, and would decide as
// a leader.
func (x *trio) wantService(want bool) {
	x.t.Helper()
	n, ctx := x.nodes[0], x.t.Context()
	conn, err := net.Dial("tcp", n.Addresses().SIP)
	if err == nil {
		conn.Close()
	}
	if (err == nil) != want {
		x.t.Errorf("a SIP client gets: %v", err)
	}
	resp, err := x.nodes[1].nodes.Client("n1").Get("https://" + n.Addresses().HTTPS + browser.Prefix + "/session")
	if err != nil {
		x.t.Fatal(err)
	}
	resp.Body.Close()
	if (resp.StatusCode != http.StatusServiceUnavailable) != want {
		x.t.Errorf("a browser gets: %s", resp.Status)
	}
	api, err := apiclient.New(apiclient.Options{Dir: x.poolDir(), Server: "n1"})
	if err != nil {
		x.t.Fatal(err)
	}
	if err := api.Do(ctx, apiclient.Get(nil, "rooms"), nil); (err == nil) != want {
		x.t.Errorf("an administrator gets: %v", err)
	}
	until(x.t, "a command is put to the node's rules", func() bool {
		decider, head, err := n.agent.Scratch(ctx, n.log.Head())
		if err != nil { // an event has arrived meanwhile
			return false
		}
		_, _, err = decider.Decide(n.agent.Request(&chat.StartNode{}), head.At+1)
		if errors.Is(err, chat.ErrUnavailable) == want {
			x.t.Errorf("a command gets: %v", err)
		}
		return true
	})
}

func (x *trio) wantRightState() {
	x.t.Helper()
	x.says(0, http.StatusOK, "[+]copied-state ok")
	x.wantService(true)
	alice, ok := x.nodes[0].views.State().User("sip:alice@contoso.test")
	if !ok || alice.Info.DisplayName == "Mallory" {
		x.t.Errorf("the node has the account %+v", alice)
	}
}

func TestWrongCopyServesNobody(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	n, release := x.findWrongCopy(time.Second)
	defer release()
	x.wantService(false)
	x.says(0, http.StatusServiceUnavailable, "[-]copied-state failed")

	// As the leader it gives way.
	term := n.Term()
	until(t, "the node gets the leadership", func() bool {
		for _, other := range x.nodes[1:] {
			if other.raft.IsLeader() {
				return other.raft.Transfer(t.Context(), "n1") == nil
			}
		}
		return false
	})
	until(t, "another node leads again", func() bool { return n.Term() > term+1 && !n.raft.IsLeader() })
	x.write(1, "newcomer")

	release()
	until(t, "the node has rebuilt its state by itself", func() bool { return n.wrongStateProblem() == nil })
	x.wantRightState()
}

func TestWrongCopyIsReplacedBeforeAStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTrio(t)
	_, release := x.findWrongCopy(time.Hour) // so that only the start can replace it
	release()
	x.stopAll()
	x.nodes[0] = x.open(0)
	until(t, "the state is rebuilt without a leader", func() bool { return !x.nodes[0].views.HasWrongCopies() })
	x.nodes[1] = x.open(1)
	x.ready(0)
	x.wantRightState()
}

// A node whose state is wrong stands by for a feed, and then takes it over.
func TestWrongCopyReachesNoArchive(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x, dir := newTrio(t), t.TempDir()
	n, release := x.findWrongCopy(time.Second)
	defer release()
	do := func(origin chat.Origin, c chat.Command) {
		until(t, "the command is accepted", func() bool {
			_, err := n.Do(t.Context(), chat.Request{Origin: origin, Command: c})
			if err != nil && !errors.Is(err, chat.ErrUnavailable) {
				t.Fatalf("%T: %v", c, err)
			}
			return err == nil
		})
	}
	own := n.agent.Request(nil).Origin
	info := event.FeedInfo{Adapter: "lyncxml", Options: []event.FeedOption{{Name: "dir", Value: markedDir(t, dir)}}}
	do(own, &chat.SetFeed{Feed: "xml", Info: info})
	awaitDelivery := func() {
		head := n.log.Head().Offset
		x.write(1, fmt.Sprint("user", head))
		until(t, "the delivery", func() bool {
			fd, _ := n.views.State().Feed("xml")
			return fd.Receipt > head
		})
	}
	awaitDelivery()
	awaitDelivery()
	do(own, &chat.ClaimFeed{Feed: "xml"})
	until(t, "the feed waits", func() bool {
		err := n.archives.Failing()
		return err != nil && strings.Contains(err.Error(), "wrong room state")
	})
	release()
	until(t, "the state is rebuilt", func() bool { return n.wrongStateProblem() == nil })

	self, _ := n.views.State().Node(n.id)
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "desk", Node: n.id, Incarnation: self.Incarnation}
	lobby, _ := n.views.State().RoomByName("Lobby")
	do(alice, &chat.Join{Rooms: []event.RoomID{lobby.ID}})
	do(alice, &chat.Post{Room: lobby.ID, Text: "who am I"})
	awaitDelivery()
	names, err := filepath.Glob(filepath.Join(dir, "*.xml"))
	var archive strings.Builder
	for _, name := range names {
		content, failed := os.ReadFile(name)
		err = errors.Join(err, failed)
		archive.Write(content)
	}
	if got := archive.String(); err != nil || !strings.Contains(got, "who am I") || strings.Contains(got, "Mallory") {
		t.Errorf("the archive has %s, %v", got, err)
	}
}
