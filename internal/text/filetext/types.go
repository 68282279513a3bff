package filetext

import (
	"bytes"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/rtf"
)

const (
	headSize  = 8 << 10  // the type of a file is decided from so many bytes
	maxPlain  = 8 << 20  // bytes of a text file
	maxMarkup = 32 << 20 // bytes of HTML, RTF or an embedded file
	maxMail   = 64 << 20
)

// pictureStart matches the first bytes of PNG, JPEG, GIF, TIFF, BMP, WebP, HEIF, AVIF, JPEG 2000, JPEG XR, EMF, WMF and
// LibreOffice's metafiles. It is applied to bytes as Latin-1.
var pictureStart = regexp.MustCompile(`(?s)^(\x89PNG|\xff\xd8\xff|GIF8[79]a|II\*\x00|MM\x00\*|BM.{4}\x00{4}|` +
	`RIFF.{4}WEBP|.{4}ftyp(hei[cx]|mif1|avif)|.{4}jP  |II\xbc|\x01\x00{3}.{36} EMF|\xd7\xcd\xc6\x9a|` +
	`[\x01\x02]\x00\x09\x00\x00|VCLMTF)`)

func isPicture(head []byte) bool {
	var latin1 []rune
	for _, b := range head[:min(len(head), 48)] {
		latin1 = append(latin1, rune(b))
	}
	_, isText := textEncoding(head)
	return !isText && pictureStart.MatchString(string(latin1))
}

// file finds the type of a file, and reads it.
func (r *reading) file(content *io.SectionReader, extension string) {
	head := make([]byte, max(0, min(content.Size(), headSize)))
	if _, err := io.ReadFull(io.NewSectionReader(content, 0, headSize), head); err != nil {
		r.miss(Failed)
		return
	}
	_, isText := textEncoding(head)
	pdfAt := bytes.Index(head[:min(len(head), 1024)], []byte("%PDF-")) // viewers accept it anywhere in these bytes
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		r.archive(content)
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")):
		r.miss(compoundOutcome(content))
	case pdfAt == 0, pdfAt > 0 && (extension == "pdf" || !isText || pdfObject.Match(head)) && !isMail(head, extension):
		r.pdfFile(content)
	case isPicture(head):
		r.miss(Scan)
	case bytes.HasPrefix(head, []byte(`{\rtf`)):
		r.rtfFile(content)
	case isMail(head, extension):
		source, _ := r.load(content, content.Size(), maxMail)
		r.mailbox(source)
		r.alsoAsPlain(content, extension)
	case isText:
		r.textFile(content, head, extension)
	case hasFewControls(withoutNULs(head)):
		r.textAmongNULs(content, extension)
	default:
		r.miss(OtherType)
	}
}

// textAmongNULs reads a file that would be text without its many NUL bytes. It may be of another type all the same,
// such as a tar archive, so it never counts as wholly read.
func (r *reading) textAmongNULs(content *io.SectionReader, extension string) {
	r.miss(OtherType)
	source, _ := r.load(content, content.Size(), maxPlain)
	if rest := withoutNULs(source); hasFewControls(rest[:min(len(rest), headSize)]) {
		r.plain(r.decode(source, ""), extension)
	}
}

var (
	pdfObject = regexp.MustCompile(`(?s)%PDF-\d.{1,200}\d+ 0 obj`)
	// firstTag finds the name of the first element, after declarations and comments.
	firstTag = regexp.MustCompile(`(?s)^\x{feff}?(?:\s|<\?.*?>|<!--.*?-->|<![A-Za-z].*?>)*<([\w:.-]+)`)

	htmlStarts      = setOf("html head body meta title style script link table div p h1 h2 span a b br font")
	htmlExtensions  = setOf("html htm xhtml")
	plainExtensions = setOf("txt text csv tsv md log")
)

// rootElement returns the name of the first element of HTML or XML, with its prefix. It is empty for other content.
func rootElement(head []byte) string {
	if encoding, _ := textEncoding(head); encoding != nil {
		head, _ = encoding.NewDecoder().Bytes(head) // decoders replace what is wrong
	}
	if match := firstTag.FindSubmatch(head); match != nil {
		return string(match[1])
	}
	return ""
}

