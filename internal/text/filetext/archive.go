package filetext

import (
	"archive/zip"
	"cmp"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
)

const (
	// maxDirectory bounds the directory of a ZIP archive, which archive/zip keeps in memory.
	maxDirectory = 4 << 20
	// maxRereads is how often the bytes of an archive may be read. Only entries that overlap need more.
	maxRereads = 4
)

// A part is an entry of a ZIP archive.
type part struct {
	*zip.File
	root    string // the first element of XML, without its prefix
	picture bool
}

// partOrder lists the parts that are read first, by their root elements: what others refer to, then the main text.
var partOrder = strings.Fields("workbook styleSheet sst document document-content worksheet sld")

var (
	// officeRoots are the main parts of Office documents. Their names in the archive are only a custom.
	officeRoots = setOf("document workbook presentation")
	// textless matches the binary parts that have no words of the user's.
	textless = regexp.MustCompile(`(?i)^(mimetype|layout-cache|Thumbnails/.*|docProps/thumbnail\..*|` +
		`.*/printerSettings\d*\.bin|(.*/)?fonts/.*\.(odttf|fntdata|ttf|otf)|ObjectReplacements/.*|\[trash\]/.*|` +
		`(ppt|xl)/(metadata|commentsmeta\d*))$`) // Google's editors write these
)

// archive reads a ZIP archive if it is a document.
func (r *reading) archive(content *io.SectionReader) {
	source := &boundedSource{content, maxDirectory}
	archive, err := zip.NewReader(source, content.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // nothing is written to these paths
		r.miss(Failed)
		return
	}
	source.remaining = maxRereads * content.Size()
	has := func(name string) bool {
		return slices.ContainsFunc(archive.File, func(f *zip.File) bool { return strings.EqualFold(f.Name, name) })
	}
	const encrypted = 1
	switch {
	case slices.ContainsFunc(archive.File, func(f *zip.File) bool { return f.Flags&encrypted != 0 }):
		r.miss(Password)
	case has("[Content_Types].xml"):
		r.office(r.parts(archive))
	case has("META-INF/manifest.xml"), has("content.xml") && has("mimetype"):
		r.openDocumentPackage(r.parts(archive))
	default:
		r.miss(OtherType)
	}
}

// A boundedSource refuses to read more than a number of bytes.
type boundedSource struct {
	io.ReaderAt
	remaining int64
}

func (s *boundedSource) ReadAt(p []byte, at int64) (int, error) {
	s.remaining -= int64(len(p))
	if s.remaining < 0 {
		return 0, errLimit
	}
	return s.ReaderAt.ReadAt(p, at)
}

// parts returns the entries of an archive in the order of reading. slide2 comes before slide10.
func (r *reading) parts(archive *zip.Reader) []part {
	var parts []part
	head := make([]byte, 2048)
	for _, file := range archive.File {
		if file.UncompressedSize64 == 0 || !r.takePart() {
			continue
		}
		n := readHead(file, head)
		root := rootElement(head[:n])
		if root == "" && textless.MatchString(file.Name) {
			continue
		}
		parts = append(parts, part{file, root[strings.IndexByte(root, ':')+1:], root == "svg" || isPicture(head[:n])})
	}
	rank := func(p part) uint { return uint(slices.Index(partOrder, p.root)) } // -1 becomes the last
	stem := func(p part) string { return strings.TrimRight(strings.TrimSuffix(p.Name, ".xml"), "0123456789") }
	slices.SortStableFunc(parts, func(a, b part) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(stem(a), stem(b)),
			cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	return parts
}

// readHead reads the start of an entry. An error appears again when the entry is read.
func readHead(file *zip.File, head []byte) int {
	content, err := file.Open()
	if err != nil {
		return 0
	}
	defer content.Close()
	n, _ := io.ReadFull(content, head)
	return n
}

// readPart reads a part: XML with the visitor, anything else as an embedded file.
func (r *reading) readPart(p part, v visitor) {
	if p.picture && p.root == "" {
		r.pictures = true
		return
	}
	content, err := p.Open()
	if err != nil {
		r.miss(Failed)
		return
	}
	defer content.Close()
	isHTML := strings.EqualFold(p.root, "html") || htmlExtensions[extensionOf(p.Name)]
	isXML := p.root != "" || extensionOf(p.Name) == "xml" // the root may come after a long comment
	if isXML && !p.picture && !isHTML {
		r.walk(content, v)
		return
	}
	if p.UncompressedSize64 > maxMarkup || r.text.full {
		r.miss(Failed)
		return
	}
	embedded, _ := r.load(content, int64(p.UncompressedSize64), maxMarkup)
	result := r.embedded(embedded, p.Name)
	if p.picture && result.Outcome == Scan { // SVG without text
		r.pictures = true
		return
	}
	r.include(result)
}
