package bench

import (
	"bytes"
	"strings"
	"testing"
)

// The node answers every request that the benchmark of the console has.
func TestConsole(t *testing.T) {
	var out bytes.Buffer
	if code := run(t.Context(), append(strings.Fields("console --scale 1 --rounds 1 --json --dir"), t.TempDir()), &out, testLog{t}); code != exitDone {
		t.Fatalf("exit %d", code)
	}
	if !strings.Contains(out.String(), `"name":"Users, the last page"`) {
		t.Errorf("it prints %s", &out)
	}
}
