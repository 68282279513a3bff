// Command verifierpage prints parley-verify.html: the files of the page, and the compiled verifier, as one file.
// scripts/verifier.sh runs it.
package main

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "verifierpage:", err)
		os.Exit(1)
	}
}

func run() error {
	source := flag.String("source", "", "`DIR` with the HTML, style and scripts of the page")
	program := flag.String("program", "", "`FILE` with the verifier as WebAssembly")
	goRuntime := flag.String("runtime", "", "the `FILE` wasm_exec.js of the Go that compiled the verifier")
	licences := flag.String("licences", "", "`FILE` with the licences of all that the page contains")
	version := flag.String("version", "", "the `VERSION` of parley")
	flag.Parse()

	var unread error
	read := func(path ...string) string {
		content, err := os.ReadFile(filepath.Join(path...))
		unread = errors.Join(unread, err)
		return string(content)
	}
	all := parts{
		frame:    read(*source, "page.html"),
		style:    read(*source, "page.css"),
		script:   read(*source, "record.js") + read(*source, "choosing.js") + read(*source, "page.js"),
		worker:   read(*goRuntime) + read(*source, "worker.js"),
		program:  read(*program),
		licences: read(*licences),
		version:  fmt.Sprintf("%s (%s)", *version, runtime.Version()),
	}
	if unread != nil {
		return unread
	}
	page, err := all.assemble()
	if err != nil {
		return err
	}
	_, err = os.Stdout.WriteString(page)
	return err
}

// parts are the contents of the page. The frame has a place such as {{style}} for each of the others.
type parts struct {
	frame, style, script, worker, program, licences, version string
}

var (
	// imports matches the lines by which the page's modules use each other. In one script they share a scope.
	imports = regexp.MustCompile(`(?m)^import .*;\n`)
	// unfitInline matches what would end an element early, or give it another hash in the browser.
	unfitInline = regexp.MustCompile(`(?i)</script|</style|<!--|\r`)
)

func (p parts) assemble() (string, error) {
	script := imports.ReplaceAllString(p.script, "")
	if found := unfitInline.FindString(p.style + script + p.worker); found != "" {
		return "", fmt.Errorf("a script or the style contains %q, which cannot be inside an HTML element", found)
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, err := packer.Write([]byte(p.program))
	if err := errors.Join(err, packer.Close()); err != nil {
		return "", err
	}
	return strings.NewReplacer(
		"{{style}}", p.style,
		"{{style-hash}}", policyHash(p.style),
		"{{script}}", script,
		"{{script-hash}}", policyHash(script),
		"{{worker}}", p.worker,
		"{{program}}", base64.StdEncoding.EncodeToString(packed.Bytes()),
		"{{licences}}", html.EscapeString(p.licences),
		"{{version}}", html.EscapeString(p.version),
	).Replace(p.frame), nil
}

// policyHash returns the name of an inline element in a Content Security Policy.
func policyHash(content string) string {
	sum := sha256.Sum256([]byte(content))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}
