package desk

// This file keeps the officer's requests and their records from showing which message was reported.

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/internal/views/reviews"
	"parley/log/event"
)

// ContextReach is how many messages a reviewer can read on either side of an item.
const ContextReach = 10

// The questions in the records of reads of a report. They name the item, but no room, message or file.
const (
	displayPrefix = "/review/context?item="
	filePrefix    = "/review/items/"
	fileSuffix    = "/file"
)

// DisplayQuestion returns the question for the record of a report's display.
func DisplayQuestion(report event.ReviewItem) string { return displayPrefix + report.String() }

// FileQuestion returns the question for the record of a download from a report's context.
func FileQuestion(report event.ReviewItem) string { return filePrefix + report.String() + fileSuffix }

// files returns the files of all versions of the context, each with its position relative to the item, such as
// before3-1 for the first file of the third version before it.
func (i *ItemInContext) files() iter.Seq2[event.FileID, *SharedFile] {
	return func(yield func(event.FileID, *SharedFile) bool) {
		for _, message := range i.Messages() {
			for _, version := range message.Versions() {
				for n := range version.Files {
					position := event.FileID(fmt.Sprintf("%s-%d", distance(i.MessageID, version.ID), n+1))
					if version.Files[n].ID != "" && !yield(position, &version.Files[n]) {
						return
					}
				}
			}
		}
	}
}

func distance(from, to uint64) string {
	switch {
	case to < from:
		return fmt.Sprint("before", from-to)
	case to > from:
		return fmt.Sprint("after", to-from)
	}
	return "own"
}

// HideFileIDs gives the files of a report's context their positions as ids. The real id in the URL of a download would
// show the room in the access log of a proxy.
func (i *ItemInContext) HideFileIDs() {
	if i.Report == nil {
		return
	}
	for position, file := range i.files() {
		file.ID = position
	}
}

// FindFile finds the file of the item, or a file of the context by its id or position.
func (i *ItemInContext) FindFile(id event.FileID) (SharedFile, bool) {
	if i.File != nil && i.File.ID == id {
		return SharedFile(*i.File), true
	}
	for position, file := range i.files() {
		if file.ID == id || position == id {
			return *file, true
		}
	}
	return SharedFile{}, false
}

// reportReadBy returns the report that a privileged read was about, or nil if there is none that the reviewer may see.
func (r *Review) reportReadBy(read *event.AdminRead) (*reviews.Item, error) {
	text := strings.TrimPrefix(strings.TrimPrefix(read.Filter, displayPrefix), filePrefix)
	id, notAnID := reviews.ParseID(strings.TrimSuffix(text, fileSuffix))
	if notAnID != nil || read.Filter != DisplayQuestion(id) && read.Filter != FileQuestion(id) {
		return nil, nil //nolint:nilerr // the read was of something else
	}
	item, exists, err := r.Queue.Item(id)
	if err != nil || !exists || !item.IsReport() || !r.maySee(&item) {
		return nil, err
	}
	return &item, nil
}

// lookedAtReport notes who has displayed a report of the subject's room. The record does not say how much of the
// context they asked for, so only the reported message is certain.
func (t *tally) lookedAtReport(ctx context.Context, e *event.Envelope, report *reviews.Item, maybe how) error {
	isReported := slices.ContainsFunc(t.versions, func(v version) bool { return v.Offset == report.Text })
	if t.wholeRoom() || isReported {
		certain := maybe
		certain.perhaps = false
		t.got(e, certain, true, func(*version) bool { return true })
		return nil
	}
	inContext, known := t.inContextOf[report.Text]
	if !known {
		var err error
		inContext, err = t.mayBeInContext(ctx, report)
		if err != nil {
			return err
		}
		t.inContextOf[report.Text] = inContext
	}
	t.got(e, maybe, false, func(*version) bool { return inContext })
	return nil
}

// mayBeInContext reports whether the context of a report can have shown the subject's message.
func (t *tally) mayBeInContext(ctx context.Context, report *reviews.Item) (bool, error) {
	// The context only grows, unless an import has put messages into it, or its thread has messages without history.
	if t.LastImported != 0 || t.versions[0].unlogged {
		return true, nil
	}
	found, err := t.Review.surroundingsOf(ctx, report, ContextReach)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(found.Messages(), func(m Said) bool { return m.place.ID == t.versions[0].ID }), nil
}
