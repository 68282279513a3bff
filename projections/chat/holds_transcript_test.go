package chat

import (
	"reflect"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// facts reads "facts=alice@1010,bob@1011": author and time of each message.
func (w *words) facts() (list []Fact) {
	for _, p := range strings.FieldsFunc(w.str("facts", ""), func(r rune) bool { return r == ',' }) {
		who, at, _ := strings.Cut(p, "@")
		n, err := strconv.ParseInt(at, 10, 64)
		if err != nil {
			w.t.Fatalf("%q is not WHO@TIME", p)
		}
		list = append(list, Fact{By: principal(who), At: event.Time(n)})
	}
	return list
}

// look reads "looked=HOLD@REVISION,... through=MESSAGE".
func (w *words) look() Look {
	l := Look{To: w.num("through", 0)}
	for _, p := range strings.FieldsFunc(w.str("looked", ""), func(r rune) bool { return r == ',' }) {
		name, at, _ := strings.Cut(p, "@")
		n, err := strconv.ParseUint(at, 10, 64)
		if err != nil {
			w.t.Fatalf("%q is not HOLD@REVISION", p)
		}
		l.Holds = append(l.Holds, Seen{Hold: name, Revision: event.Offset(n)})
	}
	return l
}

// holdCommand reads the commands of holds and purges, nil for others.
func (x *transcript) holdCommand(w *words) Command {
	switch w.arg(0) {
	case "set-hold":
		i := event.HoldInfo{Reason: w.str("reason", ""), Authors: principals(w.str("authors", "")), From: w.when("from"), To: w.when("to"),
			FromOffset: event.Offset(w.num("offset", 0))}
		for _, r := range strings.FieldsFunc(w.str("rooms", ""), func(r rune) bool { return r == ',' }) {
			i.Rooms = append(i.Rooms, event.RoomID(x.id(r)))
		}
		for _, g := range strings.FieldsFunc(w.str("categories", ""), func(r rune) bool { return r == ',' }) {
			i.Categories = append(i.Categories, event.CategoryID(x.id(g)))
		}
		return &SetHold{Hold: w.arg(1), Info: i, Create: w.flag("create", false), Revision: event.Offset(w.num("revision", 0))}
	case "release-hold":
		return &ReleaseHold{Hold: w.arg(1), Reason: w.str("reason", "")}
	case "hide":
		c, facts := &HideMessages{Room: event.RoomID(x.id(w.arg(1))), Seen: x.s.Offset()}, w.facts()
		for i, m := range w.refs(w.str("messages", "")) {
			c.Messages = append(c.Messages, event.Posting{MessageRef: m, By: facts[i].By, At: facts[i].At})
		}
		return c
	case "erase-texts":
		return &EraseTexts{Room: event.RoomID(x.id(w.arg(1))), Events: []event.Offset{event.Offset(w.num("events", 0))}}
	case "purge":
		refs := w.refs(w.str("messages", ""))
		room := event.RoomID(x.id(w.arg(1)))
		return &PurgeMessages{Room: room, First: refs[0], Last: refs[len(refs)-1], Until: w.when("until"),
			KeepsSum: holds.Sum(x.s.Keeps(room))}
	}
	return nil
}

// holdShow prints holds, what they keep in a room, and the trail of a room.
func (x *transcript) holdShow(w *words) bool {
	row := func(v any) { x.print("%s", strings.TrimSpace(fields(" ", reflect.ValueOf(v)))) }
	switch w.arg(0) {
	case "holds":
		for h := range x.s.Holds().All() {
			row(h)
		}
	case "keeps":
		for _, k := range x.s.Keeps(event.RoomID(x.id(w.arg(1)))) {
			row(k)
		}
	case "trail":
		row(x.s.Holds().Trail(event.RoomID(x.id(w.arg(1)))))
	default:
		return false
	}
	return true
}
