package bundle

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
)

const (
	serviceConfig = "/etc/parley/parley.yaml"
	logLines      = 5000
	logBytes      = 8 << 20
	logFields     = "time level node feed job job_subject check projection version offset term ~msg ~error ~reason"
)

// stackFrame matches a place in the source in the trace of a crash.
var stackFrame = regexp.MustCompile(`^\s+([\w./@!+-]+\.go:\d+) \+0x`)

// serverLog returns the last lines of the server log.
func serverLog(ctx context.Context, c *collector) ([]byte, error) {
	text, err := c.readServerLog(ctx)
	if err != nil {
		return nil, err
	}
	lines := slices.Collect(bytes.Lines(text))
	var out bytes.Buffer
	for _, line := range lines[max(0, len(lines)-logLines):] {
		if err := json.NewEncoder(&out).Encode(c.logRecord(line)); err != nil {
			return nil, err
		}
	}
	return out.Bytes(), nil
}

func (c *collector) logRecord(line []byte) any {
	// journalctl and docker can put a prefix before a record.
	if start := bytes.Index(line, []byte(`{"time":`)); start >= 0 {
		if record, err := c.allow(logFields).decode(line[start:]); err == nil {
			return record
		}
	}
	if frame := stackFrame.FindSubmatch(line); frame != nil {
		return map[string]string{"frame": string(frame[1])}
	}
	return map[string]string{"text": c.phrases.keep(string(line))}
}

func (c *collector) readServerLog(ctx context.Context) ([]byte, error) {
	switch {
	case c.ServerLog == "-":
		return lastLines(c.Stdin)
	case c.ServerLog != "":
		return readEnd(c.ServerLog)
	case slices.Contains(c.Configs, serviceConfig):
		return exec.CommandContext(ctx, "journalctl", "--unit=parley", "--output=cat", "--all", "--no-pager",
			fmt.Sprint("--lines=", logLines)).Output()
	}
	return nil, errors.New("the node is not the systemd service, so give its server log with --server-log FILE")
}

// lastLines returns the whole lines in the last logBytes of a stream.
func lastLines(stream io.Reader) ([]byte, error) {
	var end bytes.Buffer
	for {
		_, err := io.CopyN(&end, stream, logBytes)
		if excess := end.Len() - logBytes; excess > 0 {
			end.Next(excess)
			_, _ = end.ReadBytes('\n') // the rest of a line; without a line end nothing is left
		}
		if errors.Is(err, io.EOF) {
			return end.Bytes(), nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// readEnd returns the whole lines in the last logBytes of a file.
func readEnd(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("the server log must be a regular file")
	}
	start := max(0, info.Size()-logBytes)
	text, err := io.ReadAll(io.NewSectionReader(file, start, logBytes))
	if start > 0 {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return text, err
}
