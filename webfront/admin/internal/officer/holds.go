package officer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/compliance/retention"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/custodians"
	"parley/webfront/transfer/importer"
)

func (a *API) holdRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/holds", Right: roles.HoldRead, Summary: "Legal holds, by name", Out: []objects.Hold{}, Handle: a.listHolds,
			Params: []core.Param{{Name: "released", Kind: "boolean", Doc: "include released holds"}, core.ResultSize,
				{Name: "user", Doc: "only the active holds that name one of these people, also through a group",
					Many: true, Exists: objects.IsAuthor}}},
		{Method: "GET", Path: "/holds/{hold}", Right: roles.HoldRead, Summary: "One legal hold, even if it is released", Out: objects.Hold{}, Handle: a.getHold},
		{Method: "PUT", Path: "/holds/{hold}", Right: roles.HoldChange, In: objects.HoldChange{}, Out: objects.Hold{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.setHold),
			Summary: "Set or change a legal hold; messages under a hold cannot be removed, replaced or purged"},
		{Method: "DELETE", Path: "/holds/{hold}", Right: roles.HoldChange, Out: adminapi.Removed{}, Handle: a.releaseHold,
			Params: []core.Param{{Name: "reason", Doc: "for people"}, core.WhatIf}, Summary: "Release a legal hold"},
		{Method: "POST", Path: "/categories/{category}/purge", Right: roles.MessageRemove, In: objects.PurgeCategory{},
			Out: objects.Purged{}, Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.purgeCategory),
			Summary: "Purge expired messages of a category now, without waiting for the next periodic purge"},
	}
}

func (a *API) listHolds(w http.ResponseWriter, r *http.Request) error {
	limit, err := core.LimitOf(r.URL.Query())
	if err != nil {
		return err
	}
	out := []objects.Hold{}
	s := a.Pool.State()
	all := s.Holds().All()
	if names := r.URL.Query()["user"]; len(names) > 0 {
		people, err := objects.Authors(s, names)
		if err != nil {
			return err
		}
		var theirs []holds.Hold
		for _, who := range people {
			theirs = append(theirs, s.HoldsOf(who)...)
		}
		slices.SortFunc(theirs, func(x, y holds.Hold) int { return strings.Compare(x.Name, y.Name) })
		theirs = slices.CompactFunc(theirs, func(x, y holds.Hold) bool { return x.Name == y.Name })
		all = slices.Values(theirs)
		if err := a.warnOfHoldsOfOthers(r.Context(), w, s, people, theirs); err != nil {
			return err
		}
		core.WarnOfEarlierOwners(w, s, names)
	}
	for h := range all {
		if !h.Released || r.URL.Query().Get("released") == "true" {
			out = append(out, objects.ShowHoldIn(s, h))
		}
	}
	warnOfGaps(w, out)
	if len(out) > limit {
		w.Header().Add(adminapi.MoreHeader, adminapi.MoreBySize)
	}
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
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("legal holds that may have a gap: %d, such as %+q; "+
			"`parley hold get NAME` says why", len(names), names[0]))
	}
}

// holdName returns the hold that a request names.
func (a *API) holdName(r *http.Request) string {
	hold, _ := custodians.FindHold(a.Pool.State(), r.PathValue("hold"))
	return cmp.Or(hold.Name, r.PathValue("hold"))
}

func (a *API) getHold(w http.ResponseWriter, r *http.Request) error {
	return a.answerHold(r.Context(), w, a.holdName(r))
}

func (a *API) answerHold(ctx context.Context, w http.ResponseWriter, name string) error {
	s := a.Pool.State()
	h, ok := s.Holds().Hold(name)
	if !ok {
		return chat.Refuse(chat.CodeNotFound, "there is no hold %q", name)
	}
	a.warnOfImports(ctx, w, s, &h)
	return answer.JSON(w, http.StatusOK, objects.ShowHoldIn(s, h))
}

