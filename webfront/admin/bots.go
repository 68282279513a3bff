package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/access/issuers"
	"parley/internal/front/access/whois"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/tickets"
)

func (a *API) botRoutes() []core.Route {
	whatIf := []core.Param{core.WhatIf}
	return []core.Route{
		{Method: "GET", Path: "/bots", Right: roles.UserRead, Out: []adminapi.Bot{}, Handle: a.bots,
			Summary: "Bot accounts, including those of incoming webhooks, by address"},
		{Method: "POST", Path: "/bots", Right: roles.UserChange, In: adminapi.NewBot{}, Out: adminapi.BotSecret{},
			Summary: "Make a bot or an incoming webhook: its account, its membership of a room, and its token",
			Params:  whatIf, Handle: core.WithBody(a.core, a.createBot)},
		{Method: "POST", Path: "/bots/{user}/token", Right: roles.UserChange, In: adminapi.NewBotToken{},
			Summary: "Replace the token of a bot account", Out: adminapi.BotSecret{},
			Params: whatIf, Handle: core.WithBody(a.core, a.replaceBotToken)},
		{Method: "DELETE", Path: "/bots/{user}", Right: roles.UserChange, Out: adminapi.BotRemoved{},
			Summary: "Remove a bot account with its tokens; its messages stay", Params: whatIf, Handle: a.removeBot},
	}
}

func (a *API) bots(w http.ResponseWriter, r *http.Request) error {
	s, all := a.Pool.State(), []adminapi.Bot{}
	for u := range s.Users() {
		if !u.Info.Bot {
			continue
		}
		bot := adminapi.Bot{
			User: u.URI, Name: u.Info.DisplayName, Enabled: s.Enabled(u.URI),
			PasswordSet: !directory.NoSecret(&u.Secret),
		}
		if token, found := newestBotToken(s, u.URI); found {
			bot.Kind, bot.Since, bot.IssuedBy = "bot", token.Since.String(), issuers.OfBotToken(a.Log, s, &token)
			if !token.ForAllRooms() {
				bot.Kind = "webhook"
				bot.Room, _ = core.ViewerOf(r).Reference(s, token.ForRoom)
			}
		}
		all = append(all, bot)
	}
	slices.SortFunc(all, func(x, y adminapi.Bot) int { return cmp.Compare(x.User, y.User) })
	return answer.JSON(w, http.StatusOK, all)
}

func newestBotToken(s *chat.State, bot event.Principal) (newest chat.SignedIn, found bool) {
	for in := range s.SignIns(bot) {
		if in.Door == event.DoorBot && in.Offset > newest.Offset {
			newest, found = in, true
		}
	}
	return newest, found
}

// botAddress reads an address, or a name such as "Build alerts".
func botAddress(s *chat.State, name string) (event.Principal, error) {
	return objects.Address(s, strings.Join(strings.Fields(name), "-"))
}

// botOfPath returns the bot account that a request names.
func botOfPath(s *chat.State, r *http.Request) (event.Principal, error) {
	bot, err := botAddress(s, r.PathValue("user"))
	if account, _ := s.User(bot); err == nil && !account.Info.Bot {
		return "", chat.Refuse(chat.CodeNotFound, "there is no bot %s", bot.Address())
	}
	return bot, err
}

// optionalRoom returns the id of the room with a name, and no id for no name.
func optionalRoom(s *chat.State, r *http.Request, name string) (event.RoomID, error) {
	if name == "" {
		return "", nil
	}
	room, err := objects.FindRoomAs(s, core.ViewerOf(r), name)
	return room.ID, objects.InField("room", err)
}

// freeBotName returns the address and the display name of a new bot, unless one of them is somebody's.
func freeBotName(s *chat.State, typed string) (bot event.Principal, name string, err error) {
	bot, err = botAddress(s, typed)
	if err != nil {
		return "", "", chat.Refuse(chat.CodeInvalid,
			"%.100q cannot be the name of a bot; use letters, digits, blanks and hyphens", typed)
	}
	if string(bot) == s.PoolURI() {
		return "", "", chat.Refuse(chat.CodeConflict, "the name is taken: it is that of the chat service")
	}
	if found := whois.Find(s, whois.Clues{Addresses: []string{bot.Address()}}); len(found) > 0 {
		return "", "", chat.Refuse(chat.CodeConflict, "the name is taken: %s", found[0])
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(strings.Join(strings.Fields(typed), " "), "sip:"), "@")
	folded := event.FoldName(name)
	for u := range s.Users() {
		if event.FoldName(u.Info.DisplayName) == folded {
			return "", "", chat.Refuse(chat.CodeConflict, "the name is taken: it is that of %s", u.URI.Address())
		}
	}
	return bot, name, nil
}

