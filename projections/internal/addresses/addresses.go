// Package addresses says which account or group a name after an @ means. It knows when they came and went, so a message keeps its meaning.
package addresses

import (
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/internal/table"
)

// change says that an account, or a name of a group, exists from an event on, or no longer.
type change struct {
	key    string // the address or name, folded
	user   event.Principal
	at     event.Offset
	exists bool
}

// packedChange is a change in half the bytes.
type packedChange struct {
	names string       // the principal; then NUL and the key, unless the key is the principal's address
	stamp event.Offset // twice the offset, plus 1 if it exists
}

func (c change) pack() packedChange {
	packed := packedChange{string(c.user), 2 * c.at}
	if c.key != c.user.Address() {
		packed.names += "\x00" + c.key
	}
	if c.exists {
		packed.stamp++
	}
	return packed
}

func (p packedChange) split() (user event.Principal, key string) {
	if end := strings.IndexByte(p.names, 0); end >= 0 {
		return event.Principal(p.names[:end]), p.names[end+1:]
	}
	return event.Principal(p.names), event.Principal(p.names).Address()
}

func (p packedChange) before(other packedChange) bool {
	user, key := p.split()
	otherUser, otherKey := other.split()
	if order := strings.Compare(key, otherKey); order != 0 {
		return order < 0
	}
	return user < otherUser || user == otherUser && p.stamp/2 > other.stamp/2
}

// Book has the changes of accounts, the newest of each account first.
type Book struct {
	changes  table.Tree[packedChange]
	allFrom  event.Offset // see WithAllFrom
	noGroups bool         // see WithGroups
}

// New returns an empty Book.
func New() Book { return Book{changes: table.NewTree(packedChange.before)} }

// ascend yields the changes from a key on.
func (b Book) ascend(from string, yield func(change) bool) {
	b.changes.Ascend(change{key: from}.pack(), func(packed packedChange) bool {
		user, key := packed.split()
		return yield(change{key, user, packed.stamp / 2, packed.stamp%2 == 1})
	})
}

// Copy returns an independent copy in O(1). Only the owner may call it.
func (b Book) Copy() Book { return Book{table.Copy(b.changes), b.allFrom, b.noGroups} }

// WithAllFrom returns the book in which "all" means the same as "here" from an event on, or with 0 never. That event
// starts format 0.6, so earlier messages keep their meaning, and nodes of earlier releases never disagree.
func (b Book) WithAllFrom(at event.Offset) Book { return Book{b.changes, at, b.noGroups} }

// WithGroups returns the book with or without the names of groups. A guest's messages are read without them, so that a
// guest can neither call a group nor find out that it exists.
func (b Book) WithGroups(known bool) Book { return Book{b.changes, b.allFrom, !known} }

// wordsForHere returns the names that mean all people of a room at an event.
func (b Book) wordsForHere(at event.Offset) []string {
	if b.allFrom == 0 || at < b.allFrom {
		return []string{"here", "channel"}
	}
	return []string{"here", "channel", "all"}
}

// Set notes that an event has created or removed an account.
func (b Book) Set(user event.Principal, at event.Offset, exists bool) {
	b.changes.Set(change{spans.FoldName(user.Address()), user, at, exists}.pack())
}

// Has reports whether an account exists after an event.
func (b Book) Has(user event.Principal, at event.Offset) (exists bool) {
	key := spans.FoldName(user.Address())
	b.ascend(key, func(c change) bool {
		if c.key == key && c.user == user && c.at <= at {
			exists = c.exists
			return false
		}
		return c.key == key
	})
	return exists
}

// SetGroup notes that an event has changed the name of a group. It has none before it is created, and after it is removed.
func (b Book) SetGroup(id event.GroupID, at event.Offset, was, is string) {
	if was == is {
		return
	}
	if was != "" {
		b.changes.Set(change{spans.FoldName(was), event.GroupPrincipal(id), at, false}.pack())
	}
	if is != "" {
		b.changes.Set(change{spans.FoldName(is), event.GroupPrincipal(id), at, true}.pack())
	}
}

// For returns the accounts for a message of an author, in the pool of a domain. Of namesakes, a name without a domain means the one in the
// author's domain, else the one in the pool's. If that leaves several, it means the one that is spelled like it, else nobody. Accounts go before
// groups, and both before "here", "channel" and "all".
func (b Book) For(author event.Principal, at event.Offset, pool string) spans.Accounts {
	_, home, _ := strings.Cut(author.Address(), "@")
	return func(name string) (user event.Principal, known, more bool) {
		key, best := spans.FoldName(name), -1
		b.ascend(key, func(c change) bool {
			more = strings.HasPrefix(c.key, key)
			return false
		})
		for _, from := range [...]string{key, key + "@"} {
			var seen event.Principal
			b.ascend(from, func(c change) bool {
				if c.key != from && (from == key || !strings.HasPrefix(c.key, from)) {
					return false
				}
				if c.at > at || c.user == seen {
					return true
				}
				seen = c.user
				spelled, domain, _ := strings.Cut(c.user.Address(), "@")
				if from == key {
					spelled = c.user.Address()
				}
				_, group := c.user.Group()
				if !c.exists || group && (from != key || b.noGroups) || !group && spans.FoldName(spelled) != key {
					return true
				}
				if r := rank(!group, domain == home, domain == pool, spelled == strings.ToLower(name), spelled == event.FoldName(name)); r > best {
					user, best = c.user, r
				} else if r == best {
					user = ""
				}
				return true
			})
		}
		for _, word := range b.wordsForHere(at) {
			if more = more || strings.HasPrefix(word, key); key == word && best < 0 {
				user, best = spans.Here, 0
			}
		}
		return user, best >= 0, more
	}
}

// rank is higher the earlier the conditions that hold.
func rank(conditions ...bool) (n int) {
	for _, holds := range conditions {
		if n *= 2; holds {
			n++
		}
	}
	return n
}
