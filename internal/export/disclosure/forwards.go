package disclosure

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/export/mentioned"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
)

// learnLinks notes a produced message, and its links to other messages. Other events have none.
func (w *writing) learnLinks(e *event.Envelope) {
	m, isMessage := event.MessageOf(e)
	if isMessage && !e.Erased {
		w.shownIDs[e.Room] = append(w.shownIDs[e.Room], m.ID)
	}
	targets := forwards.Targets(&m)
	if len(targets) == 0 || w.hasLinks[e.Offset] {
		return
	}
	w.hasLinks[e.Offset] = true
	for _, target := range targets {
		w.annex.Links = append(w.annex.Links,
			forwarded.Link{Room: e.Room, MessageID: m.ID, Event: e.Offset, ToRoom: target.Room, ToID: target.ID})
	}
}

// writeForwards writes the originals of the produced messages, and the originals of those. The other shared files must
// be written before.
func (w *writing) writeForwards(ctx context.Context, made *proof.Proof) error {
	if len(w.annex.Links) == 0 {
		return nil
	}
	tree, err := w.Tree(ctx, w.Size)
	if err != nil {
		return err
	}
	added := map[event.Offset]bool{}          // by the first version
	for i := 0; i < len(w.annex.Links); i++ { // addOriginal appends the links of an original
		link := w.annex.Links[i]
		for _, original := range w.Originals[link.Event] {
			original.Versions = slices.DeleteFunc(slices.Clone(original.Versions), w.isAfterCheckpoint)
			if original.Room != link.ToRoom || len(original.Versions) == 0 || !isLinked(&original, link.ToID) {
				continue
			}
			first := original.Versions[0].Offset
			if !added[first] {
				added[first] = true
				if err := w.addOriginal(&original, tree); err != nil {
					return err
				}
			}
			w.annex.Links[i].Original = first
		}
	}
	w.markLinksWithinExport()
	index, err := forwarded.NewIndex(&w.annex)
	if err != nil {
		return err
	}
	if _, err := w.whole(forwarded.FileCSV, index.CSV(contents.Guard)); err != nil {
		return err
	}
	encoded, err := json.Marshal(&w.annex)
	if err != nil {
		return err
	}
	made.Require(proof.FeatureForwards)
	w.signed[forwarded.File], err = w.whole(forwarded.File, encoded)
	return err
}

// markLinksWithinExport marks the links without an original whose message the export has for another reason.
func (w *writing) markLinksWithinExport() {
	for _, ids := range w.shownIDs {
		slices.Sort(ids)
	}
	for i := range w.annex.Links {
		if link := &w.annex.Links[i]; link.Original == 0 {
			_, link.Elsewhere = slices.BinarySearch(w.shownIDs[link.ToRoom], link.ToID)
		}
	}
}

func (w *writing) isAfterCheckpoint(version event.Posting) bool {
	return int64(version.Offset) > w.Size
}

func isLinked(original *event.Original, id uint64) bool {
	return original.MessageID == id ||
		slices.ContainsFunc(original.Versions, func(v event.Posting) bool { return v.MessageID == id })
}

func (w *writing) addOriginal(original *event.Original, tree tlog.HashReader) error {
	room, _ := w.Now.Room(original.Room)
	out := forwarded.Original{RoomName: room.Info.Name}
	if room.Info.Direct != 0 { // its name can list people who wrote nothing here
		out.RoomName = ""
	}
	for _, posting := range original.Versions {
		version, err := w.versionOf(posting, tree)
		if err != nil {
			return err
		}
		w.learnLinks(&version.Head.Envelope)
		if err := w.shareFilesOf(&version.Head.Envelope, &w.annex.Files); err != nil {
			return err
		}
		out.Versions = append(out.Versions, version)
	}
	w.annex.Originals = append(w.annex.Originals, out)
	return nil
}

func (w *writing) versionOf(posting event.Posting, tree tlog.HashReader) (forwarded.Version, error) {
	s, err := w.stored(posting.Offset)
	if err != nil {
		return forwarded.Version{}, err
	}
	v := forwarded.Version{Event: posting.Offset, At: s.at, Stored: slices.Clone(s.bytes), Body: slices.Clone(s.body)}
	if err := v.Open(); err != nil {
		if s.body == nil {
			err = fmt.Errorf("the text of event %d: %w", posting.Offset, compliance.ErrErasedLater)
		}
		return v, err
	}
	author, _ := w.Now.Author(posting.By, posting.At)
	account, _ := w.Now.User(author)
	var names mentioned.Names
	addMentions(&names, func() *chat.State { return w.Now }, &v.Head.Envelope)
	v.AuthorName, v.Mentioned = account.Info.DisplayName, names.List()
	if v.Head.Salted {
		v.Inclusion, err = tlog.ProveRecord(w.Size, int64(posting.Offset)-1, tree)
	}
	return v, err
}

// shareFilesOf writes the files of a message in an annex that the export does not have yet, and adds them to a list.
// They are files of their own in every format.
func (w *writing) shareFilesOf(original *event.Envelope, list *[]forwarded.SharedFile) error {
	if w.about.Options["files"] == "false" {
		return nil
	}
	for _, id := range contents.Linked(original) {
		upload, err := w.uploadOf(id)
		if err != nil {
			return err
		}
		if upload == nil || upload.Room != original.Room || w.copied[id] {
			continue
		}
		f := upload.Event.(*event.FileUploaded)
		removed, err := w.copyFile(f)
		if err != nil {
			return err
		}
		if removed == 0 {
			*list = append(*list, forwarded.SharedFile{File: id, Extension: f.Extension, SHA256: f.SHA256})
		}
	}
	return nil
}
