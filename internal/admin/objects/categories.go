package objects

import (
	"context"
	"net/url"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Category is a category in the API.
type Category struct {
	Category       string           `json:"category" doc:"name"`
	ID             event.CategoryID `json:"id"`
	Description    string           `json:"description"`
	AllowedMembers []Who            `json:"allowed_members"`
	DeniedMembers  []Who            `json:"denied_members" doc:"denied even if they are allowed"`
	Creators       []Who            `json:"creators" doc:"may create rooms in this category"`
	Invitations    bool             `json:"invitations"`
	FileUpload     bool             `json:"file_upload"`
	ChatHistory    bool             `json:"chat_history" doc:"users can read earlier messages; compliance gets messages in any case"`
	Corrections    bool             `json:"corrections" doc:"authors can correct and delete their messages for 24 hours"`
	RetentionDays  uint64           `json:"retention_days" doc:"days for which messages of its rooms are kept; 0: for ever"`
	ArchiveLag     string           `json:"archive_lag" doc:"posts are blocked while an archive is further behind; 0s: never"`
	ArchiveFeeds   []string         `json:"archive_feeds" doc:"feeds whose delay archive_lag limits; empty: all that archive the room"`
	Silenced       string           `json:"silenced" doc:"why posts are blocked now, at least in some rooms; empty: they are not"`
	Rooms          int              `json:"rooms" doc:"number of rooms"`
	FileQuota      string           `json:"file_quota" doc:"maximum total size of the files of its rooms; empty: no limit"`
	FileBytes      uint64           `json:"file_bytes" doc:"size of the files of its rooms"`
	Revision       event.Offset     `json:"revision"`
	Direct         bool             `json:"direct_conversations" doc:"the people whom it admits can have direct conversations in it"`
	KeepDays       uint64           `json:"keep_at_least_days" doc:"days before which nothing erases a message or file of its rooms; 0: none"`

	Guests bool `json:"guests,omitempty" doc:"guests can be members of its rooms, which are all secret"`
}

// CategoryChange is the body of POST and PATCH. Missing fields stay as they are, or get Microsoft's defaults: nobody
// allowed, no invitations, no files, with history and corrections. The minimum retention is the pool's default.
type CategoryChange struct {
	Name           *string     `json:"name,omitempty" doc:"unique in the pool, at most 256 characters; required in a new category"`
	Description    *string     `json:"description,omitempty" doc:"what the category is for, at most 256 characters"`
	AllowedMembers *ListChange `json:"allowed_members,omitempty"`
	DeniedMembers  *ListChange `json:"denied_members,omitempty"`
	Creators       *ListChange `json:"creators,omitempty"`
	Invitations    *bool       `json:"invitations,omitempty"`
	FileUpload     *bool       `json:"file_upload,omitempty"`
	ChatHistory    *bool       `json:"chat_history,omitempty"`
	Corrections    *bool       `json:"corrections,omitempty" doc:"authors can correct and delete their messages for 24 hours; on in a new category"`
	RetentionDays  *uint64     `json:"retention_days,omitempty" doc:"1 to 36525; 0: for ever"`
	ArchiveLag     *string     `json:"archive_lag,omitempty" doc:"15m, 1h30m, 00:15:00; 1 s to 30 days, longer than the interval of the feeds; 0s: off"`
	ArchiveFeeds   *[]string   `json:"archive_feeds,omitempty" doc:"names of feeds; empty: all that archive the room"`
	FileQuota      *string     `json:"file_quota,omitempty" doc:"maximum total size of the files of its rooms, such as 500 MB or 10GB; 0: no limit"`
	Seen
	Direct   *bool   `json:"direct_conversations,omitempty" doc:"the people whom it admits can have direct conversations in it; off in a new category"`
	KeepDays *uint64 `json:"keep_at_least_days,omitempty" doc:"days before which nothing erases a message or file, at most retention_days; 0: none. A lower number applies only to later messages"`

	Guests *bool `json:"guests,omitempty" doc:"guests can be members of its rooms, which must all be secret"`
}

// Categories is a type of object.
func Categories() *Resource[chat.Category, Category, CategoryChange, *CategoryChange] {
	return &Resource[chat.Category, Category, CategoryChange, *CategoryChange]{
		Path: "/categories", Key: "category", Noun: "category", Identity: "GUID or name",
		Read: roles.CategoryRead, Create: roles.CategoryChange, Change: roles.CategoryChange, Remove: roles.CategoryChange,
		Lists: "Categories, by name", Makes: "Create a category; by default nobody is allowed in it", Alters: "Change a category; users who lose the right to be in a room leave it",
		Drops: "Remove a category that has no rooms", AsObjects: true,
		Find: FindCategory,
		List: func(_ context.Context, s *chat.State, _ url.Values) ([]chat.Category, error) {
			return slices.Collect(s.Categories()), nil
		},
		Order:    func(c Category) string { return c.Category },
		Place:    func(_ *chat.State, c *chat.Category) string { return c.Info.Name },
		ID:       func(c chat.Category) string { return string(c.ID) },
		Name:     func(c chat.Category) string { return c.Info.Name },
		Revision: func(c chat.Category) event.Offset { return c.Revision },
		Show:     showCategory,
		Make: func(s *chat.State, c *CategoryChange) (chat.Command, error) {
			if c.Name == nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new category needs a name")
			}
			info, err := c.apply(s, event.CategoryInfo{ChatHistory: true, KeepDays: s.Policies().DefaultKeepDays()})
			return &chat.CreateCategory{Info: info}, err
		},
		Made: func(_ *chat.State, _ *CategoryChange, out chat.Result) string { return string(out.Category) },
		Alter: func(s *chat.State, o chat.Category, c *CategoryChange, revision event.Offset) (chat.Command, error) {
			info, err := c.apply(s, o.Info)
			return &chat.ChangeCategory{ID: o.ID, Info: info, Revision: revision}, err
		},
		Drop: func(o chat.Category, _ url.Values) (chat.Command, error) { return &chat.RemoveCategory{ID: o.ID}, nil },
	}
}

