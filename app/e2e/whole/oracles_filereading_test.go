package whole

import (
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

// shareWhileReadingIsOff leaves a file to the job for earlier files. The oracles expect that reading is on.
func shareWhileReadingIsOff(w *world) {
	w.sendWithPreview("DELETE /file-reading")
	shareFile(w)
	w.sendWithPreview("POST /file-reading")
}

// awaitFileReading reports whether all files get read.
func (w *world) awaitFileReading() bool {
	w.pool.AwaitProjections("files")
	return pooltest.Within(20*time.Second, func() bool {
		return pooltest.Decode[struct{ Waiting int }](w.t, w.pool.Admin().Do("GET /file-reading")).Waiting == 0
	})
}

const fileIsNeverRead = "a file is never read"

func checkAllFilesAreRead(w *world, complain complaint) {
	if !w.awaitFileReading() {
		complain(fileIsNeverRead, "%v", w.pool.Admin().Do("GET /file-reading"))
	}
}
