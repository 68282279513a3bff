package slackcount

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/export/wordcheck"
)

// Reasons for which a converter may leave content out.
const (
	whyNotice    = "it is in a notice of Slack, such as of a join, a new topic or a pin"
	whyHidden    = "it is in an entry that Slack did not show to the conversation"
	whyNoChange  = "it is in the record of an edit that has removed nothing, or names no message"
	whyFooter    = "it is in the footer that Slack adds to a forwarded message"
	whyCall      = "it is in the details of a call, such as its number and its participants"
	whyPreview   = "it is in the preview of a link"
	whyFallback  = "it is in a stand-in for clients that cannot show an attachment or a block"
	whyControl   = "it is in a button or a menu"
	whyAboutFile = "it is in the title, the beginning, the column names or a comment of a file"
)

// object is a JSON object.
type object = map[string]any

func text(o object, key string) string {
	switch v := o[key].(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	}
	return ""
}

// child returns the first of some fields that is an object, or nil.
func child(o object, keys ...string) object {
	for _, key := range keys {
		if c, ok := o[key].(object); ok {
			return c
		}
	}
	return nil
}

func children(o object, key string) []any {
	all, _ := o[key].([]any)
	return all
}

// microseconds reads a time such as 1709283600.000100. It returns 0 for anything else.
func microseconds(ts string) uint64 {
	seconds, fraction, _ := strings.Cut(ts, ".")
	n, err := strconv.ParseUint(seconds+(fraction + "000000")[:6], 10, 60)
	if err != nil {
		return 0
	}
	return n
}

// notices are the subtypes of what Slack writes itself. An unknown subtype may be what a person wrote.
var notices = set(`channel_archive channel_canvas_updated channel_convert_to_private channel_convert_to_public
	channel_join channel_leave channel_name channel_posting_permissions channel_purpose channel_tab_added channel_topic
	channel_unarchive app_conversation_join app_conversation_leave reminder_add reminder_delete bot_add bot_disable
	bot_enable bot_remove tombstone joiner_notification message_replied pinned_item unpinned_item`)

// entryOf returns the content of an entry of a day.
func entryOf(m object, files uploads) (Entry, error) {
	e := Entry{ID: microseconds(text(m, "ts"))}
	w := &walker{uploads: files}
	switch subtype := text(m, "subtype"); {
	case subtype == "message_changed" || subtype == "message_deleted":
		w.record(m, &e)
	case notices[strings.Replace(subtype, "group_", "channel_", 1)]:
		w.optional(whyNotice, func() { w.message(m) })
	case m["hidden"] == true || m["is_ephemeral"] == true:
		w.optional(whyHidden, func() { w.message(m) })
	default:
		w.message(m)
	}
	e.Parts = w.result()
	return e, w.err
}

// record reads the record of an edit or a deletion, which belongs to the message that it names.
func (w *walker) record(m object, e *Entry) {
	before, after := child(m, "previous", "original", "previous_message"), child(m, "message")
	subject := microseconds(cmp.Or(text(m, "original_ts"), text(before, "ts"),
		text(m, "deleted_ts"), text(after, "ts")))
	if after == nil {
		after = m
	}
	deletes := m["subtype"] == "message_deleted"
	read := func() {
		w.message(before)
		if !deletes {
			w.endVersion()
			w.message(after)
		}
	}
	if subject != 0 {
		e.ID, e.Record = subject, true
	}
	if subject == 0 || !deletes && text(before, "text") == text(after, "text") && !w.removes(before, after) {
		w.optional(whyNoChange, read)
	} else {
		read()
	}
}

// removes reports whether a later version of a message lacks a word or a file that the earlier one must have.
func (w *walker) removes(before, after object) bool {
	required := func(m object) (all []string) {
		version := &walker{uploads: w.uploads}
		version.message(m)
		p := version.part() // the one without a reason
		for _, f := range p.Files {
			all = append(all, f.ID)
		}
		return append(all, p.words...)
	}
	left := map[string]int{}
	for _, item := range required(after) {
		left[item]++
	}
	return slices.ContainsFunc(required(before), func(item string) bool {
		left[item]--
		return left[item] < 0
	})
}

// walker collects the content of an entry.
type walker struct {
	uploads uploads
	err     error

	reason string // for which what is being read may be left out
	field  int32  // number of the one that is being read
	done   []wordcheck.Part
	parts  []*part // one for each reason
}

