// Package lync reads what Microsoft's Persistent Chat Server has written: its compliance files, and the times and texts that these
// have in common with its database (package mgc). docs/spec/import-sources.md says what Microsoft documents of them,
// and what is inferred.
package lync

import (
	"strings"
	"time"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/xccos/content"
)

const (
	ticksAt1970    = 621_355_968_000_000_000
	ticksPerSecond = 10_000_000
)

// Time returns the time for .NET's ticks: 100 ns since the year 1, in UTC. It reports false outside the years 1990 to 2099, where
// the number must have another unit.
func Time(ticks int64) (time.Time, bool) {
	ticks -= ticksAt1970
	t := time.Unix(ticks/ticksPerSecond, ticks%ticksPerSecond*100).UTC()
	return t, t.Year() >= 1990 && t.Year() < 2100
}

// Ticks is the inverse of Time.
func Ticks(t time.Time) int64 { return t.UnixNano()/100 + ticksAt1970 }

// Doubts about a text, which is then kept as it is.
const (
	UnknownStory = "begins with [STORY], but not with a title and a line end; kept as plain text"
	UnknownLink  = "has an element <a> that is not read as a link; kept as plain text"
)

// SetText gives a message the title, text and links of a content. Its characters stay, except that CR LF becomes LF. The links to
// files are returned instead, because only the caller knows whether the files are at hand. So are the doubts.
func SetText(m *exportformat.Message, text string) (files []event.Link, doubts []string) {
	m.Text = strings.ReplaceAll(text, "\r\n", "\n")
	m.ByAdmin = m.Text == chat.DefaultReplacement
	links := content.Links(m.Text)
	for _, l := range links {
		if l.Kind == event.LinkFile {
			files = append(files, l)
		} else {
			m.Links = append(m.Links, exportformat.Link{Kind: l.Kind, URI: l.URI, Name: l.Name})
		}
	}
	if strings.Count(m.Text, "</a>")+strings.Count(m.Text, "</A>") > len(links) {
		doubts = append(doubts, UnknownLink)
	}
	if m.Title != "" || !strings.HasPrefix(m.Text, "[STORY]") {
		return files, doubts
	}
	title, body := content.Split(m.Text)
	if title == "" || body == "" || len(title) > chat.MaxNameBytes || strings.ContainsFunc(title, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return files, append(doubts, UnknownStory)
	}
	m.Title, m.Text = title, body
	return files, doubts
}
