package filereader

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/filetext"
)

// A pdfFile describes a PDF file in the syntax of PDF.
type pdfFile struct {
	pages   []string // the stream object of each
	page    string   // more entries of each page
	catalog string   // more entries of the catalog
	trailer string   // more entries of the trailer
	objects []string // they get the numbers from 3 on
}

func (f pdfFile) String() string {
	objects := append([]string{"<< /Type /Catalog /Pages 2 0 R " + f.catalog + " >>", "the pages"}, f.objects...)
	var kids string
	for _, content := range f.pages {
		objects = append(objects, content)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R %s >>",
			len(objects), f.page))
		kids += fmt.Sprintf("%d 0 R ", len(objects))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Kids [%s] /Count %d /MediaBox [0 0 600 800] /Resources << /Font "+
		"<< /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >> >> >> >>",
		kids, len(f.pages))

	file := bytes.NewBufferString("%PDF-1.7\n")
	table := fmt.Sprintf("xref\n0 %d\n0000000000 65535 f \n", len(objects)+1)
	for i, object := range objects {
		table += fmt.Sprintf("%010d 00000 n \n", file.Len())
		fmt.Fprintf(file, "%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	fmt.Fprintf(file, "%strailer\n<< /Size %d /Root 1 0 R %s >>\nstartxref\n%d\n%%%%EOF\n",
		table, len(objects)+1, f.trailer, file.Len())
	return file.String()
}

func stream(entries, content string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(content), content)
}

func show(text string) string { return "BT /F 12 Tf 50 700 Td (" + text + ") Tj ET\n" }

func image(width, height int) string {
	return fmt.Sprintf("q %d 0 0 %d 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID x EI Q\n", width, height)
}

func pagesOf(contents ...string) (pages []string) {
	for _, content := range contents {
		pages = append(pages, stream("", content))
	}
	return pages
}

// deflated returns a stream that unpacks to that many times content.
func deflated(content string, times int) string {
	var packed bytes.Buffer
	packer, _ := zlib.NewWriterLevel(&packed, zlib.BestSpeed)
	for chunk := []byte(content); times > 0; times-- {
		_, _ = packer.Write(chunk) // into memory
	}
	packer.Close()
	return stream("/Filter /FlateDecode", packed.String())
}

// nestedForms returns a file whose page draws a form, which draws the next form ten times, and so on.
func nestedForms(depth int) pdfFile {
	file := pdfFile{pages: pagesOf("/X Do"), page: "/Resources << /XObject << /X 3 0 R >> >>"}
	for i := range depth {
		file.objects = append(file.objects, stream(
			fmt.Sprintf("/Subtype /Form /BBox [0 0 9 9] /Resources << /XObject << /X %d 0 R >> >>", i+4),
			strings.Repeat("/X Do ", 10)))
	}
	return file
}

type pdfCase struct {
	name    string
	file    any
	outcome filetext.Outcome
	text    string // a part of it
}

func (c pdfCase) check(t *testing.T, reader *Reader) {
	t.Helper()
	got := mustRead(t, reader, fmt.Sprint(c.file), "")
	if got.Outcome != c.outcome || !strings.Contains(got.Text, c.text) {
		t.Errorf("%s: got %s with %.200q, want %s with %q", c.name, got.Outcome, got.Text, c.outcome, c.text)
	}
}

var plainPDF = pdfCase{"text", pdfFile{pages: pagesOf(show("first"), "", show(`Gr\374\337e`))},
	filetext.Complete, "Grüße"}

