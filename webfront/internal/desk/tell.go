package desk

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/internal/text/plain"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// teller puts events into plain words.
type teller struct {
	*Desk
	removed map[event.RoomID]string   // names of removed rooms; nil until one is needed
	walls   map[event.WallID]firstSet // the same for all walls, also removed ones

	categories  map[event.CategoryID]string // their last names; nil until one is needed
	tokenOwners map[event.TokenID]string    // nil until one is needed

	placements map[event.RoomID][]placement // of the rooms whose changes were told

	approvals map[event.Principal][]event.Offset // by applicant, in order; nil until one is needed

	templates map[string]*template.Template // by their text
	namesAt   event.Time                    // of the event that a template is filled with
}

func (t *teller) deed(ctx context.Context, e *event.Envelope) (Deed, error) {
	out := Deed{Offset: e.Offset, At: e.At.String(), Actor: t.actor(e.By, e.At),
		Event: dump.Line(withoutMessage(e), t.State.Domain())}
	err := t.learnWalls(ctx, e)
	if err != nil {
		return out, err
	}
	switch v := e.Event.(type) {
	case *event.AdminRead:
		out.Why, out.Via = v.Purpose, credentialOf(v)
		out.What, err = t.ofRead(ctx, e, v)
	case *event.RoomChanged:
		out.What, err = t.ofRoomChange(ctx, e, v)
	case *event.CategoryRemoved:
		out.What, err = t.ofCategoryRemoval(ctx, v)
	case *event.TokenRevoked:
		out.What, err = t.ofRevocation(ctx, v)
	case *event.TextsErased:
		out.What = "Erased the search words of " + plain.Count(len(v.Events), "event")
	default:
		out.What, out.Why, err = t.words(e)
	}
	// The reason of a hold names its matter, and a remark says why it was changed.
	if err == nil && (out.Why == "" || e.Kind() == event.KindHoldSet) {
		var given string
		given, err = t.reasonOf(e)
		out.Why = cmp.Or(given, out.Why)
	}
	if err == nil {
		out.Approver, err = t.approverOf(ctx, e)
	}
	switch v := event.ForUsers(e).Event.(type) {
	case *event.HistoryRead:
		out.Message = v.Last
	case *event.MessagesRemoved:
		if len(v.Messages) > 0 {
			out.Message = v.Messages[0].MessageID
		}
	}
	if rooms := roomsOf(e); len(rooms) == 1 && err == nil {
		out.Room, out.RoomName, err = t.room(ctx, rooms[0])
	}
	return out, err
}

// withoutMessage returns an event without the text of its message, or the text that replaces messages, so that the
// activity list makes nobody a reader.
func withoutMessage(e *event.Envelope) *event.Envelope {
	bare := *e
	if removal, ok := e.Event.(*event.MessagesRemoved); ok {
		textless := *removal
		textless.Text = ""
		bare.Event = &textless
	} else if _, ok := event.MessageOf(e); ok {
		bare.Event = event.WithoutBody(e.Event, e.Salted)
	}
	return &bare
}

// quotesSearch reports whether an event may have words that somebody searched for.
func quotesSearch(e *event.Envelope) bool {
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		return v.Query.Text != ""
	case *event.MessagesRemoved:
		return v.Query.Text != ""
	case *event.AdminRead:
		return v.Disclosed == nil || v.Disclosed.Words != ""
	case *event.PreferencesSet:
		return len(v.Words) > 0
	}
	return e.Kind().Traits().Content.Has(event.ContentSearch)
}

// room returns the name of a room, and its id if it still exists.
func (t *teller) room(ctx context.Context, id event.RoomID) (_ event.RoomID, name string, err error) {
	if r, ok := t.State.Room(id); ok {
		return id, r.Info.Name, nil
	}
	if t.removed == nil {
		t.removed = map[event.RoomID]string{}
		err = t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
			if v, ok := e.Event.(*event.RoomRemoved); ok {
				t.removed[e.Room] = v.Name
			}
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindRoomRemoved)})
	}
	return "", t.removed[id], err
}

func quoted[T ~string](text T) string { return "“" + string(text) + "”" }

func minute(t event.Time) string { return t.UTC().Format("2 Jan 2006, 15:04 UTC") }

// names lists the first of some people and groups.
func (t *teller) names(list []event.Principal, at event.Time) string {
	const most = 5
	var out []string
	for _, p := range list[:min(len(list), most)] {
		out = append(out, cmp.Or(objects.WhoIs(t.State, p).Name, t.actor(p, at).Name))
	}
	if len(list) > most {
		out = append(out, fmt.Sprintf("and %d more", len(list)-most))
	}
	return strings.Join(out, ", ")
}

