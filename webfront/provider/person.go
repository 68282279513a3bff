package provider

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

// Person is who has signed in.
type Person struct {
	Address string // as the provider has it
	Name    string // may be empty
	Email   string // may be empty
	// Issuer and Subject identify the person for good, which an address does not (OpenID Connect Core, section 5.7).
	Issuer  string
	Subject string

	SecondFactor bool // the provider says that it has checked one
	Fresh        bool // the provider has just authenticated the person
	NeverFresh   bool // the provider does not say when it authenticates people, even if it is asked to

	Session      string // a hash of the id of the person's session at the provider; may be empty
	RefreshToken RefreshToken
	Groups       *Groups

	trusted  bool // Address counts as it is
	verified bool // the provider vouches for Email
}

// User returns the account of a person in a pool, and whether the provider vouches for it. A name without a domain is in that of
// the pool, and so is one like CONTOSO\alice if the pool's domain begins with contoso.
func (p Person) User(domain string) (user event.Principal, vouched bool) {
	name := strings.TrimSpace(p.Address)
	if short, rest, ok := strings.Cut(name, `\`); ok && strings.HasPrefix(domain+".", strings.ToLower(short)+".") {
		name = rest
	}
	if !strings.Contains(name, "@") {
		name += "@" + domain
	}
	user = event.UserPrincipal(name)
	// The e-mail address is not read as a SIP address, which would end at a semicolon or question mark in it.
	vouched = p.trusted || p.verified && event.FoldName(p.Email) == user.Address() && !strings.ContainsFunc(p.Email, passesForAnother)
	return user, vouched && !strings.ContainsFunc(p.Address, passesForAnother)
}

// passesForAnother reports whether a character is invisible, or becomes another one than its own small letter in the name of an
// account. To the provider, an address with a Kelvin sign is not the one with a K.
func passesForAnother(r rune) bool {
	small := unicode.ToLower(r)
	return small != r && unicode.ToUpper(small) != r || !unicode.IsMark(r) && !norm.NFC.IsNormalString(string(r)) ||
		unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// googleIssuer also calls addresses verified that somebody could read once. It is their authority only with the claim hd, or at
// gmail.com (Google, "Verify the Google ID token on your server side").
const googleIssuer = "https://accounts.google.com"

func (p *Provider) person(c claims) Person {
	who := Person{Address: c.address(p.cfg.Claim), Name: c.text("name"), Email: c.text("email"), Issuer: p.cfg.Issuer, Subject: c.text("sub")}
	who.trusted = p.trusts(c)
	who.verified = c.confirm() && !c.deny() && (p.cfg.Issuer != googleIssuer || c.text("hd") != "" || c.emailAt("gmail.com"))
	return who
}

// trusts reports whether the address counts without a verdict of the provider. Verdicts exist only for the claim email. Another
// one is the operator's choice of a name that the provider gives its own users, and a guest has theirs from elsewhere.
func (p *Provider) trusts(c claims) bool {
	return p.cfg.Trusted || p.cfg.Claim != "email" && !c.guest()
}

// claims are what a provider says about a user.
type claims map[string]any

// verdicts are the claims that say whether the claim email is verified: that of the standard, and that of Entra ID.
var verdicts = []string{"email_verified", "xms_edov"}

func (c claims) text(name string) string {
	s, _ := c[name].(string)
	return s
}

// address returns a claim. Of a list it returns the only value, or the only one that begins with "sip:".
func (c claims) address(name string) string {
	list, ok := c[name].([]any)
	if !ok {
		return c.text(name)
	}
	if len(list) > 1 {
		list = slices.DeleteFunc(slices.Clone(list), func(v any) bool { return !strings.HasPrefix(strings.ToLower(fmt.Sprint(v)), "sip:") })
	}
	if len(list) != 1 {
		return ""
	}
	s, _ := list[0].(string)
	return s
}

// yes reads a switch. Some providers send it as a text.
func yes(v any) bool { return strings.EqualFold(fmt.Sprint(v), "true") || fmt.Sprint(v) == "1" }

func (c claims) emailAt(domain string) bool {
	return domain != "" && strings.HasSuffix(strings.ToLower(c.text("email")), "@"+strings.ToLower(domain))
}

// confirm reports whether a claim says that the e-mail address is verified, or is in the domain of the user's organisation.
func (c claims) confirm() bool {
	return slices.ContainsFunc(verdicts, func(name string) bool { return yes(c[name]) }) || c.emailAt(c.text("hd"))
}

// guest reports whether Entra ID marks the user as one of another tenant or service.
func (c claims) guest() bool {
	return yes(c["acct"]) || c["tid"] != nil && c["idp"] != nil && !strings.Contains(c.text("idp"), c.text("tid"))
}

// deny reports whether a claim says that the e-mail address is not verified.
func (c claims) deny() bool {
	return slices.ContainsFunc(verdicts, func(name string) bool { return c[name] != nil && !yes(c[name]) })
}

// add adds the claims of a later answer. A verdict stays with the address that it came with.
func (c claims) add(later claims) {
	for _, name := range verdicts {
		if later["email"] == nil {
			delete(later, name)
		} else if later.text("email") != c.text("email") {
			delete(c, name)
		}
	}
	for _, name := range []string{"amr", "acr", "auth_time", "sid"} { // only the ID token describes this sign-in
		delete(later, name)
	}
	maps.Copy(c, later)
}
