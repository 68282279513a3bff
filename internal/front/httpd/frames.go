package httpd

import "net/http"

const (
	smallFrame      = 2048 - 9 // bytes of data; with its header, the frame fills a size class of Go's allocator
	smallFramesUpTo = 64 << 10 // of an answer; each frame costs a system call
)

// SmallFrames returns a writer for a request whose connection will stay open and idle. An HTTP/2 connection keeps a
// buffer as large as the largest frame that it has sent, so the writer sends all but long answers in small frames.
func SmallFrames(w http.ResponseWriter, r *http.Request) http.ResponseWriter {
	if r.ProtoMajor != 2 {
		return w
	}
	return &smallFrames{ResponseWriter: w}
}

type smallFrames struct {
	http.ResponseWriter
	buffered int // bytes of the next frame
	written  int // bytes since the handler has flushed: each event of a stream counts as an answer
}

func (w *smallFrames) Write(b []byte) (written int, err error) {
	w.written += len(b)
	for w.written <= smallFramesUpTo && w.buffered+len(b) > smallFrame {
		n, err := w.ResponseWriter.Write(b[:smallFrame-w.buffered])
		written, b = written+n, b[n:]
		if err == nil {
			err = w.sendFrame()
		}
		if err != nil {
			return written, err
		}
	}
	n, err := w.ResponseWriter.Write(b)
	w.buffered += n
	return written + n, err
}

func (w *smallFrames) sendFrame() error {
	w.buffered = 0
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// FlushError is for http.ResponseController.
func (w *smallFrames) FlushError() error {
	w.written = 0
	return w.sendFrame()
}

// Unwrap is for http.ResponseController.
func (w *smallFrames) Unwrap() http.ResponseWriter { return w.ResponseWriter }
