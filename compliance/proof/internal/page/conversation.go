package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/mentioned"
	"parley/log/event"
)

// conversation draws the last page of a room.
func (b *Book) conversation(r *room) []byte {
	page, entries := len(r.pages), r.entries
	when, turn := r.pages[page-1].String(), []html{}
	if page > 1 {
		turn = append(turn, markup(`<a href="%s" rel="prev">Previous page</a>`, r.file(page-1)))
	}
	if r.left > 0 {
		turn = append(turn, markup(`<a href="%s" rel="next">Next page</a>`, r.file(page+1)))
	}
	if len(turn) > 0 {
		when = "Page " + number(page) + " · " + when
	}
	s := newSheet(b.format, r.name+" · "+when)
	s.line(`<header><nav aria-label="%s">%s%s</nav>`, b.navigationLabel(), b.overviewLink(), join(turn, ""))
	s.line(`<h1>%s</h1><p class="dim">%s · Times are UTC</p></header>`, own(r.name), when)
	s.line("<main>")
	for today := ""; len(entries) > 0; {
		if d := entries[0].At.UTC().Format("Monday, 2 January 2006"); d != today {
			today = d
			s.line(`<h2 class="day">%s</h2>`, d)
		}
		n, kinds := 0, []string{}
		for ; n < len(entries) && entries[n].routine() && day(entries[n].At) == day(entries[0].At); n++ {
			if kind := b.kind(&entries[n]); !slices.Contains(kinds, kind) {
				kinds = append(kinds, kind)
			}
		}
		if n > 1 {
			s.line("<details><summary>%s events: %s</summary>", number(n), strings.Join(kinds, ", "))
		}
		for i := range max(n, 1) {
			b.entry(s, r, &entries[i])
		}
		if n > 1 {
			s.line("</details>")
		}
		entries = entries[max(n, 1):]
	}
	s.line("</main>")
	s.line(`<footer><nav aria-label="Pages">%s</nav><p>This page is proven only after `+
		`<a href="../index.html#check">a check of the %s</a>.</p></footer>`,
		join(append([]html{b.overviewLink()}, turn...), ""), b.noun())
	return s.end()
}

// routine reports whether an entry is folded away among others like it.
func (x *entry) routine() bool {
	texts := []string{"chat", "removal", "name", "topic", "description", "text"}
	return x.Room != "" && x.About == 0 && !slices.Contains(texts, x.What)
}

// kind returns a word or two for what happened.
func (b *Book) kind(x *entry) string {
	return cmp.Or(b.move(x), strings.ReplaceAll(x.What, "_", " "))
}

// move returns the words for a device that joins or leaves a room, or "" for another entry.
func (b *Book) move(x *entry) string {
	if b.format == Format5 {
		return map[string]string{"join": "connected to the room", "part": "disconnected"}[x.What]
	}
	return map[string]string{"join": "came in", "part": "left"}[x.What]
}

// entry draws an entry on one line of the file.
func (b *Book) entry(s *sheet, r *room, x *entry) {
	at := markup(`<time datetime="%s">%s</time>`, x.At.UTC().Format("2006-01-02T15:04:05.000Z"), x.At.UTC().Format("15:04:05"))
	if x.omission != nil {
		x.omission.write(s, at)
		return
	}
	who := markup("<b>%s</b>", own(x.Name))
	if address := x.By.Address(); address != x.Name {
		who += markup(` <span class="dim">%s</span>`, own(address))
	}
	m := x.message
	if m == nil {
		s.line(`<div class="entry act">%s<div><p>%s %s <small>event %d</small></p>%s</div></div>`, at, who, b.deed(r, x), x.offset, fields(x.Notes))
		return
	}
	class := "entry"
	if r.newer[m.ID].id != 0 {
		class += " old"
	}
	s.line(`<div class="%s" id="m%d">%s<div><p>%s%s <small>message %d · event %d</small></p>%s</div></div>`,
		class, m.ID, at, who, b.tags(r, x), m.ID, x.offset,
		b.body(x, b.Mentioned)+b.furtherTexts(x.offset)+b.originals(x.offset))
}

// deeds has words for the acts. Any other is shown by its name in the records.
var deeds = map[string]string{"join": "came in", "part": "left", "read": "read the", "search": "made a", "removal": "had", "upload": "uploaded", "download": "downloaded",
	"name": "renamed the room to", "topic": "set the topic:", "description": "set the description:"}

// deed says what somebody did who posted no message.
func (b *Book) deed(r *room, x *entry) html {
	if n := strings.LastIndex(x.Text, fmt.Sprintf(" message %d of ", x.About)); x.About != 0 && n >= 0 {
		return own(x.Text[:n]) + " " + b.refer(r, x.About, x.About)
	}
	said := markup("%s", cmp.Or(b.move(x), deeds[x.What], "· "+b.kind(x)))
	text := x.Text
	if len(x.files) == 1 {
		if text = cmp.Or(b.names[x.files[0]], text); b.files[x.files[0]] != nil {
			return said + " " + b.files[x.files[0]].link("../", text)
		}
	}
	if text != "" {
		if deeds[x.What] == "" {
			said += ":"
		}
		said += " " + own(text)
	}
	if x.Erased {
		said += ` <span class="tag warn">Its text is erased or withheld</span>`
	}
	return said
}

