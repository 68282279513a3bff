package contents

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"time"

	"parley/internal/export/regroup"
	"parley/log/event"
)

// RSMF is the format of cases for review tools: Relativity's Short Message Format, with a file for each room and day.
const RSMF = "rsmf"

// Omits reports whether a format has nothing of an event that other formats show as an act in a room.
func Omits(adapter string, e event.Event) bool {
	if adapter != RSMF {
		return false
	}
	switch e.(type) {
	case *event.Joined, *event.Parted, *event.NodeLost, *event.NodeStarted, *event.HistoryRead, *event.MessageSearched,
		*event.FileUploaded, *event.FileDownloaded:
		return true
	}
	return false
}

// daysBudget is about the bytes of the days that a DayCheck keeps at a time.
const daysBudget = 64 << 20

// DayCheck compares the files of a case in the format RSMF with its events. A day's file depends on events of other
// days, so the check needs the selected events several times: once for Measure, and for Add as long as Again says so.
type DayCheck struct {
	// Hidden has the messages that the files must mark as hidden from users, ascending. Set it before Measure.
	Hidden []event.Offset
	// Joins says that the files have the form with the events join and leave.
	Joins bool

	dir      fs.FS
	unseen   map[string]bool // files of the case that no day has claimed yet
	days     *regroup.Groups[roomDay, rsmfDay]
	before   int                       // days that were pending when the present reading began
	firstDay map[roomMessage]roomDay   // of a correction: the day of its first version, if that is another one
	repliers map[roomMessage][]roomDay // of a message: the days with replies to it, unless it is surely of that day
	recent   map[rsmfRoom]recentMessages

	restored Restorations
	awaited  map[sourceMessage][]roomDay // the days with replies that were imported before a message
	arrived  map[sourceMessage]uint64    // the id that such a message has got

	importedDirect []event.RoomID // ascending
	differences    []Difference
}

// Restorations has the events that created removed rooms again under their ids, ascending.
type Restorations map[event.RoomID][]event.Offset

// Count returns how often a room was restored up to an event. Its message ids begin again each time.
func (r Restorations) Count(room event.RoomID, upTo event.Offset) int {
	count, _ := slices.BinarySearch(r[room], upTo+1)
	return count
}

// rsmfRoom is a room from one creation to its removal.
type rsmfRoom struct {
	room         event.RoomID
	restorations int
}

// sourceMessage names an imported message as its file does.
type sourceMessage struct {
	room rsmfRoom
	name event.Answered
}

type roomDay struct {
	rsmfRoom
	date string
}

type roomMessage struct {
	room rsmfRoom
	id   uint64
}

// recentMessages are the last messages of a room that have one date.
type recentMessages struct {
	date string
	ids  map[uint64]bool
}

// NewDayCheck returns a check for the files of a case, without their lists. importedDirect has the rooms that count
// as direct conversations although they were not created as such, ascending.
func NewDayCheck(dir fs.FS, names []string, importedDirect []event.RoomID, restored Restorations) *DayCheck {
	return &DayCheck{dir: dir, unseen: set(names), days: regroup.New[roomDay, rsmfDay](daysBudget),
		firstDay: map[roomMessage]roomDay{}, repliers: map[roomMessage][]roomDay{},
		recent: map[rsmfRoom]recentMessages{}, importedDirect: importedDirect, restored: restored,
		awaited: map[sourceMessage][]roomDay{}, arrived: map[sourceMessage]uint64{}}
}

func dayIn(room rsmfRoom, t event.Time) roomDay { return roomDay{room, t.UTC().Format(time.DateOnly)} }

func (k *DayCheck) roomOf(a *act) rsmfRoom {
	return rsmfRoom{cmp.Or(a.room, event.ProfilesID), k.restored.Count(a.room, a.event.Offset)}
}

// targets returns the days of the messages that an act changes, except for its own day.
func (k *DayCheck) targets(a *act) []roomDay {
	room := k.roomOf(a)
	posted := map[uint64]event.Time{}
	switch v := a.event.Event.(type) {
	case *event.Reacted:
		posted[v.MessageID] = v.PostedAt
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			posted[m.MessageID] = m.At
		}
	}
	if a.replaces.Any() {
		posted[a.replaces.MessageID] = a.replaces.At
	}
	days := map[roomDay]bool{}
	for id, at := range posted {
		if first, known := k.firstDay[roomMessage{room, id}]; known {
			days[first] = true
		} else {
			days[dayIn(room, at)] = true
		}
	}
	delete(days, dayIn(room, a.said()))
	return slices.Collect(maps.Keys(days))
}

// Measure takes the next selected event during the first reading. Call it before the scene follows the event.
func (k *DayCheck) Measure(c *Cut, e *event.Head) error {
	for _, a := range c.acts(e) {
		room := k.roomOf(&a)
		own, weight := dayIn(room, a.said()), 1000+len(a.text)+2*len(a.rtf)
		for _, day := range k.targets(&a) {
			k.days.Measure(day, uint64(e.Offset), weight)
			if a.what == chat {
				k.firstDay[roomMessage{room, a.id}] = day
			}
		}
		if a.what == chat && k.recent[room].date != own.date {
			k.recent[room] = recentMessages{own.date, map[uint64]bool{}}
			weight += 400 * len(c.Recipients.Audience)
		}
		k.days.Measure(own, uint64(e.Offset), weight)
		if a.what != chat {
			continue
		}
		k.recent[room].ids[a.id] = true
		message, _ := event.MessageOf(&e.Envelope)
		parent := roomMessage{room, message.ReplyTo}
		if parent.id != 0 && !k.recent[room].ids[parent.id] && !slices.Contains(k.repliers[parent], own) {
			k.repliers[parent] = append(k.repliers[parent], own)
		}
		if imported, ok := e.Event.(*event.MessageImported); ok {
			k.linkEarlyReplies(imported, own)
			for _, day := range k.repliers[roomMessage{room, a.id}] {
				k.days.Measure(day, uint64(e.Offset), weight)
			}
		}
	}
	return nil
}

