package cli

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/cli/shell"
	"parley/internal/text/plain"
)

// Whatever a verb prints of the pool's texts, as a table, as JSON or in an error, cannot steer a terminal or begin a line.
func TestOutputIsPlain(t *testing.T) {
	const text = `"mark\u001b[2J` + "\u009b\u202e\u2028\x7f" + `\r\nforged"`
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch strings.TrimPrefix(r.URL.Path, "/api/v1") {
		case "/rooms":
			fmt.Fprintf(w, `[{"name":%s}]`, text)
		case "/rooms/gone":
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprintf(w, `{"status":404,"code":"not_found","detail":%s}`, text)
		default:
			fmt.Fprintf(w, `{"name":%s,"body":%[1]s,"screen":[{"body":%[1]s}]}`+"\n", text)
		}
	}))
	defer srv.Close()
	token := filepath.Join(t.TempDir(), "admin.token")
	for name, b := range map[string][]byte{token: []byte("parley_token\n"),
		filepath.Join(filepath.Dir(token), "ca.pem"): pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw})} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, verb := range []string{"room get", "room get R", "room get gone", "message get R", "log dump", "log state --at 1 --room R"} {
		for _, form := range []string{"", " --json"} {
			var out strings.Builder
			a := &app{Shell: shell.Shell{Stdout: &out, Stderr: &out}}
			a.run(t.Context(), append(strings.Fields(verb+form), "--server", srv.URL, "--credentials", token))
			got := out.String()
			if !strings.Contains(got, "mark") || strings.Contains(got, "\nforged") || strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && plain.Steers(r) }) {
				t.Errorf("%s%s prints %q", verb, form, got)
			}
		}
	}
}
