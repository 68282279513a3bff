package dirimport

// This file reads how a table marks guests, and people who are blocked or gone.

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// The states of accounts, in the form of plainName: those of Google, Okta and Slack, and of lists of staff.
var (
	activeStates = strings.Fields(`active provisioned recovery passwordexpired lockedout passwordreset
		member fullmember invitedmember admin owner primaryowner workspaceadmin workspaceowner primaryworkspaceowner
		orgadmin orgowner primaryorgowner enabled current employed aktiv`)
	inactiveStates = strings.Fields(`suspended deprovisioned deactivated staged archived inactive deleted
		disabled blocked left leaver former terminated resigned retired offboarded
		inaktiv deaktiviert gesperrt ausgeschieden`)
	guestStates = strings.Fields("guest singlechannelguest multichannelguest")
)

// status reads the state of an account.
func status(row *chat.ImportRow, value string) error {
	switch state := plainName(value); {
	case state == "", state == "bot", slices.Contains(guestStates, state): // account skips bots and guests
		return nil
	case slices.Contains(activeStates, state):
		setEnabled(row, true)
	case slices.Contains(inactiveStates, state):
		setEnabled(row, false)
	default:
		on, err := userinput.Bool(value)
		if err != nil {
			return fmt.Errorf("%q is not a known state of an account; use active or suspended", value)
		}
		setEnabled(row, on)
	}
	return nil
}

// setEnabled notes what one column says. A column that disables the account wins over the others.
func setEnabled(row *chat.ImportRow, on bool) {
	row.Enabled = on && (row.Enabled || row.Has&bulk.HasEnabled == 0)
	row.Has |= bulk.HasEnabled
}

// noTime is what exports write, in the form of plainName, for a time that has not come.
var noTime = []string{"", "never", "null", "none", "na"}

// gone reads a cell of colGone, which can only disable. Other programs put much into such columns, so an import does
// not refuse a cell that it does not understand.
func (t *table) gone(row *chat.ImportRow, value string) error {
	if row.Kind != bulk.KindUser || slices.Contains(noTime, plainName(value)) {
		return nil
	}
	isGone, err := userinput.Bool(value)
	switch {
	case isGone, len(userinput.Days(value)) > 0:
		setEnabled(row, false)
	case err != nil && t.refusesUnclearMarks:
		return err
	case err != nil:
		t.in.note(row.Line, "a mark of a deleted, archived or blocked account that is not understood, and is ignored",
			value)
	}
	return nil
}

// guestOrigins are Entra's values of creationType and externalUserState for people from outside, as plainName has them.
var guestOrigins = strings.Fields("invitation selfservicesignup pendingacceptance accepted")

// isGuest reports whether a row is of a guest. Entra's members can have come from outside too, so their type wins.
func (t *table) isGuest(said map[string]string, cells []string) bool {
	userType := plainName(said[colUserType])
	if slices.Contains(guestStates, userType) || slices.Contains(guestStates, plainName(said[colStatus])) {
		return true
	}
	if userType == "member" {
		return false
	}
	for i, cell := range cells[:min(len(cells), len(t.head.columns))] {
		if t.head.columns[i] == colOrigin && slices.Contains(guestOrigins, plainName(cell)) {
			return true
		}
	}
	return slices.ContainsFunc([]string{colLogin, "address", "email"}, func(column string) bool {
		return strings.Contains(strings.ToUpper(said[column]), "#EXT#@")
	})
}
