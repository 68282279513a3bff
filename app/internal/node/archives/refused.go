package archives

import (
	"context"

	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/log"
	"parley/log/eraser"
	"parley/log/event"
)

// ErasableLog returns the log for the eraser. It erases nothing that a refused mail contains.
func (a *Archives) ErasableLog() eraser.Log { return erasableLog{a.Log, a.Feeds} }

type erasableLog struct {
	*log.Log
	feeds *compliance.Feeds
}

func (l erasableLog) Erase(ctx context.Context, to event.Offset, also ...func(context.Context) error) (int, error) {
	withheld, err := l.feeds.Withheld(ctx)
	if err != nil {
		return 0, err
	}
	return l.EraseExcept(ctx, to, withheld.Events, also...)
}

// WithheldFiles returns the shared files that refused mails name.
func (a *Archives) WithheldFiles(ctx context.Context) ([]event.FileID, error) {
	withheld, err := a.Feeds.Withheld(ctx)
	return withheld.Files, err
}

// ReplayRefused writes again the refused mails of a feed that are not released.
func (a *Archives) ReplayRefused(
	ctx context.Context, name string, from, to event.Offset, each func(adminapi.ReplayedCut) error,
) error {
	feed, _ := a.Views.State().Feed(name)
	adapter := func(fs compliance.FS, cut *event.FeedInfo) (compliance.Adapter, error) {
		return a.Adapter(cut, fs, "replay")
	}
	replayer := compliance.Replayer{Log: a.Log, Adapter: adapter, Spool: a.Spool}
	err := replayer.Refused(ctx, &feed, from, to, func(r compliance.Replayed) error {
		return each(adminapi.ReplayedCut{First: r.First, Last: r.Last, Contents: r.Contents})
	})
	return replayRefusal(err)
}
