package slack

import (
	"cmp"
	"encoding/json"
	"fmt"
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
			lines = append(lines, "[File: "+linked(f.address(), cmp.Or(f.Name, f.Title, f.ID))+"]")
		}
	}
	markup := strings.Join(lines, "\n")
	if strings.Contains(markup, "=xoxe-") {
		markup = token.ReplaceAllString(markup, "")
	}
	out.Text = mrkdwn.Text(markup, c.names(r, author, &out.Links))
	for _, s := range spans.Parse(out.Text, nil) {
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
		lines = append(lines, laidOut(block))
	}
	for _, a := range m.Attachments {
		if field(a, "from_url")+field(a, "original_url") != "" && a["is_share"] != true && m.Text != "" {
			c.w.LeftOut("preview", "Slack has made it of a link, which is kept", place)
		} else {
			lines = append(lines, attachment(a))
		}
	}
	return slices.Compact(filled(lines))
}

// attachment returns the markup of an attachment: a bot's card, or a message that somebody has shared.
func attachment(a map[string]any) string {
	lines := []string{field(a, "pretext"), linked(field(a, "title_link"), mrkdwn.Unescape(field(a, "title"))), field(a, "text")}
	fields, _ := a["fields"].([]any)
	for _, f := range fields {
		f, _ := f.(map[string]any)
		lines = append(lines, strings.Join(filled([]string{field(f, "title"), field(f, "value")}), ": "))
	}
	if lines = filled(append(lines, laidOut(a["blocks"]))); len(lines) == 0 {
		lines = []string{field(a, "fallback")}
	}
	lines = slices.Concat([]string{field(a, "author_name")}, lines, []string{linked(field(a, "image_url"), ""), field(a, "footer")})
	text := strings.Join(filled(lines), "\n")
	if a["is_share"] == true && text != "" {
		return "&gt; " + strings.ReplaceAll(text, "\n", "\n&gt; ")
	}
	return text
}

// laidOut returns the markup for blocks of Slack's Block Kit, and their elements.
func laidOut(v any) string {
	var out strings.Builder
	layOut(&out, v, "\n")
	return strings.TrimSpace(out.String())
}

// layOut writes a block, or a list of them with sep between.
func layOut(out *strings.Builder, v any, sep string) {
	if list, ok := v.([]any); ok {
		for i, x := range list {
			if i > 0 {
				out.WriteString(sep)
			}
			layOut(out, x, " | ") // a list in a list is a row of a table
		}
		return
	}
	b, _ := v.(map[string]any)
	text, _ := b["text"].(string)
	switch kind := field(b, "type"); kind {
	case "mrkdwn", "plain_text":
		out.WriteString(text)
	case "text", "raw_text", "markdown":
		out.WriteString(mrkdwn.Escape(text))
	case "link":
		out.WriteString(linked(field(b, "url"), text))
	case "button":
		label, _ := b["text"].(map[string]any)
		out.WriteString("[" + linked(field(b, "url"), mrkdwn.Unescape(field(label, "text"))) + "]")
	case "image":
		out.WriteString(linked(field(b, "image_url"), field(b, "alt_text")))
	case "user":
		out.WriteString("<@" + field(b, "user_id") + ">")
	case "channel":
		out.WriteString("<#" + field(b, "channel_id") + ">")
	case "usergroup":
		out.WriteString("<!subteam^" + field(b, "usergroup_id") + ">")
	case "broadcast":
		out.WriteString("<!" + field(b, "range") + ">")
	case "emoji":
		out.WriteString(":" + field(b, "name") + ":")
	case "rich_text_section", "rich_text_quote", "rich_text_preformatted":
		layOut(out, b["elements"], "")
	default:
		out.WriteString(mrkdwn.Escape(text))
		var parts []any
		for _, name := range []string{"title", "text", "fields", "elements", "rows", "accessory"} {
			if b[name] != nil {
				parts = append(parts, b[name])
			}
		}
		for i, part := range parts {
			if i > 0 {
				out.WriteString("\n")
			}
			layOut(out, part, "\n")
		}
	}
}

// field returns a text or a number of an object.
func field(object map[string]any, name string) string {
	switch v := object[name].(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	default:
		return fmt.Sprint(v)
	}
}

func filled(lines []string) []string {
	return slices.DeleteFunc(lines, func(s string) bool { return strings.TrimSpace(s) == "" })
}

// linked returns the markup for a label, with a link if there is an address.
func linked(url, label string) string {
	if url == "" {
		return mrkdwn.Escape(label)
	}
	return "<" + mrkdwn.Escape(strings.ReplaceAll(url, "|", "%7C")) + "|" + mrkdwn.Escape(label) + ">"
}
