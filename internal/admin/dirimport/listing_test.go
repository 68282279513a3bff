package dirimport

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

// listingOf reads LDIF without folding or base64 as if a server had sent it.
func listingOf(t *testing.T, ldif string, o Options) *Listing {
	t.Helper()
	o.Base, o.Now = "dc=x", in2024
	l := NewListing(o)
	for record := range strings.SplitSeq(strings.TrimSpace(ldif), "\n\n") {
		lines := strings.Split(record, "\n")
		for _, line := range lines[1:] {
			name, value, _ := strings.Cut(line, ": ")
			l.Value(name, value)
		}
		if err := l.Entry(strings.TrimPrefix(lines[0], "dn: ")); err != nil {
			t.Fatal(err)
		}
	}
	l.End()
	return l
}

// record returns an entry of LDIF. classes are separated by blanks.
func record(name, classes string, lines ...string) string {
	for _, class := range strings.Fields(classes) {
		lines = append(lines, "objectClass: "+class)
	}
	return "dn: " + name + "\n" + strings.Join(lines, "\n") + "\n\n"
}

var oddDirectory = record("dc=x", "dcObject organization") +
	record("cn=accounts,dc=x", "nsContainer") +
	record("cn=empty,dc=x", "container") +
	record("uid=tom,cn=accounts,dc=x", "account posixAccount", "uid: tom", "mail: tom@x.test", "gidNumber: 5000") +
	record("uid=tia,dc=x", "inetOrgPerson posixAccount", "uid: tia", "mail: tia@x.test", "gidNumber: 100") +
	record("cn=win,dc=x", "user", "mail: win@x.test", "gidNumber: 5000") +
	record("uid=pc$,dc=x", "account posixAccount", "uid: pc$", "gidNumber: 5000") +
	record("cn=pat,dc=x", "person contact") +
	record("cn=role,dc=x", "top organizationalRole") +
	record("cn=trading,dc=x", "posixGroup", "gidNumber: 5000", "memberUid: tia", "memberUid: pc$", "memberUid: who") +
	record("cn=Deals$,dc=x", "group", "sAMAccountName: Deals$", "member: cn=win,dc=x") +
	record("cn=all,dc=x", "groupOfUniqueNames", "uniqueMember: uid=tia,dc=x#'0101'B", "uniqueMember: CN=Deals$, DC=x",
		"uniqueMember: cn=pat,dc=x", "uniqueMember: cn=role,dc=x", "uniqueMember: cn=gone,dc=x",
		"uniqueMember: cn=far,dc=y", "uniqueMember: cn=kid,dc=child,dc=x")

