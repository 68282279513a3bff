package exportformat

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"unicode/utf8"
)

const plainLine = `{"row":"message","room":"r","message_id":10,"author":"sip:a@b","posted_at":"t","alert":true,"text":"é \"a\"\n\ud83d\ude42","rtf":"{\\rtf1}"}`

// agrees checks that package json reads the same from a line that plainMessage reads.
func agrees(t *testing.T, line []byte) (read bool) {
	m := plainMessage(line)
	if m == nil || !utf8.Valid(line) { // the reader refuses that before
		return false
	}
	if want, err := decode(line, RowMessage); err != nil || !reflect.DeepEqual(m, want) {
		t.Fatalf("%s reads %+v, want %+v, %v", line, m, want, err)
	}
	return true
}

func TestPlainMessage(t *testing.T) {
	if line, err := encode(Message{Row: RowMessage, MessageID: 1, Text: "a", RTF: "b"}); err != nil || !agrees(t, line) || !agrees(t, []byte(plainLine)) {
		t.Fatal("what the writer writes is not plain")
	}
	const signs = "\"\\,:{}0 1-+_eu\t"
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		line := []byte(plainLine)
		for range 1 + rng.IntN(3) {
			at := rng.IntN(len(line) - 1)
			line = slices.Replace(line, at, at+rng.IntN(2), []byte{signs[rng.IntN(len(signs))]}[:rng.IntN(2)]...)
		}
		agrees(t, line)
	}
}

func FuzzPlainMessage(f *testing.F) {
	f.Add([]byte(plainLine))
	f.Fuzz(func(t *testing.T, line []byte) { agrees(t, line) })
}
