package rooms

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// Limits of the words that a user is told of.
const (
	MaxWords          = 50
	MaxWordCharacters = 100
)

// MaxSaved is the most messages that a user can save. Each change of a preference writes all of them to the log.
const MaxSaved = 200

// SetPreferences changes the preferences of By that Fields names, so that two devices do not undo each other's changes.
type SetPreferences struct {
	// Fields can have words, theme, language, client_language, notify, no_mail, do_not_disturb_until, quiet_hours,
	// compact, mute_words, notify_important and mute_important.
	// With save or unsave, To.Saved is added to the saved messages or removed from them. collapse and expand do the
	// same with To.Collapsed. remind sets To.Reminders and saves their messages. unremind removes the reminders of
	// To.Saved, as unsave does too.
	Fields []string          `wire:"1"`
	To     event.Preferences `wire:"2"`
}

func (d Decider) SetPreferences(c *SetPreferences) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	old := d.State.Preferences(d.By)
	p := old
	for _, field := range c.Fields {
		switch field {
		case "words":
			p.Words = c.To.Words
		case "theme":
			p.Theme = c.To.Theme
		case "language":
			p.Language = c.To.Language
		case "client_language":
			p.ClientLanguage = c.To.ClientLanguage
		case "notify":
			p.Notify = c.To.Notify
		case "do_not_disturb_until":
			p.DoNotDisturbUntil = c.To.DoNotDisturbUntil
		case "no_mail":
			p.NoMail = c.To.NoMail
		case "quiet_hours":
			p.QuietHours = c.To.QuietHours
		case "compact":
			p.Compact = c.To.Compact
		case "mute_words":
			p.MuteWords = c.To.MuteWords
		case "notify_important":
			p.NotifyImportant = c.To.NotifyImportant
		case "mute_important":
			p.MuteImportant = c.To.MuteImportant
		case "collapse", "expand":
			var err error
			if p.Collapsed, err = withCollapsed(p.Collapsed, c.To.Collapsed, field == "collapse"); err != nil {
				return rules.Decision{}, err
			}
		case "save":
			var err error
			if p.Saved, err = d.withSaved(p.Saved, c.To.Saved); err != nil {
				return rules.Decision{}, err
			}
		case "unsave":
			p.Saved = slices.DeleteFunc(slices.Clone(p.Saved), func(m event.SavedMessage) bool {
				return slices.Contains(c.To.Saved, m)
			})
			p.Reminders = withoutReminders(p.Reminders, c.To.Saved...)
		case "remind":
			if err := d.setReminders(&p, c.To.Reminders); err != nil {
				return rules.Decision{}, err
			}
		case "unremind":
			p.Reminders = withoutReminders(p.Reminders, c.To.Saved...)
		default:
			return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "there is no preference %q", field)
		}
	}
	if err := checkPreferences(&p); err != nil || bytes.Equal(wire.Marshal(&p), wire.Marshal(&old)) {
		return rules.Decision{}, err
	}
	p.ErasableWords = len(p.Words) > 0
	return d.One("", (*event.PreferencesSet)(&p), rules.Result{})
}

func (d Decider) checkReadable(m event.SavedMessage) error {
	room, exists := d.State.Room(m.Room)
	if !exists || !d.State.Rights(m.Room, d.By).ReadHistory || m.Message == 0 || m.Message > room.LastMessage {
		return refusal.Refuse(refusal.CodeNotFound, "there is no such message")
	}
	return nil
}

// withSaved returns a list of saved messages with further ones at its front.
func (d Decider) withSaved(saved, added []event.SavedMessage) ([]event.SavedMessage, error) {
	for _, m := range added {
		if slices.Contains(saved, m) {
			continue
		}
		if err := d.checkReadable(m); err != nil {
			return nil, err
		}
		if len(saved) >= MaxSaved {
			return nil, refusal.Refuse(refusal.CodeTooLarge,
				"you can save at most %d messages; remove one first", MaxSaved)
		}
		saved = slices.Concat([]event.SavedMessage{m}, saved)
	}
	return saved, nil
}

var (
	languageTag = regexp.MustCompile(`^([a-z]{2,3}(-[A-Za-z0-9]{2,8}){0,2})?$`)
	timeOfDay   = regexp.MustCompile(`^([01]\d|2[0-3]):[0-5]\d$`)
	zoneName    = regexp.MustCompile(`^[A-Z][\w/+-]{1,63}$`)
)

// checkQuietHours checks only the form of the zone, because nodes can have different time zone databases.
func checkQuietHours(q event.QuietHours) error {
	switch {
	case q == event.QuietHours{}:
		return nil
	case !timeOfDay.MatchString(q.From) || !timeOfDay.MatchString(q.To) || q.From == q.To:
		return refusal.Refuse(refusal.CodeInvalid,
			"quiet hours need two different times of day, such as 22:00 and 07:00")
	case !zoneName.MatchString(q.Zone):
		return refusal.Refuse(refusal.CodeInvalid, "quiet hours need a time zone, such as Europe/Berlin")
	}
	return nil
}

// checkPreferences refuses invalid preferences. It trims the words, and drops empty and repeated ones.
func checkPreferences(p *event.Preferences) error {
	switch {
	case len(p.Words) > MaxWords:
		return refusal.Refuse(refusal.CodeTooLarge, "the list has %d words; the maximum is %d", len(p.Words), MaxWords)
	case p.Theme != "" && p.Theme != "light" && p.Theme != "dark":
		return refusal.Refuse(refusal.CodeInvalid, "the theme must be light or dark, or empty for that of the device")
	case !languageTag.MatchString(p.Language) || !languageTag.MatchString(p.ClientLanguage):
		return refusal.Refuse(refusal.CodeInvalid, "the language must be a tag such as de or pt-BR, or empty for that of the device")
	}
	var words []string
	for _, w := range p.Words {
		w = strings.TrimSpace(w)
		if err := rules.CheckText("a word", w, MaxWordCharacters); err != nil {
			return err
		}
		if w != "" && !slices.ContainsFunc(words, func(o string) bool { return strings.EqualFold(o, w) }) {
			words = append(words, w)
		}
	}
	p.Words = words
	if err := checkQuietHours(p.QuietHours); err != nil {
		return err
	}
	return checkNotify(p.Notify)
}

func checkNotify(n event.Notify) error {
	switch n {
	case "", event.NotifyAll, event.NotifyMentions, event.NotifyNone:
		return nil
	}
	return refusal.Refuse(refusal.CodeInvalid, "the level of notifications must be all, mentions or none, or empty for the default")
}
