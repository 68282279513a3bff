package desk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// countingLog counts the events that are read.
type countingLog struct {
	*projectionstest.Log
	read int
}

func (l *countingLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.Log.Read(from, most)
	l.read += len(run)
	return run, err
}

func TestActivityReadsOnlyTheAccountsOfItsPage(t *testing.T) {
	const ann, others = "sip:ann@d.test", 1000
	log := projectionstest.NewLog(t)
	add := func(e event.Event) { log.Add(event.Draft{Meta: event.Meta{By: "admin:root"}, Event: e}) }
	add(&event.PoolFormed{Domain: "d.test"})
	add(&event.UserCreated{User: ann, Info: event.UserInfo{Email: "a@one.test"}})
	for i := range others {
		add(&event.UserCreated{User: event.Principal(fmt.Sprintf("sip:u%d@d.test", i))})
	}
	add(&event.UserChanged{User: ann, Info: event.UserInfo{Email: "a@two.test"}})
	add(&event.UserChanged{User: ann})

	store, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 8 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	index, state := auditindex.New(log, 8), chat.NewStateToRead()
	run, err := store.Run(t.Context(), log, index)
	if err != nil {
		t.Fatal(err)
	}
	if err := run.WaitFor(t.Context(), log.Appended()); err != nil {
		t.Fatal(err)
	}
	if err := logreplay.Advance(t.Context(), log, state, log.Appended(), nil); err != nil {
		t.Fatal(err)
	}
	for _, index := range []*auditindex.Index{index, nil} {
		counted := &countingLog{Log: log}
		page, err := (&Desk{State: state, Log: counted, Index: index}).Activity(t.Context(), Inquiry{}, 2)
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Deeds) != 2 || !strings.HasSuffix(page.Deeds[0].What, "a@two.test was removed") ||
			!strings.HasSuffix(page.Deeds[1].What, "from a@one.test to a@two.test") {
			t.Errorf("%+v", page.Deeds)
		}
		if index != nil && counted.read >= others {
			t.Errorf("a page of two changes reads %d events", counted.read)
		}
	}
}
