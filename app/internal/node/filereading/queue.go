package filereading

import (
	"time"

	"parley/log/event"
	"parley/projections/files"
)

// A span has the uploads after one event, up to another.
type span struct{ after, upTo event.Offset }

// A queue gives each unread file once, the newest first. A file that stays unread comes again after a pause, when no
// other file is left. The queue stores only spans of the audit log, so its size does not depend on the number of files.
type queue struct {
	newestUnread func(span) (files.File, bool, error)
	retryAfter   time.Duration

	end       event.Offset // of the spans that the queue has got
	open      []span       // the newest last
	leftovers span         // has all files that have stayed unread
	retryAt   time.Time
}

// extend adds the part of a span that is newer than all earlier ones.
func (q *queue) extend(s span) {
	s.after = max(s.after, q.end)
	if s.upTo <= s.after {
		return
	}
	if last := len(q.open) - 1; last >= 0 && q.open[last].upTo == s.after {
		q.open[last].upTo = s.upTo
	} else {
		q.open = append(q.open, s)
	}
	q.end = s.upTo
}

// next takes a file from the queue.
func (q *queue) next(now time.Time) (file files.File, found bool, err error) {
	for {
		if len(q.open) == 0 {
			if !q.hasLeftovers() || now.Before(q.retryAt) {
				return files.File{}, false, nil
			}
			q.open, q.leftovers = append(q.open, q.leftovers), span{}
		}
		newest := &q.open[len(q.open)-1]
		if file, found, err = q.newestUnread(*newest); err != nil {
			return file, false, err
		}
		if found {
			newest.upTo = file.Offset - 1
			return file, true, nil
		}
		q.open = q.open[:len(q.open)-1]
	}
}

// leaveOver notes that a file from the queue is still unread. Further such files do not put the retry off.
func (q *queue) leaveOver(upload event.Offset, now time.Time) {
	if !q.hasLeftovers() {
		q.leftovers, q.retryAt = span{upload - 1, upload}, now.Add(q.retryAfter)
	}
	q.leftovers = span{min(q.leftovers.after, upload-1), max(q.leftovers.upTo, upload)}
}

func (q *queue) hasLeftovers() bool { return q.leftovers != span{} }

// reset forgets what the queue has given.
func (q *queue) reset() { q.end, q.open, q.leftovers = 0, nil, span{} }
