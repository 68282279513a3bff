package browser

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"strings"

	"parley/internal/doors/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/answer"
)

// BotPrefix begins the path of requests by programs. Other than those of the page, they do not change (docs/bots.md).
const BotPrefix = "/bots/v1"

// botRoutes are for programs with a token, which is for one room.
func (f *Front) botRoutes(mux *routes) {
	mux.HandleFunc("POST "+BotPrefix+"/rooms/{room}/token", func(w http.ResponseWriter, r *http.Request) {
		if err := f.issueToken(w, r); err != nil {
			answer.Fail(w, r, f.cfg.Logger, err)
		}
	})
	for pattern, handle := range map[string]func(*call) error{
		"POST " + BotPrefix + "/messages": (*call).botPost,
		"GET " + BotPrefix + "/messages":  (*call).botListen,
		"DELETE " + BotPrefix + "/token":  (*call).revokeToken,

		"PUT " + BotPrefix + "/messages/{message}":    (*call).botCorrect,
		"DELETE " + BotPrefix + "/messages/{message}": (*call).botWithdraw,

		"PUT " + BotPrefix + "/messages/{message}/reactions/{emoji}":    (*call).react,
		"DELETE " + BotPrefix + "/messages/{message}/reactions/{emoji}": (*call).react,
		"GET " + BotPrefix + "/history":                                 inTurn(admission.Read, (*call).readSome),
		"GET " + BotPrefix + "/pins":                                    (*call).botPins,
		"PUT " + BotPrefix + "/pins/{message}":                          (*call).pin,
		"DELETE " + BotPrefix + "/pins/{message}":                       (*call).pin,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			f.serve(&call{front: f, w: w, r: r}, event.DoorBot, botToken(r), func(c *call) error {
				if c.in.ForRoom == "" {
					return errToken
				}
				r.SetPathValue("room", string(c.in.ForRoom))
				return handle(c)
			})
		})
	}
}

var errToken = &chat.Refusal{Code: answer.CodeUnauthenticated, Text: "the token is missing, unknown or revoked; send Authorization: Bearer TOKEN"}

// botToken returns the token of a request. Systems that can only be told an address have it there.
func botToken(r *http.Request) string {
	if scheme, token, ok := strings.Cut(r.Header.Get("Authorization"), " "); ok && strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(token)
	}
	return r.URL.Query().Get("token")
}

// Token lets a program post to a room and listen to it, in the name of a user.
type Token struct {
	Token string       `json:"token"`
	Room  event.RoomID `json:"room"`
	Name  string       `json:"name"` // of the room
}

// issueToken gives a user who sends the password a token for a room. It is valid until it is revoked or the user's access ends.
func (f *Front) issueToken(w http.ResponseWriter, r *http.Request) error {
	name, password, _ := r.BasicAuth()
	st := f.cfg.Pool.State()
	user, scheme, err := f.identify(w, r, st, event.DoorBot, name, password)
	if err != nil {
		return err
	}
	room, ok := st.Room(event.RoomID(strings.ToLower(r.PathValue("room"))))
	if !ok {
		room, ok = st.RoomByName(r.PathValue("room"))
	}
	if !ok || !st.Rights(room.ID, user).Join {
		if !st.Enabled(user) {
			f.cfg.SignIns.Refused(event.DoorBot, event.CauseNotEnabled, user, r.RemoteAddr)
		}
		return chat.Refuse(chat.CodeNotFound, "there is no room %q that %s may enter", r.PathValue("room"), user.Address())
	}
	t, err := f.begin(r, st, user, &chat.SignIn{Door: event.DoorBot, Scheme: scheme, Room: room.ID})
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusCreated, Token{t.String(), room.ID, room.Info.Name})
}

func (c *call) revokeToken() error {
	if err := c.endSignIn(); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// botPost posts the body.
func (c *call) botPost() error {
	in, err := c.botMessage()
	if err != nil {
		return err
	}
	return c.postMessage(in)
}

// botCorrect replaces a message by the body.
func (c *call) botCorrect() error {
	in, err := c.botMessage()
	if err != nil {
		return err
	}
	return c.replace(in, false)
}

// botWithdraw takes a message back.
func (c *call) botWithdraw() error {
	return c.replace(&Post{Key: cmp.Or(c.r.Header.Get("Idempotency-Key"), rand.Text())}, true)
}

// botMessage reads the body: JSON as from the page, or anything else as text. The key is that of the header, if there is one: a hook
// may have a field "key" that means something else.
func (c *call) botMessage() (*Post, error) {
	body, err := io.ReadAll(c.r.Body)
	if err != nil {
		return nil, err
	}
	var in struct {
		Post
		Key any `json:"key"`
	}
	if t, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); t == "application/json" {
		if err := json.Unmarshal(body, &in); err != nil { // other fields are for other systems
			return nil, chat.Refuse(chat.CodeInvalid, "the JSON of the request is not valid: %v", err)
		}
	} else {
		in.Text = strings.TrimRight(string(body), "\r\n")
	}
	field, isText := in.Key.(string)
	switch header := c.r.Header.Get("Idempotency-Key"); {
	case header != "":
		in.Post.Key, in.field = header, field
	case in.Key != nil && !isText:
		return nil, chat.Refuse(chat.CodeInvalid, "the field key is not a string; if it means something else, send the header Idempotency-Key")
	default:
		in.Post.Key = cmp.Or(field, rand.Text())
	}
	return &in.Post, nil
}
