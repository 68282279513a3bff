package company

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// remote is a person's client together with its node, as the leader sees the two: a series of commands. These are the
// commands that a node makes of the requests of phone and web. It gets no messages.
type remote struct {
	crowd  *Crowd
	person int
	origin chat.Origin
	id     event.SignInID // empty: it is not signed in
	rooms  []event.RoomID // in which it has sessions
}

// What the nodes note about the sign-ins of phone and web.
const (
	sipScheme  = "NTLM/tls"
	sipClient  = "siptest"
	webScheme  = "password"
	webClient  = "Go-http-client/2.0"
	cookieLife = 30 * 24 * time.Hour
)

// request returns a command of the person. identified gives it an identity, which the leader has to remember.
func (r *remote) request(c chat.Command, identified bool) chat.Request {
	request := chat.Request{Origin: r.origin, Command: c}
	if identified {
		binary.BigEndian.PutUint64(request.ID[:], rand.Uint64())
		binary.BigEndian.PutUint64(request.ID[8:], rand.Uint64())
	}
	return request
}

func (r *remote) do(c chat.Command, identified bool) error {
	_, err := r.crowd.standIn.do(r.request(c, identified))
	return err
}

func (r *remote) signIn(context.Context, Node, func(message), func()) error {
	if r.id != "" { // a browser keeps its cookie
		return nil
	}
	node, sip := r.crowd.standIn, usesSIP(r.person)
	r.origin = chat.Origin{By: User(r.person), Node: node.id, Incarnation: node.incarnation,
		Proven: node.log.Head().Offset}
	in := &chat.SignIn{ID: chat.SignInIDOf(rand.Uint64()), Address: "127.0.0.1"}
	if sip {
		in.Door, in.Scheme, in.Client = event.DoorSIP, sipScheme, sipClient
		r.origin.Endpoint = event.Endpoint(fmt.Sprintf("%012x", r.person))
	} else {
		token := sha256.Sum256([]byte(in.ID))
		in.Door, in.Scheme, in.Client = event.DoorPage, webScheme, webClient
		in.SHA256, in.Expires = token[:], event.Time(time.Now().Add(cookieLife).UnixNano())
		r.origin.Endpoint = chat.EndpointOf(in.Door, in.ID)
	}
	err := r.do(in, !sip)
	if err == nil {
		r.id = in.ID
	}
	return err
}

// join returns the rooms that phone and web would read. A browser that returns at once still has its sessions.
func (r *remote) join(rooms []int, _ func(int) uint64) ([]int, error) {
	if r.rooms == nil {
		ids := each(rooms, RoomID)
		out, err := r.crowd.standIn.do(r.request(&chat.Join{Rooms: ids, Batch: true}, !usesSIP(r.person)))
		if err != nil {
			return nil, err
		}
		if refused := out.Result.Refused; len(refused) > 0 {
			return nil, &refused[0]
		}
		r.rooms = ids
	}
	if usesSIP(r.person) {
		return rooms, nil
	}
	inList := func(number int) bool {
		room := &r.crowd.model.Rooms[number]
		return !room.Open || slices.Contains(room.officers(), r.person)
	}
	return slices.DeleteFunc(slices.Clone(rooms), inList), nil
}

// history asks for what follows the posts so far, as a client does that has heard them all.
func (r *remote) history(room int, _ uint64) ([]message, error) {
	had := r.crowd.posted[room].Load()
	return nil, r.do(&chat.ReadHistory{Room: RoomID(room), From: had + 1, UpTo: had + page, Last: page}, true)
}

func (r *remote) post(key, room int, text string) error {
	name := []string{string(r.origin.By), strconv.Itoa(key)}
	request := r.request(&chat.Post{Room: RoomID(room), Text: text}, false)
	request.ID = chat.HashID(name...)
	if !usesSIP(r.person) {
		request.Key = chat.NewKey(name, text)
	}
	_, err := r.crowd.standIn.do(request)
	return err
}

// search records a search without hits: the index that it would use is on the person's own node.
func (r *remote) search(room int, word string) error {
	query := event.Query{Text: word, Match: event.MatchOr}
	return r.do(&chat.SearchMessages{Rooms: []event.RoomID{RoomID(room)}, Query: query, Limit: page}, true)
}

func (r *remote) refresh() error { return nil }

// hangUp ends the sessions and the sign-in of a SIP client. As a node does, it tries until that is recorded.
func (r *remote) hangUp() {
	if !usesSIP(r.person) || r.id == "" {
		return
	}
	node := r.crowd.standIn
	var requests []chat.Request
	if r.rooms != nil {
		requests = append(requests, r.request(&chat.Part{Rooms: r.rooms, Reason: event.PartClosed}, false))
	}
	closed := &chat.CloseSignIns{SignIns: []chat.SignOut{{User: r.origin.By, ID: string(r.id)}}}
	requests = append(requests, chat.Request{Origin: node.ownOrigin(), Command: closed})
	err := whileBusy(func() error {
		_, err := node.do(requests...)
		return err
	})
	if err != nil {
		r.crowd.note(func(t *Tally) { t.fault("person %d could not leave: %v", r.person, err) })
	}
	r.id, r.rooms = "", nil
}
