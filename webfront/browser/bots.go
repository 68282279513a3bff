package browser

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"parley/internal/doors/admission"
	"parley/internal/written/hook"
	"parley/internal/written/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/answer"
)

// BotPrefix begins the path of requests by programs. Other than those of the page, they do not change (docs/bots.md).
const BotPrefix = "/bots/v1"

const botUploadRoute = "POST " + BotPrefix + "/files"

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
		botUploadRoute:                    (*call).botUpload,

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
	if err := answer.FillPath(r); err != nil {
		return err
	}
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

// botUpload receives a whole file, which a message can then name.
func (c *call) botUpload() error {
	q := c.r.URL.Query()
	if c.r.ContentLength < 0 || q.Get("name") == "" {
		return chat.Refuse(chat.CodeInvalid, "send the file as the body, with the header Content-Length, and its name in the address: ?name=report.pdf")
	}
	c.r.URL.RawQuery = url.Values{"name": {q.Get("name")}, "size": {strconv.FormatInt(c.r.ContentLength, 10)}}.Encode()
	c.r.SetPathValue("key", cmp.Or(c.r.Header.Get("Idempotency-Key"), rand.Text()))
	return c.upload()
}

// botMessage reads the body, in any form of package hook. The key is that of the header, if there is one: a hook may have a field "key" that
// means something else.
func (c *call) botMessage() (*Post, error) {
	body, err := io.ReadAll(c.r.Body)
	if err != nil {
		return nil, err
	}
	got, err := hook.Read(body, c.r.Header.Get("Content-Type"), c.r.URL.Query().Get("markup"))
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	var in struct {
		Post
		Key   any `json:"key"` // hooks have such fields of other types
		Story any `json:"story"`
		Title any `json:"title"`
	}
	if got.JSON != nil {
		if err := json.Unmarshal(got.JSON, &in); err != nil { // other fields are for other systems
			return nil, chat.Refuse(chat.CodeInvalid, "the JSON of the request is not valid: %v", err)
		}
	}
	if in.Text = got.Text; in.Story == true {
		in.Post.Story = true
		in.Post.Title, _ = in.Title.(string)
	} else if got.Composed {
		in.fit(c.front.cfg.Pool.State().Limits())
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

// fit makes a story of a text that is too long for a message, and cuts it if need be. Monitoring systems do not repeat what is refused, and
// their longest notices come when most is broken.
func (p *Post) fit(l event.ConfigurationInfo) {
	if uint64(len(p.Text)) <= l.MessageSizeLimit {
		return
	}
	line, _, _ := strings.Cut(p.Text, "\n")
	p.Story, p.Title = true, cmp.Or(shortened(strings.Join(strings.Fields(spans.Plain(line)), " "), 120), "…")
	p.Text = shortened(p.Text, int(l.StorySizeLimit))
}

func shortened(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:max(0, bytes-len("…"))], "") + "…"
}
