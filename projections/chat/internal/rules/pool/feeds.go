package pool

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/feeds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of a feed's configuration.
const (
	MaxFeeds       = 100
	MaxEvery       = 30 * 24 * 3600 * 1_000_000_000 // 30 days in nanoseconds, as in Microsoft's server
	MaxCutEvents   = 100_000
	MaxTemplate    = 64 << 10 // bytes
	maxFeedOptions = 64
	maxOptionValue = 4096 // bytes
	maxFeedFilter  = 10_000
	MaxRefused     = 1000 // files in a receipt
)

// SetFeed creates a feed or replaces its configuration. From is the first event that a new feed delivers, 0 for the first
// event of the log; an existing feed continues where it is, and From must be 0. Revision 0 skips the check for a concurrent
// change. The caller checks whether the adapter can do what Info asks: the rules know no adapters.
type SetFeed struct {
	Feed     string         `wire:"1"`
	Info     event.FeedInfo `wire:"2"`
	From     event.Offset   `wire:"3"`
	Create   bool           `wire:"4"` // fail if the feed exists
	Revision event.Offset   `wire:"5"`
}

// RemoveFeed ends a feed. If it is set again it continues where it ended.
type RemoveFeed struct {
	Feed string `wire:"1"`
}

// PauseFeed stops a feed until it is resumed.
type PauseFeed struct {
	Feed, Reason string `wire:"1,2"`
}

// ResumeFeed ends a pause.
type ResumeFeed struct {
	Feed string `wire:"1"`
}

// ReleaseFeed lets the pool purge and erase what the target of a feed has refused for good. Mails must be their number, so
// that none is given up of which the caller does not know.
type ReleaseFeed struct {
	Feed   string `wire:"1"`
	Mails  uint64 `wire:"2"`
	Reason string `wire:"3"`
}

// ClaimFeed makes Origin.Node the owner of a feed. Result.Epoch is its fencing epoch.
type ClaimFeed struct {
	Feed string `wire:"1"`
}

// CutFeed fixes the next range that a feed delivers. First must follow the last receipt. If a cut is open it stays:
// Result.First and Result.Last are the range to deliver.
type CutFeed struct {
	Feed  string       `wire:"1"`
	Epoch uint64       `wire:"2"`
	First event.Offset `wire:"3"`
	Last  event.Offset `wire:"4"`
}

// ShrinkCut makes the open cut of a feed smaller, for a target that cannot take it as it is. The events that are no longer in
// it come with the next cuts. The smaller cut has the present settings of the feed.
type ShrinkCut struct {
	Feed      string `wire:"1"`
	MaxEvents uint64 `wire:"2"` // in the cut then
}

// ReceiptFeed records that the range of the open cut is delivered.
type ReceiptFeed struct {
	Receipt event.FeedReceipt `wire:"1"`
}

func (d Decider) SetFeed(c *SetFeed) (rules.Decision, error) {
	if err := rules.CheckFeedName(c.Feed); err != nil {
		return rules.Decision{}, err
	}
	info := c.Info
	if err := checkFeed(c.Feed, &info); err != nil {
		return rules.Decision{}, err
	}
	f, exists := d.State.Feed(c.Feed) // also one that was removed
	active := exists && f.Configured()
	from, head := c.From, d.State.Offset()
	var err error
	switch {
	case !exists && d.State.FeedTable.Len() >= MaxFeeds:
		err = refusal.Refuse(refusal.CodeTooLarge, "cannot create feed %s: there are %d feeds already, including removed ones, which is the maximum", c.Feed, MaxFeeds)
	case exists && f.Info.Adapter == "":
		err = refusal.Refuse(refusal.CodeConflict, "cannot change feed %s: the nodes' configuration files define it; change it there", c.Feed)
	case active && c.Create:
		err = refusal.Refuse(refusal.CodeConflict, "cannot create feed %s: it exists already", c.Feed).Breaks("R12", "")
	case active && c.Revision != 0 && c.Revision != f.Revision:
		err = refusal.Changed("feed "+c.Feed, "feed status", c.Revision, f.Revision)
	case exists && c.From != 0:
		err = refusal.Refuse(refusal.CodeConflict, "cannot let feed %s start at event %d: it continues with event %d; to deliver other events, create another feed", c.Feed, c.From, f.Receipt+1)
	case exists && f.Info.Adapter != info.Adapter:
		// A cut may be open in the old format, and the bytes of its range must not depend on who delivers it when.
		err = refusal.Refuse(refusal.CodeConflict, "cannot change feed %s: its adapter (%s) cannot be changed; create another feed for the adapter %s", c.Feed, f.Info.Adapter, info.Adapter)
	case c.From > head+1:
		err = refusal.Refuse(refusal.CodeInvalid, "cannot let feed %s start at event %d: the log ends at event %d", c.Feed, c.From, head)
	case active && feeds.Equal(&f.Info, &info):
		return rules.Decision{}, nil
	case !exists && from == 0:
		from = 1
	}
	if err != nil {
		return rules.Decision{}, err
	}
	if err := d.allowsPosts(c.Feed, &info); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.FeedSet{Feed: c.Feed, Info: info, From: from}, rules.Result{})
}

