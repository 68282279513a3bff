package compliance_test

import (
	"bytes"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/log/event"
	"parley/projections/chat"
)

const lea event.Principal = "sip:lea@contoso.test"

func importLea(until event.Time) chat.Command {
	former := event.FormerAddressImported{User: lea, Until: until, DisplayName: "Leaver"}
	return &chat.ImportFormerAddresses{List: []event.FormerAddressImported{former}}
}

// The export of an imported person without an account has her name, her silent conversation, and her reaction.
func TestCaseOfAnImportedLeaver(t *testing.T) {
	const bob = adaptertest.Bob
	o := newOffice(t)
	o.admin(importLea(1e18))
	silent := &chat.CreateRoom{Info: o.lobby, FormerMembers: []event.Party{{User: lea, At: 1e18}}}
	silent.Info.Name, silent.Info.Privacy = "Direct: bob, lea", event.PrivacySecret
	o.importInto(o.admin(silent).Room, bob, 1e18, "got-silently")
	seen := []event.Reaction{{Emoji: "👀", By: []event.Principal{lea}}}
	o.admin(&chat.ImportMessages{Room: o.secretRoom("Desk", bob), Source: "old.test", Messages: []chat.ImportedMessage{
		{ID: 1, Author: bob, PostedAt: 1e18, Text: "canary-unseen"},
		{ID: 2, Author: bob, PostedAt: 1e18, Text: "got-and-reacted", Reactions: seen},
		{ID: 3, Author: lea, PostedAt: 1e18, Text: "her own"}}})

	for _, kind := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
		for _, selectedOnly := range []bool{false, true} {
			dir, key := o.caseOf(kind,
				compliance.Asked{First: 1, People: []string{"lea"}, WithRooms: true, SelectedOnly: selectedOnly})
			mustVerify(t, dir, key)
			named := kind == &actiance.Kind // it has no names
			for name, f := range dir {
				isRecord := strings.HasPrefix(name, compliance.CaseFeed+"-")
				named = named || isRecord && bytes.Contains(f.Data, []byte("Leaver"))
			}
			if got := textsIn(dir); got != "got-silently got-and-reacted" || !named {
				t.Errorf("%s, selected only: %v: has %q, and her name: %v", kind.Name, selectedOnly, got, named)
			}
		}
	}
	dir, key := o.caseOf(&jsonl.Kind, compliance.Asked{First: 1}) // with the event that names the former member
	mustVerify(t, dir, key)
}

func TestRSMFNamesAnImportedLeaver(t *testing.T) {
	w := aliceAlone(t)
	w.do("admin:root", importLea(1e18))
	w.do("admin:root", &chat.ImportMessages{Room: adaptertest.Board, Source: "old.test",
		Messages: []chat.ImportedMessage{
			{ID: 200, Author: lea, PostedAt: 1e18, Text: "her own"},
			{ID: 201, Author: adaptertest.Alice, PostedAt: 1e18, Text: "seen",
				Reactions: []event.Reaction{{Emoji: "👀", By: []event.Principal{lea}}}}}})
	w.checkParticipants("2001-09-09", compliance.Asked{First: 1, People: []string{"lea"}, WithRooms: true}, `Leaver
alice: Alice <alice>
lea: Leaver <lea> 0 of the 2`)
}
