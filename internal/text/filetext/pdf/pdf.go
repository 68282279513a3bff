// Package pdf reads the text of PDF files with PDFium, which runs as WebAssembly without files, network or clock.
//
// It limits memory but not time. Use it only in a process that can be killed: see package filereader.
package pdf

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/klippa-app/go-pdfium"
	pdfiumerrors "github.com/klippa-app/go-pdfium/errors"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"parley/internal/text/filetext"
)

const (
	maxMemory             = 256 << 20
	wasmPageSize          = 64 << 10
	maxCompilationWorkers = 4
)

// A Reader is a running PDFium. It is for one goroutine, and lasts as long as the process.
type Reader struct {
	library pdfium.Pdfium
}

// NewReader compiles PDFium, which takes seconds, or loads it from cacheDir, which may be empty for no cache.
func NewReader(cacheDir string) (*Reader, error) {
	config := wazero.NewRuntimeConfig().
		WithCoreFeatures(api.CoreFeaturesV2 | experimental.CoreFeaturesExceptionHandling).
		WithMemoryLimitPages(maxMemory / wasmPageSize).
		WithDebugInfoEnabled(false)
	if cacheDir != "" {
		cache, err := wazero.NewCompilationCacheWithDir(cacheDir)
		if err != nil {
			return nil, err
		}
		config = config.WithCompilationCache(cache)
	}
	ctx := experimental.WithCompilationWorkers(context.Background(), min(runtime.GOMAXPROCS(0), maxCompilationWorkers))
	memory, err := syscall.Mmap(-1, 0, maxMemory, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		return nil, fmt.Errorf("reserve memory for PDFium: %w", err)
	}
	ctx = experimental.WithMemoryAllocator(ctx, reservedMemory(memory))
	pool, err := webassembly.Init(webassembly.Config{
		Context:       ctx,
		MaxTotal:      1,
		RuntimeConfig: config,
		FSConfig:      wazero.NewFSConfig(), // without it, go-pdfium mounts the root directory
		Stdout:        io.Discard,
		Stderr:        io.Discard,
	})
	if err != nil {
		return nil, fmt.Errorf("load PDFium: %w", err)
	}
	library, err := pool.GetInstanceWithContext(ctx)
	if err != nil {
		return nil, fmt.Errorf("start PDFium: %w", err)
	}
	return &Reader{library: library}, nil
}

// reservedMemory is the memory of PDFium, of which only the used part costs anything. wazero's own memory is copied
// each time that it grows.
type reservedMemory []byte

func (m reservedMemory) Allocate(_, _ uint64) experimental.LinearMemory { return m }

func (m reservedMemory) Reallocate(size uint64) []byte { return m[:size] }

func (m reservedMemory) Free() {}

// LibraryVersions names the modules that the contents of a cache depend on, in a form that suits a file name.
func LibraryVersions() string {
	var versions []string
	if build, ok := debug.ReadBuildInfo(); ok {
		for _, module := range build.Deps {
			if module.Path == "github.com/klippa-app/go-pdfium" || module.Path == "github.com/tetratelabs/wazero" {
				versions = append(versions, module.Version)
			}
		}
	}
	return strings.Join(versions, "-")
}

// Read is a filetext.PDFReader. It reads pages, comments, form fields, bookmarks, link targets and properties.
func (r *Reader) Read(content []byte, maxText int) filetext.Result {
	opened, err := r.library.OpenDocument(&requests.OpenDocument{
		FileReader:     bytes.NewReader(content), // so that PDFium needs no copy
		FileReaderSize: int64(len(content)),
	})
	if errors.Is(err, pdfiumerrors.ErrPassword) || errors.Is(err, pdfiumerrors.ErrSecurity) {
		return filetext.Result{Outcome: filetext.Password}
	}
	if err != nil {
		return filetext.Result{Outcome: filetext.Failed}
	}
	d := &document{library: r.library, handle: opened.Document, maxText: maxText, labelled: map[string]bool{}}
	readErr := d.read()
	_, closeErr := r.library.FPDF_CloseDocument(&requests.FPDF_CloseDocument{Document: d.handle})
	if readErr != nil || closeErr != nil {
		d.skipped = true
	}
	return d.result()
}
