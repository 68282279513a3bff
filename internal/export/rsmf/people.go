package rsmf

import (
	"cmp"
	"fmt"
	"regexp"

	"parley/compliance"
	"parley/internal/past/recipients"
	"parley/log/event"
)

// plainAddress matches the mail addresses that need no quoting or encoding.
var plainAddress = regexp.MustCompile(`^[\w%+'-]+(\.[\w%+'-]+)*@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*$`)

// newParticipant returns a person with the names of their account, which may be empty.
func newParticipant(who Person) *participant {
	p, name, email := who.Principal, who.DisplayName, who.Email
	if name == "" || name == p.Address() {
		name = p.Unparked().Address()
	}
	if email = cmp.Or(email, p.Unparked().Address()); !plainAddress.MatchString(email) {
		email = ""
	}
	return &participant{ID: who.ID, Display: name, Email: email, Account: p.Address()}
}

// people has the authors, recipients and readers of a day, each with the names at their first event.
type people struct {
	byID      map[string]*person
	addressed int // events with recipients

	// The latest events with the same audience are counted together, because a room can have thousands of members.
	audience []event.Principal
	accounts int // how many changes of accounts there had been, each of which can give an address to somebody else
	members  []*person
	shared   span
}

type person struct {
	*participant
	received span
}

// span counts events, and has their earliest and latest time.
type span struct {
	events      int
	first, last event.Time
}

func (s *span) add(other span) {
	if s.events == 0 {
		*s = other
		return
	}
	*s = span{s.events + other.events, min(s.first, other.first), max(s.last, other.last)}
}

// enter adds somebody, unless they are known.
func (p *people) enter(who *participant) *person {
	if p.byID == nil {
		p.byID = map[string]*person{}
	}
	if p.byID[who.ID] == nil {
		p.byID[who.ID] = &person{participant: who}
	}
	return p.byID[who.ID]
}

// address counts an event for its recipients.
func (p *people) address(
	to compliance.Recipients, accounts int, at event.Time, lookUp func(event.Principal) *participant,
) {
	if !recipients.Same(p.audience, to.Audience) || p.accounts != accounts {
		p.settle()
		p.audience, p.accounts = to.Audience, accounts
		for _, who := range to.Audience {
			p.members = append(p.members, p.enter(lookUp(who)))
		}
	}
	p.addressed++
	p.shared.add(span{1, at, at})
	for _, who := range to.Mentioned {
		p.enter(lookUp(who)).received.add(span{1, at, at})
	}
}

// settle counts the latest events for each member of their audience.
func (p *people) settle() {
	for _, member := range p.members {
		member.received.add(p.shared)
	}
	p.audience, p.members, p.shared = nil, nil, span{}
}

// described returns a participant with what they received, unless that is everything. Call settle first.
func (p *people) described(who person) *participant {
	out := *who.participant
	if got := who.received; got.events < p.addressed {
		text := fmt.Sprintf("%d of the %d messages, reactions and pins of this day", got.events, p.addressed)
		if got.events > 0 {
			text += fmt.Sprintf(", from %s to %s", stamp(got.first), stamp(got.last))
		}
		out.Custom = []property{{"Recipient of", text}}
	}
	return &out
}
