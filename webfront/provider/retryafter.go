package provider

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"golang.org/x/oauth2"
)

// longestPause limits Retry-After, because leavers keep their access meanwhile.
const longestPause = 5 * time.Minute

// pauseErr returns the error of the last renewal for as long as its Retry-After asks for a pause.
func (p *Provider) pauseErr() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	answer, answered := errors.AsType[*oauth2.RetrieveError](p.renewalErr)
	if !answered || errors.Is(p.renewalErr, ErrRefused) {
		return nil
	}
	var pause time.Duration
	header := answer.Response.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		pause = time.Duration(seconds) * time.Second
	} else if until, err := http.ParseTime(header); err == nil {
		pause = until.Sub(p.renewedAt)
	}
	if time.Since(p.renewedAt) < min(pause, longestPause) {
		return p.renewalErr
	}
	return nil
}
