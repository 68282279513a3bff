package pdf

import (
	"errors"
	"strings"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/responses"
	"github.com/klippa-app/go-pdfium/structs"
)

// openForm lets PDFium find the values of form fields. It wants the functions of a viewer, which have nothing to do.
func (d *document) openForm() error {
	form, err := d.library.FPDFDOC_InitFormFillEnvironment(&requests.FPDFDOC_InitFormFillEnvironment{
		Document: d.handle,
		FormFillInfo: structs.FPDF_FORMFILLINFO{
			FFI_Invalidate:         func(references.FPDF_PAGE, float64, float64, float64, float64) {},
			FFI_SetCursor:          func(enums.FXCT) {},
			FFI_SetTimer:           func(int, func(int)) int { return 0 },
			FFI_KillTimer:          func(int) {},
			FFI_GetLocalTime:       func() structs.FPDF_SYSTEMTIME { return structs.FPDF_SYSTEMTIME{} },
			FFI_GetPage:            func(references.FPDF_DOCUMENT, int) *references.FPDF_PAGE { return nil },
			FFI_GetRotation:        func(references.FPDF_PAGE) enums.FPDF_PAGE_ROTATION { return 0 },
			FFI_ExecuteNamedAction: func(string) {},
		},
	})
	if err != nil {
		return err
	}
	d.form = form.FormHandle
	return nil
}

func (d *document) readAnnotations(page requests.Page) error {
	annotations, err := d.library.FPDFPage_GetAnnotCount(&requests.FPDFPage_GetAnnotCount{Page: page})
	if err != nil {
		return err
	}
	for index := 0; index < annotations.Count && !d.full; index++ {
		err := d.readAnnotation(page, index)
		d.skipped = d.skipped || err != nil
	}
	return nil
}

func (d *document) readAnnotation(page requests.Page, index int) error {
	opened, err := d.library.FPDFPage_GetAnnot(&requests.FPDFPage_GetAnnot{Page: page, Index: index})
	if err != nil {
		return err
	}
	kind, err := d.library.FPDFAnnot_GetSubtype(&requests.FPDFAnnot_GetSubtype{Annotation: opened.Annotation})
	if err != nil {
		return err
	}
	var text string
	switch kind.Subtype {
	case enums.FPDF_ANNOT_SUBTYPE_POPUP: // it shows the text of another annotation
	case enums.FPDF_ANNOT_SUBTYPE_LINK:
		if err = d.labelLinkTarget(opened.Annotation); err == nil {
			text, err = d.entry(opened.Annotation, "Contents")
		}
	case enums.FPDF_ANNOT_SUBTYPE_WIDGET:
		d.drawsAnnotations = true
		text, err = d.fieldValue(opened.Annotation)
	default:
		d.drawsAnnotations = true
		text, err = d.entry(opened.Annotation, "Contents")
	}
	if err != nil {
		return err
	}
	d.addLine(text)
	d.skipped = d.skipped || kind.Subtype == enums.FPDF_ANNOT_SUBTYPE_FILEATTACHMENT
	_, err = d.library.FPDFPage_CloseAnnot(&requests.FPDFPage_CloseAnnot{Annotation: opened.Annotation})
	return err
}

// readAppearances adds the words that annotations draw, such as those of a stamp or a button. They need not be the
// annotation's contents. PDFium finds them only after merging the annotations into the page, in memory.
func (d *document) readAppearances(page requests.Page, alreadyRead string) error {
	merged, err := d.library.FPDFPage_Flatten(&requests.FPDFPage_Flatten{Page: page})
	if err != nil || merged.Result == responses.FPDFPage_FlattenResultNothingToDo {
		return err
	}
	if merged.Result == responses.FPDFPage_FlattenResultFail {
		return errors.New("cannot merge the annotations into the page")
	}
	text, err := d.pageText(page)
	if err != nil {
		return err
	}
	known := map[string]bool{}
	for line := range strings.Lines(alreadyRead) {
		known[strings.TrimSpace(line)] = true
	}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); !known[line] {
			d.addLine(line)
		}
	}
	return nil
}

// fieldValue returns what was entered into a form field. A widget may inherit it from a field of the form, or have it
// although the form does not list the widget.
func (d *document) fieldValue(widget references.FPDF_ANNOTATION) (string, error) {
	value, err := d.entry(widget, "V")
	if err != nil || value != "" || d.form == "" {
		return value, err
	}
	field, err := d.library.FPDFAnnot_GetFormFieldValue(&requests.FPDFAnnot_GetFormFieldValue{
		FormHandle: d.form,
		Annotation: widget,
	})
	if err != nil {
		return "", err
	}
	return field.FormFieldValue, nil
}

// entry returns a text of the annotation's dictionary, or "" if it has none with that key.
func (d *document) entry(annotation references.FPDF_ANNOTATION, key string) (string, error) {
	got, err := d.library.FPDFAnnot_GetStringValue(&requests.FPDFAnnot_GetStringValue{Annotation: annotation, Key: key})
	if err != nil {
		return "", err
	}
	return got.Value, nil
}
