package importer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"math"

	"parley/internal/export/wordcheck"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/transfer/exporter"
)

// A room shows the version of a message that it got last. So a version that is older than the pool's is imported as a
// hidden message of its own: auditors see it, and it replaces nothing. It names its message, and is removed with it.
// If an administrator has erased the message, its older versions are left out, because they repeat the erased texts.

const (
	whyOlderVersion  = "the pool has a later version, so this one becomes a separate message that only auditors see"
	whyOlderOfErased = "it is an older version of a message that an administrator has removed or replaced"
	whyEditOfErased  = "it edits a message that an administrator has removed or replaced, and may BRING BACK its text"
)

// fileVersion identifies a row of the file.
type fileVersion struct {
	room event.RoomID
	id   uint64
	at   event.Time
}

// olderVersion says how a row becomes a hidden message.
type olderVersion struct {
	id    uint64 // in the file, under which it is imported
	first uint64 // the id of its message's first version in the room
}

// versionPlan says which rows are imported differently than the file has them.
type versionPlan struct {
	hidden   map[fileVersion]olderVersion
	relinked map[fileVersion]event.Replaced // what a later edit replaces instead of a hidden version
	leftOut  map[fileVersion]bool           // older versions of erased messages
	reviving map[fileVersion]bool           // later edits of erased messages, which are imported with a note
}

func (p versionPlan) isEmpty() bool {
	return len(p.hidden)+len(p.relinked)+len(p.leftOut)+len(p.reviving) == 0
}

// apply changes a row, and reports whether it is an older version.
func (p versionPlan) apply(room event.RoomID, m *chat.ImportedMessage) bool {
	row := fileVersion{room, m.ID, m.PostedAt}
	if replaces, ok := p.relinked[row]; ok {
		m.Replaces = replaces
	}
	older, isOlder := p.hidden[row]
	if isOlder {
		m.ID, m.Replaces, m.Hidden, m.Pinned = older.id, event.Replaced{}, true, false
		m.VersionOf = older.first
	}
	return isOlder
}

// versionPlanner makes a versionPlan while the file is checked.
type versionPlanner struct {
	versionPlan
	shown      map[wordcheck.Message]shownVersion  // by the first version in the file
	skipped    map[fileVersion]event.Replaced      // older edits, with what the next edit replaces in their place
	firstTexts map[fileVersion][sha256.Size]byte   // of the first versions whose text differs in the pool
	removed    map[wordcheck.Message]history.Place // first versions that were removed, replaced or hidden
}

func newVersionPlanner() *versionPlanner {
	return &versionPlanner{
		versionPlan: versionPlan{hidden: map[fileVersion]olderVersion{}, relinked: map[fileVersion]event.Replaced{},
			leftOut: map[fileVersion]bool{}, reviving: map[fileVersion]bool{}},
		removed:    map[wordcheck.Message]history.Place{},
		shown:      map[wordcheck.Message]shownVersion{},
		skipped:    map[fileVersion]event.Replaced{},
		firstTexts: map[fileVersion][sha256.Size]byte{},
	}
}

// shownVersion is the newest version of a message in the pool.
type shownVersion struct {
	first     uint64 // the id of the first version
	id        uint64
	at        event.Time // 0: the message has only one version
	withdrawn bool
}

// isNewerThan reports whether a sifted edit must not replace the version.
func (v shownVersion) isNewerThan(m *chat.ImportedMessage) bool {
	return m.Earlier != v.id && !m.Replaces.Withdrawn && (m.PostedAt < v.at || m.PostedAt == v.at && v.withdrawn)
}

// findShown returns the newest version of the message that a sifted edit belongs to.
func (p *pass) findShown(ctx context.Context, room event.RoomID, m *chat.ImportedMessage) (shownVersion, error) {
	t, err := p.t.Timeline(ctx)
	if err != nil {
		return shownVersion{}, err
	}
	first := cmp.Or(m.First, m.Earlier)
	id, err := t.Newest(room, first)
	if err != nil || id == first {
		return shownVersion{first: first, id: id}, err
	}
	place, err := t.Find(room, id) // also of a version that is gone
	if err != nil {
		return shownVersion{}, err
	}
	found, err := p.t.History(ctx, room, id, id)
	return shownVersion{first, id, place.At, len(found) > 0 && found[0].Replaces.Withdrawn}, err
}

// planVersions follows a batch with the fates of its messages.
func (p *pass) planVersions(ctx context.Context, b *batch, fates []history.Fate) error {
	if p.t.Timeline == nil {
		return nil
	}
	var edits []int
	probe := &batch{room: b.room}
	for i, m := range b.list {
		switch {
		case m.Replaces.Any():
			m.ID = math.MaxUint64 // Sift looks up the earlier versions only of a message that the room lacks
			edits, probe.list = append(edits, i), append(probe.list, m)
		case m.VersionOfInFile.MessageID != 0 && fates[i] == history.Added:
			if err := p.planHiddenVersion(ctx, b.room, &m); err != nil {
				return err
			}
		case fates[i] == history.Removed || fates[i] == history.Replaced:
			p.planner.removed[firstVersion(b.room, &m)] = history.Place{At: m.PostedAt, ID: m.ID}
		case fates[i] == history.Differs && p.guest != "":
			p.planner.firstTexts[fileVersion{b.room, m.ID, m.PostedAt}] = sha256.Sum256([]byte(m.Text))
		}
	}
	if len(edits) == 0 {
		return nil
	}
	linked, _, err := p.sift(ctx, probe)
	if err != nil {
		return err
	}
	for n, i := range edits {
		linked.Messages[n].ID = b.list[i].ID
		if err := p.planEdit(ctx, b.room, &linked.Messages[n], fates[i]); err != nil {
			return err
		}
	}
	return nil
}

