package age

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/bench/company"
	"parley/app/internal/bench/consolepages"
	"parley/compliance"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/sampletext"
	"parley/internal/views/eventindex"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

const (
	firstNode = "n1"
	feedName  = "archive"
	feedEvery = time.Hour
)

var (
	nodeOrigin  = chat.Origin{By: event.NodePrincipal(firstNode), Node: firstNode}.AsPool()
	adminOrigin = chat.Origin{By: "admin:admin", Node: firstNode, Trusted: true}
)

// history plays the days of a firm, and the duties that a node has meanwhile.
type history struct {
	*leader
	firm *firm
	text *sampletext.Text

	origins  []chat.Origin    // by person
	signIns  []event.SignInID // by person: the present one by SIP
	roomIDs  []event.RoomID
	messages int

	nextDuties time.Time
	roots      *eventindex.Roots
	expiring   [][]message // by room, the oldest first; only where the retention is short

	feed     compliance.Adapter
	feedDir  string
	feedBase *chat.State // at the last event that was delivered
	feedSeen event.Offset
	feedFile string // the newest
}

// message is what retention needs to know of one.
type message struct {
	ref event.MessageRef
	at  event.Time
}

func newHistory(l *leader, f *firm, feed compliance.Adapter, feedDir string) *history {
	h := &history{leader: l, firm: f, text: sampletext.NewText(1), feed: feed, feedDir: feedDir,
		feedBase: chat.NewStateToRead(), signIns: make([]event.SignInID, len(f.roomsOf)),
		expiring: make([][]message, len(f.members)), roots: eventindex.NewRoots(l.log)}
	for person := range f.roomsOf {
		device := event.Endpoint(fmt.Sprintf("%010x", uint32(person)*2654435761))
		h.origins = append(h.origins,
			chat.Origin{By: company.User(person), Endpoint: device, Node: firstNode, Incarnation: 1})
	}
	for room := range f.members {
		h.roomIDs = append(h.roomIDs, company.RoomID(room))
	}
	return h
}

// begin forms the pool and creates the firm.
func (h *history) begin(at time.Time, poolURI string, secret func(event.Principal) event.Secret) error {
	h.advanceTo(at)
	h.nextDuties = at.Add(feedEvery)
	for _, c := range []chat.Command{
		&chat.FormPool{Domain: company.Domain, PoolURI: poolURI}, h.nodeStart(), h.keyRenewal(),
		&chat.ClaimFeed{Feed: feedName},
	} {
		if _, err := h.submit(nodeOrigin, c); err != nil {
			return err
		}
	}
	for _, c := range h.firm.directory(secret) {
		if _, err := h.submit(adminOrigin, c); err != nil {
			return err
		}
	}
	return nil
}

func (h *history) nodeStart() chat.Command { return &chat.StartNode{Version: h.format[1:] + ".0"} }

func (h *history) keyRenewal() chat.Command {
	renew := new(chat.RenewCommandKey)
	h.fillRandom(renew.Key[:])
	return renew
}

// playDay plays a working day that begins at a midnight.
func (h *history) playDay(ctx context.Context, date time.Time, ago int) error {
	for _, a := range h.firm.workingDay(ago) {
		if err := h.passTime(ctx, date.Add(a.at)); err != nil {
			return err
		}
		for _, c := range h.commandsOf(a) {
			origin := h.originOf(a, c)
			h.fillRandom(origin.ID[:])
			result, err := h.submit(origin, c)
			if err != nil {
				return err
			}
			if a.kind == post && a.room >= h.firm.chatter {
				ref := event.MessageRef{MessageID: result.MessageID, Offset: h.state.Offset()}
				h.expiring[a.room] = append(h.expiring[a.room], message{ref, h.now})
			}
		}
	}
	return nil
}

// originOf returns who gives a command of an act.
func (h *history) originOf(a act, c chat.Command) chat.Origin {
	origin := h.origins[a.person]
	if _, byNode := c.(*chat.CloseSignIns); byNode {
		return nodeOrigin
	}
	if in, ok := c.(*chat.SignIn); ok && in.Door == event.DoorPage {
		origin.Endpoint = event.Endpoint("web-" + in.ID)
	}
	return origin
}

// commandsOf returns the commands that a front submits for an act.
func (h *history) commandsOf(a act) []chat.Command {
	room := h.roomIDs[a.room]
	var own []event.RoomID
	if a.kind == connect || a.kind == disconnect {
		for _, r := range h.firm.roomsOf[a.person] {
			own = append(own, h.roomIDs[r])
		}
	}
	switch a.kind {
	case connect:
		in := h.signIn(a.person, event.DoorSIP, "UCCAPI/15.0.5049.1000 OC/15.0.5049.1000 (Microsoft Lync)")
		in.Scheme, h.signIns[a.person] = "ntlm/tls", in.ID
		return []chat.Command{in, &chat.Join{Rooms: own, Batch: true}}
	case readHistory:
		return []chat.Command{&chat.ReadHistory{Room: room}}
	case post:
		text := h.text.Message()
		if h.messages++; h.messages%consolepages.RareEvery == 0 {
			text += " " + consolepages.RareWord
		}
		return []chat.Command{&chat.Post{Room: room, Text: text}}
	case openBrowser:
		in := h.signIn(a.person, event.DoorPage, "Mozilla/5.0 (Windows NT 10.0; Win64; x64) Firefox/140.0")
		in.SHA256, in.Expires = make([]byte, sha256.Size), h.now+event.Time(day/2)
		h.fillRandom(in.SHA256)
		return []chat.Command{in}
	case markRead:
		shown, _ := h.state.Room(room)
		return []chat.Command{&chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: shown.LastMessage}}
	default:
		signOut := chat.SignOut{User: h.origins[a.person].By, ID: string(h.signIns[a.person])}
		end := &chat.CloseSignIns{SignIns: []chat.SignOut{signOut}}
		return []chat.Command{&chat.Part{Rooms: own, Reason: event.PartAsked}, end}
	}
}

