// Package download answers a request with a file that a browser saves. A zip file is written while it is sent.
package download

import (
	"archive/zip"
	"bufio"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"strings"
	"time"

	"parley/internal/front/answer"
)

const (
	// held is how many bytes are held back at the start. An error before that many can still be answered with its reason.
	held = 256 << 10
	// writeWithin is how long a client may take to read that many.
	writeWithin = 60 * time.Second
	// abortAfter lets a client read the reason for an abort: some discard what is unread when an answer breaks off.
	abortAfter = 250 * time.Millisecond
)

// Zip is an answer that is a zip file. Besides buffers, it keeps only the names of its files in memory.
type Zip struct {
	to      *response
	buffer  *bufio.Writer
	archive *zip.Writer
	written time.Time
	names   map[string]bool
	name    string // of the file that is being written
	file    io.Writer
}

// NewZip returns an answer that a browser saves under a name. It sends nothing yet.
func NewZip(w http.ResponseWriter, name string) *Zip {
	z := &Zip{to: &response{w: w, name: name, kind: "application/zip"}, written: time.Now().UTC(), names: map[string]bool{}}
	z.buffer = bufio.NewWriterSize(z.to, held)
	z.archive = zip.NewWriter(z.buffer)
	var packer *flate.Writer // one file is written at a time
	z.archive.RegisterCompressor(zip.Deflate, func(to io.Writer) (_ io.WriteCloser, err error) {
		if packer == nil {
			packer, err = flate.NewWriter(to, flate.BestSpeed)
		} else {
			packer.Reset(to)
		}
		return packer, err
	})
	return z
}

// CopyTo also gives the bytes of the zip file to w. Call it before anything is written.
func (z *Zip) CopyTo(w io.Writer) { z.buffer.Reset(io.MultiWriter(z.to, w)) }

// BeforeFirstByte sets a function that must succeed before anything is sent. It is not called for an answer that fails
// earlier.
func (z *Zip) BeforeFirstByte(f func() error) { z.to.before = f }

// Piece appends bytes to a file. The pieces of a file must follow each other.
func (z *Zip) Piece(name string, piece []byte) error {
	err := z.open(name)
	if err == nil {
		_, err = z.file.Write(piece)
	}
	return err
}

// Copy appends all that a reader has to a file.
func (z *Zip) Copy(name string, from io.Reader) error {
	err := z.open(name)
	if err == nil {
		_, err = io.Copy(z.file, from)
	}
	return err
}

func (z *Zip) open(name string) (err error) {
	if z.file != nil && name == z.name {
		return nil
	}
	if z.names[name] || !fs.ValidPath(name) || strings.Contains(name, `\`) {
		return fmt.Errorf("the name %q is not valid in a zip file, or is there twice", name)
	}
	z.name, z.names[name] = name, true
	header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: z.written}
	header.SetMode(0o644)
	z.file, err = z.archive.CreateHeader(header)
	return err
}

// Begun reports whether a part of the answer was sent.
func (z *Zip) Begun() bool { return z.to.begun }

// End completes the file if err is nil. It returns an error for the caller to answer if nothing was sent. Otherwise an error aborts
// the connection, and the file lacks its directory, so that neither a client nor a program that unpacks it takes it for whole.
// Its last line is then the problem, as in an answer.Stream.
func (z *Zip) End(err error) error {
	if err == nil {
		err = z.archive.Close()
	}
	if err == nil {
		err = z.buffer.Flush()
	}
	if err != nil && z.to.begun {
		z.to.sendProblem(err)
	}
	return z.to.end(err)
}

// sendProblem appends a line with an error to what was sent. It fails only if the client has gone.
func (r *response) sendProblem(err error) {
	control := http.NewResponseController(r.w)
	_ = control.SetWriteDeadline(time.Now().Add(writeWithin))
	_, _ = io.WriteString(r.w, "\n")
	_ = json.NewEncoder(r.w).Encode(map[string]any{"problem": answer.Of(err)})
	if control.Flush() == nil {
		time.Sleep(abortAfter)
	}
}

// response sends the header with the first bytes, and nothing to a client that has lost the right to them.
type response struct {
	w      http.ResponseWriter
	name   string
	kind   string // media type
	length string // in bytes; empty: not known
	begun  bool
	before func() error // may be nil
}

func (r *response) Write(b []byte) (int, error) {
	if !r.begun && r.before != nil {
		if err := r.before(); err != nil {
			return 0, err
		}
	}
	if guarded, ok := r.w.(interface{ Allowed() error }); ok {
		if err := guarded.Allowed(); err != nil {
			return 0, err
		}
	}
	if !r.begun {
		r.begun = true
		r.w.Header().Set("Content-Type", r.kind)
		if r.length != "" {
			r.w.Header().Set("Content-Length", r.length)
		}
		r.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": r.name}))
		answer.Unbuffered(r.w)
	}
	if err := http.NewResponseController(r.w).SetWriteDeadline(time.Now().Add(writeWithin)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	return r.w.Write(b)
}
