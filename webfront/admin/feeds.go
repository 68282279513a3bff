package admin

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"parley/internal/answer"
	"parley/internal/locked"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/feeds"
	"parley/projections/chat/roles"
)

// FeedOps has the operations on feeds that need the node.
type FeedOps struct {
	// Check returns an error for a configuration that would not work: an unknown adapter or option, a target that this
	// node cannot use, or an interval that this pool does not allow. With whatIf it writes nothing, and may miss that a
	// directory is not writable.
	Check func(feed string, info *event.FeedInfo, whatIf bool) error
	// Replay writes again what a feed has delivered of some events, cut by cut.
	Replay func(ctx context.Context, feed string, from, to event.Offset, each func(ReplayedCut) error) error
	// ReplayRefused is Replay for the refused mails that are not released. Its cuts have no name.
	ReplayRefused func(ctx context.Context, feed string, from, to event.Offset, each func(ReplayedCut) error) error
	// Remote asks another node for its status of the feeds.
	Remote func(ctx context.Context, m Member) ([]FeedStatus, error)
	// Locked has the receipts of feeds, and their locked buckets.
	Locked *locked.Archive
}

func (a *API) feedRoutes() []route {
	return []route{
		{method: "GET", path: "/feeds", right: roles.FeedRead, summary: "Compliance feeds with the status on their owners", out: []FeedStatus{}, handle: a.listFeeds},
		{method: "GET", path: "/node/feeds", right: roles.FeedRead, nodes: true, out: []FeedStatus{}, handle: a.listNodeFeeds,
			summary: "Compliance feeds with the status on the node that answers; other nodes may use it with their certificate"},
		{method: "GET", path: "/feeds/{feed}", right: roles.FeedRead, summary: "One feed with its configuration", out: Feed{}, handle: a.getFeed},
		{method: "PUT", path: "/feeds/{feed}", right: roles.FeedChange, in: FeedChange{}, out: Feed{}, params: []param{whatIf}, handle: withBody(a, a.setFeed),
			summary: "Create a feed or change its configuration; one that would not work is refused"},
		{method: "DELETE", path: "/feeds/{feed}", right: roles.FeedChange, out: Removed{}, params: []param{whatIf}, handle: a.removeFeed,
			summary: "Remove a feed; a new feed with its name continues where it ended"},
		{method: "POST", path: "/feeds/{feed}/pause", right: roles.FeedPause, in: FeedPause{}, out: Feed{}, params: []param{whatIf}, handle: onFeed(a, pauseFeed),
			summary: "Pause a feed; once it is resumed, it delivers what it has missed"},
		{method: "POST", path: "/feeds/{feed}/resume", right: roles.FeedPause, in: struct{}{}, out: Feed{}, params: []param{whatIf}, handle: withBody(a, a.resumeFeed), summary: "Resume a feed"},
		{method: "POST", path: "/feeds/{feed}/release", right: roles.FeedChange, in: FeedRelease{}, out: Feed{}, params: []param{whatIf}, handle: onFeed(a, releaseFeed),
			summary: "Say that the mails that a server has refused for good are archived in another way, or " +
				"given up; then their messages can be erased"},
		{method: "POST", path: "/feeds/{feed}/cut", right: roles.FeedChange, in: FeedCut{}, out: Feed{}, params: []param{whatIf}, handle: onFeed(a, cutFeed),
			summary: "Split a delivery that keeps failing because it is too large for the archive; the target may then have some events twice"},
		{method: "GET", path: "/feeds/{feed}/replay", right: roles.LogRead, recorded: true, lines: true, out: FeedFile{}, handle: a.replayFeed,
			params: []param{
				{Name: "from", Kind: "integer", Doc: "first event; default: the first"},
				{Name: "to", Kind: "integer", Doc: "last event; default: the last that was delivered"},
				{Name: "refused", Kind: "boolean", Doc: "only the refused mails that are not released"},
			},
			summary: "Write again what the feed has delivered of a range, byte for byte, in whole cuts; answers with lines that have parts of the files"},
	}
}

