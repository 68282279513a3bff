package slack

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// Slack's own export has no content of files. Other programs put it into an export, each in its own place.

const fileID = `F(?:[A-Z0-9]{8,}|[A-Z]*[0-9][A-Z0-9]*)`

// uploadNames match the paths that have Slack's id of a file. The first that matches counts, so a name that people
// chose cannot make one file pass for another.
var uploadNames = []*regexp.Regexp{
	regexp.MustCompile(`(?:^|/)__uploads/([^/]+)/.`),               // slackdump, slack-advanced-exporter
	regexp.MustCompile(`(?:^|/)attachments/(F[^/-]*)-[^/]*$`),      // slackdump's standard layout
	regexp.MustCompile(`/(` + fileID + `)/[^/]+$`),                 // files/ID/NAME
	regexp.MustCompile(`(?:^|/)(` + fileID + `)(?:[-_. ][^/]*)?$`), // files/ID.png, ID_NAME
	regexp.MustCompile(`^(` + fileID + `)/[^/]+$`),                 // ID/NAME
	regexp.MustCompile(`[-_. (](F[A-Z0-9]{8,})(?:[-_. )][^/]*)?$`), // NAME_ID.png
}

// reservedUploadNames are the patterns for files that have the name of a day or of a list.
var reservedUploadNames = []*regexp.Regexp{
	uploadNames[0],
	regexp.MustCompile(`(?:^|/)(F[A-Z0-9]{7,})/[^/]+$`),      // ID/NAME
	regexp.MustCompile(`[-_. (](F\d[A-Z0-9]{7,})\)?\.json$`), // NAME_ID.json
}

// uploadID returns Slack's id of the shared file that a path in an export has, or "".
func uploadID(name string) string {
	patterns := uploadNames
	if dayName.MatchString(path.Base(name)) || isList(path.Base(name)) {
		patterns = reservedUploadNames
	}
	for _, pattern := range patterns {
		if match := pattern.FindStringSubmatch(name); match != nil {
			return match[1]
		}
	}
	return ""
}

// findUpload returns the content of a file of a conversation, or nil. Without an id in its path, the content must have
// the file's name and size, and be in the conversation's own folder.
func (e *export) findUpload(f file, in *room) *entry {
	copies := slices.DeleteFunc(slices.Clone(e.uploads[f.text("id")]), func(c *entry) bool {
		onlyMentionsID := !strings.Contains("/"+c.name, "/"+f.text("id"))
		return onlyMentionsID && !c.hasSize(f.text("size")) || isAttachmentOf(f, c)
	})
	if len(copies) > 0 {
		whole := slices.IndexFunc(copies, func(c *entry) bool { return c.hasSize(f.text("size")) })
		if whole >= 0 {
			return copies[whole]
		}
		return slices.MaxFunc(copies, func(a, b *entry) int { return cmp.Compare(a.size, b.size) })
	}
	var found []*entry
	for _, c := range e.others[usual(f.name())] {
		if c.hasSize(f.text("size")) && in.hasFolderOf(c) {
			found = append(found, c)
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// hasFolderOf reports whether a file of the export is in or below a folder with the conversation's messages.
func (r *room) hasFolderOf(f *entry) bool {
	return slices.ContainsFunc(r.days, func(day *entry) bool {
		return strings.HasPrefix(f.name, path.Dir(day.name)+"/")
	})
}

// findMailAttachment returns the content of an attachment that was saved under the id of its mail, or nil.
func (e *export) findMailAttachment(mail, attachment file) *entry {
	for _, c := range e.uploads[mail.text("id")] {
		if c.isNamed(attachment.name()) {
			return c
		}
	}
	return nil
}

// isAttachmentOf reports whether an upload with the id of a mail is an attachment, and not the mail itself.
func isAttachmentOf(mail file, content *entry) bool {
	return slices.ContainsFunc(mrkdwn.Objects(mail["attachments"]), func(a map[string]any) bool {
		return content.isNamed(mrkdwn.Field(a, "filename"))
	})
}

// isNamed reports whether an upload was saved under a name, perhaps after its id.
func (e *entry) isNamed(name string) bool {
	base := path.Base(e.name)
	return name != "" && (base == usual(name) || base == uploadID(e.name)+"-"+usual(name))
}

// knownFiles says why the other files that Slack writes are left out.
var knownFiles = map[string]string{
	"canvases.json":                   "it lists canvases, which are not converted",
	"canvas_in_the_conversation.json": "it lists canvases, which are not converted",
	"file_conversations.json":         "it lists conversations about canvases and files, whose members get no roles",
	"huddle_transcripts.json":         "it lists transcripts of huddles, which are not converted",
	"integration_logs.json":           "it is the log of the workspace's apps, which is not converted",
	"lists.json":                      "it lists Slack's lists, which are not converted",
	"usergroups.json":                 "it lists groups of users, which are not converted",
}

// countFiles accounts for each file of the export, when all messages are read.
func (c *conversion) countFiles() {
	c.w.Found(exportFileNoun, len(c.export.all))
	for _, f := range c.export.all {
		if f.used {
			c.w.Imported(exportFileNoun, 1)
		} else {
			c.w.LeftOut(exportFileNoun, c.export.whyUnused(f), f.name)
		}
	}
}

func (e *export) whyUnused(f *entry) string {
	id := uploadID(f.name)
	switch {
	case strings.Contains("/"+f.name, "/__avatars/"):
		return "it is the picture of a user"
	case id != "" && slices.ContainsFunc(e.uploads[id], func(c *entry) bool { return c.used }):
		return "it has the id of a shared file, and another file with that id was taken"
	case id != "":
		return "its path has the id of a shared file, but no converted message has that file"
	case e.files[f.name] == nil:
		return "it is outside of the folder that has channels.json"
	case knownFiles[path.Base(f.name)] != "":
		return knownFiles[path.Base(f.name)]
	}
	return "it is not understood: it is no list of users or conversations, no day's messages, and no message's file"
}
