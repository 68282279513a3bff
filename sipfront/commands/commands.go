// Package commands answers the XCCOS commands that do not depend on a connection: queries about rooms, users, history
// and invitations, and changes to rooms and preferences. Joining, leaving and posting do depend on the connection of
// the client, so package sipfront handles them.
//
// The sender of a command is a user who has signed in. Commands that change something or read messages go through the
// leader, which checks the user's current rights. All other queries are answered from the state of this node, which may
// lag a little. The reply to a change waits until this node has applied the change.
package commands

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"log/slog"
	"math"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/blocks"
	"parley/sipfront/xccos"
)

// keyError is a key of log attributes.
const keyError = "error"

// Pool is the interface of the pool that commands need.
type Pool interface {
	// Submit sends a request to the leader. It keeps the order of calls and does not block for long. It calls done
	// exactly once, after the commit or the refusal, and never during Submit. Errors are *chat.Refusal; after any
	// other error the outcome is unknown.
	Submit(r chat.Request, done func(chat.Outcome, error))
	// State returns the newest snapshot of this node.
	State() *chat.State
	// History returns the messages first..last of a room that still exist, oldest first. It waits until this node has
	// them, or ctx ends.
	History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// Period returns the messages of a room that still exist and were posted between two times, inclusive; 0 means no
	// limit. All messages in a range are of the period. It returns at most that many ranges, the oldest first, or the
	// newest with back.
	Period(ctx context.Context, room event.RoomID, from, to event.Time, back bool, most int) ([]history.Range, error)
	// FindRooms returns the rooms that match, in the order in which they are shown. Here and below, an invalid query,
	// for example one with too many words, is a *chat.Refusal.
	FindRooms(ctx context.Context, q RoomQuery) ([]event.RoomID, error)
	// FindMessages returns the ids of the matching messages of one room in the requested order, and the total number
	// of matches. It always ignores case, whatever the query says. With a *gate.Incomplete it also returns what it has found.
	FindMessages(ctx context.Context, q MessageQuery) (ids []uint64, total uint64, err error)
}

// RoomQuery searches rooms by words in their names.
type RoomQuery struct {
	Text         string // words separated by spaces; empty: all rooms
	Match        event.Match
	Descriptions bool // also search the descriptions
	Limit        int
	Visible      func(event.RoomID) bool // reports whether a room may be found
}

// MessageQuery searches messages of a room by words, authors and time.
type MessageQuery struct {
	Room    event.RoomID
	Query   event.Query
	From    uint64 // first id of the result: the smallest, or with Newest the largest; 0: no limit. See also blocks.Past
	Newest  bool   // newest first
	Limit   int
	Now     bool // do not wait until the newest posts can be found: an earlier query of the same search has waited
	HasFile bool // only messages with a file

	Important bool // only messages with high importance

	// Searcher is the user for whom a name also finds the mentions of that person. Empty: names are only words.
	Searcher event.Principal

	// ForwardsFor also finds forwards by the words of the originals that this user may read. It may be empty.
	ForwardsFor event.Principal
}

// Files issues tokens of the pool's file service.
type Files interface {
	// Token returns a token with which a user can upload a file to a room, or download one, for a limited time, and
	// the URI at which to use it. The caller has checked the rights in the room. Errors are *chat.Refusal.
	Token(ctx context.Context, user event.Principal, room event.RoomID, file string, upload bool) (token, uri string, err error)
}

// Desk answers commands.
type Desk struct {
	Pool        Pool
	Files       Files  // nil: the pool has no file service
	DisplayName string // of the service, for cmd:getserverinfo
	RoomPages   string // URL of the pages where users manage rooms, unless the pool's configuration names others
	ChatURI     func(*chat.State) string
	Logger      *slog.Logger
	Context     context.Context // its end cancels reads
	Read        func(func())    // runs a function that may wait for a disk on another goroutine

	// SubmitText submits changes of rooms, whose texts a content policy can warn of; nil: Pool.Submit does.
	SubmitText func(r chat.Request, done func(chat.Outcome, error))
}

// readTimeout is the limit for a read or a search. Clients abandon a command after ten seconds.
const readTimeout = 8 * time.Second

// Call is a command that is being processed.
type Call struct {
	Origin chat.Origin // origin for commands of this client, without an ID
	Item   *xccos.Item // the decoded command
	Place  int         // its position in the envelope, from 0
	Env    string      // id of the envelope
	Body   [32]byte    // hash of the INFO's body, which is part of the command's identity
	// After runs fn after everything up to an offset was sent to the clients. fn must not block.
	After func(at event.Offset, fn func())
	// Reply waits until everything up to an offset was sent to the clients. Then it answers the command with the
	// result of make for the current state. It must be called once.
	Reply func(at event.Offset, make func(*chat.State) (*xccos.Data, *chat.Refusal))
	// Recent may narrow cmd:bccontext, with which the client has asked for a number of messages. It is optional.
	Recent func(room event.RoomID, asked uint64) (r blocks.Recent, narrows bool)
	// LiveAfter returns blocks.Page.LiveAfter for the reply to cmd:bccontext. It is optional, and runs inside Reply.
	LiveAfter func(event.RoomID) event.Offset
	// Contain runs a read of the command, and closes the client's connection if it panics. It is optional.
	Contain func(read func()) (returned bool)
}

