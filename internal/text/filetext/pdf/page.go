package pdf

import (
	"strings"
	"unicode"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
)

// maxStampLetters is the most text that a scanner adds to a picture, such as a date and a page number.
const maxStampLetters = 100

func (d *document) readPage(page requests.Page) error {
	text, err := d.pageText(page)
	if err != nil {
		return err
	}
	start := d.text.Len()
	d.addLine(text)
	d.drawsAnnotations = false
	if err := d.readAnnotations(page); err != nil {
		return err
	}
	if !d.pictures {
		d.pictures, err = d.isPicture(page, countLettersAndDigits(text))
	}
	if err != nil || !d.drawsAnnotations || d.full {
		return err
	}
	return d.readAppearances(page, d.text.String()[start:])
}

func (d *document) pageText(page requests.Page) (string, error) {
	loaded, err := d.library.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: page})
	if err != nil {
		return "", err
	}
	characters, err := d.library.FPDFText_CountChars(&requests.FPDFText_CountChars{TextPage: loaded.TextPage})
	if err != nil {
		return "", err
	}
	var text string
	if characters.Count > 0 {
		got, err := d.library.FPDFText_GetText(&requests.FPDFText_GetText{
			TextPage: loaded.TextPage,
			Count:    characters.Count,
		})
		if err != nil {
			return "", err
		}
		text = got.Text
	}
	if strings.ContainsFunc(text, isRightToLeft) {
		if text, err = d.textInReadingOrder(loaded.TextPage, characters.Count); err != nil {
			return "", err
		}
	}
	_, err = d.library.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: loaded.TextPage})
	return text, err
}

// isPicture says whether a page with that many letters may show words that are not text: it has no letters but is not
// blank, or it has few letters and images cover half of it.
func (d *document) isPicture(page requests.Page, letters int) (bool, error) {
	if letters > maxStampLetters {
		return false, nil
	}
	objects, err := d.library.FPDFPage_CountObjects(&requests.FPDFPage_CountObjects{Page: page})
	if err != nil {
		return false, err
	}
	if letters == 0 {
		return objects.Count > 0, nil
	}
	var imageArea float64
	for index := range objects.Count {
		object, err := d.library.FPDFPage_GetObject(&requests.FPDFPage_GetObject{Page: page, Index: index})
		if err != nil {
			return false, err
		}
		area, err := d.imageArea(object.PageObject)
		if err != nil {
			return false, err
		}
		imageArea += area
	}
	size, err := d.library.FPDF_GetPageSizeByIndex(&requests.FPDF_GetPageSizeByIndex{
		Document: d.handle,
		Index:    page.ByIndex.Index,
	})
	if err != nil {
		return false, err
	}
	return imageArea >= size.Width*size.Height/2, nil
}

// imageArea returns the area of an image or of a group with an image in it, and 0 for other objects.
func (d *document) imageArea(object references.FPDF_PAGEOBJECT) (float64, error) {
	found, err := d.containsImage(object)
	if err != nil || !found {
		return 0, err
	}
	bounds, err := d.library.FPDFPageObj_GetBounds(&requests.FPDFPageObj_GetBounds{PageObject: object})
	if err != nil {
		return 0, err
	}
	return float64(bounds.Right-bounds.Left) * float64(bounds.Top-bounds.Bottom), nil
}

// containsImage looks into groups (form XObjects), whose depth PDFium limits.
func (d *document) containsImage(object references.FPDF_PAGEOBJECT) (bool, error) {
	kind, err := d.library.FPDFPageObj_GetType(&requests.FPDFPageObj_GetType{PageObject: object})
	if err != nil {
		return false, err
	}
	if kind.Type != enums.FPDF_PAGEOBJ_FORM {
		return kind.Type == enums.FPDF_PAGEOBJ_IMAGE, nil
	}
	parts, err := d.library.FPDFFormObj_CountObjects(&requests.FPDFFormObj_CountObjects{PageObject: object})
	if err != nil {
		return false, err
	}
	for index := range uint64(parts.Count) {
		part, err := d.library.FPDFFormObj_GetObject(&requests.FPDFFormObj_GetObject{PageObject: object, Index: index})
		if err != nil {
			return false, err
		}
		if found, err := d.containsImage(part.PageObject); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

func countLettersAndDigits(text string) (count int) {
	for _, character := range text {
		if unicode.IsLetter(character) || unicode.IsDigit(character) {
			count++
		}
	}
	return count
}
