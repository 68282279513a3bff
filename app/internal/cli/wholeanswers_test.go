package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
)

func TestNodeOfThePreviousReleaseIsAskedForItsWholeAnswer(t *testing.T) {
	for line, want := range map[string]string{
		"message find --json":               "GET /messages/page?all_texts=true&file_contents=true ",
		"message find --all-texts":          "GET /messages/page?all_texts=true&file_contents=true ",
		"message find --all-texts=false":    "GET /messages/page?all_texts=false&file_contents=true ",
		"message context Lobby":             "GET /rooms/Lobby/conversation?all_texts=true ",
		"message readers Lobby":             "GET /rooms/Lobby/readers ",
		"message readers Lobby --csv":       "GET /rooms/Lobby/readers?csv=true&via=true ",
		"message readers Lobby --csv --via": "GET /rooms/Lobby/readers?csv=true&via=true ",
	} {
		node := newRecorder(t)
		args := append(strings.Fields(line), "--server", node.url, "--credentials", filepath.Join(node.dir, "token"))
		newApp(io.Discard, io.Discard, "HOME="+node.dir).run(t.Context(), args)
		node.mu.Lock()
		if got := node.requests.String(); !strings.HasPrefix(got, want) {
			t.Errorf("%s sends %q, want %q", line, got, want)
		}
		node.mu.Unlock()
	}
}

func TestAShortListIsSpelledOut(t *testing.T) {
	for typed, want := range map[string]string{
		"- heron\n- big osprey": "heron\nOR big osprey", "heron, osprey": "heron\nOR osprey",
		"heron": "heron", "heron\n(osprey": "heron\n(osprey", "heron\n/o.prey/": "heron\n/o.prey/",
	} {
		if got := spellOutList(typed); got != want {
			t.Errorf("%q is sent as %q, want %q", typed, got, want)
		}
	}
}
