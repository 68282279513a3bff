package choose

import (
	"cmp"
	"maps"
	"slices"

	"parley/log/event"
)

// groups are disjoint sets of message ids (union-find). An id without an entry is alone in its set.
type groups map[uint64]uint64

// first returns the lowest id of a set.
func (g groups) first(id uint64) uint64 {
	for {
		parent, known := g[id]
		if !known || parent == id {
			return id
		}
		g[id] = g[parent] // halves the path, because a thread can be one long chain of replies
		id = g[id]
	}
}

func (g groups) join(a, b uint64) {
	a, b = g.first(a), g.first(b)
	g[a], g[b] = min(a, b), min(a, b)
}

func (g groups) hasOthers(id uint64) bool {
	_, known := g[id]
	return known
}

// members returns the ids of the sets whose first ids are the keys of a map, ascending.
func (g groups) members(firsts map[uint64]string) []uint64 {
	ids := slices.Collect(maps.Keys(firsts))
	for id := range g {
		if _, wanted := firsts[g.first(id)]; wanted {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// links says which messages of a room belong together.
type links struct {
	versions groups
	threads  groups   // with all versions of their messages
	referred []uint64 // the ids that replies and edits name

	// An import can bring a reply or an edit before the message that it names. These maps have one such id for each
	// awaited message.
	earlyReplies, earlyEdits map[event.Answered]uint64
}

func newLinks() *links {
	return &links{versions: groups{}, threads: groups{},
		earlyReplies: map[event.Answered]uint64{}, earlyEdits: map[event.Answered]uint64{}}
}

// link takes a message. It does no harm to take one twice.
func (l *links) link(e *event.Envelope) {
	m, _ := event.MessageOf(e)
	l.joinThread(m.ID, m.ReplyTo)
	l.joinVersions(m.ID, m.Replaces.Original())
	imported, isImported := e.Event.(*event.MessageImported)
	if !isImported {
		return
	}
	l.joinVersions(m.ID, imported.VersionOf)
	nameInFile := event.Answered{MessageID: cmp.Or(imported.SourceID, m.ID), At: imported.PostedAt}
	l.joinThread(m.ID, l.earlyReplies[nameInFile])
	l.joinVersions(m.ID, l.earlyEdits[nameInFile])
	if imported.Answers.MessageID != 0 {
		l.joinThread(m.ID, l.earlyReplies[imported.Answers])
		l.earlyReplies[imported.Answers] = m.ID
	}
	if imported.Awaits.Any() {
		l.earlyEdits[event.Answered{MessageID: imported.Awaits.MessageID, At: imported.Awaits.At}] = m.ID
	}
}

func (l *links) joinThread(id, other uint64) {
	if other != 0 {
		l.threads.join(id, other)
		l.referred = append(l.referred, other)
	}
}

func (l *links) joinVersions(id, other uint64) {
	if other != 0 {
		l.versions.join(id, other)
		l.joinThread(id, other)
	}
}
