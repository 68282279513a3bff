package synthetic

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"time"

	"parley/app/internal/demo"
	"parley/internal/admin/adminapi"
)

// line is a message of a conversation.
type line struct {
	by, text  string
	title     string // of a story
	alert     bool
	file      string
	answers   bool                // the line before it
	reactions map[string][]string // who, by emoji
	pinned    bool
}

// conversations are in the order in which they are posted.
var conversations = []struct {
	room, topic string
	readers     []string // have joined it, and read all
	lines       []line
}{
	{room: "Announcements", readers: []string{"alice", "carol", "dave", "erin"}, lines: []line{
		{by: "alice", title: "Welcome to the sandbox", pinned: true, reactions: map[string][]string{"🎉": {"carol", "erin"}},
			text: "Everybody here is made up, so try what you like:\n\n- **Reply** to a message, or react to it\n- Press `Ctrl+K` to change rooms or to search\n" +
				"- Sign in as somebody else in a private window\n\nOnly presenters write in this room. The rest of us meet in #Lobby."},
		{by: "alice", alert: true, text: "The fire drill is on Friday at 10:00. Please use the stairs."},
	}},
	{room: "Board", lines: []line{
		{by: "carol", text: "This room is secret: only its members know that it exists. The archive has it like any other."},
	}},
	{room: "Operations", topic: "Release 4.12 freezes on Thursday. On call: Bob", readers: []string{"bob"}, lines: []line{
		{by: "alice", text: "Steps for the release:\n1. Freeze `main`\n2. Run the migration on the standby\n3. Switch over, one site at a time", pinned: true},
		{by: "bob", text: "The standby is ready:\n```\nNAME      READY   STATUS    RESTARTS\ngateway   3/3     Running   0\nledger    2/2     Running   0\n```"},
		{by: "bob", text: "@alice can you approve the switch? The plan is attached.", file: "switch-over.txt"},
	}},
	{room: demo.Lobby, readers: demo.Users(), lines: []line{
		{by: "erin", text: "Good morning! There is cake in the kitchen 🍰", reactions: map[string][]string{"😋": {"bob", "dave"}}},
		{by: "dave", text: "صباح الخير من مكتب دبي"},
		{by: "carol", text: "Checkout has been slow since nine. The slowest payments, minute by minute:", file: "latency.png"},
		{by: "bob", text: "Found it. The gateway gives up too early, and then tries everything again:\n```python\n" +
			"reply = pool.request(\"POST\", url,\n                     timeout=0.25)  # was 2.5\n```",
			reactions: map[string][]string{"👍": {"alice", "carol", "erin"}, "👀": {"dave"}}},
		{by: "dave", text: "That was my typo, sorry. The fix is in **4.11.3**, and the times are back to normal.", answers: true,
			reactions: map[string][]string{"🎉": {"bob", "carol"}}},
		{by: "carol", text: "@alice could you tell the support desk? Details are in #Operations."},
		{by: "alice", text: "Done. Thank you all, that was quick!"},
	}},
}

// Converse lets the demo users hold some conversations, through the chat page at an address. It does nothing if the Lobby has a
// message, or is gone. officer is the address of a compliance officer who gets items to review, or empty.
func Converse(ctx context.Context, page, officer string) (err error) {
	s := &stage{ctx: ctx, page: page, users: map[string]*http.Client{}}
	defer func() {
		err = s.err
		for user, client := range s.users {
			s.err = nil
			s.ask(user, "DELETE", "/session", nil, nil)
			client.CloseIdleConnections()
			err = errors.Join(err, s.err)
		}
	}()
	if id, last := s.room("alice", demo.Lobby); id == "" || last > 0 {
		return nil
	}
	for _, c := range conversations {
		id, _ := s.room(c.lines[0].by, c.room)
		room := "/rooms/" + id
		if c.topic != "" {
			s.ask(c.lines[0].by, "PATCH", room, map[string]any{"topic": c.topic}, nil)
		}
		var last uint64
		for i := range c.lines {
			last = s.say(room, fmt.Sprint("sandbox-", c.room, i), last, &c.lines[i])
		}
		for _, user := range c.readers {
			s.ask(user, "PUT", room+"/read", map[string]any{"id": last}, nil)
		}
	}
	if officer != "" {
		s.fillReviewQueue(officer)
	}
	return nil
}

// stage sends the requests of the users. After the first error it sends none.
type stage struct {
	ctx   context.Context
	page  string
	users map[string]*http.Client
	err   error
}

