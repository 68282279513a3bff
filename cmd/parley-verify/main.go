// Command parley-verify proves, without a server, that the files of a compliance feed are exactly what the pool
// archived: no event is missing, altered or added, and the events are in the order of the log. The proof covers the log
// from the first event up to a checkpoint that the pool has signed. The command does the same for a directory that
// `parley case export` has written.
//
//	parley-verify --key pool.vkey DIR
//
// DIR is a directory that `parley feed prove` has written; docs/proof.md describes its format. The command writes no
// files. It prints one line for each problem that it finds and exits with 1, or prints what is proven and exits with 0.
// Exit code 2 means a mistake in the command line. If the command finds no problem, but cannot compare everything in
// the files with the log, the first line begins with "proven in part". The exit code is then 0, or 1 with --complete.
//
//	parley-verify cosign --witness witness.key --key pool.vkey --state DIR REQUEST
//
// The subcommand cosign acts as a witness: it signs the checkpoint in REQUEST if the log still begins with what the
// witness last signed. Here DIR is the directory in which the witness stores the last signed checkpoint.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/compliance/proof/witness"
	"parley/internal/written"
	"parley/internal/written/plain"
	"parley/log/event"
)

func main() { os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) }

// run is main with its environment as arguments.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	stdout, stderr = plain.Writer{To: stdout}, plain.Writer{To: stderr} // names and texts in a proof are other people's
	if len(args) > 0 {
		switch args[0] {
		case "cosign":
			return cosign(args[1:], stdin, stdout, stderr)
		case "witness-key":
			return witnessKey(args[1:], stdout, stderr)
		}
	}
	var keys, witnesses []note.Verifier
	flags := newFlags(stderr, "parley-verify", "usage: parley-verify --key FILE [--witness-key FILE ...] [--since FILE] [--from WHEN] [--to WHEN] [--complete] [--quiet] DIR\n"+
		"       parley-verify cosign ...       sign checkpoints as a witness\n       parley-verify witness-key ...  make the key of a witness")
	flags.Func("key", "`FILE` with the pool's public key (pool.vkey); more keys: witnesses that must have signed too", func(name string) error {
		v, err := readKey(name)
		if err != nil && len(keys) > 0 {
			v, err = readWitness(name)
		}
		keys = append(keys, v)
		return err
	})
	flags.Func("witness-key", "`FILE` with the public key of a witness that must have signed too; may be repeated", func(name string) error {
		v, err := readWitness(name)
		witnesses = append(witnesses, v)
		return err
	})
	since := flags.String("since", "", "`FILE` with an earlier checkpoint that you kept: the proof must show that the log continues it")
	from := flags.String("from", "", "the proof must begin at `WHEN` or earlier: an event's offset, a date or a time (RFC 3339)")
	to := flags.String("to", "", "the proof must end at `WHEN` or later: an event's offset, a date (to the end of the day) or a time")
	complete := flags.Bool("complete", false, "exit with 1 also if only a part can be proven, as for files that a template or a program wrote, texts that were erased after their delivery, or a case of only the selected events")
	quiet := flags.Bool("quiet", false, "print only what is wrong")
	if code, done := parse(flags, args); done {
		return code
	}
	if len(keys) == 0 || flags.NArg() != 1 {
		flags.Usage()
		return 2
	}
	var earlier []byte
	if *since != "" {
		text, err := written.File(*since)
		if err != nil {
			fmt.Fprintf(stderr, "parley-verify: read the earlier checkpoint: %v\n", err)
			return 2
		}
		earlier = []byte(text)
	}
	wanted, err := parseSpan(*from, *to)
	if err != nil {
		fmt.Fprintf(stderr, "parley-verify: %v\n", err)
		return 2
	}
	dir := flags.Arg(0)
	if info, err := os.Stat(dir); err != nil {
		fmt.Fprintf(stderr, "parley-verify: %v\n", err)
		return 2
	} else if !info.IsDir() {
		fmt.Fprintf(stderr, "parley-verify: %s is not a directory; give the directory that parley feed prove or parley case export has written\n", dir)
		return 2
	}
	r, err := proof.Verify(os.DirFS(dir), earlier, append(keys, witnesses...)...)
	if err != nil {
		fmt.Fprintf(stdout, "%s could not be read: %v\n", dir, err)
		return 1
	}
	if len(r.Findings) == 0 {
		if err := wanted.check(func(o event.Offset) (event.Time, error) { return proof.TimeOf(os.DirFS(dir), r, o) }); err != nil {
			fmt.Fprintf(stderr, "parley-verify: %v\n", err)
			return 2
		}
		r.Findings = wanted.missing(r)
	}
	if *complete && len(r.Findings) == 0 {
		for _, what := range gaps(r) {
			r.Findings = append(r.Findings, proof.Finding{Where: r.Feed, What: what})
		}
	}
	for _, f := range r.Findings {
		fmt.Fprintln(stdout, plain.Line(f.String()))
	}
	if len(r.Findings) > 0 {
		return 1
	}
	if !*quiet {
		summary(stdout, r, earlier != nil)
		for _, w := range append(keys[1:], witnesses...) {
			fmt.Fprintf(stdout, "also signed by %s\n", w.Name())
		}
	}
	return 0
}

