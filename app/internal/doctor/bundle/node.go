package bundle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/datadir/disk"
)

// dataEntries are the names in a data directory whose sizes are included.
var dataEntries = []string{"log", "raft", "views", "search", "files", "identity.json", "reserve", "quarantine"}

// The lines that are included of the pages on listen.ops. The first group is kept, and the second is free text.
var (
	healthLine    = regexp.MustCompile(`^(\[.\][a-z-]+ (?:ok|not checked|warning|failed))(.*)$`)
	goroutineLine = regexp.MustCompile(`^(\d+ @[ 0-9a-fx]+|#\t0x[0-9a-f]+\t.*:\d+|)()$`)
	metricLine    = regexp.MustCompile(`^((?:parley|go|process)_\w+(?:\{(?:(?:` + metricLabels +
		`)="[\w.+-]*",?)+\})? \S+)()$`)
)

const metricLabels = "cause|check|client|command|door|feed|goversion|index|kind|le|method|name|projection|quantile|" +
	"reason|revision|step|subject|version|what"

// maxPage is the most that is read of a page on listen.ops, in bytes.
const maxPage = 16 << 20

// localNode is a node whose configuration is on this machine.
type localNode struct{ config config.Config }

// nodeParts returns the parts that need neither a leader nor a credential.
func (c *collector) nodeParts() (parts []part) {
	for i, file := range c.Configs {
		folder := fmt.Sprintf("config-%d/", i+1)
		loaded, err := config.Load(config.Sources{File: file, Environ: c.Environ})
		if err != nil {
			parts = append(parts, part{folder + "error.txt", func(context.Context, *collector) ([]byte, error) {
				return fmt.Appendln(nil, config.Redact("file", err)), nil
			}})
			continue
		}
		if nodeName.MatchString(loaded.Node) {
			folder = loaded.Node + "/"
		}
		n := &localNode{loaded}
		parts = append(parts,
			part{folder + "settings.json", n.settings},
			part{folder + "data.json", n.dataSizes},
			n.opsPage(folder+"health.txt", "/readyz?verbose", healthLine),
			n.opsPage(folder+"metrics.txt", "/metrics", metricLine),
			n.opsPage(folder+"goroutines.txt", "/debug/pprof/goroutine?debug=1", goroutineLine),
		)
	}
	return parts
}

func (n *localNode) settings(_ context.Context, c *collector) ([]byte, error) {
	problems := []string{}
	for _, problem := range config.Problems(n.config.Check(time.Now())) {
		problems = append(problems, c.phrases.keep(fmt.Sprint(problem)))
	}
	return indented(map[string]any{"problems": problems, "settings": shownSetting("", reflect.ValueOf(n.config))})
}

// checkIsHere refuses a node of another machine, whose loopback port could be another node's here.
func (n *localNode) checkIsHere() error {
	if _, err := os.Stat(n.config.Data); err != nil {
		return fmt.Errorf("the node's data directory was not found on this machine: %w", err)
	}
	return nil
}

func (n *localNode) dataSizes(_ context.Context, c *collector) ([]byte, error) {
	if err := n.checkIsHere(); err != nil {
		return nil, err
	}
	sizes := map[string]any{}
	if space, err := disk.Of(n.config.Data); err == nil {
		sizes["disk"] = map[string]any{"free": space.Free, "size": space.Total, "no_inodes": space.NoInodes}
	}
	for _, name := range dataEntries {
		if files, size, err := sizeOf(filepath.Join(n.config.Data, name)); err != nil {
			sizes[name] = c.phrases.keep(err.Error())
		} else {
			sizes[name] = map[string]int64{"files": files, "bytes": size}
		}
	}
	return indented(sizes)
}

func sizeOf(path string) (files, size int64, err error) {
	err = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // a running node removes files
			return nil
		}
		if err == nil && !info.IsDir() {
			files++
			size += info.Size()
		}
		return err
	})
	return files, size, err
}

// opsPage returns the part with the allowed lines of a page on listen.ops.
func (n *localNode) opsPage(name, path string, allowed *regexp.Regexp) part {
	return part{name, func(ctx context.Context, c *collector) (kept []byte, err error) {
		page, err := n.get(ctx, path)
		if err != nil {
			return nil, err
		}
		for line := range strings.SplitSeq(string(page), "\n") {
			if match := allowed.FindStringSubmatch(line); match != nil {
				freeText := c.phrases.keep(strings.TrimPrefix(match[2], ":"))
				kept = fmt.Appendln(kept, strings.TrimSpace(match[1]+" "+freeText))
			}
		}
		return kept, nil
	}}
}

func (n *localNode) get(ctx context.Context, path string) ([]byte, error) {
	if err := n.checkIsHere(); err != nil {
		return nil, err
	}
	if n.config.Listen.Ops == "" {
		return nil, errors.New("the node has no address in listen.ops")
	}
	address := "http://" + apiclient.Reachable(n.config.Listen.Ops) + path
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	direct := http.Transport{DisableKeepAlives: true} // no proxy, and no redirects
	response, err := direct.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusServiceUnavailable {
		return nil, errors.New("the node has refused the request on listen.ops")
	}
	return io.ReadAll(io.LimitReader(response.Body, maxPage))
}
