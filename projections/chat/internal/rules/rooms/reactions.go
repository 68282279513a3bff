package rooms

import (
	"regexp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of the reactions to one message.
const (
	MaxEmoji     = 50 // different ones
	MaxReactions = 10_000
)

// RuleReact is the rule of who may react, and to what.
const RuleReact = "R18"

// Target is a message as the caller's node has found it in its history, which the state does not have. Its MessageID is 0 if users
// cannot see what its author wrote: it is missing, withdrawn, or replaced by an administrator.
//
//wiregen:method code
type Target struct {
	event.Subject `wire:"inline"`
	Seen          event.Offset `wire:"4"` // the history had all events up to here
}

// React puts an emoji of the caller below a message, or takes it back. The state has no reactions, so the caller says what its history
// has, and leaves out a command that would change nothing.
type React struct {
	Room  event.RoomID `wire:"1"`
	To    Target       `wire:"2"`
	Emoji string       `wire:"3"`
	Undo  bool         `wire:"4"`

	Others, Total uint64          `wire:"5,6"` // other emoji that the message has, and all its reactions
	Under         event.Principal `wire:"7"`   // with Undo: the address in the reaction,
	At            event.Time      `wire:"8"`   // and its time
	Ordinal       uint64          `wire:"9"`   // see event.Reacted
}

// Parts of an emoji (Unicode Technical Standard 51, section 1.4.9). A pictograph is any character of the blocks that have emoji, so
// that those of later versions of Unicode pass too.
const (
	pictograph = `[©®‼⁉™ℹ↔-↙↩↪⌚⌛⌨⏏⏩-⏳⏸-⏺Ⓜ▪▫▶◀◻-◾☀-➿⤴⤵⬅-⬇⬛⬜⭐⭕〰〽㊗㊙\x{1F000}-\x{1F1E5}\x{1F200}-\x{1FAFF}]\x{FE0F}?[\x{1F3FB}-\x{1F3FF}]?`
	country    = `[\x{1F1E6}-\x{1F1FF}]{2}`
	region     = `\x{1F3F4}[\x{E0030}-\x{E007A}]{3,6}\x{E007F}`
	keycap     = `[0-9#*]\x{FE0F}?\x{20E3}`
)

var oneEmoji = regexp.MustCompile(`^(?:` + pictograph + `(?:\x{200D}` + pictograph + `){0,3}|` + country + `|` + region + `|` + keycap + `)$`)

// IsEmoji reports whether a text is one emoji.
func IsEmoji(text string) bool { return oneEmoji.MatchString(text) }

// React decides a reaction. Simultaneous reactions can exceed the limits slightly. An emoji counts as the same with and
// without a variation selector, and as different with another skin tone.
//
// Rule R18: Everybody who may enter a room can [react](#replies-reactions-and-pins) to its messages, even in an
// auditorium. A reaction is one emoji.
// Source: ours; Unicode Technical Standard 51.
//
// Rule "Reactions": Only the user who reacted can undo a reaction. A reaction stays when its message is edited. When
// the message is gone, [the emoji is erased](../compliance/erasing.md).
func (d Decider) React(c *React) (rules.Decision, error) {
	if _, err := d.annotating("react", RuleReact, c.Room, &c.To); err != nil {
		return rules.Decision{}, err
	}
	e := &event.Reacted{Subject: c.To.Subject, Endpoint: d.Endpoint, Emoji: c.Emoji, Undone: c.Undo, Ordinal: c.Ordinal}
	switch {
	case !IsEmoji(c.Emoji):
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot react with %.40q: a reaction is one emoji, such as 👍", c.Emoji).Breaks(RuleReact, d.By)
	case c.Undo && !d.State.Wrote(d.By, c.Under, c.At):
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeForbidden, "cannot take back the reaction of somebody else").Breaks(RuleReact, d.By)
	case c.Undo && c.Under != d.By:
		e.Under = c.Under
	case !c.Undo && (c.Others >= MaxEmoji || c.Total >= MaxReactions):
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeTooLarge, "cannot react: a message can have %d different emoji, and %d reactions in all", MaxEmoji, MaxReactions).Breaks(RuleReact, d.By)
	}
	return d.One(c.Room, e, rules.Result{Room: c.Room})
}

