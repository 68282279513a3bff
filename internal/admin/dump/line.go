// Package dump selects and prints events of the log for auditors. A running node and a parley subcommand that reads the
// data directory of a stopped node use the same code, so they print the same bytes.
package dump

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// RawLine is a line of JSON.
type RawLine = json.RawMessage

// line builds one JSON object with its fields in the order in which they are added.
type line struct {
	buf bytes.Buffer
	enc *json.Encoder
}

func newLine() *line {
	l := new(line)
	l.enc = json.NewEncoder(&l.buf)
	l.enc.SetEscapeHTML(false)
	return l
}

func (l *line) add(name string, value any) {
	sep := byte(',')
	if l.buf.Len() == 0 {
		sep = '{'
	}
	l.buf.WriteByte(sep)
	l.buf.WriteString(strconv.Quote(name)) // names are in lower snake case
	l.buf.WriteByte(':')
	if err := l.enc.Encode(value); err != nil {
		panic(err) // strings, numbers, booleans and lists of them can always be encoded
	}
	l.buf.Truncate(l.buf.Len() - 1) // the encoder's line end
}

// end closes the object.
func (l *line) end() RawLine {
	if l.buf.Len() == 0 {
		l.buf.WriteByte('{')
	}
	l.buf.WriteByte('}')
	return RawLine(l.buf.Bytes())
}

// Line returns the event as one line of JSON without its line end: offset, at, kind, by, room, node, the fields of its
// kind, chain. It has no secrets.
func Line(e *event.Envelope, domain string) []byte {
	l := newLine()
	l.add("offset", e.Offset)
	l.add("at", e.At.String())
	if e.Ahead != 0 {
		l.add("log_time", e.LogTime().String())
	}
	l.event(&e.Meta, e.Event, e.Erased, domain)
	if e.Erased {
		l.add("erased", true)
	}
	if !e.Command.IsZero() {
		l.add("command", hex.EncodeToString(e.Command[:]))
	}
	l.add("chain", e.Chain.String())
	return l.end()
}

// Text converts a line of JSON into a line for people: offset, time, kind, by, room and the rest as NAME=VALUE. It
// omits chain, command id and empty fields.
func Text(jsonLine []byte) (string, error) {
	d := json.NewDecoder(bytes.NewReader(jsonLine))
	d.UseNumber()
	if _, err := d.Token(); err != nil {
		return "", fmt.Errorf("read event line: %w", err)
	}
	head := map[string]string{"offset": "-", "at": "-", "kind": "-", "by": "-", "room": "-"}
	var rest []string
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return "", fmt.Errorf("read event line: %w", err)
		}
		var raw json.RawMessage
		if err := d.Decode(&raw); err != nil {
			return "", fmt.Errorf("read event line: %w", err)
		}
		key, value := name.(string), string(raw)
		_, isHead := head[key]
		switch {
		case value == `""` || value == "[]" || value == "false" || key == "chain" || key == "command":
		case key == "room" && !isRoomURI(strings.Trim(value, `"`)): // a name keeps its quotes, which show where it ends
			head[key] = value
		case isHead:
			head[key] = strings.Trim(value, `"`)
		default:
			rest = append(rest, key+"="+value)
		}
	}
	if _, err := d.Token(); err != nil {
		return "", fmt.Errorf("read event line: %w", err)
	}
	return plain.Line(strings.TrimRight(fmt.Sprintf("%s  %s  %-16s  %s  %s  %s", head["offset"], head["at"], head["kind"], head["by"],
		head["room"], strings.Join(rest, " ")), " ")), nil
}

func isRoomURI(text string) bool {
	_, _, err := chat.ParseRoomURI(text)
	return err == nil && !strings.Contains(text, " ")
}

// DraftLine returns an event without offset, for what_if: kind, by, room, node and the fields of its kind.
func DraftLine(d *event.Draft, domain string) RawLine {
	l := newLine()
	l.event(&d.Meta, d.Event, false, domain)
	return l.end()
}

func (l *line) event(m *event.Meta, e event.Event, erased bool, domain string) {
	room := ""
	if m.Room != "" {
		room = chat.RoomURI(domain, m.Room)
	}
	l.add("kind", e.Kind().String())
	l.add("by", m.By)
	l.add("room", room)
	l.add("node", m.Node)
	if e.Kind() == event.KindFileRead { // only a search or a download shows contents, and records who saw them
		e = event.WithoutBody(e, true)
	}
	l.fields(e, erased)
}
