package proof

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"

	"parley/log/event"
)

// ErrTooOld says that a later version of parley has written what is checked. It is no sign of an alteration.
var ErrTooOld = errors.New("this program is too old to check that; use a newer parley-verify")

// formatName matches the names of formats, also those of later versions.
var formatName = regexp.MustCompile(`^parley-[a-z]{1,20}/[1-9][0-9]{0,8}$`)

// formatOf returns the field format of a file of JSON, whatever other fields it has; "" if there is none.
func formatOf(b []byte) string {
	var v struct {
		Format string `json:"format"`
	}
	if json.Unmarshal(b, &v) != nil {
		return ""
	}
	return v.Format
}

// newer returns ErrTooOld if a file has a format of parley that is not among the known ones.
func newer(name string, b []byte, known []string) error {
	if f := formatOf(b); formatName.MatchString(f) && !slices.Contains(known, f) {
		return fmt.Errorf("%s has the format %q: %w", name, f, ErrTooOld)
	}
	var v struct{ Case struct{ Page string } }
	if json.Unmarshal(b, &v) == nil && formatName.MatchString(v.Case.Page) &&
		!slices.Contains(pageFormats, v.Case.Page) {
		return fmt.Errorf("%s has a page of the format %q: %w", name, v.Case.Page, ErrTooOld)
	}
	return nil
}

// versions reads the names of the formats before all else, because a later version may change any other file. If it returns
// false there is a finding or an error.
func (v *verifier) versions() (ok bool, err error) {
	for _, f := range []struct {
		name  string
		limit int64
		known []string
	}{{FileProof, maxProof, formats}, {FileKeys, maxKeys, keyFormats}} {
		b, err := readSmall(v.dir, f.name, f.limit)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errLong) {
			continue // its own check says so
		}
		if err != nil {
			return false, err
		}
		if err := newer(f.name, lines(b), f.known); err != nil {
			v.tooOld(f.name, err)
			return false, nil
		}
	}
	return true, nil
}

// newerEvent returns ErrTooOld for an event that this version does not know in full.
func newerEvent(e *event.Head) error {
	return fmt.Errorf("event %d (%s) is of a kind, or has fields, that a later version has added: %w", e.Offset, e.Kind(), ErrTooOld)
}

// tooOld replaces the findings: a later version may have written the files in another way.
func (v *verifier) tooOld(where string, err error) {
	v.report.Findings, v.report.TooOld = nil, true
	v.find(where, "%v", err)
}

// needs07 says that a proof has an event whose kind or field is new in 0.7. Its cover then asks for that verifier.
type needs07 bool

// note notes an event that every verifier must know in full, with those of its parts that the proof has.
func (n *needs07) note(e *event.Head) { *n = *n || event.Since(e.Event) == event.Format07 }
