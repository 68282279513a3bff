package filetext

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"io"
	"maps"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	maxHeader    = 1 << 20
	maxSignature = 64 << 10
)

var (
	headerField     = regexp.MustCompile(`^(From \S+ .*\n)?[A-Za-z][\w-]*:`)
	senderField     = regexp.MustCompile(`(?im)^(from|received|return-path):`)
	transportField  = regexp.MustCompile(`(?im)^(mime-version|message-id|content-type|content-transfer-encoding):`)
	multipartField  = regexp.MustCompile(`(?im)^content-type:\s*multipart/`)
	mailboxBoundary = regexp.MustCompile(`\nFrom \S+ .*\d\d:\d\d.*\n`)
	// looseParameter finds the parameters of a field that mime.ParseMediaType refuses.
	looseParameter = regexp.MustCompile(`(?i);\s*(boundary|charset|name|filename)\s*=\s*(?:"([^"]*)"|([^;\s]+))`)
)

const byteOrderMark = "\xef\xbb\xbf"

// isMail reports whether a file begins like a mail, a mailbox (mbox) or a web archive (MHTML).
func isMail(head []byte, extension string) bool {
	header, _ := cutHeader(bytes.TrimLeft(head, byteOrderMark+"\r\n"))
	if !headerField.Match(header) {
		return false
	}
	return extension == "eml" || multipartField.Match(header) || bytes.HasPrefix(header, []byte("Received:")) ||
		senderField.Match(header) && transportField.Match(header)
}

// cutHeader splits a mail or one of its parts at the first empty line.
func cutHeader(source []byte) (header, body []byte) {
	at := 0
	for line := range bytes.Lines(source) {
		if len(bytes.TrimRight(line, "\r\n")) == 0 {
			return source[:at], source[at+len(line):]
		}
		at += len(line)
	}
	return source, nil
}

// mailbox reads one mail, or the mails of an mbox file.
func (r *reading) mailbox(source []byte) {
	source = bytes.TrimLeft(source, byteOrderMark+"\r\n")
	for bytes.HasPrefix(source, []byte("From ")) && r.takePart() {
		_, source, _ = bytes.Cut(source, []byte("\n"))
		next := mailboxBoundary.FindIndex(source)
		if next == nil {
			break
		}
		r.mailPart(source[:next[0]], 0)
		source = source[next[0]+1:]
	}
	r.mailPart(source, 0)
}

// mailPart reads a mail or one of its parts. It accepts more than mime/multipart does, as mail programs do.
func (r *reading) mailPart(source []byte, depth int) {
	if depth >= maxNesting || !r.takePart() {
		r.miss(Failed)
		return
	}
	rawHeader, body := cutHeader(source)
	header, ok := parseHeader(rawHeader)
	if !ok {
		r.plain(r.decode(source[:min(len(source), maxPlain)], ""), "")
		r.miss(Failed) // its body may be encoded
		return
	}
	r.mailHeader(header)
	mediaType, parameters := parseMediaType(header.Get("Content-Type"))
	disposition, dispositionParameters := parseMediaType(header.Get("Content-Disposition"))
	name := r.headerText(cmp.Or(dispositionParameters["filename"], parameters["name"]))
	r.label(name)
	body = r.transferDecoded(body, header.Get("Content-Transfer-Encoding"))
	_, isText := textEncoding(body)
	canBeReferredTo := header.Get("Content-Id") != "" || header.Get("Content-Location") != ""
	switch {
	case mediaType == "multipart/encrypted":
		r.miss(Password)
	case strings.HasPrefix(mediaType, "multipart/"):
		r.multipart(body, parameters["boundary"], depth)
	case mediaType == "message/rfc822":
		r.mailPart(body, depth+1)
	case strings.HasSuffix(mediaType, "-signature") && len(body) < maxSignature && signatureStart.Match(body):
	case isPicture(body) && disposition != "attachment" && canBeReferredTo:
		r.pictures = true // it is shown inside the text, like a logo
	case mediaType == "text/html" && isText:
		r.html(r.decode(r.clip(body, maxMarkup), cmp.Or(parameters["charset"], declaredCharset(body))))
	case isText && (name == "" && cmp.Or(mediaType, "text/plain") == "text/plain" || isPlainIn(name, parameters)):
		words := r.decode(r.clip(body, maxPlain), parameters["charset"])
		if strings.EqualFold(parameters["delsp"], "yes") { // RFC 3676: lines are broken inside words
			words = strings.NewReplacer(" \r\n", "", " \n", "").Replace(words)
		}
		r.plain(words, extensionOf(name))
	default:
		r.include(r.embedded(body, name))
	}
}

var (
	// shownFields are the fields that mail programs show.
	shownFields = []string{"Subject", "From", "Sender", "Reply-To", "To", "Cc", "Bcc", "Date"}
	// technicalField matches the names of the fields that have only formats, identifiers and signatures.
	technicalField = regexp.MustCompile(`(?i)^(content-(type|transfer-encoding|disposition|id|length)$|mime-version|` +
		`message-id|references|in-reply-to|thread-index|dkim-|arc-|x-(ms|microsoft|forefront|google|gm)-)`)
	// signatureStart matches the first bytes of a signature of S/MIME or PGP. A byte that is not UTF-8 matches FFFD.
	signatureStart = regexp.MustCompile(`^(0\x{fffd}|\s*-----BEGIN PGP SIGNATURE)`)
)

