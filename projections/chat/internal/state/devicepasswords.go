package state

import "parley/log/event"

func (s *State) devicePasswordIssued(e *event.Envelope, v *event.DevicePasswordIssued, save Saver) error {
	u := s.Dir.User(e.By)
	if u == nil {
		return contradiction("there is no user %s", e.By)
	}
	s.signIns.Put(save, &SignedIn{
		SignedIn: event.SignedIn{SignIn: v.SignIn, Door: event.DoorDevice, Client: v.Name},
		User:     u.URI, Node: e.Node, Since: e.At, Offset: e.Offset,
		Sealed: string(v.Secret.Sealed), NeedsProvider: v.NeedsProvider,
	})
	return nil
}

func (s *State) deviceRuleSet(e *event.Envelope, v *event.DeviceRuleSet, save Saver) {
	if v.Required {
		s.deviceRule.Put(save, &factorRule{since: e.At})
	} else {
		s.deviceRule.Remove(save, "")
	}
}

// DevicePasswordsRequired reports whether SIP devices can sign in only with device passwords.
func (s *State) DevicePasswordsRequired() bool { return s.deviceRule.Len() > 0 }

// NeedsDevicePassword reports whether neither an account's own password nor Kerberos admits a SIP device. A device
// for which a front end vouches needs no credential. For an unknown account, the answer is that of the pool's policies.
//
// SIP cannot ask for a second factor. Nodes of release 0.7 ignore an enrolment, so it counts from Format08 on.
func (s *State) NeedsDevicePassword(user event.Principal) bool {
	hasEnrolled := s.Uses(event.Format08) && s.Enrolments.Get(user) != nil
	return hasEnrolled || s.DevicePasswordsRequired() || !s.PasswordSuffices(user) ||
		s.CheckWithoutProvider(user, event.DoorSIP) != nil
}
