// Package eventindex is the verifiable index: for each room and each address, Merkle trees of its events, under one
// root that the audit log records. A proof from it shows that a selection of events is complete, and hides all others.
//
// docs/spec/index-format.md specifies the hashes, the lists and the proofs. They are a stored format: hash.go and
// lists.go must never change their results. The layout of the rows is not part of that format.
package eventindex

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"

	"parley/log/event"
)

// Version is that of the index's format, as the events of the index record it.
const Version = 1

// Hash is a SHA-256.
type Hash = [sha256.Size]byte

const saltSize = 16

// salt is also the type of secrets and tags.
type salt = [saltSize]byte

// The first byte of each hashed input says what is hashed.
const (
	domainUnsalted = 0x10 + iota
	domainEvent
	domainKind
	domainTag
	domainItem
	domainChildren
	domainBounds
	_ // not used
	domainList
	domainSecret
	domainSubject
	domainMap
	domainItemSalts
	domainNodeSalt
	domainRoomSecret
	domainSubjectSalts
)

// inputSize holds most inputs, so that they stay on the stack.
const inputSize = 128

func sum(domain byte, parts ...[]byte) Hash {
	input := append(make([]byte, 0, inputSize), domain)
	for _, part := range parts {
		input = append(input, part...)
	}
	return sha256.Sum256(input)
}

func shortSum(domain byte, parts ...[]byte) salt {
	whole := sum(domain, parts...)
	return salt(whole[:saltSize])
}

// deriveSalts returns four salts for one use of a chain value.
func deriveSalts(domain byte, chain *event.Chain, use byte, name string) (salts [4]salt) {
	input := append(make([]byte, 0, inputSize), domain)
	input = append(append(append(input, chain[:]...), use), name...)
	whole := sha512.Sum512(input)
	for i := range salts {
		salts[i] = salt(whole[i*saltSize:])
	}
	return salts
}

func appendText(b []byte, text string) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(text))), text...)
}

// Bounds has the lowest and highest values of some events. Both ends are included.
type Bounds struct {
	First, Last          event.Offset
	Earliest, Latest     event.Time // of Envelope.At
	PostedFrom, PostedTo event.Time // of MessageImported.PostedAt, and of Envelope.At for other kinds
}

func (b Bounds) union(o Bounds) Bounds {
	return Bounds{
		First: min(b.First, o.First), Last: max(b.Last, o.Last),
		Earliest: min(b.Earliest, o.Earliest), Latest: max(b.Latest, o.Latest),
		PostedFrom: min(b.PostedFrom, o.PostedFrom), PostedTo: max(b.PostedTo, o.PostedTo),
	}
}

func (b Bounds) encode() (out [48]byte) {
	values := [...]uint64{uint64(b.First), uint64(b.Last), uint64(b.Earliest), uint64(b.Latest),
		uint64(b.PostedFrom), uint64(b.PostedTo)}
	for i, v := range values {
		binary.BigEndian.PutUint64(out[8*i:], v)
	}
	return out
}

// node is a leaf or an inner node of a list's tree, with all that a proof opens if it prunes the node.
type node struct {
	bounds  Bounds
	salt    salt // of the bounds
	content Hash // C in the specification
}

func (n *node) boundsHash() Hash {
	bounds := n.bounds.encode()
	return sum(domainBounds, n.salt[:], bounds[:])
}

// appendHashes appends B and C of the specification.
func (n *node) appendHashes(b []byte) []byte {
	bounds := n.boundsHash()
	return append(append(b, bounds[:]...), n.content[:]...)
}

func parent(left, right *node) node {
	children := append(make([]byte, 0, 1+4*sha256.Size), domainChildren)
	return node{
		bounds:  left.bounds.union(right.bounds),
		salt:    shortSum(domainNodeSalt, left.salt[:], right.salt[:]),
		content: sha256.Sum256(right.appendHashes(left.appendHashes(children))),
	}
}

// record is what the index takes from an event.
type record struct {
	offset     event.Offset
	at, posted event.Time
	kind       event.Kind
	chain      event.Chain
	digest     Hash
}