// feedList returns all feeds with the status of their owners. If an owner does not answer in time, it returns what this
// node knows.
func (a *API) feedList(ctx context.Context) []FeedStatus {
	out := slices.Clone(a.Pool.Feeds())
	for fd := range a.Pool.State().Feeds() { // those that were set a moment ago do not run yet
		if i, runs := slices.BinarySearchFunc(out, fd.Name, func(f FeedStatus, name string) int { return strings.Compare(f.Feed, name) }); fd.Configured() && !runs {
			out = slices.Insert(out, i, FeedStatus{Feed: fd.Name, Adapter: fd.Info.Adapter, State: "starting", Owner: fd.Owner, Epoch: fd.Epoch, Offset: fd.Receipt, Untried: true})
		}
	}
	if a.FeedOps.Remote == nil {
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, remoteTimeout)
	defer cancel()
	owners := map[event.NodeID][]FeedStatus{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range a.Pool.Members() {
		owns := slices.ContainsFunc(out, func(f FeedStatus) bool { return f.Owner == m.ID })
		if m.ID == a.Options.Node || m.HTTPS == "" || !owns {
			continue
		}
		wg.Go(func() {
			list, err := a.FeedOps.Remote(ctx, m)
			if err != nil {
				return
			}
			mu.Lock()
			owners[m.ID] = list
			mu.Unlock()
		})
	}
	wg.Wait()
	for i, f := range out {
		for _, seen := range owners[f.Owner] {
			// A node that is not the owner has no status of the feed.
			if seen.Feed == f.Feed && seen.Owner == f.Owner && seen.Epoch == f.Epoch && f.Owner != a.Options.Node {
				out[i] = seen
			}
		}
	}
	return out
}

func (a *API) listFeeds(w http.ResponseWriter, r *http.Request) error {
	return answer.JSON(w, http.StatusOK, append([]FeedStatus{}, a.feedList(r.Context())...))
}

func (a *API) listNodeFeeds(w http.ResponseWriter, _ *http.Request) error {
	return answer.JSON(w, http.StatusOK, append([]FeedStatus{}, a.Pool.Feeds()...))
}

func (a *API) showFeed(ctx context.Context, name string) (Feed, error) {
	fd, _ := a.Pool.State().Feed(name)
	list := a.feedList(ctx)
	i := slices.IndexFunc(list, func(f FeedStatus) bool { return f.Feed == name })
	if i < 0 {
		if fd.Active() {
			return Feed{}, chat.Refuse(chat.CodeNotFound, "no node has the settings of feed %q: it was set in the nodes' configuration files. Write it there again under feeds, and restart the nodes", name)
		}
		return Feed{}, chat.Refuse(chat.CodeNotFound, "there is no feed %q", name)
	}
	out := Feed{Options: map[string]string{}, Rooms: append([]event.RoomID{}, fd.Info.Rooms...), Categories: append([]event.CategoryID{}, fd.Info.Categories...),
		Kinds: append([]string{}, fd.Info.Kinds...), Every: time.Duration(fd.Info.Every).String(), MaxEvents: fd.Info.MaxEvents, Template: fd.Info.Template,
		CutFirst: fd.CutFirst, CutLast: fd.CutLast, LastFile: fd.Last.Name, Configured: "log", Revision: fd.Revision}
	out.FeedStatus = list[i]
	for _, o := range fd.Info.Options {
		out.Options[o.Name] = o.Value
	}
	if fd.At != 0 {
		d := showDelivery(&fd.Last, fd.At)
		out.LastAt, out.Folder, out.LastVersion, out.LockedUntil = d.At, d.Folder, d.Version, d.LockedUntil
	}
	if !fd.Configured() {
		out.Configured, out.Every = "file", ""
	}
	return out, nil
}

func (a *API) answerFeed(w http.ResponseWriter, r *http.Request, name string) error {
	f, err := a.showFeed(r.Context(), name)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, f)
}

// feedName returns the feed that a request names.
func (a *API) feedName(r *http.Request) string {
	return objects.Known(r.PathValue("feed"), func(yield func(string) bool) {
		for f := range a.Pool.State().Feeds() {
			if !yield(f.Name) {
				return
			}
		}
	})
}

