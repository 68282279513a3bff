package display

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Sizes of the text in one MESSAGE, in bytes.
const (
	maxPart = 16 << 10
	// PJSIP, on which many softphones are built, neither shows nor answers a request of more than 4,000 bytes.
	maxPartSoftphone = 2500
	// maxRequestSoftphone is those 4,000 bytes less the headers that describe the body, and those that proxies add.
	maxRequestSoftphone = 4000 - 600
	// Over UDP, a request with its headers must fit into 1,300 bytes (RFC 3428 section 8).
	maxPartUDP = 700
	// maxRequestUDP is those 1,300 bytes less the headers that describe the body.
	maxRequestUDP = 1300 - 80
	// baresip formats the sender's address, the text and 6 more characters into a buffer of 512 bytes, and prints
	// nothing if they do not fit (ui_output in its ui.c).
	maxBaresip = 500
	// minPart leaves room for some text after the number of a part.
	minPart = 64
)

// Capacity says how much a client takes in one MESSAGE, in bytes.
type Capacity struct{ text, request int }

// CapacityOf returns the capacity of a client. from is the URI in the From of the MESSAGE.
func CapacityOf(userAgent, from string, softphone, udp bool) Capacity {
	c := Capacity{text: maxPart, request: math.MaxInt}
	switch {
	case udp:
		c = Capacity{text: maxPartUDP, request: maxRequestUDP}
	case softphone:
		c = Capacity{text: maxPartSoftphone, request: maxRequestSoftphone}
	}
	if strings.Contains(strings.ToLower(userAgent), "baresip") {
		c.text = maxBaresip - len(from)
	}
	return c
}

// PartSize returns how much text fits after headSize bytes of request line and headers. Names, addresses and routes
// can be long.
func (c Capacity) PartSize(headSize int) int { return max(minPart, min(c.text, c.request-headSize)) }

// Parts divides a text into parts of at most size bytes, which begin with "(1/3) " and so on. A text that fits is
// returned as it is, and an empty text has no parts.
func Parts(text string, size int) []string {
	size = max(size, minPart)
	switch {
	case text == "":
		return nil
	case len(text) <= size:
		return []string{text}
	}
	for digits := 1; ; digits++ {
		parts := divide(text, size-len("(/) ")-2*digits)
		if len(strconv.Itoa(len(parts))) > digits {
			continue
		}
		for i, part := range parts {
			parts[i] = fmt.Sprintf("(%d/%d) %s", i+1, len(parts), part)
		}
		return parts
	}
}

// divide returns parts of at most size bytes. The rest of a line is marked as a further line, because it begins a
// message.
func divide(text string, size int) (parts []string) {
	prefix := ""
	for len(prefix)+len(text) > size {
		end, next := breakAt(text, size-len(prefix))
		parts = append(parts, prefix+text[:end])
		if prefix = Further; text[end] == '\n' {
			prefix = ""
		}
		text = text[next:]
	}
	if text != "" {
		parts = append(parts, prefix+text)
	}
	return parts
}

// breakAt returns where a part of at most size bytes ends, and where the next one begins. text is longer than size.
// It prefers the end of a message in a list, then the end of a line, a comma and a space, each in the second half.
func breakAt(text string, size int) (end, next int) {
	for _, at := range []struct {
		separator string
		kept      int // bytes of the separator that stay in the part
	}{{"\n[", 0}, {"\n", 0}, {", ", 1}, {" ", 0}} {
		window := text[:min(len(text), size-at.kept+len(at.separator))]
		if i := strings.LastIndex(window, at.separator); i > size/2 {
			return i + at.kept, i + at.kept + 1
		}
	}
	end = size
	for end > size-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	for i := end; i > size/2; i-- {
		if utf8.RuneStart(text[i]) && !joined(text[:i], text[i:]) {
			return i, i
		}
	}
	return end, end
}

// joined reports whether the last code point of one text and the first of another belong to one character: a letter
// with its accent, an emoji with its skin tone or joiner, or a flag.
func joined(before, after string) bool {
	const zeroWidthJoiner = '\u200d'
	last, _ := utf8.DecodeLastRuneInString(before)
	first, _ := utf8.DecodeRuneInString(after)
	if isFlagHalf(first) {
		halves := (len(before) - len(strings.TrimRightFunc(before, isFlagHalf))) / utf8.UTFMax
		return halves%2 == 1
	}
	isSkinTone := 0x1f3fb <= first && first <= 0x1f3ff
	isTag := 0xe0020 <= first && first <= 0xe007f
	return last == zeroWidthJoiner || first == zeroWidthJoiner || unicode.IsMark(first) || isSkinTone || isTag
}

func isFlagHalf(r rune) bool { return 0x1f1e6 <= r && r <= 0x1f1ff }
