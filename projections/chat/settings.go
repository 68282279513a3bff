package chat

import (
	"fmt"
	"iter"
	"unicode/utf8"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/table"
)

// Limits of settings.
const (
	MaxSettings     = 1000 // of one user; sign-ins and marks are counted apart
	MaxSettingBytes = 16 << 10
)

// PublishedSetting is a presence publication of a user.
//
//wiregen:method code
type PublishedSetting struct {
	event.Setting `wire:"2"`
	User          event.Principal `wire:"1"`
	PublishedAt   event.Time      `wire:"3"`
	Room          event.RoomID    `wire:"4"` // if the setting is a Mark
	Outdated      bool            `wire:"5"` // the Mark has changed since the content was published
}

func (p *PublishedSetting) hint() uint64 { return table.Hint(string(p.User), skipScheme) }

func (p *PublishedSetting) parts() []string {
	return []string{string(p.User), p.Category, fmt.Sprintf("%016x", p.Instance)}
}

func settingsByUser(a, b *PublishedSetting) bool {
	if a.User != b.User {
		return a.User < b.User
	}
	if a.Category != b.Category {
		return a.Category < b.Category
	}
	return a.Instance < b.Instance
}

// PublishSetting stores a presence publication of By. Setting.Version is the version that the client saw last.
type PublishSetting struct {
	Setting event.Setting `wire:"1"`
}

// RemoveSetting removes a presence publication of By.
type RemoveSetting struct {
	Category string `wire:"1"`
	Instance uint64 `wire:"2"`
}

// publishSetting stores a publication if the client has seen the present version (the entity tag of RFC 3903). After a
// conflict Result.Version is the present version.
func (d *decider) publishSetting(c *PublishSetting) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	p := c.Setting
	if err := checkName("setting", p.Category); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the expire type of the setting", p.ExpireType, MaxNameBytes); err != nil {
		return Decision{}, err
	}
	switch {
	case p.Category == event.PushSetting && d.s.Uses(event.Format04):
		return Decision{}, Refuse(CodeUnavailable, "the pool has just finished its upgrade; subscribe again")
	case len(p.Content) > MaxSettingBytes:
		return Decision{}, Refuse(CodeTooLarge, "cannot publish setting %s/%d: it has %d bytes; the maximum is %d", p.Category, p.Instance, len(p.Content), MaxSettingBytes)
	case !utf8.ValidString(p.Content):
		return Decision{}, Refuse(CodeInvalid, "cannot publish setting %s/%d: it is not UTF-8", p.Category, p.Instance)
	}
	next := &PublishedSetting{Setting: p, User: d.By}
	d.s.link(next)
	old := d.s.setting(d.By, p.Category, p.Instance)
	if err := d.placeFor(next, old); err != nil {
		return Decision{}, err
	}
	version := d.s.versionOf(next, old)
	if p.Version != version {
		return Decision{Result: Result{Version: version}},
			Refuse(CodeConflict, "cannot publish setting %s/%d: the client has version %d, but the present one is %d", p.Category, p.Instance, p.Version, version)
	}
	p.Version++
	return d.one("", &event.SettingPublished{Setting: p}, Result{Version: p.Version})
}

// placeFor refuses a setting that is one too many. old is the one that it replaces, or nil.
func (d *decider) placeFor(p, old *PublishedSetting) error {
	if p.Category == roomxml.Follow && p.Room != "" && !d.s.Mark(d.By, p.Room).Followed {
		if err := d.mayFollow(); err != nil {
			return err
		}
	}
	what, limit := d.s.classOf(p)
	n := 0
	if old == nil || (old.Room == "") != (p.Room == "") {
		for other := range d.s.Settings(d.By) {
			if its, _ := d.s.classOf(&other); its == what {
				n++
			}
		}
	}
	if n >= limit {
		return Refuse(CodeTooLarge, "cannot publish setting %s/%d: %s has %d %s already, which is the maximum", p.Category, p.Instance, d.By, n, what)
	}
	return nil
}

