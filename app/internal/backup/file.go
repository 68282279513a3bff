package backup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"path/filepath"

	"github.com/klauspost/compress/zstd"

	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
)

// Versions of the format of files. A file has the lowest one that fits, so that earlier releases read what they can.
const (
	formatPlain     = 1
	formatSealedKey = 2
	format04        = 3 // its events need release 0.4; earlier releases say that a newer version wrote it
	format05        = 4 // likewise for release 0.5
	format06        = 5
	format07        = 6
	format08        = 7
	fileFormat      = format08
)

// headerBytes is the size of the first line of a file, filled up with spaces. It is written last.
const headerBytes = 1024

// Header is the first line of a file. It is readable without the key.
type Header struct {
	Format    int    `json:"parley_backup"`
	Domain    string `json:"domain"` // of the pool
	From      Mark   `json:"from"`   // the file continues here
	To        Mark   `json:"to"`
	Timeline  uint64 `json:"timeline,omitempty"` // of the pool at the end of the file
	Fork      string `json:"fork,omitempty"`     // the chain value before the timeline, if the file has its first event
	Encrypted bool   `json:"encrypted"`
	SealedKey int    `json:"sealed_key,omitempty"` // bytes of the key after this line, which is encrypted with the passphrase
	// Recipients is a hash of the public keys for which the file is encrypted. Files before 0.3 have none.
	Recipients string `json:"recipients,omitempty"`
	// Size is the bytes of the whole file, so that its truncation shows without the key. Files before 0.4 have none.
	Size int64 `json:"size,omitempty"`
	// Requested says that `parley backup now` has made the file, which therefore makes no older one expire.
	Requested bool `json:"requested,omitempty"`

	Shared *Shared `json:"shared_files,omitempty"` // only if the file has the contents of files that users share
}

// Shared counts files that users share.
type Shared struct {
	Files   int    `json:"files"` // each content once
	Bytes   uint64 `json:"bytes"`
	Missing int    `json:"missing"` // that could not be read
	// Awaited is the upload of the first missing file that a node which did not answer may have; 0: none.
	Awaited event.Offset `json:"awaited,omitempty"`
}

func (h *Header) line() ([]byte, error) {
	b, err := json.Marshal(h)
	if err == nil && len(b) >= headerBytes {
		err = fmt.Errorf("%w: the first line of the backup would have %d bytes, more than the maximum of %d", chat.ErrInternal, len(b), headerBytes-1)
	}
	if err != nil {
		return nil, err
	}
	line := bytes.Repeat([]byte{' '}, headerBytes)
	copy(line, b)
	line[headerBytes-1] = '\n'
	return line, nil
}

// Writer writes a file of a backup. The file gets its name only when it is complete.
type Writer struct {
	h      Header
	file   draft
	size   int64            // so far
	layers []io.WriteCloser // the innermost first
	out    io.Writer
	sum    hash.Hash

	compressor *zstd.Encoder
	prefix     int64 // bytes of the file before the compressed items
	compressed int64 // bytes of these so far, without encryption
}

// create begins a file that continues at a mark.
func (s *Set) create(from Mark, extension string, lock *Lock, keys []byte) (_ *Writer, err error) {
	file, err := s.createAtMark(from, event.TimelineTag(s.Timeline)+extension)
	if err != nil {
		return nil, err
	}
	h := Header{Format: formatPlain, From: from, Timeline: s.Timeline, Encrypted: lock != nil}
	w := &Writer{h: h, file: file, sum: sha256.New()}
	f := counted{file, &w.size}
	defer func() {
		if err != nil {
			w.Abort()
		}
	}()
	if _, err := f.Write(make([]byte, headerBytes)); err != nil {
		return nil, err
	}
	var under io.Writer = f
	if lock != nil {
		w.h.Recipients = lock.mark
		if w.h.SealedKey = len(lock.sealed); w.h.SealedKey > 0 {
			w.h.Format = formatSealedKey
		}
		if _, err := f.Write(lock.sealed); err != nil {
			return nil, err
		}
		sealed, err := lock.encrypt(f)
		if err != nil {
			return nil, err
		}
		under, w.layers = sealed, append(w.layers, sealed)
	}
	w.prefix, under = w.size, counted{under, &w.compressed}
	z, err := zstd.NewWriter(under, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	w.compressor, w.layers = z, append(w.layers, z)
	w.out = io.MultiWriter(z, w.sum)
	if lock != nil && len(keys) > 0 {
		return w, writeItem(w.out, itemKeys, keys)
	}
	return w, nil
}

// receiveEnd reads the item that follows the entries, and gives the file the format that these entries need.
func (w *Writer) receiveEnd(item []byte) (e end, err error) {
	if err := json.Unmarshal(item, &e); err != nil {
		return e, err
	}
	switch e.Oldest {
	case "":
	case event.Format04:
		w.h.Format = format04
	case event.Format05:
		w.h.Format = format05
	case event.Format06:
		w.h.Format = format06
	case event.Format07:
		w.h.Format = format07
	default:
		w.h.Format = format08
	}
	return e, nil
}

// counted counts the bytes that are written.
type counted struct {
	io.Writer
	n *int64
}

func (c counted) Write(b []byte) (int, error) {
	*c.n += int64(len(b))
	return c.Writer.Write(b)
}

// finish ends the file and gives it its name.
func (w *Writer) finish(domain string, to Mark, shared *Shared) (name string, err error) {
	defer func() {
		if err != nil {
			w.Abort()
		}
	}()
	w.h.Domain, w.h.To, w.h.Shared = domain, to, shared
	if w.h.Size, err = w.finalSize(); err != nil {
		return "", err
	}
	line, err := w.h.line()
	if err != nil {
		return "", err
	}
	w.sum.Write(line)
	if err := writeItem(w.out, itemSum, w.sum.Sum(nil)); err != nil {
		return "", err
	}
	for i := len(w.layers) - 1; i >= 0; i-- {
		if err := w.layers[i].Close(); err != nil {
			return "", err
		}
	}
	if w.size != w.h.Size {
		return "", fmt.Errorf("%w: the new file has %d bytes instead of %d", chat.ErrInternal, w.size, w.h.Size)
	}
	if _, err := w.file.WriteAt(line, 0); err != nil {
		return "", err
	}
	return w.file.commit(&w.h)
}

// Abort removes an unfinished file.
func (w *Writer) Abort() { w.file.Abort() }

// readHeader reads the first line of a file.
func readHeader(st store, name string) (h Header, err error) {
	f, err := st.open(name)
	if err != nil {
		return h, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	h, _, err = headerOf(f, name)
	return h, err
}

func headerOf(f io.Reader, name string) (h Header, line []byte, err error) {
	line = make([]byte, headerBytes)
	if _, err := io.ReadFull(f, line); err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return h, nil, err
	}
	switch err := json.Unmarshal(line, &h); {
	case err != nil || h.Format < 1:
		return h, nil, damaged(name, "its first line is not valid")
	case h.Format > fileFormat:
		return h, nil, class.Errorf(log.ErrVersion, "%s was written by a newer version of parley: it has format %d, and this program reads formats up to %d. Use that version", name, h.Format, fileFormat)
	}
	return h, line, nil
}

const maxSealedKey = 1 << 16

// decrypt returns the content of the file after its first line.
func (h *Header) decrypt(r io.Reader, name string, key *Key) (io.Reader, error) {
	if !h.Encrypted {
		return r, nil
	}
	if h.SealedKey < 0 || h.SealedKey > maxSealedKey {
		return nil, damaged(name, fmt.Sprintf("its first line says that the key has %d bytes", h.SealedKey))
	}
	sealed := make([]byte, h.SealedKey)
	if _, err := io.ReadFull(r, sealed); err != nil {
		return nil, damagedBy(name, unexpected(err))
	}
	return key.decrypt(name, sealed, r)
}

// damagedBy is damaged for an error of reading the file.
func damagedBy(name string, err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return damaged(name, "it ends too early")
	}
	return damaged(name, err.Error())
}

