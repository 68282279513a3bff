package log

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"time"

	"parley/log/event"
)

// FORMAT.md section 3 describes keys and rows.

const (
	rowVersion  = 1
	rowCame     = 2 // version of an entry row with flagCame
	crcLen      = 4
	regionClock = 'c'
	regionErase = 'e'
	regionMark  = 'm'
	regionFmt   = 'f'
	regionOff   = 'o'
	regionEntry = 'r'
	partEntry   = 0
	partBody    = 1

	flagBody       = 1 << 0 // of an entry row: there is a body row
	flagAppendedAt = 1 << 1 // of an entry row: the appended-at field is there
	flagCame       = 1 << 2 // of an entry row, version 2: some of its bodies were erased before it was appended

	entryKeyLen  = 1 + 8 + 1
	offsetKeyLen = 1 + 8

	// typeCommand is the number of raft.LogCommand, the type of entries with a batch.
	typeCommand = 0

	formatName = "parley-log"
)

var (
	crcTable  = crc32.MakeTable(crc32.Castagnoli)
	formatKey = []byte{regionFmt}
	markKey   = []byte{regionMark}
	eraseKey  = []byte{regionErase}
	// The bounds of the two regions that have many rows.
	offsetsFrom, offsetsTo = []byte{regionOff}, []byte{regionOff + 1}
	entriesFrom, entriesTo = []byte{regionEntry}, []byte{regionEntry + 1}
)

func entryKey(i event.Index, part byte) []byte {
	return appendEntryKey(make([]byte, 0, entryKeyLen), i, part)
}

func appendEntryKey(k []byte, i event.Index, part byte) []byte {
	k = append(k, regionEntry)
	k = binary.BigEndian.AppendUint64(k, uint64(i))
	return append(k, part)
}

// parseEntryKey reads the key of an entry or body row.
func parseEntryKey(k []byte) (i event.Index, part byte, err error) {
	if len(k) != entryKeyLen || k[0] != regionEntry || k[9] > partBody {
		return 0, 0, fmt.Errorf("the row %x of the store does not belong to an entry: %w", k, event.ErrCorrupt)
	}
	return event.Index(binary.BigEndian.Uint64(k[1:])), k[9], nil
}

func offsetKey(o event.Offset) []byte {
	k := make([]byte, 0, offsetKeyLen)
	k = append(k, regionOff)
	return binary.BigEndian.AppendUint64(k, uint64(o))
}

func parseOffsetKey(k []byte) (event.Offset, error) {
	if len(k) != offsetKeyLen || k[0] != regionOff {
		return 0, fmt.Errorf("the row %x of the store does not belong to an event: %w", k, event.ErrCorrupt)
	}
	return event.Offset(binary.BigEndian.Uint64(k[1:])), nil
}

// seal completes a row from beginRow by appending the checksum over key and row.
func seal(key, row []byte) []byte {
	return binary.BigEndian.AppendUint32(row, crc32.Update(crc32.Checksum(key, crcTable), crcTable, row))
}

// beginRow returns an empty row with room for n bytes of payload.
func beginRow(n int) []byte { return append(make([]byte, 0, 1+n+crcLen), rowVersion) }

// open checks the version and checksum of a row and returns its payload, which aliases row.
func open(key, row []byte) ([]byte, error) {
	_, b, err := openUpTo(key, row, rowVersion)
	return b, err
}

// openUpTo is open for rows with several versions.
func openUpTo(key, row []byte, newest byte) (version byte, payload []byte, err error) {
	if len(row) < 1+crcLen {
		return 0, nil, fmt.Errorf("the row %x of the store has %d bytes; it must have %d or more: %w", key, len(row), 1+crcLen, event.ErrCorrupt)
	}
	body, sum := row[:len(row)-crcLen], binary.BigEndian.Uint32(row[len(row)-crcLen:])
	if crc32.Update(crc32.Checksum(key, crcTable), crcTable, body) != sum {
		return 0, nil, fmt.Errorf("the checksum of the row %x of the store is wrong: %w", key, event.ErrCorrupt)
	}
	if body[0] < rowVersion || body[0] > newest {
		return 0, nil, fmt.Errorf("the row %x of the store has version %d, and this program supports %d: %w", key, body[0], newest, ErrVersion)
	}
	return body[0], body[1:], nil
}

const markLen = 8 + 8 + 32 + 8 + 8

// mark is the committed mark, with the number of void batches before it.
type mark struct {
	Head
	void uint64
}

