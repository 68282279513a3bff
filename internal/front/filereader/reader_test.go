package filereader

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"parley/internal/text/filetext"
)

// fileWith returns a file that is open for reading and writing, as an upload is.
func fileWith(t *testing.T, content string) *os.File {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "upload"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	if _, err := file.WriteString(content); err != nil {
		t.Fatal(err)
	}
	return file
}

func mustRead(t *testing.T, reader *Reader, content, extension string) filetext.Result {
	t.Helper()
	reader.urgentNiceness = 0
	result, err := reader.Read(t.Context(), fileWith(t, content), extension, true)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestTextNeedsNoPDFLibrary(t *testing.T) {
	cache := filepath.Join(t.TempDir(), "cache")
	got := mustRead(t, New(Config{CacheDir: cache}), "a kickback for Jürgen", "txt")
	if got.Outcome != filetext.Complete || strings.TrimSpace(got.Text) != "a kickback for Jürgen" {
		t.Errorf("got %+v", got)
	}
	if _, err := os.Stat(cache); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the cache was used: %v", err)
	}
}

func TestLongestTextArrives(t *testing.T) {
	got := mustRead(t, New(Config{}), strings.Repeat("word ", filetext.MaxText), "txt")
	if got.Outcome != filetext.Partial || len(got.Text) < filetext.MaxText-100 {
		t.Errorf("got %s with %d bytes", got.Outcome, len(got.Text))
	}
}

func TestStrangeExtensionIsNoError(t *testing.T) {
	for _, extension := range []string{"", "\x00\xff\"", strings.Repeat("x", 1<<20)} {
		if got := mustRead(t, New(Config{}), "some words", extension); got.Outcome == filetext.Failed {
			t.Errorf("%.10q: got %+v", extension, got)
		}
	}
}

func TestDocumentThatUnpacksToAGigabyte(t *testing.T) {
	if testing.Short() {
		t.Skip("packing takes seconds")
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	archive.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(out, flate.BestSpeed)
	})
	if _, err := archive.Create("[Content_Types].xml"); err != nil {
		t.Fatal(err)
	}
	part, err := archive.Create("word/document.xml")
	if err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(part, `<document><body><p><r><t>`) // Close reports an error
	chunk := bytes.Repeat([]byte("a"), 1<<20)
	for range 1 << 10 {
		_, _ = part.Write(chunk)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	got := mustRead(t, New(Config{}), packed.String(), "docx")
	if got.Outcome != filetext.Failed && got.Outcome != filetext.Partial {
		t.Errorf("got %s", got.Outcome)
	}
}

func TestChildThatCannotStartIsAnError(t *testing.T) {
	directory, err := os.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer directory.Close()
	got, err := New(Config{}).Read(t.Context(), directory, "txt", true)
	if err == nil || !strings.Contains(err.Error(), "no regular file") {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestAnswersAreChecked(t *testing.T) {
	for answer, want := range map[string]bool{
		"read\nwords":      true,
		"partly_read\n":    true,
		"scan\n":           true,
		"":                 false,
		"read":             false,
		"waiting\n":        false,
		"scan\nwords":      false,
		"read\n\xff":       false,
		"needs_pdf\n":      false, // this child had the library
		"read\n" + tooLong: false,
	} {
		if _, valid := parseAnswer(answer, task{WithPDF: true}); valid != want {
			t.Errorf("%.20q: valid is %v", answer, valid)
		}
	}
}

var tooLong = strings.Repeat("a", filetext.MaxText+1)

func TestUrgentCallersGoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		if err := q.acquire(t.Context(), false); err != nil {
			t.Fatal(err)
		}
		impatient, giveUp := context.WithCancel(t.Context())
		var order []string
		for _, name := range []string{"old 1", "urgent 1", "urgent impatient", "old 2", "urgent 2"} {
			ctx := t.Context()
			if name == "urgent impatient" {
				ctx = impatient
			}
			go func() {
				if q.acquire(ctx, strings.HasPrefix(name, "urgent")) == nil {
					order = append(order, name)
					q.release()
				}
			}()
			synctest.Wait()
		}
		giveUp()
		synctest.Wait()
		if len(order) > 0 {
			t.Fatalf("%q did not wait", order)
		}
		q.release()
		synctest.Wait()
		if want := []string{"urgent 1", "urgent 2", "old 1", "old 2"}; !slices.Equal(order, want) {
			t.Errorf("the order is %q", order)
		}
		// A caller whose context has ended may get the free turn or not, but must not keep it.
		for range 20 {
			if q.acquire(impatient, true) == nil {
				q.release()
			}
		}
		if q.taken {
			t.Error("the turn is lost")
		}
	})
}
