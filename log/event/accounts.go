package event

import "parley/log/wire"

// UserInfo has the settable fields of an account.
type UserInfo struct {
	DisplayName string `hidden:"label"`
	Email       string `hidden:"label"`
	Enabled     bool   // policy EnablePersistentChat

	// Later fields are omitted from JSON when empty, so that older goldens stay valid.
	Unit      UnitID `json:",omitempty"`                // the unit that the account is in; empty: the top
	Name      string `json:",omitempty" hidden:"label"` // relative name (cn), unique in its unit, for distinguished names; may be empty
	GivenName string `json:",omitempty" hidden:"label"`
	Surname   string `json:",omitempty" hidden:"label"`
	Company   string `json:",omitempty" hidden:"label"`
	ID        UserID `json:",omitempty" since:"v0.3"` // from a directory or another pool; empty: the account keeps its id, and a new one gets one from its event

	Origin Origin `json:",omitzero" since:"v0.3" hidden:"label"`
}

// Active reports whether neither an administrator nor its directory has disabled the account.
func (i *UserInfo) Active() bool { return i.Enabled && !i.Origin.Off }

// Code visits the fields.
func (i *UserInfo) Code(c *wire.Coder) {
	wire.Str(c, 1, &i.DisplayName)
	wire.Str(c, 2, &i.Email)
	c.Bool(3, &i.Enabled)
	wire.Str(c, 4, &i.Unit)
	wire.Str(c, 5, &i.Name)
	wire.Str(c, 6, &i.GivenName)
	wire.Str(c, 7, &i.Surname)
	wire.Str(c, 8, &i.Company)
	wire.Str(c, 9, &i.ID)
	c.Sub(12, i.Origin.Code)
}

// Secret has the hashes to check a password, never the password. It is an erasable body. Sealed has all hashes, and
// only package passwords can open it. Pools without a sealing key, and events of version 1, have the hashes for SIP
// Digest (RFC 8760 section 2.2) in clear instead.
type Secret struct {
	Realm     string
	HA1SHA256 []byte
	HA1MD5    []byte    // empty if MD5 is switched off
	Sealed    []byte    `json:",omitempty"`
	User      Principal `json:",omitempty" since:"v0.3"` // the address that the hashes were made with, if the account was renamed since
}

// Code visits the fields.
func (s *Secret) Code(c *wire.Coder) {
	wire.Str(c, 1, &s.Realm)
	c.Bytes(2, &s.HA1SHA256)
	c.Bytes(3, &s.HA1MD5)
	c.Bytes(4, &s.Sealed)
	wire.Str(c, 5, &s.User)
}

// UserCreated creates an account.
type UserCreated struct {
	User   Principal
	Info   UserInfo
	Secret Secret // body
}

// UserChanged replaces the fields of an account. An empty Secret keeps the old one.
type UserChanged struct {
	User   Principal
	Info   UserInfo
	Secret Secret // body
}

// UserRemoved removes an account.
type UserRemoved struct{ User Principal }

func (*UserCreated) Kind() Kind { return KindUserCreated }
func (*UserChanged) Kind() Kind { return KindUserChanged }
func (*UserRemoved) Kind() Kind { return KindUserRemoved }

func (e *UserCreated) code(c *wire.Coder)     { wire.Str(c, 1, &e.User); c.Sub(2, e.Info.Code) }
func (e *UserCreated) codeBody(c *wire.Coder) { e.Secret.Code(c) }
func (e *UserChanged) code(c *wire.Coder)     { wire.Str(c, 1, &e.User); c.Sub(2, e.Info.Code) }
func (e *UserChanged) codeBody(c *wire.Coder) { e.Secret.Code(c) }
func (e *UserRemoved) code(c *wire.Coder)     { wire.Str(c, 1, &e.User) }
