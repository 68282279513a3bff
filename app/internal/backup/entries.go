// Package backup copies the committed log of a pool into a directory or a bucket, also on a schedule, checks such a backup, and
// makes a new pool from it.
//
// The first file of a backup contains the log from the beginning, and each later file continues where the previous file
// ended. Raft entries are copied byte for byte, so the hash chain can be verified. Files that users have shared in
// rooms are stored in separate backup files.
//
// After its header a backup file is a sequence of items. Each item consists of one byte for its kind, its length as a
// uvarint, and its content. A node that is asked for a backup answers with the same kind of sequence.
package backup

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sort"
	"strconv"
	"strings"
	"time"

	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/log/wire"
)

// Kinds of items.
const (
	itemEntry = 'e' // a log entry
	itemEnd   = 'm' // an end, after the entries, as JSON
	itemKeys  = 'k' // the pool's signing keys; only in encrypted files
	itemSum   = 's' // SHA-256 of the items before it and of the file's header; the last item of a file

	itemContent = 'c' // SHA-256 of the content of a shared file, which follows
	itemPiece   = 'p' // the next bytes of the content
	itemShared  = 'f' // Shared, after the contents, as JSON; not in files

	itemLocked = 'l' // the sealed key, or nothing; all that follows is encrypted; not in files
)

// maxItem limits an item in bytes. An entry has at most event.MaxEntryBytes, and a little for its frame.
const maxItem = event.MaxEntryBytes + 1<<16

// Mark is a position in a pool's history. The zero value is the beginning.
type Mark struct {
	Entry event.Index  `json:"entry"` // index of the last entry
	Term  uint64       `json:"term"`  // of that entry
	Event event.Offset `json:"event"` // offset of the last event
	Chain string       `json:"chain"` // after that event, in hex
	At    event.Time   `json:"at"`    // of that event, in nanoseconds

	Corrected event.Correction `json:"corrected,omitzero"` // the last correction of the clock up to that event
}

// String returns the mark as ParseMark reads it, without its time.
func (m Mark) String() string { return fmt.Sprintf("%d.%d.%d.%s", m.Entry, m.Term, m.Event, m.Chain) }

// followCorrections replaces the log time of a mark by the true time, if the clock was corrected before.
func (m *Mark) followCorrections(l *log.Log) (err error) {
	for _, c := range l.Corrections() {
		if c.Offset <= m.Event {
			m.Corrected = c
		}
	}
	if m.Corrected.Offset != 0 {
		m.At, err = l.TimeOf(m.Event)
	}
	return err
}

// end says where the copied entries end.
type end struct {
	Mark
	Domain   string   `json:"domain"`             // of the pool
	Timeline uint64   `json:"timeline,omitempty"` // the last one that begins in the entries
	Fork     string   `json:"fork,omitempty"`     // see Header
	Unerased Unerased `json:"unerased,omitzero"`
	Oldest   string   `json:"oldest,omitempty"` // the oldest release that may read the entries; see event.OldestRelease
}

// Unerased describes the removals and purges in a copy that the node had not carried out when the copy began. The copy may
// have their texts. It cannot leave them out, because the feeds of a restored pool must deliver them.
type Unerased struct {
	First event.Offset `json:"first"` // of these events; 0: there are none
	Last  event.Offset `json:"last"`
	Feeds []string     `json:"feeds,omitempty"` // that have not delivered the last one; not known of a stopped node
}

// erases reports whether events of a kind have texts erased.
func erases(k event.Kind) bool {
	return k.Traits().Erases == event.Yes
}

// same reports whether two marks are the same position of the same history.
func (m Mark) same(o Mark) bool { return m.String() == o.String() }

// ParseMark reads a mark. An empty text is the beginning.
func ParseMark(text string) (m Mark, err error) {
	if text == "" {
		return m, nil
	}
	bad := fmt.Errorf("%q is not the end of a backup; write it as ENTRY.TERM.EVENT.CHAIN", text)
	parts := strings.Split(text, ".")
	if len(parts) != 4 {
		return m, bad
	}
	var n [3]uint64
	for i := range n {
		if n[i], err = strconv.ParseUint(parts[i], 10, 64); err != nil {
			return m, bad
		}
	}
	if b, err := hex.DecodeString(parts[3]); err != nil || len(b) != len(event.Chain{}) {
		return m, bad
	}
	return Mark{Entry: event.Index(n[0]), Term: n[1], Event: event.Offset(n[2]), Chain: parts[3]}, nil
}

