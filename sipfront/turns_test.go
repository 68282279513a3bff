package sipfront_test

import (
	"sync/atomic"
	"testing"

	"parley/internal/front/admission"
	"parley/internal/front/admission/admissiontest"
	"parley/sipfront"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// begin sends a command, and returns its envelope without waiting for the reply.
func begin(t *testing.T, c *siptest.Client, id string, data *xccos.Data) uint64 {
	t.Helper()
	env := c.NextEnv()
	m := c.InDialog("INFO", []string{"Content-Type: text/plain"}, xccos.AppendClient(nil, env, xccos.Item{Kind: xccos.Cmd, ID: id, Data: data}))
	if m == nil || m.Status() != 200 {
		t.Fatalf("%s: %v %v", id, m, c.Err())
	}
	return env
}

func TestPostsGoFirst(t *testing.T) {
	node := admissiontest.New(t)
	s := serve(t, func(c *sipfront.Config) { c.Admission = node.Queue })
	alice, bob, carol := s.client("alice"), s.client("bob"), s.client("carol")
	for _, c := range []*siptest.Client{alice, bob, carol} {
		c.Join(lobby)
	}
	resume := node.Stall()
	carol.Close()
	dave := make(chan *siptest.Client, 1)
	go func(c *siptest.Client) { dave <- c.SignIn() }(s.dial("dave"))
	join := begin(t, alice, xccos.CmdJoin, &xccos.Data{Rooms: []xccos.ChanID{{Key: "0", Value: siptest.RoomID(ops), Domain: domain}}})
	if status := alice.Post(lobby, "first"); status != 200 {
		t.Fatalf("a post behind a join got %d", status)
	}
	bob.Expect(lobby, "first")
	posted := make(chan int, 2)
	alice.PostAsync(alice.NextEnv(), ops, "after the join", func(status int) { posted <- status })
	alice.PostAsync(alice.NextEnv(), lobby, "in order", func(status int) { posted <- status })
	alice.Update()
	if s.joined(ops, "alice") || !s.joined(lobby, "carol") || len(dave) > 0 || len(posted) > 0 {
		t.Error("something did not wait for its turn")
	}
	resume()
	if reply, a, b := alice.ReplyTo(join), <-posted, <-posted; reply == nil || reply.Code != 200 || a != 200 || b != 200 {
		t.Errorf("the join: %+v; the posts: %d, %d", reply, a, b)
	}
	eventually(t, "carol leaves", func() bool { return !s.joined(lobby, "carol") })
	check(t, alice, bob, <-dave)
}

func TestTooBusy(t *testing.T) {
	node := admissiontest.New(t)
	s := serve(t, func(c *sipfront.Config) { c.Admission = node.Queue })
	alice, registered := s.client("alice"), s.dial("bob")
	sipe := s.client("carol", func(o *siptest.Options) { o.UserAgent = "Purple/2.14.12 Sipe/1.25.0" })
	registered.Register()
	resume := node.Stall(admission.SignIn, admission.Join)
	if m := s.dial("dave").Register(); m == nil || m.Status() != 503 || m.Header("Retry-After") == "" {
		t.Errorf("REGISTER: %v", m)
	}
	if reply := alice.TryJoin(lobby); reply == nil || reply.Code != 503 {
		t.Errorf("join: %+v", reply)
	}
	registered.SignIn() // what follows a REGISTER is not refused
	join := begin(t, sipe, xccos.CmdJoin, &xccos.Data{Rooms: []xccos.ChanID{{Key: "0", Value: siptest.RoomID(lobby), Domain: domain}}})
	sipe.Update()
	resume()
	if reply := sipe.ReplyTo(join); reply == nil || reply.Code != 200 {
		t.Errorf("join of pidgin-sipe: %+v", reply)
	}
	check(t, alice, registered, sipe)
}

func TestFullMemoryRefusesOnlyNewClients(t *testing.T) {
	node := admissiontest.New(t)
	s := serve(t, func(c *sipfront.Config) { c.Admission = node.Queue })
	alice := s.client("alice")
	node.Full.Store(true)
	var closed atomic.Bool
	refused := s.dial("bob", func(o *siptest.Options) { o.OnEnd = func() { closed.Store(true) } })
	if m := refused.Register(); m == nil || m.Status() != 503 || m.Header("Retry-After") == "" {
		t.Errorf("a new client got %v", m)
	}
	eventually(t, "the refused connection is closed", closed.Load)
	if m := alice.Register(); m == nil || m.Status() != 200 {
		t.Errorf("a renewal got %v", m)
	}
	alice.Join(lobby)
	if status := alice.Post(lobby, "still here"); status != 200 {
		t.Errorf("a post got %d", status)
	}
	node.Full.Store(false)
	check(t, alice, s.client("bob"))
}
