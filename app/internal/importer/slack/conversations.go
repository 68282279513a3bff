package slack

import (
	"cmp"
	"errors"
	"fmt"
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

	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
)

// list is a file with conversations of one kind.
type list struct {
	file            string
	private, direct bool
}

// lists has the private kinds first: what could be of two kinds is of the first.
var lists = []list{
	{"dms.json", true, true}, {"mpims.json", true, true}, {"groups.json", true, false}, {"channels.json", false, false},
}

// room is a conversation.
type room struct {
	ID       string   `json:"id"`
	Name     string   `json:"name"`
	Created  number   `json:"created"`
	Creator  string   `json:"creator"`
	Archived flag     `json:"is_archived"`
	Private  flag     `json:"is_private"` // after classify: whatever says so
	Group    flag     `json:"is_group"`
	IM       flag     `json:"is_im"`
	MPIM     flag     `json:"is_mpim"`
	Channel  *flag    `json:"is_channel"`
	General  any      `json:"is_general"` // only true counts, because it gives access
	Members  []string `json:"members"`
	Partner  string   `json:"user"` // of a direct conversation, which has no members in Slack's API
	Pins     []pin
	Topic    struct{ Value string }
	Purpose  struct{ Value string }

	id     event.RoomID
	space  *workspace
	direct bool
	days   []*entry

	guests bool // some of its members are not full members of the workspace
	shared bool // it belongs to some workspaces of an organisation, and the export does not say to which
}

// label names a conversation for the operator, as its folder does.
func (r *room) label() string { return cmp.Or(r.Name, r.ID) }