func (k *Call) user() event.Principal { return k.Origin.By }

func (k *Call) data() *xccos.Data { return k.Item.Data }

// origin returns Origin with the identity of this command. room is the room of the command, or empty.
func (k *Call) origin(room event.RoomID) chat.Origin {
	o := k.Origin
	o.ID = ID(o.By, o.Endpoint, room, k.Env, k.Item.Seq, k.Place, k.Body)
	return o
}

func (k *Call) fail(r *chat.Refusal) {
	k.Reply(0, func(*chat.State) (*xccos.Data, *chat.Refusal) { return nil, r })
}

// give answers with data that depends only on the state.
func (k *Call) give(make func(*chat.State) *xccos.Data) {
	k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) { return make(st), nil })
}

// ID returns the identity of a client's command. It is the same for retries over other connections and nodes: a hash
// of user, device, room, envelope id, sequence id, position in the envelope, and body. A client that repeats a
// command without an answer repeats all of these. For a new command it uses a new envelope id. The position is needed
// because clients give all items of an envelope the same sequence id. It is not part of the identity of the first
// item. Identities are stored, so all versions must compute the same ones.
func ID(user event.Principal, endpoint event.Endpoint, room event.RoomID, env, seq string, place int, body [32]byte) event.CommandID {
	parts := []string{string(user), string(endpoint), string(room), env, seq}
	if place > 0 {
		parts = append(parts, strconv.Itoa(place))
	}
	return Identity(body, parts...)
}

// Identity hashes the parts of a command's identity. It includes the length of each part, so that different lists of
// parts have different hashes.
func Identity(body [32]byte, parts ...string) event.CommandID {
	h := sha256.New()
	for _, s := range parts {
		h.Write(binary.BigEndian.AppendUint32(nil, uint32(len(s))))
		h.Write([]byte(s))
	}
	h.Write(body[:])
	return event.CommandID(h.Sum(nil)[:16])
}

// handlers maps commands to the functions that answer them, except for the commands of package sipfront.
var handlers = map[string]func(*Desk, *Call){
	xccos.CmdReqURI:          (*Desk).service,
	xccos.CmdGetServerInfo:   (*Desk).serverInfo,
	xccos.CmdGetAssociations: (*Desk).associations,
	xccos.CmdBCContext:       (*Desk).context,
	xccos.CmdBCByMsg:         (*Desk).byWhat,
	xccos.CmdBCByDate:        (*Desk).byWhat,
	xccos.CmdBCSearch:        (*Desk).searchMessages,
	xccos.CmdChanSrch:        (*Desk).searchRooms,
	xccos.CmdGetInv:          (*Desk).invitations,
	xccos.CmdGetPref:         (*Desk).getPreference,
	xccos.CmdSetPref:         (*Desk).setPreference,
	xccos.CmdNodes:           (*Desk).creatable,
	xccos.CmdChanInfo:        (*Desk).node,
	xccos.CmdChanEffQuery:    (*Desk).node,
	xccos.CmdGetRoomPerms:    (*Desk).permissions,
	xccos.CmdGetPL:           (*Desk).participants,
	xccos.CmdGetUsers:        (*Desk).users,
	xccos.CmdGetPrincipals:   (*Desk).principals,
	xccos.CmdUsrSrch:         (*Desk).searchPeople,
	xccos.CmdQeulMem:         (*Desk).searchPeople,
	xccos.CmdQeulMgr:         (*Desk).searchPeople,
	xccos.CmdQeulVoiced:      (*Desk).searchPeople,
	xccos.CmdSaceMem:         (*Desk).setRole,
	xccos.CmdSaceMgr:         (*Desk).setRole,
	xccos.CmdSaceVoiced:      (*Desk).setRole,
	xccos.CmdGetAddIns:       (*Desk).addIns,
	xccos.CmdChanCreate:      (*Desk).create,
	xccos.CmdChanModify:      (*Desk).modify,
	xccos.CmdChanDisable:     (*Desk).disable,
	xccos.CmdChanDelete:      (*Desk).remove,
	xccos.CmdGetFUTok:        (*Desk).token,
	xccos.CmdGetFDTok:        (*Desk).token,
}

// Answer answers a command. It returns false if the command is not in handlers. It does not block.
func (d *Desk) Answer(k *Call) bool {
	h := handlers[k.Item.ID]
	if h != nil {
		h(d, k)
	}
	return h != nil
}

// service returns the URI of the chat service, which the client uses from then on (docs/spec/protocol.md,
// Commands).
func (d *Desk) service(k *Call) {
	k.give(func(st *chat.State) *xccos.Data { return &xccos.Data{Users: []xccos.UIB{{URI: d.ChatURI(st)}}} })
}

func (d *Desk) serverInfo(k *Call) {
	k.give(func(st *chat.State) *xccos.Data {
		return blocks.Info(st, d.DisplayName, d.RoomPages, event.Time(time.Now().UnixNano()))
	})
}

