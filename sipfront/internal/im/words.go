package im

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"parley/internal/front/access/gate"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// Why a request to a person is refused.
const (
	NoCalls      = "This server has no voice or video calls, and no file transfer. Send a text instead."
	NoMultiparty = "Nobody can be added to this conversation. Begin a group conversation in the web client."
)

// ownMark matches the start of a text that could pass for a mark of this package.
var ownMark = regexp.MustCompile(`(?i)^\W*\[\W*(parley\W*\]|group\W*:|sent\W*\d)`)

// labels go before the text of a message.
type labels struct {
	missed bool // it is shown with its time
	repeat bool // a device may have shown it before

	original uint64 // id of the message that it edits; 0: none
}

// postText returns a post of a conversation as an instant message to a user.
func postText(st *chat.State, room *chat.Room, user event.Principal, p *xccos.Post, with labels) string {
	text := display.Text(p)
	switch {
	case p.Author == string(user):
		text = display.Own + text
	case room.Info.Direct > 2:
		text = display.Line(p)
	case ownMark.MatchString(text):
		text = "(typed) " + text
	}
	if with.repeat {
		text = display.PossibleRepeat + text
	}
	if at, ok := xccos.ParseTime(p.TS); ok && with.missed {
		text = at.UTC().Format("[Sent 2006-01-02 15:04:05 UTC] ") + text
	}
	return audience(st, room, user) + guestLabel(st, room, event.Principal(p.Author)) + text
}

// audience says who reads an answer, unless that is one person.
func audience(st *chat.State, room *chat.Room, user event.Principal) string {
	if room.Info.Direct <= 2 {
		return ""
	}
	return "[Group: " + names(st, gate.Partners(st, room, user)) + " and you] "
}

// guestLabel goes before a guest's text in a conversation of two. Many clients do not show the name in From.
func guestLabel(st *chat.State, room *chat.Room, author event.Principal) string {
	if room.Info.Direct > 2 || !st.IsGuest(author) {
		return ""
	}
	return "[Guest of " + directory.Domain(author) + "] "
}

func names(st *chat.State, partners []gate.Partner) string {
	var all []string
	for _, p := range partners {
		all = append(all, display.Name(display.Marked(st, p.User, p.Name)))
	}
	return strings.Join(all, ", ")
}

func nameOf(st *chat.State, user event.Principal) string {
	account, _ := st.User(user)
	return display.Name(display.Marked(st, user, cmp.Or(account.Info.DisplayName, user.Address())))
}

func notShown(site string, room event.RoomID) string {
	return display.Notice("Your client has refused a message. Read it in " + display.WebClient(site, room, 0))
}

func keepsFailing(site string, room event.RoomID, message uint64) string {
	return display.Notice("1 message is not shown, because your client has not acknowledged it. Read it in " +
		display.WebClient(site, room, message))
}

func moreHints(count int, site string) string {
	return display.Notice(fmt.Sprintf("Not shown here: %s about mentions and invitations. Open %s",
		plain.Count(count, "further notice"), display.WebClient(site, "", 0)))
}

func unheard(st *chat.State, user, author event.Principal) string {
	what := nameOf(st, author) + " has written to you."
	if author == user {
		what = "You have written on another device."
	}
	return display.Notice(what + " This conversation keeps no history, so that message cannot be shown. " +
		"You get the next ones.")
}

func copiesPaused(site string, room event.RoomID) string {
	return display.Notice("This device may be answering automatically, so it does not get what you write " +
		"on other devices until somebody else writes here. Read it in " + display.WebClient(site, room, 0))
}

func invited(st *chat.State, room *chat.Room, softphone bool, site string) string {
	return display.Notice(fmt.Sprintf("You are invited to the room %s. %s, or open %s",
		plain.Quote(room.Info.Name), howToEnter(st, room, "join", softphone), display.WebClient(site, room.ID, 0)))
}

// mentioned announces the newest of some mentions in a room.
func mentioned(st *chat.State, room *chat.Room, m mention, softphone bool, link string) string {
	verb, noun := "mentioned you", "earlier mention"
	switch m.reach {
	case asEveryone:
		verb, noun = "wrote to everyone", "earlier such message"
	case asGroupMember:
		verb, noun = "wrote to one of your groups", "earlier such message"
	}
	earlier := ""
	if m.earlier > 0 {
		earlier = ", after " + plain.Count(m.earlier, noun)
	}
	return display.Notice(fmt.Sprintf("%s %s in the room %s%s. %s, or open %s", nameOf(st, m.by), verb,
		plain.Quote(room.Info.Name), earlier, howToEnter(st, room, "last", softphone), link))
}

func howToEnter(st *chat.State, room *chat.Room, command string, softphone bool) string {
	if softphone {
		return fmt.Sprintf("Write %q to %s", command, chat.RoomAddress(st.Domain(), room.ID))
	}
	return "Join it from the room list"
}
