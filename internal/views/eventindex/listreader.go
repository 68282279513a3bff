package eventindex

import (
	"context"
	"math/bits"
	"slices"

	"parley/log/event"
)

// subtree is the perfect tree of 1<<level items from the item first on.
type subtree struct {
	first uint64
	level int
}

func (t subtree) size() uint64 { return 1 << t.level }

func (t subtree) halves() [2]subtree {
	return [2]subtree{{t.first, t.level - 1}, {t.first + t.size()/2, t.level - 1}}
}

// treesOf returns the trees of a list with some items, the largest first.
func treesOf(size uint64) (trees []subtree) {
	for first := uint64(0); first < size; first += trees[len(trees)-1].size() {
		trees = append(trees, subtree{first, bits.Len64(size-first) - 1})
	}
	return trees
}

// listReader finds the nodes of one list: high ones in the rows, and low ones from the events.
type listReader struct {
	ctx     context.Context
	prover  *Prover
	subject Subject
	list    List
	head    *listHead

	open *openChunk // the last one whose items were needed
}

// openChunk has what was computed so far of a chunk, or of the items after the last chunk.
type openChunk struct {
	number  uint64
	offsets []event.Offset
	items   [chunkSize]*eventItem
	nodes   map[subtree]node
}

type eventItem struct {
	item
	event event.Envelope
}

func (l *listReader) chunk(number uint64) (*chunk, error) {
	if number == l.head.size/chunkSize {
		return &chunk{offsets: l.head.tail}, nil
	}
	row, ok, err := l.prover.snapshot.rows.Get(chunkKey(l.subject.Name, l.list, number))
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, errDamaged(l.subject)
	}
	return decodeChunk(l.subject, number, row)
}

// sizeAt returns the number of items up to an event.
func (l *listReader) sizeAt(last event.Offset) (uint64, error) {
	// The list may have grown since, but seldom by much, so the search goes backwards.
	for number := l.head.size / chunkSize; ; number-- {
		c, err := l.chunk(number)
		if err != nil {
			return 0, err
		}
		if count, _ := slices.BinarySearch(c.offsets, last+1); count > 0 || number == 0 {
			return number*chunkSize + uint64(count), nil
		}
	}
}

func (l *listReader) node(t subtree) (node, error) {
	if peak := slices.Index(treesOf(l.head.size), t); peak >= 0 {
		return l.head.peaks[peak], nil
	}
	if t.level < chunkLevel {
		return l.lowNode(t)
	}
	c, err := l.chunk((t.first+t.size())/chunkSize - 1)
	if err != nil {
		return node{}, err
	}
	return c.nodes[t.level-chunkLevel], nil
}

func (l *listReader) lowNode(t subtree) (node, error) {
	if t.level == 0 {
		it, err := l.item(t.first)
		if err != nil {
			return node{}, err
		}
		return it.node, nil
	}
	if err := l.openChunkOf(t.first); err != nil {
		return node{}, err
	}
	if known, ok := l.open.nodes[t]; ok {
		return known, nil
	}
	var children [2]node
	for i, half := range t.halves() {
		var err error
		if children[i], err = l.lowNode(half); err != nil {
			return node{}, err
		}
	}
	l.open.nodes[t] = parent(&children[0], &children[1])
	return l.open.nodes[t], nil
}

func (l *listReader) openChunkOf(item uint64) error {
	number := item / chunkSize
	if l.open != nil && l.open.number == number {
		return nil
	}
	if err := l.ctx.Err(); err != nil {
		return err
	}
	c, err := l.chunk(number)
	if err != nil {
		return err
	}
	l.open = &openChunk{number: number, offsets: c.offsets, nodes: map[subtree]node{}}
	return nil
}

func (l *listReader) item(number uint64) (*eventItem, error) {
	if err := l.openChunkOf(number); err != nil {
		return nil, err
	}
	cached := &l.open.items[number%chunkSize]
	if *cached != nil {
		return *cached, nil
	}
	e, err := l.prover.events.read(l.open.offsets[number%chunkSize])
	if err != nil {
		return nil, err
	}
	room, err := l.prover.roomOf(e)
	if err != nil {
		return nil, err
	}
	r := recordOf(e)
	*cached = &eventItem{item: newItem(&r, l.subject.Name, l.list, number, room), event: *e}
	return *cached, nil
}