// composed is words for the kinds with event.SentenceInCode, apart from those that have to read the log.
func (t *teller) composed(e *event.Envelope) (what, why string) {
	name := func(p ...event.Principal) string { return t.names(p, e.At) }
	switch v := e.Event.(type) {
	case *event.Joined:
		if ofBot(v.Endpoint) {
			return "Came into the room with the token of a bot, to post or to listen", ""
		}
		return "Came into the room", ""
	case *event.HistoryRead:
		if v.Last == 0 {
			return "Opened the history, and got no message", ""
		}
		if v.Last == v.First {
			return "Read the history: 1 message", ""
		}
		return "Read the history: up to " + plain.Count(mostRead(v), "message"), ""
	case *event.MessageSearched:
		if way := wayOf(e.By, v); way != Searched {
			return fmt.Sprintf("Opened their %s, and got %s", way, plain.Count(v.Found, "message")), ""
		}
		verb := "Searched"
		if v.HasFile {
			verb = "Searched messages with files"
		}
		if v.Important {
			verb += " (high importance only)"
		}
		return verb + sought(v.Query.Text, e.Erased) + ", and got " + plain.Count(v.Found, "message"), ""
	case *event.MessagesRemoved:
		if v.Until != 0 {
			return "Removed all messages up to " + minute(min(v.Until, e.At)), ""
		}
		if v.Replaced {
			return "Replaced the text of " + plain.Count(len(v.Messages), "message"), ""
		}
		return "Removed " + plain.Count(len(v.Messages), "message"), ""
	case *event.MessagesPurged:
		return "Erased messages up to " + minute(min(v.Until, e.At)), ""
	case *event.HoldSet:
		return "Set the hold " + quoted(v.Hold) + " on the messages of " + cmp.Or(name(v.Info.Authors...), "everybody") + within(&v.Info), v.Info.Reason
	case *event.WallSet, *event.RoomsSided:
		return t.ofWalls(e), ""
	case *event.RoomCreated:
		return "Created the room " + quoted(v.Info.Name) + t.access(v.Access, e.At), ""
	case *event.CategoryCreated:
		return "Created the category " + quoted(v.Info.Name) + keeps(&v.Info), ""
	case *event.CategoryChanged:
		return "Changed the category " + quoted(v.Info.Name) + keeps(&v.Info), ""
	case *event.GroupChanged:
		return "Changed the group " + quoted(v.Info.Name) + clause("added", name(v.Added...)) +
			clause("took out", name(v.Removed...)) + clause("claim value", v.Info.ClaimValue), ""
	case *event.ApprovalAsked:
		return fmt.Sprintf("Asked for approval, as request %d, to %s", e.Offset, strings.Join(v.What, "; ")), v.Reason
	}
	return "", ""
}

// access says which roles in a room some people and groups have from an event on.
func (t *teller) access(list []event.Access, at event.Time) (out string) {
	having := map[event.Role][]event.Principal{}
	for _, a := range list {
		having[a.Role] = append(having[a.Role], a.Principal)
	}
	for _, role := range slices.Backward(slices.Sorted(maps.Keys(having))) {
		var words []string
		for i, word := range []string{"member", "manager", "presenter"} { // in the order of their bits
			if role&(1<<i) != 0 {
				words = append(words, word)
			}
		}
		out += clause(map[bool]string{false: "now " + strings.Join(words, " and ") + ":", true: "took out"}[role == 0], t.names(having[role], at))
	}
	return out
}

// within says how a hold is limited beside its people.
func within(h *event.HoldInfo) (out string) {
	var places []string
	if len(h.Rooms) > 0 {
		places = append(places, plain.Count(len(h.Rooms), "room"))
	}
	if len(h.Categories) > 0 {
		places = append(places, strings.Replace(plain.Count(len(h.Categories), "category"), "ys", "ies", 1))
	}
	if len(places) > 0 {
		out = " in " + strings.Join(places, " and ")
	}
	if h.WithRooms {
		out += ", with all that they received"
	} else if h.WithConversations {
		out += ", with their direct conversations"
	}
	if h.From != 0 {
		out += ", from " + minute(h.From)
	}
	if h.To != 0 {
		out += ", up to " + minute(h.To)
	}
	return out
}

func clause(verb, whom string) string {
	if whom == "" {
		return ""
	}
	return "; " + verb + " " + whom
}

func keeps(i *event.CategoryInfo) string {
	out := ", which keeps messages for ever"
	if i.RetentionDays != 0 {
		out = ", which keeps messages for " + plain.Count(i.RetentionDays, "day")
	}
	if i.KeepDays != 0 {
		out += ", and lets nobody erase them for " + plain.Count(i.KeepDays, "day")
	}
	return out
}

func sought(text string, erased bool) string {
	switch {
	case erased:
		return " for words that were erased since"
	case text == "":
		return ""
	}
	const most = 5 // lines, such as the terms of a content policy
	lines := strings.Split(text, "\n")
	shown := " for " + quoted(strings.Join(lines[:min(len(lines), most)], "”, “"))
	if len(lines) > most {
		return fmt.Sprintf("%s and %d more", shown, len(lines)-most)
	}
	return shown
}

// mostRead returns how many messages a read can have shown. Its range of ids may be far wider than that: imports and
// restores leave gaps.
func mostRead(read *event.HistoryRead) uint64 {
	ids := read.Last - read.First + 1
	if ids <= chat.MaxHistory {
		return ids
	}
	return min(cmp.Or(read.Asked, chat.MaxHistory), chat.MaxHistory)
}
