package admin

import (
	"context"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) fileReadingRoutes() []core.Route {
	const path = "/file-reading"
	whatIf := []core.Param{core.WhatIf}
	show := func(w http.ResponseWriter, r *http.Request) error { return a.showFileReading(r.Context(), w) }
	return []core.Route{
		{Method: "GET", Path: path, Right: roles.PoolRead, Out: adminapi.FileReading{}, Handle: show,
			Summary: "Whether the pool reads the contents of files, and the number of files by outcome"},
		{Method: "POST", Path: path, Right: roles.SupervisionChange, Out: adminapi.FileReading{}, Params: whatIf,
			Summary: "Read the contents of files again", Handle: a.setFileReading},
		{Method: "DELETE", Path: path, Right: roles.SupervisionChange, Out: adminapi.FileReading{}, Params: whatIf,
			Summary: "Stop reading the contents of files", Handle: a.setFileReading},
	}
}

func (a *API) showFileReading(ctx context.Context, w http.ResponseWriter) (err error) {
	var counts map[event.FileOutcome]int
	if a.Files != nil {
		if counts, err = a.Files.CountAllByOutcome(ctx); err != nil {
			return err
		}
	}
	return answer.JSON(w, http.StatusOK, adminapi.FileReading{
		On:   a.Pool.State().ReadsFiles(),
		Read: counts[event.FileComplete], PartlyRead: counts[event.FilePartial], Scan: counts[event.FileScan],
		Password: counts[event.FilePassword], OtherType: counts[event.FileOtherType], Failed: counts[event.FileFailed],
		Waiting: counts[event.FileWaiting],
	})
}

func (a *API) setFileReading(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	command := &chatcmd.SetFileReading{Off: r.Method == http.MethodDelete}
	return a.core.Submit(w, r, o, command, func(chat.Outcome) error { return a.showFileReading(r.Context(), w) })
}
