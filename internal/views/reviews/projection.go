package reviews

import (
	"bytes"
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "reviews"

// officersDueAfter is the time to review an item in the queue of the compliance officers.
const officersDueAfter = 7 * day

// Queue is the projection, and its reader.
type Queue struct {
	rows atomic.Pointer[projections.Reader]
}

// Name implements projections.Projection.
func (q *Queue) Name() string { return Name }

// Version implements projections.Projection.
func (q *Queue) Version() int { return 5 }

// IgnoresSessions implements projections.Sessionless.
func (q *Queue) IgnoresSessions() {}

// Linger implements projections.Patient.
func (q *Queue) Linger() time.Duration { return time.Second }

// Load implements projections.Loader.
func (q *Queue) Load(r projections.Reader, _ event.Offset) error {
	q.rows.Store(&r)
	return nil
}

type store interface {
	projections.ReadWriter
	projections.Updater
}

// Apply implements projections.Projection. It uses no erasable field, so a rebuild gives the same rows.
func (q *Queue) Apply(w projections.Writer, e event.Envelope) error {
	rows, ok := w.(store)
	if !ok {
		return errors.New("internal error: the review queue needs a writer that can read")
	}
	switch v := e.Event.(type) {
	case *event.Posted:
		return errors.Join(addToPopulations(rows, &e, v), addForFile(rows, &e, v), addMatch(rows, &e))
	case *event.FileRead:
		return rows.Set(keyOf(rowLastRead), keyOf(0, uint64(e.Offset), uint64(v.Upload)))
	case *event.ContentMatched:
		return addMatch(rows, &e)
	case *event.MessageReported:
		return addReport(rows, &e, &v.Report)
	case *event.ReviewPeriodOpened:
		return withPeriod(rows, v.Supervision, func(p *period) error {
			p.rate, p.atLeast, p.files = v.Rate, v.AtLeast, v.Files
			p.dueAfter = event.Time(v.DueSeconds) * event.Time(time.Second)
			return nil
		})
	case *event.ReviewPeriodClosed:
		return addSample(rows, &e, v)
	case *event.MessagesShown:
		return noteShown(rows, &e, v)
	case *event.MessageReviewed:
		return addVerdict(rows, &e, v)
	case *event.ViolationReleased:
		return release(rows, e.Offset, v)
	}
	return projections.Known(e)
}

func addToPopulations(rows store, e *event.Envelope, posted *event.Posted) error {
	for _, queue := range posted.Supervisions {
		message := candidate{room: e.Room, messageID: posted.MessageID, author: e.By, postedAt: e.At}
		if err := rows.Set(keyOf(rowPopulation, uint64(queue), uint64(e.Offset)), wire.Marshal(&message)); err != nil {
			return err
		}
		if err := rows.Set(neededKey(e.Room, e.Offset, event.ReviewItem{Supervision: queue}), nil); err != nil {
			return err
		}
	}
	return nil
}

// addForFile queues a message with a file in the supervisions that ask for that.
func addForFile(rows store, e *event.Envelope, posted *event.Posted) error {
	if !posted.FileToReview {
		return nil
	}
	room, by, at, offset := e.Room, e.By, e.At, e.Offset
	for _, queue := range posted.Supervisions {
		err := withPeriod(rows, queue, func(p *period) error {
			if !p.files {
				return nil
			}
			return changeItem(rows, event.ReviewItem{Supervision: queue, Offset: offset}, func(item *Item) {
				item.Room, item.MessageID, item.Text = room, posted.MessageID, offset
				item.Author, item.WrittenAt = by, at
				item.QueuedAt, item.Due = at, at+p.dueAfter
				item.ForFile = true
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// uploadOf returns the upload of the file that a match is about, or 0. The event before the match, at the offset
// previous, is the reading of that file, or its upload.
func uploadOf(rows store, match *event.ContentMatched, previous event.Offset) (event.Offset, error) {
	if match.File == "" {
		return 0, nil
	}
	upload := previous
	err := rows.Scan(keyOf(rowLastRead), keyOf(rowLastRead+1), func(_, offsets []byte) bool {
		if bytes.HasPrefix(offsets, keyOf(0, uint64(previous))) {
			upload = event.Offset(lastNumber(offsets))
		}
		return false
	})
	return upload, err
}

// addMatch queues the text of the policy match in an event, if it has one.
func addMatch(rows store, e *event.Envelope) error {
	match, offset := event.MatchOf(e)
	if match == nil {
		return nil
	}
	by, at, own := e.By, e.At, e.Offset
	upload, err := uploadOf(rows, match, offset)
	if err != nil {
		return err
	}
	add := func(queue event.SupervisionID, dueAfter event.Time) error {
		return changeItem(rows, event.ReviewItem{Supervision: queue, Offset: offset}, func(item *Item) {
			item.Room, item.MessageID, item.Text = match.ForRoom, match.MessageID, offset
			item.Author, item.WrittenAt = by, at
			item.Match, item.Outcome, item.Upload = own, match.Outcome, upload
			item.QueuedAt, item.Due = at, at+dueAfter
		})
	}
	if len(match.Supervisions) == 0 {
		return add(event.OfficersQueue, officersDueAfter)
	}
	for _, queue := range match.Supervisions {
		if err := withPeriod(rows, queue, func(p *period) error { return add(queue, p.dueAfter) }); err != nil {
			return err
		}
	}
	return nil
}

// addReport makes an item of a repeated report too. If that needed no verdict of its own, the counts and the audit log
// would tell somebody who has taken an account over whether its user has reported a message.
func addReport(rows store, e *event.Envelope, report *event.Report) error {
	at, id := e.At, event.ReviewItem{Supervision: event.OfficersQueue, Offset: e.Offset}
	var previous event.Offset
	err := rows.Update(reporterKey(report.Room, report.Original, report.Reporter), func(stored []byte) ([]byte, error) {
		previous = event.Offset(lastNumber(stored))
		return binary.BigEndian.AppendUint64(nil, uint64(id.Offset)), nil
	})
	if err != nil {
		return err
	}
	return changeItem(rows, id, func(item *Item) {
		item.Room, item.MessageID, item.Text = report.Room, report.MessageID, report.Offset
		item.Author, item.WrittenAt = report.Author, report.PostedAt
		item.Reporter, item.Repeats = report.Reporter, previous
		item.QueuedAt, item.Due = at, at+officersDueAfter
	})
}

// addSample draws the sample of a period, and deletes its population.
func addSample(rows store, e *event.Envelope, closed *event.ReviewPeriodClosed) error {
	at, last := e.At, closed.Last
	if closed.Final {
		last = e.Offset
	}
	return withPeriod(rows, closed.Supervision, func(p *period) error {
		lottery := newDraw(closed.Seed, closed.LastChain, p.rate, p.atLeast)
		if err := takePopulation(rows, closed.Supervision, p.drawnTo+1, last, lottery.add); err != nil {
			return err
		}
		p.drawnTo = last
		for _, message := range lottery.sample() {
			id := event.ReviewItem{Supervision: closed.Supervision, Offset: message.offset}
			err := changeItem(rows, id, func(item *Item) {
				item.Room, item.MessageID, item.Text = message.room, message.messageID, message.offset
				item.Author, item.WrittenAt = message.author, message.postedAt
				item.Period = closed.Period
				if item.Match == 0 && !item.ForFile { // otherwise it is in the queue already
					item.QueuedAt, item.Due = at, at+p.dueAfter
				}
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// takePopulation visits and deletes the supervised messages in a range of offsets.
func takePopulation(rows store, queue event.SupervisionID, first, last event.Offset, visit func(candidate)) error {
	key := func(offset event.Offset) []byte { return keyOf(rowPopulation, uint64(queue), uint64(offset)) }
	var taken []candidate
	var damage error
	err := rows.Scan(key(first), key(last+1), func(k, value []byte) bool {
		message := candidate{offset: event.Offset(lastNumber(k))}
		damage = wire.Unmarshal(value, &message)
		taken = append(taken, message)
		visit(message)
		return damage == nil
	})
	if err != nil || damage != nil {
		return errors.Join(err, damage)
	}
	for _, message := range taken {
		needed := neededKey(message.room, message.offset, event.ReviewItem{Supervision: queue})
		if err := errors.Join(rows.Delete(key(message.offset)), rows.Delete(needed)); err != nil {
			return err
		}
	}
	return nil
}

// noteShown notes who has seen items.
func noteShown(rows store, e *event.Envelope, shown *event.MessagesShown) error {
	for _, id := range shown.Items {
		if err := rows.Set(shownKey(id, e.By), binary.BigEndian.AppendUint64(nil, uint64(e.Offset))); err != nil {
			return err
		}
	}
	return nil
}

func addVerdict(rows store, e *event.Envelope, reviewed *event.MessageReviewed) error {
	by, at, offset := e.By, e.At, e.Offset
	isViolation := reviewed.Verdict == event.VerdictViolation
	if isViolation {
		if err := rows.Set(keyOf(rowViolation, uint64(offset)), itemKey(rowItem, reviewed.Item)); err != nil {
			return err
		}
	}
	return changeItem(rows, reviewed.Item, func(item *Item) {
		if isViolation {
			item.KeptBy = offset
		}
		item.Verdict, item.LastReviewer = reviewed.Verdict, by
		item.Verdicts = append(item.Verdicts, offset)
		item.WasClosed = item.WasClosed || reviewed.Verdict.Closes()
		if reviewed.Verdict == event.VerdictEscalated {
			item.EscalatedBy, item.EscalatedAt = by, at
		}
	})
}

func release(rows store, offset event.Offset, released *event.ViolationReleased) error {
	var id event.ReviewItem
	verdict := uint64(released.Verdict)
	err := rows.Scan(keyOf(rowViolation, verdict), keyOf(rowViolation, verdict+1), func(_, key []byte) bool {
		id = itemIDAtEnd(key)
		return false
	})
	if err != nil || id.Offset == 0 {
		return err
	}
	return changeItem(rows, id, func(item *Item) {
		if item.KeptBy == released.Verdict {
			item.KeptBy, item.Release = 0, offset
		}
	})
}

// withPeriod lets a function read and change the latest period of a supervision.
func withPeriod(rows store, queue event.SupervisionID, use func(*period) error) error {
	return rows.Update(keyOf(rowPeriod, uint64(queue)), func(stored []byte) ([]byte, error) {
		var latest period
		if err := wire.Unmarshal(stored, &latest); err != nil {
			return nil, err
		}
		err := use(&latest)
		return wire.Marshal(&latest), err
	})
}

// changeItem creates or changes an item, and keeps the lists and counts in step with it.
func changeItem(rows store, id event.ReviewItem, change func(*Item)) error {
	return rows.Update(itemKey(rowItem, id), func(stored []byte) ([]byte, error) {
		var item Item
		if stored != nil {
			if err := wire.Unmarshal(stored, &item); err != nil {
				return nil, err
			}
			if err := unlist(rows, &item); err != nil {
				return nil, err
			}
		}
		item.ID = id
		change(&item)
		return wire.Marshal(&item), enlist(rows, &item)
	})
}

func enlist(rows store, item *Item) error {
	for _, key := range listKeys(item) {
		if err := rows.Set(key, nil); err != nil {
			return err
		}
	}
	return countOpen(rows, item, 1)
}

func unlist(rows store, item *Item) error {
	for _, key := range listKeys(item) {
		if err := rows.Delete(key); err != nil {
			return err
		}
	}
	return countOpen(rows, item, -1)
}

func countOpen(rows store, item *Item, difference int64) error {
	if !item.IsOpen() {
		return nil
	}
	if err := countInGroup(rows, item, difference); err != nil {
		return err
	}
	key := keyOf(rowDueHour, uint64(item.ID.Supervision), uint64(item.Due/hour))
	return rows.Update(key, func(stored []byte) ([]byte, error) {
		count := int64(lastNumber(stored)) + difference
		if count == 0 {
			return nil, nil
		}
		return binary.BigEndian.AppendUint64(nil, uint64(count)), nil
	})
}
