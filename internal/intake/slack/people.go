package slack

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"parley/internal/intake/convert"
	"parley/log/event"
	"parley/webfront/transfer"
)

// person is an entry of users.json, or an author who has none.
type person struct {
	ID       string  `json:"id"`
	Team     string  `json:"team_id"`
	Handle   string  `json:"name"`
	RealName string  `json:"real_name"`
	Profile  profile `json:"profile"`
	Deleted  bool    `json:"deleted"`
	Bot      bool    `json:"is_bot"`
	Guest    bool    `json:"is_restricted"`
	OneRoom  bool    `json:"is_ultra_restricted"`

	address event.Principal
	stand   bool // the address is a stand-in
	listed  bool // in users.json
	given   *convert.Given
}

type profile struct {
	RealName    string `json:"real_name"`
	DisplayName string `json:"display_name"`
	FirstName   string `json:"first_name"`
	LastName    string `json:"last_name"`
	Email       string `json:"email"`
}

func (p *person) name() string {
	return cmp.Or(p.Profile.RealName, p.RealName, p.Profile.DisplayName, p.Handle, p.ID)
}

// active reports whether somebody gets rights.
func (p *person) active() bool { return !p.Deleted && !p.Bot }

// lastingID returns the id by which a pool finds the account that it has made for a user, whatever the address is by then.
func lastingID(key string) event.UserID { return event.MakeUserID("slack\n" + key) }

func (p *person) guest() bool { return p.Guest || p.OneRoom }

// standIn returns a name for an address that nobody else has. The name alone could be that of another person in the pool, who would
// get the private conversations.
func (p *person) standIn() string {
	word := func(s string) string {
		return strings.Join(strings.FieldsFunc(fmt.Sprintf("%.40s", s), func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) }), ".")
	}
	return event.FoldName(cmp.Or(word(p.Handle), "slack") + "." + cmp.Or(word(p.ID), "unknown"))
}

// workspace is a folder with lists of people and conversations. An export of Enterprise Grid has one for the organisation, and one
// in teams/ for each workspace.
type workspace struct {
	dir string
	has map[*person]bool
}

// readPeople reads the people of all workspaces, and gives them addresses.
func (c *conversion) readPeople(addresses string) ([]*workspace, error) {
	spaces := []*workspace{{dir: "."}}
	for _, name := range slices.Sorted(maps.Keys(c.export.files)) {
		if ok, _ := path.Match("teams/*/channels.json", name); ok { // only a bad pattern is an error
			spaces = append(spaces, &workspace{dir: path.Dir(name)})
		}
	}
	for _, s := range spaces {
		s.has = map[*person]bool{}
		for _, name := range []string{"org_users.json", "users.json"} {
			err := each(c.ctx, c.export.files[path.Join(s.dir, name)], func(p *person) error {
				if p.ID == "" {
					return errors.New("a user has no id")
				}
				known := cmp.Or(c.people[p.ID], p)
				known.listed, known.Guest = true, known.Guest || p.guest()
				c.people[p.ID], s.has[known] = known, true
				return nil
			})
			if err != nil {
				return nil, err
			}
		}
	}
	if len(c.people) == 0 {
		return nil, errors.New("it has no users.json, or that has no users; convert the whole export")
	}
	if err := c.readAddresses(addresses); err != nil {
		return nil, err
	}
	c.giveAddresses()
	return spaces, nil
}

// readAddresses reads a file that has on each line who is meant in Slack, and the address or id in the pool.
func (c *conversion) readAddresses(file string) error {
	named := map[string][]*person{}
	for _, p := range c.people {
		for _, name := range slices.Compact([]string{event.FoldName(p.ID), event.FoldName(p.Handle), event.FoldName(p.Profile.Email)}) {
			named[name] = append(named[name], p)
		}
	}
	return c.w.EachGiven(file, func(who string) bool { return named[who] != nil }, func(g convert.Given) error {
		who := named[g.Who]
		if len(who) != 1 {
			return fmt.Errorf("%d users of the export have the id, name or e-mail address %q", len(who), g.Who)
		}
		if was := who[0].given; was != nil && (was.Address != g.Address || was.ID != g.ID) {
			return fmt.Errorf("an earlier line gives %q another address or id", g.Who)
		}
		who[0].given, who[0].address = &g, g.Address
		return nil
	})
}

