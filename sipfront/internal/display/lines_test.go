package display

import (
	"strings"
	"testing"

	"parley/projections/chat"
	"parley/sipfront/xccos"
)

func TestTruncatedListOfRoomsSaysSo(t *testing.T) {
	for _, search := range []*xccos.QIB{nil, {More: true}} {
		text := Rooms(chat.NewState(), &xccos.Data{Search: search})
		if strings.Contains(text, "more rooms") != (search != nil) {
			t.Errorf("%+v: %q", search, text)
		}
	}
}

func TestTruncatedHistorySaysSo(t *testing.T) {
	for _, exceeded := range []bool{false, true} {
		text := Last(&xccos.Data{Chans: []xccos.ChanIB{{Posts: []xccos.Post{{Text: "hello"}}, Exceeded: exceeded}}})
		if strings.HasSuffix(text, "hello\nOlder messages do not fit into this answer.") != exceeded {
			t.Errorf("exceeded: %t: %q", exceeded, text)
		}
	}
}
