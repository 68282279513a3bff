package portrait

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"testing"

	"parley/projections/chat"
)

func pngOf(t *testing.T, picture image.Image) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := png.Encode(&file, picture); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestOnlyTheMiddlePixelsAreKept(t *testing.T) {
	wide := image.NewRGBA(image.Rect(0, 0, 300, 100))
	draw.Draw(wide, image.Rect(100, 0, 150, 100), image.Black, image.Point{}, draw.Src)
	const hidden = "<script>after the picture</script>"
	file, err := Of(append(pngOf(t, wide), hidden...))
	if err != nil || bytes.Contains(file, []byte(hidden)) {
		t.Fatalf("%v, or the result has more than pixels", err)
	}
	square, err := jpeg.Decode(bytes.NewReader(file))
	if err != nil || square.Bounds() != image.Rect(0, 0, Side, Side) {
		t.Fatalf("%v, or the result is no square of %d pixels", err, Side)
	}
	brightness := func(x int) uint8 { return color.GrayModel.Convert(square.At(x, Side/2)).(color.Gray).Y }
	if left, right := brightness(10), brightness(Side-10); left > 10 || right < 245 {
		t.Errorf("the brightness is %d at the left and %d at the right, want black and white", left, right)
	}
}

func TestNoiseFitsIntoAnEvent(t *testing.T) {
	noise, random := image.NewRGBA(image.Rect(0, 0, Side, Side)), rand.New(rand.NewPCG(1, 2))
	for i := range noise.Pix {
		if i%4 == 3 || random.IntN(2) == 0 {
			noise.Pix[i] = 255
		}
	}
	if file, err := Of(pngOf(t, noise)); err != nil || len(file) > chat.MaxPictureBytes {
		t.Errorf("%d bytes, %v", len(file), err)
	}
}

func TestRefusals(t *testing.T) {
	whole := pngOf(t, image.NewGray(image.Rect(0, 0, 50, 50)))
	for name, c := range map[string]struct {
		upload []byte
		want   error
	}{
		"empty":     {nil, chat.ErrInvalid},
		"SVG":       {[]byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`), chat.ErrInvalid},
		"cut":       {whole[:len(whole)/2], chat.ErrInvalid},
		"too large": {pngOf(t, image.NewGray(image.Rect(0, 0, maxSide+1, 1))), chat.ErrTooLarge},
	} {
		if _, err := Of(c.upload); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %s", name, err, c.want)
		}
	}
}
