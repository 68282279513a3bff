package traces

// This file knows which messages and files a search has returned, and which records continue that of a search.

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

// returned has the hits that one event lists in one room.
//
//wiregen:method Code
type returned struct {
	question event.Offset   `wire:"1"`
	messages []uint64       `wire:"2"`
	files    []event.FileID `wire:"3"`
}

// A sequel is an event.AdminRead that lists further hits of an earlier one. It repeats the purpose and the network
// address, but not the words, and is erased with the words.
const sequelMark = "?continues offset "

// SequelFilter returns the Filter of a sequel. No other Filter ends like it, because a recorded query has no spaces.
func SequelFilter(path string, search event.Offset) string {
	return path + sequelMark + strconv.FormatUint(uint64(search), 10)
}

// streamedSearch is the only route that has sequels in release 0.7. They do not name their search, which is taken to be
// the administrator's latest.
const streamedSearch = "/messages"

func latestSearchKey(by event.Principal) []byte { return append([]byte{rowLatestSearch}, by...) }

func offsetValue(o event.Offset) []byte { return binary.BigEndian.AppendUint64(nil, uint64(o)) }

// offsetIn returns the value of a row that has an offset, or 0 if there is no such row.
func offsetIn(rows scanner, k []byte) (offset event.Offset, err error) {
	err = rows.Scan(k, append(slices.Clip(k), 0), func(_, value []byte) bool {
		offset = event.Offset(numberOf(value))
		return false
	})
	return offset, err
}

// isQuestion reports whether an event is a question that still has its words.
func isQuestion(rows scanner, o event.Offset) (exists bool, err error) {
	from, end := span(rowQuestion, "", o, o)
	err = rows.Scan(from, end, func(_, _ []byte) bool {
		exists = true
		return false
	})
	return exists, err
}

// noteSearch notes the hits and sequels of searches. It follows the row of the event's question.
func noteSearch(w projections.Writer, e *event.Envelope) error {
	switch e.Event.(type) {
	case *event.MessageSearched, *event.AdminRead, *event.MessagesShown:
	default:
		return nil
	}
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a search needs a projections.ReadWriter")
	}
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		return noteHits(rows, e.Offset, e.Offset, v.Shown, v.Excerpts)
	case *event.AdminRead:
		return noteSequel(rows, e, v)
	case *event.MessagesShown:
		search, err := offsetIn(rows, key(rowSequel, "", e.Offset-1))
		if err != nil {
			return err
		}
		return noteHits(rows, e.Offset, cmp.Or(search, e.Offset-1), v.Shown, v.Excerpts)
	}
	return nil
}

// noteHits stores the hits that an event lists for a question, unless that has no words.
func noteHits(rows projections.ReadWriter, listing, asked event.Offset, shown []event.Hit, files []event.FileHit,
) error {
	if hasWords, err := isQuestion(rows, asked); !hasWords {
		return err
	}
	byRoom := map[event.RoomID]*returned{}
	in := func(room event.RoomID) *returned {
		if byRoom[room] == nil {
			byRoom[room] = &returned{question: asked}
		}
		return byRoom[room]
	}
	for _, hit := range shown {
		hits := in(hit.Room)
		hits.messages = append(hits.messages, hit.MessageID)
	}
	for _, hit := range files {
		hits := in(hit.Room)
		hits.files = append(hits.files, hit.File)
	}
	for _, room := range slices.Sorted(maps.Keys(byRoom)) {
		if err := rows.Set(key(rowHits, room, listing), wire.Marshal(byRoom[room])); err != nil {
			return err
		}
	}
	return nil
}

// noteSequel links a sequel to its search. If the words of the search are gone, the sequel goes as soon as it may.
func noteSequel(rows projections.ReadWriter, e *event.Envelope, read *event.AdminRead) (err error) {
	isStreamed := read.Disclosed != nil && read.Disclosed.Route == streamedSearch
	if isStreamed && !read.Listed && (e.Erased || read.Disclosed.Words != "") {
		return rows.Set(latestSearchKey(e.By), offsetValue(e.Offset))
	}
	if read.Disclosed == nil || !read.Listed || e.Erased {
		return nil
	}
	var search event.Offset
	if _, number, isNamed := strings.CutLast(read.Filter, sequelMark); isNamed {
		offset, _ := strconv.ParseUint(number, 10, 64)
		search = event.Offset(offset)
	} else if isStreamed && len(read.Disclosed.Rooms) == 0 { // a list of forwards or versions has rooms
		search, err = offsetIn(rows, latestSearchKey(e.By))
	}
	if search == 0 || err != nil {
		return err
	}
	hasWords, err := isQuestion(rows, search)
	if err != nil {
		return err
	}
	if !hasWords {
		return deferSequel(rows, e.Offset)
	}
	return rows.Set(key(rowSequel, "", e.Offset), offsetValue(search))
}

func deferSequel(rows projections.ReadWriter, sequel event.Offset) error {
	return rows.Set(key(rowDeferred, "", sequel), wire.Marshal(&question{}))
}

// sequelsOf returns the sequels of some searches. Both lists ascend.
func sequelsOf(rows scanner, searches []event.Offset) (sequels []event.Offset, err error) {
	if len(searches) == 0 {
		return nil, nil
	}
	from, end := span(rowSequel, "", searches[0], math.MaxUint64)
	err = rows.Scan(from, end, func(k, search []byte) bool {
		if _, isAmong := slices.BinarySearch(searches, event.Offset(numberOf(search))); isAmong {
			sequels = append(sequels, event.Offset(numberOf(k)))
		}
		return true
	})
	return sequels, err
}

// orphanSequels defers the sequels of erased searches, in case the erasure has missed some.
func orphanSequels(rows projections.ReadWriter, erased []event.Offset) error {
	sequels, err := sequelsOf(rows, erased)
	for _, sequel := range sequels {
		err = errors.Join(err, rows.Delete(key(rowSequel, "", sequel)), deferSequel(rows, sequel))
	}
	return err
}

// WithSequels returns some searches together with their sequels in a state. Both lists ascend.
func (f *Finder) WithSequels(ctx context.Context, s *chat.State, searches []event.Offset) ([]event.Offset, error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, err
	}
	sequels, err := sequelsOf(rows, searches)
	sequels = slices.DeleteFunc(sequels, func(o event.Offset) bool { return o > s.Offset() })
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(searches, sequels)))), err
}

// searchesThatReturned returns the questions whose records list a message or a file of a pile.
func (q *Quotes) searchesThatReturned(rows scanner, p *pile) (map[event.Offset]bool, error) {
	messages, files := map[uint64]event.Offset{}, map[event.FileID]bool{}
	for _, m := range p.messages {
		if m.file == "" {
			messages[m.id] = m.offset
		} else {
			files[m.file] = true
		}
	}
	searches := map[event.Offset]bool{}
	from, end := span(rowHits, q.room, 0, q.s.Offset())
	err := each(rows, from, end, func(k []byte, hits *returned) error {
		isPiled := func(id uint64) bool { // a restored room repeats ids
			posted, exists := messages[id]
			return exists && posted < event.Offset(numberOf(k))
		}
		hasFile := slices.ContainsFunc(hits.files, func(id event.FileID) bool { return files[id] })
		if hasFile || slices.ContainsFunc(hits.messages, isPiled) {
			searches[hits.question] = true
		}
		return nil
	})
	return searches, err
}
