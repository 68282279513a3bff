package main

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"parley/compliance/proof"
	verdicts "parley/internal/export/verdict"
	"parley/internal/text/plain"
)

// why returns the reason in quotation marks, if there is one.
func why(reason string) string {
	if reason == "" {
		return ""
	}
	return fmt.Sprintf(": %q", reason)
}

// gaps says, in one line each, why the answer to "is everything that was said in the archive?" is not a plain yes.
func gaps(r *proof.Report) []string {
	v := r.Verdict()
	return v.PartialLines()
}

// statement is what is proven, in clauses.
type statement struct {
	word    string   // "proven" or "proven in part"
	what    string   // the feed or the case
	options string   // of a case
	when    string   // its events
	filters []string // what was to be archived, from which event on
	proven  string
	but     []string // why it is proven only in part
	notes   []string
}

// verdict is the statement on one line, as programs read it.
func verdict(r *proof.Report) string {
	s := state(r)
	line := s.word + ": " + s.what + s.options + ", " + s.when
	for _, f := range s.filters {
		if strings.HasPrefix(f, "only ") {
			line += ", " + f
		} else {
			line += "; " + f
		}
	}
	line += ": " + s.proven
	if len(s.but) > 0 {
		line += ", but " + strings.Join(s.but, ", and ")
	}
	return strings.Join(append([]string{line}, s.notes...), "; ")
}

var (
	fraction = regexp.MustCompile(`(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)\.\d{9}Z`)
	guid     = regexp.MustCompile(`" \([0-9a-f-]{36}\)`)
)

// inLines is the statement for people: a short line for each clause, without GUIDs and fractions of seconds.
func inLines(r *proof.Report) string {
	const width = 100
	s := state(r)
	clauses := slices.Concat([]string{s.when}, s.filters, strings.SplitAfterN(s.proven, "nothing added, ", 2))
	if paged(r) {
		clauses = append(clauses, "the page says what the events say")
	}
	for _, gap := range s.but {
		clauses = append(clauses, "but "+gap)
	}
	out := plain.Line(s.word + ": " + s.what + s.options)
	for _, c := range append(clauses, s.notes...) {
		line := " "
		for word := range strings.FieldsSeq(plain.Line(guid.ReplaceAllString(fraction.ReplaceAllString(strings.TrimSuffix(c, ", "), "$1 $2 UTC"), `"`))) {
			if len(line)+len(word) >= width && len(line) > 3 {
				out, line = out+"\n"+line, "   "
			}
			line += " " + word
		}
		out += "\n" + line
	}
	return out
}

// paged reports whether a case has a page.
func paged(r *proof.Report) bool { return r.Case != nil && r.Case.Page != "" }

