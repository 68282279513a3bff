package ediscovery

import (
	"context"
	"math"
	"slices"

	"parley/internal/export/culling/choose"
	"parley/internal/front/filesearch"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

var messageKinds = []event.Kind{event.KindPosted, event.KindMessageImported}

// cullingLog implements choose.Log for one request.
type cullingLog struct {
	ctx      context.Context
	prover   *Prover
	messages *caseMessages
	last     event.Offset // of the export

	room    event.RoomID   // the last one that was asked for
	offsets []event.Offset // of all its messages

	fileTexts *filesearch.Search // nil until the first text is needed
}

// Scope implements choose.Log. It skips withheld rooms. A removed message has no text, so it is no hit.
func (l *cullingLog) Scope(visit func(*event.Envelope) error) error {
	redact, err := l.messages.Redaction(l.ctx, l.prover.Log, l.messages.head)
	if err != nil {
		return err
	}
	return l.messages.each(l.ctx, l.last, func(e *event.Envelope) error {
		if !slices.Contains(messageKinds, e.Kind()) || slices.Contains(l.messages.Withheld, e.Room) {
			return nil
		}
		return visit(new(redact(e)))
	})
}

// replacements returns the texts that administrators have put in the place of messages, by the messages' offsets.
func (l *cullingLog) replacements() (map[event.Offset]string, error) {
	redact, err := l.messages.Redaction(l.ctx, l.prover.Log, l.messages.head)
	if err != nil {
		return nil, err
	}
	texts := map[event.Offset]string{}
	removals := auditindex.All{auditindex.Kinds(event.KindMessagesRemoved), auditindex.Rooms(l.messages.Rooms...)}
	err = l.prover.Index.Find(1, l.messages.head, removals).Skim(l.ctx, l.prover.Log, func(e *event.Envelope) error {
		if removal, ok := redact(e).Event.(*event.MessagesRemoved); ok {
			for _, message := range removal.Messages {
				if removal.Replaced {
					texts[message.Offset] = removal.Text
				} else {
					delete(texts, message.Offset)
				}
			}
		}
		return nil
	})
	return texts, err
}

func (l *cullingLog) offsetsIn(room event.RoomID) ([]event.Offset, error) {
	if room != l.room {
		offsets, err := l.prover.Index.InRoom(l.ctx, l.prover.Log, room, l.messages.head, messageKinds...)
		if err != nil {
			return nil, err
		}
		l.room, l.offsets = room, offsets
	}
	return l.offsets, nil
}

// Room implements choose.Log.
func (l *cullingLog) Room(room event.RoomID, visit func(*event.Envelope) error) error {
	offsets, err := l.offsetsIn(room)
	if err != nil {
		return err
	}
	return auditindex.Of(offsets...).Skim(l.ctx, l.prover.Log, visit)
}

// Message implements choose.Log. The ids of a room ascend, mostly by one, so the first guess is usually right.
// Otherwise it is a binary search.
func (l *cullingLog) Message(ref choose.Ref) (*event.Envelope, error) {
	offsets, err := l.offsetsIn(ref.Room)
	if err != nil {
		return nil, err
	}
	for guess := int(min(ref.ID-1, uint64(len(offsets)-1))); len(offsets) > 0; guess = len(offsets) / 2 {
		var found event.Envelope
		err := auditindex.Of(offsets[guess]).Skim(l.ctx, l.prover.Log, func(e *event.Envelope) error {
			found = *e
			return nil
		})
		m, _ := event.MessageOf(&found)
		switch {
		case err != nil:
			return nil, err
		case m.ID == ref.ID:
			return &found, nil
		case m.ID < ref.ID:
			offsets = offsets[guess+1:]
		default:
			offsets = offsets[:guess]
		}
	}
	return nil, nil
}

// FileHash implements choose.Log.
func (l *cullingLog) FileHash(id event.FileID) (string, error) {
	if _, _, err := l.prover.Files.Known(l.ctx, id); err != nil { // it waits for the list of files
		return "", err
	}
	f, _, err := l.prover.Files.Get(id)
	if err != nil || f.Size == 0 {
		return "", err
	}
	return string(f.SHA256), nil
}

// FileText implements choose.Log.
func (l *cullingLog) FileText(id event.FileID) (string, error) {
	if l.fileTexts == nil {
		texts, err := filesearch.New(l.ctx, l.prover.Files, l.prover.Log, filesearch.Query{AsOf: math.MaxUint64})
		if err != nil {
			return "", err
		}
		l.fileTexts = texts
	}
	text := l.fileTexts.Text(id)
	return text, l.fileTexts.Err()
}