// record is a log entry in an item.
type record struct{ log.Record }

// Code implements wire.Message.
func (r *record) Code(c *wire.Coder) {
	wire.Uint(c, 1, &r.Index)
	wire.Uint(c, 2, &r.Term)
	wire.Uint(c, 3, &r.Type)
	c.Bytes(4, &r.Data)
	c.Bytes(5, &r.Extensions)
	var at int64
	if !r.AppendedAt.IsZero() {
		at = r.AppendedAt.UnixNano()
	}
	if wire.Int(c, 6, &at); c.Reading() && at != 0 {
		r.AppendedAt = time.Unix(0, at)
	}
}

func writeItem(w io.Writer, kind byte, content []byte) error {
	head := binary.AppendUvarint([]byte{kind}, uint64(len(content)))
	if _, err := w.Write(head); err != nil {
		return err
	}
	_, err := w.Write(content)
	return err
}

// readItem reads an item. The content is in buf if that is large enough.
func readItem(r *bufio.Reader, buf []byte) (kind byte, content []byte, err error) {
	if kind, err = r.ReadByte(); err != nil {
		return 0, nil, err
	}
	n, err := binary.ReadUvarint(r)
	if err != nil {
		return 0, nil, unexpected(err)
	}
	if n > maxItem {
		return 0, nil, class.Errorf(event.ErrCorrupt, "an item has %d bytes, more than the maximum of %d", n, maxItem)
	}
	if uint64(cap(buf)) < n {
		buf = make([]byte, n)
	}
	_, err = io.ReadFull(r, buf[:n])
	return kind, buf[:n], unexpected(err)
}

// announce tells a writer how far a copy will go, if the writer records what it is sent.
func announce(w io.Writer, last event.Offset) error {
	if w, ok := w.(interface{ UpTo(event.Offset) error }); ok {
		return w.UpTo(last)
	}
	return nil
}

