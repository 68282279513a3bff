package raftnode

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// process is what this node knows about a running process that calls it.
type process struct {
	name, addr string
	since      time.Time // its first call
	at         time.Time // its last call
	conns      int
	claim      suffrage.Claim // its last one
}

// tellMissing is how often a node logs which nodes it waits for before there is a pool.
const tellMissing = 10 * time.Second

// run starts a call to each other node, and ends when the node does.
func (v *vouching) run() {
	tick := time.NewTicker(vouchEvery)
	defer tick.Stop()
	var seen event.Index
	told := time.Now()
	for {
		if m := v.node.fsm.membership(); m.index != seen {
			seen = m.index
			v.mu.Lock()
			v.changed() // tell the others about a new vote at once
			v.mu.Unlock()
		}
		v.mu.Lock()
		now := v.elsewhere()
		for id, cancel := range v.calls {
			if _, ok := now[id]; !ok {
				cancel()
				delete(v.calls, id)
				delete(v.heard, id)
				delete(v.told, id)
			}
		}
		for id := range now {
			if v.calls[id] == nil && !v.ended {
				ctx, cancel := context.WithCancel(v.node.ctx)
				v.calls[id] = cancel
				v.calling.Add(1)
				go v.call(ctx, id)
			}
		}
		if v.pastNews {
			if err := v.node.stable.WriteRow(pastKey, v.past); err == nil {
				v.pastNews = false
			}
		}
		wake := v.wake
		if missing := v.view().Missing(); len(missing) > 0 && time.Since(told) > tellMissing {
			told = time.Now()
			v.node.logger.Warn("the new pool cannot form yet: start the nodes that are missing", "missing", event.And(missing))
		} else if why := v.dataless(); why != "" && time.Since(told) > tellMissing {
			told = time.Now()
			v.node.logger.Error(why)
		}
		v.mu.Unlock()
		v.weigh()
		v.node.streams.dropStrangers()
		select {
		case <-tick.C:
		case <-wake:
		case <-v.node.fsm.changed:
		case <-v.node.ctx.Done():
			return
		}
	}
}

// close ends all streams. It is called when the node stops, or when its start has failed.
func (v *vouching) close() {
	v.mu.Lock()
	v.ended = true
	for _, cancel := range v.calls {
		cancel()
	}
	for conn := range v.inbound {
		conn.Close()
	}
	v.mu.Unlock()
	v.calling.Wait()
}

// exchange is one message on a stream: the caller sends its claim, and the other node answers with its own claim and
// its verdict.
type exchange struct {
	Claim   suffrage.Claim    `json:"claim"`
	Verdict *suffrage.Verdict `json:"verdict,omitempty"`
	Notice  json.RawMessage   `json:"notice,omitempty"` // see Node.Tell
	// Seen has the addresses of the nodes that call the sender.
	Seen map[event.NodeID]string `json:"seen,omitempty"`
	// Reports has the Seen of other nodes, as they have told it to the sender.
	Reports map[event.NodeID]relayedReport `json:"reports,omitempty"`
	// ReachesLeader says whether the sender reaches a leader; see reportReachesLeader.
	ReachesLeader *bool `json:"reaches_leader,omitempty"`
	// Members is the membership of the node that answers.
	Members []event.NodeID `json:"members,omitempty"`
	// Clock is that of the node that answers.
	Clock event.Time `json:"clock,omitempty"`
}

// minExchangeBytes fills a packet of Ethernet. So a link that drops large packets, and stalls the log at the first long
// message, counts as broken although heartbeats pass.
const minExchangeBytes = 1500

func writeExchange(conn net.Conn, x exchange) error {
	b, err := json.Marshal(x)
	if err != nil {
		return err
	}
	b = append(b, bytes.Repeat([]byte(" "), max(0, minExchangeBytes-len(b)))...)
	f := frame{id: 1, payload: b}
	_, err = conn.Write(append(f.appendHeader(nil), b...))
	return err
}

func readExchange(r *bufio.Reader) (x exchange, err error) {
	f, err := readFrame(r)
	if err != nil {
		return x, err
	}
	if len(f.payload) > maxClaim {
		return x, fmt.Errorf("a message with the state of a node has %d bytes; the maximum is %d", len(f.payload), maxClaim)
	}
	return x, json.Unmarshal(f.payload, &x)
}

