package eventindex

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"parley/log/event"
)

// ErrNoSubject says that no event up to the marker names a room or an address. The index cannot prove that.
var ErrNoSubject = errors.New("the verifiable index does not have it")

// Opening says how much a proof shows of an item. Its value is the form's byte in the proof.
type Opening byte

// The forms of nodes.
const (
	OpenBounds Opening = iota // the offset and the times: the node is pruned
	openInner
	OpenEvent // all, for a reader who gets the event
	OpenTag   // whether it is in a room whose secret the reader gets
	OpenKind  // the tag and the kind, and in DirectContent the start of the conversation
	OpenPlace // the tag, the offset and the times
)

// Query says what a proof shows of a list.
type Query struct {
	// Wanted reports whether events within some bounds may matter to the reader. Other nodes are pruned. It is also
	// asked for single items.
	Wanted func(Bounds) bool
	// Open is called for each wanted item, in the order of the audit log. It must not change the event, which may
	// lack its label and body. start is that of the direct conversation, and is set only in DirectContent.
	Open func(e *event.Envelope, start event.Time) (Opening, error)
}

// Request says what a proof shows of a subject.
type Request struct {
	Subject Subject
	Lists   map[List]Query // the subject's other lists stay hidden
	Secret  bool           // of a room: the reader can recognise the room's items in other lists
}

// Prover writes proofs under the root of a snapshot. One goroutine uses it, for all subjects of one export.
type Prover struct {
	snapshot *Snapshot
	levels   [][]Hash
	rooms    map[event.RoomID]*roomFacts
	events   scatteredReader
}

// Prover returns a new prover.
func (s *Snapshot) Prover() *Prover {
	return &Prover{snapshot: s, levels: s.levels(), rooms: map[event.RoomID]*roomFacts{},
		events: scatteredReader{log: s.log}}
}

// The first byte of a list or a secret in a proof, and of a step of a path.
const (
	partHidden, partOpened = 0, 1
	stepLeft, stepRight    = 0, 1
)

// Prove writes the proof for one subject. If the error is ErrNoSubject, it has written nothing.
func (p *Prover) Prove(ctx context.Context, to io.Writer, r Request) error {
	subject := r.Subject
	position, found := p.snapshot.find(subject)
	if !found {
		return fmt.Errorf("%s: %w", subject, ErrNoSubject)
	}
	for list := range r.Lists {
		if !slices.Contains(subject.lists(), list) {
			return fmt.Errorf("internal error: %s has no list %d", subject, list)
		}
	}
	h, err := p.head(subject)
	if err != nil {
		return err
	}
	w := proofWriter{bufio.NewWriter(to)}
	w.put(byte(subject.Type), appendText(nil, subject.Name))
	salts := saltsOf(subject, &p.snapshot.chain)
	var parts []Hash
	for slot, list := range subject.lists() {
		l := &listReader{ctx: ctx, prover: p, subject: subject, list: list, head: &h.lists[slot]}
		query, opened := r.Lists[list]
		hash, err := l.write(w, salts.parts[slot], query, opened)
		if err != nil {
			return err
		}
		parts = append(parts, hash)
	}
	if subject.Type == TypeRoom {
		secretSalt := salts.parts[len(parts)]
		hash := secretHash(secretSalt, h.secret)
		parts = append(parts, hash)
		if r.Secret {
			w.put(partOpened, secretSalt[:], h.secret[:])
		} else {
			w.put(partHidden, hash[:])
		}
	}
	if subjectHash(subject, parts) != p.levels[0][position] {
		return errDamaged(subject)
	}
	p.writePath(w, position)
	return w.Flush()
}

func errDamaged(s Subject) error {
	return fmt.Errorf("the verifiable index of %s does not agree with the audit log; run `parley projection rebuild "+
		"%s` on this node: %w", s, Name, event.ErrCorrupt)
}

func (p *Prover) writePath(w proofWriter, position int) {
	var count byte
	var steps []byte
	for _, level := range p.levels {
		if sibling := position ^ 1; sibling < len(level) {
			side := byte(stepRight)
			if sibling < position {
				side = stepLeft
			}
			steps = append(append(steps, side), level[sibling][:]...)
			count++
		}
		position /= 2
	}
	w.put(count, steps)
}

