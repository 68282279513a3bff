package auditindex

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"parley/internal/text/roomxml"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// A key is a tag in the highest byte, and a number or the hash of a name. Names with the same hash only add candidates.
type key uint64

const (
	tagEnd         key = iota << 56 // the one row that says how far the index is
	tagPerson                       // hash of the principal
	tagRoom                         // hash of the id
	tagKind                         // the kind
	tagDay                          // see day
	tagName                         // see nameKey: events that give a name to somebody else than had it last
	tagRoomNames                    // those of tagName that name a room; unread, so the next version can drop them
	tagAdmins                       // events of the administrators that have no account
	tagVisits                       // see visitsKey
	tagMention                      // see mentionKey
	tagReplies                      // messages that answer another one
	tagAccount                      // hash of the principal: see AccountOf
	tagMarked                       // hash of the id of a room: see MarkedRooms
	tagErased                       // the offset of an event whose body a TextsErased erases
	tagGranted                      // hash of a principal whose role in a room an event sets
	tagReactor                      // hash of a principal whose reaction an imported message has
	tagCorrections                  // messages that replace another one
)

func hashed[T ~string](tag key, name T) key { return tag | key(xxhash.Sum64String(string(name))>>8) }

// day returns the key of a period of 2^46 ns, or 20 hours.
func day(t event.Time) key { return tagDay | key(max(t, 0)>>46) }

// nameKey is the same for all spellings that package named takes for one name.
func nameKey(name string) key {
	if strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' || 'A' <= r && r <= 'Z' }) { // not most addresses and ids
		name = strings.Join(strings.Fields(event.FoldName(name)), " ")
	}
	return hashed(tagName, name)
}

// mentionBuckets is small, so that the key of a mention says next to nothing about a text that is erased later.
const mentionBuckets = 64

// mentionKey returns the key of the posts in which an at sign precedes a name with some spans.Initials.
func mentionKey(initials string) key {
	return tagMention | key(xxhash.Sum64String(initials)%mentionBuckets)
}

// keysOf visits the keys of an event, but for those of names. A key may come twice.
func keysOf(e *event.Envelope, visit func(key)) {
	person := func(p event.Principal) {
		if p != "" {
			visit(hashed(tagPerson, p))
		}
	}
	room := func(id event.RoomID) {
		if id != "" {
			visit(hashed(tagRoom, id))
		}
	}
	visit(tagKind | key(e.Kind()))
	person(e.By)
	for _, p := range event.PeopleIn(e.Event) {
		person(p)
	}
	if account, _ := AccountOf(e.Event); account != "" {
		visit(hashed(tagAccount, account))
	}
	room(e.Room)
	if strings.HasPrefix(string(e.By), "admin:") {
		visit(tagAdmins)
	}
	for _, id := range MarkedRooms(e.Event) {
		visit(hashed(tagMarked, id))
	}
	grants := func(access []event.Access) {
		for _, grant := range access {
			visit(hashed(tagGranted, grant.Principal))
		}
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		grants(v.Access)
		for _, former := range v.FormerMembers {
			visit(hashed(tagGranted, former.User))
		}
	case *event.RoomChanged:
		grants(v.Access)
	case *event.TextsErased:
		for _, erased := range v.Events {
			visit(erasedKey(erased))
		}
	case *event.Posted:
		if v.Match != nil {
			visit(tagKind | key(event.KindContentMatched))
		}
		if v.ReplyTo != 0 {
			visit(tagReplies)
		}
		if v.Replaces.Any() {
			visit(tagCorrections)
			visit(day(v.Replaces.At))
		}
		for initials := range spans.MentionInitials(v.Text) {
			visit(mentionKey(initials))
		}
	case *event.MessageImported:
		if v.ReplyTo != 0 || v.Answers.MessageID != 0 {
			visit(tagReplies)
		}
		if visit(day(v.PostedAt)); v.Replaces.Any() {
			visit(tagCorrections)
			visit(day(v.Replaces.At))
		}
		for _, reaction := range v.Reactions {
			for _, by := range reaction.By {
				visit(hashed(tagReactor, by))
			}
		}
	case *event.MessageSearched:
		for _, id := range v.Rooms {
			room(id)
		}
	case *event.MessagesShown:
		for _, h := range v.Shown {
			room(h.Room)
		}
		for _, h := range v.Excerpts {
			room(h.Room)
		}
	case *event.WallSet, *event.RoomsSided:
		for _, id := range WalledRooms(v) {
			room(id)
		}
	}
}

func erasedKey(o event.Offset) key { return tagErased | key(min(o, 1<<56-1)) }

// MarkedRooms returns the rooms whose marks an event names, also if a SIP client publishes a mark as a setting.
func MarkedRooms(e event.Event) []event.RoomID {
	switch v := e.(type) {
	case *event.Marked:
		return []event.RoomID{v.ForRoom}
	case *event.ReadMarkersMoved:
		return v.RoomIDs()
	case *event.SettingPublished:
		if v.Setting.Category != roomxml.Follow && v.Setting.Category != roomxml.Read {
			return nil
		}
		content, _ := roomxml.Parse(v.Setting.Content)
		if _, id, err := chat.ParseRoomURI(content.Get("url")); err == nil {
			return []event.RoomID{id}
		}
	}
	return nil
}

