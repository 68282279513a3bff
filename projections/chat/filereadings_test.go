package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

// readingOfNewFile imports a file, and returns the command that records its text as of then.
func (o *office) readingOfNewFile() *chatcmd.RecordFileRead {
	id := event.FileID(o.env().NewID())
	o.must(admin, &ImportFile{File: id, Room: o.desk, Size: 1, SHA256: make([]byte, 32)})
	return &chatcmd.RecordFileRead{File: id, Upload: o.s.Offset(), Room: o.desk, Uploader: admin.By, Imported: true,
		FilesRevision: o.s.Offset(), Outcome: event.FileComplete, Text: "a kickback"}
}

func TestReadingsAndRemovalsOfFilesDoNotOvertakeEachOther(t *testing.T) {
	o, leader := newOffice(t), Origin{By: "node:n1", Node: "n1"}.AsPool()
	wantOutdated := func(what string, c Command) {
		t.Helper()
		if _, _, err := o.do(leader, c); err == nil || AsRefusal(err).Code != CodeConflict {
			t.Errorf("%s: got %v", what, err)
		}
	}
	removalOf := func(c *chatcmd.RecordFileRead) *RemoveFiles {
		return &RemoveFiles{Room: o.desk, Files: []event.FileRef{{File: c.File, Offset: c.Upload, Size: 1}},
			Unposted: []event.Time{0}, FilesRevision: o.s.Offset()}
	}

	reading := o.readingOfNewFile()
	removal := removalOf(reading)
	if e := o.must(leader, reading).Events[0]; e.Room != "" || e.By != event.NodePrincipal("n1") {
		t.Errorf("an export by room or person would select %+v", e)
	}
	wantOutdated("a second reading", reading)
	wantOutdated("a removal that would leave the text", removal)
	removal.Texts, removal.FilesRevision = []event.Offset{o.s.Offset()}, o.s.Offset()
	events := o.must(leader, removal).Events
	if erased, ok := events[0].Event.(*event.TextsErased); !ok || !slices.Equal(erased.Events, removal.Texts) {
		t.Errorf("the removal has the events %+v", events)
	}

	late := o.readingOfNewFile()
	o.must(leader, removalOf(late))
	wantOutdated("a reading after the removal", late)
	o.checkRows()
}

func TestInvalidReadingsAreRefused(t *testing.T) {
	o, leader := newOffice(t), Origin{By: "node:n1", Node: "n1"}.AsPool()
	for name, spoil := range map[string]func(*chatcmd.RecordFileRead){
		"waiting":         func(c *chatcmd.RecordFileRead) { c.Outcome = event.FileWaiting },
		"unknown outcome": func(c *chatcmd.RecordFileRead) { c.Outcome = "skimmed" },
		"too long":        func(c *chatcmd.RecordFileRead) { c.Text = strings.Repeat("x", event.MaxFileText+1) },
		"not UTF-8":       func(c *chatcmd.RecordFileRead) { c.Text = "\xff" },
		"a future upload": func(c *chatcmd.RecordFileRead) { c.Upload++ },
	} {
		c := o.readingOfNewFile()
		spoil(c)
		if _, _, err := o.do(leader, c); err == nil || AsRefusal(err).Code != CodeInvalid {
			t.Errorf("%s: got %v", name, err)
		}
	}
	if _, _, err := o.do(o.ann, o.readingOfNewFile()); err == nil {
		t.Error("an administrator can say what a file contains")
	}
}
