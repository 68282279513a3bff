package officer

import (
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/storage/locked"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) bucketRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/locked-buckets", Right: roles.FeedRead, Out: []string{}, Handle: a.listBuckets,
			Summary: "The buckets with Object Lock to which feeds may deliver, by the configuration of the node that answers"},
		{Method: "GET", Path: "/feeds/{feed}/deliveries", Right: roles.FeedRead, Out: []adminapi.FeedDelivery{}, Params: []core.Param{core.Skip, core.ResultSize}, Handle: a.listDeliveries,
			Summary: "The receipts of a feed, newest first; for a locked bucket with version and lock date"},
	}
}

func (a *API) listBuckets(w http.ResponseWriter, _ *http.Request) error {
	names := []string{}
	if a.FeedOps.Locked != nil {
		names = append(names, a.FeedOps.Locked.Names()...)
	}
	return answer.JSON(w, http.StatusOK, names)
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
		out = append(out, adminapi.ShowDelivery(run[0].Event.(*event.FeedReceipt), run[0].At))
	}
	return answer.JSON(w, http.StatusOK, out)
}
