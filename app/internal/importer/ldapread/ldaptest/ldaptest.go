// Package ldaptest is an LDAP server for tests and benchmarks. It has the limits of Active Directory, pages and ranges, and fails
// when it is told to. Of filters it knows and, or, not, equality and presence.
package ldaptest

import (
	"bufio"
	"cmp"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"

	"parley/app/internal/pki"
)

// The account that may read.
const (
	BindDN   = "CN=reader,DC=contoso,DC=test"
	Password = "Reader-Secret-1"

	UserPassword = "User-Secret-1" // of everybody else, who may not search
)

// Entry is an entry of a directory.
type Entry struct {
	DN     string
	Values map[string][]string
}

// Content is what a server has, and how it answers.
type Content struct {
	Entries    []*Entry
	USN        int    // highestCommittedUSN; 0: the server is no controller of Active Directory
	Invocation string // 16 bytes
	Range      int    // most values of an attribute in one answer; 0: 1,500
	Page       int    // most entries in a page; 0: 1,000
	// Capabilities are the values of supportedCapabilities in the root entry.
	Capabilities []string
	// Hides reports whether an attribute, in lower case, is hidden from the account that reads. A filter on it is
	// undefined, as in OpenLDAP. nil: everything can be read.
	Hides func(e *Entry, attribute string) bool
	// HiddenIsEmpty makes a filter take a hidden attribute for an empty one, as Active Directory does.
	HiddenIsEmpty bool
	// SizeLimit is the most entries that a search may find, in all its pages, as in OpenLDAP; 0: no limit.
	SizeLimit int
	// Unknown are attributes, in lower case, that the schema lacks.
	Unknown []string
	// Before is called before each search with the number of searches so far on the connection. It may change the Content. It
	// returns a result code, or Cut.
	Before func(c *Content, searches int) int
}

// Cut ends the connection in the middle of an answer.
const Cut = -1

// Clone returns a copy that shares nothing.
func (c Content) Clone() Content {
	c.Entries = slices.Clone(c.Entries)
	for i, e := range c.Entries {
		c.Entries[i] = &Entry{e.DN, maps.Clone(e.Values)}
		for name, values := range e.Values {
			c.Entries[i].Values[name] = slices.Clone(values)
		}
	}
	return c
}

// Server listens on loopback.
type Server struct {
	URL string
	CA  string // in PEM

	ln      net.Listener
	mu      sync.Mutex
	content Content
}

// Start starts a server with only the entry of Base.
func Start() (*Server, error) {
	ca, err := pki.NewCA("contoso.test", time.Now(), "dc1", "127.0.0.1")
	if err != nil {
		return nil, err
	}
	certPEM, key, err := ca.Issue("dc1", []string{"127.0.0.1"}, time.Now())
	if err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(certPEM, key)
	if err != nil {
		return nil, err
	}
	ln, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{cert}})
	if err != nil {
		return nil, err
	}
	s := &Server{URL: "ldaps://" + ln.Addr().String(), CA: string(ca.CertPEM()), ln: ln}
	s.content.Add(Base, "objectClass", "domain")
	go func() {
		for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
			go s.serve(c)
		}
	}()
	return s, nil
}

// Close accepts no more connections.
func (s *Server) Close() { s.ln.Close() }

// Change changes the content, and counts that in the USN if it has one.
func (s *Server) Change(change func(*Content)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if change(&s.content); s.content.USN > 0 {
		s.content.USN++
	}
}

// Tags of RFC 4511.
const (
	tagBind, tagSearch, tagCompare     = 0, 3, 14
	compared                           = 0x6f
	bound, found, done, controls       = 0x61, 0x64, 0x65, 0xa0
	integer, text, enum, sequence, set = 0x02, 0x04, 0x0a, 0x30, 0x31
)

