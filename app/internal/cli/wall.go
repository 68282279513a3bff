package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"parley/app/internal/cli/show"
	"parley/internal/past/walls"
	"parley/internal/text/plain"
	"parley/projections/chat"
)

// showWalls prints an answer that is a wall, a list of walls or the trial of a wall.
func (a *app) showWalls(raw json.RawMessage) {
	var all []walls.Wall
	var one walls.Wall
	var trial walls.Trial
	switch {
	case json.Unmarshal(raw, &all) == nil:
		a.Table("WALL BETWEEN AND EXEMPT FROZEN ON-BOTH-SIDES CROSSINGS", func(row func(...any)) {
			for _, w := range all {
				row(w.Wall, w.Between.Name, w.And.Name, len(w.Exempt), w.FrozenCount, w.BothCount, len(w.Crossings))
			}
		})
	case json.Unmarshal(raw, &trial) == nil && trial.WhatIf:
		a.showTrial(&trial)
	default:
		a.Must(json.Unmarshal(raw, &one))
		a.showWall(&one)
	}
}

// lines prints a label before the first of some values, and the others below it.
func lines[T any](a *app, label string, values ...T) {
	for _, v := range values {
		fmt.Fprintf(a.Stdout, "%-14s %s\n", label, show.Line(fmt.Sprint(v)))
		label = ""
	}
}

func (a *app) showSides(between, and walls.WallSide, readers []walls.WallReader) {
	for i, s := range []walls.WallSide{between, and} {
		lines(a, []string{"between", "and"}[i], fmt.Sprintf("%s %s (people: %d, rooms: %d)", s.Kind, s.Name, s.People, s.Rooms))
	}
	var texts []string
	for _, r := range readers {
		texts = append(texts, fmt.Sprintf("%s of %s is %s, and can read all rooms by the admin API", r.PersonName, r.Side, strings.Join(r.Roles, " and ")))
	}
	lines(a, "above the barrier", texts...)
}

func (a *app) showWall(w *walls.Wall) {
	lines(a, "wall", w.Wall)
	lines(a, "id", w.ID)
	lines(a, "set", w.SetAt+" by "+w.SetBy.Address())
	a.showSides(w.Between, w.And, w.Readers)
	lines(a, "exempt", w.Exempt...)
	lines(a, "frozen", w.Frozen...)
	lines(a, "on both sides", w.Both...)
	var texts []string
	for _, c := range w.Crossings {
		state := "applied for by " + c.AskedBy.Address() + ", waits"
		if c.State != walls.Waiting {
			state = "approved by " + c.ApprovedBy.Address()
		}
		texts = append(texts, fmt.Sprintf("%s into %q until %s, %s: %s", c.PersonName, c.RoomName, c.Until, state, c.Reason))
	}
	lines(a, "crossings", texts...)
	if w.Review != nil {
		a.showReview(w)
	}
	for _, text := range append(w.ToDo(), w.Notes...) {
		a.Say("\nTO DO: %s", show.Line(text))
	}
}

// showReview prints what an information barrier did not stop.
func (a *app) showReview(w *walls.Wall) {
	review := w.Review
	if review.Unavailable != "" {
		a.Warn("the lists of what the barrier did not stop are missing: " + review.Unavailable)
		return
	}
	limitedSection(a, "--list-size", "people who left a side", review.LeaverCount,
		"PERSON SIDE LEFT RETURNED THEN-USED-ACROSS THEN-WROTE-TO-OLD-SIDE",
		review.Leavers, func(l *walls.Leaver) []any {
			return []any{l.PersonName, l.Side, l.Left, l.Returned, usedAcross(l), walls.Some(l.WroteTo, len(l.WroteTo))}
		})
	limitedSection(a, "--list-size", "people on neither side who are in rooms of both", review.BridgeCount,
		"PERSON ROOMS-OF-ONE-SIDE ROOMS-OF-THE-OTHER", review.Bridges, func(b *walls.Bridge) []any {
			return []any{b.PersonName, walls.Some(b.Between, b.BetweenCount), walls.Some(b.And, b.AndCount)}
		})
	limitedSection(a, "--list-size", "reads and writes across the barrier through the admin API", review.AdminActCount,
		"PERSON SIDE ROOM TIMES LAST WHAT", review.AdminActs, func(act *walls.AdminAct) []any {
			room, what := "any", act.What
			if act.Room != nil {
				room = fmt.Sprintf("%s of %s", act.Room, act.RoomSide)
			}
			if act.Perhaps {
				what = "perhaps " + what
			}
			return []any{act.PersonName, cmp.Or(act.Side, "neither"), room, act.Times, act.Last, what}
		})
	limitedSection(a, "--list-size", "indirect access to accounts or content of a side", review.IndirectCount,
		"PERSON SIDE ROOMS TIMES LAST WHAT", review.Indirect, func(x *walls.IndirectAccess) []any {
			rooms := walls.Some(x.Rooms, x.RoomCount)
			if x.AnyRoom {
				rooms = "any"
			}
			return []any{x.PersonName, cmp.Or(x.Side, "neither"), rooms, x.Times, x.Last, x.What}
		})
	limitedSection(a, "--list-size", "refused attempts of users", review.AttemptCount,
		"PERSON SIDE ROOM TIMES LAST WHAT", review.Attempts, func(x *walls.Attempt) []any {
			room, what := "", x.What
			if x.Room != nil {
				room = x.Room.String()
			}
			if x.AtLimit {
				what += "; further attempts of that hour are not recorded"
			}
			return []any{x.PersonName, cmp.Or(x.Side, "neither"), room, x.Times, x.Last, what}
		})
}

