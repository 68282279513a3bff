package importer

import (
	"parley/internal/exportformat"
	"parley/log/wire"
	"parley/projections/chat"
)

func (p *pass) category(s *chat.State, v *exportformat.Category) chat.Command {
	old, ok := s.Category(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedCategory(s, v)
	}
	info := exportformat.CategoryInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowCategory, v.Name, isOtherCategory(s, old.ID))
	switch {
	case !ok:
		p.keepDenied(&old.Info, &info)
		return &chat.CreateCategory{ID: v.ID, Info: info}
	case old.ID != v.ID:
		p.ids.Categories[v.ID] = old.ID
	}
	was := old.Info
	was.Allowed, was.Denied, was.Creators = exportformat.Ordered(was.Allowed), exportformat.Ordered(was.Denied), exportformat.Ordered(was.Creators)
	p.keepDenied(&was, &info)
	if string(wire.Marshal(&was)) == string(wire.Marshal(&info)) {
		return nil
	}
	return p.change(exportformat.RowCategory, old.Info.Name, &chat.ChangeCategory{ID: old.ID, Info: info, Revision: old.Revision})
}