func unexpected(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// ErrHistory says that a log does not continue the history of a backup.
var ErrHistory = errors.New("the log does not continue this backup")

// Continues checks that a log continues the history that ended at a mark.
func Continues(l *log.Log, m Mark) error {
	if m.Entry == 0 {
		return nil
	}
	if head := l.Head(); head.Index < m.Entry || head.Offset < m.Event {
		if head.Index > 0 {
			e, err := l.Outline(min(head.Index, m.Entry))
			if err != nil {
				return err
			}
			if e.Term > m.Term { // terms never fall in one history, and a recovery raises them
				return fmt.Errorf("%w: the backup belongs to another pool, or this pool lost the end of the backup, event %d, when it was recovered or restored. "+
					"Keep the backup, and begin one in a new directory", ErrHistory, m.Event)
			}
		}
		return fmt.Errorf("%w: the log ends at event %d, and the backup at event %d. If this node is behind (`parley pool status`), try again later; "+
			"if a server was put back to an old copy of its disk, stop it and run `parley pool recover`; "+
			"otherwise begin a backup in a new directory", ErrHistory, head.Offset, m.Event)
	}
	e, err := l.Outline(m.Entry)
	if err != nil {
		return err
	}
	same := e.Term == m.Term
	if same && m.Event > 0 {
		run, err := l.Read(m.Event, 1)
		if err != nil {
			return err
		}
		same = len(run) == 1 && run[0].Chain.String() == m.Chain
	}
	next, err := l.Read(m.Event+1, 1)
	if err != nil {
		return err
	}
	if len(next) == 1 {
		// Otherwise a pool that was restored to try it would continue the backup of the other one.
		r, ok := next[0].Event.(*event.PoolRecovered)
		same = same && (!ok || len(r.Lost) > 0)
	}
	if !same {
		return fmt.Errorf("%w: their events differ at event %d, or at an earlier one. The pool was recovered or restored after the backup, or the backup belongs to another pool. "+
			"If a server was put back to an old copy of its disk, stop it and run `parley pool recover`; "+
			"otherwise begin a backup in a new directory", ErrHistory, m.Event)
	}
	return nil
}

// Copy writes the committed entries after a mark, and the position at which they end. It verifies every entry, and
// returns the offset of the last event.
//
// The log may erase the texts of removed messages while Copy reads it. A missing text counts as damage unless a later
// event removes it. So Copy continues until the copy also has the removals of all texts that it lacks.
//
// behind returns the feeds for which the erasure of a removal waits. It may be nil.
func Copy(ctx context.Context, l *log.Log, after Mark, behind func(event.Offset) []string, w io.Writer) (event.Offset, error) {
	return copyLog(ctx, l, after, behind, w, nil)
}

// copyLog is Copy. If damage is not nil, it gets the error for the first damaged entry, and the copy ends before that.
func copyLog(ctx context.Context, l *log.Log, after Mark, behind func(event.Offset) []string, w io.Writer, damage *error) (event.Offset, error) {
	if err := Continues(l, after); err != nil {
		return 0, err
	}
	next, last := after.Entry+1, after
	var audit event.Auditor
	var unerased Unerased
	var timeline uint64
	var began event.Offset // the first event of that timeline
	done := l.Erased()
	for {
		head := l.Head()
		if err := announce(w, head.Offset); err != nil {
			return 0, err
		}
		erased := false
		for ; next <= head.Index; next++ {
			if err := ctx.Err(); err != nil {
				return 0, err
			}
			r, told, err := verified(l, next, &audit)
			if damage != nil && errors.Is(err, event.ErrCorrupt) {
				*damage = err
				head = headBefore(l, next)
				break
			}
			if err != nil {
				return 0, err
			}
			for i := range told {
				e := &told[i]
				erased = erased || e.Erased
				recovered, ok := e.Event.(*event.PoolRecovered)
				if ok && recovered.Timeline > timeline && !recovered.ExtendsLoss() {
					timeline, began = recovered.Timeline, e.Offset
				}
				if e.Offset > done && erases(e.Kind()) {
					unerased.First, unerased.Last = cmp.Or(unerased.First, e.Offset), e.Offset
				}
			}
			if err := writeItem(w, itemEntry, wire.Marshal(&record{r})); err != nil {
				return 0, err
			}
			last.Entry, last.Term = next, r.Term
		}
		last.Event, last.At = head.Offset, head.At
		if head.Offset > 0 {
			last.Chain = head.Chain.String()
		}
		if err := last.followCorrections(l); err != nil {
			return 0, err
		}
		if !erased || l.Head().Index == head.Index || damage != nil && *damage != nil {
			break
		}
	}
	if unerased.Last != 0 && behind != nil {
		unerased.Feeds = behind(unerased.Last)
	}
	stop := end{Mark: last, Timeline: timeline, Unerased: unerased}
	var err error
	if stop.Oldest, err = l.OldestRelease(last.Entry); err != nil {
		return 0, err
	}
	if stop.Fork, err = chainBefore(l, began); err != nil {
		return 0, err
	}
	first, err := l.Read(1, 1)
	if err != nil {
		return 0, err
	}
	if len(first) == 1 {
		if f, ok := first[0].Event.(*event.PoolFormed); ok {
			stop.Domain = f.Domain
		}
	}
	b, err := json.Marshal(stop)
	if err != nil {
		return 0, err
	}
	return last.Event, writeItem(w, itemEnd, b)
}

// verified returns a log entry whose events are as they were written, and those of them that are erased, erase others
// or begin a timeline.
func verified(l *log.Log, i event.Index, audit *event.Auditor) (r log.Record, told []event.Envelope, err error) {
	if r, err = l.Record(i); err != nil || r.Type != 0 {
		return r, nil, err
	}
	h, bodies, err := event.Split(r.Data)
	if err != nil {
		return r, nil, fmt.Errorf("entry %d: %w", i, err)
	}
	wanted := func(k event.Kind) bool { return erases(k) || k == event.KindPoolRecovered }
	_, told, err = audit.Audit(h, bodies, i, wanted, nil)
	if err != nil {
		return r, nil, fmt.Errorf("entry %d: %w", i, err)
	}
	return r, told, nil
}

// headBefore returns the last event before a damaged entry.
func headBefore(l *log.Log, damaged event.Index) (h log.Head) {
	at := func(o event.Offset) *event.Envelope {
		run, err := l.Read(o, 1)
		if err != nil || len(run) == 0 || run[0].Index >= damaged {
			return nil
		}
		return &run[0]
	}
	n := sort.Search(int(l.Head().Offset), func(i int) bool { return at(event.Offset(i)+1) == nil })
	if e := at(event.Offset(n)); n > 0 && e != nil {
		h = log.Head{Index: e.Index, Offset: e.Offset, Chain: e.Chain, At: e.At}
	}
	return h
}
