package lostchanges

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/stopped"
	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// Log is the audit log of a pool.
type Log interface {
	// Read returns up to maxEvents events from an offset on, none at the end of the log.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
}

// Restored is a pool that was made from a backup, with the places that may have what it lacks.
type Restored struct {
	Log      Log
	Restore  event.Offset // the event that records the restore
	DataDir  string       // whose set-aside copies are compared
	Archives []string     // directories of jsonl feeds
}

// Lost is the result of Restored.Compare. It is stored nowhere, because it can be found again.
type Lost struct {
	Compared   []adminapi.ComparedCopy
	KnownUntil event.Time // 0: no place has an event from the end of the backup on

	restore event.Offset
	changes map[event.Chain]lostEvent
	posts   int
	later   []event.Envelope // what the restored pool has changed by itself
}

// lostEvent has an Event only if its kind is one of guardedKinds.
type lostEvent struct {
	event.Envelope
	topic string
}

// comparing lets one comparison at a time lock the set-aside copies.
var comparing panics.PlainMutex

// Compare reads what the copies and the archives have after the backup. Its time does not grow with the older history.
// A place that cannot be read is no error, because it must not keep a pool closed; the result names it.
func (r Restored) Compare(ctx context.Context) (*Lost, error) {
	comparing.Lock()
	defer comparing.Unlock()
	kept, err := eventAt(r.Log, r.Restore-1)
	if err != nil {
		return nil, err
	}
	c := &restoreComparison{Restored: r, backupEnd: kept.At, shared: kept,
		Lost: Lost{Compared: []adminapi.ComparedCopy{}, restore: r.Restore, changes: map[event.Chain]lostEvent{}}}
	copies, err := aside.Copies(r.DataDir)
	if err != nil {
		c.note(r.DataDir, 0, err)
	}
	for _, dir := range copies {
		until, err := c.addCopy(ctx, dir)
		c.note(dir, until, err)
	}
	for _, dir := range r.Archives {
		until, err := c.addArchive(ctx, dir)
		c.note(dir, until, err)
	}
	err = scan(ctx, r.Log, r.Restore, func(e *event.Envelope) bool {
		if guardedKinds[e.Kind()] != nil {
			c.later = append(c.later, *e)
		}
		return true
	})
	return &c.Lost, err
}

// restoreComparison collects a Lost.
type restoreComparison struct {
	Restored
	Lost
	backupEnd event.Time
	shared    event.Envelope // the last event before anything was lost; an unfinished earlier restore moves it back
}

func (c *restoreComparison) note(path string, until event.Time, problem error) {
	place := adminapi.ComparedCopy{Path: path, Until: inSeconds(until)}
	if problem != nil {
		place.Problem = problem.Error()
	}
	c.Compared = append(c.Compared, place)
	if until >= c.backupEnd {
		c.KnownUntil = max(c.KnownUntil, until)
	}
}

var (
	errOtherHistory = errors.New("it shares no event with the pool")
	errSettled      = errors.New("it is from an earlier loss, after which the pool was resumed")
)

// addCopy compares the data of a stopped node, and returns the time of the last event that it could read.
func (c *restoreComparison) addCopy(ctx context.Context, dir string) (until event.Time, err error) {
	err = stopped.With([]string{dir}, func(old *log.Log, extent stopped.Extent) error {
		extent.TakeAll()
		common, err := c.lastShared(old, min(extent.Last, c.Restore-1))
		if err != nil {
			return err
		}
		if common.Offset < min(extent.Last, c.Restore-1) {
			if err := c.checkUnsettled(ctx, common.Offset); err != nil {
				return err
			}
			if common.Offset < c.shared.Offset {
				c.shared = common
			}
		}
		until = common.At
		posts, isOtherRestore, previous := 0, false, ""
		var restoreEntry event.Index
		err = scan(ctx, old, common.Offset+1, func(e *event.Envelope) bool {
			if recovered, ok := e.Event.(*event.PoolRecovered); ok && recovered.IsRestore() {
				restoreEntry = e.Index
				isOtherRestore = isOtherRestore || e.At > c.backupEnd
			}
			if !isOtherRestore { // which has lost a time of its own
				until = e.At
			}
			if e.Index != restoreEntry {
				posts += c.addEvent(e, previous)
			}
			previous = e.Kind().String()
			return true
		})
		c.posts = max(c.posts, posts)
		return err
	})
	return until, err
}