// WalledRooms returns the rooms that an event exempts from a wall, gives to a side, or freezes. Rooms holds for it.
func WalledRooms(e event.Event) (rooms []event.RoomID) {
	switch v := e.(type) {
	case *event.WallSet:
		return v.Info.Exempt
	case *event.RoomsSided:
		for _, c := range v.Claims {
			rooms = append(rooms, c.Rooms...)
		}
	}
	return rooms
}

// Any is a condition: an event has one of some keys. An empty one holds for all events.
type Any []keys

// All holds for the events for which all its conditions do. The rarest should be first.
type All []Any

// keys is a range of keys, both ends included.
type keys struct{ first, last key }

func anyOf[T any](list []T, keyOf func(T) key) (out Any) {
	for _, v := range list {
		out = append(out, keys{keyOf(v), keyOf(v)})
	}
	return out
}

// People holds for what people did, and for the other events that concern them (event.PeopleIn).
func People(list ...event.Principal) Any {
	return anyOf(list, func(p event.Principal) key { return hashed(tagPerson, p) })
}

// AccountOf returns the account whose fields an event sets, and these fields; "" and nil for other events.
func AccountOf(e event.Event) (event.Principal, *event.UserInfo) {
	switch v := e.(type) {
	case *event.UserCreated:
		return v.User, &v.Info
	case *event.UserChanged:
		return v.User, &v.Info
	case *event.UserRenamed:
		return v.To, &v.Info
	}
	return "", nil
}

// Accounts holds for the events that set the fields of some accounts.
func Accounts(list ...event.Principal) Any {
	return anyOf(list, func(p event.Principal) key { return hashed(tagAccount, p) })
}

// Granted holds for the events that create or change a room, and set the role of one of some principals in it, or
// name one as a former member.
func Granted(list ...event.Principal) Any {
	return anyOf(list, func(p event.Principal) key { return hashed(tagGranted, p) })
}

// MayMention holds for the posts that mention one of some addresses, and for some others that mention anybody.
func MayMention(addresses ...event.Principal) Any {
	buckets := map[key]bool{}
	for _, address := range addresses {
		name, _, _ := strings.Cut(address.Address(), "@")
		initials := spans.Initials(name)
		if initials == "" {
			return Any{{tagMention, tagMention | (mentionBuckets - 1)}}
		}
		buckets[mentionKey(initials)] = true
	}
	return anyOf(slices.Sorted(maps.Keys(buckets)), func(k key) key { return k })
}

// Replies holds for the messages that answer another message.
func Replies() Any { return Any{{tagReplies, tagReplies}} }

// Corrections holds for the messages that replace another message.
func Corrections() Any { return Any{{tagCorrections, tagCorrections}} }

// RepliesAndCorrections holds for the messages that answer or replace another message.
func RepliesAndCorrections() Any { return append(Replies(), Corrections()...) }

// Reactors holds for the imported messages that have a reaction of one of some people.
func Reactors(list ...event.Principal) Any {
	return anyOf(list, func(p event.Principal) key { return hashed(tagReactor, p) })
}

// Admins holds for what administrators did that are named admin:NAME.
func Admins() Any { return Any{{tagAdmins, tagAdmins}} }

// Rooms holds for the events in rooms, and for searches in them.
func Rooms(list ...event.RoomID) Any {
	return anyOf(list, func(id event.RoomID) key { return hashed(tagRoom, id) })
}

// Marks holds for the events whose MarkedRooms include one of some rooms.
func Marks(list ...event.RoomID) Any {
	return anyOf(list, func(id event.RoomID) key { return hashed(tagMarked, id) })
}

// KindsExcept holds for the events of all kinds but some, so also for kinds that this version does not know.
func KindsExcept(list ...event.Kind) (others Any) {
	next := tagKind
	for _, k := range slices.Sorted(slices.Values(list)) {
		if except := tagKind | key(k); except > next {
			others = append(others, keys{next, except - 1})
		}
		next = tagKind | key(k) + 1
	}
	return append(others, keys{next, tagKind | (1<<56 - 1)})
}

// Kinds holds for the events of some kinds. A flagged post also counts as an event.ContentMatched.
func Kinds(list ...event.Kind) Any {
	return anyOf(list, func(k event.Kind) key { return tagKind | key(k) })
}

// Dated holds for the events that import, correct or withdraw a message which was posted in a period; 0 is an open end. The
// events of a period themselves need no index, because times rise with offsets.
func Dated(since, until event.Time) Any {
	if until == 0 {
		until = math.MaxInt64
	}
	return Any{{day(since), max(day(since), day(until))}}
}
