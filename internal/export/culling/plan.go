// Package culling defines how an eDiscovery export leaves out single messages: those without a hit for its terms, which
// it only lists, and those that it withholds for a reason, such as privilege. The package is a part of the proof format
// (docs/spec/proof.md), so the server and parley-verify both use it. It does not choose the messages.
package culling

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/log/event"
)

// Plan says which messages of its scope an export does not produce. The pool signs it in proof.json. Each version of a
// message has an offset of its own. Offsets that are not those of messages in the scope do no harm.
type Plan struct {
	Terms  string `json:"terms,omitempty"`  // one query; empty: the export is not by terms, and lists nothing
	Around int    `json:"around,omitempty"` // how many messages are produced on either side of a hit
	// Listed has the messages that the export lists without their texts, unless they are in Withheld. See AllExcept.
	Listed   Ranges     `json:"listed,omitempty"`
	Withheld []Withheld `json:"withheld,omitempty"` // ascending
	// Unselected has the withheld messages outside the scope that the export would show otherwise, ascending.
	Unselected []Unselected `json:"withheld_unselected,omitempty"`

	// SealedKinds has the kinds of events with other texts that can quote a message, such as topics. See Sieve.Seals.
	SealedKinds []string `json:"sealed_kinds,omitempty"`

	// SearchedFiles says that the terms were also searched in the contents of files. UnreadFiles is then the number of
	// files in the scope that the pool had not wholly read.
	SearchedFiles bool `json:"searched_files,omitempty"`
	UnreadFiles   int  `json:"unread_files,omitempty"`
	// Unread has these files, ascending by offset, while the export is written. The proof has them in FileUnsearched.
	Unread []UnreadFile `json:"-"`
}

// AboutFiles says whether the terms were searched in the contents of files.
func (p *Plan) AboutFiles() string {
	if !p.SearchedFiles {
		return "The contents of attachments were not searched for the terms."
	}
	return fmt.Sprintf("According to the server, the contents of attachments were searched too. "+
		"Attachments that it had not wholly read, such as scans: %d.", p.UnreadFiles)
}

// Withheld is a message that an export withholds.
type Withheld struct {
	Offset event.Offset `json:"offset"`
	Reason string       `json:"reason"`
}

// Unselected is a withheld original of a forward, or a withheld further version. The proof lacks its event.
type Unselected struct {
	Offset    event.Offset    `json:"offset"`
	Room      event.RoomID    `json:"room"`
	RoomName  string          `json:"room_name,omitempty"` // empty for a direct conversation
	MessageID uint64          `json:"message_id"`
	VersionOf uint64          `json:"version_of,omitempty"`
	By        event.Principal `json:"by"`
	At        event.Time      `json:"at"` // of the posting
	Reason    string          `json:"reason"`
}

// Fate is what an export does with a message of its scope.
type Fate int

// The values of Fate.
const (
	IsProduced Fate = iota
	IsListed
	IsWithheld
)

// Fate returns what the export does with the message at an offset. p may be nil.
func (p *Plan) Fate(message event.Offset) Fate {
	switch {
	case p == nil:
		return IsProduced
	case p.Reason(message) != "":
		return IsWithheld
	case event.OffsetRanges(p.Listed).Has(message):
		return IsListed
	}
	return IsProduced
}

// Reason returns why the message at an offset is withheld, or "" if it is not.
func (p *Plan) Reason(message event.Offset) string {
	byOffset := func(w Withheld, offset event.Offset) int { return cmp.Compare(w.Offset, offset) }
	i, found := slices.BinarySearchFunc(p.Withheld, message, byOffset)
	if !found {
		return ""
	}
	return p.Withheld[i].Reason
}

// maxRanges keeps proof.json below the size that a verifier reads.
const maxRanges = 1_500_000

// Check returns an error if the plan is malformed.
func (p *Plan) Check() error {
	switch {
	case p.Terms == "" && len(p.Withheld)+len(p.Unselected) == 0:
		return errors.New("there are neither terms nor withheld messages")
	case p.Terms == "" && (len(p.Listed) > 0 || p.Around != 0):
		return errors.New("only an export by terms can list messages")
	case !utf8.ValidString(p.Terms) || p.Around < 0:
		return errors.New("the terms are not UTF-8, or the number of messages around a hit is negative")
	case p.SearchedFiles && p.Terms == "", p.UnreadFiles < 0, p.UnreadFiles > 0 && !p.SearchedFiles:
		return errors.New("only an export by terms can search files, and count those that it could not read")
	case len(p.Listed) > maxRanges:
		return fmt.Errorf("the terms produce more than %d separate messages; export shorter periods", maxRanges)
	}
	var before event.Offset
	for _, listed := range p.Listed {
		if listed.First <= before || listed.Last < listed.First {
			return errors.New("the ranges of the listed messages do not ascend")
		}
		before = listed.Last
	}
	before = 0
	for _, withheld := range p.Withheld {
		if withheld.Offset <= before {
			return errors.New("the withheld messages do not ascend")
		}
		if strings.TrimSpace(withheld.Reason) == "" || !utf8.ValidString(withheld.Reason) {
			return fmt.Errorf("the withheld message at event %d has no reason in UTF-8", withheld.Offset)
		}
		before = withheld.Offset
	}
	return nil
}

// Ranges are ascending ranges of offsets. In JSON each is a string such as "17-42", because there can be a million.
type Ranges []event.OffsetRange

// AllExcept returns the ranges with all offsets from 1 to last, except for some ascending ones. If Plan.Listed is made
// in this way, a message that nobody has looked at is not produced.
func AllExcept(produced []event.Offset, last event.Offset) (ranges Ranges) {
	next := event.Offset(1)
	for _, offset := range produced {
		if end := min(offset-1, last); next <= end {
			ranges = append(ranges, event.OffsetRange{First: next, Last: end})
		}
		next = offset + 1
	}
	if next <= last {
		ranges = append(ranges, event.OffsetRange{First: next, Last: last})
	}
	return ranges
}

// MarshalJSON implements json.Marshaler.
func (r Ranges) MarshalJSON() ([]byte, error) {
	texts := make([]string, len(r))
	for i := range r {
		texts[i] = fmt.Sprintf("%d-%d", r[i].First, r[i].Last)
	}
	return json.Marshal(texts)
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *Ranges) UnmarshalJSON(data []byte) error {
	var texts []string
	if err := json.Unmarshal(data, &texts); err != nil {
		return err
	}
	ranges := make(Ranges, len(texts))
	for i, text := range texts {
		if _, err := fmt.Sscanf(text, "%d-%d", &ranges[i].First, &ranges[i].Last); err != nil {
			return fmt.Errorf("%.50q is not a range of offsets", text)
		}
	}
	*r = ranges
	return nil
}
