package notifier

import (
	"crypto/rand"
	"slices"
	"time"

	"parley/internal/front/presence"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/contacts"
	"parley/sipfront/internal/fault"
	"parley/sipfront/internal/presdoc"
	settings "parley/sipfront/presence"
)

// device is what the notifier has of one sign-in.
type device struct {
	peer          Peer
	user          event.Principal
	subscriptions []*subscription
	waits         bool // for its turn
	ownDataStale  bool // it is compared at that turn, which is costly with many read markers
	// sipe is set for pidgin-sipe. It reads no stored settings. It is not told its aggregate status either, because it
	// would adopt that and publish it as the user's choice at its next sign-in.
	sipe    bool
	ownView presdoc.View // as last sent in its own data

	held      presdoc.Held
	entityTag string    // of its PUBLISH; empty: it has none
	until     time.Time // of that; zero once the pool no longer has its status
	hadStatus bool      // it has published something other than "available"
}

// deviceOf returns the device of a peer, and creates it if necessary.
func (n *Notifier) deviceOf(peer Peer) *device {
	d := n.devices[peer]
	if d == nil {
		d = &device{peer: peer, user: peer.User()}
		n.devices[peer], n.users[d.user] = d, append(n.users[d.user], d)
		n.used.Store(true)
		if peer.Ended() { // its Drop may have come too early
			n.Drop(peer)
		}
	}
	return d
}

func (n *Notifier) drop(peer Peer) {
	d := n.devices[peer]
	if d == nil {
		return
	}
	for _, s := range slices.Clone(d.subscriptions) {
		if !s.BestEffort && s.event == EventPresence { // softphones then subscribe again
			s.send("terminated;reason=deactivated", Document{})
		}
		n.remove(s)
	}
	delete(n.devices, peer)
	if n.users[d.user] = without(n.users[d.user], d); len(n.users[d.user]) == 0 {
		delete(n.users, d.user)
	}
}

func without[T comparable](all []T, one T) []T {
	return slices.DeleteFunc(all, func(other T) bool { return other == one })
}

// Publish takes the publications that last as long as a device. It returns the command that gives the pool the
// device's status, or nil if none is needed.
func (n *Notifier) Publish(peer Peer, request []settings.Publication) (*chatcmd.PublishStatus, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d := n.deviceOf(peer)
	held, chooses, err := d.held.With(request, event.Time(time.Now().UnixNano()))
	if err != nil {
		return nil, err
	}
	d.held = held
	command := &chatcmd.PublishStatus{Status: held.Status(), KeepChoice: !chooses, Overrule: chooses}
	return d.needed(n.newest(), command), nil
}

// needed returns nil for a command that cannot change anything, as at most sign-ins. The state may lack the device's
// last command, so only the leader can judge the commands of a device that had a status.
func (d *device) needed(st *chat.State, command *chatcmd.PublishStatus) *chatcmd.PublishStatus {
	needed := d.hadStatus || command.Status != event.DeviceStatus{}
	for in := range st.SignIns(d.user) {
		needed = needed || command.Overrule && in.Status.Chosen != ""
	}
	if !needed {
		return nil
	}
	d.hadStatus = true
	return command
}

// ErrEntityTag refuses a PUBLISH that refers to a publication which the device does not have.
var ErrEntityTag = fault.New(412, "Conditional Request Failed", "entity_tag",
	"The publication has expired; publish it again")

// PublishPIDF takes a PUBLISH (RFC 3903 section 6). It returns the new entity tag, and a command as Publish does.
func (n *Notifier) PublishPIDF(peer Peer, ifMatch string, expires time.Duration, body []byte) (
	entityTag string, command *chatcmd.PublishStatus, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d := n.deviceOf(peer)
	var status event.DeviceStatus
	switch {
	case ifMatch != "" && ifMatch != d.entityTag:
		err = ErrEntityTag
	case expires > 0 && (ifMatch == "" || len(body) > 0):
		status, err = presdoc.ParsePIDF(body)
	}
	if err != nil {
		return "", nil, err
	}
	if isRefresh := expires > 0 && len(body) == 0; !isRefresh {
		command = d.needed(n.newest(), &chatcmd.PublishStatus{Status: status, Overrule: status.Chosen != ""})
	}
	d.entityTag, d.until = rand.Text(), time.Now().Add(expires)
	return d.entityTag, command, nil
}

func (d *device) publicationExpired(now time.Time) bool {
	if d.until.IsZero() || now.Before(d.until) {
		return false
	}
	d.entityTag = ""
	return d.hadStatus
}

// Withdrawn says that the pool no longer has the status of a device whose publication has expired.
func (n *Notifier) Withdrawn(peer Peer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if d := n.devices[peer]; d != nil && d.entityTag == "" {
		d.until = time.Time{}
	}
}

// OwnData returns the answer to a publication. It has the stored settings only if the request has some.
func (n *Notifier) OwnData(peer Peer, st *chat.State, request *presdoc.Publish) []byte {
	n.mu.Lock()
	d := n.deviceOf(peer)
	all := d.ownCategories(st)
	n.mu.Unlock()
	if len(request.Stored) > 0 {
		all = slices.AppendSeq(all, settings.Shown(st, d.user))
	}
	return settings.RoamingData(d.user, slices.Values(all), request.Emptied, contacts.Containers)
}

// Remind sends a device its own data again, so that it undoes what it has changed in spite of a refusal. emptied
// is as in presdoc.Publish.
func (n *Notifier) Remind(peer Peer, emptied []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, s := range n.deviceOf(peer).subscriptions {
		if s.event == EventSelf {
			s.due, s.emptied = true, emptied
			n.notify(s)
		}
	}
}

func (d *device) ownCategories(st *chat.State) []chat.PublishedSetting {
	now := time.Now()
	d.ownView = d.viewOfSelf(st, now)
	return d.held.Own(d.ownView, !d.sipe, event.Time(now.UnixNano()))
}

// viewOfSelf is never offline without the user's choice, although the pool may not know of the sign-in yet.
func (d *device) viewOfSelf(st *chat.State, now time.Time) presdoc.View {
	v := presdoc.ViewOf(st, d.user, now)
	if v.Status != presence.Offline {
		return v
	}
	for in := range st.SignIns(d.user) {
		if in.Status.Chosen == event.AvailabilityOffline {
			return v
		}
	}
	v.Status = presence.Connected
	return v
}

func (d *device) ownViewChanged(st *chat.State, now time.Time) bool {
	return !d.sipe && d.ownView.Person != "" && d.ownView != d.viewOfSelf(st, now)
}
