package catchup

import (
	"slices"
	"testing"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

func ids(all []Message) (out []uint64) {
	for _, m := range all {
		out = append(out, m.ID)
	}
	return out
}

func TestWhatIsMissed(t *testing.T) {
	const alice, bob = "sip:alice@x", "sip:bob@x"
	b := Backlog{First: 3, Last: 11, mark: chat.Mark{User: alice, Read: 1, Seen: []uint64{5}}}
	got := b.Missed(chat.NewState(), []history.Message{
		{ID: 3, By: bob},
		{ID: 4, By: alice},
		{ID: 5, By: bob}, // seen in a thread
		{ID: 6, By: bob, Newest: 7},
		{ID: 7, By: bob, Replaces: event.Replaced{MessageID: 6, Withdrawn: true}},
		{ID: 8, By: bob, Replaces: event.Replaced{MessageID: 1, Withdrawn: true}},
		{ID: 9, By: bob, Importer: "admin:x"},
		{ID: 10, By: bob, Newest: 11},
		{ID: 11, By: bob, Replaces: event.Replaced{MessageID: 10}},
	}, nil)
	if want := []uint64{3, 4, 8, 11}; !slices.Equal(ids(got), want) {
		t.Errorf("missed %v, want %v", ids(got), want)
	}
}

func TestOldMessagesAreOnlyCounted(t *testing.T) {
	const now = event.Time(2 * MaxAge)
	all := []Message{{ID: 3, At: now}, {ID: 1, At: now/2 - 1}, {ID: 2, At: now / 2}}
	offered, counted := Divide(all, now)
	if !slices.Equal(ids(offered), []uint64{2, 3}) || !slices.Equal(ids(counted), []uint64{1}) {
		t.Errorf("offered %v, counted %v", offered, counted)
	}
}

func TestOwnMessagesDisplaceNoOthers(t *testing.T) {
	all := []Message{{ID: 1}}
	for i := range uint64(MaxShown) {
		all = append(all, Message{ID: 2 + i, Own: true})
	}
	offered, counted := Divide(all, 0)
	if len(offered) != MaxShown || offered[0].ID != 1 || !slices.Equal(ids(counted), []uint64{2}) {
		t.Errorf("offered %v, counted %v", ids(offered), ids(counted))
	}
}

func TestDeletionOfAnUnacknowledgedMessageIsNews(t *testing.T) {
	b := Backlog{First: 1, Last: 2, View: received.View{Position: received.Position{Next: 1, Sent: 1}}}
	list := []history.Message{{ID: 1, Newest: 2}, {ID: 2, Replaces: event.Replaced{MessageID: 1, Withdrawn: true}}}
	if got := ids(b.Missed(chat.NewState(), list, nil)); !slices.Equal(got, []uint64{2}) {
		t.Errorf("missed %v", got)
	}
}

func TestNotice(t *testing.T) {
	missed := []Message{{ID: 3, Mentions: true, Elsewhere: true}, {ID: 4, Own: true},
		{ID: 5, Mentions: true, Elsewhere: true}, {ID: 6}}
	for _, c := range []struct {
		backlog Backlog
		shown   []uint64
		want    string
	}{
		{Backlog{}, nil, "3 messages are not shown, 2 mention you."},
		{Backlog{}, []uint64{5, 6}, "1 message went to your other device, 1 mentions you."},
		{Backlog{Truncated: true}, []uint64{3, 5}, "At least 1 message is not shown."},
		{Backlog{First: 3, Truncated: true}, []uint64{3, 5, 6}, "Older messages are not shown."},
		{Backlog{}, []uint64{6}, "2 messages went to your other device, 2 mention you."},
	} {
		want := "[parley] " + c.want + " Open the web client"
		if got := c.backlog.Gap(missed, c.shown).Notice("", false); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := new(Backlog).Gap(missed, []uint64{3, 5, 6}).Notice("", false); got != "" {
		t.Errorf("nothing is missing, and the notice is %q", got)
	}
}

func TestOnlyAFewMessagesOfAnotherDeviceAreShownAgain(t *testing.T) {
	all := []Message{{ID: 100}}
	for id := range uint64(SmallGap) {
		all = append(all, Message{ID: 1 + id, Offered: true})
	}
	if shown, counted := Divide(slices.Clone(all), 0); len(shown) != SmallGap+1 || len(counted) != 0 {
		t.Errorf("shown %v, counted %v", ids(shown), ids(counted))
	}
	shown, counted := Divide(append(all, Message{ID: 99, Offered: true}), 0)
	if !slices.Equal(ids(shown), []uint64{100}) || len(counted) != SmallGap+1 {
		t.Errorf("shown %v, counted %v", ids(shown), ids(counted))
	}
}
