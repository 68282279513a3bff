package search

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"parley/internal/testutil/suite"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/projectionstest"
)

var scanQueries = flag.Int("scan.queries", 400, "random queries that are compared with a plain scan")

// scanned is a message as the plain scan has it.
type scanned struct {
	Hit
	by   event.Principal
	at   event.Time
	file bool
	text []byte // folded
}

// chatter writes random messages into a log, and keeps those that can be found.
type chatter struct {
	*rand.Rand
	log   *projectionstest.Log
	rooms []event.RoomID
	ids   map[event.RoomID]uint64
	all   []scanned
}

// skewed returns a number below n; small ones are frequent.
func (c *chatter) skewed(n int) int { return c.IntN(1 + c.IntN(1+c.IntN(n))) }

func (c *chatter) room() event.RoomID { return c.rooms[c.skewed(len(c.rooms))] }
func (c *chatter) author() event.Principal {
	return event.Principal(fmt.Sprintf("sip:u%d@x", c.skewed(9)))
}

// moment returns a time around 1970, since imported messages can have any.

// moment returns a time of the first hundred days, or one among those of the log.
func (c *chatter) moment() event.Time {
	if c.IntN(4) == 0 {
		return c.log.Now() - event.Time(c.IntN(30))
	}
	return event.Time(c.IntN(400)-20) * event.Time(6*time.Hour)
}

func (c *chatter) text(n int) string {
	odd := []string{"C++", "c", "C#", "e-mail", "mail", "it's", "s", "1.5", "5", "500€", "€", "東京", "京", "東京都", "👍🏽", "Café", "CAFE", "отчёт", "ОТЧЕТ", "회의를", "회의", "ประชุม"}
	var b strings.Builder
	for range n {
		if c.IntN(4) == 0 {
			b.WriteString(odd[c.IntN(len(odd))])
		} else {
			for range 1 + c.IntN(3) {
				b.WriteString([]string{"ta", "n", "ri", "so", "le", "qu", "ex", "by", "z"}[c.skewed(9)])
			}
		}
		b.WriteString([]string{" ", " ", " ", " ", ", ", "-", "\n", "", "\u200b"}[c.IntN(9)])
	}
	return b.String()
}

