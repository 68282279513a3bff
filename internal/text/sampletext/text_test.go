package sampletext

import (
	"strings"
	"testing"
	"unicode"
)

// The figures are those of the real chats that the parameters were fitted to.
func TestTextIsLikeRealChat(t *testing.T) {
	const messages = 100_000
	text, again := NewText(1), NewText(1)
	counts, words, size, links, early := map[string]int{}, 0, 0, 0, 0
	for i := range messages {
		m := text.Message()
		if i < 100 && m != again.Message() {
			t.Fatal("the same seed gives other messages")
		}
		size, links = size+len(m), links+strings.Count(m, "https://")
		for _, w := range strings.FieldsFunc(m, func(r rune) bool { return !unicode.IsLetter(r) }) {
			counts[w]++
			words++
		}
		if i == 10_000 {
			early = len(counts)
		}
	}
	once := 0
	for _, n := range counts {
		if n == 1 {
			once++
		}
	}
	for _, c := range []struct {
		what      string
		got, real float64
	}{
		{"bytes in a message", float64(size) / messages, 58.5},
		{"words in a message", float64(words) / messages, 10.5},
		{"share of messages with a link", float64(links) / messages, 0.035},
		{"different words in 10,000 messages", float64(early), 8748},
		{"different words in 100,000 messages", float64(len(counts)), 37362},
		{"share of those that occur once", float64(once) / float64(len(counts)), 0.55},
	} {
		t.Logf("%s: %.3f, real %.3f", c.what, c.got, c.real)
		if c.got < 0.8*c.real || c.got > 1.35*c.real {
			t.Errorf("%s: %.3f, but real chats have %.3f", c.what, c.got, c.real)
		}
	}
}