// newFlags returns the options of a command, whose help begins with usage.
func newFlags(stderr io.Writer, name, usage string) *flag.FlagSet {
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() {
		fmt.Fprintln(stderr, usage)
		flags.PrintDefaults()
	}
	return flags
}

// parse reads the options. done says that the command ends, with the exit code. After a mistake parse prints only that,
// because the list of options would hide it.
func parse(flags *flag.FlagSet, args []string) (code int, done bool) {
	usage := flags.Usage
	flags.Usage = func() {}
	defer func() { flags.Usage = usage }()
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		usage()
		return 0, true
	case err != nil:
		fmt.Fprintf(flags.Output(), "%s -h lists the options\n", flags.Name())
		return 2, true
	}
	return 0, false
}

// readWitness reads the key of a witness: the key for cosignatures, or a plain note key.
func readWitness(name string) (note.Verifier, error) {
	text, err := written.File(name)
	if err != nil {
		return nil, err
	}
	if v, err := witness.ParseVerifier(written.Trim(text)); err == nil {
		return v, nil
	}
	return readKey(name)
}

func readKey(name string) (note.Verifier, error) {
	text, err := written.File(name)
	if err != nil {
		return nil, err
	}
	v, err := note.NewVerifier(written.Trim(text))
	if err != nil {
		return nil, fmt.Errorf("%s is not a public key of a pool, such as pool.vkey", name)
	}
	return v, nil
}

// why returns the reason in quotation marks, if there is one.
func why(reason string) string {
	if reason == "" {
		return ""
	}
	return fmt.Sprintf(": %q", reason)
}

// gaps says, in one line each, why the answer to "is everything that was said in the archive?" is not a plain yes.
func gaps(r *proof.Report) (out []string) {
	said := &r.Said
	if r.Selection != nil {
		out = append(out, "it has only the selected events, so it proves what it has, and not that this is all")
	}
	if !said.Compared {
		out = append(out, "the contents of the files were not compared with the log: this proof has the first format, without texts")
	}
	if said.Unread > 0 {
		by := ""
		if said.Unsigned {
			by = "according to proof.json, which nobody has signed, "
		}
		out = append(out, fmt.Sprintf("the contents of %d deliveries were not compared with the log: %s%s", said.Unread, by, said.UnreadWhy))
	}
	if said.Lost > 0 {
		out = append(out, fmt.Sprintf("the texts of %d messages were erased from the log after the delivery, so nothing is left to compare those in the files with", said.Lost))
	}
	if said.LostOthers > 0 {
		out = append(out, fmt.Sprintf("the texts of %d events that are no messages, such as topics and searches, were erased from the log after the delivery, so nothing is left to compare those in the files with", said.LostOthers))
	}
	if said.Omitted > 0 {
		out = append(out, fmt.Sprintf("%d imported messages are missing, which earlier versions did not archive", said.Omitted))
	}
	if n := said.Shared.Filtered; n > 0 {
		out = append(out, fmt.Sprintf("the archive lacks the contents of %d files that messages link to: the feed has files=true, but its kinds leave out file_uploaded", n))
	}
	if n := said.Shared.Unselected; n > 0 {
		out = append(out, fmt.Sprintf("it lacks the contents of %d files that its messages link to: before format 0.3 a case has only those whose uploads it selects", n))
	}
	if n := len(r.Refused); n > 0 {
		out = append(out, fmt.Sprintf("the archive lacks %d mails, which its server refused for good", n))
	}
	return out
}

