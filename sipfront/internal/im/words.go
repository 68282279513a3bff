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
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// Why a request to a person is refused.
const (
	NoCalls      = "This server has no voice or video calls, and no file transfer. Send a text instead."
	NoMultiparty = "Nobody can be added to this conversation. Begin a group conversation in the web client."
)

// notice marks a text as the server's own.
func notice(text string) string { return "[parley] " + plain.Line(text) }

// ownMark matches the start of a text that could pass for a mark of this package.
var ownMark = regexp.MustCompile(`(?i)^\W*\[\W*(parley\W*\]|group\W*:|sent\W*\d)`)

// postText returns a post of a conversation as an instant message to a user.
func postText(st *chat.State, room *chat.Room, user event.Principal, p *xccos.Post, missed bool) string {
	text := display.Text(p)
	switch {
	case p.Author == string(user):
		text = display.Own + text
	case room.Info.Direct > 2:
		text = display.Line(p)
	case ownMark.MatchString(text):
		text = "(typed) " + text
	}
	if at, ok := xccos.ParseTime(p.TS); ok && missed {
		text = at.UTC().Format("[Sent 2006-01-02 15:04:05 UTC] ") + text
	}
	return audience(st, room, user) + text
}

// audience says who reads an answer, unless that is one person.
func audience(st *chat.State, room *chat.Room, user event.Principal) string {
	if room.Info.Direct <= 2 {
		return ""
	}
	return "[Group: " + names(gate.Partners(st, room, user)) + " and you] "
}

func names(partners []gate.Partner) string {
	var all []string
	for _, p := range partners {
		all = append(all, display.Name(p.Name))
	}
	return strings.Join(all, ", ")
}

func nameOf(st *chat.State, user event.Principal) string {
	account, _ := st.User(user)
	return display.Name(cmp.Or(account.Info.DisplayName, user.Address()))
}

// webClient names the web client, with a link to a place in it.
func webClient(site, place string) string {
	if site == "" {
		return "the web client"
	}
	return "the web client: " + site + "/" + place
}

func moreMissed(messages, conversations int, truncated bool, site string) string {
	count := plain.Count(messages, "earlier direct message")
	if truncated {
		count = "at least " + count
	}
	return notice(fmt.Sprintf("Not shown here: %s in %s. Read them in %s",
		count, plain.Count(conversations, "conversation"), webClient(site, "")))
}

func notShown(site string, room event.RoomID) string {
	return notice("Your client has refused a message. Read it in " + webClient(site, "#"+string(room)))
}

func unheard(st *chat.State, user, author event.Principal) string {
	what := nameOf(st, author) + " has written to you."
	if author == user {
		what = "You have written on another device."
	}
	return notice(what + " This conversation keeps no history, so that message cannot be shown. You get the next ones.")
}

func copiesPaused(site string, room event.RoomID) string {
	return notice("This device may be answering automatically, so it does not get what you write on other devices " +
		"until somebody else writes here. Read it in " + webClient(site, "#"+string(room)))
}

func invited(st *chat.State, room *chat.Room, softphone bool, site string) string {
	return notice(fmt.Sprintf("You are invited to the room %s. %s, or open %s",
		plain.Quote(room.Info.Name), howToEnter(st, room, "join", softphone), webClient(site, "#"+string(room.ID))))
}

func mentioned(st *chat.State, room *chat.Room, by event.Principal, message uint64, softphone bool,
	site string) string {
	return notice(fmt.Sprintf("%s mentioned you in the room %s. %s, or open %s", nameOf(st, by),
		plain.Quote(room.Info.Name), howToEnter(st, room, "last", softphone),
		webClient(site, fmt.Sprintf("#%s/%d", room.ID, message))))
}

func howToEnter(st *chat.State, room *chat.Room, command string, softphone bool) string {
	if softphone {
		return fmt.Sprintf("Write %q to %s", command, chat.RoomAddress(st.Domain(), room.ID))
	}
	return "Join it from the room list"
}