// lastShared finds the last event up to an offset that both logs have. A chain value depends on all earlier events.
func (c *restoreComparison) lastShared(old Log, upTo event.Offset) (common event.Envelope, err error) {
	ours, _ := eventAt(c.Log, upTo) // the search reports an error
	if theirs, err := eventAt(old, upTo); err == nil && ours.Chain == theirs.Chain {
		return ours, nil // the usual case reads no older event, which may be damaged
	}
	equal := sort.Search(int(upTo), func(i int) bool {
		ours, ourErr := eventAt(c.Log, event.Offset(i+1))
		theirs, theirErr := eventAt(old, event.Offset(i+1))
		err = cmp.Or(err, ourErr, theirErr)
		return ours.Chain != theirs.Chain
	})
	switch {
	case err != nil:
		return common, err
	case equal == 0:
		return common, errOtherHistory
	}
	return eventAt(c.Log, event.Offset(equal))
}

// checkUnsettled refuses a copy that the pool left at an offset, if an administrator has resumed the pool since.
func (c *restoreComparison) checkUnsettled(ctx context.Context, left event.Offset) (settled error) {
	wasLost := false
	err := scan(ctx, c.Log, left+1, func(e *event.Envelope) bool {
		switch v := e.Event.(type) {
		case *event.PoolRecovered:
			wasLost = true
		case *event.PoolResumed:
			if wasLost && len(v.Ended) > 0 {
				settled = errSettled
			}
		}
		return settled == nil && e.Offset < c.Restore
	})
	return cmp.Or(err, settled)
}

// addEvent adds a lost event of a copy, and returns 1 if it is a message. previous is the kind of the one before.
func (c *restoreComparison) addEvent(e *event.Envelope, previous string) (posts int) {
	if e.Kind() == event.KindPosted || e.Kind() == event.KindMessageImported {
		return 1
	}
	topic := topicOf(lineOf(e))
	if topic == "" || e.Kind() == event.KindTextsErased && endsRequest(previous) {
		return 0
	}
	lost := lostEvent{Envelope: *e, topic: topic}
	if guardedKinds[e.Kind()] == nil {
		lost.Event = nil
	}
	c.changes[e.Chain] = lost
	return 0
}

// lineOf returns what topicOf needs to know of an event.
func lineOf(e *event.Envelope) *line {
	l := &line{head: head{Kind: e.Kind().String(), By: string(e.By)}, Room: string(e.Room)}
	switch v := e.Event.(type) {
	case *event.UserChanged:
		l.Enabled, l.Origin.Off = v.Info.Enabled, v.Info.Origin.Off
	case *event.SignedOut:
		l.Reason = v.Reason
	case *event.MessagesPurged:
		l.Days = v.Days
	case *event.FactorUsed:
		l.Type = v.Type
	}
	return l
}

// addArchive compares the files of a jsonl feed, and returns the time of their last event before any gap.
func (c *restoreComparison) addArchive(ctx context.Context, dir string) (until event.Time, err error) {
	files := Report{readsFrom: c.shared.Offset}
	var oldest, newest *line // of those that the pool should have
	var changes []lostEvent
	var problem error
	times, posts := map[event.Offset]event.Time{}, 0
	otherRestore := event.Time(math.MaxInt64) // which has lost a time of its own
	err = files.readArchive(ctx, []string{dir}, func(l *line, raw []byte) {
		at := parseTime(l.At)
		switch {
		case l.Offset <= c.shared.Offset && at <= c.shared.At:
			if oldest == nil || l.Offset < oldest.Offset {
				oldest = l
			}
			if newest == nil || l.At >= newest.At { // a timeline that was left earlier can have higher offsets
				newest = l
			}
		case at < c.shared.At: // of a timeline that was left long ago
		case c.poolHas(l):
		default:
			if l.beginsTimeline() {
				otherRestore = min(otherRestore, at)
			}
			if _, again := times[l.Offset]; !again {
				times[l.Offset] = at
				if l.Kind == event.KindPosted.String() {
					posts++
				}
			}
			if topic := topicOf(l); topic != "" && l.Kind != event.KindTextsErased.String() {
				e, err := decodeLine(l, raw)
				changes, problem = append(changes, lostEvent{e, topic}), cmp.Or(problem, err)
			}
		}
	})
	if err != nil {
		return 0, err
	}
	if oldest == nil || !c.poolHas(oldest) && !c.poolHas(newest) {
		return 0, errOtherHistory
	}
	for _, e := range changes {
		if _, inCopy := c.changes[e.Chain]; !inCopy {
			c.changes[e.Chain] = e
		}
	}
	c.posts = max(c.posts, posts)
	until = parseTime(newest.At)
	for next := c.shared.Offset + 1; times[next] != 0 && times[next] < otherRestore; next++ {
		until = max(until, times[next])
		delete(times, next)
	}
	if len(times) > 0 {
		problem = cmp.Or(problem, errors.New("it lacks some later events, as after a filter or another restore"))
	}
	if len(files.Damaged) > 0 {
		problem = fmt.Errorf("%s: %s", files.Damaged[0].File, files.Damaged[0].Problem)
	}
	return until, problem
}

