package slack_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/slack"
)

// usersOf returns a users.json. Each entry is a name, which is also the id and the mailbox, and more fields.
func usersOf(entries ...string) string {
	for i, entry := range entries {
		name, more, _ := strings.Cut(entry, " ")
		entries[i] = strings.ReplaceAll(`{"id":"N","name":"N","profile":{"email":"N@contoso.test"},`, "N", name) +
			more + "}"
	}
	return "[" + strings.Join(entries, ",") + "]"
}

func TestOutsidersAreGuests(t *testing.T) {
	f := files{
		"users.json": usersOf(`ann "team_id":"T1"`, `sue "team_id":"T1","is_stranger":true`,
			`ida "team_id":"T1","is_invited_user":true`, `eve "team_id":"T2","enterprise_user":{"teams":["T2","T1"]}`,
			`pam "team_id":"T9"`, `pat "team_id":"T9"`, `pia "team_id":"T9"`, `pit "team_id":"T9"`, `zoe "x":0`),
		"channels.json": `[{"id":"C1","name":"desk","members":["ann","ida"]},
			{"id":"C2","name":"partners","creator":"pia","members":["ann","pia","sue"]}]`,
	}.converted(t)
	same(t, rooms(f), "Slack admits ann eve", "Slack with guests admits ann eve pia sue",
		"desk: open normal in Slack, members ann, managers , 0",
		"partners: secret normal in Slack with guests, members ann pia sue, managers , 0")
	counts(t, f, map[string]int{"another organisation": 6, "invitation was never": 1, "role: the member never": 1})
}

func TestGuestsAndLeaversHaveAStatus(t *testing.T) {
	f := files{"channels.json": `[{"id":"C1","name":"desk","members":["ann"]}]`,
		"users.json": usersOf(`ann "x":0`, `bot "is_bot":true`, `cy "deleted":true`, `gus "is_restricted":true`,
			`ida "is_invited_user":true`, `sue "is_stranger":true`)}.converted(t)
	var guests, deactivated []string
	for _, s := range f.Statuses {
		if s.Guest {
			guests = append(guests, short(s.User))
		}
		if s.Deactivated {
			deactivated = append(deactivated, short(s.User))
		}
	}
	same(t, guests, "gus", "ida", "sue")
	same(t, deactivated, "cy")
}

func TestUnknownOwnTeamMakesAllGuests(t *testing.T) {
	f := files{"users.json": usersOf(`ann "team_id":"T1"`, `pia "team_id":"T9"`),
		"channels.json": `[{"id":"C1","name":"desk"}]`}.converted(t)
	if len(f.Categories[0].Allowed) > 0 || len(f.Notes) != 1 || !strings.Contains(f.Notes[0], `["T1" "T9"]`) {
		t.Errorf("%v, %v", rooms(f), f.Notes)
	}
}

func TestSignsOfTheOwnTeamMustAgree(t *testing.T) {
	const (
		general = `{"id":"C1","name":"general","is_general":true,"members":["ann"]}`
		ours    = `{"id":"C2","name":"ours","members":["ann"]}`
		theirs  = `{"id":"C3","name":"theirs","members":["pia"]},{"id":"C4","name":"more","members":["pat"]}`
		both    = `{"id":"C5","name":"both","members":["ann","pia","pat"]}`
		admin   = `"is_admin":true`
		owner   = `"is_primary_owner":true`
		plain   = `"x":0`
	)
	for _, c := range []struct{ ann, partners, channels, want string }{
		{owner, admin, both, ""}, {plain, admin, general + "," + both, ""}, {plain, owner, ours + "," + both, ""},
		{owner, plain, theirs, ""}, {owner, plain, both, "ann"}, {plain, plain, general + "," + both, "ann"},
	} {
		export := files{"channels.json": `[{"id":"C9","name":"quiet"},` + c.channels + "]",
			"users.json": usersOf(`ann "team_id":"T1",`+c.ann, `pia "team_id":"T9",`+c.partners,
				`pat "team_id":"T9",`+c.partners)}
		note := `"T1" is taken as`
		if c.want == "" {
			note = "does not show which"
		}
		f := export.converted(t)
		full := slices.DeleteFunc(rooms(f), func(line string) bool { return !strings.HasPrefix(line, "Slack admits") })
		if got := strings.TrimPrefix(strings.Join(full, ""), "Slack admits "); got != c.want ||
			len(f.Notes) != 1 || !strings.Contains(f.Notes[0], note) {
			t.Errorf("%+v: %q, %q", c, rooms(f), f.Notes)
		}
	}
}

