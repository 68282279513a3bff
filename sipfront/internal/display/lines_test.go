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
