package apiclient

import (
	"bytes"
	"encoding/json"

	"parley/internal/admin/adminapi"
)

// zipEnd keeps the last bytes of a download. A zip file that the node cannot finish ends with a line that says why.
type zipEnd []byte

// Write implements io.Writer.
func (z *zipEnd) Write(b []byte) (int, error) {
	const kept = 16 << 10
	all := append(*z, b...)
	*z = all[:copy(all, all[max(0, len(all)-kept):])]
	return len(b), nil
}

// problem returns the problem in the last line, or nil.
func (z *zipEnd) problem() *adminapi.Problem {
	var line struct {
		Problem *adminapi.Problem `json:"problem"`
	}
	if at := bytes.LastIndex(*z, []byte("\n"+`{"problem":`)); at >= 0 && json.Unmarshal((*z)[at:], &line) == nil {
		return line.Problem
	}
	return nil
}
