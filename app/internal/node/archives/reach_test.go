package archives

import (
	"errors"
	"testing"

	"parley/app/internal/config"
	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/internal/storage/destination"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

func TestWhichDirectoryIsTheSame(t *testing.T) {
	type (
		mark  = destination.Provenance
		found = directoryEvidence
	)
	const current, old = 101, 100
	for want, cases := range map[takeover.Reach]map[string]found{
		takeover.Same: {
			"emptied by a collector":    {mark: mark{Offset: current}, lastFile: "f"},
			"with a mark that is fixed": {mark: mark{Offset: old}, lastFile: "f", hasLastFile: true},
			"filled before marks":       {unmarked: true, lastFile: "f", hasLastFile: true},
			"marked, without a file":    {mark: mark{Offset: old}},
			"new, and marked by hand":   {mark: mark{ByHand: true, Elsewhere: "/on/the/host"}},
		},
		takeover.Vouched: {
			"a node's own": {mark: mark{ByHand: true}, lastFile: "f"},
			"a share of fstab, before the first delivery": {unmarked: true, onNewShare: true},
		},
		takeover.Different: {
			"empty, before the first delivery": {unmarked: true},
			"a copy that is up to date":        {mark: mark{Offset: current, Copy: true}, hasLastFile: true},
			"a former share":                   {mark: mark{Offset: old}, lastFile: "f"},
			"the share for backups":            {mark: mark{Offset: current, Elsewhere: "/backup"}, lastFile: "f"},
			"that, before the first delivery":  {mark: mark{Offset: current, Elsewhere: "/backup"}},
		},
	} {
		for name, evidence := range cases {
			evidence.receipt = old
			if got, err := evidence.judge(); got != want || (err != nil) != (want == takeover.Different) {
				t.Errorf("%s: %d, %v; want %d", name, got, err, want)
			}
		}
	}
}

func TestNewDirectoryOfAPausedFeedNeedsAMarkIfTheOwnerIsLost(t *testing.T) {
	w, _ := adaptertest.Scene()
	asOwner := func(c chat.Command) {
		w.Must(chat.Request{Origin: chat.Origin{By: event.NodePrincipal("n1"), Node: "n1", Trusted: true}, Command: c})
	}
	a := &Archives{Pool: w.Node("n1")}
	a.takeover = &takeoverNode{Archives: a}
	asOwner(&chat.SetFeed{Feed: "f", Info: *fromFile("jsonl", "/old")})
	asOwner(&chat.ClaimFeed{Feed: "f"})
	asOwner(&chat.PauseFeed{Feed: "f", Reason: "the archive is moving"})
	if a.needsMark("f", "/new") {
		t.Error("a living owner marks the directory itself")
	}
	owner, _ := w.State().Node("n1")
	asOwner(&chat.LoseNode{Node: "n1", Incarnation: owner.Incarnation, Reason: "test"})
	if ofNew, ofOld := a.needsMark("f", "/new"), a.needsMark("f", "/old"); !ofNew || ofOld {
		t.Errorf("the new directory needs a mark: %t; the old one: %t", ofNew, ofOld)
	}
}

func TestServerAddressMakesNoAddedAdapter(t *testing.T) {
	w, _ := adaptertest.Scene()
	added := compliance.Kind{Name: "added", New: func(compliance.Env, *compliance.Options) (compliance.Adapter, error) {
		t.Error("the adapter is made")
		return nil, errors.ErrUnsupported
	}}
	a := &Archives{Pool: w.Node("n1"), Config: &config.Config{}, Added: []compliance.Kind{added}}
	if address := a.serverAddress(&event.FeedInfo{Adapter: "added"}); address != "" {
		t.Errorf("the added adapter has the address %q", address)
	}
	const receiver = "127.0.0.1:6514"
	syslog := &event.FeedInfo{Adapter: "syslog", Options: []event.FeedOption{{Name: "address", Value: receiver}}}
	if address := a.serverAddress(syslog); address != receiver {
		t.Errorf("the syslog feed has the address %q", address)
	}
}
