package admin_test

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

func TestRebuildIsKeptAliveOnRequest(t *testing.T) {
	f := newFixture(t)
	f.pool.ProjectionList = []adminapi.ProjectionStatus{{Projection: "history"}}
	const route = "/projections/history/rebuild"
	if w := f.do("POST", route, ""); w.Header().Get("Content-Type") != "application/json" {
		t.Errorf("without the parameter: %v %s", w.Header(), w.Body)
	}
	outcome := make(chan error)
	f.pool.Change = func(string, event.NodeID) error { return <-outcome }
	node := httptest.NewServer(f.api)
	defer node.Close()
	defer close(outcome)
	for last, result := range map[string]error{
		`"projection":"history"`: nil,
		`{"problem":`:            chat.Refuse(chat.CodeConflict, "it has stopped"),
	} {
		r, err := http.NewRequestWithContext(t.Context(), "POST",
			node.URL+adminapi.Prefix+route+"?keep_alive=true", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		resp, err := node.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		lines := bufio.NewReader(resp.Body)
		if first, err := lines.ReadString('\n'); first != "\n" {
			t.Fatalf("while the rebuild runs: %q, %v", first, err)
		}
		outcome <- result
		if rest, err := io.ReadAll(lines); err != nil || !strings.Contains(string(rest), last) {
			t.Errorf("at the end: %q, %v", rest, err)
		}
	}
}