// checkFeed refuses an invalid configuration, and sorts the lists of a valid one.
func checkFeed(name string, info *event.FeedInfo) error {
	switch {
	case info.Adapter == "":
		return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: the adapter is missing", name)
	case info.Adapter == feeds.SyslogAdapter && len(info.Rooms)+len(info.Categories) > 0:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot save feed %s: a syslog feed cannot select rooms or categories, "+
				"because sign-ins and most administration are in no room; select kinds of events instead", name)
	case info.Every != 0 && (info.Every < feeds.MinEvery || info.Every > MaxEvery):
		return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: the interval is %v; use 1 s to 30 days, or 0 to deliver events at once", name, time.Duration(info.Every))
	case info.MaxEvents > MaxCutEvents:
		return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: one delivery would have up to %d events; the maximum is %d", name, info.MaxEvents, MaxCutEvents)
	case len(info.Options) > maxFeedOptions:
		return refusal.Refuse(refusal.CodeTooLarge, "cannot save feed %s: it has %d options; the maximum is %d", name, len(info.Options), maxFeedOptions)
	}
	if n := len(info.Rooms) + len(info.Categories) + len(info.Kinds); n > maxFeedFilter {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot save feed %s: it names %d rooms, categories and kinds of events; the maximum is %d", name, n, maxFeedFilter)
	}
	if len(info.Template) > MaxTemplate || !utf8.ValidString(info.Template) {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot save feed %s: the template has %d bytes; it must be UTF-8 with at most %d bytes", name, len(info.Template), MaxTemplate)
	}
	if err := rules.CheckLine("the adapter of feed "+name, info.Adapter, rules.MaxNameBytes); err != nil {
		return err
	}
	info.Options = slices.Clone(info.Options)
	slices.SortFunc(info.Options, func(a, b event.FeedOption) int { return strings.Compare(a.Name, b.Name) })
	info.Rooms, info.Categories, info.Kinds = state.Sorted(info.Rooms), state.Sorted(info.Categories), state.Sorted(info.Kinds)
	for i, o := range info.Options {
		if i > 0 && o.Name == info.Options[i-1].Name {
			return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: option %s is given twice", name, o.Name)
		}
		if err := rules.CheckName("option of feed "+name, o.Name); err != nil {
			return err
		}
		if err := rules.CheckLine("the option "+o.Name+" of feed "+name, o.Value, maxOptionValue); err != nil {
			return err
		}
	}
	for _, r := range info.Rooms {
		if !event.IsGUID(string(r)) {
			return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: the room id %q is not a GUID in lower case", name, r)
		}
	}
	for _, g := range info.Categories {
		if !event.IsGUID(string(g)) {
			return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: the category id %q is not a GUID in lower case", name, g)
		}
	}
	for _, k := range info.Kinds {
		if _, ok := event.ParseKind(k); !ok {
			return refusal.Refuse(refusal.CodeInvalid, "cannot save feed %s: there is no kind of event %q", name, k)
		}
	}
	return nil
}

// NoArchive returns the refusal of a proof or a replay of a syslog feed.
func NoArchive(feed string) error {
	return refusal.Refuse(refusal.CodeConflict,
		"feed %s is a syslog feed and no archive: it has no files to prove or to write again; "+
			"`parley log dump` shows its events", feed)
}

// activeFeed returns a feed that an administrator can pause, resume or remove.
func (d Decider) activeFeed(what, name string) (state.Feed, error) {
	f, exists := d.State.Feed(name)
	if !exists || !f.Active() {
		return f, refusal.Refuse(refusal.CodeNotFound, "cannot %s: there is no feed %q", what, name)
	}
	return f, nil
}

