package cli

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// rebuildWithPipedCredential runs `projection rebuild` with a credential that can be read only once.
func rebuildWithPipedCredential(t *testing.T, args ...string) (stdout string) {
	t.Helper()
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, `[{"projection":"history"},{"projection":"state"}]`)
			return
		}
		if r.URL.Query().Get("keep_alive") != "true" {
			w.WriteHeader(http.StatusGatewayTimeout) // as a proxy does with an idle request
		}
		fmt.Fprint(w, "\n\n"+`{"node":"n1","projection":"history"}`)
	}))
	defer node.Close()
	pipe, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	dir := t.TempDir()
	token := filepath.Join(dir, "admin.token")
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
	_, err = writer.WriteString("parley_token\n")
	err = errors.Join(err, writer.Close(), os.Symlink(fmt.Sprint("/proc/self/fd/", pipe.Fd()), token),
		os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	var out, errs strings.Builder
	args = append([]string{"projection", "rebuild", "--server", node.URL, "--credentials", token}, args...)
	if code := newApp(&out, &errs).run(t.Context(), args); code != 0 {
		t.Fatalf("exit code %d: %s", code, errs.String())
	}
	return out.String()
}

func TestRebuildReadsTheCredentialOnce(t *testing.T) {
	if out := rebuildWithPipedCredential(t, "history"); !strings.Contains(out, "history of node n1 was rebuilt") {
		t.Errorf("output: %q", out)
	}
}

func TestRebuildOfAllPrintsALineOfJSONForEach(t *testing.T) {
	if out := rebuildWithPipedCredential(t, "--all", "--json"); out[0] != '{' || strings.Count(out, "\n") != 2 {
		t.Errorf("output: %q", out)
	}
}