// accept serves the claims of another node.
func (v *vouching) accept(conn net.Conn, from event.NodeID) {
	v.mu.Lock()
	if v.ended {
		v.mu.Unlock()
		conn.Close()
		return
	}
	v.inbound[conn] = struct{}{}
	v.calling.Add(1)
	v.mu.Unlock()
	go func() {
		defer v.calling.Done()
		var caller *process
		defer func() {
			v.mu.Lock()
			defer v.mu.Unlock()
			delete(v.inbound, conn)
			if caller != nil {
				caller.conns--
			}
			conn.Close()
		}()
		r := bufio.NewReader(conn)
		for {
			if conn.SetDeadline(time.Now().Add(deadAfter)) != nil {
				return
			}
			x, err := readExchange(r)
			if err != nil || x.Claim.Node != from {
				return
			}
			answer := v.answer(x, &caller)
			if writeExchange(conn, answer) != nil {
				return
			}
		}
	}()
}

// answer handles the claim of a node that calls.
func (v *vouching) answer(x exchange, caller **process) exchange {
	from := v.screen(x.Claim)
	if from.ignored {
		return v.answerIgnored(from)
	}
	answer := v.judge(from.claim, caller)
	if answer.Verdict.Twin == "" {
		v.learn(from.claim.Node, x)
		v.heed(from.claim)
	}
	answer.Clock, answer.Members = v.node.clocks.Own(), v.list()
	return answer
}

// handleAnswer handles the answer to a claim that this node sent at the given time.
func (v *vouching) handleAnswer(x exchange, asked time.Time) {
	from := v.screen(x.Claim)
	verdict, judged := v.screenVerdict(from, *x.Verdict)
	if !judged {
		return
	}
	id := from.claim.Node
	v.mu.Lock()
	v.lists[id], v.untrusted[id] = x.Members, ""
	v.mu.Unlock()
	v.node.clocks.Learn(id, x.Clock, asked)
	v.learn(id, x)
	v.heed(from.claim)
	v.hear(id, suffrage.Heard{Claim: from.claim, Verdict: verdict})
}

// call sends this node's claims to another node until ctx ends.
func (v *vouching) call(ctx context.Context, to event.NodeID) {
	defer v.calling.Done()
	for ctx.Err() == nil {
		v.talk(ctx, to)
		v.mu.Lock()
		v.tried[to] = true
		v.mu.Unlock()
		v.weigh()
		v.pause(ctx)
	}
}

func (v *vouching) talk(ctx context.Context, to event.NodeID) {
	v.mu.Lock()
	addr := v.elsewhere()[to] // read each time, because it changes when the node moves
	v.mu.Unlock()
	dial, cancel := context.WithTimeout(ctx, vouchTimeout)
	defer cancel()
	conn, err := v.node.dial(dial, to, addr, ProtocolVouch)
	defer func() { v.noteCertificate(to, err) }()
	if err != nil {
		if refused := errors.Is(err, syscall.ECONNREFUSED); refused || ctx.Err() == nil {
			v.mu.Lock()
			v.noteGone(to, refused) // otherwise it may still run, but be unreachable from here
			v.mu.Unlock()
		}
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	r := bufio.NewReader(conn)
	for ctx.Err() == nil {
		v.mu.Lock()
		mine := v.addReports(exchange{Claim: v.claim(), Notice: v.notice}, to)
		v.mu.Unlock()
		asked := time.Now()
		if conn.SetDeadline(asked.Add(vouchTimeout)) != nil || writeExchange(conn, mine) != nil {
			return
		}
		var x exchange
		if x, err = readExchange(r); err != nil || x.Claim.Node != to || x.Verdict == nil {
			return
		}
		v.handleAnswer(x, asked)
		v.weigh()
		if v.node.places.refuses(to) { // a firewall may let this stream go on and admit no new one: then this node is no caller
			return
		}
		v.pause(ctx)
	}
}

// pause waits until the next exchange is due.
func (v *vouching) pause(ctx context.Context) {
	v.mu.Lock()
	d := vouchSoon
	if v.confirmed || time.Since(v.started) > time.Minute {
		d = vouchEvery
	}
	wake := v.wake
	v.mu.Unlock()
	select {
	case <-time.After(d):
	case <-wake:
	case <-ctx.Done():
	}
}
