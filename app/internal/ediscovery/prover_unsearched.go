package ediscovery

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/front/filesearch"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// unreadFilesOf returns the function for choose.Request.Unread, or nil if the terms are not searched in files.
func unreadFilesOf(terms adminapi.CaseTerms) func(*event.ChatMessage) []culling.UnreadFile {
	if !terms.SearchesFiles() {
		return nil
	}
	return func(m *event.ChatMessage) (unread []culling.UnreadFile) {
		for _, link := range m.Links {
			if link.Kind != event.LinkFile {
				continue
			}
			if reason := terms.WhyUnsearched(link); reason != "" {
				unread = append(unread,
					culling.UnreadFile{File: filesearch.FileOf(link), Name: link.Name, Size: link.Size, Reason: reason})
			}
		}
		return unread
	}
}

// describeUnread counts some files by their reasons, or returns "" if there are none.
func describeUnread(files []culling.UnreadFile) string {
	if len(files) == 0 {
		return ""
	}
	counts := map[string]int{}
	for i := range files {
		counts[files[i].Reason]++
	}
	var reasons []string
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		reasons = append(reasons, fmt.Sprintf("%s: %d", reason, counts[reason]))
	}
	return fmt.Sprintf("the terms could not be searched in all the contents of %s (%s). `parley message unsearched` "+
		"lists such files", plain.Count(len(files), "file"), strings.Join(reasons, "; "))
}

// unsearchedOf returns the unread files of a plan, which may be nil, for the count of an export.
func unsearchedOf(state *chat.State, plan *culling.Plan) (files []adminapi.UnsearchedFile) {
	if plan == nil {
		return nil
	}
	for i := range plan.Unread {
		f := &plan.Unread[i]
		room, _ := state.Room(f.Room)
		by, _ := state.Author(f.By, f.At)
		files = append(files, adminapi.UnsearchedFile{Name: f.Name, File: f.File, Size: f.Size, Reason: f.Reason,
			Room: f.Room, RoomName: room.Info.Name, MessageID: f.MessageID, By: by, At: f.At.String()})
	}
	return files
}
