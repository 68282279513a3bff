package browser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/botfeed"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
)

// botEventsEvery is the least time between two looks at the rooms of a bot account. Each look that finds something is
// a read in the audit log.
const botEventsEvery = 200 * time.Millisecond

// botEvent is a line of the stream of a bot account.
type botEvent struct {
	Type   string `json:"type"`   // ready, message, changed, skipped or end
	Cursor string `json:"cursor"` // after=CURSOR goes on after this line

	Address string `json:"address,omitempty"` // with ready: of the account
	Reason  string `json:"reason,omitempty"`  // with skipped and end

	Room      event.RoomID `json:"room,omitempty"`
	Direct    bool         `json:"direct,omitempty"`
	Mentioned bool         `json:"mentioned,omitempty"` // the message mentions the account by name
	*view.Message
}

// cursorAt returns the cursor for an offset. It names the pool's history too, because a restore reuses offsets.
func cursorAt(st *chat.State, at event.Offset) string {
	return fmt.Sprintf("%d-%d", st.RecoveryIDFloor(), at)
}

// parseCursor returns the offset after which the stream of a request begins.
func (c *call) parseCursor() (event.Offset, error) {
	if err := c.learn(); err != nil { // the cursor may come from a node that is ahead
		return 0, err
	}
	st, cursor := c.front.cfg.Pool.State(), c.r.URL.Query().Get("after")
	if cursor == "" {
		return st.Offset(), nil
	}
	var idFloor uint64
	var at event.Offset
	if _, err := fmt.Sscanf(cursor, "%d-%d", &idFloor, &at); err != nil || cursor != fmt.Sprintf("%d-%d", idFloor, at) {
		return 0, chat.Refuse(chat.CodeInvalid, "after=%.60q is not the cursor of an event", cursor)
	}
	if idFloor != st.RecoveryIDFloor() || at > st.Offset() {
		return 0, chat.Refuse(chat.CodeConflict,
			"this cursor is from another pool, or from before a restore; connect without after")
	}
	return at, nil
}

// botEvents sends what others write in the rooms and direct conversations of the account, and the messages that
// mention it elsewhere. They come in the order of the log, so one cursor says where to go on, on any node.
func (c *call) botEvents() error {
	f := c.front
	after, err := c.parseCursor()
	if err != nil {
		return err
	}
	if err := f.checkCapacity(c.in.User); err != nil {
		return err
	}
	if err := f.attend(c.device); err != nil {
		return err
	}
	defer f.release(c.device)
	f.cfg.Metrics.streamsOf(c.in.Door).Inc()
	defer f.cfg.Metrics.streamsOf(c.in.Door).Dec()
	endIfSilent(c.r)
	out := c.newStreamWriter()
	c.w.Header().Set("Content-Type", "application/x-ndjson")
	answer.Unbuffered(c.w)
	feed := botfeed.New(c.in.User, after, f.reader, c.gate())
	cursor := func() string { return cursorAt(f.cfg.Pool.State(), after) }
	lines := [][]byte{heardLine(botEvent{Type: "ready", Cursor: cursor(), Address: c.in.User.Address()})}
	for {
		why, ok := out.write(lines, 0)
		if ok {
			after = feed.Offset()
			lines, why = c.nextBotEvents(feed)
		}
		if why == "" && ok && c.r.Context().Err() == nil {
			continue
		}
		out.finish(why)
		if why != "" {
			end := botEvent{Type: "end", Cursor: cursor(), Reason: string(why)}
			_, _ = c.w.Write(heardLine(end)) // the bot may have gone
		}
		return nil
	}
}

// nextBotEvents waits for the next lines of a stream. After a heartbeat's time it returns an empty line.
func (c *call) nextBotEvents(feed *botfeed.Feed) (lines [][]byte, why hub.Reason) {
	f, ctx := c.front, c.r.Context()
	for began := time.Now(); len(lines) == 0 && ctx.Err() == nil; {
		if feed.CaughtUp() {
			_ = wait.Sleep(ctx, botEventsEvery) // the loop notices the end
			c.awaitEventAfter(feed.Offset())
		}
		st := f.cfg.Pool.State()
		switch {
		case f.isClosed():
			return nil, hub.Stopped
		case f.cutOff():
			return nil, noLeader
		case c.device.ended(st):
			return nil, hub.SignedOut
		}
		rooms := listedRooms(st, c.in.User)
		due, err := feed.Next(ctx, st, rooms)
		if err == nil {
			lines, err = c.readBotEvents(st, due)
		}
		if ctx.Err() != nil {
			return nil, ""
		}
		if err != nil {
			return nil, hub.Behind
		}
		for _, room := range feed.NewlySkipped(st, rooms) {
			skipped := botEvent{Type: "skipped", Cursor: cursorAt(st, feed.Offset()), Room: room, Reason: "history_off"}
			lines = append(lines, heardLine(skipped))
		}
		if len(lines) == 0 && time.Since(began) >= c.beatEvery() {
			lines = [][]byte{[]byte("\n")}
		}
	}
	return lines, ""
}

// awaitEventAfter waits until the log has grown, but for a second at most.
func (c *call) awaitEventAfter(at event.Offset) {
	ctx, cancel := context.WithTimeout(c.r.Context(), time.Second)
	defer cancel()
	_ = c.front.commands.Reach(ctx, at+1) // the caller looks in any case
}

// readBotEvents reads some messages as they are now, and returns their lines. What is gone meanwhile has none.
func (c *call) readBotEvents(st *chat.State, due []botfeed.Due) (lines [][]byte, err error) {
	if len(due) == 0 {
		return nil, nil
	}
	if err := c.front.cfg.Admission.Wait(c.r.Context(), admission.Read, 1, admission.Forever); err != nil {
		return nil, err
	}
	wanted := map[event.RoomID][]uint64{}
	for _, one := range due {
		wanted[one.Room] = append(wanted[one.Room], cmp.Or(one.Corrects, one.ID))
	}
	read := map[event.RoomID][]view.Message{}
	for room, ids := range wanted {
		for part := range slices.Chunk(ids, chat.MaxHistory) {
			messages, err := c.some(room, part)
			if err != nil && !errors.Is(err, chat.ErrForbidden) && !errors.Is(err, chat.ErrNotFound) {
				return nil, err
			}
			read[room] = append(read[room], messages...)
		}
	}
	for _, one := range due {
		i := slices.IndexFunc(read[one.Room], func(m view.Message) bool { return m.ID == cmp.Or(one.Corrects, one.ID) })
		if i < 0 || one.Corrects == 0 && read[one.Room][i].Withdrawn {
			continue
		}
		room, _ := st.Room(one.Room)
		line := botEvent{Type: "message", Cursor: cursorAt(st, one.Offset), Room: room.ID, Message: &read[one.Room][i]}
		line.Direct, line.Mentioned = room.Info.Direct != 0, mentionsByName(line.Message, c.in.User)
		if one.Corrects != 0 {
			line.Type = "changed"
		}
		lines = append(lines, heardLine(line))
	}
	return lines, nil
}
