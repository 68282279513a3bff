package chat

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"parley/internal/rules/effect"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// This file finds the effects of a decision. It goes by the events, so it does not matter which command leads to them.
// Package effect says which effects need an approval, a confirmation or a fresh sign-in.

// withEffects adds its effects to a decision, if any guard can need them. What the pool does by itself never waits.
func (d decider) withEffects(out Decision) (_ Decision, err error) {
	if d.IsPool() || !d.hasApprovals() && !d.Trusted && !d.Stale {
		return out, nil
	}
	if out.Effects, err = d.effectsOf(out.Events); err != nil {
		return Decision{}, err
	}
	out.Losses = selectEffects(out.Effects, lowersCoverage)
	isListed := isLoss
	if d.hasApprovals() { // Decision.Needs has the others
		isListed = d.needsConfirmation
	}
	out.Result.Lowered = CertainLosses(selectEffects(out.Effects, isListed))
	return out, nil
}

// effectsOf returns the effects of single events in their order, and then the coverage that they lose together.
func (d decider) effectsOf(events []event.Draft) (effects []effect.Effect, err error) {
	for i := range events {
		e := d.effectOf(&events[i])
		if e.Kind == effect.RemoveRoom {
			effects = nil // it includes the clearing before it
		}
		if e.Kind != "" {
			effects = append(effects, e)
		}
	}
	remappings, err := coverage.Remappings(d.State, events, d.Env.At)
	if err != nil {
		return nil, err
	}
	named := rules.SeesHolds(&d.Origin)
	losses, err := coverage.LossesOf(d.State, events, d.Env.At, named)
	effects = slices.Concat(effects, d.botDeclarations(events), losses, remappings)
	if err != nil || d.Roles.Has(roles.ComplianceOfficer) { // officers get all review items anyway
		return effects, err
	}
	assignments, err := coverage.AssignmentsTo(d.By, d.State, events, d.Env.At, named)
	return append(effects, assignments...), err
}

