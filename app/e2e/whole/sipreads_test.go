package whole

// This file compares the history that SIP clients get with their recorded reads. It needs a real node, because only
// that orders a room by time.

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// A readingRoom is a pool in which bob writes to a room, and ann reads it.
type readingRoom struct {
	t    testing.TB
	pool *pooltest.Pool
	id   string
	bob  *pooltest.Client
}

func newReadingRoom(t testing.TB) *readingRoom {
	r := &readingRoom{t: t, pool: pooltest.New(t, pooltest.Options{Program: *program, Config: pooltest.Config{
		"limits.posts_per_minute": 0, "limits.reads_per_minute": 0, "limits.changes_per_minute": 0,
	}})}
	for _, name := range []string{"ann", "bob"} {
		r.pool.Admin().Must(`POST /users {"user":%q,"password":%q}`, name, pooltest.Password)
	}
	r.pool.Admin().Must(`POST /categories {"name":"Office","allowed_members":{"set":["*"]}}`)
	r.moveTo("Desk")
	return r
}

// moveTo creates a room, in which bob writes from now on.
func (r *readingRoom) moveTo(name string) {
	created := r.pool.Admin().Must(`POST /rooms {"name":%q,"category":"Office","members":{"add":["ann","bob"]}}`, name)
	r.id, r.bob = pooltest.Decode[struct{ ID string }](r.t, created).ID, nil
}

func (r *readingRoom) post(count, bytes int) {
	if r.bob == nil {
		r.bob, _ = r.pool.Bot(r.pool.Nodes[0], "bob", pooltest.Password, "")
	}
	for range count {
		r.bob.Must(`POST /rooms/%s/messages {"text":%q}`, r.id, strings.Repeat("x", bytes))
	}
}

