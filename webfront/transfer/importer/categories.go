package importer

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/wire"
	"parley/projections/chat"
)

func (p *pass) category(s *chat.State, v *exportformat.Category) (chat.Command, error) {
	old, ok := s.Category(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedCategory(s, v)
	}
	old.Info = exportformat.WithoutGuestGroup(old.Info)
	info := exportformat.CategoryInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowCategory, v.Name, isOtherCategory(s, old.ID))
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
