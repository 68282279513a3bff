// Package receipts collects what the SIP devices of a node have acknowledged, and records it in few events.
package receipts

import (
	"cmp"
	"log/slog"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/rules/chatcmd"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
)

// Pool is what a Recorder needs of a node.
type Pool interface {
	Submit(r chat.Request, done func(chat.Outcome, error))
	State() *chat.State
}

// Recorder keeps receipts until they are flushed. If the node dies before that, the messages count as possibly
// received. Its methods are safe for concurrent use.
type Recorder struct {
	pool   Pool
	origin chat.Origin
	logger *slog.Logger

	// submitting is locked from taking receipts until the pool has them. Otherwise a flush could find none and return,
	// and its caller's next command would overtake them.
	submitting panics.Mutex

	mu      panics.Mutex
	waiting map[event.Principal][]entry
	flushed time.Time
	round   round
}

// entry is all that waits for one device and room.
type entry struct {
	user    event.Principal
	device  received.Device
	room    event.RoomID
	receipt event.Receipt

	answer    uint64
	displayed []event.MessageRange // before the answer
}

// NewRecorder returns the recorder of a node.
func NewRecorder(pool Pool, node event.NodeID, logger *slog.Logger) *Recorder {
	origin := chat.Origin{By: event.NodePrincipal(node), Node: node}.AsPool()
	return &Recorder{pool: pool, origin: origin, logger: logger, waiting: map[event.Principal][]entry{}}
}

// Add adds the receipt of a device. It does not keep the receipt.
func (r *Recorder) Add(user event.Principal, endpoint event.Endpoint, room event.RoomID, receipt *event.Receipt) {
	r.add(&entry{user: user, device: received.DeviceOf(endpoint), room: room, receipt: *receipt})
}

// Answered notes a message that a user has written on a SIP device. It marks as read what that sign-in has displayed.
func (r *Recorder) Answered(user event.Principal, room event.RoomID, message uint64, displayed *Displayed) {
	r.add(&entry{user: user, room: room, answer: message, displayed: displayed.In(room)})
}

func (r *Recorder) add(added *entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	entries := r.waiting[added.user]
	i := slices.IndexFunc(entries, func(e entry) bool { return e.device == added.device && e.room == added.room })
	if i < 0 {
		i, entries = len(entries), append(entries, entry{user: added.user, device: added.device, room: added.room})
		r.waiting[added.user] = entries
	}
	e := &entries[i]
	received.Merge(&e.receipt, &added.receipt)
	e.answer, e.displayed = max(e.answer, added.answer), received.AddRanges(e.displayed, added.displayed...)
}

// FlushUser submits the receipts of a user, so that the leader gets them before the node's next command.
func (r *Recorder) FlushUser(user event.Principal) {
	r.submitting.Lock()
	defer r.submitting.Unlock()
	r.mu.Lock()
	entries := r.waiting[user]
	delete(r.waiting, user)
	r.mu.Unlock()
	r.submit(entries, func() {})
}

// Flush submits all receipts.
func (r *Recorder) Flush() {
	r.submitting.Lock()
	defer r.submitting.Unlock()
	r.mu.Lock()
	waiting := r.waiting
	r.waiting, r.flushed = map[event.Principal][]entry{}, time.Now()
	r.mu.Unlock()
	all := make([]entry, 0, len(waiting))
	for _, entries := range waiting {
		all = append(all, entries...)
	}
	r.submit(all, func() {})
}

// A command gets no further group when it has reached one of these sizes.
const (
	maxGroups = 500
	maxUsers  = 5000
)

// submit calls answered after the result of its last command. Without entries there is no command.
func (r *Recorder) submit(entries []entry, answered func()) {
	groups := groupsOf(entries)
	for len(groups) > 0 {
		count := 0
		for users := 0; count < min(len(groups), maxGroups) && users < maxUsers; count++ {
			users += len(groups[count].Users)
		}
		command := &chatcmd.RecordReceipts{Groups: groups[:count]}
		groups = groups[count:]
		isLast := len(groups) == 0
		r.pool.Submit(chat.Request{Origin: r.origin, Command: command}, func(_ chat.Outcome, err error) {
			switch {
			case err == nil:
			case chat.AsRefusal(err).Code == chat.CodeUnavailable:
				r.keepForNextFlush(command.Groups)
			default:
				r.logger.Warn("receipts of SIP devices were not recorded, so their messages count as possibly received",
					"error", err)
			}
			if isLast {
				answered()
			}
		})
	}
}

func (r *Recorder) keepForNextFlush(groups []chatcmd.ReceiptGroup) {
	for _, group := range groups {
		for i, user := range group.Users {
			r.add(&entry{user: user, device: received.Device(group.Devices[i]), room: group.Room,
				receipt: group.Receipt, answer: group.Answer, displayed: group.Displayed})
		}
	}
}

// groupsOf puts equal receipts into one group, which becomes one event. Each answer has a group of its own, so that its
// author's receipt needs no event of its own.
func groupsOf(entries []entry) (groups []chatcmd.ReceiptGroup) {
	compare := func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.room, b.room), received.Compare(&a.receipt, &b.receipt))
	}
	slices.SortFunc(entries, func(a, b entry) int { return compare(&a, &b) })
	var answers []chatcmd.ReceiptGroup
	for i := range entries {
		e := &entries[i]
		if e.answer != 0 {
			answers = append(answers, chatcmd.ReceiptGroup{Room: e.room, Answer: e.answer, Displayed: e.displayed,
				Users: []event.Principal{e.user}, Devices: []uint64{uint64(e.device)}})
		}
		if received.Compare(&e.receipt, &event.Receipt{}) == 0 {
			continue
		}
		if len(groups) == 0 || compare(&entries[i-1], e) != 0 {
			groups = append(groups, chatcmd.ReceiptGroup{Room: e.room, Receipt: e.receipt})
		}
		last := &groups[len(groups)-1]
		last.Users, last.Devices = append(last.Users, e.user), append(last.Devices, uint64(e.device))
	}
	return append(groups, answers...)
}
