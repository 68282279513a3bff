package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// maxNamedSearches is the most searches that a warning names, and that one request erases.
const maxNamedSearches = 100

// warnOfDoubtfulSearches names the searches that a removal leaves to the administrator's judgement.
func warnOfDoubtfulSearches(w http.ResponseWriter, searches []event.Offset) {
	if len(searches) == 0 {
		return
	}
	const text = "records of searches that keep their words because they may match only by chance: %d " +
		"(newest offsets: %s). Read one with `parley log dump --from OFFSET --to OFFSET`, " +
		"and erase its words with `parley message erase-search --offset OFFSET`"
	w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(text, len(searches), newestOffsets(searches)))
}

// warnOfProtectedSearches names the searches whose words a removal may not erase yet.
func warnOfProtectedSearches(w http.ResponseWriter, protection string, searches []event.Offset) {
	if len(searches) == 0 {
		return
	}
	const text = "records of searches and reads that keep their words because %s covers them: %d " +
		"(newest offsets: %s). Do not report the text as gone until nothing protects them: " +
		"the pool then erases the words by itself"
	w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(text, protection, len(searches), newestOffsets(searches)))
}

// newestOffsets lists as many searches as one request can erase.
func newestOffsets(searches []event.Offset) string {
	var newest []string
	for _, offset := range slices.Sorted(slices.Values(searches))[max(len(searches)-maxNamedSearches, 0):] {
		newest = append(newest, fmt.Sprint(offset))
	}
	return strings.Join(newest, ",")
}

func (a *API) eraseSearches(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.EraseSearches) error {
	if c.Offset != nil {
		c.Offsets = append(c.Offsets, *c.Offset)
	}
	events := slices.Compact(slices.Sorted(slices.Values(c.Offsets)))
	if len(events) == 0 || len(events) > maxNamedSearches {
		return chat.Refuse(chat.CodeInvalid, "give the offsets of 1 to %d searches", maxNamedSearches).
			InField("offsets")
	}
	if err := a.core.ResolveHolds(r.Context()); err != nil {
		return err
	}
	done := func(at event.Offset) error {
		deferred, note, err := a.noteOnTexts(at)
		if err != nil {
			return err
		}
		return answer.JSON(w, http.StatusOK,
			adminapi.SearchesErased{Searches: len(events), Offset: at, Deferred: deferred, Note: note})
	}
	if core.AsksWhatIf(r) {
		a.warnOfPause(w)
	}
	s := a.Pool.State()
	if err := a.checkErasableSearches(r.Context(), s, events); err != nil {
		earlier, err := a.core.Repeated(r, o, err)
		if err != nil {
			return err
		}
		return done(earlier.Offset)
	}
	records, err := a.Traces.WithSequels(r.Context(), s, events)
	if err != nil {
		return err
	}
	erase := &chat.EraseTexts{Events: records, Holds: s.KeepEpoch()}
	return a.core.Submit(w, r, o, erase, func(out chat.Outcome) error { return done(out.Offset) })
}

// checkErasableSearches refuses events that are not searches, or that a legal hold or a minimum retention covers.
func (a *API) checkErasableSearches(ctx context.Context, s *chat.State, events []event.Offset) error {
	if a.Traces == nil {
		return chat.Refuse(chat.CodeUnsupported, "this server cannot erase search words")
	}
	x := removal{a: a, s: s}
	return a.Traces.CheckErasableBy(ctx, s, events, x.hits)
}
