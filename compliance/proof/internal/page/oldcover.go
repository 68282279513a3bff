package page

// This file draws the covers of releases up to 0.7. Verifiers compare their bytes, so nothing here may change.

import (
	"cmp"
	"strings"
)

func (b *Book) drawOldCover(f *Facts) error {
	pool := strings.TrimSuffix(f.Key[:strings.LastIndex(f.Key, "+")], "/parley")
	s := newSheet(b.format, "Case from "+pool)
	s.line(`<header><p class="over">Export of chat records</p><h1>Case from %s</h1>`, own(pool))
	s.line(`<p class="dim">Unpack the whole zip file before you follow a link. The pages need no network, ` +
		`and run no scripts.</p></header>`)
	s.line("<main>")
	if PrintsVerdict(b.format) {
		writeVerdict(s, &f.Verdict)
	}
	rooms := 0
	for _, r := range b.order {
		rooms += min(r.messages, 1)
	}
	s.line(`<ul class="figures">`)
	for _, x := range b.figures(f.Culled, rooms) {
		n, what, _ := strings.Cut(x, " ")
		s.line("<li><b>%s</b> %s</li>", n, what)
	}
	s.line("</ul>")
	b.chosen(s, f)
	if PrintsVerdict(b.format) {
		writeList(s, oldSelectionTitle, f.Verdict.Selection)
	}
	if err := b.list(s, b.withOmissions(b.roomList())); err != nil {
		return err
	}
	b.writeRoomsWithoutPages(s)
	for _, l := range []list{b.fileList(), b.peopleList()} {
		if err := b.list(s, l); err != nil {
			return err
		}
	}
	if PrintsVerdict(b.format) {
		writeCheck(s, b.format == Format5 || f.Needs07, &f.Verdict)
	} else {
		b.proven(s, f)
		b.check(s, f)
	}
	s.line("</main>")
	s.line(`<footer><p>Signed with the key %s, when the log had %s events. Their root hash is <code>%s</code>. `+
		`The folder <code>proof</code> has the proof, and the records as %s.</p></footer>`,
		own(f.Key), number(int(f.Size)), f.Root, f.Adapter)
	return b.put(CoverFile, s.end())
}

// chosen says what the case selects.
func (b *Book) chosen(s *sheet, f *Facts) {
	var people, rooms []html
	addresses, placeholders := b.splitPlaceholders(f)
	for _, p := range addresses {
		var periods []string
		for _, t := range f.During {
			if t.Address == p && !t.Always() {
				periods = append(periods, period(t.From, t.To))
			}
		}
		if people = append(people, own(p.Address())+placeholderNote(p, placeholders)); len(periods) > 0 {
			people[len(people)-1] += markup(` <span class="dim">(with this address %s)</span>`,
				strings.Join(periods, ", and "))
		}
	}
	for _, id := range f.Rooms {
		rooms = append(rooms, own(b.roomName(id)))
	}
	s.line(`<h2>What was chosen</h2><dl>`)
	s.line("<dt>People</dt><dd>%s</dd>", cmp.Or(join(people, ", "), "Everybody"))
	writePlaceholders(s, addresses, placeholders)
	writeCustodians(s, f)
	s.line("<dt>Rooms</dt><dd>%s</dd>", cmp.Or(join(rooms, ", "), "All rooms"))
	writeWithheld(s, f)
	when := cmp.Or(period(f.Since, f.Until), "all that the log had at the export")
	s.line("<dt>Time</dt><dd>%s</dd>%s</dl>", strings.ToUpper(when[:1])+when[1:], f.Culled.choice())
}

