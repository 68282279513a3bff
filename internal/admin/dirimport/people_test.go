package dirimport

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/personname"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

const annLee = "Ann Lee=ann@x.test"

var pastedLists = [][2]string{
	{"Lee, Ann (London) <ann@x.test>; 'pat@x.test'", "Lee, Ann (London)=ann@x.test|=pat@x.test"},
	{`To: "Doe, Jo" <Jo@X.test>, b@x.test, Lee, A <a@x.test>;`, "Doe, Jo=jo@x.test|=b@x.test|Lee, A=a@x.test"},
	{`"'Pat O'Neil'" <o'neil@x.test>`, "Pat O'Neil=o'neil@x.test"},
	{"Lee, Ann (Tax; Law) <ann@x.test>", "Lee, Ann (Tax; Law)=ann@x.test"},
	{"'a@x.test' <a@x.test>; b@x.test<mailto:b@x.test>", "=a@x.test|=b@x.test"},
	{"a@x.test mailto:b@x.test?subject=Hi", "=a@x.test|=b@x.test"},
	{"Jose\u0301 García\tjose@bücher.test", "José García=jose@bücher.test"},
	{"Lee, Ann\tann@x.test", "Lee, Ann=ann@x.test"},
	{"\ufeffAnn\u00a0Lee <ann@x.test\u200b>\r\n\r\n", annLee},
	{"Ann Lee [mailto:ann@x.test]", annLee},
	{"Ann Lee (ann@x.test) <ann@x.test>", annLee},
	{"ann@x.test (Ann Lee)", annLee},
	{"Ann Lee ann@x.test", annLee},
	{"ann@x.test\tAnn\tLee", annLee},
	{"ann@x.test;Ann Lee;;", annLee},
	{`"Ann Lee","ann@x.test"`, annLee},
	{"Email\n\"Ann Lee <ann@x.test>\"", annLee},
	{"Name\tTeam\tE-mail Address\tManager\nAnn Lee\tTax\tann@x.test\tboss@x.test", annLee},
	{"sep=;\nE-Mail;Name;Vorname\n;;\nann@x.test;Lee;Ann", annLee},
	{"Last name,First name,Address,Email\nLee,Ann,\"1, High St\",ann@x.test", annLee},
	{"Bob (Sales) <bob@x.test<mailto:bob@x.test>>; a@x.test", "Bob (Sales)=bob@x.test|=a@x.test"},
	{"Marsh, Judy <j@x.test>; Sales Team; Kim Kay <k@x.test>", "Marsh, Judy=j@x.test|line 1|Kim Kay=k@x.test"},
	{"To: Sales; Ann Lee <ann@x.test>;\nEmail\nb@x.test", "line 1|" + annLee + "|=b@x.test"},
	{"a@x.test; bob@, c@x.test", "=a@x.test|line 1|=c@x.test"},
	{"Lee, Ann <ann@x.test>, Bob <bob@x>", "Lee, Ann=ann@x.test|line 1"},
	{"Ann <ann@x.test>\tTax; Law\tBoss <boss@x.test>", "line 1"},
	{"Bob <bob@x.test<mailto:boss@x.test>>", "line 1"},
	{"Name,Email,Note\nAnn Lee,ann@x.test,\"Assistant:\npat@x.test\nmornings\"\nTom", annLee + "|line 5"},
	{"Ann,ann@x.test,\"Assistant:\npat@x.test\nmornings\"\nb@x.test", "line 1|=b@x.test"},
	{"\"Tom <t@x.test>\nb@x.test\n\"Cy <c@x.test>", "line 1|=b@x.test|line 3"},
	{"Staff\nEmail,Name\nb@x.test,Bo, Jr\n,Cy\nann@x.test,Ann Lee", "skipped 1|line 3|line 4|" + annLee},
	{"Name,Email\nAnn \"Annie\" Lee,ann@x.test\nBo (Tax, Law),b@x.test",
		`Ann "Annie" Lee=ann@x.test|Bo (Tax, Law)=b@x.test`},
	{"Email,Display name\nb@x.test,Bo @ Leeds :-)\nc@x.test,A\u202eB", "Bo @ Leeds :-)=b@x.test|line 3"},
	{"Email,Display name\nb@x.test,\"Bo\nc@x.test,Cy\"", "line 2"},
	{",Name,Email,Kind,Remote,Member,Password\n0,Ann Lee,ann@x.test,Employee,often,yes,secret", annLee},
	{"Email (manager),E-mail address,Full name\nboss@x.test,ann@x.test,Ann Lee", annLee},
	{"Name,Email\nAnn Lee,ann@x.test\nb@x.test\nEmail;Enabled\nc@x.test;no", annLee + "|=b@x.test|skipped 5"},
}