func (d Decider) RemoveFeed(c *RemoveFeed) (rules.Decision, error) {
	f, err := d.activeFeed("remove the feed", c.Feed)
	if err != nil {
		return rules.Decision{}, err
	}
	if !f.Configured() {
		if err := d.checkGoneFromFiles(&f); err != nil {
			return rules.Decision{}, err
		}
	}
	if f.Refused > 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot remove feed %s: its archive lacks %s that the server has refused; "+
				"archive them or give them up first, as `parley feed status %[1]s` says",
			c.Feed, plain.Count(f.Refused, "mail"))
	}
	for g := range d.State.Categories() {
		if slices.Contains(g.Info.ArchiveFeeds, c.Feed) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot remove feed %s: category %q accepts posts only while this feed archives them; change the category first", c.Feed, g.Info.Name)
		}
	}
	return d.One("", &event.FeedRemoved{Feed: c.Feed}, rules.Result{})
}

func (d Decider) PauseFeed(c *PauseFeed) (rules.Decision, error) {
	f, err := d.activeFeed("pause the feed", c.Feed)
	if err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckText("the reason to pause feed "+c.Feed, c.Reason, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	if f.Paused && f.Reason == c.Reason {
		return rules.Decision{}, nil
	}
	return d.One("", &event.FeedPaused{Feed: c.Feed, Reason: c.Reason}, rules.Result{})
}

func (d Decider) ResumeFeed(c *ResumeFeed) (rules.Decision, error) {
	f, err := d.activeFeed("resume the feed", c.Feed)
	if err != nil || !f.Paused {
		return rules.Decision{}, err
	}
	return d.One("", &event.FeedResumed{Feed: c.Feed, StillRefused: f.Refused > 0}, rules.Result{})
}

func (d Decider) ReleaseFeed(c *ReleaseFeed) (rules.Decision, error) {
	f, err := d.activeFeed("release the refused mail", c.Feed)
	switch {
	case err != nil:
	case f.Refused == 0 || c.Mails != f.Refused:
		err = refusal.Refuse(refusal.CodeConflict,
			"cannot release %s of feed %s: its server has refused %d since the last release",
			plain.Count(c.Mails, "mail"), c.Feed, f.Refused)
	case c.Reason == "":
		err = refusal.Refuse(refusal.CodeInvalid, "cannot release the refused mail of feed %s: the reason is missing; say where it is archived, or why it is given up", c.Feed)
	default:
		err = rules.CheckText("the reason to release the refused mail of feed "+c.Feed, c.Reason, rules.MaxNameCharacters)
	}
	if err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.FeedReleased{Feed: c.Feed, Mails: c.Mails, Reason: c.Reason}, rules.Result{})
}

// cutFormat is the format that the event of every new cut names. Verifiers take any other one for an alteration. Fold
// derives the form of the files from it, and from the format of the pool.
const cutFormat = event.Format03

func (d Decider) ClaimFeed(c *ClaimFeed) (rules.Decision, error) {
	if err := rules.CheckFeedName(c.Feed); err != nil {
		return rules.Decision{}, err
	}
	if d.Node == "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInternal, "internal error: feed %s can belong only to a node", c.Feed)
	}
	f, _ := d.State.Feed(c.Feed)
	if f.Removed && f.Info.Adapter != "" { // a feed that is back in the configuration files goes on
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot take over feed %s: it was removed", c.Feed)
	}
	claimed := &event.FeedClaimed{Feed: c.Feed, Epoch: f.Epoch + 1, Again: f.Removed}
	return d.One("", claimed, rules.Result{Epoch: claimed.Epoch})
}

// ownedFeed returns a feed if epoch is that of its present owner.
func (d Decider) ownedFeed(what, name string, epoch uint64) (state.Feed, error) {
	f, exists := d.State.Feed(name)
	if !exists {
		return f, refusal.Refuse(refusal.CodeNotFound, "cannot %s: there is no feed %q", what, name)
	}
	if epoch != f.Epoch {
		return f, refusal.Refuse(refusal.CodeStaleEpoch, "cannot %s of feed %s in epoch %d: node %s owns the feed now, in epoch %d", what, name, epoch, f.Owner, f.Epoch)
	}
	return f, nil
}

