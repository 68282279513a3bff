package importer

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
)

const (
	whyDefaultMinimum = "it has this pool's default minimum retention, which is longer than the file's"
	whyLongerMaximum  = "its maximum retention is RAISED to this pool's default minimum retention"
)

// raiseMinimum gives a category of the file a minimum retention of at least some days.
func (p *pass) raiseMinimum(info *event.CategoryInfo, days uint64) {
	if info.KeepDays < days {
		info.KeepDays = days
		p.notes.name(exportformat.RowCategory, whyDefaultMinimum, info.Name)
	}
	if info.RetentionDays != 0 && info.RetentionDays < days {
		info.RetentionDays = days
		p.notes.name(exportformat.RowCategory, whyLongerMaximum, info.Name)
	}
}

func (p *pass) category(s *chat.State, v *exportformat.Category) (chat.Command, error) {
	old, ok := s.Category(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedCategory(s, v)
	}
	old.Info = exportformat.WithoutGuestGroup(old.Info)
	info := exportformat.CategoryInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowCategory, v.Name, isOtherCategory(s, old.ID))
	if ok { // a category that the pool has with less than the default is not raised
		p.raiseMinimum(&info, min(p.defaultKeepDays, old.Info.KeepDays))
	} else {
		p.raiseMinimum(&info, p.defaultKeepDays)
	}
	switch {
	case !ok:
		p.keepDenied(&old.Info, &info)
		if p.removed.categories[v.ID] {
			p.notes.name(exportformat.RowCategory, whyCategoryAgain, info.Name)
		}
		return &chat.CreateCategory{ID: v.ID, Info: info}, p.checkRemovedDenials(v)
	case old.ID != v.ID:
		p.ids.Categories[v.ID] = old.ID
	}
	was := old.Info
	was.Allowed, was.Denied, was.Creators = exportformat.Ordered(was.Allowed), exportformat.Ordered(was.Denied), exportformat.Ordered(was.Creators)
	p.keepDenied(&was, &info)
	if p.guest == fromSlack && old.ID == v.ID {
		info.Allowed = p.withNewcomers(info.Allowed, was.Allowed)
		info.Creators = p.withNewcomers(info.Creators, was.Creators)
	}
	if string(wire.Marshal(&was)) == string(wire.Marshal(&info)) {
		return nil, nil
	}
	change := &chat.ChangeCategory{ID: old.ID, Info: info, Revision: old.Revision}
	if p.overwrites() && !(slices.Equal(was.Allowed, info.Allowed) && slices.Equal(was.Denied, info.Denied)) {
		if err := p.checkRemovedDenials(v); err != nil {
			return nil, err
		}
	}
	return p.change(exportformat.RowCategory, old.Info.Name, change), nil
}
