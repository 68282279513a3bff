package node

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/browser"
)

const (
	doorsDomain   = "contoso.test"
	doorsRealm    = "CONTOSO.TEST"
	doorsService  = "sip/chat.contoso.test"
	firstPassword = "the first one"
	otherPassword = "another one"

	newUser     = `POST /users {"user":"{user}","password":"` + firstPassword + `"}`
	makeAuditor = `PATCH /admins/{user}@` + doorsDomain + ` {"roles":{"set":["auditor"]}}`
)

// doorHouse is the pool of TestEveryDoor. Its nodes ask everybody for a proof.
type doorHouse struct {
	*trio
	keytab   *keytab.Keytab
	https    map[*Node]*http.Transport
	boss     string // token of an administrator
	deputy   string // of another one, who approves crossings
	vault    *scene // the room that the feed delivers
	known    sync.Map
	replayed chan struct{} // has an element for each request that reads the whole log, of which a node takes only two
}

// A mark is a text that is in one message or file.
type mark struct {
	text   string
	stored chan struct{} // closed when the fields below are set
	room   event.RoomID
	offset event.Offset
	id     uint64
	file   event.FileID
}

func newDoorHouse(t *testing.T, nodes int) *doorHouse {
	return newLoggingDoorHouse(t, nodes, slog.New(slog.DiscardHandler))
}

func newLoggingDoorHouse(t *testing.T, nodes int, logger *slog.Logger) *doorHouse {
	h := &doorHouse{keytab: keytab.New(), https: map[*Node]*http.Transport{}, boss: rand.Text(), deputy: rand.Text(), replayed: make(chan struct{}, 2)}
	file := filepath.Join(t.TempDir(), "keytab")
	if err := h.keytab.AddEntry(doorsService, doorsRealm, rand.Text(), time.Unix(1, 0), 2, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
		t.Fatal(err)
	}
	if b, err := h.keytab.Marshal(); err != nil || os.WriteFile(file, b, 0o600) != nil {
		t.Fatal("the keytab cannot be written: ", err)
	}
	bucket := config.S3{Endpoint: s3test.NewLocked(t).URL, Bucket: s3test.Bucket, Region: "us-east-1", AccessKey: "key", SecretKeyFile: filepath.Join(t.TempDir(), "secret")}
	if err := os.WriteFile(bucket.SecretKeyFile, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	h.trio = newPool(t, nodes, logger, func(c *config.Config) {
		c.SIP.LoopbackWithoutChallenge, c.SIP.KerberosKeytab, c.LockedBuckets = false, file, []config.S3{bucket}
	})
	for _, n := range h.nodes {
		trust := n.identity.PeerClient(n.cfg.Node).Clone()
		trust.Certificates, trust.GetClientCertificate = nil, nil
		h.https[n] = &http.Transport{TLSClientConfig: trust, MaxIdleConnsPerHost: 100}
		t.Cleanup(h.https[n].CloseIdleConnections)
	}
	all, _ := roles.Of(string(roles.Administrator))
	for who, token := range map[event.Principal]string{"admin:boss": h.boss, "admin:deputy": h.deputy} {
		sum := sha256.Sum256([]byte(token))
		out, err := h.nodes[0].Do(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: &chat.IssueToken{Admin: who, SHA256: sum[:], Roles: all}})
		if err != nil {
			t.Fatal(err)
		}
		h.await(t, out.Offset)
	}

	v := h.scene(t, "vault", "")
	v.must(`POST /policies {"identity":"off","enable_persistent_chat":false}`,
		fmt.Sprintf(`PUT /feeds/{feed} {"adapter":"jsonl","rooms":["{name}"],"kinds":["posted"],"every":"0s","options":{"bucket":%q,"lock":"1d"}}`, s3test.Bucket))
	v.marks[archived] = v.post(archived)
	until(t, "the delivery", func() bool {
		f, _ := h.nodes[0].views.State().Feed("archive")
		return f.Receipt >= v.marks[archived].offset
	})
	v.must(`POST /feeds/{feed}/pause {}`)
	var p struct {
		Proof struct {
			First, Last, End uint64
			Size             uint64 `json:"tree_size"`
		}
	}
	v.decode(v.must(`GET /feeds/{feed}/proof?texts=true`), &p)
	v.names["{proven}"] = fmt.Sprintf("from=%d&to=%d&end=%d&size=%d", p.Proof.First, p.Proof.Last, p.Proof.End, p.Proof.Size)
	h.vault = v
	return h
}

// await waits until all nodes and their clients have an event.
func (h *doorHouse) await(t *testing.T, at event.Offset) {
	for _, n := range h.nodes {
		if err := n.admin().Await(t.Context(), at); err != nil {
			t.Fatal(err)
		}
	}
}

func (h *doorHouse) furthest() *Node {
	return slices.MaxFunc(h.nodes, func(a, b *Node) int { return cmp.Compare(a.log.Head().Offset, b.log.Head().Offset) })
}

