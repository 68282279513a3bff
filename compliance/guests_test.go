package compliance_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/proof"
	"parley/internal/export/guestlist"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	writingGuest = event.Principal("sip:gina@client.test")
	readingGuest = event.Principal("sip:rita@client.test")
)

// newOfficeWithGuests has the room Deal, in which one guest writes and another only reads.
func newOfficeWithGuests(t *testing.T) *office {
	const clients = "00000000-0000-4000-8000-0000000000c1"
	o := newOffice(t)
	o.admin(&chat.CreateCategory{ID: clients, Info: event.CategoryInfo{Name: "Clients", Guests: true,
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true}})
	info := o.lobby
	info.Name, info.Category, info.Privacy = "Deal", clients, event.PrivacySecret
	deal := o.admin(&chat.CreateRoom{Info: info,
		Access: []event.Access{{Principal: adaptertest.Alice, Role: event.RoleMember}}}).Room
	for _, guest := range []event.Principal{writingGuest, readingGuest} {
		o.admin(&chatcmd.AdmitGuest{User: guest, Name: "=1+1", Until: 4e18, Rooms: []event.RoomID{deal}})
	}
	o.say(adaptertest.Bob, adaptertest.Lobby, "among staff")
	o.say(adaptertest.Alice, deal, "an offer")
	o.say(writingGuest, deal, "an answer")
	return o
}

func (o *office) caseWithGuestList(q compliance.Asked) (fstest.MapFS, note.Verifier) {
	l := saltedLedger(o.t, o.World, 0, 1)
	q.First = 1
	return l.exportAs(o.t, &csv.Kind, nil, q, o.Head())
}

// findingsOf returns the findings of the verifier as one text.
func findingsOf(t *testing.T, dir fstest.MapFS, key note.Verifier) string {
	t.Helper()
	report, err := proof.Verify(dir, nil, key)
	if err != nil {
		t.Fatal(err)
	}
	if len(report.Findings) == 0 {
		return ""
	}
	text, _ := json.Marshal(report.Findings)
	return string(text)
}

func TestCaseListsOnlyTheGuestsOfItsMessages(t *testing.T) {
	o := newOfficeWithGuests(t)
	both := []string{"gina@client.test '=1+1", "rita@client.test '=1+1"}
	for name, c := range map[string]struct {
		asked compliance.Asked
		want  []string
	}{
		"everything":           {compliance.Asked{}, both},
		"what Alice wrote":     {compliance.Asked{People: []string{"alice"}}, both},
		"a room of staff":      {compliance.Asked{Rooms: []string{"Lobby"}}, nil},
		"what Bob wrote":       {compliance.Asked{People: []string{"bob"}}, nil},
		"without guests' room": {compliance.Asked{Withhold: []string{"Deal"}}, nil},
	} {
		dir, key := o.caseWithGuestList(c.asked)
		var got []string
		if dir[guestlist.File] != nil {
			for _, row := range rowsOf(t, dir, guestlist.File) {
				got = append(got, row[0]+" "+row[1])
			}
		}
		isInProof := bytes.Contains(dir[proof.FileProof].Data, []byte(`"guests"`))
		findings := findingsOf(t, dir, key)
		if findings != "" || !slices.Equal(got, c.want) || isInProof != (got != nil) {
			t.Errorf("%s: guests %q, in proof.json: %t, findings %s", name, got, isInProof, findings)
		}
	}
}