// verdict is the first line of the summary: what is proven, and what the feed was to archive.
func verdict(r *proof.Report) string {
	var b strings.Builder
	open := gaps(r)
	b.WriteString("proven")
	if len(open) > 0 {
		b.WriteString(" in part")
	}
	what, others := "feed "+r.Feed, ""
	if r.Case != nil {
		what = "case as " + r.Said.Adapter
		for i, name := range slices.Sorted(maps.Keys(r.Case.Options)) {
			what += fmt.Sprintf("%s %s=%q", []string{" with", " and"}[min(i, 1)], name, r.Case.Options[name])
		}
		if n := r.Said.Others; n > 0 {
			others += fmt.Sprintf("; %d messages are by others, and these people have imported them", n)
		}
		if x := r.Said.Unshown; len(x) > 0 {
			others += fmt.Sprintf("; not in this format: %s. csv and jsonl have them", x)
		}
		if n := r.Said.Earlier; n > 0 {
			others += fmt.Sprintf("; %d messages replace or withdraw others that were posted before this time, so these are not in the case", n)
		}
	}
	texts, lacks := "every text as it was posted", ""
	if x := r.Said.Lacks; len(x) > 0 {
		texts, lacks = "the texts of messages as they were posted", fmt.Sprintf("; the files lack what their format, or its earlier form, cannot have: %s", x)
		others = lacks + others
	}
	if n := r.Said.Erased; n > 0 {
		texts += fmt.Sprintf(" except for %d messages whose texts were erased before and are not in the files", n)
	}
	if n := r.Said.LeftOut.Moved; n > 0 {
		others += fmt.Sprintf("; %d messages in these rooms are left out, because the rooms were in another category then", n)
	}
	for _, by := range slices.Sorted(maps.Keys(r.Said.Imported)) {
		others += fmt.Sprintf("; %d messages were imported by %s, and the log does not show who wrote them", r.Said.Imported[by], by)
	}
	if n := r.Said.ErasedOthers; n > 0 {
		others += fmt.Sprintf("; the texts of %d other events, such as topics and searches, were erased before and are not in the files", n)
	}
	if n := r.Said.Withheld; n > 0 {
		others += fmt.Sprintf("; %d searches were also in other rooms, so their words are withheld, and marked as erased in the files", n)
	}
	if n := r.Said.Unheld; n > 0 {
		others += fmt.Sprintf("; only the pool's signature says that no legal hold kept %d of the erased messages", n)
	}
	switch x := r.Selection; {
	case x == nil:
		fmt.Fprintf(&b, ": %s, events %d to %d, %s to %s", what, r.First, r.Last, r.From, r.To)
	case x.Events == 0:
		fmt.Fprintf(&b, ": %s, no events", what)
	default:
		fmt.Fprintf(&b, ": %s, %d events, %s to %s", what, x.Events, r.From, r.To)
	}
	missing := "nothing missing"
	for i, x := range r.Said.Selected {
		switch {
		case i > 0:
			fmt.Fprintf(&b, "; from event %d on ", x.From)
		case x.Only != "":
			b.WriteString(", ")
		}
		switch {
		case x.Only != "":
			b.WriteString("only " + x.Only)
			missing = "nothing missing that this filter selects"
		case i > 0:
			b.WriteString("everything")
		}
	}
	if r.Selection != nil {
		return b.String() + ": nothing added, " + texts + ", order exact, but " + strings.Join(open, ", and ") + vouched(r.Selection) + others + unshared(r)
	}
	if len(open) > 0 {
		return b.String() + ": every file is there and as it was delivered, but " + strings.Join(open, ", and ") + lacks + unshared(r) + later(r) + corrected(r) + outside(r)
	}
	return b.String() + ": " + missing + ", nothing added, " + texts + ", order exact" + others + unshared(r) + later(r) + corrected(r) + outside(r)
}