// state says what is proven, and what the feed was to archive.
func state(r *proof.Report) statement {
	s := statement{word: "proven", what: "feed " + r.Feed, but: gaps(r)}
	if len(s.but) > 0 {
		s.word += " in part"
	}
	if r.Case != nil {
		s.what = "case as " + r.Said.Adapter
		for i, name := range slices.Sorted(maps.Keys(r.Case.Options)) {
			s.options += fmt.Sprintf("%s %s=%q", []string{" with", " and"}[min(i, 1)], name, r.Case.Options[name])
		}
	}
	switch x := r.Selection; {
	case x == nil:
		s.when = fmt.Sprintf("events %d to %d, %s to %s", r.First, r.Last, r.From, r.To)
	case x.Indexed:
		s.when = fmt.Sprintf("%d of the events %d to %d, %s", x.Events, r.First, r.Last, coveredTime(r))
	case x.Events == 0:
		s.when = "no events"
	default:
		s.when = fmt.Sprintf("%d events, %s to %s", x.Events, r.From, r.To)
	}
	missing := "nothing missing"
	for i, x := range r.Said.Selected {
		only := "everything"
		if x.Only != "" {
			only, missing = "only "+x.Only, "nothing missing that this filter selects"
		}
		if i > 0 {
			s.filters = append(s.filters, fmt.Sprintf("from event %d on %s", x.From, only))
		} else if x.Only != "" {
			s.filters = append(s.filters, only)
		}
	}
	if withheld := append(culledClauses(r), withheldClauses(r)...); len(withheld) > 0 {
		s.filters, missing = append(s.filters, withheld...), strings.Replace(missing, "nothing", "nothing else", 1)
	}
	texts := "every text as it was posted"
	var lacks notes
	if x := r.Said.Lacks; len(x) > 0 {
		texts, lacks = "the texts of messages as they were posted", notes{fmt.Sprintf("the files lack what their format, or its earlier form, cannot have: %s", x)}
	}
	if n := r.Said.Erased; n == 1 {
		texts += " except for 1 message whose text was erased before and is not in the files"
	} else if n > 0 {
		texts += fmt.Sprintf(" except for %d messages whose texts were erased before and are not in the files", n)
	}
	s.proven = "nothing added, " + texts + ", order exact"
	v := r.Verdict()
	lost := len(slices.DeleteFunc(v.Gaps, func(gap verdicts.Gap) bool { return !gap.IsLoss() }))
	if lost == 0 && (r.Selection == nil || r.IsIndexed()) {
		s.proven = missing + ", " + s.proven
	}
	switch {
	case r.IsIndexed():
		s.notes = slices.Concat(indexNotes(r), lacks, others(r), unshared(r), around(r))
	case r.Selection != nil:
		s.notes = slices.Concat(notes{vouched(r.Selection)}, lacks, others(r), unshared(r))
	case len(s.but) > lost:
		s.proven, s.notes = "every file is there and as it was delivered", slices.Concat(lacks, unshared(r), around(r))
	default:
		s.notes = slices.Concat(lacks, others(r), unshared(r), around(r))
	}
	if x := r.Retired; x.Last != 0 {
		s.notes = append(s.notes, fmt.Sprintf("the deliveries up to event %d, made until %s, may be deleted: "+
			"%s retired them at %s (event %d)", x.Last, x.Until, x.By, x.At, x.Offset))
	}
	s.notes = append(s.notes, custodianNotes(r)...)
	s.notes = append(s.notes, recipientNotes(r)...)
	return s
}

// culledClauses says which single messages a case does not produce.
func culledClauses(r *proof.Report) (out notes) {
	if r.Case == nil || r.Case.Culling == nil {
		return nil
	}
	if terms := r.Case.Culling.Terms; terms != "" {
		out = append(out, fmt.Sprintf("listed without their texts: %s, of which only the pool's signature says that "+
			"they lack the terms %q", plain.Count(r.Said.Listed, "message"), terms))
	}
	if n := r.Said.WithheldMessages; n > 0 {
		out = append(out, fmt.Sprintf("withheld: %s, which the privilege log names", plain.Count(n, "message")))
	}
	out.count(r.Said.Sealed, "withheld: the content of %d other events, which can quote or describe such messages")
	return out
}

// withheldClauses says what a case leaves out although it selects it.
func withheldClauses(r *proof.Report) (out notes) {
	if r.Case == nil {
		return nil
	}
	source := "counted from the events"
	if r.Selection != nil {
		source = "as only the pool's signature says"
	}
	for _, withheld := range r.Case.Withheld {
		out = append(out, fmt.Sprintf("withheld: %s, %s", withheld, source))
	}
	out.count(r.Said.WithheldOutside, "withheld: %d events outside rooms, whose texts can name or quote such a room")
	if r.Case.WithoutMatches {
		out = append(out, "not selected: the kinds of events that can reveal a content policy or its matches")
	}
	if kinds := r.Case.OmittedKinds; len(kinds) > 0 {
		out = append(out, fmt.Sprintf("not selected, because they can reveal other rooms, withheld texts, legal holds "+
			"or supervision: events of the kinds %q", kinds))
	}
	out.count(len(r.Case.SealedPurges), "withheld: why %d erasures spared some messages")
	return out
}

