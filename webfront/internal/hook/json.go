package hook

import (
	"encoding/json"
	"fmt"
	"slices"
)

// repairJSON escapes the line breaks and other control characters in strings, which scripts put there as a program has
// printed them.
func repairJSON(source []byte) []byte {
	repaired := make([]byte, 0, len(source))
	inString, escaped := false, false
	for _, c := range source {
		switch {
		case escaped:
			escaped = false
		case c == '"':
			inString = !inString
		case inString && c == '\\':
			escaped = true
		case inString && c < ' ':
			repaired = fmt.Appendf(repaired, `\u%04x`, c)
			continue
		}
		repaired = append(repaired, c)
	}
	return repaired
}

// Fields are what an object says to this server beside its text. A field of another type is meant for another system,
// and counts as missing.
type Fields struct {
	Key     string
	Alert   bool
	ReplyTo uint64
	Title   string // of a story; empty for a message
	Files   []File

	ThreadOnly bool // a reply is not shown in the room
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
		ThreadOnly   optional[bool]   `json:"thread_only"`
		Files        optional[[]*File]
	}
	if json.Unmarshal(source, &in) != nil {
		return Fields{}
	}
	fields := Fields{Key: in.Key.value, Alert: in.Alert.value, ReplyTo: in.ReplyTo.value}
	fields.ThreadOnly = in.ThreadOnly.value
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
