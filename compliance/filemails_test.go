package compliance_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/log/event"
	"parley/projections/chat"
)

// filtered returns a firm with two conversations, and a mailbox that gives an answer to two of their three files.
func filtered(t *testing.T, answer string) (*firm, *adaptertest.Mailbox) {
	f, mailbox := newFirm(t), adaptertest.NewMailbox(t)
	f.say("ann", firmDesk, "sell before Friday", f.upload("ann", firmDesk, "daily quota.docm", []byte("macro")),
		f.upload("ann", firmDesk, "list.csv", []byte("list")))
	f.say("ann", firmLobby, "another room", f.upload("ann", firmLobby, "form.docm", []byte("form")))
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, ".docm") {
			return answer
		}
		return ""
	}
	return f, mailbox
}

// filesBesideTranscripts checks that the transcripts of filtered have arrived once, and returns the files that have.
func filesBesideTranscripts(t *testing.T, mailbox *adaptertest.Mailbox) map[string]string {
	t.Helper()
	var mails []journaled
	files := map[string]string{}
	for _, data := range mailbox.Got() {
		m := readMail(t, data)
		mails = append(mails, m)
		maps.Copy(files, m.files)
	}
	mailWith(t, mails, "sell before Friday")
	mailWith(t, mails, "another room")
	return files
}

func TestRefusedFileTakesNothingAlong(t *testing.T) {
	for answer, want := range map[string]int{
		"250 accepted, and bounced later":              0,
		"550 5.7.1 attachment type not allowed":        2,
		"550 5.7.1 daily quota.docm is banned":         2,
		"554 5.7.900 against the recipient's policies": 2,
	} {
		t.Run(answer, func(t *testing.T) {
			f, mailbox := filtered(t, answer)
			if _, err := f.deliver(f.smtp(mailbox, 0)); err != nil {
				t.Fatal(err)
			}
			if got := filesBesideTranscripts(t, mailbox); !maps.Equal(got, map[string]string{"list.csv": "list"}) {
				t.Errorf("these files have arrived: %q", got)
			}
			if refused := feedOf(f.World, "f").Last.Refused; len(refused) != want {
				t.Errorf("the receipt names %v, want %d mails", refused, want)
			}
			files, err := f.replay()
			if err != nil {
				t.Fatal(err)
			}
			if r := f.wantProven(answer, f.ledger(), files); r.Said.Addressed.Attached != 3 {
				t.Errorf("the verifier has checked %+v", r.Said.Addressed)
			}
		})
	}
}

func TestTranscriptsDoNotWaitForAFile(t *testing.T) {
	for _, answer := range []string{"451 4.7.1 the scanner is down", "421 4.3.0 closing", "552 5.2.2 mailbox full"} {
		f, mailbox := filtered(t, answer)
		if _, err := f.deliver(f.smtp(mailbox, 0)); err == nil {
			t.Errorf("the feed does not wait after %q", answer)
		}
		filesBesideTranscripts(t, mailbox)
	}
}

func TestFeedWaitsIfOnlyFilesArrive(t *testing.T) {
	f, mailbox := filtered(t, "")
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, "multipart/mixed") {
			return ""
		}
		return "550 5.7.1 content refused"
	}
	_, err := f.deliver(f.smtp(mailbox, 0))
	if err == nil || !strings.Contains(err.Error(), "refuses one transcript after the other") {
		t.Errorf("the feed does not wait for its transcripts: %v", err)
	}
}

func TestServerHangsUpAfterARefusedFile(t *testing.T) {
	f, mailbox := filtered(t, "554 5.7.1 virus")
	var refused atomic.Bool
	filter := mailbox.Refuse
	mailbox.Refuse = func(mail string) string {
		refused.Store(filter(mail) != "")
		return filter(mail)
	}
	mailbox.Before = func(command string, _ int) error {
		if command != "DATA" && refused.Swap(false) {
			return io.EOF
		}
		return nil
	}
	if _, err := f.deliver(f.smtp(mailbox, 0)); err != nil || len(filesBesideTranscripts(t, mailbox)) != 1 {
		t.Errorf("the acceptable file has not arrived, or %v", err)
	}
}

