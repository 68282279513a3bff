package admin

import (
	"net/http"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *API) backupRoutes() []route {
	return []route{{method: "GET", path: "/backup", right: roles.BackupRun, recorded: true, lines: true, out: BackupPiece{}, handle: a.backup,
		summary: "The committed log for a backup, in pieces (docs/backup.md)",
		params: []param{{Name: "after", Doc: "where the last backup ended; default: the whole log"},
			{Name: "files", Kind: "integer",
				Doc: "also the contents of the files that users have shared after this event; default: none"},
			{Name: "to", Doc: "where the backup is stored, for the record in the log"}}},
		{method: "GET", path: "/backup/last", right: roles.BackupRun, out: BackupRun{}, handle: a.lastBackup,
			summary: "The last backup that the log records",
			params:  []param{{Name: "to", Doc: "only backups to this directory or bucket; default: all of this pool"}}}}
}

func (a *API) lastBackup(w http.ResponseWriter, r *http.Request) error {
	var run BackupRun
	if history, ok := a.Backups.(BackupHistory); ok {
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
	v := queryOf(r)
	after := v.Get("after")
	var files *event.Offset
	if v.Get("files") != "" {
		o := v.offset("files")
		files = &o
	}
	if v.err != nil {
		return v.err
	}
	if err := a.Backups.Continues(after); err != nil {
		return err
	}
	scope := event.Everything()
	scope.Files = files != nil
	if err := a.recordRead(r, scope); err != nil {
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
	return inspectionOf(p.r).ShowUpTo(p.r.Context(), last)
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
	err := p.out.Add(BackupPiece{Data: p.buf})
	p.buf = p.buf[:0]
	return err
}
