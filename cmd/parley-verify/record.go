package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/compliance/proof"
	"parley/internal/export/proofcheck"
	"parley/internal/text/plain"
)

// why returns the reason in quotation marks, if there is one.
func why(reason string) string {
	if reason == "" {
		return ""
	}
	return fmt.Sprintf(": %q", reason)
}

// revealed says what the directory reveals about events that are not in its files.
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
		out += fmt.Sprintf(". %d events in this directory are from before format 0.3: "+
			"they have names, topics and reasons as plain text, and hashes that confirm a guess at a message, "+
			"even an erased one", r.Unsalted)
	}
	return out
}

// printRecord prints the technical record of a genuine proof, which follows the verdict.
func printRecord(w io.Writer, r *proof.Report, options proofcheck.Options) {
	if r.Case != nil {
		for _, name := range slices.Sorted(maps.Keys(r.Case.Options)) {
			fmt.Fprintf(w, "option: %s=%q\n", plain.Line(name), r.Case.Options[name])
		}
		for _, group := range r.Case.Groups {
			fmt.Fprintf(w, "selected group: %q, members at the export: %d\n", group.Name, group.Members)
		}
	}
	for _, importer := range slices.Sorted(maps.Keys(r.Said.Imported)) {
		fmt.Fprintf(w, "messages imported by %s: %d\n", plain.Line(string(importer)), r.Said.Imported[importer])
	}
	if r.Case != nil && r.Case.Page != "" { // the page has the rest
		fmt.Fprintln(w, "the conversation pages say what the events say")
		fmt.Fprintf(w, "rooms: %d with %d messages\n", len(r.Rooms), r.Said.Messages)
		fmt.Fprintf(w, "files that users shared: %d with %d bytes, as uploaded\n",
			r.Said.Shared.Files, r.Said.Shared.Bytes)
		fmt.Fprintf(w, "revealed about other events: %s\n", revealed(r))
	} else if r.Wall == nil && r.Supervision == nil {
		details(w, r)
	}
	if said := &r.Said; said.Others+said.Received+said.ReceivedInRooms > 0 {
		fmt.Fprintf(w, "messages by others: %d in direct conversations, %d received or read in rooms, "+
			"%d imported by the selected people\n", said.Received, said.ReceivedInRooms, said.Others)
	}
	// The exporter chooses the root of the index, and an earlier one lacks later imports.
	if r.IsIndexed() && int64(r.Selection.Marker)+1 < r.Checkpoint.Size {
		fmt.Fprintf(w, "not covered: messages that were imported after event %d, where the index ends\n",
			r.Selection.Marker)
	}
	if r.Case == nil && r.Said.Addressed.Events > 0 {
		fmt.Fprintln(w, "not signed: the file recipients, which has their names and mail addresses, "+
			"and who belonged to a room without being in it")
	}
	if r.WallOmitsIndirect {
		fmt.Fprintln(w, "not checked: indirect access and refused attempts, which this older kind of report lacks; "+
			"`parley wall prove` lists them from release 0.5 on")
	}
	if r.Ignored > 0 {
		fmt.Fprintf(w, "not checked: %d files or folders of macOS or Windows, such as .DS_Store and Thumbs.db\n",
			r.Ignored)
	}
	fmt.Fprintf(w, "checkpoint: %s, %d events, root %s\n", r.Checkpoint.Origin, r.Checkpoint.Size, r.Checkpoint.Root)
	for _, x := range r.Rotations {
		by := ""
		if x.By != "" {
			by = fmt.Sprintf(", by %s at %s", x.By, x.At)
		}
		fmt.Fprintf(w, "key replaced: %s by %s%s (event %d)%s\n", x.Old, x.New, by, x.Offset, why(x.Reason))
		if x.RevokedFrom > 0 {
			fmt.Fprintf(w, "key revoked: %s from event %d on. A thief of that key can also replace it: "+
				"get the current key from the pool, and check with it\n", x.Old, x.RevokedFrom)
		}
	}
	if r.Followed {
		fmt.Fprintf(w, "signed with %s, a later key of the pool than the one that was given\n",
			r.Rotations[len(r.Rotations)-1].New)
	}
	if options.Since != nil {
		fmt.Fprintln(w, "the checkpoint continues the earlier one")
	}
	for _, witness := range options.Witnesses {
		fmt.Fprintf(w, "also signed by %s\n", witness.Name())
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
		fmt.Fprintf(w, "locked: until %s or later, as the receipts say. "+
			"Only the bucket can show the locks themselves\n",
			r.LockedUntil.UTC().Format(time.DateOnly))
	}
	said, least := &r.Said, ""
	if r.Proofs > 1 {
		least = "at least "
	}
	if said.Compared {
		fmt.Fprintf(w, "people: %s%d\n", least, said.People)
		if x := said.LeftOut; x.Events > 0 {
			fmt.Fprintf(w, "left out by the filter: %d events, among them %d messages in %s%d rooms\n",
				x.Events, x.Messages, least, x.Rooms)
		}
	} else {
		fmt.Fprintln(w, "not compared: the contents of the files. This proof has the first format, without texts. "+
			"It shows that the files are those that were delivered, "+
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
		fmt.Fprintf(w, "refused by the mail server: %s: %s (event %d)\n",
			plain.Line(x.Name), plain.Line(x.Reason), x.Receipt)
	}
	for _, x := range r.Unreplayed {
		fmt.Fprintf(w, "not checked: the mails of the delivery of events %d to %d, with %d messages, "+
			"which cannot be written again after an erasure\n", x.First, x.Last, x.Messages)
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
		fmt.Fprintf(w, "erased before the files were written: the texts of %d messages. The files do not have them\n",
			said.Erased)
	}
	if said.Lost > 0 {
		fmt.Fprintf(w, "erased after the delivery: the texts of %d messages. "+
			"The files have them as they were delivered, but whether they are as posted cannot be shown\n", said.Lost)
	}
	if r.Case != nil || said.LeftOut.Events > 0 {
		fmt.Fprintf(w, "revealed about other events: %s\n", revealed(r))
	}
	if len(r.Removals)+len(r.Unreplayed) == 0 && said.Erased+said.ErasedOthers+said.LostOthers == 0 {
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
			what += " but those that legal holds or a minimum retention may keep"
		}
		fmt.Fprintf(w, "texts erased: room %s, messages %s, by %s at %s (event %d)\n",
			x.Room, what, x.By, x.At, x.Offset)
	}
}
