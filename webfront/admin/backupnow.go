package admin

import (
	"errors"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// backupNowRoute needs the right to operate the nodes, not the right to read: the caller gets no content, and a full
// backup makes older ones expire sooner.
func (a *API) backupNowRoute() core.Route {
	return core.Route{Method: "POST", Path: "/backup/now", Right: roles.PoolChange, Only: core.TheLeader,
		In: adminapi.BackupNow{}, Out: adminapi.BackupProgress{}, Lines: true,
		Handle: core.WithBody(a.core, a.backUpNow),
		Summary: "Make the leader write a backup to its configured destination; " +
			"answers with lines of progress, then the result"}
}

func (a *API) backUpNow(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.BackupNow) error {
	switch leader := a.performerOf(adminapi.JobBackup); {
	case leader.ID != a.Options.Node && leader.HTTPS == "":
		return chat.Refuse(chat.CodeUnavailable, "the leader makes the backups, and this node knows none: try again")
	case leader.ID != a.Options.Node:
		a.core.PassOn(w, r, leader)
		return nil
	case a.BackUp == nil:
		return chat.Refuse(chat.CodeConflict, "the leader %s has no destination for backups; set backup.dir on every "+
			"node and restart the nodes, or use `parley backup create DIR`", leader.ID)
	}
	var result adminapi.BackupResult
	done := make(chan error, 1)
	go func() {
		done <- panics.InRequest(r.Context(), func() (err error) {
			result, err = a.BackUp(r.Context(), o.By, c.Full)
			return err
		})
	}()
	out, began := answer.NewStream(w), time.Now()
	seconds := func() int64 { return int64(time.Since(began).Seconds()) }
	tick := time.NewTicker(progressEvery) // proxies close a connection that stays silent
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			// If the client has gone, the request's context ends the backup.
			_ = out.Object(adminapi.BackupProgress{Seconds: seconds()})
		case err := <-done:
			if errors.As(err, new(*panics.Panic)) {
				return out.End(err)
			}
			if err != nil {
				return out.End(chat.Refuse(chat.CodeConflict, "the backup has failed on %s: %v", a.Options.Node, err))
			}
			result.Node = a.Options.Node
			return out.Object(adminapi.BackupProgress{Seconds: seconds(), Result: &result})
		}
	}
}
