package proof

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
)

// ErrTooOld says that what is checked claims to be from a later version of parley. Only such a version can tell
// whether it is altered.
var ErrTooOld = errors.New("this program is too old to check that; use a newer parley-verify")

// What the names of formats, kinds and features look like, also in later versions.
var (
	formatName  = regexp.MustCompile(`^parley-[a-z]{1,20}/[1-9][0-9]{0,8}$`)
	featureName = regexp.MustCompile(`^[\w./-]{1,64}$`)
)

// headOf returns the format, the kind and the features in a file of JSON, whatever other fields it has.
func headOf(b []byte) *Proof {
	var head struct {
		Format   string
		Kind     Kind
		Features []Feature
	}
	_ = json.Unmarshal(b, &head) // a field that cannot be read stays empty, and the full check of the file reports it
	return &Proof{Format: head.Format, Kind: head.Kind, Features: head.Features}
}

// newerFormat returns ErrTooOld if a file has a format of parley that is not among the known ones.
func newerFormat(name, format string, known []string) error {
	if formatName.MatchString(format) && !slices.Contains(known, format) {
		return fmt.Errorf("%s has the format %q: %w", name, format, ErrTooOld)
	}
	return nil
}

// newerKeys returns ErrTooOld if a later version has written keys.json.
func newerKeys(b []byte) error { return newerFormat(FileKeys, headOf(b).Format, keyFormats) }

// newerProof returns ErrTooOld if proof.json has a format, a kind or features that this version does not know.
func newerProof(b []byte) error {
	p := headOf(b)
	if p.Format != Format {
		var v struct{ Case struct{ Page string } }
		if json.Unmarshal(b, &v) == nil && formatName.MatchString(v.Case.Page) &&
			!slices.Contains(pageFormats, v.Case.Page) {
			return fmt.Errorf("%s has a page of the format %q: %w", FileProof, v.Case.Page, ErrTooOld)
		}
		return newerFormat(FileProof, p.Format, slices.Collect(maps.Keys(oldFormats)))
	}
	if _, isKnown := signedFilesOfKinds[p.Kind]; !isKnown && featureName.MatchString(string(p.Kind)) {
		return fmt.Errorf("%s is of the kind %q: %w", FileProof, p.Kind, ErrTooOld)
	}
	const maxNamed = 20
	var lacking []string
	for _, name := range p.Features {
		if _, isKnown := ruleOf(name); !isKnown && featureName.MatchString(string(name)) && len(lacking) < maxNamed {
			lacking = append(lacking, strconv.Quote(string(name)))
		}
	}
	if len(lacking) > 0 {
		return fmt.Errorf("%s requires the feature %s: %w", FileProof, strings.Join(lacking, " and "), ErrTooOld)
	}
	return nil
}

// versions reads the formats and features before all else, because a later version may change any other file. If it
// returns false there is a finding or an error.
func (v *verifier) versions() (ok bool, err error) {
	for _, f := range []struct {
		name  string
		limit int64
		newer func([]byte) error
	}{{FileProof, maxProof, newerProof}, {FileKeys, maxKeys, newerKeys}} {
		b, err := readSmall(v.dir, f.name, f.limit)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errLong) {
			continue // its own check says so
		}
		if err != nil {
			return false, err
		}
		if err := f.newer(lines(b)); err != nil {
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
