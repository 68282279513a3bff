package eventindex_test

import (
	"bytes"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"parley/internal/views/eventindex"
	"parley/log/event"
)

// This file follows docs/spec/index-format.md word for word, and uses no function of the package.

func join(parts ...any) []byte {
	var b []byte
	for _, part := range parts {
		switch v := part.(type) {
		case int:
			b = append(b, byte(v))
		case string:
			b = append(b, v...)
		case []byte:
			b = append(b, v...)
		default:
			var err error
			if b, err = binary.Append(b, binary.BigEndian, v); err != nil {
				panic(err)
			}
		}
	}
	return b
}

func hash(parts ...any) []byte {
	sum := sha256.Sum256(join(parts...))
	return sum[:]
}

func split(parts ...any) [][]byte {
	sum := sha512.Sum512(join(parts...))
	return slices.Collect(slices.Chunk(sum[:], 16))
}

func text[S ~string](s S) []byte { return join(uint32(len(s)), string(s)) }

var listsOfType = map[eventindex.SubjectType][]int{1: {1, 2}, 2: {3, 4}, 3: {5, 6, 7}, 4: {8, 9}, 5: {10, 11, 12}}

var kindsOfList8 = strings.Fields(`pool_formed pool_placed format_raised clock_corrected signing_key_rotated
	user_created user_changed user_renamed user_removed former_address_imported
	group_created group_changed group_removed unit_created unit_changed unit_removed
	policy_set policy_removed policy_granted category_created category_changed category_removed
	room_created room_changed room_removed wall_set wall_removed rooms_sided
	crossing_asked crossing_approved crossing_ended feed_set feed_removed password_link_issued bot_token_issued`)

type naiveIndex struct {
	events  []event.Envelope
	lists   map[eventindex.Subject]map[int][]*event.Envelope
	secrets map[event.RoomID][]byte
	direct  map[event.RoomID]*event.Envelope
}

func naiveRoom(e *event.Envelope) event.RoomID {
	if search, ok := e.Event.(*event.MessageSearched); ok {
		if len(search.Rooms) != 1 || search.Everywhere {
			return ""
		}
		return search.Rooms[0]
	}
	return e.Room
}

// newNaiveIndex returns the index of some events. The last one is the marker.
func newNaiveIndex(events []event.Envelope) *naiveIndex {
	x := &naiveIndex{events: events, lists: map[eventindex.Subject]map[int][]*event.Envelope{},
		secrets: map[event.RoomID][]byte{}, direct: map[event.RoomID]*event.Envelope{}}
	for i := range events {
		x.note(&events[i])
	}
	return x
}

func (x *naiveIndex) note(e *event.Envelope) {
	const onlyNamed = 0
	add := func(kind eventindex.SubjectType, name string, list int) {
		s := eventindex.Subject{Type: kind, Name: name}
		if name == "" && kind != 1 && kind != 4 {
			return
		}
		if x.lists[s] == nil {
			x.lists[s] = map[int][]*event.Envelope{}
		}
		x.lists[s][list] = append(x.lists[s][list], e)
	}
	room := naiveRoom(e)
	if room != "" && x.secrets[room] == nil {
		x.secrets[room] = hash(0x1e, e.Chain)[:16]
	}
	add(1, "", 1)
	add(3, string(e.By), 5)
	if slices.Contains(kindsOfList8, e.Kind().String()) {
		add(4, "", 8)
	}
	switch v := e.Event.(type) {
	case *event.NodeStarted, *event.NodeLost:
		add(1, "", 2)
	case *event.MessageImported:
		add(3, string(v.Author), 6)
		add(4, "", 9)
	case *event.SupervisionSet:
		add(5, fmt.Sprint(v.Supervision), 10)
		add(5, "0", onlyNamed)
	case *event.SupervisionRemoved:
		add(5, fmt.Sprint(v.Supervision), 10)
	case *event.ReviewPeriodOpened:
		add(5, fmt.Sprint(v.Supervision), 10)
	case *event.ReviewPeriodClosed:
		add(5, fmt.Sprint(v.Supervision), 10)
	case *event.ContentPolicySet, *event.ContentPolicyRemoved:
		add(5, "0", 10)
	case *event.MessageReported:
		add(5, "0", 11)
	case *event.MessageReviewed:
		add(5, fmt.Sprint(v.Item.Supervision), 12)
	case *event.UserCreated:
		add(3, string(v.User), onlyNamed)
	case *event.FormerAddressImported:
		add(3, string(v.User), onlyNamed)
		add(3, string(v.User.Unparked()), onlyNamed)
	case *event.AdminChanged:
		add(3, string(v.Admin), onlyNamed)
	case *event.TokenIssued:
		add(3, string(v.Admin), onlyNamed)
	case *event.UserRenamed:
		add(3, string(v.To), onlyNamed)
	case *event.RoomCreated:
		if v.Info.Direct != 0 && x.direct[room] == nil && room != "" {
			x.direct[room] = e
			for _, access := range v.Access {
				add(3, string(access.Principal), onlyNamed)
			}
		}
	}
	content := []string{"posted", "message_imported", "file_uploaded", "reacted", "pinned"}
	if !slices.Contains(content, e.Kind().String()) {
		add(2, string(room), 4)
		return
	}
	add(2, string(room), 3)
	if created := x.direct[room]; created != nil {
		members := map[event.Principal]bool{}
		for _, access := range created.Event.(*event.RoomCreated).Access {
			members[access.Principal] = true
		}
		for member := range members {
			add(3, string(member), 7)
		}
	}
}

