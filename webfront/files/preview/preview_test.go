package preview

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"parley/log/event"
)

// photo returns a picture: red on the left, blue on the right, with noise that does not compress.
func photo(t *testing.T, width, height int, kind string) []byte {
	t.Helper()
	p := image.NewNRGBA(image.Rect(0, 0, width, height))
	for i, noise := 0, uint32(1); i < width*height; i++ {
		noise = noise*1664525 + 1013904223
		c := color.NRGBA{R: 200, A: 255, G: uint8(noise >> 27)}
		if i%width >= width/2 {
			c = color.NRGBA{B: 200, A: 255, G: uint8(noise >> 27)}
		}
		p.SetNRGBA(i%width, i/width, c)
	}
	var b bytes.Buffer
	var err error
	if kind == "image/png" {
		err = png.Encode(&b, p)
	} else {
		err = jpeg.Encode(&b, p, &jpeg.Options{Quality: 95})
	}
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func picture(id event.FileID, kind string, width, height int, b []byte, opened *atomic.Int64) Picture {
	return Picture{ID: id, Type: kind, Size: uint64(len(b)), Width: uint64(width), Height: uint64(height), Open: func() (io.ReadCloser, error) {
		opened.Add(1)
		return io.NopCloser(bytes.NewReader(b)), nil
	}}
}

func TestSmallVersion(t *testing.T) {
	const rotated = "Exif\x00\x00MM\x00*, and this side is up"
	for _, kind := range []string{"image/jpeg", "image/png"} {
		b := photo(t, 2500, 1000, kind)
		if kind == "image/jpeg" {
			segment := binary.BigEndian.AppendUint16([]byte{0xff, 0xe1}, uint16(2+len(rotated)))
			b = append(append(b[:2:2], append(segment, rotated...)...), b[2:]...)
		}
		var opened atomic.Int64
		m := New()
		var all sync.WaitGroup
		for range 5 {
			all.Go(func() {
				got, err := m.Of(picture("a", kind, 2500, 1000, b, &opened))
				small, format, derr := image.Decode(bytes.NewReader(got))
				if err != nil || derr != nil || "image/"+format != kind || len(got) > len(b)/2 {
					t.Errorf("%s: %d of %d bytes: %v, %v", kind, len(got), len(b), err, derr)
					return
				}
				if s := small.Bounds().Size(); s.X != Side || s.Y < 400 || s.Y > 410 {
					t.Errorf("%s is %v", kind, s)
				}
				left, _, _, _ := small.At(100, 100).RGBA()
				_, _, right, _ := small.At(900, 100).RGBA()
				if left>>8 < 180 || right>>8 < 180 {
					t.Errorf("%s has other colours", kind)
				}
				if kind == "image/jpeg" && !bytes.Contains(got, []byte(rotated)) {
					t.Error("the browser does not know which side is up")
				}
			})
		}
		all.Wait()
		if opened.Load() != 1 {
			t.Errorf("%s was made %d times", kind, opened.Load())
		}
	}
}

// The picture itself is used if a small version is not worth it or cannot be made.
func TestPictureItself(t *testing.T) {
	var opened atomic.Int64
	big := photo(t, 1500, 800, "image/jpeg")
	m := New()
	for what, p := range map[string]Picture{
		"few bytes":  picture("a", "image/jpeg", 1500, 800, big[:1000], &opened),
		"few pixels": picture("b", "image/jpeg", 1000, 800, big, &opened),
		"too many":   picture("c", "image/jpeg", 100_000, 50_000, big, &opened),
		"it moves":   picture("d", "image/gif", 1500, 800, big, &opened),
	} {
		if got, err := m.Of(p); got != nil || err != nil || opened.Load() != 0 {
			t.Errorf("%s: %d bytes, %v", what, len(got), err)
		}
	}
	for range 2 {
		if got, err := m.Of(picture("e", "image/jpeg", 1500, 800, big[2:], &opened)); got != nil || err != nil {
			t.Errorf("damaged: %d bytes, %v", len(got), err)
		}
	}
	if opened.Load() != 1 {
		t.Errorf("a damaged picture was read %d times", opened.Load())
	}
}

// Orientations 5 to 8 exchange width and height, in both orders of bytes. No damage to the segment makes the reader fail.
func TestSideways(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for start, order := range map[string]binary.AppendByteOrder{"MM\x00*": binary.BigEndian, "II*\x00": binary.LittleEndian} {
		for orientation := range uint16(10) {
			tiff := order.AppendUint32([]byte("Exif\x00\x00"+start), 8)
			for _, n := range []uint16{2, 0x100, 3, 0, 0, 6, 0, 0x112, 3, 0, 0, orientation, 0} { // two entries: the width comes first
				tiff = order.AppendUint16(tiff, n)
			}
			head := append(binary.BigEndian.AppendUint16([]byte("\xff\xd8\xff\xe1"), uint16(len(tiff)+2)), tiff...)
			if got, want := Sideways(bytes.NewReader(head)), orientation >= 5 && orientation <= 8; got != want {
				t.Errorf("%.2s, orientation %d: sideways is %t", start, orientation, got)
			}
			for range 100 {
				damaged := bytes.Clone(head)
				damaged[random.IntN(len(damaged))] = byte(random.IntN(256) >> random.IntN(4))
				Sideways(bytes.NewReader(damaged))
			}
		}
	}
}
