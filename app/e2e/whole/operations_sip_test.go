package whole

import (
	"fmt"
	"net/http"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// A device is one sign-in of a SIP client.
type device struct {
	*pooltest.Device
	*listener
	owner   *person
	place   string // with the owner, it identifies the machine
	program sipProgram
	since   uint64 // the offset before its sign-in

	screen       screen
	signedOff    bool
	parted       []*room // by a chat client
	askedForLast bool    // a softphone has asked a room for its last messages
}

// A sipProgram is the User-Agent of a SIP client.
type sipProgram string

const (
	pidgin    sipProgram = "Purple/2.14.12 Sipe/1.25.0 (linux-x86_64)"
	lync      sipProgram = "UCCAPI/15.0.5023.1000 OC/15.0.5023.1000 (Skype for Business)"
	softphone sipProgram = "softphone"
)

func (d *device) String() string { return fmt.Sprint(d.owner, "'s ", d.place) }

// endpoint returns how the audit log's name of the device begins.
func (d *device) endpoint() string { return d.owner.id + d.place }

// someMachine returns one of two machines of one of two people, so that a person's devices often meet.
func (w *world) someMachine() (*person, string) {
	return pick(w.dice, w.people[:2]...), pick(w.dice, "desk", "laptop")
}

// someDevice returns a device, which signs in first if it has no connection.
func (w *world) someDevice() *device {
	p, place := w.someMachine()
	w.actor = p
	if d := p.devices[place]; d != nil && !d.Received.Ended() {
		return d
	}
	return w.signIn(p, place)
}

// recentHistory is how many messages a chat client asks for when it enters a room.
const recentHistory = 25

// signIn starts the SIP client of a machine. The first person has Pidgin on both. A chat client enters its
// owner's rooms.
func (w *world) signIn(p *person, place string) *device {
	d := &device{owner: p, place: place, program: pidgin, since: w.pool.Settle()}
	if p != w.people[0] {
		d.program = lync
		if place == "laptop" {
			d.program = softphone
		}
	}
	for _, earlier := range w.signInsOn(d) { // a machine runs one client, which an outage elsewhere may have spared
		earlier.Received.Close()
	}
	w.tracef("%s signs in with %s", d, d.program)
	options := siptest.Options{User: p.name, Epid: d.endpoint(), UserAgent: string(d.program)}
	d.Device = w.pool.Device(w.nodeOf(p), options)
	if !d.Registered || d.program != softphone && !d.OpenChat() {
		w.t.Fatalf("%s cannot sign in: %s", d, d.Received.Text())
	}
	d.listener = w.listen(p, d.String(), d.Received)
	p.devices[place], w.signIns = d, append(w.signIns, d)
	for _, r := range w.existingRooms() {
		if d.program != softphone && !r.direct && w.mayRead(p, r) {
			d.Try(xccos.CmdBJoin, &xccos.Data{Rooms: []xccos.ChanID{{Key: "0", Domain: pooltest.Domain, Value: r.id}}})
			d.Try(xccos.CmdBCContext, historyOf(r, xccos.BCQ{Last: &xccos.Count{N: recentHistory}}))
		}
	}
	return d
}

func historyOf(r *room, query xccos.BCQ) *xccos.Data {
	return &xccos.Data{Chans: []xccos.ChanIB{{URI: pooltest.RoomURI(r.id)}}, Context: &query}
}

func idOfRoom(uri string) string { return uri[strings.LastIndexByte(uri, '/')+1:] }

// endSignIn lets a machine's client sign off, or lose its connection.
func (w *world) endSignIn(p *person, place string) {
	signsOff, d := w.dice.oneIn(2), p.devices[place]
	if d == nil {
		return
	}
	w.donef("%s ends; it signs off: %t", d, signsOff)
	if signsOff && d.program != softphone {
		d.SignOut()
		d.signedOff = true
	}
	d.Received.Close()
	delete(p.devices, place)
}

func signInDevice(w *world) {
	p, place := w.someMachine()
	w.actor = p
	w.endSignIn(p, place)
	w.donef("%s is signed in", w.signIn(p, place))
}

func hangUp(w *world) { w.endSignIn(w.someMachine()) }

// writeOn lets a device send a new text. Answering may mark as read what that device has shown.
func (w *world) writeOn(d *device, to any, send func(text string) (status int)) {
	text, before := w.newWord(messageText, nil), w.pool.Settle()
	written := w.textWith(text)
	d.ClearErr()
	status := send(written)
	w.traceOutcome(d, fmt.Sprintf("writes %q to %v", written, to), status/100 == 2, status)
	if status == 0 || status == http.StatusInternalServerError {
		w.report("health", "a SIP request fails", "%s gets %d", d, status)
	}
	w.addMessageFromLog(text, d.owner, before)
	w.collect()
	for shown := range d.shown {
		d.owner.mayBeRead[shown] = true
	}
}

func postFromDevice(w *world) {
	d, r := w.someDevice(), w.someNamedRoom()
	w.writeOn(d, r.id, func(text string) int {
		if d.program == softphone {
			return d.Message(pooltest.RoomAddress(r.id), text)
		}
		return d.Post(pooltest.RoomURI(r.id), text)
	})
}

func messageFromDevice(w *world) {
	d := w.someDevice()
	partner := w.somebodyElse(d.owner)
	w.writeOn(d, partner, func(text string) int { return d.Message(partner.uri(), text) })
}

// giveCommand gives an operation's command through a chat client.
func (w *world) giveCommand(d *device, command string, data *xccos.Data) {
	reply := d.Try(command, data)
	w.traceOutcome(d, command, reply != nil && reply.Code == http.StatusOK, reply)
}

// traceAnswer is traceOutcome for a SIP request, whose answer may be missing.
func (w *world) traceAnswer(d *device, request string, answer *siptest.Message) {
	status := 0
	if answer != nil {
		status = answer.Status()
	}
	w.traceOutcome(d, request, status/100 == 2, status)
}

func readOnDevice(w *world) {
	d, r := w.someDevice(), w.someNamedRoom()
	w.mayCatchUp(d.owner)
	w.tracef("%s reads in %s", d, r.id)
	switch way := pick(w.dice, "by id", "search", "part"); {
	case d.program == softphone:
		command := pick(w.dice, "join", "last 3", "leave")
		d.askedForLast = d.askedForLast || command == "last 3"
		status := d.Message(pooltest.RoomAddress(r.id), command)
		w.traceOutcome(d, command, status/100 == 2, status)
	case way == "by id":
		w.giveCommand(d, xccos.CmdBCByMsg, historyOf(r, xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}}))
	case way == "search":
		w.giveCommand(d, xccos.CmdBCSearch, historyOf(r, xccos.BCQ{Text: &xccos.TextQuery{Words: commonWord}}))
	default:
		d.parted = append(d.parted, r)
		w.giveCommand(d, xccos.CmdPart, &xccos.Data{Chans: []xccos.ChanIB{{URI: pooltest.RoomURI(r.id)}}})
	}
}

