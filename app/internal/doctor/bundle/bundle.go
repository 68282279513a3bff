// Package bundle writes the zip file of `parley doctor --bundle`, which has what a bug report needs.
//
// Nothing is copied and then cleaned. Each part lists what it may include, so a new field, setting or file stays out
// until somebody adds it here. Of free text, such as errors, only the program's own phrases are included.
package bundle

import (
	"archive/zip"
	"context"
	"encoding/json"
	"io"
	"runtime"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/doctor"
	"parley/internal/version"
)

// statusFields are those of a node, of its symptoms, and of its view of the network.
const statusFields = "node state applied committed lag version sessions clients ready failing drained idle " +
	"no_sip incarnation timeline trial vote ~problems ~unchecked " +
	"symptoms check kind feed follows ~text " +
	"network relayed leader moved elections repeated_elections returned history messages members answers steady " +
	"calls voter votes regains_vote diverged ~certificate peer https fault round_trip_ms"

// poolParts are the files about the whole pool. See allow for the lists of fields.
var poolParts = []part{
	{"program.json", program},
	{"doctor.json", findings},
	{"server-log.jsonl", serverLog},
	fromAPI("pool", "formed format leader node offset file_bytes"),
	fromAPI("status", statusFields),
	fromAPI("machines", "node clock_ms asked_ms certificate_not_after public_certificate_not_after disk_free "+
		"disk_size growth_per_day spare_voters ~error ~unusual"),
	fromAPI("feeds", "feed adapter state owner epoch offset backlog oldest_age_seconds failures untried "+
		"~last_error ~files_error ~holds_error"),
	fromAPI("projections", "projection node version state offset lag ~last_error"),
	fromAPI("deletion", "pauses cause since offset closed ~text ~objections"),
	fromAPI("jobs", "job subject node state last_success last_failure ~last_error"),
	fromAPI("upgrade", "format newest_format finished oldest_release ~obstacles"),
}

// partWithin limits the wait for the parts, so that a hung node or disk does not prevent the bundle.
const partWithin = 30 * time.Second

// Sources say where the content of a bundle comes from.
type Sources struct {
	API       *apiclient.Client
	Findings  []doctor.Finding
	Configs   []string // the configuration files of nodes
	Environ   []string
	ServerLog string // a file, or - for Stdin; empty: the journal, if Configs has that of the systemd service
	Stdin     io.Reader
}

type collector struct {
	Sources
	phrases *phrases
}

// part is one file of the bundle.
type part struct {
	name    string
	collect func(context.Context, *collector) ([]byte, error)
}

// Write writes a bundle. It returns the names of the parts that it could not collect; missing.txt has the reasons.
func Write(ctx context.Context, to io.Writer, from Sources) (missing []string, err error) {
	c := &collector{Sources: from}
	if c.phrases, err = ownPhrases(); err != nil {
		return nil, err
	}
	parts := append(c.nodeParts(), poolParts...)
	results := make([]result, len(parts))
	var work sync.WaitGroup
	for i, p := range parts {
		work.Go(func() { results[i] = c.collectInTime(ctx, p) })
	}
	work.Wait()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	archive := zip.NewWriter(to)
	var reasons []byte
	for i, p := range parts {
		if failure := results[i].err; failure != nil {
			missing = append(missing, p.name)
			reasons = append(reasons, p.name+": "+c.phrases.keep(failure.Error())+"\n"...)
		} else if err := addFile(archive, p.name, results[i].content); err != nil {
			return nil, err
		}
	}
	if err := addFile(archive, "missing.txt", reasons); err != nil {
		return nil, err
	}
	return missing, archive.Close()
}

type result struct {
	content []byte
	err     error
}

// collectInTime abandons a part that hangs, because a read from a disk cannot be cancelled.
func (c *collector) collectInTime(ctx context.Context, p part) result {
	ctx, cancel := context.WithTimeout(ctx, partWithin)
	defer cancel()
	done := make(chan result, 1)
	go func() {
		content, err := p.collect(ctx, c)
		done <- result{content, err}
	}()
	select {
	case r := <-done:
		return r
	case <-ctx.Done():
		return result{err: ctx.Err()}
	}
}

func addFile(archive *zip.Writer, name string, content []byte) error {
	file, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
	if err == nil {
		_, err = file.Write(content)
	}
	return err
}

func indented(v any) ([]byte, error) {
	text, err := json.MarshalIndent(v, "", "  ")
	return append(text, '\n'), err
}

// fromAPI returns the part with some fields of the answer to GET /ROUTE.
func fromAPI(route, fields string) part {
	return part{route + ".json", func(ctx context.Context, c *collector) ([]byte, error) {
		var answer json.RawMessage
		if err := c.API.Do(ctx, apiclient.Get(nil, route), &answer); err != nil {
			return nil, err
		}
		return c.allow(fields).document(answer)
	}}
}

func program(context.Context, *collector) ([]byte, error) {
	return indented(map[string]any{"build": version.Get(), "system": runtime.GOOS + "/" + runtime.GOARCH,
		"processors": runtime.NumCPU(), "time": time.Now().UTC()})
}

func findings(_ context.Context, c *collector) ([]byte, error) {
	all, err := json.Marshal(c.Findings)
	if err != nil {
		return nil, err
	}
	return c.allow("check ok skipped advice id caused_by ~nodes ~text").document(all)
}