// warnOfImports says what an active hold may miss of imported history.
func (a *API) warnOfImports(ctx context.Context, w http.ResponseWriter, s *chat.State, h *holds.Hold) {
	if h.Released {
		return
	}
	q := core.ByPerson{People: h.People(s.People()), Since: h.Info.From,
		Reach: objects.Reach{WithConversations: h.Info.WithConversations, WithRooms: h.Info.WithRooms}}
	if len(h.Info.Categories) == 0 {
		q.Rooms = h.Info.Rooms
	}
	ctx, cancel := context.WithTimeout(ctx, lookUpWithin)
	defer cancel()
	core.AddWarnings(w, a.ImportWarnings(ctx, s, q))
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
		w.Header().Del(adminapi.WarningHeader) // of an attempt that met a conflict
		asked, err := a.replaceRemovedGroups(r.Context(), w, s, name, *c)
		if err != nil {
			return err
		}
		cmd, err := objects.HoldCommand(s, name, asked)
		if err != nil {
			return err
		}
		if err := a.addFormerMembers(r.Context(), w, s, cmd); err != nil {
			return err
		}
		next := s.HoldAfter(name, cmd.Info, cmd.FormerMembers...)
		if cmd.Info.Conversations, err = a.Recipients().UnrecordedConversations(r.Context(), s, &next); err != nil {
			return err
		}
		if doubts := unknownCustodians(s, &next); o.Unforced && len(doubts) > 0 {
			losses, err := a.UnconfirmedLosses(chat.Request{Origin: o, Command: cmd})
			if err != nil {
				return err
			}
			return chat.RefuseUnforced(o.By, append(losses, doubts...))
		}
		if !s.Uses(event.Format08) && len(cmd.Info.Authors) > 0 && !cmd.Info.KeepsConversations() {
			core.AddWarning(w, "`parley pool upgrade finish` will widen this hold to what its custodians received; "+
				"to keep only what they wrote, set it again afterwards with --with-rooms=false")
		}
		core.AddWarnings(w, core.ForwardWarnings(s))
		if asked.UserURI != nil {
			notes, err := custodians.NotesOnEarlierGroups(s, a.Recipients().Memberships(r.Context(), s),
				*asked.UserURI, next.Authors(s.People()), event.Period{Since: cmd.Info.From, Until: cmd.Info.To})
			if err != nil {
				return err
			}
			core.AddWarnings(w, append(leftOutOfHold(s, &next, *asked.UserURI), notes...))
		}
		if core.AsksWhatIf(r) {
			core.WarnOfStrangers(w, s, next.Authors(s.People()))
			a.warnOfImports(r.Context(), w, s, &next)
		}
		return a.Submit(w, r, o, cmd, func(chat.Outcome) error {
			a.lookUpReceived(r.Context(), name)
			return a.answerHold(r.Context(), w, name)
		})
	}
	if c.Revision != nil || c.Create {
		return change()
	}
	return core.RetryConflict(r.Context(), revision, change)
}

// replaceRemovedGroups returns a change in which the members during the hold's period stand for the removed groups
// that it adds, because a hold cannot get a group that does not exist.
func (a *API) replaceRemovedGroups(ctx context.Context, w http.ResponseWriter, s *chat.State, hold string,
	c objects.HoldChange,
) (*objects.HoldChange, error) {
	stored, _ := s.Holds().Hold(hold)
	isUnknown := func(name string) bool {
		group := event.Principal(objects.Lower(strings.TrimSpace(name)))
		if id, isGroup := group.Group(); isGroup && event.IsGUID(string(id)) {
			isHeld := !stored.Released && slices.Contains(stored.Info.Authors, group)
			return s.Directory().Group(id) == nil && !isHeld
		}
		return custodians.NamesUnknownGroup(s, name)
	}
	if c.UserURI == nil || !slices.ContainsFunc(*c.UserURI, isUnknown) {
		return &c, nil
	}
	dated, err := objects.HoldCommand(s, hold, &objects.HoldChange{StartDate: c.StartDate, EndDate: c.EndDate})
	if err != nil {
		return nil, err
	}
	question := custodians.Question{Period: event.Period{Since: dated.Info.From, Until: dated.Info.To}}
	var names []string
	for _, name := range *c.UserURI {
		if isUnknown(name) {
			question.Names = append(question.Names, name)
		} else {
			names = append(names, name)
		}
	}
	members, err := a.Resolver(s).Resolve(ctx, question)
	if err != nil {
		return nil, objects.InField("user_uri", err)
	}
	for _, member := range members.People {
		names = append(names, member.Address())
	}
	for _, group := range members.Groups {
		core.AddWarning(w, fmt.Sprintf("the group %q was removed, so the hold names the people who were in it "+
			"during the hold's period: %d. If you extend the period, name the group again", group.Name, group.Members))
	}
	c.UserURI = &names
	return &c, nil
}

