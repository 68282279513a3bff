package event

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// BodySalt is the salt in the body of a salted event. It is zero if the event has no such body, or if that is erased.
type BodySalt [saltBytes]byte

// beforeSalt are the tag and the length of the field with the salt.
var beforeSalt = []byte{fieldSalt<<3 | byte(protowire.BytesType), saltBytes}

// saltOf returns the salt of a salted body, which is its last field. body may be nil.
func saltOf(body []byte) BodySalt {
	start := len(body) - saltBytes
	if start < 0 || !bytes.HasSuffix(body[:start], beforeSalt) {
		return BodySalt{}
	}
	return BodySalt(body[start:])
}
