package spans

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// inner is the punctuation beyond ASCII that titles have inside, as in the addresses of Wikipedia. All other ends a link.
const inner = "–‐’·・־׳״་°"

// link returns the link that a text begins with, if it does.
func link(before, text string) Span {
	n, url := prefix(text), ""
	if n == 0 {
		return Span{}
	}
	was := last(before)
	if n == len("www.") {
		url = "https://"
	}
	if host := first(text[n:]); !alphanumeric(host) && host != '[' || was < utf8.RuneSelf && alphanumeric(was) || url != "" && strings.ContainsRune("@./-", was) {
		return Span{}
	}
	end := 0
	if was == '<' { // RFC 3986 appendix C, and <address|label> of hooks
		end = strings.IndexFunc(text, Delimits)
	}
	if end <= 0 || text[end] != '>' && text[end] != '|' {
		trailing := ".,;:!?'*([{" + inner
		if was == '_' || was == '~' { // emphasis; other links do end with them
			trailing += string(was)
		}
		end = len(strings.TrimRight(text[:reach(text)], trailing))
	}
	if end <= n {
		return Span{}
	}
	return Span{Type: Link, Text: text[:end], URL: url + text[:end]}
}

// prefix returns the length of what marks the beginning of a link, or 0.
func prefix(text string) int {
	for _, p := range [...]string{"https://", "http://", "www."} {
		if len(text) >= len(p) && text[0]|0x20 == p[0] && strings.EqualFold(text[:len(p)], p) {
			return len(p)
		}
	}
	return 0
}

// target returns the URL for an address that markup has set apart, or "" if a link must not lead there.
func target(address string) string {
	n := prefix(address)
	if n == len("www.") {
		return target("https://" + address)
	}
	if scheme, _, _ := strings.Cut(address, ":"); slices.Contains([]string{"mailto", "sip", "MAILTO", "SIP"}, scheme) {
		n = len(scheme) + 1
	}
	if r := first(address[min(n, len(address)):]); n == 0 || !alphanumeric(r) && r != '[' && r != '+' || strings.ContainsFunc(address, Delimits) {
		return ""
	}
	return address
}

// Delimits reports whether no link has a character. Persian and Indic words need the joiners.
func Delimits(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || strings.ContainsRune("<>\"`|", r) || unicode.Is(unicode.Cf, r) && !unicode.Is(unicode.Join_Control, r)
}

// reach returns how far a link goes, with the punctuation at its end.
func reach(text string) int {
	open := 0      // brackets
	wiki := false  // the rest is a title, which may mix scripts
	mixed := false // this part of the link has more than ASCII
	was := rune(0)
	for i, r := range text {
		switch {
		case Delimits(r), r >= utf8.RuneSelf && (unicode.IsPunct(r) || unicode.IsSymbol(r)) && !strings.ContainsRune(inner, r):
			return i
		case (r == ',' || r == ';') && prefix(text[i+1:]) > len("www."):
			return i
		case r == '(' || r == '[' || r == '{':
			open++
		case r == ')' || r == ']' || r == '}':
			if open--; open < 0 {
				return i
			}
			mixed = false
		case r == '/':
			wiki = wiki || strings.HasSuffix(text[:i], "/wiki")
		case r < utf8.RuneSelf:
			mixed = mixed && !strings.ContainsRune("/.=?#&", was)
		case !mixed && joined(r) && !strings.ContainsRune("/=#_-(+&~", was) && (unicode.Is(unicode.Hiragana, r) || !wiki && !goesOn(text[i:])):
			return i // the sentence goes on without a space
		case !strings.ContainsRune(inner, r):
			mixed = true
		}
		was = r
	}
	return len(text)
}

// joined reports whether a letter is of a script whose words follow a link without a space.
func joined(r rune) bool { return unspaced(r) || unicode.Is(unicode.Hangul, r) }

// goesOn reports whether more of an address comes after the words that a text begins with, as in report資料.pdf.
func goesOn(text string) bool {
	rest := strings.TrimLeftFunc(text, joined)
	r := first(strings.TrimPrefix(rest, "."))
	return strings.ContainsRune("/_=&", first(rest)) || first(rest) == '.' && r < utf8.RuneSelf && unicode.IsLower(r)
}