func showCategory(v View, c chat.Category) Category {
	rooms, files := 0, uint64(0)
	for r := range v.State.Rooms() {
		if r.Info.Category == c.ID && !v.Viewer.Hides(v.State, r.ID) {
			rooms++
			files += r.FileBytes
		}
	}
	return Category{Category: c.Info.Name, ID: c.ID, Description: c.Info.Description,
		AllowedMembers: v.list(c.Info.Allowed), DeniedMembers: v.list(c.Info.Denied), Creators: v.list(c.Info.Creators),
		Invitations: c.Info.Invitations, FileUpload: c.Info.FileUpload, ChatHistory: c.Info.ChatHistory, Corrections: !c.Info.NoCorrections,
		RetentionDays: c.Info.RetentionDays, ArchiveLag: time.Duration(c.Info.ArchiveLag).String(), ArchiveFeeds: append([]string{}, c.Info.ArchiveFeeds...), Silenced: v.State.Silence(c.ID, v.Now),
		Rooms: rooms, FileQuota: ShowSize(c.Info.FileQuota), FileBytes: files, Revision: c.Revision,
		Direct: c.Info.Direct, KeepDays: c.Info.KeepDays, Guests: c.Info.Guests}
}

// FindCategory finds a category by GUID or name. It also accepts Microsoft's form POOL\NAME.
func FindCategory(s *chat.State, identity string) (chat.Category, error) {
	return find("category", identity, s.Category, s.CategoryByName)
}

// apply applies a change to the fields of a category.
func (c *CategoryChange) apply(s *chat.State, i event.CategoryInfo) (event.CategoryInfo, error) {
	Set(&i.Name, c.Name)
	Set(&i.Description, c.Description)
	Set(&i.Invitations, c.Invitations)
	Set(&i.FileUpload, c.FileUpload)
	Set(&i.ChatHistory, c.ChatHistory)
	Set(&i.Direct, c.Direct)
	if c.Corrections != nil {
		i.NoCorrections = !*c.Corrections
	}
	Set(&i.RetentionDays, c.RetentionDays)
	Set(&i.KeepDays, c.KeepDays)
	Set(&i.Guests, c.Guests)
	Set(&i.ArchiveFeeds, c.ArchiveFeeds)
	if err := setQuota(&i.FileQuota, c.FileQuota); err != nil {
		return i, err
	}
	if c.ArchiveLag != nil {
		d, err := ParseSpan("archive_lag", *c.ArchiveLag)
		if err != nil {
			return i, err
		}
		i.ArchiveLag = int64(d)
		if d == 0 && c.ArchiveFeeds == nil { // without a limit there is nothing to watch
			i.ArchiveFeeds = nil
		}
	}
	deniedGuests := slices.Contains(i.Denied, chat.AllGuests)
	for _, l := range []struct {
		field string
		to    *[]event.Principal
		from  *ListChange
	}{
		{"allowed_members", &i.Allowed, c.AllowedMembers},
		{"denied_members", &i.Denied, c.DeniedMembers},
		{"creators", &i.Creators, c.Creators},
	} {
		list, err := l.from.principals(s, *l.to)
		if err != nil {
			return i, InField(l.field, err)
		}
		*l.to = list
	}
	// A list that is set as a whole need not name the guests: the rules add them.
	if deniedGuests && !i.Guests && !slices.Contains(i.Denied, chat.AllGuests) && c.DeniedMembers.Set == nil {
		return i, chat.Refuse(chat.CodeForbidden, "only a guest category can admit guests; see --guests").
			Breaks("G2", chat.AllGuests).InField("denied_members")
	}
	return i, nil
}
