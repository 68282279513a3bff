package desk

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"parley/internal/past/recipients"
	"parley/projections/history"
	"parley/search"
)

// Hits is a page of a search.
type Hits struct {
	Page  []SearchHit
	Total int // from the first hit of the page on; more than MaxCounted stands for any such number
}

// FindMessages is Find, and adds what anybody wrote in some ranges, such as direct conversations. They are in the rooms
// of the question, if it names rooms. Within a legal hold, it also searches the FurtherVersions.
func (d *Desk) FindMessages(ctx context.Context, q Question, byOthers recipients.Received, n int) (Hits, error) {
	if err := d.addFurtherVersions(ctx, &q, byOthers); err != nil {
		return Hits{}, err
	}
	page, total, err := d.Find(ctx, q, n)
	own := Hits{page, total}
	if err != nil || len(byOthers) == 0 {
		return own, err
	}
	anybody, countedTwice, err := d.findWithin(ctx, q, byOthers, n)
	return q.merge(own, anybody, countedTwice, n), err
}

// findWithin returns the first n hits of a question by anybody in some ranges, and how many hits its authors have
// there.
func (d *Desk) findWithin(ctx context.Context, q Question, ranges recipients.Received, n int,
) (anybody Hits, own int, err error) {
	q.Rooms, q.within, q.further = ranges.Rooms(), ranges.Has, nil
	if _, own, err = d.Find(ctx, q, 0); err != nil {
		return Hits{}, 0, err
	}
	q.Authors = nil
	anybody.Page, anybody.Total, err = d.Find(ctx, q, n)
	return anybody, own, err
}

// Matching returns those of some other texts that a question selects. What was received can be anybody's.
func (d *Desk) Matching(ctx context.Context, q Question, byOthers recipients.Received, texts []OtherText,
) ([]SearchHit, error) {
	a, err := d.prepare(ctx, q)
	if err != nil {
		return nil, err
	}
	passed, err := d.passed(a)
	if err != nil {
		return nil, err
	}
	anybody := *a
	anybody.people = nil
	var hits []SearchHit
	for i := range texts {
		text, asked := &texts[i], a
		if text.ReceivedIn(byOthers) {
			asked = &anybody
		}
		message := history.Message{Text: strings.Join(text.Texts, "\n")}
		message.By, message.At, message.Offset = text.Author, text.Written, text.Offset
		isMeant := asked.means(text.Room, &message) || asked.covers(text.Room, &message) && text.FoundBy(a.InFiles)
		if isMeant && (a.After == 0 || a.order(passed, text.candidate()) < 0) {
			hits = append(hits, text.SearchHit)
		}
	}
	return hits, a.InFiles.Err()
}

// With returns the first n hits of a page and of other hits, which come from Matching.
func (h Hits) With(q Question, others []SearchHit, n int) Hits {
	return q.merge(h, Hits{others, len(others)}, 0, n)
}

// merge returns the first n hits of two searches. countedTwice is how many hits both totals include.
func (q *Question) merge(x, y Hits, countedTwice, n int) Hits {
	page := append(slices.Clone(x.Page), y.Page...)
	slices.SortFunc(page, func(a, b SearchHit) int { return q.order(a.candidate(), b.candidate()) })
	page = slices.CompactFunc(page, func(a, b SearchHit) bool { return a.Offset == b.Offset })
	// A total can include candidates that no longer match, so the difference alone may be too low.
	total := max(x.Total+y.Total-countedTwice, x.Total, y.Total, len(page))
	return Hits{page[:min(n, len(page))], min(total, MaxCounted+1)}
}

func (h *SearchHit) candidate() candidate { return candidate{search.Hit{Offset: h.Offset}, h.posted} }

// passed returns the last hit of the page before.
func (d *Desk) passed(a *asked) (candidate, error) {
	if a.After == 0 {
		return candidate{}, nil
	}
	e, err := d.event(a.After)
	if err != nil {
		return candidate{}, err
	}
	m := history.Of(e)
	m.Offset, m.At = e.Offset, cmp.Or(m.At, e.At) // the hit may be no message
	return candidate{search.Hit{Offset: a.After}, d.hitTime(&m)}, nil
}
