package node

import (
	"fmt"
	"testing"

	"parley/log/event"
	"parley/raftnode"
	"parley/raftnode/suffrage"
)

func lossEvent(index event.Index, at event.Time, r event.PoolRecovered) (e event.Envelope) {
	e.Index, e.At, e.Event = index, at, &r
	return e
}

var (
	oldSite = []event.NodeID{"n1", "n2"}
	// The logs forked at time 100, and the recovery was recorded at time 200.
	siteRecovery = lossEvent(11, 200, event.PoolRecovered{Kept: []event.NodeID{"n5"}, Lost: oldSite, After: 100})
	lossExtended = lossEvent(20, 500, event.PoolRecovered{Lost: oldSite[:1], After: 100})
)

func TestLossIsExtendedOnceForActsAfterTheRecovery(t *testing.T) {
	endsAt := func(end event.Time) raftnode.OldHistory {
		tail := suffrage.Tail{Recovery: suffrage.Position{Index: 10}, End: end}
		return raftnode.OldHistory{Node: "n2", Tail: tail, Learned: 400}
	}
	unknown, learnedLater := endsAt(0), endsAt(600)
	unknown.Guessed, unknown.Holds, learnedLater.Learned = true, true, 700
	recovered, extended := []event.Envelope{siteRecovery}, []event.Envelope{siteRecovery, lossExtended}
	held, heldEarly := endsAt(300), endsAt(150)
	held.Holds, heldEarly.Holds = true, true
	pause := event.Envelope{Offset: 1, Event: &event.DeletionPaused{Cause: event.PausedByRecovery}}
	bothExtended := lossEvent(21, 510, event.PoolRecovered{Lost: oldSite, After: 100})
	for name, c := range map[string]struct {
		history raftnode.OldHistory
		records []event.Envelope
		want    string
	}{
		"only housekeeping":         {endsAt(0), recovered, ""},
		"acts before the recovery":  {endsAt(150), recovered, ""},
		"acts after the recovery":   {endsAt(300), recovered, "[n2] after 100, pauses: false"},
		"unknown":                   {unknown, recovered, "[n2] after 100, pauses: true"},
		"recorded":                  {endsAt(300), extended, ""},
		"recorded, its clock ahead": {endsAt(9000), extended, ""},
		"acts after the record":     {learnedLater, extended, "[n2] after 100, pauses: false"},
		"the recovery has no event": {endsAt(300), nil, ""},

		"a hold before the recovery": {heldEarly, recovered, ""},
		"a hold, and no pause":       {held, append(recovered, bothExtended), "[n2] after 100, pauses: true"},
		"a hold, another's pause":    {held, append(extended, pause), "[n2] after 100, pauses: true"},
		"a hold, and its pause":      {held, append(extended, bothExtended, pause), ""},
	} {
		got := ""
		if command := extendLoss([]raftnode.OldHistory{c.history}, lossRecordsOf(c.records)); command != nil {
			got = fmt.Sprintf("%v after %d, pauses: %t", command.Recovery.Lost, command.Recovery.After, command.Pauses)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLeftOutNodesAreAwayUntilThePoolKnowsTheirLogs(t *testing.T) {
	var started event.Envelope
	started.Node, started.Event = "n2", &event.NodeStarted{}
	restored := lossEvent(30, 600, event.PoolRecovered{Reason: event.RestoredUpTo + "29"})
	for name, c := range map[string]struct {
		events []event.Envelope
		shown  event.NodeID
		want   string
	}{
		"no contact":       {[]event.Envelope{started, siteRecovery}, "", "[n1 n2]"},
		"one is back":      {[]event.Envelope{siteRecovery}, "n1", "[n2]"},
		"one has rejoined": {[]event.Envelope{siteRecovery, started}, "", "[n1]"},
		"one is recorded":  {[]event.Envelope{siteRecovery, lossExtended}, "", "[n2]"},
		"a new pool":       {[]event.Envelope{siteRecovery, restored}, "", "[]"},
	} {
		hasShownLog := func(id event.NodeID, _ event.Time) bool { return id == c.shown }
		if got := fmt.Sprint(stillAway(c.events, hasShownLog)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
