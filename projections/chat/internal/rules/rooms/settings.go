package rooms

import (
	"unicode/utf8"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of settings.
const (
	MaxSettings     = 1000 // of one user; sign-ins and marks are counted apart
	MaxSettingBytes = 16 << 10
)

// PublishSetting stores a presence publication of By. Setting.Version is the version that the client saw last.
type PublishSetting struct {
	Setting event.Setting `wire:"1"`
}

// RemoveSetting removes a presence publication of By.
type RemoveSetting struct {
	Category string `wire:"1"`
	Instance uint64 `wire:"2"`
}

// PublishSetting stores a publication if the client has seen the present version (the entity tag of RFC 3903). After a
// conflict Result.Version is the present version.
func (d Decider) PublishSetting(c *PublishSetting) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	p := c.Setting
	if err := rules.CheckName("setting", p.Category); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the expire type of the setting", p.ExpireType, rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	switch {
	case len(p.Content) > MaxSettingBytes:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot publish setting %s/%d: it has %d bytes; the maximum is %d", p.Category, p.Instance, len(p.Content), MaxSettingBytes)
	case !utf8.ValidString(p.Content):
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot publish setting %s/%d: it is not UTF-8", p.Category, p.Instance)
	}
	next := &state.PublishedSetting{Setting: p, User: d.By}
	content := d.State.Link(next)
	old := d.State.FindSetting(d.By, p.Category, p.Instance)
	if err := d.placeFor(next, old); err != nil {
		return rules.Decision{}, err
	}
	version := d.State.VersionOf(next, old)
	if p.Version != version {
		return rules.Decision{Result: rules.Result{Version: version}},
			refusal.Refuse(refusal.CodeConflict, "cannot publish setting %s/%d: the client has version %d, but the present one is %d", p.Category, p.Instance, p.Version, version)
	}
	p.Version++
	published, err := d.One("", &event.SettingPublished{Setting: p}, rules.Result{Version: p.Version})
	published.Events = append(published.Events, d.readRepliesByMarker(next, content)...)
	return published, err
}

// placeFor refuses a setting that is one too many. old is the one that it replaces, or nil.
func (d Decider) placeFor(p, old *state.PublishedSetting) error {
	if p.Category == roomxml.Follow && p.Room != "" && !d.State.Mark(d.By, p.Room).Followed {
		if err := d.mayFollow(); err != nil {
			return err
		}
	}
	what, limit := classOf(p)
	n := 0
	if old == nil || (old.Room == "") != (p.Room == "") {
		for other := range d.State.Settings(d.By) {
			if its, _ := classOf(&other); its == what {
				n++
			}
		}
	}
	if n >= limit {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot publish setting %s/%d: %s has %d %s already, which is the maximum", p.Category, p.Instance, d.By, n, what)
	}
	return nil
}

// classOf says with which others a setting is counted, so that none takes the place of a sign-in.
func classOf(p *state.PublishedSetting) (what string, limit int) {
	switch {
	case p.Category == state.SignInSetting:
		return "sign-ins and tokens", 2 * state.MaxBotTokens // Displaced has the limits that users meet
	case p.Room == "":
		return "settings", MaxSettings
	}
	return "followed rooms and read marks", 2 * state.MaxMarks
}

func (d Decider) RemoveSetting(c *RemoveSetting) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if d.State.FindSetting(d.By, c.Category, c.Instance) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot remove the setting: %s has no setting %s/%d", d.By, c.Category, c.Instance)
	}
	return d.One("", &event.SettingRemoved{Category: c.Category, Instance: c.Instance}, rules.Result{})
}

// NewlyUnreadable returns those that a run of events has added to them. before and after are the states around it.
func NewlyUnreadable(run []event.Envelope, before, after *state.State) (all []state.PublishedSetting) {
	for i := range run {
		if v, ok := run[i].Event.(*event.SettingPublished); ok {
			was := before.FindSetting(run[i].By, v.Setting.Category, v.Setting.Instance)
			is := after.FindSetting(run[i].By, v.Setting.Category, v.Setting.Instance)
			if is != nil && is.Version == v.Setting.Version && state.Unreadable(is) &&
				(was == nil || !state.Unreadable(was)) {
				all = append(all, *is)
			}
		}
	}
	return all
}
