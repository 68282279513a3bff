// Package archives runs the compliance feeds of a node: it has the list of adapters, checks the settings of a feed, replays it,
// and compares the files in its directories with the receipts.
package archives

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/config"
	"parley/app/internal/node/views"
	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/base/symptom"
	"parley/internal/storage/destination"
	"parley/internal/storage/locked"
	"parley/internal/storage/takeover"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/files"
	"parley/webfront/ops"
)

// Archives are the compliance feeds of a node. The caller sets the fields up to Drained, and calls Open.
type Archives struct {
	Config *config.Config
	Log    *log.Log
	Views  *views.Views
	Files  *files.Service
	Pool   compliance.Pool
	Now    func() event.Time
	Prove  func(ctx context.Context, w io.Writer, feed string, first, last event.Offset, before *chat.State) error // as in locked.Archive
	Logger *slog.Logger
	Added  []compliance.Kind // the adapters besides the built-in ones; they have passed CheckAdded

	Spool        compliance.Spool // for files on their way to a bucket or a client
	Destinations *destination.Guard

	userMail struct { // see userMailServer
		once   panics.Once
		server compliance.MailServer
		err    error
	}
	Nodes   OtherNodes
	Members func() []adminapi.Member
	Peers   Peers
	Drained *atomic.Bool // of this node

	Feeds  *compliance.Feeds
	Locked *locked.Archive

	takeover   *takeoverNode
	deliveries lastDeliveries
	wrongFiles *prometheus.GaugeVec
	uncompared sync.Map // the set of feeds whose bucket has not answered a comparison since the start
	stockDirs  sync.Map // by feed: the directories of its last Stock

	mu      panics.Mutex
	reports map[string]*feedReport    // by feed
	holders map[string]*locked.Holder // by feed
}

// Open makes the feeds, with their metrics in r. Their Jobs must run.
func (a *Archives) Open(r prometheus.Registerer) error {
	if err := a.openBuckets(); err != nil {
		return err
	}
	cfg := compliance.FeedsConfig{Metrics: compliance.NewMetrics(), Make: func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
		k := a.kind(cut.Adapter)
		if k == nil {
			return nil, a.lacksAdapter(cut.Adapter)
		}
		movable := compliance.Kind{Targets: slices.Concat(k.Targets, locked.Options)}
		info := movable.Effective(cut, now)
		return a.deliveryAdapter(&info)
	}}
	cfg.Base, cfg.Newest, cfg.Objection = a.checkedSnapshot, a.checkedState, a.wrongStateObjection
	a.takeover = &takeoverNode{Archives: a, notices: map[string]takeover.Notice{}}
	cfg.Sealer, cfg.Takeover = a.sealer, a.takeover
	r.MustRegister(cfg.Metrics.Collectors()...)
	r.MustRegister(compliance.SilencedMetric(a.Pool.State))
	for _, c := range a.Config.Feeds {
		adapter, err := a.deliveryAdapter(fromFile(c.Adapter, c.Dir))
		if err != nil {
			return fmt.Errorf("archive feed %s: %w", c.Name, err)
		}
		cfg.Static = append(cfg.Static, compliance.FeedConfig{Name: c.Name, Adapter: adapter, Every: c.Every})
	}
	a.reports, a.holders = map[string]*feedReport{}, map[string]*locked.Holder{}
	a.wrongFiles = prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "parley_compliance_wrong_files",
		Help: "Files in the directory or bucket of a feed that are missing, altered or foreign, as this node sees it."}, []string{"feed"})
	r.MustRegister(a.wrongFiles)
	a.Feeds = compliance.NewFeeds(cfg, a.Pool, a.Log, a.Logger)
	return nil
}

// leastEvery is the shortest allowed interval between two cuts; feeds that deliver events as they come have no
// interval. A demo pool may use shorter intervals, because users want to see its files.
const leastEvery = time.Minute

// Check refuses settings that cannot work, before they are in the log.
func (a *Archives) Check(name string, info *event.FeedInfo, whatIf bool) error {
	if a.Feeds.Static(name) {
		return errors.New("it is in the configuration files of the nodes, under feeds; change it there, on every node")
	}
	if e := time.Duration(info.Every); e != 0 && e < leastEvery && !a.Config.Demo {
		return fmt.Errorf("the time between two deliveries is %v; use 1m to 720h, or 0 to deliver events as they come", e)
	}
	if info.Adapter == "" {
		return fmt.Errorf("a new feed needs an adapter; use one of %s", a.adapterNames())
	}
	k := a.kind(info.Adapter)
	if k == nil && info.Adapter == adminapi.CaseFormatRSMF {
		return fmt.Errorf("rsmf is a format for exports, not for feeds; run `parley case export --format rsmf`, "+
			"or use one of %s", a.adapterNames())
	}
	if k == nil {
		return fmt.Errorf("there is no adapter %q; use one of %s", info.Adapter, a.adapterNames())
	}
	env := a.env()
	env.Check = true
	if _, err := a.made(k, info, env); err != nil {
		return err
	}
	for _, o := range info.Options {
		if o.Name == "bucket" {
			return a.checkBucket(name, info, whatIf)
		}
		if o.Name == "dir" {
			return a.checkDirectory(o.Value, whatIf)
		}
	}
	return nil
}

