package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
	"parley/webfront/internal/custodians"
	"parley/webfront/transfer"
)

func (a *API) holdRoutes() []route {
	return []route{
		{method: "GET", path: "/holds", right: roles.HoldRead, summary: "Legal holds, by name", out: []objects.Hold{}, handle: a.listHolds,
			params: []param{{Name: "released", Kind: "boolean", Doc: "include released holds"}, resultSize,
				{Name: "user", Doc: "only the active holds that name this person, also through a group"}}},
		{method: "GET", path: "/holds/{hold}", right: roles.HoldRead, summary: "One legal hold, even if it is released", out: objects.Hold{}, handle: a.getHold},
		{method: "PUT", path: "/holds/{hold}", right: roles.HoldChange, in: objects.HoldChange{}, out: objects.Hold{}, params: []param{whatIf}, handle: withBody(a, a.setHold),
			summary: "Set or change a legal hold; messages under a hold cannot be removed, replaced or purged"},
		{method: "DELETE", path: "/holds/{hold}", right: roles.HoldChange, out: Removed{}, handle: a.releaseHold,
			params: []param{{Name: "reason", Doc: "for people"}, whatIf}, summary: "Release a legal hold"},
		{method: "POST", path: "/categories/{category}/purge", right: roles.MessageRemove, in: objects.PurgeCategory{}, out: objects.Purged{}, params: []param{whatIf}, handle: withBody(a, a.purgeCategory),
			summary: "Purge expired messages of a category now, and not with the daily purge"},
	}
}

func (a *API) listHolds(w http.ResponseWriter, r *http.Request) error {
	limit, err := limitOf(r.URL.Query())
	if err != nil {
		return err
	}
	out := []objects.Hold{}
	s := a.Pool.State()
	all := s.Holds().All()
	if names := r.URL.Query()["user"]; len(names) > 0 {
		who, err := objects.Author(s, names[0])
		if err != nil {
			return err
		}
		all = slices.Values(s.HoldsOf(who))
		warnOfEarlierOwners(w, s, names)
	}
	for h := range all {
		if !h.Released || r.URL.Query().Get("released") == "true" {
			out = append(out, objects.ShowHoldIn(s, h))
		}
	}
	warnOfGaps(w, out)
	return answer.JSON(w, http.StatusOK, out[:min(limit, len(out))])
}

// warnOfGaps points to the notes of holds, which a table of holds does not show.
func warnOfGaps(w http.ResponseWriter, list []objects.Hold) {
	var names []string
	for _, hold := range list {
		if len(hold.Notes) > 0 {
			names = append(names, hold.Hold)
		}
	}
	if len(names) > 0 {
		w.Header().Add(WarningHeader, fmt.Sprintf("legal holds that may miss a custodian: %d, such as %+q; "+
			"`parley hold get NAME` says why", len(names), names[0]))
	}
}

// holdName returns the hold that a request names.
func (a *API) holdName(r *http.Request) string {
	return objects.Known(r.PathValue("hold"), func(yield func(string) bool) {
		for h := range a.Pool.State().Holds().All() {
			if !yield(h.Name) {
				return
			}
		}
	})
}

func (a *API) getHold(w http.ResponseWriter, r *http.Request) error {
	return a.answerHold(w, a.holdName(r))
}

func (a *API) answerHold(w http.ResponseWriter, name string) error {
	s := a.Pool.State()
	h, ok := s.Holds().Hold(name)
	if !ok {
		return chat.Refuse(chat.CodeNotFound, "there is no hold %q", name)
	}
	return answer.JSON(w, http.StatusOK, objects.ShowHoldIn(s, h))
}

func (a *API) setHold(w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.HoldChange) error {
	name := r.PathValue("hold")
	o.Reason = strings.TrimSpace(c.Remark)
	revision := func() event.Offset {
		h, _ := a.Pool.State().Holds().Hold(name)
		return h.Revision
	}
	change := func() error {
		s := a.Pool.State()
		cmd, err := objects.HoldCommand(s, name, c)
		if err != nil {
			return err
		}
		next := s.HoldAfter(name, cmd.Info)
		if cmd.Info.Conversations, err = a.unrecordedConversations(r.Context(), s, &next); err != nil {
			return err
		}
		w.Header().Del(WarningHeader) // of an attempt that met a conflict
		if c.UserURI != nil {
			addWarnings(w, leftOutOfHold(s, &next, *c.UserURI))
		}
		return a.submit(w, r, o, cmd, func(chat.Outcome) error {
			warnOfStrangers(w, s, next.Authors(s.People()))
			return a.answerHold(w, name)
		})
	}
	if c.Revision != nil || c.Create {
		return change()
	}
	return retryConflict(r.Context(), revision, change)
}

// unrecordedConversations returns event.HoldInfo.Conversations for a hold: the direct conversations of its custodians
// that only the log knows of.
func (a *API) unrecordedConversations(ctx context.Context, s *chat.State, h *holds.Hold) ([]event.RoomID, error) {
	if !h.Info.WithConversations {
		return nil, nil
	}
	people := h.People(s.People())
	rooms, err := a.resolver(s).Conversations(ctx, people)
	return slices.DeleteFunc(rooms, func(room event.RoomID) bool { return s.Holds().KnowsParty(room, people) }), err
}

// leftOutOfHold describes the earlier owners of the custodians' addresses whom a hold does not cover.
func leftOutOfHold(s *chat.State, h *holds.Hold, typed []string) []string {
	held := h.Authors(s.People())
	for _, id := range h.MemberIDs() {
		held = append(held, s.People().Name(id))
	}
	return custodians.Notes(custodians.LeftOut(s, held, typed))
}

func (a *API) releaseHold(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	name := a.holdName(r)
	return a.submit(w, r, o, &chat.ReleaseHold{Hold: name, Reason: r.URL.Query().Get("reason")}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Removed{Removed: name, Offset: out.Offset})
	})
}

// heldRefusal prefers the refusal that lists the messages over that of the rules, which only names the holds.
func heldRefusal(looked, err error) error {
	if f := (*chat.Refusal)(nil); looked != nil && errors.As(err, &f) && keeping(f) {
		return looked
	}
	return err
}

func (a *API) purgeCategory(w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.PurgeCategory) error {
	s := a.Pool.State()
	receipts := s.Offset()
	if a.Receipts != nil {
		receipts = min(receipts, a.Receipts())
	}
	out, cmds, err := a.env.PlanPurge(r.Context(), s, r.PathValue("category"), c, a.Now(), receipts, asksWhatIf(r))
	if err != nil {
		return err
	}
	for i, cmd := range cmds {
		res, err := a.persist(r.Context(), chat.Request{Origin: part(o, fmt.Sprintf("%s %d to %d", cmd.Room, cmd.First.Offset, cmd.Last.Offset)), Command: cmd})
		if err != nil && i > 0 {
			return transfer.Stopped("purge", i, len(cmds), "parts", err)
		}
		if err != nil {
			return err
		}
		out.Offset = max(out.Offset, res.Offset)
	}
	a.confirmed(r.Context(), w, out.Offset)
	return answer.JSON(w, http.StatusOK, out)
}

// keeping reports whether a legal hold or a shortest retention is the cause of a refusal.
func keeping(f *chat.Refusal) bool { return f.Rule == chat.RuleHold || f.Rule == chat.RuleShortest }
