package page

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

const filesDir = "files/"

// file is a shared file whose content the case has.
type file struct {
	name   string // in filesDir
	size   uint64 // 0: not known
	sha256 []byte
}

// Share returns the path under which the case has a file.
func (b *Book) Share(f *event.FileUploaded) string {
	x := &file{b.taken.apart(safe(cmp.Or(b.names[f.File], f.File.Name(f.Extension)))), f.Size, f.SHA256}
	b.files[f.File], b.shared = x, append(b.shared, x)
	return filesDir + x.name
}

func (f *file) is(extensions string) bool {
	return slices.Contains(strings.Fields(extensions), fold(path.Ext(f.name)))
}

func (f *file) picture() bool { return f.is(".png .jpg .jpeg .gif .webp") }

// harmless reports whether the page links to a file. A browser would run the scripts of other types, such as HTML and SVG, and these
// could pass for a part of the page.
func (f *file) harmless() bool {
	return f.picture() || f.is(".pdf .txt .log .md .csv .tsv .json .rtf .doc .docx .xls .xlsx .ppt .pptx .odt .ods .odp .eml .msg .zip .7z .gz "+
		".bmp .tif .tiff .heic .mp3 .m4a .wav .ogg .mp4 .mov .webm")
}

// href returns the address of a file for a page in a directory; up leads from there to the top.
func (f *file) href(up string) string {
	var b strings.Builder
	for _, c := range []byte(f.name) {
		if c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '-' || c == '_' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return up + filesDir + b.String()
}

// link returns a text that leads to the file, if that is harmless.
func (f *file) link(up, text string) html {
	if !f.harmless() {
		return own(text)
	}
	return markup(`<a href="%s">%s</a>`, f.href(up), own(text))
}

var (
	// unseen matches controls, and what is invisible, changes the direction of text, or is ignored in names by macOS.
	unseen = regexp.MustCompile(`[\x00-\x1f\x7f-\x{9f}\x{ad}\x{61c}\x{180e}\x{200b}-\x{200f}\x{2028}-\x{202e}\x{2060}-\x{206f}\x{fdd0}-\x{fdef}\x{feff}\x{fff0}-\x{ffff}\x{e0000}-\x{10ffff}]`)
	blanks = regexp.MustCompile(`[ \x{a0}\x{1680}\x{2000}-\x{200a}\x{202f}\x{205f}\x{2800}\x{3000}\x{3164}]+`)
	// forbidden matches what Windows refuses in a name. A tilde before a digit can be its short name of another file.
	forbidden = regexp.MustCompile(`[<>:"|?*]|~([0-9])`)
	// reserved matches the devices of Windows, and the names that the verifier ignores.
	reserved = regexp.MustCompile(`^((con|prn|aux|nul|com[0-9]|lpt[0-9]|conin\$|conout\$) ?(\.|$)|(thumbs\.db|desktop\.ini|__macosx)$)`)
	// eager matches the types that Explorer acts on when it only shows their folder.
	eager = regexp.MustCompile(`\.(lnk|url|scf|library-ms|searchconnector-ms|theme)$`)
)

// maxStem is the most bytes of a name before its extension. Windows allows 260 characters for a whole path.
const maxStem = 100

// safe returns a name under which Windows, macOS and Linux store a file as it is, and show it.
func safe(name string) string {
	name = unseen.ReplaceAllString(name[strings.LastIndexAny(name, `/\`)+1:], "")
	name = norm.NFC.String(forbidden.ReplaceAllString(blanks.ReplaceAllString(name, " "), "_$1"))
	stem, extension := split(strings.Trim(name, ". "))
	if len(stem) > maxStem {
		stem = strings.TrimRight(strings.ToValidUTF8(stem[:maxStem], ""), ". ")
	}
	name = cmp.Or(stem, "file") + extension
	if reserved.MatchString(fold(name)) {
		name = "_" + name
	}
	if eager.MatchString(fold(name)) {
		name += ".txt"
	}
	return name
}

func split(name string) (stem, extension string) {
	if extension = path.Ext(name); len(extension) > 20 {
		extension = ""
	}
	return strings.TrimSuffix(name, extension), extension
}

// fold returns the same for names that some system takes for the same.
func fold(s string) string {
	return norm.NFC.String(strings.ReplaceAll(strings.ToLower(strings.ToUpper(norm.NFKC.String(s))), "ß", "ss"))
}

// namesakes counts how often each folded name was asked for.
type namesakes map[string]int

// apart returns a name that no earlier file has: "a.txt", then "a (2).txt".
func (n namesakes) apart(name string) string {
	stem, extension := split(name)
	key, free := fold(name), name
	for n[fold(free)] > 0 {
		n[key]++
		free = fmt.Sprintf("%s (%d)%s", stem, n[key], extension)
	}
	n[fold(free)] = 1
	return free
}
