package mrkdwn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Decode returns a value of JSON whose numbers stay as they are written.
func Decode(source []byte) (value any, err error) {
	if err := json.Unmarshal(source, new(json.RawMessage)); err != nil { // a Decoder ignores what follows the value
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(source))
	decoder.UseNumber()
	err = decoder.Decode(&value)
	return value, err
}

// numberField returns a field that is a number, and false for another one.
func numberField(object map[string]any, name string) (float64, bool) {
	written, _ := object[name].(json.Number)
	number, err := written.Float64()
	return number, err == nil
}

// Field returns a field of an object as text. A list in the place of a text becomes "a, b", an object becomes
// "name: value", and a text object of Slack becomes its text.
func Field(object map[string]any, name string) string { return valueText(object[name]) }

func valueText(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case string:
		return v
	}
	var out strings.Builder
	writeValue(&out, value, false)
	return out.String()
}

// writeValue writes a value of JSON for people to read. A list or an object has brackets only if it is nested.
func writeValue(out *strings.Builder, value any, nested bool) {
	enclose := func(brackets string, count int, writeItem func(i int)) {
		if nested {
			out.WriteByte(brackets[0])
		}
		for i := range count {
			if i > 0 {
				out.WriteString(", ")
			}
			writeItem(i)
		}
		if nested {
			out.WriteByte(brackets[1])
		}
	}
	switch v := value.(type) {
	case []any:
		enclose("[]", len(v), func(i int) { writeValue(out, v[i], true) })
	case map[string]any:
		if isTextObject(v) {
			writeValue(out, v["text"], nested)
			return
		}
		names := slices.Sorted(maps.Keys(v))
		enclose("{}", len(names), func(i int) {
			out.WriteString(names[i] + ": ")
			writeValue(out, v[names[i]], true)
		})
	case nil:
		out.WriteString("null")
	default:
		fmt.Fprint(out, v)
	}
}

// isTextObject reports whether an object is a text object of Slack, and has nothing else to read.
func isTextObject(object map[string]any) bool {
	for name := range object {
		if name != "type" && name != "text" && name != "emoji" && name != "verbatim" {
			return false
		}
	}
	return object["text"] != nil && (object["type"] == "mrkdwn" || object["type"] == "plain_text")
}
