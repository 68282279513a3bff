package rooms

import (
	"cmp"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// Limits of a user's reminders. Those that are due count until the user removes them.
const (
	MaxReminders    = 50
	MaxReminderDays = 366 // from now
)

// setReminders adds reminders to preferences, and saves their messages. A message has at most one reminder.
func (d Decider) setReminders(p *event.Preferences, reminders []event.Reminder) error {
	latest := d.Env.At + event.Time(MaxReminderDays*24*time.Hour)
	for _, reminder := range reminders {
		if reminder.At <= d.Env.At || reminder.At > latest {
			return refusal.Refuse(refusal.CodeInvalid, "a reminder needs a time in the next %d days", MaxReminderDays)
		}
		message := messageOf(reminder)
		if err := d.checkReadable(message); err != nil {
			return err
		}
		saved, err := d.withSaved(p.Saved, []event.SavedMessage{message})
		if err != nil {
			return err
		}
		others := withoutReminders(p.Reminders, message)
		if len(others) >= MaxReminders {
			return refusal.Refuse(refusal.CodeTooLarge,
				"you can have at most %d reminders; remove one first", MaxReminders)
		}
		p.Saved, p.Reminders = saved, append(others, reminder)
		slices.SortStableFunc(p.Reminders, func(a, b event.Reminder) int { return cmp.Compare(a.At, b.At) })
	}
	return nil
}

// withoutReminders returns a copy of a list without the reminders of some messages.
func withoutReminders(reminders []event.Reminder, messages ...event.SavedMessage) []event.Reminder {
	return slices.DeleteFunc(slices.Clone(reminders), func(reminder event.Reminder) bool {
		return slices.Contains(messages, messageOf(reminder))
	})
}

func messageOf(reminder event.Reminder) event.SavedMessage {
	return event.SavedMessage{Room: reminder.Room, Message: reminder.Message}
}
