package core

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"parley/internal/admin/adminapi"
	"parley/internal/front/filesearch"
	"parley/internal/past/recipients"
	"parley/internal/text/plain"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	uploaded "parley/projections/files"
	"parley/webfront/internal/desk"
)

// AllTexts is the parameter with which a caller can ask for messages only.
var AllTexts = Param{Name: "all_texts", Kind: "boolean",
	Doc: "false: only messages. By default there are also entries for names, topics and descriptions of rooms, " +
		"profiles, blocked texts, and uploads never posted"}

// WantsAllTexts reports whether the answer to a request includes the texts that are no messages.
func WantsAllTexts(r *http.Request) bool {
	if value := r.URL.Query().Get(AllTexts.Name); value != "" {
		return value == "true"
	}
	return !CallerOf(r).browser // the console of release 0.7 leaves the parameter out when it counts messages
}

// Among returns those of some conversations that are among the rooms of a query. No rooms means all.
func Among(conversations, rooms []event.RoomID) []event.RoomID {
	return slices.DeleteFunc(slices.Clone(conversations), func(room event.RoomID) bool {
		return len(rooms) > 0 && !slices.Contains(rooms, room)
	})
}

// OtherTexts returns what people wrote beside messages in some rooms, or in all, oldest first.
func (a *Server) OtherTexts(ctx context.Context, d *desk.Desk, rooms []event.RoomID) ([]desk.OtherText, error) {
	texts, err := d.SearchedTexts(ctx, rooms)
	if err != nil {
		return nil, err
	}
	uploads, err := a.Unposted(ctx, d.State)
	for _, f := range uploads {
		if len(rooms) == 0 || slices.Contains(rooms, f.Room) {
			file := desk.SharedFile{ID: f.ID, Name: f.ID.Name(f.Extension), Size: f.Size}
			texts = append(texts, d.Upload(f.Room, f.By, f.At, f.Offset, file))
		}
	}
	slices.SortFunc(texts, func(x, y desk.OtherText) int { return cmp.Compare(x.Offset, y.Offset) })
	return texts, err
}

// FileContents is the parameter with which a caller can leave the contents of files out of a search.
var FileContents = Param{Name: "file_contents", Kind: "boolean", Default: true,
	Doc: "also find messages and uploads by the contents of their files, and show excerpts"}

// WantsFileContents reports whether a compliance search includes the contents of files.
func WantsFileContents(r *http.Request) bool { return r.URL.Query().Get(FileContents.Name) != "false" }

// SearchFiles returns the search of the contents of files that a request asks for, or nil, and notes it in a scope.
func SearchFiles(r *http.Request, d *desk.Desk, q event.Query, scope *event.Disclosure) (*filesearch.Search, error) {
	if !WantsFileContents(r) {
		return nil, nil
	}
	files, err := d.SearchFiles(r.Context(), q)
	scope.InFiles = files != nil
	return files, err
}

const (
	// UnsearchedHeader has the number of files into which a search did not wholly look, with a plus sign if there may
	// be more.
	UnsearchedHeader = "Parley-Unsearched-Files"
	// OutcomesHeader counts the files of a search with file_contents by outcome, as in read=5&scan=2.
	OutcomesHeader = "Parley-File-Outcomes"
)

// WarnOfUnsearchedFiles tells into how many files a search for words did not look. Record the search first.
func WarnOfUnsearchedFiles(w http.ResponseWriter, r *http.Request, d *desk.Desk, q desk.Question,
	byOthers recipients.Received, texts []desk.OtherText,
) error {
	if q.Text == "" || q.After != 0 {
		return nil
	}
	within, complete, err := d.FilesWithin(r.Context(), q, byOthers, texts, desk.MaxFileMessages)
	if err != nil {
		return err
	}
	what := "left out: the contents of "
	count, why := len(within), ""
	if WantsFileContents(r) {
		why = ", which are searched only for words with a letter or a digit, in any case"
	}
	if q.InFiles != nil {
		counts := filesearch.Counts{}
		for _, file := range within {
			counts[q.InFiles.Outcome(file.ID)]++
		}
		w.Header().Set(OutcomesHeader, counts.Encode())
		what = "left out: all or part of the contents of "
		count, why = counts.Unsearched(), " ("+counts.Reasons()+")"
		if WantsAllTexts(r) { // only then does the record say that the answer has names
			recorded := slices.DeleteFunc(within, func(file desk.FileWithin) bool { return file.Outside })
			unsearched, err := desk.Unsearched(recorded, q.InFiles)
			if err != nil {
				return err
			}
			why += nameFirstFiles(unsearched)
		}
		why += ". `parley message unsearched` lists such files"
	}
	number, files := strconv.Itoa(count), plain.Count(count, "file")
	if !complete {
		number, files = number+"+", "at least "+files
	}
	w.Header().Set(UnsearchedHeader, number)
	if count > 0 {
		AddWarning(w, what+files+why)
	} else if !complete {
		w.Header().Add(adminapi.WarningHeader, "left out: perhaps unreadable files, which are counted only in the "+
			"newest messages with files. To count all, choose a shorter period")
	}
	return q.InFiles.Err()
}

// nameFirstFiles names as many files as fit into a warning, each with its message as ROOM/ID.
func nameFirstFiles(files []adminapi.UnsearchedFile) string {
	const most, mostBytes = 10, 80
	if len(files) == 0 {
		return ""
	}
	var names []string
	for _, file := range files[:min(most, len(files))] {
		place := plain.Truncate(cmp.Or(file.RoomName, string(file.Room)), mostBytes)
		if file.MessageID != 0 {
			place += "/" + strconv.FormatUint(file.MessageID, 10)
		}
		names = append(names, plain.Quote(plain.Truncate(file.Name, mostBytes))+" in "+plain.Quote(place))
	}
	if len(files) > most {
		names = append(names, "and others")
	}
	return ": " + strings.Join(names, ", ")
}

// Desk returns the desk for one request, whose state is from before the request's record.
func (a *Server) Desk() *desk.Desk {
	d := &desk.Desk{State: a.Pool.State(), Log: a.Log, History: a.History, Timeline: a.Timeline, Traces: a.Traces,
		Index: a.Index, Search: a.Search, Names: &a.names, Spans: a.Spans}
	if a.Files != nil {
		d.Files = a.Files
	}
	return d
}

// ThreadIndex returns a function for desk.Desk.Threads, or nil. It waits for the index once, and only if it is called.
func (a *Server) ThreadIndex(ctx context.Context) func() *threads.Index {
	if a.Threads == nil {
		return nil
	}
	return sync.OnceValue(func() *threads.Index { return a.Threads.Threads(ctx) })
}

// Unposted returns the files of a state that still exist and were never posted.
func (a *Server) Unposted(ctx context.Context, s *chat.State) ([]uploaded.File, error) {
	if a.Files == nil {
		return nil, nil
	}
	all, err := a.Files.Unposted(ctx)
	return slices.DeleteFunc(all, func(file uploaded.File) bool { return file.Offset > s.Offset() }), err
}