// head returns an offset that is not before any event that a node has answered with.
func (h *doorHouse) head() (at event.Offset) {
	for _, n := range h.nodes {
		at = max(at, n.log.Head().Offset)
	}
	return at
}

// A scene is a room with its category, a writer who fills it with marks, and a user who wants them.
type scene struct {
	*doorHouse
	t            *testing.T
	names        map[string]string // for the braces in requests
	user         event.Principal
	room         event.RoomID
	uri, address string
	start        event.Offset
	writer       http.CookieJar
	marks        map[string]*mark
	records      map[event.Offset]bool // that say that marks of the room were read

	proxy    string // address
	impostor *phone // has the user's address on the proxy's connection, and no password
}

// scene makes a room. access has its fields that let the user in.
func (h *doorHouse) scene(t *testing.T, name, access string) *scene {
	s := &scene{doorHouse: h, t: t, user: event.UserPrincipal(name + "@" + doorsDomain), start: h.head(), marks: map[string]*mark{}, records: map[event.Offset]bool{},
		names: map[string]string{"{name}": name, "{user}": name, "{writer}": name + "writer", "{category}": name + "category", "{group}": name + "group", "{feed}": "archive",
			"{rival}": name + "rival", "{rivals}": name + "rivals", "{tomorrow}": time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339),
			"{began}": time.Now().UTC().Format(time.RFC3339Nano)}}
	s.names["{start}"] = fmt.Sprint(s.start)
	if h.vault != nil {
		s.marks[archived], s.names["{proven}"] = h.vault.marks[archived], h.vault.names["{proven}"]
	}
	var room struct{ ID event.RoomID }
	s.decode(s.must(newUser, makeAuditor, `POST /users {"user":"{writer}","display_name":"Writer","password":"`+firstPassword+`"}`,
		`POST /groups {"name":"{group}","members":{"add":["{user}"]}}`,
		`POST /categories {"name":"{category}","file_upload":true,"direct_conversations":true,"allowed_members":{"add":["{user}","{writer}","{group}"]},"creators":{"add":["{user}"]}}`,
		`POST /rooms {"name":"{name}","category":"{category}",`+cmp.Or(access, member)+`}`), &room)
	s.room, s.uri, s.address = room.ID, chat.RoomURI(doorsDomain, room.ID), chat.RoomAddress(doorsDomain, room.ID)
	s.names["{room}"] = string(room.ID)

	s.writer = s.mustSignIn(s.names["{writer}"])
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 2, 2))); err != nil {
		t.Fatal(err)
	}
	s.post("first")
	files := s.upload(aFile, "a.txt", "the file has ") + "," + s.upload(aPicture, "a.png", picture.String())
	s.marks[aMessage] = s.write(aMessage, "POST", "", `,"files":[`+files+`]`)
	s.marks[aCorrection] = s.write(aCorrection, "PUT", "/1", "")
	s.names["{posted}"], s.names["{then}"] = fmt.Sprint(s.marks[aCorrection].offset), time.Now().UTC().Format(time.RFC3339Nano)
	return s
}

var braces = regexp.MustCompile(`\{[a-z_]+\}`)

func (s *scene) fill(text string) string {
	return braces.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(s.names[name], name) })
}

type reply struct {
	status int
	text   string
}

// send sends a request with cookies or a token.
func (s *scene) send(n *Node, jar http.CookieJar, token, method, path, body string, header ...string) *http.Response {
	r, err := http.NewRequestWithContext(s.t.Context(), method, "https://"+n.Addresses().HTTPS+s.fill(path), strings.NewReader(s.fill(body)))
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	resp, err := (&http.Client{Transport: s.https[n], Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}).Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	return resp
}

// request is send, and reads the answer.
func (s *scene) request(n *Node, jar http.CookieJar, token, method, path, body string, header ...string) reply {
	resp := s.send(n, jar, token, method, path, body, header...)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		s.t.Fatalf("%s %s: %v", method, path, err)
	}
	return reply{resp.StatusCode, string(b)}
}

// split returns the parts of "METHOD PATH BODY".
func split(request string) (method, path, body string) {
	method, path, _ = strings.Cut(request, " ")
	path, body, _ = strings.Cut(path, " ")
	return method, path, body
}

// try gives a request to the admin API.
func (s *scene) try(request string) reply {
	method, path, body := split(request)
	token := s.boss
	if strings.HasSuffix(path, "/approve") {
		token = s.deputy
	}
	return s.request(s.nodes[0], nil, token, method, adminapi.Prefix+path, body)
}

// must gives requests to the admin API, and returns the last answer.
func (s *scene) must(requests ...string) (r reply) {
	for _, request := range requests {
		if r = s.try(request); r.status >= 300 {
			s.t.Fatalf("%s: %s", s.fill(request), r.text)
		}
	}
	s.await(s.t, s.nodes[0].views.State().Offset())
	return r
}

