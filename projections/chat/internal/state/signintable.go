package state

import (
	"cmp"
	"encoding/binary"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// packedSignIn is the form of a SignedIn in memory, without the user. It takes less than half the bytes, and the
// garbage collector has one string to mark instead of a dozen. Unpacking allocates nothing.
type packedSignIn struct {
	fields fieldReader
	sha256 []byte
}

// fieldReader is a sequence of varints, and of texts that follow their length.
type fieldReader string

func (r *fieldReader) number() (n uint64) {
	for shift := 0; ; shift += 7 {
		next := (*r)[0]
		*r = (*r)[1:]
		n |= uint64(next&0x7f) << shift
		if next < 0x80 {
			return n
		}
	}
}

func (r *fieldReader) text() string {
	length := r.number()
	text := (*r)[:length]
	*r = (*r)[length:]
	return string(text)
}

// texts returns the packed strings. The id and the type of client come first, for idAndDoor.
func (x *SignedIn) texts() [16]*string {
	return [...]*string{
		(*string)(&x.SignIn), (*string)(&x.Door), &x.Scheme, (*string)(&x.Endpoint), (*string)(&x.ForRoom),
		&x.Address, &x.Client, (*string)(&x.Node), &x.Proof, &x.Push, (*string)(&x.Status.Chosen),
		(*string)(&x.Status.Detected), &x.Sealed, &x.Renewal.Session, (*string)(&x.IssuedBy),
		(*string)(&x.StreamNode),
	}
}

func (x *SignedIn) times() [5]*event.Time {
	return [...]*event.Time{&x.Expires, &x.Since, &x.Renewal.Ends, &x.Renewal.Lease, &x.Renewal.Confirmed}
}

func appendFlag(fields []byte, flag bool) []byte {
	if flag {
		return append(fields, 1)
	}
	return append(fields, 0)
}

func (x *SignedIn) pack() packedSignIn {
	fields := make([]byte, 0, 512)
	for _, text := range x.texts() {
		fields = append(binary.AppendUvarint(fields, uint64(len(*text))), *text...)
	}
	for _, at := range x.times() {
		fields = binary.AppendUvarint(fields, uint64(*at))
	}
	fields = binary.AppendUvarint(fields, uint64(x.Offset))
	fields = binary.AppendUvarint(fields, x.Renewal.RefreshSeconds)
	fields = binary.AppendUvarint(fields, uint64(x.StreamSince))
	fields = appendFlag(appendFlag(fields, x.SecondFactor), x.NeedsProvider)
	return packedSignIn{fieldReader(fields), x.SHA256}
}

func (p packedSignIn) unpack(user event.Principal) (x SignedIn) {
	x.User, x.SHA256 = user, p.sha256
	for _, text := range x.texts() {
		*text = p.fields.text()
	}
	for _, at := range x.times() {
		*at = event.Time(p.fields.number())
	}
	x.Offset, x.Renewal.RefreshSeconds = event.Offset(p.fields.number()), p.fields.number()
	x.StreamSince = event.Offset(p.fields.number())
	x.SecondFactor, x.NeedsProvider = p.fields.number() != 0, p.fields.number() != 0
	return x
}

func (p packedSignIn) idAndDoor() (event.SignInID, event.Door) {
	return event.SignInID(p.fields.text()), event.Door(p.fields.text())
}

func searchSignIn(list []packedSignIn, id event.SignInID) (place int, found bool) {
	return slices.BinarySearchFunc(list, id, func(p packedSignIn, wanted event.SignInID) int {
		its, _ := p.idAndDoor()
		return cmp.Compare(its, wanted)
	})
}

func (x *SignedIn) key() []byte { return x.keyIn(nil) }

func (x *SignedIn) keyIn(buffer *table.Buffer) []byte {
	return buffer.Key(RowSignIn, string(x.User), string(x.SignIn))
}

// signInTable has an immutable list for each user with a sign-in, ordered by id.
type signInTable struct{ lists table.Dict[[]packedSignIn] }

// of returns the sign-ins of a user, and the table's own string for the user if there are any.
func (t signInTable) of(user event.Principal) (event.Principal, []packedSignIn) {
	if stored, list := t.lists.Find(string(user)); list != nil {
		return event.Principal(stored), *list
	}
	return user, nil
}

// Put adds or replaces a sign-in.
func (t signInTable) Put(save Saver, x *SignedIn) {
	user, list := t.of(x.User)
	place, found := searchSignIn(list, x.SignIn)
	later := list[place:]
	if found {
		later = later[1:]
	}
	t.lists.Set(string(user), slices.Concat(list[:place], []packedSignIn{x.pack()}, later))
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(x.keyIn(buffer), table.Value(buffer, x.code))
	}
}

// Drop removes a sign-in, if the table has it.
func (t signInTable) Drop(save Saver, x *SignedIn) {
	user, list := t.of(x.User)
	place, found := searchSignIn(list, x.SignIn)
	switch {
	case !found:
		return
	case len(list) == 1:
		t.lists.Delete(string(user))
	default:
		t.lists.Set(string(user), slices.Concat(list[:place], list[place+1:]))
	}
	if save != nil {
		save.Delete(x.keyIn(table.BufferOf(save)))
	}
}

// scanPacked yields all sign-ins by user and id, and reports whether yield always returned true.
func (t signInTable) scanPacked(yield func(event.Principal, packedSignIn) bool) bool {
	return t.lists.Scan(func(user string, list *[]packedSignIn) bool {
		for _, p := range *list {
			if !yield(event.Principal(user), p) {
				return false
			}
		}
		return true
	})
}

// Scan yields copies of all sign-ins by user and id.
func (t signInTable) Scan(yield func(*SignedIn) bool) {
	t.scanPacked(func(user event.Principal, p packedSignIn) bool { return yield(new(p.unpack(user))) })
}

// Load implements table.Rows.
func (t signInTable) Load(key, value []byte) error {
	return table.Decode(key, value, (*SignedIn).key, (*SignedIn).code, func(x *SignedIn) { t.Put(nil, x) })
}

// Each implements table.Rows.
func (t signInTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t signInTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	return t.scanPacked(func(user event.Principal, p packedSignIn) bool {
		x := p.unpack(user)
		return yield(x.keyIn(buffer), table.Value(buffer, x.code))
	})
}