func TestCaseListsGuestsWhoCameLater(t *testing.T) {
	const late, gone = event.Principal("sip:tim@client.test"), event.Principal("sip:uma@client.test")
	o := newOfficeWithGuests(t)
	var deal event.RoomID
	for room := range o.State().RoomsOfGuest(writingGuest) {
		deal = room.ID
	}
	admit := func(guest event.Principal) {
		o.admin(&chatcmd.AdmitGuest{User: guest, Until: 4e18, Rooms: []event.RoomID{deal}})
	}
	disable := func(guest event.Principal) {
		account, _ := o.State().User(guest)
		account.Info.Enabled = false
		o.admin(&chat.ChangeUser{User: guest, Info: account.Info})
	}
	admit(gone)
	disable(gone)
	disable(readingGuest)
	o.say(adaptertest.Alice, deal, "a second offer")
	admit(late)
	admit(readingGuest)

	const offer, answer, second = "an offer", "an answer", "a second offer"
	offsets := map[string]string{"": ""}
	for offset := event.Offset(1); offset <= o.Head(); offset++ {
		events, err := o.Read(offset, 1)
		if err != nil {
			t.Fatal(err)
		}
		if message, isMessage := event.MessageOf(&events[0]); isMessage {
			offsets[message.Text] = fmt.Sprint(uint64(offset))
		}
	}
	row := func(name, first, last, access string) string {
		return strings.Join([]string{name + "@client.test", offsets[first], offsets[last], access}, " ")
	}
	all := []string{
		row("gina", offer, second, "at the time"), row("rita", offer, answer, "at the time"),
		row("tim", offer, second, "later"), row("uma", offer, answer, "later"), row("rita", second, second, "later"),
	}
	for name, c := range map[string]struct {
		asked compliance.Asked
		want  []string
	}{
		"the room":  {compliance.Asked{Rooms: []string{"Deal"}}, all},
		"a subject": {compliance.Asked{People: []string{"bob", late.Address()}}, []string{row("tim", "", "", "")}},
	} {
		dir, key := o.caseWithGuestList(c.asked)
		var got []string
		for _, cells := range rowsOf(t, dir, guestlist.File) {
			got = append(got, cells[0]+" "+strings.Join(cells[3:], " "))
		}
		if findings := findingsOf(t, dir, key); findings != "" || !slices.Equal(got, c.want) {
			t.Errorf("%s: guests %q, want %q; findings %s", name, got, c.want, findings)
		}
	}
}

func TestCaseOfAPoolWithoutGuestsHasNoList(t *testing.T) {
	o := newOffice(t)
	o.say(adaptertest.Bob, adaptertest.Lobby, "among staff")
	dir, key := o.caseWithGuestList(compliance.Asked{})
	for name, file := range dir {
		if strings.Contains(strings.ToLower(name+string(file.Data)), "guest") {
			t.Errorf("%s speaks of guests", name)
		}
	}
	dir[guestlist.File] = &fstest.MapFile{Data: guestlist.Of(nil).CSV()}
	if findings := findingsOf(t, dir, key); !strings.Contains(findings, guestlist.File) {
		t.Errorf("an added list passes: %s", findings)
	}
}

func TestFalseListOfGuestsIsFound(t *testing.T) {
	honest, key := newOfficeWithGuests(t).caseWithGuestList(compliance.Asked{})
	forge := func(change func([]guestlist.Guest) []guestlist.Guest) (onlyList, withProof fstest.MapFS) {
		var forged proof.Proof
		if err := json.Unmarshal(honest[proof.FileProof].Data, &forged); err != nil {
			t.Fatal(err)
		}
		forged.Case.Guests = change(forged.Case.Guests)
		onlyList = maps.Clone(honest)
		onlyList[guestlist.File] = &fstest.MapFile{Data: guestlist.Of(forged.Case.Guests).CSV()}
		withProof = maps.Clone(onlyList)
		data, err := forged.Encode()
		if err != nil {
			t.Fatal(err)
		}
		withProof[proof.FileProof] = &fstest.MapFile{Data: data}
		return onlyList, withProof
	}
	for name, c := range map[string]struct {
		change         func([]guestlist.Guest) []guestlist.Guest
		contradictsLog bool
	}{
		"the author's row dropped": {func(all []guestlist.Guest) []guestlist.Guest { return all[1:] }, true},
		"the reader's row dropped": {func(all []guestlist.Guest) []guestlist.Guest { return all[:1] }, false},
		"a colleague added": {func(all []guestlist.Guest) []guestlist.Guest {
			colleague := all[0]
			colleague.Person = adaptertest.Alice
			return append(all, colleague)
		}, true},
		"a name altered": {func(all []guestlist.Guest) []guestlist.Guest {
			all[0].Name = "Somebody"
			return all
		}, false},
		"a range altered": {func(all []guestlist.Guest) []guestlist.Guest {
			all[0].Last = all[0].First
			return all
		}, true},
	} {
		onlyList, withProof := forge(c.change)
		if findings := findingsOf(t, onlyList, key); !strings.Contains(findings, guestlist.File) {
			t.Errorf("%s in the file: %s", name, findings)
		}
		if findingsOf(t, withProof, key) == "" {
			t.Errorf("%s in the file and in proof.json passes", name)
		}
		whole(t, withProof)
		findings := findingsOf(t, withProof, key)
		if strings.Contains(findings, "contradicts the audit log") != c.contradictsLog ||
			(findings != "") != c.contradictsLog {
			t.Errorf("%s by a pool that lies: %s", name, findings)
		}
	}
	delete(honest, guestlist.File)
	if findings := findingsOf(t, honest, key); !strings.Contains(findings, guestlist.File) {
		t.Errorf("a removed list passes: %s", findings)
	}
}