var badLines = []string{
	"Tom Baker", "ann@localhost", "ann@@x.test", "@x.test", "ann@", "ann lee@x.test", "ann@x..test", "ann@x,test",
	"ann@-x.test", "ann@x.test.", "a..b@x.test", "'ann@x.test", "ann@x.test’", "Ann Lee <ann@x.test", "jörg@x.test",
	"Tom Baker; ann@x.test", "bob.x.test, ann@x.test", "Ann; ann@x.test; boss@x.test",
	"boss@x.test <ann@x.test>",
	"Ann Lee\tTax\tann@x.test", "Ann\tann@x.test\tboss@x.test", "Jos\xe9 <jose@x.test>", "A\u202eB <ann@x.test>",
	"Ann (Tax <ann@x.test>", "https://x.test/@ann.lee", strings.Repeat("a", 65) + "@x.test",
}

func peopleIn(text string) string {
	var parts []string
	for _, line := range ReadPeople(text).Lines {
		if line.Err != nil {
			parts = append(parts, fmt.Sprint("line ", line.Number))
		}
		if line.Skipped != "" {
			parts = append(parts, fmt.Sprint("skipped ", line.Number))
			continue
		}
		for _, person := range line.People {
			parts = append(parts, person.Name+"="+person.Mail)
		}
	}
	return strings.Join(parts, "|")
}

func TestReadPeople(t *testing.T) {
	for _, list := range pastedLists {
		if got := peopleIn(list[0]); got != list[1] {
			t.Errorf("%q is read as %q, want %q", list[0], got, list[1])
		}
	}
	for _, line := range badLines {
		if got := peopleIn("\n" + line + "\nAnn Lee <ann@x.test>"); got != "line 2|"+annLee {
			t.Errorf("the bad line %q is read as %q", line, got)
		}
	}
}

func TestBadLinesKeepTheirHeader(t *testing.T) {
	const header, bad = "Name\tEmail\tManager\n", "Tom Baker\t\tboss@x.test\n\t\t\"a\nboss@x.test\""
	if got := ReadPeople("a@\n" + header + "Ann\tann@x.test\n" + bad).BadLines(); got != "a@\n"+header+bad {
		t.Errorf("got %q", got)
	}
}

func TestBadLinesHaveOnlyTheBadRecipients(t *testing.T) {
	if got := ReadPeople("Ann <ann@x.test>; Sales Team; b@x.test; cy@").BadLines(); got != "Sales Team\ncy@" {
		t.Errorf("got %q", got)
	}
}

