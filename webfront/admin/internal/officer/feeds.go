package officer

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/storage/archivewatch"
	"parley/internal/storage/locked"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/feeds"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) feedRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/feeds", Right: roles.FeedRead, Summary: "Compliance feeds with the status on their owners", Out: []adminapi.FeedStatus{}, Handle: a.listFeeds},
		{Method: "GET", Path: "/node/adapters", Right: roles.FeedRead, Out: []adminapi.FeedAdapter{},
			Handle: a.listAdapters, Summary: "The archive adapters of the node that answers"},
		{Method: "GET", Path: "/node/feeds", Right: roles.FeedRead, Nodes: true, Out: []adminapi.FeedStatus{}, Handle: a.listNodeFeeds,
			Summary: "Compliance feeds with the status on the node that answers; other nodes may use it with their certificate"},
		{Method: "GET", Path: "/node/feeds/{feed}/files", Right: roles.FeedRead, Nodes: true,
			Out: archivewatch.Holdings{}, Handle: a.getHoldings,
			Summary: "The deliveries of a feed that the answering node has in its directories"},
		{Method: "GET", Path: "/feeds/{feed}", Right: roles.FeedRead, Summary: "One feed with its configuration", Out: adminapi.Feed{}, Handle: a.getFeed},
		{Method: "PUT", Path: "/feeds/{feed}", Right: roles.FeedChange, In: adminapi.FeedChange{}, Out: adminapi.Feed{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.setFeed),
			Summary: "Create a feed or change its configuration; one that would not work is refused"},
		{Method: "DELETE", Path: "/feeds/{feed}", Right: roles.FeedChange, Out: adminapi.Removed{}, Params: []core.Param{core.WhatIf}, Handle: a.removeFeed,
			Summary: "Remove a feed; a new feed with its name continues where it ended"},
		{Method: "POST", Path: "/feeds/{feed}/pause", Right: roles.FeedPause, In: adminapi.FeedPause{}, Out: adminapi.Feed{}, Params: []core.Param{core.WhatIf}, Handle: onFeed(a, pauseFeed),
			Summary: "Pause a feed; once it is resumed, it delivers what it has missed"},
		{Method: "POST", Path: "/feeds/{feed}/resume", Right: roles.FeedPause, In: struct{}{}, Out: adminapi.Feed{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.Server, a.resumeFeed), Summary: "Resume a feed"},
		{Method: "POST", Path: "/feeds/{feed}/release", Right: roles.FeedChange, In: adminapi.FeedRelease{}, Out: adminapi.Feed{}, Params: []core.Param{core.WhatIf}, Handle: onFeed(a, releaseFeed),
			Summary: "Say that the mails that a server has refused for good are archived in another way, or " +
				"given up; then their messages can be erased"},
		{Method: "POST", Path: "/feeds/{feed}/retire", Right: roles.FeedChange, In: adminapi.FeedRetire{},
			Out: adminapi.FeedRetirement{}, Params: []core.Param{core.WhatIf},
			Handle:  core.WithBody(a.Server, a.retireFeed),
			Summary: "Record that the deliveries up to a time may be deleted; the pool deletes no file itself"},
		{Method: "POST", Path: "/feeds/{feed}/cut", Right: roles.FeedChange, In: adminapi.FeedCut{}, Out: adminapi.Feed{}, Params: []core.Param{core.WhatIf}, Handle: onFeed(a, cutFeed),
			Summary: "Split a delivery that keeps failing because it is too large for the archive; the target may then have some events twice"},
		{Method: "GET", Path: "/feeds/{feed}/replay", Right: roles.LogRead, Recorded: true, Lines: true, Out: adminapi.FeedFile{}, Handle: a.replayFeed,
			Params: []core.Param{
				{Name: "from", Kind: "integer", Doc: "first event; default: the first that is not retired"},
				{Name: "to", Kind: "integer", Doc: "last event; default: the last that was delivered"},
				{Name: "refused", Kind: "boolean", Doc: "only the refused mails that are not released"},
			},
			Summary: "Write again what the feed has delivered of a range, byte for byte, in whole cuts; answers with lines that have parts of the files"},
	}
}

func (a *API) listFeeds(w http.ResponseWriter, r *http.Request) error {
	list := append([]adminapi.FeedStatus{}, a.FeedList(r.Context())...)
	for fd := range a.Pool.State().Feeds() {
		listed := slices.ContainsFunc(list, func(f adminapi.FeedStatus) bool { return f.Feed == fd.Name })
		if fd.Active() && !fd.Configured() && !listed {
			list = append(list, adminapi.FeedStatus{Feed: fd.Name, State: "failing", Owner: fd.Owner, Epoch: fd.Epoch,
				Offset: fd.Receipt, Backlog: uint64(a.Pool.State().Offset() - fd.Receipt),
				LastError: "missing from this node's configuration file: add it again, or run `parley feed rm " +
					fd.Name + "`"})
		}
	}
	return answer.JSON(w, http.StatusOK, list)
}

