package filetext

import (
	"archive/zip"
	"bytes"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	german     = "Die Überweisung für Herrn Größer ist fällig."
	arabic     = "يرجى تحويل العمولة إلى الحساب"
	inJapanese = "手数料を口座に振り込んでください。"

	png      = "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x00\x01"
	compound = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\x00\x00\x00\x00"
)

// echoPDF stands in for PDFium: the text of a file is what follows its first line.
func echoPDF(content []byte, maxText int) Result {
	_, words, _ := strings.Cut(string(content), "\n")
	if len(words) > maxText {
		return Result{Partial, words[:maxText]}
	}
	return Result{Complete, words}
}

func read(content, extension string) Result {
	return Read(strings.NewReader(content), int64(len(content)), extension, echoPDF)
}

func fixture(t testing.TB, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// zipped returns an archive. Writing to memory cannot fail.
func zipped(entries map[string]string) string {
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		entry, _ := writer.Create(name)
		_, _ = io.WriteString(entry, entries[name])
	}
	_ = writer.Close()
	return archive.String()
}

// officeFile returns an Office document with the given parts: name, content, name, content.
func officeFile(parts ...string) string {
	entries := map[string]string{"[Content_Types].xml": "<Types/>"}
	for pair := range slices.Chunk(parts, 2) {
		entries[pair[0]] = pair[1]
	}
	return zipped(entries)
}

func docx(body string, parts ...string) string {
	return officeFile(append(parts, "word/document.xml", "<w:document><w:body>"+body+"</w:body></w:document>")...)
}

func xlsx(cells string, parts ...string) string {
	return officeFile(append(parts, "xl/workbook.xml", "<workbook/>",
		"xl/worksheets/sheet1.xml", "<worksheet><sheetData><row>"+cells+"</row></sheetData></worksheet>")...)
}

func run(words string) string { return "<w:r><w:t>" + words + "</w:t></w:r>" }
func line(runs string) string { return "<w:p>" + runs + "</w:p>" }

type example struct {
	name, extension, content string
	outcome                  Outcome
	text                     string
}

func check(t *testing.T, examples []example) {
	t.Helper()
	for _, e := range examples {
		if got := read(e.content, e.extension); got != (Result{e.outcome, e.text}) {
			t.Errorf("%s: %s %.300q, want %s %.300q", e.name, got.Outcome, got.Text, e.outcome, e.text)
		}
	}
}

var fixtures = map[string][]string{
	"letter.docx letter.odt letter.rtf sources/letter.fodt": {"The kickback is paid in March.", "We keep our word.",
		"a deleted promise", "Words in the header", "Words in the footer", "Words in a footnote", "Words in a comment",
		"Sam Smith", "Words that are hidden", "Words in a box", "https://example.com/offer"},
	"letter.html": {"The kickback is", "Words in the header", "Words in a comment", "https://example.com/offer"},
	"accounts.xlsx accounts.ods": {"account\t0532013000\t1,234,567.50\t", "370400440532013", "01.03.2026",
		"kickback\t", "Words in a comment", "Words in the header", "Words on a hidden sheet", "Private"},
	"slides.pptx slides.odp": {"The kickback is paid in March.", "Words for the speaker", "Words on a hidden slide"},
}

func TestDocumentsOfLibreOffice(t *testing.T) {
	for names, phrases := range fixtures {
		for name := range strings.FieldsSeq(names) {
			content := fixture(t, name)
			got := read(content, filepath.Ext(name))
			if got.Outcome != Complete || strings.Contains(got.Text, "Click to") {
				t.Errorf("%s: %+v", name, got)
			}
			for _, phrase := range append(phrases, german, arabic, inJapanese) {
				if !strings.Contains(got.Text, phrase) {
					t.Errorf("%s lacks %q: %q", name, phrase, got.Text)
				}
			}
			for _, wrong := range []string{"", "png", ".PDF", "xls"} {
				if renamed := read(content, wrong); renamed != got {
					t.Errorf("%s as %q: %+v, want %+v", name, wrong, renamed, got)
				}
			}
		}
	}
}

