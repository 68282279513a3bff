package browser

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/view"
)

// passwordChange is the body of a request to change one's own password.
type passwordChange struct {
	Old string `json:"old"`
	New string `json:"new"`
}

// changePassword sets the password that the pool has for the user. That ends all the user's sign-ins, so this browser gets a new one.
func (c *call) changePassword() error {
	var in passwordChange
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	f, user := c.front, c.in.User
	st := f.cfg.Pool.State()
	switch own, kept := view.PasswordsOf(st, user); {
	case c.device.ended(st): // while the client sent the body
		return signin.ErrSignIn
	case !own && kept != "":
		return chat.Refuse(chat.CodeConflict, "your password is that of the directory %s: change it there", kept)
	case !own && st.DependsOnProvider(user):
		return chat.Refuse(chat.CodeConflict, "your account uses single sign-on, and has no password here")
	case !own:
		return chat.Refuse(chat.CodeConflict, "your account has no password here: ask an administrator for a link to choose one")
	}
	if err := f.auth.ConfirmPassword(c.w, c.r, st, user, in.Old); err != nil {
		return err
	}
	if err := f.setPassword(c.unguarded(), c.r, st, user, in.New); !commands.Breaks(err, chat.RuleEnded) {
		return err
	}
	return signin.ErrSignIn
}

// setPassword stores the password of a user who was identified against the state st, signs the browser in, and answers
// with the user.
func (f *Front) setPassword(
	w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, password string,
) error {
	if err := f.auth.SetPassword(w, r, st, user, password); err != nil {
		return err
	}
	return f.answerMe(w, user)
}

// ownSignIn is a browser, a SIP device or a bot's token of the user.
type ownSignIn struct {
	ID      event.SignInID `json:"id"`
	Door    event.Door     `json:"door"`
	Since   time.Time      `json:"since"`
	Address string         `json:"address,omitempty"` // in the network, when it began
	Client  string         `json:"client,omitempty"`
	Room    string         `json:"room,omitempty"` // name of a token's room, if the user can see it
	Current bool           `json:"current,omitempty"`
	Stops   []string       `json:"stops,omitempty"` // names of the device passwords that its end would suspend
}

// signIns answers with the user's sign-ins, the newest first.
func (c *call) signIns() error {
	st, all := c.front.cfg.Pool.State(), []ownSignIn{}
	for _, in := range slices.SortedFunc(st.SignIns(c.in.User), func(a, b chat.SignedIn) int { return cmp.Compare(b.Offset, a.Offset) }) {
		if in.Door == event.DoorLink || in.Door == event.DoorEnrolment || in.Expired(c.front.auth.Now()) {
			continue
		}
		own := ownSignIn{ID: in.SignIn, Door: in.Door, Since: in.Since.UTC(), Address: in.Address, Client: in.Client, Current: in.SignIn == c.in.SignIn}
		if r, ok := st.Room(in.ForRoom); ok && st.Rights(r.ID, in.User).See {
			own.Room = gate.RoomName(st, &r, in.User)
		}
		own.Stops = c.front.devicesStoppedBy(st, &in)
		all = append(all, own)
	}
	return answer.JSON(c.w, http.StatusOK, map[string][]ownSignIn{"sign_ins": all})
}

// endOwn ends a sign-in of the user. One that has ended before is no error.
func (c *call) endOwn() error {
	st, id := c.front.cfg.Pool.State(), event.SignInID(c.r.PathValue("id"))
	if id == c.in.SignIn {
		return c.signOut()
	}
	if _, ok := st.SignIn(c.in.User, id); ok {
		_, err := c.do(&chat.SignOut{User: c.in.User, ID: string(id)}, event.CommandID{})
		if err != nil && !errors.Is(err, chat.ErrNotFound) {
			return err
		}
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

func (c *call) me() error {
	if err := c.front.checkCapacity(c.in.User); err != nil { // a browser cannot read why its stream was refused
		return err
	}
	return answer.JSON(c.w, http.StatusOK, view.MeOf(c.front.cfg.Pool.State(), c.ticket.User))
}
