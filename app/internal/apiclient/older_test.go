package apiclient

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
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
		completeOlderProblem(p)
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

// A caller can repeat its request without a parameter, whether the node names it in fields or only in its text.
func TestIsUnknownParameter(t *testing.T) {
	for body, want := range map[string]bool{
		`"detail":"GET /case has no parameter \"version\""`:                      true,
		`"detail":"other words","cause":"unknown_parameter","subject":"version"`: true,
		`"detail":"GET /case has no parameter \"format\""`:                       false,
		`"detail":"version=\"x\" is not the number of a format, such as 2"`:      false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"status":400,"code":"invalid",`+body+`}`, http.StatusBadRequest)
		}))
		resp, err := new(Client).send(t.Context(), server.Client(), server.URL, Get(nil, "case"), nil)
		if resp != nil || IsUnknownParameter(err, "version") != want {
			t.Errorf("%s: error %v, want an unknown parameter: %t", body, err, want)
		}
		server.Close()
	}
}

func TestCompleteOlderProblem(t *testing.T) {
	p := &adminapi.Problem{
		Status: http.StatusConflict,
		Detail: "the key of this request was used for another request in the last 24 hours, so nothing was done",
		Rows:   []adminapi.ProblemRow{{Error: `there is no group "(rule D1)" (rule D3)`}, {Error: "it has no address"}},
	}
	completeOlderProblem(p)
	if p.Cause != chat.CauseKeyReused || p.Rows[0].Rule != "D3" || p.Rows[1].Rule != "" {
		t.Errorf("cause %q, rows %+v", p.Cause, p.Rows)
	}
}
