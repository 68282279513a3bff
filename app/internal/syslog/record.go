package syslog

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"

	"parley/log/event"
)

// The facility and the severities of RFC 5424, section 6.2.1.
const (
	facilityLogAudit = 13
	severityWarning  = 4
	severityNotice   = 5
	severityInfo     = 6
)

// Limits of a message.
const (
	defaultMessageBytes = 8000 // rsyslog cuts messages after 8,096 bytes unless it is configured otherwise
	leastMessageBytes   = 2048 // every receiver must take that many (RFC 5425, section 4.3.1)
	mostMessageBytes    = 1 << 20
	maxListEntries      = 100
	maxHostname         = 255
	maxMessageID        = 32
)

// position says where a record belongs in what a SIEM receives.
type position struct {
	pool     string
	feed     string
	timeline uint64
	previous event.Offset // of the feed's record before this one; 0: this is the first
}

// record is the JSON object in a message.
type record struct {
	Pool     string          `json:"pool"`
	Feed     string          `json:"feed"`
	Offset   event.Offset    `json:"offset"`
	Timeline uint64          `json:"timeline,omitempty"`
	Previous event.Offset    `json:"previous"`
	At       string          `json:"at"`
	Kind     string          `json:"kind"`
	By       event.Principal `json:"by"`
	Node     event.NodeID    `json:"node,omitempty"`
	Room     event.RoomID    `json:"room,omitempty"`
	Command  string          `json:"command,omitempty"`
	Details  map[string]any  `json:"details,omitempty"`
	Omitted  int             `json:"omitted,omitempty"` // entries of lists, and fields, that did not fit
	Erased   bool            `json:"erased,omitempty"`
}

// format returns the RFC 5424 message for an event, in printable ASCII. Long lists are shortened until it fits into
// maxBytes. If it does not fit without them either, it has no details.
func format(e *event.Envelope, at position, maxBytes int) (string, error) {
	header := fmt.Sprintf("<%d>1 %s %s parley - %s - ",
		facilityLogAudit*8+severity(e.Kind()),
		e.At.UTC().Format("2006-01-02T15:04:05.000000Z"),
		headerField(string(e.Node), maxHostname),
		headerField(e.Kind().String(), maxMessageID))
	r := record{
		Pool: at.pool, Feed: at.feed, Offset: e.Offset, Timeline: at.timeline, Previous: at.previous,
		At:   e.At.String(),
		Kind: e.Kind().String(), By: e.By, Node: e.Node, Room: e.Room, Erased: e.Erased && !e.Kind().SecretBody(),
	}
	if !e.Command.IsZero() {
		r.Command = hex.EncodeToString(e.Command[:])
	}
	for entries := maxListEntries; ; entries /= 2 {
		r.Details, r.Omitted = details(e.Event, entries)
		if message, err := r.message(header); err != nil || len(message) <= maxBytes {
			return message, err
		}
		if entries == 0 {
			r.Details, r.Omitted = nil, r.Omitted+len(r.Details)
			return r.message(header)
		}
	}
}

func (r *record) message(header string) (string, error) {
	object, err := json.Marshal(r)
	return header + escapeToASCII(string(object)), err
}

func severity(kind event.Kind) int {
	switch {
	case strings.HasSuffix(kind.String(), "_refused"):
		return severityWarning
	case kind == event.KindSignedIn, kind == event.KindSignedOut:
		return severityInfo
	default:
		return severityNotice
	}
}

// headerField returns a text as a field of the header: printable ASCII without spaces, or "-" if it is empty.
func headerField(text string, maxBytes int) string {
	text = strings.Map(func(r rune) rune {
		if r <= ' ' || r > '~' {
			return '_'
		}
		return r
	}, text)
	return cmp.Or(text[:min(len(text), maxBytes)], "-")
}

// escapeToASCII escapes the characters of a JSON text that are not printable ASCII. No receiver can then take one for
// the end of a line, and the message needs no byte order mark.
func escapeToASCII(object string) string {
	var out strings.Builder
	for _, r := range object {
		if r < unicode.MaxASCII {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.String()
}
