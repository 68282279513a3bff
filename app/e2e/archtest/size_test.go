package archtest

import (
	"bytes"
	"strings"
	"testing"
)

// maxLines is the most lines that the Go files of a package may have, with generated ones and without tests.
const maxLines = 7000

func checkSize(p *pkg, fault func(string, ...any)) {
	lines := 0
	for _, f := range p.files {
		if !f.test {
			lines += bytes.Count(f.src, []byte("\n"))
		}
	}
	if lines > maxLines {
		fault("has %d lines of source, and the limit is %d: split it", lines, maxLines)
	}
}

func TestSizeCanFail(t *testing.T) {
	source := func(lines int) []byte { return []byte("package x" + strings.Repeat("\n", lines)) }
	p := &pkg{ImportPath: module + "/search", files: []file{
		{name: "a.go", src: source(maxLines)},
		{name: "a_test.go", src: source(maxLines), test: true},
	}}
	if faults := check([]*pkg{p}); len(faults) > 0 {
		t.Errorf("at the limit: %q", faults)
	}
	p.files = append(p.files, file{name: "b.go", src: source(1)})
	if faults := strings.Join(check([]*pkg{p}), "\n"); !strings.Contains(faults, "search: has 7001 lines") {
		t.Errorf("above the limit: faults %q", faults)
	}
}
