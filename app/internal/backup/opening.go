package backup

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/raftnode"
)

// opening returns the first batch of the new history. It records the restore, ends people's credentials, replaces the
// key that signs checkpoints, and pauses the compliance feeds: they would write to where those of the old pool write.
// It also raises an older format, which has no timelines and cannot pause automatic deletion, and widens legal holds as
// the end of an upgrade does. No leader dates this batch, so it records a leap of the clock itself.
func (r *Restored) opening(p *pooldir.Pool, members []raftnode.Server, now time.Time) ([]byte, error) {
	at := max(event.Time(now.UnixNano()), r.At+1)
	logTime := max(at, r.State.LogTime()+1)
	r.IDFloor = r.State.NextIDFloor(event.Time(now.UnixNano()))
	recovered := &event.PoolRecovered{After: r.At, Reason: fmt.Sprint(event.RestoredUpTo, r.Event), IDFloor: r.IDFloor}
	r.Timeline = event.NextTimeline(r.State.Timeline(), event.Time(now.UnixNano()), mathrand.Uint64())
	recovered.Timeline, recovered.Closed, recovered.SignedOut = r.Timeline, r.Closed, true
	whyPaused := "the pool was restored from a backup; resume the feed unless this is only a trial"
	if r.Trial {
		recovered.Reason += asTrial
		whyPaused = "the pool is a trial copy"
	}
	for _, m := range members {
		recovered.Kept = append(recovered.Kept, m.ID)
	}
	events := []event.Event{recovered}
	if e, err := r.rotation(p); err != nil {
		return nil, err
	} else if e != nil {
		events = append(events, e)
	}
	for f := range r.State.Feeds() {
		if !f.Removed && !f.Paused {
			r.Feeds = append(r.Feeds, f.Name)
			if !f.Configured() {
				r.Unset = append(r.Unset, f.Name)
			}
			events = append(events, &event.FeedPaused{Feed: f.Name, Reason: whyPaused})
		}
	}
	events = append(events, r.revokeTokens(event.Time(now.UnixNano()))...)
	if !r.State.Uses(event.NewestFormat) {
		events = append(events, &event.FormatRaised{Format: event.NewestFormat})
	}
	if leap := r.State.LeapSinceBackup(at); leap != nil {
		events = append(events, leap)
	}
	b := event.Batch{Base: r.Event + 1, At: logTime, Prev: r.chain, Salts: rand.Reader}
	for _, e := range events {
		first := members[0].ID
		meta := event.Meta{By: event.NodePrincipal(first), Node: first, Salted: r.State.SaltsEvents()}
		b.Events = append(b.Events, event.Draft{Meta: meta, Event: e})
	}
	for _, widening := range r.State.HoldWidenings() { // salted, because the format is raised by now
		meta := event.Meta{By: event.NodePrincipal(members[0].ID), Node: members[0].ID, Salted: true}
		b.Events = append(b.Events, event.Draft{Meta: meta, Event: widening})
	}
	for i := range b.Events {
		b.Events[i].Ahead = logTime - at
	}
	data, _, err := b.Seal()
	return data, err
}

// rotation returns the event that replaces the old pool's signing key by the new one, because the same key must not
// sign two histories. Without the old key the event has no signatures. It returns nil if nothing names the old key.
func (r *Restored) rotation(p *pooldir.Pool) (event.Event, error) {
	keys, err := pki.LoadSigningKeys(filepath.Join(p.Dir, pooldir.SignFile))
	if err != nil {
		return nil, err
	}
	old := r.State.SigningKeys().Active()
	if old == "" && len(keys) > 1 {
		old = keys[1].Public // before a rotation the first key of the file signs
		r.AssumedKey = old
	}
	r.NewKey = !slices.ContainsFunc(keys, func(k pki.SigningKey) bool { return k.Public == old })
	named := []string{old}
	for _, rotation := range r.State.SigningKeys().Rotations() {
		named = append(named, rotation.Old)
	}
	r.LaterKeys = slices.ContainsFunc(keys[1:], func(k pki.SigningKey) bool {
		return !slices.Contains(named, k.Public)
	})
	if old == "" {
		return nil, nil
	}
	e := event.SigningKeyRotated{Old: old, New: keys[0].Public, Reason: "the pool was restored from a backup"}
	if r.NewKey {
		return &e, nil
	}
	if e, err = pki.SignRotation(keys, e); err != nil || !r.Trial {
		return &e, err
	}
	mark, err := proof.TrialMark(keys[0])
	e.Signatures += mark
	return &e, err
}
