package page

import (
	"fmt"

	"parley/log/event"
)

// Format2 is Format with these additions: the cover says more about the chosen people, the list of authors has a row
// for each person and not for each address, and a room whose last name is not known has that of its last entry.
const Format2 = "parley-page/2"

// Format3 is Format2 with the additions of version 0.5.
const Format3 = "parley-page/3"

// Group is a group whose members were chosen.
type Group struct {
	Name    string
	Members int
}

// EarlierOwner is somebody who had a chosen address or name, and is left out.
type EarlierOwner struct {
	Had     string
	Until   event.Time      // 0: it is not known
	Name    string          // may be empty
	Address event.Principal // that selects this person; may be empty
}

// NewWithAuthors returns a book of Format2 or later without events. authors has the addresses of those authors who
// are not the same as one address.
func NewWithAuthors(format string, authors []event.Tenures) *Book {
	b := New()
	b.format, b.authors, b.authorsAt = format, authors, map[event.Principal][]int{}
	for i, addresses := range authors {
		for _, address := range addresses.Addresses() {
			b.authorsAt[address] = append(b.authorsAt[address], i)
		}
	}
	return b
}

// LearnName notes the name that a room has after one of its entries. The name is empty if it is not known.
func (b *Book) LearnName(id event.RoomID, name string) {
	if name != "" && b.format != Format {
		b.entryNames[id] = name
	}
}

// authorOf returns the row for who wrote under an address at a time. Rows are sorted by their keys.
func (b *Book) authorOf(address event.Principal, at event.Time) *author {
	key, addresses := address, event.Tenures(nil)
	for _, i := range b.authorsAt[address] {
		if all := b.authors[i]; all.Has(address, at) {
			key, addresses = event.Principal(fmt.Sprintf("%s %09d", all[0].Address, i)), all
		}
	}
	if b.people[key] == nil {
		b.people[key] = &author{addresses: addresses}
	}
	return b.people[key]
}

// addressCell returns the addresses of an author whose row has a key.
func (a *author) addressCell(key event.Principal) html {
	if a.addresses == nil {
		return own(key.Address())
	}
	var lines []html
	for _, t := range a.addresses {
		lines = append(lines, markup(`%s <span class="dim">(%s)</span>`, own(t.Address.Address()), span{t.From, t.To}))
	}
	return join(lines, "<br>")
}

// writeCustodians adds to the list of what was chosen.
func writeCustodians(s *sheet, f *Facts) {
	var groups, owners []html
	for _, g := range f.Groups {
		groups = append(groups, markup(`%s <span class="dim">(%s at the time of the export)</span>`,
			own(g.Name), count(g.Members, "member", "members")))
	}
	if len(groups) > 0 {
		s.line("<dt>Groups</dt><dd>%s</dd>", join(groups, ", "))
	}
	if f.WithConversations {
		s.line("<dt>Also</dt><dd>What others wrote to them in direct conversations: %s</dd>",
			count(f.Conversations, "conversation", "conversations"))
	}
	if f.WithRooms {
		s.line("<dt>Also</dt><dd>What they received or read in rooms: %s by others</dd>",
			count(f.ReceivedInRooms, "message", "messages"))
	}
	for _, o := range f.EarlierOwners {
		line := markup("<b>An earlier owner of %s</b>", own(o.Had))
		if o.Name != "" {
			line += markup(", called %s", own(o.Name))
		}
		if o.Until != 0 {
			line += markup(", until %s", moment(o.Until))
		}
		if o.Address != "" {
			line += markup(`. <span class="dim">To get these messages, ask for %s</span>`, own(o.Address.Address()))
		}
		owners = append(owners, line)
	}
	if len(owners) > 0 {
		s.line("<dt>Left out</dt><dd>%s</dd>", join(owners, "<br>"))
	}
}

// unprovenCustodians adds to the list of what a check does not prove.
func (b *Book) unprovenCustodians(s *sheet, f *Facts) {
	if len(f.Groups) > 0 {
		s.line("<li><b>Who is in the groups.</b> Only the server’s signature says so. " +
			"Former members are not in the case, unless they were chosen too.</li>")
	}
	if len(f.EarlierOwners) > 0 {
		s.line("<li><b>That this is all that was written under these addresses.</b> " +
			"The case leaves out their earlier owners.</li>")
	}
	if f.UnknownConversations > 0 {
		s.line("<li><b>That the chosen people were in no other imported direct conversation.</b> The log does not "+
			"name every member of %s, so only the server’s signature says so.</li>",
			count(f.UnknownConversations, "conversation", "conversations"))
	}
	if f.ImportedConversations > 0 {
		s.line("<li><b>Which imported rooms were direct conversations of the chosen people.</b> The case has %s, and "+
			"only the server’s signature says that these are the right ones.</li>",
			count(f.ImportedConversations, "such room", "such rooms"))
	}
	if f.WithRooms && f.Indexed {
		s.line("<li><b>That the chosen people received these messages and no others.</b> " +
			"Only the server’s signature says so.</li>")
	} else if f.WithRooms && f.Selection {
		s.line("<li><b>That the chosen people received these messages.</b> Only the server’s signature says so.</li>")
	} else if f.WithRooms {
		s.line("<li><b>Which messages the chosen people received.</b> Only the server’s signature says who " +
			"belonged to a room. The check confirms that no message is missing which the case’s own events show " +
			"them to have got: by being connected to its room, or by reading it.</li>")
	}
	if len(b.authors) > 0 {
		s.line("<li><b>Which addresses belong to one author.</b> Only the server’s signature says so.</li>")
	}
}
