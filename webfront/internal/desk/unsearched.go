package desk

import (
	"context"
	"maps"
	"slices"

	"parley/internal/past/recipients"
	"parley/log/event"
)

// maxFileMessages is how many messages a search reads to count their files.
const maxFileMessages = 1000

// FilesWithin returns the files within the rooms, people and period of a question, whatever its words. A file is there
// once, even if several messages or versions have it. texts has the uploads that were never posted.
func (d *Desk) FilesWithin(ctx context.Context, q Question, byOthers recipients.Received, texts []OtherText,
) (within []SharedFile, complete bool, err error) {
	q = Question{Query: event.Query{From: q.From, To: q.To, Authors: q.Authors}, Rooms: q.Rooms}
	others, err := d.Matching(ctx, q, byOthers, texts)
	if err != nil {
		return nil, false, err
	}
	withoutThreads := *d
	withoutThreads.Threads, q.hasFile = nil, true
	hits, err := withoutThreads.FindMessages(ctx, q, byOthers, maxFileMessages)
	files := map[SharedFile]bool{}
	for _, hit := range slices.Concat(hits.Page, others) {
		for _, file := range hit.Files {
			files[file] = true
		}
	}
	return slices.Collect(maps.Keys(files)), err == nil && hits.Total <= maxFileMessages, err
}
