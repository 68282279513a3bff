package browser

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"strings"

	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/webhook"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hook"
)

// BotPrefix begins the path of requests by programs. Other than those of the page, they do not change
// (docs/administer/bots.md).
const BotPrefix = "/bots/v1"

// botRoomPrefix begins the paths that name their room. The token of one room uses them without that part.
const botRoomPrefix = BotPrefix + "/rooms/{room}"

var botUploads = []string{"POST " + BotPrefix + "/files", "POST " + botRoomPrefix + "/files"}

// botRoutes are for programs with a token, which is for one room or for all rooms of an account.
func (f *Front) botRoutes(mux *routes) {
	issue := func(pattern string, issueToken func(http.ResponseWriter, *http.Request) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if err := issueToken(w, r); err != nil {
				answer.Fail(w, r, f.cfg.Logger, err)
			}
		})
	}
	issue("POST "+botRoomPrefix+"/token", f.issueToken)
	issue("POST "+BotPrefix+"/token", f.issueAccountToken)
	withToken := func(pattern string, handle func(*call) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { f.serveBot(w, r, botToken(r), handle) })
	}
	withToken("DELETE "+BotPrefix+"/token", (*call).revokeToken)
	withToken("GET "+BotPrefix+"/messages", inTokenRoom((*call).botListen))
	withToken("GET "+BotPrefix+"/events", forAccount((*call).botEvents))
	withToken("GET "+BotPrefix+"/rooms", forAccount(asRoomList((*call).botRooms)))
	withToken("POST "+BotPrefix+"/direct", forAccount((*call).botOpenDirect))
	withToken("GET "+BotPrefix+"/search", forAccount(asSearch((*call).searchMessages)))
	withToken("GET "+BotPrefix+"/files/{file}/{name}", forAccount(inTurn(admission.Read, (*call).download)))
	withToken("GET "+botRoomPrefix+"/members", forAccount(inNamedRoom(inTurn(admission.Search, (*call).botMembers))))
	for _, r := range []struct {
		method, path string
		handle       func(*call) error
	}{
		{"POST", "/messages", (*call).botPost},
		{"POST", "/files", (*call).botUpload},
		{"PUT", "/messages/{message}", (*call).botCorrect},
		{"DELETE", "/messages/{message}", (*call).botWithdraw},
		{"GET", "/messages/{message}/thread", inTurn(admission.Read, (*call).readThread)},
		{"PUT", "/messages/{message}/reactions/{emoji}", (*call).react},
		{"DELETE", "/messages/{message}/reactions/{emoji}", (*call).react},
		{"GET", "/history", inTurn(admission.Read, (*call).readSome)},
		{"GET", "/pins", (*call).botPins},
		{"PUT", "/pins/{message}", (*call).pin},
		{"DELETE", "/pins/{message}", (*call).pin},
	} {
		withToken(r.method+" "+BotPrefix+r.path, inTokenRoom(r.handle))
		withToken(r.method+" "+botRoomPrefix+r.path, forAccount(inNamedRoom(r.handle)))
	}
}

// serveBot handles a request with a token.
func (f *Front) serveBot(w http.ResponseWriter, r *http.Request, token string, handle func(*call) error) {
	f.serve(&call{front: f, w: w, r: r}, event.DoorBot, token, func(c *call) error {
		if c.in.Door != event.DoorBot {
			return errToken
		}
		if c.in.OnlyPosts() && r.Method != http.MethodPost && r.URL.Path != BotPrefix+"/token" {
			return chat.Refuse(chat.CodeForbidden, "an incoming webhook can only post: use the token of a bot")
		}
		return handle(c)
	})
}

// inTokenRoom returns a handler that works in the room of the request's token.
func inTokenRoom(handle func(*call) error) func(*call) error {
	return func(c *call) error {
		if c.in.ForRoom == "" {
			return chat.Refuse(chat.CodeInvalid,
				"this token is for all rooms: begin the path with %s/rooms/ROOM, or listen at %[1]s/events", BotPrefix)
		}
		c.r.SetPathValue("room", string(c.in.ForRoom))
		return handle(c)
	}
}