func (a *API) createBot(w http.ResponseWriter, r *http.Request, o chat.Origin, in *adminapi.NewBot) error {
	s := a.Pool.State()
	bot, name, err := freeBotName(s, in.Name)
	if err != nil {
		return objects.InField("name", err)
	}
	room, err := optionalRoom(s, r, in.Room)
	if err != nil {
		return err
	}
	if in.Webhook && room == "" {
		return chat.Refuse(chat.CodeInvalid, "an incoming webhook needs a room").InField("room")
	}
	token := pendingToken{ticket: tickets.New(bot), room: room, isWebhook: in.Webhook}
	return a.issueBotToken(w, r, o, token, &chatcmd.CreateBot{Token: *token.command(), Name: name, Room: room})
}

func (a *API) replaceBotToken(w http.ResponseWriter, r *http.Request, o chat.Origin, in *adminapi.NewBotToken) error {
	s := a.Pool.State()
	bot, err := botOfPath(s, r)
	if err != nil {
		return err
	}
	room, err := optionalRoom(s, r, in.Room)
	if err != nil {
		return err
	}
	if room != "" && in.AllRooms {
		return chat.Refuse(chat.CodeInvalid, "a token is for one room or for all rooms, not both").InField("room")
	}
	if room == "" && !in.AllRooms {
		last, found := newestBotToken(s, bot)
		if !found { // a webhook must not get all rooms by default
			return chat.Refuse(chat.CodeInvalid, "%s has no token to replace: name a room, or ask for all rooms",
				bot.Address()).InField("room")
		}
		room = last.ForRoom
	}
	token := pendingToken{ticket: tickets.New(bot), room: room, isWebhook: room != ""}
	return a.issueBotToken(w, r, o, token, token.command())
}

// pendingToken is a bot's token that is being issued.
type pendingToken struct {
	ticket    tickets.Ticket
	room      event.RoomID // in which it can be tried; may be empty
	isWebhook bool         // it is only for that room
}

func (t pendingToken) command() *chatcmd.IssueBotToken {
	issue := &chatcmd.IssueBotToken{User: t.ticket.User, SignIn: t.ticket.ID(), SHA256: t.ticket.Sum()}
	if t.isWebhook {
		issue.ForRoom = t.room
	}
	return issue
}

// secret returns the token with its uses. A node that is behind the offset waits for it before it refuses the token.
func (t pendingToken) secret(server string, offset event.Offset) adminapi.BotSecret {
	t.ticket.At = offset
	out := adminapi.BotSecret{User: t.ticket.User, Token: t.ticket.String()}
	curl := fmt.Sprintf(`curl -H "Authorization: Bearer %s"`, out.Token)
	switch {
	case t.isWebhook:
		out.Webhook = server + "/hooks/" + out.Token
		out.Try = fmt.Sprintf(`curl -H "Content-Type: application/json" -d '{"text":"Hello"}' "%s"`, out.Webhook)
	case t.room != "":
		out.Try = fmt.Sprintf(`%s -d Hello "%s/bots/v1/rooms/%s/messages"`, curl, server, t.room)
	default:
		out.Try = fmt.Sprintf(`%s "%s/bots/v1/rooms"`, curl, server)
	}
	return out
}

// issueBotToken submits a command that issues a token. It ignores the key of the request, because the secret of an
// earlier answer cannot be shown again.
func (a *API) issueBotToken(
	w http.ResponseWriter, r *http.Request, asked chat.Origin, token pendingToken, command chat.Command,
) error {
	if a.PageURL == nil {
		return chat.Refuse(chat.CodeUnsupported, "this node serves no bot API")
	}
	origin := a.core.OriginOf(core.CallerOf(r), a.NewID())
	origin.Reason, origin.Unforced = asked.Reason, asked.Unforced
	err := a.core.Submit(w, r, origin, command, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, token.secret(a.PageURL(), out.Offset))
	})
	if waits, ok := errors.AsType[*chat.Refusal](err); ok && waits.Code == answer.CodeWaits {
		secret := token.secret(a.PageURL(), a.Pool.State().Offset())
		waits.Text += ". Keep the secret " + cmp.Or(secret.Webhook, secret.Token) + " until then"
	}
	return err
}

func (a *API) removeBot(w http.ResponseWriter, r *http.Request) error {
	bot, err := botOfPath(a.Pool.State(), r)
	if err != nil {
		return err
	}
	origin, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, origin, &chat.RemoveUser{User: bot}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.BotRemoved{User: bot, Offset: out.Offset})
	})
}