// effectOf returns what one event does, apart from lowering coverage. An effect that can need an approval has words.
func (d decider) effectOf(e *event.Draft) effect.Effect {
	if access := effect.Of(d.By, e.Event, past{d.State}); access.Kind != "" {
		if feed, ok := e.Event.(*event.FeedSet); ok && access.Kind == effect.WidenFeed {
			return d.describeFeed(access, &feed.Info)
		}
		return d.describeAccess(access)
	}
	switch v := e.Event.(type) {
	case *event.MessagesRemoved:
		return d.removal(e.Room, v)
	case *event.MessagesPurged:
		if v.Days != 0 {
			return effect.On(effect.PurgeExpired, effect.Room, e.Room)
		}
		return d.clearing(e.Room, v.Until)
	case *event.TextsErased:
		if e.Room == "" {
			return effect.OnPool(effect.EraseTexts).Described("erase the search words in the events %d", v.Events)
		}
		return effect.OnPool(effect.EraseTexts).
			Described("erase the words of searches and other texts that go with removed messages")
	case *event.ErasureOrdered:
		return effect.OnAccount(effect.ErasePerson, d.By, v.User, uint64(v.UpTo)).
			Described("erase the messages, files and other texts of %s up to event %d, each once nothing protects it",
				v.User.Address(), v.UpTo)
	case *event.ProfileCleared:
		return effect.OnAccount(effect.ClearProfile, d.By, v.User).
			Described("clear the profile of %s, and erase all its earlier texts and pictures", v.User.Address())
	case *event.RoomRemoved:
		return effect.On(effect.RemoveRoom, effect.Room, e.Room).
			Described("remove room %q, and erase all messages and files that it has then", v.Name)
	case *event.RoomChanged:
		edit := effect.On(effect.Edit, effect.Room, e.Room)
		edit.Categories = []event.CategoryID{v.Info.Category}
		return edit
	case *event.CategoryChanged:
		return categoryChange(v.Category, &d.State.CategoryTable.Get(v.Category).Info, &v.Info)
	case *event.PolicyGranted:
		return bansLiftedBy(d.State, v)
	case *event.PoolResumed:
		return resumption(v)
	case *event.HoldSet:
		return effect.On(effect.Edit, effect.Hold, v.Hold)
	case *event.HoldReleased:
		return effect.On(effect.Edit, effect.Hold, v.Hold)
	case *event.FeedSet:
		return effect.On(effect.Edit, effect.Feed, v.Feed)
	case *event.FeedRemoved:
		if f, _ := d.State.Feed(v.Feed); f.Configured() {
			return effect.On(effect.Edit, effect.Feed, v.Feed)
		}
		return effect.On(effect.EndFileFeed, effect.Feed, v.Feed).
			Described("end feed %q, which is missing from the configuration files", v.Feed)
	case *event.FeedReleased:
		return effect.OnPool(effect.GiveUpMails, v.Feed, v.Mails).
			Described("give up %s that the archive of feed %q has refused", plain.Count(v.Mails, "mail"), v.Feed)
	case *event.FeedRetired:
		return effect.OnPool(effect.RetireArchive, v.Feed, uint64(v.Last)).
			Described("allow the deletion of what feed %q has delivered up to %s (event %d)",
				v.Feed, refusal.ToSecond(v.Until), v.Last)
	case *event.FeedPaused: // an archive only waits, but a SIEM must hear of an attack while it goes on
		if f, _ := d.State.Feed(v.Feed); !f.IsArchive() && !f.Paused {
			return effect.OnPool(effect.PauseSIEM, v.Feed).
				Described("pause feed %q, so that the SIEM gets no security events until it is resumed", v.Feed)
		}
	case *event.WallRemoved:
		return d.onBarrier(effect.RemoveBarrier, v.Wall).Described("remove information barrier %q", v.Name)
	case *event.WallSet:
		return d.exemption(v)
	case *event.AdminChanged:
		return d.roleChange(v)
	case *event.SupervisionSet:
		return d.selfAssignment(v)
	case *event.FactorRuleSet:
		return d.factorRuleChange(v)
	case *event.DeviceRuleSet:
		if !v.Required {
			return effect.OnPool(effect.RelaxDeviceRule).
				Described("let SIP clients sign in with the account's password, without a second factor")
		}
	case *event.FileReadingSet:
		if v.Off {
			return effect.OnPool(effect.StopFileReading).Described(
				"stop reading the contents of files, so that new files are unreadable for search and content policies")
		}
	case *event.ApprovalsSet:
		if !v.On {
			return effect.OnPool(effect.EndApprovals).Described(
				"turn approvals off, so that one administrator can erase alone; all other requests end undecided")
		}
	}
	return effect.Effect{}
}

func (d decider) removal(room event.RoomID, v *event.MessagesRemoved) effect.Effect {
	if v.Until != 0 {
		return d.clearing(room, v.Until)
	}
	e := effect.On(effect.EraseMessages, effect.Room, room).Described("erase %s of room %q (%s)",
		plain.Count(len(v.Messages), "message"), d.roomName(room), firstIDs(v.Messages))
	if v.Replaced {
		e.What += ", and put a text in their place"
	}
	return e
}

func (d decider) clearing(room event.RoomID, until event.Time) effect.Effect {
	return effect.On(effect.ClearRoom, effect.Room, room, int64(until)).
		Described("erase all messages of room %q up to %s", d.roomName(room), refusal.ToSecond(until))
}

func (d decider) roomName(id event.RoomID) string {
	room, _ := d.State.Room(id)
	return room.Info.Name
}

func firstIDs(list []event.MessageRef) string {
	const most = 10
	var ids []string
	for _, m := range list[:min(len(list), most)] {
		ids = append(ids, fmt.Sprint(m.MessageID))
	}
	if len(list) > most {
		ids = append(ids, "…", fmt.Sprint(list[len(list)-1].MessageID))
	}
	return "id " + strings.Join(ids, ", ")
}

