package choose

import (
	"cmp"
	"slices"

	"parley/log/event"
)

// Quotations returns the messages of the scope that a plan would withhold because of some others, sorted by room.
func Quotations(log Log, quoted []Ref, asRead AsRead) ([]Ref, error) {
	request := Request{AsRead: asRead}
	for _, ref := range quoted {
		request.Withhold = append(request.Withhold, Withholding{Ref: ref, Reason: "any"})
	}
	result, err := Plan(log, request)
	slices.SortStableFunc(result.Quoting, func(a, b Ref) int { return cmp.Compare(a.Room, b.Room) })
	return result.Quoting, err
}

// Produced returns those of some messages of which an export produces a version. It reads their whole rooms, each once
// if the messages are sorted by room.
func Produced(log Log, messages []Ref, isProduced func(*event.Envelope) bool) (found []Ref, err error) {
	for len(messages) > 0 {
		room, links := messages[0].Room, newLinks()
		var produced []uint64
		err := log.Room(room, func(e *event.Envelope) error {
			links.link(e)
			if m, _ := event.MessageOf(e); isProduced(e) {
				produced = append(produced, m.ID)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		for i, id := range produced {
			produced[i] = links.versions.first(id)
		}
		slices.Sort(produced)
		for ; len(messages) > 0 && messages[0].Room == room; messages = messages[1:] {
			if _, has := slices.BinarySearch(produced, links.versions.first(messages[0].ID)); has {
				found = append(found, messages[0])
			}
		}
	}
	return found, nil
}
