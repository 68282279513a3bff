package core

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// warnOfCoverage says how a change would lower coverage.
func warnOfCoverage(w http.ResponseWriter, losses []string) {
	for _, text := range chat.CoverageWarnings(losses) {
		AddWarning(w, text)
	}
}

// AddWarning adds a warning to an answer, unless that has it already. Headers have only ASCII.
func AddWarning(w http.ResponseWriter, text string) {
	var ascii strings.Builder
	for _, r := range text {
		if r <= unicode.MaxASCII {
			ascii.WriteRune(r)
		} else {
			ascii.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	if !slices.Contains(w.Header().Values(adminapi.WarningHeader), ascii.String()) {
		w.Header().Add(adminapi.WarningHeader, ascii.String())
	}
}

// addEffect completes the answer to what_if with what an approver is to see. The caller must own before.
func (a *Server) addEffect(ctx context.Context, out *adminapi.WhatIf, before *chat.State, req chat.Request,
	would *chat.Decision,
) (err error) {
	_, approves := req.Command.(*chat.Approve)
	if (approves || len(out.NeedsApproval) > 0) && req.Roles.May(roles.MessageRead) {
		out.Effect, err = a.newEffectCounter(before).effectOf(ctx, would.Events, would.Losses)
	}
	return err
}
