package realclient

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"testing"
	"time"
)

// tab does what the chat page does, in the namespace of a domain.
type tab struct {
	t      *testing.T
	client *http.Client
	url    string
	told   chan string // lines of its stream
}

func (d *domain) tab(t *testing.T, url string) *tab {
	jar, err := cookiejar.New(nil)
	check(t, err)
	via := &http.Transport{DialContext: d.dial, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	t.Cleanup(via.CloseIdleConnections)
	return &tab{t: t, client: &http.Client{Jar: jar, Transport: via}, url: url}
}

// ask returns the status and the body of the answer, with a blank between them. It waits while the node is busy.
func (b *tab) ask(method, path string, body any) string {
	data, _ := json.Marshal(body)
	for {
		r, _ := http.NewRequest(method, b.url+path, bytes.NewReader(data))
		r.Header.Set("Content-Type", "application/json")
		resp, err := b.client.Do(r)
		if err != nil {
			return err.Error()
		}
		text, _ := io.ReadAll(resp.Body)
		if resp.Body.Close(); !bytes.Contains(text, []byte("the server is busy")) && !bytes.Contains(text, []byte("the node is starting")) {
			return fmt.Sprint(resp.StatusCode, " ", string(text))
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (b *tab) signIn(name, password string) string {
	return b.ask("POST", "/chat/v1/session", map[string]string{"address": name, "password": password})
}

// has fails unless a text has all parts.
func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("no %q in %s", part, text)
		}
	}
}

// open signs in, and listens in rooms.
func (b *tab) open(login string, rooms ...string) *tab {
	b.t.Helper()
	has(b.t, b.signIn(login, domainPassword), "200 ")
	r, _ := http.NewRequestWithContext(b.t.Context(), "GET", b.url+"/chat/v1/events", nil)
	resp, err := b.client.Do(r)
	check(b.t, err)
	told := make(chan string, 1000)
	b.told = told
	go func() {
		defer resp.Body.Close()
		defer close(told)
		for s := bufio.NewScanner(resp.Body); s.Scan(); {
			told <- s.Text()
		}
	}()
	b.hears(`"type":"state"`)
	for _, room := range rooms {
		has(b.t, b.enter(room), "200 ")
	}
	return b
}

func (b *tab) enter(room string) string { return b.ask("POST", "/chat/v1/rooms/"+room+"/enter", nil) }

func (b *tab) post(room, text string) string {
	return b.ask("POST", "/chat/v1/rooms/"+room+"/posts", map[string]string{"key": rand.Text(), "text": text})
}

// hears waits for a line of the stream with all parts, and returns the stream up to it.
func (b *tab) hears(parts ...string) (all string) {
	b.t.Helper()
	for deadline := time.After(waitTime); ; {
		select {
		case line, ok := <-b.told:
			if !ok {
				b.t.Fatalf("the stream has ended without %q:\n%s", parts, all)
			}
			all += line + "\n"
			missing := false
			for _, part := range parts {
				missing = missing || !strings.Contains(line, part)
			}
			if !missing {
				return all
			}
		case <-deadline:
			b.t.Fatalf("the stream has no %q:\n%s", parts, all)
		}
	}
}

// readMarker says which messages of a room the web client counts as read.
type readMarker struct {
	Read int   // all up to this id
	Seen []int // and these
}

func (m readMarker) hasRead(id int) bool { return id <= m.Read || slices.Contains(m.Seen, id) }

// marker returns what a web client that opens now is told of a room.
func (b *tab) marker(room string) readMarker {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), "GET", b.url+"/chat/v1/events", nil)
	check(b.t, err)
	resp, err := b.client.Do(r)
	check(b.t, err)
	defer resp.Body.Close()
	for stream := bufio.NewScanner(resp.Body); stream.Scan(); {
		if !strings.Contains(stream.Text(), `"type":"state"`) {
			continue
		}
		var state struct {
			Rooms []struct {
				ID string
				readMarker
			}
		}
		check(b.t, json.Unmarshal([]byte(strings.TrimPrefix(stream.Text(), "data:")), &state))
		for _, listed := range state.Rooms {
			if listed.ID == room {
				return listed.readMarker
			}
		}
		break
	}
	b.t.Fatalf("the web client does not list the room %s", room)
	return readMarker{}
}