// usedAcross describes what somebody has used of the other side after leaving their own.
func usedAcross(l *walls.Leaver) string {
	var used []string
	if len(l.Used) > 0 {
		used = append(used, walls.Some(l.Used, len(l.Used)))
	}
	if l.AnyRoom {
		used = append(used, "any room, through the admin API")
	}
	return strings.Join(used, "; ")
}

// section prints how many there are of something in a trial, and a table of the first.
func section[T any](a *app, title string, total int, head string, list []T, cells func(*T) []any) {
	limitedSection(a, "--result-size", title, total, head, list, cells)
}

// limitedSection is section for a list whose length is set by an option.
func limitedSection[T any](a *app, option, title string, total int, head string, list []T, cells func(*T) []any) {
	fmt.Fprintf(a.Stdout, "\n%s: %d\n", title, total)
	if len(list) > 0 {
		a.Table(head, func(row func(...any)) {
			for i := range list {
				row(cells(&list[i])...)
			}
		})
	}
	if total > len(list) {
		fmt.Fprintf(a.Stdout, "and %d more; %s shows them\n", total-len(list), option)
	}
}

func (a *app) showTrial(t *walls.Trial) {
	a.Say("what if: nothing was changed")
	a.Warn(chat.CoverageWarnings(t.LowersCoverage)...)
	for _, what := range t.NeedsApproval {
		a.Say("what if: it needs a reason and a second administrator to %s", plain.Line(what))
	}
	a.showSides(t.Between, t.And, t.Readers)
	out := func(p *walls.PutOut) []any { return []any{p.PersonName, p.Side, walls.Some(p.Rooms, p.RoomCount)} }
	section(a, "rooms that have both sides, and would be frozen", t.FrozenCount, "ROOM WRITTEN-BY", t.Frozen, func(r *walls.FrozenRoom) []any {
		return []any{r.Name, strings.Join(r.Written, " and ")}
	})
	if t.FrozenCount > 0 {
		a.Say("nobody can post in a frozen room, not even people on neither side; --exempt keeps a room open to all")
	}
	section(a, "people who would be put out", t.PutOutCount, "PERSON SIDE ROOMS", t.PutOut, out)
	p := t.Past
	if p == nil {
		return
	}
	fmt.Fprintf(a.Stdout, "\nif the barrier had been there since %s (events: %d, messages: %d)\n", p.Since, p.Events,
		p.Messages)
	section(a, "rooms that have had both sides", p.RoomCount, "ROOM SINCE FIRST REFUSED", p.Rooms, func(r *walls.SharedRoom) []any {
		return []any{r.Name + map[bool]string{true: " (removed)"}[r.Removed], r.Since, cmp.Or(r.First, "both at once"), r.Refused}
	})
	section(a, "people who entered a room and would have been kept out", p.PutOutCount, "PERSON SIDE ROOMS", p.PutOut, out)
	section(a, "messages that would have been refused", p.RefusedCount, "AT ROOM ID AUTHOR", p.Refused, func(m *walls.RefusedMessage) []any {
		return []any{m.At, m.RoomName, m.ID, m.PersonName}
	})
}