// CutFeed fixes the next range. An open cut stays, also one of another node: a new owner delivers the same range under the same
// name, so a file that was written before the takeover is overwritten and not duplicated.
func (d Decider) CutFeed(c *CutFeed) (rules.Decision, error) {
	f, err := d.ownedFeed("begin a delivery", c.Feed, c.Epoch)
	if err != nil {
		return rules.Decision{}, err
	}
	switch head := d.State.Offset(); {
	case f.Removed || f.Paused:
		err = refusal.Refuse(refusal.CodeConflict, "cannot begin a delivery of feed %s: it is paused or was removed", c.Feed)
	case f.CutFirst != 0:
		return rules.Decision{Result: rules.Result{Epoch: f.Epoch, First: uint64(f.CutFirst), Last: uint64(f.CutLast)}}, nil
	case c.First != f.Receipt+1:
		err = refusal.Refuse(refusal.CodeConflict, "cannot begin a delivery of feed %s at event %d: it continues with event %d", c.Feed, c.First, f.Receipt+1)
	case c.Last < c.First || c.Last > head:
		err = refusal.Refuse(refusal.CodeInvalid, "cannot deliver events %[2]d to %[3]d with feed %[1]s: the range is empty, or ends after the log, which ends at event %[4]d", c.Feed, c.First, c.Last, head)
	}
	if err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.FeedCut{Feed: c.Feed, Epoch: c.Epoch, First: c.First, Last: c.Last, Format: cutFormat},
		rules.Result{Epoch: f.Epoch, First: uint64(c.First), Last: uint64(c.Last)})
}

// ShrinkCut replaces the open cut by a smaller one. What the target has already taken of the larger one has another name there.
func (d Decider) ShrinkCut(c *ShrinkCut) (rules.Decision, error) {
	f, err := d.activeFeed("make the delivery smaller", c.Feed)
	if err != nil {
		return rules.Decision{}, err
	}
	switch has := uint64(f.CutLast - f.CutFirst + 1); {
	case f.CutFirst == 0:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "feed %s has no delivery in progress that could be split; `parley feed set --max-events` limits the size of later ones", c.Feed)
	case slices.ContainsFunc(f.Info.Options, func(o event.FeedOption) bool { return o.Name == "bucket" }):
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot make the delivery of feed %s smaller: what its locked bucket has of the larger one could never be removed, so these events would be there twice", c.Feed)
	case c.MaxEvents == 0:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot make the delivery of feed %s smaller: the maximum number of events is 0; use at least 1", c.Feed)
	case c.MaxEvents >= has:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot make the delivery of feed %s smaller: it has only %s, from event %d to event %d; "+
				"use a smaller maximum",
			c.Feed, plain.Count(has, "event"), f.CutFirst, f.CutLast)
	}
	last := f.CutFirst + event.Offset(c.MaxEvents) - 1
	cut := &event.FeedCut{Feed: c.Feed, Epoch: f.Epoch, First: f.CutFirst, Last: last, Smaller: true, Format: cutFormat}
	return d.One("", cut, rules.Result{First: uint64(f.CutFirst), Last: uint64(last)})
}

// ReceiptFeed closes the open cut. A receipt for a feed that was paused meanwhile is accepted: the range is delivered.
func (d Decider) ReceiptFeed(c *ReceiptFeed) (rules.Decision, error) {
	r := c.Receipt
	res := rules.Result{Epoch: r.Epoch, First: uint64(r.First), Last: uint64(r.Last)}
	if f, exists := d.State.Feed(r.Feed); exists && r.Last != 0 && sameReceipt(&f.Last, &r) {
		return rules.Decision{Result: res}, nil
	}
	f, err := d.ownedFeed("record the receipt", r.Feed, r.Epoch)
	if err != nil {
		return rules.Decision{}, err
	}
	if f.CutFirst == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot record the receipt of feed %s for events %d to %d: no delivery has begun", r.Feed, r.First, r.Last)
	}
	if r.First != f.CutFirst || r.Last != f.CutLast {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot record the receipt of feed %s for events %d to %d: the delivery has events %d to %d", r.Feed, r.First, r.Last, f.CutFirst, f.CutLast)
	}
	if err := cmp.Or(rules.CheckLine("the file name in the receipt", r.Name, rules.MaxPrincipalBytes),
		rules.CheckLine("the place in the bucket", r.Lock.Bucket+r.Lock.Folder+r.Lock.Version+r.Lock.Mode, maxOptionValue)); err != nil {
		return rules.Decision{}, err
	}
	if len(r.Refused) > MaxRefused {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot record the receipt of feed %s: it lists %d refused files; the maximum is %d", r.Feed, len(r.Refused), MaxRefused)
	}
	for _, f := range r.Refused {
		if err := cmp.Or(rules.CheckLine("the name of a refused file", f.Name, rules.MaxPrincipalBytes), rules.CheckLine("the reason of a refused file", f.Reason, rules.MaxPrincipalBytes)); err != nil {
			return rules.Decision{}, err
		}
	}
	if len(r.SHA256) != 0 && len(r.SHA256) != 32 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot record the receipt of feed %s: its SHA-256 has %d bytes instead of 32", r.Feed, len(r.SHA256))
	}
	r.SHA256, r.Refused = bytes.Clone(r.SHA256), slices.Clone(r.Refused)
	return d.One("", &r, res)
}

