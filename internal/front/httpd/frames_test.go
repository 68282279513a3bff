package httpd

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

// frameRecorder notes how many bytes each flush sends.
type frameRecorder struct {
	*httptest.ResponseRecorder
	sent   int
	frames []int
}

func (r *frameRecorder) Flush() {
	r.frames = append(r.frames, r.Body.Len()-r.sent)
	r.sent = r.Body.Len()
}

func TestSmallFrames(t *testing.T) {
	for name, c := range map[string]struct {
		version        int
		writes, frames []int
	}{
		"short events": {2, []int{100, 200}, []int{300}},
		"a list":       {2, []int{100, 2 * smallFrame}, []int{smallFrame, smallFrame, 100}},
		"a full frame": {2, []int{smallFrame, 1}, []int{smallFrame, 1}},
		"a download":   {2, []int{smallFrame + 1, 100_000, 5000}, []int{smallFrame, 105_001}},
		"HTTP/1":       {1, []int{5000}, []int{5000}},
	} {
		recorder := &frameRecorder{ResponseRecorder: httptest.NewRecorder()}
		w := SmallFrames(recorder, &http.Request{ProtoMajor: c.version})
		var want []byte
		for range 2 {
			for _, size := range c.writes {
				part := bytes.Repeat([]byte("abcdefg"), size)[:size]
				want = append(want, part...)
				if n, err := w.Write(part); n != size || err != nil {
					t.Fatalf("%s: %d of %d bytes are written: %v", name, n, size, err)
				}
			}
			if err := http.NewResponseController(w).Flush(); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(recorder.frames, slices.Repeat(c.frames, 2)) || !bytes.Equal(recorder.Body.Bytes(), want) {
			t.Errorf("%s: frames of %v bytes, want twice %v with the written text", name, recorder.frames, c.frames)
		}
	}
}
