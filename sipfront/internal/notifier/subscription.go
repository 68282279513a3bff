package notifier

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/fault"
	"parley/sipfront/internal/presdoc"
)

// The event packages whose documents change.
const (
	EventPresence = "presence"
	EventContacts = "vnd-microsoft-roaming-contacts"
	EventSelf     = "vnd-microsoft-roaming-self"
)

// Limits of one device.
const (
	MaxWatched = 1000 // people in all its subscriptions to presence
	maxOthers  = 32   // subscriptions to other event packages; a further one replaces the oldest
)

// grace is how long a subscription outlasts its time. pidgin-sipe refreshes a short one only when it has ended.
const grace = 30 * time.Second

// Errors of Subscribe.
var (
	ErrNoSubscription = fault.New(481, "No Such Subscription", "no_subscription",
		"The subscription has ended; subscribe again")
	ErrNotAcceptable = fault.New(406, "Not Acceptable", "accept",
		"Presence is offered as "+presdoc.TypePIDF+" or "+presdoc.TypeCategories)
	ErrTooMany = fault.New(403, "Too Many Subscriptions", "subscriptions",
		fmt.Sprintf("A device watches at most %d people; remove contacts and sign in again", MaxWatched))
)

// Document is the body of a notification. It may be empty.
type Document struct {
	Type string
	Body []byte
}

// Dialog says how the notifications of a subscription are addressed.
type Dialog struct {
	CallID, Tag string // Tag is ours
	Routes      string // from Record-Route
	Headers     string // the lines From, To, Call-ID and Contact
	BestEffort  bool   // the client takes BENOTIFY, which it does not answer
}

// Request is a SUBSCRIBE.
type Request struct {
	Dialog
	// Head returns what follows the method in a notification, up to the number that makes the branch unique. It is nil
	// if the client has given no address.
	Head    func(routes string) string
	Refresh bool // the client has named Tag
	Event   string
	Expires time.Duration
	// Piggyback says that the document goes into the answer, and Silent that there is no notification at all.
	Piggyback, Silent bool
	Sipe              bool
	Fixed             Document // of an event package whose document does not change

	// The rest is only for presence.
	Person event.Principal // in To
	Batch  *presdoc.Batch  // nil: the request has no body
	Accept string          // in lower case
}

// subscription is a dialog of RFC 6665. All its notifications have our tag and increasing numbers.
type subscription struct {
	Dialog
	head   string // see Request.Head
	device *device
	event  string
	until  time.Time
	seq    uint32 // of the last notification
	held   int    // answers to its requests that are not sent yet; notifications wait for them
	due    bool   // the next notification is sent even without a change, and has the whole document
	last   bool   // the next notification ends the subscription

	fixed      Document
	contacts   chat.ContactList  // as last sent
	categories map[string]digest // of the own data, as last sent
	emptied    []string          // elements that the next own data has too; see Remind
	format     format
	watches    []watch
	lists      uint32 // how many lists were sent
}

// Answer is what the answer to a SUBSCRIBE needs.
type Answer struct {
	Document        // with Request.Piggyback
	Seq      uint32 // of the notification that the document stands for
	// Sent must be called when the answer is on its way. It releases the notifications.
	Sent func()
}

// Subscribe begins, refreshes or ends a subscription.
func (n *Notifier) Subscribe(peer Peer, r *Request) (Answer, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d := n.deviceOf(peer)
	d.sipe = r.Sipe
	s, err := n.subscriptionFor(d, r)
	if err != nil {
		return Answer{}, err
	}
	s.fixed = r.Fixed
	if r.Head != nil {
		s.head = r.Head(s.Routes)
	}
	s.until, s.last = time.Now().Add(r.Expires), r.Expires == 0
	s.held++
	answer := Answer{Sent: func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		s.held--
		n.notify(s)
		if s.last && s.held == 0 {
			n.remove(s)
		}
	}}
	switch {
	case r.Silent:
	case r.Piggyback:
		s.seq++
		// The answer to a batch has only the people whom it names.
		answer.Document, answer.Seq = n.document(s, r.Batch == nil), s.seq
	default:
		s.due = true
	}
	return answer, nil
}

// subscriptionFor returns the subscription of a request, with the people whom it watches from now on.
func (n *Notifier) subscriptionFor(d *device, r *Request) (*subscription, error) {
	if s := d.find(r.CallID, r.Tag); s != nil && s.event == r.Event && !s.last {
		return s, n.watchBatch(s, r.Batch)
	}
	s := &subscription{Dialog: r.Dialog, device: d, event: r.Event}
	if r.Event == EventPresence {
		if err := n.beginWatching(s, r); err != nil {
			return nil, err
		}
	} else {
		others := slices.DeleteFunc(slices.Clone(d.subscriptions),
			func(other *subscription) bool { return other.event == EventPresence })
		if len(others) >= maxOthers {
			n.remove(others[0])
		}
	}
	d.subscriptions = append(d.subscriptions, s)
	return s, nil
}

func (d *device) find(callID, tag string) *subscription {
	for _, s := range d.subscriptions {
		if s.CallID == callID && s.Tag == tag {
			return s
		}
	}
	return nil
}

func (n *Notifier) remove(s *subscription) {
	for _, w := range s.watches {
		n.unwatch(s, w.person)
	}
	s.watches, s.device.subscriptions = nil, without(s.device.subscriptions, s)
}

// Refused ends a subscription whose notification the client has refused (RFC 6665 section 4.2.2).
func (n *Notifier) Refused(peer Peer, callID, tag string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if d := n.devices[peer]; d != nil && d.find(callID, tag) != nil {
		n.remove(d.find(callID, tag))
	}
}

func (n *Notifier) expire(d *device, now time.Time) {
	for i := len(d.subscriptions) - 1; i >= 0; i-- {
		if s := d.subscriptions[i]; s.held == 0 && now.Sub(s.until) > grace {
			s.send(stateTimeout, Document{})
			n.remove(s)
		}
	}
}

const stateTimeout = "terminated;reason=timeout"

// notify sends a subscription what has changed, if anything has.
func (n *Notifier) notify(s *subscription) {
	if s.held > 0 || s.last && !s.due || s.device.peer.Ended() {
		return
	}
	doc := n.document(s, s.due)
	if doc.Body == nil && !s.due {
		return
	}
	state := stateTimeout
	if !s.last {
		state = "active;expires=" + strconv.Itoa(int(max(time.Until(s.until).Round(time.Second), 0).Seconds()))
	}
	s.due = false
	s.send(state, doc)
}

func (s *subscription) send(state string, doc Document) {
	if s.head == "" { // the client has given no address
		return
	}
	method := "NOTIFY"
	if s.BestEffort {
		method = "BENOTIFY"
	}
	s.seq++
	b := fmt.Appendf(make([]byte, 0, 768+len(doc.Body)),
		"%s%s%d\r\nMax-Forwards: 70\r\n%sCSeq: %d %s\r\nEvent: %s\r\nSubscription-State: %s\r\n",
		method, s.head, s.seq, s.Headers, s.seq, method, s.event, state)
	if doc.Type == presdoc.TypeList {
		b = append(b, "Require: eventlist\r\n"...)
	}
	s.device.peer.Send(flow.AppendBody(b, doc.Type, doc.Body))
}