// part is a wordcheck.Part that is being made. Slack repeats a message in several fields, so a word counts as often
// as one field has it.
type part struct {
	wordcheck.Part
	words  []string
	counts map[string]wordCount // by the key of the word
}

// wordCount says how often a word was added to a part, and how often the last field with it has it.
type wordCount struct{ added, field, inField int32 }

func (w *walker) part() *part {
	i := slices.IndexFunc(w.parts, func(p *part) bool { return p.Reason == w.reason })
	if i >= 0 {
		return w.parts[i]
	}
	p := &part{Part: wordcheck.Part{Reason: w.reason}, counts: make(map[string]wordCount, 32)}
	w.parts = append(w.parts, p)
	return p
}

// addWords adds words of the current field. With once, it adds only those that are new, ignoring case.
func (w *walker) addWords(text string, once bool) {
	if text == "" {
		return
	}
	p := w.part()
	var earlier map[string]bool // in lower case; a repetition rarely has a new word, so it is filled late
	for word := range wordcheck.Words(text) {
		key := wordcheck.Key(word)
		c := p.counts[key]
		if once && c.added == 0 {
			if earlier == nil {
				earlier = p.keysInLowerCase()
			}
			if earlier[strings.ToLower(key)] {
				continue
			}
		}
		if c.field != w.field {
			c.field, c.inField = w.field, 0
		}
		c.inField++
		if c.added == 0 || !once && c.inField > c.added {
			c.added++
			p.words = append(p.words, word)
		}
		p.counts[key] = c
	}
}

func (p *part) keysInLowerCase() map[string]bool {
	keys := make(map[string]bool, len(p.counts))
	for key := range p.counts {
		keys[strings.ToLower(key)] = true
	}
	return keys
}

func (w *walker) addCode(code wordcheck.Piece) {
	if p := w.part(); strings.TrimSpace(code.Text) != "" && !slices.Contains(p.Code, code) {
		p.Code = append(p.Code, code)
	}
}

func (w *walker) endField() { w.field++ }

func (w *walker) endVersion() {
	for _, p := range w.parts {
		p.Words = strings.Join(p.words, " ")
		if len(p.words)+len(p.Code)+len(p.Files) > 0 {
			w.done = append(w.done, p.Part)
		}
	}
	w.parts = nil
}

func (w *walker) result() []wordcheck.Part {
	w.endVersion()
	return w.done
}

// optional reads content that may be left out. Of nested reasons the outer one counts.
func (w *walker) optional(reason string, read func()) {
	outer := w.reason
	w.reason = cmp.Or(outer, reason)
	read()
	w.reason = outer
}

// message reads a message or an attachment.
func (w *walker) message(m object) {
	blocks := slices.Concat(children(m, "blocks"), children(m, "message_blocks"))
	w.value("blocks", blocks)
	w.endField()
	w.markup(text(m, "text"), len(blocks) > 0, m["mrkdwn"] != false)
	for _, key := range slices.Sorted(maps.Keys(m)) {
		w.endField()
		switch key {
		case "text", "blocks", "message_blocks":
		case "attachments":
			for _, a := range children(m, key) {
				w.attachment(a, text(m, "text") != "" || len(blocks) > 0)
			}
		case "footer":
			if m["is_share"] == true {
				w.optional(whyFooter, func() { w.value(key, m[key]) })
			} else {
				w.value(key, m[key])
			}
		default:
			w.value(key, m[key])
		}
	}
}

func (w *walker) attachment(v any, besideText bool) {
	a, ok := v.(object)
	link := text(a, "from_url") + text(a, "original_url")
	isPreview := a["is_msg_unfurl"] == true || link != "" && (besideText || linkToMessage.MatchString(link))
	switch {
	case !ok:
		w.value("text", v)
	case isPreview && a["is_share"] != true:
		w.optional(whyPreview, func() { w.message(a) })
	case text(a, "text")+text(a, "title")+text(a, "pretext") == "" && a["fields"] == nil && a["blocks"] == nil &&
		a["message_blocks"] == nil && a["files"] == nil && a["actions"] == nil:
		w.markup(text(a, "fallback"), false, true) // it is all that the attachment says
		w.message(a)
	default:
		w.message(a)
	}
}

func set(names string) map[string]bool {
	all := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		all[name] = true
	}
	return all
}

