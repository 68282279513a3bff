package transfer

import (
	"parley/internal/objects"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
)

// Category is a category.
type Category struct {
	Row         string            `json:"row"`
	ID          event.CategoryID  `json:"id"`
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	Allowed     []event.Principal `json:"allowed_members"`
	Denied      []event.Principal `json:"denied_members"`
	Creators    []event.Principal `json:"creators"`
	Invitations bool              `json:"invitations"`
	FileUpload  bool              `json:"file_upload"`
	ChatHistory bool              `json:"chat_history"`
	Retention   *uint64           `json:"retention_days,omitempty" doc:"0: for ever"`
	FileQuota   *uint64           `json:"file_quota,omitempty" doc:"bytes; 0: no limit"`
	Corrections *bool             `json:"corrections,omitempty"`
	Direct      *bool             `json:"direct_conversations,omitempty"`
	KeepDays    *uint64           `json:"keep_at_least_days,omitempty" doc:"0: none"`
}

func categoryRow(c chat.Category) Category {
	i, corrections := c.Info, !c.Info.NoCorrections
	return Category{RowCategory, c.ID, i.Name, i.Description, ordered(i.Allowed), ordered(i.Denied), ordered(i.Creators),
		i.Invitations, i.FileUpload, i.ChatHistory, &i.RetentionDays, &i.FileQuota, &corrections, &i.Direct, &i.KeepDays}
}

// info returns the properties of the category for this pool. The pool keeps those that the file does not have, such as the
// limits for feeds.
func (c *Category) info(i event.CategoryInfo, ids *mapping) event.CategoryInfo {
	i.Name, i.Description, i.Invitations, i.FileUpload, i.ChatHistory = c.Name, c.Description, c.Invitations, c.FileUpload, c.ChatHistory
	i.Allowed, i.Denied, i.Creators = ids.principals(c.Allowed), ids.principals(c.Denied), ids.principals(c.Creators)
	objects.Set(&i.RetentionDays, c.Retention)
	objects.Set(&i.KeepDays, c.KeepDays)
	objects.Set(&i.FileQuota, c.FileQuota)
	objects.Set(&i.Direct, c.Direct)
	if c.Corrections != nil {
		i.NoCorrections = !*c.Corrections
	}
	return i
}

func (p *pass) category(s *chat.State, v *Category) chat.Command {
	old, ok := s.Category(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedCategory(s, v)
	}
	info := v.info(old.Info, &p.ids)
	info.Name = p.freeName(RowCategory, v.Name, otherThan(s, "", old.ID))
	switch {
	case !ok:
		p.keepDenied(&old.Info, &info)
		return &chat.CreateCategory{ID: v.ID, Info: info}
	case old.ID != v.ID:
		p.ids.categories[v.ID] = old.ID
	}
	was := old.Info
	was.Allowed, was.Denied, was.Creators = ordered(was.Allowed), ordered(was.Denied), ordered(was.Creators)
	p.keepDenied(&was, &info)
	if string(wire.Marshal(&was)) == string(wire.Marshal(&info)) {
		return nil
	}
	return p.change(RowCategory, old.Info.Name, &chat.ChangeCategory{ID: old.ID, Info: info, Revision: old.Revision})
}
