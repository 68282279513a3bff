package transfer_test

import (
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

func TestAdmittedGuestsAreDisabled(t *testing.T) {
	for allowed, warns := range map[event.Principal]bool{"*": true, event.DomainPrincipal("contoso.test"): true,
		event.DomainPrincipal("other.test"): false, address("known"): false} {
		f := newFirm(t)
		f.hire("known", "Known", "")
		f.do(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Gen", Allowed: []event.Principal{allowed}}})
		res := f.overwrite("slack",
			&exportformat.User{User: address("ann"), Enabled: true},
			&exportformat.User{User: address("gus"), Enabled: true},
			&exportformat.User{User: address("known"), Enabled: true},
			&exportformat.Category{ID: oldCategory, Name: "Guests", Allowed: []event.Principal{address("gus")},
				Invitations: true},
			&exportformat.Room{ID: oldRoom, Name: "Desk", Category: oldCategory, Type: event.RoomNormal,
				Privacy: event.PrivacySecret, Invitations: event.InvitationsInherit,
				Members: []event.Principal{address("gus")}},
			&exportformat.Status{User: address("gus"), Guest: true},
			&exportformat.Status{User: address("known"), Guest: true})
		if s := f.State(); s.Enabled(address("gus")) == warns || !s.Enabled(address("ann")) || len(f.members()) != 1 {
			t.Errorf("%s: the guest is enabled: %t", allowed, s.Enabled(address("gus")))
		}
		if tells(res, "ADMITS", "gus@contoso.test in Gen") != warns || tells(res, "ADMITS", "ann@") ||
			tells(res, "ADMITS", "known@") || tells(res, "NO SYNC", "") {
			t.Errorf("%s: %+v", allowed, res.Notes)
		}
	}
}

func TestAccountsOutsideOfTheSyncAreNamed(t *testing.T) {
	f := newFirm(t)
	f.hire("ann", "Ann", directoryID(1))
	f.do(&chat.SetDirectory{Directory: "corp", Secret: event.Secret{Sealed: []byte("sealed")},
		Info: event.DirectoryInfo{URL: "ldaps://dc.contoso.test", BindDN: "cn=parley", Base: "dc=test"}})
	res := f.overwrite("slack",
		&exportformat.User{User: address("ann"), Enabled: true},
		&exportformat.User{User: address("bot"), ID: event.MakeUserID("B1")},
		&exportformat.User{User: address("ext"), Enabled: true})
	if !tells(res, "NO SYNC", "ext@") || tells(res, "NO SYNC", "ann@") || tells(res, "NO SYNC", "bot@") {
		t.Errorf("%+v", res.Notes)
	}
}

func TestDeactivatedButEnabledIsNamed(t *testing.T) {
	f, cy, off := newFirm(t), event.MakeUserID("U1"), event.MakeUserID("U2")
	f.hire("dan", "Dan", directoryID(1))
	f.overwrite("slack",
		&exportformat.User{User: address("cy"), ID: cy, Enabled: true},
		&exportformat.User{User: address("off"), ID: off})
	f.rename("cy", "cy.lund")
	res := f.overwrite("slack",
		&exportformat.Status{User: address("cy"), ID: cy, Deactivated: true},
		&exportformat.Status{User: address("dan"), ID: event.MakeUserID("U3"), Deactivated: true},
		&exportformat.Status{User: address("off"), ID: off, Deactivated: true},
		&exportformat.Status{User: address("gone"), Deactivated: true})
	differ(t, noted(res.Notes), []string{`2 account false sip:cy.lund@contoso.test "",sip:dan@contoso.test "Dan"`})
}