func TestTypes(t *testing.T) {
	encrypted := compound + strings.Repeat("\x00", 1024-len(compound)) +
		"E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00"
	check(t, []example{
		{"empty", "txt", "", Complete, ""},
		{"white space", "csv", " a  b\t c \r\n\r\nd\x00\x00", Complete, "a b\tc\nd"},
		{"text that begins like a picture", "", "GIF89a is a format", Complete, "GIF89a is a format"},
		{"text about PDF", "txt", "It starts with %PDF-1.7", Complete, "It starts with %PDF-1.7"},
		{"text like a header", "txt", "From: me\nNote: 7", Complete, "From: me\nNote: 7"},
		{"terminal colours", "log", "\x1b[1;32mkickback\x1b[0m", Complete, "kickback"},
		{"FIX", "log", "8=FIX.4.2\x0155=IBM\x01", Complete, "8=FIX.4.2 55=IBM"},
		{"XML", "", "<order>A&amp;B</order>", Complete, "<order>A&B</order>"},
		{"PDF", "txt", "%PDF-1.7\nwords", Complete, "words"},
		{"PDF after other bytes", "pdf", "junk%PDF-1.7\nwords", Complete, "words"},
		{"picture", "txt", png, Scan, ""},
		{"SVG", "", "<svg><text>kick<tspan>back</tspan></text></svg>", Complete, "kickback"},
		{"SVG without text", "svg", "<svg><path/></svg>", Scan, ""},
		{"program", "txt", "\x7fELF\x02\x01\x01\x00\x00\x00\x03\x00>", OtherType, ""},
		{"zeros", "txt", "\x00\x00\x00\x00", OtherType, ""},
		{"one NUL in a long text", "", strings.Repeat("a", 50) + "\x00b", Complete,
			strings.Repeat("a", 50) + "b\n\n" + strings.Repeat("a", 50) + " b"},
		{"one NUL", "txt", "a kick\x00back", Partial, "a kickback\n\na kick back"},
		{"NULs where UTF-16 has them", "", "pay\x00the\x00big\x00sum", Partial, "paythebigsum\n\npay the big sum"},
		{"NULs before a text", "", strings.Repeat("\x00", 2*headSize) + "kickback", Partial, "kickback"},
		{"NULs before other bytes", "", strings.Repeat("\x00", 2*headSize) + "\x02a\x03", OtherType, ""},
		{"archive", "docx", zipped(map[string]string{"a.txt": "words"}), OtherType, ""},
		{"binary workbook", "xlsb", officeFile("xl/workbook.bin", "\x83\x02\x00"), OtherType, ""},
		{"old Office", "docx", compound, OtherType, ""},
		{"encrypted Office", "docx", encrypted, Password, ""},
		{"encrypted OpenDocument", "odt", zipped(map[string]string{"content.xml": "\x02\x03",
			"META-INF/manifest.xml": "<m:manifest><m:encryption-data/></m:manifest>"}), Password, ""},
		{"archive that is cut off", "docx", docx(line(run("words")))[:100], Failed, ""},
		{"RTF with an object", "", `{\rtf1 words{\object{\*\objdata }}}`, Partial, "words"},
	})
	if got := Read(strings.NewReader("%PDF-1.7"), 8, "pdf", nil); got != (Result{Outcome: OtherType}) {
		t.Errorf("without a reader of PDF: %+v", got)
	}
	if got := Read(strings.NewReader("short"), 100, "txt", nil); got != (Result{Outcome: Failed}) {
		t.Errorf("a file that is shorter than its size: %+v", got)
	}
}

func TestCSV(t *testing.T) {
	check(t, []example{
		{"commas", "csv", byteOrderMark + "\"a\",b,c\r\n4711,12.50, \"1,234 \"\"x\"\"\ny\"", Complete,
			"a\tb\tc\n4711\t12.50\t1,234 \"x\" y"},
		{"decimal commas", "csv", "Title\n4711;12,50\n4712;1,00", Complete, "Title\n4711\t12,50\n4712\t1,00"},
		{"tabs", "csv", "4711\t12,50", Complete, "4711\t12,50"},
		{"one column", "csv", "a\nb", Complete, "a\nb"},
		{"wrong extension", "xls", "1,2\n3,4\n5,6", Complete, "1\t2\n3\t4\n5\t6"},
		{"prose", "txt", "a, b\nc, d\npay 1,234", Complete, "a, b\nc, d\npay 1,234"},
	})
}

