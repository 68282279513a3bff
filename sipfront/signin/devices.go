package signin

import (
	"log/slog"
	"slices"

	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/sipfront/digest"
	"parley/sipfront/ntlm"
)

// DevicePassword is a password that a user has made for one SIP device.
type DevicePassword struct {
	ID     event.SignInID
	Secret event.Secret
	// Suspended says that the password needs a single sign-on or a second factor that its user lacks.
	Suspended bool
}

// DevicePassword returns the device password of the last proof, or "" if that was another credential.
func (f *Flow) DevicePassword() event.SignInID { return f.devicePassword }

// allows reports whether the credential of the last proof still admits a device.
func (r *Request) allows(devicePassword event.SignInID) bool {
	if devicePassword == "" {
		return !r.OnlyDevicePasswords
	}
	return slices.ContainsFunc(r.DevicePasswords, func(d DevicePassword) bool {
		return d.ID == devicePassword && !d.Suspended
	})
}

// refusedByPolicy reports whether even a stranger may learn that the account needs a device password. If the need is
// the account's own, as with a second factor, only the right password or ticket reveals it.
func (r *Request) refusedByPolicy() bool { return r.OnlyDevicePasswords && r.PoolNeedsDevicePasswords }

// findDevicePassword returns the user's device password that a client has used, or nil.
func (s *Server) findDevicePassword(r *Request, matches func(*passwords.Hashes) bool) *DevicePassword {
	for i := range r.DevicePasswords {
		hashes, err := s.Vault.Open(r.User, &r.DevicePasswords[i].Secret)
		if err != nil {
			s.Logger.Error("a device password cannot be checked",
				slog.String("user", string(r.User)), slog.String("error", err.Error()))
		} else if matches(&hashes) {
			return &r.DevicePasswords[i]
		}
	}
	return nil
}

// digestOfDevice returns the device password that Digest credentials were made with, or nil, and the verdict on them.
func (s *Server) digestOfDevice(f *Flow, r *Request, p *digest.Credentials) (*DevicePassword, digest.Verdict) {
	var verdict digest.Verdict
	device := s.findDevicePassword(r, func(hashes *passwords.Hashes) bool {
		verdict = s.verify(f, r, p, hashes)
		return verdict != digest.Bad && verdict != digest.BadAlgorithm
	})
	return device, verdict
}

// ntlmOfDevice returns the device password that an NTLM response was made with, or nil, and the keys of the response.
func (s *Server) ntlmOfDevice(r *Request, question *ntlm.Challenge, message []byte) (*DevicePassword, *ntlm.Keys) {
	var keys *ntlm.Keys
	device := s.findDevicePassword(r, func(hashes *passwords.Hashes) bool {
		var err error
		keys, err = question.Accept(message, hashes.NT)
		return err == nil
	})
	return device, keys
}

// refuseOtherPassword answers a password that matches no device password, in a pool that requires one. It is not
// compared with the account's password, so the answer says nothing about that.
func (s *Server) refuseOtherPassword(f *Flow, r *Request) Answer {
	for i := range r.DevicePasswords {
		if _, err := s.Vault.Open(r.User, &r.DevicePasswords[i].Secret); err != nil {
			return s.unreadable(r, err)
		}
	}
	s.Guard.Wrong(r.User, f.source(r.User), r.Now)
	return needsDevicePassword()
}

func needsDevicePassword() Answer {
	return Answer{
		Status: 403, Reason: "A Device Password Is Needed", Cause: "device_password", Code: 4016, Wrong: true,
		Text: "This is no valid device password. Make one in the web client, under Device passwords",
	}
}

// Suspended refuses the right device password of a user who lacks a single sign-on or a second factor. The refusal
// is temporary, because after 403 many clients never try again.
func Suspended() Answer {
	return Answer{
		Status: 503, Reason: "Sign In to the Web Client First", Cause: "device_suspended", Code: 4017,
		Headers: "Retry-After: 60\r\n",
		Text: "This device works while you are signed in to the web client with single sign-on. " +
			"If you must set up a second factor there, make a new device password afterwards",
	}
}
