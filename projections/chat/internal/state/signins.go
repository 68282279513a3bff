package state

import (
	"fmt"
	"iter"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
)

// Limits of the sign-ins of one user.
const (
	MaxBrowsers    = 50 // the oldest ends when there is another one
	MaxBotTokens   = 1000
	MaxConnections = 1000 // by SIP
)

// SignedIn is a sign-in that has not ended, but may have expired: a cookie, the token of a bot, or a SIP device.
type SignedIn struct {
	event.SignedIn
	User   event.Principal
	Node   event.NodeID // at which it began
	Since  event.Time
	Offset event.Offset // of the event that began it
	// Proof is set if the sign-in is stored as a setting: see SignInSetting.
	Proof string
	// SecondFactor says that the user has shown one.
	SecondFactor bool
	// Push is the Web Push subscription of the sign-in, if it has one. Read it with State.PushSubscriptions.
	Push string `json:"-"`
	// Status is what a SIP device has published.
	Status event.DeviceStatus `json:"-"`
	// StreamNode has said, in the event at StreamSince, that the browser has a stream there. See State.HasStream.
	StreamNode  event.NodeID `json:"-"`
	StreamSince event.Offset `json:"-"`

	// Sealed is the encrypted refresh token of a single sign-on, or the encrypted hashes of a device password.
	Sealed        string  `json:"-"`
	Renewal       Renewal `json:"-"`
	NeedsProvider bool    `json:"-"` // as in event.DevicePasswordIssued

	// IssuedBy is the administrator who has got this token of a bot, under the address of that time. A webhook has it
	// from format 0.8 on.
	IssuedBy event.Principal `json:"-"`
}

// Expired reports whether the sign-in is too old at a time.
func (x *SignedIn) Expired(at event.Time) bool { return x.Expires != 0 && x.Expires <= at }

// ByDevicePassword reports whether a SIP device has signed in with a device password.
func (x *SignedIn) ByDevicePassword() bool { return strings.HasPrefix(x.Scheme, "device:") }

// ByFrontEnd reports whether a trusted front end has authenticated a SIP device.
func (x *SignedIn) ByFrontEnd() bool { return strings.HasPrefix(x.Scheme, "asserted:") }

// CredentialWorks reports whether a cookie, token or device password is neither expired nor suspended at a time.
func (s *State) CredentialWorks(in *SignedIn, now event.Time) bool {
	return !in.Expired(now) && !s.AwaitsFactor(in) && s.CheckSignIn(in, now) == nil &&
		s.CheckGuestDate(in.User, now) == nil
}

// MayRestOnOldPassword reports whether the sign-in, or perhaps its Kerberos ticket, is older than the account's
// password in the directory. The sync that has noticed the change ends such a sign-in a moment later.
func (x *SignedIn) MayRestOnOldPassword(account *directory.User) bool {
	return x.Offset < account.PasswordNoticed &&
		(strings.HasPrefix(x.Scheme, "kerberos") || x.Since < account.Info.Origin.PasswordChanged)
}

func (x *SignedIn) code(c *wire.Coder) {
	wire.Str(c, 1, &x.User)
	wire.Str(c, 2, &x.SignIn)
	wire.Str(c, 3, &x.Door)
	wire.Str(c, 4, &x.Scheme)
	wire.Str(c, 5, &x.Endpoint)
	wire.Str(c, 6, &x.ForRoom)
	c.Bytes(7, &x.SHA256)
	wire.Int(c, 8, &x.Expires)
	wire.Str(c, 9, &x.Address)
	wire.Str(c, 10, &x.Client)
	wire.Str(c, 11, &x.Node)
	wire.Int(c, 12, &x.Since)
	wire.Uint(c, 13, &x.Offset)
	wire.Str(c, 14, &x.Proof)
	c.Bool(15, &x.SecondFactor)
	wire.Str(c, 16, &x.Push)
	wire.Str(c, 17, &x.Status.Chosen)
	wire.Str(c, 18, &x.Status.Detected)
	sealed := []byte(x.Sealed) // it is no text
	if c.Bytes(19, &sealed); c.Reading() {
		x.Sealed = string(sealed)
	}
	wire.Int(c, 20, &x.Renewal.Ends)
	wire.Str(c, 21, &x.Renewal.Session)
	wire.Uint(c, 22, &x.Renewal.RefreshSeconds)
	c.Bool(23, &x.NeedsProvider)
	wire.Int(c, 25, &x.Renewal.Lease)
	wire.Int(c, 26, &x.Renewal.Confirmed)
	wire.Str(c, 27, &x.IssuedBy)
	wire.Str(c, 28, &x.StreamNode)
	wire.Uint(c, 29, &x.StreamSince)
}

// HasStream reports whether the browser of a sign-in has an open stream. A stream ends with the run of its node.
func (s *State) HasStream(in *SignedIn) bool {
	node := s.NodeTable.Get(in.StreamNode)
	return node != nil && node.Alive && node.Since < in.StreamSince
}

// SignInIDOf returns the id of a sign-in for a random number.
func SignInIDOf(random uint64) event.SignInID { return event.SignInID(fmt.Sprintf("%016x", random)) }