// mailHeader adds the fields that people see to the text, and the others as labels.
func (r *reading) mailHeader(header mail.Header) {
	for _, field := range shownFields {
		for _, value := range header[field] {
			r.text.line(r.headerText(value))
		}
	}
	for _, field := range slices.Sorted(maps.Keys(header)) {
		if !slices.Contains(shownFields, field) && !technicalField.MatchString(field) {
			for _, value := range header[field] {
				r.label(field + ": " + r.headerText(value))
			}
		}
	}
}

// isPlainIn reports whether an attachment is a text file whose code page the mail names.
func isPlainIn(name string, parameters map[string]string) bool {
	return plainExtensions[extensionOf(name)] && codePageNamed(parameters["charset"]) != nil
}

// clip returns at most the first limit bytes.
func (r *reading) clip(content []byte, limit int) []byte {
	if len(content) > limit {
		r.miss(Failed)
	}
	return content[:min(len(content), limit)]
}

func parseHeader(raw []byte) (header mail.Header, ok bool) {
	if len(raw) > maxHeader {
		return nil, false
	}
	message, err := mail.ReadMessage(strings.NewReader(string(raw) + "\r\n\r\n"))
	if err != nil {
		return nil, false
	}
	return message.Header, true
}

func parseMediaType(field string) (mediaType string, parameters map[string]string) {
	mediaType, parameters, err := mime.ParseMediaType(field)
	if err == nil {
		return mediaType, parameters
	}
	parameters = map[string]string{}
	for _, match := range looseParameter.FindAllStringSubmatch(field, 8) {
		parameters[strings.ToLower(match[1])] = match[2] + match[3]
	}
	mediaType, _, _ = strings.Cut(field, ";")
	return strings.ToLower(strings.TrimSpace(mediaType)), parameters
}

// headerText decodes the encoded words of a field (RFC 2047).
func (r *reading) headerText(value string) string {
	decoder := mime.WordDecoder{CharsetReader: func(charset string, word io.Reader) (io.Reader, error) {
		encoded, err := io.ReadAll(word)
		return strings.NewReader(r.decode(encoded, charset)), err
	}}
	decoded, err := decoder.DecodeHeader(value)
	if err != nil {
		r.miss(Failed)
		decoded = value
	}
	return r.decode([]byte(decoded), "")
}

// multipart reads the parts of a body, and the text before and after them.
func (r *reading) multipart(body []byte, boundary string, depth int) {
	delimiter := []byte("--" + boundary)
	start, at, inPart, parts := 0, 0, false, 0
	readUpTo := func(end int) {
		if inPart {
			parts++
			r.mailPart(bytes.TrimSuffix(bytes.TrimSuffix(body[start:end], []byte("\n")), []byte("\r")), depth+1)
		} else {
			r.label(r.decode(r.clip(body[start:end], maxPlain), ""))
		}
	}
	for line := range bytes.Lines(body) {
		if rest, found := bytes.CutPrefix(line, delimiter); found {
			if suffix := string(bytes.TrimSpace(rest)); suffix == "" || suffix == "--" {
				readUpTo(at)
				start, inPart = at+len(line), suffix == ""
			}
		}
		at += len(line)
	}
	readUpTo(at)
	if parts == 0 {
		r.miss(Failed)
	}
}

// transferDecoded undoes the Content-Transfer-Encoding of a body.
func (r *reading) transferDecoded(body []byte, transferEncoding string) []byte {
	var decode func([]byte) []byte
	switch strings.ToLower(strings.TrimSpace(transferEncoding)) {
	case "", "7bit", "8bit", "binary":
		return body
	case "base64":
		decode = r.fromBase64
	case "quoted-printable":
		decode = fromQuotedPrintable
	default:
		r.miss(OtherType)
		return body
	}
	body = r.clip(body, int(max(0, r.allowance.bytes)))
	r.allowance.bytes -= int64(len(body))
	return decode(body)
}

func (r *reading) fromBase64(body []byte) []byte {
	if bytes.ContainsAny(body, " \t") {
		body = bytes.ReplaceAll(bytes.ReplaceAll(body, []byte(" "), nil), []byte("\t"), nil)
	}
	decoded, err := base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(body, "=\r\n"))
	if err != nil {
		r.miss(Failed)
	}
	return decoded
}

// fromQuotedPrintable keeps what is not encoded properly. mime/quotedprintable stops there, and at long lines.
func fromQuotedPrintable(body []byte) []byte {
	decoded := make([]byte, 0, len(body))
	for {
		before, after, found := bytes.Cut(body, []byte("="))
		decoded = append(decoded, before...)
		if !found {
			return decoded
		}
		if rest := bytes.TrimLeft(after, " \t\r"); len(rest) == 0 || rest[0] == '\n' {
			body = bytes.TrimPrefix(rest, []byte("\n"))
		} else if b, err := strconv.ParseUint(string(after[:min(2, len(after))]), 16, 8); err == nil && len(after) > 1 {
			decoded, body = append(decoded, byte(b)), after[2:]
		} else {
			decoded, body = append(decoded, '='), after
		}
	}
}