func describeGroups(l *Listing) string {
	var lines []string
	for _, group := range l.Groups {
		line := group.Name + ":"
		for _, member := range group.Members {
			line += " " + member.Name
		}
		lines = append(lines, line)
		for _, member := range group.SkippedMembers {
			line = fmt.Sprintf("- %s unresolved=%t: %s", member.Value, member.Unresolved(), member.Reason)
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func TestListingAccountsForEverything(t *testing.T) {
	l := listingOf(t, oddDirectory, Options{})
	want(t, describeGroups(l), `
trading: tia tom
- pc$ unresolved=false: a machine
- who unresolved=true: `+string(UnknownLogin)+`
Deals$: win
all: tia Deals$
- cn=pat,dc=x unresolved=false: a contact of an address book
- cn=role,dc=x unresolved=true: neither an account nor a group nor a unit (organizationalRole)
- cn=gone,dc=x unresolved=true: `+string(NotFound)+`
- cn=far,dc=y unresolved=true: not below the base
- cn=kid,dc=child,dc=x unresolved=true: `+string(OtherDomain))
	skipped := Tallies{
		{Machine, 1, "uid=pc$,dc=x"}, {Contact, 1, "cn=pat,dc=x"}, {DomainRoot, 1, "dc=x"},
		{EmptyContainer, 1, "cn=empty,dc=x"}, {OtherClass + " (organizationalRole)", 1, "cn=role,dc=x"},
	}
	if !slices.Equal(l.Skipped, skipped) {
		t.Errorf("skipped %v", l.Skipped)
	}
	if len(l.Units) != 1 || l.Accounts[0].In != l.Units[0] || l.Units[0].Kind != bulk.KindUnit {
		t.Errorf("a container of another class is no unit for the people in it: %v", l.Units)
	}
	if taken := len(l.Accounts) + len(l.Groups) + len(l.Units); l.Entries != 12 || taken+l.Skipped.Total() != 12 {
		t.Errorf("%d entries, %d taken, %d skipped", l.Entries, taken, l.Skipped.Total())
	}
}

func TestFilteredPeopleAreNotUnresolved(t *testing.T) {
	l := listingOf(t, oddDirectory, Options{Includes: func(name string) bool { return name == "cn=win,dc=x" }})
	if len(l.Accounts) != 1 || len(l.Groups) != 3 || l.Skipped[0] != (Tally{Filtered, 2, "uid=tom,cn=accounts,dc=x"}) {
		t.Fatalf("%d accounts, %d groups, skipped %v", len(l.Accounts), len(l.Groups), l.Skipped)
	}
	tia := l.Groups[0].SkippedMembers[0]
	if tia.Reason != Filtered || tia.Unresolved() || len(l.Groups[0].Members) > 0 {
		t.Error(describeGroups(l))
	}
}

func TestFileHasTheSameGroups(t *testing.T) {
	dynamic := record("cn=temps,dc=x", "groupOfURLs", "memberURL: ldap:///dc=x??sub?(a=b)") +
		record("cn=listed,dc=x", "groupOfURLs", "memberURL: ldap:///dc=x??sub?(a=b)", "member: uid=tia,dc=x")
	got := read(t, FormatLDIF, oddDirectory+dynamic, Options{Lenient: true}) + "\n"
	for _, line := range []string{
		"group Name=trading Unit= Members=[tia@x.test tom@x.test]",
		"group Name=Deals$ Unit= Members=[cn=win,dc=x]",
		"group Name=all Unit= Members=[uid=tia,dc=x CN=Deals$, DC=x cn=gone,dc=x]",
		noteMember + "in another domain: cn=far,dc=y",
		"group Name=temps Unit=", // its members do not change
		"group Name=listed Unit= Members=[uid=tia,dc=x]",
		noteMemberURL + ": ldap:///dc=x??sub?(a=b)",
		noteMember + "a machine: pc$",
		noteMember + "a memberUid that no account in the file has as its uid: who",
		noteNotInFile + ": cn=gone,dc=x",
	} {
		if strings.Count(got, line+"\n") != 1 {
			t.Errorf("not once %q in\n%s", line, got)
		}
	}
}

func TestDisplayNames(t *testing.T) {
	for lines, name := range map[string]string{
		"displayName: Nora|cn: Nora Lind":                 "Nora",
		"cn: Nora Lind":                                   "Nora Lind",
		"cn: Dr. Nora Lind|givenName: Nora|sn: Lind":      "Dr. Nora Lind",
		"cn: e10234|givenName: Nora|sn: Lind":             "Nora Lind",
		"cn: 77|givenName: Nora|sn: Lind":                 "Nora Lind",
		"givenName: Nora|sn: Lind":                        "Nora Lind",
		"cn: e10234|cn: Nora Lind|sn: Lind":               "Nora Lind",
		"cn: e10234|gecos: Nora Lind,Room 4,+49 30 1234,": "Nora Lind",
		"cn: e10234": "e10234",
	} {
		attributes := append(strings.Split(lines, "|"), "uid: e10234", "mail: e@x.test")
		ldif := record("uid=e10234,dc=x", "person", attributes...)
		if got := listingOf(t, ldif, Options{}).Accounts[0].DisplayName; got != name {
			t.Errorf("%s: the listing has %q", lines, got)
		}
		if got := read(t, FormatLDIF, ldif, Options{}); !strings.Contains(got, "DisplayName="+name+" Email=") {
			t.Errorf("%s: the file gives %s", lines, got)
		}
	}
}

func TestAddressesInAnyOrder(t *testing.T) {
	for lines, addresses := range map[string]string{
		"mail: z@x.test|mail: B@x.test|mail: a@x.test":                       "a@x.test B@x.test z@x.test",
		"mail: info@x.test|mail: nora@x.test|mail: -":                        "nora@x.test info@x.test -",
		"mail: info@x.test|mail: n.lind@x.test|sn: Lind":                     "n.lind@x.test info@x.test",
		"proxyAddresses: sip:b@x.test|proxyAddresses: sip:a@x.test":          "sip:a@x.test sip:b@x.test",
		"proxyAddresses: sip:a@x.test|proxyAddresses: SIP:b@x.test|mail: c@": "SIP:b@x.test",
	} {
		values := append(strings.Split(lines, "|"), "uid: nora")
		for range 2 {
			slices.Reverse(values)
			ldif := record("uid=nora,dc=x", "person", values...)
			account := listingOf(t, ldif, Options{}).Accounts[0]
			all := strings.Fields(addresses)
			if account.Address != all[0] || len(all) > 1 && !slices.Equal(account.Addresses, all) {
				t.Errorf("%q: %s of %q", values, account.Address, account.Addresses)
			}
			if got := read(t, FormatLDIF, ldif, Options{}); !strings.Contains(got, "Address="+all[0]+" ") {
				t.Errorf("%q: the file gives %s", values, got)
			}
		}
	}
	want(t, read(t, FormatCSV, "mail,Proxy addresses\na+b@x.test,\nc@x.test,SMTP:c@x.test+SIP:d@x.test\n", Options{}), `
2 user Address=a+b@x.test Email=a+b@x.test
3 user Address=SIP:d@x.test Email=c@x.test`)
}

func TestMemberOfAnotherDomainIsNotItsNamesake(t *testing.T) {
	file := func(member string) string {
		return record("cn=ann,dc=x", "user", "mail: ann@x.test") +
			record("cn=bo,dc=child,dc=x", "user", "mail: bo@x.test") +
			record("cn=Staff,dc=x", "group", "member: "+member)
	}
	for member, isForeign := range map[string]bool{
		"cn=ann,DC=X": false, "cn=ann": false, "cn=bo,dc=child,dc=x": false, "cn=earlier,dc=child,dc=x": false,
		"cn=ann,dc=partner": true, "cn=bo,dc=x": true, "cn=earlier,dc=partner": true,
	} {
		if got := read(t, FormatLDIF, file(member), Options{}); strings.Contains(got, "another domain") != isForeign {
			t.Errorf("%s: %s", member, got)
		}
		got := read(t, FormatLDIF, file(member), Options{Lenient: true})
		if strings.Contains(got, "Members=[]") != isForeign {
			t.Errorf("%s, lenient: %s", member, got)
		}
	}
}

func TestFileNamesWhatItCannotTell(t *testing.T) {
	ldif := record("cn=ann,dc=x", "user", "objectGUID: 11111111-2222-4333-8444-555555555555", "mail: ann@x.test")
	if got := read(t, FormatLDIF, ldif, Options{}); !strings.Contains(got, errNoState.Error()) {
		t.Error(got)
	}
	existing := Options{HasAddress: func(context.Context, string) (bool, error) { return true, nil }}
	if got := read(t, FormatLDIF, ldif, existing); strings.Contains(got, errNoState.Error()) {
		t.Error(got)
	}
	got := read(t, FormatLDIF, ldif, Options{AddressFrom: []string{"mial"}})
	if !strings.Contains(got, "error: none of the 1 people has an address in mial") {
		t.Error(got)
	}
}

// Earlier releases made the account too, so it is not refused.
func TestCutAddressIsNoted(t *testing.T) {
	for address, isCut := range map[string]bool{
		"ann@x.test;bo@x.test": true, "ann@x.test;Sales": true, "sip:ann@x.test;transport=tls": false,
	} {
		ldif := record("cn=ann,dc=x", "person", "mail: "+address)
		if got := read(t, FormatLDIF, ldif, Options{}); strings.Contains(got, noteCutAddress) != isCut {
			t.Errorf("%s: the file gives %s", address, got)
		}
		if got := listingOf(t, ldif, Options{}).Accounts[0]; got.Off || (got.Doubt == noteCutAddress) != isCut {
			t.Errorf("%s: the listing has %+v", address, got)
		}
	}
}

func TestPrimaryGroupThatIsNoNumber(t *testing.T) {
	ldif := record("uid=a,dc=x", "posixAccount", "mail: a@x.test", "gidNumber: 5E+03") +
		record("cn=g,dc=x", "posixGroup", "gidNumber: 5,000")
	want(t, read(t, FormatLDIF, ldif, Options{}), `
1 bad: gidnumber: "5E+03" is not a whole number; write only its digits
6 bad: gidnumber: "5,000" is not a whole number; write only its digits`)
	l := listingOf(t, ldif, Options{})
	want(t, describeGroups(l), "g:\n- 5,000 unresolved=true: "+string(BadGroupNumber))
	if account := l.Accounts[0]; !account.Off || !strings.Contains(account.Fault, "5E+03") {
		t.Errorf("%+v", account)
	}
}

func TestPasswordChanged(t *testing.T) {
	leapDay := time.Date(2024, 2, 29, 12, 0, 0, 0, time.UTC)
	for lines, changed := range map[string]time.Time{
		"pwdLastSet: 133536816000000000":                                                      leapDay,
		"pwdLastSet: 0|modifyTimestamp: 20240229120000.0Z":                                    leapDay,
		"pwdChangedTime: 20240229120000Z|sambaPwdLastSet: 100":                                leapDay,
		"krbLastPwdChange: 20240229120000Z":                                                   leapDay,
		"sambaPwdLastSet: 1709208000":                                                         leapDay,
		"modifyTimestamp: 20240229120000.0Z":                                                  {},
		"pwdLastSet: 133536816000000000|msRTCSIP-OriginatorSid: x|msRTCSIP-UserEnabled: TRUE": {},
	} {
		account := listingOf(t, record("cn=a,dc=x", "person", strings.Split(lines, "|")...), Options{}).Accounts[0]
		if !account.PasswordChanged.Equal(changed) {
			t.Errorf("%s: %v", lines, account.PasswordChanged)
		}
	}
}

func TestOneLoginInTwoUnits(t *testing.T) {
	ldif := record("uid=kim,ou=a,dc=x", "posixAccount", "uid: kim", "mail: kim.a@x.test") +
		record("uid=kim,ou=b,dc=x", "posixAccount", "uid: kim", "mail: kim.b@x.test") +
		record("uid=lee,ou=a,dc=x", "alias", "uid: lee") +
		record("uid=lee,ou=b,dc=x", "posixAccount", "uid: lee", "uid;lang-de: lee", "mail: lee@x.test") +
		record("cn=desk,dc=x", "posixGroup", "memberUid: kim", "memberUid: lee")
	l := listingOf(t, ldif, Options{})
	want(t, describeGroups(l), "desk: lee\n- kim unresolved=true: "+string(AmbiguousLogin))
	if !slices.Equal(l.Groups[0].Ambiguous, l.Accounts[:2]) {
		t.Errorf("ambiguous are %v", l.Groups[0].Ambiguous)
	}
	got := read(t, FormatLDIF, ldif, Options{})
	if !strings.Contains(got, "Members=[lee@x.test]") || !strings.Contains(got, noteAmbiguous+": kim") {
		t.Error(got)
	}
}

func TestPOSIXGroupKeepsWhomTheFileLacks(t *testing.T) {
	o := Options{FindGroup: func(context.Context, string, string) (PoolGroup, error) {
		return PoolGroup{Members: []event.Principal{"sip:ann@x.test", "sip:far@x.test"}}, nil
	}}
	people := record("uid=ann,dc=x", "posixAccount", "uid: ann", "mail: ann@x.test") +
		record("uid=bob,dc=x", "posixAccount", "uid: bob", "mail: bob@x.test")
	group := func(lines ...string) string { return record("cn=g,dc=x", "posixGroup", lines...) }
	for ldif, members := range map[string]string{
		group("gidNumber: 5"):                              "sip:ann@x.test sip:far@x.test",
		group("memberUid: ann"):                            "sip:ann@x.test sip:far@x.test",
		people + group("memberUid: bob", "memberUid: far"): "bob@x.test sip:far@x.test",
		people + group("memberUid: bob"):                   "bob@x.test",
		group("memberUid: bob", "member: uid=bob,dc=x"):    "uid=bob,dc=x",
	} {
		got := read(t, FormatLDIF, ldif, o)
		stays := strings.Contains(members, "far")
		if !strings.Contains(got, "Members=["+members+"]") || strings.Contains(got, noteMembersStay) != stays {
			t.Errorf("%sgives\n%s", ldif, got)
		}
	}
}

// In a complete export, a stale memberUid is what keeps a leaver in the group, so the advice must name it.
func TestAdviceOnStaleMemberUID(t *testing.T) {
	o := Options{FindGroup: func(context.Context, string, string) (PoolGroup, error) {
		return PoolGroup{Members: []event.Principal{"sip:ann@x.test", "sip:leaver@x.test"}}, nil
	}}
	ann := record("uid=ann,dc=x", "posixAccount", "uid: ann", "mail: ann@x.test")
	got := read(t, FormatLDIF, ann+record("cn=g,dc=x", "posixGroup", "memberUid: ann", "memberUid: stale"), o)
	for _, want := range []string{"sip:leaver@x.test", "as its uid: stale", "--all-people"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
	o.AllPeople = true
	for ldif, members := range map[string]string{
		ann + record("cn=g,dc=x", "posixGroup", "memberUid: ann", "memberUid: stale"): "ann@x.test",
		ann + record("cn=g,dc=x", "posixGroup", "memberUid: ANN"):                     "sip:ann@x.test",

		record("cn=g,dc=x", "posixGroup", "memberUid: ann"): "sip:ann@x.test sip:leaver@x.test",
	} {
		if got := read(t, FormatLDIF, ldif, o); !strings.Contains(got, "Members=["+members+"]") {
			t.Errorf("with all people, %sgives\n%s", ldif, got)
		}
	}
}

func TestPOSIXGroupWithTheNameOfAnother(t *testing.T) {
	ldif := record("cn=all,dc=x", "groupOfNames", "member: cn=desk,ou=unix,dc=x", "member: cn=Desk,dc=x") +
		record("cn=desk,ou=unix,dc=x", "posixGroup") + record("cn=Desk,dc=x", "groupOfNames")
	got := read(t, FormatLDIF, ldif, Options{})
	if strings.Count(got, " group Name=") != 2 || !strings.Contains(got, "Members=[cn=Desk,dc=x]") ||
		!strings.Contains(got, "skipped: "+string(nameTaken)) {
		t.Error(got)
	}
}

func TestLoginInAnotherCase(t *testing.T) {
	ldif := record("uid=kim,dc=x", "posixAccount", "uid: kim", "mail: kim@x.test") +
		record("uid=lee,dc=x", "posixAccount", "uid: lee", "mail: lee@x.test") +
		record("cn=other,dc=x", "posixAccount", "uid: LEE", "mail: other@x.test") +
		record("uid=pc$,dc=x", "posixAccount", "uid: pc$") +
		record("cn=desk,dc=x", "posixGroup", "memberUid: Kim", "memberUid: lee", "memberUid: PC$")
	l := listingOf(t, ldif, Options{})
	want(t, describeGroups(l),
		"desk: lee\n- Kim unresolved=true: "+string(LoginCase)+"\n- PC$ unresolved=false: a machine")
	if !slices.Equal(l.Groups[0].Ambiguous, l.Accounts[:1]) {
		t.Errorf("ambiguous are %v", l.Groups[0].Ambiguous)
	}
	got := read(t, FormatLDIF, ldif, Options{})
	if !strings.Contains(got, "Members=[lee@x.test]") || !strings.Contains(got, "differs from a uid in case") {
		t.Error(got)
	}
}
