package page

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"sync"
)

//go:embed console
var consoleFiles embed.FS

// Console serves the page of administrators at "/admin". Its files, and those of the chat page that it uses, are below that path, so
// it needs nothing else at its address but the admin API and the sign-in.
func Console() http.Handler { return console() }

var console = sync.OnceValue(func() http.Handler {
	plain, version := loadConsole()
	assets := "/admin/assets/" + version + "/"
	ready := map[string]func() file{} // most nodes are never asked for them
	for name, b := range plain {
		if name == "console/index.html" {
			b = bytes.ReplaceAll(b, []byte("assets/"), []byte(assets))
		}
		ready[name] = sync.OnceValue(func() file { return file{mime.TypeByExtension(path.Ext(name)), b, compress(b)} })
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /admin", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("Cross-Origin-Opener-Policy", "same-origin")
		w.Header().Set("Referrer-Policy", "same-origin") // by it the admin API knows the console's links
		new(ready["console/index.html"]()).serve(w, r)
	})
	mux.Handle("GET /admin/{$}", http.RedirectHandler("/admin", http.StatusFound))
	mux.HandleFunc("GET "+assets+"{name...}", func(w http.ResponseWriter, r *http.Request) {
		f, ok := ready[r.PathValue("name")]
		if !ok || path.Ext(r.URL.Path) == ".html" {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		new(f()).serve(w, r)
	})
	return mux
})

// loadConsole returns the files of both folders by path, and the hash of all. console/console.css is followed by the other sheets of
// its folder.
func loadConsole() (all map[string][]byte, version string) {
	const sheet = "console/console.css"
	all = map[string][]byte{}
	h := sha256.New()
	var sheets []byte
	for _, folder := range []embed.FS{files, consoleFiles} {
		err := fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			b, err := folder.ReadFile(name)
			h.Write([]byte(name))
			h.Write(b)
			all[name] = b
			if folder == consoleFiles && path.Ext(name) == ".css" && name != sheet {
				sheets = append(sheets, b...)
			}
			return err
		})
		if err != nil {
			panic(err) // the files are in the program
		}
	}
	all[sheet] = append(all[sheet], sheets...)
	return all, hex.EncodeToString(h.Sum(nil)[:8])
}
