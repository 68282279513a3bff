package chat

import (
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/feeds"
)

func TestIndexEventsAreHousekeepingOfNodes(t *testing.T) {
	o := newOffice(t)
	node := Origin{By: "node:n1", Node: "n1"}.AsPool()
	marked := o.must(node, &chatcmd.MarkIndex{Version: 1})
	marker := o.s.Offset()
	committed := o.must(node, &chatcmd.CommitIndex{Marker: marker, Root: [32]byte{7}, Version: 1})
	for _, d := range []Decision{marked, committed} {
		if len(d.Events) != 1 || !feeds.Housekeeping(d.Events[0].Event) {
			t.Errorf("the events %+v would make a feed deliver", d.Events)
		}
	}
	if got := committed.Events[0].Event.(*event.IndexCommitted); got.Marker != marker || got.Root[0] != 7 {
		t.Errorf("committed %+v", got)
	}
	invalid := []Command{
		&chatcmd.MarkIndex{}, &chatcmd.CommitIndex{Marker: marker}, &chatcmd.CommitIndex{Version: 1},
		&chatcmd.CommitIndex{Marker: o.s.Offset() + 1, Version: 1},
	}
	for _, c := range invalid {
		if _, d, err := o.do(node, c); err == nil {
			t.Errorf("%+v has the events %+v", c, d.Events)
		}
	}
	if _, d, err := o.do(o.ann, &chatcmd.CommitIndex{Marker: marker, Version: 1}); err == nil {
		t.Errorf("an administrator has committed a root: %+v", d.Events)
	}
}
