package traces

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
)

// Violations returns the messages of a room that violations keep from purges and from the erasure of a person,
// ascending and with all their versions. Ask for it after ReviewedUpTo, so that one of the two answers has an item
// that is being closed.
func (f *Finder) Violations(ctx context.Context, s *chat.State, room event.RoomID) ([]event.MessageRef, error) {
	return f.ViolationsAfter(ctx, s, room, 0)
}

// ViolationsAfter is Violations for the verdicts after an event. It is quick if there are none.
func (f *Finder) ViolationsAfter(ctx context.Context, s *chat.State, room event.RoomID, after event.Offset,
) ([]event.MessageRef, error) {
	if f == nil || f.Reviews == nil {
		return nil, nil
	}
	queue, err := f.Reviews(ctx, s.Offset())
	if err != nil {
		return nil, err
	}
	items, err := queue.Violations(room)
	if err != nil {
		return nil, err
	}
	items = slices.DeleteFunc(items, func(item reviews.Item) bool { return item.KeptBy <= after })
	messages, err := f.messagesOf(ctx, s, room, items)
	if err != nil || len(messages) == 0 {
		return nil, err
	}
	edited, err := f.editedMessages(ctx, s, room)
	if err != nil {
		return nil, err
	}
	isJudged := map[event.Offset]bool{}
	for _, message := range messages {
		isJudged[message.Offset] = true
	}
	for _, versions := range edited {
		if slices.ContainsFunc(versions, func(v storedVersion) bool { return isJudged[v.offset] }) {
			for _, v := range versions {
				messages = append(messages, event.MessageRef{MessageID: v.id, Offset: v.offset})
			}
		}
	}
	slices.SortFunc(messages, func(a, b event.MessageRef) int { return cmp.Compare(a.Offset, b.Offset) })
	return slices.Compact(messages), nil
}

// messagesOf returns the messages that some items of a room are about, and those that link to their files.
func (f *Finder) messagesOf(ctx context.Context, s *chat.State, room event.RoomID, items []reviews.Item,
) (messages []event.MessageRef, err error) {
	var uploads []event.FileID
	for i := range items {
		switch item := &items[i]; {
		case item.Upload != 0:
			e, err := f.event(item.Upload)
			if err != nil {
				return nil, err
			}
			uploads = append(uploads, e.Event.(*event.FileUploaded).File)
		case item.MessageID != 0:
			messages = append(messages, event.MessageRef{MessageID: item.MessageID, Offset: item.Text})
		}
	}
	if len(uploads) == 0 || f.Files == nil {
		return messages, nil
	}
	list, err := f.Files(ctx, s.Offset())
	if err != nil {
		return nil, err
	}
	linking, err := list.MessagesWith(room, uploads)
	return append(messages, linking...), err
}