func (p *Prover) head(s Subject) (*head, error) {
	row, ok, err := p.snapshot.rows.Get(headKey(s))
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, errDamaged(s)
	}
	h := new(head)
	return h, h.decode(s, row)
}

// roomOf returns the facts of an event's room, nil if it has none.
func (p *Prover) roomOf(e *event.Envelope) (*roomFacts, error) {
	room := RoomOf(e)
	if facts := p.rooms[room]; facts != nil || room == "" {
		return facts, nil
	}
	h, err := p.head(Room(room))
	if err != nil {
		return nil, err
	}
	p.rooms[room] = h.facts()
	return p.rooms[room], nil
}

// proofWriter keeps the first error for Flush.
type proofWriter struct{ *bufio.Writer }

func (w proofWriter) put(first byte, parts ...[]byte) {
	b := append(w.AvailableBuffer(), first)
	for _, part := range parts {
		b = append(b, part...)
	}
	_, _ = w.Write(b) // Flush returns the error
}

// write writes a list as it was at the marker, or only its hash, and returns that hash.
func (l *listReader) write(w proofWriter, listSalt salt, q Query, opened bool) (Hash, error) {
	size, err := l.sizeAt(l.prover.snapshot.Marker)
	if err != nil {
		return Hash{}, err
	}
	if opened {
		w.put(partOpened, listSalt[:], binary.BigEndian.AppendUint64(nil, size))
	}
	var peaks []node
	for _, tree := range treesOf(size) {
		top, err := l.node(tree)
		if err == nil && opened {
			err = l.writeTree(w, tree, &top, q)
		}
		if err != nil {
			return Hash{}, err
		}
		peaks = append(peaks, top)
	}
	hash := listHash(listSalt, size, peaks)
	if !opened {
		w.put(partHidden, hash[:])
	}
	return hash, nil
}

func writePruned(w proofWriter, n *node) {
	bounds := n.bounds.encode()
	w.put(byte(OpenBounds), n.salt[:], bounds[:], n.content[:])
}

func (l *listReader) writeTree(w proofWriter, tree subtree, top *node, q Query) error {
	if !q.Wanted(top.bounds) {
		writePruned(w, top)
		return nil
	}
	if tree.level == 0 {
		return l.writeItem(w, tree.first, top, q)
	}
	var children [2]node
	halves := tree.halves()
	for i, half := range halves {
		var err error
		if children[i], err = l.node(half); err != nil {
			return err
		}
	}
	if parent(&children[0], &children[1]) != *top {
		return errDamaged(l.subject)
	}
	bounds := top.boundsHash()
	w.put(byte(openInner), bounds[:])
	if err := l.writeTree(w, halves[0], &children[0], q); err != nil {
		return err
	}
	return l.writeTree(w, halves[1], &children[1], q)
}

func (l *listReader) writeItem(w proofWriter, number uint64, leaf *node, q Query) error {
	it, err := l.item(number)
	if err != nil {
		return err
	}
	if it.node != *leaf {
		return errDamaged(l.subject)
	}
	var start event.Time
	if l.list == DirectContent {
		start = it.start
	}
	opening, err := q.Open(&it.event, start)
	if err != nil {
		return err
	}
	bounds := it.boundsHash()
	switch opening {
	case OpenBounds:
		writePruned(w, leaf)
	case OpenEvent:
		offset := binary.BigEndian.AppendUint64(nil, uint64(it.event.Offset))
		startBytes := it.appendStart(nil, l.list)
		w.put(byte(opening), offset, it.salt[:], it.tag[:], it.kindSalt[:], it.eventSalt[:], startBytes)
	case OpenTag:
		w.put(byte(opening), bounds[:], it.tag[:], it.kindHash[:])
	case OpenPlace:
		opened := leaf.bounds.encode()
		w.put(byte(opening), leaf.salt[:], opened[:], it.tag[:], it.kindHash[:])
	case OpenKind:
		kind := binary.BigEndian.AppendUint16(nil, uint16(it.kind))
		w.put(byte(opening), bounds[:], it.tag[:], it.kindSalt[:], it.eventHash[:], it.appendStart(kind, l.list))
	default:
		return fmt.Errorf("internal error: an item of the verifiable index cannot have the form %d", opening)
	}
	return nil
}