func (s *scene) decode(r reply, into any) {
	if err := json.Unmarshal([]byte(r.text), into); err != nil || r.status >= 300 {
		s.t.Fatalf("%d %s: %v", r.status, r.text, err)
	}
}

// signIn returns the cookies of a browser, also if it was refused.
func (s *scene) signIn(n *Node, user, password string) http.CookieJar {
	jar, err := cookiejar.New(nil)
	if err != nil {
		s.t.Fatal(err)
	}
	s.request(n, jar, "", "POST", browser.Prefix+"/session", fmt.Sprintf(`{"address":%q,"password":%q}`, user, password))
	return jar
}

// mustSignIn returns the cookies of a browser that has signed in. It tries again while the node is busy, or throttles
// the account because it was tried while it did not exist.
func (s *scene) mustSignIn(user string) http.CookieJar {
	jar, err := cookiejar.New(nil)
	if err != nil {
		s.t.Fatal(err)
	}
	credentials := fmt.Sprintf(`{"address":%q,"password":%q}`, user, firstPassword)
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		r := s.request(s.nodes[0], jar, "", "POST", browser.Prefix+"/session", credentials)
		if r.status < http.StatusMultipleChoices {
			return jar
		}
		temporary := r.status == http.StatusTooManyRequests || r.status == http.StatusServiceUnavailable
		if !temporary || time.Now().After(deadline) {
			s.t.Fatalf("%s cannot sign in: %d %s", user, r.status, r.text)
		}
	}
}

var marked = regexp.MustCompile(`mark-[a-z0-9]+-[a-z]+-end`)

// newMark returns a mark. The caller closes stored.
func (s *scene) newMark(name string) *mark {
	m := &mark{text: "mark-" + s.names["{name}"] + "-" + name + "-end", room: s.room, stored: make(chan struct{})}
	s.known.Store(m.text, m)
	return m
}

// marksIn returns the marks of all scenes that are in a text.
func (s *scene) marksIn(text string) (found []*mark) {
	for _, name := range marked.FindAllString(text, -1) {
		if m, ok := s.known.Load(name); ok && !slices.Contains(found, m.(*mark)) {
			<-m.(*mark).stored
			found = append(found, m.(*mark))
		}
	}
	return found
}

// post posts a mark, and returns nil if the room takes no messages.
func (s *scene) post(name string) *mark {
	if r, ok := s.nodes[0].views.State().Room(s.room); !ok || r.Info.Disabled || s.nodes[0].views.State().Frozen(s.room) {
		return nil
	}
	return s.write(name, "POST", "", "")
}

// write posts or corrects a message that mentions the user. more are further fields.
func (s *scene) write(name, method, which, more string) *mark {
	m := s.newMark(name)
	defer close(m.stored)
	var c browser.Committed
	s.decode(s.request(s.nodes[0], s.writer, "", method, browser.Prefix+"/rooms/{room}/posts"+which,
		fmt.Sprintf(`{"key":%q,"text":"news for @{user}: %s"%s}`, name, m.text, more)), &c)
	m.id, m.offset = c.ID, c.Offset
	s.await(s.t, c.Offset)
	return m
}

// joinThread lets the user reply to aMessage.
func (s *scene) joinThread() {
	jar := s.mustSignIn(s.names["{user}"])
	reply := fmt.Sprintf(`{"key":"thread%d","text":"a reply","reply_to":%d}`, s.head(), s.marks[aMessage].id)
	s.request(s.nodes[0], jar, "", "PUT", browser.Prefix+"/rooms/{room}/mark", `{"joined":true}`) // as the page does
	var c browser.Committed
	s.decode(s.request(s.nodes[0], jar, "", "POST", browser.Prefix+"/rooms/{room}/posts", reply), &c)
	s.await(s.t, c.Offset)
}

// upload stores a file that ends with a mark, and returns it as a message has it.
func (s *scene) upload(name, file, begin string) string {
	m := s.newMark(name)
	defer close(m.stored)
	from := s.head()
	var u browser.Upload
	s.decode(s.request(s.nodes[0], s.writer, "", "POST", fmt.Sprintf("%s/rooms/{room}/files/%s?name=%s&size=%d", browser.Prefix, name, file, len(begin+m.text)), begin+m.text), &u)
	for _, e := range s.eventsOf(event.UserPrincipal(s.names["{writer}"]+"@"+doorsDomain), from) {
		if e.Kind() == event.KindFileUploaded {
			m.offset = e.Offset
		}
	}
	m.file, s.marks[name], s.names["{"+name+"}"] = u.File.ID, m, string(u.File.ID)
	return fmt.Sprintf(`{"id":%q,"name":%q}`, m.file, file)
}

// eventsOf returns what somebody has done from an offset on. It does not wait: a record must precede its answer.
func (s *scene) eventsOf(who event.Principal, from event.Offset) []event.Envelope {
	return auditlog.From(s.t, s.furthest().log, from).Where(func(e event.Envelope) bool { return e.By == who }).Now()
}
