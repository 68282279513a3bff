package search

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat/forwards"
)

// Match says how the words of a search are matched.
type Match int

// The matches.
const (
	AllWords Match = iota
	AnyWord
	Phrase  // the words in this order, next to each other
	Boolean // with the operators AND, OR and NOT, and with brackets; NOT excludes only whole words
)

// Parts says which part of a word is enough to find it. Words of one or two letters are found only as a whole.
type Parts int

// The parts.
const (
	WholeWords Parts = iota
	Beginnings
	AnyPart
)

// MessageQuery selects messages. It ignores case, accents and variants of letters. Without a word it selects all messages
// that pass its filters.
type MessageQuery struct {
	Text    string // words, and phrases in quotes
	Match   Match
	Parts   Parts             // without effect on phrases
	Rooms   []event.RoomID    // only in these rooms; empty: in all
	By      []event.Principal // only by these authors; empty: by all
	During  event.Tenures     // narrows By to the times when the addresses were those of the people; empty: always
	From    event.Time        // at or after; 0: open
	To      event.Time        // before; 0: open
	Before  event.Offset      // older than the message or event at this offset, for the next page; 0: from the newest
	After   event.Offset      // with Oldest: newer than that one; 0: from the oldest
	Oldest  bool              // oldest first
	Limit   int               // 0: 25; at most MaxMessages
	HasFile bool              // only messages with a file
	Count   bool              // count all matches, for Result.Total
	// AsOf is the last event that the answer is to know. Find waits a little for the index to get there. 0: whatever it has.
	AsOf event.Offset

	Important   bool            // only messages with high importance
	AnyPhrase   []string        // in the place of Text: any of these, as whole words
	NotBy       event.Principal // not under this address
	PostedAfter event.Offset    // only messages of later events, and no imported ones; 0: all

	// ExpiredUpTo returns the time up to which the messages of a room are neither hits nor originals of forwards. It
	// does not change Result.Total. nil: no message has expired.
	ExpiredUpTo func(event.RoomID) event.Time

	synonyms   map[string][]string
	compliance *compliancequery.Query

	fileHasWords func(event.FileID) bool

	forwards *forwards.Table
	readable func(event.RoomID) bool // the rooms of their originals
}

// SetSynonyms lets each word or phrase of Text also find the phrases that a function returns for its folded form.
func (q *MessageQuery) SetSynonyms(of func(word string) []string) {
	parsed, err := q.parse()
	if err != nil { // the search will report it
		return
	}
	q.synonyms = map[string][]string{}
	parsed.WithAlternatives(func(word string) []string {
		if phrases := of(word); len(phrases) > 0 {
			q.synonyms[word] = phrases
		}
		return nil
	})
}

func (q *MessageQuery) hasExpired(room event.RoomID, at event.Time) bool {
	return q.ExpiredUpTo != nil && at <= q.ExpiredUpTo(room)
}

func (q *MessageQuery) parse() (words.Query, error) {
	if len(q.AnyPhrase) > 0 {
		return words.AnyPhrase(q.AnyPhrase), nil
	}
	switch q.Match {
	case AllWords:
		return words.AllOf(q.Text, words.Part(q.Parts)), nil
	case AnyWord:
		return words.AnyOf(q.Text, words.Part(q.Parts)), nil
	case Phrase:
		return words.Exactly(q.Text), nil
	case Boolean:
		parsed, err := words.Parse(q.Text, words.Part(q.Parts))
		if err != nil {
			return parsed, invalid("%v", err)
		}
		return parsed, nil
	}
	return words.Query{}, invalid("there is no match with the number %d", q.Match)
}

// Hit is a message that was found. Its text is in the history and in the log at Offset.
type Hit struct {
	Offset    event.Offset
	Room      event.RoomID
	MessageID uint64
}

// Result is the answer to a MessageQuery.
type Result struct {
	Hits []Hit
	// Total is how many messages match, whether they are visible or not, on all pages. With TimeOver there may be more.
	Total uint64
	// Behind says that the index has not reached AsOf, so newer messages are missing.
	Behind bool
	// TimeOver says that the search was ended early. No hit is missing between those that it has.
	TimeOver bool
	// Next continues a search whose time was over before the page was full, as Before or After. Otherwise it is 0.
	Next event.Offset
}