func (a *API) getFeed(w http.ResponseWriter, r *http.Request) error {
	return a.answerFeed(w, r, a.feedName(r))
}

// checkArchiving refuses a compliance configuration for this pool whose feed would not work.
func (a *API) checkArchiving(c *chat.SetCompliance, whatIf bool) error {
	now := a.Pool.State().Policies().After(&event.ComplianceSet{Scope: c.Scope, Info: c.Info}).Archiving()
	info, archives := chat.ArchivingOf(&now)
	if !archives || now != c.Info || a.FeedOps.Check == nil {
		return nil
	}
	if err := a.FeedOps.Check(chat.ArchivingFeed, &info, whatIf); err != nil {
		return chat.Refuse(chat.CodeInvalid, "cannot set the compliance configuration %s: %v", c.Scope, err)
	}
	return nil
}

func (a *API) setFeed(w http.ResponseWriter, r *http.Request, o chat.Origin, c *FeedChange) error {
	name := r.PathValue("feed")
	change := func() error {
		cmd, err := a.feedCommand(name, c, asksWhatIf(r))
		if err != nil {
			return err
		}
		return a.submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerFeed(w, r, name) })
	}
	if c.Revision != nil {
		return change()
	}
	return retryConflict(r.Context(), func() event.Offset {
		fd, _ := a.Pool.State().Feed(name)
		return fd.Revision
	}, change)
}

// feedCommand returns the command for a change.
func (a *API) feedCommand(name string, c *FeedChange, whatIf bool) (*chat.SetFeed, error) {
	s := a.Pool.State()
	fd, exists := s.Feed(name)
	cmd := &chat.SetFeed{Feed: name, Create: c.Create, Revision: fd.Revision}
	if fd.Configured() {
		cmd.Info = fd.Info
	}
	if fd.Removed {
		cmd.Revision = 0
		if c.Adapter == nil {
			c.Adapter = &fd.Info.Adapter
		}
	}
	if c.Revision != nil {
		cmd.Revision = *c.Revision
	}
	i := &cmd.Info
	objects.SetLower(&i.Adapter, c.Adapter)
	objects.Set(&i.MaxEvents, c.MaxEvents)
	objects.Set(&i.Template, c.Template)
	if c.Options != nil {
		all := map[string]string{}
		for _, o := range i.Options {
			all[o.Name] = o.Value
		}
		if i.Adapter == "csv" && !exists && s.Uses(event.Format03) { // programs may rely on the cells of earlier feeds
			all["guard"] = "true"
		}
		maps.Copy(all, *c.Options)
		i.Options = nil
		for _, n := range slices.Sorted(maps.Keys(all)) {
			if all[n] != "" {
				i.Options = append(i.Options, event.FeedOption{Name: n, Value: all[n]})
			}
		}
	}
	if err := objects.SetPlaces(s, &i.Rooms, c.Rooms, &i.Categories, c.Categories); err != nil {
		return nil, err
	}
	if c.Kinds != nil {
		i.Kinds = nil
		for _, k := range *c.Kinds {
			i.Kinds = append(i.Kinds, objects.Lower(k))
		}
	}
	switch {
	case c.Every != nil:
		d, err := objects.ParseSpan("every", *c.Every)
		if err != nil {
			return nil, err
		}
		i.Every = int64(d)
	case !fd.Configured() && i.Adapter != feeds.SyslogAdapter: // a SIEM gets events as they come
		i.Every = int64(15 * time.Minute) // Microsoft's default
	}
	if c.From != nil {
		switch v := objects.Lower(*c.From); v {
		case "", "first":
			cmd.From = 1
		case "now":
			cmd.From = s.Offset() + 1
		default:
			n, err := strconv.ParseUint(v, 10, 63)
			if err != nil || n == 0 {
				return nil, chat.Refuse(chat.CodeInvalid, "a feed cannot begin at %q; use first, now or an offset", *c.From)
			}
			cmd.From = event.Offset(n)
		}
	}
	if a.FeedOps.Check != nil {
		if err := a.FeedOps.Check(name, i, whatIf); err != nil {
			return nil, chat.Refuse(chat.CodeInvalid, "cannot set feed %s: %v", name, err)
		}
	}
	return cmd, nil
}