// element encodes with a length of four bytes, as Active Directory does. The library's encoder would take longer than the client.
func element[T string | []byte](tag byte, parts ...T) []byte {
	n := 0
	for _, p := range parts {
		n += len(p)
	}
	out := append(make([]byte, 0, n+6), tag, 0x84, byte(n>>24), byte(n>>16), byte(n>>8), byte(n))
	if n < 0x80 && tag < sequence {
		out = append(out[:1], byte(n))
	}
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

func result(tag byte, code int) []byte {
	return element(tag, element(enum, []byte{byte(code)}), element(text, ""), element(text, ""))
}

func (s *Server) serve(c net.Conn) {
	defer c.Close()
	in, out := bufio.NewReader(c), bufio.NewWriterSize(c, 64<<10)
	for searches, known := 0, false; out.Flush() == nil; {
		req, err := ber.ReadPacket(in)
		if err != nil {
			return
		}
		send := func(parts ...[]byte) {
			_, _ = out.Write(element(sequence, append([][]byte{element(integer, req.Children[0].Data.Bytes())}, parts...)...)) // Flush tells
		}
		switch op := req.Children[1]; {
		case op.Tag == tagBind:
			known = op.Children[1].Value == BindDN && op.Children[2].Data.String() == Password
			isUser := op.Children[1].Value != BindDN && op.Children[2].Data.String() == UserPassword
			send(result(bound, map[bool]int{false: ldap.LDAPResultInvalidCredentials}[known || isUser]))
		case op.Tag == tagCompare:
			send(result(compared, s.compare(op)))
		case op.Tag != tagSearch:
			return
		case !known:
			send(result(done, ldap.LDAPResultOperationsError))
		default:
			if searches++; !s.search(req, searches, send) {
				_ = out.Flush() // what was sent so far
				return
			}
		}
	}
}

// search answers a search, and reports whether the connection stays.
func (s *Server) search(req *ber.Packet, searches int, send func(...[]byte)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, op, code := &s.content, req.Children[1], 0
	if c.Before != nil {
		code = c.Before(c, searches)
	}
	base, asked := op.Children[0].Data.String(), map[string]int{}
	for _, a := range op.Children[7].Children {
		name, part, _ := strings.Cut(a.Data.String(), ";range=")
		asked[strings.ToLower(name)], _ = strconv.Atoi(strings.TrimSuffix(part, "-*"))
	}
	e := c.one(base)
	if e == nil {
		send(result(done, ldap.LDAPResultNoSuchObject))
		return true
	}
	filter := op.Children[6]
	page, control := []*Entry{e}, []byte(nil)
	if c.evaluate(filter, e) != isTrue {
		page = nil
	}
	if op.Children[1].Value == int64(ldap.ScopeWholeSubtree) {
		paging := ldap.NewControlPaging(1000)
		if len(req.Children) > 2 { // a sign-in searches without pages
			asked, _ := ldap.DecodeControl(req.Children[2].Children[0])
			paging = asked.(*ldap.ControlPaging)
		}
		next, _ := strconv.Atoi(string(paging.Cookie))
		for page = nil; next < len(c.Entries) && len(page) < min(int(paging.PagingSize), cmp.Or(c.Page, 1000)); next++ {
			if strings.HasSuffix(c.Entries[next].DN, base) && c.evaluate(filter, c.Entries[next]) == isTrue {
				page = append(page, c.Entries[next])
			}
		}
		if paging.Cookie = nil; next < len(c.Entries) {
			paging.Cookie = []byte(strconv.Itoa(next))
		}
		control = element(controls, paging.Encode().Bytes())
		if c.exceedsSizeLimit(base, filter, c.Entries[:next]) {
			code = ldap.LDAPResultSizeLimitExceeded
		}
	}
	if code != 0 {
		page = page[:len(page)/2]
	}
	for _, e := range page {
		send(c.visible(e).encode(asked, cmp.Or(c.Range, 1500)))
	}
	if code != Cut {
		send(result(done, code), control)
	}
	return code != Cut
}

func (c *Content) one(name string) *Entry {
	const service = "CN=NTDS Settings,CN=DC1,CN=Configuration," + Base
	switch {
	case name == "":
		root := &Entry{"", map[string][]string{"supportedCapabilities": c.Capabilities}}
		if c.USN > 0 {
			root.Set("dsServiceName", service)
			root.Set("highestCommittedUSN", strconv.Itoa(c.USN))
		}
		return root
	case name == service:
		return &Entry{name, map[string][]string{"invocationId": {c.Invocation}}}
	}
	return c.Entry(name)
}

// encode returns the attributes that were asked for, each from a value on.
func (e *Entry) encode(asked map[string]int, most int) []byte {
	var attributes [][]byte
	for name, values := range e.Values {
		from, ok := asked[strings.ToLower(name)]
		if !ok || len(values) == 0 || from > len(values) {
			continue
		}
		if values = values[from:]; len(values) > most {
			name, values = fmt.Sprintf("%s;range=%d-%d", name, from, from+most-1), values[:most]
		} else if from > 0 {
			name = fmt.Sprintf("%s;range=%d-*", name, from)
		}
		encoded := make([][]byte, len(values))
		for i, v := range values {
			encoded[i] = element(text, v)
		}
		attributes = append(attributes, element(sequence, element(text, name), element(set, encoded...)))
	}
	return element(found, element(text, e.DN), element(sequence, attributes...))
}
