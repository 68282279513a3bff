package dirimport

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"parley/internal/text/userinput"
)

// Columns are the columns of a table. The header names them, in any order and case; a file of accounts needs no
// "kind". The names that spreadsheets, LDAP, PowerShell, Entra, Google, Okta and Slack use for the same fields are
// accepted too. If a column is missing, the field does not change. An empty cell clears the field, except for kind, id,
// enabled, remove and password, where it means nothing. The items of a list ("members", "member_of") are separated by
// semicolons or line ends.
var Columns = []string{"kind", "address", "name", "unit", "display_name", "email", "description", "given_name", "surname", "company",
	"enabled", "id", "members", "member_of", "remove", "password"}

// aliases maps the names of LDAP attributes, in lower case, to columns.
var aliases = map[string]string{"cn": "name", "ou": "unit", "displayname": "display_name", "mail": "email", "givenname": "given_name",
	"sn": "surname"}

// Columns of other programs that have no equivalent here, or express it in another way.
const (
	colDN        = "dn"         // distinguished name: the row is an entry of a directory
	colProxy     = "proxy"      // addresses with their types
	colLogin     = "login"      // sign-in name that looks like an address
	colBlocked   = "blocked"    // the opposite of enabled
	colGone      = "gone"       // whether or when the account was deleted or archived
	colStatus    = "status"     // state of the account, as a word
	colPath      = "path"       // unit in the form /Sales/Europe
	colUserType  = "user_type"  // Member or Guest
	colOrigin    = "origin"     // how Entra got the account
	colNickname  = "nickname"   // the display name of somebody who has no other
	colHash      = "hash"       // hash function of the password
	colKnown     = "passed"     // known, but not used here
	colAttribute = "attribute:" // prefix for the name of an entry's attribute
)

// synonyms maps the names that other programs use, in the form of plainName, to columns.
var synonyms = func() map[string]string {
	out := map[string]string{}
	for column, names := range map[string]string{
		"address":      "sipaddress sip sipuri msrtcsipprimaryuseraddress primarysipaddress",
		"name":         "commonname groupname",
		"display_name": "fullname",
		"email":        "emailaddress windowsemailaddress primarysmtpaddress primaryemail primaryemailaddress",
		"given_name":   "firstname",
		"surname":      "lastname familyname",
		"company":      "companyname",
		"enabled":      "accountenabled isenabled active",
		"id":           "objectid objectguid guid",
		"members":      "member",
		"password":     "initialpassword passwordprofile",
		colDN:          "dn distinguishedname",
		colProxy:       "proxyaddresses emailaddresses",
		colLogin:       "userprincipalname upn login username signinname",
		colBlocked:     "blocksignin blockcredential accountdisabled disabled suspended",
		colGone: "softdeletiontimestamp deleteddatetime deletiontimestamp deletiontime deleteddate isdeleted " +
			"deleted archived",
		colOrigin:   "creationtype externaluserstate",
		colStatus:   "status accountstatus userstatus",
		colPath:     "orgunitpath",
		colUserType: "usertype",
		colHash:     "passwordhashfunction",
		colKnown:    "objectclass samaccountname sid",
	} {
		for _, n := range strings.Fields(names) {
			out[n] = column
		}
	}
	for name, column := range vagueSynonyms {
		out[name] = column
	}
	for _, c := range Columns {
		out[plainName(c)] = c
	}
	for n, c := range aliases {
		out[n] = c
	}
	return out
}()

// vagueSynonyms are those of lists that people make by hand. Any other name of the same column wins over them.
var vagueSynonyms = map[string]string{
	"mailaddress": "email", "emailadresse": "email", "mailadresse": "email", "workemail": "email", "emails": "email",
	"mailaddresses": "email", "adresse": "address", "anzeigename": "display_name",
	"vorname": "given_name", "first": "given_name", "nachname": "surname", "last": "surname", "aktiv": "enabled",
}

var aside = regexp.MustCompile(`\[([^\]]*)\]|\([^)]*\)`)

// plainName returns the name of a column for comparison: only letters and digits, in lower case.
func plainName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// columnOf returns the column for a name, or "" for an unknown one. Entra writes "Name [displayName] Required" and
// Google "First Name [Required]", so the text in brackets may be the real name.
func columnOf(name string) string {
	name = userinput.Bare(name)
	whole := plainName(aside.ReplaceAllString(name, " "))
	plain := synonyms[whole]
	if plain == "" {
		plain = synonyms[strings.TrimSuffix(whole, "required")]
	}
	if plain == colBlocked {
		return plain
	}
	for _, m := range aside.FindAllStringSubmatch(name, -1) {
		if c := synonyms[plainName(m[1])]; c != "" {
			return c
		}
	}
	return plain
}