// importOld imports messages whose ids are not in the order of their times.
func (r *readingRoom) importOld(count, bytes int) {
	rows := []string{`{"row":"header","format":"parley-data","version":1,"domain":"old.test","level":"all"}`}
	for i := range count {
		rows = append(rows, fmt.Sprintf(`{"row":"message","room":%q,"message_id":%d,"author":"sip:bob@%s",`+
			`"posted_at":"2020-01-01T00:00:%02dZ","text":%q}`,
			r.id, 1000+i, pooltest.Domain, i*7%count, strings.Repeat("y", bytes)))
	}
	file := filepath.Join(r.t.TempDir(), "old.jsonl")
	if err := os.WriteFile(file, []byte(pooltest.ImportFile(rows...)), 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.pool.MustRun("data", "import", file, "--force")
}

func (r *readingRoom) restore() {
	backup := filepath.Join(r.t.TempDir(), "backup")
	r.pool.MustRun("backup", "create", backup)
	r.pool.Kill()
	r.pool, r.bob = r.pool.Restore(backup, "--signing-key", filepath.Join(r.pool.Dir, "pool.key")), nil
	r.pool.Start()
	r.pool.MustRun("pool", "resume", "--force")
}

func (r *readingRoom) client(machine string, program sipProgram) *pooltest.ChatClient {
	return r.pool.ChatClient(r.pool.Nodes[0], siptest.Options{User: "ann", Epid: machine, UserAgent: string(program)})
}

// ask gives a command, and compares the messages of its reply with those that its recorded reads name.
func (r *readingRoom) ask(c *pooltest.ChatClient, envelope uint64, command string, query xccos.BCQ,
) (sent []uint64, reply *xccos.Data) {
	r.t.Helper()
	before := r.pool.Settle()
	c.SendItem(envelope, xccos.Item{Kind: xccos.Cmd, ID: command, Data: historyOf(&room{id: r.id}, query)})
	item := c.ReplyTo(envelope)
	if item == nil || item.Code != 200 {
		r.t.Fatalf("%s: %+v, %v", command, item, c.Err())
	}
	for _, post := range item.Data.Chans[0].Posts {
		sent = append(sent, post.ChatID)
	}
	if recorded := r.recordedAfter(before); !slices.Equal(recorded, slices.Sorted(slices.Values(sent))) {
		r.t.Errorf("%s: %v are sent, and the audit log has reads of %v", command, sent, recorded)
	}
	return sent, item.Data
}

// readOn asks for pages until a reply says that there are no more. It returns their messages, ascending.
func (r *readingRoom) readOn(c *pooltest.ChatClient, query xccos.BCQ) (all []uint64) {
	for {
		sent, reply := r.ask(c, c.NextEnv(), xccos.CmdBCByMsg, query)
		all = append(all, sent...)
		if !reply.Count.Over {
			return slices.Sorted(slices.Values(all))
		}
		query.MsgID = reply.Context.MsgID
	}
}

// recordedAfter returns the messages that the reads after an offset name, ascending.
func (r *readingRoom) recordedAfter(offset uint64) (ids []uint64) {
	messages := r.pool.Events(1, "kind=posted&kind=message_imported")
	for _, e := range r.pool.Events(offset+1, "kind=history_read") {
		read := pooltest.DecodeLines[struct{ First, Last uint64 }](r.t, e.Line)[0]
		for _, m := range messages {
			if m.Room == e.Room && read.First <= m.MessageID && m.MessageID <= read.Last {
				ids = append(ids, m.MessageID)
			}
		}
	}
	slices.Sort(ids)
	return ids
}

// orders are the ways in which a room gets its earlier messages.
var orders = map[string]func(r *readingRoom, count, bytes int){
	"by id":       (*readingRoom).post,
	"with import": (*readingRoom).importOld,
	"restored": func(r *readingRoom, count, bytes int) {
		r.post(count, bytes)
		r.restore()
	},
}

const (
	longMessages = 30   // messages
	longText     = 7900 // bytes
	fitting      = 15   // long messages in one reply
)

var recentMessages = xccos.BCQ{Last: &xccos.Count{N: recentHistory}}

func TestLongMessagesAreRecordedAsSent(t *testing.T) {
	t.Parallel()
	const later = 5
	for name, fill := range orders {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReadingRoom(t)
			fill(r, longMessages, longText)
			r.post(later, longText)
			c := r.client("desk", lync)
			envelope := c.NextEnv()
			first, reply := r.ask(c, envelope, xccos.CmdBCContext, recentMessages)
			if len(first) != fitting || !reply.Count.Over {
				t.Fatalf("the newest messages are %v; there are more: %t", first, reply.Count.Over)
			}
			if sent, reply := r.ask(c, c.NextEnv(), xccos.CmdBCByDate, xccos.BCQ{}); len(sent) == 0 ||
				!reply.Count.Over {
				t.Errorf("the oldest messages are %v; there are more: %t", sent, reply.Count.Over)
			}
			forwards := xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}}
			backwards := xccos.BCQ{MsgID: &xccos.MsgID{ID: first[fitting-1]}, NewestFirst: true}
			for _, query := range []xccos.BCQ{forwards, backwards} {
				all := r.readOn(c, query)
				if len(all) != longMessages+later || len(slices.Compact(slices.Clone(all))) != len(all) {
					t.Errorf("the pages, backwards: %t, have %v", query.NewestFirst, all)
				}
			}
			r.post(1, longText)
			if again, reply := r.ask(c, envelope, xccos.CmdBCContext, recentMessages); !slices.Equal(again, first) ||
				!reply.Count.Over {
				t.Errorf("the repeated command gets %v, want %v; there are more: %t", again, first, reply.Count.Over)
			}
		})
	}
}

func TestReactionsCountInTheSizeOfAReply(t *testing.T) {
	t.Parallel()
	r := newReadingRoom(t)
	r.post(fitting, longText)
	for i := range rune(40) {
		emoji := strings.Repeat("👍\u200d", 3) + string('😀'+i)
		r.bob.Must("PUT /rooms/%s/messages/1/reactions/%s", r.id, url.PathEscape(emoji))
	}
	c := r.client("desk", lync)
	if sent, reply := r.ask(c, c.NextEnv(), xccos.CmdBCContext, recentMessages); len(sent) != fitting-1 ||
		!reply.Count.Over {
		t.Errorf("the newest messages are %v; there are more: %t", sent, reply.Count.Over)
	}
}

