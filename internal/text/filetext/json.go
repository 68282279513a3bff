package filetext

import (
	"encoding/json"
	"strings"
)

// labelEscapedStrings adds the strings of JSON whose escapes hide words, such as "a\nb" and "J\u00fcrgen". It looks at
// any text, because logs and CSV contain JSON too.
func (r *reading) labelEscapedStrings(source string) {
	for line := range strings.Lines(source) {
		if !strings.Contains(line, `\`) {
			continue
		}
		start, isEscaped := -1, false
		for i := 0; i < len(line); i++ {
			switch {
			case line[i] == '\\':
				isEscaped = true
				i++
			case line[i] == '"':
				// The text after a string is tried too, so that a stray quotation mark hides nothing.
				var words string
				if start >= 0 && isEscaped && json.Unmarshal([]byte(line[start:i+1]), &words) == nil {
					r.label(words)
				}
				start, isEscaped = i, false
			}
		}
	}
}