func naiveBounds(events ...*event.Envelope) eventindex.Bounds {
	var times, posted []event.Time
	for _, e := range events {
		times, posted = append(times, e.At), append(posted, e.At)
		if imported, ok := e.Event.(*event.MessageImported); ok {
			posted[len(posted)-1] = imported.PostedAt
		}
	}
	return eventindex.Bounds{First: events[0].Offset, Last: events[len(events)-1].Offset,
		Earliest: slices.Min(times), Latest: slices.Max(times),
		PostedFrom: slices.Min(posted), PostedTo: slices.Max(posted)}
}

func naiveDigest(e *event.Envelope) []byte {
	if e.Salted {
		return hash(0x00, e.LogTime(), e.Leaf)
	}
	var author event.Principal
	if imported, ok := e.Event.(*event.MessageImported); ok {
		author = imported.Author
	}
	return hash(0x10, text(e.By), text(e.Room), text(author))
}

// tree returns the node and the bounds salt of the items from a number on.
func (x *naiveIndex) tree(name string, list, number int, events []*event.Envelope) (node, salt []byte) {
	var content []byte
	if half := len(events) / 2; half > 0 {
		left, leftSalt := x.tree(name, list, number, events[:half])
		right, rightSalt := x.tree(name, list, number+half, events[half:])
		content, salt = hash(0x15, left, right), hash(0x1d, leftSalt, rightSalt)[:16]
	} else {
		e := events[0]
		salts := split(0x1c, e.Chain, list, name)
		secret, start := salts[3], []byte{}
		if room := naiveRoom(e); room != "" {
			secret = x.secrets[room]
		}
		if list == 7 {
			start = join(x.direct[e.Room].At)
		}
		kind := hash(0x12, salts[1], hash(0x11, salts[2], naiveDigest(e)), uint16(e.Kind()), start)
		content, salt = hash(0x14, hash(0x13, secret, uint64(number), list, name)[:16], kind), salts[0]
	}
	return join(hash(0x16, salt, naiveBounds(events...)), content), salt
}

func (x *naiveIndex) root() eventindex.Hash {
	var leaves [][]byte // the place, and then the hash
	for s, lists := range x.lists {
		salts := split(0x1f, x.events[len(x.events)-1].Chain, int(s.Type), s.Name)
		input := join(0x1a, int(s.Type), text(s.Name))
		for i, list := range listsOfType[s.Type] {
			var tops []byte
			for number, rest := 0, lists[list]; len(rest) > 0; {
				size := 1 << (bits.Len(uint(len(rest))) - 1)
				top, _ := x.tree(s.Name, list, number, rest[:size])
				tops, number, rest = append(tops, top...), number+size, rest[size:]
			}
			input = join(input, hash(0x18, salts[1+i], uint64(len(lists[list])), tops))
		}
		if s.Type == 2 {
			input = join(input, hash(0x19, salts[3], x.secrets[event.RoomID(s.Name)]))
		}
		leaves = append(leaves, join(salts[0], hash(input)))
	}
	slices.SortFunc(leaves, bytes.Compare)
	return eventindex.Hash(naiveMap(leaves))
}

