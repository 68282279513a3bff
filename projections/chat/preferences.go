package chat

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
)

// Limits of the words that a user is told of.
const (
	MaxWords          = 50
	MaxWordCharacters = 100
)

// preferences is the row of a user who has chosen something.
type preferences struct {
	user event.Principal
	event.Preferences
}

func (p *preferences) code(c *wire.Coder) {
	wire.Str(c, 1, &p.user)
	c.Sub(2, p.Preferences.Code)
}

// SetPreferences changes the preferences of By that Fields names, so that two devices do not undo each other's changes.
type SetPreferences struct {
	Fields []string // words, theme, language, notify
	To     event.Preferences
}

func (m *SetPreferences) Code(c *wire.Coder) { wire.Strs(c, 1, &m.Fields); c.Sub(2, m.To.Code) }

func (d *decider) setPreferences(c *SetPreferences) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	old := d.s.Preferences(d.By)
	p := old
	for _, field := range c.Fields {
		switch field {
		case "words":
			p.Words = c.To.Words
		case "theme":
			p.Theme = c.To.Theme
		case "language":
			p.Language = c.To.Language
		case "notify":
			p.Notify = c.To.Notify
		default:
			return Decision{}, Refuse(CodeInvalid, "there is no preference %q", field)
		}
	}
	if err := checkPreferences(&p); err != nil || bytes.Equal(wire.Marshal(&p), wire.Marshal(&old)) {
		return Decision{}, err
	}
	return d.one("", (*event.PreferencesSet)(&p), Result{})
}

var languageTag = regexp.MustCompile(`^([a-z]{2,3}(-[A-Za-z0-9]{2,8}){0,2})?$`)

// checkPreferences refuses invalid preferences. It trims the words, and drops empty and repeated ones.
func checkPreferences(p *event.Preferences) error {
	switch {
	case len(p.Words) > MaxWords:
		return Refuse(CodeTooLarge, "the list has %d words; the maximum is %d", len(p.Words), MaxWords)
	case p.Theme != "" && p.Theme != "light" && p.Theme != "dark":
		return Refuse(CodeInvalid, "the theme must be light or dark, or empty for that of the device")
	case !languageTag.MatchString(p.Language):
		return Refuse(CodeInvalid, "the language must be a tag such as de or pt-BR, or empty for that of the device")
	}
	var words []string
	for _, w := range p.Words {
		w = strings.TrimSpace(w)
		if err := checkText("a word", w, MaxWordCharacters); err != nil {
			return err
		}
		if w != "" && !slices.ContainsFunc(words, func(o string) bool { return strings.EqualFold(o, w) }) {
			words = append(words, w)
		}
	}
	p.Words = words
	return checkNotify(p.Notify)
}

func checkNotify(n event.Notify) error {
	switch n {
	case "", event.NotifyAll, event.NotifyMentions, event.NotifyNone:
		return nil
	}
	return Refuse(CodeInvalid, "the level of notifications must be all, mentions or none, or empty for the default")
}

func (s *State) preferencesSet(e *event.Envelope, v *event.PreferencesSet, save Saver) error {
	u := s.dir.User(e.By)
	if u == nil {
		return contradiction("there is no user %s", e.By)
	}
	s.preferences.Put(save, &preferences{u.URI, event.Preferences(*v)})
	return nil
}

func (s *State) movePreferences(save Saver, from, to event.Principal) {
	if p := s.preferences.Get(from); p != nil {
		s.preferences.Remove(save, from)
		s.preferences.Put(save, &preferences{to, p.Preferences})
	}
}

// Preferences returns what a user has chosen. The caller must not change the words.
func (s *State) Preferences(user event.Principal) event.Preferences {
	p, _ := s.preferences.Value(user)
	return p.Preferences
}

// Notify returns of which messages of a room a user wants to be told. It is never empty.
func (s *State) Notify(r *Room, user event.Principal) event.Notify {
	if r.Info.Direct != 0 {
		return cmp.Or(s.Mark(user, r.ID).Notify, event.NotifyAll)
	}
	return cmp.Or(s.Mark(user, r.ID).Notify, s.Preferences(user).Notify, event.NotifyMentions)
}
