package slack

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/text/mrkdwn"
	"parley/internal/text/spans"
	"parley/log/event"
)

// token matches the access token that an export adds to the addresses of files.
var token = regexp.MustCompile(`(?:\?|&amp;|&)(?:t|token)=xoxe-[\w-]+`)

// draft collects the text and the links of one version of a message.
type draft struct {
	*conversion
	room    *room
	at      stamp
	options mrkdwn.Options
	lines   []string
	links   []exportformat.Link
}

func (d *draft) place() string { return d.room.place(d.at) }

// row returns a version of a message, with the content of an entry.
func (c *conversion) row(r *room, m *message, author *person, v version) (exportformat.Message, error) {
	d := &draft{conversion: c, room: r, at: v.at}
	d.options = mrkdwn.Options{
		Names:    c.names(r, author, &d.links),
		Mentions: func(string) bool { return false }, // imported messages notify nobody, so a plain @name can stay
		Exported: true,
	}
	if err := d.addContent(m); err != nil {
		return exportformat.Message{}, err
	}
	text := strings.Join(mrkdwn.Filled(d.lines), "\n")
	if strings.Contains(text, "=xoxe-") {
		text = token.ReplaceAllString(text, "")
	}
	return exportformat.Message{Room: r.id, MessageID: v.id, Author: author.address,
		PostedAt: convert.Time(v.at.time()), Text: text, Links: linksOf(text, d.links)}, nil
}

// linksOf returns the links of a message: the rooms and files that it refers to, and the web addresses in its text.
// Nothing in code is a link.
func linksOf(text string, referred []exportformat.Link) []exportformat.Link {
	var addresses []exportformat.Link
	var code, prose strings.Builder
	part := &prose
	for _, s := range spans.Parse(text, nil) {
		switch {
		case s.Type == spans.Open && (s.Style == spans.Code || s.Style == spans.Block):
			part = &code
		case s.Type == spans.Close: // code contains no other style
			part = &prose
		case s.Type == spans.Link && strings.HasPrefix(strings.ToLower(s.URL), "http"):
			addresses = append(addresses, exportformat.Link{Kind: event.LinkURL, URI: s.URL, Name: s.Text})
		}
		part.WriteString(s.Text)
	}
	referred = slices.DeleteFunc(referred, func(link exportformat.Link) bool {
		return link.Kind == event.LinkRoom &&
			strings.Contains(code.String(), link.Name) && !strings.Contains(prose.String(), link.Name)
	})
	return append(referred, addresses...)
}

// addContent adds the text and the blocks of an entry, then its attachments, then its files.
func (d *draft) addContent(m *message) error {
	m.converted = true
	joinCode(m.Blocks)
	plain := m.Markup != nil && !bool(*m.Markup)
	body := mrkdwn.Convert(mrkdwn.Message{Text: m.Text, Plain: plain, Blocks: m.Blocks}, d.options)
	d.lines = append(d.lines, body.Text)
	d.countBlocks(len(m.Blocks), body.Blocks)
	if m.Comment != nil && !strings.Contains(m.Text, m.Comment.Comment) {
		d.lines = append(d.lines, mrkdwn.Text(m.Comment.Comment, d.options.Names))
	}
	for _, title := range []string{fieldAt(m.Huddle, "name"), fieldAt(m.AssistantThread, "title")} {
		if title = mrkdwn.Unescape(title); !strings.Contains(body.Text, title) {
			d.lines = append(d.lines, mrkdwn.Literal(title))
		}
	}
	embedded := body.Files
	for _, a := range m.Attachments {
		embedded = append(embedded, d.addAttachment(m, a)...)
	}
	d.w.Found(exportformat.RowFile, len(embedded))
	for _, f := range append(m.files(), embedded...) {
		if err := d.addFile(m, f); err != nil {
			return err
		}
	}
	return nil
}

// fieldAt returns the text at a path of fields in a JSON value, or "".
func fieldAt(value any, path ...string) string {
	object, _ := value.(map[string]any)
	if len(path) == 1 {
		return mrkdwn.Field(object, path[0])
	}
	return fieldAt(object[path[0]], path[1:]...)
}

// countBlocks accounts for the n blocks of a message.
func (d *draft) countBlocks(n int, blocks []mrkdwn.Block) {
	d.nameUnknown(blocks)
	for _, block := range blocks[:min(n, len(blocks))] {
		if block.Empty {
			d.w.LeftOut(blockNoun, "it has nothing to read, like a divider", d.place()+" "+block.Type)
		} else {
			d.w.Imported(blockNoun, 1)
		}
	}
}

func (d *draft) nameUnknown(blocks []mrkdwn.Block) {
	for _, block := range blocks {
		for _, kind := range block.Unknown {
			why := fmt.Sprintf("the type %s is not known; its words are kept", d.unknownName(kind))
			d.w.Changed(blockNoun, why, d.place())
		}
	}
}

// addAttachment adds a bot's card or a forwarded message, and returns the files in it.
func (d *draft) addAttachment(m *message, a map[string]any) []map[string]any {
	if why := d.whyPreview(a, m.Text != "" || len(m.Blocks) > 0); why != "" {
		d.leaveOutPreview(a, why)
		return nil
	}
	d.removePrivatePreviews(a)
	joinCode(a)
	card := mrkdwn.Convert(mrkdwn.Message{Attachments: []map[string]any{a}}, d.options)
	d.nameUnknown(card.Blocks)
	if card.Text == "" && len(card.Files) == 0 {
		d.w.LeftOut(attachmentNoun, "it has no text and no file", d.place())
		return nil
	}
	if card.Text != d.lines[0] { // bots repeat their card as the text
		d.lines = append(d.lines, card.Text)
	}
	d.w.Imported(attachmentNoun, 1)
	return card.Files
}

// leaveOutFilesOf counts the files of an attachment that is left out.
func (c *conversion) leaveOutFilesOf(attachment map[string]any, why, place string) {
	n := len(mrkdwn.Objects(attachment["files"]))
	if n > 0 {
		c.w.Found(exportformat.RowFile, n)
		c.w.LeftOutMany(n, exportformat.RowFile, why, place)
	}
}

// names resolves what an author refers to in a room, and adds the rooms to links, which may be nil. A conversation
// that some of the room's readers could not read keeps its id: its name is a secret too.
func (c *conversion) names(in *room, author *person, links *[]exportformat.Link) mrkdwn.Names {
	return func(reference string) string {
		id := reference[1:]
		r := c.rooms[id]
		switch {
		case reference[0] == '@':
			return c.mention(id, author)
		case !in.readersMayRead(r):
			return id
		}
		uri := "ma-chan://" + c.w.Domain() + "/" + string(r.id)
		link := exportformat.Link{Kind: event.LinkRoom, URI: uri, Name: "#" + r.label()}
		if links != nil && !slices.Contains(*links, link) {
			*links = append(*links, link)
		}
		return r.label()
	}
}

// maxUnknownNames bounds the reasons in the report that name an unknown type.
const maxUnknownNames = 50

// unknownName returns how a reason in the report names a type or subtype that the converter does not know.
func (c *conversion) unknownName(kind string) string {
	if !c.unknown[kind] && len(c.unknown) >= maxUnknownNames {
		return "(one of many)"
	}
	c.unknown[kind] = true
	return fmt.Sprintf("%.40q", kind)
}
