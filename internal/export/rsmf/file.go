package rsmf

import (
	"archive/zip"
	"bufio"
	"cmp"
	"compress/flate"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"parley/compliance"
)

// boundary separates the parts of the mail. Both are in base64, which has no "-".
const boundary = "parley-rsmf"

// maxListed is the most participants that the headers list. The manifest always has all of them.
const maxListed = 500

// file is one .rsmf file.
type file struct {
	*manifest
	key         dayKey
	part, parts int // from 1
	domain      string
	compressor  *flate.Writer // shared by the files of an export
}

func (f *file) stem() string {
	stem := fmt.Sprintf("%s-%s-%s", compliance.CaseFeed, f.key.room, f.key.date)
	if f.key.restorations > 0 {
		stem += fmt.Sprintf("-restored%d", f.key.restorations)
	}
	if f.parts > 1 {
		stem += fmt.Sprintf(".%04d", f.part)
	}
	return stem
}

func (f *file) name() string { return f.stem() + "." + Name }

func (f *file) subject() string {
	subject := fmt.Sprintf("%s, %s (UTC)", oneLine(f.Conversations[0].Display), f.key.date)
	if f.parts > 1 {
		subject += fmt.Sprintf(", part %d of %d", f.part, f.parts)
	}
	return subject
}

// write writes the mail. It copies each attachment without keeping it.
func (f *file) write(ctx context.Context, to io.Writer) error {
	w := bufio.NewWriter(to) // it keeps the first error for Flush
	f.writeHeader(w)
	fmt.Fprintf(w, "\r\n--%s\r\nContent-Type: text/plain; charset=utf-8\r\n", boundary)
	if err := inBase64(w, f.writeText); err != nil {
		return err
	}
	fmt.Fprintf(w, "\r\n--%s\r\nContent-Type: application/zip; name=\"rsmf.zip\"\r\n", boundary)
	fmt.Fprint(w, "Content-Disposition: attachment; filename=\"rsmf.zip\"\r\n")
	if err := inBase64(w, func(w io.Writer) error { return f.writeZip(ctx, w) }); err != nil {
		return err
	}
	fmt.Fprintf(w, "\r\n--%s--\r\n", boundary)
	return w.Flush()
}

func (f *file) writeHeader(w io.Writer) {
	field := func(name, value string) {
		if value != "" {
			fmt.Fprintf(w, "%s: %s\r\n", name, value)
		}
	}
	first := f.Events[slices.IndexFunc(f.Events, func(e *entry) bool { return !e.context && !e.isMove() })]
	acting, attachments := map[string]bool{}, 0
	for _, e := range f.Events {
		acting[e.Participant] = acting[e.Participant] || !e.isMove()
		attachments += len(e.Attachments)
	}
	var to, custodians []string
	for _, p := range f.Participants {
		if p.ID == first.Participant {
			field("From", mailbox(p.Display, cmp.Or(p.Email, "no-address@parley.invalid")))
		}
		if p.Email != "" && len(to) < maxListed && (len(f.Participants) <= maxListed || acting[p.ID] || p.custodian) {
			to = append(to, mailbox(p.Display, p.Email))
		}
		if p.custodian && len(custodians) < maxListed {
			custodians = append(custodians, oneLine(p.Display))
		}
	}
	field("To", strings.Join(to, ",\r\n "))
	field("Subject", headerText(f.subject()))
	field("Date", first.time.UTC().Format(time.RFC1123Z))
	field("Message-ID", fmt.Sprintf("<%s.%s@%s>", f.stem(), first.Custom[0].Value, f.domain))
	field("X-RSMF-Version", version)
	field("X-RSMF-Generator", "parley")
	field("X-RSMF-Application", "parley")
	field("X-RSMF-BeginDate", f.Events[0].Timestamp)
	field("X-RSMF-EndDate", f.Events[len(f.Events)-1].Timestamp)
	field("X-RSMF-EventCount", fmt.Sprint(len(f.Events)))
	field("X-RSMF-AttachmentCount", fmt.Sprint(attachments))
	field("X-RSMF-EventCollectionID", f.Collection)
	// There is no X-RSMF-Participants, because that header cannot quote the comma in "Berg, Björn".
	field("X-RSMF-Custodian", headerText(strings.Join(custodians, ", ")))
	field("MIME-Version", "1.0")
	field("Content-Type", fmt.Sprintf("multipart/mixed; boundary=%q", boundary))
}

