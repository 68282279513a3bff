package views

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

type alwaysBusy struct{}

func (alwaysBusy) Busy() bool {
	time.Sleep(time.Millisecond) // counts as work: no pause follows a very short run
	return true
}

func TestOnlyIndexesThatChatDoesNotNeedYield(t *testing.T) {
	const events = 3 * projections.DefaultRun
	whole, l := projectionstest.NewLog(t), projectionstest.NewLog(t)
	projectionstest.NewLife(whole, 1).Until(events)
	projectionstest.Copy(t, whole, l)
	ignore := func([]event.Envelope, *chat.State, *chat.State) {}
	v, err := Open(t.Context(), t.TempDir(), l.Log, slog.New(slog.DiscardHandler), alwaysBusy{}, ignore)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	resume := v.ProofIndex.Pause() // otherwise it might keep up with the steps of Commit
	if _, err := l.Commit(l.LastIndex()); err != nil {
		t.Fatal(err)
	}
	resume()
	yielded := map[*projections.Runner]bool{}
	for behind := true; behind; time.Sleep(5 * time.Millisecond) { // WaitFor would end the yielding
		behind = false
		for _, r := range v.with(0) {
			behind = behind || r.Lag() > 0 && r.Err() == nil
			yielded[r] = yielded[r] || r.Yielding()
		}
	}
	if !yielded[v.ProofIndex.Runner] {
		t.Error("the verifiable index has not yielded")
	}
	for _, r := range v.with(awaited) {
		if yielded[r] {
			t.Errorf("%s has yielded", r.Name())
		}
	}
}

// stopsAtItsPause keeps a runner where it first yields.
type stopsAtItsPause struct{ *projections.Runner }

func (r stopsAtItsPause) Busy() bool {
	r.Pause()
	return alwaysBusy{}.Busy()
}

func TestYieldingSearchIndexCausesNoWarning(t *testing.T) {
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, 1).Until(20)
	read := event.Draft{Meta: event.Meta{By: "sip:a@x.test"}, Event: &event.HistoryRead{}}
	for l.Head().Offset < 2*noticeableLag {
		l.Add(slices.Repeat([]event.Draft{read}, 200)...)
	}
	v := openTestNode(t, l, t.TempDir())
	rooms, messages, files := v.Search.Runners()[0], v.Search.Runners()[1], v.Search.Runners()[2]
	for _, other := range []*projections.Runner{rooms, files} {
		if err := other.WaitFor(t.Context(), l.Head().Offset); err != nil {
			t.Fatal(err)
		}
	}
	expectReport := func(want bool) {
		v.measureLags()
		lag, step := v.SearchLag(), v.Progress(messages.Name()).Step
		if messages.Lag() < noticeableLag || (lag > 0) != want || (step != "") != want {
			t.Errorf("%d events behind, of which %d count, in the step %q; want %v", messages.Lag(), lag, step, want)
		}
	}
	expectReport(true)
	messages.YieldTo(stopsAtItsPause{messages})
	v.Search.Release()
	for !messages.Yielding() && messages.Lag() > 0 && messages.Err() == nil {
		time.Sleep(5 * time.Millisecond)
	}
	expectReport(false)
}
