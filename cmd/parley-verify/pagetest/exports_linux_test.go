package pagetest

import (
	"bufio"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
)

const (
	attachmentsRoom = "attachments"
	messagesRoom    = "messages"

	attachmentSize = 4_000_000
	messageSize    = 1000 // about what a message adds to an export: its event, text, row and part of a page
)

// largeExports lets a pool write an export of each room, with about size bytes, as ROOM.zip into a directory.
func largeExports(t testing.TB, size int) (dir, key string) {
	dir = t.TempDir()
	pool, program := filepath.Join(dir, "pool"), binaries.Parley(t)
	sandbox := exec.Command(program, "sandbox", "--dir", pool, "--json", "--no-chatter", "--nodes", "1",
		"--base-port", fmt.Sprint(freeport.Verifier.Ports(t, 10)-10))
	out, err := sandbox.StdoutPipe()
	must(t, err)
	must(t, sandbox.Start())
	defer func() {
		must(t, sandbox.Process.Signal(os.Interrupt))
		must(t, sandbox.Wait())
	}()
	for lines := bufio.NewScanner(out); !strings.HasPrefix(lines.Text(), `{"ready":true`); {
		if !lines.Scan() {
			t.Fatal("the sandbox has ended")
		}
	}
	parley := func(args ...string) {
		if said, err := exec.Command(program, append(args, "--dir", pool, "--quiet")...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, said)
		}
	}
	for number, room := range []string{attachmentsRoom, messagesRoom} {
		history := filepath.Join(dir, "history.jsonl")
		writeHistory(t, history, number, room, size)
		parley("data", "import", history)
		parley("projection", "wait", "--timeout", "30m")
		parley("case", "export", "--room", room, "--option", "files=true", "--out", filepath.Join(dir, room+".zip"))
	}
	return dir, filepath.Join(pool, "pool.vkey")
}

// writeHistory writes one room for `parley data import`.
func writeHistory(t testing.TB, name string, number int, room string, size int) {
	file, err := os.Create(name)
	must(t, err)
	type row map[string]any
	hash, counts := sha256.New(), map[string]int{}
	encoder := json.NewEncoder(io.MultiWriter(file, hash))
	write := func(kind string, fields row) {
		fields["row"] = kind
		must(t, encoder.Encode(fields))
		counts[kind]++
	}
	guid := func(kind, i int) string { return fmt.Sprintf("%08d-4444-4444-8444-%012d", kind, i) }
	category, roomID := guid(1, 0), guid(2, number)
	post := func(i int, links ...row) {
		text := fmt.Sprint("A message of the length that people write: a sentence or two, and the number ", i)
		write("message", row{"room": roomID, "message_id": i + 1, "author": "sip:alice@contoso.test", "links": links,
			"posted_at": time.Date(2020, 1, 1, 0, 0, 30*i, 0, time.UTC),
			"text":      text})
	}
	write("header", row{"format": "parley-data", "version": 1, "domain": "contoso.test", "level": "all"})
	clear(counts)
	write("category", row{"id": category, "name": "Large", "file_upload": true, "chat_history": true})
	write("room", row{"id": roomID, "name": room, "category": category, "type": "normal", "privacy": "open",
		"invitations": "inherit"})
	if room == messagesRoom {
		for i := range size / messageSize {
			post(i)
		}
	} else {
		random, content := rand.NewChaCha8([32]byte{}), make([]byte, attachmentSize)
		for i := range size / attachmentSize {
			_, err := random.Read(content)
			must(t, err)
			write("file", row{"id": guid(3, i), "room": roomID, "extension": "dat", "size": len(content),
				"sha256": fmt.Sprintf("%x", sha256.Sum256(content)), "content": content})
			post(i, row{"kind": "file", "name": fmt.Sprint(i, ".dat"), "size": len(content),
				"uri": fmt.Sprintf("ma-filelink://contoso.test/%s/%s.dat", roomID, guid(3, i))})
		}
	}
	write("end", row{"counts": counts, "sha256": fmt.Sprintf("%x", hash.Sum(nil))})
	must(t, file.Close())
}
