package officer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/export/handover"
	"parley/internal/front/answer"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/download"
)

func (a *API) downloadRoutes() []core.Route {
	return []core.Route{{
		Method: "GET", Path: "/downloads/{download}", Right: roles.FeedProve, Nodes: true,
		Out: handover.DownloadStatus{}, Handle: a.getDownload,
		Summary: "What has become of a zip file that you asked any node for, and the verdict that the recipient of " +
			"a proof will get. Nodes forget a download 15 minutes after its end, and when they stop",
	}}
}

// followZips lets the caller of each route with a zip file ask what has become of it.
func (a *API) followZips(routes []core.Route) []core.Route {
	for i := range routes {
		if route := &routes[i]; route.Zip {
			route.Params = append(slices.Clip(route.Params), core.DownloadID)
			route.Handle = a.followed(route.Handle)
		}
	}
	return routes
}

// downloadKey is the context key of a *handover.Download.
type downloadKey struct{}

func (a *API) followed(handle core.Handler) core.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		id := r.URL.Query().Get(core.DownloadID.Name)
		if id == "" {
			return handle(w, r)
		}
		followed := a.downloads.Begin(r.Context(), ownDownload(r, id))
		defer followed.End(errors.New("the download broke off; try again")) // an abort is a panic
		err := handle(w, r.WithContext(context.WithValue(r.Context(), downloadKey{}, followed)))
		followed.End(a.forCaller(err))
		return err
	}
}

// forCaller returns what an answer would say of an error.
func (a *API) forCaller(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(answer.Of(a.Readable(err)).Detail)
}

// ownDownload ties an id to the caller, because a verdict names rooms and people, and reading it is not recorded.
func ownDownload(r *http.Request, id string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q", core.CallerOf(r).Who, id)))
}

// newProofZip returns the answer for a proof of any kind. If the caller follows the download, the proof gets a verdict.
func (a *API) newProofZip(w http.ResponseWriter, r *http.Request, name string) *download.Zip {
	z := download.NewZip(w, name)
	if followed, ok := r.Context().Value(downloadKey{}).(*handover.Download); ok {
		followed.ExpectProof(name, a.spoolDisk, a.signingKeys())
		z.CopyTo(followed)
	}
	return z
}

// warnSender also puts the warning into the status of a download, because a page cannot read that answer's headers.
func warnSender(w http.ResponseWriter, r *http.Request, warning string) {
	core.AddWarnings(w, []string{warning})
	if followed, ok := r.Context().Value(downloadKey{}).(*handover.Download); ok {
		followed.Warn(warning)
	}
}

// signingKeys returns the public keys with which this node may sign now.
func (a *API) signingKeys() []string {
	if active := a.Pool.State().SigningKeys().Active(); active != "" {
		return []string{active}
	}
	if a.Keys == nil {
		return nil
	}
	held, _ := a.Keys.Held() // without its keys the node cannot sign, and the prover says why
	return held
}

func (a *API) spoolDisk() (dir string, free uint64) {
	if a.Spool == nil {
		return os.TempDir(), math.MaxInt64
	}
	return a.Spool()
}

// endZip logs and notes why a zip file breaks off, because a browser does not show that.
func (a *API) endZip(r *http.Request, z *download.Zip, err error) error {
	if err != nil && z.Begun() && r.Context().Err() == nil {
		a.Logger.Warn("a download broke off", core.KeyAdmin, core.CallerOf(r).Who, core.KeyErr, err)
		if followed, ok := r.Context().Value(downloadKey{}).(*handover.Download); ok {
			followed.End(a.forCaller(err))
		}
	}
	return z.End(err)
}

// getDownload takes an unknown id for no error, because a page can ask before its browser has begun the download.
func (a *API) getDownload(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("download")
	if core.CallerOf(r).Who == "" { // another node, which has tied the id to its caller
		return answer.JSON(w, http.StatusOK, a.downloads.Status(id))
	}
	id = ownDownload(r, id)
	status := a.downloads.Status(id)
	if status.State == handover.Unknown {
		status = a.downloadElsewhere(r.Context(), id)
	}
	return answer.JSON(w, http.StatusOK, status)
}

// downloadElsewhere asks the other nodes, because a load balancer can have given the download to any of them.
func (a *API) downloadElsewhere(ctx context.Context, id string) handover.DownloadStatus {
	ctx, cancel := context.WithTimeout(ctx, core.RemoteTimeout)
	defer cancel()
	type reply struct {
		status handover.DownloadStatus
		err    error
	}
	members, asked := a.Pool.Members(), 0
	replies := make(chan reply, len(members))
	for _, member := range members {
		if member.ID == a.Node || member.HTTPS == "" || a.RemoteDownload == nil {
			continue
		}
		asked++
		go func() {
			var got reply
			got.err = panics.InRequest(ctx, func() (err error) {
				got.status, err = a.RemoteDownload(ctx, member, id)
				return err
			})
			replies <- got
		}()
	}
	for range asked {
		if got := <-replies; got.err == nil && got.status.State != handover.Unknown {
			return got.status
		}
	}
	return handover.DownloadStatus{State: handover.Unknown}
}
