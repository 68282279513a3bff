package flow

import (
	"bytes"
)

// goodName reports whether the text before the angle bracket of an address is a valid display name: words, or one
// quoted string (RFC 3261 section 25.1; RFC 4475 section 3.1.2.15).
func goodName(v []byte) bool {
	open := addrStart(v)
	if open < 0 {
		return v[0] != '"' // a URI without brackets, or an unterminated quote
	}
	name := bytes.TrimSpace(v[:open])
	if len(name) >= 2 && name[0] == '"' && name[len(name)-1] == '"' {
		return true
	}
	for _, c := range name {
		if !tokenChar[c] && c != ' ' && c != '\t' {
			return false
		}
	}
	return true
}

// Param returns a parameter of a From, To or Contact value. Only those after the closing angle bracket count, or all
// if the URI has no brackets (RFC 3261 section 20).
func Param(value []byte, name string) []byte {
	if i := addrEnd(value); i >= 0 {
		value = value[i+1:]
	} else if i := bytes.IndexByte(value, ';'); i >= 0 {
		value = value[i:]
	} else {
		return nil
	}
	for len(value) > 0 {
		var p []byte
		p, value = cutParam(value)
		k, v, _ := bytes.Cut(p, []byte{'='})
		if equalFold(bytes.TrimSpace(k), name) {
			return bytes.Trim(bytes.TrimSpace(v), `"`)
		}
	}
	return nil
}

// cutParam returns the next parameter of a list ";a=b;c". It respects quotes, and a comma ends the list.
func cutParam(b []byte) (p, rest []byte) {
	b = bytes.TrimLeft(b, " \t;")
	quoted := false
	for i, c := range b {
		switch {
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ';':
			return b[:i], b[i:]
		case c == ',':
			return b[:i], nil
		}
	}
	return b, nil
}

// addrEnd returns the index of the ">" that closes the address of a name-addr, or -1 without brackets.
func addrEnd(v []byte) int {
	open := addrStart(v)
	if open < 0 {
		return -1
	}
	if i := bytes.IndexByte(v[open:], '>'); i >= 0 {
		return open + i
	}
	return -1
}

func addrStart(v []byte) int {
	quoted := false
	for i := 0; i < len(v); i++ {
		switch c := v[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case c == '<' && !quoted:
			return i
		}
	}
	return -1
}

// Addr returns the URI in a From, To or Contact value, without the angle brackets.
func Addr(value []byte) []byte {
	open, end := addrStart(value), addrEnd(value)
	if open >= 0 && end > open {
		return value[open+1 : end]
	}
	if open >= 0 {
		return nil
	}
	if i := bytes.IndexByte(value, ';'); i >= 0 {
		value = value[:i]
	}
	return bytes.TrimSpace(value)
}
