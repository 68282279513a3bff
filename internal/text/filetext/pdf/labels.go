package pdf

import (
	"errors"

	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
)

// maxBookmarks ends the reading of bookmarks, which may form a circle.
const maxBookmarks = 20_000

// label keeps words that are on no page. Each label appears once, after the text of the pages.
func (d *document) label(words string) {
	if d.labelled[words] {
		return
	}
	if d.labelBytes > d.maxText {
		d.skipped = true
		return
	}
	d.labelled[words] = true
	d.labels = append(d.labels, words)
	d.labelBytes += len(words)
}

func (d *document) labelProperties() {
	for _, name := range []string{"Title", "Author", "Subject", "Keywords"} {
		got, err := d.library.FPDF_GetMetaText(&requests.FPDF_GetMetaText{Document: d.handle, Tag: name})
		if err == nil { // it is an error if the file has no properties
			d.label(got.Value)
		}
	}
}

func (d *document) labelLinkTarget(annotation references.FPDF_ANNOTATION) error {
	link, err := d.library.FPDFAnnot_GetLink(&requests.FPDFAnnot_GetLink{Annotation: annotation})
	if err != nil {
		return err
	}
	action, err := d.library.FPDFLink_GetAction(&requests.FPDFLink_GetAction{Link: link.Link})
	if err != nil || action.Action == nil {
		return err
	}
	target, err := d.library.FPDFAction_GetURIPath(&requests.FPDFAction_GetURIPath{
		Document: d.handle,
		Action:   *action.Action,
	})
	if err == nil && target.URIPath != nil {
		d.label(*target.URIPath)
	}
	return err
}

func (d *document) labelBookmarks() error {
	parents := []*references.FPDF_BOOKMARK{nil} // nil stands for the file
	for i := 0; i < len(parents); i++ {
		first, err := d.library.FPDFBookmark_GetFirstChild(&requests.FPDFBookmark_GetFirstChild{
			Document: d.handle,
			Bookmark: parents[i],
		})
		if err != nil {
			return err
		}
		for bookmark := first.Bookmark; bookmark != nil; {
			if len(parents) > maxBookmarks {
				return errors.New("the file has too many bookmarks")
			}
			parents = append(parents, bookmark)
			if bookmark, err = d.labelBookmark(*bookmark); err != nil {
				return err
			}
		}
	}
	return nil
}

// labelBookmark returns the next bookmark of the same level, or nil.
func (d *document) labelBookmark(bookmark references.FPDF_BOOKMARK) (*references.FPDF_BOOKMARK, error) {
	title, err := d.library.FPDFBookmark_GetTitle(&requests.FPDFBookmark_GetTitle{Bookmark: bookmark})
	if err != nil {
		return nil, err
	}
	d.label(title.Title)
	next, err := d.library.FPDFBookmark_GetNextSibling(&requests.FPDFBookmark_GetNextSibling{
		Document: d.handle,
		Bookmark: bookmark,
	})
	if err != nil {
		return nil, err
	}
	return next.Bookmark, nil
}