// giveAddresses gives those who have none yet their e-mail address, or a stand-in.
func (c *conversion) giveAddresses() {
	mail := func(p *person) event.Principal {
		if address, ok := convert.Address(p.Profile.Email, ""); ok && !p.Bot {
			return address
		}
		return ""
	}
	owners := map[event.Principal]int{}
	for _, p := range c.people {
		owners[cmp.Or(p.address, mail(p))]++
	}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		p.Bot = p.Bot || id == slackbot
		switch address := mail(p); {
		case p.address != "":
		case address != "" && p.Deleted && owners[address] > 1:
			p.address = address.Park(lastingID(id))
			c.w.Changed("account", "it is deactivated, and another one has its e-mail address too; its own is parked", address.Address()+" "+id)
		case address != "":
			p.address = address
		case p.Bot || p.given != nil:
			c.giveStandIn(p, "")
		default:
			c.giveStandIn(p, "it has no e-mail address, so it has a stand-in; --addresses gives it the right one")
		}
	}
}

func (c *conversion) giveStandIn(p *person, why string) {
	p.address, p.stand = event.UserPrincipal(p.standIn()+"@"+c.w.Domain()), true
	if why != "" {
		c.w.Changed("account", why, p.address.Address())
	}
}

const slackbot = "USLACKBOT"

// author returns who wrote a message. Bots, and people of other organisations, are known only from their messages.
func (c *conversion) author(m *message) *person {
	p, why := &person{ID: m.User, Deleted: true}, "users.json lacks this author, who has a stand-in for an address"
	if m.Comment != nil {
		p.ID = cmp.Or(m.Comment.User, p.ID)
	}
	key := p.ID
	switch {
	case p.ID == slackbot:
		p.RealName, why = "Slackbot", ""
	case p.ID == "" && (m.BotID != "" || m.Username != ""): // a hook may post under many names
		p.ID, p.Handle, why = cmp.Or(m.BotID, "bot"), cmp.Or(m.Username, "bot"), ""
		p.RealName, key = cmp.Or(m.Username, m.BotProfile.Name, "Bot "+m.BotID), p.standIn()
	default:
		p.Profile.RealName = cmp.Or(m.UserProfile.RealName, m.UserProfile.DisplayName, p.ID, "Unknown")
	}
	if c.people[key] == nil {
		c.giveStandIn(p, why)
		c.people[key] = p
	}
	return c.people[key]
}

// mention returns what an author writes after an @ to name a user, or "" for an unknown one.
func (c *conversion) mention(id string, author *person) string {
	p := c.people[id]
	switch {
	case p == nil || !p.listed: // a text must not depend on who has written in the export's period
		return ""
	case p.Deleted && !p.stand: // the address may be somebody else's by now
		return p.standIn()
	}
	_, home, _ := strings.Cut(author.address.Unparked().Address(), "@")
	return strings.TrimSuffix(p.address.Address(), "@"+home)
}

// addPeople adds the accounts, when all authors are known.
func (c *conversion) addPeople() {
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		if p.Deleted && !p.stand && p.given == nil { // an account would hand their messages to the next owner of the address
			c.w.FormerAddress(transfer.FormerAddress{User: p.address, ID: lastingID(id), DisplayName: p.name()})
			continue
		}
		u := transfer.User{User: p.address, ID: lastingID(id), DisplayName: p.name(), GivenName: p.Profile.FirstName, Surname: p.Profile.LastName, Enabled: p.active()}
		if p.given != nil {
			u.ID, u.Given = p.given.ID, true
		}
		if _, ok := convert.Address(p.Profile.Email, ""); ok && p.active() {
			u.Email = p.Profile.Email
		}
		c.w.User(u)
	}
}