func TestFullReplyOmitsARoomThatIsOrderedByTime(t *testing.T) {
	t.Parallel()
	r := newReadingRoom(t)
	r.post(longMessages, longText)
	query := historyOf(&room{id: r.id}, xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}})
	r.moveTo("Imported")
	r.importOld(4, 10)
	query.Chans = append(query.Chans, xccos.ChanIB{URI: pooltest.RoomURI(r.id)})
	c, before := r.client("desk", lync), r.pool.Settle()
	envelope := c.NextEnv()
	c.SendItem(envelope, xccos.Item{Kind: xccos.Cmd, ID: xccos.CmdBCByDate, Data: query})
	reply := c.ReplyTo(envelope)
	if reply == nil || reply.Code != 200 {
		t.Fatalf("%+v, %v", reply, c.Err())
	}
	omitted, recorded := reply.Data.Chans[1], r.recordedAfter(before)
	if len(omitted.Posts) != 0 || !omitted.Exceeded || len(recorded) != fitting {
		t.Errorf("the second room is %+v, and the audit log has reads of %v", omitted, recorded)
	}
}

func TestLastOfASoftphoneIsRecordedAsSent(t *testing.T) {
	t.Parallel()
	r := newReadingRoom(t)
	r.post(longMessages, longText)
	phone, before := r.pool.Device(r.pool.Nodes[0], siptest.Options{User: "ann"}), r.pool.Settle()
	phone.Message(pooltest.RoomAddress(r.id), "last 25")
	r.await(before, "history_read", "")
	if recorded := r.recordedAfter(before); len(recorded) != fitting {
		t.Fatalf("the audit log has reads of %v", recorded)
	}
	pooltest.Until(t, "the recorded messages", func() bool {
		text := phone.Received.Text()
		return strings.Count(text, "] bob") == fitting && strings.Contains(text, "Older messages do not fit")
	})
}

func TestRejoinIsRecordedAsSent(t *testing.T) {
	t.Parallel()
	const short = 10
	for name, fill := range orders {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReadingRoom(t)
			fill(r, 4, short)
			r.post(2, short)
			visit := func(when string, want int, end func(*pooltest.ChatClient)) {
				c := r.client("desk", pidgin)
				c.BJoin(pooltest.RoomURI(r.id))
				if sent, _ := r.ask(c, c.NextEnv(), xccos.CmdBCContext, recentMessages); len(sent) != want {
					t.Errorf("%s, Pidgin gets %v, want %d messages", when, sent, want)
				}
				before := r.pool.Settle()
				r.post(1, short)
				r.await(before, "received", `"next":`+fmt.Sprint(r.pool.Events(before+1, "kind=posted")[0].MessageID+1))
				end(c)
				r.await(before, "parted", `"desk`)
			}
			lose := func(c *pooltest.ChatClient) { c.Close() }
			visit("at first", 6, lose)
			visit("after a lost connection", 0, lose)
			r.post(2, short)
			visit("after two missed messages", 2, func(c *pooltest.ChatClient) { c.SignOut() })
			visit("after a sign-off", 11, lose)
		})
	}
}

// await waits for an event after an offset that contains a text.
func (r *readingRoom) await(offset uint64, kind, text string) {
	pooltest.Until(r.t, "the event "+kind, func() bool {
		hasText := func(e pooltest.Event) bool { return strings.Contains(e.Line, text) }
		return slices.ContainsFunc(r.pool.Events(offset+1, "kind="+kind), hasText)
	})
}

// BenchmarkSignInHistory reports the node's processor time for the history of a sign-in: 25 messages of 24 rooms.
func BenchmarkSignInHistory(b *testing.B) {
	r := newReadingRoom(b)
	var rooms []string
	for i := range 24 {
		r.moveTo(fmt.Sprint("Room ", i))
		r.post(recentHistory, 100)
		rooms = append(rooms, pooltest.RoomURI(r.id))
	}
	options := siptest.Options{User: "ann", UserAgent: string(pidgin)}
	c, node := r.pool.Device(r.pool.Nodes[0], options), r.pool.Nodes[0]
	c.OpenChat()
	c.BJoin(rooms...)
	r.pool.AwaitProjections()
	before := node.Metric("process_cpu_seconds_total")
	for b.Loop() {
		for _, uri := range rooms {
			if posts := c.History(uri, recentHistory); len(posts) != recentHistory {
				b.Fatalf("%d messages: %v", len(posts), c.Err())
			}
		}
		c.Received.Take()
	}
	b.ReportMetric((node.Metric("process_cpu_seconds_total")-before)*1000/float64(b.N), "node-ms/op")
}
