package pdf

import (
	"strings"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"

	"parley/internal/text/filetext"
)

// A document collects the text of an open file.
type document struct {
	library pdfium.Pdfium
	handle  references.FPDF_DOCUMENT
	form    references.FPDF_FORMHANDLE // empty if the file has no form
	maxText int

	text     strings.Builder
	full     bool // there is more text than maxText
	pictures bool // a page shows something that is not text, and little else
	skipped  bool // a page is damaged, or the file has an attachment or an XFA form

	labels     []string
	labelled   map[string]bool
	labelBytes int

	drawsAnnotations bool // the current page has annotations other than links
}

func (d *document) read() error {
	attachments, err := d.library.FPDFDoc_GetAttachmentCount(&requests.FPDFDoc_GetAttachmentCount{Document: d.handle})
	if err != nil {
		return err
	}
	form, err := d.library.FPDF_GetFormType(&requests.FPDF_GetFormType{Document: d.handle})
	if err != nil {
		return err
	}
	d.skipped = attachments.AttachmentCount > 0 || form.FormType == enums.FPDF_FORMTYPE_XFA_FULL
	d.labelProperties()
	if err := d.labelBookmarks(); err != nil {
		d.skipped = true
	}
	if form.FormType == enums.FPDF_FORMTYPE_NONE {
		return d.readPages()
	}
	if err := d.openForm(); err != nil {
		return err
	}
	if err := d.readPages(); err != nil {
		return err
	}
	_, err = d.library.FPDFDOC_ExitFormFillEnvironment(&requests.FPDFDOC_ExitFormFillEnvironment{FormHandle: d.form})
	return err
}

func (d *document) readPages() error {
	pages, err := d.library.FPDF_GetPageCount(&requests.FPDF_GetPageCount{Document: d.handle})
	if err != nil {
		return err
	}
	for index := 0; index < pages.PageCount && !d.full; index++ {
		// go-pdfium keeps a page that is named by its index open until the next one.
		err := d.readPage(requests.Page{ByIndex: &requests.PageByIndex{Document: d.handle, Index: index}})
		d.skipped = d.skipped || err != nil
	}
	return nil
}

// addLine appends as much of text as fits.
func (d *document) addLine(text string) {
	if d.full || strings.TrimSpace(text) == "" {
		return
	}
	text += "\n"
	if room := max(0, d.maxText-d.text.Len()); len(text) > room {
		text = strings.ToValidUTF8(text[:room], "")
		d.full = true
	}
	d.text.WriteString(text)
}

func (d *document) result() filetext.Result {
	if countLettersAndDigits(d.text.String()) > 0 || !d.pictures && !d.skipped { // a scan with a title stays a scan
		for _, label := range d.labels {
			d.addLine(label)
		}
	}
	text := d.text.String()
	switch {
	case !d.full && !d.skipped && !d.pictures:
		return filetext.Result{Outcome: filetext.Complete, Text: text}
	case d.full || countLettersAndDigits(text) > 0:
		return filetext.Result{Outcome: filetext.Partial, Text: text}
	case d.pictures:
		return filetext.Result{Outcome: filetext.Scan}
	default:
		return filetext.Result{Outcome: filetext.Failed}
	}
}
