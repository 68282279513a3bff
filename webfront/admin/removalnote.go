package admin

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/mod/semver"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// noteOnCopies is part of the answer to each removal. earliest is the first event whose text goes; 0: none.
func (a *API) noteOnCopies(ctx context.Context, earliest event.Offset) string {
	note := "Backups, exports and archives that were made before still have the texts, " +
		"and feeds deliver them before they are erased. Until then new backups have them too. "
	if earliest != 0 && a.mayHaveUnsaltedReceipt(ctx, earliest) {
		note += "If " + adminapi.ReceiptConfirmsGuess + ". "
	}
	return note + "Review notes on an erased text go if they quote it, once they are unprotected and their item is " +
		"closed. Notes on other texts stay."
}

// mayHaveUnsaltedReceipt reports whether an archive feed can have begun to deliver an event, or a later one, before
// format 0.8. It says yes if it cannot read the log.
func (a *API) mayHaveUnsaltedReceipt(ctx context.Context, of event.Offset) bool {
	s := a.Pool.State()
	var archives []string
	for feed := range s.Feeds() {
		if feed.IsArchive() {
			archives = append(archives, feed.Name)
		}
	}
	if len(archives) == 0 || !s.Uses(event.Format08) {
		return len(archives) > 0
	}
	saltedFrom, err := a.firstEvent(ctx, 1, s.Offset(), func(e event.Event) bool {
		if raised, ok := e.(*event.FormatRaised); ok {
			return semver.Compare(raised.Format, event.Format08) >= 0
		}
		formed, ok := e.(*event.PoolFormed)
		return ok && semver.Compare(formed.Format, event.Format08) >= 0
	}, event.KindPoolFormed, event.KindFormatRaised)
	if err != nil || saltedFrom <= of {
		return err != nil
	}
	begun, err := a.firstEvent(ctx, of, saltedFrom, func(e event.Event) bool {
		cut, ok := e.(*event.FeedCut)
		return ok && cut.Last >= of && slices.Contains(archives, cut.Feed)
	}, event.KindFeedCut)
	return err != nil || begun != 0
}

// firstEvent returns the first wanted event of some kinds in a range, or 0.
func (a *API) firstEvent(ctx context.Context, first, last event.Offset, isWanted func(event.Event) bool,
	kinds ...event.Kind,
) (found event.Offset, err error) {
	candidates := a.Index.Find(first, last, auditindex.All{auditindex.Kinds(kinds...)})
	err = candidates.Each(ctx, a.Log, func(e *event.Envelope) error {
		if isWanted(e.Event) {
			found = e.Offset
			return errFound
		}
		return nil
	})
	if found != 0 {
		return found, nil
	}
	return 0, err
}

var errFound = errors.New("the event is found")
