package kerberos

import (
	"encoding/asn1"
	"fmt"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// LoadHTTP reads a keytab for Negotiate. A page can have several names, so each service HTTP/HOST in it counts.
func LoadHTTP(file string) (*Acceptor, error) {
	a := &Acceptor{file: file, web: true}
	if err := a.read(); err != nil {
		return nil, err
	}
	var found bool
	if a.name, found = principalOf(a.keys, "HTTP", ""); !found {
		return nil, fmt.Errorf("%s has no key for a service HTTP/HOST, where HOST is the host of the web client "+
			"('parley manual administer/sign-in'): export one", file)
	}
	return a, nil
}

// nameFor returns the service whose key must open a ticket.
func (a *Acceptor) nameFor(t *messages.Ticket, k *keytab.Keytab) *types.PrincipalName {
	if asked := t.SName.NameString; a.web && len(asked) == 2 {
		if name, found := principalOf(k, "HTTP", asked[1]); found {
			return &name
		}
	}
	return &a.name
}

// Negotiate is Accept for the token of a browser (RFC 4559). It returns ErrMalformed if the browser offers only another mechanism,
// as Windows does with NTLM when it has no ticket.
func (a *Acceptor) Negotiate(token []byte, now time.Time) (*User, error) {
	var spnego struct { // RFC 4178 section 4.2.1
		Mechanism asn1.ObjectIdentifier
		Init      struct {
			Offered asn1.RawValue `asn1:"explicit,tag:0"`
			Flags   asn1.RawValue `asn1:"explicit,tag:1,optional"`
			Token   []byte        `asn1:"explicit,tag:2"`
		} `asn1:"explicit,tag:0"`
	}
	if _, err := asn1.UnmarshalWithParams(token, &spnego, "application,tag:0"); err == nil {
		token = spnego.Init.Token
	}
	return a.Accept(token, now) // some clients send the token of Kerberos bare
}
