package proof

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// Since format 0.3 the stored bytes of an event have no names and no texts, only the hashes of a salted label and a salted
// body. The file texts has these parts for the selected events. The end of the file context has them for the events that
// give names to what the files show, for the settings and receipts of the feed, for purges, and for uploads of linked files.

// parts are the label and the body of an event; nil: not disclosed.
type parts struct{ label, body []byte }

// opened has the parts at the end of the file context.
type opened struct {
	loose map[event.Offset][][]byte // whose events were not read yet
	of    map[event.Offset]parts
	err   error // about the first part that does not belong there
	rooms int   // bodies of rooms
}

// first finds the parts of an event by their hashes when it is read for the first time, and opens them.
func (o *opened) first(e *event.Head) {
	if o.loose[e.Offset] == nil {
		return
	}
	var p parts
	label, body := Opens(e.Event), e.Kind() == event.KindRoomCreated || e.Kind() == event.KindRoomChanged
	for _, b := range o.loose[e.Offset] {
		switch sum := sha256.Sum256(b); {
		case label && p.label == nil && p.body == nil && string(sum[:]) == string(e.LabelHash):
			p.label = b
		case body && p.body == nil && string(sum[:]) == string(e.BodyHash):
			p.body = b
			o.rooms++
		case o.err == nil:
			o.err = fmt.Errorf("it has a name or a text for event %d (%s) that was altered, or that does not belong there", e.Offset, e.Kind())
		}
	}
	delete(o.loose, e.Offset)
	if o.of == nil {
		o.of = map[event.Offset]parts{}
	}
	o.of[e.Offset] = p
	if err := p.open(e); err != nil && o.err == nil {
		o.err = err
	}
}

// Opens reports whether the file context may have the label of an event. It has a body only of a room that the files describe.
func Opens(e event.Event) bool {
	switch e.(type) {
	case *event.UserCreated, *event.UserChanged, *event.UserRenamed, *event.RoomCreated, *event.RoomChanged, *event.RoomRemoved, *event.CategoryCreated, *event.CategoryChanged,
		*event.FileUploaded, *event.MessagesPurged, *event.FeedSet, *event.FeedReceipt:
		return true
	}
	return false
}

// check returns an error if a part was wrong, or belongs to no event of the proof.
func (o *opened) check() error {
	if o.err == nil && len(o.loose) > 0 {
		return fmt.Errorf("it has a name or a text for event %d, which is not in the proof", slices.Min(slices.Collect(maps.Keys(o.loose))))
	}
	return o.err
}

// sealed reports whether the label of an event is not known.
func (o *opened) sealed(e *event.Head) bool { return e.LabelHash != nil && o.of[e.Offset].label == nil }

func (p parts) open(e *event.Head) error {
	if p.label != nil {
		if err := e.OpenLabel(p.label); err != nil {
			return err
		}
	}
	if p.body != nil {
		return e.Open(p.body)
	}
	return nil
}

// naming is the last event that named a person, a room or a category.
type naming struct {
	event.Head
	label, body bool // are known
}

// namings has the last such events by principal or GUID. Without it, files could show an address for a name that the proof
// withholds.
type namings map[string]naming

func (n namings) follow(e *event.Head, p parts) {
	x := naming{*e, e.LabelHash == nil || p.label != nil, e.BodyHash == nil || p.body != nil}
	switch v := e.Event.(type) {
	case *event.UserCreated:
		n[string(v.User)] = x
	case *event.UserChanged:
		n[string(v.User)] = x
	case *event.UserRenamed:
		delete(n, string(v.User))
		n[string(v.To)] = x
	case *event.UserRemoved:
		delete(n, string(v.User))
	case *event.RoomCreated, *event.RoomChanged:
		n[string(e.Room)] = x
	case *event.RoomRemoved:
		delete(n, string(e.Room))
	case *event.CategoryCreated:
		n[string(v.Category)] = x
	case *event.CategoryChanged:
		n[string(v.Category)] = x
	case *event.CategoryRemoved:
		delete(n, string(v.Category))
	}
}

// demand returns an error if the proof lacks a name that the files show for a selected event. erased reports whether the body
// of an event was erased.
func (n namings) demand(cut *contents.Cut, e *event.Head, erased func(*event.Head) bool) error {
	people, rooms := cut.Names(e)
	var keys []string
	for _, p := range people {
		keys = append(keys, string(p))
	}
	for _, id := range rooms {
		r, ok := n[string(id)]
		if !ok {
			continue
		}
		if keys = append(keys, string(id)); contents.Categorizes(&cut.Settings) {
			switch v := r.Event.(type) {
			case *event.RoomCreated:
				keys = append(keys, string(v.Info.Category))
			case *event.RoomChanged:
				keys = append(keys, string(v.Info.Category))
			}
		}
		if !r.body && contents.Describes(&cut.Settings) {
			if !erased(&r.Head) {
				return fmt.Errorf("it lacks the description in event %d, which the files show for event %d, and nobody removed it", r.Offset, e.Offset)
			}
			cut.Undescribed(id)
		}
	}
	for _, k := range keys {
		if x, ok := n[k]; ok && !x.label {
			return fmt.Errorf("it lacks the name in event %d (%s), which the files show for event %d", x.Offset, x.Kind(), e.Offset)
		}
	}
	return nil
}