func fields(notes []contents.Note) html {
	if len(notes) == 0 {
		return ""
	}
	var all []html
	for _, n := range notes {
		all = append(all, markup("%s: %s", n.Name, own(n.Text)))
	}
	return `<p class="fields">` + join(all, " · ") + "</p>"
}

// tags says how a message stands to others.
func (b *Book) tags(r *room, x *entry) (out html) {
	tag := func(tone string, text html) { out += markup(` <span class="tag%s">%s</span>`, tone, text) }
	m := x.message
	if x.hidden {
		tag(" warn", "Hidden from users")
	}
	if m.Alert {
		tag(" warn", "Alert")
	}
	for _, n := range x.Notes {
		if id := answered(n); id != 0 {
			tag("", "Answers "+b.refer(r, id, m.ID))
		}
	}
	switch old := m.Replaces; {
	case b.versions.HasVersion(r.id, old.MessageID):
		tag("", markup("Replaces message %d, which is among its versions", old.MessageID))
	case old.Withdrawn:
		tag(" warn", "Withdraws "+b.refer(r, old.MessageID, m.ID))
	case old.Any():
		tag("", "Corrects "+b.refer(r, old.MessageID, m.ID))
	}
	switch next := r.newer[m.ID]; {
	case next.withdrawn:
		tag(" warn", "Withdrawn later, in "+b.refer(r, next.id, m.ID))
	case next.id != 0:
		tag(" warn", "Corrected later, in "+b.refer(r, next.id, m.ID))
	}
	return out
}

// refer names a message in another one, with a link if its page is known.
func (b *Book) refer(r *room, id, from uint64) html {
	switch page := r.places[id]; {
	case page == len(r.pages):
		return markup(`<a href="#m%d">message %d</a>`, id, id)
	case page != 0:
		return markup(`<a href="%s#m%d">message %d</a>`, r.file(page), id, id)
	case id > from:
		return markup("message %d on a later page", id)
	}
	if r.omitted != nil {
		return r.omitted.refer(id)
	}
	return markup("message %d, which is not in this %s", id, b.noun())
}

// body draws what a message says. names may be nil.
func (b *Book) body(x *entry, names *mentioned.Names) html {
	var out []html
	add := func(format html, args ...any) { out = append(out, markup(format, args...)) }
	m, files := x.message, x.files
	if m.Title != "" {
		add(`<p class="text title" dir="auto">%s</p>`, escape(m.Title, true))
	}
	if m.Text != "" {
		add(`<p class="text" dir="auto">%s</p>`, escape(m.Text, true))
	}
	for _, person := range names.In(x.offset, m.Text) {
		add(`<p class="fields">%s is %s</p>`, own(person.Mention), own(person.Name))
	}
	if x.Erased && !m.Replaces.Withdrawn {
		add(`<p class="gone">%s</p>`, removed(x.removal))
	}
	for _, l := range m.Links {
		if l.Kind == event.LinkFile {
			out, files = append(out, b.attachment(l, b.files[files[0]])), files[1:]
		} else if l.Name != "" && l.Name != l.URI || !strings.Contains(m.Text, l.URI) {
			add(`<p class="fields">Link: %s (%s)</p>`, own(l.Name), own(l.URI))
		}
	}
	for _, n := range x.Notes {
		if b.format == Format5 && n.Name == "Trait" && n.Text == "thread_only=true" {
			add(`<p class="fields">Shown only in its thread</p>`)
		} else if answered(n) == 0 {
			out = append(out, fields([]contents.Note{n}))
		}
	}
	if m.Importer != "" {
		add(`<p class="fields">Imported from %s by %s</p>`, own(x.source), own(m.Importer.Address()))
	}
	return join(out, "")
}

// removed says what became of the text of a message.
func removed(by *event.Head) html {
	if by == nil {
		return "The text was removed before the export."
	}
	how := "removed"
	switch v := by.Event.(type) {
	case *event.MessagesPurged:
		if v.Days > 0 {
			return markup("The text was erased on %s, because the room keeps messages for %s.", moment(by.At), count(int(v.Days), "day", "days"))
		}
	case *event.MessagesRemoved:
		if v.Replaced {
			how = "replaced"
		}
	}
	return markup("The text was %s by %s on %s.", how, own(by.By.Address()), moment(by.At))
}

// attachment draws a link of a message to a file; f is nil if the case lacks its content.
func (b *Book) attachment(l event.Link, f *file) html {
	name := cmp.Or(l.Name, "A file without a name")
	if f == nil {
		return markup(`<p class="file">%s <span class="dim">%s · its content is not in this %s</span></p>`,
			own(name), size(l.Size), b.noun())
	}
	where := html("")
	if f.name != l.Name || !f.harmless() {
		where = markup(" · in the folder files as %s", own(f.name))
	}
	out := markup(`<p class="file">%s <span class="dim">%s%s</span></p>`, f.link("../", name), size(cmp.Or(f.size, l.Size)), where)
	if f.picture() {
		out += markup(`<img src="%s" alt="Picture: %s">`, f.href("../"), name)
	}
	return out
}
