package chat

import (
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/holds"
)

func pauseCauses(s *State) (causes []event.PauseCause) {
	for _, p := range s.DeletionPauses() {
		causes = append(causes, p.Cause)
	}
	return causes
}

func TestPauseRefusesAutomaticDeletion(t *testing.T) {
	for cause, pause := range map[event.PauseCause]Command{
		event.PausedByRestore:  &RecordRecovery{},
		event.PausedByRecovery: &RecordRecovery{Recovery: event.PoolRecovered{Lost: []event.NodeID{"n2"}}},
		event.PausedByClock:    &chatcmd.PauseDeletion{Cause: event.PausedByClock, Detail: "by a\nyear"},
	} {
		t.Run(string(cause), func(t *testing.T) {
			o := newOffice(t)
			o.must(admin, &SetApprovals{})
			posted := o.now
			o.now += 101 * holds.Day
			o.must(admin, pause)
			if got := pauseCauses(o.loaded()); !slices.Equal(got, []event.PauseCause{cause}) {
				t.Fatalf("the stored state is paused by %q", got)
			}
			file := []event.FileRef{{File: event.FileID(o.env().NewID()), Offset: 1}}
			purge := &PurgeMessages{Room: o.desk, First: o.posts[0], Last: o.posts[2], Until: posted}
			texts := &EraseTexts{Room: o.desk, Events: []event.Offset{1}}
			automatic := []Command{purge, texts, &RemoveFiles{Room: o.desk, Files: file, Unposted: []event.Time{1}}}
			leader := Origin{By: "node:n1", Node: "n1"}.AsPool()
			for _, c := range automatic {
				o.refused(leader, c, CodeConflict, "V4", "")
			}
			o.refused(o.ann, purge, CodeConflict, "V4", "")

			wantDeferred(t, o.must(o.ann, &RemoveMessages{Room: o.desk, Messages: o.posts[:1]}).Events)
			wantDeferred(t, o.must(o.ann, texts).Events)
			wantDeferred(t, o.must(o.ann.AsPool(), texts).Events)
			o.must(admin, &RemoveFiles{Room: o.desk, Files: file, Unposted: []event.Time{0}})

			o.must(o.ann, &chatcmd.ResumePool{Seen: o.s.Offset()})
			for _, c := range automatic {
				o.must(leader, c)
			}
			objecting := o.ann
			objecting.Paused = true
			wantDeferred(t, o.must(objecting, texts).Events)
		})
	}
}

func wantDeferred(t *testing.T, events []event.Draft) {
	t.Helper()
	texts, ok := events[0].Event.(*event.TextsErased)
	if !(ok && len(texts.Events) == 0) && events[0].Event.Kind() != event.KindRemovalDeferred {
		t.Errorf("a pause has not deferred %+v", events[0].Event)
	}
}

func TestExtendedLossPausesOnlyOnRequestAndKeepsTheTimeline(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &SetApprovals{})
	lost := event.PoolRecovered{Lost: []event.NodeID{"n2"}}
	o.must(admin, &RecordRecovery{Recovery: lost})
	o.must(o.ann, &chatcmd.ResumePool{Seen: o.s.Offset()})
	timeline := o.s.Timeline()
	for _, pauses := range []bool{false, true} {
		o.must(admin, &RecordRecovery{Recovery: lost, ExtendsLoss: true, Pauses: pauses})
		if s := o.loaded(); s.Timeline() != timeline || len(s.DeletionPauses()) > 0 != pauses {
			t.Errorf("timeline %d after %d, paused by %q", s.Timeline(), timeline, pauseCauses(s))
		}
	}
}

func TestResumeEndsOnlyPausesThatWereSeen(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &chatcmd.PauseDeletion{Cause: event.PausedByClock})
	seen := o.s.Offset()
	if again := o.must(admin, &chatcmd.PauseDeletion{Cause: event.PausedByClock}); len(again.Events) > 0 {
		t.Errorf("a repeated pause has the events %+v", again.Events)
	}
	approve := o.ask(o.ann, &chatcmd.ResumePool{Seen: seen})
	o.must(admin, &chatcmd.PauseDeletion{Cause: event.PausedByRollback})
	o.refused(o.ben, approve, CodeConflict, RuleSecond, o.ann.By)
	o.must(o.ben, o.ask(o.ann, &chatcmd.ResumePool{Seen: o.s.Offset()}))
	if left := pauseCauses(o.s); len(left) > 0 {
		t.Errorf("deletion is still paused by %q", left)
	}
	if again := o.must(o.ann, &chatcmd.ResumePool{}); len(again.Events) > 0 {
		t.Errorf("a repeated resume has the events %+v", again.Events)
	}
}

func TestEachRecoveryBeginsATimeline(t *testing.T) {
	o := newOffice(t)
	o.commit([]event.Draft{{Event: &event.PoolRecovered{IDFloor: 1}}})
	if o.s.Timeline() != 0 || len(o.s.DeletionPauses()) > 0 {
		t.Fatal("a recovery of release 0.4 has begun a timeline or a pause")
	}
	for range 2 {
		before := o.s.Timeline()
		o.must(admin, &RecordRecovery{})
		if got := o.loaded().Timeline(); got <= before {
			t.Errorf("the timeline is %d after %d", got, before)
		}
	}
}

func TestClosedPoolAdmitsOnlyAdministrators(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &RecordRecovery{Recovery: event.PoolRecovered{Closed: true}})
	o.must(admin, &RecordRecovery{Recovery: event.PoolRecovered{Lost: []event.NodeID{"n2"}}})
	if !o.loaded().Closed() {
		t.Fatal("the stored state is not closed")
	}
	o.refused(as("cat"), &Post{Room: o.desk, Text: "x"}, CodeUnavailable, "", "")
	o.refused(as("dan"), join(o.desk), CodeUnavailable, "", "")
	o.must(as("ann"), join(o.desk))

	o.must(o.ann, &chatcmd.ResumePool{KeepPaused: true})
	o.post()
	if len(o.s.DeletionPauses()) == 0 {
		t.Error("opening the pool has ended the pause")
	}
}
