package compliance_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// A case has what a person has written under all addresses, with the address of the time, and nothing of their other owners.
func TestCaseFollowsThePerson(t *testing.T) {
	const pat, patty = event.Principal("sip:pat@contoso.test"), event.Principal("sip:patty@contoso.test")
	w := adaptertest.NewWorld()
	trusted := func(c chat.Command) {
		w.Must(chat.Request{Origin: chat.Origin{By: "admin:a", Node: "n1", Trusted: true}, Command: c})
	}
	say := func(p event.Principal, text string) {
		for _, c := range []chat.Command{&chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}}, &chat.Post{Room: adaptertest.Lobby, Text: text}} {
			w.Must(chat.Request{Origin: chat.Origin{By: p, Endpoint: "e", Node: "n1", Incarnation: 1}, Command: c})
		}
	}
	called := func(name string) event.UserInfo { return event.UserInfo{DisplayName: name, Enabled: true} }
	trusted(&chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	trusted(&chat.StartNode{Version: "test"})
	trusted(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{"*"}, ChatHistory: true}})
	trusted(&chat.CreateRoom{ID: adaptertest.Lobby, Info: event.RoomInfo{Name: "Lobby", Category: adaptertest.General, Privacy: event.PrivacyOpen}})
	trusted(&chat.CreateUser{User: pat, Info: called("Pat First")})
	trusted(&chat.ImportFormerAddresses{List: []event.FormerAddressImported{{User: pat, Until: 1e18, DisplayName: "Pat Zero"}}})
	imported := w.Head() + 1
	trusted(&chat.ImportMessages{Room: adaptertest.Lobby, Source: "old", Messages: []chat.ImportedMessage{{ID: 1, Author: pat, PostedAt: 1e18, Text: "text-0"}}})
	say(pat, "text-1")
	trusted(&chat.ChangeUser{User: pat, To: patty, Info: called("Pat First")})
	renamed := w.Head() + 1
	trusted(&chat.CreateUser{User: pat, Info: called("Pat Second")})
	second := w.State().People().ID(pat)
	say(patty, "text-2")
	say(pat, "text-3")
	trusted(&chat.RemoveUser{User: pat})
	trusted(&chat.CreateUser{User: pat, Info: called("Pat Third")})
	say(pat, "text-4")
	trusted(&chat.RemoveUser{User: pat})

	l, n := saltedLedger(t, w, 0, 1), 0
	kinds := []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind}
	for _, c := range []struct {
		name  string
		first event.Offset
		texts string
	}{{"patty", 1, "12"}, {"Pat First", 1, "12"}, {"patty", renamed, "2"}, {"Pat Zero", imported, "0"}, {string(second), 1, "3"}, {pat.Park(second).Address(), 1, "3"}, {"pat third", 1, "4"}} {
		for _, k := range kinds {
			n++
			dir, key := l.exportAs(t, k, nil, compliance.Asked{First: c.first, People: []string{c.name}, SelectedOnly: n%2 == 0}, w.Head())
			r, err := proof.Verify(dir, nil, key)
			if err != nil || len(r.Findings) > 0 || !r.Said.Compared {
				t.Fatalf("%s as %s: %v %v", c.name, k.Name, err, r.Findings)
			}
			for _, digit := range "01234" {
				if has := bytes.Contains(dir[proof.FileTexts].Data, fmt.Appendf(nil, "text-%c", digit)); has != strings.ContainsRune(c.texts, digit) {
					t.Errorf("%s as %s: has text %c: %t", c.name, k.Name, digit, has)
				}
			}
			for name, f := range dir {
				if !strings.HasPrefix(name, compliance.CaseFeed+"-") || k != &csv.Kind {
					continue
				}
				lines := strings.Split(string(f.Data), "\n")
				for text, without := range map[string]string{"text-0": "Pat First", "text-1": "patty"} {
					if i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, text) }); i >= 0 && strings.Contains(lines[i], without) {
						t.Errorf("%s: %s", c.name, lines[i])
					}
				}
			}
		}
	}
	if _, err := compliance.Find(t.Context(), l, compliance.Asked{First: 1, People: []string{"pat"}, SelectedOnly: true}, w.Head(), nil); !errors.Is(err, named.ErrMany) {
		t.Errorf("an address that four people have had: %v", err)
	}
}