func TestHTML(t *testing.T) {
	check(t, []example{
		{"runs", "", "<p>kick<b>ba</b><!-- note -->c&shy;k\nnow<p>next", Complete, "kickback now\nnext\nnote"},
		{"table", "xls", "<table><tr><td>1<td>2<tr><td>3", Complete, "1\t2\n3"},
		{"not shown", "html", `<style>p{}</style><script>pay()</script>a<img alt="b"><a href="//c">`, Complete,
			"a\npay()\nb\n//c"},
		{"only a picture", "html", `<img src="a.png" alt="page">`, Scan, ""},
		{"embedded file", "html", `a<iframe src="data:text/html;base64,YQ=="></iframe>`, Partial, "a"},
		{"declared encoding", "", "<meta charset=koi8-r>\xc4\xc1", Complete, "да"},
		{"opened as text", "txt", "<p kickback>a", Complete, "a\n<p kickback>a"},
	})
}

func TestXMLThatBeginsLikeHTML(t *testing.T) {
	const declaration, table = `<?xml version="1.0"?>`, `<table><row id="kickback"/>a</table>`
	const asComment = "\n?xml version=\"1.0\"?" // HTML takes the declaration for one
	check(t, []example{
		{"declared", "", declaration + table, Complete, "a\n" + declaration + table + asComment},
		{"named", "xml", table, Complete, "a\n" + table},
		{"only tags", "xml", `<a b="c"><img/></a>`, Complete, `<a b="c"><img/></a>`},
		{"XHTML", "", declaration + `<html lang="en">a</html>`, Complete, "a" + asComment},
	})
}