// vouched says what rests only on the signature of a case that has nothing but the selected events.
func vouched(x *proof.Selection) string {
	const names = "; only the pool's signature of the case vouches for names, and for which texts and files were removed"
	if x.Vouched == 0 {
		return names
	}
	return names + fmt.Sprintf(", and that %d of the events are in the log: their paths in the signed tree would give events from before format 0.3 away", x.Vouched)
}

// revealed says what the directory tells of events that are not in its files.
func revealed(r *proof.Report) string {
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

// later says which messages somebody may miss in a case, because they were posted in its time.
func later(r *proof.Report) string {
	if c := r.Case; c != nil && c.ByPosting {
		out := "; it has imported messages by the time of their posting"
		if c.Since != 0 {
			out += ", from " + c.Since.String()
		}
		if c.Until != 0 {
			out += ", until " + c.Until.String()
		}
		if r.Selection == nil && int64(r.Last) < r.Checkpoint.Size {
			out += fmt.Sprintf("; only the pool's signature says that none of them was imported after event %d", r.Last)
		}
		return out
	}
	if r.Case == nil || r.Case.Later == nil {
		return ""
	}
	l := r.Case.Later
	return fmt.Sprintf("; %d messages that were posted in this time were imported later, from %s to %s, so they are not in the case", l.Messages, l.First, l.Last)
}

// corrected says which messages of a case have newer versions.
func corrected(r *proof.Report) string {
	if r.Case == nil || r.Case.Newer == nil {
		return ""
	}
	l := r.Case.Newer
	return fmt.Sprintf("; %d messages were corrected or withdrawn by their authors after this time, from %s to %s, and the case does not have that", l.Messages, l.First, l.Last)
}

// outside says which earlier events the proof of a feed may lack without a sign of it. The pool signs that a case has them all.
func outside(r *proof.Report) string {
	if !r.Said.Compared || r.Case != nil || r.First == 1 {
		return ""
	}
	return fmt.Sprintf("; not proven: that the file context has all names, categories, sessions and settings of the feed from before event %d", r.First)
}

// unshared says which contents of shared files a case lacks.
func unshared(r *proof.Report) (out string) {
	if r.Case == nil {
		return ""
	}
	if n := r.Said.Shared.Without; n > 0 {
		out += fmt.Sprintf("; without the contents of %d shared files, which need the option files=true", n)
	}
	if n := r.Said.Shared.Removed; n > 0 {
		out += fmt.Sprintf("; without the contents of %d shared files, which were removed before the export", n)
	}
	if n := r.Said.Shared.Foreign; n > 0 {
		out += fmt.Sprintf("; without the contents of %d shared files that messages link to, and that were not uploaded in their rooms", n)
	}
	return out
}

// summary prints what is proven, for the auditor's records.
func summary(w io.Writer, r *proof.Report, continues bool) {
	posts := 0
	for _, m := range r.Rooms {
		posts += m.Posts
	}
	fmt.Fprintln(w, verdict(r))
	delivered := ", as delivered"
	if r.Case != nil {
		delivered = ""
	}
	fmt.Fprintf(w, "files: %d with %d bytes%s\n", r.Files, r.Bytes, delivered)
	said := &r.Said
	if said.Compared {
		fmt.Fprintf(w, "people: %d\n", said.People)
		if x := said.LeftOut; x.Events > 0 {
			fmt.Fprintf(w, "left out by the filter: %d events, among them %d messages in %d rooms\n", x.Events, x.Messages, x.Rooms)
		}
	} else {
		fmt.Fprintln(w, "not compared: the contents of the files. This proof has the first format, without texts. It shows that the files are those that were delivered, "+
			"but not that they have every message, nor whether the feed had a filter")
	}
	if x := said.Shared; x.Files > 0 {
		fmt.Fprintf(w, "files that users shared: %d with %d bytes, as uploaded\n", x.Files, x.Bytes)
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
			what += " but those that legal holds may keep"
		}
		fmt.Fprintf(w, "texts erased: room %s, messages %s, by %s at %s (event %d)\n", x.Room, what, x.By, x.At, x.Offset)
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