// planHiddenVersion follows a row that is a hidden older version in the file already. Its message comes before it.
func (p *pass) planHiddenVersion(ctx context.Context, room event.RoomID, m *chat.ImportedMessage) error {
	isErased, err := p.isErased(ctx, wordcheck.Message{Room: string(room), ID: m.VersionOfInFile.MessageID})
	if isErased && err == nil {
		p.planner.leftOut[fileVersion{room, m.ID, m.PostedAt}] = true
	}
	return err
}

func (p *pass) planEdit(ctx context.Context, room event.RoomID, m *chat.ImportedMessage, fate history.Fate) error {
	plan, message := p.planner, firstVersion(room, m)
	if _, known := plan.shown[message]; !known && m.Earlier != 0 {
		shown, err := p.findShown(ctx, room, m)
		if err != nil {
			return err
		}
		plan.shown[message] = shown
	}
	shown := plan.shown[message]
	row, replaced := fileVersion{room, m.ID, m.PostedAt}, fileVersion{room, m.Replaces.MessageID, m.Replaces.At}
	instead, isOlder := plan.skipped[replaced], shown.isNewerThan(m)
	if isOlder && fate != history.Present { // an earlier import may have hidden it
		plan.skipped[row] = cmp.Or(instead, m.Replaces)
	}
	if fate != history.Added {
		return nil
	}
	isErased, err := p.isErased(ctx, message)
	if err != nil {
		return err
	}
	if isErased && !isOlder && !m.Replaces.Withdrawn {
		plan.reviving[row] = true
	}
	switch {
	case isOlder && isErased:
		plan.leftOut[row] = true
	case isOlder:
		plan.hidden[row] = olderVersion{m.ID, shown.first}
	case instead.Any():
		instead.Withdrawn = m.Replaces.Withdrawn
		plan.relinked[row] = instead
	}
	if !isOlder && shown.at != 0 { // the edits after it are newer too, even if a wrong clock has dated them
		plan.shown[message] = shownVersion{first: shown.first, id: shown.id}
	}
	text, differs := plan.firstTexts[replaced]
	if !differs {
		return nil
	}
	has, err := p.hasVersion(ctx, room, shown.id, text)
	if !has {
		plan.hidden[replaced] = olderVersion{m.ID | textBeforeEdit, shown.first}
	}
	return err
}

// isErased reports whether an administrator has removed or replaced a message of the file. Hiding erases nothing.
func (p *pass) isErased(ctx context.Context, message wordcheck.Message) (bool, error) {
	place, removed := p.planner.removed[message]
	if !removed {
		return false, nil
	}
	hidden, err := p.isHidden(ctx, event.RoomID(message.Room), place)
	return !hidden, err
}

// isHidden reports whether a room has a hidden message with a time and an id in the file. It reads each room once.
func (p *pass) isHidden(ctx context.Context, id event.RoomID, place history.Place) (bool, error) {
	if p.hidden[id] == nil && p.t.Hidden != nil {
		room, _ := p.now().Room(id)
		p.hidden[id] = map[history.Place]bool{}
		for m, err := range exporter.HiddenByID(ctx, p.t.Hidden, room) {
			if err != nil {
				return false, fmt.Errorf("read the hidden messages of room %q: %w", room.Info.Name, err)
			}
			p.hidden[id][history.Place{At: m.At, ID: m.IDInFile()}] = true
		}
	}
	return p.hidden[id][place], nil
}

// textBeforeEdit turns the id of an edit into an id for the text that it replaced. It must never change: an
// interrupted import finds the text by it.
const textBeforeEdit = 1 << 61

// hasVersion reports whether a version in the pool, or one that it replaces, has a text.
func (p *pass) hasVersion(ctx context.Context, room event.RoomID, id uint64, text [sha256.Size]byte) (bool, error) {
	for id != 0 {
		found, err := p.t.History(ctx, room, id, id)
		if err != nil || len(found) == 0 {
			return false, err
		}
		if sha256.Sum256([]byte(found[0].Text)) == text {
			return true, nil
		}
		id = found[0].Replaces.MessageID
	}
	return false, nil
}

// refuseOlderEdits stops the import if the pool has got a later version of a message since the plan was made.
func (p *pass) refuseOlderEdits(ctx context.Context, c *chat.ImportMessages) error {
	for i := range c.Messages {
		m := &c.Messages[i]
		if m.Earlier == 0 {
			continue
		}
		shown, err := p.findShown(ctx, c.Room, m)
		if err != nil {
			return err
		}
		if shown.isNewerThan(m) {
			return chat.Refuse(chat.CodeConflict, "message %d of room %s was edited during the import; "+
				"repeat the import", cmp.Or(m.First, m.Earlier), c.Room)
		}
	}
	return nil
}