func (a *API) removeFeed(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	name := a.feedName(r)
	return a.submit(w, r, o, &chat.RemoveFeed{Feed: name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Removed{Removed: name, Offset: out.Offset})
	})
}

// onFeed returns the handler for a command about the feed in the path. It answers with the feed.
func onFeed[T any](a *API, command func(feed string, c *T) chat.Command) handler {
	return withBody(a, func(w http.ResponseWriter, r *http.Request, o chat.Origin, c *T) error {
		name := a.feedName(r)
		return a.submit(w, r, o, command(name, c), func(chat.Outcome) error { return a.answerFeed(w, r, name) })
	})
}

func pauseFeed(feed string, c *FeedPause) chat.Command {
	return &chat.PauseFeed{Feed: feed, Reason: c.Reason}
}

func (a *API) resumeFeed(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	name := a.feedName(r)
	if fd, _ := a.Pool.State().Feed(name); fd.Paused && a.FeedOps.Locked != nil {
		if err := a.FeedOps.Locked.Resumable(r.Context(), &fd); err != nil {
			return chat.Refuse(chat.CodeConflict, "cannot resume feed %s: %v", name, err)
		}
	}
	return a.submit(w, r, o, &chat.ResumeFeed{Feed: name}, func(chat.Outcome) error { return a.answerFeed(w, r, name) })
}

func releaseFeed(feed string, c *FeedRelease) chat.Command {
	return &chat.ReleaseFeed{Feed: feed, Mails: c.Mails, Reason: c.Reason}
}

func cutFeed(feed string, c *FeedCut) chat.Command {
	return &chat.ShrinkCut{Feed: feed, MaxEvents: c.MaxEvents}
}

// piece is the number of bytes of a file in one line.
const piece = 256 << 10

func (a *API) replayFeed(w http.ResponseWriter, r *http.Request) error {
	v, name := queryOf(r), a.feedName(r)
	from, to := v.offset("from"), v.offset("to")
	replay := a.FeedOps.Replay
	if v.Get("refused") == "true" {
		replay = a.FeedOps.ReplayRefused
	}
	if v.err != nil {
		return v.err
	}
	s := a.Pool.State()
	fd, ok := s.Feed(name)
	if !ok || replay == nil {
		return chat.Refuse(chat.CodeNotFound, "there is nothing to replay: the log has no delivery of a feed %q", name)
	}
	if !fd.IsArchive() {
		return chat.NoArchive(name)
	}
	if from = max(from, 1); to == 0 || to > fd.Receipt {
		to = fd.Receipt
	}
	if err := a.recordDeliveries(r, name, from, to); err != nil {
		return err
	}
	out := answer.NewStream(w)
	if from > to {
		return out.Object(FeedFile{Ended: true})
	}
	err := replay(r.Context(), name, from, to, func(c ReplayedCut) error {
		for _, n := range slices.Sorted(maps.Keys(c.Files)) {
			data := c.Files[n]
			for {
				p := data[:min(piece, len(data))]
				if err := out.Add(FeedFile{File: n, Data: base64.StdEncoding.EncodeToString(p)}); err != nil {
					return err
				}
				if data = data[len(p):]; len(data) == 0 {
					break
				}
			}
		}
		end := FeedFile{First: c.First, Last: c.Last, Name: c.Name, Bytes: c.Bytes}
		if c.Name != "" {
			end.SHA256 = fmt.Sprintf("%x", c.SHA256)
		}
		if err := out.Add(end); err != nil {
			return err
		}
		return out.Flush()
	})
	if err == nil {
		err = out.Add(FeedFile{Ended: true})
	}
	return out.End(err)
}

// PeerFeeds returns a function for FeedOps.Remote. client is as for Peers.
func PeerFeeds(client func(node string) *tls.Config) func(context.Context, Member) ([]FeedStatus, error) {
	nodes := NewNodes(client)
	return func(ctx context.Context, m Member) (out []FeedStatus, err error) {
		return out, nodes.askUpTo(ctx, m, "/node/feeds", nil, 1<<20, &out)
	}
}
