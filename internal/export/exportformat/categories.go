package exportformat

import (
	"slices"

	"parley/internal/admin/objects"
	"parley/log/event"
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

	Guests bool `json:"guests,omitempty" doc:"a guest category"`
}

// WithoutGuestGroup returns the fields of a category without the group of guests, which each pool enters by itself.
func WithoutGuestGroup(info event.CategoryInfo) event.CategoryInfo {
	isGuestGroup := func(p event.Principal) bool { return p == chat.AllGuests }
	info.Allowed = slices.DeleteFunc(slices.Clone(info.Allowed), isGuestGroup)
	info.Denied = slices.DeleteFunc(slices.Clone(info.Denied), isGuestGroup)
	return info
}

// CategoryRow returns the row of a category.
func CategoryRow(c chat.Category) Category {
	i, corrections := WithoutGuestGroup(c.Info), !c.Info.NoCorrections
	return Category{RowCategory, c.ID, i.Name, i.Description, Ordered(i.Allowed), Ordered(i.Denied), Ordered(i.Creators),
		i.Invitations, i.FileUpload, i.ChatHistory, &i.RetentionDays, &i.FileQuota, &corrections, &i.Direct,
		&i.KeepDays, i.Guests}
}

// CategoryInfo returns the properties of the category for this pool. The pool keeps those that the file does not have,
// such as the limits for feeds.
func CategoryInfo(c *Category, i event.CategoryInfo, ids *IDs) event.CategoryInfo {
	i.Name, i.Description, i.Invitations, i.FileUpload, i.ChatHistory = c.Name, c.Description, c.Invitations, c.FileUpload, c.ChatHistory
	i.Allowed, i.Denied, i.Creators = ids.principals(c.Allowed), ids.principals(c.Denied), ids.principals(c.Creators)
	objects.Set(&i.RetentionDays, c.Retention)
	objects.Set(&i.KeepDays, c.KeepDays)
	objects.Set(&i.FileQuota, c.FileQuota)
	objects.Set(&i.Direct, c.Direct)
	i.Guests = i.Guests || c.Guests // a file from before 0.7 must not end the access of guests
	if c.Corrections != nil {
		i.NoCorrections = !*c.Corrections
	}
	return i
}