func TestVerifierChecksFileMails(t *testing.T) {
	for content, findings := range map[string]bool{"no such content": false, `bGlzdA==`: true} {
		f, _ := filtered(t, "")
		disk := adaptertest.NewDisk()
		adapter := f.adapter(f.faultyKind(&eml.Kind, dropping(content)), disk)
		if _, err := f.deliver(namedSMTP{adapter}); err != nil {
			t.Fatal(err)
		}
		r := f.verify(f.ledger().prove(t, "f", 0, 0, disk.Files("/a")))
		if strings.Contains(fmt.Sprint(r.Findings), ".0001.eml") != findings {
			t.Errorf("without %q: %v", content, r.Findings)
		}
	}
}

// namedSMTP gets the cuts of a feed that sends mail.
type namedSMTP struct{ compliance.Adapter }

func (namedSMTP) Name() string { return eml.SMTPName }

// A node of an earlier release may have sent some mails of an open delivery.
func TestOpenDeliveryKeepsItsFormAtTheUpgrade(t *testing.T) {
	w, _ := adaptertest.Scene()
	f := &firm{World: w, t: t}
	adaptertest.Late(w)
	want := func(format string) {
		t.Helper()
		if got := feedOf(w, "f").CutFormat; got != format {
			t.Fatalf("the delivery has the form %q, want %q", got, format)
		}
	}
	w.RaiseFormat(event.Format03)
	f.Must(trusted(&chat.SetFeed{Feed: "f", Info: event.FeedInfo{Adapter: eml.SMTPName}}))
	f.onNode(&chat.ClaimFeed{Feed: "f"})
	f.onNode(&chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: 2})
	w.RaiseFormat(event.PreviousFormat)
	f.onNode(&chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: 2})
	want(event.Format03)
	f.onNode(&chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: "f", Epoch: 1, First: 1, Last: 2}})
	f.onNode(&chat.CutFeed{Feed: "f", Epoch: 1, First: 3, Last: 4})
	want(event.Format06)
}

// formedBy05 is the log of a pool that has not finished its upgrade from release 0.5.
type formedBy05 struct{ compliance.Source }

func (s formedBy05) Read(from event.Offset, limit int) ([]event.Envelope, error) {
	run, err := s.Source.Read(from, limit)
	run = slices.Clone(run)
	for i, e := range run {
		if formed, ok := e.Event.(*event.PoolFormed); ok {
			run[i].Event = &event.PoolFormed{Domain: formed.Domain, PoolURI: formed.PoolURI, Format: event.Format05}
		}
	}
	return run, err
}

// sentBy05 keeps the files in their transcript's mail.
type sentBy05 struct{ compliance.Adapter }

func (a sentBy05) Deliver(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	return a.Adapter.Deliver(ctx, cut.In(event.Format03), run)
}

func TestReplayHasTheFormOfItsDelivery(t *testing.T) {
	f, mailbox := filtered(t, "")
	_, err := f.deliver(sentBy05{f.smtp(mailbox, 0)})
	noError(t, err)
	adapter := func(to compliance.FS, _ *event.FeedInfo) (compliance.Adapter, error) {
		return f.adapter(&eml.Kind, to), nil
	}
	ignore := func(compliance.Replayed) error { return nil } // a replay compares its bytes with the receipt
	noError(t, compliance.Replay(t.Context(), formedBy05{f}, "f", 1, f.Head(), nil, adapter, ignore))
	if _, err := f.replay(); !errors.Is(err, compliance.ErrReplay) {
		t.Errorf("a replay in the form of 0.6 must differ: %v", err)
	}
}
