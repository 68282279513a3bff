package log

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"golang.org/x/mod/semver"

	"parley/log/event"
)

// The format row says which releases may open the log. Releases up to 0.3 know only version 1 of that row. They refuse
// version 2 as written by a newer version, before they meet events that they would take for damage. The row changes in
// the same atomic write as the entries that need it, so no crash separates the two.

// rowRequires is the version of a format row that has requirements.
const rowRequires = 2

// requirement says that the log needs a release, such as v0.4, from an entry on.
type requirement struct {
	from    event.Index
	release string
}

// requirements are in the order of their releases.
type requirements []requirement

// upTo returns the oldest release that can read the entries up to an index. It is empty if none is required.
func (all requirements) upTo(last event.Index) string {
	for _, r := range slices.Backward(all) {
		if r.from <= last {
			return r.release
		}
	}
	return ""
}

// with adds a requirement, unless that release or a later one is required already.
func (all requirements) with(r requirement) requirements {
	if len(all) > 0 && semver.Compare(all[len(all)-1].release, r.release) >= 0 {
		return all
	}
	return append(all, r)
}

func (all requirements) row() []byte {
	row := append(beginRow(len(formatName)), formatName...)
	for _, r := range all {
		row[0] = rowRequires
		row = binary.BigEndian.AppendUint64(row, uint64(r.from))
		row = append(row, byte(len(r.release)))
		row = append(row, r.release...)
	}
	return seal(formatKey, row)
}

func parseFormatRow(row []byte) (requirements, error) {
	version, payload, err := openUpTo(formatKey, row, rowRequires)
	if err != nil {
		return nil, err
	}
	name, rest := payload, []byte(nil)
	if version == rowRequires && len(payload) > len(formatName) {
		name, rest = payload[:len(formatName)], payload[len(formatName):]
	}
	if string(name) != formatName {
		return nil, fmt.Errorf("the directory has data of the format %q, not a log: %w", payload, event.ErrCorrupt)
	}
	const fixed = 8 + 1 // the index, and the length of the release
	var all requirements
	for len(rest) > 0 {
		if len(rest) < fixed || len(rest) < fixed+int(rest[fixed-1]) {
			return nil, fmt.Errorf("the record of the log's format is too short: %w", event.ErrCorrupt)
		}
		end := fixed + int(rest[fixed-1])
		all = append(all, requirement{event.Index(binary.BigEndian.Uint64(rest)), string(rest[fixed:end])})
		rest = rest[end:]
	}
	return all, nil
}

// checkFormatRow refuses a store that is no log, or that needs a later release than this one.
func checkFormatRow(row []byte) error {
	all, err := parseFormatRow(row)
	for _, r := range all {
		if !event.Supported(r.release) {
			return fmt.Errorf("its data needs parley %s: %w", r.release[1:], ErrVersion)
		}
	}
	return err
}

func (l *Log) requirements() (requirements, error) {
	row, found, err := getRow(dbOf(l), formatKey)
	if err != nil || !found {
		return nil, err
	}
	return parseFormatRow(row)
}

// putRequirements adds to a batch what its new entries require. The caller holds l.appending.
func putRequirements(l *Log, b *pebble.Batch, entries []*entry) error {
	var added requirements
	for _, e := range entries {
		for i := range e.envelopes {
			if release := event.OldestRelease(e.envelopes[i].Event); release != "" {
				added = append(added, requirement{e.index, release})
			}
		}
	}
	if len(added) == 0 {
		return nil
	}
	all, err := l.requirements()
	if err != nil {
		return err
	}
	for _, r := range added {
		all = all.with(r)
	}
	return b.Set(formatKey, all.row(), nil)
}

// dropRequirements makes a batch that removes the entries from an index on also remove what they required: an upgrade
// whose last step was never committed can still be taken back. The caller holds l.appending.
func dropRequirements(l *Log, b *pebble.Batch, from event.Index) error {
	all, err := l.requirements()
	if err != nil {
		return err
	}
	before := len(all)
	kept := slices.DeleteFunc(all, func(r requirement) bool { return r.from >= from })
	if len(kept) == before {
		return nil
	}
	return b.Set(formatKey, kept.row(), nil)
}

// OldestRelease returns the oldest release that may read the entries up to an index, such as v0.4. It is empty if the
// log does not refuse any release.
func (l *Log) OldestRelease(upTo event.Index) (string, error) {
	if err := l.enter(); err != nil {
		return "", err
	}
	defer l.leave()
	all, err := l.requirements()
	return all.upTo(upTo), err
}

// RequireFormat records that the committed entries have a format, such as event.Format04. Append records that by
// itself. This call repairs a log in which an earlier release has stored the event that raised the format.
func (l *Log) RequireFormat(format string) error {
	if err := l.enterWrite(); err != nil {
		return err
	}
	defer l.leave()
	l.appending.Lock()
	defer l.appending.Unlock()
	all, err := l.requirements()
	release := event.OldestRelease(&event.FormatRaised{Format: format})
	if err != nil || release == "" {
		return err
	}
	next := all.with(requirement{l.Head().Index, release})
	if len(next) == len(all) {
		return nil
	}
	b := dbOf(l).NewBatch()
	defer releaseBatch(l, b)
	if err := b.Set(formatKey, next.row(), nil); err != nil {
		return err
	}
	return submitBatch(l, b, nil, true)
}
