package disclosure

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/internal/views/eventindex"
	"parley/log/event"
)

// CommittedIndex is the verifiable index at a marker, with the event that has recorded its root.
type CommittedIndex struct {
	*eventindex.Snapshot
	Commit event.Offset
}

// ErrGrown says that the index has an event that the finished case would have to select. That happens if an import
// gives a conversation to one of its people while the case is made.
var ErrGrown = errors.New("the selection has grown during the export")

// indexProof writes what the index must show for a selection. docs/spec/proof.md has the rules.
type indexProof struct {
	*proof.Case
	first, last, marker event.Offset
	withheld            []event.RoomID
	roomRanges          compliance.RoomRanges

	selected  []event.Offset // ascending
	disclosed []event.Offset // these and the other events of nodes, ascending
	opened    []bool         // for each of them: a proof has its item
}

// writeIndex writes the files index and tree of a selection. messages has those of the selected events that get their
// own path to the signed root. salted is the first event with a salt.
func (w *writing) writeIndex(ctx context.Context, tree io.Writer, selected, messages []event.Offset,
	salted event.Offset,
) error {
	x := &indexProof{Case: &w.about, first: w.Asked().First, last: w.Last, marker: w.Index.Marker,
		withheld: w.Withheld, roomRanges: w.Asked().RoomRanges, selected: selected}
	prover := w.Index.Prover()
	others, err := x.otherNodeEvents(ctx, prover)
	if err != nil {
		return err
	}
	x.disclosed = slices.Concat(selected, others)
	slices.Sort(x.disclosed)
	x.opened = make([]bool, len(x.disclosed))

	out := w.file(proof.FileIndex)
	w.signed[proof.FileIndex] = out.to.hash
	if err := w.writeEvents(out, append(others, w.Index.Commit)); err != nil {
		return err
	}
	for _, request := range x.roomsAndPeople() {
		if err := prover.Prove(ctx, out, request); err != nil {
			return err
		}
	}
	if err := errors.Join(prover.Prove(ctx, out, x.pool(others)), out.end()); err != nil {
		return err
	}
	disclosed, paths := append(x.disclosed, w.Index.Commit), append(messages, w.Index.Commit)
	return proof.WriteIndexedTree(ctx, tree, w.Log, disclosed, paths, salted, w.Size)
}

// writeEvents writes the events at the start of the file index.
func (w *writing) writeEvents(out io.Writer, offsets []event.Offset) error {
	var records bytes.Buffer
	for _, o := range offsets {
		s, err := w.stored(o)
		if err != nil {
			return err
		}
		if err := proof.WriteSelected(&records, o, s.at, s.bytes, false); err != nil {
			return err
		}
	}
	_, err := out.Write(append(binary.BigEndian.AppendUint64(nil, uint64(records.Len())), records.Bytes()...))
	return err
}

func (x *indexProof) selectsAll() bool { return len(x.Rooms)+len(x.People) == 0 }

// otherNodeEvents returns the starts and losses of nodes that the case does not select. Its reader needs them to see
// that they end none of its sessions.
func (x *indexProof) otherNodeEvents(ctx context.Context, prover *eventindex.Prover) (found []event.Offset, err error) {
	collect := eventindex.Query{Wanted: x.inPeriod,
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			if _, isSelected := slices.BinarySearch(x.selected, e.Offset); !isSelected {
				found = append(found, e.Offset)
			}
			return eventindex.OpenBounds, nil
		}}
	err = prover.Prove(ctx, io.Discard, eventindex.Request{Subject: eventindex.Pool(),
		Lists: lists{eventindex.NodeEvents: collect}})
	return found, err
}

type lists = map[eventindex.List]eventindex.Query

// roomsAndPeople returns the requests for the rooms, ascending, and then for the people.
func (x *indexProof) roomsAndPeople() (requests []eventindex.Request) {
	rooms := map[event.RoomID]eventindex.Request{}
	open := func(room event.RoomID, of lists, secret bool) {
		rooms[room] = eventindex.Request{Subject: eventindex.Room(room), Lists: of, Secret: secret}
	}
	whole := func(room event.RoomID) eventindex.Query {
		ranges, isBounded := x.roomRanges[room]
		return x.query("", func(b eventindex.Bounds) bool {
			return x.inPeriod(b) && (!isBounded || overlaps(ranges, b))
		})
	}
	for _, received := range x.Received {
		open(received.Room, lists{eventindex.RoomContent: x.query("", func(b eventindex.Bounds) bool {
			return overlaps(received.Ranges, b) && x.inPeriod(b)
		})}, false)
	}
	for _, room := range x.Conversations {
		open(room, lists{eventindex.RoomContent: whole(room)}, false)
	}
	for _, room := range x.Rooms {
		if len(x.People) > 0 {
			open(room, rooms[room].Lists, true)
		} else {
			open(room, lists{eventindex.RoomContent: whole(room), eventindex.RoomOther: whole(room)}, false)
		}
	}
	for _, room := range x.withheld {
		if delete(rooms, room); len(x.Rooms) == 0 {
			open(room, nil, true)
		}
	}
	for _, room := range slices.Sorted(maps.Keys(rooms)) {
		requests = append(requests, rooms[room])
	}
	for _, address := range x.People {
		requests = append(requests, eventindex.Request{Subject: eventindex.Address(address), Lists: x.listsOf(address)})
	}
	return requests
}

