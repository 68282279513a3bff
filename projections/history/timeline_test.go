package history_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/admintest"
)

const (
	zoe    = event.Principal("sip:zoe@contoso.test")
	second = event.Time(time.Second)
)

var boss = chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}

// desk is a room in which zoe talks while its history is imported.
type desk struct {
	*admintest.Pool
	t   *testing.T
	id  event.RoomID
	zoe chat.Origin
}

func newDesk(t *testing.T, p *admintest.Pool) *desk {
	p.Must(t, boss, &chat.CreateUser{User: zoe, Info: event.UserInfo{Enabled: true}})
	g := p.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "Old", Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, RetentionDays: 1}})
	id := p.Must(t, boss, &chat.CreateRoom{Info: event.RoomInfo{Name: "Desk", Category: g.Result.Category, Privacy: event.PrivacyOpen}}).Result.Room
	node, _ := p.State().Node("n1")
	d := &desk{p, t, id, chat.Origin{By: zoe, Endpoint: "e", Node: "n1", Incarnation: node.Incarnation}}
	p.Must(t, d.zoe, &chat.Join{Rooms: []event.RoomID{id}})
	return d
}

func (d *desk) check(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) room() *chat.Room {
	r, _ := d.State().Room(d.id)
	return &r
}

func (d *desk) timeline() history.Timeline {
	line, err := d.Timeline(d.t.Context())
	d.check(err)
	return line
}

func (d *desk) post(text string) uint64 {
	return d.Must(d.t, d.zoe, &chat.Post{Room: d.id, Text: text}).Result.MessageID
}

func (d *desk) load(list ...chat.ImportedMessage) []history.Fate {
	d.t.Helper()
	c := &chat.ImportMessages{Room: d.id, Messages: list}
	fates, err := d.timeline().Sift(d.State(), c)
	d.check(err)
	d.Must(d.t, boss, c)
	return fates
}

func (d *desk) all() (out []history.Message) {
	for m, err := range d.timeline().Read(d.t.Context(), d.History, d.id, 0, 0) {
		d.check(err)
		out = append(out, m)
	}
	return out
}

// page reads as a door does.
func (d *desk) page(in history.Span, back bool, n int) (list []history.Message, more bool) {
	plan, err := d.timeline().Plan(d.State(), d.id, in, back, n)
	d.check(err)
	for i := range plan.Reads {
		r := d.Must(d.t, d.zoe, &plan.Reads[i]).Result
		part, err := d.History(d.t.Context(), d.id, r.First, r.Last)
		d.check(err)
		list = append(list, part...)
	}
	return plan.Page(list)
}

func texts(list []history.Message) (out []string) {
	for i := range list {
		out = append(out, list[i].Text)
	}
	return out
}

func old(id uint64, at event.Time, text string) chat.ImportedMessage {
	return chat.ImportedMessage{ID: id, Author: zoe, PostedAt: at * second, Text: text}
}

