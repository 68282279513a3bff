// Package access tests who gets content through which endpoint, and what the audit log records of it. Its tables list
// every route, XCCOS command, SIP method and typed command, so a new one fails here until it has a row.
package access

import (
	"os"
	"testing"

	"parley/internal/testutil/binaries"
)

//suite:slow it starts processes
//suite:norace the nodes are processes of their own
//suite:cost long=180

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }
