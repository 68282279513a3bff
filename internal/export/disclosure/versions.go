package disclosure

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/export/culling"
	"parley/internal/export/versions"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// producedMessages is what the annex of versions needs to know about the produced events.
type producedMessages struct {
	offsets  []event.Offset // ascending; only with Case.WithVersions
	rooms    map[event.RoomID]bool
	erased   map[event.RoomID][]event.Posting // ascending
	removals map[event.Offset]bool
}

func newProducedMessages() producedMessages {
	return producedMessages{rooms: map[event.RoomID]bool{}, erased: map[event.RoomID][]event.Posting{},
		removals: map[event.Offset]bool{}}
}

func (w *writing) learnProduced(e *event.Envelope) {
	if e.Kind() == event.KindMessagesRemoved {
		w.produced.removals[e.Offset] = true
	}
	m, isMessage := event.MessageOf(e)
	if !isMessage {
		return
	}
	w.produced.rooms[e.Room] = true
	if w.WithVersions {
		w.produced.offsets = append(w.produced.offsets, e.Offset)
	}
	if e.Erased {
		w.produced.erased[e.Room] = append(w.produced.erased[e.Room], postingOf(e.Offset, &m))
	}
}

func postingOf(offset event.Offset, m *event.ChatMessage) event.Posting {
	return event.Posting{MessageRef: event.MessageRef{MessageID: m.ID, Offset: offset}, By: m.By, At: m.At}
}

// findFurtherTexts fills the annex of versions, after the files of the format are written.
func (w *writing) findFurtherTexts(ctx context.Context) error {
	byEvent := map[event.Offset]*versions.Message{}
	entryOf := func(room event.RoomID, message event.MessageRef) *versions.Message {
		if byEvent[message.Offset] == nil {
			byEvent[message.Offset] = &versions.Message{Room: room, MessageID: message.MessageID, Event: message.Offset}
		}
		return byEvent[message.Offset]
	}
	if err := w.findVersions(ctx, entryOf); err != nil {
		return err
	}
	if err := w.findReplacements(ctx, entryOf); err != nil {
		return err
	}
	for _, offset := range slices.Sorted(maps.Keys(byEvent)) {
		w.versions.Messages = append(w.versions.Messages, *byEvent[offset])
	}
	return nil
}

// entryFinder returns the entry of a message in the annex of versions, and adds it if needed.
type entryFinder func(event.RoomID, event.MessageRef) *versions.Message

// findVersions adds to each produced message those of its versions that are not produced, erased or withheld.
func (w *writing) findVersions(ctx context.Context, entryOf entryFinder) error {
	if len(w.produced.offsets) == 0 {
		return nil
	}
	isProduced := func(e *event.Envelope) bool {
		_, found := slices.BinarySearch(w.produced.offsets, e.Offset)
		return found
	}
	size, rooms := event.Offset(w.Size), slices.Collect(maps.Keys(w.produced.rooms))
	further, err := w.index.FurtherVersions(ctx, w.Log, auditindex.VersionScope{Last: size, Rooms: rooms}, isProduced)
	if err != nil || len(further) == 0 {
		return err
	}
	redact, err := w.RedactionFrom(ctx, w.Log, further[0].Offset, size)
	if err != nil {
		return err
	}
	tree, err := w.Tree(ctx, w.Size)
	if err != nil {
		return err
	}
	for _, other := range further {
		isShown, err := w.showsVersion(other.Offset, redact)
		if err != nil {
			return err
		}
		if !isShown {
			continue
		}
		version, err := w.versionOf(other.Posting, tree)
		if err != nil {
			return err
		}
		if err := w.shareFilesOf(&version.Head.Envelope, &w.versions.Files); err != nil {
			return err
		}
		entry := entryOf(other.Room, other.Selected)
		entry.Versions = append(entry.Versions, version)
		w.learnLinks(&version.Head.Envelope)
		w.NoteVersion(&version.Head.Envelope)
	}
	return nil
}