var (
	// visibleKeys are the fields whose texts a reader sees. In a field that is not known, only a text of several words
	// counts, because a single one is most likely an id.
	visibleKeys = set("text title pretext footer author_name alt_text comment plain_text subject description")
	// ignoredKeys are the fields that repeat another message, describe the author, or are meant for programs.
	ignoredKeys = set("root item user_profile bot_profile username icons reactions replies edited metadata " +
		"previous original previous_message object_stubs shares pinned_info author_subname service_name " +
		"channel_name video_html audio_html bot_link block_id action_id callback_id value style Raw " +
		"pretty_type preview_highlight simplified_html headers original_attachment_count format mimetype")
	// optionalKeys are the fields that a converter may leave out.
	optionalKeys = map[string]string{
		"fallback": whyFallback, "actions": whyControl, "options": whyControl, "option_groups": whyControl,
		"confirm": whyControl, "placeholder": whyControl, "initial_option": whyControl, "call": whyCall,
	}
	controlTypes  = regexp.MustCompile(`button|select|picker|^(actions|overflow|checkboxes|input)$`)
	linkToMessage = regexp.MustCompile(`/archives/[A-Z0-9]+/p\d`)
	addressKey    = regexp.MustCompile(`url|link|icon|thumb`)
	prose         = regexp.MustCompile(`[\pL\pN]\S*\s+\S*[\pL\pN]|[\p{Han}\p{Hiragana}\p{Katakana}\p{Thai}]`)
)

// value reads any JSON value of a field.
func (w *walker) value(key string, v any) {
	switch reason := optionalKeys[key]; {
	case ignoredKeys[key]:
	case reason != "":
		w.optional(reason, func() { w.content("text", v) })
	default:
		w.content(key, v)
	}
}

func (w *walker) content(key string, v any) {
	switch v := v.(type) {
	case []any:
		for _, element := range v {
			w.content(key, element)
		}
	case string:
		if visibleKeys[key] || strings.ContainsFunc(v, isNotPrintableASCII) && !addressKey.MatchString(key) &&
			prose.MatchString(v) {
			w.markup(v, false, false)
		}
	case object:
		switch kind := text(v, "type"); {
		case key == "files" || key == "file" || key == "slack_file":
			w.file(v)
		case !strings.HasPrefix(kind, "rich_text") && controlTypes.MatchString(kind):
			w.optional(whyControl, func() { w.fields(v) })
		default:
			w.object(key, kind, v)
		}
	}
}

// isNotPrintableASCII spares ids, which most values are, the regular expressions.
func isNotPrintableASCII(r rune) bool { return r <= ' ' || r > '~' }

func (w *walker) object(key, kind string, o object) {
	switch {
	case kind == "rich_text_section" || kind == "rich_text_quote" || kind == "rich_text_preformatted":
		w.richText(children(o, "elements"), kind == "rich_text_preformatted")
	case kind == "mrkdwn":
		w.markup(text(o, "text"), false, true)
	case key == "assistant_app_thread": // title_blocks repeats the title
		w.value("title", o["title"])
	case key == "message":
		w.message(o)
	case key == "fields" && kind == "":
		w.markup(text(o, "title")+"\n"+text(o, "value"), false, false)
	default:
		w.fields(o)
	}
}

func (w *walker) fields(o object) {
	for _, key := range slices.Sorted(maps.Keys(o)) {
		if key != "alt_text" {
			w.value(key, o[key])
		}
	}
	w.markup(text(o, "alt_text"), true, false) // it often repeats the title of its picture
}

// file reads the entry of a file, and looks for its content.
func (w *walker) file(f object) {
	id := text(f, "id")
	sums, err := w.uploads.sums(id)
	w.err = cmp.Or(w.err, err)
	p := w.part()
	if id != "" && sums != nil && !slices.ContainsFunc(p.Files, func(x wordcheck.File) bool { return x.ID == id }) {
		p.Files = append(p.Files, wordcheck.File{ID: id, SHA256: sums})
	}
	for _, key := range slices.Sorted(maps.Keys(f)) {
		w.endField()
		switch key {
		case "name", "title", "preview", "preview_plain_text", "initial_comment", "attachments", "alt_txt",
			"title_blocks", "list_metadata":
			w.optional(whyAboutFile, func() { w.content("text", f[key]) })
		case "from", "to", "cc":
			for _, person := range children(f, key) {
				if o, ok := person.(object); ok {
					w.addWords(text(o, "name")+" "+text(o, "address"), true)
				}
			}
		case "plain_text", "subject":
			w.addWords(withoutTokens(unescape.Replace(text(f, key))), false)
		default:
			w.value(key, f[key])
		}
	}
}
