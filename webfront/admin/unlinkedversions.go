package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/core"
)

// A hidden older version does not name its message if it was imported before format 0.6, or came through an export of
// a release before 0.8. Only its author and its time tell which message it may belong to. That is too little to erase
// it, so the administrator decides.

// importedEdit has the times of an imported edit and of the version that it replaces.
type importedEdit struct{ replacedAt, at event.Time }

func (x *removal) noteEdit(m *history.Message) {
	if m.Importer == "" || !m.Replaces.Any() {
		return
	}
	if x.edits == nil {
		x.edits = map[event.Principal][]importedEdit{}
	}
	author, _ := x.s.Author(m.By, m.At)
	x.edits[author] = append(x.edits[author], importedEdit{m.Replaces.At, m.At})
}

// mayBeUnlinkedVersion reports whether a hidden message stays, and may be a version of a message that is removed.
func (x *removal) mayBeUnlinkedVersion(m *history.Message) bool {
	isTaken := x.firsts[m.ID] || x.whole != nil && m.At <= x.until
	if isTaken || m.Importer == "" || m.Erased || m.VersionOf != 0 || m.Replaces.Any() {
		return false
	}
	author, _ := x.s.Author(m.By, m.At)
	return slices.ContainsFunc(x.edits[author], func(e importedEdit) bool {
		return e.replacedAt <= m.At && m.At <= e.at
	})
}

// checkUnlinkedVersions refuses an unconfirmed removal that may leave older versions of its messages.
func (x *removal) checkUnlinkedVersions(ctx context.Context, w http.ResponseWriter) error {
	if len(x.edits) == 0 || x.a.Traces == nil {
		return nil
	}
	var ids []uint64
	for first, last := range x.room.IDPages(1, x.room.LastImported, hiddenPageIDs) {
		hidden, err := x.a.Traces.Hidden(ctx, x.s, x.room.ID, first, last)
		if err != nil {
			return err
		}
		for i := range hidden {
			if x.mayBeUnlinkedVersion(&hidden[i]) {
				ids = append(ids, hidden[i].ID)
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	effect := fmt.Sprintf("leave hidden messages that may be older versions of the removed ones: %d. "+
		"Read them with `parley message get`, and add the older versions from %s", len(ids), idOption(ids))
	if x.o.Unforced && x.approval == nil {
		return chat.RefuseUnforced(x.o.By, []string{effect})
	}
	core.AddWarning(w, "this removal will "+effect)
	return nil
}
