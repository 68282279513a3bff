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

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
)

// person is an entry of users.json, or an author who has none.
type person struct {
	ID           string                   `json:"id"`
	Team         string                   `json:"team_id"`
	Enterprise   struct{ Teams []string } `json:"enterprise_user"`
	Handle       string                   `json:"name"`
	RealName     string                   `json:"real_name"`
	Profile      profile                  `json:"profile"`
	Deleted      flag                     `json:"deleted"`
	Bot          flag                     `json:"is_bot"`
	Guest        flag                     `json:"is_restricted"`
	OneRoom      flag                     `json:"is_ultra_restricted"`
	Stranger     flag                     `json:"is_stranger"`
	Invited      flag                     `json:"is_invited_user"`
	Admin        flag                     `json:"is_admin"`
	Owner        flag                     `json:"is_owner"`
	PrimaryOwner flag                     `json:"is_primary_owner"`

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
func (p *person) active() bool { return !bool(p.Deleted || p.Bot) }

// guest reports whether somebody is a guest in every workspace.
func (p *person) guest() bool { return bool(p.Guest || p.OneRoom || p.Stranger || p.Invited) }

func (p *person) administers() bool { return bool(p.Admin || p.Owner || p.PrimaryOwner) }

// teams returns the ids of the workspaces to which an entry says that the user belongs.
func (p *person) teams() []string {
	if len(p.Enterprise.Teams) > 0 {
		return p.Enterprise.Teams
	}
	return []string{p.Team}
}

// standIn returns a name for an address that nobody else has. The name alone could be that of another person in the pool, who would
// get the private conversations.
func (p *person) standIn() string {
	word := func(s string) string {
		return strings.Join(strings.FieldsFunc(fmt.Sprintf("%.40s", s), func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) }), ".")
	}
	return event.FoldName(cmp.Or(word(p.Handle), "slack") + "." + cmp.Or(word(p.ID), "unknown"))
}

// readPeople reads the people of all workspaces, and gives them addresses.
func (c *conversion) readPeople(spaces []*workspace, addresses string) error {
	for _, s := range spaces {
		s.entries = map[*person][]*person{}
		for _, name := range []string{"org_users.json", "users.json"} {
			err := each(c.ctx, c.export.files[path.Join(s.dir, name)], func(entry *person) error {
				return c.takeUser(s, entry)
			})
			if err != nil {
				return err
			}
		}
	}
	if len(c.people) == 0 {
		return errors.New("it has no users.json, or that has no users; convert the whole export")
	}
	for _, p := range c.people { // deactivated by the organisation, or in each workspace
		activeSomewhere := slices.ContainsFunc(spaces, func(s *workspace) bool {
			return len(s.entries[p]) > 0 && !s.deactivated(p)
		})
		p.Deleted = flag(spaces[0].deactivated(p) || !activeSomewhere)
	}
	if err := c.readAddresses(addresses); err != nil {
		return err
	}
	c.giveAddresses()
	return nil
}

