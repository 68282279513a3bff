package history_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections/projectionstest"
)

// An imported message has the author and time of the export file, and a story its title.
func TestImportedMessage(t *testing.T) {
	log := projectionstest.NewLog(t)
	log.Add(event.Draft{Meta: event.Meta{By: "admin:boss", Room: "r"}, Event: &event.MessageImported{
		MessageID: 7, Author: "sip:zoe@old.test", PostedAt: 1000, Story: true, Title: "t", Text: "x",
		Links: []event.Link{{URI: "u"}},
	}})
	_, h, runner := open(t, vfs.NewMem(), log)
	projectionstest.Wait(t, runner, log.Appended())
	messages, err := h.Messages("r", 7, 7)
	if err != nil || len(messages) != 1 {
		t.Fatalf("%+v, %v", messages, err)
	}
	m := messages[0]
	if m.ID != 7 || m.By != "sip:zoe@old.test" || m.At != 1000 || m.Offset != log.Appended() ||
		!m.Story || m.Title != "t" || m.Text != "x" || len(m.Links) != 1 {
		t.Errorf("%+v", m)
	}
}
