package compliance_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/log/event"
	"parley/projections/chat"
)

// mailed is a feed that sends mail, driven step by step.
type mailed struct {
	t *testing.T
	w *adaptertest.World
	m *adaptertest.Mailbox
	a compliance.Adapter
}

func (f *mailed) start() {
	f.t.Helper()
	fd, _ := f.w.State().Feed("mail")
	a, err := eml.SMTPKind.New(compliance.Env{MailServer: func(string) (compliance.MailServer, error) {
		return compliance.MailServer{Address: f.m.Addr, NoTLS: true}, nil
	}}, compliance.OptionsOf(&fd.Info))
	if err != nil {
		f.t.Fatal(err)
	}
	f.a = a
}

// deliver tries once to deliver the open cut.
func (f *mailed) deliver() error {
	f.t.Helper()
	fd, _ := f.w.State().Feed("mail")
	base, err := compliance.StateAt(f.t.Context(), f.w, fd.CutFirst-1)
	if err != nil {
		f.t.Fatal(err)
	}
	cut, run, err := compliance.NewCut("mail", fd.CutFirst, fd.CutLast, base, f.w, nil)
	if err != nil {
		f.t.Fatal(err)
	}
	r, err := f.a.Deliver(f.t.Context(), cut, run)
	if err != nil {
		return err
	}
	receipt := event.FeedReceipt{Feed: "mail", Epoch: fd.Epoch, First: fd.CutFirst, Last: fd.CutLast, Name: r.Name, Bytes: r.Bytes, SHA256: r.SHA256[:]}
	if r.Exceptions != nil {
		receipt.Limit, receipt.Refused = r.Exceptions.Limit, r.Exceptions.Refused
	}
	_, err = f.w.Node("n1").Submit(f.t.Context(), &chat.ReceiptFeed{Receipt: receipt})
	return err
}

