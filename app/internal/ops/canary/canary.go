// Package canary tries this version of parley on the log of a pool whose nodes still run another version. It compares
// the state that this version derives from the log with the state that the pool shows, so that a difference is found
// before any node is updated.
package canary

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"parley/internal/admin/upgrade"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/past"
)

// Pool returns the state of the running pool after an event, in lines as `parley log state --json` prints them. If a
// room is given, the answer has only this room, with its last messages.
type Pool func(ctx context.Context, at event.Offset, room string, messages int, line func([]byte) error) error

// maxDifferences is the number of differences that are described.
const maxDifferences = 20

// Result says what was compared, and what differs.
type Result struct {
	Events      event.Offset `json:"events"`
	Rooms       int          `json:"rooms"`    // with settings, members and sessions
	Messages    int          `json:"messages"` // of the rooms that were read
	Differences []string     `json:"differences"`
	More        int          `json:"more"` // differences that are not described

	Widened []upgrade.Account `json:"widened"` // accounts whose access the upgrade widens; they are no difference
}

func (r *Result) differ(format string, args ...any) {
	if len(r.Differences) == maxDifferences {
		r.More++
		return
	}
	r.Differences = append(r.Differences, fmt.Sprintf(format, args...))
}

// Compare compares a state, and the log that it was derived from, with the running pool. It compares all rooms, and the
// last messages of the rooms that have the most.
func Compare(ctx context.Context, l past.Log, s *chat.State, pool Pool, rooms, messages int) (r Result, err error) {
	r = Result{Events: s.Offset(), Differences: []string{}}
	var here []map[string]any
	if err := past.Lines(s, func(v any) error { return add(&here, v) }); err != nil {
		return r, err
	}
	there, err := lines(ctx, pool, s.Offset(), "", messages)
	if err != nil {
		return r, err
	}
	// The first line is the pool. Versions may store the same state differently, and then its hash differs.
	delete(there[0], "state")
	r.compare("the pool", there[0], here[0])
	r.Rooms = len(there) - 1
	known, pools := byID(here[1:]), byID(there[1:])
	for _, id := range slices.Sorted(maps.Keys(pools)) {
		r.compare(name(pools[id]), pools[id], known[id])
		delete(known, id)
	}
	for _, id := range slices.Sorted(maps.Keys(known)) {
		r.differ("%s: the pool does not have it", name(known[id]))
	}
	for _, room := range busiest(s, rooms) {
		if err := r.read(ctx, l, s, pool, room, messages); err != nil {
			return r, err
		}
	}
	return r, nil
}

// read compares the messages of a room, and who may see it.
func (r *Result) read(ctx context.Context, l past.Log, s *chat.State, pool Pool, room event.RoomID, messages int) error {
	var here []map[string]any
	if err := past.Detail(ctx, l, s, string(room), messages, func(v any) error { return add(&here, v) }); err != nil {
		return err
	}
	there, err := lines(ctx, pool, s.Offset(), string(room), messages)
	if err != nil {
		return err
	}
	if len(there) != 2 {
		return fmt.Errorf("the answer of the pool has %d lines about room %s instead of 2", len(there), room)
	}
	if screen, ok := there[1]["screen"].([]any); ok {
		r.Messages += len(screen)
	}
	r.compare(name(there[1]), there[1], here[1])
	return nil
}

// compare reports the fields of the pool's answer that this version does not have, or has with another value. Fields that only
// this version has are no difference.
func (r *Result) compare(what string, there, here map[string]any) {
	if here == nil {
		r.differ("%s: this version does not have it", what)
		return
	}
	for _, field := range slices.Sorted(maps.Keys(there)) {
		if path, old, now := difference(field, there[field], here[field]); path != "" {
			r.differ("%s: %s is %s in the pool, and %s with this version", what, path, short(old), short(now))
		}
	}
}

// difference returns the first place where a value lacks something that the pool has; no path: there is none.
func difference(path string, there, here any) (where string, old, now any) {
	switch old := there.(type) {
	case map[string]any:
		now, ok := here.(map[string]any)
		if !ok {
			return path, there, here
		}
		for _, k := range slices.Sorted(maps.Keys(old)) {
			if old["erased"] == true && (k == "erased" || k == "body") {
				continue // the text was erased after the backup
			}
			if p, a, b := difference(path+"."+k, old[k], now[k]); p != "" {
				return p, a, b
			}
		}
		return "", nil, nil
	case []any:
		now, ok := here.([]any)
		if !ok || len(now) != len(old) {
			return path, there, here
		}
		for i := range old {
			if p, a, b := difference(fmt.Sprintf("%s[%d]", path, i), old[i], now[i]); p != "" {
				return p, a, b
			}
		}
		return "", nil, nil
	}
	if reflect.DeepEqual(there, here) {
		return "", nil, nil
	}
	return path, there, here
}

// short writes a value for people.
func short(v any) string {
	const maxRunes = 100
	if v == nil {
		return "missing"
	}
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	if text := []rune(string(b)); len(text) > maxRunes {
		return string(text[:maxRunes]) + "…"
	}
	return string(b)
}

func name(room map[string]any) string { return fmt.Sprintf("room %q", room["name"]) }

func byID(rooms []map[string]any) map[string]map[string]any {
	out := map[string]map[string]any{}
	for _, r := range rooms {
		out[fmt.Sprint(r["id"])] = r
	}
	return out
}

// busiest returns the rooms with the most messages.
func busiest(s *chat.State, n int) (out []event.RoomID) {
	all := slices.Collect(s.Rooms())
	slices.SortStableFunc(all, func(a, b chat.Room) int { return int(b.LastMessage) - int(a.LastMessage) })
	for _, r := range all[:min(n, len(all))] {
		out = append(out, r.ID)
	}
	return out
}

func lines(ctx context.Context, pool Pool, at event.Offset, room string, messages int) (out []map[string]any, err error) {
	err = pool(ctx, at, room, messages, func(line []byte) error { return add(&out, json.RawMessage(line)) })
	if err == nil && len(out) == 0 {
		err = errors.New("the answer of the pool is empty")
	}
	return out, err
}

// add appends a value as JSON that was read again, so that both sides have the same types.
func add(to *[]map[string]any, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	var m map[string]any
	if err := json.Unmarshal(b, &m); err != nil {
		return err
	}
	*to = append(*to, m)
	return nil
}