// Find returns matching messages by the time of posting, newest first. visible, if not nil, says which rooms the caller may read; if these are
// few, name them in the query too. A query that selects by nothing is an ErrInvalidQuery. Options.Within and
// the deadline of ctx bound the time, and the result says if they did.
func (s *Search) Find(ctx context.Context, q MessageQuery, visible func(event.RoomID) bool) (Result, error) {
	which, err := q.selection()
	if err != nil {
		return Result{}, err
	}
	behind := !reaches(ctx, s.messagesRun, q.AsOf)
	if err := s.addFiles(ctx, &q, which); err != nil {
		return Result{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.within)
	defer cancel()
	if behind { // the index may still have an original that is hidden or deleted
		q.forwards = nil
	}
	lacksForwards, err := s.addForwards(ctx, &q, which)
	if err != nil {
		return Result{}, err
	}
	res, err := s.find(ctx, &q, which, visible)
	res.Behind, res.TimeOver = behind, lacksForwards
	if errors.Is(err, context.DeadlineExceeded) {
		res.TimeOver, err = true, nil
	}
	return res, err
}

// A search waits up to catchUpWait for the index, unless that is more than catchUpEvents behind.
const (
	catchUpWait   = 2 * time.Second
	catchUpEvents = 50_000
)

// reaches reports whether an index has an event, or gets it soon.
func reaches(ctx context.Context, index *projections.Runner, o event.Offset) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpWait)
	defer cancel()
	return o <= index.Offset()+catchUpEvents && index.WaitFor(ctx, o) == nil
}

// AuditWithin returns the first matching messages, up to most: also earlier versions, those of rooms without history,
// and those that have the words only in a link or in their RTF form. It returns only messages of which within reports
// true; nil stands for all. A query that selects by nothing is valid. The hits are complete up to the event at an
// offset, but for the texts that administrators have put in the place of others.
func (s *Search) AuditWithin(ctx context.Context, q MessageQuery, most int,
	within func(event.RoomID, event.Offset) bool,
) (hits []Hit, upTo event.Offset, err error) {
	which, err := q.selectionFor(false)
	if err == nil {
		err = s.addFiles(ctx, &q, which)
	}
	if err != nil {
		return nil, 0, err
	}
	f := finder{q: &q, which: which, of: map[*segment]*candidates{}, last: math.MaxUint64, limit: most}
	f.within = within
	if err = f.begin(s.src); err == nil {
		err = s.messages.readUpTo(func(all []*segment, last event.Offset) error {
			upTo = last
			return f.page(ctx, all)
		})
	}
	if err != nil {
		return nil, 0, fmt.Errorf("cannot search the messages: %w", err)
	}
	return f.Hits, upTo, nil
}

func (q *MessageQuery) selection() (*selection, error) { return q.selectionFor(true) }

func (q *MessageQuery) selectionFor(users bool) (*selection, error) {
	isList := q.compliance != nil && q.compliance.IsList() // it has limits of its own
	if len(q.Text) > MaxQueryBytes && !isList {
		return nil, invalid("the words to find have %d bytes; the maximum is %d", len(q.Text), MaxQueryBytes)
	}
	s := selecting(q.Rooms, q.By)
	s.during = q.During
	if users {
		s.without = append(s.without, tagAside)
	}
	if q.NotBy != "" {
		s.without = append(s.without, authorTag(q.NotBy))
	}
	if q.PostedAfter != 0 {
		s.without = append(s.without, tagImport)
	}
	var n int
	if q.compliance == nil {
		var err error
		if s.words, err = q.parse(); err != nil {
			return nil, err
		}
		n = s.words.Size()
	} else if n = q.compliance.Size(); n > 0 {
		s.compliance = q.compliance
	}
	hasFilter := len(q.Rooms)+len(q.By) > 0 || q.HasFile || q.Important || q.From != 0 || q.To != 0
	switch {
	case n == 0 && (q.Text != "" || len(q.AnyPhrase) > 0 || users && !hasFilter):
		return nil, invalid("there is no word to find; add one with a letter or a digit")
	case n > maxWords && len(q.AnyPhrase) == 0 && !isList:
		return nil, invalid("there are %d words to find; the maximum is %d", n, maxWords)
	}
	if len(q.synonyms) > 0 {
		s.words = s.words.WithAlternatives(func(word string) []string { return q.synonyms[word] })
	}
	s.file, s.important = q.HasFile, q.Important
	if q.From != 0 {
		s.from = q.From
	}
	if q.To != 0 {
		s.to = q.To - 1
	}
	return s, nil
}

// find also returns what it has found when ctx ends.
func (s *Search) find(ctx context.Context, q *MessageQuery, which *selection, visible func(event.RoomID) bool) (Result, error) {
	f := finder{q: q, which: which, visible: visible, of: map[*segment]*candidates{}, last: math.MaxUint64, limit: defaultMessages}
	if q.Limit > 0 {
		f.limit = min(q.Limit, MaxMessages)
	}
	err := f.begin(s.src)
	if err == nil && errors.Is(ctx.Err(), context.Canceled) {
		err = ctx.Err()
	}
	if err == nil {
		err = s.messages.read(func(all []*segment) error {
			if err := f.page(ctx, all); err != nil {
				return err
			}
			if f.Next = 0; q.Count {
				return f.count(ctx, all)
			}
			return nil
		})
	}
	if err != nil {
		err = fmt.Errorf("cannot search the messages: %w", err)
	}
	return f.Result, err
}