// ours reports whether the name of a column is one of our documented names.
func ours(name string) bool {
	name = strings.ToLower(userinput.Bare(name))
	return slices.Contains(Columns, name) || aliases[name] != ""
}

// certainty is higher for a name that more surely means its column.
func certainty(name string) int {
	switch {
	case ours(name):
		return 2
	case vagueSynonyms[plainName(name)] != "", strings.Contains(name, "(") && !strings.Contains(name, "["):
		return 0 // "Email (manager)"
	}
	return 1
}

// header is the header row of a table.
type header struct {
	names   []string // as in the file
	columns []string // the columns that they mean; "" for ignored ones
	passed  []string
	doubt   error // the first name that is repeated or seems misspelled; its column is ignored
}

// named returns the index of the column with this name in the file, or -1.
func (h *header) named(name string) int {
	return slices.IndexFunc(h.names, func(n string) bool { return plainName(n) == plainName(name) })
}

// newHeader reads the names of the columns.
func newHeader(cells []string) *header {
	h := &header{}
	for _, c := range cells {
		h.names = append(h.names, userinput.Trim(strings.Clone(c)))
	}
	isFromSlack := h.named("username") >= 0 && h.named("fullname") >= 0
	for _, name := range h.names {
		column := columnOf(name)
		if isFromSlack && plainName(name) == "displayname" {
			column = colNickname
		}
		if i := slices.Index(h.columns, column); i >= 0 && column != "" && column != colKnown {
			if ours(name) && ours(h.names[i]) && h.doubt == nil {
				h.doubt = fmt.Errorf("the CSV has the column %q twice; remove one of the two", column)
			}
			if certainty(name) > certainty(h.names[i]) {
				h.columns[i] = secondOf(column)
			} else {
				column = secondOf(column)
			}
		}
		if column == "" && name != "" {
			if near := nearColumn(name); near != "" && h.doubt == nil {
				h.doubt = fmt.Errorf("unknown column %q; did you mean %s? Known columns: %s",
					name, near, strings.Join(Columns, ", "))
			}
			h.passed = append(h.passed, name)
		}
		h.columns = append(h.columns, column)
	}
	if slices.Contains(h.columns, colDN) {
		for i, name := range h.names {
			h.columns[i] = colAttribute + attributeOf(name)
		}
		h.passed = nil
	}
	return h
}

// secondOf returns the meaning of a column if another one has the same. Each mark of a guest or a leaver counts.
func secondOf(column string) string {
	switch column {
	case colBlocked, colGone:
		return colGone
	case colOrigin:
		return colOrigin
	}
	return colKnown
}

// nearColumn returns the documented column that a misspelled name probably means, or "".
func nearColumn(name string) string {
	plain := plainName(name)
	for _, c := range Columns {
		if p := plainName(c); len(p) > 4 && oneOff(p, plain) {
			return c
		}
	}
	return ""
}

// oneOff reports whether two names differ by one letter: missing, additional, wrong, or swapped with the next one.
func oneOff(a, b string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	i := 0
	for i < len(a) && a[i] == b[i] {
		i++
	}
	switch {
	case len(b)-len(a) > 1:
		return false
	case len(b) > len(a):
		return a[i:] == b[i+1:]
	case i+1 < len(a) && a[i] == b[i+1] && a[i+1] == b[i]:
		return a[i+2:] == b[i+2:]
	}
	return i < len(a) && a[i+1:] == b[i+1:]
}

// attributeNames maps names of PowerShell to LDAP attributes.
var attributeNames = map[string]string{"distinguishedname": "dn", "surname": "sn", "firstname": "givenname", "lastname": "sn", "emailaddress": "mail",
	"windowsemailaddress": "mail", "sipaddress": "msrtcsip-primaryuseraddress", "guid": "objectguid", "sid": "objectsid", "members": "member",
	"msrtcsipprimaryuseraddress": "msrtcsip-primaryuseraddress"}

// attributeOf returns the attribute in a column of a directory's table.
func attributeOf(name string) string {
	lower := strings.ToLower(userinput.Bare(name))
	if same, ok := attributeNames[plainName(lower)]; ok {
		return same
	}
	return lower
}
