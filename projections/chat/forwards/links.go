package forwards

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/text/rtf"
	"parley/internal/text/spans"
	"parley/log/event"
)

// MaxTargets is how many links of a new message are recorded. The web client previews the first few of the same list.
const MaxTargets = 100

// Target is the message that a link names. ID can be that of any version.
type Target struct {
	Room event.RoomID
	ID   uint64
}

// address is the form of a link to a message. The host does not matter, because a pool has several addresses, and the
// id of the room is unique. linksToMessages in webfront/page/client/messages/linked.js must accept the same.
const address = `(?i:https?)://[^/?#\s]+/?#([\da-f-]{36})/([1-9]\d{0,14})`

var (
	wholeAddress = regexp.MustCompile(`^` + address + `$`)
	addressInRTF = regexp.MustCompile(address + `\b`)
)

// Targets returns the messages that a message links to, each once. Those of its text come first, in their order.
func Targets(m *event.ChatMessage) []Target {
	var found [][]string
	for _, text := range []string{m.Text, m.Title} {
		if !mayHaveAddress(text) { // nearly all texts
			continue
		}
		for _, span := range spans.Parse(text, nil) {
			if span.Type == spans.Link {
				found = append(found, wholeAddress.FindStringSubmatch(span.URL))
			}
		}
	}
	for _, link := range m.Links {
		if mayHaveAddress(link.URI) {
			found = append(found, wholeAddress.FindStringSubmatch(link.URI))
		}
	}
	if mayHaveAddress(m.RTF) { // the source has the addresses behind labels
		found = slices.Concat(found, addressInRTF.FindAllStringSubmatch(m.RTF+"\n"+rtf.Words(m.RTF), -1))
	}
	if len(found) == 0 {
		return nil
	}
	var targets []Target
	seen := map[Target]bool{}
	for _, parts := range found {
		if parts == nil {
			continue
		}
		id, _ := strconv.ParseUint(parts[2], 10, 64) // it has at most 15 digits
		if target := (Target{event.RoomID(strings.Clone(parts[1])), id}); !seen[target] {
			seen[target] = true
			targets = append(targets, target)
		}
	}
	return targets
}

// FirstTargets is Targets up to MaxTargets.
func FirstTargets(m *event.ChatMessage) []Target {
	all := Targets(m)
	return all[:min(len(all), MaxTargets)]
}

func mayHaveAddress(text string) bool {
	_, rest, found := strings.Cut(text, "#")
	return found && strings.Contains(rest, "/")
}
