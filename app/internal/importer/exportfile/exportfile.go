// Package exportfile reads and writes the files of `parley data export` and `parley data import` on the administrator's
// machine. An export file keeps a temporary name until it is complete. The package also counts the rows of a file, and
// writes an HTML page that reports what an export or import did.
package exportfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/export/exportformat"
)

// Std is the name that means standard input or output.
const Std = "-"

// Writer writes an export line by line.
type Writer struct {
	Counts   map[string]int // number of rows of each kind
	Rows     int            // between the first and the last one
	Bytes    int64
	Rooms    []string // GUIDs of the rooms that it has rows of, in the order of the export
	Complete bool     // the last row was written
	Walls    []string // that the pool has, and the file lacks
	Omitted  exportformat.Omitted

	name string
	file *os.File // nil: standard output
	out  *bufio.Writer
	seen map[string]bool
}

// Create starts an export, in a temporary file next to name or on stdout.
func Create(name string, stdout io.Writer) (*Writer, error) {
	w := &Writer{Counts: map[string]int{}, name: name, seen: map[string]bool{}}
	if name == Std {
		w.out = bufio.NewWriter(stdout)
		return w, nil
	}
	var err error
	if w.file, err = os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+"-*"); err != nil {
		var p *fs.PathError
		if errors.As(err, &p) { // the user does not know the temporary file
			err = p.Err
		}
		return nil, fmt.Errorf("create a file in %s: %w", filepath.Dir(name), err)
	}
	w.out = bufio.NewWriterSize(w.file, 1<<20)
	return w, nil
}

// Line writes and counts a line, which is given without its line end.
func (w *Writer) Line(line []byte) error {
	var row struct {
		Row   string   `json:"row"`
		ID    string   `json:"id"`
		Room  string   `json:"room"`
		Walls []string `json:"walls"`

		Omitted exportformat.Omitted `json:"omitted"`
	}
	if room, ok := roomOfMessage(line); ok {
		row.Row, row.Room = exportformat.RowMessage, room
	} else if bytes.HasPrefix(line, []byte(`{"row":"`+exportformat.RowExpected+`",`)) { // there is one for each message
		row.Row = exportformat.RowExpected
	} else if err := json.Unmarshal(line, &row); err != nil {
		return fmt.Errorf("read the export: %w", err)
	}
	room := ""
	switch row.Row {
	case exportformat.RowHeader:
		w.Walls, w.Omitted = row.Walls, row.Omitted
	case exportformat.RowEnd:
		w.Complete = true
	default:
		w.Counts[row.Row]++
		w.Rows++
		switch row.Row {
		case exportformat.RowRoom:
			room = row.ID
		case exportformat.RowMessage:
			room = row.Room
		}
	}
	if room != "" && !w.seen[room] {
		w.seen[room] = true
		w.Rooms = append(w.Rooms, room)
	}
	w.Bytes += int64(len(line)) + 1
	if _, err := w.out.Write(line); err != nil {
		return err
	}
	return w.out.WriteByte('\n')
}

// roomOfMessage returns the room of a line that is a message as package transfer writes it. Nearly all lines are such,
// and to decode them would take several times as long.
func roomOfMessage(line []byte) (string, bool) {
	rest, ok := bytes.CutPrefix(line, []byte(`{"row":"message","room":"`))
	room, _, _ := bytes.Cut(rest, []byte(`"`))
	if !ok || bytes.ContainsRune(room, '\\') || !json.Valid(line) {
		return "", false
	}
	return string(room), true
}

// End gives the file its name. After an error, of the caller or its own, it removes the file. A crash before the end
// leaves a file whose name begins with a dot.
func (w *Writer) End(err error) error {
	if w.file == nil {
		return errors.Join(err, w.out.Flush())
	}
	if err == nil {
		err = errors.Join(w.out.Flush(), w.file.Sync())
	}
	err = errors.Join(err, w.file.Close())
	if err == nil {
		err = os.Rename(w.file.Name(), w.name)
	}
	if err != nil {
		_ = os.Remove(w.file.Name()) // the first error counts
	}
	return err
}

// Keep copies standard input into a file, because it may be sent to more than one node. The caller removes the file.
func Keep(in io.Reader) (name string, err error) {
	f, err := os.CreateTemp("", "parley-import-*")
	if err != nil {
		return "", err
	}
	_, err = io.Copy(f, in)
	if err = errors.Join(err, f.Close()); err != nil {
		_ = os.Remove(f.Name()) // the first error counts
	}
	return f.Name(), err
}

// Open opens an export as it is saved. progress gets the number of bytes that have been read.
func Open(name string, progress func(done, size int64)) (io.ReadCloser, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &watched{ReadCloser: f, size: info.Size(), progress: progress}, nil
}

type watched struct {
	io.ReadCloser
	done, size int64
	progress   func(done, size int64)
}

func (w *watched) Read(b []byte) (int, error) {
	n, err := w.ReadCloser.Read(b)
	w.done += int64(n)
	w.progress(w.done, w.size)
	return n, err
}

// Count returns the number of rows between the first and the last one. It refuses what is no export or is truncated, so that
// gigabytes are not sent in vain.
func Count(name string, progress func(done, size int64)) (rows int64, err error) {
	f, err := Open(name, progress)
	if err != nil {
		return 0, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	return exportformat.CountRows(f)
}

// Summary returns the counts as text, in the order of an export.
func Summary(counts map[string]int) string {
	out := ""
	for _, kind := range exportformat.Kinds() {
		if n := counts[kind]; n > 0 {
			out += fmt.Sprintf(", %s %d", kind, n)
		}
	}
	return out
}
