package cli

import (
	"strings"
	"testing"

	"parley/app/internal/cli/shell"
)

func TestWarningIsPrintedAndRecorded(t *testing.T) {
	var stderr, file strings.Builder
	r := &traceRecording{sh: &shell.Shell{Stderr: &stderr}, file: &file}
	if err := r.line([]byte(`{"node":"n1","kind":"warning","text":"no account"}`)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(stderr.String(), "warning: no account") || !strings.Contains(file.String(), "no account") {
		t.Errorf("stderr has %q, and the file %q", &stderr, &file)
	}
}
