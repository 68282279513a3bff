package lostchanges

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// This file plans what keeps, separates or erases messages again.

const madeAfterBackup = "it names groups, units, rooms or categories that were made after the backup"

func (p *planner) setHold(v *event.HoldSet) {
	key, what, info := subject("hold", v.Hold), fmt.Sprintf("set the legal hold %q", v.Hold), v.Info
	rooms := slices.DeleteFunc(slices.Clone(info.Rooms), p.lacksRoom)
	categories := slices.DeleteFunc(slices.Clone(info.Categories), func(id event.CategoryID) bool {
		_, exists := p.s.Category(id)
		return !exists
	})
	var people []event.Principal
	for _, who := range slices.DeleteFunc(slices.Clone(info.Authors), p.lacks) {
		people = append(people, cmp.Or(p.inPool(who), who)) // an address is held even before it has an account again
	}
	places, lostPlaces := len(rooms)+len(categories), len(info.Rooms)+len(info.Categories)
	p.forget(subject("hold beyond", v.Hold))
	if places == 0 && lostPlaces > 0 || len(people) == 0 && len(info.Authors) > 0 { // an empty list would mean all
		p.planManual(key, topicHold, what, madeAfterBackup)
		return
	}
	if places < lostPlaces || len(people) < len(info.Authors) {
		p.planManual(subject("hold beyond", v.Hold), topicHold, fmt.Sprintf("complete the legal hold %q", v.Hold),
			madeAfterBackup)
	}
	present, exists := p.s.Holds().Hold(v.Hold)
	isNew := !exists || present.Released
	body := fields{"reason": info.Reason, "remark": repeatReason, "from_offset": min(info.FromOffset, p.restore),
		"start_date": exactly(info.From), "end_date": exactly(info.To)}
	addList(body, "rooms", rooms, isNew)
	addList(body, "categories", categories, isNew)
	addList(body, "user_uri", people, isNew)
	if len(people) > 0 {
		body["with_rooms"] = info.WithRooms
		if !info.WithRooms {
			body["with_conversations"] = info.WithConversations
		}
	}
	set := request(http.MethodPut, body, "holds", v.Hold)
	set.Query = "" // the reason for a change of a hold is its remark
	if isNew {
		set.Query = "force=true" // it loses nothing, and may name an account that the restore has lost
	}
	p.plan(key, topicHold, what, set)
}

func addList[T any](body fields, name string, list []T, omitEmpty bool) {
	if len(list) > 0 || !omitEmpty {
		body[name] = append([]T{}, list...)
	}
}

func exactly(t event.Time) string {
	if t == 0 {
		return ""
	}
	return t.String()
}

func (p *planner) lacksRoom(id event.RoomID) bool {
	_, exists := p.s.Room(id)
	return !exists
}

func (p *planner) setBarrier(v *event.WallSet) {
	key, what := subject("barrier", v.Wall), fmt.Sprintf("set up the information barrier %q", v.Info.Name)
	a, b := p.inPool(v.Info.A), p.inPool(v.Info.B)
	p.forget(key)
	present, exists := p.s.WallByName(v.Info.Name)
	switch exempt := without(present.Info.Exempt, v.Info.Exempt); {
	case exists && (present.Info.A != a || present.Info.B != b):
		p.planManual(key, topicBarrier, what, "the pool has a barrier of that name between other sides")
	case exists && len(exempt) > 0:
		what = fmt.Sprintf("end exemptions of rooms from the information barrier %q", v.Info.Name)
		body := fields{"exempt": fields{"remove": exempt}}
		p.plan(key, topicBarrier, what, request(http.MethodPatch, body, "walls", v.Info.Name))
	case exists:
	case a == "" || b == "" || p.lacks(a) || p.lacks(b):
		p.planManual(key, topicBarrier, what, "one of its sides was made after the backup")
	default:
		body := fields{"name": v.Info.Name, "between": a, "and": b}
		addList(body, "exempt", slices.DeleteFunc(slices.Clone(v.Info.Exempt), p.lacksRoom), true)
		p.plan(key, topicBarrier, what, request(http.MethodPost, body, "walls"))
	}
}

