package desk

import (
	"context"
	"strings"

	"parley/internal/text/plain"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// firstSet is the event that put up a wall.
type firstSet struct {
	event.WallInfo
	at event.Offset
}

// learnWalls reads the walls, if the words for an event need them.
func (t *teller) learnWalls(ctx context.Context, e *event.Envelope) error {
	if t.walls != nil || !e.Kind().Traits().Topics.Has(event.TopicWalls) {
		return nil
	}
	t.walls = map[event.WallID]firstSet{}
	return t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.WallSet); ok && t.walls[v.Wall].at == 0 {
			t.walls[v.Wall] = firstSet{v.Info, e.Offset}
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindWallSet)})
}

// ofWalls returns the sentence for an event that needs the walls.
func (t *teller) ofWalls(e *event.Envelope) string {
	name := func(p event.Principal) string { return t.names([]event.Principal{p}, e.At) }
	switch v := e.Event.(type) {
	case *event.WallSet:
		exempt := ", with " + plain.Count(len(v.Info.Exempt), "exempt room")
		if t.walls[v.Wall].at != e.Offset {
			return "Changed the information barrier " + quoted(v.Info.Name) + exempt
		}
		return "Put up the information barrier " + quoted(v.Info.Name) +
			" between " + name(v.Info.A) + " and " + name(v.Info.B) + exempt
	case *event.RoomsSided:
		var parts []string
		for _, c := range v.Claims {
			w := t.walls[c.Wall]
			part := "froze " + plain.Count(len(c.Rooms), "room")
			if c.Side != event.SideBoth {
				side := map[event.Side]event.Principal{event.SideA: w.A, event.SideB: w.B}[c.Side]
				part = "gave " + plain.Count(len(c.Rooms), "room") + " to " + name(side)
			}
			parts = append(parts, "the information barrier "+quoted(w.Name)+" "+part)
		}
		return map[bool]string{false: "By that, ", true: "Chose a side: "}[v.Chosen] + strings.Join(parts, "; ")
	}
	return ""
}
