package admin

import (
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) backupRoutes() []core.Route {
	return []core.Route{{Method: "GET", Path: "/backup", Right: roles.BackupRun, Recorded: true, Lines: true,
		Out: adminapi.BackupPiece{}, Handle: a.backup,
		Summary: "The committed log for a backup, in pieces; encrypted if the pool has a backup key " +
			"(/help/operate/backup)",
		Params: []core.Param{{Name: "after", Doc: "where the last backup ended; default: the whole log"},
			{Name: "files", Kind: "integer",
				Doc: "also the contents of the files that users have shared after this event; default: none"},
			{Name: "to", Doc: "where the backup is stored, for the record in the log"},
			{Name: "anchor", Doc: "what identifies the mount that has the backup, for the record in the log"}}},
		{Method: "GET", Path: "/backup/last", Right: roles.BackupRun, Out: adminapi.BackupRun{}, Handle: a.lastBackup,
			Summary: "The last backup that the log records",
			Params: []core.Param{
				{Name: "to", Doc: "only backups to this directory or bucket; default: all of this pool"},
				{Name: "after", Doc: "the end of a backup; the request is refused unless the log continues it"},
			}},
		a.backupNowRoute()}
}

func (a *API) lastBackup(w http.ResponseWriter, r *http.Request) error {
	if after := r.URL.Query().Get("after"); after != "" && a.Backups != nil {
		if err := a.Backups.Continues(after); err != nil {
			return err
		}
	}
	var run adminapi.BackupRun
	if history, ok := a.Backups.(adminapi.BackupHistory); ok {
		var err error
		if run, err = history.Last(r.Context(), r.URL.Query().Get("to")); err != nil {
			return err
		}
	}
	return answer.JSON(w, http.StatusOK, run)
}

func (a *API) backup(w http.ResponseWriter, r *http.Request) error {
	if a.Backups == nil {
		return chat.Refuse(chat.CodeUnavailable, "this node cannot make backups; ask another one")
	}
	v := core.QueryOf(r)
	after := v.Get("after")
	var files *event.Offset
	if v.Get("files") != "" {
		o := v.Offset("files")
		files = &o
	}
	if v.Err != nil {
		return v.Err
	}
	if err := a.Backups.Continues(after); err != nil {
		return err
	}
	scope := event.Everything()
	scope.Files = true // even without the shared files, because the log has their texts
	if err := a.core.RecordRead(r, scope); err != nil {
		return err
	}
	out := answer.NewStream(w)
	p := pieces{out: out, r: r}
	err := a.Backups.Copy(r.Context(), after, files, &p)
	if err == nil {
		err = p.flush()
	}
	return out.End(err)
}

// pieceBytes is the size of a piece.
const pieceBytes = 256 << 10

// pieces writes bytes as lines of BackupPiece.
type pieces struct {
	out *answer.Stream
	r   *http.Request
	buf []byte
}

// UpTo is told how far the copy will go, before it goes there.
func (p *pieces) UpTo(last event.Offset) error {
	return core.InspectionOf(p.r).ShowUpTo(p.r.Context(), last)
}

func (p *pieces) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		n := min(len(rest), pieceBytes-len(p.buf))
		p.buf, rest = append(p.buf, rest[:n]...), rest[n:]
		if len(p.buf) == pieceBytes {
			if err := p.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(b), nil
}

func (p *pieces) flush() error {
	if len(p.buf) == 0 {
		return nil
	}
	err := p.out.Add(adminapi.BackupPiece{Data: p.buf})
	p.buf = p.buf[:0]
	return err
}