// room returns the id of a room, and that of its last message.
func (s *stage) room(user, name string) (id string, last uint64) {
	var found struct {
		Rooms []struct {
			ID, Name string
			Last     uint64
		}
	}
	s.ask(user, "GET", "/rooms?find="+url.QueryEscape(name), nil, &found)
	for _, r := range found.Rooms {
		if r.Name == name {
			return r.ID, r.Last
		}
	}
	return "", 0
}

// say posts a line after the message before, and returns its id.
func (s *stage) say(room, key string, before uint64, l *line) uint64 {
	post := map[string]any{"key": key, "text": l.text, "story": l.title != "", "title": l.title, "alert": l.alert}
	if l.answers {
		post["reply_to"] = before
	}
	if l.file != "" {
		content := []byte("1. Stop the jobs of the night.\n2. Promote the standby.\n3. Send a test payment.\n")
		if strings.HasSuffix(l.file, ".png") {
			content = chart()
		}
		var upload struct{ File json.RawMessage }
		s.ask(l.by, "POST", fmt.Sprintf("%s/files/%s?name=%s&size=%d", room, key, l.file, len(content)), content, &upload)
		post["files"] = []json.RawMessage{upload.File}
	}
	var posted struct{ ID uint64 }
	s.ask(l.by, "POST", room+"/posts", post, &posted)
	s.ask(l.by, "PUT", room+"/read", map[string]any{"id": posted.ID}, nil)
	for emoji, users := range l.reactions {
		for _, user := range users {
			s.ask(user, "PUT", fmt.Sprintf("%s/posts/%d/reactions/%s", room, posted.ID, url.PathEscape(emoji)), nil, nil)
		}
	}
	if l.pinned {
		s.ask(l.by, "PUT", fmt.Sprintf("%s/pins/%d", room, posted.ID), nil, nil)
	}
	return posted.ID
}

// ask sends a request of a user, who signs in first. A body of bytes is sent as it is, any other as JSON.
func (s *stage) ask(user, method, path string, in, out any) {
	if s.err == nil && s.users[user] == nil {
		jar, _ := cookiejar.New(nil) // never fails
		s.users[user] = &http.Client{Jar: jar, Timeout: time.Minute, Transport: new(http.Transport)}
		s.ask(user, "POST", "/session", map[string]string{"address": user, "password": demo.Password}, nil)
	}
	if s.err != nil {
		return
	}
	if err := s.send(user, method, path, in, out); err != nil {
		s.err = fmt.Errorf("%s %s as %s: %w", method, path, user, err)
	}
}

func (s *stage) send(user, method, path string, in, out any) (err error) {
	body, raw := in.([]byte)
	if !raw && in != nil {
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	ofConsole := strings.HasPrefix(path, adminapi.Prefix)
	if !ofConsole {
		path = "/chat/v1" + path
	}
	req, err := http.NewRequestWithContext(s.ctx, method, s.page+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if ofConsole {
		req.Header.Set("Parley-User", user)
	}
	if !raw {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := s.users[user].Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close() //nolint:errcheck // read only
	answer, err := io.ReadAll(res.Body)
	switch {
	case err != nil:
		return err
	case res.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s: %s", res.Status, bytes.TrimSpace(answer))
	case out == nil:
		return nil
	}
	return json.Unmarshal(answer, out)
}

// chart returns a PNG with bars that grow at the end.
func chart() []byte {
	const width, height, margin, pitch = 768, 200, 24, 30
	img := image.NewRGBA(image.Rect(0, 0, width, height))
	fill := func(r image.Rectangle, c color.RGBA) { draw.Draw(img, r, image.NewUniform(c), image.Point{}, draw.Src) }
	fill(img.Bounds(), color.RGBA{248, 249, 252, 255})
	for y := margin; y <= height-margin; y += (height - 2*margin) / 4 {
		fill(image.Rect(margin, y, width-margin, y+2), color.RGBA{222, 226, 235, 255})
	}
	for i, bar := range []int{30, 34, 28, 36, 32, 38, 30, 27, 35, 33, 40, 31, 36, 29, 34, 42, 88, 124, 140, 131, 148, 137, 150, 144} {
		c := color.RGBA{92, 135, 224, 255}
		if bar > height/4 {
			c = color.RGBA{226, 96, 84, 255}
		}
		fill(image.Rect(margin+i*pitch+4, height-margin-bar, margin+(i+1)*pitch-4, height-margin), c)
	}
	var out bytes.Buffer
	_ = png.Encode(&out, img) // a buffer does not fail
	return out.Bytes()
}