// Random pieces of a history come in while people post. Each message is there once, and all ways to read have the order of posting.
func TestPiecesInAnyOrder(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, d := rand.New(rand.NewPCG(seed, 27)), newDesk(t, admintest.New(t, ""))
			var source []chat.ImportedMessage
			for i, id := 0, uint64(0); i < 700; i++ {
				id += 1 + seed%2*rng.Uint64N(900)
				at := event.Time(1 + i/2) // each two are equal
				source = append(source, old(id, at, fmt.Sprint(int(at))))
			}
			var posts []string
			var posted []uint64
			there := map[uint64]bool{}
			for piece := range 30 {
				from := rng.IntN(len(source))
				part := source[from:min(from+1+rng.IntN(40), len(source))]
				if piece == 29 {
					part = source
				}
				for i, fate := range d.load(part...) {
					if (fate == history.Present) != there[part[i].ID] || fate > history.Present {
						t.Fatalf("message %d is %s", part[i].ID, fate)
					}
					there[part[i].ID] = true
				}
				for range rng.IntN(2) {
					posts = append(posts, fmt.Sprint("post ", len(posts)))
					posted = append(posted, d.post(posts[len(posts)-1]))
				}
			}
			var want []string
			for _, m := range source {
				want = append(want, m.Text)
			}
			if want = append(want, posts...); !slices.Equal(texts(d.all()), want) {
				t.Fatalf("the room has %v", texts(d.all()))
			}
			for _, back := range []bool{false, true} {
				var got []string
				for id, more := uint64(0), true; more; {
					in, err := d.timeline().Beyond(d.room(), id, back)
					d.check(err)
					var page []history.Message
					if page, more = d.page(in, back, 1+rng.IntN(chat.MaxHistory)); back {
						got, id = append(texts(page), got...), page[0].ID
					} else {
						got, id = append(got, texts(page)...), page[len(page)-1].ID
					}
				}
				if !slices.Equal(got, want) {
					t.Errorf("pages, back %v: %v", back, got)
				}
			}
			for i, id := range posted {
				in, err := d.timeline().Missed(d.room(), id)
				d.check(err)
				if page, _ := d.page(in, false, 100); len(page) == 0 && i+1 < len(posts) || !slices.Equal(texts(page), posts[i+1:][:len(page)]) {
					t.Errorf("after post %d a client gets %v", i, texts(page))
				}
				unread := d.room().LastMessage - id
				for _, run := range d.room().Imports(id) {
					unread -= run[1] - run[0] + 1
				}
				if int(unread) != len(posts)-i-1 {
					t.Errorf("after post %d of %d, %d are unread", i, len(posts), unread)
				}
			}
		})
	}
}

// What is left out has its reason, and nothing that is gone comes back, until the room is removed.
func TestFates(t *testing.T) {
	d := newDesk(t, admintest.New(t, ""))
	d.post("live")
	file := []chat.ImportedMessage{old(1, 1, "expires"), old(2, 2, "cleared"), old(3, 3, "removed"), old(4, 4, "replaced"), old(5, 5, "stays"), old(6, 6, "edited")}
	d.load(file...)
	all := d.all()
	ref := func(i int) event.MessageRef { return event.MessageRef{MessageID: all[i].ID, Offset: all[i].Offset} }
	d.Must(t, boss, &chat.PurgeMessages{Room: d.id, First: ref(0), Last: ref(5), Until: second})
	d.Must(t, boss, &chat.ClearRoom{Room: d.id, Until: 2 * second})
	d.Must(t, boss, &chat.RemoveMessages{Room: d.id, Messages: []event.MessageRef{ref(6)}})
	d.Must(t, boss, &chat.RemoveMessages{Room: d.id, Messages: []event.MessageRef{ref(2)}})
	d.Must(t, boss, &chat.RemoveMessages{Room: d.id, Messages: []event.MessageRef{ref(3)}, Replace: true})
	file[5].Text = "another text"
	file = append(file, chat.ImportedMessage{ID: 1, Author: zoe, PostedAt: all[6].At, Text: "live"}, old(7, 1, "expires"), old(5, 7, "stays"))
	want := []history.Fate{history.Expired, history.Removed, history.Removed, history.Replaced, history.Present, history.Differs, history.Removed, history.Added, history.Added}
	if got := d.load(file...); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	for i := range file {
		file[i].Author = "sip:zoe.renamed@old.test"
	}
	if got := d.load(file[:7]...); !slices.Equal(got, want[:7]) {
		t.Errorf("under another address: %v, want %v", got, want[:7])
	}
	if in, err := d.timeline().Missed(d.room(), 1); err != nil || in.Has(all[4].Place()) {
		t.Errorf("who has the removed post lacks %+v, %v", in, err)
	}
	info := d.room().Info
	d.Must(t, boss, &chat.RemoveRoom{ID: d.id})
	d.Must(t, boss, &chat.CreateRoom{ID: d.id, Info: info})
	if got := d.load(file[:6]...); slices.Max(got) != history.Added {
		t.Errorf("in a new room with the same id: %v", got)
	}
}

