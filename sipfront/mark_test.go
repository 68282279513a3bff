package sipfront

import (
	"strings"
	"testing"

	"parley/sipfront/flow"
)

// A shared connection keeps the marks of thousands of devices that have not signed in.
func TestMarksAreShort(t *testing.T) {
	markWith := func(value string) mark {
		return markOf(&flow.Message{Headers: []flow.Header{
			{ID: flow.From, Value: []byte("<sip:a@contoso.test>;tag=" + value + ";epid=" + value)},
			{ID: flow.Contact, Value: []byte("<sip:" + value + "@host>;+sip.instance=" + value)},
			{ID: flow.CallID, Value: []byte(value)},
		}})
	}
	long := strings.Repeat("x", 3000)
	one, other := markWith(long+"1"), markWith(long+"2")
	for i, pair := range [][2]string{
		{one.epid, other.epid}, {one.instance, other.instance}, {one.contact, other.contact},
		{one.tag, other.tag}, {one.callID, other.callID},
	} {
		if len(pair[0]) > 200 || pair[0] == pair[1] {
			t.Errorf("field %d has %d bytes, or is the same for two devices", i, len(pair[0]))
		}
	}
}
