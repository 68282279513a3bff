package notifier

import (
	"fmt"
	"hash/maphash"
	"slices"

	"parley/projections/chat"
	"parley/sipfront/internal/contacts"
	settings "parley/sipfront/presence"
)

// document returns the whole document of a subscription, or what has changed since the last one, which may be nothing.
// It counts as sent.
func (n *Notifier) document(s *subscription, whole bool) Document {
	st := n.newest()
	switch {
	case s.event == EventPresence:
		return s.presence(st, whole)
	case s.event == EventContacts:
		return s.contactList(st, whole)
	case s.event == EventSelf:
		return s.ownData(st, whole)
	case whole:
		return s.fixed
	}
	return Document{}
}

func (s *subscription) contactList(st *chat.State, whole bool) Document {
	before := s.contacts
	s.contacts = st.Contacts(s.device.user)
	switch {
	case whole:
		return Document{settings.TypeContacts, contacts.List(s.contacts)}
	case before != s.contacts:
		return Document{settings.TypeContacts, contacts.Delta(before, s.contacts)}
	}
	return Document{}
}

// digest tells whether the publications of a category have changed.
type digest struct {
	sum       uint64
	container uint64 // of one of them
}

var seed = maphash.MakeSeed()

// ownData has all publications of each category that has changed, because a client replaces a category as a whole.
func (s *subscription) ownData(st *chat.State, whole bool) Document {
	d := s.device
	if d.sipe && !whole {
		return Document{}
	}
	all := slices.AppendSeq(d.ownCategories(st), settings.Shown(st, d.user))
	before := s.categories
	s.categories = map[string]digest{}
	for _, p := range all {
		sum := s.categories[p.Category].sum + maphash.Comparable(seed, p.Setting)
		s.categories[p.Category] = digest{sum, p.Container}
	}
	emptied := slices.Clone(s.emptied)
	s.emptied = nil
	for name, old := range before {
		if _, stays := s.categories[name]; !stays {
			emptied = append(emptied, fmt.Sprintf(`<category name="%s" container="%d"/>`, name, old.container))
		}
	}
	if !whole {
		all = slices.DeleteFunc(all,
			func(p chat.PublishedSetting) bool { return before[p.Category] == s.categories[p.Category] })
	}
	if len(all) == 0 && len(emptied) == 0 {
		return Document{}
	}
	return Document{settings.TypeSelf, settings.RoamingData(d.user, slices.Values(all), emptied, contacts.Containers)}
}
