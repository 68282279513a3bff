package state

import (
	"slices"

	"parley/log/event"
)

// DeletionPause is one cause for which automatic deletion is paused.
//
//wiregen:method code
type DeletionPause struct {
	Cause  event.PauseCause `wire:"1"`
	Detail string           `wire:"2"` // for people; it may be empty
	Offset event.Offset     `wire:"3"` // of the event that began the pause
	Since  event.Time       `wire:"4"`
}

// Timeline returns the number of the pool's history. It is 0 on the first timeline, and grows with each restore or
// recovery.
func (s *State) Timeline() uint64 { return s.Head.timeline }

// TimelineOffset returns the event that began the present timeline, or 0 on the first one.
func (s *State) TimelineOffset() event.Offset { return s.Head.timelineOffset }

// RestoreTimeline returns the timeline that the last restore began, or 0.
func (s *State) RestoreTimeline() uint64 { return s.Head.restoreTimeline }

// DeletionPauses returns the causes for which automatic deletion is paused, oldest first, to be read only.
func (s *State) DeletionPauses() []DeletionPause { return s.Head.pauses }

// Closed reports whether the pool admits only administrators.
func (s *State) Closed() bool { return s.Head.closed }

// ClosedTo reports whether the pool is closed, and a user has no role that admits them.
func (s *State) ClosedTo(user event.Principal) bool { return s.Head.closed && s.Reg.Admin(user) == 0 }

// beginTimeline folds a restore or a recovery. Those of formats before 0.5 have no timeline, and pause nothing.
func (s *State) beginTimeline(e *event.Envelope, v *event.PoolRecovered, save Saver) {
	if v.Timeline == 0 {
		return
	}
	s.Head.timeline, s.Head.timelineOffset = v.Timeline, e.Offset
	s.FeedTable.DropOpenCuts(save)
	if v.IsRestore() {
		s.Head.closed, s.Head.restoreTimeline = v.Closed, v.Timeline
		s.pauseDeletion(e, event.PausedByRestore, "")
		s.dropSingleSignOns(save)
		return
	}
	s.Head.closed = s.Head.closed || v.Closed
	cause := event.PausedByRecovery
	if v.RolledBack {
		cause = event.PausedByRollback
	}
	s.pauseDeletion(e, cause, "")
}

// pauseDeletion adds a pause, in place of an earlier one with the same cause. Clones share the old list.
func (s *State) pauseDeletion(e *event.Envelope, cause event.PauseCause, detail string) {
	others := slices.DeleteFunc(slices.Clone(s.Head.pauses), func(p DeletionPause) bool { return p.Cause == cause })
	s.Head.pauses = append(others, DeletionPause{Cause: cause, Detail: detail, Offset: e.Offset, Since: e.At})
}

func (s *State) poolResumed(v *event.PoolResumed) {
	if len(v.Ended) > 0 {
		s.Head.pauses = nil
	}
	if v.Opened {
		s.Head.closed = false
	}
}
