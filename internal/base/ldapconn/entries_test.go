package ldapconn

import (
	"bytes"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"net"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"
)

type reading struct {
	net.Conn
	io.Reader
}

func (r reading) Read(p []byte) (int, error) { return r.Reader.Read(p) }

// element encodes as OpenLDAP does, or with lengths of four bytes as Active Directory does.
func element(long bool, tag byte, parts ...[]byte) []byte {
	content := bytes.Join(parts, nil)
	if !long && len(content) < 0x80 {
		return append([]byte{tag, byte(len(content))}, content...)
	}
	size := binary.BigEndian.AppendUint32(nil, uint32(len(content)))
	if !long {
		size = bytes.TrimLeft(size, "\x00")
	}
	return bytes.Join([][]byte{{tag, 0x80 | byte(len(size))}, size, content}, nil)
}

// randomAnswer returns the messages of a search, and those of them that are no entries.
func randomAnswer(rng *rand.Rand) (all, others []byte) {
	long := rng.IntN(2) == 0
	text := func() []byte {
		return element(long, tagString, []byte(strings.Repeat(string([]byte{byte(rng.IntN(256))}), []int{0, 1, 20, 127, 128, 300, 20_000}[rng.IntN(7)])))
	}
	some := func(one func() []byte) (out [][]byte) {
		for range rng.IntN(4) {
			out = append(out, one())
		}
		return out
	}
	id := element(false, tagInteger, []byte{1, 2, 3}[:1+rng.IntN(3)])
	for range 5 {
		attributes := some(func() []byte { return element(long, tagSequence, text(), element(long, tagSet, some(text)...)) })
		all = append(all, element(long, tagSequence, id, element(long, tagEntry, text(), element(long, tagSequence, attributes...)))...)
		if rng.IntN(2) == 0 {
			reference := element(long, tagSequence, id, element(long, 0x73, text()))
			all, others = append(all, reference...), append(others, reference...)
		}
	}
	return all, others
}

// decoded returns the entries as the library's decoder reads them.
func decoded(t *testing.T, answer []byte) (entries []*ldap.Entry) {
	for r := bytes.NewReader(answer); r.Len() > 0; {
		p, err := ber.ReadPacket(r)
		if err != nil {
			t.Fatal(err)
		}
		if op := p.Children[1]; op.Tag == ldap.ApplicationSearchResultEntry {
			e := &ldap.Entry{DN: op.Children[0].Value.(string)}
			for _, a := range op.Children[1].Children {
				got := &ldap.EntryAttribute{Name: a.Children[0].Value.(string)}
				for _, v := range a.Children[1].Children {
					got.Values = append(got.Values, v.Value.(string))
				}
				e.Attributes = append(e.Attributes, got)
			}
			entries = append(entries, e)
		}
	}
	return entries
}

func tapped(r io.Reader) (entries []*ldap.Entry, left []byte, err error) {
	tap := newTap(reading{Reader: r})
	tap.into(&entries)
	left, err = io.ReadAll(tap)
	return entries, left, err
}

func TestTapAgreesWithTheLibrary(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		answer, others := randomAnswer(rng)
		want := decoded(t, answer)
		if got, left, err := tapped(iotest.HalfReader(bytes.NewReader(answer))); err != nil || !bytes.Equal(left, others) || !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: %d of %d entries, %d of %d other bytes, or they differ: %v", seed, len(got), len(want), len(left), len(others), err)
		}
		if left, err := io.ReadAll(newTap(reading{Reader: bytes.NewReader(answer)})); err != nil || !bytes.Equal(left, answer) {
			t.Fatalf("seed %d: other searches get %d of %d bytes: %v", seed, len(left), len(answer), err)
		}
		got, _, _ := tapped(bytes.NewReader(answer[:rng.IntN(len(answer))]))
		if len(got) > 0 && !reflect.DeepEqual(got, want[:len(got)]) {
			t.Fatalf("seed %d: a cut answer has a part of an entry", seed)
		}
		for range 20 {
			answer[rng.IntN(min(len(answer), 200))] = byte(rng.IntN(256))
			if _, left, _ := tapped(bytes.NewReader(answer)); len(left) > len(answer) {
				t.Fatalf("seed %d: a damaged answer has grown", seed)
			}
		}
	}
}

func TestTapRefusesBrokenEntries(t *testing.T) {
	for name, attribute := range map[string][]byte{
		"a value is longer than its set": {tagSequence, 7, tagString, 1, 'a', tagSet, 2, tagString, 9},
		"an indefinite length":           {tagSequence, 0x80, 0, 0},
		"a length of 2^63":               {tagSequence, 0x88, 0x80, 0, 0, 0, 0, 0, 0, 0},
		"no values":                      {tagSequence, 3, tagString, 1, 'a'},
	} {
		e := element(false, tagEntry, element(false, tagString), element(false, tagSequence, attribute))
		if got, _, err := tapped(bytes.NewReader(element(false, tagSequence, []byte{tagInteger, 1, 1}, e))); err != errEncoding || got != nil {
			t.Errorf("%s: %d entries, %v", name, len(got), err)
		}
	}
}
