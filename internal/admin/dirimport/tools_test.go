package dirimport

import (
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

// in2024 is the time at which accounts in the samples have expired or not.
func in2024() time.Time { return time.Date(2024, 6, 1, 0, 0, 0, 0, time.UTC) }

// The same account in the tables of spreadsheets and PowerShell.
func TestTables(t *testing.T) {
	const anna = "user Address=anna@contoso.test DisplayName=Anna Müller"
	for name, c := range map[string]struct{ text, want string }{
		"commas":              {"address,display_name\nanna@contoso.test,Anna Müller\n", "2 " + anna},
		"semicolons":          {"address;display_name\nanna@contoso.test;Anna Müller\n", "2 " + anna},
		"tabs":                {"address\tdisplay_name\nanna@contoso.test\tAnna Müller\n", "2 " + anna},
		"tabs, empty cells":   {"address\tname\tdisplay_name\nanna@contoso.test\t\tAnna Müller\n", "2 user Address=anna@contoso.test Name= DisplayName=Anna Müller"},
		"bars":                {"address|display_name\nanna@contoso.test|Anna Müller\n", "2 " + anna},
		"sep":                 {"sep=;\naddress;display_name\nanna@contoso.test;Anna Müller\n", "3 " + anna},
		"type":                {"#TYPE Selected.ADUser\n\"address\",\"display_name\"\n\"anna@contoso.test\",\"Anna Müller\"\n", "3 " + anna},
		"title":               {"Chat users,\n,\naddress,display_name\nanna@contoso.test,Anna Müller\n", "4 " + anna},
		"title like a column": {"Company,\n,\naddress,display_name\nanna@contoso.test,Anna Müller\n", "4 " + anna},
		"empty rows":          {"address,display_name\n,\n\nanna@contoso.test,Anna Müller\n,\n", "4 " + anna},
		"empty column":        {"address,display_name,\nanna@contoso.test,Anna Müller,\n", "2 " + anna},
		"blanks and capitals": {"Address , Display Name\n anna@contoso.test, Anna Müller \n", "2 " + anna},
		"blanks and quotes":   {"\"address\", \"display_name\"\n\"anna@contoso.test\", \"Anna Müller\"\n", "2 " + anna},
		"two tables":          {"address,display_name\nanna@contoso.test,Anna Müller\naddress,display_name\n", "2 " + anna},
		"copied from a page":  {"```csv\naddress,display_name\nanna@contoso.test,Anna Müller\n```\n", "3 " + anna},
		"no end":              {"address,display_name\nanna@contoso.test,Anna Müller", "2 " + anna},
		"invisible":           {"\u200eaddress,display_name\nanna\u200b@contoso.test\u202c,Anna Müller\u00a0\n", "2 " + anna},
		"one column":          {"address\nanna@contoso.test\n", "2 user Address=anna@contoso.test"},
		"a cell left out":     {"address,display_name\nanna@contoso.test\nbob@contoso.test,Bob\n", "2 user Address=anna@contoso.test\n3 user Address=bob@contoso.test DisplayName=Bob"},
		"cut off":             {"address,display_name\nanna@contoso.t", "2 user Address=anna@contoso.t\n2 bad: the row has 1 of 2 cells and no line end: the file is cut off"},
		"too many cells":      {"address,display_name\nanna@contoso.test,Müller, Anna\n", `2 bad: " Anna" is in column 3, for which the header has no name: add the name, clear the cell, or put quotation marks around the cell that contains a separator`},
		"two addresses":       {"address,display_name\n\"anna@contoso.test; bob@contoso.test\",Anna\n", `2 bad: address: "anna@contoso.test; bob@contoso.test" has 2 addresses; an account can have only one`},
		"a lost letter":       {"address,display_name\nanna@contoso.test,Anna M?ller\n", "2 bad: display_name: " + errLost.Error()},
		"WAHR":                {"address;enabled\nanna@contoso.test;WAHR\nbob@contoso.test;FALSCH\n", "2 user Address=anna@contoso.test Enabled=true\n3 user Address=bob@contoso.test Enabled=false"},
		"a list in lines":     {"address,member_of\nanna@contoso.test,\"Sales\nR, D;Ops\"\n", "2 user Address=anna@contoso.test MemberOf=[Sales R, D Ops]"},
	} {
		t.Run(name, func(t *testing.T) {
			want(t, read(t, FormatCSV, c.text, Options{}), c.want)
			want(t, read(t, FormatCSV, "\ufeff"+strings.ReplaceAll(c.text, "\n", "\r\n"), Options{}), c.want)
		})
	}
	want(t, read(t, FormatCSV, "Chat address,mail\nanna@contoso.test,a@x.test\n", Options{AddressFrom: []string{"chat address"}}), `
1 note: unused columns: Chat address
2 user Address=anna@contoso.test Email=a@x.test`)
	want(t, read(t, FormatCSV, "kind,name,members\ngroup,Sales,\"a@x.test, b@x.test\"\n", Options{}), "2 group Name=Sales Members=[a@x.test b@x.test]")
}

// Tables with the columns of directories and their consoles.
func TestTools(t *testing.T) {
	for name, c := range map[string]struct {
		text, want string
		kind       bulk.Kind
	}{
		"Get-CsUser": {text: `#TYPE Microsoft.Rtc.Management.ADConnect.Schema.OCSADUser
"SamAccountName","UserPrincipalName","FirstName","LastName","WindowsEmailAddress","DisplayName","ProxyAddresses","SipAddress","Enabled","Identity","DistinguishedName","Guid","ObjectClass"
"anna","anna@contoso.test","Anna","Müller","anna.m@contoso.test","Anna Müller","System.Collections.Generic.List` + "`1[System.String]" + `","sip:anna@contoso.test","True","CN=Anna Müller,OU=Sales,DC=contoso,DC=test","CN=Anna Müller,OU=Sales,DC=contoso,DC=test","11111111-2222-4333-8444-555555555555",
`, want: `
3 user Address=sip:anna@contoso.test ID=11111111-2222-4333-8444-555555555555 Name=Anna Müller Unit=ou=Sales DisplayName=Anna Müller Email=anna.m@contoso.test GivenName=Anna Surname=Müller Enabled=true
3 ou Name=Sales Unit=`},
		"Get-ADUser": {text: `"DistinguishedName","Enabled","GivenName","Name","ObjectClass","ObjectGUID","SamAccountName","SID","Surname","UserPrincipalName"
"CN=Anna,CN=Users,DC=contoso,DC=test","False","Anna","Anna","user","11111111-2222-4333-8444-555555555555","anna","S-1-5-21-1-2-3-1104","Müller","anna@contoso.test"
"CN=PC1,CN=Computers,DC=contoso,DC=test","True",,"PC1","computer","21111111-2222-4333-8444-555555555555","PC1$","S-1-5-21-1-2-3-1105",,
`, want: `
2 user Address=anna@contoso.test ID=11111111-2222-4333-8444-555555555555 Name=Anna Unit=cn=Users GivenName=Anna Surname=Müller Enabled=false
2 ou Name=Users Unit=
3 skipped: a machine`},
		"csvde": {text: `DN,objectClass,cn,member,displayName,userAccountControl,objectGUID,proxyAddresses,accountExpires
"CN=Anna,OU=Sales,DC=contoso,DC=test",top;person;organizationalPerson;user,Anna,,X'416e6e61204dc3bc6c6c6572',512,X'04030201060508070a0b0c0d0e0f1011',smtp:a@contoso.test;sip:old@contoso.test;SIP:anna@contoso.test,9223372036854775807
"OU=Sales,DC=contoso,DC=test",top;organizationalUnit,,,,,,,
"CN=All,OU=Sales,DC=contoso,DC=test",top;group,All,"CN=Anna,OU=Sales,DC=contoso,DC=test;CN=Pat,DC=contoso,DC=test",,,,,
"CN=Pat,DC=contoso,DC=test",top;person;organizationalPerson;contact,Pat,,Pat,,,,
`, want: `
2 user Address=SIP:anna@contoso.test ID=01020304-0506-0708-0a0b-0c0d0e0f1011 Name=Anna Unit=ou=Sales DisplayName=Anna Müller Enabled=true
3 ou Name=Sales Unit=
4 note: a member of a group is left out: a contact of an address book: CN=Pat,DC=contoso,DC=test
4 group Name=All Unit=ou=Sales Members=[CN=Anna,OU=Sales,DC=contoso,DC=test]
5 skipped: a contact of an address book`},
		"Entra": {text: `userPrincipalName,displayName,surname,mail,givenName,id,userType,jobTitle,accountEnabled,companyName
anna@contoso.test,Anna Müller,Müller,anna.m@contoso.test,Anna,11111111-2222-4333-8444-555555555555,Member,Boss,False,Contoso
pat_x.test#EXT#@contoso.test,Pat,,pat@x.test,,21111111-2222-4333-8444-555555555555,Guest,,True,
`, want: `
1 note: unused columns: jobTitle
2 user Address=anna.m@contoso.test ID=11111111-2222-4333-8444-555555555555 DisplayName=Anna Müller Email=anna.m@contoso.test GivenName=Anna Surname=Müller Company=Contoso Enabled=false
3 skipped: a guest of another organisation`},
		"Entra, template": {text: `version:v1.0
Name [displayName] Required,User name [userPrincipalName] Required,Initial password [passwordProfile] Required,Block sign in (Yes/No) [accountEnabled] Required,First name [givenName],Last name [surname]
Anna Müller,anna@contoso.test,Secret-1,No,Anna,Müller
Bob,bob@contoso.test,Secret-2,Yes,,
`, want: `
3 user Address=anna@contoso.test DisplayName=Anna Müller GivenName=Anna Surname=Müller Enabled=true secret
4 user Address=bob@contoso.test DisplayName=Bob GivenName= Surname= Enabled=false secret`},
		"Microsoft 365": {text: `Block credential,Display name,First name,Last name,Object Id,Proxy addresses,User principal name
False,Anna Müller,Anna,Müller,11111111-2222-4333-8444-555555555555,SMTP:a@contoso.test+sip:anna@contoso.test,a@contoso.test
`, want: `2 user Address=sip:anna@contoso.test ID=11111111-2222-4333-8444-555555555555 ` +
			`DisplayName=Anna Müller Email=a@contoso.test GivenName=Anna Surname=Müller Enabled=true`},
		"Google": {text: `First Name [Required],Last Name [Required],Email Address [Required],Password [Required],Password Hash Function [UPLOAD ONLY],Org Unit Path [Required],Status [READ ONLY]
Anna,Müller,anna@contoso.test,****,,/Sales/Europe,Active
Bob,Baker,bob@contoso.test,****,,/,Suspended
Eve,E,eve@contoso.test,5ebe,MD5,/,Active
`, want: `
2 user Address=anna@contoso.test Unit=ou=Europe,ou=Sales Email=anna@contoso.test GivenName=Anna Surname=Müller Enabled=true
2 ou Name=Europe Unit=ou=Sales
2 ou Name=Sales Unit=
3 user Address=bob@contoso.test Unit= Email=bob@contoso.test GivenName=Bob Surname=Baker Enabled=false
4 bad: the password is a hash (MD5), which cannot be imported; give the password itself, or none`},
		"Okta": {text: `login,firstName,lastName,email,status
anna@contoso.test,Anna,Müller,anna@contoso.test,ACTIVE
bob@contoso.test,Bob,Baker,bob@contoso.test,DEPROVISIONED
eve@contoso.test,Eve,E,eve@contoso.test,SLEEPING
`, want: `
2 user Address=anna@contoso.test Email=anna@contoso.test GivenName=Anna Surname=Müller Enabled=true
3 user Address=bob@contoso.test Email=bob@contoso.test GivenName=Bob Surname=Baker Enabled=false
4 bad: status: "SLEEPING" is not a known state of an account; use active or suspended`},
		"Get-ADGroup": {kind: bulk.KindGroup, text: `"DistinguishedName","GroupCategory","Name","ObjectClass","ObjectGUID","Members"
"CN=Sales,OU=A,DC=contoso,DC=test","Security","Sales","group","11111111-2222-4333-8444-555555555555","Microsoft.ActiveDirectory.Management.ADPropertyValueCollection"
`, want: "2 bad: Members: Export-Csv has written the type \"Microsoft.ActiveDirectory.Management.ADPropertyValueCollection\" instead of the values; join them first: @{n='Members';e={$_.Members -join ';'}}"},
		"groups of Entra": {kind: bulk.KindGroup, text: "id,displayName,description\n11111111-2222-4333-8444-555555555555,Sales,All of them\n",
			want: "2 group ID=11111111-2222-4333-8444-555555555555 Name=Sales DisplayName=Sales Description=All of them"},
	} {
		t.Run(name, func(t *testing.T) {
			secret := func(event.Principal, string) event.Secret { return event.Secret{Realm: "contoso.test"} }
			want(t, read(t, FormatCSV, c.text, Options{Kind: c.kind, Now: in2024, Secret: secret}), c.want)
		})
	}
}

// TestLDAPSearch: what ldapsearch prints beside the entries, and records without an empty line between them.
func TestLDAPSearch(t *testing.T) {
	const entries = `# extended LDIF
#
# LDAPv3

# Anna, contoso.test
dn: CN=Anna,DC=contoso,DC=test
objectClass: user
mail: anna@contoso.test
thumbnailPhoto:< file:///tmp/ldapsearch-thumbnailPhoto-x
dn: CN=Bob,DC=contoso,DC=test
objectClass: user
mail: bob@contoso.test 
   
# search reference
ref: ldap://ForestDnsZones.contoso.test/DC=ForestDnsZones,DC=contoso,DC=test

`
	const both = "6 user Address=anna@contoso.test Name=Anna Unit= Email=anna@contoso.test\n10 user Address=bob@contoso.test Name=Bob Unit= Email=bob@contoso.test"
	for end, more := range map[string]string{
		"# search result\nsearch: 2\nresult: 0 Success\n\n# numEntries: 2\n": "",
		"search: 2\nresult: 4 Size limit exceeded\n":                         "error: line 17: the search ended with \"4 Size limit exceeded\", so the file is incomplete",
		"": "error: the file is incomplete: the ldapsearch output is cut off. Export it again",
	} {
		got := read(t, FormatLDIF, entries+end, Options{})
		if !strings.HasPrefix(strings.TrimPrefix(got, more), both) && !strings.Contains(got, more) || !strings.Contains(got, both) || more != "" && !strings.Contains(got, more) {
			t.Errorf("%q:\n%s", end, got)
		}
	}
}

// TestDirectoryTree: what an entry means depends on others: whose primary group a group is, what lies inside an account,
// members that come in parts, units that a search for people does not find.
func TestDirectoryTree(t *testing.T) {
	want(t, read(t, FormatLDIF, `dn: CN=Anna,OU=Sales,OU=Europe,DC=contoso,DC=test
objectClass: user
mail: anna@contoso.test
primaryGroupID: 513

dn: CN=Devices,CN=Anna,OU=Sales,OU=Europe,DC=contoso,DC=test
objectClass: container

dn: CN=Policies,DC=contoso,DC=test
objectClass: container

dn: DC=@,DC=RootDNSServers,CN=MicrosoftDNS,DC=contoso,DC=test
objectClass: dnsNode

dn: CN=PC1,CN=Computers,DC=contoso,DC=test
objectClass: user
objectClass: computer

dn: CN=Domain Users,CN=Users,DC=contoso,DC=test
objectClass: group
objectSid:: AQUAAAAAAAUVAAAAAQAAAAIAAAADAAAAAQIAAA==

dn: CN=All,CN=Users,DC=contoso,DC=test
objectClass: group
member;range=0-0: CN=Anna,OU=Sales,OU=Europe,DC=contoso,DC=test

dn: CN=All,CN=Users,DC=contoso,DC=test
objectClass: group
member;range=1-*: CN=PC1,CN=Computers,DC=contoso,DC=test
`, Options{}), `
1 user Address=anna@contoso.test Name=Anna Unit=ou=Sales,ou=Europe Email=anna@contoso.test
1 ou Name=Sales Unit=ou=Europe
1 ou Name=Europe Unit=
6 skipped: a container inside an account or a computer
9 skipped: a container without accounts and groups
12 skipped: neither an account nor a group nor a unit (dnsNode)
15 skipped: a machine
19 group Name=Domain Users Unit=cn=Users Members=[anna@contoso.test]
19 ou Name=Users Unit=
23 note: a member of a group is left out: a machine: CN=PC1,CN=Computers,DC=contoso,DC=test
23 group Name=All Unit=cn=Users Members=[CN=Anna,OU=Sales,OU=Europe,DC=contoso,DC=test]`)
}

// TestEnabled: each usual attribute says by itself that an account is disabled or expired.
func TestEnabled(t *testing.T) {
	for line, want := range map[string]string{
		"userAccountControl: 512":                                     "true",
		"userAccountControl: 514":                                     "false",
		"userAccountControl: 512\naccountExpires: 131000000000000000": "false",
		"accountExpires: 0":                                           "true",
		"accountExpires: 9223372036854775807":                         "true",
		"accountExpires: 133700000000000000":                          "true",
		"msRTCSIP-UserEnabled: FALSE":                                 "false",
		"msDS-UserAccountDisabled: TRUE":                              "false",
		"nsAccountLock: TRUE":                                         "false",
		"nsAccountLock: false":                                        "true",
		"pwdAccountLockedTime: 000001010000Z":                         "false",
		"pwdAccountLockedTime: 20240531120000Z":                       "true",
		"pwdEndTime: 20230101000000Z":                                 "false",
		"pwdEndTime: 20250101000000Z":                                 "true",
		"pwdStartTime: 20230101000000Z":                               "true",
		"pwdStartTime: 20250101000000Z":                               "false",
		"krbPrincipalExpiration: 20230101000000Z":                     "false",
		"krbPrincipalExpiration: 20250101000000Z":                     "true",
		"shadowExpire: 1":                                             "false",
		"shadowExpire: -1":                                            "true",
		"shadowExpire: 99999":                                         "true",
		"sambaAcctFlags: [UD         ]":                               "false",
		"sambaAcctFlags: [U          ]":                               "true",
		"loginDisabled: TRUE":                                         "false",
		"loginExpirationTime: 202301010000Z":                          "false",
		"ds-pwp-account-disabled: true":                               "false",
		"inetUserStatus: deleted":                                     "false",
		"inetUserStatus: active":                                      "true",
		"AccountExpirationDate: 31.12.2023 00:00:00":                  "false",
		"AccountExpirationDate: 12/31/2024 12:00:00 AM":               "true",
		"AccountExpirationDate: 03/07/2024 00:00:00":                  `1 bad: accountexpirationdate: "03/07/2024 00:00:00" could mean 2024-03-07 or 2024-07-03; write the one that you mean`,
		"userAccountControl: many":                                    "1 bad: useraccountcontrol",
	} {
		got := read(t, FormatLDIF, "dn: CN=a\nobjectClass: user\nmail: a@contoso.test\n"+line+"\n", Options{Now: in2024})
		if !strings.HasSuffix(got, "Enabled="+want) && !(strings.HasPrefix(want, "1 bad") && strings.HasPrefix(got, want)) {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}

// TestEncodings: a file in a code page is refused with its cause, and read when the code page is named.
func TestEncodings(t *testing.T) {
	const ldif = "dn: CN=Anna,DC=contoso,DC=test\nobjectClass: user\nmail: anna@contoso.test\ndisplayName: Anna M\xfcller\n"
	if got := read(t, FormatLDIF, ldif, Options{}); !strings.HasPrefix(got, "error: line 4, column 20: byte 0xfc is not UTF-8") {
		t.Error(got)
	}
	want(t, read(t, FormatLDIF, ldif, Options{Encoding: "windows-1252"}), "1 user Address=anna@contoso.test Name=Anna Unit= DisplayName=Anna Müller Email=anna@contoso.test")
	if got := read(t, FormatCSV, "address,display_name\nanna@contoso.test,Anna M\xfcller\n", Options{}); !strings.HasPrefix(got, "error: line 2, column 25: byte 0xfc") {
		t.Error(got)
	}
	if got := read(t, FormatLDIF, "dn: CN=a\nobjectClass: user\nmail: a@b.c\ndisplayName:: TfxsbGVy\n", Options{}); !strings.Contains(got, "displayname is not UTF-8") {
		t.Error(got)
	}
}