// A mail server takes no long messages and refuses some for good, others for now. Long ones are sent in parts. Those that
// are refused hold up nothing, are never sent again, and are named in the receipt and in the proof. What was sent can be
// made again. The same is true if the node has crashed in between.
func TestRefusedMail(t *testing.T) {
	for _, crash := range []bool{false, true} {
		w, _ := adaptertest.Scene()
		f := &mailed{t: t, w: w, m: adaptertest.NewMailbox(t)}
		f.m.Size = 12000
		busy := true
		f.m.Refuse = func(message string) string {
			switch {
			case strings.Contains(message, "X-Parley-Room: ma-chan://contoso.test/"+string(adaptertest.Board)):
				return "554 5.7.1 this archive does not\twant it"
			case busy && strings.Contains(message, "X-Parley-Part: 2/"):
				return "451 4.3.0 later"
			}
			return ""
		}
		setFeed(w, "mail", func(i *event.FeedInfo) {
			i.Adapter, i.Options = eml.SMTPName, []event.FeedOption{{Name: "server", Value: "relay"}, {Name: "to", Value: "j@archive.test"}}
		})
		adaptertest.Late(w)
		last := w.Head()
		submit := func(c chat.Command) {
			t.Helper()
			if _, err := w.Node("n1").Submit(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		submit(&chat.ClaimFeed{Feed: "mail"})
		submit(&chat.CutFeed{Feed: "mail", Epoch: 1, First: 1, Last: last})
		f.start()
		if err := f.deliver(); err == nil || !strings.Contains(err.Error(), "later") {
			t.Fatalf("one part is refused for now: %v", err)
		}
		taken := len(f.m.Got())
		if taken < 2 {
			t.Errorf("a message that is refused for now holds up the others: %d were taken", taken)
		}
		if busy = false; crash {
			f.start()
		}
		if err := f.deliver(); err != nil {
			t.Fatal(err)
		}
		if got, kept := len(f.m.Got()), len(f.m.Kept()); kept != taken+1 || !crash && got != kept {
			t.Errorf("crash: %t: the server took %d messages, then %d, and keeps %d", crash, taken, got-taken, kept)
		}
		fd, _ := w.State().Feed("mail")
		if fd.Receipt != last || fd.Refused != 1 || fd.Last.Limit != 12000 || len(fd.Last.Refused) != 1 || !strings.Contains(fd.Last.Refused[0].Reason, "does not want it") {
			t.Errorf("receipt %+v, %d refused", fd.Last, fd.Refused)
		}

		l := newLedger(t, w, 0)
		files := map[string]string{}
		if err := compliance.Replay(t.Context(), l, "mail", 1, last, nil, func(fs compliance.FS, info *event.FeedInfo) (compliance.Adapter, error) {
			o := compliance.OptionsOf(info)
			a, err := eml.SMTPKind.New(compliance.Env{FS: fs, Dir: "replay"}, o)
			return a, errors.Join(err, o.Err())
		}, func(r compliance.Replayed) error {
			for name, b := range r.Files {
				files[name] = string(b)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		var sent []string
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if !proof.IsList(name) && name != fd.Last.Refused[0].Name {
				sent = append(sent, strings.ReplaceAll(files[name], "\r\n", "\n"))
			}
		}
		if slices.Sort(sent); !slices.Equal(sent, f.m.Kept()) {
			t.Errorf("a replay gives %d messages, and the server has %d, or other ones", len(sent), len(f.m.Kept()))
		}
		dir, key := l.prove(t, "mail", 1, last, files)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 || !r.Said.Compared || len(r.Refused) != 1 || r.Refused[0].Name != fd.Last.Refused[0].Name {
			t.Errorf("%v %+v", err, r)
		}

		// A receipt for fewer parts than were made is found.
		var list []string
		for line := range strings.Lines(files[fd.Last.Name]) {
			if !strings.Contains(line, ".0002.eml") {
				list = append(list, line)
			}
		}
		if len(list) == strings.Count(files[fd.Last.Name], "\n") {
			t.Fatal("nothing was split")
		}
		fewer := contents.NewCut("mail", 1, last, event.FeedInfo{Adapter: eml.SMTPName}, contents.NewScene())
		for _, e := range l.events[:last] {
			fewer.Add(&event.Head{Envelope: e}, false)
		}
		var names []string
		for _, x := range list {
			_, name, _ := strings.Cut(strings.TrimSpace(x), "  ")
			names = append(names, name)
		}
		if diff, _, err := fewer.Compare(dir, names); err != nil || len(diff) == 0 {
			t.Errorf("a part is missing: %v %v", err, diff)
		}
		all := compliance.NewFeeds(compliance.FeedsConfig{}, w.Node("n1"), w, nil)
		if at := all.Slowest(w.Head()); at != 0 {
			t.Errorf("messages up to event %d may be purged, although some were refused", at)
		}
		w.RaiseFormat(event.NewestFormat)
		w.Must(trusted(&chat.ReleaseFeed{Feed: "mail", Mails: feedOf(w, "mail").Refused, Reason: "printed"}))
		if at := all.Slowest(w.Head()); at != last {
			t.Errorf("after the release, messages up to event %d may be purged; want %d", at, last)
		}
		if fd, _ := w.State().Feed("mail"); fd.Refused != 0 {
			t.Error("the release does not end the warning")
		}
	}
}

// A server that refuses the sender or the recipient refuses everything, so nothing is given up.
func TestRefusedSender(t *testing.T) {
	for _, verb := range []string{"MAIL", "RCPT"} {
		w, m := adaptertest.Scene()
		f := &mailed{t: t, w: w, m: adaptertest.NewMailbox(t)}
		f.m.Before = func(v string, _ int) error {
			if v == verb {
				return errors.New("550 5.7.1 relaying denied")
			}
			return nil
		}
		setFeed(w, "mail", func(i *event.FeedInfo) {
			i.Adapter, i.Options = eml.SMTPName, []event.FeedOption{{Name: "server", Value: "relay"}, {Name: "to", Value: "j@archive.test"}}
		})
		f.start()
		cut, run := adaptertest.Cut(t, w, "mail", m.Directory+1, m.Talk)
		if r, err := f.a.Deliver(context.Background(), cut, run); err == nil {
			t.Errorf("%s is refused: %s", verb, fmt.Sprint(r))
		}
	}
}
