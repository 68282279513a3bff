package syslog

import (
	"context"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
	"parley/projections/chat"
)

func options(words ...string) (list []event.FeedOption) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		list = append(list, event.FeedOption{Name: name, Value: value})
	}
	return list
}

func asPool(c chat.Command) chat.Request {
	return chat.Request{Origin: chat.Origin{By: "admin:test"}.AsPool(), Command: c}
}

// newPool returns a pool of the newest format with the syslog feed "siem".
func newPool(t *testing.T, feed event.FeedInfo) *adaptertest.World {
	t.Helper()
	w := adaptertest.NewWorld()
	w.Must(asPool(&chat.FormPool{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"}))
	w.Must(asPool(&chat.SetFeed{Feed: "siem", Info: feed}))
	return w
}

func TestBadOptions(t *testing.T) {
	for words, want := range map[string]string{
		"":                          "address is required",
		"address=siem":              "HOST:PORT",
		"address=siem:0":            "HOST:PORT",
		"address=tcp://siem:514":    "HOST:PORT",
		"address=a:1 tls=yes":       "true or false",
		"address=a:1 framing=udp":   "octet-counting or newline",
		"address=a:1 ca_file=/ca":   "syslog_servers",
		"address=a:1 server=siem":   "its own address",
		"address=a:1 facility=auth": "no option facility",
		"address=a:1 max_size=4k":   "from 2048",
		"address=a:1 max_size=2047": "from 2048",

		"address=a:1 tls=true fingerprint=AB:CD":            "SHA-256",
		"address=a:1 fingerprint=" + fingerprint{}.String(): "needs tls=true",
	} {
		_, err := Kind.New(compliance.Env{}, compliance.NewOptions(options(strings.Fields(words)...)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", words, err, want)
		}
	}
}

func TestOrdinaryChatIsNotSent(t *testing.T) {
	received := make(chan string, 1)
	address := listen(t, func(c net.Conn) {
		all, _ := io.ReadAll(c) // an error shows as missing records
		received <- string(all)
	})
	w, marks := adaptertest.Scene()
	cut, run := adaptertest.Cut(t, w, "siem", marks.Directory, marks.Talk)
	cut.Timeline = 179855004512345
	to := receiver{SyslogServer: compliance.SyslogServer{Address: address}, patience: time.Minute}
	a := &adapter{receiver: to, newline: true, maxBytes: defaultMessageBytes}
	if _, err := a.Deliver(t.Context(), cut, run); err != nil {
		t.Fatal(err)
	}
	if r := parse(t, strings.TrimSuffix(<-received, "\n")); r.Offset != marks.Directory || r.Timeline != cut.Timeline {
		t.Errorf("want only event %d of timeline %d, got %+v", marks.Directory, cut.Timeline, r)
	}
}

func TestFlaggedPostIsSentAsAMatch(t *testing.T) {
	received := make(chan string, 1)
	address := listen(t, func(c net.Conn) {
		all, _ := io.ReadAll(c) // an error shows as missing records
		received <- string(all)
	})
	w, marks := adaptertest.Scene()
	cut, _ := adaptertest.Cut(t, w, "siem", marks.Directory, marks.Talk)
	flagged := event.Envelope{Offset: 9, Meta: event.Meta{By: "sip:bob@contoso.test", Room: adaptertest.Lobby}}
	flagged.Event = &event.Posted{MessageID: 7, Text: "Fabrikam?", Match: &event.PostedMatch{
		Outcome: event.OutcomeFlagged, Matches: []event.PolicyMatch{{Term: "Fabrikam"}},
	}}
	to := receiver{SyslogServer: compliance.SyslogServer{Address: address}, patience: time.Minute}
	a := &adapter{receiver: to, newline: true, maxBytes: defaultMessageBytes}
	run := func(yield func(event.Envelope, error) bool) { yield(flagged, nil) }
	if _, err := a.Deliver(t.Context(), cut, run); err != nil {
		t.Fatal(err)
	}
	want := `"kind":"content_matched","by":"sip:bob@contoso.test",` +
		`"details":{"for_room":"` + string(adaptertest.Lobby) + `","message_id":7,"outcome":"flagged"}}`
	if got := <-received; !strings.Contains(got, want) || strings.Contains(got, "Fabrikam") {
		t.Errorf("the record is %s", got)
	}
}

// Each batch has one event, and the receiver drops the second connection.
func TestRecordsNameTheirPredecessorsAcrossBatches(t *testing.T) {
	received := make(chan string, 100)
	connections := 0
	address := listen(t, func(c net.Conn) {
		if connections++; connections == 2 {
			_, _ = c.Read(make([]byte, 1)) // the rest is lost
			return
		}
		all, _ := io.ReadAll(c) // an error shows as missing records
		received <- string(all)
	})
	w := newPool(t, event.FeedInfo{Adapter: "syslog", MaxEvents: 1})
	to := receiver{SyslogServer: compliance.SyslogServer{Address: address}, patience: time.Minute}
	config := compliance.FeedConfig{Name: "siem", Backoff: time.Millisecond}
	config.Make = func(_, _ *event.FeedInfo) (compliance.Adapter, error) { return &adapter{receiver: to}, nil }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- compliance.NewFeed(config, w.Node("n1"), w, nil).Run(ctx) }()

	var kinds []string
	var previous event.Offset
	for !slices.Contains(kinds, "user_created") {
		select {
		case err := <-ended:
			t.Fatalf("the feed has ended after %v: %v", kinds, err)
		case frame := <-received:
			length, message, _ := strings.Cut(frame, " ")
			r := parse(t, message)
			if length != strconv.Itoa(len(message)) || r.Previous != previous || r.Pool != "parley@contoso.test" {
				t.Fatalf("after record %d: %s", previous, frame)
			}
			previous, kinds = r.Offset, append(kinds, r.Kind)
			if r.Kind == "feed_set" {
				w.Must(asPool(&chat.CreateUser{User: adaptertest.Alice}))
			}
		}
	}
	if kinds[0] != "pool_formed" {
		t.Errorf("kinds: %v", kinds)
	}
}

func TestFeedIsNoArchive(t *testing.T) {
	w := newPool(t, event.FeedInfo{Adapter: "syslog"})
	feed, _ := w.State().Feed("siem")
	if feed.Archives(adaptertest.Lobby, adaptertest.General) {
		t.Error("the feed counts as the archive of a room")
	}
	feeds := compliance.NewFeeds(compliance.FeedsConfig{}, w.Node("n1"), w, nil)
	if head := w.Head(); feeds.Receipted(head) != head || feeds.Slowest(head) != head || feeds.Behind(head) != nil {
		t.Error("erasures wait for the feed, which has delivered nothing")
	}
	waits := event.CategoryInfo{Name: "Trading", ArchiveLag: int64(time.Hour), ArchiveFeeds: []string{"siem"}}
	byRoom := event.FeedInfo{Adapter: "syslog", Rooms: []event.RoomID{adaptertest.Lobby}}
	for want, command := range map[string]chat.Command{
		"archives no messages": &chat.CreateCategory{ID: adaptertest.General, Info: waits},
		"cannot select rooms":  &chat.SetFeed{Feed: "siem", Info: byRoom},
	} {
		if _, err := w.Do(asPool(command)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