// Displaced returns the sign-in that has to end for a new one of the given kind, if any, or a refusal if the user can
// have no more.
func (s *State) Displaced(user event.Principal, door event.Door, at event.Time) (event.SignInID, error) {
	browser := func(d event.Door) bool { return d == event.DoorPage || d == event.DoorProvider }
	var oldest SignedIn
	var useless event.SignInID // a token for a removed room
	n := 0
	for x := range s.SignIns(user) {
		if (x.Door == door || browser(x.Door) && browser(door)) && !x.Expired(at) {
			if n++; n == 1 || x.Offset < oldest.Offset {
				oldest = x
			}
			if door == event.DoorBot && x.ForRoom != "" && s.RoomTable.Get(x.ForRoom) == nil {
				useless = x.SignIn
			}
		}
	}
	switch {
	case useless != "" && n >= MaxBotTokens:
		return useless, nil
	case door == event.DoorBot && n >= MaxBotTokens:
		return "", refusal.Refuse(refusal.CodeTooLarge, "%s has %d tokens, which is the maximum: revoke one", user.Address(), n)
	case door == event.DoorSIP && n >= MaxConnections:
		return "", refusal.Refuse(refusal.CodeTooLarge, "%s has signed in with %d SIP devices, which is the maximum", user.Address(), n)
	case browser(door) && n >= MaxBrowsers:
		return oldest.SignIn, nil
	}
	return "", nil
}

// foldSignIn folds the events of sign-ins and bindings. The end of a sign-in that the state lacks is no contradiction: an
// erased change of an account counts as a new password, and may have ended it.
func (s *State) foldSignIn(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.SignedIn:
		u := s.Dir.User(e.By)
		if u == nil {
			return contradiction("there is no user %s", e.By)
		}
		s.dropSignIns(save, e.By, func(x *SignedIn) bool { return x.Expired(e.At) })
		s.signIns.Put(save, &SignedIn{SignedIn: *v, User: u.URI, Node: e.Node, Since: e.At, Offset: e.Offset})
	case *event.SignedOut:
		if x := s.FindSignIn(v.User, v.SignIn); x != nil {
			s.signIns.Drop(save, x)
		}
	case *event.StatusPublished:
		if in, ok := s.SignIn(e.By, v.SignIn); ok {
			in.Status, in.StreamNode, in.StreamSince = v.Status, v.StreamNode, 0
			if v.StreamNode != "" {
				in.StreamSince = e.Offset
			}
			s.signIns.Put(save, &in)
		}
	case *event.PasswordLinkIssued:
		return s.foldPasswordLink(e, v, save)
	case *event.AccountBound:
		s.bind(save, &Binding{User: v.User, Issuer: v.Issuer, Subject: v.Subject, Since: e.At})
	case *event.AccountUnbound:
		s.unbind(save, v.User)
		if s.Uses(event.Format08) {
			return s.Dir.DropPassword(save, v.User)
		}
	case *event.SignInConfirmed:
		s.signInConfirmed(v, e.At, save)
	case *event.DevicePasswordIssued:
		return s.devicePasswordIssued(e, v, save)
	case *event.DeviceRuleSet:
		s.deviceRuleSet(e, v, save)
	}
	return nil
}

func (s *State) dropSignIns(save Saver, user event.Principal, which func(*SignedIn) bool) {
	for x := range s.SignIns(user) {
		if which(&x) {
			s.signIns.Drop(save, &x)
		}
	}
}

// dropConnections ends the SIP sign-ins of a node.
func (s *State) dropConnections(save Saver, node event.NodeID) {
	var gone []*SignedIn
	for x := range s.SignInsAt(event.DoorSIP) {
		if x.Node == node {
			gone = append(gone, new(x))
		}
	}
	for _, x := range gone {
		s.signIns.Drop(save, x)
	}
}

// FindSignIn returns a new copy of a sign-in, or nil.
func (s *State) FindSignIn(user event.Principal, id event.SignInID) *SignedIn {
	if x, found := s.SignIn(user, id); found {
		return new(x)
	}
	return nil
}

// SignIn returns a sign-in that has not ended. It may have expired.
func (s *State) SignIn(user event.Principal, id event.SignInID) (SignedIn, bool) {
	user, list := s.signIns.of(user)
	if place, found := searchSignIn(list, id); found {
		return list[place].unpack(user), true
	}
	return SignedIn{}, false
}

// SignIns returns the sign-ins of a user that have not ended, by id. Some may have expired.
func (s *State) SignIns(user event.Principal) iter.Seq[SignedIn] {
	return func(yield func(SignedIn) bool) {
		stored, list := s.signIns.of(user)
		for _, p := range list {
			if !yield(p.unpack(stored)) {
				return
			}
		}
	}
}

// SignInsAt returns the sign-ins of one type of client, by user.
func (s *State) SignInsAt(door event.Door) iter.Seq[SignedIn] {
	return func(yield func(SignedIn) bool) {
		s.signIns.scanPacked(func(user event.Principal, p packedSignIn) bool {
			_, its := p.idAndDoor()
			return its != door || yield(p.unpack(user))
		})
	}
}

func (s *State) foldPasswordLink(e *event.Envelope, v *event.PasswordLinkIssued, save Saver) error {
	u := s.Dir.User(v.User)
	if u == nil {
		return contradiction("there is no user %s", v.User)
	}
	s.dropSignIns(save, u.URI, func(x *SignedIn) bool { return x.Door == event.DoorLink })
	s.signIns.Put(save, &SignedIn{User: u.URI, Node: e.Node, Since: e.At, Offset: e.Offset,
		SignedIn: event.SignedIn{SignIn: v.SignIn, Door: event.DoorLink, SHA256: v.SHA256, Expires: v.Expires}})
	return nil
}
