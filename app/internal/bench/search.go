package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"

	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
	"parley/log"
	"parley/log/event"
	"parley/search"
)

// The chat that is searched: ten years of a company with up to 33,000 rooms and 80,000 people.
const (
	companyRooms   = 33_000
	companyPeople  = 80_000
	companyYears   = 10
	roomWriters    = 30
	searchPage     = 21 // what the chat page asks for
	searchesOfKind = 100
	sampleTexts    = 20_000 // from which the words of searches are taken
)

// said is a message of that chat.
type said struct {
	room int
	text string
}

// question is a search; room is -1 for all rooms.
type question struct {
	room  int
	text  string
	parts search.Parts
}

// searchBench indexes a log of posts and searches it. The baseline is SQLite's FTS5.
func searchBench(ctx context.Context, o *options, r *report) (err error) {
	next, err := texts(o.text, r, o.messages)
	if err != nil {
		return err
	}
	base, err := newFTS(filepath.Join(o.dir, "fts"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, base.close()) }()
	l, err := log.Open(filepath.Join(o.dir, "searched"), log.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	var sample []said
	textBytes, n := 0, 0
	err = writeChat(ctx, l, o.messages, next, func(m said) {
		base.add(m)
		if textBytes, n = textBytes+len(m.text), n+1; n%(o.messages/sampleTexts+1) == 0 {
			sample = append(sample, m)
		}
	})
	if err != nil {
		return err
	}
	if base.messages < n {
		r.note("FTS5 has only the first %d messages", base.messages)
	}
	o.progress("search: a log of %d messages with %d bytes of text each", n, textBytes/n)

	dir, before := filepath.Join(o.dir, "search"), cpuTime()
	s, err := search.New(ctx, dir, l, search.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.WaitFor(ctx, l.Head().Offset); err != nil {
		return err
	}
	// The index writes and merges in the background, which counts too.
	for last := time.Duration(0); cpuTime()-last > 20*time.Millisecond; {
		last = cpuTime()
		if err := wait.Sleep(ctx, 2*time.Second/time.Duration(o.scale)); err != nil {
			return err
		}
	}
	var rate, size series
	perSecond, each := float64(n)/(cpuTime()-before).Seconds(), float64(dirBytes(dir))/float64(n)
	o.progress("search: %s messages indexed for a second of CPU, %s bytes each", number(perSecond), number(each))
	words, trigrams, err := base.build(ctx)
	if err != nil {
		return err
	}
	rate.add(perSecond, words.rate)
	size.add(each, words.bytes)
	errs := []error{
		r.add(fmt.Sprintf("indexing %d messages, read from the log", n), "messages for a second of CPU",
			fmt.Sprintf("FTS5 with words; with trigrams %s", number(trigrams.rate)), rate, atLeast("value", 12_000), ""),
		r.add(fmt.Sprintf("size of the index, texts of %d bytes", textBytes/n), "bytes a message",
			fmt.Sprintf("FTS5 with words; with trigrams %s", number(trigrams.bytes)), size, atMost("value", 220), ""),
	}
	goal := atMost("value", 50)
	if n > 2_000_000 {
		goal = atMost("value", 100)
	}
	for _, k := range questions(sample, max(searchesOfKind/o.scale, 2)) {
		ours, err := ask(ctx, s, k.questions)
		if err != nil {
			return fmt.Errorf("%s: %w", k.name, err)
		}
		theirs, err := base.ask(ctx, k.questions)
		if err != nil {
			return fmt.Errorf("%s: %w", k.name, err)
		}
		ms := func(d []time.Duration, p int) float64 { return max(percentile(d, p).Seconds()*1000, 0.001) }
		var p95 series
		p95.add(ms(ours, 95), ms(theirs, 95))
		errs = append(errs, r.add(k.name+": p95", "ms", "ms of CPU, FTS5", p95, goal,
			fmt.Sprintf("p50 %s ms, FTS5 %s; longest %s", number(ms(ours, 50)), number(ms(theirs, 50)), number(ms(ours, 100)))))
	}
	return errors.Join(errs...)
}

// texts returns a source of messages: the lines of a file, or made-up ones if there is none.
func texts(file string, r *report, wanted int) (next func() string, err error) {
	if file == "" {
		return sampletext.NewText(1).Message, nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	lines := strings.FieldsFunc(strings.ToValidUTF8(string(data), ""), func(r rune) bool { return r == '\n' })
	if len(lines) == 0 {
		return nil, fmt.Errorf("%s has no text", file)
	}
	if len(lines) < wanted {
		r.note("the %d lines of the text are repeated, so it has fewer different words than a real one of this length", len(lines))
	}
	n := -1
	return func() string { n++; return lines[n%len(lines)] }, nil
}

// writeChat writes posts into a log, and tells each. The share of a room is inverse to its rank.
func writeChat(ctx context.Context, l *log.Log, messages int, text func() string, tell func(said)) error {
	w, rng := &logWriter{l: l}, rand.New(rand.NewPCG(7, 8))
	last := make([]uint64, min(messages/50+1, companyRooms))
	people := min(messages/25+1, companyPeople)
	pause := event.Time(companyYears*365*24*time.Hour) / event.Time(messages/perEntry+1)
	for n := 0; n < messages; n += perEntry {
		drafts := make([]event.Draft, min(perEntry, messages-n))
		for i := range drafts {
			m := said{room: int(math.Pow(float64(len(last)+1), rng.Float64())) - 1, text: text()}
			last[m.room]++
			by := userURI((m.room*roomWriters + rng.IntN(roomWriters)) % people)
			drafts[i] = event.Draft{Meta: event.Meta{By: by, Room: companyRoom(m.room), Node: "n1", Command: randomCommand(rng)},
				Event: &event.Posted{Endpoint: "bench", MessageID: last[m.room], Text: m.text}}
			tell(m)
		}
		w.at += pause
		if err := cmp.Or(ctx.Err(), w.seal(drafts)); err != nil {
			return err
		}
	}
	return w.flush()
}

// companyRoom returns an id that is as random as real ones, which matters for the size of the index.
func companyRoom(i int) event.RoomID {
	return event.RoomID(uuid.NewSHA1(uuid.Nil, []byte(roomID(i))).String())
}

type questionKind struct {
	name      string
	questions []question
}

// questions makes n searches of each kind. Busy rooms are searched more often than quiet ones.
func questions(sample []said, n int) (kinds []questionKind) {
	counts := map[string]int{}
	var all, pairs []string
	for _, m := range sample {
		words := strings.FieldsFunc(strings.ToLower(m.text), func(r rune) bool { return !unicode.IsLetter(r) })
		for i, w := range words {
			if len([]rune(w)) >= 3 {
				counts[w]++
			}
			if len([]rune(w)) >= 5 {
				all = append(all, w)
			}
			if i > 0 {
				pairs = append(pairs, `"`+words[i-1]+" "+w+`"`)
			}
		}
	}
	ranked := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	rng := rand.New(rand.NewPCG(9, 10))
	one := func(of []string) string {
		if len(of) == 0 {
			return "none"
		}
		return of[rng.IntN(len(of))]
	}
	for _, k := range []struct {
		name  string
		parts search.Parts
		text  func() string
	}{
		{"frequent word", search.WholeWords, func() string { return one(ranked[:min(20, len(ranked))]) }},
		{"rare word", search.WholeWords, func() string { return one(ranked[len(ranked)/2:]) }},
		{"absent word", search.WholeWords, func() string { return one(all) + "qzj" }},
		{"phrase", search.WholeWords, func() string { return one(pairs) }},
		{"beginning of a word", search.Beginnings, func() string { return string([]rune(one(all))[:3+rng.IntN(2)]) }},
		{"part of a word", search.AnyPart, func() string { return string([]rune(one(all) + "s")[1 : 4+rng.IntN(2)]) }},
		{"absent part of a word", search.AnyPart, func() string { return one(all) + "qzj" }},
	} {
		inRoom, inAll := questionKind{name: k.name + ", one room"}, questionKind{name: k.name + ", all rooms"}
		for range n {
			inRoom.questions = append(inRoom.questions, question{sample[rng.IntN(len(sample))].room, k.text(), k.parts})
			inAll.questions = append(inAll.questions, question{-1, k.text(), k.parts})
		}
		kinds = append(kinds, inRoom, inAll)
	}
	return kinds
}

// ask returns how long each search takes.
func ask(ctx context.Context, s *search.Search, questions []question) (took []time.Duration, err error) {
	for _, q := range questions {
		m := search.MessageQuery{Text: q.text, Parts: q.parts, Limit: searchPage}
		if q.room >= 0 {
			m.Rooms = []event.RoomID{companyRoom(q.room)}
		}
		start := time.Now()
		if _, err := s.Find(ctx, m, nil); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
	}
	return took, nil
}

// dirBytes returns the size of the files in a directory. Files that disappear meanwhile do not count.
func dirBytes(dir string) (n int64) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			if info, err := e.Info(); err == nil {
				n += info.Size()
			}
		}
		return nil
	})
	return n
}
