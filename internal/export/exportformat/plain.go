package exportformat

import (
	"encoding/json"
	"strconv"
	"strings"

	"parley/log/event"
)

// plainMessage reads a message without links or other extras, as Writer writes it. It returns nil for any other line. Nearly all
// rows are like this, each is read three times, and package json would take more time for that than the pool takes to store it.
func plainMessage(line []byte) *Message {
	const begin = `{"row":"message","room":`
	if len(line) < len(begin) || string(line[:len(begin)]) != begin {
		return nil
	}
	s := scanner{rest: string(line[len(begin):])}
	m := &Message{Row: RowMessage, Room: event.RoomID(s.text("")), MessageID: s.number(`,"message_id":`),
		Author: event.Principal(s.text(`,"author":`)), PostedAt: s.text(`,"posted_at":`), Alert: s.skip(`,"alert":true`), Text: s.text(`,"text":`)}
	if s.skip(`,"rtf":`) {
		m.RTF = s.text("")
	}
	if s.rest != "}" {
		return nil
	}
	return m
}

// scanner reads values that follow known bytes. After a mismatch nothing is left.
type scanner struct{ rest string }

func (s *scanner) skip(known string) (ok bool) {
	s.rest, ok = strings.CutPrefix(s.rest, known)
	return ok
}

func (s *scanner) number(after string) uint64 {
	ok := s.skip(after)
	end := max(strings.IndexByte(s.rest, ','), 0)
	n, err := strconv.ParseUint(s.rest[:end], 10, 64)
	if !ok || err != nil || s.rest[0] == '0' {
		end = len(s.rest)
	}
	s.rest = s.rest[end:]
	return n
}

func (s *scanner) text(after string) string {
	from, escaped := "", false
	if s.skip(after) && strings.HasPrefix(s.rest, `"`) {
		from = s.rest
	}
	s.rest = ""
	for i := 1; i < len(from) && from[i] >= ' '; i++ {
		switch {
		case from[i] == '\\':
			escaped = true
			i++
		case from[i] != '"':
		case !escaped:
			s.rest = from[i+1:]
			return from[1:i]
		default:
			text, ok := unquote(from[:i+1])
			if ok {
				s.rest = from[i+1:]
			}
			return text
		}
	}
	return ""
}

// unquote decodes a JSON string that has no control characters. It leaves the rare escapes to package json.
func unquote(quoted string) (string, bool) {
	const escapes, meanings = `"\nrt`, "\"\\\n\r\t"
	var text strings.Builder
	text.Grow(len(quoted))
	for rest := quoted[1 : len(quoted)-1]; ; {
		plain, escaped, found := strings.Cut(rest, `\`)
		text.WriteString(plain)
		if !found {
			return text.String(), true
		}
		which := strings.IndexByte(escapes, escaped[0])
		if which < 0 {
			var decoded string
			err := json.Unmarshal([]byte(quoted), &decoded)
			return decoded, err == nil
		}
		text.WriteByte(meanings[which])
		rest = escaped[1:]
	}
}
