package node

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/app/internal/datadir"
	"parley/app/internal/node/views"
	"parley/projections/chat"
)

// A copied room state is no second opinion. Only a node that has started offers copies, and only to other nodes.
func TestCopiedStateDoesNotVote(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	offerOf := func(n *Node, client *http.Client) int {
		resp, err := client.Get("https://" + n.Addresses().HTTPS + views.OfferPath)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		return resp.StatusCode
	}
	member := x.nodes[1].nodes.Client("n1")
	if status := offerOf(x.nodes[0], member); status != http.StatusOK {
		t.Errorf("a member gets the status %d", status)
	}
	anonymous := x.nodes[1].identity.PeerClient("n1")
	anonymous.GetClientCertificate, anonymous.Certificates = nil, nil
	stranger := &http.Client{Transport: &http.Transport{TLSClientConfig: anonymous}}
	defer stranger.CloseIdleConnections()
	if status := offerOf(x.nodes[0], stranger); status != http.StatusForbidden {
		t.Errorf("a client without a certificate gets the status %d", status)
	}

	x.stopAll()
	if err := os.WriteFile(filepath.Join(x.cfg[0].Data, datadir.Views, "copy-unchecked"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	x.nodes[0] = x.open(0) // alone it does not get ready, and does not check its state
	n := x.nodes[0]
	stateHash := func() string {
		d, err := adminPool{n: n}.Digest(t.Context(), n.views.State().Offset())
		if err != nil {
			t.Fatal(err)
		}
		return d.State
	}
	if hash := stateHash(); hash != "" {
		t.Errorf("the node tells others the hash %s of a copied state", hash)
	}
	if n.copyObjection() == nil {
		t.Error("a node that has not started offers copies")
	}
	x.nodes[1] = x.open(1)
	until(t, "the checked state counts", func() bool { return stateHash() != "" })
}

// A copied room state may lack a legal hold.
func TestCopiedStateDeletesNothing(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.stop(0)
	// The node cannot remove a directory with contents, so its check never ends.
	if err := os.MkdirAll(filepath.Join(x.cfg[0].Data, datadir.Views, "copy-unchecked", "x"), 0o700); err != nil {
		t.Fatal(err)
	}
	x.nodes[0] = x.open(0)
	x.ready(0)
	until(t, "the copy holds deletion back", func() bool {
		err := x.nodes[0].deletion.Check()
		if err == nil {
			t.Fatal("the node may delete by a room state that it has not checked")
		}
		return strings.Contains(err.Error(), "has copied")
	})

	n, ctx := x.nodes[0], t.Context()
	until(t, "the node sees that others serve clients", func() bool { return n.joinsRunningPool(ctx) })
	lobby, _ := n.views.State().RoomByName("Lobby")
	wantRefusal := func(what string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "copied from another node") {
			t.Errorf("%s: %v", what, err)
		}
	}
	until(t, "a removal is put to the node's rules", func() bool {
		decider, head, err := n.agent.Scratch(ctx, n.log.Head())
		if err != nil { // an event has arrived meanwhile
			return false
		}
		_, _, err = decider.Decide(n.agent.Request(&chat.RemoveRoom{ID: lobby.ID}), head.At+1)
		wantRefusal("a removal", err)
		return true
	})
	wantRefusal("a proof for a bucket", n.proveDeliveries(ctx, io.Discard, "feed", 1, 1, nil))
	if err := n.adminOptions().AwaitChecked(ctx, 0); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("the admin API gets: %v", err)
	}
	api, err := apiclient.New(apiclient.Options{Dir: x.poolDir()})
	if err == nil {
		err = api.Do(ctx, apiclient.Get(nil, "checkpoint"), nil)
	}
	if err != nil {
		t.Errorf("no other node signs a checkpoint: %v", err)
	}
}
