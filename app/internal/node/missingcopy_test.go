package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/files"
)

// The check of an archive expects exactly the copies of shared files that the feeds make.
func TestMissingCopyOfASharedFileIsReported(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	n := x.nodes[0]
	lobby, _ := x.state().RoomByName("Lobby")
	copying := map[string]event.FeedInfo{
		"all":      {Adapter: "jsonl"},
		"room":     {Adapter: "eml", Rooms: []event.RoomID{lobby.ID}},
		"category": {Adapter: "csv", Categories: []event.CategoryID{lobby.Info.Category}},
		"uploads":  {Adapter: "lyncxml", Kinds: []string{"file_uploaded"}},
	}
	set := func(feed string, info event.FeedInfo) {
		dir := markedDir(t, filepath.Join(x.share, feed))
		info.Options = []event.FeedOption{{Name: "dir", Value: dir}, {Name: "files", Value: "true"}}
		x.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.SetFeed{Feed: feed, Info: info})
	}
	for feed, info := range copying {
		set(feed, info)
	}
	set("posts", event.FeedInfo{Adapter: "jsonl", Kinds: []string{"posted"}})

	x.post(1)
	key := files.Key{User: "sip:alice@contoso.test", Room: lobby.ID, Name: "key"}
	_, err := n.files.Append(key, 4, 0, strings.NewReader("text"))
	x.must(err)
	content, err := n.files.Finish(t.Context(), key, "a.txt")
	x.must(err)
	self, _ := x.state().Node(n.id)
	alice := chat.Origin{By: key.User, Endpoint: "desk", Node: n.id, Incarnation: self.Incarnation, Trusted: true}
	upload := x.do(alice, &chat.UploadFile{Room: lobby.ID, Size: 4, SHA256: content.Sum[:], Extension: "txt"})
	checked := func(feed string) bool { return n.archives.Holdings(feed).UpTo >= upload.Offset }
	for feed := range copying {
		until(t, "the check of feed "+feed, func() bool { return checked(feed) })
	}
	until(t, "the check of feeds without copies", func() bool { return checked("posts") && checked("jsonl") })
	x.must(n.archives.WrongFiles())

	name := "files/" + upload.Result.File.Name("txt")
	for feed := range copying {
		x.must(os.Remove(filepath.Join(x.share, feed, name)))
	}
	for feed := range copying {
		want := fmt.Sprintf("feed %s: %s is missing: take it from a backup", feed, name)
		until(t, want, func() bool { return strings.Contains(fmt.Sprint(n.archives.WrongFiles()), want) })
	}
	if advice := fmt.Sprint(n.archives.WrongFiles()); strings.Contains(advice, "feed retire") {
		t.Errorf("copies are never retired, but the advice is: %s", advice)
	}
}
