package filetext

import (
	"encoding/base64"
	"testing"
)

func mailOf(parts ...string) string {
	source := "From: a@example.com\r\nContent-Type: multipart/mixed; boundary=\"b\"\r\n\r\n"
	for _, part := range parts {
		source += "--b\r\n" + part + "\r\n"
	}
	return source + "--b--\r\n"
}

func attachment(header, content string) string {
	return header + "\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(content))
}

func TestMail(t *testing.T) {
	const from, body = "a@example.com\n", "\r\nwords"
	named := func(name string) string { return "Content-Disposition: attachment; filename=" + name }
	check(t, []example{
		{"encoded words", "eml", "Subject: =?windows-1251?B?5OA=?= =?utf-8?Q?_f=C3=BCr?=\n\nwords", Complete,
			"да für\nwords"},
		{"quoted-printable", "", mailOf("Content-Type: text/plain; charset=iso-8859-1\r\n" +
			"Content-Transfer-Encoding: Quoted-Printable\r\n\r\nkick=\r\nback f=FCr a=b"), Complete,
			from + "kickback für a=b"},
		{"Japanese", "", mailOf("Content-Type: text/plain; charset=ISO-2022-JP\r\n\r\n\x1b$BF|K\\\x1b(B"), Complete,
			from + "日本"},
		{"flowed", "", mailOf("Content-Type: text/plain; format=flowed; delsp=yes\r\n\r\nkick \r\nback"), Complete,
			from + "kickback"},
		{"HTML", "", mailOf("Content-Type: text/html\r\n\r\nkick<b>back"), Complete, from + "kickback"},
		{"attachments", "", mailOf(attachment(named("a.docx"), docx(line(run("one")))),
			attachment("Content-Type: application/pdf", "%PDF-1.7\ntwo")), Complete, from + "one\ntwo\na.docx"},
		{"document declared as text", "", mailOf(attachment("Content-Type: text/plain", docx(line(run("one"))))),
			Complete, from + "one"},
		{"forwarded", "", mailOf("Content-Type: message/rfc822\r\n\r\nSubject: inner\r\n" + body), Complete,
			from + "inner\nwords"},
		{"after the last part", "", mailOf(body) + "more", Complete, from + "words\nmore"},
		{"logo", "", mailOf(body, attachment("Content-ID: <1>", png)), Complete, from + "words"},
		{"signature", "", mailOf(body, attachment("Content-Type: application/pkcs7-signature", "0\x82")), Complete,
			from + "words"},
		{"text declared as a signature", "", mailOf(attachment("Content-Type: application/pgp-signature", "more")),
			Complete, from + "more"},
		{"other fields", "", "Received: a gift\nMessage-ID: <1>\nComments: thanks\n\nwords", Complete,
			"words\nComments: thanks\nReceived: a gift"},
		{"attached scan", "", mailOf(body, attachment(named("a.png"), png)), Partial, from + "words\na.png"},
		{"attached old document", "", mailOf(attachment(named("a.doc"), compound)), Partial, from + "a.doc"},
		{"encrypted", "eml", "Subject: a\nContent-Type: multipart/encrypted; boundary=b\n\n--b\n\nx", Partial, "a"},
		{"wrong boundary", "eml", "Subject: a\nContent-Type: multipart/mixed; boundary=c\n\n--b\n", Partial, "a\n--b"},
		{"wrong base64", "eml", "Content-Transfer-Encoding: base64\n\nb25l!", Partial, "one"},
		{"unknown encoding", "eml", "Content-Type: text/plain; charset=utf-7\n\n+AGE-", Partial, "+AGE-"},
		{"mailbox", "mbox", "From a Mon Jan 4 10:00:00 2027\n" + mailOf(body) + "\nFrom a Mon Jan 4 11:00:00 2027\n" +
			attachment("Subject: second", "more"), Complete, from + "words\nsecond\nmore"},
	})
}
