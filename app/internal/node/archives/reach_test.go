package archives

import (
	"errors"
	"testing"

	"parley/app/internal/config"
	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
)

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