func ordinaryPDFs() []pdfCase {
	hello := pagesOf(show("hello"))
	const widget = "<< /Type /Annot /Subtype /Widget /Rect [0 0 99 20] "
	key := strings.Repeat("ab", 32)
	line := "(" + strings.Repeat("many words ", 20) + ") ' "
	return []pdfCase{
		plainPDF,
		{"a word across lines", pdfFile{pages: pagesOf("BT /F 12 Tf 14 TL 50 700 Td (a kick-) Tj (back paid) ' ET")},
			filetext.Complete, "kickback"},
		{"invisible text", pdfFile{pages: pagesOf("3 Tr " + show("unseen"))}, filetext.Complete, "unseen"},
		{"text outside the page", pdfFile{pages: pagesOf("1 0 0 1 5000 0 cm " + show("outside"))},
			filetext.Complete, "outside"},
		{"a comment", pdfFile{pages: hello, page: "/Annots [<< /Subtype /Text /Rect [0 0 9 9] /Contents (remark) >>]"},
			filetext.Complete, "remark"},
		{"a stamp", pdfFile{pages: hello,
			page:    "/Annots [<< /Subtype /Stamp /Rect [0 0 600 800] /AP << /N 3 0 R >> >>]",
			objects: []string{stream("/Subtype /Form /BBox [0 0 600 800]", "1 0 0 1 0 -99 cm "+show("approved"))}},
			filetext.Complete, "hello\napproved"},
		{"a link", pdfFile{pages: hello, page: "/Annots [<< /Subtype /Link /A << /S /URI /URI (//offer) >> >>]"},
			filetext.Complete, "//offer"},
		{"bookmarks", pdfFile{pages: hello, catalog: "/Outlines << /First 3 0 R >>",
			objects: []string{"<< /Title (one) /Next 4 0 R >>", "<< /Title (two) /First << /Title (three) >> >>"}},
			filetext.Complete, "one\ntwo\nthree"},
		{"a circle of bookmarks", pdfFile{pages: hello, catalog: "/Outlines << /First 3 0 R >>",
			objects: []string{"<< /Title (one) /First 3 0 R >>"}}, filetext.Partial, "hello\none"},
		{"a title", pdfFile{pages: hello, trailer: "/Info 3 0 R", objects: []string{"<< /Title (offer) >>"}},
			filetext.Complete, "offer"},
		{"a scan with a title", pdfFile{pages: pagesOf(image(600, 800)), trailer: "/Info 3 0 R",
			objects: []string{"<< /Title (offer) >>"}}, filetext.Scan, ""},
		{"a field with an inherited value", pdfFile{pages: hello, page: "/Annots [4 0 R]",
			catalog: "/AcroForm << /Fields [3 0 R] >>",
			objects: []string{"<< /FT /Tx /T (account) /V (4711) /Kids [4 0 R] >>", widget + "/Parent 3 0 R >>"}},
			filetext.Complete, "4711"},
		{"a field without a form", pdfFile{pages: hello, page: "/Annots [" + widget + "/FT /Tx /V (4712) >>]"},
			filetext.Complete, "4712"},
		{"an attachment", pdfFile{pages: hello, objects: []string{stream("", "attached")},
			catalog: "/Names << /EmbeddedFiles << /Names [(a) << /F (a.txt) /EF << /F 3 0 R >> >>] >> >>"},
			filetext.Partial, "hello"},
		{"a scan", pdfFile{pages: pagesOf(image(600, 800))}, filetext.Scan, ""},
		{"a scanned page", pdfFile{pages: pagesOf(show("cover"), image(600, 800))}, filetext.Partial, "cover"},
		{"a stamped scan", pdfFile{pages: pagesOf(image(600, 800) + show("page 1"))}, filetext.Partial, "page 1"},
		{"a logo", pdfFile{pages: pagesOf(image(50, 50) + show("letter"))}, filetext.Complete, "letter"},
		{"a password", pdfFile{pages: hello, trailer: "/ID [(a) (a)] /Encrypt 3 0 R",
			objects: []string{"<< /Filter /Standard /V 1 /R 2 /P -4 /O <" + key + "> /U <" + key + "> >>"}},
			filetext.Password, ""},
		{"deep arrays", pdfFile{pages: hello, page: "/A " + strings.Repeat("[", 1<<20)}, filetext.Complete, "hello"},
		{"damage", "%PDF-1.7\nnothing follows", filetext.Failed, ""},
		{"too much text", pdfFile{pages: pagesOf(strings.Split(strings.Repeat(
			"BT /F 4 Tf 5 TL 9 790 Td "+strings.Repeat(line, 150)+"ET|", 35), "|")...)}, filetext.Partial, "many"},
		{"attached to a mail", "From: alice@example.test\r\nTo: bob@example.test\r\nSubject: offer\r\n" +
			"MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n" +
			"--b\r\nContent-Type: application/pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
			base64.StdEncoding.EncodeToString([]byte(fmt.Sprint(plainPDF.file))) + "\r\n--b--\r\n",
			filetext.Complete, "Grüße"},
	}
}

