package lostchanges

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/text/userinput"
	"parley/log/event"
)

// line has the fields of an event that the comparison needs.
type line struct {
	head
	Enabled bool
	Origin  struct{ Off bool }
	Reason  event.SignOutReason
	Days    uint64
	Room    string
	Type    event.FactorType

	Kept, Lost []event.NodeID
	IDFloor    uint64 `json:"id_floor"`
}

// beginsTimeline reports whether the event is a restore, a rollback or a recovery, and does not just extend a loss.
func (e *line) beginsTimeline() bool {
	recovered := event.PoolRecovered{Kept: e.Kept, Lost: e.Lost, IDFloor: e.IDFloor}
	return e.Kind == event.KindPoolRecovered.String() && !recovered.ExtendsLoss()
}

// head has the fields that the events of all kinds have.
type head struct {
	Offset              event.Offset
	Timeline            uint64
	RolledBack          bool `json:"rolled_back"`
	At, Kind, By, Chain string
	Implied             bool // the line has the offset of the one before
}

var errNoEvent = errors.New("it is not an event: offset, kind or chain is missing")

func parseLine(raw []byte) (*line, error) {
	e := new(line)
	err := json.Unmarshal(raw, e)
	if errors.As(err, new(*json.UnmarshalTypeError)) { // another kind may use a name for a field of another type
		err = json.Unmarshal(raw, &e.head)
	}
	switch {
	case err != nil:
		return e, fmt.Errorf("it is not a whole event in JSON: %w", err)
	case e.Offset == 0 || e.Kind == "" || e.Chain == "":
		return e, errNoEvent
	}
	return e, nil
}

// Damage is the part of a file that could not be read.
type Damage struct {
	File    string `json:"file"`
	Lines   int    `json:"lines"`
	Problem string `json:"problem"` // the first one
}

// archiveName matches the files of a jsonl feed, also after they were copied, renamed or compressed.
var archiveName = regexp.MustCompile(`(?i)\.(jsonl|ndjson)(\W|$)`)

// readArchive passes each event in the files at some paths to add.
func (r *Report) readArchive(ctx context.Context, paths []string, add func(*line, []byte)) error {
	r.Skipped, r.Damaged = []string{}, []Damage{}
	events := 0
	for _, path := range paths {
		names, err := r.filesAt(path)
		if err != nil {
			return err
		}
		for _, name := range reaching(names, r.readsFrom) {
			if err := ctx.Err(); err != nil {
				return err
			}
			read, damage := readFile(name, add)
			events += read
			r.Files++
			if damage.Problem != "" {
				r.Damaged = append(r.Damaged, damage)
			}
		}
	}
	const advice = "give the directory of a feed with the adapter jsonl, or its files"
	switch {
	case events > 0:
		return nil
	case len(r.Damaged) > 0:
		return fmt.Errorf("%s: %s; %s", r.Damaged[0].File, r.Damaged[0].Problem, advice)
	}
	return fmt.Errorf("%s has no events in .jsonl files; %s", strings.Join(paths, ", "), advice)
}

// lastInName matches the offset of the last event in the name of a feed's file.
var lastInName = regexp.MustCompile(`-\d{20}-(\d{20})[-.]`)

// reaching leaves out the files whose names say that they end before an offset, except for the last ones of them.
func reaching(names []string, from event.Offset) []string {
	endOf := func(name string) event.Offset {
		match := lastInName.FindStringSubmatch(filepath.Base(name))
		if match == nil {
			return math.MaxUint64
		}
		last, _ := strconv.ParseUint(match[1], 10, 64) // too large a number becomes the largest
		return event.Offset(last)
	}
	var lastBefore event.Offset
	for _, name := range names {
		if end := endOf(name); end < from {
			lastBefore = max(lastBefore, end)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return endOf(name) < lastBefore })
}

// filesAt returns the archive files in a directory and below it, or the path itself if it is a file.
func (r *Report) filesAt(path string) (names []string, err error) {
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return []string{path}, err
	}
	err = fs.WalkDir(os.DirFS(path), ".", func(relative string, entry fs.DirEntry, err error) error {
		if err != nil || relative == "." {
			return err
		}
		name := filepath.Join(path, relative)
		hidden := strings.HasPrefix(entry.Name(), ".")
		switch {
		case entry.IsDir() && (hidden || entry.Name() == "lost+found"):
			return fs.SkipDir
		case entry.IsDir() || hidden || isSharedFile(name):
		case archiveName.MatchString(entry.Name()):
			names = append(names, name)
		default:
			r.Skipped = append(r.Skipped, name)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list %s: %w", path, err)
	}
	return names, nil
}

// isSharedFile reports whether a file is a feed's copy of what a user has shared. It could imitate events.
func isSharedFile(name string) bool {
	id, _, _ := strings.Cut(filepath.Base(name), ".")
	return event.IsGUID(strings.ToLower(id))
}

// readFile passes the events of a file to add, and returns their number.
func readFile(name string, add func(*line, []byte)) (events int, damage Damage) {
	damage.File = name
	fail := func(err error) {
		if damage.Lines++; damage.Problem == "" {
			damage.Problem = err.Error()
		}
	}
	file, err := os.Open(name)
	if err != nil {
		fail(err)
		return 0, damage
	}
	defer file.Close()
	lines, err := openText(file)
	for number := 1; err == nil; number++ {
		var raw []byte
		raw, err = lines.ReadBytes('\n')
		if raw = bytes.TrimSpace(raw); len(raw) == 0 {
			continue
		}
		if e, bad := parseLine(raw); bad != nil {
			fail(fmt.Errorf("line %d: %w", number, bad))
		} else if !e.Implied {
			events++
			add(e, raw)
		}
	}
	if !errors.Is(err, io.EOF) {
		fail(fmt.Errorf("the rest cannot be read: %w", err))
	}
	return events, damage
}

// openText returns the text of a file that may be compressed, and may have been saved again by an editor.
func openText(file io.Reader) (*bufio.Reader, error) {
	buffered := bufio.NewReader(file)
	var content io.Reader = buffered
	if magic, _ := buffered.Peek(2); bytes.Equal(magic, []byte{0x1f, 0x8b}) { // an error shows in the next read
		unpacked, err := gzip.NewReader(buffered)
		if err != nil {
			return nil, err
		}
		content = unpacked
	}
	text, err := userinput.NewReader(content, "")
	if err != nil {
		return nil, err
	}
	return bufio.NewReader(text), nil
}
