package event

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"parley/log/wire"
)

// UserID is the lasting id of a person, a GUID in the form of RoomID. It stays when the address changes. Events name people by
// their address of the time.
type UserID string

// madePrefix begins the ids that pools make. An account gives up such an id for that of a directory.
const madePrefix = "7061726c-"

// MakeUserID returns an id that follows from a text: a UUID of version 8 (RFC 9562 section 5.8).
func MakeUserID(from string) UserID {
	h := sha256.Sum256([]byte(from))
	h[2], h[4] = h[2]&0x0f|0x80, h[4]&0x3f|0x80
	return UserID(fmt.Sprintf("%s%x-%x-%x-%x", madePrefix, h[:2], h[2:4], h[4:6], h[6:12]))
}

// IDByName returns the id of somebody in imported history of whom only an address and a display name are known.
func IDByName(address Principal, name string) UserID {
	return MakeUserID(string(address.Unparked()) + "\n" + name)
}

// NameWords returns the words of a display name, folded and sorted, so that "Berg, Tom" has those of "Tom Berg".
func NameWords(name string) []string {
	words := strings.FieldsFunc(FoldName(name), func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) })
	slices.Sort(words)
	return words
}

// SameName reports whether two display names have the same words, and are not empty.
func SameName(a, b string) bool {
	words := NameWords(a)
	return len(words) > 0 && slices.Equal(words, NameWords(b))
}

// OtherName reports whether each of two display names has a word that the other lacks.
func OtherName(a, b string) bool {
	lacks := func(x, y []string) bool {
		return slices.ContainsFunc(y, func(word string) bool { return !slices.Contains(x, word) })
	}
	x, y := NameWords(a), NameWords(b)
	return lacks(x, y) && lacks(y, x)
}

// FromDirectory reports whether there is an id, and no pool has made it.
func (id UserID) FromDirectory() bool { return id != "" && !strings.HasPrefix(string(id), madePrefix) }

// parkedSuffix is below a top-level domain that never exists (RFC 2606 section 2).
const parkedSuffix = ".parked.invalid"

// Park returns the address that stands for a person whose address p has gone to somebody else.
func (p Principal) Park(id UserID) Principal {
	if p.Parked() {
		return p
	}
	return p + Principal("."+id+parkedSuffix)
}

// Unparked is the reverse of Park.
func (p Principal) Unparked() Principal {
	if id := p.ParkedID(); id != "" {
		return Principal(strings.TrimSuffix(string(p), "."+string(id)+parkedSuffix))
	}
	return p
}

// Parked reports whether Park has made an address.
func (p Principal) Parked() bool { return p.ParkedID() != "" }

// ParkedID returns the id in an address that Park has made, "" for other principals.
func (p Principal) ParkedID() UserID {
	rest, ok := strings.CutSuffix(string(p), parkedSuffix)
	if id := rest[strings.LastIndexByte(rest, '.')+1:]; ok && IsGUID(id) {
		return UserID(id)
	}
	return ""
}

// Tenure is the period in which somebody had an address.
type Tenure struct {
	Address Principal `wire:"1" json:"address" siem:"send"`
	From    Time      `wire:"2" json:"from,omitempty" siem:"send"` // included; 0: open
	To      Time      `wire:"3" json:"to,omitempty" siem:"send"`   // included; 0: open
}

// Always reports whether both ends are open.
func (t Tenure) Always() bool { return t.From == 0 && t.To == 0 }

// Tenures says which addresses stand for some people, and when.
type Tenures []Tenure

// Has reports whether an address stood for one of the people at a time.
func (l Tenures) Has(p Principal, at Time) bool {
	return slices.ContainsFunc(l, func(t Tenure) bool {
		return t.Address == p && (t.From == 0 || at >= t.From) && (t.To == 0 || at <= t.To)
	})
}

// Allows is Has for a list that narrows a choice of addresses, and does not if it is empty.
func (l Tenures) Allows(p Principal, at Time) bool { return len(l) == 0 || l.Has(p, at) }

// Addresses returns the addresses, ascending, each once.
func (l Tenures) Addresses() (out []Principal) {
	for _, t := range l {
		out = append(out, t.Address)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Split returns the addresses, and the list that narrows them to the people. That is nil if the addresses say all.
func (l Tenures) Split() (addresses []Principal, during Tenures) {
	if slices.ContainsFunc(l, func(t Tenure) bool { return !t.Always() }) {
		during = l
	}
	return l.Addresses(), during
}

// UserRenamed gives an account another address, and replaces its fields. Everything that was given to the account stays
// with it. Its sign-ins end, but for tokens.
//
//wiregen:kind 39
type UserRenamed struct {
	User Principal `wire:"1" siem:"send"`
	To   Principal `wire:"2" siem:"send"`
	Info UserInfo  `wire:"3"`
}

func (*UserRenamed) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Changed the address {{.User.Address}} to {{.To.Address}}",
		About:    about(func(e *UserRenamed) Principal { return e.User }),
	}
}

// FormerAddressImported says who wrote the imported messages of an address up to a time, or of a parked one at any time.
//
//wiregen:method Code
//wiregen:kind 48
type FormerAddressImported struct {
	User        Principal `wire:"1" siem:"send"`
	Until       Time      `wire:"2" siem:"send"`
	ID          UserID    `wire:"3"`
	DisplayName string    `wire:"4" hidden:"label"`
}

func (*FormerAddressImported) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

func (e *FormerAddressImported) code(c *wire.Coder) { e.Code(c) }
