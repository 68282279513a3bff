package slack

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"

	"parley/internal/intake/convert"
	"parley/internal/written/mrkdwn"
	"parley/log/event"
	"parley/webfront/transfer"
)

// list is a file with conversations of one kind.
type list struct {
	file            string
	private, direct bool
}

// lists has the private kinds first: what could be of two kinds is of the first.
var lists = []list{{"dms.json", true, true}, {"mpims.json", true, true}, {"groups.json", true, false}, {"channels.json", false, false}}

// room is a conversation.
type room struct {
	ID       string   `json:"id"`
	Name     string   `json:"name"`
	Created  number   `json:"created"`
	Creator  string   `json:"creator"`
	Archived bool     `json:"is_archived"`
	Private  bool     `json:"is_private"`
	Members  []string `json:"members"`
	Pins     []pin
	Topic    struct{ Value string }
	Purpose  struct{ Value string }

	id     event.RoomID
	space  *workspace
	direct bool
	days   []*entry
}

// label names a conversation for the operator, as its folder does.
func (r *room) label() string { return cmp.Or(r.Name, r.ID) }

// readRooms reads the lists of conversations, finds their folders, and adds the rooms.
func (c *conversion) readRooms(spaces []*workspace) error {
	var listed []*room
	for _, l := range lists {
		for _, s := range spaces {
			err := each(c.ctx, c.export.files[path.Join(s.dir, l.file)], func(r *room) error {
				if r.ID == "" {
					return errors.New("a conversation has no id")
				}
				r.Name = strings.TrimSpace(r.Name)
				r.space, r.direct, r.Private = s, l.direct, r.Private || l.private
				listed = append(listed, r)
				return nil
			})
			if err != nil {
				return err
			}
		}
	}
	for _, r := range append(listed, c.findFolders(listed, spaces[0])...) {
		for _, day := range r.days {
			c.total += day.size
		}
		if first := c.rooms[r.ID]; first != nil {
			first.days, first.Private = append(first.days, r.days...), first.Private || r.Private
		} else if r.direct && len(r.days) == 0 {
			c.w.LeftOut("conversation", "it is direct, and has no messages", r.label())
		} else {
			r.id, c.rooms[r.ID] = event.RoomID(convert.ID("slack", "room", r.ID)), r
		}
	}
	categories := map[*workspace][2]event.CategoryID{}
	for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
		r := c.rooms[id]
		v, guests := c.roomRow(r, len(spaces) > 1 && r.space == spaces[0])
		of, i := categories[r.space], 0
		if guests {
			i = 1
		}
		if of[i] == "" {
			of[i] = c.addCategory(r.space, guests)
		}
		v.Category, categories[r.space] = of[i], of
		c.w.Room(v)
	}
	return nil
}

// findFolders gives each conversation its files. It returns a private conversation for each folder that is left.
func (c *conversion) findFolders(listed []*room, top *workspace) (unlisted []*room) {
	folders := maps.Clone(c.export.days)
	take := func(r *room, names ...string) {
		for _, name := range names {
			if dir := usual(r.space.dir + "/" + name); name != "" {
				r.days = append(r.days, folders[dir]...)
				delete(folders, dir)
			}
		}
	}
	for _, private := range []bool{true, false} {
		for _, r := range listed {
			if r.Private == private {
				take(r, r.ID, r.Name)
			}
		}
	}
	for _, r := range listed {
		if len(r.days) == 0 {
			take(r, garbled(r.Name)...)
		}
	}
	team := top.team()
	for _, dir := range slices.Sorted(maps.Keys(folders)) {
		name := strings.ToValidUTF8(dir, "\ufffd")
		c.w.Changed("conversation", "no list has this folder, so its room is secret and has no members", name)
		unlisted = append(unlisted, &room{ID: team + "/" + dir, Name: name, Private: true, space: top, days: folders[dir]})
	}
	return unlisted
}

// garbled returns what becomes of a name when a program writes it into a zip in the code page of its system, or takes its UTF-8 for that.
func garbled(name string) (all []string) {
	for _, page := range []encoding.Encoding{charmap.CodePage437, charmap.CodePage850, charmap.CodePage852, charmap.CodePage866, charmap.Windows1252,
		charmap.Macintosh, japanese.ShiftJIS, simplifiedchinese.GBK, korean.EUCKR} {
		if s, err := page.NewEncoder().String(name); err == nil {
			all = append(all, s)
		}
		if s, err := page.NewDecoder().String(name); err == nil && !strings.ContainsRune(s, utf8.RuneError) {
			all = append(all, s)
		}
	}
	return all
}

// roomRow returns the room of a conversation, and whether it has guests. shared: it belongs to some workspaces of an organisation,
// and the export does not say to which.
func (c *conversion) roomRow(r *room, shared bool) (v transfer.Room, guests bool) {
	v = transfer.Room{ID: r.id, Name: r.label(), Privacy: event.PrivacySecret}
	var names []string
	for _, id := range r.Members {
		p := c.people[id]
		if p == nil {
			names = append(names, id)
		} else {
			names = append(names, cmp.Or(p.Handle, p.name()))
		}
		if p == nil || !p.active() {
			c.w.LeftOut("role", "the member is deactivated, a bot, or not in users.json", r.label()+" "+id)
			continue
		}
		v.Members, guests = append(v.Members, p.address), guests || p.guest() || !r.space.has[p]
		if id == r.Creator && !r.direct && !p.guest() {
			v.Managers = append(v.Managers, p.address)
		}
	}
	if p := c.people[r.Creator]; p != nil {
		v.CreatedBy = p.address
	}
	if at := r.Created.stamp(); at != 0 {
		v.CreatedAt = convert.Time(at.time())
	}
	if r.Archived { // nobody could read a disabled room
		v.Type = event.RoomAuditorium
	}
	switch {
	case r.direct:
		slices.Sort(names)
		v.Name = "Direct: " + strings.Join(slices.Compact(names), ", ")
		return v, guests
	case r.Private:
	case guests || shared:
		c.w.Changed("channel", "it is public, but has guests or belongs to several workspaces; only its members see the room", r.label())
	default:
		v.Privacy = event.PrivacyOpen
	}
	text := func(markup string) string {
		return mrkdwn.Text(markup, c.names(r, &person{address: event.UserPrincipal("anybody@" + c.w.Domain())}, nil))
	}
	v.Description, v.Topic = text(r.Purpose.Value), new(text(r.Topic.Value))
	return v, guests
}

// addCategory adds a category that admits the people of a workspace. Guests must not see all public channels, so theirs have another
// category, in which all rooms are secret.
func (c *conversion) addCategory(s *workspace, guests bool) event.CategoryID {
	v := transfer.Category{Name: "Slack", FileUpload: true, ChatHistory: true}
	if s.dir != "." {
		v.Name += " " + path.Base(s.dir)
	}
	people := maps.Keys(s.has)
	if guests {
		v.Name, people = v.Name+" with guests", maps.Values(c.people)
	}
	v.ID = event.CategoryID(convert.ID("slack", "category", s.team(), v.Name))
	for p := range people {
		if p.active() && (guests || !p.guest()) {
			v.Allowed = append(v.Allowed, p.address)
		}
	}
	c.w.Category(v)
	return v.ID
}

// team returns Slack's id of a workspace: the one that most of its people have.
func (s *workspace) team() (id string) {
	count := map[string]int{}
	for p := range s.has {
		count[p.Team]++
	}
	delete(count, "")
	for _, team := range slices.Sorted(maps.Keys(count)) {
		if count[team] > count[id] {
			id = team
		}
	}
	return id
}