func TestTeamOption(t *testing.T) {
	users := usersOf(`ann "team_id":"T1"`, `pia "team_id":"T9","is_admin":true`)
	single := files{"users.json": users, "channels.json": `[{"id":"C1","name":"desk"}]`}.unpacked(t)
	grid := files{"channels.json": "[]", "teams/law/users.json": users,
		"teams/law/channels.json": `[{"id":"C1","name":"desk"}]`}.unpacked(t)
	same(t, rooms(converttest.Convert(t, slack.With("", "T1"), single))[:1], "Slack admits ann")
	same(t, rooms(converttest.Convert(t, slack.With("", "law=T1"), grid))[:1], "Slack law admits ann")
	for _, c := range [][3]string{
		{single, "T2", `they have ["T1" "T9"]`}, {single, "T1 T9", "exactly one"}, {single, "law=T1", "no workspace"},
		{grid, "T1", "--team law=T1"}, {grid, "law=", "exactly one"},
	} {
		_, err := converttest.Try(t, slack.With("", strings.Fields(c[1])...), c[0])
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("--team %s: %v, want %s", c[1], err, c[2])
		}
	}
}

// Version 0.3 made the id of the team with the most users. With another id, a second import would leave the first
// category as it is.
func TestCategoryKeepsItsID(t *testing.T) {
	f := files{"users.json": usersOf(`ann "team_id":"T1","is_admin":true`, `pia "team_id":"T9"`, `pat "team_id":"T9"`),
		"channels.json": `[{"id":"C1","name":"desk","members":["ann"]}]`}.converted(t)
	same(t, []string{string(f.Categories[0].ID), rooms(f)[0]}, convert.ID("slack", "category", "T9", "Slack"),
		"Slack admits ann")
}

func TestMemberWithAnotherHomeWorkspace(t *testing.T) {
	const ann, bob, eve, pia = `ann "team_id":"T1","is_admin":true`, `bob "team_id":"T2"`, `eve "team_id":"T2"`,
		`pia "team_id":"T9"`
	f := files{"channels.json": "[]", "org_users.json": usersOf(ann, bob, eve),
		"teams/deals/users.json":    usersOf(ann, `al "team_id":"T1"`, bob, eve, pia),
		"teams/deals/channels.json": `[{"id":"C1","name":"general","is_general":true,"members":["ann","al","bob"]}]`,
	}.converted(t)
	same(t, rooms(f), "Slack deals admits al ann bob",
		"general: open normal in Slack deals, members al ann bob, managers , 0")
}

func TestDeactivatedInOneWorkspace(t *testing.T) {
	export := files{"channels.json": "[]",
		"teams/deals/users.json":    usersOf(`ann "team_id":"T1"`, `ben "team_id":"T1","deleted":true`),
		"teams/deals/channels.json": `[{"id":"C1","name":"mergers","members":["ann","ben"]}]`,
		"teams/trade/users.json":    usersOf(`ben "team_id":"T2"`),
		"teams/trade/channels.json": `[{"id":"C2","name":"desk","members":["ben"]}]`}
	same(t, rooms(export.converted(t)), "Slack deals admits ann", "Slack trade admits ben",
		"desk: open normal in Slack trade, members ben, managers , 0",
		"mergers: open normal in Slack deals, members ann, managers , 0")
	everywhere := export.with(files{"org_users.json": usersOf(`ben "deleted":true`)}).converted(t)
	if got := rooms(everywhere); !slices.Contains(got, "Slack trade admits ") {
		t.Errorf("the organisation has deactivated ben: %q", got)
	}
}

