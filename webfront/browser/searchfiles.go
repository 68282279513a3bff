package browser

import (
	"context"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/front/filesearch"
	"parley/log/event"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/projections/history"
	"parley/search"
)

// filesWithin is how long a search waits for the list of files, unless its request insists on their contents.
const filesWithin = time.Second

// asksForFileContents reports whether a search is to look into files. A topic feed never does.
func (c *call) asksForFileContents(ask *search.MessageQuery) bool {
	return c.r.URL.Query().Get("file_contents") != "false" && !c.asksForTopicFeed() && ask.Text != "" &&
		c.front.cfg.Files != nil && c.front.cfg.Log != nil
}

// searchFiles lets a query look into the files that the user may download. It returns nil if the search leaves them
// out. Its answer then counts them as unsearched.
func (c *call) searchFiles(ctx context.Context, st *chat.State, ask *search.MessageQuery) (*filesearch.Search, error) {
	value := c.r.URL.Query().Get("file_contents")
	if !slices.Contains([]string{"", "true", "false"}, value) {
		return nil, chat.Refuse(chat.CodeInvalid, "file_contents=%.40q is neither true nor false", value)
	}
	if !c.asksForFileContents(ask) {
		return nil, nil
	}
	matcher, err := search.NewMatcher(*ask)
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	allowed := func(file *projected.File) bool {
		if expired, _ := c.front.hasExpired(file); expired {
			return false
		}
		return isShared(file, time.Now()) && gate.MaySearchFile(c.front.cfg.Pool.State(), file, c.ticket.User)
	}
	query := filesearch.Query{Typed: ask.Text, Matches: matcher.MatchesText, AsOf: st.Offset(), Allowed: allowed}
	if value == "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, filesWithin)
		defer cancel()
	}
	files, err := filesearch.New(ctx, c.front.cfg.Files, c.front.cfg.Log, query)
	if err != nil && value == "" {
		return nil, nil
	}
	if err != nil && ctx.Err() != nil {
		return nil, chat.Refuse(chat.CodeUnavailable, "this server is behind: try again")
	}
	ask.SetFiles(files.Finds)
	return files, err
}

// countFiles counts the files of the messages that the user would find with has:file in the place of the words. A
// failure only ends the count, because the hits are still of use. searched may be nil.
func (c *call) countFiles(ctx context.Context, st *chat.State, ask search.MessageQuery, searched *filesearch.Search,
	out *Found,
) {
	ask.Text, ask.Match, ask.HasFile, ask.Limit = "", search.AllWords, true, search.MaxMessages
	hits, err := c.front.cfg.Pool.FindMessages(ctx, ask, gate.SearchableBy(st, c.ticket.User))
	files := map[event.Link]bool{}
	note := func(m *history.Message) (keep bool) {
		for _, link := range m.Links {
			if link.Kind == event.LinkFile {
				files[link] = true
			}
		}
		return false
	}
	counting := c.gate().Search()
	failed := slices.ContainsFunc(hits, func(hit search.Hit) bool {
		return counting.Add(ctx, hit.Room, hit.MessageID, note) != nil
	})
	out.UnsearchedFiles, out.MoreUnsearched = len(files), failed || err != nil || len(hits) == ask.Limit
	if searched != nil {
		out.Files = filesearch.Counts{}
		for link := range files {
			out.Files[searched.Outcome(filesearch.FileOf(link))]++
		}
		out.UnsearchedFiles = out.Files.Unsearched()
	}
}
