package proofcheck

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"parley/compliance/proof"
)

// namePages are code pages in which Windows Explorer writes the names in a zip file, without saying which. The first
// is the standard (APPNOTE appendix D).
var namePages = []*charmap.Charmap{charmap.CodePage437, charmap.CodePage850, charmap.CodePage852, charmap.CodePage855,
	charmap.CodePage862, charmap.CodePage866, charmap.Windows874, charmap.Windows1252}

func decodeName(name string, page *charmap.Charmap) string {
	var decoded strings.Builder
	for _, b := range []byte(name) {
		decoded.WriteRune(page.DecodeByte(b))
	}
	return decoded.String()
}

// spells reports whether a name that is not UTF-8 is the wanted one in one of the code pages.
func spells(name, wanted string) bool {
	return slices.ContainsFunc(namePages, func(page *charmap.Charmap) bool { return decodeName(name, page) == wanted })
}

// misnamed returns the missing files if the only findings are that each has another name, and is not named in ASCII.
func misnamed(findings []proof.Finding) (missing []string) {
	uncovered := 0
	for _, finding := range findings {
		isASCII := utf8.RuneCountInString(finding.Where) == len(finding.Where)
		switch {
		case finding.IsMissingFile() && !isASCII:
			missing = append(missing, finding.Where)
		case finding.IsAddedFile():
			uncovered++
		default:
			return nil
		}
	}
	if uncovered != len(missing) {
		return nil
	}
	return missing
}

// pageOf returns the code page in which the encoded names include all missing files, or nil.
func pageOf(encoded, missing []string) *charmap.Charmap {
	base := func(name string) string { return name[strings.LastIndexAny(name, `/\`)+1:] }
	for _, page := range namePages[1:] {
		there := map[string]bool{}
		for _, name := range encoded {
			there[base(decodeName(name, page))] = true
		}
		if !slices.ContainsFunc(missing, func(name string) bool { return !there[base(name)] }) {
			return page
		}
	}
	return nil
}
