package disclosure

import (
	"context"
	"encoding/json"
	"io"
	"slices"

	"parley/compliance"
	"parley/compliance/proof/contents"
	"parley/internal/export/rsmf"
	"parley/log/event"
)

// recipientWriter writes the file recipients of a proof.
type recipientWriter struct {
	out    *json.Encoder
	files  compliance.SharedFiles
	roster *rsmf.Roster // nil in other formats

	audiences map[audienceKey]*toldAudience
	people    map[event.Principal]contents.Recipient // as the reader knows them

	cut           event.Offset // the first event of the present one
	conversations compliance.Conversations
}

type audienceKey struct {
	room     event.RoomID
	imported bool
}

// toldAudience is an audience as the reader knows it.
type toldAudience struct {
	people   []event.Principal
	cut      event.Offset // in which their names were last compared
	accounts int          // how many of that cut's ChangedAccounts there were then
}

func newRecipientWriter(out io.Writer, files compliance.SharedFiles) *recipientWriter {
	return &recipientWriter{out: json.NewEncoder(out), files: files, audiences: map[audienceKey]*toldAudience{},
		people: map[event.Principal]contents.Recipient{}}
}

// write writes the line for the present event of a cut, if it needs one. It returns the files that the line has.
func (w *recipientWriter) write(
	ctx context.Context, settings *event.FeedInfo, cut compliance.Cut, e *event.Envelope,
) (files []compliance.Attachment, err error) {
	if !contents.MayHaveLine(settings, &e.Meta, e.Event) {
		return nil, nil
	}
	line := w.participants(cut, e)
	if !contents.Addressed(e.Event) {
		return nil, w.put(&line)
	}
	if w.cut != cut.First {
		w.cut, w.conversations = cut.First, compliance.Conversations{}
	}
	key := audienceKey{e.Room, e.Kind() == event.KindMessageImported}
	told := w.audiences[key]
	if told == nil {
		told = new(toldAudience)
		w.audiences[key] = told
	}
	r := cut.Recipients(e)
	line.Mentioned = r.Mentioned
	line.Added, line.Removed = r.Since(told.people)
	line.Begins = contents.Lists(settings.Adapter) && w.conversations.Begins(cut, e, r)
	line.People = w.newNames(settings, cut, e.At, slices.Concat(line.Added, r.Mentioned, told.perhapsRenamed(cut, r)))
	*told = toldAudience{r.Audience, cut.First, len(cut.ChangedAccounts())}
	if contents.Attaches(settings) {
		if files, err = cut.Attachments(ctx, w.files, e); err != nil {
			return nil, err
		}
	}
	for i := range files {
		line.Files = append(line.Files, linkedFile(&files[i]))
	}
	return files, w.put(&line)
}

// put writes a line, unless it says nothing.
func (w *recipientWriter) put(line *contents.RecipientLine) error {
	items := len(line.Added) + len(line.Removed) + len(line.Mentioned) + len(line.People) + len(line.Files) +
		len(line.Reactors) + len(line.Readers)
	if items == 0 && !line.Begins && line.Author == "" {
		return nil
	}
	return w.out.Encode(line)
}

// perhapsRenamed returns the people in the present audience whose accounts may have changed since it was told.
func (a *toldAudience) perhapsRenamed(cut compliance.Cut, now compliance.Recipients) (people []event.Principal) {
	if a.cut != cut.First {
		return now.Audience
	}
	for _, person := range cut.ChangedAccounts()[a.accounts:] {
		if _, belongs := slices.BinarySearch(now.Audience, person); belongs {
			people = append(people, person)
		}
	}
	return people
}

// newNames returns those of some people for whom the reader has other names than the files.
func (w *recipientWriter) newNames(
	settings *event.FeedInfo, cut compliance.Cut, at event.Time, people []event.Principal,
) (changed []contents.Recipient) {
	for _, person := range people {
		account, _ := cut.State().User(person)
		now := contents.Recipient{Person: person, Email: account.Info.Email}
		if settings.Adapter != "actiance" {
			now.Name = account.Info.DisplayName
		}
		if w.roster != nil {
			now.ID = unlessAddress(w.roster.ID(person, at), person)
		}
		if known := w.people[person]; known.Name != now.Name || known.Email != now.Email || known.ID != now.ID {
			w.people[person] = now
			changed = append(changed, now)
		}
	}
	return changed
}

func linkedFile(a *compliance.Attachment) contents.LinkedFile {
	f := contents.LinkedFile{State: string(a.State)}
	if a.State == compliance.Attached {
		f.Extension, f.Type, f.Size, f.SHA256 = a.Upload.Extension, a.Upload.Type, a.Upload.Size, a.Upload.SHA256
	}
	return f
}

// address writes the recipients of the present event of a cut, and notes the events that prove its attachments.
func (t *teller) address(ctx context.Context, settings *event.FeedInfo, cut compliance.Cut, e *event.Envelope) error {
	files, err := t.recipients.write(ctx, settings, cut, e)
	for _, f := range files {
		switch f.State {
		case compliance.Attached:
			t.named[f.Evidence] = true
			if settings.Adapter == "smtp" { // the removal explains why the proof lacks these mails
				t.fileRemovals = append(t.fileRemovals, f.RemovedLater)
			}
		case compliance.AttachmentRemoved:
			t.fileRemovals = append(t.fileRemovals, f.Evidence)
		}
	}
	return err
}