func categoryChange(id event.CategoryID, before, after *event.CategoryInfo) effect.Effect {
	was, is := before.RetentionDays, after.RetentionDays
	if !coverage.Sooner(is, was) {
		return effect.On(effect.Edit, effect.Category, id)
	}
	return effect.On(effect.ShortenRetention, effect.Category, id, is, was).
		Described("let category %q keep messages %s instead of %s, and erase older ones",
			after.Name, coverage.KeptFor(is), coverage.KeptFor(was))
}

// resumption returns the effect of resuming, which confirms that the clock is right and that no legal hold is lost.
func resumption(v *event.PoolResumed) effect.Effect {
	var kind effect.Kind
	var words []string
	if v.Clock != 0 {
		kind = effect.ConfirmClock
		words = append(words, "set the time of new messages back to the clock, which showed "+toSecond(v.Clock))
	}
	if len(v.Ended) > 0 {
		kind = effect.ResumeDeletion
		words = append(words,
			"end the pause of automatic deletion, and erase the messages, files and backups that are due")
	}
	return effect.OnPool(kind, int64(v.Clock)).Described("%s", strings.Join(words, "; "))
}

// onBarrier returns an effect that names both sides of a barrier.
func (d decider) onBarrier(kind effect.Kind, id event.WallID, details ...any) effect.Effect {
	e := effect.On(kind, effect.Barrier, id, details...)
	e.Named = d.State.WithNotes().NamedBy(e.Object)
	return e
}

func (d decider) exemption(v *event.WallSet) effect.Effect {
	old, exists := d.State.Wall(v.Wall)
	opened := state.Without(v.Info.Exempt, old.Info.Exempt)
	if !exists || len(opened) == 0 {
		return effect.Effect{}
	}
	var names []string
	for _, id := range opened {
		names = append(names, strconv.Quote(d.roomName(id)))
	}
	e := d.onBarrier(effect.ExemptRooms, v.Wall, names)
	what := fmt.Sprintf("exempt rooms from information barrier %q, so that both sides can read them", v.Info.Name)
	e.What = coverage.Because(what, names)
	return e
}

// describeFeed adds the words to an effect of the kind WidenFeed. They list all options, because the approver must see
// where the messages go, and any option may be the target.
func (d decider) describeFeed(e effect.Effect, feed *event.FeedInfo) effect.Effect {
	var places []string
	for _, id := range e.Rooms {
		places = append(places, fmt.Sprintf("room %q", d.roomName(id)))
		e.Details = append(e.Details, d.roomName(id))
	}
	for _, id := range e.Categories {
		category, _ := d.State.Category(id)
		places = append(places, fmt.Sprintf("category %q", category.Info.Name))
		e.Details = append(e.Details, category.Info.Name)
	}
	if len(places) == 0 {
		places = []string{"all rooms"}
	}
	e.What = coverage.Because(fmt.Sprintf("let feed %q copy messages out of the pool", e.Object.Key), places)
	settings := []string{"adapter " + feed.Adapter}
	for _, option := range feed.Options {
		settings = append(settings, fmt.Sprintf("%s=%.200q", option.Name, option.Value))
	}
	e.What += " (" + strings.Join(settings, ", ") + ")"
	return e
}

// selectEffects returns the effects that meet a condition.
func selectEffects(effects []effect.Effect, keep func(effect.Effect) bool) []effect.Effect {
	return slices.DeleteFunc(slices.Clone(effects), func(e effect.Effect) bool { return !keep(e) })
}

func lowersCoverage(e effect.Effect) bool { return e.Kind.LowersCoverage() }

func wordsOf(effects []effect.Effect) (words []string) {
	for _, e := range effects {
		words = append(words, e.What)
	}
	return words
}
