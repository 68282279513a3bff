package desk

import (
	"fmt"
	"strconv"
	"strings"
)

// ways has the ways in words.
var ways = map[Way]string{Wrote: "wrote it", Uploaded: "uploaded it", Live: "live, in the room", History: "in the history", Searched: "by a search",
	Download: "downloaded", Looked: "as an administrator", CouldRead: "could read", Entered: "came into the room",
	Mentions: "among their mentions", Threads: "among their threads",
	Excerpt:     "an excerpt of a file",
	ThroughFeed: "through a feed", ThroughAccount: "through another account"}

// second makes a time that spreadsheets read.
func second(at string) string { return strings.Replace(at[:len("2006-01-02T15:04:05")], "T", " ", 1) }

// ReaderRows returns readers as a table with a head.
func ReaderRows(all []Reader) [][]string {
	rows := [][]string{
		{"Name", "Address", "How", "Certain", "First (UTC)", "Last (UTC)", "Times", "Versions", "Purpose", "Via"},
	}
	for i := range all {
		r := &all[i]
		purpose := r.Purpose
		if r.Erased {
			purpose += "(the question and any purpose were erased)"
		}
		rows = append(rows, []string{r.Name, r.By.Address(), ways[r.Way], certain(r.Perhaps), second(r.First),
			second(r.Last), strconv.Itoa(r.Times), strings.Trim(fmt.Sprint(r.Versions), "[]"), purpose, r.Via})
	}
	return rows
}

// InsiderRows returns an insider list as a table with a head.
func InsiderRows(all []Insider) [][]string {
	rows := [][]string{{"Name", "Address", "What", "From (UTC)", "To (UTC)", "Why", "Times", "Certain", "Via"}}
	for i := range all {
		r, to, times := &all[i], "", ""
		if r.To != "" {
			to = second(r.To)
		}
		if r.Times > 0 {
			times = strconv.Itoa(r.Times)
		}
		rows = append(rows, []string{r.Name, r.By.Address(), ways[r.What], second(r.From), to, r.Why, times,
			certain(r.Perhaps), r.Via})
	}
	return rows
}

// DeedRows returns deeds as a table with a head.
func DeedRows(all []Deed) [][]string {
	rows := [][]string{
		{"Time (UTC)", "Name", "Address", "What", "More of the kind", "Room", "Why", "Event", "Via", "Approved by"},
	}
	for i := range all {
		d, approver := &all[i], ""
		if d.Approver != nil {
			approver = d.Approver.By.Address()
		}
		rows = append(rows, []string{second(d.At), d.Name, d.By.Address(), d.What, strconv.Itoa(d.More), d.RoomName,
			d.Why, fmt.Sprint(d.Offset), d.Via, approver})
	}
	return rows
}

func certain(perhaps bool) string {
	if perhaps {
		return "no"
	}
	return "yes"
}
