package compliance_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
)

func TestFeedThatFailsBeforeReadingHasABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		object := func() error { return errors.New("not now") }
		config := compliance.FeedConfig{Name: "f", Adapter: &script{}, Objection: object}
		feed := compliance.NewFeed(config, w.Node("n1"), w, nil)
		start(t, feed)
		time.Sleep(time.Minute)
		if got := feed.Status(); got.State != compliance.StateFailing || got.Backlog != uint64(w.Head()) {
			t.Errorf("with %d events in the log, the status is %+v", w.Head(), got)
		}
	})
}
