package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"parley/log/event"
	"parley/projections/chat"
)

type opKind string

const (
	opJoin  opKind = "join"
	opPart  opKind = "part"
	opPost  opKind = "post"
	opRead  opKind = "read"
	opStart opKind = "start" // start of a node's incarnation, which ends the sessions of the last one
	opLose  opKind = "lose"  // a node is declared lost
	opSetup opKind = "setup"
)

// systemClient is the client number of commands of the pool itself.
const systemClient = -1

// op is one command as its client saw it, with all its tries.
type op struct {
	id     event.CommandID
	client int
	kind   opKind
	room   event.RoomID
	node   event.NodeID // where it was last tried; for start and lose: the node that it concerns
	call   time.Time
	ret    time.Time // zero: the outcome was never known
	out    chat.Outcome
	code   chat.Code // of the refusal
	tries  int
	dialog int // the client's dialog, if it was sent without waiting for earlier answers; 0: it was not
}

func (o *op) acked() bool { return !o.ret.IsZero() && o.code == "" }

// history has all commands of the clients, with the answers.
type history struct {
	mu   sync.Mutex
	seed uint64
	ops  []*op
}

func (h *history) begin(client int, kind opKind, room event.RoomID, node event.NodeID) *op {
	h.mu.Lock()
	defer h.mu.Unlock()
	o := &op{client: client, kind: kind, room: room, node: node, call: time.Now()}
	binary.BigEndian.PutUint64(o.id[:], h.seed)
	binary.BigEndian.PutUint64(o.id[8:], uint64(len(h.ops)+1))
	h.ops = append(h.ops, o)
	return o
}

// end stores the outcome. After an error that is not a refusal by the rules the outcome stays unknown.
func (h *history) end(o *op, out chat.Outcome, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var r *chat.Refusal
	switch {
	case err == nil:
	case errors.As(err, &r) && r.Code != chat.CodeUnavailable:
		o.code = r.Code
	default:
		return
	}
	o.out, o.ret = out, time.Now()
}

// sent stores that a command was sent on a dialog, after the previous one.
func (h *history) sent(o *op, dialog int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	o.dialog, o.tries = dialog, o.tries+1
}

// unknown returns the commands whose clients do not know the outcome.
func (h *history) unknown(ops []*op) (out []*op) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, o := range ops {
		if o.ret.IsZero() {
			out = append(out, o)
		}
	}
	return out
}

func (h *history) all() []*op {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.ops)
}

func (h *history) String() string {
	var b strings.Builder
	h.mu.Lock()
	defer h.mu.Unlock()
	start := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // the start time of every bubble
	for _, o := range h.ops {
		ret := "?"
		if !o.ret.IsZero() {
			ret = o.ret.Sub(start).String()
		}
		fmt.Fprintf(&b, "%v..%s client %d %s %s node %s tries %d -> offset %d message %d read %d..%d duplicate %v refused %q dialog %d id %x\n", o.call.Sub(start), ret,
			o.client, o.kind, o.room, o.node, o.tries, o.out.Offset, o.out.Result.MessageID, o.out.Result.First, o.out.Result.Last, o.out.Result.Duplicate, o.code, o.dialog, o.id)
	}
	return b.String()
}

// room is the sequential specification of a room: its newest message, and which clients have a session on which node.
type room struct {
	last     uint64
	sessions uint64 // bit client*maxNodes+node
}

const (
	maxNodes   = 8
	maxClients = 8
)

// step is an op as input of the model.
type step struct {
	kind    opKind
	client  int
	node    int
	refused chat.Code
	message uint64 // of a post
	last    uint64 // of a read
	skips   bool   // the post is the first of its room after a recovery, which sets a floor for ids
}

func (s step) bit() uint64 { return 1 << (s.client*maxNodes + s.node) }

// onNode returns the bits of all clients on a node.
func onNode(node int) (m uint64) {
	for c := range maxClients {
		m |= step{client: c, node: node}.bit()
	}
	return m
}

// next is the specification of a room: it reports whether a step is possible, and returns the state after it.
func (r room) next(s step) (bool, room) {
	in := r.sessions&s.bit() != 0
	switch s.kind {
	case opJoin:
		r.sessions |= s.bit()
		return s.refused == "", r
	case opPart:
		if s.refused != "" {
			return s.refused == chat.CodeNotJoined && !in, r
		}
		r.sessions &^= s.bit()
		return in, r
	case opPost:
		if s.refused != "" {
			return s.refused == chat.CodeNotJoined && !in, r
		}
		if s.skips && s.message > r.last {
			r.last = s.message - 1
		}
		r.last++
		return in && r.last == s.message, r
	case opRead:
		return s.refused == "" && r.last == s.last, r
	case opStart, opLose:
		r.sessions &^= onNode(s.node)
		return true, r
	}
	return false, r
}