// proven says what a check proves, and what it does not, in the formats before Format4.
func (b *Book) proven(s *sheet, f *Facts) {
	item := func(applies bool, text html) {
		if applies {
			s.line("<li>%s</li>", text)
		}
	}
	counted := func(n int, text html) { item(n > 0, markup(text, number(n))) }
	s.line(`<div class="columns"><section class="yes"><h2>What a check proves</h2><ul>`)
	isComplete := !f.Selection || f.Indexed
	item(isComplete && len(f.WithheldRooms) == 0, "<b>Nothing is missing.</b> "+
		"The case has every event of the chosen people, rooms and time that the server has recorded.")
	item(isComplete && len(f.WithheldRooms) > 0, "<b>Only what is withheld is missing.</b> "+
		"The case has every other event of the chosen people, rooms and time that the server has recorded.")
	item(true, "<b>Nothing was added or changed.</b> Each text, author, time and file is as the server recorded it, "+
		"and each message keeps all its versions of that time.")
	item(true, "<b>These pages say the same.</b> The check draws them again from the proven events, "+
		"and compares each character.")
	s.line(`</ul></section><section class="no"><h2>What it does not prove</h2><ul>`)
	item(!isComplete, "<b>That this is all.</b> This case tells nothing of other events, so it cannot show that none "+
		"is missing. Names and removals rest on the server’s signature alone.")
	unprovenIndex(s, f)
	item(true, "<b>Who sat at the keyboard.</b> The server knows accounts, and its own clock.")
	item(true, "<b>That the right things were chosen.</b> Compare the choice above with what you asked for.")
	item(true, "<b>That the server’s owner never signed another history.</b> Only a checkpoint that you kept from "+
		"before, or the signature of a witness, shows that.")
	item(b.imported > 0, "<b>Who wrote imported messages.</b> The log shows only who imported them.")
	b.unprovenCustodians(s, f)
	unprovenWithheld(s, f)
	s.line(`</ul></section></div><h2>Good to know</h2><ul>`)
	item(len(f.People) > 0 && !f.WithConversations,
		"The case has what the chosen people did and wrote. What others answered is not in it.")
	item(f.WithRooms, "The case has what the chosen people did and wrote, and what they received or read. "+
		"A person receives a message by belonging to its room or by being mentioned, and need not have seen it.")
	item(f.WithConversations && !f.WithRooms, "The case has what the chosen people did and wrote, and what "+
		"others wrote in their direct conversations. What others wrote in rooms is not in it.")
	item(true, "Each correction and each withdrawal counts as a message.")
	counted(b.erased, "Messages whose texts were removed before the export: <b>%s</b>. "+
		"Their authors and times are still proven.")
	counted(f.Unheld, "Removed messages of which only the server’s signature says that no legal hold kept them: "+
		"<b>%s</b>.")
	counted(b.imported, "Messages that were imported from another system: <b>%s</b>. "+
		"Within a page they stand at the time of their posting, and the pages are in the order of the import.")
	item(f.ByPosting, "Imported messages were chosen by the time of their posting. "+
		"Only the server’s signature says that no more were imported later.")
	counted(f.ImportedLater, "Messages of this time that were imported after it, and are not in the case: <b>%s</b>.")
	counted(f.CorrectedLater, "Corrections and withdrawals of these messages that came after this time, "+
		"and are not in the case: <b>%s</b>.")
	counted(f.Earlier, "Corrections and withdrawals of messages from before this time: <b>%s</b>.")
	counted(f.FilesRemoved, "Files that were removed before the export: <b>%s</b>.")
	counted(f.FilesElsewhere, "Files that these messages link to, and that are not in the case because they were "+
		"uploaded in other rooms: <b>%s</b>. An export of those rooms has them.")
	counted(f.WithheldOutside, "Events outside of rooms that are withheld, because their texts can name or quote a "+
		"withheld room: <b>%s</b>.")
	counted(f.FilesLacking, "Other files whose contents are not in the case: <b>%s</b>.")
	counted(f.Withheld, "Searches whose words are withheld, because they were also in other rooms: <b>%s</b>.")
	counted(f.Unshown, "Events that the format of the records cannot have, such as changes of settings: <b>%s</b>.")
	counted(f.Vouched, "Events for which only the server’s signature of the case vouches: <b>%s</b>.")
	counted(f.WithoutPath, "Messages that only the index shows to be in the log, because they are next to "+
		"events from before version 0.3: <b>%s</b>.")
	item(true, "What the servers did by themselves outside of rooms is not on these pages.")
	item(!f.Selection, "To show that nothing is missing, the folder <code>proof</code> also tells who did what and "+
		"when in all other rooms, and who their members are.")
	item(!f.Selection && f.Unsalted > 0, markup("It has events from before version 0.3: <b>%s</b>. "+
		"These give away names and topics, and confirm a guess of a message.", number(f.Unsalted)))
	s.line("</ul>")
}

func (b *Book) check(s *sheet, f *Facts) {
	version := map[string]string{Format: "0.3", Format2: "0.4", Format3: "0.5"}[b.format]
	if f.Needs06 {
		version = "0.6"
	}
	if f.Needs07 {
		version = "0.7"
	}
	s.line(`<section id="check"><h2>How to check it</h2><p>Anybody can write a page like this one. ` +
		`Trust it only after this check, which needs no network.</p><ol>`)
	s.line("<li><b>Get the server’s public key</b>, the file <code>pool.vkey</code>, "+
		"from the organisation that runs it, and not together with this case. "+
		"Whoever forges a case can also forge a key that fits it. That is why the key is not in here. "+
		"The key that signed is called %s.</li>",
		markup("<code>%s</code>", f.Key))
	s.line("<li><b>Get the program</b> <code>parley-verify</code>, version %s or later, "+
		"from a source that you trust. It is a part of the open chat server parley.</li>", version)
	s.line("<li><b>Run it</b> with the zip file, or with the folder that you unpacked and " +
		"read:<pre><code>parley-verify --key pool.vkey CASE.zip</code></pre></li>")
	s.line("<li><b>Read its answer.</b> It must begin with the word <code>proven</code>, " +
		"and says what is proven only in part. Otherwise each line names a file and what is wrong with it. " +
		"Keep your own notes outside of the folder, because they count as added files.</li>")
	s.line("</ol></section>")
}