func (a *API) listNodeFeeds(w http.ResponseWriter, _ *http.Request) error {
	return answer.JSON(w, http.StatusOK, append([]adminapi.FeedStatus{}, a.Pool.Feeds()...))
}

func (a *API) getHoldings(w http.ResponseWriter, r *http.Request) error {
	var holdings archivewatch.Holdings
	if a.FeedOps.Holdings != nil {
		holdings = a.FeedOps.Holdings(a.feedName(r))
	}
	return answer.JSON(w, http.StatusOK, holdings)
}

func (a *API) showFeed(ctx context.Context, name string) (adminapi.Feed, error) {
	fd, _ := a.Pool.State().Feed(name)
	list := a.FeedList(ctx)
	i := slices.IndexFunc(list, func(f adminapi.FeedStatus) bool { return f.Feed == name })
	if i < 0 {
		if fd.Active() {
			return adminapi.Feed{}, chat.Refuse(chat.CodeNotFound, "no node has the settings of feed %q: it was set in the nodes' configuration files. Write it there again under feeds, and restart the nodes", name)
		}
		return adminapi.Feed{}, chat.Refuse(chat.CodeNotFound, "there is no feed %q", name)
	}
	out := adminapi.Feed{Options: map[string]string{}, Rooms: append([]event.RoomID{}, fd.Info.Rooms...), Categories: append([]event.CategoryID{}, fd.Info.Categories...),
		Kinds: append([]string{}, fd.Info.Kinds...), Every: time.Duration(fd.Info.Every).String(), MaxEvents: fd.Info.MaxEvents, Template: fd.Info.Template,
		CutFirst: fd.CutFirst, CutLast: fd.CutLast, LastFile: fd.Last.Name, Configured: "log", Revision: fd.Revision}
	out.FeedStatus, out.RetiredUpTo = list[i], fd.Retired
	for _, o := range fd.Info.Options {
		out.Options[o.Name] = o.Value
	}
	if fd.At != 0 {
		d := adminapi.ShowDelivery(&fd.Last, fd.At)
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

// holdProbeWithin is short, so that a server that never answers about legal holds cannot make the client give up.
const holdProbeWithin = 3 * time.Second

func (a *API) setFeed(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.FeedChange) error {
	name := r.PathValue("feed")
	change := func() error {
		cmd, err := a.feedCommand(name, c, core.AsksWhatIf(r))
		if err != nil {
			return err
		}
		if err := checkFraming(a.Pool.State(), cmd); err != nil {
			return err
		}
		a.warnOfMove(r.Context(), w, cmd)
		if a.FeedOps.Locked != nil {
			probe := locked.HoldProbe{OnlyRead: core.AsksWhatIf(r), Within: holdProbeWithin}
			warnOnce(w, a.FeedOps.Locked.HoldWarning(r.Context(), name, &cmd.Info, probe))
		}
		return a.Submit(w, r, o, cmd, func(chat.Outcome) error { return a.answerFeed(w, r, name) })
	}
	if c.Revision != nil {
		return change()
	}
	return core.RetryConflict(r.Context(), func() event.Offset {
		fd, _ := a.Pool.State().Feed(name)
		return fd.Revision
	}, change)
}

// checkFraming refuses a syslog feed without a framing, unless it is stored so. A receiver that splits at line ends
// accepts octet counting without an error and stores whole batches as one event, so the feed cannot notice a mistake.
func checkFraming(s *chat.State, c *chat.SetFeed) error {
	lacksFraming := func(info *event.FeedInfo) bool {
		isFraming := func(o event.FeedOption) bool { return o.Name == "framing" }
		return info.Adapter == feeds.SyslogAdapter && !slices.ContainsFunc(info.Options, isFraming)
	}
	if stored, _ := s.Feed(c.Feed); !lacksFraming(&c.Info) || stored.Configured() && lacksFraming(&stored.Info) {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid, "a syslog feed needs the option framing. Give framing=newline for Splunk, "+
		"SC4S on ports 514 and 6514, Elastic's TCP input and syslog-ng's network(). rsyslog and Graylog also accept "+
		"framing=octet-counting (`parley manual compliance/siem`)").InField("options")
}

func (a *API) warnOfMove(ctx context.Context, w http.ResponseWriter, c *chat.SetFeed) {
	if a.FeedOps.MoveWarning == nil || c.Create {
		return
	}
	warnOnce(w, a.FeedOps.MoveWarning(ctx, c.Feed, &c.Info))
}

// warnOnce adds a warning to an answer, unless it is empty, or an attempt before a conflict has added it.
func warnOnce(w http.ResponseWriter, warning string) {
	if warning != "" && !slices.Contains(w.Header().Values(adminapi.WarningHeader), warning) {
		core.AddWarnings(w, []string{warning})
	}
}

// feedCommand returns the command for a change.
func (a *API) feedCommand(name string, c *adminapi.FeedChange, whatIf bool) (*chat.SetFeed, error) {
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
		if i.Adapter == "csv" && !exists { // the receiver of an existing feed may rely on its cells
			all["guard"] = "true"
		}
		addFeedDefaults(all, *c.Options, i.Adapter, &fd, a.FeedOps.Mailbox)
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
	if !fd.Configured() && adminapi.GetsFilesOption(i, a.FeedOps.Adapters) {
		i.Options = append(i.Options, event.FeedOption{Name: adminapi.OptionFiles, Value: "true"})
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
	o, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	name := a.feedName(r)
	return a.Submit(w, r, o, &chat.RemoveFeed{Feed: name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: name, Offset: out.Offset})
	})
}

// onFeed returns the handler for a command about the feed in the path. It answers with the feed.
func onFeed[T any](a *API, command func(feed string, c *T) chat.Command) core.Handler {
	return core.WithBody(a.Server, func(w http.ResponseWriter, r *http.Request, o chat.Origin, c *T) error {
		name := a.feedName(r)
		return a.Submit(w, r, o, command(name, c), func(chat.Outcome) error { return a.answerFeed(w, r, name) })
	})
}

func pauseFeed(feed string, c *adminapi.FeedPause) chat.Command {
	return &chat.PauseFeed{Feed: feed, Reason: c.Reason}
}

func (a *API) resumeFeed(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	name := a.feedName(r)
	if fd, _ := a.Pool.State().Feed(name); fd.Paused && a.FeedOps.Locked != nil {
		if err := a.FeedOps.Locked.Resumable(r.Context(), &fd); err != nil {
			return chat.Refuse(chat.CodeConflict, "cannot resume feed %s: %v", name, err)
		}
	}
	return a.Submit(w, r, o, &chat.ResumeFeed{Feed: name}, func(chat.Outcome) error { return a.answerFeed(w, r, name) })
}

func releaseFeed(feed string, c *adminapi.FeedRelease) chat.Command {
	return &chat.ReleaseFeed{Feed: feed, Mails: c.Mails, Reason: c.Reason}
}

func cutFeed(feed string, c *adminapi.FeedCut) chat.Command {
	return &chat.ShrinkCut{Feed: feed, MaxEvents: c.MaxEvents}
}

// piece is the number of bytes of a file in one line.
const piece = 256 << 10

// sendFile adds the lines of a file to a replay, at least one.
func sendFile(out *answer.Stream, name string, content io.Reader, buffer []byte) error {
	for first := true; ; first = false {
		n, err := io.ReadFull(content, buffer)
		if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
			return err
		}
		if n == 0 && !first {
			return nil
		}
		line := adminapi.FeedFile{File: name, Data: base64.StdEncoding.EncodeToString(buffer[:n])}
		if err := out.Add(line); err != nil {
			return err
		}
	}
}