// recipientNotes says what only the pool says about recipients, and which files are named but not attached.
func recipientNotes(r *proof.Report) (out notes) {
	count := r.Said.Addressed
	if count.Events == 0 {
		return nil
	}
	if r.Said.Adapter == "rsmf" {
		out = append(out, "only the pool's signature says which addresses are one participant, and who only read")
	}
	const offline = "who belonged to a room without being in it, and the names and mail addresses of recipients"
	switch {
	case r.Selection != nil:
		out = append(out, "only the pool's signature says who the recipients are, and which files are attached")
	case r.Case != nil:
		out = append(out, "only the pool's signature says "+offline)
	default:
		out = append(out, "only the file recipients, which the pool wrote and nobody has signed, says "+offline)
	}
	out.count(count.FewerDirect, "%d messages in direct conversations are not addressed to every member")
	out.count(count.Removed, "%d linked files are only named, because they were removed before")
	out.count(count.Foreign, "%d linked files are only named, because they were not uploaded in their rooms")
	return out
}

// custodianNotes says whom a case leaves out, and what only the pool's signature says about its people, rooms and
// files.
func custodianNotes(r *proof.Report) (out notes) {
	if r.Case == nil {
		return nil
	}
	const signed = "only the pool's signature says "
	out.count(r.Said.Received, "%d messages are by others, in the direct conversations of these people")
	mayBeInEarlierForm := !r.Case.WithRooms && len(r.Case.ImportedConversations) == 0
	if mayBeInEarlierForm && r.Said.UnlistedImports > 0 {
		out.count(r.Said.UnlistedImports, "%d imported rooms may be direct messages from Slack, of these people "+
			"or of others; if this case was exported by parley 0.4 or with --earlier-form, "+
			"it lacks what others wrote to these people there")
	} else if r.Case.WithConversations && len(r.Case.Conversations) == 0 && r.Selection == nil {
		out = append(out, "nobody wrote in a direct conversation of these people, in these rooms and this time")
	}
	out.count(r.Said.UnknownConversations, signed+"that these people were not in %d other imported direct "+
		"conversations, of which the log does not name every member")
	out.count(len(r.Case.ImportedConversations),
		signed+"which imported rooms were direct conversations of these people (%d)")
	out.count(len(r.Case.ImportedDirect), signed+"which imported rooms have the type direct in the files (%d)")
	out.count(len(r.Case.Restored), signed+"which rooms were restored, and are shown as several conversations (%d)")
	out.count(len(r.Case.Hidden), signed+"which messages were hidden from users (%d, see hidden in proof.json)")
	out.count(r.Case.FilesElsewhere, signed+"that %d linked files are missing because they belong to other rooms")
	out.count(r.Said.ReceivedInRooms, "%d messages are by others, and these people received or read them in rooms")
	if r.Case.WithRooms {
		out = append(out, signed+"which messages these people received")
	}
	if r.Case.WithRooms && r.Selection == nil {
		out = append(out, "no message is missing that these events show them to have read, or to have got while "+
			"connected to its room")
	}
	for _, group := range r.Case.Groups {
		out = append(out, fmt.Sprintf(signed+"that %d of these people were the members of group %q at the export",
			group.Members, group.Name))
	}
	for _, owner := range r.Case.EarlierOwners {
		note := fmt.Sprintf("left out: an earlier owner of %q", owner.Had)
		if owner.Until != 0 {
			note += ", until " + owner.Until.String()
		}
		out = append(out, note)
	}
	if len(r.Case.Authors) > 0 {
		out = append(out, signed+"which addresses belong to one author")
	}
	return out
}

// notes collects clauses.
type notes []string

// count adds a clause with a number, unless that is 0.
func (l *notes) count(n int, format string, more ...any) {
	if n > 0 {
		*l = append(*l, fmt.Sprintf(format, append([]any{n}, more...)...))
	}
}

