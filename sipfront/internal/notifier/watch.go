package notifier

import (
	"slices"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/presdoc"
)

// person is an address that somebody watches. It need not have an account.
type person struct {
	shown    *presdoc.View // replaced when it changes
	watchers []*subscription
}

// watch is one person of a subscription.
type watch struct {
	person *person
	told   *presdoc.View // nil: nothing, or the client has asked again
}

// format is the form in which a subscription gets presence.
type format uint8

const (
	formatPIDF       format = iota
	formatCategories        // of one person
	formatList              // always
	formatBatch             // a list, but categories for the change of one person
)

// beginWatching gives a new subscription its format and its people.
func (n *Notifier) beginWatching(s *subscription, r *Request) error {
	accepts := func(contentType string) bool { return strings.Contains(r.Accept, contentType) }
	batch := r.Batch
	if batch == nil && r.Refresh && r.Expires > 0 {
		return ErrNoSubscription
	}
	if s.device.watched() >= MaxWatched {
		return ErrTooMany
	}
	switch isList := batch != nil || r.Person == s.device.user && accepts("application/rlmi+xml"); {
	case isList && accepts(presdoc.TypeCategories):
		s.format = formatBatch
	case isList:
		s.format = formatList
	case accepts(presdoc.TypeCategories):
		s.format = formatCategories
	case r.Accept != "" && !accepts(presdoc.TypePIDF) && !accepts("/*"):
		return ErrNotAcceptable
	}
	if batch == nil {
		batch = &presdoc.Batch{Add: []event.Principal{r.Person}}
	}
	return n.change(s, batch)
}

// watchBatch applies the body of a refresh. Only a list can get other people.
func (n *Notifier) watchBatch(s *subscription, batch *presdoc.Batch) error {
	switch {
	case batch == nil:
		return nil
	case s.format < formatList:
		return ErrNoSubscription
	}
	return n.change(s, batch)
}

// change adds and removes people, or refuses to and changes nothing.
func (n *Notifier) change(s *subscription, batch *presdoc.Batch) error {
	wanted := make(map[event.Principal]bool, len(batch.Add)+len(batch.Remove))
	for _, address := range batch.Remove {
		wanted[address] = false
	}
	for _, address := range batch.Add {
		wanted[address] = true
	}
	total := s.device.watched()
	for _, stays := range wanted {
		if stays {
			total++
		}
	}
	isNamed := func(w watch) bool {
		_, named := wanted[w.person.shown.Person]
		return named
	}
	for _, w := range s.watches {
		if isNamed(w) {
			total--
		}
	}
	if total > MaxWatched {
		return ErrTooMany
	}
	kept := s.watches[:0]
	for _, w := range s.watches {
		if address := w.person.shown.Person; wanted[address] {
			kept, wanted[address] = append(kept, watch{person: w.person}), false
		} else if isNamed(w) {
			n.unwatch(s, w.person)
		} else {
			kept = append(kept, w)
		}
	}
	st, now := n.newest(), time.Now()
	for _, address := range batch.Add {
		if wanted[address] {
			p := n.personAt(address, st, now)
			p.watchers, kept, wanted[address] = append(p.watchers, s), append(kept, watch{person: p}), false
		}
	}
	s.watches = kept
	return nil
}

// watched counts the people of a device. A subscription without any counts as one.
func (d *device) watched() (total int) {
	for _, s := range d.subscriptions {
		if s.event == EventPresence {
			total += max(len(s.watches), 1)
		}
	}
	return total
}

func (n *Notifier) personAt(address event.Principal, st *chat.State, now time.Time) *person {
	p := n.people[address]
	if p == nil {
		p = &person{shown: new(presdoc.ViewOf(st, address, now))}
		n.people[address] = p
	}
	return p
}

func (n *Notifier) unwatch(s *subscription, p *person) {
	last := len(p.watchers) - 1
	p.watchers[slices.Index(p.watchers, s)] = p.watchers[last]
	p.watchers[last] = nil
	if p.watchers = p.watchers[:last]; last == 0 {
		delete(n.people, p.shown.Person)
	}
}

// refresh brings the view of a person up to date. If it changes, the watchers get a turn.
func (n *Notifier) refresh(p *person, st *chat.State, now time.Time) {
	v := presdoc.ViewOf(st, p.shown.Person, now)
	if v == *p.shown {
		return
	}
	p.shown = &v
	for _, s := range p.watchers {
		n.pace(s.device)
	}
}

// presence returns the document about all people of a subscription, or about those who differ from what it was told.
func (s *subscription) presence(st *chat.State, whole bool) Document {
	visible := apart.Listable(st, s.device.user, "")
	var news []presdoc.View
	asked := whole
	for i := range s.watches {
		w := &s.watches[i]
		shown := w.person.shown
		// An account that was disabled a moment ago may not be refreshed yet.
		if address := shown.Person; !visible(address) || shown != w.told && !st.Enabled(address) {
			shown = &presdoc.View{Person: address}
		}
		if whole || w.told == nil || w.told != shown && *w.told != *shown {
			news, asked = append(news, *shown), asked || w.told == nil
		}
		w.told = shown
	}
	switch {
	case len(news) == 0 && !whole:
		return Document{}
	case s.format == formatPIDF:
		return Document{presdoc.TypePIDF, []byte(news[0].PIDF())}
	case s.format == formatCategories, s.format == formatBatch && len(news) == 1 && !asked:
		return Document{presdoc.TypeCategories, news[0].Categories(time.Now())}
	}
	s.lists++
	full := len(news) == len(s.watches)
	return Document{presdoc.TypeList, presdoc.List(s.device.user, s.lists-1, full, news, time.Now())}
}
