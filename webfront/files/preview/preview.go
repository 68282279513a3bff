// Package preview makes small versions of large pictures, so that a conversation with photos opens quickly on a phone.
package preview

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"slices"
	"time"

	lru "github.com/hashicorp/golang-lru"
	"golang.org/x/image/draw"
	"golang.org/x/sync/singleflight"

	"parley/internal/base/panics"
	"parley/log/event"
)

const (
	// Side is the maximum width and height of a small version: twice what the page shows, for fine displays.
	Side = 1024
	// worth is the size in bytes from which a picture gets a small version.
	worth = 200_000
	// mostPixels limits the memory for a picture to about 200 MB.
	mostPixels = 50_000_000

	// headSize is how many bytes at the beginning of a JPEG are searched for what the camera says.
	headSize = 128 << 10

	kept    = 256       // small versions in memory, of about 100 kB each
	keptFor = time.Hour // those that are used rarely
)

// Picture is an uploaded picture.
type Picture struct {
	ID                  event.FileID
	Type                string
	Size, Width, Height uint64
	Open                func() (io.ReadCloser, error)
}

// Maker makes small versions, one at a time, and keeps the last ones in memory.
type Maker struct {
	made  *lru.Cache
	calls singleflight.Group
	turn  chan struct{}
}

// small is a small version. It has no bytes if the picture itself must be used.
type small struct {
	bytes []byte
	made  time.Time
}

// New returns a Maker.
func New() *Maker {
	made, _ := lru.New(kept) // fails only for no entries
	return &Maker{made: made, turn: make(chan struct{}, 1)}
}

// Of returns a small version of a picture, in the same format. It returns nil if the picture itself is small enough, or cannot be made
// smaller. An error comes from Open.
func (m *Maker) Of(p Picture) ([]byte, error) {
	if p.Type != "image/jpeg" && p.Type != "image/png" || p.Size < worth || p.Width*p.Height > mostPixels || max(p.Width, p.Height) <= Side {
		return nil, nil
	}
	for {
		id, old, ok := m.made.GetOldest()
		if !ok || time.Since(old.(*small).made) < keptFor {
			break
		}
		m.made.Remove(id)
	}
	var relay panics.Relay // singleflight would hide the stack of a panic
	v, err, _ := m.calls.Do(string(p.ID), func() (v any, err error) {
		err = errPanicked
		relay.Run(func() { v, err = m.makeOnce(p) })
		return v, err
	})
	relay.Resume()
	if err != nil {
		return nil, err
	}
	return v.([]byte), nil
}

var errPanicked = errors.New("internal error: another request for this preview has failed")

// makeOnce returns the kept small version, or makes it.
func (m *Maker) makeOnce(p Picture) ([]byte, error) {
	if s, ok := m.made.Get(p.ID); ok {
		return s.(*small).bytes, nil
	}
	content, err := p.Open() // before its turn: a picture that comes slowly holds no other one up
	if err != nil {
		return nil, err
	}
	defer content.Close() //nolint:errcheck // read only
	m.turn <- struct{}{}
	defer func() { <-m.turn }()
	b := reduce(content, p.Type)
	if uint64(len(b)) > p.Size/2 {
		b = nil
	}
	m.made.Add(p.ID, &small{b, time.Now()})
	return b, nil
}

// reduce returns a small version, nil if the picture cannot be read.
func reduce(content io.Reader, kind string) []byte {
	head := make([]byte, headSize)
	n, _ := io.ReadFull(content, head) // a short picture has less
	head = head[:n]
	from, _, err := image.Decode(io.MultiReader(bytes.NewReader(head), content))
	if err != nil {
		return nil
	}
	for side := 0; side == 0 || side > Side; {
		// Not more than half at once, because that takes the mean of four pixels, and a larger step would leave some out.
		b := from.Bounds()
		side = max(b.Dx(), b.Dy())
		side = max(side/2, min(side, Side))
		by := float64(side) / float64(max(b.Dx(), b.Dy()))
		to := image.NewRGBA(image.Rect(0, 0, max(int(float64(b.Dx())*by), 1), max(int(float64(b.Dy())*by), 1)))
		draw.ApproxBiLinear.Scale(to, to.Bounds(), from, b, draw.Src, nil)
		from = to
	}
	var out bytes.Buffer
	if kind == "image/png" {
		if png.Encode(&out, from) != nil {
			return nil
		}
		return out.Bytes()
	}
	if jpeg.Encode(&out, from, &jpeg.Options{Quality: 80}) != nil {
		return nil
	}
	return slices.Concat(out.Bytes()[:2], exif(head), out.Bytes()[2:])
}

// exif returns the segment of a JPEG in which a camera says, among other things, which side is up.
func exif(head []byte) []byte {
	for at := 2; at+10 <= len(head) && head[at] == 0xff; {
		end := at + 2 + int(binary.BigEndian.Uint16(head[at+2:]))
		if end > len(head) {
			break
		}
		if head[at+1] == 0xe1 && string(head[at+4:at+10]) == "Exif\x00\x00" {
			return head[at:end]
		}
		at = end
	}
	return nil
}

// Sideways reports whether a JPEG is shown with its width and height exchanged, as a photo from a phone that was held upright.
func Sideways(content io.Reader) bool {
	const tiffAt, entrySize, orientation = 10, 12, 0x112
	head := make([]byte, headSize)
	n, _ := io.ReadFull(content, head) // a short picture has less
	segment := exif(head[:n])
	if len(segment) < tiffAt+8 {
		return false
	}
	tiff := segment[tiffAt:]
	var order binary.ByteOrder = binary.BigEndian
	if tiff[0] == 'I' {
		order = binary.LittleEndian
	}
	directory := tiff[min(uint64(order.Uint32(tiff[4:])), uint64(len(tiff)-2)):]
	entries := directory[2:]
	for left := order.Uint16(directory); left > 0 && len(entries) >= entrySize; left, entries = left-1, entries[entrySize:] {
		if order.Uint16(entries) == orientation {
			value := order.Uint16(entries[8:])
			return value >= 5 && value <= 8 // rows are columns
		}
	}
	return false
}