// linkEarlyReplies follows replies that are imported before the messages that they answer.
func (k *DayCheck) linkEarlyReplies(m *event.MessageImported, day roomDay) {
	name := sourceMessage{day.rsmfRoom, event.Answered{MessageID: cmp.Or(m.SourceID, m.MessageID), At: m.PostedAt}}
	if days := k.awaited[name]; days != nil && k.arrived[name] == 0 {
		k.arrived[name], k.repliers[roomMessage{day.rsmfRoom, m.MessageID}] = m.MessageID, days
		delete(k.awaited, name)
	}
	parent := sourceMessage{day.rsmfRoom, m.Answers}
	if m.Answers.MessageID != 0 && !slices.Contains(k.awaited[parent], day) {
		k.awaited[parent] = append(k.awaited[parent], day)
	}
}

// parentOf returns the id of the message that an act answers, or 0.
func (k *DayCheck) parentOf(a *act) uint64 {
	message, _ := event.MessageOf(&a.event.Envelope)
	if imported, ok := a.event.Event.(*event.MessageImported); ok && message.ReplyTo == 0 {
		if late := k.arrived[sourceMessage{k.roomOf(a), imported.Answers}]; late > a.id {
			return late
		}
	}
	return message.ReplyTo
}

// Again reports whether Add needs the events another time.
func (k *DayCheck) Again() (bool, error) {
	pending := k.days.Pending()
	if pending > 0 && pending == k.before {
		return false, errors.New("its files have changed while they were checked")
	}
	k.before = pending
	k.days.Rewind()
	return pending > 0, nil
}

// Add takes the next selected event during a later reading, and compares the days that end with it.
func (k *DayCheck) Add(c *Cut, e *event.Head) error {
	for _, a := range c.acts(e) {
		room := k.roomOf(&a)
		x := newRSMFAct(c, &a)
		_, x.hidden = slices.BinarySearch(k.Hidden, e.Offset)
		x.parent = k.parentOf(&a)
		for _, key := range k.targets(&a) {
			if day := k.days.Open(key); day != nil {
				day.apply(x)
			}
		}
		if a.what == chat {
			for _, key := range k.repliers[roomMessage{room, a.id}] {
				if day := k.days.Open(key); day != nil {
					day.keepParent(c, x)
				}
			}
		}
		if day := k.days.Open(dayIn(room, a.said())); day != nil {
			day.add(c, x)
		}
	}
	return k.days.Advance(uint64(e.Offset), func(key roomDay, day *rsmfDay) error {
		return k.compareDay(key, day, c.scene.domain)
	})
}

// Differences returns the result, after the last reading.
func (k *DayCheck) Differences() []Difference {
	for _, name := range slices.Sorted(maps.Keys(k.unseen)) {
		k.differ(name, "should not exist: the log has nothing for it")
	}
	return k.differences
}

func (k *DayCheck) differ(name, format string, args ...any) {
	const most = 10_000
	if len(k.differences) < most {
		k.differences = append(k.differences, Difference{name, fmt.Sprintf(format, args...)})
	}
}

// claim returns the names of the files of a day: one, or numbered parts.
func (k *DayCheck) claim(key roomDay) (names []string) {
	stem := fmt.Sprintf("case-%s-%s", key.room, key.date)
	if key.restorations > 0 {
		stem += fmt.Sprint("-restored", key.restorations)
	}
	for {
		part := fmt.Sprintf("%s.%04d.rsmf", stem, len(names)+1)
		if !k.unseen[part] {
			break
		}
		names = append(names, part)
	}
	if len(names) < 2 {
		names = []string{stem + ".rsmf"}
	}
	return names
}

// compareDay compares the files of a day with its events. The files may divide the day anywhere.
func (k *DayCheck) compareDay(key roomDay, day *rsmfDay, domain string) error {
	rest := day.sorted()
	if len(rest) == 0 { // other days refer to it, but the case has nothing of it
		return nil
	}
	_, day.importedDirect = slices.BinarySearch(k.importedDirect, key.room)
	day.joins = k.Joins
	names, limit := k.claim(key), day.limit()
	if !k.unseen[names[0]] {
		k.differ(names[0], "is missing, although the log has events for it, the first is event %d", rest[0].offset)
		return nil
	}
	for _, name := range names {
		delete(k.unseen, name)
	}
	for i, name := range names {
		file, err := readRSMF(k.dir, name, limit)
		if malformed := new(malformedError); errors.As(err, &malformed) {
			k.differ(name, "cannot be read: %v", malformed.error)
			return nil
		} else if errors.Is(err, fs.ErrNotExist) { // its list has told
			return nil
		} else if err != nil {
			return err
		}
		n := min(max(file.ownEvents, 1), len(rest))
		if i == len(names)-1 {
			n = len(rest)
		}
		if n == 0 {
			k.differ(name, "should not exist: the earlier parts have the whole day")
			continue
		}
		want := day.expect(rsmfPart{key, name, i + 1, len(names), domain}, rest[:n])
		for _, what := range differences(want, file.items) {
			k.differ(name, "%s", what)
		}
		rest = rest[n:]
	}
	return nil
}