func damaged(name, why string) error {
	instead := "use only the events before it, with --at"
	if filepath.Ext(name) == sharedExtension {
		instead = "remove it: a restored pool then lacks some of the files that users share"
	}
	return class.Errorf(event.ErrCorrupt, "%s is damaged: %s. Replace it with another copy, or %s", name, why, instead)
}

// read calls entry for each entry of a file, and returns the signing keys in it. The data of the entry is valid only
// during the call. If entry returns errEnough, the rest is not read.
func (s *Set) read(name string, key *Key, entry func(*log.Record) error) (keys []byte, err error) {
	var dec wire.Decoder
	err = s.readItems(name, key, func(kind byte, b []byte) error {
		switch kind {
		case itemEntry:
			var e record
			if err := dec.Unmarshal(b, &e); err != nil {
				return damagedBy(name, err)
			}
			return entryError(name, entry(&e.Record))
		case itemKeys:
			keys = bytes.Clone(b)
		case itemEnd:
		default:
			return unknownItem(name, kind)
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		err = nil
	}
	return keys, err
}

// entryError names the file in an error about one of its entries.
func entryError(name string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errUnusable), isDamagedStore(err):
		return err
	case errors.Is(err, event.ErrCorrupt):
		return damagedBy(name, err)
	}
	return fmt.Errorf("%s: %w", name, err)
}

func unknownItem(name string, kind byte) error {
	return damaged(name, fmt.Sprintf("it has an item of the unknown kind %q", kind))
}

// readItems calls visit for each item of a file, and checks the checksum at its end. The content of an item is valid only during
// the call.
func (s *Set) readItems(name string, key *Key, visit func(kind byte, content []byte) error) (err error) {
	file, err := s.store.open(name)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it was only read
	f := &watched{Reader: file}
	defer func() {
		if err != nil && f.err != nil { // the file is not damaged because the network is
			err = f.err
		}
	}()
	h, line, err := headerOf(f, name)
	if err != nil {
		return err
	}
	in, err := h.decrypt(bufio.NewReaderSize(f, 1<<20), name, key)
	if err != nil {
		return err
	}
	z, err := zstd.NewReader(in, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer z.Close()
	sum := sha256.New()
	r := bufio.NewReaderSize(z, 1<<16)
	var buf []byte
	for {
		kind, b, err := readItem(r, buf)
		if err != nil {
			return damagedBy(name, unexpected(err))
		}
		buf = b
		if kind == itemSum {
			sum.Write(line)
			if !bytes.Equal(sum.Sum(nil), b) {
				return damaged(name, "its checksum does not match")
			}
			if _, err := r.ReadByte(); !errors.Is(err, io.EOF) {
				return damaged(name, "there is data after its end")
			}
			return nil
		}
		if err := visit(kind, b); err != nil {
			return err
		}
		_ = writeItem(sum, kind, b) // a hash returns no errors
	}
}

// watched remembers why a file could not be read to its end.
type watched struct {
	io.Reader
	err error
}

func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Reader.Read(b)
	if err != nil && err != io.EOF {
		w.err = err
	}
	return n, err
}

// errEnough ends the reading of a backup before its end.
var errEnough = errors.New("enough was read")
