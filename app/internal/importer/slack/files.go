package slack

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/text/mrkdwn"
	"parley/log/event"
)

// file describes a file of a message. Its content is not part of Slack's own export. The fields differ with the kind
// of file and with the exporter.
type file map[string]any

func (f file) text(field string) string { return mrkdwn.Field(f, field) }

func (f file) name() string { return cmp.Or(f.text("name"), f.text("title")) }

func (f file) isMail() bool { return f.text("mode") == "email" || f.text("filetype") == "email" }

func (f file) isExternal() bool { return f["is_external"] == true || f.text("mode") == "external" }

// address returns where a person can open the file.
func (f file) address() string {
	if f.isExternal() {
		return cmp.Or(f.text("url_private"), f.text("permalink"))
	}
	return f.text("permalink")
}

// whyMissing says why an export lacks the content of the file.
func (f file) whyMissing() string {
	switch {
	case f.text("mode") == "tombstone":
		return "it was deleted in Slack; the message names it"
	case f.text("mode") == "hidden_by_limit" || f["is_hidden_by_limit"] != nil:
		return "Slack withholds it because of the workspace's plan; the message names it"
	case f.isExternal():
		return "it is stored outside of Slack; the message links to it"
	case f.isMail() && f.text("plain_text") != "":
		return "it is a mail whose original the export lacks; the message has its text"
	}
	return "the export does not have its content; the message names it"
}

// addFile attaches a file, or names it if the export lacks its content. It also adds the words that belong to the file.
func (d *draft) addFile(m *message, f file) error {
	id := f.text("id")
	inText := id != "" && strings.Contains(m.Text, "/"+id+"/") // until 2018 the text linked to it, with its title
	content := d.export.findUpload(f, d.room)
	if content != nil {
		if err := d.attach(f, content); err != nil {
			return err
		}
	} else {
		d.w.LeftOut(exportformat.RowFile, f.whyMissing(), d.place()+" "+id)
		if !inText {
			d.lines = append(d.lines, "[File: "+mrkdwn.Link(f.address(), cmp.Or(f.name(), id, "no name"))+"]")
		}
	}
	if title := f.text("title"); !inText && !strings.Contains(letters(f.name()), letters(mrkdwn.Unescape(title))) {
		d.lines = append(d.lines, mrkdwn.Literal(mrkdwn.Unescape(title)))
	}
	if f.isMail() {
		return d.addMail(f)
	}
	if preview := f.text("preview"); content == nil && f.text("mode") == "snippet" && preview != "" {
		d.lines = append(d.lines, mrkdwn.CodeBlock(preview))
	}
	if spoken := fieldAt(f["transcription"], "preview", "content"); spoken != "" { // of an audio or video clip
		d.lines = append(d.lines, "Transcript: "+mrkdwn.Literal(mrkdwn.Unescape(spoken)))
	}
	first, _ := f["initial_comment"].(map[string]any) // until 2018
	if comment := mrkdwn.Field(first, "comment"); m.Subtype == "file_share" && !strings.Contains(m.Text, comment) {
		d.lines = append(d.lines, mrkdwn.Text(comment, d.options.Names))
	}
	return nil
}

// letters returns the letters and digits of a name in lower case. Slack makes a file's title of its name.
func letters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// attach adds a file that was downloaded into the export. Each room gets its own copy, because the right to read a file
// is that of its room.
func (d *draft) attach(f file, content *entry) error {
	content.used = true
	id := cmp.Or(f.text("id"), content.name)
	if size := f.text("size"); size != "" && size != "0" && !content.hasSize(size) {
		d.w.Changed(exportformat.RowFile, exportformat.WhyOtherSize, d.place()+" "+id)
	}
	name := cmp.Or(f.name(), strings.TrimPrefix(path.Base(content.name), id+"-"))
	link, err := d.w.File(d.room.id, event.FileID(convert.ID("slack", "file", d.room.ID, id)), name, content.open)
	if err != nil {
		return err
	}
	if !slices.Contains(d.links, link) {
		d.links = append(d.links, link)
	}
	d.w.Imported(exportformat.RowFile, 1)
	return nil
}

// hasSize compares a file with a size as the export has written it, such as 4 or 4.0.
func (e *entry) hasSize(size string) bool {
	stated, err := strconv.ParseFloat(size, 64)
	return err == nil && stated == float64(e.size)
}

// addMail adds the head, the text and the attachments of a mail that was sent to a conversation.
func (d *draft) addMail(mail file) error {
	headers, _ := mail["headers"].(map[string]any)
	for _, field := range [][2]string{
		{"From", mailboxes(mail["from"])}, {"To", mailboxes(mail["to"])}, {"Cc", mailboxes(mail["cc"])},
		{"Date", mrkdwn.Field(headers, "date")}, {"Subject", mail.text("subject")},
	} {
		if field[1] != "" {
			d.lines = append(d.lines, field[0]+": "+mrkdwn.Literal(field[1]))
		}
	}
	body := mail.text("plain_text")
	if body == "" {
		body = mail.text("preview_plain_text")
		d.w.Changed(exportformat.RowFile,
			"it is a mail, and its entry has at most the beginning of its text", d.place())
	}
	d.lines = append(d.lines, mrkdwn.Literal(strings.ReplaceAll(body, "\r\n", "\n")))
	attachments := mrkdwn.Objects(mail["attachments"])
	d.w.Found(exportformat.RowFile, len(attachments))
	for _, a := range attachments {
		f := file{"id": a["id"], "name": cmp.Or(mrkdwn.Field(a, "filename"), file(a).name()), "size": a["size"]}
		content := cmp.Or(d.export.findMailAttachment(mail, f), d.export.findUpload(f, d.room))
		if content == nil {
			d.w.LeftOut(exportformat.RowFile, f.whyMissing(), d.place()+" "+mail.text("id"))
			d.lines = append(d.lines, "[File: "+mrkdwn.Literal(cmp.Or(f.name(), "no name"))+"]")
		} else if err := d.attach(f, content); err != nil {
			return err
		}
	}
	return nil
}

// mailboxes returns the senders or recipients of a mail as one line.
func mailboxes(value any) string {
	var all []string
	for _, item := range mrkdwn.List(value) {
		text, _ := item.(string)
		if box, ok := item.(map[string]any); ok {
			name, address := mrkdwn.Field(box, "name"), mrkdwn.Field(box, "address")
			text = cmp.Or(address, mrkdwn.Field(box, "original"), name)
			if name != "" && address != "" && name != address {
				text = name + " <" + address + ">"
			}
		}
		all = append(all, text)
	}
	return strings.Join(mrkdwn.Filled(all), ", ")
}
