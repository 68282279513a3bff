// Package ops serves metrics, health checks and profiles of a node. The function Handler returns a handler without
// access control, which must be served only on a loopback address. The function Guarded returns a handler that may be
// exposed to other machines: without a token, a client learns only whether the node is alive and ready.
package ops

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/pprof"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"parley/internal/base/panics"
)

// checkTimeout is the time limit for one check. A check that hangs has failed.
const checkTimeout = 2 * time.Second

// Check is a condition of the node.
type Check struct {
	Name string
	// Run returns an error if the condition is not met. It must end when ctx ends.
	Run func(ctx context.Context) error
	// Live: only a restart can help, so /livez fails too.
	Live bool
	// Warn: the check is listed, but the node is ready even if it fails. An error made by Warning does the same.
	Warn bool
	// Logged: a failure is logged where it is noticed, and not by the Monitor.
	Logged bool
	// Detail, if set, returns what ?verbose adds to a check that passes.
	Detail func() string
	// GuardsData: the check also fails if Run panics. Any other check then only warns.
	GuardsData bool
}

// Warning makes an error that does not keep the node from being ready.
func Warning(err error) error { return warning{err} }

type warning struct{ error }

func (w warning) Unwrap() error { return w.error }

// Unchecked is the result of a check that could not look, with the reason. It has neither passed nor failed.
type Unchecked string

func (u Unchecked) Error() string { return string(u) }

func unchecked(err error) bool { return errors.As(err, new(Unchecked)) }

// failed reports whether a check has looked, and found something wrong.
func failed(err error) bool { return err != nil && !unchecked(err) }

// warns reports whether the node is ready in spite of an error of the check.
func (c Check) warns(err error) bool { return c.Warn || errors.As(err, new(warning)) }

// fails reports whether a result of the check keeps the node from being ready.
func (c Check) fails(err error) bool { return failed(err) && !c.warns(err) }

func (c Check) detail() string {
	if c.Detail != nil {
		if text := c.Detail(); text != "" {
			return ": " + text
		}
	}
	return ""
}

// Handler serves /metrics, /livez, /readyz and /debug/pprof/. The health pages work like those of etcd: status 200 or
// 503, ?verbose lists the checks, ?exclude=NAME (repeatable) omits one.
func Handler(metrics prometheus.Gatherer, checks []Check) http.Handler {
	mux := http.NewServeMux()
	addPages(mux, metrics, checks)
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("POST /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

func addPages(mux *http.ServeMux, metrics prometheus.Gatherer, checks []Check) {
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}))
	mux.Handle("GET /livez", health("livez", living(checks)))
	mux.Handle("GET /readyz", health("readyz", checks))
}

// living returns the checks of /livez.
func living(checks []Check) (out []Check) {
	for _, c := range checks {
		if c.Live {
			out = append(out, c)
		}
	}
	return out
}

func health(page string, checks []Check) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		excluded := map[string]bool{}
		for _, v := range q["exclude"] {
			excluded[v] = true
		}
		errs := runAll(r.Context(), checks, excluded)
		var b strings.Builder
		bad := false
		for i, c := range checks {
			switch {
			case excluded[c.Name]:
				fmt.Fprintf(&b, "[?]%s not checked: excluded\n", c.Name)
				delete(excluded, c.Name)
			case errs[i] == nil:
				fmt.Fprintf(&b, "[+]%s ok%s\n", c.Name, c.detail())
			case unchecked(errs[i]):
				fmt.Fprintf(&b, "[?]%s not checked: %s\n", c.Name, flat(errs[i]))
			case c.warns(errs[i]):
				fmt.Fprintf(&b, "[!]%s warning: %s\n", c.Name, flat(errs[i]))
			default:
				fmt.Fprintf(&b, "[-]%s failed: %s\n", c.Name, flat(errs[i]))
				bad = true
			}
		}
		for name := range excluded {
			fmt.Fprintf(&b, "warn: no check %q to exclude\n", name)
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		switch {
		case bad:
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintf(w, "%s%s check failed\n", b.String(), page)
		case q.Has("verbose"):
			fmt.Fprintf(w, "%s%s check passed\n", b.String(), page)
		default:
			fmt.Fprint(w, "ok")
		}
	})
}

func runAll(ctx context.Context, checks []Check, excluded map[string]bool) []error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	errs := make([]error, len(checks))
	var wg sync.WaitGroup
	for i, c := range checks {
		if !excluded[c.Name] {
			wg.Go(func() { errs[i] = c.runContained(ctx) })
		}
	}
	wg.Wait()
	return errs
}

// runContained turns a panic into an error. Unless the check guards data, the error is only a warning, because the same
// bug would take all nodes out of service.
func (c Check) runContained(ctx context.Context) (result error) {
	place := panics.Place{Kind: panics.Job, Name: "health check " + c.Name}
	err := panics.From(ctx).Run(place, func() { result = c.Run(ctx) })
	switch {
	case err == nil:
		return result
	case c.GuardsData:
		return err
	}
	return Warning(err)
}

// flat returns the text of an error in one line.
func flat(err error) string {
	text := err.Error()
	if _, isJoined := err.(interface{ Unwrap() []error }); isJoined {
		text = strings.ReplaceAll(text, "\n", "; ")
	}
	return strings.Join(strings.Fields(text), " ")
}
