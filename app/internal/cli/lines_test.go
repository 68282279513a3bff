package cli

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/admin/dump"
)

const postInRoom = `{"kind":"posted","room":"ma-chan://contoso.test/11111111-1111-4111-8111-111111111111"}`

// A live stream prints each line before the next one arrives, with the name that the room has by then.
func TestLiveLinesHaveCurrentNames(t *testing.T) {
	var out, errs strings.Builder
	names, printed := []string{"Before", "After"}, make(chan struct{})
	format := lineFormat{live: true}
	format.names = func(_ context.Context, ids []string) (map[string]string, error) {
		return map[string]string{ids[0]: names[0]}, nil
	}
	format.text = func(line []byte) (string, error) {
		names = names[1:]
		printed <- struct{}{}
		return dump.Text(line)
	}
	broken := errors.New("the connection broke")
	err := newApp(&out, &errs).printLines(t.Context(), format, func(_ context.Context, emit func([]byte) error) error {
		for range 2 {
			if err := emit([]byte(postInRoom)); err != nil {
				return err
			}
			<-printed
		}
		return broken
	})
	if got := strings.Join(strings.Fields(out.String()), " "); got != `- - posted - "Before" - - posted - "After"` {
		t.Errorf("output: %s", got)
	}
	if !errors.Is(err, broken) {
		t.Errorf("error: %v", err)
	}
}

// A line that cannot be printed ends an endless stream.
func TestPrintErrorEndsTheStream(t *testing.T) {
	var out, errs strings.Builder
	endless := func(_ context.Context, emit func([]byte) error) error {
		for {
			if err := emit([]byte("no JSON")); err != nil {
				return err
			}
		}
	}
	err := newApp(&out, &errs).printLines(t.Context(), lineFormat{text: dump.Text}, endless)
	if err == nil || errors.Is(err, context.Canceled) {
		t.Errorf("error: %v", err)
	}
}

// If a node gives no names, the ids stay, without a complaint. A name is always plain text.
func TestNamesFromNodes(t *testing.T) {
	for names, want := range map[string]string{
		"":                            "ma-chan://contoso.test/11111111-1111-4111-8111-111111111111",
		`"mark\u001b[2J\u202e\nnext"`: "mark",
	} {
		node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case !strings.HasSuffix(r.URL.Path, "/names"):
				fmt.Fprintln(w, postInRoom)
			case names != "":
				fmt.Fprintf(w, `[{"id":%q,"name":%s}]`, r.URL.Query().Get("id"), names)
			default:
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusServiceUnavailable)
				fmt.Fprint(w, `{"status":503,"code":"unavailable","detail":"nobody leads"}`)
			}
		}))
		t.Cleanup(node.Close)
		dir := t.TempDir()
		ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
		token := filepath.Join(dir, "admin.token")
		err := errors.Join(os.WriteFile(token, []byte("parley_token\n"), 0o600),
			os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
		if err != nil {
			t.Fatal(err)
		}
		for _, command := range []string{"log dump", "hold get case"} {
			var out, errs strings.Builder
			args := append(strings.Fields(command), "--server", node.URL, "--credentials", token)
			code := newApp(&out, &errs).run(t.Context(), args)
			got := out.String()
			steers := strings.ContainsAny(got, "\x1b\u202e") || strings.Contains(got, "\nnext")
			if code != 0 || errs.Len() > 0 || !strings.Contains(got, want) || steers {
				t.Errorf("%s: exit code %d, output %q, errors %q", command, code, got, errs.String())
			}
		}
	}
}
