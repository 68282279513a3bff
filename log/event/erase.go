package event

import (
	"fmt"

	"github.com/klauspost/compress/s2"
)

// HasBody reports whether the event at a position has a body, or had one. The entry must have been read with its bodies.
func (e *Entry) HasBody(i int) bool { return e.bodies[i] != nil }

// Erase returns the bodies block of an entry without the bodies at some positions in the batch. erased is the number of
// them that were still there. The head does not change, and still has the hashes of the others. A position without a
// body is an error.
func Erase(head, bodies []byte, positions []int) (out []byte, erased int, err error) {
	e, err := ParseEntry(head, bodies)
	if err != nil {
		return nil, 0, err
	}
	for _, i := range positions {
		if i < 0 || i >= e.Len() || e.bodies == nil || e.bodies[i] == nil {
			return nil, 0, fmt.Errorf("internal error: the content of an event that has none was to be erased (position %d of the entry that begins with event %d)", i, e.Base)
		}
		if !e.erased[i] {
			e.erased[i], e.bodies[i] = true, []byte{}
			erased++
		}
	}
	if erased == 0 {
		return bodies, 0, nil
	}
	for i, body := range e.bodies {
		switch {
		case body == nil:
		case e.erased[i]:
			out = appendBody(out, i, bodyErased, nil)
		default:
			out = appendBody(out, i, bodyPresent, body)
		}
	}
	if head[1]&flagBodiesS2 != 0 {
		//nolint:staticcheck // the format of the audit log has S2
		out = s2.Encode(nil, out)
	}
	return out, erased, nil
}