// others says what a reader may not expect of the selected events.
func others(r *proof.Report) (out notes) {
	said := &r.Said
	out.count(said.Others, "%d messages are by others, and these people have imported them")
	if x := said.Unshown; len(x) > 0 {
		out = append(out, fmt.Sprintf("not in this format: %s. csv and jsonl have them", x.Events()))
	}
	out.count(said.Earlier, "%d messages replace or withdraw others that were posted before this time, so these are not in the case")
	out.count(said.LeftOut.Moved, "%d messages in these rooms are left out, because the rooms were in another category then")
	for _, by := range slices.Sorted(maps.Keys(said.Imported)) {
		out.count(said.Imported[by], "%d messages were imported by %s, and the log does not show who wrote them", by)
	}
	out.count(said.ErasedOthers, "the texts of %d other events, such as topics and searches, were erased before and are not in the files")
	out.count(said.Withheld, "%d searches were also in other rooms, so their words are withheld, and marked as erased in the files")
	out.count(said.Unheld, "only the pool's signature says that no legal hold kept %d of the erased messages")
	return out
}

// coveredTime says of which time a case with an index has all selected events.
func coveredTime(r *proof.Report) string {
	from, until := "from the start of the log", "before "+r.After.String()
	if r.Case.Since != 0 {
		from = "from " + r.Case.Since.String()
	}
	if r.Case.Until != 0 && r.Case.Until < r.After {
		until = r.Case.Until.String()
	}
	return from + " to " + until
}

// indexNotes says what the receiver of a case with an index relies on.
func indexNotes(r *proof.Report) notes {
	out := notes{fmt.Sprintf("that nothing is missing rests on the index of the log that the pool committed in event "+
		"%d, which `parley log verify` checks", r.Selection.Committed)}
	out.count(r.Selection.WithoutPath, "so does the content of %d messages, whose paths in the signed tree would give "+
		"events from before format 0.3 away")
	// The exporter chooses the root, and an earlier one lacks later imports.
	if marker := r.Selection.Marker; int64(marker)+1 < r.Checkpoint.Size {
		out = append(out, fmt.Sprintf("not covered: messages that were imported after event %d, where that index "+
			"ends; the signed log has %d events", marker, r.Checkpoint.Size))
	}
	if len(r.Case.Rooms) > 0 {
		out = append(out, "not covered: searches in several rooms at once")
	} else if len(r.Case.Withheld) > 0 {
		out = append(out, "not covered: searches, because any of them can also have been in a withheld room")
	}
	if r.Case.WithConversations {
		out = append(out, "only the pool's signature says that no imported direct conversation is missing")
	}
	return append(out, vouched(r.Selection))
}

// vouched says what rests only on the signature of a case that has nothing but the selected events.
func vouched(x *proof.Selection) string {
	const names = "only the pool's signature of the case vouches for names, and for which texts and files were removed"
	if x.Vouched == 0 {
		return names
	}
	if x.Indexed {
		return names + fmt.Sprintf(", and for the content of %d events from before format 0.3, of which the index "+
			"proves the place, time, kind, room and author", x.Vouched)
	}
	return names + fmt.Sprintf(", and that %d of the events are in the log: their paths in the signed tree would give events from before format 0.3 away", x.Vouched)
}

// revealed says what the directory tells of events that are not in its files.
func revealed(r *proof.Report) string {
	if r.IsIndexed() {
		return "how many there were, and a few offsets and times, but no other room, person or text"
	}
	if r.Selection != nil {
		return "none. Offsets and ids of messages show how many there were"
	}
	out := "who did what, when and in which room"
	if r.Said.Described {
		out += "; the topics of the rooms that the files describe"
	}
	if r.Unsalted > 0 {
		out += fmt.Sprintf(". %d events in this directory are from before format 0.3: they have names, topics and reasons as plain text, and hashes that confirm a guess of a message, also of an erased one", r.Unsalted)
	}
	return out
}

