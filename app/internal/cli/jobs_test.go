package cli

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"parley/app/internal/cli/show"
)

func TestFoldJobs(t *testing.T) {
	var rows []map[string]json.RawMessage
	err := json.Unmarshal([]byte(`[{"job":"absent-nodes","state":"waiting"}, {"job":"backup","state":"waiting"},
		{"job":"people-count","state":"failing"}, {"job":"rejoin","state":"running"}, {"job":"","state":"unknown"}]`),
		&rows)
	if err != nil {
		t.Fatal(err)
	}
	for all, want := range map[bool]string{
		false: "people-count,,backup,and 2 housekeeping jobs, none of them failing; --all lists them",
		true:  "people-count,,backup,absent-nodes,rejoin,",
	} {
		shown, folded := foldJobs(rows, all)
		var lines []string
		for _, row := range shown {
			lines = append(lines, show.Plain(row["job"]))
		}
		if got := strings.Join(append(lines, folded), ","); got != want {
			t.Errorf("all %v: %q, want %q", all, got, want)
		}
	}
}

func TestImportantJobsExist(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/jobs.md") // a test of the node writes its table
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range importantJobs {
		if !strings.Contains(string(page), "\n| `"+name+"` |") {
			t.Errorf("no job is named %s", name)
		}
	}
}
