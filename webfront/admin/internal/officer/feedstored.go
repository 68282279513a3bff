package officer

import (
	"cmp"
	"io"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) storedRoutes() []core.Route {
	events := []core.Param{
		{Name: "from", Kind: "integer", Doc: "first event; default: the first"},
		{Name: "to", Kind: "integer", Doc: "last event; default: the last that was delivered"},
	}
	reading := append(events[:2:2],
		core.Param{Name: "since", Kind: "date-time", Doc: "in the place of from"},
		core.Param{Name: "until", Kind: "date-time", Doc: "in the place of to"},
		core.Param{Name: "whole", Kind: "boolean",
			Doc: "also look for foreign objects in the rest of the feed's folders, as is done without a range"},
		core.Param{Name: "check", Kind: "boolean", Doc: "only compare, and leave out the files"})
	return []core.Route{{
		Method: "GET", Path: "/feeds/{feed}/stored", Right: roles.FeedProve, Recorded: true, Lines: true,
		Out: adminapi.BucketLine{}, Params: reading, Handle: a.readStored(adminapi.StoredReader{}),
		Summary: "The files that a feed's directories and buckets really have, for a proof",
	}, {
		Method: "GET", Path: "/feeds/{feed}/bucket", Right: roles.FeedProve, Recorded: true, Lines: true,
		Out: adminapi.BucketLine{}, Params: reading, Handle: a.readStored(adminapi.StoredReader{OnlyBuckets: true}),
		Summary: "Read a feed's deliveries back from its locked bucket, and compare versions, contents and locks " +
			"with the receipts",
	}, {
		Method: "GET", Path: "/node/feeds/{feed}/stock", Right: roles.FeedProve, Nodes: true,
		Out: adminapi.NodeArchive{}, Handle: a.getStock,
		Params: append(events[:2:2],
			core.Param{Name: "file", Doc: "a file whose chunk is wanted, in place of the stock"},
			core.Param{Name: "at", Kind: "integer", Doc: "the first byte of that chunk"}),
		Summary: "Only for other nodes: what the answering node has in a feed's directories",
	}}
}

// readStored returns the handler that streams the files that a reader asks for.
func (a *API) readStored(asked adminapi.StoredReader) core.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		v, reader := core.QueryOf(r), asked
		from, to := v.Events()
		fd, err := a.receipted(r)
		if err = cmp.Or(v.Err, err); err == nil && v.Get("since")+v.Get("until") != "" {
			_, from, to, err = a.delivered(r)
		}
		if err != nil {
			return err
		}
		out := answer.NewStream(w)
		if v.Get("check") == "true" {
			err = a.RecordRead(r, event.Disclosure{Name: fd.Name})
		} else {
			reader.File = fileLines(out)
			err = a.recordDeliveries(r, fd.Name, cmp.Or(from, fd.Retired+1), to)
		}
		if err != nil {
			return err
		}
		reader.From, reader.To, reader.Whole = from, to, from == 0 && to == 0 || v.Get("whole") == "true"
		reader.Line = func(line adminapi.BucketLine) error { return out.Object(line) }
		if err = a.FeedOps.ReadStored(r.Context(), fd, reader); err == nil {
			err = out.Add(adminapi.BucketLine{Ended: true})
		}
		return out.End(err)
	}
}

// fileLines returns a function that adds the lines of a file to a stream, at least one.
func fileLines(out *answer.Stream) func(name string, content io.Reader) error {
	part := make([]byte, piece)
	return func(name string, content io.Reader) error {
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

// getStock refuses administrators, because this read is not recorded. The asking node has recorded its caller's.
func (a *API) getStock(w http.ResponseWriter, r *http.Request) error {
	v, feed := core.QueryOf(r), a.feedName(r)
	from, to := v.Events()
	at := v.Size("at")
	if v.Err != nil {
		return v.Err
	}
	if core.CallerOf(r).Who != "" || a.FeedOps.Stock == nil {
		return chat.Refuse(chat.CodeInvalid, "only nodes ask for this; use /feeds/{feed}/stored")
	}
	var out adminapi.NodeArchive
	var err error
	if file := v.Get("file"); file != "" {
		out.Chunk, err = a.FeedOps.Chunk(feed, file, at)
	} else {
		out.Stock, err = a.FeedOps.Stock(r.Context(), feed, archivewatch.Range{First: from, Last: to})
	}
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, out)
}
