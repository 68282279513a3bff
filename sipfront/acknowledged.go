package sipfront

import (
	"slices"

	"parley/internal/base/panics"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/sipfront/commands"
	"parley/sipfront/xccos"
)

// pendingReceipts are the receipts of a dialog that wait for the client's answers, oldest first.
type pendingReceipts struct {
	mu  panics.Mutex
	all []pendingReceipt
}

const (
	firstCapacity = 8
	keptCapacity  = 16 // an idle dialog must not keep the memory of its busiest moment
)

type pendingReceipt struct {
	seq     uint32 // it counts when all requests up to this CSeq are accepted
	room    event.RoomID
	receipt *receipt // shared
}

// receipt is what a client's answer means.
type receipt struct {
	event.Receipt
	displayed []event.MessageRange // besides Shown: see receipts.Displayed
}

// expectReceipt records a receipt once the client has accepted all requests that are queued now.
func (d *dialog) expectReceipt(room event.RoomID, receipt *receipt) {
	d.pending.mu.Lock()
	defer d.pending.mu.Unlock()
	if answered, last, open := d.client.conn.Progress(d.dest); open {
		if d.pending.all == nil {
			d.pending.all = make([]pendingReceipt, 0, firstCapacity)
		}
		d.pending.all = append(d.pending.all, pendingReceipt{seq: last, room: room, receipt: receipt})
		d.recordReceiptsLocked(answered)
	}
}

// recordReceipts is called after the client has accepted a request.
func (d *dialog) recordReceipts() {
	d.pending.mu.Lock()
	defer d.pending.mu.Unlock()
	if len(d.pending.all) == 0 {
		return
	}
	if answered, _, open := d.client.conn.Progress(d.dest); open {
		d.recordReceiptsLocked(answered)
	}
}

func (d *dialog) recordReceiptsLocked(answered uint32) {
	all, count := d.pending.all, 0
	for ; count < len(all) && all[count].seq <= answered && !d.failed.Load(); count++ {
		room, receipt := all[count].room, all[count].receipt
		d.client.front.receipts.Add(d.user, d.endpoint, room, &receipt.Receipt)
		if d.reliesOnServer() { // other clients move the read marker themselves
			d.in.displayed.Add(room, receipt.Shown...)
			d.in.displayed.Add(room, receipt.displayed...)
		}
	}
	if d.pending.all = slices.Delete(all, 0, count); len(d.pending.all) == 0 && cap(all) > keptCapacity {
		d.pending.all = nil
	}
}

// liveReceipts are the two receipts for a live message. A dialog that is still catching up on the room must not skip
// its backlog. Nor must a dialog in a direct conversation, where the device's instant messages catch up.
type liveReceipts struct{ caughtUp, catchingUp receipt }

func newLiveReceipts(message uint64, direct bool) *liveReceipts {
	shown := receipt{Receipt: received.Shown(message)}
	r := &liveReceipts{caughtUp: shown, catchingUp: shown}
	if !direct {
		r.caughtUp.Next = message + 1
	}
	return r
}

// expectLive runs on the shard's goroutine, after a live message was queued.
func (d *dialog) expectLive(room event.RoomID, r *liveReceipts) {
	if d.rejoins[room] != nil {
		d.expectReceipt(room, &r.catchingUp)
		return
	}
	d.expectReceipt(room, &r.caughtUp)
}

// expectShown is called after a reply was queued, which may contain messages of the history or of a search.
func (s *shard) expectShown(d *dialog, data *xccos.Data) {
	if data == nil {
		return
	}
	for i := range data.Chans {
		block := &data.Chans[i]
		if len(block.Posts) == 0 {
			continue
		}
		if room, refusal := commands.RoomOf(s.state, block.URI); refusal == nil {
			d.expectReceipt(room, &receipt{Receipt: received.Shown(idsOf(block.Posts)...)})
		}
	}
}

func idsOf(posts []xccos.Post) (ids []uint64) {
	for i := range posts {
		if id := posts[i].ChatID; id != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}
