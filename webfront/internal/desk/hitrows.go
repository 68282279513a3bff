package desk

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
)

// HitRows returns the hits of a search for a CSV file. The first row is the head.
func HitRows(hits []SearchHit, withExcerpts bool) [][]string {
	rows := [][]string{{
		"Posted (UTC)", "Room", "Room id", "Message", "Author", "Address", "Kind", "Title", "Text", "Files",
		"Other content", "Edit of", "Earlier version", "Hidden",
	}}
	if withExcerpts {
		rows[0] = append(rows[0], "Found in files")
	}
	for _, hit := range hits {
		var files []string
		for _, file := range hit.Files {
			files = append(files, file.Name)
		}
		more := hit.More
		if len(hit.Originals) > 0 {
			more = append(slices.Clip(more), "forwards "+adminapi.DescribeOriginals(hit.Originals))
		}
		row := []string{
			second(hit.At), hit.RoomName, string(hit.Room), idCell(hit.ID), hit.Name, hit.By.Address(),
			cmp.Or(hit.Kind, "message"), hit.Title, cmp.Or(hit.AsRead, hit.Text), strings.Join(files, "\n"),
			strings.Join(more, "\n"), idCell(hit.Replaces), yesCell(hit.Earlier), yesCell(hit.Hidden),
		}
		if withExcerpts {
			var excerpts []string
			for _, excerpt := range hit.Excerpts {
				excerpts = append(excerpts, excerpt.Name+": "+excerpt.Text)
			}
			row = append(row, strings.Join(excerpts, "\n"))
		}
		rows = append(rows, row)
	}
	return rows
}

func idCell(id uint64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatUint(id, 10)
}

func yesCell(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}
