package lostchanges

import (
	"cmp"
	"context"
	"hash/crc32"
	"slices"
	"sort"

	"parley/log/event"
)

// doubtfulEvent is an archived event whose offset the pool may have used again after a rollback. It is small, because
// there is one for nearly every event of the timeline.
type doubtfulEvent struct {
	offset event.Offset
	chain  uint32 // see chainSum
	isPost bool
}

func chainSum(e *line) uint32 { return crc32.ChecksumIEEE([]byte(e.Chain)) }

// findFork adds the doubtful events that the pool lacks to the lost ones. A chain value depends on all earlier events,
// so a binary search finds the first.
func (b *branch) findFork(ctx context.Context, pool Pool) (err error) {
	slices.SortFunc(b.doubtful, func(x, y doubtfulEvent) int { return cmp.Compare(x.offset, y.offset) })
	firstLost := sort.Search(len(b.doubtful), func(i int) (lost bool) {
		if err == nil {
			lost, err = b.doubtful[i].isLost(ctx, pool)
		}
		return lost
	})
	if err != nil || firstLost == len(b.doubtful) {
		return err
	}
	b.LostFrom = b.doubtful[firstLost].offset
	if firstLost > 0 { // the events between the two may be lost too, and count as a gap
		b.LostFrom = min(b.LostFrom, b.doubtful[firstLost-1].offset+1)
	}
	for _, e := range b.doubtful[firstLost:] {
		b.posted[e.offset] = e.isPost
	}
	return nil
}

func (d doubtfulEvent) isLost(ctx context.Context, pool Pool) (lost bool, err error) {
	lost = true
	err = pool.Events(ctx, d.offset, d.offset, nil, func(raw []byte) error {
		e, err := parseLine(raw)
		lost = chainSum(e) != d.chain
		return err
	})
	return lost, err
}