// exports have Ann Lee, and otherwise only people who get no account that works.
var exports = map[string]string{
	"Slack": `username,email,status,billing-active,has-2fa,has-sso,userid,fullname,displayname,expiration-timestamp
annie,ann@x.test,Primary Owner,1,1,0,U01,Ann Lee,annie,
olga,olga@x.test,Deactivated,0,0,0,U02,Olga Old,olga,
gus,gus@client.test,Single-Channel Guest,0,0,0,U03,Gus Guest,,
jira,botuser-T1-B1@slack-bots.com,Bot,0,0,0,U04,Jira,,
`,
	"Google": `First Name [Required],Last Name [Required],Email Address [Required],Password [Required],` +
		`Status [READ ONLY]
Ann,Lee,ann@x.test,****,Active
Olga,Old,olga@x.test,****,Suspended
`,
	"Microsoft 365": `Block credential,City,Display name,First name,Last name,Proxy addresses,User principal name
False,Leeds,Ann Lee,Ann,Lee,SMTP:ann@x.test+smtp:a@x.test,ann@x.test
True,Leeds,Olga Old,Olga,Old,SMTP:olga@x.test,olga@x.test
`,
	"Microsoft 365, guests and deleted": "" +
		`Display name,Proxy addresses,Soft deletion time stamp,User principal name,Block credential
Ann Lee,SMTP:ann@x.test,,ann@x.test,False
Olga Old,SMTP:olga@x.test,2026-12-20 10:00:00Z,olga@x.test,False
Otto Old,SMTP:otto@x.test,12/20/2026 10:00:00 AM,otto@x.test,False
Gus,SMTP:gus@client.test,,gus_client.test#EXT#@x.onmicrosoft.com,False
`,
	"Entra": `userPrincipalName,displayName,mail,userType,creationType,externalUserState,deletedDateTime
ann_y.test#EXT#@x.test,Ann Lee,ann@x.test,Member,Invitation,Accepted,
gus_client.test#ext#@x.test,Gus,gus@client.test,,,,
gil@x.test,Gil,gil@client.test,,Invitation,,
guy@x.test,Guy,guy@client.test,,,PendingAcceptance,
olga@x.test,Olga,olga@x.test,Member,,,2026-12-20T10:00:00Z
`,
	"Google's API": `primaryEmail,fullName,archived,deletionTime,suspended,disabled
ann@x.test,Ann Lee,False,Never,False,
olga@x.test,Olga,True,,False,
otto@x.test,Otto,False,2026-12-20T10:00:00.000Z,False,
omar@x.test,Omar,False,,False,True
`,
	"states that disagree": "Email,Full name,Enabled,Status\nann@x.test,Ann Lee,yes,Active\no@x.test,O,no,Active\n",
	"Microsoft's template": `Username,First name,Last name,Display name,Alternate email address,Address,City
ann@x.test,Ann,Lee,Ann Lee,ann@home.test,1 Microsoft way,Redmond
`,
	"Microsoft's template without a street": "Username,Display name,Address,City\nann@x.test,Ann Lee,,\n",
	"Get-ADUser": `#TYPE Selected.Microsoft.ActiveDirectory.Management.ADUser
"Name","Enabled","EmailAddress"
"Ann Lee","True","ann@x.test"
"Olga Old","False","olga@x.test"
`,
	"csvde": `DN,objectClass,displayName,mail,userAccountControl
"CN=Ann,DC=x,DC=test",user,Ann Lee,ann@x.test,512
"CN=Olga,DC=x,DC=test",user,Olga Old,olga@x.test,514
"CN=All,DC=x,DC=test",group,All,all@x.test,
`,
	"German": "Mitarbeiter;;\nVorname;Name;E-Mail-Adresse;Status\n" +
		"Ann;Lee;ann@x.test;aktiv\nO;Old;o@x.test;ausgeschieden\n",
	"one known column": "Team;E-mail;Boss\nTax;Ann Lee <ann@x.test>;boss@x.test\n",
	"untidy name":      "Email,Display name\nann@x.test,Ann \u00a0Lee\n",
	"Outlook":          "Ann Lee <ann@x.test>;\n",
}

