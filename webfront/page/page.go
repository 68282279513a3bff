// Package page serves the chat client for browsers: the HTML page and the JavaScript modules in the folder "client".
// There is no build step: a node joins the modules, and the style sheets, at the first request. The sources are in
// folders by feature, but all are served from one folder, so no two of them may have the same name.
package page

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"maps"
	"mime"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
)

//go:embed client
var files embed.FS

// bundler is the code that joins the files. It is part of their version, because it decides what browsers get.
//
//go:embed page.go bundle.go
var bundler embed.FS

// policy lets the page run its own modules only. Texts of users can never become markup or scripts.
// Frames are for add-ins, whose addresses administrators set. Blobs are pictures that the user is about to send.
// The trusted types are the addresses of the workers in kerberos.js, device.js and colours.js.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; " +
	"connect-src 'self'; manifest-src 'self'; media-src 'self'; " +
	"frame-src https: http:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; " +
	"require-trusted-types-for 'script'; trusted-types ticket worker colours"

// file is a file of the client, ready to send.
type file struct {
	mime        string
	plain, gzip []byte
}

// Handler serves the page at "/" and its files at a path with their hash, so that browsers can keep them for good and never
// mix two versions.
func Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { sharedHandler().ServeHTTP(w, r) })
}

// sharedHandler serves all nodes of a process.
var sharedHandler = sync.OnceValue(newHandler)

func newHandler() http.Handler {
	all, version := load(), Version()
	html := all["index.html"]
	html.plain = bytes.Replace(html.plain, []byte("<!-- modules -->"), []byte(preloadBundle), 1)
	html.plain = bytes.ReplaceAll(html.plain, []byte("assets/"), []byte("/assets/"+version+"/"))
	html.gzip = compress(html.plain)
	mux := http.NewServeMux()
	index := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("Cross-Origin-Opener-Policy", "same-origin")
		w.Header().Set("Referrer-Policy", "no-referrer")
		html.serve(w, r)
	}
	mux.HandleFunc("GET /{$}", index)
	mux.HandleFunc("GET /rooms", index) // Microsoft's clients lead to it, to create a room or to change one
	worker := all["worker.js"]
	mux.HandleFunc("GET /worker.js", func(w http.ResponseWriter, r *http.Request) { // a service worker keeps its address, at the top
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Security-Policy", policy)
		worker.serve(w, r)
	})
	mux.HandleFunc("GET /assets/"+version+"/{name}", func(w http.ResponseWriter, r *http.Request) {
		f, ok := all[r.PathValue("name")]
		if !ok {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		f.serve(w, r)
	})
	return mux
}

// Version returns the hash of the web client, which is part of the addresses of its files.
func Version() string { return sourceHash() }

var sourceHash = sync.OnceValue(func() string {
	h := sha256.New()
	for _, folder := range []embed.FS{files, bundler} {
		err := fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			b, err := folder.ReadFile(name)
			h.Write([]byte(name))
			h.Write(b)
			return err
		})
		if err != nil {
			panic(err) // the files are in the program
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
})

// load returns the files by name.
func load() map[string]file {
	all := map[string]file{}
	err := fs.WalkDir(files, "client", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := files.ReadFile(name)
		if _, taken := all[d.Name()]; taken {
			return fmt.Errorf("%s has the name of a file in another folder", name)
		}
		if path.Ext(name) == ".js" || path.Ext(name) == ".css" {
			b = dropFolders(b)
		}
		all[d.Name()] = file{mime: mime.TypeByExtension(path.Ext(name)), plain: b}
		return err
	})
	if err == nil {
		err = bundleScripts(all)
	}
	if err != nil {
		panic(err) // the files are in the program, and the tests load them
	}
	all["page.css"] = sheet(all)
	for name, f := range all {
		all[name] = file{f.mime, f.plain, compress(f.plain)}
	}
	return all
}

// sheet joins the style sheets, base.css first, so that one request fetches them all.
func sheet(all map[string]file) file {
	joined := slices.Clone(all["base.css"].plain)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if path.Ext(name) == ".css" && name != "base.css" {
			joined = append(joined, all[name].plain...)
			delete(all, name)
		}
	}
	return file{mime: all["base.css"].mime, plain: minify(joined)}
}

// entryModule starts the page.
const entryModule = "app.js"

// bundleScripts moves the code that the page needs at its start into one file.
func bundleScripts(all map[string]file) error {
	joined, err := joinModules(all, entryModule)
	if err != nil {
		return err
	}
	entry, err := joined.entry(entryModule)
	if err != nil {
		return err
	}
	script := all[entryModule].mime
	all[entryModule] = file{mime: script, plain: entry}
	for name := range joined.exports {
		all[name] = file{mime: script, plain: joined.facade(name)}
	}
	all[bundleName] = file{mime: script, plain: minify([]byte(joined.code.String()))}
	return nil
}

// preloadBundle lets the browser fetch the bundle together with the entry module.
const preloadBundle = `<link rel="modulepreload" href="assets/` + bundleName + `">`

func compress(b []byte) []byte {
	var z bytes.Buffer
	w, _ := gzip.NewWriterLevel(&z, gzip.BestCompression)
	_, _ = w.Write(b) // a buffer does not fail
	_ = w.Close()
	return z.Bytes()
}

func (f *file) serve(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Type", f.mime)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Vary", "Accept-Encoding")
	b := f.plain
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		b = f.gzip
	}
	_, _ = w.Write(b) // an error means that the browser has gone
}