// around says what somebody may miss from outside of the range: in a case, later imports and corrections of its messages; in the proof
// of a feed, earlier events that it may lack without a sign of it. The pool signs that a case has them all.
func around(r *proof.Report) (out notes) {
	c := r.Case
	if c == nil {
		if r.Proofs > 1 {
			out = append(out, fmt.Sprintf("not proven: that the file context of each of the %d proofs has all names, categories, sessions and settings of the feed from before it", r.Proofs))
		} else if r.Said.Compared && r.First != 1 {
			out = append(out, fmt.Sprintf("not proven: that the file context has all names, categories, sessions and settings of the feed from before event %d", r.First))
		}
		return out
	}
	if c.ByPosting {
		period := "it has imported messages by the time of their posting"
		if c.Since != 0 {
			period += ", from " + c.Since.String()
		}
		if c.Until != 0 {
			period += ", until " + c.Until.String()
		}
		if out = append(out, period); int64(r.Last) < r.Checkpoint.Size && !r.IsIndexed() {
			out = append(out, fmt.Sprintf("only the pool's signature says that none of them was imported after event %d", r.Last))
		}
	} else if l := c.Later; l != nil {
		out.count(l.Messages, "%d messages that were posted in this time were imported later, from %s to %s, so they are not in the case", l.First, l.Last)
	}
	if l := c.Newer; l != nil {
		out.count(l.Messages, "%d messages were corrected or withdrawn by their authors after this time, from %s to %s, and the case does not have that", l.First, l.Last)
	}
	return out
}

// unshared says which contents of shared files a case lacks.
func unshared(r *proof.Report) (out notes) {
	if x := r.Said.Shared; r.Case != nil {
		out.count(x.Without, "without the contents of %d shared files, which need the option files=true")
		out.count(x.Removed, "without the contents of %d shared files, which were removed before the export")
		out.count(x.Foreign, "without the contents of %d shared files that messages link to, and that were not uploaded in their rooms")
	}
	return out
}

// summary prints what follows the verdict, for the auditor's records.
func summary(w io.Writer, r *proof.Report, continues bool) {
	for _, gap := range r.Verdict().Gaps {
		switch {
		case gap.Kind == verdicts.TrialCopy:
			fmt.Fprintf(w, "trial copy: %s\n", gap.Text)
		case r.Supervision != nil && gap.Partial && !slices.Contains(r.Supervision.Gaps, gap.Line) &&
			!slices.Contains(r.Supervision.Gaps, gap.Text):
			fmt.Fprintf(w, "not covered: %s\n", gap.Text)
		}
	}
	if paged(r) { // the page has the rest
		fmt.Fprintf(w, "rooms: %d with %d messages\n", len(r.Rooms), r.Said.Messages)
		fmt.Fprintf(w, "files that users shared: %d with %d bytes, as uploaded\n", r.Said.Shared.Files, r.Said.Shared.Bytes)
		fmt.Fprintf(w, "told of other events: %s\n", revealed(r))
	} else if r.Wall == nil && r.Supervision == nil {
		details(w, r)
	}
	if r.WallOmitsIndirect { // a later pool still writes such a report if it is asked to
		fmt.Fprintln(w, "not checked: indirect access and refused attempts, which this older kind of report lacks; "+
			"`parley wall prove` lists them from release 0.5 on")
	}
	if r.Ignored > 0 {
		fmt.Fprintf(w, "not checked: %d files or folders of macOS or Windows, such as .DS_Store and Thumbs.db\n", r.Ignored)
	}
	fmt.Fprintf(w, "checkpoint: %s, %d events, root %s\n", r.Checkpoint.Origin, r.Checkpoint.Size, r.Checkpoint.Root)
	for _, x := range r.Rotations {
		by := ""
		if x.By != "" {
			by = fmt.Sprintf(", by %s at %s", x.By, x.At)
		}
		fmt.Fprintf(w, "key replaced: %s by %s%s (event %d)%s\n", x.Old, x.New, by, x.Offset, why(x.Reason))
		if x.RevokedFrom > 0 {
			fmt.Fprintf(w, "key revoked: %s from event %d on. A thief of that key can also replace it: get the current key from the pool, and check with it\n", x.Old, x.RevokedFrom)
		}
	}
	if r.Followed {
		fmt.Fprintf(w, "signed with %s, a later key of the pool than the one that was given\n", r.Rotations[len(r.Rotations)-1].New)
	}
	if continues {
		fmt.Fprintln(w, "the checkpoint continues the earlier one")
	}
}