// annotating checks what reactions and pins have in common: the caller is in the room, and the message is there to be seen.
//
// Rule "Refused reactions and pins": Reactions and pins are refused if the room is disabled or has its history turned
// off, or if a lagging archive feed [blocks posts](../compliance/archiving.md#block-posts-while-the-archive-is-behind).
// They are also refused for a message that is withdrawn, removed or replaced.
func (d Decider) annotating(what, rule string, room event.RoomID, to *Target) (state.Rights, error) {
	r, rights, err := d.Admit(what, room)
	if err != nil {
		return rights, err
	}
	cat, t := d.State.CategoryTable.Get(r.Info.Category), d.State.Tally(room)
	switch {
	case !rights.ReadHistory:
		err = d.keptOut(what, room)
	case state.StandingOf(r).Frozen().Any():
		err = d.Frozen(what, r)
	case r.Info.ReadOnly:
		err = refuseReadOnly(what, r)
	case d.State.LacksSharedRoom(r):
		err = refuseWithoutSharedRoom(what, r)
	case !d.State.Joined(room, d.By, d.Endpoint, d.Node):
		err = refusal.InRoom(room, refusal.CodeNotJoined, "cannot %s: %s is not in room %s; join it first", what, d.By, room).Breaks(rule, d.By)
	case !cat.Info.ChatHistory:
		err = refusal.InRoom(room, refusal.CodeForbidden, "cannot %s: the room keeps no messages, because its category turns the history off", what).Breaks("R14", d.By)
	case to.Seen < t.Revised:
		err = refusal.InRoom(room, refusal.CodeUnavailable, "cannot %s: messages of the room were changed at the same time; try again", what).Breaks(rule, d.By)
	case to.MessageID == 0 || to.MessageID > t.LastMessage || to.MessageOffset == 0 || to.MessageOffset > d.State.Offset():
		err = refusal.InRoom(room, refusal.CodeNotFound, "cannot %s: the message is not in the room, or was deleted", what).Breaks(rule, d.By)
	case d.unarchived(r, cat):
		err = refusal.InRoom(room, refusal.CodeNotArchived, "cannot %s in room %s while its archive is behind; try again later", what, room)
	}
	return rights, err
}

func hasOnlyBotsThatReacted(r event.Reaction) bool {
	if len(r.Bots) == 0 {
		return true
	}
	reactors := slices.Sorted(slices.Values(r.By))
	return len(r.Bots) <= len(r.By) && !slices.ContainsFunc(r.Bots, func(bot event.Principal) bool {
		_, reacted := slices.BinarySearch(reactors, bot)
		return !reacted
	})
}

// checkAnnotations refuses invalid reactions and pins of an imported message.
func checkAnnotations(m *ImportedMessage) *refusal.Refusal {
	if m.Replaces.Any() && (m.Pinned || len(m.Reactions) > 0) {
		return refusal.Refuse(refusal.CodeInvalid, "message %d replaces another one; give its reactions and its pin to the first version", m.ID)
	}
	total := 0
	for _, r := range m.Reactions {
		if total += len(r.By); !IsEmoji(r.Emoji) {
			return refusal.Refuse(refusal.CodeInvalid, "message %d: the reaction %.40q is not one emoji", m.ID, r.Emoji)
		}
		for _, by := range r.By {
			if !plan.IsUser(by) || rules.CheckLine("reaction", string(by), rules.MaxPrincipalBytes) != nil {
				return refusal.Refuse(refusal.CodeInvalid, "message %d has a reaction by %.60q, which is not an address; use \"sip:user@domain\" in lower case", m.ID, by)
			}
		}
		if !hasOnlyBotsThatReacted(r) {
			const text = "message %d: in the reaction %s, the field bots has an address that is not in the field by"
			return refusal.Refuse(refusal.CodeInvalid, text, m.ID, r.Emoji)
		}
	}
	if len(m.Reactions) > MaxEmoji || total > MaxReactions {
		return refusal.Refuse(refusal.CodeTooLarge, "message %d has %d reactions with %d emoji; the maximum is %d with %d", m.ID, total, len(m.Reactions), MaxReactions, MaxEmoji)
	}
	return nil
}
