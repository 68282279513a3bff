package apiclient

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

// During an upgrade, a node may not know what a newer command sends.
func TestWhatANodeDoesNotKnowIsExplained(t *testing.T) {
	s := newSite(t)
	client := s.client(s.serve(s.api))
	for want, request := range map[string]Request{
		"this request (no such resource": Get(nil, "nothing"),
		`the parameter "colour"`:         Get(url.Values{"colour": {"red"}}, "rooms"),
		`the field "colour"`: {
			Method: "POST", Path: []string{"groups"}, Body: map[string]string{"colour": "red"},
		},
	} {
		err := client.Do(t.Context(), request, nil)
		_, isProblem := errors.AsType[*adminapi.Problem](err)
		if !isProblem || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "older version") {
			t.Errorf("got %v, want advice about %s", err, want)
		}
	}
	err := client.Do(t.Context(), Get(nil, "rooms", "Nowhere"), nil)
	if err == nil || strings.Contains(err.Error(), "older version") {
		t.Errorf("a missing room: %v", err)
	}
}