// classOf says with which others a setting is counted, so that none takes the place of a sign-in.
func (s *State) classOf(p *PublishedSetting) (what string, limit int) {
	switch {
	case p.Category == SignInSetting:
		return "sign-ins and tokens", 2 * MaxBotTokens // Displaced has the limits that users meet
	case p.Room == "":
		return "settings", MaxSettings
	case s.Uses(event.Format03):
		return "followed rooms and read marks", 2 * MaxMarks
	}
	return "followed rooms and read marks", MaxSettings
}

// versionOf returns the version that p has to replace: that of old, or that under which clients are shown its mark.
func (s *State) versionOf(p, old *PublishedSetting) uint64 {
	if old != nil {
		return old.Version
	}
	for _, shown := range s.Unstored(new(s.Mark(p.User, p.Room))) {
		if shown.Category == p.Category && shown.Instance == p.Instance {
			return shown.Version
		}
	}
	return 0
}

func (d *decider) removeSetting(c *RemoveSetting) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	if d.s.setting(d.By, c.Category, c.Instance) == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot remove the setting: %s has no setting %s/%d", d.By, c.Category, c.Instance)
	}
	return d.one("", &event.SettingRemoved{Category: c.Category, Instance: c.Instance}, Result{})
}

func (s *State) setting(user event.Principal, category string, instance uint64) *PublishedSetting {
	return s.settings.Get(&PublishedSetting{User: user, Setting: event.Setting{Category: category, Instance: instance}})
}

func (s *State) foldSetting(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.SettingPublished:
		old, p := s.setting(e.By, v.Setting.Category, v.Setting.Instance), &PublishedSetting{Setting: v.Setting, User: e.By, PublishedAt: e.At}
		content := s.link(p)
		if version := s.versionOf(p, old); v.Setting.Version != version+1 {
			return contradiction("setting %s/%d of %s gets version %d after version %d", v.Setting.Category, v.Setting.Instance,
				e.By, v.Setting.Version, version)
		}
		s.putSetting(save, e.At, old, p, content)
	case *event.SettingRemoved:
		old := s.setting(e.By, v.Category, v.Instance)
		if old == nil {
			return contradiction("%s has no setting %s/%d", e.By, v.Category, v.Instance)
		}
		s.swapSetting(save, old, nil)
		s.remark(save, e.At, old, roomxml.List{})
	}
	s.foldSignInSetting(e, save)
	return nil
}

// Setting returns a publication of a user.
func (s *State) Setting(user event.Principal, category string, instance uint64) (PublishedSetting, bool) {
	p := s.setting(user, category, instance)
	if p == nil {
		return PublishedSetting{}, false
	}
	return *p, true
}

// Settings returns the publications of a user, by category and instance.
func (s *State) Settings(user event.Principal) iter.Seq[PublishedSetting] {
	return func(yield func(PublishedSetting) bool) {
		s.settings.From(&PublishedSetting{User: user}, func(p *PublishedSetting) bool {
			return p.User == user && yield(*p)
		})
	}
}

// unreadable reports whether a setting should be a mark or a sign-in, but is none: its content is broken, or names a room or
// message that the pool did not have. It has no effect, and is kept for its client.
func (p *PublishedSetting) unreadable() bool {
	if p.Category == SignInSetting {
		_, _, ok := readSignIn(p.Content)
		return !ok
	}
	return p.Room == "" && (p.Category == roomxml.Follow || p.Category == roomxml.Read)
}

// Unreadable returns the settings of all users that cannot be read.
func (s *State) Unreadable() iter.Seq[PublishedSetting] {
	return func(yield func(PublishedSetting) bool) {
		s.settings.Scan(func(p *PublishedSetting) bool { return !p.unreadable() || yield(*p) })
	}
}

// NewlyUnreadable returns those that a run of events has added to them. before and after are the states around it.
func NewlyUnreadable(run []event.Envelope, before, after *State) (all []PublishedSetting) {
	for i := range run {
		if v, ok := run[i].Event.(*event.SettingPublished); ok {
			was, is := before.setting(run[i].By, v.Setting.Category, v.Setting.Instance), after.setting(run[i].By, v.Setting.Category, v.Setting.Instance)
			if is != nil && is.Version == v.Setting.Version && is.unreadable() && (was == nil || !was.unreadable()) {
				all = append(all, *is)
			}
		}
	}
	return all
}
