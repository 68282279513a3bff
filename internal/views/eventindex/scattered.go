package eventindex

import (
	"crypto/sha256"
	"encoding/binary"

	"parley/log/event"
)

// entryLog is a Log that also returns its entries undecoded. *log.Log is one.
type entryLog interface {
	Entry(event.Offset) (*event.Entry, error)
}

// scatteredReader reads the events of a list, which are far apart. Of the other events in their entries it decodes
// none, and hashes only the earlier ones. An event may lack its label and its body.
type scatteredReader struct {
	log    Log
	entry  *event.Entry  // the last one that was read
	chains []event.Chain // before each of its events, as far as they were needed
}

func (r *scatteredReader) read(o event.Offset) (*event.Envelope, error) {
	entries, ok := r.log.(entryLog)
	if !ok {
		run, err := readEvents(r.log, o, 1)
		if err != nil {
			return nil, err
		}
		return &run[0], nil
	}
	if r.entry == nil || o < r.entry.Base || o > r.entry.Last() {
		entry, err := entries.Entry(o)
		if err != nil {
			return nil, err
		}
		r.entry, r.chains = entry, append(r.chains[:0], entry.Prev)
	}
	position := int(o - r.entry.Base)
	head, err := event.ParseHead(o, r.entry.At, r.entry.Stored(position))
	if err != nil {
		return nil, err
	}
	for i := len(r.chains) - 1; i <= position; i++ {
		r.chains = append(r.chains, chainAfter(&r.chains[i], r.entry, i))
	}
	head.Chain = r.chains[position+1]
	return &head.Envelope, nil
}

// chainAfter returns the chain value after the event at a position, as log/FORMAT.md defines it.
func chainAfter(before *event.Chain, entry *event.Entry, position int) event.Chain {
	const leafDomain, chainDomain, mostEventBytes = 0x00, 0x02, 512
	leaf := sha256.Sum256(append(append(make([]byte, 0, mostEventBytes), leafDomain), entry.Stored(position)...))
	place := binary.BigEndian.AppendUint64(make([]byte, 0, 16), uint64(entry.Base)+uint64(position))
	return sum(chainDomain, before[:], binary.BigEndian.AppendUint64(place, uint64(entry.At)), leaf[:])
}
