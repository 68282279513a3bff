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

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
)

// An import goes on with the next node if one is lost. If that fails too, the error says how far the import came.
func TestImportGoesOn(t *testing.T) {
	var keys []string
	losses := 1
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if keys = append(keys, r.Header.Get(adminapi.KeyHeader)); len(keys) > losses {
			fmt.Fprintln(w, `{"rows":5}`)
			return
		}
		fmt.Fprintln(w, `{"pass":"import","rows_done":3}`)
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	}))
	defer srv.Close()
	token := filepath.Join(t.TempDir(), "admin.token")
	for name, b := range map[string][]byte{token: []byte("parley_token\n"),
		filepath.Join(filepath.Dir(token), "ca.pem"): pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw})} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c, err := apiclient.New(apiclient.Options{Server: srv.URL, Credentials: token})
	if err != nil {
		t.Fatal(err)
	}
	var told strings.Builder
	a := &app{Shell: shell.Shell{Stderr: &told}}
	run := func() (rows int, err error) {
		var res adminapi.DirectoryImported
		err = importStream(t.Context(), c, (&shell.ChangeFlags{}).Request("POST", adminapi.ImportDirectory{}, "directory", "import"), a.Progress("user import"), 5, &res)
		return res.Rows, err
	}
	if rows, err := run(); err != nil || rows != 5 || len(keys) != 2 || keys[0] == "" || keys[0] != keys[1] || !strings.Contains(told.String(), "goes on with the next node") {
		t.Errorf("%d rows, %v, keys %q, told %q", rows, err, keys, &told)
	}
	losses = 100
	if _, err := run(); err == nil || !strings.Contains(err.Error(), "stopped after at least 3 of 5 rows; repeat it") {
		t.Error(err)
	}
}
