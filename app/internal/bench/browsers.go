package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"

	"parley/webfront/browser"
)

// browserMemory measures the growth of the server's resident memory for each browser that has signed in and listens, over
// HTTP/2 and TLS as browsers do.
func browserMemory(ctx context.Context, o *options, r *report) error {
	s := series{}
	var ours growth
	for i := range o.rounds {
		bare, err := bareMemory(ctx, o)
		if err != nil {
			return err
		}
		dir := filepath.Join(o.dir, fmt.Sprintf("browsers%d", i))
		ours, err = idleMemory(ctx, o, dir, func(hello *answer) (func(), error) {
			ctx, leave := context.WithCancel(ctx)
			return leave, parallel(ctx, o.idle, func(i int) error { return listen(ctx, hello.HTTPS, userAddress(i)) })
		})
		if err != nil {
			return err
		}
		o.progress("memory: round %d of %d: %s KiB a browser, bare %s KiB", i+1, o.rounds, number(ours.rss), number(bare))
		s.add(ours.rss, bare)
	}
	return r.add(fmt.Sprintf("%d browsers that listen, with %d rooms in their lists, HTTP/2 and TLS", o.idle, idleRooms), "KiB a browser", "KiB, a bare connection with a reader", s, atMost("value", 60), ours.note())
}

// listen signs a user in, and opens the stream of a browser until ctx ends.
func listen(ctx context.Context, https, user string) error {
	c := &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // #nosec G402 -- our own server
	base := "https://" + https + browser.Prefix
	body, err := json.Marshal(browser.Credentials{Address: user})
	if err != nil {
		return err
	}
	in, err := http.NewRequestWithContext(ctx, http.MethodPost, base+"/session", bytes.NewReader(body))
	if err != nil {
		return err
	}
	in.Header.Set("Content-Type", "application/json")
	resp, err := c.Do(in)
	if err != nil {
		return err
	}
	_ = resp.Body.Close() // the cookie is enough
	events, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/events", nil)
	if err != nil {
		return err
	}
	for _, k := range resp.Cookies() {
		events.AddCookie(k)
	}
	if resp, err = c.Do(events); err != nil {
		return err
	}
	r := bufio.NewReaderSize(resp.Body, 512)
	line, err := r.ReadString('\n')
	if err != nil || resp.StatusCode != http.StatusOK || !strings.HasPrefix(line, "id: ") {
		return fmt.Errorf("the stream of %s begins with %s %q: %w", user, resp.Status, line, err)
	}
	if line, err = r.ReadString('\n'); strings.Count(line, `"last_new"`) != idleRooms {
		return fmt.Errorf("the list of %s is %q: %w", user, line, err)
	}
	go func() {
		defer resp.Body.Close() //nolint:errcheck // the stream ends with ctx
		for err := error(nil); err == nil; {
			_, err = r.ReadSlice('\n')
			if err == bufio.ErrBufferFull {
				err = nil
			}
		}
	}()
	return nil
}
