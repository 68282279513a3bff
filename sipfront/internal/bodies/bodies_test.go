package bodies

import (
	"encoding/base64"
	"fmt"
	"html"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	cpim        = "From: \"A <b>\" <sip:alice@contoso.test;gr=urn:uuid:1>\r\nTo: <sip:room@contoso.test>\r\nNS: imdn <urn:ietf:params:imdn>\r\n\r\n"
	alternative = "multipart/alternative; boundary=x"
)

var examples = []struct{ kind, body, want string }{
	{"Text/Plain ;charset", " a <b>\r\nc\r", "a <b>\nc"},
	{"text/plain; charset=ISO-8859-1", "Gr\xfc\xdfe", "Grüße"},
	{"text/plain; charset=ISO-8859-1", "Grüße", "Grüße"},
	{"text/plain; charset=utf-16", "\xff\xfeh\x00i\x00", "hi"},
	{"text/plain; charset=utf-16", "\xfe\xff\x00h\x00i", "hi"},
	{"text/plain; charset=Shift_JIS", "\x93", "the text is not shift_jis"},
	{"text/plain", "Gr\xfc\xdfe", "the text is not UTF-8"},
	{"text/html", "<html><head><title>t</title><style>p{}</style></head><body><p>a\n <b>b</b>c &lt; d</p><!-- e --><div>f<br/>g</div><script>h</script>", "a bc < d\nf\ng"},
	{"text/html", `<a href="https://a.test/">here</a>, <a href="https://b.test">https://b.test</a> <img alt=":)"><img src=x>`, "here (https://a.test/), https://b.test :)[image]"},
	{"text/html", "<ul><li>a<li>b</ul><pre>c\n  d</pre><table><tr><td>1</td><td>2</td></table>", "- a\n- b\nc\n  d\n1 2"},
	{"message/cpim", cpim + "Content-Type: text/plain\r\nContent-Length: 9\r\n\r\nFrom: a\r\n\r\nb", "alice@contoso.test: From: a\n\nb"},
	{"Message/CPIM", "From: <sip:anonymous@anonymous.invalid>\nContent-Type: text/html\n\n<i>a</i>", "a"},
	{"message/cpim", "Content-Type: Message/CPIM\r\n\r\n" + cpim + "\r\na", "alice@contoso.test: a"},
	{"message/cpim", cpim + "Content-Type: application/im-iscomposing+xml\r\n\r\n<isComposing/>", "alice@contoso.test: "},
	{"message/cpim", cpim + "Content-Type: image/png\r\n\r\nx", `only text can be posted, not "image/png"`},
	{"message/cpim", cpim + "no headers", "CPIM lacks an empty line after its headers"},
	{"message/cpim", strings.Repeat("Content-Type: message/cpim\r\n\r\n", 9), "the text is wrapped more than 4 times"},
	{alternative, "--x\r\nContent-Type: text/rtf\r\n\r\n{}\r\n--x\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n=C3=BC\r\n--x--", "ü"},
	{alternative, "--x\r\nContent-Type: text/rtf\r\n\r\n{}\r\n--x--", "only text can be posted, and no part is text"},
	{alternative, "--x\r\n\r\ncut off", "the parts of the body are damaged"},
	{"application/im-iscomposing+xml", "<isComposing/>", ""},
	{"application/xml", "<a/>", `only text can be posted, not "application/xml"`},
}

func TestRead(t *testing.T) {
	for _, e := range examples {
		b, err := Read(e.kind, []byte(e.body))
		got := b.Text
		if err != nil {
			got = err.Error()
		} else if b.From != "" {
			got = b.From + ": " + got
		}
		if got != e.want {
			t.Errorf("%s %q: got %q, want %q", e.kind, e.body, got, e.want)
		}
	}
}

// A text is the same in every wrapping.
func TestWrapped(t *testing.T) {
	pieces := []string{"a", "ü", "\U0001f511", " ", "\n", "\n\n", "<b>", "&amp;", "Content-Type: x", "--", "From: <sip:b@c>"}
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		text := "."
		for range r.IntN(12) {
			text += pieces[r.IntN(len(pieces))]
		}
		text += "."
		kind, body := "text/plain", text
		if r.IntN(2) == 0 {
			kind, body = "text/html", "<pre>"+html.EscapeString(text)+"</pre>"
		}
		for i := range r.IntN(maxDepth + 1) {
			head := "Content-Type: " + kind + "\r\n"
			if r.IntN(2) == 0 {
				head, body = head+"Content-Transfer-Encoding: base64\r\n", base64.StdEncoding.EncodeToString([]byte(body))
			}
			if kind, body = "message/cpim", head+"\r\n"+body; r.IntN(2) == 0 {
				body = cpim + body
			} else {
				kind, body = fmt.Sprint(alternative, i), fmt.Sprintf("--x%d\r\n%s\r\n--x%[1]d--", i, body)
			}
		}
		if b, err := Read(kind, []byte(body)); err != nil || b.Text != text {
			t.Fatalf("%s %q: %q, %v", kind, body, b.Text, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, e := range examples {
		f.Add(e.kind, []byte(e.body))
	}
	f.Fuzz(func(t *testing.T, kind string, body []byte) {
		b, _ := Read(kind, body)
		if !utf8.ValidString(b.Text) || strings.Contains(b.Text, "\r") || len(b.Text) > 4*len(body) {
			t.Errorf("%q", b.Text)
		}
	})
}