func (p *planner) changeCategory(v *event.CategoryChanged) {
	category, exists := p.s.Category(v.Category)
	if !exists {
		return
	}
	present, lost := &category.Info, &v.Info
	p.shutOutOfCategory(v.Category, present, lost)
	longer, shorter := subject("longer", v.Category), subject("shorter", v.Category)
	p.forget(longer)
	p.forget(shorter)
	body := fields{}
	var periods []string
	switch {
	case lost.RetentionDays == present.RetentionDays:
	case lost.RetentionDays == 0:
		body["retention_days"], periods = 0, append(periods, "for ever")
	case present.RetentionDays != 0 && lost.RetentionDays > present.RetentionDays:
		body["retention_days"] = lost.RetentionDays
		periods = append(periods, fmt.Sprintf("for %d days", lost.RetentionDays))
	default:
		what := fmt.Sprintf("shorten the retention of the category %q to %d days", present.Name, lost.RetentionDays)
		p.planManual(shorter, adminapi.TopicErasure, what,
			"that erases messages, and the restore may be meant to undo it")
	}
	if lost.KeepDays > present.KeepDays {
		body["keep_at_least_days"] = lost.KeepDays
		periods = append(periods, fmt.Sprintf("for at least %d days", lost.KeepDays))
	}
	if len(body) > 0 {
		what := fmt.Sprintf("keep the messages of the category %q %s", present.Name, strings.Join(periods, " and "))
		p.plan(longer, topicRetention, what, request(http.MethodPatch, body, "categories", string(v.Category)))
	}
}

// erase plans a lost erasure. It repeats neither the words of a search nor the text that replaced a message.
func (p *planner) erase() {
	if v, ok := p.event.Event.(*event.ErasureOrdered); ok {
		if user := p.inPool(v.User); user != "" {
			p.plan(subject("erase", user), adminapi.TopicErasure, "erase what "+p.name(user)+" has written",
				request(http.MethodPost, fields{}, "users", user.Address(), "erase"))
		}
		return
	}
	room, exists := p.s.Room(p.event.Room)
	if !exists {
		return
	}
	message := func(action, topic string, m event.MessageRef, body fields) {
		if m.Offset < p.restore { // a later one is lost anyway
			body["id"] = m.MessageID
			what := fmt.Sprintf("%s message %d of the room %q", action, m.MessageID, room.Info.Name)
			p.plan(subject(action, room.ID, m.MessageID), topic, what,
				request(http.MethodPost, body, "rooms", string(room.ID), "messages", "remove"))
		}
	}
	wholeRoom := func(what string) {
		p.planManual(subject(what), adminapi.TopicErasure, what, "that erases a room's history, so it needs a command")
	}
	switch v := p.event.Event.(type) {
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			_, isDeferred := p.pending[subject("remove", room.ID, m.MessageID)]
			if !isDeferred && !isByNode(p.event) { // otherwise it is the first step of an erasure
				message("hide", topicHidden, m.MessageRef, fields{"hide": true})
			}
		}
	case *event.MessagesRemoved:
		for _, m := range v.Messages {
			message("remove", adminapi.TopicErasure, m, fields{"remove": !v.Replaced})
		}
		if v.Until != 0 {
			wholeRoom(fmt.Sprintf("clear the room %q up to %s", room.Info.Name, inSeconds(v.Until)))
		}
	case *event.RemovalDeferred:
		for _, m := range v.Messages {
			message("remove", adminapi.TopicErasure, m, fields{"remove": true})
		}
		if v.WithRoom {
			wholeRoom(fmt.Sprintf("remove the room %q", room.Info.Name))
		} else if v.Until != 0 {
			wholeRoom(fmt.Sprintf("clear the room %q up to %s", room.Info.Name, inSeconds(v.Until)))
		}
	case *event.MessagesPurged: // those of a retention are no lost changes
		wholeRoom(fmt.Sprintf("clear the room %q up to %s", room.Info.Name, inSeconds(v.Until)))
	case *event.RoomRemoved:
		wholeRoom(fmt.Sprintf("remove the room %q", room.Info.Name))
	}
}