// readLists returns the entries of all lists of conversations, the private ones first.
func (c *conversion) readLists(spaces []*workspace) ([]*room, error) {
	var private, public []*room
	for _, l := range lists {
		for _, s := range spaces {
			err := each(c.ctx, c.export.files[path.Join(s.dir, l.file)], func(r *room) error {
				if r.ID == "" {
					return errors.New("a conversation has no id")
				}
				r.Name, r.space = strings.TrimSpace(r.Name), s
				if len(c.export.days) == 0 && len(c.export.others[r.ID+".json"]) > 0 {
					return fmt.Errorf("its messages are in %s.json, not in a folder with a file for each day; "+
						"make an export in Slack's own layout, as `slackdump export` does", r.ID)
				}
				c.classify(r, l)
				c.w.Found(exportformat.RowRoom, 1)
				c.w.Found(roleNoun, len(r.Members))
				if r.Private {
					private = append(private, r)
				} else {
					public = append(public, r)
				}
				return nil
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return append(private, public...), nil
}

// classify decides whether a conversation is private, and whether it is direct. It is public only if both its list and
// its own fields say so.
func (c *conversion) classify(r *room, l list) {
	r.direct = l.direct || bool(r.IM || r.MPIM)
	r.Private = r.Private || r.Group || flag(r.direct || l.private)
	if r.direct && len(r.Members) == 0 && r.Partner != "" {
		r.Members = []string{r.Partner}
	}
	isChannel := r.ID[0] == 'C' && (r.Channel == nil || bool(*r.Channel)) && !strings.HasPrefix(r.Name, "mpdm-")
	if !bool(r.Private) && !isChannel {
		r.Private = true
		c.w.Changed(exportformat.RowRoom, "it is listed as public, but does not look like a public channel; "+
			"only its members see the room", r.label())
	}
}

// chooseRooms makes one room of each conversation. listed has the private entries first.
func (c *conversion) chooseRooms(listed []*room, top *workspace) {
	for _, r := range append(listed, c.findFolders(listed, top)...) {
		for _, day := range r.days {
			c.total += day.size
		}
		first := c.rooms[r.ID]
		if first == nil {
			r.id = importids.SlackRoom(r.ID)
			c.rooms[r.ID] = r
			continue
		}
		c.leaveOutRoom(r, "the conversation is listed again; it is one room, and private if one entry says so")
		first.days = append(first.days, r.days...)
		if bool(r.Private) && len(r.Members) > 0 {
			c.keepMembers(first, r.Members, "the private conversation is listed twice, and once without this member")
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
		if r := c.rooms[id]; r.direct && len(r.days) == 0 {
			c.leaveOutRoom(r, "it is direct, and has no messages")
			delete(c.rooms, id)
		}
	}
}

func (c *conversion) leaveOutRoom(r *room, why string) {
	c.w.LeftOut(exportformat.RowRoom, why, r.label())
	c.w.LeftOutMany(len(r.Members), roleNoun, "its entry in the list of conversations is left out", r.label())
}

// keepMembers leaves out the members of a conversation whom allowed lacks.
func (c *conversion) keepMembers(r *room, allowed []string, why string) {
	allowed = slices.Sorted(slices.Values(allowed))
	r.Members = slices.DeleteFunc(r.Members, func(id string) bool {
		_, found := slices.BinarySearch(allowed, id)
		if !found {
			c.w.LeftOut(roleNoun, why, r.label()+" "+id)
		}
		return !found
	})
}

// findFolders gives each conversation its files. It returns a private conversation for each folder that is left.
func (c *conversion) findFolders(listed []*room, top *workspace) (unlisted []*room) {
	folders := maps.Clone(c.export.days)
	owners := map[string]*room{}
	take := func(r *room, names ...string) {
		for _, name := range names {
			if dir := usual(r.space.dir + "/" + name); name != "" && folders[dir] != nil {
				r.days, owners[dir] = append(r.days, folders[dir]...), r
				delete(folders, dir)
			}
		}
	}
	for _, r := range listed {
		take(r, r.ID, r.Name)
	}
	for _, r := range listed {
		if len(r.days) == 0 {
			take(r, garbled(r.Name)...)
		}
	}
	c.guardSharedFolders(listed, owners)
	team := commonTeam(top.people())
	for _, dir := range slices.Sorted(maps.Keys(folders)) {
		if uploadID(folders[dir][0].name) != "" { // a shared file that has the name of a day
			continue
		}
		name := strings.ToValidUTF8(dir, "\ufffd")
		why := "no list has this folder, so its room is secret and has no members"
		if base := path.Base(dir); strings.HasPrefix(base, "FC:F") || strings.HasPrefix(base, "FC_F") {
			why = "it has the comments on a canvas or file; its room is secret and has no members"
		}
		c.w.Found(exportformat.RowRoom, 1)
		c.w.Changed(exportformat.RowRoom, why, name)
		unlisted = append(unlisted,
			&room{ID: team + "/" + dir, Name: name, Private: true, space: top, days: folders[dir]})
	}
	return unlisted
}

// guardSharedFolders handles conversations with one name. Their folder may have the messages of any of them, so its
// room keeps only the members who could read them all.
func (c *conversion) guardSharedFolders(listed []*room, owners map[string]*room) {
	const why = "another conversation has the same folder, and this member could not read that one"
	first := map[string]*room{}
	for _, r := range listed {
		first[r.ID] = cmp.Or(first[r.ID], r)
		owner := owners[usual(r.space.dir+"/"+r.Name)]
		if r.Name == "" || owner == nil || owner.ID == r.ID {
			continue
		}
		readers := slices.Clone(first[r.ID].Members)
		if !first[r.ID].Private {
			for p, full := range r.space.fullMembers {
				if full {
					readers = append(readers, p.ID)
				}
			}
		}
		owner = cmp.Or(first[owner.ID], owner)
		owner.Private = owner.Private || first[r.ID].Private
		c.keepMembers(owner, readers, why)
	}
}

// garbled returns what becomes of a name when a program writes it into a zip in the code page of its system, or takes
// its UTF-8 for that.
func garbled(name string) (all []string) {
	pages := []encoding.Encoding{charmap.CodePage437, charmap.CodePage850, charmap.CodePage852, charmap.CodePage866,
		charmap.Windows1252, charmap.Macintosh, japanese.ShiftJIS, simplifiedchinese.GBK, korean.EUCKR}
	for _, page := range pages {
		if s, err := page.NewEncoder().String(name); err == nil {
			all = append(all, s)
		}
		if s, err := page.NewDecoder().String(name); err == nil && !strings.ContainsRune(s, utf8.RuneError) {
			all = append(all, s)
		}
	}
	return all
}