// showsVersion reports whether a version that is not produced is neither erased nor withheld.
func (w *writing) showsVersion(offset event.Offset, redact func(*event.Envelope) event.Envelope) (bool, error) {
	run, err := w.Read(offset, 1)
	if err != nil || redact(&run[0]).Erased || w.Plan.Fate(offset) == culling.IsWithheld {
		return false, err
	}
	if w.WhyWithheld == nil {
		return true, nil
	}
	reason, err := w.WhyWithheld(&run[0])
	return reason == "", err
}

// findReplacements adds the texts that have replaced produced messages, unless the export has the removal itself.
func (w *writing) findReplacements(ctx context.Context, entryOf entryFinder) error {
	if len(w.produced.erased) == 0 {
		return nil
	}
	type replacing struct {
		versions.Replacement
		room     event.RoomID
		messages []event.MessageRef
	}
	var found []replacing
	var offsets []event.Offset
	size, rooms := event.Offset(w.Size), auditindex.Rooms(slices.Collect(maps.Keys(w.produced.erased))...)
	removals := w.index.Find(w.Asked().First, size, auditindex.All{auditindex.Kinds(event.KindMessagesRemoved), rooms})
	err := removals.Skim(ctx, w.Log, func(e *event.Envelope) error {
		removal, ok := e.Event.(*event.MessagesRemoved)
		if !ok || !removal.Replaced || e.Erased || w.produced.removals[e.Offset] || w.mayReplaceWithheld(removal) {
			return nil
		}
		if messages := removedBy(e.Offset, removal, w.produced.erased[e.Room]); len(messages) > 0 {
			text := versions.Replacement{Event: e.Offset, At: e.At, By: e.By, Text: removal.Text}
			found, offsets = append(found, replacing{text, e.Room, messages}), append(offsets, e.Offset)
		}
		return nil
	})
	if err != nil || len(found) == 0 {
		return err
	}
	erasures, err := compliance.Erasures(ctx, w.Log, w.index, offsets, size) // this node may still have such a text
	if err != nil {
		return err
	}
	for _, r := range slices.DeleteFunc(found, func(r replacing) bool { return erasures[r.Event] != 0 }) {
		for _, message := range r.messages {
			entry := entryOf(r.room, message)
			entry.Replacements = append(entry.Replacements, r.Replacement)
		}
	}
	return nil
}

func (w *writing) mayReplaceWithheld(removal *event.MessagesRemoved) bool {
	isWithheld := func(message event.MessageRef) bool { return w.Plan.Fate(message.Offset) == culling.IsWithheld }
	return removal.Until != 0 && w.WhyWithheld != nil || slices.ContainsFunc(removal.Messages, isWithheld)
}

// removedBy returns those of some ascending messages of its room that the removal at an offset names.
func removedBy(offset event.Offset, removal *event.MessagesRemoved, among []event.Posting) (found []event.MessageRef) {
	compare := func(message event.Posting, o event.Offset) int { return cmp.Compare(message.Offset, o) }
	for _, message := range removal.Messages {
		if _, isAmong := slices.BinarySearchFunc(among, message.Offset, compare); isAmong {
			found = append(found, message)
		}
	}
	for i := 0; removal.Until != 0 && i < len(among) && among[i].Offset < offset; i++ {
		if among[i].At <= removal.Until {
			found = append(found, among[i].MessageRef)
		}
	}
	return found
}

// writeVersions writes the annex of versions, unless it is empty.
func (w *writing) writeVersions(made *proof.Proof) error {
	if len(w.versions.Messages) == 0 {
		return nil
	}
	if _, err := w.whole(versions.FileCSV, w.versions.CSV(contents.Guard)); err != nil {
		return err
	}
	encoded, err := json.Marshal(&w.versions)
	if err != nil {
		return err
	}
	made.Require(proof.FeatureVersions)
	w.signed[versions.File], err = w.whole(versions.File, encoded)
	return err
}
