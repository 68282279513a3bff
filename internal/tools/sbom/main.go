// Command sbom completes the software bill of materials that cyclonedx-gomod writes for parley. That tool knows only
// Go's modules, and names Go's library in a way that scanners do not know. It runs in the top folder of the source:
//
//	sbom -pdfium DIRECTORY_OF_GO_PDFIUM -time UNIX_SECONDS -supplier NAME <go.cdx.json >parley.cdx.json
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"time"
)

func main() {
	pdfiumDir := flag.String("pdfium", "", "the `directory` of the module go-pdfium")
	seconds := flag.Int64("time", 0, "the time of the commit, in `seconds` since 1970")
	supplier := flag.String("supplier", "", "who supplies the program")
	flag.Parse()
	if err := run(*pdfiumDir, time.Unix(*seconds, 0), *supplier); err != nil {
		fmt.Fprintln(os.Stderr, "sbom:", err)
		os.Exit(1)
	}
}

func run(pdfiumDir string, committed time.Time, supplier string) error {
	ofModules, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	bundled, err := bundledComponents(os.DirFS("."), os.DirFS(pdfiumDir))
	if err != nil {
		return err
	}
	whole, err := complete(ofModules, bundled, committed, supplier)
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(whole)
	return err
}
