package ldapconn

import (
	"bufio"
	"errors"
	"math"
	"net"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/panics"
)

// SearchMany is Search for pages of a whole directory. Its entries have Values, but no ByteValues. After an error the connection
// must be closed, because more entries may be on their way.
func (c *Conn) SearchMany(req *ldap.SearchRequest) (*ldap.SearchResult, error) {
	var entries []*ldap.Entry
	c.tap.into(&entries)
	found, err := c.Search(req)
	c.tap.into(nil)
	if err != nil {
		return nil, err
	}
	found.Entries = entries
	return found, nil
}

// tap takes the entries of a search out of what the library reads. The library's decoder copies each value at each level of a
// message, which costs more than all the rest of a run without changes.
type tap struct {
	net.Conn
	in   *bufio.Reader
	pass int // what the library has yet to read of its message, in bytes

	mu      panics.Mutex
	entries *[]*ldap.Entry // nil: the library gets them
}

func newTap(c net.Conn) *tap { return &tap{Conn: c, in: bufio.NewReaderSize(c, 16<<10)} }

func (t *tap) into(entries *[]*ldap.Entry) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.entries = entries
}

// Tags of RFC 4511.
const (
	tagInteger  = 0x02
	tagString   = 0x04
	tagSequence = 0x30
	tagSet      = 0x31
	tagEntry    = 0x64
)

var errEncoding = errors.New("the server's answer is not valid LDAP")

// Read returns the bytes of the messages that are left for the library.
func (t *tap) Read(p []byte) (int, error) {
	for t.pass == 0 {
		if err := t.next(); err != nil {
			return 0, err
		}
	}
	n, err := t.in.Read(p[:min(len(p), t.pass)])
	t.pass -= n
	return n, err
}

// next takes the next message, or leaves it to Read.
func (t *tap) next() error {
	const shortest, beforeOperation = 7, 32 // bytes of a message, and the most of its own head and its id
	b, err := t.in.Peek(shortest)
	if err == nil && b[1] > 0x80 {
		b, err = t.in.Peek(2 + int(b[1]&0x7f))
	}
	if err != nil {
		return err
	}
	start, end, ok := bounds(string(b), tagSequence)
	if !ok {
		return errEncoding
	}
	if b, err = t.in.Peek(min(end, beforeOperation)); err != nil {
		return err
	}
	_, operation, ok := cut(string(b[min(start, len(b)):]), tagInteger)
	t.mu.Lock()
	wanted := t.entries != nil
	t.mu.Unlock()
	if !wanted || !ok || operation == "" || operation[0] != tagEntry {
		t.pass = end
		return nil
	}
	at := len(b) - len(operation)
	var message strings.Builder // grows with what arrives, not with what is announced
	for message.Len() < end {
		if b, err = t.in.Peek(min(end-message.Len(), t.in.Size())); err != nil {
			return err
		}
		message.Write(b)
		_, _ = t.in.Discard(len(b)) // they are in the buffer
	}
	e, ok := entry(message.String()[at:])
	if !ok {
		return errEncoding
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.entries != nil {
		*t.entries = append(*t.entries, e)
	}
	return nil
}

// entry decodes a SearchResultEntry. Its texts share the memory of s.
func entry(s string) (*ldap.Entry, bool) {
	s, _, whole := cut(s, tagEntry)
	name, s, named := cut(s, tagString)
	list, _, listed := cut(s, tagSequence)
	e, ok := &ldap.Entry{DN: name}, whole && named && listed
	for ok && list != "" {
		s, list, whole = cut(list, tagSequence)
		name, s, named = cut(s, tagString)
		s, _, listed = cut(s, tagSet)
		a := &ldap.EntryAttribute{Name: name}
		for ok = whole && named && listed; ok && s != ""; {
			var value string
			value, s, ok = cut(s, tagString)
			a.Values = append(a.Values, value)
		}
		e.Attributes = append(e.Attributes, a)
	}
	return e, ok
}

// cut returns the content of the first element, which must have a tag, and what follows it.
func cut(s string, tag byte) (content, rest string, ok bool) {
	start, end, ok := bounds(s, tag)
	if !ok || end > len(s) {
		return "", "", false
	}
	return s[start:end], s[end:], true
}

// bounds returns where the content of the first element begins and ends. Active Directory writes lengths longer than they need be,
// which decoders of DER refuse. LDAP has no indefinite ones (RFC 4511, 5.1).
func bounds(s string, tag byte) (start, end int, ok bool) {
	if len(s) < 2 || s[0] != tag || s[1] == 0x80 {
		return 0, 0, false
	}
	if s[1] < 0x80 {
		return 2, 2 + int(s[1]), true
	}
	if start = 2 + int(s[1]&0x7f); start > len(s) {
		return 0, 0, false
	}
	for i := 2; i < start; i++ {
		if end >= math.MaxInt32>>9 {
			return 0, 0, false
		}
		end = end<<8 | int(s[i])
	}
	return start, start + end, true
}
