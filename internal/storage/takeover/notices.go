package takeover

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
)

// maxEncoded leaves room for the rest of a node's notice. It is enough for about 60 feeds that move at the same time.
const maxEncoded = 1280

// fields is the form of a notice after its key. The successor is last, because it may be empty.
const fields = "%x %d %d %x "

// keyOf stands for the name of a feed, which can be long.
func keyOf(feed string) string { return fmt.Sprintf("%x ", crc32.ChecksumIEEE([]byte(feed))) }

// Encode returns the notices of a node, by feed, as one short text.
func Encode(notices map[string]Notice) string {
	var text strings.Builder
	for _, feed := range slices.Sorted(maps.Keys(notices)) {
		n := notices[feed]
		entry := keyOf(feed) + fmt.Sprintf(fields, n.Epoch, n.Offer, n.Reach, n.Server) + n.Successor + ";"
		if n != (Notice{}) && text.Len()+len(entry) <= maxEncoded {
			text.WriteString(entry)
		}
	}
	return text.String()
}

// Decode returns the notice about a feed in a result of Encode. What it does not understand says nothing.
func Decode(text, feed string) Notice {
	if text == "" {
		return Notice{}
	}
	key := keyOf(feed)
	for entry := range strings.SplitSeq(text, ";") {
		rest, found := strings.CutPrefix(entry, key)
		if !found {
			continue
		}
		n := Notice{Successor: rest[strings.LastIndexByte(rest, ' ')+1:]}
		_, err := fmt.Sscanf(rest, strings.TrimSpace(fields), &n.Epoch, &n.Offer, &n.Reach, &n.Server)
		if err == nil && n.Reach <= Same {
			return n
		}
	}
	return Notice{}
}
