package auditindex

import (
	"context"
	"fmt"

	"parley/log/event"
)

// Entries is a Source that also returns its entries undecoded. *log.Log is one.
type Entries interface {
	Source
	// Entry returns the entry that has an event, with its bodies.
	Entry(event.Offset) (*event.Entry, error)
}

// denseEvents is the number of candidates that must be close to each other to be worth decoding whole entries.
const denseEvents = 64

// Skim is Each for a caller that needs neither the Chain nor the Index of an envelope. If the log has Entries, a
// scattered event then costs about the same however many others its entry has.
func (c Candidates) Skim(ctx context.Context, log Source, visit func(*event.Envelope) error) error {
	entries, ok := log.(Entries)
	if !ok {
		return c.Each(ctx, log, visit)
	}
	var entry *event.Entry
	for page := range c.pages() {
		if len(page) >= denseEvents {
			if err := read(ctx, log, page, visit); err != nil {
				return err
			}
			continue
		}
		for _, o := range page {
			err := ctx.Err()
			if err == nil && (entry == nil || o > entry.Last()) {
				entry, err = entries.Entry(o)
			}
			if err != nil {
				return err
			}
			e, err := decodeOne(entry, o)
			if err != nil {
				return err
			}
			if err := visit(e); err != nil {
				return err
			}
		}
	}
	return nil
}

// decodeOne decodes one event of an entry, and checks its label and body against their hashes.
func decodeOne(entry *event.Entry, o event.Offset) (*event.Envelope, error) {
	if o < entry.Base || o > entry.Last() {
		return nil, fmt.Errorf("event %d is not in the entry that should have it: %w", o, event.ErrCorrupt)
	}
	i := int(o - entry.Base)
	head, err := event.ParseHead(o, entry.At, entry.Stored(i))
	if err != nil {
		return nil, err
	}
	head.Erased = head.BodyHash != nil && entry.Body(i) == nil
	if _, unknown := head.Event.(*event.Unknown); unknown {
		return &head.Envelope, nil
	}
	if head.LabelHash != nil {
		if err := head.OpenLabel(entry.Label(i)); err != nil {
			return nil, err
		}
	}
	if body := entry.Body(i); body != nil {
		if err := head.Open(body); err != nil {
			return nil, err
		}
	}
	return &head.Envelope, nil
}