func (d *Desk) associations(k *Call) {
	k.give(func(st *chat.State) *xccos.Data { return blocks.Associations(st, k.user(), k.data().Association) })
}

func (d *Desk) creatable(k *Call) {
	k.give(func(st *chat.State) *xccos.Data { return blocks.Creatable(st, k.user()) })
}

func (d *Desk) addIns(k *Call) { k.give(blocks.AddIns) }

// invitations returns the invitations that are newer than the last one known to the client. It records in the log
// that the client knows that one, so that an auditor can see what a user has received. The reply does not wait for
// this record, because it does not depend on it.
func (d *Desk) invitations(k *Call) {
	var seen uint64
	if all := k.data().Invites; len(all) > 0 {
		seen = all[0].ID
	}
	if _, newest, read := d.Pool.State().Invitations(k.user(), math.MaxUint64); min(seen, newest) > read {
		d.Pool.Submit(chat.Request{Origin: k.origin(""), Command: &chat.ReadInvitations{UpTo: min(seen, newest)}}, func(chat.Outcome, error) {})
	}
	k.give(func(st *chat.State) *xccos.Data { return blocks.Invitations(st, k.user(), seen) })
}

// Address returns the user in a SIP URI. Characters of the name may be escaped (RFC 3261 section 19.1.4), except
// those that would turn it into the name of another user.
func Address(uri string) event.Principal {
	at := strings.LastIndexByte(uri, '@')
	if at < 0 || strings.IndexByte(uri[:at], '%') < 0 {
		return event.UserPrincipal(uri)
	}
	start := strings.IndexByte(uri[:at], ':') + 1
	name, err := url.PathUnescape(uri[start:at])
	special := func(r rune) bool { return r <= ' ' || r == 0x7f || strings.ContainsRune("@:;?<>\",%", r) }
	if err != nil || !utf8.ValidString(name) || strings.ContainsFunc(name, special) {
		return event.UserPrincipal(uri)
	}
	return event.UserPrincipal(uri[:start] + name + uri[at:])
}

// roomOf parses the URI of a room. It does not accept rooms of another domain.
func (d *Desk) roomOf(uri string) (event.RoomID, *chat.Refusal) { return RoomOf(d.Pool.State(), uri) }

// RoomOf parses the URI of a room. It does not accept rooms of another domain.
func RoomOf(st *chat.State, uri string) (event.RoomID, *chat.Refusal) {
	domain, room, err := chat.ParseRoomURI(uri)
	if err != nil {
		return "", chat.Refuse(chat.CodeNotFound, "this is not the address of a room in this pool")
	}
	if !strings.EqualFold(domain, st.Domain()) {
		return "", chat.Refuse(chat.CodeNotFound, "there is no such room in this pool")
	}
	return room, nil
}

// seen returns a room if the user may know of it; otherwise the room seems not to exist. Only its managers can see a
// disabled room. Other users who could see it otherwise get the refusal that it is disabled.
func (d *Desk) seen(st *chat.State, id event.RoomID, k *Call) (chat.Room, *chat.Refusal) {
	user := k.user()
	r, ok := st.Room(id)
	rights := st.Rights(id, user)
	switch {
	case rights.See:
		return r, nil
	case apart.KeptOut(st, id, user):
		apart.ReportAttempt(d.Pool, k.Origin.Node, user, id)
	case ok && r.Info.Disabled && st.Covers(r.Info.Category, user) && (r.Info.Privacy != event.PrivacySecret || rights.Member):
		return r, chat.Refuse(chat.CodeDisabled, "room %s is disabled", id)
	}
	return r, chat.Refuse(chat.CodeNotFound, "there is no room %s", id)
}

// read runs fn, which may wait for a disk, with a time limit.
func (d *Desk) read(k *Call, fn func(ctx context.Context)) {
	d.Read(func() {
		ctx, cancel := context.WithTimeout(d.Context, readTimeout)
		defer cancel()
		if k.Contain == nil {
			fn(ctx)
			return
		}
		k.Contain(func() { fn(ctx) })
	})
}

// readCaughtUp is read once this node has all that the pool has committed. Without a leader it refuses the command.
func (d *Desk) readCaughtUp(k *Call, fn func(ctx context.Context)) {
	query := chat.Request{Origin: k.Origin, Command: &chat.QueryLeader{}}
	query.Proven = 0 // so that it takes nothing from the user's budget of reads
	d.Pool.Submit(query, func(out chat.Outcome, err error) {
		if err != nil && out.Offset == 0 { // a refusal by the leader also has the end of the log
			k.fail(chat.AsRefusal(err))
			return
		}
		k.After(out.Offset, func() { d.read(k, fn) })
	})
}

// broken refuses a command because a read has failed or the query is invalid.
func (d *Desk) broken(k *Call, what string, err error) {
	var refusal *chat.Refusal
	if !errors.As(err, &refusal) {
		d.Logger.Error(what+" could not be read", slog.String(keyError, err.Error()))
	}
	k.fail(chat.AsRefusal(err))
}
