package filetext

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

func TestEncodings(t *testing.T) {
	all := []string{german, arabic, inJapanese}
	for page, texts := range map[encoding.Encoding][]string{
		unicode.UTF8BOM: all,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM):    all,
		unicode.UTF16(unicode.BigEndian, unicode.UseBOM):       all,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM): {german, arabic},
		unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM):    {german, arabic},
		utf32.UTF32(utf32.LittleEndian, utf32.UseBOM):          all,

		charmap.Windows1252: {german, "Müller;12 €", "It’s a “gift” – £5", "Le reçu a été envoyé à Genève",
			"La comisión del señor", "Søren på Ærø", "JOSÉ", "½ m²"},
		charmap.CodePage850: {german},
		charmap.Macintosh:   {german},
		charmap.Windows1250: {"Proszę przelać łapówkę", "Převeďte částku na účet"},
		charmap.Windows1251: {"Переведите откат на счёт", "Иванов;Москва"},
		charmap.Windows1253: {"Μεταφέρετε την προμήθεια στον λογαριασμό"},
		charmap.Windows1254: {"Rüşveti hesabına yatırın"},
		charmap.Windows1255: {"נא להעביר את העמלה לחשבון"},
		charmap.Windows1256: {arabic},
		japanese.ShiftJIS:   {inJapanese, "山田太郎,東京"},
		korean.EUCKR:        {"수수료를 계좌로 보내 주세요"},

		simplifiedchinese.GBK:   {"请把回扣汇到我们公司的账户。"},
		traditionalchinese.Big5: {"請把回扣匯到我們公司的帳戶。"},
	} {
		for _, want := range texts {
			encoded, err := page.NewEncoder().String(want + "\r\n")
			if err != nil {
				t.Fatal(want, err)
			}
			check(t, []example{{want, "txt", encoded, Complete, want}})
		}
	}
	check(t, []example{
		{"joined files", "txt", "für\nf\xfcr", Complete, "für\nfür"},
		{"ISO-2022-JP", "txt", "\x1b$BF|K\\\x1b(B", Complete, "日本"},
		{"one wrong byte", "txt", german + " \xa3", Complete, german + " £"},
	})
	if got := read("words "+strings.Repeat("\x81\xff\x90\xff\x8d\xff", 20), "txt"); got.Outcome != Partial {
		t.Errorf("bytes that are text in no code page: %+v", got)
	}
}
