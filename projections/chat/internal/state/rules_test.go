package state

import (
	"errors"
	"strings"
	"testing"

	"parley/projections/chat/internal/refusal"
)

func TestRoomURI(t *testing.T) {
	const id = "0a1b2c3d-0000-4000-8000-00000000000f"
	for uri, want := range map[string]string{
		"ma-chan://contoso.test/" + id:                  "contoso.test",
		"MA-CHAN://Contoso.Test/" + strings.ToUpper(id): "contoso.test",
		"ma-chan://contoso.test/" + id[1:]:              "",
		"ma-chan://contoso.test/" + id + "/x":           "",
		"ma-chan:///" + id:                              "",
		"ma-cat://contoso.test/" + id:                   "",
		"":                                              "",
	} {
		domain, got, err := ParseRoomURI(uri)
		if domain != want || (err == nil) != (want != "") || (err != nil && !errors.Is(err, refusal.ErrInvalid)) {
			t.Errorf("%s: %q %q %v", uri, domain, got, err)
		}
		if err == nil && RoomURI(domain, got) != "ma-chan://contoso.test/"+id {
			t.Errorf("%s becomes %s", uri, RoomURI(domain, got))
		}
	}
	if a, b := packID(id); UnpackID(a, b) != id {
		t.Errorf("%s is kept as %s", id, UnpackID(a, b))
	}
}
