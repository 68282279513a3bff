package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"parley/internal/admin/adminapi"
	"parley/internal/front/filesearch"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat/forwards"
)

// MaxFileMessages is how many messages a search reads to count their files.
const MaxFileMessages = 1000

// FileWithin is a file with the first message that has it, or with its upload if it was never posted.
type FileWithin struct {
	SharedFile
	room      event.RoomID
	roomName  string
	messageID uint64
	by        event.Principal
	at        string
	offset    event.Offset

	Outside bool // its message is the original of a forward or a further version, so it can be outside the question
}

// FilesWithin returns the files within the rooms, people and period of a question, whatever its words, in the order of
// the log. It reads about most messages with files and as many forwards, the newest ones. texts has the uploads that
// were never posted.
func (d *Desk) FilesWithin(ctx context.Context, q Question, byOthers recipients.Received, texts []OtherText, most int,
) (within []FileWithin, complete bool, err error) {
	q = Question{Query: event.Query{From: q.From, To: q.To, Authors: q.Authors}, Rooms: q.Rooms, Hold: q.Hold}
	if err := d.addFurtherVersions(ctx, &q, byOthers); err != nil {
		return nil, false, err
	}
	uploads, err := d.Matching(ctx, q, byOthers, texts)
	if err != nil {
		return nil, false, err
	}
	files, hasAllForwards, err := d.forwardedFiles(ctx, q, byOthers, most)
	if err != nil {
		return nil, false, err
	}
	add := func(hits []SearchHit) {
		for i := range hits {
			hit := &hits[i]
			for _, file := range hit.Files {
				files[file] = FileWithin{file, hit.Room, hit.RoomName, hit.ID, hit.By, hit.At, hit.Offset,
					hit.isFurther}
			}
		}
	}
	add(uploads)
	withoutThreads := *d
	withoutThreads.Threads, q.hasFile = nil, true
	size := min(most, maxFilePage)
	for read := 0; read < most && !complete; read += size {
		hits, err := withoutThreads.FindMessages(ctx, q, byOthers, size)
		if err != nil {
			return nil, false, err
		}
		add(hits.Page)
		complete = hits.Total <= size || len(hits.Page) < size
		if !complete {
			q.After = hits.Page[size-1].Offset
		}
	}
	inOrder := func(a, b FileWithin) int { return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.Name, b.Name)) }
	return slices.SortedFunc(maps.Values(files), inOrder), complete && hasAllForwards, nil
}

// forwardedFiles returns the files of the originals of the newest forwards within a question, up to most forwards. A
// search finds a forward by these files.
func (d *Desk) forwardedFiles(ctx context.Context, q Question, byOthers recipients.Received, most int,
) (files map[SharedFile]FileWithin, complete bool, err error) {
	own, err := d.prepare(ctx, q)
	if err != nil {
		return nil, false, err
	}
	anybody := *own
	anybody.people = nil
	var links []*forwards.Link
	for link := range d.State.Forwards().Links() {
		forward := &link.Message
		isTheirs := own.people.Allows(forward.By, forward.At) || byOthers.Has(link.Room, forward.Offset)
		if q.further[forward.Offset] != nil || isTheirs && d.coversForward(&anybody, link) {
			links = append(links, link)
		}
	}
	slices.SortFunc(links, func(a, b *forwards.Link) int { return cmp.Compare(b.Message.Offset, a.Message.Offset) })
	links = slices.CompactFunc(links, func(a, b *forwards.Link) bool { return a.Message.Offset == b.Message.Offset })

	files = map[SharedFile]FileWithin{}
	isRead := map[event.Offset]bool{}
	var originals []event.Original
	for _, link := range links[:min(most, len(links))] {
		originals = append(originals, d.State.Forwards().OriginalsOf(link.Room, link.Message.MessageID)...)
	}
	for ; len(originals) > 0; originals = originals[1:] {
		original := originals[0]
		if isRead[original.Versions[0].Offset] {
			continue
		}
		isRead[original.Versions[0].Offset] = true
		if err := d.addFilesOf(ctx, &original, files); err != nil {
			return nil, false, err
		}
		for _, version := range original.Versions {
			originals = append(originals, d.State.Forwards().OriginalsOf(original.Room, version.MessageID)...)
		}
	}
	return files, len(links) <= most, nil
}

// addFilesOf adds those files of an original's versions that are new.
func (d *Desk) addFilesOf(ctx context.Context, original *event.Original, files map[SharedFile]FileWithin) error {
	room, _ := d.State.Room(original.Room)
	for _, version := range original.Versions {
		m, err := d.storedAt(ctx, original.Room, version.MessageRef)
		if err != nil {
			return err
		}
		if m == nil {
			continue
		}
		v, author := versionOf(m, false), d.actor(m.By, m.At)
		for _, file := range v.Files {
			if _, isKnown := files[file]; !isKnown {
				files[file] = FileWithin{file, room.ID, room.Info.Name, v.ID, author.By, v.At, v.Offset, true}
			}
		}
	}
	return nil
}

// maxFilePage is how many messages with files are in memory at once.
const maxFilePage = MaxCounted / 2

// Unsearched returns those of some files that the pool has not wholly read.
func Unsearched(within []FileWithin, in *filesearch.Search) ([]adminapi.UnsearchedFile, error) {
	unsearched := []adminapi.UnsearchedFile{}
	for i := range within {
		f := &within[i]
		if reason := filesearch.WhyUnsearched(in.Outcome(f.ID)); reason != "" {
			unsearched = append(unsearched, adminapi.UnsearchedFile{Name: f.Name, File: f.ID, Size: f.Size,
				Reason: reason, Room: f.room, RoomName: f.roomName, MessageID: f.messageID, By: f.by, At: f.at})
		}
	}
	return unsearched, in.Err()
}

// UnsearchedRows returns some files for a CSV file. The first row is the head.
func UnsearchedRows(files []adminapi.UnsearchedFile) [][]string {
	rows := [][]string{{"Name", "Bytes", "Reason", "Posted (UTC)", "Address", "Room", "Room id", "Message", "File id"}}
	for i := range files {
		f := &files[i]
		rows = append(rows, []string{f.Name, strconv.FormatUint(f.Size, 10), f.Reason, second(f.At), f.By.Address(),
			f.RoomName, string(f.Room), idCell(f.MessageID), string(f.File)})
	}
	return rows
}
