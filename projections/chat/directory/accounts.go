package directory

import (
	"math"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/internal/table"
)

// account is a User as it is kept in memory: in a third of the bytes, and with all texts in one string.
// Unpacking it allocates nothing.
type account struct {
	texts  string // those of textsOf, one after the other
	hashes []byte // HA1SHA256, HA1MD5 and Sealed
	in     []Ref
	whole  *User // instead of the packed fields, for the few accounts that do not fit into them

	revision, passwordNoticed             event.Offset
	changed, passwordChanged, homeChanged event.Time
	number                                Number

	textBytes             [packedTexts]uint8
	sha256Bytes, md5Bytes uint8
	mailInURI, realmInURI uint8 // the length of the text, if the address ends with it
	enabled, off          bool
}

const packedTexts = 14

func textsOf(u *User) [packedTexts]*string {
	info, origin := &u.Info, &u.Info.Origin
	return [...]*string{
		&info.DisplayName, (*string)(&info.Unit), &info.Name, &info.GivenName, &info.Surname, &info.Email,
		&info.Company, (*string)(&info.ID), &info.Title,
		&origin.Directory, &origin.DN, &origin.AddressFrom, &origin.SID, &u.Secret.Realm,
	}
}

// pack checks its result by unpacking it, so a field of Info that has no packed form is not lost.
func pack(u *User) account {
	secret, origin := &u.Secret, &u.Info.Origin
	a := account{
		hashes: secret.Sealed, in: u.in, number: u.number, revision: u.Revision, passwordNoticed: u.PasswordNoticed,
		changed: origin.Changed, passwordChanged: origin.PasswordChanged, homeChanged: origin.HomeChanged,
		sha256Bytes: uint8(len(secret.HA1SHA256)), md5Bytes: uint8(len(secret.HA1MD5)),
		enabled: u.Info.Enabled, off: origin.Off,
	}
	clearBytes := len(secret.HA1SHA256) + len(secret.HA1MD5)
	if clearBytes > 0 {
		a.hashes = slices.Concat(secret.HA1SHA256, secret.HA1MD5, secret.Sealed)
	}
	a.packTexts(*u)
	got := a.unpack(string(u.URI), new(User))
	if got.Info != u.Info || got.Secret.Realm != secret.Realm || secret.User != "" || clearBytes > math.MaxUint8 {
		return account{whole: new(*u), in: u.in, number: u.number}
	}
	return a
}

// packTexts stores a wrong length for a text of more than 255 bytes. pack then keeps the whole account.
func (a *account) packTexts(u User) {
	if strings.HasSuffix(string(u.URI), u.Info.Email) {
		a.mailInURI, u.Info.Email = uint8(len(u.Info.Email)), ""
	}
	if strings.HasSuffix(string(u.URI), u.Secret.Realm) {
		a.realmInURI, u.Secret.Realm = uint8(len(u.Secret.Realm)), ""
	}
	var texts [packedTexts]string
	for i, text := range textsOf(&u) {
		texts[i], a.textBytes[i] = *text, uint8(len(*text))
	}
	a.texts = strings.Join(texts[:], "")
}

// unpack fills a zero User and returns it.
func (a *account) unpack(uri string, u *User) *User {
	if a.whole != nil {
		*u = *a.whole
		u.in, u.number = a.in, a.number
		return u
	}
	u.URI, u.in, u.number = event.Principal(uri), a.in, a.number
	u.Revision, u.PasswordNoticed = a.revision, a.passwordNoticed
	origin := &u.Info.Origin
	origin.Changed, origin.PasswordChanged, origin.HomeChanged = a.changed, a.passwordChanged, a.homeChanged
	u.Info.Enabled, origin.Off = a.enabled, a.off
	u.Info.Email, u.Secret.Realm = uri[len(uri)-int(a.mailInURI):], uri[len(uri)-int(a.realmInURI):]
	texts, fields := a.texts, textsOf(u)
	for i := 0; i < packedTexts && texts != ""; i++ {
		if n := a.textBytes[i]; n > 0 {
			*fields[i], texts = texts[:n], texts[n:]
		}
	}
	hashes := a.hashes
	if n := a.sha256Bytes; n > 0 {
		u.Secret.HA1SHA256, hashes = hashes[:n:n], hashes[n:]
	}
	if n := a.md5Bytes; n > 0 {
		u.Secret.HA1MD5, hashes = hashes[:n:n], hashes[n:]
	}
	if len(hashes) > 0 {
		u.Secret.Sealed = hashes
	}
	return u
}

// accountTable has the accounts by address.
type accountTable struct {
	packed table.Dict[account]
	prefix byte
}

// read fills a zero User and returns it, or nil if there is no such account.
func (t *accountTable) read(p event.Principal, into *User) *User {
	uri, a := t.packed.Find(string(p))
	if a == nil {
		return nil
	}
	return a.unpack(uri, into)
}

func (t *accountTable) key(u *User) []byte { return table.Key(t.prefix, string(u.URI)) }

func (t *accountTable) put(save table.Saver, u *User) {
	t.packed.Set(string(u.URI), pack(u))
	if save != nil {
		save.Set(t.key(u), table.Encode(new(*u), (*User).code)) // a copy, so that u can be on the stack
	}
}

func (t *accountTable) remove(save table.Saver, u *User) {
	if t.packed.Delete(string(u.URI)) && save != nil {
		save.Delete(t.key(u))
	}
}

// changeGroups adds an account to a group, or removes it, and returns the stored string of its address. Groups are not
// saved in the row of an account.
func (t *accountTable) changeGroups(
	p event.Principal, change func([]Ref, Ref) []Ref, group Ref,
) (stored event.Principal, exists bool) {
	uri, a := t.packed.Find(string(p))
	if a == nil {
		return "", false
	}
	changed := *a
	changed.in = change(a.in, group)
	t.packed.Set(uri, changed)
	return event.Principal(uri), true
}

// Load implements table.Rows.
func (t *accountTable) Load(key, value []byte) error {
	return table.Decode(key, value, t.key, (*User).code, func(u *User) { t.put(nil, u) })
}

// Each implements table.Rows.
func (t *accountTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t *accountTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var u User
	return t.packed.Scan(func(uri string, a *account) bool {
		u = User{}
		return yield(buffer.Key(t.prefix, uri), table.EncodeIn(buffer, a.unpack(uri, &u), (*User).code))
	})
}