func (h *history) signIn(person int, door event.Door, client string) *chat.SignIn {
	address := fmt.Sprintf("10.%d.%d.%d", person>>16, person>>8&255, person&255)
	return &chat.SignIn{ID: chat.SignInIDOf(h.random.Uint64()), Door: door, Address: address, Client: client}
}

// passTime moves the clock to a time, and does the node's duties of each hour on the way. The daily key for commands
// leaves no gap between events that a node would take for a leap of its clock.
func (h *history) passTime(ctx context.Context, to time.Time) error {
	for ; !h.nextDuties.After(to); h.nextDuties = h.nextDuties.Add(feedEvery) {
		h.advanceTo(h.nextDuties)
		if _, err := h.submit(nodeOrigin, h.keyRenewal()); err != nil {
			return err
		}
		if err := h.purge(); err != nil {
			return err
		}
		if h.nextDuties.Hour() == 0 {
			if err := h.commitIndex(ctx); err != nil {
				return fmt.Errorf("record a root of the index: %w", err)
			}
		}
		if err := h.deliverAll(ctx); err != nil {
			return fmt.Errorf("deliver the feed: %w", err)
		}
	}
	h.advanceTo(to)
	return ctx.Err()
}

// pauseAt moves the clock to a time, and leaves the log as an idle node would. It then calls inspect, unless it is nil.
func (h *history) pauseAt(ctx context.Context, at time.Time, inspect func(*log.Log) error) error {
	if err := h.passTime(ctx, at); err != nil {
		return err
	}
	if err := h.commit(); err != nil {
		return err
	}
	if _, err := h.log.Erase(ctx, h.feedBase.Offset()); err != nil {
		return fmt.Errorf("erase the texts of expired messages: %w", err)
	}
	if inspect == nil {
		return nil
	}
	return inspect(h.log)
}

// commitIndex records a root of the verifiable index.
func (h *history) commitIndex(ctx context.Context) error {
	if _, err := h.submit(nodeOrigin, &chatcmd.MarkIndex{Version: eventindex.Version}); err != nil {
		return err
	}
	if err := h.commit(); err != nil {
		return err
	}
	marker := h.state.Offset()
	root, err := h.roots.At(ctx, marker)
	if err == nil {
		_, err = h.submit(nodeOrigin, &chatcmd.CommitIndex{Marker: marker, Root: root, Version: eventindex.Version})
	}
	return err
}

// purge removes the messages that have expired.
func (h *history) purge() error {
	until := holds.ExpiredUpTo(h.now, chatterRetention)
	for room, messages := range h.expiring {
		expired := slices.IndexFunc(messages, func(m message) bool { return m.at > until })
		if expired < 0 {
			expired = len(messages)
		}
		if expired == 0 {
			continue
		}
		first, last := messages[0].ref, messages[expired-1].ref
		command := &chat.PurgeMessages{Room: h.roomIDs[room], First: first, Last: last, Until: until}
		if _, err := h.submit(nodeOrigin, command); err != nil {
			return err
		}
		h.expiring[room] = messages[expired:]
	}
	return nil
}

// deliverAll delivers the new events, unless these are only the feed's own.
func (h *history) deliverAll(ctx context.Context) error {
	head := h.state.Offset()
	if head == h.feedSeen {
		return nil
	}
	for h.feedBase.Offset() < head {
		first := h.feedBase.Offset() + 1
		if err := h.deliver(ctx, first, min(head, first+compliance.DefaultMaxEvents-1)); err != nil {
			return err
		}
	}
	h.feedSeen = h.state.Offset()
	return nil
}

// deliver writes one file of the feed. It removes the file before, as an archive does that collects the files.
func (h *history) deliver(ctx context.Context, first, last event.Offset) error {
	const epoch = 1
	begin := &chat.CutFeed{Feed: feedName, Epoch: epoch, First: first, Last: last}
	if _, err := h.submit(nodeOrigin, begin); err != nil {
		return err
	}
	if err := h.commit(); err != nil {
		return err
	}
	cut, run, err := compliance.NewCut(feedName, first, last, h.feedBase, h.log, nil)
	if err != nil {
		return err
	}
	feed, _ := h.state.Feed(feedName)
	file, err := h.feed.Deliver(ctx, cut.In(feed.CutFormat), run)
	if err != nil {
		return err
	}
	h.feedBase = cut.State()
	receipt := event.FeedReceipt{Feed: feedName, Epoch: epoch, First: first, Last: last}
	if !file.Empty() {
		receipt.Name, receipt.Bytes, receipt.SHA256 = file.Name, file.Bytes, file.SHA256[:]
		if h.feedFile != "" {
			if err := os.Remove(filepath.Join(h.feedDir, h.feedFile)); err != nil {
				return err
			}
		}
		h.feedFile = file.Name
	}
	_, err = h.submit(nodeOrigin, &chat.ReceiptFeed{Receipt: receipt})
	return err
}
