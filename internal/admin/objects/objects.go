// Package objects defines the JSON form of a pool's objects (rooms, categories, add-ins, accounts, groups,
// organisational units, policies, configurations, addresses), finds objects by name, and turns changes into commands.
// Package webfront/admin implements the HTTP side.
package objects

import (
	"context"
	"errors"
	"iter"
	"net/url"
	"path"
	"strings"

	"parley/internal/front/access/apart"
	"parley/internal/text/namematch"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
	"parley/projections/history"
)

// Env has what some objects need in addition to the state.
type Env struct {
	// History returns the messages of a room with first <= id <= last.
	History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// DigestMD5 also stores the MD5 hash of passwords.
	DigestMD5 bool
	// Vault seals passwords; nil: the pool has no key for that.
	Vault *passwords.Vault
	// Traces finds the messages that are hidden or in no history; nil: they are not counted.
	Traces *traces.Finder
}

// pageMessages is the number of ids in one read of a room.
const pageMessages = 512

// Messages returns the messages in the history of a room, oldest first.
func (e *Env) Messages(ctx context.Context, room chat.Room) iter.Seq2[history.Message, error] {
	return pages(room, func(first, last uint64) ([]history.Message, error) { return e.History(ctx, room.ID, first, last) })
}

// pages returns the messages that read has for the ids of a room.
func pages(room chat.Room, read func(first, last uint64) ([]history.Message, error)) iter.Seq2[history.Message, error] {
	return func(yield func(history.Message, error) bool) {
		for first, last := range room.IDPages(1, room.LastMessage, pageMessages) {
			page, err := read(first, last)
			if err != nil {
				yield(history.Message{}, err)
				return
			}
			for _, m := range page {
				if !yield(m, nil) {
					return
				}
			}
		}
	}
}

// Param is a query parameter.
type Param struct {
	Name, Doc string
	Kind      string   // type in the schema: string (the default), boolean, integer, date-time
	Values    []string // allowed values
	Many      bool     // it may be repeated
	// Default is what applies without the parameter. The console shows it. A field of a body has the tag default.
	Default any

	// Exists reports whether something has a name. If it is set, a value that is no such name may be a list of names.
	Exists func(s *chat.State, name string) bool
}

// Seen is the field of each change with the revision that the caller has seen.
type Seen struct {
	Revision *event.Offset `json:"revision,omitempty" doc:"fail with 409 (data collision) if the object has changed since this revision; default: do not check"`
}

// Saw returns the revision, nil if there is none.
func (s *Seen) Saw() *event.Offset { return s.Revision }

// Changer is implemented by the bodies of changes.
type Changer[C any] interface {
	*C
	Saw() *event.Offset
}

// Resource is a type of object with the routes /path and /path/{key}: how to find, show, create, change and remove one.
// V is the object in the state, J the object in JSON, C the body of a change. Functions that are nil are not supported.
type Resource[V, J, C any, P Changer[C]] struct {
	Path, Key, Noun             string
	Identity                    string       // the accepted identities, for people
	Read                        roles.Action // the rights
	Create, Change, Remove      roles.Action
	ListParams, RmParams        []Param
	AsObjects                   bool // supports principals as objects
	Makes, Alters, Lists, Drops string
	Find                        func(s *chat.State, identity string) (V, error)
	List                        func(ctx context.Context, s *chat.State, q url.Values) ([]V, error)
	Order                       func(J) string // sort key for lists, ignoring case
	ID                          func(V) string // finds the object after a change of its name
	Name                        func(V) string
	Revision                    func(V) event.Offset
	Show                        func(v View, o V) J
	Make                        func(s *chat.State, c *C) (chat.Command, error)
	Alter                       func(s *chat.State, o V, c *C, revision event.Offset) (chat.Command, error)
	Drop                        func(o V, q url.Values) (chat.Command, error)
	Made                        func(s *chat.State, c *C, out chat.Result) string // id of the new object
	Altered                     func(chat.Command) string                         // id of the object after a command of Alter; nil: ID finds it
	Place                       func(s *chat.State, o *V) string                  // returns what Order would, at less cost than Show; nil: the lists are short

	// MatchIDs is List in any order, for long lists that are ordered by ID. ByID then reads only the objects of one
	// page. If they are nil, List is used.
	MatchIDs func(s *chat.State, q url.Values) ([]string, error)
	ByID     func(s *chat.State, id string) V

	// FindAs and ListAs are Find and List for an administrator from whom an information barrier may hide objects. They
	// are nil if barriers hide no objects of this type.
	FindAs func(s *chat.State, viewer apart.Viewer, identity string) (V, error)
	ListAs func(ctx context.Context, s *chat.State, viewer apart.Viewer, q url.Values) ([]V, error)
}

// bare removes the pool from an identity in Microsoft's form POOL\NAME.
func bare(identity string) string {
	if _, name, ok := strings.Cut(identity, `\`); ok && name != "" {
		return name
	}
	return identity
}

// Set sets *to if the change has a value.
func Set[T any](to, from *T) {
	if from != nil {
		*to = *from
	}
}

// SetLower is Set for values in lower case.
func SetLower[T ~string](to *T, from *string) {
	if from != nil {
		*to = T(Lower(*from))
	}
}

// Glob matches text against a pattern with * and ?, ignoring case. An empty pattern matches everything.
func Glob(pattern, text string) bool {
	if pattern == "" {
		return true
	}
	ok, err := path.Match(strings.ToLower(strings.ReplaceAll(pattern, "/", "\x01")), strings.ToLower(strings.ReplaceAll(text, "/", "\x01")))
	return err == nil && ok
}

// HasWords reports whether text has all words of a filter, ignoring case and accents.
func HasWords(filter, text string) bool {
	if filter == "" {
		return true
	}
	text = namematch.Fold(text)
	for w := range strings.FieldsSeq(namematch.Fold(filter)) {
		if !strings.Contains(text, w) {
			return false
		}
	}
	return true
}

// isGUID reports whether an identity is a GUID, in any case.
func isGUID(identity string) (string, bool) {
	id := Lower(identity)
	return id, event.IsGUID(id)
}

// find finds an object by GUID or name, also in Microsoft's form POOL\NAME.
func find[K ~string, V any](noun, identity string, byID func(K) (V, bool), byName func(string) (V, bool)) (none V, _ error) {
	if id, ok := isGUID(identity); ok {
		if o, ok := byID(K(id)); ok {
			return o, nil
		}
	}
	for _, name := range []string{identity, bare(identity)} {
		if o, ok := byName(name); ok {
			return o, nil
		}
	}
	return none, chat.Refuse(chat.CodeNotFound, "there is no %s %q", noun, identity)
}

// InField names the wrong field in a refusal. It returns other errors as they are.
func InField(name string, err error) error {
	if refusal, ok := errors.AsType[*chat.Refusal](err); ok {
		return refusal.InField(name)
	}
	return err
}
