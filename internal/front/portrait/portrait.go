// Package portrait makes a profile picture of an uploaded one. The result is always written anew, so it contains no
// metadata and nothing else of the upload but its pixels.
package portrait

import (
	"bytes"
	"image"
	_ "image/gif" // for image.Decode
	"image/jpeg"
	_ "image/png" // for image.Decode

	"golang.org/x/image/draw"

	"parley/projections/chat"
)

const (
	// Side is the width and height of a profile picture, in pixels.
	Side = 192
	// maxSide limits an upload, and so the memory and the time for decoding it. The web client sends a smaller copy.
	maxSide = 2048
)

// decoding lets one picture be decoded at a time.
var decoding = make(chan struct{}, 1)

// Of returns a JPEG with the largest square in the middle of a JPEG, PNG or GIF picture. Its errors are refusals.
func Of(upload []byte) ([]byte, error) {
	unreadable := chat.Refuse(chat.CodeInvalid, "this is no picture that can be read; use a JPEG, PNG or GIF file")
	size, _, err := image.DecodeConfig(bytes.NewReader(upload))
	if err != nil || size.Width == 0 || size.Height == 0 {
		return nil, unreadable
	}
	if max(size.Width, size.Height) > maxSide {
		return nil, chat.Refuse(chat.CodeTooLarge,
			"the picture has %d × %d pixels; the maximum is %d × %[3]d", size.Width, size.Height, maxSide)
	}
	decoding <- struct{}{}
	defer func() { <-decoding }()
	source, _, err := image.Decode(bytes.NewReader(upload))
	if err != nil {
		return nil, unreadable
	}
	square := image.NewRGBA(image.Rect(0, 0, Side, Side))
	draw.Draw(square, square.Bounds(), image.White, image.Point{}, draw.Src) // a JPEG cannot be transparent
	draw.CatmullRom.Scale(square, square.Bounds(), source, middleSquare(source.Bounds()), draw.Over, nil)
	var out bytes.Buffer
	if err := jpeg.Encode(&out, square, &jpeg.Options{Quality: 80}); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

func middleSquare(r image.Rectangle) image.Rectangle {
	side := min(r.Dx(), r.Dy())
	corner := r.Min.Add(image.Pt(r.Dx()-side, r.Dy()-side).Div(2))
	return image.Rectangle{Min: corner, Max: corner.Add(image.Pt(side, side))}
}