// inNamedRoom returns a handler whose path can have the name of a room in the place of its id.
func inNamedRoom(handle func(*call) error) func(*call) error {
	return func(c *call) error {
		st, named := c.front.cfg.Pool.State(), c.r.PathValue("room")
		if r, ok := st.RoomByName(named); ok && !event.IsGUID(strings.ToLower(named)) {
			c.r.SetPathValue("room", string(r.ID))
		}
		return handle(c)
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

	Webhook string `json:"webhook"` // the address for systems that post to Slack or Teams. It contains the token
}

// issueToken gives a user who sends the password a token for a room. It is valid until it is revoked or the user's access ends.
func (f *Front) issueToken(w http.ResponseWriter, r *http.Request) error {
	if err := answer.FillPath(r); err != nil {
		return err
	}
	name, password, _ := r.BasicAuth()
	st := f.cfg.Pool.State()
	user, scheme, err := f.auth.Identify(w, r, st, event.DoorBot, name, password)
	if err != nil {
		return err
	}
	if err := f.auth.CheckOpen(st, user); err != nil {
		return err
	}
	room, ok := st.Room(event.RoomID(strings.ToLower(r.PathValue("room"))))
	if !ok {
		room, ok = st.RoomByName(r.PathValue("room"))
	}
	if !ok || !st.Rights(room.ID, user).Join {
		f.reportAttempt(user, room.ID)
		if !st.Enabled(user) {
			f.cfg.SignIns.Refused(event.DoorBot, event.CauseNotEnabled, user, r.RemoteAddr)
		}
		return chat.Refuse(chat.CodeNotFound, "there is no room %q that %s may enter", r.PathValue("room"), user.Address())
	}
	t, err := f.auth.BeginToken(r, st, user, &chat.SignIn{Door: event.DoorBot, Scheme: scheme, Room: room.ID})
	if err != nil {
		return err
	}
	issued := Token{Token: t.String(), Room: room.ID, Name: room.Info.Name, Webhook: f.webhookURL(r, t.String())}
	return answer.JSON(w, http.StatusCreated, issued)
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

// botMessage reads the body, in any form of package hook. The key is that of the header, if there is one: a program may
// send a field "key" that means something else.
func (c *call) botMessage() (*Post, error) {
	body, err := io.ReadAll(c.r.Body)
	if err != nil {
		return nil, err
	}
	got, err := hook.Read(hook.Request{
		Body:        body,
		ContentType: answer.ContentType(c.r),
		Markup:      c.r.URL.Query().Get("markup"),
		Webhook:     isWebhook(c.r),
	})
	if errors.Is(err, hook.ErrFileInForm) {
		return nil, chat.Refuse(chat.CodeInvalid, "%v; %s", err, c.uploadAdvice())
	}
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	c.warnOfIgnoredChannel(got.Channel)
	in := &Post{Text: got.Text, Alert: got.Alert, Story: got.Title != "", Title: got.Title, fromBot: true}
	in.ReplyTo, in.ThreadOnly = got.ReplyTo, got.ThreadOnly
	for _, f := range got.Files {
		in.Files = append(in.Files, view.File{ID: event.FileID(f.ID), Name: f.Name})
	}
	limits := c.front.cfg.Pool.State().Limits()
	if !in.Story && (got.Composed || isWebhook(c.r)) && uint64(len(in.Text)) > limits.MessageSizeLimit {
		in.Story = true
		in.Text, in.Title = webhook.AsStory(in.Text, int(limits.StorySizeLimit))
	}
	in.Key = cmp.Or(c.r.Header.Get("Idempotency-Key"), got.Key, rand.Text())
	return in, nil
}

// uploadAdvice names the routes with which the token of a request can share a file.
func (c *call) uploadAdvice() string {
	const advice = "upload each one first, with POST " + BotPrefix
	switch {
	case isWebhook(c.r): // it ignores the files that a message names
		return advice + "/files, and send the message with POST " + BotPrefix + "/messages"
	case c.in.ForRoom == "":
		return advice + "/rooms/ROOM/files"
	}
	return advice + "/files"
}