func (c *restoreComparison) poolHas(l *line) bool {
	e, err := eventAt(c.Log, l.Offset)
	return err == nil && e.Chain.String() == l.Chain
}

// Topics counts the lost changes by topic. It is for a caller that has no state of the pool.
func (l *Lost) Topics() map[string]int {
	counts := map[string]int{}
	for _, e := range l.changes {
		counts[e.topic]++
	}
	return counts
}

// Summary returns all of Missing but the changes.
func (l *Lost) Summary() *adminapi.LostChanges {
	return &adminapi.LostChanges{Compared: l.Compared, KnownUntil: inSeconds(l.KnownUntil),
		Changes: []adminapi.LostChange{}, Others: len(l.changes), Messages: l.posts}
}

// Missing returns the lost protections and erasures that are not in force in a state of the restored pool.
func (l *Lost) Missing(s *chat.State) *adminapi.LostChanges {
	out := l.Summary()
	out.Changes, out.Others = newPlanner(s, l.restore, l.inOrder(), l.later).changes(len(l.changes))
	return out
}

// TakesAccessFrom reports whether Missing would disable a user, or take a role from them.
func (l *Lost) TakesAccessFrom(s *chat.State, user event.Principal) bool {
	pending := newPlanner(s, l.restore, l.inOrder(), l.later).pending
	_, hasLeft := pending[subject("leaver", user)]
	_, losesRole := pending[subject("roles", user)]
	return hasLeft || losesRole
}

func (l *Lost) inOrder() []lostEvent {
	return slices.SortedFunc(maps.Values(l.changes), func(a, b lostEvent) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Offset, b.Offset))
	})
}

func eventAt(l Log, at event.Offset) (event.Envelope, error) {
	run, err := l.Read(at, 1)
	if err != nil || len(run) == 0 {
		return event.Envelope{}, cmp.Or(err, fmt.Errorf("the audit log has no event %d", at))
	}
	return run[0], nil
}

// scan passes the events from an offset on to each, until it returns false.
func scan(ctx context.Context, l Log, from event.Offset, each func(*event.Envelope) bool) error {
	const eventsPerRead = 512
	for ctx.Err() == nil {
		run, err := l.Read(from, eventsPerRead)
		if err != nil || len(run) == 0 {
			return err
		}
		for i := range run {
			if !each(&run[i]) {
				return nil
			}
		}
		from += event.Offset(len(run))
	}
	return ctx.Err()
}

func inSeconds(t event.Time) string {
	if t == 0 {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// ArchiveDirs returns the directories to which the feeds of a pool write: all, or those with an adapter.
func ArchiveDirs(s *chat.State, adapter string) (dirs []string) {
	for feed := range s.Feeds() {
		options := map[string]string{}
		for _, option := range feed.Info.Options {
			options[option.Name] = option.Value
		}
		isWanted := adapter == "" || feed.Info.Adapter == adapter
		if isWanted && feed.Configured() && options["dir"] != "" && options["bucket"] == "" {
			dirs = append(dirs, options["dir"])
		}
	}
	return dirs
}