func TestOneMailAddressForTwoUsers(t *testing.T) {
	export := files{
		"users.json": `[{"id":"U1","name":"ann","profile":{"email":"desk@contoso.test"}},
			{"id":"U2","name":"ben","profile":{"email":"Desk@contoso.test"}}]`,
		"groups.json": `[{"id":"G1","name":"a","members":["U1"]},{"id":"G2","name":"b","members":["U2"]}]`,
	}.unpacked(t)
	for _, c := range []struct{ addresses, first, second, reported string }{
		{"", "ann.u1", "ben.u2", "both have stand-ins"},
		{"U2,ben", "desk", "ben", ""},
		{"U2,d0000000-0000-4000-8000-000000000001", "desk", "ben.u2", ""},
		{"U2,desk", "desk", "desk", "makes it one account"},
	} {
		table := ""
		if c.addresses != "" {
			table = filepath.Join(files{"a.csv": c.addresses}.unpacked(t), "a.csv")
		}
		f := converttest.Convert(t, slack.With(table), export)
		same(t, rooms(f)[1:], "a: secret normal in Slack, members "+c.first+", managers , 0",
			"b: secret normal in Slack, members "+c.second+", managers , 0")
		if (counted(f, "account: ") > 0) != (c.reported != "") || c.reported != "" && counted(f, c.reported) == 0 {
			t.Errorf("%q: %v %v", c.addresses, f.LeftOut, f.Changed)
		}
		for _, u := range f.Users {
			if u.Email != "" && short(u.User) != "desk" {
				t.Errorf("%q: %s has the shared e-mail address", c.addresses, u.User)
			}
		}
	}
}

func TestPrivateWhereverListed(t *testing.T) {
	f := files{"users.json": usersOf(`ann "x":0`, `ben "x":0`),
		"channels.json": `[{"id":"C1","name":"group","is_group":"true","members":["ann"]},
			{"id":"C2","is_im":true,"user":"ben"}, {"id":"C3","name":"mpdm-ann--ben-1","members":["ann"]},
			{"id":"C4","name":"other","is_channel":false}, {"id":"G5","name":"old"},
			{"id":"C6","name":"twice","members":["ann","ben"]},
			{"id":"C6","name":"twice","is_private":1,"members":["ann"]},
			{"id":"C7","name":"public","is_channel":true,"is_private":false,"is_group":null}]`,
		"groups.json": `[{"id":"G8","name":"hr","members":["ann","ben"]},
			{"id":"G9","name":"hr","members":["ben"]}]`,
		"C2/2024-03-01.json":    hello,
		"hr/2024-03-01.json":    hello,
		"FC_F1/2024-03-01.json": hello,
	}.converted(t)
	got := slices.DeleteFunc(rooms(f), func(line string) bool { return strings.HasPrefix(line, "hr (") })
	same(t, got,
		"Direct: ben: secret normal in Slack, members ben, managers , 1",
		"FC_F1: secret normal in Slack, members , managers , 1",
		"Slack admits ann ben",
		"group: secret normal in Slack, members ann, managers , 0",
		"hr: secret normal in Slack, members ben, managers , 1",
		"mpdm-ann--ben-1: secret normal in Slack, members ann, managers , 0",
		"old: secret normal in Slack, members , managers , 0",
		"other: secret normal in Slack, members , managers , 0",
		"public: open normal in Slack, members , managers , 0",
		"twice: secret normal in Slack, members ann, managers , 0")
	counts(t, f, map[string]int{"does not look like": 3, "listed again": 1, "same folder": 1,
		"comments on a canvas": 1})
}
