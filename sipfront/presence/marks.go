package presence

import (
	"cmp"
	"iter"
	"slices"

	"parley/internal/front/access/apart"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat"
)

// A user can have more marks than fit into a document. These many bytes of them are shown.
const (
	maxClientMarks = 256 << 10 // content, of those that clients have given instances of their own
	maxPoolMarks   = 240 << 10 // of the others, with the element around each
	aroundMark     = 160
)

// IsMark reports whether a setting is a followed room or a read mark of the usual size. No limit of bytes refuses it: Shown
// leaves out what does not fit.
func IsMark(s *event.Setting) bool {
	return (s.Category == roomxml.Follow || s.Category == roomxml.Read) && len(s.Content) <= 1<<10
}

// All returns the publications of a user: the stored ones, and those that stand for the user's other marks.
func All(st *chat.State, user event.Principal) []chat.PublishedSetting {
	all := slices.Collect(Settings(st.Settings(user)))
	for m := range st.Marks(user) {
		all = append(all, st.Unstored(&m)...)
	}
	taken := map[place]bool{}
	return slices.DeleteFunc(all, func(p chat.PublishedSetting) bool {
		at := place{p.Category, p.Instance}
		twice := taken[at]
		taken[at] = true
		return twice
	})
}

// Shown returns the publications that a client is sent. Of marks, followed rooms come first, and then the newest.
func Shown(st *chat.State, user event.Principal) iter.Seq[chat.PublishedSetting] {
	// What the pool writes for a mark has the room's present name.
	all := slices.DeleteFunc(All(st, user), func(p chat.PublishedSetting) bool { return apart.KeptOut(st, p.Room, user) })
	slices.SortFunc(all, func(a, b chat.PublishedSetting) int {
		return cmp.Or(cmp.Compare(a.Category, b.Category), cmp.Compare(b.PublishedAt, a.PublishedAt), cmp.Compare(a.Instance, b.Instance))
	})
	return func(yield func(chat.PublishedSetting) bool) {
		clients, pools := maxClientMarks, maxPoolMarks
		for _, p := range all {
			left, around := new(1), 0
			if IsMark(&p.Setting) && p.Instance == roomxml.Instance(string(p.Room)) {
				left, around = &pools, aroundMark
			} else if IsMark(&p.Setting) {
				left = &clients
			}
			if *left <= 0 {
				continue
			}
			if p.Outdated {
				p.Content = st.Content(&p.Setting, new(st.Mark(user, p.Room)))
			} else if p.Room == "" {
				p.Content = wellFormed(p.Content)
			}
			if *left -= len(p.Content) + around; !yield(p) {
				return
			}
		}
	}
}

// Command returns the command for a publication of a user.
func (p *Publication) Command(st *chat.State, user event.Principal) chat.Command {
	if !p.Remove {
		return &chat.PublishSetting{Setting: p.Setting}
	}
	if _, stored := st.Setting(user, p.Setting.Category, p.Setting.Instance); !stored && IsMark(&p.Setting) {
		change := chat.MarkForget
		if p.Setting.Category == roomxml.Follow {
			change = chat.MarkUnfollow
		}
		for m := range st.Marks(user) {
			if roomxml.Instance(string(m.Room)) == p.Setting.Instance {
				return &chat.ChangeMark{Room: m.Room, Change: change}
			}
		}
	}
	return &chat.RemoveSetting{Category: p.Setting.Category, Instance: p.Setting.Instance}
}
