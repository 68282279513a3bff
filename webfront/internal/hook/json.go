package hook

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf16"
)

// repairJSON escapes the line breaks and other control characters in strings, which scripts put there as a program has
// printed them. It also returns the first escape that is only one half of a character, such as \ud83d.
func repairJSON(source []byte) (repaired []byte, halfCharacter string) {
	const escapeSize = len(`\u0000`)
	repaired = make([]byte, 0, len(source))
	inString := false
	for i := 0; i < len(source); {
		size := 1
		switch c := source[i]; {
		case c == '"':
			inString = !inString
		case inString && c < ' ':
			repaired = fmt.Appendf(repaired, `\u%04x`, c)
			i++
			continue
		case inString && c == '\\':
			size = min(2, len(source)-i)
			first := escapedUnit(source[i:])
			if !utf16.IsSurrogate(first) {
				break
			}
			if utf16.DecodeRune(first, escapedUnit(source[i+escapeSize:])) != unicode.ReplacementChar {
				size = 2 * escapeSize
			} else if halfCharacter == "" {
				halfCharacter = string(source[i : i+escapeSize])
			}
		}
		repaired = append(repaired, source[i:i+size]...)
		i += size
	}
	return repaired, halfCharacter
}

// escapedUnit returns the number of the escape \uXXXX that a text begins with, or 0.
func escapedUnit(text []byte) rune {
	if len(text) < len(`\u0000`) || string(text[:2]) != `\u` {
		return 0
	}
	unit, err := strconv.ParseUint(string(text[2:6]), 16, 16)
	if err != nil {
		return 0
	}
	return rune(unit)
}

// Fields are what an object says to this server beside its text. A field of another type is meant for another system,
// and counts as missing.
type Fields struct {
	Key     string
	Alert   bool
	ReplyTo uint64
	Title   string // of a story; empty for a message
	Files   []File
}

// File is a file that was uploaded before.
type File struct{ ID, Name string }

// optional is a field of JSON that is ignored if it has another type.
type optional[T any] struct{ value T }

// UnmarshalJSON implements json.Unmarshaler.
func (o *optional[T]) UnmarshalJSON(source []byte) error {
	var value T
	if json.Unmarshal(source, &value) == nil {
		o.value = value
	}
	return nil
}

// fieldsOf returns the fields of an object, which was read before.
func fieldsOf(source []byte) Fields {
	var in struct {
		Key, Title   optional[string]
		Alert, Story optional[bool]
		ReplyTo      optional[uint64] `json:"reply_to"`
		Files        optional[[]*File]
	}
	if json.Unmarshal(source, &in) != nil {
		return Fields{}
	}
	fields := Fields{Key: in.Key.value, Alert: in.Alert.value, ReplyTo: in.ReplyTo.value}
	if in.Story.value {
		fields.Title = in.Title.value
	}
	for _, f := range slices.DeleteFunc(in.Files.value, func(f *File) bool { return f != nil && f.ID == "" }) {
		if f == nil { // a script has put the result of a failed upload here, and must learn of it
			f = &File{}
		}
		fields.Files = append(fields.Files, *f)
	}
	return fields
}