func TestInvitationsAndImportsGetTheSamePeople(t *testing.T) {
	for name, text := range exports {
		var invited, imported []string
		for _, line := range ReadPeople(text).Lines {
			if line.Err != nil {
				t.Errorf("%s: line %d: %v", name, line.Number, line.Err)
			} else if line.Skipped == "" {
				invited = append(invited, line.People[0].Name+"="+line.People[0].Account)
			} else if len(line.People) == 0 && strings.Contains(line.Text, "olga") {
				t.Errorf("%s: the disabled person is not named", name)
			}
		}
		source, _ := New(FormatCSV, strings.NewReader(text), Options{})
		rows, bad, err := Collect(t.Context(), source)
		if err != nil || len(bad) > 0 {
			t.Errorf("%s: %v %v", name, bad, err)
		}
		for _, row := range rows {
			if row.Kind == bulk.KindUser && (row.Enabled || row.Has&bulk.HasEnabled == 0) {
				called := cmp.Or(row.DisplayName, personname.Join(row.Name, row.GivenName, row.Surname))
				imported = append(imported, called+"="+event.UserPrincipal(row.Address).Address())
			}
		}
		if want := []string{annLee}; !slices.Equal(invited, want) || !slices.Equal(imported, want) {
			t.Errorf("%s: invited %q, imported %q", name, invited, imported)
		}
	}
}

func TestAccountAndMailboxOfARow(t *testing.T) {
	got := ReadPeople("SipAddress,Email\nsip:Ann@x.test,a.lee@mail.test").Lines[0].People
	if want := []Person{{Account: "ann@x.test", Mail: "a.lee@mail.test"}}; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

// Release 0.6 imported the account under its sign-in name, so another address would make a second one.
func TestSignInNameIsTheAccountAndPrimaryProxyTheMailbox(t *testing.T) {
	const text = "Proxy addresses,User principal name\nsmtp:cm@t.test+SMTP:cora@x.test,cm@t.test\n" +
		"SMTP:Bo@x.test,bo@x.test\n"
	got := ReadPeople(text).Lines[0].People
	if want := []Person{{Account: "cm@t.test", Mail: "cora@x.test"}}; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
	want(t, read(t, FormatCSV, text, Options{}), "2 user Address=cm@t.test Email=cora@x.test\n3 user Address=bo@x.test")
	existing := Options{HasAddress: func(context.Context, string) (bool, error) { return true, nil }}
	want(t, read(t, FormatCSV, text, existing), "2 user Address=cm@t.test\n3 user Address=bo@x.test")
}

func TestRowUnderAMisspeltColumnOfStatesIsRefused(t *testing.T) {
	got := ReadPeople("Name,Email,Enabeld\nAnn Lee,ann@x.test,False").Lines[0]
	if got.Err == nil || !strings.Contains(got.Err.Error(), "rename it to enabled") || len(got.People) > 0 {
		t.Errorf("the line is %+v", got)
	}
}

func TestRowWithAnUnknownStateIsRefused(t *testing.T) {
	for _, c := range [][2]string{{"Status", "Offer withdrawn"}, {"Status", "On leave"}, {"Status", "Pending"},
		{"Deleted", "soon"}, {"Archived", "not yet"}, {"Enabled", "perhaps"}} {
		lines := ReadPeople("Name,Email," + c[0] + "\nBo,bo@x.test," + c[1] + "\nAnn Lee,ann@x.test,").Lines
		if bad := lines[0]; bad.Err == nil || !strings.Contains(bad.Err.Error(), c[1]) || len(bad.People) > 0 {
			t.Errorf("%s: %+v", c, bad)
		}
		if good := lines[1]; good.Err != nil || len(good.People) != 1 {
			t.Errorf("after %s: %+v", c, good)
		}
	}
}

func FuzzReadPeople(f *testing.F) {
	for _, list := range pastedLists {
		f.Add(list[0])
	}
	for _, line := range badLines {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, line := range ReadPeople(text).Lines {
			if line.Skipped == "" && (line.Err == nil) == (len(line.People) == 0) {
				t.Fatalf("%+v must have either people or an error", line)
			}
			for _, person := range line.People {
				again := ReadPeople(person.Mail).Lines
				same := []Person{{Account: person.Mail, Mail: person.Mail}}
				if len(again) != 1 || !slices.Equal(again[0].People, same) {
					t.Fatalf("the address %q is read again as %+v", person.Mail, again)
				}
			}
		}
	})
}