// textFile reads the types that consist of text.
func (r *reading) textFile(content *io.SectionReader, head []byte, extension string) {
	root := rootElement(head)
	switch {
	case root == "office:document":
		r.walk(content, &openDocument{flow: flow{reading: r}})
	case root == "w:wordDocument", root == "pkg:package":
		r.walk(content, &officePart{flow: flow{reading: r}, book: &workbook{}})
	case root == "svg", htmlStarts[strings.ToLower(root)], htmlExtensions[extension]:
		source, _ := r.load(content, content.Size(), maxMarkup)
		markup := r.decode(source, declaredCharset(head))
		r.html(markup)
		if isXMLData(root, markup, extension) {
			r.plain(html.UnescapeString(markup), "")
			return
		}
	case root != "":
		source, _ := r.load(content, content.Size(), maxPlain)
		r.plain(html.UnescapeString(r.decode(source, declaredCharset(head))), "")
		return
	default:
		r.plainFile(content, extension)
		return
	}
	r.alsoAsPlain(content, extension)
}

// isXMLData reports whether markup that begins like a page may be data, of which every name and attribute counts.
func isXMLData(root, markup, extension string) bool {
	isDeclared := strings.HasPrefix(strings.TrimLeft(markup, byteOrderMark+" \t\r\n"), "<?xml")
	return extension == "xml" || isDeclared && root != "html" && root != "svg"
}

// alsoAsPlain adds the source of markup or a mail, if the name of the file makes people open it in a text editor.
func (r *reading) alsoAsPlain(content *io.SectionReader, extension string) {
	if plainExtensions[extension] {
		r.plainFile(io.NewSectionReader(content, 0, content.Size()), extension)
	}
}

func (r *reading) plainFile(content *io.SectionReader, extension string) {
	source, _ := r.load(content, content.Size(), maxPlain)
	r.plain(r.decode(source, ""), extension)
}

// terminalCode matches the colours in saved output of a terminal, which touch the next word.
var terminalCode = regexp.MustCompile(`\x1b\[[0-9;]*[A-Za-z]`)

// plain adds a text without markup.
func (r *reading) plain(source, extension string) {
	source = terminalCode.ReplaceAllString(strings.TrimPrefix(source, byteOrderMark), "")
	r.text.line(withTabsBetweenCells(source, extension))
	r.labelEscapedStrings(source)
	r.labelSplitWords(source)
	for line := range strings.Lines(source) { // the running text takes a NUL byte for nothing, but it may end a word
		if strings.Contains(strings.Trim(line, "\x00\r\n"), "\x00") {
			r.labelSpelling(strings.Join(strings.FieldsFunc(line, func(c rune) bool { return c == 0 }), " "))
		}
	}
}

func (r *reading) rtfFile(content *io.SectionReader) {
	source, _ := r.load(content, content.Size(), maxMarkup)
	shallow := string(r.clip(source, shallowLength(source)))
	r.text.line(rtf.Words(shallow))
	if strings.Contains(shallow, `\pict`) && rtf.Shown(shallow) == "" { // Words also has the names of fonts and styles
		r.miss(Scan)
	}
	if bytes.Contains(source, []byte(`\objdata`)) {
		r.miss(OtherType)
	}
}

// shallowLength returns the length of RTF up to the first group that is nested too deeply.
func shallowLength(source []byte) int {
	depth := 0
	for i := 0; i < len(source); i++ {
		switch source[i] {
		case '\\':
			i++
		case '{':
			depth++
		case '}':
			depth = max(0, depth-1)
		}
		if depth > maxDepth {
			return i
		}
	}
	return len(source)
}

func (r *reading) pdfFile(content *io.SectionReader) {
	switch {
	case r.pdf == nil:
		r.miss(OtherType)
	case content.Size() > r.allowance.bytes:
		r.miss(Failed)
	default:
		source, _ := r.load(content, content.Size(), maxUnpacked)
		result := r.pdf(source, r.text.room())
		r.text.line(r.joinPDFLines(result.Text))
		r.include(Result{Outcome: result.Outcome}) // its empty lines mean nothing
	}
}

// compoundOutcome tells an encrypted Office file from the other files in the Compound File format, such as .doc, .xls
// and .msg. The names of streams are in UTF-16, at the start of directory entries of 128 bytes.
func compoundOutcome(content *io.SectionReader) Outcome {
	const entrySize = 128
	name := []byte(strings.Join(strings.Split("EncryptedPackage", ""), "\x00"))
	block := make([]byte, 512*entrySize)
	for at := int64(0); at < min(content.Size(), maxUnpacked); at += int64(len(block)) {
		n, _ := content.ReadAt(block, at) // the file is unread either way
		for entry := range slices.Chunk(block[:n], entrySize) {
			if bytes.HasPrefix(entry, name) {
				return Password
			}
		}
	}
	return OtherType
}
