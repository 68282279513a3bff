package chat

import (
	"slices"
	"strings"

	"parley/log/event"
)

// ErasesOnRequest reports whether a command erases texts that its caller has chosen.
func ErasesOnRequest(c Command) bool {
	switch c.(type) {
	case *RemoveMessages, *ClearRoom, *RemoveRoom, *EraseTexts:
		return true
	}
	return false
}

// deferErasures turns the erasures of a command into orders while automatic deletion is paused. It comes after the
// guards, so a deferred removal needs the same approval as any other. A trial keeps the events that say what will go.
func (d decider) deferErasures(c Command, out Decision) (Decision, error) {
	if !ErasesOnRequest(c) || !d.Paused && len(d.State.DeletionPauses()) == 0 {
		return out, nil
	}
	events := make([]event.Draft, 0, len(out.Events))
	removesRoom := slices.ContainsFunc(out.Events, isRoomRemoval)
	for _, e := range out.Events {
		if removesRoom && e.Event.Kind() == event.KindMessagesRemoved { // the order for the room includes them
			continue
		}
		deferred, err := d.deferredForm(e.Room, e.Event)
		if err != nil {
			return Decision{}, err
		}
		for _, e.Event = range deferred {
			events = append(events, e)
		}
	}
	if !d.Env.Trial {
		out.Events = events
	}
	return out, nil
}

func isRoomRemoval(e event.Draft) bool { return e.Event.Kind() == event.KindRoomRemoved }

// deferredForm returns what a pause records in the place of an event.
func (d decider) deferredForm(room event.RoomID, e event.Event) ([]event.Event, error) {
	const paused = "nothing was changed: automatic deletion is paused, "
	var deferred []event.Event
	switch v := e.(type) {
	case *event.MessagesRemoved:
		if v.Replaced && v.Text != DefaultReplacement {
			return nil, Refuse(CodeConflict, paused+"so messages can be hidden now and erased afterwards, but get no "+
				"replacement text. Leave out the text")
		}
		deferred = append(deferred, &event.RemovalDeferred{Messages: v.Messages, Until: v.Until})
	case *event.MessagesPurged: // a room is cleared around what legal holds keep
		deferred = append(deferred, &event.RemovalDeferred{Until: v.Until})
	case *event.TextsErased:
		all := slices.Sorted(slices.Values(slices.Concat(v.Events, v.Deferred)))
		deferred = append(deferred, &event.TextsErased{Deferred: all})
	case *event.RoomRemoved:
		if d.State.LastMessage(room) == 0 && d.State.Tally(room).FileBytes == 0 {
			return []event.Event{e}, nil
		}
		disabled := &event.RoomChanged{Info: d.State.RoomTable.Get(room).Info}
		disabled.Info.Disabled = true
		deferred = append(deferred, disabled, &event.RemovalDeferred{Until: d.LogTime(), WithRoom: true})
	default:
		return []event.Event{e}, nil
	}
	switch {
	case strings.HasPrefix(string(d.By), string(event.NodePrincipal(""))): // it tries again by itself
		return nil, Refuse(CodeConflict, paused+"and a node erases nothing meanwhile")
	case !d.State.Uses(event.Format08):
		return nil, Refuse(CodeConflict, paused+"and a removal can wait for the end of a pause only after "+
			"`parley pool upgrade finish`. Hide the messages, or see `parley pool resume --what-if`")
	}
	return deferred, nil
}
