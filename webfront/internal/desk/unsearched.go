package desk

import (
	"context"
	"slices"

	"parley/internal/past/recipients"
	"parley/log/event"
)

// maxFileMessages is how many messages a search reads to count their files.
const maxFileMessages = 1000

// UnsearchedFiles counts the files within the rooms, people and period of a question: no search reads their contents.
// A file counts once, even if several messages or versions have it. texts has the uploads that were never posted.
func (d *Desk) UnsearchedFiles(ctx context.Context, q Question, byOthers recipients.Received, texts []OtherText,
) (count int, complete bool, err error) {
	q = Question{Query: event.Query{From: q.From, To: q.To, Authors: q.Authors}, Rooms: q.Rooms}
	others, err := d.Matching(ctx, q, byOthers, texts)
	if err != nil {
		return 0, false, err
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
	return len(files), err == nil && hits.Total <= maxFileMessages, err
}
