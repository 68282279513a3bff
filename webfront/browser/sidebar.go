package browser

import (
	"net/http"
	"net/url"

	"parley/internal/front/answer"
	"parley/internal/front/presence"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/topicfeeds"
)

// sidebarRequest has the fields that topic feeds and sections share.
type sidebarRequest struct {
	Name   *string `json:"name"`
	Before *string `json:"before"` // the id of the one to move in front of; empty: to the end
}

// readSidebarChange reads a request to create (PUT), change or remove a topic feed or a section. body contains shared.
func (c *call) readSidebarChange(body any, shared *sidebarRequest) (chatcmd.SidebarChange, error) {
	change := chatcmd.SidebarChange{ID: c.r.PathValue("id"),
		Create: c.r.Method == http.MethodPut, Remove: c.r.Method == http.MethodDelete}
	if change.Remove {
		return change, nil
	}
	err := answer.Read(c.r, body)
	if shared.Name != nil {
		change.Rename, change.Name = true, *shared.Name
	}
	if shared.Before != nil {
		change.Move, change.Before = true, *shared.Before
	}
	return change, err
}

// changeMe gives a command, and answers with the user.
func (c *call) changeMe(cmd chat.Command) error {
	if _, err := c.do(cmd, event.CommandID{}); err != nil {
		return err
	}
	return c.me()
}

func (c *call) changeSection() error {
	var in struct {
		sidebarRequest
		Add    []event.RoomID `json:"add"`
		Remove []event.RoomID `json:"remove"`
	}
	change, err := c.readSidebarChange(&in, &in.sidebarRequest)
	if err != nil {
		return err
	}
	return c.changeMe(&chatcmd.ChangeSection{SidebarChange: change, AddRooms: in.Add, RemoveRooms: in.Remove})
}

func (c *call) changeTopicFeed() error {
	var in struct {
		sidebarRequest
		Query    *string `json:"query"`
		Room     string  `json:"room"`
		TimeZone string  `json:"time_zone"`
		Notify   *bool   `json:"notify"`
	}
	change, err := c.readSidebarChange(&in, &in.sidebarRequest)
	if err != nil {
		return err
	}
	cmd := &chatcmd.ChangeTopicFeed{SidebarChange: change, SetSearch: in.Query != nil,
		SetNotify: in.Notify != nil, Notify: in.Notify != nil && *in.Notify}
	setting, isBuiltIn := muteSettings[change.ID]
	if isBuiltIn && cmd.SetNotify && !cmd.SetSearch && !change.Rename && !change.Move {
		to := event.Preferences{MuteWords: !cmd.Notify, MuteImportant: !cmd.Notify}
		return c.changeMe(&chat.SetPreferences{Fields: []string{setting}, To: to})
	}
	if cmd.SetSearch {
		if cmd.Search, err = c.savedSearch(*in.Query, in.Room, in.TimeZone); err != nil {
			return err
		}
	}
	return c.changeMe(cmd)
}

// muteSettings has, for each built-in topic feed, the preference that turns its notifications off.
var muteSettings = map[string]string{event.TopicFeedWords: "mute_words", event.TopicFeedImportant: "mute_important"}

// savedSearch refuses what a search would refuse.
func (c *call) savedSearch(typed, room, zone string) (event.SavedSearch, error) {
	st := c.front.cfg.Pool.State()
	asked, err := c.asked(st, url.Values{"text": {typed}, "room": {room}})
	if err != nil {
		return event.SavedSearch{}, err
	}
	if asked.From == 0 && asked.To == 0 {
		zone = ""
	} else if zone != "" && !presence.KnownZone(zone) {
		return event.SavedSearch{}, chat.Refuse(chat.CodeInvalid, "time_zone must be a name such as Europe/Berlin")
	}
	saved := asked.Saved(st, typed, zone)
	_, err = topicfeeds.Compile(st, c.ticket.User, &event.TopicFeed{Search: saved}, c.front.reader.Names)
	return saved, err
}