func sameReceipt(a, b *event.FeedReceipt) bool {
	return a.Feed == b.Feed && a.Epoch == b.Epoch && a.First == b.First && a.Last == b.Last && a.Name == b.Name &&
		a.Bytes == b.Bytes && bytes.Equal(a.SHA256, b.SHA256) && a.Limit == b.Limit &&
		slices.Equal(a.Refused, b.Refused) && a.Lock == b.Lock &&
		a.Salted == b.Salted && a.ListedBytes == b.ListedBytes
}

// CheckArchive refuses an invalid archive limit of a category, and sorts the names of its feeds. A feed whose interval
// reaches the limit would block posts again and again.
func (d Decider) CheckArchive(category event.CategoryID, info *event.CategoryInfo) (err error) {
	what := fmt.Sprintf("cannot save category %q", info.Name)
	switch {
	case info.ArchiveLag == 0 && len(info.ArchiveFeeds) == 0:
		return nil
	case info.ArchiveLag == 0:
		return refusal.Refuse(refusal.CodeInvalid, "%s: archive feeds need an archive lag, which says how far they may be behind", what)
	case info.ArchiveLag < feeds.MinEvery || info.ArchiveLag > MaxEvery:
		return refusal.Refuse(refusal.CodeInvalid, "%s: the archive lag is %v; use 1 s to 30 days, or 0 for no limit", what, time.Duration(info.ArchiveLag))
	case len(info.ArchiveFeeds) > MaxFeeds:
		return refusal.Refuse(refusal.CodeTooLarge, "%s: it names %d archive feeds; the maximum is %d", what, len(info.ArchiveFeeds), MaxFeeds)
	}
	info.ArchiveFeeds = state.Sorted(info.ArchiveFeeds)
	for _, name := range info.ArchiveFeeds {
		if err := rules.CheckFeedName(name); err != nil {
			return err
		}
		f, exists := d.State.Feed(name)
		if !exists || f.Removed {
			return refusal.Refuse(refusal.CodeNotFound, "%s: there is no feed %q", what, name)
		}
		if !f.IsArchive() {
			return refusal.Refuse(refusal.CodeInvalid,
				"%s: feed %s is a syslog feed, which archives no messages", what, name)
		}
	}
	// The intervals of feeds in the nodes' configuration files are not checked, because the log does not have them.
	for f := range d.State.Feeds() {
		if err == nil && f.Configured() {
			err = d.archives(f.Name, &f.Info, category, info)
		}
	}
	return err
}

// allowsPosts refuses a configuration of a feed that would block posts in a category again and again.
func (d Decider) allowsPosts(name string, feed *event.FeedInfo) (err error) {
	for g := range d.State.Categories() {
		if err == nil {
			err = d.archives(name, feed, g.ID, &g.Info)
		}
	}
	return err
}

// archives refuses a feed that a category waits for and that is cut less often than the category's limit allows.
func (d Decider) archives(name string, feed *event.FeedInfo, category event.CategoryID,
	info *event.CategoryInfo) error {
	every := max(feed.Every, feeds.MinEvery)
	f := state.Feed{Name: name, Info: *feed}
	switch {
	case info.ArchiveLag == 0 || every < info.ArchiveLag:
		return nil
	case len(info.ArchiveFeeds) > 0 && !slices.Contains(info.ArchiveFeeds, name):
		return nil
	case !f.Archives("", category) && !slices.ContainsFunc(feed.Rooms, func(r event.RoomID) bool { return d.State.InCategory(r, category) }):
		return nil
	}
	return refusal.Refuse(refusal.CodeConflict, "feed %s would deliver only every %v, but category %q blocks posts when an archive is %v behind; make the feed's interval shorter than that",
		name, time.Duration(every), info.Name, time.Duration(info.ArchiveLag))
}
