package apiclient

import (
	"errors"
	"strings"
	"testing"

	"parley/internal/adminapi"
)

func TestExplainOlderNode(t *testing.T) {
	for _, c := range []struct {
		status       int
		detail, want string
	}{
		{404, "no such resource: GET /api/v1/upgrade", "this request (no such resource: GET /api/v1/upgrade)"},
		{400, `the JSON of the request is not valid: json: unknown field "keep_days"`, `field "keep_days"`},
		{400, `read the body: json: unknown field "keep_days"`, `field "keep_days"`},
		{400, `GET /rooms has no parameter "skip"`, `parameter "skip"`},
		{404, `there is no room "json: unknown field x"`, ""},
		{400, `line 3: json: unknown field "colour"`, ""},
		{400, "the JSON of the request is not valid: unexpected EOF", ""},
	} {
		p := &adminapi.Problem{Status: c.status, Detail: c.detail}
		err := explainOlderNode("n1:15012", p)
		if (err != nil) != (c.want != "") {
			t.Errorf("%s: %v", c.detail, err)
		}
		if err == nil {
			continue
		}
		text := err.Error()
		if !strings.Contains(text, c.want) || !strings.Contains(text, "older version") || !errors.Is(err, p) {
			t.Errorf("%s: %v", c.detail, err)
		}
	}
}