func naiveMap(leaves [][]byte) []byte {
	if len(leaves) == 1 {
		return leaves[0][16:]
	}
	left := 1 << (bits.Len(uint(len(leaves)-1)) - 1)
	return hash(0x1b, naiveMap(leaves[:left]), naiveMap(leaves[left:]))
}

// shown is a pruned node or an item of a proof.
type shown struct {
	form   byte
	first  int // number of its first item
	size   int
	bounds eventindex.Bounds // of a pruned node
	offset event.Offset      // of an event
	tag    []byte
	kind   event.Kind
}

// proofReader reads the proof for one subject.
type proofReader struct {
	t      *testing.T
	rest   []byte
	events []event.Envelope // all of the log

	subject eventindex.Subject
	lists   map[int][]shown
	secret  []byte
}

func (r *proofReader) take(n int) []byte {
	out := r.rest[:n]
	r.rest = r.rest[n:]
	return out
}

func (r *proofReader) decode(into any) {
	n, err := binary.Decode(r.rest, binary.BigEndian, into)
	if err != nil {
		r.t.Fatal(err)
	}
	r.take(n)
}

func (r *proofReader) root() eventindex.Hash {
	var nameLength uint32
	r.decode(&r.subject.Type)
	r.decode(&nameLength)
	r.subject.Name, r.lists = string(r.take(int(nameLength))), map[int][]shown{}
	input := join(0x1a, int(r.subject.Type), text(r.subject.Name))
	for _, list := range listsOfType[r.subject.Type] {
		input = join(input, r.list(list))
	}
	switch {
	case r.subject.Type != 2:
	case r.take(1)[0] == 0:
		input = join(input, r.take(32))
	default:
		salt := r.take(16)
		r.secret = r.take(16)
		input = join(input, hash(0x19, salt, r.secret))
	}
	node := hash(input)
	for range r.take(1)[0] {
		if r.take(1)[0] == 0 {
			node = hash(0x1b, r.take(32), node)
		} else {
			node = hash(0x1b, node, r.take(32))
		}
	}
	if len(r.rest) > 0 {
		r.t.Fatalf("%d bytes follow the proof", len(r.rest))
	}
	return eventindex.Hash(node)
}

func (r *proofReader) list(list int) []byte {
	if r.take(1)[0] == 0 {
		return r.take(32)
	}
	var size uint64
	salt := r.take(16)
	r.decode(&size)
	input, first := join(0x18, salt, size), 0
	for bit := 62; bit >= 0; bit-- {
		if size&(1<<bit) != 0 {
			input = join(input, r.node(list, first, 1<<bit))
			first += 1 << bit
		}
	}
	return hash(input)
}

func (r *proofReader) node(list, first, size int) []byte {
	s := shown{form: r.take(1)[0], first: first, size: size}
	startLength := 0
	if list == 7 {
		startLength = 8
	}
	var bounds, content []byte
	switch s.form {
	case 0:
		salt := r.take(16)
		r.decode(&s.bounds)
		bounds, content = hash(0x16, salt, s.bounds), r.take(32)
	case 1:
		return join(r.take(32), hash(0x15, r.node(list, first, size/2), r.node(list, first+size/2, size/2)))
	case 2:
		r.decode(&s.offset)
		e := &r.events[s.offset-1]
		bounds, s.tag = hash(0x16, r.take(16), naiveBounds(e)), r.take(16)
		kind := hash(0x12, r.take(16), hash(0x11, r.take(16), naiveDigest(e)), uint16(e.Kind()), r.take(startLength))
		content = hash(0x14, s.tag, kind)
	case 3:
		bounds, s.tag = r.take(32), r.take(16)
		content = hash(0x14, s.tag, r.take(32))
	case 4:
		bounds, s.tag = r.take(32), r.take(16)
		salt, eventHash := r.take(16), r.take(32)
		r.decode(&s.kind)
		content = hash(0x14, s.tag, hash(0x12, salt, eventHash, s.kind, r.take(startLength)))
	default:
		r.t.Fatalf("the form %d is not known", s.form)
	}
	r.lists[list] = append(r.lists[list], s)
	return join(bounds, content)
}
