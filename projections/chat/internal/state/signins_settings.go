package state

import (
	"encoding/hex"
	"encoding/json"

	"parley/log/event"
)

// SignInSetting is the category of the settings in which a pool keeps cookies and tokens until it uses format 0.3. Fold makes a
// SignedIn of each, and only that counts: the setting can outlive it, because a leader of version 0.2 does not remove it when
// the user's access ends.
const SignInSetting = "webSession"

// SettingContent is the content of such a setting. Its instance is the id of the sign-in.
type SettingContent struct {
	SHA256  string       `json:"sha256"`
	Proof   string       `json:"proof"`   // changes with the password
	Expires event.Time   `json:"expires"` // 0 with a room: never
	Client  string       `json:"client,omitempty"`
	Room    event.RoomID `json:"room,omitempty"`
}

// EndpointOf returns the endpoint of a cookie or token. It tells the posts of a bot from those of a person.
func EndpointOf(door event.Door, id event.SignInID) event.Endpoint {
	if door == event.DoorBot {
		return event.Endpoint("bot-" + id)
	}
	return event.Endpoint("web-" + id)
}

func readSignIn(content string) (in SettingContent, sum []byte, ok bool) {
	unread := json.Unmarshal([]byte(content), &in)
	sum, err := hex.DecodeString(in.SHA256)
	return in, sum, unread == nil && err == nil && in.Proof != "" && (in.Expires != 0 || in.Room != "")
}

// foldSignInSetting follows an event that has published or removed a setting.
func (s *State) foldSignInSetting(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.SettingPublished:
		if v.Setting.Category != SignInSetting {
			return
		}
		in, sum, ok := readSignIn(v.Setting.Content)
		if !ok {
			return
		}
		id, door := SignInIDOf(v.Setting.Instance), event.DoorPage
		if in.Room != "" {
			door = event.DoorBot
		}
		s.signIns.Put(save, &SignedIn{User: e.By, Node: e.Node, Since: e.At, Offset: e.Offset, Proof: in.Proof,
			SignedIn: event.SignedIn{SignIn: id, Door: door, Endpoint: EndpointOf(door, id), ForRoom: in.Room, SHA256: sum, Expires: in.Expires, Client: in.Client}})
	case *event.SettingRemoved:
		if x := s.FindSignIn(e.By, SignInIDOf(v.Instance)); x != nil && v.Category == SignInSetting {
			s.signIns.Drop(save, x)
		}
	}
}
