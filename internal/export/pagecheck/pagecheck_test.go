package pagecheck

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/fstest"
)

func textFile(path, text string) File { return File{path, int64(len(text)), strings.NewReader(text)} }

func TestFolderIsAFileSystem(t *testing.T) {
	files := []File{textFile("z", "last"), textFile("a/b/c", "deep"), textFile("a/empty", "")}
	if err := fstest.TestFS(newFolder(files, new(sliceCache)), "z", "a/b/c", "a/empty"); err != nil {
		t.Error(err)
	}
}

type countedReader struct {
	io.ReaderAt
	reads int
}

func (c *countedReader) ReadAt(p []byte, offset int64) (int, error) {
	c.reads++
	return c.ReaderAt.ReadAt(p, offset)
}

func TestEachSliceIsReadOnce(t *testing.T) {
	const count = keptSlices + 2
	content := make([]byte, count*SliceSize-7)
	if _, err := rand.NewChaCha8([32]byte{}).Read(content); err != nil {
		t.Fatal(err)
	}
	source, cache := &countedReader{ReaderAt: bytes.NewReader(content)}, new(sliceCache)
	got, err := io.ReadAll(cache.open(&File{Size: int64(len(content)), Content: source}))
	if err != nil || !bytes.Equal(got, content) || source.reads != count || len(cache.recent) != keptSlices {
		t.Errorf("%d bytes in %d reads, %d slices kept: %v", len(got), source.reads, len(cache.recent), err)
	}
}

func TestFileThatHasShrunkIsAnError(t *testing.T) {
	file := File{Size: 10, Content: strings.NewReader("short")}
	if sum, err := file.SHA256(); err == nil {
		t.Errorf("got the checksum %s", sum)
	}
}

func TestWhatIsTooLarge(t *testing.T) {
	const mb, batch = 1 << 20, "proof/case-%020[1]d-%020[1]d"
	numbered := func(count int, pattern string, size int64, others ...File) []File {
		for i := range count {
			others = append(others, File{Path: fmt.Sprintf(pattern, i), Size: size})
		}
		return others
	}
	texts := func(size int64) File { return File{Path: "proof/texts", Size: size} }
	for name, c := range map[string]struct {
		files    []File
		tooLarge bool
	}{
		"attachments":                 {numbered(1000, "files/%d.pdf", 10*mb), false},
		"an attachment with our name": {[]File{{Path: "files/context", Size: 1000 * mb}}, false},
		"many batches":                {numbered(1000, batch+".csv", 3*mb, texts(1000*mb)), false},
		"mails with attachments":      {numbered(10, batch+".eml", 100*mb, texts(mb)), false},
		"many days":                   {numbered(1000, "proof/%d.rsmf", mb, texts(500*mb)), false},
		"a batch of long texts":       {numbered(1, batch+".csv", 60*mb), true},
		"mails of long texts":         {numbered(60, fmt.Sprintf(batch, 1)+"-%d.eml", mb, texts(60*mb)), true},
		"very many files":             {numbered(60_000, "files/%d", 1), true},
		"a large selection":           {[]File{{Path: "proof/index", Size: 200 * mb}}, true},
		"a large supervision":         {[]File{{Path: "population.csv", Size: 50 * mb}}, true},
	} {
		if needed := estimateMemory(c.files); (needed > memoryBudget) != c.tooLarge {
			t.Errorf("%s: %d MiB, want too large: %t", name, needed/mb, c.tooLarge)
		}
	}
}