// The subtests share a cache, because compiling PDFium takes seconds.
func TestPDF(t *testing.T) {
	t.Parallel()
	var logged strings.Builder
	cache := t.TempDir()
	reader := New(Config{CacheDir: cache, Logger: slog.New(slog.NewTextHandler(&logged, nil))})
	for _, name := range []string{cachePrefix + "outdated", "other"} {
		if err := os.Mkdir(filepath.Join(cache, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	compiled := func() []string {
		paths, _ := filepath.Glob(filepath.Join(cache, "*", "*", "*"))
		return paths
	}

	t.Run("ordinary", func(t *testing.T) {
		for _, c := range ordinaryPDFs() {
			c.check(t, reader)
		}
		kept, _ := filepath.Glob(filepath.Join(cache, "o*"))
		all, _ := os.ReadDir(cache)
		if len(compiled()) != 1 || len(kept) != 1 || len(all) != 2 || logged.Len() > 0 {
			t.Errorf("the cache has %v with %q, and the server log %q", all, compiled(), logged.String())
		}
	})
	t.Run("languages", func(t *testing.T) { // testdata/make.sh has made the one file from the other
		for _, name := range []string{"testdata/letter", "testdata/mixed"} {
			source, sourceErr := os.ReadFile(name + ".txt")
			letter, letterErr := os.ReadFile(name + ".pdf")
			if err := errors.Join(sourceErr, letterErr); err != nil {
				t.Fatal(err)
			}
			got, want := mustRead(t, reader, string(letter), "pdf"), strings.Fields(string(source))
			if got.Outcome != filetext.Complete || !slices.Equal(strings.Fields(got.Text), want) {
				t.Errorf("%s: got %s with\n%s", name, got.Outcome, got.Text)
			}
		}
	})
	t.Run("bad", func(t *testing.T) {
		if testing.Short() {
			t.Skip("each file takes seconds")
		}
		reader.limits.ProcessorSeconds = 2
		defer func() { reader.limits = defaultLimits }()
		for name, file := range map[string]pdfFile{
			"a gigabyte":        {pages: []string{deflated(strings.Repeat(" ", 1<<20), 1<<10)}},
			"endless forms":     nestedForms(30),
			"countless letters": {pages: []string{deflated(strings.Repeat(show("a"), 1<<10), 1<<12)}},
			"a circle of pages": {catalog: "/Pages 3 0 R",
				objects: []string{"<< /Type /Pages /Kids [3 0 R] /Count 1000000 >>"}},
		} {
			got := mustRead(t, reader, file.String(), "pdf")
			if got.Outcome != filetext.Failed && got.Outcome != filetext.Partial {
				t.Errorf("%s: got %s with %.20q", name, got.Outcome, got.Text)
			}
		}
	})
	t.Run("damaged cache", func(t *testing.T) {
		if testing.Short() {
			t.Skip("compiles PDFium again")
		}
		plainPDF.check(t, reader)
		if err := os.Truncate(compiled()[0], 1<<20); err != nil {
			t.Fatal(err)
		}
		plainPDF.check(t, reader)
		if len(compiled()) > 0 {
			t.Error("the damaged cache is still there")
		}
	})
}