func (a *API) replayFeed(w http.ResponseWriter, r *http.Request) error {
	v, name := core.QueryOf(r), a.feedName(r)
	from, to := v.Offset("from"), v.Offset("to")
	replay := a.FeedOps.Replay
	if v.Get("refused") == "true" {
		replay = a.FeedOps.ReplayRefused
	}
	if v.Err != nil {
		return v.Err
	}
	s := a.Pool.State()
	fd, ok := s.Feed(name)
	if !ok || replay == nil {
		return chat.Refuse(chat.CodeNotFound, "there is nothing to replay: the log has no delivery of a feed %q", name)
	}
	if !fd.IsArchive() {
		return chat.NoArchive(name)
	}
	if from == 0 {
		from = skipRetired(w, &fd)
	}
	if to == 0 || to > fd.Receipt {
		to = fd.Receipt
	}
	out, buffer := answer.NewStream(w), make([]byte, piece)
	// A replay that fails before its first file discloses nothing, and is not recorded. So the lines wait for one.
	var waiting []adminapi.FeedFile
	record := sync.OnceValue(func() error { return a.recordDeliveries(r, name, from, to) })
	flush := func() error {
		err := record()
		for ; err == nil && len(waiting) > 0; waiting = waiting[1:] {
			err = out.Add(waiting[0])
		}
		if err != nil {
			return err
		}
		return out.Flush()
	}
	send := func(c adminapi.ReplayedCut) error {
		for file, content := range c.All() {
			if err := flush(); err != nil {
				return err
			}
			if err := sendFile(out, file, content, buffer); err != nil {
				return err
			}
		}
		end := adminapi.FeedFile{First: c.First, Last: c.Last, Name: c.Name, Bytes: c.Bytes}
		if c.Name != "" {
			end.SHA256 = fmt.Sprintf("%x", c.SHA256)
		}
		if waiting = append(waiting, end); len(c.Files)+len(c.Contents) == 0 {
			return nil
		}
		return flush()
	}
	if from <= to {
		if err := replay(r.Context(), name, from, to, send); err != nil {
			return out.End(err)
		}
	}
	waiting = append(waiting, adminapi.FeedFile{Ended: true})
	return out.End(flush())
}

func (a *API) listAdapters(w http.ResponseWriter, _ *http.Request) error {
	return answer.JSON(w, http.StatusOK, append([]adminapi.FeedAdapter{}, a.FeedOps.Adapters...))
}