// addFormerMembers adds to a command the people who were in the groups of its hold during the hold's period. A pool of
// format 0.7 cannot store them as members, so there the hold names them, if its list has room.
func (a *API) addFormerMembers(ctx context.Context, w http.ResponseWriter, s *chat.State, c *chat.SetHold) error {
	next := s.HoldAfter(c.Hold, c.Info)
	former, err := a.Recipients().Memberships(ctx, s).MissingIn(&next)
	if err != nil || len(former) == 0 {
		return err
	}
	if s.Uses(event.Format08) {
		c.FormerMembers = former
		return nil
	}
	authors := next.Authors(s.People())
	for _, member := range former {
		authors = append(authors, s.People().Name(member.ID))
	}
	slices.Sort(authors)
	authors = slices.Compact(authors)
	if len(authors)+len(c.Info.Rooms)+len(c.Info.Categories) > chat.MaxHoldFilter {
		core.AddWarning(w, "the hold covers the former members of its groups only after `parley pool upgrade finish`")
		return nil
	}
	c.Info.Authors, c.Info.AsOf = authors, s.At()
	return nil
}

// lookUpWithin is how long the answer to a change of a hold waits for what its custodians received.
const lookUpWithin = 5 * time.Second

// lookUpReceived resolves a hold, if it has rooms. Until that succeeds, the hold keeps more, and shows as unresolved.
func (a *API) lookUpReceived(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, lookUpWithin)
	defer cancel()
	_ = a.ResolveHold(ctx, name) // the leader tries again
}

// unknownCustodians returns an effect for each new address that the pool does not know. If it is misspelt, the hold
// keeps nothing of the person who was meant.
func unknownCustodians(s *chat.State, next *holds.Hold) (effects []string) {
	var held []event.Principal
	if stored, exists := s.Holds().Hold(next.Name); exists && !stored.Released {
		held = stored.Authors(s.People())
	}
	for _, who := range next.Authors(s.People()) {
		if core.IsStranger(s, who) && !slices.Contains(held, who) {
			effects = append(effects, fmt.Sprintf("name the custodian %q, who has no account in this pool, and keep "+
				"nothing of the person you mean if that is misspelt", who.Address()))
		}
	}
	return effects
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
	o, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	name := a.holdName(r)
	return a.Submit(w, r, o, &chat.ReleaseHold{Hold: name, Reason: r.URL.Query().Get("reason")}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: name, Offset: out.Offset})
	})
}

func (a *API) purgeCategory(w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.PurgeCategory) error {
	if err := a.ResolveHolds(r.Context()); err != nil {
		return err
	}
	planned := a.Pool.State().Offset()
	out, cmds, err := a.planPurge(r, c)
	if err != nil {
		return err
	}
	core.WarnOfWideHolds(w, a.Pool.State())
	for done := 0; len(cmds) > 0; {
		res, isNeeded, err := a.purgeUnlessInReview(r.Context(), o, cmds[0], planned)
		switch {
		case isNeeded: // the answer stays that of the first plan, so that it reveals no report
			_, cmds, err = a.planPurge(r, c)
		case retention.IsOutdated(r.Context(), err):
			var later objects.Purged
			later, cmds, err = a.planPurge(r, c)
			if done == 0 {
				out = later
			}
		case err == nil:
			out.Offset = max(out.Offset, res.Offset)
			done, cmds = done+1, cmds[1:]
		case done > 0:
			err = importer.Stopped("purge", done, done+len(cmds), "parts", err)
		}
		if err != nil {
			return err
		}
	}
	a.Confirmed(r.Context(), w, out.Offset)
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) planPurge(r *http.Request, c *objects.PurgeCategory) (objects.Purged, []*chat.PurgeMessages, error) {
	s := a.Pool.State()
	receipts := s.Offset()
	if a.Receipts != nil {
		receipts = min(receipts, a.Receipts())
	}
	return a.Env.PlanPurge(r.Context(), s, r.PathValue("category"), c, a.Now(), receipts, core.AsksWhatIf(r))
}

// purgeUnlessInReview submits a purge, unless a review has come to need one of its messages since it was planned.
func (a *API) purgeUnlessInReview(ctx context.Context, o chat.Origin, c *chat.PurgeMessages, planned event.Offset,
) (res chat.Outcome, isNeeded bool, err error) {
	guard := reviews.Guard{State: a.Pool.State, Violations: a.Traces.ViolationsAfter}
	if a.Traces != nil {
		guard.ReviewedUpTo = a.Traces.ReviewedUpTo
	}
	part := core.PartOrigin(o, fmt.Sprintf("%s %d to %d", c.Room, c.First.Offset, c.Last.Offset))
	isNeeded, err = guard.SubmitPurge(ctx, c, planned, func() (err error) {
		res, err = a.Persist(ctx, chat.Request{Origin: part, Command: c})
		return err
	})
	return res, isNeeded, err
}
