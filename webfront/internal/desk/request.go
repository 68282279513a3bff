package desk

import (
	"context"
	"slices"

	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/log/event"
	"parley/projections/chat/match"
)

// looked notes an administrator whose privileged read may have disclosed the subject. The messages of a listed read,
// and all excerpts, are noted by their MessagesShown.
func (t *tally) looked(ctx context.Context, e *event.Envelope, read *event.AdminRead) error {
	scope := read.Scope()
	if !scope.Covers(t.ID) {
		return nil
	}
	maybe := how{way: Looked, perhaps: true, purpose: read.Purpose, erased: e.Erased, via: credentialOf(read)}
	if scope.InFiles && scope.Messages {
		var err error
		if scope.InFiles, err = t.mayHaveFoundByFile(ctx, &scope, e.Offset); err != nil {
			return err
		}
	}
	if t.Review != nil {
		report, err := t.Review.reportReadBy(read)
		if err != nil || report != nil && report.Room != t.ID {
			return err
		}
		if report != nil && scope.Messages && t.File == "" {
			return t.lookedAtReport(ctx, e, report, maybe)
		}
	}
	switch {
	case scope.File != "":
		t.addDownload(e, scope.File, how{purpose: read.Purpose, via: maybe.via})
	case scope.Files && !scope.Messages: // before format 0.4: a download, or a page of messages
		shown, err := t.listedBy(e)
		if err != nil {
			return err
		}
		if len(shown.Shown) == 0 && (t.wholeRoom() || len(t.files)+len(t.possibleFiles) > 0) {
			t.add(e.By, e.At, maybe)
		}
	case t.File != "":
		if scope.Files && t.uploaded != 0 && (scope.Last == 0 || t.uploaded <= scope.Last) {
			t.add(e.By, e.At, maybe)
		}
	case scope.Messages:
		disclosed := func(v *version) bool { return t.disclosed(ctx, &scope, v) }
		t.got(e, maybe, t.hadMessagesIn(&scope, e.Offset), disclosed)
	}
	return nil
}

// listedBy returns what a privileged read has listed.
func (d *Desk) listedBy(read *event.Envelope) (listed event.MessagesShown, err error) {
	next, err := d.Log.Read(read.Offset+1, 1)
	if err != nil || len(next) == 0 {
		return listed, err
	}
	if v, ok := next[0].Event.(*event.MessagesShown); ok {
		listed = *v
	}
	return listed, nil
}

// hadMessagesIn reports whether the room had a message within the offsets of a scope when a read was recorded.
func (r *room) hadMessagesIn(scope *event.Disclosure, read event.Offset) bool {
	i, _ := slices.BinarySearch(r.all, scope.First)
	return i < len(r.all) && r.all[i] < read && scope.CoversOffset(r.all[i])
}

// disclosed reports whether a version is within the limits of a scope.
func (t *tally) disclosed(ctx context.Context, scope *event.Disclosure, v *version) bool {
	if !scope.CoversMessage(t.known[v.ID]) {
		return false
	}
	if scope.Match == "" {
		return true
	}
	q := event.Query{Text: scope.Words, Match: scope.Match, CaseSensitive: scope.CaseSensitive,
		From: scope.Since, To: scope.Until}
	if v.Erased || q.CaseSensitive || q.Text == "" {
		return t.selects(q, v)
	}
	if scope.InFiles && slices.ContainsFunc(v.Links, func(l event.Link) bool { return l.Kind == event.LinkFile }) {
		q.Text = ""
		return t.selects(q, v)
	}
	isFilter := q.Match != event.MatchBoolean
	return isFilter && t.selects(q, v) ||
		t.selects(event.Query{From: q.From, To: q.To}, v) && t.searchFinds(ctx, q, v)
}

// recordedSearch is what a compiled search depends on.
type recordedSearch struct {
	text      string
	match     event.Match
	withNames bool
}

// searchFinds reports whether the compliance search finds a version by some words. If that is not known, it may.
func (t *tally) searchFinds(ctx context.Context, q event.Query, v *version) bool {
	const maxRemembered = 256
	texts := v.AsRead().Texts(asread.Written)
	key := recordedSearch{q.Text, q.Match, slices.ContainsFunc(texts, compliancequery.MayMention)}
	compiled, known := t.searches[key]
	if !known {
		d := *t.Desk
		if !key.withNames { // looking through all names takes milliseconds
			d.Names = nil
		}
		if t.searches == nil || len(t.searches) == maxRemembered {
			t.searches = map[recordedSearch]*compliancequery.Query{}
		}
		compiled, _ = d.Compile(ctx, q)
		t.searches[key] = compiled
	}
	return compiled == nil || compiled.Size() > 0 && compiled.FindsMessage(v.AsRead())
}

// selects reports whether a query can select a version. If that is erased, any words can.
func (t *tally) selects(q event.Query, v *version) bool {
	if v.Erased {
		q.Text = ""
	}
	people := t.State.People().Find(q.Authors...)
	if slices.Contains(q.Authors, v.By) { // the address may be another person's by now
		people = append(people, event.Tenure{Address: v.By})
	}
	return match.New(q).By(people).ThroughInvisible().Means(v.By, v.At, v.AsRead().Texts(asread.Written)...)
}