func (m *mark) row() []byte {
	b := beginRow(markLen)
	b = binary.BigEndian.AppendUint64(b, uint64(m.Index))
	b = binary.BigEndian.AppendUint64(b, uint64(m.Offset))
	b = append(b, m.Chain[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(m.At))
	b = binary.BigEndian.AppendUint64(b, m.void)
	return seal(markKey, b)
}

func parseMark(row []byte) (mark, error) {
	b, err := open(markKey, row)
	if err != nil {
		return mark{}, fmt.Errorf("the record of how far the log is committed: %w", err)
	}
	if len(b) != markLen {
		return mark{}, fmt.Errorf("the record of how far the log is committed has %d bytes instead of %d: %w", len(b), markLen, event.ErrCorrupt)
	}
	return mark{
		Head: Head{
			Index:  event.Index(binary.BigEndian.Uint64(b)),
			Offset: event.Offset(binary.BigEndian.Uint64(b[8:])),
			Chain:  event.Chain(b[16:48]),
			At:     event.Time(binary.BigEndian.Uint64(b[48:])),
		},
		void: binary.BigEndian.Uint64(b[56:]),
	}, nil
}

const placeLen = 8 + 8 + 8

// place says which entry has the events first..last.
type place struct {
	first, last event.Offset
	index       event.Index
	at          event.Time
}

func (p *place) row(key []byte) []byte {
	b := beginRow(placeLen)
	b = binary.BigEndian.AppendUint64(b, uint64(p.index))
	b = binary.BigEndian.AppendUint64(b, uint64(p.last))
	b = binary.BigEndian.AppendUint64(b, uint64(p.at))
	return seal(key, b)
}

func parsePlace(key, row []byte) (place, error) {
	first, err := parseOffsetKey(key)
	if err != nil {
		return place{}, err
	}
	b, err := open(key, row)
	if err != nil {
		return place{}, fmt.Errorf("the record of where event %d is: %w", first, err)
	}
	if len(b) != placeLen {
		return place{}, fmt.Errorf("the record of where event %d is has %d bytes instead of %d: %w", first, len(b), placeLen, event.ErrCorrupt)
	}
	p := place{
		first: first,
		index: event.Index(binary.BigEndian.Uint64(b)),
		last:  event.Offset(binary.BigEndian.Uint64(b[8:])),
		at:    event.Time(binary.BigEndian.Uint64(b[16:])),
	}
	if p.last < p.first || p.last-p.first >= event.MaxBatchEvents {
		return place{}, fmt.Errorf("the record of where the events %d to %d are is not possible: %w", p.first, p.last, event.ErrCorrupt)
	}
	return p, nil
}

// entryRow is a parsed entry row. Its slices alias the row.
type entryRow struct {
	term       uint64
	kind       uint8
	hasBody    bool
	came       bool // some of its bodies were erased before it was appended
	appendedAt time.Time
	extensions []byte
	head       []byte // of a command; otherwise all data
}

func (e *entryRow) row(key []byte) []byte {
	b := beginRow(2 + 2*binary.MaxVarintLen64 + 12 + len(e.extensions) + len(e.head))
	var flags byte
	if e.hasBody {
		flags |= flagBody
	}
	if !e.appendedAt.IsZero() {
		flags |= flagAppendedAt
	}
	if e.came {
		b[0] = rowCame
		flags |= flagCame
	}
	b = append(b, e.kind, flags)
	b = binary.AppendUvarint(b, e.term)
	if flags&flagAppendedAt != 0 {
		// Seconds and nanoseconds, because UnixNano does not support all times.
		b = binary.BigEndian.AppendUint64(b, uint64(e.appendedAt.Unix()))
		b = binary.BigEndian.AppendUint32(b, uint32(e.appendedAt.Nanosecond()))
	}
	b = binary.AppendUvarint(b, uint64(len(e.extensions)))
	b = append(b, e.extensions...)
	b = append(b, e.head...)
	return seal(key, b)
}

func parseEntryRow(key, row []byte) (entryRow, error) {
	version, b, err := openUpTo(key, row, rowCame)
	if err != nil {
		return entryRow{}, err
	}
	bad := func(what string) (entryRow, error) {
		return entryRow{}, fmt.Errorf("the row %x of the store %s: %w", key, what, event.ErrCorrupt)
	}
	if len(b) < 2 {
		return bad("is too short")
	}
	flags := b[1]
	known := byte(flagBody | flagAppendedAt)
	if version >= rowCame {
		known |= flagCame
	}
	e := entryRow{kind: b[0], hasBody: flags&flagBody != 0, came: flags&flagCame != 0}
	if flags&^known != 0 {
		return bad("has unknown flags")
	}
	b = b[2:]
	var n int
	if e.term, n = binary.Uvarint(b); n <= 0 {
		return bad("has a wrong term")
	}
	b = b[n:]
	if flags&flagAppendedAt != 0 {
		if len(b) < 12 {
			return bad("is too short")
		}
		e.appendedAt = time.Unix(int64(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint32(b[8:]))).UTC()
		b = b[12:]
	}
	l, n := binary.Uvarint(b)
	if n <= 0 || l > uint64(len(b)-n) {
		return bad("has extensions of a wrong length")
	}
	e.extensions, e.head = b[n:n+int(l)], b[n+int(l):]
	return e, nil
}

func bodyRow(key []byte, term uint64, bodies []byte) []byte {
	b := beginRow(binary.MaxVarintLen64 + len(bodies))
	b = binary.AppendUvarint(b, term)
	b = append(b, bodies...)
	return seal(key, b)
}

func parseBodyRow(key, row []byte, term uint64) ([]byte, error) {
	b, err := open(key, row)
	if err != nil {
		return nil, err
	}
	t, n := binary.Uvarint(b)
	if n <= 0 || t != term {
		return nil, fmt.Errorf("the row %x of the store has the contents of another entry: %w", key, event.ErrCorrupt)
	}
	return b[n:], nil
}