// writeText writes the body of the mail, which review tools index. Only the lines of messages are indented, so that no
// text can pass for another message.
func (f *file) writeText(to io.Writer) error {
	w := bufio.NewWriter(to)
	names := map[string]string{}
	for _, p := range f.Participants {
		names[p.ID] = oneLine(fmt.Sprintf(" %s <%s>", p.Display, p.ID))
	}
	fmt.Fprintf(w, "Conversation: %s\r\n", f.subject())
	for _, e := range f.Events {
		fmt.Fprintf(w, "\r\n[%s]%s\r\n", e.Timestamp, names[e.Participant])
		for _, line := range lineEnd.Split(e.Body, -1) {
			fmt.Fprintf(w, "  %s\r\n", line)
		}
		for _, change := range e.Edits {
			fmt.Fprintf(w, "* Earlier text: %s\r\n", oneLine(change.Previous))
		}
		for _, p := range e.Custom {
			if p.Name != "Event" && p.Name != "RTF" {
				fmt.Fprintf(w, "* %s: %s\r\n", p.Name, oneLine(p.Value))
			}
		}
	}
	return w.Flush()
}

func (f *file) writeZip(ctx context.Context, to io.Writer) error {
	archive := zip.NewWriter(to)
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		f.compressor.Reset(w)
		return f.compressor, nil
	})
	create := func(name string) (io.Writer, error) {
		modified := f.Events[len(f.Events)-1].time.UTC()
		if modified.Year() < 1980 { // zip files have no earlier date
			modified = time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified})
	}
	w, err := create("rsmf_manifest.json")
	if err != nil {
		return err
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(f.manifest); err != nil {
		return err
	}
	for _, e := range f.Events {
		for _, a := range e.Attachments {
			w, err := create(a.ID)
			if err == nil {
				err = a.file.WriteContent(ctx, w)
			}
			if err != nil {
				return err
			}
		}
	}
	return archive.Close()
}

// inBase64 ends the header of a part, and writes its content.
func inBase64(w io.Writer, write func(io.Writer) error) error {
	fmt.Fprint(w, "Content-Transfer-Encoding: base64\r\n\r\n")
	encoder := base64.NewEncoder(base64.StdEncoding, &lineBreaker{to: w})
	err := write(encoder)
	return errors.Join(err, encoder.Close())
}

// lineBreaker breaks what is written into lines of 76 bytes (RFC 2045 section 6.8).
type lineBreaker struct {
	to     io.Writer
	column int
}

// Write implements io.Writer.
func (l *lineBreaker) Write(p []byte) (written int, err error) {
	const width = 76
	for written < len(p) {
		if l.column == width {
			if _, err := io.WriteString(l.to, "\r\n"); err != nil {
				return written, err
			}
			l.column = 0
		}
		n, err := l.to.Write(p[written:min(len(p), written+width-l.column)])
		written, l.column = written+n, l.column+n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

var (
	// lineEnd matches whatever ends a line for some program.
	lineEnd = regexp.MustCompile(`\r\n|[\n\v\f\r\x1c-\x1e\x{85}\x{2028}\x{2029}]`)
	// plainWords matches the texts that a header can have as they are: ASCII without "=", which begins an encoded word.
	plainWords = regexp.MustCompile(`^[!-<>-~]{1,70}( [!-<>-~]{1,70})*$`)
)

// oneLine replaces control characters and line ends with spaces.
func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r < 0x20 || r == 0x7f || r == 0x85 || r == 0x2028 || r == 0x2029 {
			return ' '
		}
		return r
	}, s)
}

// headerText returns a text as the value of a header field, in short lines.
func headerText(text string) string {
	if !plainWords.MatchString(text) {
		return encodedWords(text)
	}
	var lines []string
	for word := range strings.SplitSeq(text, " ") {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+len(word) < 56 {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return strings.Join(lines, "\r\n ")
}

// encodedWords encodes a text by RFC 2047. Package mime leaves ASCII alone, even if it looks like an encoded word.
func encodedWords(text string) string {
	var words []string
	for text != "" {
		n := min(len(text), 30)
		for n < len(text) && n > 30-utf8.UTFMax && !utf8.RuneStart(text[n]) {
			n--
		}
		words = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:n]))+"?=")
		text = text[n:]
	}
	return strings.Join(words, "\r\n ")
}

// mailbox returns a name with a plain address, for From and To.
func mailbox(name, address string) string {
	name = oneLine(name)
	if plainWords.MatchString(name) && !strings.ContainsAny(name, `"\`) {
		return fmt.Sprintf(`"%s" <%s>`, name, address)
	}
	return fmt.Sprintf("%s <%s>", encodedWords(name), address)
}