// details prints what the files have.
func details(w io.Writer, r *proof.Report) {
	posts := 0
	for _, m := range r.Rooms {
		posts += m.Posts
	}
	delivered := ", as delivered"
	if r.Case != nil {
		delivered = ""
	}
	fmt.Fprintf(w, "files: %d with %d bytes%s\n", r.Files, r.Bytes, delivered)
	if r.LockedUntil != 0 {
		fmt.Fprintf(w, "locked: until %s or later, as the receipts say. Only the bucket can show the locks themselves\n", r.LockedUntil.UTC().Format(time.DateOnly))
	}
	said, least := &r.Said, ""
	if r.Proofs > 1 {
		least = "at least "
	}
	if said.Compared {
		fmt.Fprintf(w, "people: %s%d\n", least, said.People)
		if x := said.LeftOut; x.Events > 0 {
			fmt.Fprintf(w, "left out by the filter: %d events, among them %d messages in %s%d rooms\n", x.Events, x.Messages, least, x.Rooms)
		}
	} else {
		fmt.Fprintln(w, "not compared: the contents of the files. This proof has the first format, without texts. It shows that the files are those that were delivered, "+
			"but not that they have every message, nor whether the feed had a filter")
	}
	if x := said.Shared; x.Files > 0 {
		fmt.Fprintf(w, "files that users shared: %d with %d bytes, as uploaded\n", x.Files, x.Bytes)
	}
	if n := said.Addressed.Attached; n > 0 {
		fmt.Fprintf(w, "attachments: %d, as uploaded\n", n)
	}
	if n := said.Shared.Without; n > 0 {
		fmt.Fprintf(w, "files that users shared: %d, without their contents, which need the option files=true\n", n)
	}
	if n := said.Shared.Removed; n > 0 {
		fmt.Fprintf(w, "files that users shared and that were removed before the delivery: %d\n", n)
	}
	for _, x := range r.Refused {
		fmt.Fprintf(w, "refused by the mail server: %s: %s (event %d)\n", plain.Line(x.Name), plain.Line(x.Reason), x.Receipt)
	}
	fmt.Fprintf(w, "rooms: %d with %d messages\n", len(r.Rooms), posts)
	for _, m := range r.Rooms {
		name := ""
		if m.Name != "" {
			name = fmt.Sprintf(" %q", m.Name)
		}
		fmt.Fprintf(w, "  %s%s: %d events, %d messages\n", m.ID, name, m.Events, m.Posts)
	}
	if said.Erased > 0 {
		fmt.Fprintf(w, "erased before the files were written: the texts of %d messages. The files do not have them\n", said.Erased)
	}
	if said.Lost > 0 {
		fmt.Fprintf(w, "erased after the delivery: the texts of %d messages. The files have them as they were delivered, but whether they are as posted cannot be shown\n", said.Lost)
	}
	if r.Case != nil || said.LeftOut.Events > 0 {
		fmt.Fprintf(w, "told of other events: %s\n", revealed(r))
	}
	if len(r.Removals) == 0 && said.Erased+said.ErasedOthers+said.LostOthers == 0 {
		fmt.Fprintln(w, "texts erased: these events record none")
	}
	for _, x := range r.Removals {
		what := fmt.Sprintf("all up to %s", x.Until)
		if len(x.Messages) > 0 {
			var ids []string
			for _, m := range x.Messages {
				ids = append(ids, fmt.Sprintf("%d (event %d)", m.MessageID, m.Offset))
			}
			what = strings.Join(ids, ", ")
		}
		if p := x.Purged; p != nil {
			what = p.Text()
		}
		if x.Sealed {
			what += " but those that legal holds or a shortest retention may keep"
		}
		fmt.Fprintf(w, "texts erased: room %s, messages %s, by %s at %s (event %d)\n", x.Room, what, x.By, x.At, x.Offset)
	}
}
