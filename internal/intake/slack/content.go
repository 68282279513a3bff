package slack

import (
	"cmp"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/intake/convert"
	"parley/internal/written/mrkdwn"
	"parley/internal/written/spans"
	"parley/log/event"
	"parley/webfront/transfer"
)

// token matches the access token that an export adds to the addresses of files.
var token = regexp.MustCompile(`(?:\?|&amp;|&)(?:t|token)=xoxe-[\w-]+`)

// row returns a version of a message, with the content of an entry.
func (c *conversion) row(r *room, m *message, author *person, v version) (transfer.Message, error) {
	out := transfer.Message{Room: r.id, MessageID: v.id, Author: author.address, PostedAt: convert.Time(v.at.time())}
	place := r.place(v.at)
	lines := c.markup(m, place)
	files := m.Files
	if m.File != nil {
		files = append(files, *m.File)
	}
	for _, f := range files {
		if at := c.export.uploads[f.ID]; at != nil {
			link, err := c.attach(r, &f, at, place)
			if err != nil {
				return out, err
			}
			out.Links = append(out.Links, link)
			continue
		}
		c.w.LeftOut(transfer.RowFile, "the export does not have its content; the message names it", place+" "+f.ID)
		if !strings.Contains(m.Text, "/"+f.ID+"/") { // until 2018 the text linked to it
			lines = append(lines, "[File: "+mrkdwn.Linked(f.address(), cmp.Or(f.Name, f.Title, f.ID))+"]")
		}
	}
	markup := strings.Join(lines, "\n")
	if strings.Contains(markup, "=xoxe-") {
		markup = token.ReplaceAllString(markup, "")
	}
	out.Text = mrkdwn.Text(markup, c.names(r, author, &out.Links))
	for _, s := range spans.Flat(out.Text, nil) {
		if s.Type == spans.Link {
			out.Links = append(out.Links, transfer.Link{Kind: event.LinkURL, URI: s.URL, Name: s.Text})
		}
	}
	return out, nil
}

// names resolves what an author refers to in a room, and adds the rooms to links, which may be nil. A private conversation keeps its id
// outside of itself: its name is a secret too.
func (c *conversion) names(in *room, author *person, links *[]transfer.Link) mrkdwn.Names {
	return func(reference string) string {
		id := reference[1:]
		switch r := c.rooms[id]; {
		case reference[0] == '@':
			return c.mention(id, author)
		case r == nil:
			return ""
		case r.Private && r != in:
			return id
		case links != nil:
			*links = append(*links, transfer.Link{Kind: event.LinkRoom, URI: "ma-chan://" + c.w.Domain() + "/" + string(r.id), Name: "#" + r.label()})
		}
		return c.rooms[id].label()
	}
}

// file is a file of a message. Its content is not part of Slack's export.
type file struct {
	ID, Name, Title string
	Size            number
	Permalink       string
	External        bool   `json:"is_external"`
	URL             string `json:"url_private"`
}

// address returns where a person can open the file.
func (f *file) address() string {
	if f.External {
		return cmp.Or(f.URL, f.Permalink)
	}
	return f.Permalink
}

// attach adds a file that was downloaded into the export. Each room gets its own, because the right to read a file is that of its room.
func (c *conversion) attach(r *room, f *file, at *entry, place string) (transfer.Link, error) {
	if at.used = true; f.Size != "" && f.Size != "0" && string(f.Size) != strconv.FormatInt(at.size, 10) {
		c.w.Changed(transfer.RowFile, "it has another size than its message says; its download may have failed", place+" "+f.ID)
	}
	name := cmp.Or(f.Name, f.Title, strings.TrimPrefix(path.Base(at.name), f.ID+"-"))
	return c.w.File(r.id, event.FileID(convert.ID("slack", "file", r.ID, f.ID)), name, at.open)
}

// markup returns the text of a message, then what its blocks and attachments say. Bots often have all their content there.
func (c *conversion) markup(m *message, place string) []string {
	lines := []string{m.Text}
	for _, raw := range m.Blocks {
		var head struct{ Type string }
		var block any
		if json.Unmarshal(raw, &head) == nil && head.Type == "rich_text" && m.Text != "" { // another form of the text
			continue
		}
		_ = json.Unmarshal(raw, &block) // it was read as JSON before
		lines = append(lines, mrkdwn.Blocks(block))
	}
	for _, a := range m.Attachments {
		if mrkdwn.Field(a, "from_url")+mrkdwn.Field(a, "original_url") != "" && a["is_share"] != true && m.Text != "" {
			c.w.LeftOut("preview", "Slack has made it of a link, which is kept", place)
		} else {
			lines = append(lines, mrkdwn.Attachment(a, ""))
		}
	}
	return slices.Compact(mrkdwn.Filled(lines))
}