var model = porcupine.Model{
	Init: func() any { return room{} },
	Step: func(state, input, _ any) (bool, any) { return state.(room).next(input.(step)) },
	DescribeOperation: func(input, _ any) string {
		s := input.(step)
		return fmt.Sprintf("%s by %d on n%d: message %d, last %d, %s", s.kind, s.client, s.node+1, s.message, s.last, s.refused)
	},
	DescribeState: func(state any) string {
		return fmt.Sprintf("last %d, sessions %b", state.(room).last, state.(room).sessions)
	},
}

// linear checks for each room that the answers which the clients got fit one order of the commands that respects
// time. If a client never learned the outcome of a command, the log says whether it took effect; it did so some time
// after it was sent.
func (h *history) linear(log []event.Envelope, nodes []*node) error {
	byID := map[event.CommandID][]event.Envelope{}
	floors := map[uint64]bool{}
	for _, e := range log {
		byID[e.Command] = append(byID[e.Command], e)
		if recovered, ok := e.Event.(*event.PoolRecovered); ok && recovered.IDFloor > 0 {
			floors[recovered.IDFloor] = true
		}
	}
	number := map[event.NodeID]int{}
	for i, n := range nodes {
		number[n.id] = i
	}
	seen := h.seen(byID)
	rooms := map[event.RoomID][]porcupine.Operation{}
	var pool []porcupine.Operation // concerns all rooms
	for _, o := range h.all() {
		if o.kind == opSetup {
			continue
		}
		s := step{kind: o.kind, client: max(o.client, 0), node: number[o.node], refused: o.code, message: o.out.Result.MessageID, last: o.out.Result.Last}
		effect := byID[o.id]
		ret := int64(math.MaxInt64)
		if !o.ret.IsZero() {
			ret = o.ret.UnixNano()
		}
		if len(effect) == 0 && (o.ret.IsZero() || o.kind == opStart || o.kind == opLose) {
			continue // no effect, and no client got an answer
		}
		if len(effect) > 0 {
			e := effect[0]
			s.node = number[e.Node]
			ret = min(ret, seen(e.Offset))
			switch v := e.Event.(type) {
			case *event.Posted:
				s.message, s.skips = v.MessageID, floors[v.MessageID-1]
			case *event.HistoryRead:
				s.last = v.Last
			}
		}
		operation := porcupine.Operation{ClientId: o.client + 1, Input: s, Call: o.call.UnixNano(), Return: ret}
		if o.room == "" {
			pool = append(pool, operation)
		} else {
			rooms[o.room] = append(rooms[o.room], operation)
		}
	}
	for id, ops := range rooms {
		switch porcupine.CheckOperationsTimeout(model, append(ops, pool...), time.Minute) {
		case porcupine.Illegal:
			return fmt.Errorf("the answers that clients got in room %s fit no order of the commands (not linearizable)", id)
		case porcupine.Unknown:
			return fmt.Errorf("room %s: a minute was not enough to check whether the answers that clients got fit an order of the commands", id)
		}
	}
	return nil
}

// seen returns a function with the time at which the event at an offset had taken effect at the latest: somebody got the answer
// to a command whose event comes later in the log. Operations without an answer would otherwise have no end, and the search
// for an order would take too long.
func (h *history) seen(byID map[event.CommandID][]event.Envelope) func(event.Offset) int64 {
	answered := map[event.Offset]int64{}
	for _, o := range h.all() {
		if effect := byID[o.id]; len(effect) > 0 && !o.ret.IsZero() {
			answered[effect[0].Offset] = o.ret.UnixNano()
		}
	}
	offsets := slices.Sorted(maps.Keys(answered))
	for i := len(offsets) - 2; i >= 0; i-- {
		answered[offsets[i]] = min(answered[offsets[i]], answered[offsets[i+1]])
	}
	return func(o event.Offset) int64 {
		if i, _ := slices.BinarySearch(offsets, o); i < len(offsets) {
			return answered[offsets[i]]
		}
		return math.MaxInt64
	}
}
