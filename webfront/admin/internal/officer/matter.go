package officer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) matterRoutes() []core.Route {
	return []core.Route{{
		Method: "GET", Path: "/holds/{hold}/matter", Right: roles.HoldRead, Recorded: true,
		Out: objects.Matter{}, Handle: a.getMatter,
		Summary: "The search terms, marked messages and eDiscovery exports of a legal hold, even if it is released",
	}, {
		Method: "PUT", Path: "/holds/{hold}/terms", Right: roles.HoldChange, Params: []core.Param{core.WhatIf},
		In: objects.TermsChange{}, Out: objects.TermsSet{}, Handle: core.WithBody(a.Server, a.setHoldTerms),
		Summary: "Set the search terms that narrow the exports of a legal hold; the hold keeps as much as before",
	}, {
		Method: "POST", Path: "/holds/{hold}/marks", Right: roles.HoldChange, Params: []core.Param{core.WhatIf},
		In: objects.MarksChange{}, Out: objects.MarksSet{}, Handle: core.WithBody(a.Server, a.setHoldMarks),
		Summary: "Mark messages that the exports of a legal hold produce or withhold whatever its terms, " +
			"or unmark them",
	}}
}

func (a *API) getMatter(w http.ResponseWriter, r *http.Request) error {
	d := a.Desk()
	hold, err := core.FindHold(d.State, r.PathValue("hold"))
	if err != nil {
		return err
	}
	matter, err := d.Matter(r.Context(), &hold)
	if err != nil {
		return err
	}
	return a.answerPage(w, r, event.Disclosure{Details: true, SearchWords: true, Name: hold.Name}, matter)
}

func (a *API) setHoldTerms(w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.TermsChange) error {
	if c.Terms == nil {
		return chat.Refuse(chat.CodeInvalid, `terms is missing; to clear the terms, give ""`).InField("terms")
	}
	cmd := &chatcmd.SetHoldTerms{Hold: a.holdName(r), Terms: strings.TrimSpace(*c.Terms)}
	if cmd.Terms != "" {
		terms, err := a.compileCaseTerms(r, *c.Terms, false)
		if err != nil {
			return objects.InField("terms", err)
		}
		cmd.Terms = strings.Join(terms.list.Terms, "\n")
	}
	return a.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, objects.TermsSet{Hold: cmd.Hold, Terms: cmd.Terms, Offset: out.Offset})
	})
}

func (a *API) setHoldMarks(w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.MarksChange) error {
	s := a.Pool.State()
	if c.Mark == nil {
		return chat.Refuse(chat.CodeInvalid, `mark is missing; give produce, withhold, or "" to unmark`).InField("mark")
	}
	hold, err := core.ActiveHold(s, r.PathValue("hold"))
	if err != nil {
		return err
	}
	cmd := &chatcmd.SetHoldMarks{Hold: hold.Name, Room: event.RoomID(c.Room), Messages: c.MessageIDs,
		Mark: event.HoldMark(objects.Lower(*c.Mark)), Reason: strings.TrimSpace(c.Reason)}
	if c.MessageID != nil {
		cmd.Messages = append(cmd.Messages, *c.MessageID)
	}
	cmd.Messages = slices.Compact(slices.Sorted(slices.Values(cmd.Messages)))
	room, err := objects.FindRoom(s, c.Room)
	if err == nil {
		cmd.Room = room.ID
	} else if cmd.Mark != "" || !event.IsGUID(c.Room) { // the marks of a removed room can still be taken away
		return objects.InField("room", err)
	}
	if cmd.Mark != "" && len(cmd.Messages) <= chatcmd.MaxMarked { // the rules refuse more
		if err := a.checkMarkedMessages(r.Context(), w, s, cmd); err != nil {
			return err
		}
	}
	if room.ID != "" && len(cmd.Messages) <= chatcmd.MaxMarked {
		if cmd.Messages, err = a.firstVersions(r.Context(), s, room.ID, cmd.Messages); err != nil {
			return err
		}
	}
	return a.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		set := objects.MarksSet{Hold: hold.Name, Messages: len(cmd.Messages), Offset: out.Offset}
		return answer.JSON(w, http.StatusOK, set)
	})
}

// firstVersions returns the ids under which the marks of some versions are stored, ascending and each once.
func (a *API) firstVersions(ctx context.Context, s *chat.State, room event.RoomID, ids []uint64) ([]uint64, error) {
	firsts := slices.Clone(ids)
	for i, id := range ids {
		if id == 0 { // the rules refuse it
			continue
		}
		for m, err := range a.Messages(ctx, s, room, id, id) {
			if err != nil {
				return nil, err
			}
			firsts[i] = cmp.Or(m.Replaces.Original(), id)
		}
	}
	slices.Sort(firsts)
	return slices.Compact(firsts), nil
}

// checkMarkedMessages refuses a message that the room does not have, and warns of those that the hold does not keep.
func (a *API) checkMarkedMessages(ctx context.Context, w http.ResponseWriter, s *chat.State, c *chatcmd.SetHoldMarks,
) error {
	keeps := slices.DeleteFunc(s.LastingKeeps(c.Room), func(k event.Keep) bool { return k.Hold != c.Hold })
	var outside []uint64
	for _, id := range c.Messages {
		exists := false
		for m, err := range a.Messages(ctx, s, c.Room, id, id) {
			if err != nil {
				return err
			}
			exists = true
			if !slices.ContainsFunc(keeps, func(k event.Keep) bool { return k.Covers(m.Offset, m.By, m.At) }) {
				outside = append(outside, id)
			}
		}
		if !exists {
			return chat.Refuse(chat.CodeNotFound, "the room has no message %d; nothing was marked", id)
		}
	}
	if len(outside) > 0 {
		core.AddWarning(w, fmt.Sprintf("messages that the hold does not cover: %d, such as message %d. "+
			"A mark neither keeps a message nor adds it to the scope of an export", len(outside), outside[0]))
	}
	return nil
}
