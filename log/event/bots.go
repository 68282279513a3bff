package event

import "strings"

// IsBot reports whether the endpoint is that of a token: "bot-" and a SignInID. No other client gets such an endpoint.
func (e Endpoint) IsBot() bool {
	id, found := strings.CutPrefix(string(e), "bot-")
	return found && len(id) == 16 && strings.Trim(id, "0123456789abcdef") == ""
}

// ByBot reports whether the message was sent with a token. For a correction, the first version counts.
func (e *Posted) ByBot() bool { return e.Endpoint.IsBot() != e.OtherSender }

// BotTokenIssued says that the administrator Meta.By has got a token of the bot account User. The token is a sign-in
// with DoorBot, and ends as one.
//
//wiregen:kind 171
type BotTokenIssued struct {
	User    Principal `wire:"1" siem:"send"`
	SignIn  SignInID  `wire:"2" siem:"send"`
	ForRoom RoomID    `wire:"3" siem:"send"` // empty: all rooms
	SHA256  []byte    `wire:"4"`             // of the secret in the token, which is random and is stored nowhere
}

func (*BotTokenIssued) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Got a token of the bot {{.User.Address}}",
		About: about(func(e *BotTokenIssued) Principal { return e.User }),
	}
}

// MembersListed says that Meta.By has listed the members of the room Meta.Room with a token.
//
//wiregen:kind 172
type MembersListed struct {
	Endpoint Endpoint `wire:"1"`
}

func (*MembersListed) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Listed the members",
	}
}
