package processes

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// The node of a recipient is killed during a direct conversation, while the device has a message that it has not
// answered. The reader ends with every message, and the archive has each once.
func TestDirectMessagesSurviveTheRecipientsNode(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	archive := t.TempDir()
	p.succeeds("parley", "feed", "set", "archive", "--adapter", "jsonl", "--option", "dir="+archive, "--every", "1s")
	leader := slices.Index(p.nodes, p.leader())
	register := func(user string, node int) *siptest.Client {
		c := siptest.Dial(siptest.Options{Addr: p.sip[p.nodes[node%len(p.nodes)]], User: user + "@contoso.test",
			Password: "parley", Timeout: 2 * time.Minute})
		t.Cleanup(c.Close)
		if c.Register(); c.Err() != nil {
			t.Fatal(c.Err())
		}
		return c
	}
	writer, reader := register("alice", leader), register("bob", leader+1)

	var written []string
	write := func(count int) {
		for range count {
			text := fmt.Sprintf("order %d.", len(written)+1)
			answer := writer.DoWithCredentials(siptest.Request{Method: "MESSAGE", URI: "sip:bob@contoso.test",
				Headers: []string{"Content-Type: text/plain"}, Body: []byte(text)})
			if answer == nil || answer.Status() != 200 {
				t.Fatalf("%s: %v, %v", text, answer, writer.Err())
			}
			written = append(written, text)
		}
	}
	var read []string
	readAll := func() {
		for len(read) < len(written) {
			m := reader.ExpectRequest("MESSAGE")
			if m == nil {
				t.Fatalf("the reader has only %q: %v", read, reader.Err())
			}
			marks, text, _ := strings.Cut(string(m.Body), "order")
			if !slices.Contains(read, "order"+text) {
				read = append(read, "order"+text)
			} else if !strings.Contains(marks, "[Possible repeat]") {
				t.Errorf("a copy has no mark: %q", m.Body)
			}
		}
	}
	write(5)
	readAll()
	reader.StopReading()
	write(5)
	p.kill(p.nodes[(leader+1)%len(p.nodes)])
	write(5)
	reader = register("bob", leader+2)
	write(5)
	if readAll(); !slices.Equal(read, written) {
		t.Errorf("the reader has %q", read)
	}

	archived := ""
	p.until("last message in the archive", 2*time.Minute, func() bool {
		archived = ""
		err := filepath.WalkDir(archive, func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, ".jsonl") {
				archived += text(t, path)
			}
			return err
		})
		return err == nil && strings.Contains(archived, written[len(written)-1])
	})
	for _, text := range written {
		if n := strings.Count(archived, text); n != 1 {
			t.Errorf("the archive has %q %d times", text, n)
		}
	}
}
