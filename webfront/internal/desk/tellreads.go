package desk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// readWords has the words for privileged reads, by their route. The name of a feed or barrier follows them.
var readWords = map[string]string{
	"/messages":                     "Searched messages",
	"/messages/page":                "Searched messages",
	"/messages/unsearched":          "Listed the files that were not searched",
	"/rooms/{room}/messages":        "Searched messages",
	"/rooms/{room}/messages/remove": "Previewed a removal",
	"/rooms/{room}/conversation":    "Read a conversation",
	"/rooms/{room}/file":            "Downloaded a file",
	"/rooms/{room}/readers":         "Listed the readers",
	"/rooms/{room}/insiders":        "Made an insider list",
	"/rooms/{room}/past":            "Looked at the past of a room",
	"/review/items":                 "Listed review items",
	"/review/context":               "Read review items",
	"/review/items/{item}/file":     "Downloaded a file of a review item",
	"/activity":                     "Viewed the activity list",
	"/log/state":                    "Looked at the past of the pool",
	"/log/events":                   "Read the audit log",
	"/log/records":                  "Read the audit log without its texts",
	"/case":                         "Made an eDiscovery export",
	"/case/zip":                     "Made an eDiscovery export",
	"/case/count":                   "Counted an eDiscovery export",
	"/holds/{hold}/matter":          "Read the terms, marks and exports of the hold",
	"/data/export":                  "Exported data",
	"/content-policies/{policy}":    "Ran a trial of the content policy",
	"/backup":                       "Made a backup",
	"/walls":                        "Tried an information barrier on the past",
	"/walls/{wall}":                 "Reviewed the information barrier",
	"/walls/{wall}/proof":           "Made the report of the information barrier",

	"/supervisions/{supervision}/proof": "Made the report of the supervision",

	"/feeds/{feed}/replay":     "Replayed the feed",
	"/feeds/{feed}/replay/zip": "Replayed the feed",
	"/feeds/{feed}/proof":      "Began a proof of the feed",
	"/feeds/{feed}/proof/zip":  "Downloaded a proof of the feed",
	"/feeds/{feed}/texts":      "Got the texts for a proof of the feed",
	"/feeds/{feed}/stored":     "Read the stored files of the feed",
	"/feeds/{feed}/bucket":     "Read back the WORM storage of the feed",
}

// olderReadWords has the words for privileged reads from before format 0.4, by the right that they needed.
var olderReadWords = map[roles.Action]string{
	roles.MessageRead:   "Read messages or files",
	roles.MessageRemove: "Previewed a removal",
	roles.LogRead:       "Read or exported from the audit log",
	roles.DataExport:    "Exported data",
	roles.BackupRun:     "Made a backup",
	roles.FeedProve:     "Proved a feed",
	roles.WallRead:      "Made the report of an information barrier",
	roles.WallChange:    "Tried an information barrier on the past",
}

// ofRead puts a privileged read into words.
func (t *teller) ofRead(ctx context.Context, e *event.Envelope, read *event.AdminRead) (string, error) {
	scope := read.Disclosed
	if scope == nil {
		what := cmp.Or(olderReadWords[roles.Action(read.What)], "Read with the right "+read.What)
		if e.Erased {
			return what + "; the request was erased since", nil
		}
		return what + ": " + read.Filter, nil
	}
	if scope.Route == "/messages" && read.Listed { // it follows the record of its search
		return "Got excerpts of files from a search", nil
	}
	what := cmp.Or(readWords[scope.Route], "Read "+scope.Route)
	if scope.Name != "" {
		what += " " + quoted(scope.Name)
	}
	if scope.Route == "/case" || scope.Route == "/case/zip" {
		if !scope.Messages { // another record follows unless the export is refused
			what = "Asked for an eDiscovery export"
		} else if termsRecordOf(read) != 0 {
			what += " by terms"
		}
		if parametersOf(read).Get(WithholdMarked) == "false" {
			what += " that produces the messages which legal holds mark to withhold"
		}
	}
	what += sought(scope.Words, e.Erased)
	if scope.InFiles {
		what += ", also in the contents of files"
	}
	if len(scope.People) > 0 {
		what += ", about " + t.people(scope.People, e.At)
	}
	if len(scope.Conversations) > 0 {
		what += ", including any messages of others in " + t.countRooms(scope.Conversations)
	}
	isExport := (scope.Messages || scope.Files) && read.What != string(roles.MessageRead)
	switch {
	case isExport && len(scope.Rooms) == 0:
		return what + ", in all rooms", nil
	case isExport, len(scope.Rooms) > 1:
		rooms, err := t.roomNames(ctx, scope.Rooms)
		return what + ", in " + rooms, err
	}
	return what, nil
}

// countRooms counts direct conversations and other rooms apart. A record has all rooms in which its read has looked,
// whereas the verdict on an export counts only those in which it found something.
func (t *teller) countRooms(rooms []event.RoomID) string {
	direct := 0
	for _, id := range rooms {
		if room, _ := t.State.Room(id); room.Info.Direct != 0 {
			direct++
		}
	}
	var counts []string
	if direct > 0 {
		counts = append(counts, plain.Count(direct, "direct conversation"))
	}
	if others := len(rooms) - direct; others > 0 {
		counts = append(counts, plain.Count(others, "room"))
	}
	return strings.Join(counts, " and ")
}

// people names each of the people who had some addresses once, up to a time.
func (t *teller) people(addresses event.Tenures, asked event.Time) string {
	var list []event.Principal
	listed := map[event.Principal]bool{}
	for _, had := range addresses {
		who := t.actor(had.Address, cmp.Or(had.To, asked)).By
		if !listed[who] {
			listed[who] = true
			list = append(list, who)
		}
	}
	return t.names(list, t.State.At())
}

// roomNames lists the first of some rooms.
func (t *teller) roomNames(ctx context.Context, rooms []event.RoomID) (string, error) {
	const most = 10
	var names []string
	for _, id := range rooms[:min(len(rooms), most)] {
		_, name, err := t.room(ctx, id)
		if err != nil {
			return "", err
		}
		names = append(names, quoted(cmp.Or(name, string(id))))
	}
	slices.Sort(names)
	if len(rooms) > most {
		names = append(names, fmt.Sprintf("and %d more", len(rooms)-most))
	}
	return strings.Join(names, ", "), nil
}
