package views

import (
	"context"
	"errors"

	"parley/internal/base/shortage"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Purges returns the functions that remove the copies of the texts that were erased in the log up to an offset.
func (v *Views) Purges() []func(context.Context, event.Offset) error {
	return []func(context.Context, event.Offset) error{v.purgeRows, v.purgeIndex, v.purgeSnapshots}
}

// purgeRows rewrites the store without the texts that were removed from them.
func (v *Views) purgeRows(ctx context.Context, to event.Offset) error {
	defer v.replacing.Raise()()
	for _, r := range v.with(texts) {
		for !r.Alone() { // other rows may still have the text
			if err := wait.Moment(ctx); err != nil {
				return err
			}
		}
		if err := r.WaitFor(ctx, to); err != nil {
			return err // a projection that stops also ends the node
		}
	}
	return v.store.Purge(ctx)
}

// purgeIndex does the same with the search index. An index that has stopped does not prevent the erasure: before it
// is used again, it is rebuilt from a log without the text. An index outlasts a shortage, so the eraser must try again.
func (v *Views) purgeIndex(ctx context.Context, to event.Offset) error {
	err := v.Search.Purge(ctx, to)
	if err != nil && ctx.Err() == nil && !shortage.Is(err) {
		v.logger.Error("words of removed messages could not be removed from the search index; they stay there until it is rebuilt", "error", err)
		return nil
	}
	return err
}

// purgeSnapshots takes erased topics, profiles and notification words out of the snapshots of the room state. Reading
// them takes seconds in a large pool, so it is done only if other texts than those of messages were erased.
func (v *Views) purgeSnapshots(ctx context.Context, to event.Offset) error {
	purged := min(v.snapshotsPurged, v.log.Erased()) // a text that was spared may have been erased only now
	if last, err := v.Finder.LastErasure(); err != nil || last <= purged {
		return err
	}
	err := v.Snapshots.Rewrite(ctx, to, v.forgetErasedTexts)
	if err == nil {
		v.snapshotsPurged = to
	}
	return err
}

// forgetErasedTexts takes what the log has erased out of an earlier room state.
func (v *Views) forgetErasedTexts(old *chat.State) (bool, error) {
	topics, topicsErr := v.forgetErasedTopics(old)
	profiles, profilesErr := v.forgetErasedProfiles(old)
	words, wordsErr := v.forgetErasedWords(old)
	sidebars, sidebarsErr := v.forgetErasedSidebars(old)
	return topics || profiles || words || sidebars, errors.Join(topicsErr, profilesErr, wordsErr, sidebarsErr)
}

// forgetErasedSidebars takes the topic feeds and sections that the log has erased out of an earlier room state.
func (v *Views) forgetErasedSidebars(old *chat.State) (changed bool, err error) {
	now := v.State()
	for u := range old.Users() {
		sidebar, at := old.Sidebar(u.URI)
		if _, inForce := now.Sidebar(u.URI); at == inForce || len(sidebar.TopicFeeds)+len(sidebar.Sections) == 0 {
			continue
		}
		run, err := v.log.Read(at, 1)
		if err != nil {
			return false, err
		}
		if len(run) > 0 && run[0].Erased {
			old.ForgetSidebar(u.URI)
			changed = true
		}
	}
	return changed, nil
}

// forgetErasedWords takes the notification words that the log has erased out of an earlier room state.
func (v *Views) forgetErasedWords(old *chat.State) (changed bool, err error) {
	now := v.State()
	for u := range old.Users() {
		at := old.NotificationWordsAt(u.URI)
		if at == 0 || at == now.NotificationWordsAt(u.URI) || len(old.Preferences(u.URI).Words) == 0 {
			continue
		}
		run, err := v.log.Read(at, 1)
		if err != nil {
			return false, err
		}
		if len(run) > 0 && run[0].Erased {
			old.ForgetNotificationWords(u.URI)
			changed = true
		}
	}
	return changed, nil
}

// forgetErasedTopics takes the topics and descriptions that the log has erased out of an earlier room state.
func (v *Views) forgetErasedTopics(old *chat.State) (changed bool, err error) {
	now := v.State()
	var erased []event.RoomID
	for r := range old.Rooms() {
		is, ok := now.Room(r.ID)
		if ok && is.Revision == r.Revision || r.Info.Topic == "" && r.Info.Description == "" {
			continue
		}
		run, err := v.log.Read(r.Revision, 1)
		if err != nil {
			return false, err
		}
		if len(run) > 0 && run[0].Erased {
			erased = append(erased, r.ID)
		}
	}
	for _, id := range erased {
		old.ForgetTexts(id)
	}
	return len(erased) > 0, nil
}

// forgetErasedProfiles takes the titles and statuses that the log has erased out of an earlier room state.
func (v *Views) forgetErasedProfiles(old *chat.State) (changed bool, err error) {
	now := v.State()
	for u := range old.Users() {
		profile := old.Profile(u.URI)
		if profile.Title == "" && profile.Status == "" || now.Profile(u.URI).Texts == profile.Texts {
			continue
		}
		run, err := v.log.Read(profile.Texts, 1)
		if err != nil {
			return false, err
		}
		if len(run) > 0 && run[0].Erased {
			old.ForgetProfileTexts(u.URI)
			changed = true
		}
	}
	return changed, nil
}
