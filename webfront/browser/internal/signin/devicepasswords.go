package signin

import (
	"crypto/rand"
	"encoding/binary"
	"net/http"
	"strings"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// devicePasswordLength gives 100 bits. People type the password into a telephone, so it has only small letters and
// digits.
const devicePasswordLength = 20

// DevicePassword is the answer to POST /me/device-passwords. The password is shown once.
type DevicePassword struct {
	ID       event.SignInID `json:"id"`
	Password string         `json:"password"`
	// NeedsProvider says that the password works only while the user has a single sign-on in some browser.
	NeedsProvider bool `json:"needs_provider"`
}

// IssueDevicePassword makes a password for one of the user's SIP devices. That needs a fresh sign-in.
func (s *Service) IssueDevicePassword(c *FactorRequest) error {
	var asked struct {
		Name string `json:"name"`
	}
	if err := answer.Read(c.Request, &asked); err != nil {
		return err
	}
	st, user := s.cfg.Pool.State(), c.SignedIn.User
	switch {
	case s.cfg.Vault == nil:
		return chat.Refuse(chat.CodeUnsupported,
			"this server cannot store device passwords, because it has no signing_key: ask an administrator")
	case !c.SignedIn.Fresh(s.Now()):
		return chat.RefuseStale(user, "a device password")
	}
	var number [8]byte
	_, _ = rand.Read(number[:]) // it never fails
	issued := DevicePassword{
		ID:            chat.SignInIDOf(binary.BigEndian.Uint64(number[:])),
		Password:      strings.ToLower(rand.Text()[:devicePasswordLength]),
		NeedsProvider: c.SignedIn.Door == event.DoorProvider || st.DependsOnProvider(user),
	}
	secret, err := s.newSecret(st, user, issued.Password)
	if err != nil {
		return err
	}
	issue := &chatcmd.IssueDevicePassword{
		SignIn: c.SignedIn.SignIn, ID: issued.ID, Name: strings.TrimSpace(asked.Name), Sealed: secret.Sealed,
	}
	if _, err := c.Submit(issue, event.CommandID{}); err != nil {
		return err
	}
	return answer.JSON(c.Writer, http.StatusOK, issued)
}