func changeDeviceSettings(w *world) {
	d := w.someDevice()
	if d.program == softphone {
		return
	}
	d.ClearErr()
	w.traceAnswer(d, "adds a contact",
		d.ChangeContacts("setContact", "groups", "1", "subscribed", "true", "URI", w.somebody().uri()))
	w.giveCommand(d, xccos.CmdGetInv, &xccos.Data{Invites: []xccos.Inv{{ID: 1, Domain: pooltest.Domain}}})
	note := w.newWord(otherText, nil)
	for _, publication := range []string{
		`categoryName="roomSetting" version="0" expireType="static"><note>` + note.text + `</note>`,
		`categoryName="roomSetting" version="1" expireType="static" expires="0">`,
		`categoryName="state" version="0" expireType="static">` +
			`<state xmlns="http://schemas.microsoft.com/2006/09/sip/state" ` +
			`xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="userState" manual="true">` +
			`<availability>6500</availability></state>`,
	} {
		self := pooltest.UserAddress(d.owner.name)
		d.ClearErr()
		answer := d.DoWithCredentials(siptest.Request{
			Method: "SERVICE", URI: self, Headers: []string{"Content-Type: application/msrtc-category-publish+xml"},
			Body: fmt.Appendf(nil, `<publish xmlns="http://schemas.microsoft.com/2006/09/sip/rich-presence">`+
				`<publications uri=%q><publication instance="1" container="2" %s</publication>`+
				`</publications></publish>`, self, publication),
		})
		w.traceAnswer(d, "publishes "+publication, answer)
	}
}
