package page

// This file has the words of new covers. The pool signs a cover, and no verifier compares its words, so they are free
// to change. Only the lists with pages of their own must stay; see lists.go.

import (
	"cmp"
	"strings"

	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// generator is what a new cover names as its maker.
const generator = "parley"

// drawCover draws the cover of an export.
func (b *Book) drawCover(f *Facts) error {
	pool := strings.TrimSuffix(f.Key[:strings.LastIndex(f.Key, "+")], "/parley")
	s := newSheet(generator, "eDiscovery export from "+pool)
	s.line(`<header><p class="over">Chat records</p><h1>eDiscovery export from %s</h1>`, own(pool))
	s.line(`<p class="dim">Unpack the whole zip file before you follow a link. ` +
		`The pages need no network, and run no scripts.</p></header>`)
	s.line("<main>")
	drawResult(s, &f.Verdict)
	drawFigures(s, b.exportFigures(f.Culled))
	s.line("<h2>What was selected</h2><dl>")
	b.drawPeople(s, f)
	b.drawRoomsAndTime(s, f)
	drawCulling(s, f.Culled)
	s.line("</dl>")
	writeList(s, verdict.SelectionTitle, f.Verdict.Selection)
	rooms := b.withOmissions(b.roomList())
	rooms.none = "The export produces nothing that happened in a room."
	if err := b.list(s, rooms); err != nil {
		return err
	}
	b.writeRoomsWithoutPages(s)
	for _, l := range []list{b.fileList(), b.peopleList()} {
		if err := b.list(s, l); err != nil {
			return err
		}
	}
	drawHowToCheck(s, &f.Verdict)
	s.line("</main>")
	s.line(`<footer><p>Signed with the key %s, when the audit log had %s events. Their root hash is <code>%s</code>. `+
		`The folder <code>proof</code> contains the proof, and the records as %s.</p></footer>`,
		own(f.Key), number(int(f.Size)), f.Root, f.Adapter)
	return b.put(CoverFile, s.end())
}

// Cover returns the cover of a report.
func (d *Document) Cover(v *verdict.Verdict) []byte {
	s := newSheet(generator, d.Title)
	s.line(`<header><p class="over">%s</p><h1>%s</h1>`, d.Kind, d.Title)
	for _, sentence := range d.Summary {
		s.line(`<p>%s</p>`, sentence)
	}
	s.line(`</header><main>`)
	drawResult(s, v)
	writeList(s, verdict.SelectionTitle, v.Selection)
	drawFigures(s, d.Figures)
	for _, section := range d.Sections {
		writeList(s, section.Title, section.Lines)
	}
	if d.Text != "" {
		s.line(`<h2>The report</h2><pre><code>%s</code></pre>`, escape(d.Text, true))
	}
	drawHowToCheck(s, v)
	s.line(`</main>`)
	return s.end()
}

func drawResult(s *sheet, v *verdict.Verdict) {
	class := "no"
	if v.Result == verdict.Proven && !v.Has(verdict.TrialCopy) {
		class = "yes"
	}
	s.line(`<div class="columns"><section id="verdict" class="%s"><h2>What your check should say</h2>`, class)
	result, rest, _ := strings.Cut(v.Summary, ". ")
	s.line("<p><b>%s.</b> %s</p>", result, rest)
	if len(v.Gaps) > 0 {
		s.line(`<ol aria-label="%s">`, verdict.GapsTitle)
		for _, gap := range v.Gaps {
			s.line(`<li data-gap="%s">%s</li>`, gap.Kind, gap.Text)
		}
		s.line("</ol>")
	}
	s.line(`<p class="dim">Anybody can write a page like this one. ` +
		`Rely on it only after you have <a href="#check">checked it yourself</a>.</p></section></div>`)
}

func drawFigures(s *sheet, figures []Figure) {
	if len(figures) == 0 {
		return
	}
	s.line(`<ul class="figures">`)
	for _, figure := range figures {
		s.line(`<li><b>%s</b> %s</li>`, number(figure.Value), figure.Name)
	}
	s.line(`</ul>`)
}

func (b *Book) exportFigures(c Culled) []Figure {
	figure := func(n int, one, many string) Figure {
		if n == 1 {
			return Figure{Name: one, Value: n}
		}
		return Figure{Name: many, Value: n}
	}
	roomsWithMessages := 0
	for _, r := range b.order {
		roomsWithMessages += min(r.messages, 1)
	}
	rooms := figure(roomsWithMessages, "room with messages", "rooms with messages")
	files := figure(len(b.shared), "file", "files")
	if c.Plan == nil {
		authors := figure(len(b.people), "author", "authors")
		return []Figure{figure(b.messages, "message", "messages"), rooms, authors, files}
	}
	figures := []Figure{figure(b.messages, "message produced", "messages produced")}
	if c.Terms != "" {
		figures = append(figures, Figure{Name: "only listed", Value: c.ListedMessages})
	}
	if c.WithheldMessages > 0 {
		figures = append(figures, Figure{Name: "withheld", Value: c.WithheldMessages})
	}
	return append(figures, rooms, files)
}

// drawRow adds a row to the list of what was selected, unless it has no value.
func drawRow(s *sheet, term string, value html) {
	if value != "" {
		s.line("<dt>%s</dt><dd>%s</dd>", term, value)
	}
}

func (b *Book) drawPeople(s *sheet, f *Facts) {
	var people, groups, owners []html
	addresses, placeholders := b.splitPlaceholders(f)
	for _, address := range addresses {
		people = append(people, own(address.Address())+placeholderNote(address, placeholders)+tenureNote(address, f))
	}
	drawRow(s, "People", cmp.Or(join(people, ", "), "Everybody"))
	writePlaceholders(s, addresses, placeholders)
	for _, g := range f.Groups {
		groups = append(groups, markup(`%s <span class="dim">(%s during the period)</span>`,
			own(g.Name), count(g.Members, "member", "members")))
	}
	drawRow(s, "Groups", join(groups, ", "))
	if f.WithConversations {
		drawRow(s, "Also", markup("What others wrote to them in direct conversations: %s",
			count(f.Conversations, "conversation", "conversations")))
	}
	if f.WithRooms {
		drawRow(s, "Also", markup("What they received or read in rooms: %s by others",
			count(f.ReceivedInRooms, "message", "messages")))
	}
	for _, owner := range f.EarlierOwners {
		owners = append(owners, describeEarlierOwner(owner))
	}
	drawRow(s, "Left out", join(owners, "<br>"))
}

// tenureNote says when a selected person had an address, unless they always had it.
func tenureNote(address event.Principal, f *Facts) html {
	var periods []string
	for _, t := range f.During {
		if t.Address == address && !t.Always() {
			periods = append(periods, period(t.From, t.To))
		}
	}
	if len(periods) == 0 {
		return ""
	}
	return markup(` <span class="dim">(with this address %s)</span>`, strings.Join(periods, ", and "))
}

func describeEarlierOwner(o EarlierOwner) html {
	line := markup("<b>An earlier owner of %s</b>", own(o.Had))
	if o.Name != "" {
		line += markup(", called %s", own(o.Name))
	}
	if o.Until != 0 {
		line += markup(", until %s", moment(o.Until))
	}
	if o.Address != "" {
		line += markup(`. <span class="dim">To get these messages, ask for %s</span>`, own(o.Address.Address()))
	}
	return line
}

func (b *Book) drawRoomsAndTime(s *sheet, f *Facts) {
	var rooms, withheld []html
	for _, id := range f.Rooms {
		rooms = append(rooms, own(b.roomName(id)))
	}
	drawRow(s, "Rooms", cmp.Or(join(rooms, ", "), "All rooms"))
	for _, room := range f.WithheldRooms {
		withheld = append(withheld, markup("<b>%s</b> in the room <code>%s</code>",
			count(room.Messages, "message", "messages"), string(room.Room)))
	}
	drawRow(s, "Withheld", join(withheld, "<br>"))
	when := cmp.Or(period(f.Since, f.Until), "all that the audit log contained at the export")
	drawRow(s, "Time", markup("%s", strings.ToUpper(when[:1])+when[1:]))
}

func drawCulling(s *sheet, c Culled) {
	if c.Plan == nil {
		return
	}
	link := func(name string) html { return markup(`<a href="proof/%s">%s</a>`, name, name) }
	if c.Terms != "" {
		drawRow(s, "Terms", markup("<code>%s</code>", own(c.Terms)))
		drawRow(s, "Listed", markup("%s, with author and time in %s",
			count(c.ListedMessages, "message", "messages"), link(culling.FileListed)))
	}
	if c.UnreadFiles > 0 {
		drawRow(s, "Not searched", markup("%s that the server had not wholly read, named in %s",
			count(c.UnreadFiles, "file", "files"), link(culling.FileUnsearched)))
	}
	if c.WithheldMessages > 0 {
		drawRow(s, "Withheld", markup("%s, with recipients and reasons in %s",
			count(c.WithheldMessages, "message", "messages"), link(culling.FilePrivilegeLog)))
	}
}

// drawHowToCheck says how to check a proof without trusting its sender, and what even that leaves open.
func drawHowToCheck(s *sheet, v *verdict.Verdict) {
	s.line(`<section id="check"><h2>How to check it</h2><ol>`)
	s.line("<li><b>Get the verifier, but not from the sender</b>, because a forged verifier accepts anything. " +
		"It is one file, <code>parley-verify.html</code>, version 0.8 or later. Ask your own IT staff to take it " +
		"from a package of the open-source chat server parley, or to build it from parley’s source code with " +
		"<code>make verifier</code>.</li>")
	s.line("<li><b>Check any other copy before you use it.</b> With the same versions of parley and Go, that build " +
		"always gives the same file. Get its checksum, in <code>parley-verify.SHA256SUMS</code>, from somebody " +
		"other than the sender. It must match the output of " +
		"<code>certutil -hashfile parley-verify.html SHA256</code> on Windows, " +
		"or <code>shasum -a 256 parley-verify.html</code> on macOS and Linux.</li>")
	s.line("<li><b>Get the server’s public key</b>, the file <code>pool.vkey</code>, from the organisation that "+
		"runs the server, and not together with this proof: a forger can also forge a key. "+
		"The key that signed is called <code>%s</code>.</li>", v.Key)
	s.line("<li><b>Open the verifier in your browser</b>, and drop the zip file and the key on it. " +
		"It needs no network and no installation. The command gives the same answer:" +
		"<pre><code>parley-verify --key pool.vkey FILE.zip</code></pre></li>")
	s.line("<li><b>Compare its answer with the top of this page.</b> Its words can differ, and the verifier’s " +
		"answer counts. Have the organisation confirm the key’s fingerprint, for example by telephone. " +
		"Keep your own notes outside the folder, because they count as added files.</li>")
	s.line("</ol></section>")
	writeList(s, verdict.VouchedTitle, v.Vouched)
	writeList(s, verdict.DetailsTitle, v.Details)
}
