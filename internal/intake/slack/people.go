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
	"parley/internal/written"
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
	Updated  number  `json:"updated"`
	Bot      bool    `json:"is_bot"`
	Guest    bool    `json:"is_restricted"`
	OneRoom  bool    `json:"is_ultra_restricted"`

	address event.Principal
	stand   bool  // the address is a stand-in
	listed  bool  // in users.json
	last    stamp // of the newest message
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
		if ok, _ := path.Match("teams/*/channels.json", name); ok {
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

// readAddresses reads a file that has on each line who is meant in Slack, and the address in the pool.
func (c *conversion) readAddresses(file string) error {
	if file == "" {
		return nil
	}
	text, err := written.File(file)
	if err != nil {
		return err
	}
	named := map[string][]*person{}
	for _, p := range c.people {
		for _, name := range slices.Compact([]string{event.FoldName(p.ID), event.FoldName(p.Handle), event.FoldName(p.Profile.Email)}) {
			named[name] = append(named[name], p)
		}
	}
	given := false
	for i, line := range strings.Split(text, "\n") {
		fields := strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;"`, r) })
		if len(fields) == 0 || i == 0 && !strings.Contains(line, "@") && named[event.FoldName(fields[0])] == nil { // a heading
			continue
		}
		who := named[event.FoldName(fields[0])]
		address, ok := convert.Address(fields[len(fields)-1], c.w.Domain())
		switch {
		case len(fields) != 2 || !ok:
			return fmt.Errorf("%s, line %d: write a user of Slack and an address, such as U024BE7LH,ann@%s", file, i+1, c.w.Domain())
		case len(who) != 1:
			return fmt.Errorf("%s, line %d: %d users of the export have the id, name or e-mail address %q", file, i+1, len(who), fields[0])
		case who[0].address != "" && who[0].address != address:
			return fmt.Errorf("%s, line %d: an earlier line gives %q the address %s", file, i+1, fields[0], who[0].address.Address())
		}
		who[0].address, given = address, true
	}
	if !given {
		return fmt.Errorf("%s has no addresses", file)
	}
	return nil
}

// giveAddresses gives those who have none yet their e-mail address, or a stand-in.
func (c *conversion) giveAddresses() {
	mail := func(p *person) event.Principal {
		if address, ok := convert.Address(p.Profile.Email, ""); ok && !p.Bot {
			return address
		}
		return ""
	}
	living := map[event.Principal]bool{}
	for _, p := range c.people {
		if p.active() {
			living[cmp.Or(p.address, mail(p))] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		p.Bot = p.Bot || id == slackbot
		switch address := mail(p); {
		case p.address != "":
		case address != "" && p.Deleted && living[address]:
			c.giveStandIn(p, "it is deactivated, and another one has its e-mail address now; it has a stand-in")
		case address != "":
			p.address = address
		case p.Bot:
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
	_, home, _ := strings.Cut(author.address.Address(), "@")
	return strings.TrimSuffix(p.address.Address(), "@"+home)
}

// addPeople adds the accounts, when all authors are known.
func (c *conversion) addPeople() {
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		if p.Deleted && !p.stand { // an account would hand their messages to the next owner of the address
			until := max(p.last, p.Updated.stamp(), 1)
			c.w.FormerAddress(transfer.FormerAddress{User: p.address, Until: convert.Time(until.time()), DisplayName: p.name()})
			continue
		}
		u := transfer.User{User: p.address, DisplayName: p.name(), GivenName: p.Profile.FirstName, Surname: p.Profile.LastName, Enabled: p.active()}
		if _, ok := convert.Address(p.Profile.Email, ""); ok && p.active() {
			u.Email = p.Profile.Email
		}
		c.w.User(u)
	}
}