// Replay writes again what a feed has delivered.
func (a *Archives) Replay(ctx context.Context, feed string, from, to event.Offset, each func(adminapi.ReplayedCut) error) error {
	if fd, _ := a.Pool.State().Feed(feed); !fd.IsArchive() {
		return chat.NoArchive(feed)
	}
	adapter := func(fs compliance.FS, cut *event.FeedInfo) (compliance.Adapter, error) {
		info := *cut
		if info.Adapter == "" { // a feed of the configuration file
			for _, c := range a.Config.Feeds {
				if c.Name == feed {
					info = *fromFile(c.Adapter, c.Dir)
				}
			}
		}
		return a.Adapter(&info, fs, "replay")
	}
	replayer := compliance.Replayer{Log: a.Log, Adapter: adapter, Spool: a.Spool}
	return replayRefusal(replayer.All(ctx, feed, from, to, func(r compliance.Replayed) error {
		return each(adminapi.ReplayedCut{First: r.First, Last: r.Last, Name: r.Receipt.Name, Bytes: r.Receipt.Bytes,
			SHA256: r.Receipt.SHA256[:], Contents: r.Contents})
	}))
}

// replayRefusal turns an error into a refusal if a retry, or another node, would have the same result.
func replayRefusal(err error) error {
	if errors.Is(err, compliance.ErrReplay) || errors.Is(err, compliance.ErrNoReplay) {
		return refusedReplay{err}
	}
	return err
}

// refusedReplay is a refusal that keeps its cause.
type refusedReplay struct{ error }

func (e refusedReplay) Unwrap() []error {
	return []error{chat.Refuse(chat.CodeConflict, "%v", e.error), e.error}
}

// Status returns this node's view of the compliance feeds.
func (a *Archives) Status() []adminapi.FeedStatus {
	var out []adminapi.FeedStatus
	dirs := a.dirs()
	for _, s := range a.Feeds.List() {
		fs := adminapi.FeedStatus{Feed: s.Feed, Adapter: s.Adapter, State: s.State, Owner: s.Owner, Epoch: s.Epoch,
			Offset: s.Offset, Backlog: s.Backlog, LastError: s.LastError, Failures: s.Failures, Reason: s.Reason,
			Refused: s.Refused, Untried: a.untried(s.Feed)}
		fs.NoteWrongFiles(a.wrongIn(s.Feed))
		holds := a.holdStatus(s.Feed)
		fs.LegalHolds, fs.HoldsError = holds.State, holds.Problem
		fs.HeldFiles, fs.MissingHeldFiles = holds.Files, holds.Missing
		fs.HoldsChecked = a.holdsChecked(s.Feed)
		fd, ok := a.Pool.State().Feed(s.Feed)
		fs.OffDataDisk = fd.IsArchive() && a.isOffDataDisk(s.Feed, dirs[s.Feed])
		fs.ShortLock = locked.ShortLock(a.Pool.State(), &fd)
		if ok && s.Oldest > a.Now() { // a clock was ahead
			s.Oldest = a.Pool.State().FeedWaits(&fd)
		}
		if s.Oldest != 0 {
			fs.OldestAgeSeconds = max(0, time.Since(s.Oldest.UTC()).Seconds())
		}
		out = append(out, fs)
	}
	return out
}

// untried reports whether a feed has delivered nothing since it was last set or resumed.
func (a *Archives) untried(feed string) bool {
	fd, _ := a.Pool.State().Feed(feed)
	if fd.At == 0 || fd.Receipt >= fd.Revision {
		return fd.At == 0
	}
	set, err := a.Log.Read(fd.Revision, 1)
	return err != nil || len(set) == 0 || event.NotAfterCorrections(fd.Revision, set[0].At, a.Log.Corrections()) > fd.At
}

// Failing names the feeds that are paused, that fail on this node, whose target has refused something for good, or
// whose files a legal hold has not reached. If there are none, but a target has not been reached yet, the error is an
// ops.Unchecked.
func (a *Archives) Failing() error {
	errs := a.holdProblems()
	var untried []string
	for _, s := range a.Feeds.List() {
		if a.untried(s.Feed) {
			untried = append(untried, s.Feed)
		}
		if s.State == compliance.StatePaused {
			paused := fmt.Errorf("feed %s is paused (%s) and archives nothing; `parley feed resume %[1]s` continues it",
				s.Feed, cmp.Or(s.Reason, "no reason given"))
			errs = append(errs, symptom.Tag(paused, symptom.About{Kind: symptom.Paused, Feed: s.Feed}))
		}
		if fd, _ := a.Pool.State().Feed(s.Feed); fd.Configured() && a.kind(fd.Info.Adapter) == nil {
			// Also if another node owns the feed: this one could not take over.
			errs = append(errs, feedProblem(s.Feed, symptom.Delivery, a.lacksAdapter(fd.Info.Adapter).Error(), nil))
		} else if s.LastError != "" {
			errs = append(errs, feedProblem(s.Feed, symptom.Delivery, s.LastError, s.Err))
		}
		if s.Refused != "" {
			errs = append(errs, feedProblem(s.Feed, symptom.Refused, s.Refused, nil))
		}
	}
	if len(errs) == 0 && len(untried) > 0 {
		return ops.Unchecked("nothing was delivered yet with the present settings of " + strings.Join(untried, ", "))
	}
	return errors.Join(errs...)
}

// Silencing names the categories in which users cannot post because an archive is behind.
func (a *Archives) Silencing() error {
	var errs []error
	state, now := a.Pool.State(), a.Now()
	for c, why := range compliance.Silenced(state, now) {
		blocked := fmt.Errorf("users cannot post in category %s: %s", c.Info.Name, why)
		errs = append(errs, symptom.Tag(blocked, aboutBlocked(state, &c, now)))
	}
	return errors.Join(errs...)
}

// Delivered returns the last offset up to which every feed has a receipt. What refused mails contain must stay
// all the same: see ErasableLog and WithheldFiles.
func (a *Archives) Delivered() event.Offset { return a.Feeds.Receipted(a.Log.Head().Offset) }
