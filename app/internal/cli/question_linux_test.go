package cli

import (
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/app/internal/pki"
	"parley/webfront/admin"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
)

// terminalWith returns a terminal on which somebody has typed a line.
func terminalWith(t *testing.T, line string) *os.File {
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("this machine has no pseudo-terminals:", err)
	}
	t.Cleanup(func() { keyboard.Close() })
	if err := unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { terminal.Close() })
	fmt.Fprintln(keyboard, line)
	return terminal
}

func TestQuestionBeforeErasingNamesTheCount(t *testing.T) {
	pool := admintest.New(t, "")
	fill(t, pool)
	token, hash := pki.NewToken()
	api, err := admin.New(core.Options{Pool: pool, Log: pool.Log, Node: "n1", Logger: slog.New(slog.DiscardHandler),
		Now: pool.Now, NewID: pool.NewID, Timeline: pool.Timeline, History: pool.History, Traces: pool.Traces,
		Credentials: []core.Credential{{Name: "boss", SHA256: hash}}})
	if err != nil {
		t.Fatal(err)
	}
	server, dir := httptest.NewTLSServer(api), t.TempDir()
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for name, content := range map[string][]byte{"token": []byte(token), "ca.pem": ca} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	pool.Advance(72 * time.Hour)
	for _, step := range []struct{ line, answer, want string }{
		{"message rm Lobby --remove --all", "n", "Remove or replace 2 messages of room Lobby, for good? [y/N] "},
		{"message rm Lobby --hide --user bob", "n", "Hide 1 message of room Lobby"},
		{"room clear Lobby --until 2100-01-01", "n", "Remove 2 messages of room Lobby"},
		{"room rm Lobby", "n", "Remove room Lobby with 2 messages"},
		{"category set General --retention 1", "n", "for 1 day instead of for ever, and erase older ones"},
		{"category set General --retention 1", "y", "accept this loss? [y/N] "},
		{"category purge General", "n", "Purge 2 messages of category General"},
		{"message rm Lobby --remove --user bob,nobody --request-id r1", "y", `"nobody@contoso.test" has no account`},
		{"message rm Lobby --remove --all", "n", "Remove or replace 1 message of room Lobby"},
	} {
		var said strings.Builder
		a := newApp(io.Discard, &said, "PARLEY_SERVER="+server.URL, "PARLEY_CREDENTIALS="+filepath.Join(dir, "token"))
		a.Stdin = terminalWith(t, step.answer)
		code := a.run(t.Context(), strings.Fields(step.line))
		if strings.Count(said.String(), step.want) != 1 || (code != 0) != (step.answer == "n") {
			t.Errorf("%s: exit code %d: %s", step.line, code, &said)
		}
	}
}
