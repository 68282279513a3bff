package answer

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

func TestWrongTypesAreNamedAsInJSON(t *testing.T) {
	type Common struct {
		Disabled *bool `json:"disabled"`
	}
	var change struct {
		Common
		Days    uint32     `json:"days"`
		Address netip.Addr `json:"address"`
		Members struct {
			Add []string `json:"add"`
		} `json:"members"`
	}
	for body, want := range map[string]string{
		`[]`:                        "the value: expected an object, found array",
		`{"disabled":"yes"}`:        "the field disabled: expected true or false, found string",
		`{"days":-1}`:               "expected a whole number of 32 bits that is not negative, found number -1",
		`{"address":1}`:             "the field address: expected a string, found number",
		`{"members":{"add":"bob"}}`: "the field members.add: expected an array, found string",
	} {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		if err := Read(r, &change); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v", body, err)
		}
	}
}
