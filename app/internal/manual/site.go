package manual

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // for the layout and the style sheet
	"fmt"
	"html/template"
	"mime"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"parley"
)

// Path is where nodes serve the manual.
const Path = "/help"

// policy allows no scripts: the site needs none.
const policy = "default-src 'none'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'self'; " +
	"frame-ancestors 'none'"

var (
	//go:embed layout.html
	layoutSource string
	//go:embed manual.css
	styleSheet []byte

	layout = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(layoutSource)) })
)

// view is what the layout shows: a page, the results of a search, or that there is no such page.
type view struct {
	Title    string
	Page     *Page
	Article  template.HTML
	Outline  []outlineEntry
	Query    string
	AllBooks bool // the search includes the formats and the pages for contributors
	Results  []result
	NotFound bool
}

type outlineEntry struct {
	Anchor, Title string
	Nested        bool
}

// Chapters returns the navigation of the book that is shown.
func (v view) Chapters() []Chapter {
	if v.Page == nil {
		return chaptersByBook()[mainBook]
	}
	return chaptersByBook()[v.Page.book()]
}

// IsIn reports whether the chapter lists the page that is shown.
func (v view) IsIn(chapter Chapter) bool {
	return slices.ContainsFunc(chapter.Entries, func(entry Entry) bool { return entry.Page == v.Page })
}

// Serve answers a GET request for Path or a path below it. It needs no sign-in, and knows nothing about the pool.
func Serve(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("Content-Security-Policy", policy)
	w.Header().Set("Referrer-Policy", "no-referrer")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	name := strings.Trim(strings.TrimPrefix(r.URL.Path, Path), "/")
	query := boundQuery(r.URL.Query().Get("q"))
	page := pageNamed(name)
	switch {
	case name == "" && query != "":
		allBooks := r.URL.Query().Get("books") == "all"
		serveView(w, r, view{Title: "Search", Query: query, AllBooks: allBooks, Results: search(query, allBooks)})
	case page != nil:
		serveView(w, r, viewOf(page))
	case name == "manual.css":
		serveBytes(w, r, "text/css; charset=utf-8", styleSheet)
	case isPicture("docs/" + name):
		servePicture(w, r, "docs/"+name)
	default:
		serveOtherName(w, r, name)
	}
}

// serveOtherName redirects the end of a page's name, as `parley manual` accepts it, to that page.
func serveOtherName(w http.ResponseWriter, r *http.Request, name string) {
	if found := Find(name); len(found) == 1 && !strings.ContainsAny(name, "./") {
		http.Redirect(w, r, found[0].Page.URL(), http.StatusFound)
		return
	}
	serveView(w, r, view{Title: "No such page", NotFound: true})
}

func viewOf(page *Page) view {
	//nolint:gosec // goldmark made the HTML from our own pages, and omits raw HTML
	v := view{Title: page.Title(), Page: page, Article: template.HTML(page.document().html)}
	v.AllBooks = page.book() != mainBook
	for _, s := range page.document().sections {
		if s.level == 2 || s.level == 3 {
			v.Outline = append(v.Outline, outlineEntry{Anchor: s.anchor, Title: s.title, Nested: s.level == 3})
		}
	}
	return v
}

func serveView(w http.ResponseWriter, r *http.Request, v view) {
	const contentType = "text/html; charset=utf-8"
	var html bytes.Buffer
	if err := layout().Execute(&html, v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if v.NotFound {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(http.StatusNotFound)
		_, _ = html.WriteTo(w) // an error means that the browser has gone
		return
	}
	serveBytes(w, r, contentType, html.Bytes())
}

func servePicture(w http.ResponseWriter, r *http.Request, file string) {
	picture, err := parley.Manual.ReadFile(file)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	contentType := mime.TypeByExtension(path.Ext(file))
	if !strings.HasPrefix(contentType, "image/") { // a script, which the browser is to save
		contentType = "application/octet-stream"
	}
	serveBytes(w, r, contentType, picture)
}

// serveBytes sends the body, unless the browser has it already.
func serveBytes(w http.ResponseWriter, r *http.Request, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(body)))
	r.Header.Del("Range") // many ranges would make a small request expensive
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}