// takeUser adds an entry of a workspace's list of users. Of several entries for one user, the least access counts.
func (c *conversion) takeUser(s *workspace, entry *person) error {
	if entry.ID == "" {
		return errors.New("a user has no id")
	}
	p := c.people[entry.ID]
	if p == nil {
		p = new(*entry)
		p.listed = true
		c.people[p.ID] = p
		c.w.Found(accountNoun, 1)
	}
	p.Bot = p.Bot || entry.Bot || entry.ID == slackbot
	p.Guest = p.Guest || entry.Guest || entry.OneRoom
	p.Stranger = p.Stranger || entry.Stranger
	p.Invited = p.Invited || entry.Invited
	s.entries[p] = append(s.entries[p], entry)
	return nil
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

// mail returns the address that the e-mail address of a person makes, or "".
func (p *person) mail() event.Principal {
	if address, ok := convert.Address(p.Profile.Email, ""); ok && !bool(p.Bot) {
		return address
	}
	return ""
}

// giveAddresses gives those who have none yet their e-mail address, or a stand-in. Only --addresses gives two users
// one address, because each then reads the other's private rooms.
func (c *conversion) giveAddresses() {
	owners := map[event.Principal]int{}
	claims := map[event.Principal]int{} // of active users whom --addresses does not name
	for _, p := range c.people {
		owners[cmp.Or(p.address, p.mail())]++
		if p.given == nil && p.active() {
			claims[p.mail()]++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		switch address := p.mail(); {
		case p.address != "":
		case bool(p.Bot), p.given != nil && (address == "" || owners[address] > 1):
			c.giveStandIn(p, "")
		case address == "":
			c.giveStandIn(p, "it has no e-mail address, so it has a stand-in; --addresses gives it the right one")
		case bool(p.Deleted) && owners[address] > 1:
			p.address = address.Park(importids.SlackUser(id))
			c.w.Changed(accountNoun, "it is deactivated, and another user has the same e-mail address, "+
				"so it gets a placeholder address", address.Address()+" "+id)
		case claims[address] > 1:
			c.giveStandIn(p, "")
			c.w.Changed(accountNoun, "another active user has the same e-mail address, so both have stand-ins; "+
				"--addresses says whose it is", address.Address()+" "+id)
		default:
			p.address = address
		}
	}
}

func (c *conversion) giveStandIn(p *person, why string) {
	p.address, p.stand = event.UserPrincipal(p.standIn()+"@"+c.w.Domain()), true
	if why != "" {
		c.w.Changed(accountNoun, why, p.address.Address())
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
		c.w.Found(accountNoun, 1)
	} else if known := c.people[key]; !known.listed && known.Profile.RealName == known.ID {
		known.Profile.RealName = p.Profile.RealName // the user's first appearance, such as a reaction, had no name
	}
	return c.people[key]
}

// mention returns what an author writes after an @ to name a user, or "" for an unknown one.
func (c *conversion) mention(id string, author *person) string {
	p := c.people[id]
	switch {
	case p == nil || !p.listed: // a text must not depend on who has written in the export's period
		return ""
	case bool(p.Deleted) && !p.stand: // the address may be somebody else's by now
		return p.standIn()
	}
	_, home, _ := strings.Cut(author.address.Unparked().Address(), "@")
	return strings.TrimSuffix(p.address.Address(), "@"+home)
}

// addPeople adds the accounts, when all authors are known.
func (c *conversion) addPeople() {
	mails := map[event.Principal]int{}
	for _, p := range c.people {
		if p.active() {
			mails[p.mail()]++
		}
	}
	added := map[event.Principal]bool{}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		if bool(p.Deleted) && !p.stand && p.given == nil {
			c.addLeaver(p)
			continue
		}
		u := exportformat.User{User: p.address, ID: importids.SlackUser(id), DisplayName: p.name(),
			GivenName: p.Profile.FirstName, Surname: p.Profile.LastName, Enabled: p.active()}
		if p.given != nil {
			u.ID, u.Given = p.given.ID, true
		}
		if c.guestAccounts[p.address] {
			u.GuestUntil = c.w.GuestsUntil()
		}
		if mail := p.mail(); mail != "" && p.active() && (mail == p.address || mails[mail] == 1) {
			u.Email = p.Profile.Email
		}
		c.w.User(u)
		if added[p.address] {
			c.w.LeftOut(accountNoun, "--addresses makes it one account with another user, with the rooms of both",
				p.address.Address()+" "+id)
			continue
		}
		added[p.address] = true
		c.w.Imported(accountNoun, 1)
	}
}

// addStatuses names the guests and the deactivated users. An account that is also a full member's is neither.
func (c *conversion) addStatuses(spaces []*workspace) {
	active, full, added := map[event.Principal]bool{}, map[event.Principal]bool{}, map[event.Principal]bool{}
	for _, p := range c.people {
		if p.active() {
			active[p.address] = true
		}
		if slices.ContainsFunc(spaces, func(s *workspace) bool { return s.fullMembers[p] }) {
			full[p.address] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.people)) {
		p := c.people[id]
		if !p.listed || bool(p.Bot) || full[p.address] || added[p.address] {
			continue
		}
		added[p.address] = true
		v := exportformat.Status{User: p.address, ID: importids.SlackUser(id), Guest: active[p.address]}
		v.Deactivated = !v.Guest
		if p.given != nil {
			v.ID = p.given.ID
		}
		c.w.Status(v)
	}
}

// addLeaver adds a deactivated user. An account would hand the user's messages to the next owner of the address.
func (c *conversion) addLeaver(p *person) {
	if !c.w.Wrote(p.address) {
		c.w.LeftOut(accountNoun, "it is deactivated, and has no messages or reactions", p.ID)
		return
	}
	c.w.FormerAddress(exportformat.FormerAddress{User: p.address, ID: importids.SlackUser(p.ID), DisplayName: p.name()})
	c.w.Imported(accountNoun, 1)
}
