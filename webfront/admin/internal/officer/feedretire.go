package officer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/locked"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

func (a *API) retireFeed(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.FeedRetire) error {
	until, err := objects.ParseTime("until", c.Until)
	if err != nil {
		return err
	}
	if until == 0 || until > a.Now() {
		return chat.Refuse(chat.CodeInvalid, "until must be a time in the past, or a day that has ended (UTC)")
	}
	fd, err := a.receipted(r)
	if err != nil {
		return err
	}
	command, retired, err := a.deliveriesUntil(r.Context(), fd, until)
	if err != nil {
		return err
	}
	return a.Submit(w, r, o, command, func(chat.Outcome) error { return answer.JSON(w, http.StatusOK, retired) })
}

// deliveriesUntil returns the command that retires a feed's deliveries before its first receipt after a time.
func (a *API) deliveriesUntil(
	ctx context.Context, fd *chat.Feed, until event.Time,
) (*chatcmd.RetireDeliveries, adminapi.FeedRetirement, error) {
	command, retired := &chatcmd.RetireDeliveries{Feed: fd.Name}, adminapi.FeedRetirement{Feed: fd.Name}
	tooNew, corrections := errors.New("the delivery is too new"), event.CorrectionsOf(a.FeedOps.Locked.Log)
	err := a.FeedOps.Locked.Deliveries(ctx, fd.Name, 1, fd.Receipt, func(d locked.Delivery) error {
		at := event.NotAfterCorrections(d.Offset, d.At, corrections)
		if at > until {
			return tooNew
		}
		if d.Lock.Until > a.Now() {
			return chat.Refuse(chat.CodeConflict, "cannot retire deliveries of feed %s: that of %s is locked in WORM "+
				"storage until %s; give an earlier date", fd.Name, inSeconds(at), inSeconds(d.Lock.Until))
		}
		command.Last, command.Until = d.Last, max(command.Until, at)
		retired.Deliveries++
		retired.LastFile = cmp.Or(d.Name, retired.LastFile)
		return nil
	})
	if err != nil && !errors.Is(err, tooNew) {
		return nil, retired, err
	}
	if retired.Deliveries == 0 {
		return nil, retired, chat.Refuse(chat.CodeConflict,
			"there is nothing to retire: feed %s had delivered nothing by %s", fd.Name, inSeconds(until))
	}
	retired.Last, retired.LastAt = command.Last, inSeconds(command.Until)
	return command, retired, nil
}

func inSeconds(t event.Time) string { return t.UTC().Format(time.RFC3339) }

// skipRetired returns the first event for a request that names none, and warns if that leaves deliveries out.
func skipRetired(w http.ResponseWriter, fd *chat.Feed) event.Offset {
	if fd.Retired != 0 {
		core.AddWarnings(w, []string{fmt.Sprintf("the deliveries of feed %s up to event %d are retired, "+
			"and are left out unless you give --from", fd.Name, fd.Retired)})
	}
	return fd.Retired + 1
}
