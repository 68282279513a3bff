package admin

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) monitoringNoticeRoutes() []core.Route {
	const path = "/notice"
	whatIf, out := []core.Param{core.WhatIf}, adminapi.MonitoringNotice{}
	return []core.Route{
		{Method: "GET", Path: path, Right: roles.UserRead, Out: out, Handle: core.Show(a.monitoringNotice),
			Summary: "The notice of monitoring, and who has accepted it"},
		{Method: "PUT", Path: path, Right: roles.ConfigurationChange, In: adminapi.MonitoringNoticeChange{}, Out: out,
			Params: whatIf, Handle: core.WithBody(a.core, a.setMonitoringNotice),
			Summary: "Set the notice of monitoring, which people must accept in the web client"},
		{Method: "DELETE", Path: path, Right: roles.ConfigurationChange, Out: out, Params: whatIf,
			Summary: "Remove the notice of monitoring", Handle: a.removeMonitoringNotice},
	}
}

func (a *API) monitoringNotice() adminapi.MonitoringNotice {
	s := a.Pool.State()
	out := adminapi.MonitoringNotice{Accepted: []adminapi.NoticeAcceptance{}, NotAccepted: []event.Principal{}}
	notice, exists := s.MonitoringNotice()
	if !exists {
		return out
	}
	out.Text, out.Version, out.SetBy, out.SetAt = notice.Text, notice.Version, notice.By, new(notice.At.UTC())
	for u := range s.Users() {
		switch at := s.NoticeAcceptedAt(u.URI); {
		case u.Info.Bot || !s.Enabled(u.URI):
		case at == 0:
			out.NotAccepted = append(out.NotAccepted, u.URI)
		default:
			out.Accepted = append(out.Accepted, adminapi.NoticeAcceptance{User: u.URI, At: at.UTC()})
		}
	}
	return out
}

func (a *API) setMonitoringNotice(
	w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.MonitoringNoticeChange,
) error {
	text, err := noticeText(c)
	if err != nil {
		return err
	}
	if userinput.Trim(text) == "" {
		return chat.Refuse(chat.CodeInvalid, "the notice is empty; to remove it, use `parley notice rm`").
			InField("text")
	}
	return a.submitMonitoringNotice(w, r, o, text)
}

func noticeText(c *adminapi.MonitoringNoticeChange) (string, error) {
	if (c.Text == nil) == (c.File == nil) {
		return "", chat.Refuse(chat.CodeInvalid, "give either text or file").InField("text")
	}
	if c.Text != nil {
		return *c.Text, nil
	}
	file, err := base64.StdEncoding.DecodeString(*c.File)
	if err != nil {
		return "", chat.Refuse(chat.CodeInvalid, "file is not in base64: %v", err).InField("file")
	}
	text, err := userinput.Text(file, c.Encoding)
	if fault, ok := errors.AsType[*userinput.Fault](err); ok && fault.CodePage {
		err = fmt.Errorf("%w; save it as plain text in UTF-8, or name its code page, as in --encoding windows-1252",
			err)
	}
	if err != nil {
		return "", chat.Refuse(chat.CodeInvalid, "cannot read the notice: %v", err).InField("file")
	}
	return text, nil
}

func (a *API) removeMonitoringNotice(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.submitMonitoringNotice(w, r, o, "")
}

func (a *API) submitMonitoringNotice(w http.ResponseWriter, r *http.Request, o chat.Origin, text string) error {
	return a.core.Submit(w, r, o, &chatcmd.SetMonitoringNotice{Text: text}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.monitoringNotice())
	})
}