// write adds an entry of posted and imported messages, some of them corrections, and of other events, which spread them over several blocks.
func (c *chatter) write() {
	var drafts []event.Draft
	for range 1 + c.IntN(200) {
		m := scanned{Hit: Hit{Offset: c.log.Appended() + event.Offset(len(drafts)) + 1, Room: c.room()}, by: c.author(), at: c.moment()}
		c.ids[m.Room]++
		m.MessageID = c.ids[m.Room]
		e := &event.MessageImported{MessageID: m.MessageID, Author: m.by, PostedAt: m.at, Text: c.text(1 + c.IntN(8))}
		text := e.Text
		if m.file = c.IntN(10) == 0; m.file {
			e.Links = []event.Link{{Kind: event.LinkFile, Name: c.text(1)}}
			text += "\n" + e.Links[0].Name
		}
		if old := c.IntN(20*len(c.all) + 1); old < len(c.all) {
			e.Replaces = event.Replaced{MessageID: c.all[old].MessageID, Offset: c.all[old].Offset}
			c.all = slices.Delete(c.all, old, old+1)
		}
		m.text = []byte(words.FoldText(text))
		d := event.Draft{Meta: event.Meta{By: "admin:root", Room: m.Room}, Event: e}
		if c.IntN(2) == 0 {
			m.at, d.By, d.Event = c.log.Now(), m.by, &event.Posted{MessageID: m.MessageID, Text: e.Text, Links: e.Links, Replaces: e.Replaces}
		}
		c.all, drafts = append(c.all, m), append(drafts, d)
	}
	for range c.IntN(1200) {
		drafts = append(drafts, event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r"}, Event: &event.Parted{}})
	}
	if room, until := c.room(), max(c.moment()%event.Time(300*time.Hour), 1); c.IntN(6) == 0 {
		drafts = append(drafts, removal(room, event.MessagesRemoved{Until: until}))
		c.all = slices.DeleteFunc(c.all, func(m scanned) bool { return m.Room == room && m.at <= until })
	}
	c.log.Add(drafts...)
}

func (c *chatter) query() MessageQuery {
	q := MessageQuery{Text: c.text(1 + c.skewed(4)), Match: Match(c.IntN(3)), Parts: Parts(c.IntN(3)), Oldest: c.IntN(2) == 0,
		Limit: 1 + c.IntN(40), HasFile: c.IntN(8) == 0, Count: true}
	if c.IntN(6) == 0 {
		q.Text += ` "` + c.text(2) + `"`
	}
	if c.IntN(3) == 0 {
		operator := []string{"AND", "OR", "NOT"}[c.IntN(3)]
		q.Match = Boolean
		q.Text = fmt.Sprintf("(%s OR %s) %s %s", c.text(1), c.text(2), operator, c.text(1))
	}
	for range c.IntN(2) * (1 + c.skewed(60)) {
		q.Rooms = append(q.Rooms, c.room())
	}
	for range c.skewed(4) {
		q.By = append(q.By, c.author())
	}
	if len(q.By) > 0 && c.IntN(3) == 0 {
		q.Text = ""
	}
	if c.IntN(4) == 0 {
		q.From = c.moment()
	}
	if c.IntN(4) == 0 {
		q.To = c.moment()
	}
	if c.IntN(3) == 0 {
		q.Before = event.Offset(c.IntN(int(c.log.Appended())))
		q.After = q.Before
	}
	return q
}

// scan answers a query by looking at every message.
func (c *chatter) scan(q MessageQuery, visible func(event.RoomID) bool) (res Result) {
	part := words.Part(q.Parts)
	parsed, _ := words.Parse(q.Text, part) // the search refuses an invalid query
	wanted := [...]words.Query{AllWords: words.AllOf(q.Text, part), AnyWord: words.AnyOf(q.Text, part),
		Phrase: words.Exactly(q.Text), Boolean: parsed}[q.Match]
	var passed moment
	if run, _ := c.log.Read(max(q.Before, 1), 1); q.Before != 0 {
		passed = moment{run[0].At, q.Before}
		if m, ok := event.MessageOf(&run[0]); ok {
			passed.at = m.At
		}
	}
	for _, m := range c.all {
		side := moment{m.at, m.Offset}.compare(passed)
		switch {
		case len(q.Rooms) > 0 && !slices.Contains(q.Rooms, m.Room), len(q.By) > 0 && !slices.Contains(q.By, m.by):
		case q.From != 0 && m.at < q.From, q.To != 0 && m.at >= q.To, q.HasFile && !m.file:
		case q.Text != "" && !wanted.Finds(m.text):
		default:
			res.Total++
			if visible(m.Room) && (q.Before == 0 || q.Oldest && side > 0 || !q.Oldest && side < 0) {
				res.Hits = append(res.Hits, m.Hit)
			}
		}
	}
	if !q.Oldest {
		slices.Reverse(res.Hits)
	}
	res.Hits = res.Hits[:min(len(res.Hits), q.Limit)]
	return res
}

// Random queries find what a plain scan finds in the rooms that the asker may read, in the order of posting. So does a search whose time is always
// over, if it is continued where it ended.
func TestSearchEqualsScan(t *testing.T) {
	suite.Long(t)
	const perLog = 1000
	for seed := 0; seed*perLog < *scanQueries; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := &chatter{Rand: rand.New(rand.NewPCG(uint64(seed), 25)), log: projectionstest.NewLog(t), ids: map[event.RoomID]uint64{}}
			for i := range 30 {
				c.rooms = append(c.rooms, event.RoomID(fmt.Sprint("r", i)), event.RoomID(uuid.NewSHA1(uuid.Nil, []byte{byte(i)}).String()))
			}
			s := start(t, t.TempDir(), c.log)
			s.within = time.Hour
			for c.log.Appended() < 5<<blockBits/2 {
				c.write()
				projectionstest.Wait(t, s, c.log.Appended())
			}
			slices.SortStableFunc(c.all, func(a, b scanned) int { return cmp.Compare(a.at, b.at) })
			late, cancel := context.WithDeadline(t.Context(), time.Time{})
			defer cancel()
			n, found, continued := min(perLog, *scanQueries-seed*perLog), 0, 0
			for i := range n {
				q, hidden := c.query(), []event.RoomID{c.room(), c.room(), c.room()}
				visible := func(r event.RoomID) bool { return slices.Contains(hidden, r) == (i%5 == 0) }
				want := c.scan(q, visible)
				got, err := s.Find(t.Context(), q, visible)
				if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
					t.Fatalf("%+v:\n got %v, %v\nwant %v", q, got, err, want)
				}
				found += min(len(want.Hits), 1)
				if i%20 != 1 {
					continue
				}
				var hits []Hit
				for q.Count = false; q.Limit > 0; continued++ {
					if got, err = s.Find(late, q, visible); err != nil || got.TimeOver != (got.Next != 0) {
						t.Fatalf("%+v without time: %+v, %v", q, got, err)
					}
					if hits = append(hits, got.Hits...); !got.TimeOver {
						break
					}
					q.Before, q.After, q.Limit = got.Next, got.Next, q.Limit-len(got.Hits)
				}
				if !slices.Equal(hits, want.Hits) {
					t.Fatalf("%+v, continued:\n got %v\nwant %v", q, hits, want.Hits)
				}
			}
			if found < n/3 || continued < n/20 {
				t.Errorf("%d of %d queries found something, %d were continued: the test does not test", found, n, continued)
			}
		})
	}
}

// An index that cannot reach the event that the caller knows answers with what it has, and says so.
func TestBehindIsSaid(t *testing.T) {
	l := projectionstest.NewLog(t)
	l.Add(say("r", "sip:a@x", 1, "word"), say("r", "sip:a@x", 2, "word"), say("r", "sip:a@x", 3, "word"))
	s := start(t, t.TempDir(), &newer{l, 3})
	<-s.messagesRun.Done()
	for asOf, behind := range map[event.Offset]bool{0: false, 2: false, 3: true, 1_000_000: true} {
		res, err := s.Find(t.Context(), MessageQuery{Text: "word", AsOf: asOf}, nil)
		if err != nil || len(res.Hits) != 2 || res.Behind != behind {
			t.Errorf("as of %d: %+v, %v", asOf, res, err)
		}
	}
}