// A correction finds its message under the id that it has here, and hides no other message if that is missing.
func TestImportedCorrections(t *testing.T) {
	d := newDesk(t, admintest.New(t, ""))
	for i := range 4 {
		d.post(fmt.Sprint("live ", i+1))
	}
	version := func(id, of, first uint64, text string) chat.ImportedMessage {
		m := old(id, event.Time(id), text)
		m.Replaces = event.Replaced{MessageID: of, At: event.Time(of) * second, First: first, Withdrawn: text == ""}
		return m
	}
	d.load(old(1, 1, "a1"), version(2, 1, 0, "a2"), old(3, 3, "b1"))
	d.load(version(5, 2, 1, "a3"), version(6, 3, 0, ""), version(7, 4, 0, "c2"))
	d.load(version(8, 7, 4, "c3"))
	if got, want := texts(history.Current(d.all())), []string{"a3", "", "c3", "live 1", "live 2", "live 3", "live 4"}; !slices.Equal(got, want) {
		t.Errorf("users see %q, want %q", got, want)
	}

	// Versions that come after their corrections are not shown. Other messages with their time or their id are.
	d.load(version(30, 21, 20, "d3"), version(31, 22, 0, ""))
	d.load(old(4, 4, "c1"), old(20, 20, "d1"), old(22, 22, "e1"), old(23, 22, "same time"), old(22, 23, "same id"))
	want := []string{"a3", "", "c3", "same time", "same id", "d3", "", "live 1", "live 2", "live 3", "live 4"}
	for range 2 {
		if got := texts(history.Current(d.all())); !slices.Equal(got, want) {
			t.Errorf("users see %q, want %q", got, want)
		}
		d.load(version(21, 20, 0, "d2"))
	}
}

func TestImportsInAPoolOfFormat02(t *testing.T) {
	d := newDesk(t, admintest.NewIn(t, "", oldlog.Format02))
	d.load(old(4, 4, "4"), old(2000, 1, "1"))
	got := d.load(old(4, 4, "4"), old(2001, 2, "2"))
	if want := []history.Fate{history.Present, history.Added}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if page, _ := d.page(history.During(0, 0), true, 10); !slices.Equal(texts(page), []string{"1", "2", "4"}) {
		t.Errorf("a page has %v", texts(page))
	}
}

// A page at the end of a room has the posts that the leader knows and this node did not.
func TestPageHasNewerPosts(t *testing.T) {
	d := newDesk(t, admintest.New(t, ""))
	d.post("1")
	d.load(old(1, 1, "old"))
	plan, err := d.timeline().Plan(d.State(), d.id, history.During(0, 0), true, 1)
	d.check(err)
	d.post("2")
	var read []history.Message
	for i := range plan.Reads {
		r := d.Must(t, d.zoe, &plan.Reads[i]).Result
		part, failed := d.History(t.Context(), d.id, r.First, r.Last)
		read, err = append(read, part...), cmp.Or(err, failed)
	}
	if page, more := plan.Page(read); err != nil || !more || !slices.Equal(texts(page), []string{"2"}) {
		t.Errorf("%v, more %v, %v", texts(page), more, err)
	}
}

// However often imports and posts take turns, the state of a room has a limit.
func TestImportsTakeNoMemory(t *testing.T) {
	d := newDesk(t, admintest.New(t, ""))
	for i := range 130 {
		d.load(old(1, event.Time(i+1), "old"))
		d.post("new")
	}
	if runs := d.room().Imports(0); len(runs) > 101 || runs[0][0] != 1 || runs[len(runs)-1] != [2]uint64{259, 259} {
		t.Errorf("%d runs: %v", len(runs), runs)
	}
}
