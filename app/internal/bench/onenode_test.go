package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"strings"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/base/wait"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

// The benchmark fails if a delivery is wrong.
func TestOneNode(t *testing.T) {
	suite.Long(t)
	var out bytes.Buffer
	args := strings.Fields("company --scale 2 --one-node --for 2s --rate 40,10 --json --dir")
	if code := run(t.Context(), append(args, t.TempDir()), &out, testLog{t}); code != exitDone {
		t.Fatalf("exit %d", code)
	}
	got := map[string]figure{}
	for dec := json.NewDecoder(&out); dec.More(); {
		var f figure
		if err := dec.Decode(&f); err != nil {
			t.Fatal(err)
		}
		got[f.Name] = f
	}
	for _, name := range []string{"signing 1520 people in", "processor time of n1 for a sign-in",
		"processor time of n1 for making accounts and rooms",
		"10 times the posts: from post to last reader, small rooms, p99",
		"the day: from post to last reader, small rooms, p99", "the day: from post to last reader, large rooms, p99"} {
		if f := got[name]; f.Value <= 0 || f.Met == nil {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestOneNodeRefusesWhatNeedsFour(t *testing.T) {
	for _, option := range []string{"--kill", "--contacts=80"} {
		var errs bytes.Buffer
		code := run(t.Context(), []string{"company", "--one-node", option}, io.Discard, &errs)
		if code != exitUsage || !strings.Contains(errs.String(), "need four real nodes") {
			t.Errorf("%s: exit %d, %q", option, code, &errs)
		}
	}
}

// The stand-ins do not make the model lighter: each node's people cause the same events as with four real nodes.
func TestOneNodeHasTheEventsOfFour(t *testing.T) {
	suite.Long(t)
	fourSignIn, fourDay := eventsOfCompany(t, false)
	oneSignIn, oneDay := eventsOfCompany(t, true)
	if !maps.Equal(oneSignIn, fourSignIn) || oneSignIn[source{"n4", "joined"}] != 190*16 {
		t.Errorf("the sign-in with stand-ins has the events\n%v, and with four nodes\n%v", oneSignIn, fourSignIn)
	}
	if len(oneDay) != len(fourDay) {
		t.Errorf("the day with stand-ins has the events\n%v, and with four nodes\n%v", oneDay, fourDay)
	}
	for s, want := range fourDay {
		// Timing matters on a real node: a SIP client that returns before the node has noticed its absence keeps its
		// sessions, and a browser reads a room in which it has just missed a post.
		slack := 0
		if s.Kind == "joined" || s.Kind == "parted" || s.Kind == "history_read" {
			slack = want / 3
		}
		if got := oneDay[s]; want == 0 || got < want-slack || got > want+slack {
			t.Errorf("%v: %d events with stand-ins, and %d with four nodes", s, got, want)
		}
	}
}

// source is a kind of event at a node.
type source struct {
	Node event.NodeID `json:"node"`
	Kind string       `json:"kind"`
}

// eventsOfCompany plays one per cent of the company, and counts the events of its people.
func eventsOfCompany(t *testing.T, oneNode bool) (signIn, workday map[source]int) {
	o := &options{percent: 1, oneNode: oneNode, dir: t.TempDir(), out: io.Discard, log: testLog{t}}
	f := newFirm(o, 0)
	defer f.end()
	if err := f.open(t.Context(), &report{options: o}, nil); err != nil {
		t.Fatal(err)
	}
	signIn = eventsOfPeople(t, f)
	// Both days begin in the past, so all acts come at once. The first has sixty returns, and the second has the posts.
	for _, d := range []day{{Period: 10 * time.Minute}, {Period: time.Second, Rate: 150}} {
		play := order{Do: "company play", At: time.Now().Add(-d.Period)}
		for _, next := range []order{{Do: "company prepare", Day: d}, play} {
			if _, err := orderAll(f.crowds, next); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := f.sumUp(&report{options: o}, d, time.Time{}); err != nil {
			t.Fatal(err)
		}
	}
	workday = eventsOfPeople(t, f)
	for s, earlier := range signIn {
		workday[s] -= earlier
	}
	return signIn, workday
}

// eventsOfPeople counts the events that users have caused, once the log has one sign-in for each person. Nodes record
// the end of a connection a moment later.
func eventsOfPeople(t *testing.T, f *firm) map[source]int {
	api, err := apiclient.New(apiclient.Options{Dir: f.pool, Server: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		counts, byKind := map[source]int{}, map[string]int{}
		type line struct {
			source
			By       string `json:"by"`
			Endpoint string `json:"endpoint"`
		}
		count := func(e line) error {
			if e.Kind == "parted" && strings.HasPrefix(e.Endpoint, "web-") {
				counts[source{e.Node, "joined"}]-- // on a slow machine a browser may be away for so long
			} else if strings.HasPrefix(e.By, "sip:user") && e.Endpoint != "bench" {
				counts[e.source]++
				byKind[e.Kind]++
			}
			return nil
		}
		if err := api.Stream(ctx, apiclient.Get(nil, "log", "events"), apiclient.Each(count)); err != nil {
			t.Fatal(err)
		}
		if byKind["signed_in"]-byKind["signed_out"] == f.model.Connected {
			return counts
		}
		if wait.Sleep(ctx, time.Second) != nil {
			t.Fatalf("%d people are connected, but the log has the events %v", f.model.Connected, byKind)
		}
	}
}
