package compliance_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/log/event"
	"parley/projections/chat"
)

// A delivery that waits for its rate follows the administrator at once, and sends no mail twice.
func TestRateOfDeliveryUnderWay(t *testing.T) {
	f, mailbox := newFirm(t), adaptertest.NewMailbox(t)
	f.say("ann", firmDesk, "one")
	f.say("ann", firmLobby, "two")
	setRate := func(rate string) {
		options := []event.FeedOption{byRecipients, {Name: "rate", Value: rate}, {Name: "server", Value: "relay"},
			{Name: "to", Value: "archive@example.net"}}
		f.Must(trusted(&chat.SetFeed{Feed: "f", Info: event.FeedInfo{Adapter: "smtp", Options: options}}))
	}
	env := compliance.Env{MailServer: func(string) (compliance.MailServer, error) {
		return compliance.MailServer{Address: mailbox.Addr, NoTLS: true}, nil
	}}
	create := func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
		info := eml.SMTPKind.Effective(cut, now)
		return eml.SMTPKind.New(env, compliance.OptionsOf(&info))
	}
	await := func(what string, met func() bool) {
		t.Helper()
		for deadline := time.Now().Add(50 * time.Second); !met(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) { // before the rate would allow the next mail
				t.Fatalf("waited in vain: %s", what)
			}
		}
	}
	setRate("1")
	feed := compliance.NewFeed(compliance.FeedConfig{Name: "f", Make: create}, f.Node("n1"), f.World, nil)
	start(t, feed)
	await("the first mail", func() bool { return len(mailbox.Got()) == 1 })
	setRate("100")
	await("the receipt", func() bool { return feedOf(f.World, "f").Receipt != 0 })
	if n := len(mailbox.Got()); n != 3 {
		t.Errorf("%d mails, want two conversations and the activity record", n)
	}
}

// unreachable has files whose contents are on a node that is down.
type unreachable struct{ *firm }

func (unreachable) Content(context.Context, *event.FileUploaded) (io.ReadCloser, error) {
	return nil, errors.New("a node does not answer")
}

func TestProofNeedsNoContents(t *testing.T) {
	f := newFirm(t)
	link := f.upload("ann", firmDesk, "list.csv", []byte("list"))
	f.say("ann", firmDesk, "see the file", link)
	files := f.archive(&eml.Kind)
	f.removeFile(firmDesk, link)
	l := f.ledger()
	l.files = unreachable{f}
	if r := f.wantProven("after the removal", l, files); r.Said.Addressed.Attached != 1 {
		t.Errorf("%+v", r.Said.Addressed)
	}
}

// A refused mail can be written again after the file of another mail is deleted, but not without its own files.
func TestRefusedMailAfterDeletedFile(t *testing.T) {
	const limit = 64 << 10
	f := newFirm(t)
	small, huge := f.upload("ann", firmLobby, "small.csv", []byte("small")),
		f.upload("ann", firmDesk, "huge.csv", make([]byte, limit))
	f.say("ann", firmLobby, "taken", small)
	f.say("ann", firmDesk, "refused", huge)
	if _, err := f.deliver(f.smtp(adaptertest.NewMailbox(t), limit)); err != nil {
		t.Fatal(err)
	}
	refused := func() (map[string][]byte, error) {
		files, feed := map[string][]byte{}, feedOf(f.World, "f")
		create := func(to compliance.FS, _ *event.FeedInfo) (compliance.Adapter, error) {
			return f.adapter(&eml.Kind, to), nil
		}
		return files, compliance.Replayer{Log: f, Adapter: create}.Refused(t.Context(), &feed, 1, f.Head(),
			func(cut compliance.Replayed) error {
				maps.Copy(files, cut.Files)
				return nil
			})
	}
	f.removeFile(firmLobby, small)
	if files, err := refused(); err != nil || len(files) != 1 {
		t.Errorf("%d files: %v", len(files), err)
	}
	f.removeFile(firmDesk, huge)
	if _, err := refused(); !errors.Is(err, compliance.ErrReplay) || !strings.Contains(err.Error(), "shared file") {
		t.Errorf("without its own file: %v", err)
	}
}
