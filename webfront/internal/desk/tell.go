package desk

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/auditindex"
	"parley/internal/dump"
	"parley/internal/objects"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// teller puts events into plain words.
type teller struct {
	*Desk
	removed map[event.RoomID]string   // names of removed rooms; nil until one is needed
	walls   map[event.WallID]firstSet // the same for all walls, also removed ones

	placements map[event.RoomID][]placement // of the rooms whose changes were told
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
		out.Why = v.Purpose
		out.What, err = t.ofRead(ctx, e, v)
	case *event.RoomChanged:
		out.What, err = t.ofRoomChange(ctx, e, v)
	default:
		out.What, out.Why = t.words(e)
	}
	// The reason of a hold names its matter, and a remark says why it was changed.
	if err == nil && (out.Why == "" || e.Kind() == event.KindHoldSet) {
		var given string
		given, err = t.reasonOf(e)
		out.Why = cmp.Or(given, out.Why)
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
	}
	return e.Kind() == event.KindAdminRefused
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

// words returns what an event says that somebody did, and the reason in it.
func (t *teller) words(e *event.Envelope) (what, why string) {
	name := func(p ...event.Principal) string { return t.names(p, e.At) }
	switch v := e.Event.(type) {
	case *event.Joined:
		return "Came into the room" + map[bool]string{true: " with the token of a bot, to post or to listen"}[ofBot(v)], ""
	case *event.Parted:
		return "Went out of the room", ""
	case *event.HistoryRead:
		if v.Last == 0 {
			return "Opened the history, and got no message", ""
		}
		if v.Last == v.First {
			return "Read the history: 1 message", ""
		}
		return "Read the history: up to " + plain.Count(mostRead(v), "message"), ""
	case *event.MessageSearched:
		return "Searched" + sought(v.Query.Text, e.Erased) + ", and got " + plain.Count(v.Found, "message"), ""
	case *event.FileDownloaded:
		return "Downloaded a file" + map[bool]string{true: " of the type " + v.Extension}[v.Extension != ""], ""
	case *event.MessageImported:
		return "Imported a message", ""
	case *event.AdminRefused:
		return "Was refused: " + cmp.Or(v.Reason, v.What), ""
	case *event.MessagesRemoved:
		if v.Until != 0 {
			return "Removed all messages up to " + minute(min(v.Until, e.At)), ""
		}
		if v.Replaced {
			return "Replaced the text of " + plain.Count(len(v.Messages), "message"), ""
		}
		return "Removed " + plain.Count(len(v.Messages), "message"), ""
	case *event.MessagesHidden:
		return "Hid " + plain.Count(len(v.Messages), "message") + " from users", ""
	case *event.MessagesPurged:
		return "Erased messages up to " + minute(min(v.Until, e.At)), ""
	case *event.HoldSet:
		return "Set the hold " + quoted(v.Hold) + " on the messages of " + cmp.Or(name(v.Info.Authors...), "everybody") + within(&v.Info), v.Info.Reason
	case *event.HoldReleased:
		return "Released the hold " + quoted(v.Hold), v.Reason
	case *event.WallSet, *event.WallRemoved, *event.RoomsSided, *event.CrossingAsked, *event.CrossingApproved, *event.CrossingEnded:
		return t.ofWalls(e)
	case *event.RoomCreated:
		return "Created the room " + quoted(v.Info.Name) + t.access(v.Access, e.At), ""
	case *event.RoomRemoved:
		return "Removed the room " + quoted(v.Name) + " with all its messages", ""
	case *event.CategoryCreated:
		return "Created the category " + quoted(v.Info.Name) + keeps(&v.Info), ""
	case *event.CategoryChanged:
		return "Changed the category " + quoted(v.Info.Name) + keeps(&v.Info), ""
	case *event.UserCreated:
		return "Created the account " + v.User.Address(), ""
	case *event.UserChanged:
		return "Changed the account " + v.User.Address() + map[bool]string{true: ", with a new password"}[v.Secret.Realm != ""] +
			map[bool]string{false: ", which is disabled"}[v.Info.Enabled], ""
	case *event.UserRenamed:
		return "Changed the address " + v.User.Address() + " to " + v.To.Address(), ""
	case *event.UserRemoved:
		return "Removed the account " + v.User.Address(), ""
	case *event.SignedOut:
		return "Signed out " + name(v.User), ""
	case *event.GroupCreated:
		return "Created the group " + quoted(v.Info.Name), ""
	case *event.GroupChanged:
		return "Changed the group " + quoted(v.Info.Name) + clause("added", name(v.Added...)) + clause("took out", name(v.Removed...)), ""
	case *event.GroupRemoved:
		return "Removed the group " + quoted(v.Name), ""
	case *event.PolicyGranted:
		if v.Scope == "" {
			return "Took their own policy from " + name(v.Users...), ""
		}
		return "Granted the policy " + quoted(v.Scope) + " to " + name(v.Users...), ""
	case *event.PolicySet:
		return "Set the policy " + quoted(v.Scope) + map[bool]string{false: ", which forbids chat", true: ", which allows chat"}[v.Info.Enabled], ""
	case *event.PolicyRemoved:
		return "Removed the policy " + quoted(v.Scope), ""
	case *event.ConfigurationSet:
		return "Set the limits for " + quoted(v.Scope), ""
	case *event.ConfigurationRemoved:
		return "Removed the limits for " + quoted(v.Scope), ""
	case *event.PasswordLinkIssued:
		return "Made a link that sets the password of " + v.User.Address(), ""
	case *event.AccountUnbound:
		return "Untied the account " + v.User.Address() + " from its identity at the sign-in service", ""
	case *event.FactorsReset:
		return "Reset the second factors of " + v.User.Address(), ""
	case *event.FactorRuleSet:
		if v.Required {
			return "Required a second factor for all roles", ""
		}
		return "Stopped requiring a second factor for roles", ""
	case *event.UnitCreated:
		return "Created the unit " + quoted(v.Info.Name), ""
	case *event.UnitChanged:
		return "Changed the unit " + quoted(v.Info.Name), ""
	case *event.UnitRemoved:
		return "Removed the unit " + quoted(v.Name), ""
	case *event.AddInCreated:
		return "Created the add-in " + quoted(v.Info.Name) + " for " + v.Info.URL, ""
	case *event.AddInChanged:
		return "Changed the add-in " + quoted(v.Info.Name) + " for " + v.Info.URL, ""
	case *event.AddInRemoved:
		return "Removed the add-in " + quoted(v.Name), ""
	case *event.DirectorySet:
		return "Set up or changed the directory " + quoted(v.Directory), ""
	case *event.DirectoryRemoved:
		return "Removed the directory " + quoted(v.Directory), ""
	case *event.CategoryRemoved:
		return "Removed the category with the id " + string(v.Category), ""
	case *event.TokenRevoked:
		return "Revoked the token " + string(v.Token), ""
	case *event.AdminChanged:
		if len(v.Roles) == 0 {
			return "Took all roles from " + name(v.Admin), ""
		}
		return "Gave " + name(v.Admin) + " the role " + strings.Join(v.Roles, " and "), ""
	case *event.TokenIssued:
		return "Issued a token for " + name(v.Admin), v.Description
	case *event.FeedSet:
		return "Set up or changed the feed " + quoted(v.Feed), ""
	case *event.FeedRemoved:
		return "Removed the feed " + quoted(v.Feed), ""
	case *event.FeedPaused:
		return "Paused the feed " + quoted(v.Feed), v.Reason
	case *event.FeedResumed:
		return "Resumed the feed " + quoted(v.Feed), ""
	case *event.FeedReleased:
		return "Released " + plain.Count(v.Mails, "refused mail") + " of the feed " + quoted(v.Feed), v.Reason
	case *event.ApprovalsSet:
		return "Turned approvals by a second administrator " + map[bool]string{false: "off", true: "on"}[v.On], ""
	case *event.ApprovalAsked:
		return fmt.Sprintf("Asked for approval, as request %d, to %s", e.Offset, strings.Join(v.What, "; ")), v.Reason
	case *event.ApprovalGiven:
		return fmt.Sprintf("Approved request %d of %s to %s", v.Approval, name(v.Applicant), strings.Join(v.What, "; ")), v.Reason
	case *event.ApprovalDropped:
		return fmt.Sprintf("Ended request %d of %s, as %s, to %s", v.Approval, name(v.Applicant), v.Outcome, strings.Join(v.What, "; ")), ""
	case *event.SigningKeyRotated:
		return "Replaced the key that signs the log", v.Reason
	}
	// The names of the other kinds say it: endpoint_set is "Set: endpoint".
	parts := strings.Split(e.Kind().String(), "_")
	verb := parts[len(parts)-1]
	return strings.ToUpper(verb[:1]) + verb[1:] + ": " + strings.Join(parts[:len(parts)-1], " "), ""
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
	if h.WithConversations {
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
	return " for " + quoted(text)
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