func (x *indexProof) listsOf(address event.Principal) lists {
	had := func(from, to event.Time) bool {
		return len(x.During) == 0 || slices.ContainsFunc(x.During, func(t event.Tenure) bool {
			return t.Address == address && meets(from, to, t.From, t.To)
		})
	}
	acts := eventindex.Query{
		Wanted: func(b eventindex.Bounds) bool {
			importedThen := x.ByPosting && x.inRange(b) && meets(b.Earliest, b.Latest, x.Since, x.Until)
			return (importedThen || x.inPeriod(b)) && had(b.Earliest, b.Latest)
		},
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			return x.open(e, x.ByAuthor && e.Kind() == event.KindMessageImported)
		},
	}
	of := lists{
		eventindex.Acts: acts,
		eventindex.Authored: x.query("", func(b eventindex.Bounds) bool {
			return x.inPeriod(b) && had(b.PostedFrom, b.PostedTo)
		}),
	}
	if x.WithConversations {
		of[eventindex.DirectContent] = x.query(address, x.inPeriod)
	}
	return of
}

// pool returns the last request. The list of all events shows the times next to the case, and the selected events that
// no other list has, such as searches in several rooms.
func (x *indexProof) pool(otherNodeEvents []event.Offset) eventindex.Request {
	timed := []event.Offset{x.last + 1}
	if x.first > 1 {
		timed = append(timed, x.first-1)
	}
	// A clock that was ahead can have dated the last selected event beyond the period. The last event of the range
	// then shows that the case does not go too far.
	if _, isSelected := slices.BinarySearch(x.selected, x.last); !isSelected && !x.selectsAll() {
		timed = append(timed, x.last)
	}
	var single []event.OffsetRange
	for _, o := range timed {
		single = append(single, event.OffsetRange{First: o, Last: o})
	}
	for i, o := range x.disclosed {
		if _, isOfNode := slices.BinarySearch(otherNodeEvents, o); !x.opened[i] && !isOfNode {
			single = append(single, event.OffsetRange{First: o, Last: o})
		}
	}
	needed := event.MergeRanges(single)
	of := lists{eventindex.AllEvents: {
		Wanted: func(b eventindex.Bounds) bool { return overlaps(needed, b) || x.selectsAll() && x.inPeriod(b) },
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			if slices.Contains(timed, e.Offset) {
				return eventindex.OpenBounds, nil
			}
			return x.open(e, false)
		},
	}}
	if !x.selectsAll() {
		of[eventindex.NodeEvents] = x.query("", x.inPeriod)
	}
	return eventindex.Request{Subject: eventindex.Pool(), Lists: of}
}

// query opens the items in a region. member is the address whose direct conversations the list has, or empty.
func (x *indexProof) query(member event.Principal, wanted func(eventindex.Bounds) bool) eventindex.Query {
	open := func(e *event.Envelope, start event.Time) (eventindex.Opening, error) {
		return x.open(e, member != "" && !x.During.Allows(member, start))
	}
	return eventindex.Query{Wanted: wanted, Open: open}
}

// open discloses a wanted item, or the least that shows why the case does not select it. isOthers says that it is
// in a conversation of somebody else who had the address, or that the address only imported it.
func (x *indexProof) open(e *event.Envelope, isOthers bool) (eventindex.Opening, error) {
	if i, isDisclosed := slices.BinarySearch(x.disclosed, e.Offset); isDisclosed {
		x.opened[i] = true
		return eventindex.OpenEvent, nil
	}
	switch room := eventindex.RoomOf(e); {
	case slices.Contains(x.withheld, room), len(x.Rooms) > 0 && !slices.Contains(x.Rooms, room):
		return eventindex.OpenTag, nil
	case x.roomRanges.Excludes(e):
		return eventindex.OpenPlace, nil
	case eventindex.IsContent(e.Kind()) && !isOthers && !slices.Contains(x.OmittedKinds, e.Kind().String()):
		return 0, fmt.Errorf("event %d: %w", e.Offset, ErrGrown)
	}
	return eventindex.OpenKind, nil
}

func (x *indexProof) inRange(b eventindex.Bounds) bool { return b.Last >= x.first && b.First <= x.last }

// inPeriod reports whether an event of the case's period can be within some bounds, or a later import of a message of
// that period.
func (x *indexProof) inPeriod(b eventindex.Bounds) bool {
	postedThen := b.Last >= x.first && b.First < x.marker && meets(b.PostedFrom, b.PostedTo, x.Since, x.Until)
	if x.ByPosting {
		return postedThen
	}
	return x.inRange(b) || postedThen && b.Last > x.last
}

// meets reports whether the times from..to have one in a period. 0 is an open end of the period.
func meets(from, to, since, until event.Time) bool {
	return (since == 0 || to >= since) && (until == 0 || from <= until)
}

// overlaps reports whether one of some ascending ranges has an offset within some bounds.
func overlaps(ranges event.OffsetRanges, b eventindex.Bounds) bool {
	i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Last >= b.First })
	return i < len(ranges) && ranges[i].First <= b.Last
}
