package filename

import (
	"regexp"
	"strings"
	"unicode"
)

// NoExtension is an item of a list of extensions that matches no file.
type NoExtension struct {
	Item   string
	Reason string // what the item is instead, and what to write
}

var (
	mediaType = regexp.MustCompile(`^(?i:application|audio|font|image|message|model|multipart|text|video)/[^/]+$`)
	variable  = regexp.MustCompile(`^(\$[{(A-Z_]|%.+%$)`)
	separator = regexp.MustCompile(`[,;|\n]`)
)

// ParseExtensions returns the extensions of a list that people have written, in lower case and without a first dot.
// An item is bat, .bat or *.bat. An entry can have several items, with commas, semicolons or spaces between them.
func ParseExtensions(entries []string) (extensions []string, ignored []NoExtension) {
	for _, entry := range entries {
		items := itemsOf(entry)
		if len(items) == 0 {
			ignored = append(ignored, NoExtension{entry, "it is empty; remove it"})
		}
		for _, item := range items {
			extension := strings.TrimPrefix(item, "*.")
			if extension == item {
				extension = strings.TrimPrefix(item, ".")
			}
			if reason := whyNoExtension(extension); reason != "" {
				ignored = append(ignored, NoExtension{item, reason})
			} else {
				extensions = append(extensions, strings.ToLower(extension))
			}
		}
	}
	return extensions, ignored
}

// LikeFileNames returns the items of such a list that look like the name of a file, as setup.exe does. ParseExtensions
// takes them for extensions, so they match old.setup.exe, but not setup.exe.
func LikeFileNames(entries []string) (names []string) {
	for _, entry := range entries {
		for _, item := range itemsOf(entry) {
			isArchive := strings.HasPrefix(strings.ToLower(item), "tar.")
			if strings.Contains(item, ".") && !isArchive && whyNoExtension(item) == "" { // not .d.ts or *.d.ts
				names = append(names, item)
			}
		}
	}
	return names
}

func itemsOf(entry string) (items []string) {
	dropInvisible := func(r rune) rune {
		if invisible(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}
	for _, part := range separator.Split(strings.Map(dropInvisible, entry), -1) {
		if strings.ContainsAny(part, `/\`) { // the words of a path are no extensions
			items = append(items, strings.TrimSpace(part))
		} else {
			items = append(items, strings.Fields(part)...)
		}
	}
	return items
}

// whyNoExtension returns "" for a text with which the name of a file can end after a dot.
func whyNoExtension(text string) string {
	const example = "write an extension such as bat or *.bat"
	switch {
	case mediaType.MatchString(text):
		return "it is a MIME type; " + example
	case variable.MatchString(text):
		return "variables are not expanded; " + example
	case strings.ContainsAny(text, `/\:`):
		return "it is a path; " + example
	case strings.ContainsAny(text, "*?[]{}()"):
		return "the only pattern is *.EXTENSION; list each extension"
	case strings.ContainsAny(text, `"'<>`), strings.Trim(text, ".") != text, text == "":
		return "it is no extension; " + example
	}
	return ""
}
