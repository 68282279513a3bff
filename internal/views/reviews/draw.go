package reviews

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"math/bits"
	"slices"

	"parley/log/event"
)

// draw picks the sample of a period, as docs/spec/supervision-format.md specifies. Its memory follows the sample,
// not the population.
type draw struct {
	mac           hash.Hash
	rate, atLeast uint64

	byRate []candidate
	lowest map[event.Principal][]ranked // of each author, ascending
}

type ranked struct {
	value uint64
	candidate
}

func newDraw(seed, chain []byte, rate, atLeast uint64) *draw {
	key := sha256.Sum256(slices.Concat(seed, chain))
	return &draw{
		mac: hmac.New(sha256.New, key[:]), rate: rate, atLeast: atLeast, lowest: map[event.Principal][]ranked{},
	}
}

func (d *draw) add(message candidate) {
	d.mac.Reset()
	d.mac.Write(binary.BigEndian.AppendUint64(nil, uint64(message.offset)))
	next := ranked{binary.BigEndian.Uint64(d.mac.Sum(nil)), message}
	if scaled, _ := bits.Mul64(next.value, event.WholeSample); scaled < d.rate {
		d.byRate = append(d.byRate, message)
	}
	lowest := d.lowest[message.author]
	place, _ := slices.BinarySearchFunc(lowest, next, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.offset, b.offset))
	})
	if uint64(place) < d.atLeast {
		lowest = slices.Insert(lowest, place, next)
		d.lowest[message.author] = lowest[:min(uint64(len(lowest)), d.atLeast)]
	}
}

// sample returns the drawn messages, by offset.
func (d *draw) sample() []candidate {
	drawn := d.byRate
	for _, ofAuthor := range d.lowest {
		for _, message := range ofAuthor {
			drawn = append(drawn, message.candidate)
		}
	}
	slices.SortFunc(drawn, func(a, b candidate) int { return cmp.Compare(a.offset, b.offset) })
	return slices.Compact(drawn)
}