func recordOf(e *event.Envelope) record {
	r := record{offset: e.Offset, at: e.At, posted: e.At, kind: e.StoredKind(), chain: e.Chain}
	var author event.Principal
	if imported, ok := e.Event.(*event.MessageImported); ok {
		author, r.posted = imported.Author, imported.PostedAt
	}
	if e.Salted {
		r.digest = e.RecordHash()
		return r
	}
	names := appendText(make([]byte, 0, inputSize), string(e.By))
	r.digest = sum(domainUnsalted, appendText(appendText(names, string(e.Room)), string(author)))
	return r
}

// roomFacts is what the items of a room's events need to know of the room. Neither value changes once it is set.
type roomFacts struct {
	secret salt
	start  event.Time // of a direct conversation
}

func roomSecret(first *event.Chain) salt { return shortSum(domainRoomSecret, first[:]) }

// item is a leaf with all that a proof can open.
type item struct {
	node
	tag, kindSalt, eventSalt salt
	eventHash, kindHash      Hash
	kind                     event.Kind
	start                    event.Time
}

// newItem returns the item with a number in a subject's list. room is nil if the event has none.
func newItem(r *record, name string, list List, number uint64, room *roomFacts) item {
	salts := deriveSalts(domainItemSalts, &r.chain, byte(list), name)
	it := item{kindSalt: salts[1], eventSalt: salts[2], kind: r.kind}
	it.salt = salts[0]
	it.bounds = Bounds{r.offset, r.offset, r.at, r.at, r.posted, r.posted}
	secret := salts[3]
	if room != nil {
		secret, it.start = room.secret, room.start
	}
	it.eventHash = sum(domainEvent, it.eventSalt[:], r.digest[:])
	kind := binary.BigEndian.AppendUint16(make([]byte, 0, 10), uint16(r.kind))
	it.kindHash = sum(domainKind, it.kindSalt[:], it.eventHash[:], it.appendStart(kind, list))
	place := binary.BigEndian.AppendUint64(make([]byte, 0, inputSize), number)
	it.tag = shortSum(domainTag, secret[:], append(append(place, byte(list)), name...))
	it.content = sum(domainItem, it.tag[:], it.kindHash[:])
	return it
}

// appendStart appends the start of the direct conversation, in the one list that has it.
func (it *item) appendStart(b []byte, list List) []byte {
	if list != DirectContent {
		return b
	}
	return binary.BigEndian.AppendUint64(b, uint64(it.start))
}

// subjectSalts are those of a subject at one marker.
type subjectSalts struct {
	place salt
	parts [3]salt // of its lists, and then of a room's secret
}

func saltsOf(s Subject, marker *event.Chain) subjectSalts {
	salts := deriveSalts(domainSubjectSalts, marker, byte(s.Type), s.Name)
	return subjectSalts{place: salts[0], parts: [3]salt(salts[1:])}
}

// listHash returns L of a list with a size and the tops of its trees.
func listHash(listSalt salt, size uint64, peaks []node) Hash {
	input := binary.BigEndian.AppendUint64(make([]byte, 0, 8+32*sha256.Size), size)
	for i := range peaks {
		input = peaks[i].appendHashes(input)
	}
	return sum(domainList, listSalt[:], input)
}

func secretHash(secretSalt, secret salt) Hash { return sum(domainSecret, secretSalt[:], secret[:]) }

// subjectHash returns the leaf of the map. parts has L of each list, and then S of a room.
func subjectHash(s Subject, parts []Hash) Hash {
	input := appendText(append(make([]byte, 0, 2*inputSize), byte(s.Type)), s.Name)
	for i := range parts {
		input = append(input, parts[i][:]...)
	}
	return sum(domainSubject, input)
}

// levelAbove returns the next level of the map. A last node without a sibling moves up, which gives RFC 6962's shape.
func levelAbove(level []Hash) []Hash {
	above := make([]Hash, 0, (len(level)+1)/2)
	for ; len(level) > 1; level = level[2:] {
		above = append(above, sum(domainMap, level[0][:], level[1][:]))
	}
	return append(above, level...)
}
