package officer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/storage/locked"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/download"
)

func (a *API) bucketRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/locked-buckets", Right: roles.FeedRead, Out: []string{}, Handle: a.listBuckets,
			Summary: "The buckets with Object Lock to which feeds may deliver, by the configuration of the node that answers"},
		{Method: "GET", Path: "/feeds/{feed}/deliveries", Right: roles.FeedRead, Out: []adminapi.FeedDelivery{}, Params: []core.Param{core.Skip, core.ResultSize}, Handle: a.listDeliveries,
			Summary: "The receipts of a feed, newest first; for a locked bucket with version and lock date"},
		{Method: "GET", Path: "/feeds/{feed}/bucket", Right: roles.FeedProve, Recorded: true, Lines: true, Out: adminapi.BucketLine{}, Handle: a.readBucket,
			Params: []core.Param{{Name: "from", Kind: "integer", Doc: "first event; default: the first"}, {Name: "to", Kind: "integer", Doc: "last event; default: the last that was delivered"},
				{Name: "since", Kind: "date-time", Doc: "in the place of from"}, {Name: "until", Kind: "date-time", Doc: "in the place of to"},
				{Name: "whole", Kind: "boolean", Doc: "also look for foreign objects in the rest of the feed's folders, as is done without a range"},
				{Name: "check", Kind: "boolean", Doc: "only compare, and leave out the files"}},
			Summary: "Read a feed's deliveries back from its locked bucket, and compare versions, contents and locks with the receipts"},
	}
}

func (a *API) listBuckets(w http.ResponseWriter, _ *http.Request) error {
	names := []string{}
	if a.FeedOps.Locked != nil {
		names = append(names, a.FeedOps.Locked.Names()...)
	}
	return answer.JSON(w, http.StatusOK, names)
}

func showDelivery(r *event.FeedReceipt, at event.Time) *adminapi.FeedDelivery {
	out := &adminapi.FeedDelivery{First: r.First, Last: r.Last, At: at.String(), Name: r.Name, Bytes: r.Bytes, SHA256: fmt.Sprintf("%x", r.SHA256)}
	if l := r.Lock; l.Bucket != "" {
		out.Folder, out.Version, out.LockMode, out.LockedUntil = "s3://"+l.Bucket+"/"+l.Folder, l.Version, l.Mode, l.Until.UTC().Format(time.RFC3339)
	}
	return out
}

// receipted returns the feed of a request, also one that was removed.
func (a *API) receipted(r *http.Request) (*chat.Feed, error) {
	name := a.feedName(r)
	fd, ok := a.Pool.State().Feed(name)
	if !ok || a.FeedOps.Locked == nil {
		return nil, chat.Refuse(chat.CodeNotFound, "there is no feed %q", name)
	}
	return &fd, nil
}

func (a *API) listDeliveries(w http.ResponseWriter, r *http.Request) error {
	fd, err := a.receipted(r)
	if err != nil {
		return err
	}
	var all []event.Offset // of the receipts
	if err := a.FeedOps.Locked.Deliveries(r.Context(), fd.Name, 1, fd.Receipt, func(d locked.Delivery) error { all = append(all, d.Offset); return nil }); err != nil {
		return err
	}
	from, to, err := core.PageOf(w, r, len(all))
	if err != nil {
		return err
	}
	slices.Reverse(all)
	out := []*adminapi.FeedDelivery{}
	for _, o := range all[from:to] {
		run, err := a.Log.Read(o, 1)
		if err != nil {
			return err
		}
		out = append(out, showDelivery(run[0].Event.(*event.FeedReceipt), run[0].At))
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) readBucket(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	from, to := v.Events()
	fd, err := a.receipted(r)
	if err = cmp.Or(v.Err, err); err == nil && v.Get("since")+v.Get("until") != "" {
		_, from, to, err = a.delivered(r)
	}
	if err != nil {
		return err
	}
	if v.Get("check") == "true" {
		err = a.RecordRead(r, event.Disclosure{Name: fd.Name})
	} else {
		err = a.recordDeliveries(r, fd.Name, cmp.Or(from, fd.Retired+1), to)
	}
	if err != nil {
		return err
	}
	out := answer.NewStream(w)
	reader := locked.Reader{Whole: from == 0 && to == 0 || v.Get("whole") == "true",
		Fault: func(f locked.Fault) error { return out.Add(adminapi.BucketLine{Fault: (*adminapi.BucketFault)(&f)}) },
		Delivery: func(d locked.Delivery) error {
			return out.Object(adminapi.BucketLine{Delivery: showDelivery(d.FeedReceipt, d.At)})
		}}
	if v.Get("check") != "true" {
		part := make([]byte, piece)
		reader.File = func(name string, content io.Reader) error {
			for {
				n, err := io.ReadFull(content, part)
				if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
					return err
				}
				if err := out.Add(adminapi.BucketLine{File: name, Data: part[:n]}); err != nil || n < len(part) {
					return err
				}
			}
		}
	}
	if err = a.readBack(r.Context(), fd, from, to, reader); err == nil {
		err = out.Add(adminapi.BucketLine{Ended: true})
	}
	return out.End(err)
}

// readBack tells the caller why a bucket cannot be read.
func (a *API) readBack(ctx context.Context, fd *chat.Feed, from, to event.Offset, r locked.Reader) error {
	err := a.FeedOps.Locked.ReadBack(ctx, fd, from, to, r)
	if err != nil && ctx.Err() == nil && !errors.As(err, new(*chat.Refusal)) {
		return chat.Refuse(chat.CodeUnavailable, "cannot read feed %s back from its bucket: %v", fd.Name, err)
	}
	return err
}

// bucketInto writes the files of a feed as its buckets have them. What is missing or altered there is so in the zip file too, where
// parley-verify finds it. It returns the ranges of events that are in no bucket.
func (a *API) bucketInto(ctx context.Context, z *download.Zip, feed string, from, to event.Offset) (others [][2]event.Offset, err error) {
	fd, _ := a.Pool.State().Feed(feed)
	refuseArchived := func(f locked.Fault) error { // parley-verify would call the object missing
		if f.What == "archived" {
			return chat.Refuse(chat.CodeConflict, "%v", f)
		}
		return nil
	}
	reader := locked.Reader{File: z.Copy, Fault: refuseArchived, Delivery: func(d locked.Delivery) error {
		switch n := len(others); {
		case d.Lock.Bucket != "":
		case n > 0 && others[n-1][1]+1 == d.First:
			others[n-1][1] = d.Last
		default:
			others = append(others, [2]event.Offset{d.First, d.Last})
		}
		return nil
	}}
	err = a.readBack(ctx, &fd, from, to, reader)
	return others, err
}