func TestEscapesOfJSON(t *testing.T) {
	for source, words := range map[string]string{
		`{"a":"line\nkickback"}`:            "line\nkickback",
		`["J\u00fcrgen \ud83d\ude00", "b"]`: "Jürgen 😀",
		`5" log {"a":"\"b\"\tc\\"}`:         "\"b\"\tc\\",
	} {
		check(t, []example{{source, "json", source, Complete, source + "\n" + words}})
	}
	check(t, []example{{"path", "txt", `"C:\new\deals" \`, Complete, `"C:\new\deals" \`}})
}

func TestWordsSplitAcrossLines(t *testing.T) {
	const pdf = "%PDF-1.7\n"
	check(t, []example{
		{"text", "txt", "a kick-\r\n back - \nb", Complete, "a kick-\nback -\nb\n\nkickback"},
		{"PDF", "", pdf + "the kick-\r\nback is", Complete, "the kickback is\n\nkick-back"},
		{"PDFium's marks", "", pdf + "Über\x02weisung KICK\ufffeBACK", Complete,
			"Überweisung KICKBACK\n\nÜber-weisung\n\nKICK-BACK"},
		{"name and number", "", pdf + "Smith-\nJones 47-\n11", Complete, "Smith-Jones 47-11\n\nSmithJones\n\n4711"},
		{"empty lines", "", pdf + "a\n\nb", Complete, "a\nb"},
		{"embedded", "", docx("", "word/embeddings/1.txt", "a-\nb"), Complete, "a-\nb\n\nab"},
		{"dash", "", pdf + "a -\nb well-known", Complete, "a -\nb well-known"},
		{"ligatures", "", pdf + "o\ufb03ce \ufefb", Complete, "office لا"},
	})
}

func TestOffice(t *testing.T) {
	words := line(run("words"))
	slide := func(text string) string { return "<p:sld><a:p><a:t>" + text + "</a:t></a:p></p:sld>" }
	check(t, []example{
		{"tracked change inside a word", "", docx(line(run("kick") + "<w:del><w:r><w:delText>back</w:delText></w:r>" +
			"</w:del><w:ins>" + run("off") + "</w:ins>")), Complete, "kickoff\n\nkickback"},
		{"hidden letter", "", docx(line(run("kick") + "<w:r><w:rPr><w:vanish/></w:rPr><w:t>x</w:t></w:r>" +
			run("back"))), Complete, "kickback\n\nkickxback"},
		{"text box inside a word", "", docx(line(run("kick") + "<w:txbxContent>" + words + "</w:txbxContent>" +
			run("back"))), Complete, "words\nkickback"},
		{"field", "", docx(line(`<w:instrText>HYPERLINK "a.</w:instrText><w:instrText>b"</w:instrText><w:fldChar/>` +
			run("link"))), Complete, "link\na.b"},
		{"watermark", "", docx(words + `<v:textpath string="draft"/>`), Complete, "words\ndraft"},
		{"other names of parts", "", officeFile("x.bin", "<document>"+words+"</document>"), Complete, "words"},
		{"logo", "", docx(words, "word/media/1.png", png), Complete, "words"},
		{"only a picture", "", docx(`<wp:docPr descr="page"/>`, "word/media/1.png", png), Scan, ""},
		{"embedded workbook", "", docx(words, "word/embeddings/1.xlsx", xlsx("<c><v>7</v></c>")), Complete, "words\n7"},
		{"embedded page", "", docx(words, "word/chunk.html", "<p>more"), Complete, "words\nmore"},
		{"embedded object", "", docx(words, "word/embeddings/1.bin", compound), Partial, "words"},
		{"printer", "", docx(words, "word/printerSettings/printerSettings1.bin", "\x02\x03"), Complete, "words"},
		{"damaged part", "", docx(words, "word/footer1.xml", "<w:ftr><w:p><w:t>more"), Partial, "words\nmore"},
		{"order of slides", "", officeFile("p.xml", "<p:presentation/>", "slide10.xml", slide("ten"),
			"slide2.xml", slide("two")), Complete, "two\nten"},
		{"Word's single XML file", "xml", "<w:wordDocument>" + line(run("kick")+run("back")) + "</w:wordDocument>",
			Complete, "kickback"},

		{"kinds of cells", "", xlsx(`<c t="s"><v>1</v></c><c t="inlineStr"><is><t>a_x0020_b</t></is></c>`+
			`<c t="b"><v>1</v></c><c t="str"><f>A1</f><v>007</v></c><c><f>SUM(B1)</f></c><c><v>3.7040044E+11</v></c>`,
			"xl/s.xml", "<sst><si><t>unused</t></si><si><r><t>kick</t></r><r><t>back</t></r>"+
				"<rPh><t>sound</t></rPh></si></sst>"),
			Complete, "kickback\ta b\tTRUE\t007\tSUM(B1)\t370400440000\nsound\nunused"},
		{"stored numbers", "", xlsx(`<c><v>12345678</v></c><c s="1"><v>42</v></c>`, "xl/styles.xml",
			`<styleSheet><numFmts><numFmt numFmtId="164" formatCode=";;;"/></numFmts>`+
				`<cellXfs><xf numFmtId="3"/><xf numFmtId="164"/></cellXfs></styleSheet>`),
			Complete, "12,345,678\n\n12345678\n\n42"},
		{"missing string", "", xlsx(`<c><v>1</v></c><c t="s"><v>5</v></c>`), Partial, "1"},
	})
}

// Each of these places was a way to keep a word out of the text of a file that counted as read.
func TestWordsInUnusualPlaces(t *testing.T) {
	words := line(run("words"))
	numberFormat := func(code string) string {
		return xlsx("", "s.xml", `<styleSheet><numFmts><numFmt formatCode='`+code+`'/></numFmts></styleSheet>`)
	}
	openDocument := func(body string) string { return "<office:document>" + body + "</office:document>" }
	for name, content := range map[string]string{
		"custom XML":           docx(words, "customXml/item1.xml", "<deal><row>kickback</row></deal>"),
		"custom attribute":     docx(words, "customXml/item1.xml", `<deal kind="kickback"/>`),
		"property":             docx(words, "docProps/app.xml", "<Properties><Company>kickback</Company></Properties>"),
		"XML comment":          docx(words + "<!--kickback-->"),
		"late root":            docx(words, "h.xml", strings.Repeat(" ", 9000)+line(run("kick")+run("back"))),
		"list's format":        docx(words + `<w:lvlText w:val="kickback %1."/>`),
		"field without result": docx(line("<w:instrText>MACROBUTTON x kickback</w:instrText>")),
		"symbol":               docx(line(run("kic") + `<w:sym w:char="006B"/>` + run("back"))),
		"tooltip":              docx(words + `<w:hyperlink w:tooltip="kickback"/>`),
		"formula":              xlsx(`<c t="str"><f>IF(A1,"kickback","no")</f><v>no</v></c>`),
		"list of choices":      xlsx(`<dataValidation><formula1>"fee,kickback"</formula1></dataValidation>`),
		"format of text":       numberFormat(`;;;"kick"\b"ack"`),
		"hidden letter": openDocument(`<style name="T1"><text-properties display="none"/></style>` +
			`<p>kick<span style-name="T1">x</span>back</p>`),
		"button":              openDocument(`<form:button form:label="kickback"/>`),
		"outside a paragraph": openDocument("<deal>kickback</deal>"),
		"comment in brackets": "<p>words<!--[kickback]-->",
		"only for Outlook":    "<p>words<!--[if mso]><p>kickback</p><![endif]-->",
		"style sheet":         `<style>p::after { content: "kickback" }</style><p>words`,
	} {
		if got := read(content, ""); got.Outcome != Complete || !strings.Contains(got.Text, "kickback") {
			t.Errorf("%s: %+v", name, got)
		}
	}
	check(t, []example{
		{"settings of Word", "", docx(words + `<wp:posOffset>914400</wp:posOffset><w:fldSimple w:instr=" PAGE "/>` +
			`<w:lvlText w:val="%1."/>`), Complete, "words"},
		{"settings of Outlook", "", "<p>words<!--[if mso]><xml><a>96</a></xml><![endif]-->", Complete, "words"},
		{"Excel's queries", "", docx(words, "customXml/item1.xml", "<DataMashup>AA</DataMashup>"), Partial, "words"},
		{"picture in RTF", "", `{\rtf1{\fonttbl{\f0 Serif;}}{\pict 00}}`, Partial, "Serif"},
	})
}

func TestNumberFormats(t *testing.T) {
	for _, c := range []struct {
		number     float64
		code, want string
	}{
		{0.1 + 0.2, "General", "0.3"},
		{0, "", "0"},
		{4111111111111110, "", "4111111111111110"},
		{4111111111111110, "0000 0000 0000 0000", "4111 1111 1111 1110"},
		{78051120, `000\-00\-0000`, "078-05-1120"},
		{532013000, `"DE"0000000000`, "DE0532013000"},
		{5551234, "[<=9999999]###-####;(###) ###-####", "555-1234"},
		{2125551234, "[<=9999999]###-####;(###) ###-####", "(212) 555-1234"},
		{-1234.5, "#,##0.00;[Red](#,##0.00)", "(1,234.50)"},
		{-1234.5, `#,##0.00\ [$€-407]`, "-1,234.50 €"},
		{1.005, "0.00", "1.01"},
		{2.5, "0", "3"},
		{0.075, "0.0%", "7.5%"},
		{0, `0;-0;"none"`, "none"},
		{1234567, `0.0,,"M"`, "1.2M"},
		{123456789012, "0.00E+00", "123456789012"},
		{1.5, "# ?/?", "1.5"},
		{46082.75, "d mmmm yyyy hh:mm:ss", "1 March 2026 18:00:00"},
		{46082.75, "m/d/yy h:mm AM/PM", "3/1/26 6:00 PM"},
		{46082, `yyyy"年"m"月"d"日"`, "2026年3月1日"},
		{-1, "yyyy", "-1"},
	} {
		if got := formatNumber(c.number, c.code, false); got != c.want {
			t.Errorf("%v as %s is %q, want %q", c.number, c.code, got, c.want)
		}
	}
	if got := formatNumber(1, "yyyy-mm-dd", true); got != "1904-01-02" {
		t.Errorf("day 1 from 1904 is %s", got)
	}
}
