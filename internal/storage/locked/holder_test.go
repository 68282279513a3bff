package locked

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

// holder returns the holder of a node that has just started.
func (p *pool) holder(node event.NodeID) *Holder {
	mayRelease := func() error {
		if len(p.State().DeletionPauses()) > 0 {
			return errors.New("deletion is paused")
		}
		return nil
	}
	return &Holder{Archive: p.Archive, Feed: feed, Pool: p.world.Node(node), MayRelease: mayRelease}
}

func (p *pool) sync(h *Holder) HoldStatus {
	p.t.Helper()
	if err := h.Sync(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
	return h.Status()
}

func (p *pool) hold(name string, info event.HoldInfo) { p.do(&chat.SetHold{Hold: name, Info: info}) }
func (p *pool) release(name string)                   { p.do(&chat.ReleaseHold{Hold: name, Reason: "settled"}) }

// deliverPeriod makes a delivery, and returns a hold on the time of its message.
func (p *pool) deliverPeriod() (event.FeedReceipt, event.HoldInfo) {
	p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "more"})
	at := p.State().At()
	p.cut(0)
	return p.finish(), event.HoldInfo{From: at, To: at}
}

// names returns the objects whose first version meets a condition, without the file that says whose folder it is.
func (p *pool) names(keep func(name string, v s3test.Stored) bool) (out []string) {
	all := p.server.Objects()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if !strings.HasSuffix(name, "pool.txt") && keep(name, all[name][0]) {
			out = append(out, name)
		}
	}
	return out
}

func (p *pool) held() []string {
	return p.names(func(_ string, v s3test.Stored) bool { return v.LegalHold == "ON" })
}

// objectsOf returns the files and proofs of some deliveries, and all shared files.
func (p *pool) objectsOf(receipts ...event.FeedReceipt) []string {
	return p.names(func(name string, _ s3test.Stored) bool {
		return strings.Contains(name, "/files/") ||
			slices.ContainsFunc(receipts, func(r event.FeedReceipt) bool { return strings.Contains(name, stem(&r)) })
	})
}

func (p *pool) everything() []string {
	return p.names(func(string, s3test.Stored) bool { return true })
}

func (p *pool) expectHeld(when string, want ...string) {
	p.t.Helper()
	if got := p.held(); !slices.Equal(got, want) {
		p.t.Errorf("%s: the bucket holds\n%q, want\n%q", when, got, want)
	}
}

func (p *pool) setLegalHold(name, status string) {
	v := p.server.Objects()[name][0]
	v.LegalHold = status
	p.server.Set(name, v)
}

// refuse lets the server refuse some requests.
func (p *pool) refuse(matches func(*http.Request) bool) {
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if matches(r) {
			s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
			return
		}
		serve(w, r)
	})
}

// requests counts the requests of a function.
func (p *pool) requests(run func()) int32 {
	var count atomic.Int32
	p.refuse(func(*http.Request) bool { return count.Add(1) < 0 })
	defer p.server.Intercept(nil)
	run()
	return count.Load()
}

func changesHold(r *http.Request) bool {
	return r.Method == http.MethodPut && r.URL.Query().Has("legal-hold")
}

func TestHoldReachesEarlierAndLaterFilesUntilTheLastRelease(t *testing.T) {
	p := newPool(t, &eml.Kind)
	h := p.holder("n1")
	first := p.deliver()
	if status := p.sync(h); status != (HoldStatus{}) {
		t.Errorf("without a hold: %+v", status)
	}
	p.hold("A", event.HoldInfo{Authors: []event.Principal{"sip:nobody@contoso.test"}})
	p.sync(h)
	p.expectHeld("delivered before", p.everything()...)
	second := p.deliver()
	p.hold("B", event.HoldInfo{})
	want := HoldStatus{State: HoldsSet, Files: first.Lock.Files + second.Lock.Files + 1}
	if status, follower := p.sync(h), p.sync(p.holder("n2")); status != want || follower != want {
		t.Errorf("the leader has %+v and a follower %+v, want %+v", status, follower, want)
	}
	p.expectHeld("delivered meanwhile", p.everything()...)
	p.once()
	p.release("A")
	p.sync(h)
	p.expectHeld("under the second hold", p.everything()...)
	p.do(&chat.RemoveFeed{Feed: feed})
	p.release("B")
	if status := p.sync(h); status != (HoldStatus{}) {
		t.Errorf("after the release: %+v", status)
	}
	p.expectHeld("released")
}

func TestHoldCoversTheDeliveriesOfItsPeriod(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.deliver()
	second, period := p.deliverPeriod()
	third := p.deliver()
	p.hold("A", period)
	p.hold("future", event.HoldInfo{From: period.To + event.Time(time.Hour)})
	p.hold("past", event.HoldInfo{From: 1000, To: 2000})
	p.sync(h)
	p.expectHeld("the period, and a file that was shared before", p.objectsOf(second)...)

	room, _ := p.State().Room(adaptertest.Lobby)
	p.do(&chat.ImportMessages{Room: adaptertest.Lobby, Source: "old", Messages: []chat.ImportedMessage{
		{ID: room.MessageCount() + 100, Author: adaptertest.Alice, PostedAt: period.From, Text: "of that time"},
	}})
	fourth := p.deliver()
	p.deliver()
	p.sync(h)
	p.expectHeld("with a later import", p.objectsOf(second, third, fourth)...)
	head := p.world.Head()
	if p.sync(p.holder("n1")); p.world.Head() != head {
		t.Error("after a restart the holder comes to another result")
	}
}

// lastMessage returns what a node finds of the last event, which is a post of Alice.
func (p *pool) lastMessage() chatcmd.OriginalLookup {
	s := p.State()
	room, _ := s.Room(adaptertest.Lobby)
	ref := event.MessageRef{MessageID: room.LastMessage, Offset: s.Offset()}
	return chatcmd.OriginalLookup{Room: room.ID, ID: ref.MessageID, First: ref.MessageID, Seen: ref.Offset,
		LastMessage: ref.MessageID, Versions: []event.Posting{{MessageRef: ref, By: adaptertest.Alice, At: s.At()}}}
}

func TestHoldCoversTheOriginalsOfItsForwards(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	h.Rest = time.Minute
	p.Now = func() time.Time { return p.State().At().UTC() }
	// post delivers a message, and then another one.
	post := func(originals ...chatcmd.OriginalLookup) (chatcmd.OriginalLookup, event.FeedReceipt) {
		text := "look"
		for _, original := range originals {
			text += fmt.Sprintf(" https://chat.test/#%s/%d", original.Room, original.ID)
		}
		p.alice(&chat.Post{Room: adaptertest.Lobby, Text: text, Originals: originals})
		posted := p.lastMessage()
		p.cut(0)
		receipt := p.finish()
		p.deliver()
		return posted, receipt
	}
	p.deliver()
	first, withFirst := post()
	unheld, _ := post()
	later, withLater := post()
	middle, withMiddle := post(first)
	post(unheld)
	forward, withForward := post(middle)
	at := forward.Versions[0].At
	p.hold("A", event.HoldInfo{From: at, To: at})
	p.sync(h)
	p.expectHeld("a forward of a forward", p.objectsOf(withFirst, withMiddle, withForward)...)

	p.release("A")
	p.hold("B", event.HoldInfo{From: p.State().At() + event.Time(time.Hour)})
	p.sync(h)
	p.expectHeld("after the release")
	p.world.Wait(time.Hour)
	p.alice(&chat.Post{Room: adaptertest.Lobby, Text: fmt.Sprintf("https://chat.test/#%s/%d", later.Room, later.ID),
		Originals: []chatcmd.OriginalLookup{later}})
	p.sync(h)
	p.expectHeld("a new forward that is not delivered yet", p.objectsOf(withLater)...)
}

func TestHoldCoversAllDeliveriesUntilEarlierForwardsAreRecorded(t *testing.T) {
	w, _ := adaptertest.Scene()
	w.RaiseFormat(event.PreviousFormat)
	p := &pool{world: w}
	p.hold("A", event.HoldInfo{From: 1000, To: 2000})
	expect := func(when string, want holdPeriod) {
		if got := new(scope).periods(w.State()); !slices.Equal(got, []holdPeriod{want}) {
			t.Errorf("%s: %+v", when, got)
		}
	}
	expect("during the upgrade", holdPeriod{})
	w.RaiseFormat(event.NewestFormat)
	expect("during the search for links", holdPeriod{})
	p.do(&chatcmd.RecordForwards{Seen: w.Head(), Scanned: w.Head()})
	expect("afterwards", holdPeriod{from: 1000, to: 2000})
}

// In a backlog, the proof of a delivery is named after a later one.
func TestHoldReachesTheCommonProofOfABacklog(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "held"})
	first, at := p.world.Head(), p.State().At()
	for range 2 * nearby {
		p.alice(&chat.Post{Room: adaptertest.Lobby, Text: "more"})
	}
	p.hold("A", event.HoldInfo{To: at})
	p.cut(first)
	early := p.finish()
	if status := p.sync(h); status.State != HoldsSet || status.Problem != "" {
		t.Errorf("before the proof: %+v", status)
	}
	p.expectHeld("before the proof", p.objectsOf(early)...)
	proven := p.deliver()
	p.deliver()
	p.sync(h)
	p.expectHeld("with the proof", p.objectsOf(early, proven)...)
}

func TestHoldReachesAProofThatIsStoredLate(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.hold("A", event.HoldInfo{})
	p.deliver()
	name, proof := p.named(".proof.zip")
	p.server.Set(name)
	if status := p.sync(h); status.Problem != "" {
		t.Errorf("%+v", status)
	}
	p.server.Set(name, proof)
	p.sync(h)
	p.expectHeld("with the proof", p.everything()...)
}

func TestNewDeliveriesAreGatheredButANewHoldDoesNotWait(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	h.Rest = time.Minute
	p.deliver()
	second, period := p.deliverPeriod()
	p.hold("A", event.HoldInfo{From: period.From})
	p.Now = func() time.Time { return p.State().At().UTC() }
	p.sync(h)
	p.deliver()
	if status := p.sync(h); status.State != HoldsSet {
		t.Errorf("with a new delivery: %+v", status)
	}
	p.expectHeld("resting", p.objectsOf(second)...)
	p.Now = func() time.Time { return p.State().At().UTC().Add(time.Hour) }
	follower := p.holder("n2")
	follower.Rest = h.Rest
	if status := p.sync(follower); status.State != HoldsSetting {
		t.Errorf("when the delivery has waited too long: %+v", status)
	}
	p.Now = func() time.Time { return p.State().At().UTC() }
	p.hold("B", event.HoldInfo{})
	if status := h.Status(); status.State != HoldsSetting {
		t.Errorf("before the holder has seen a new hold: %+v", status)
	}
	p.sync(h)
	p.expectHeld("with a new hold", p.everything()...)
}

func TestRequestsFollowTheChange(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.hold("A", event.HoldInfo{})
	var costs []int32
	for range 2 {
		for range batchDeliveries/2 + 1 {
			p.deliver()
		}
		p.sync(h)
		p.deliver()
		costs = append(costs, p.requests(func() { p.sync(h) }))
	}
	if costs[0] != costs[1] || costs[0] > 10 {
		t.Errorf("requests for one more delivery: %v", costs)
	}
	p.hold("B", event.HoldInfo{})
	p.world.Lead("n2")
	head, next := p.world.Head(), p.holder("n2")
	if n := p.requests(func() { p.sync(h); p.sync(next) }); n != 0 || p.world.Head() != head {
		t.Errorf("another hold and a failover cost %d requests and %d events", n, p.world.Head()-head)
	}
	p.release("A")
	p.release("B")
	p.sync(next)
	p.expectHeld("released in several batches")
}

func TestLegalHoldsOfOthersStay(t *testing.T) {
	p := newPool(t, &eml.Kind)
	h := p.holder("n1")
	p.deliver()
	mail, _ := p.named(".eml")
	shared, _ := p.named(".txt")
	p.setLegalHold(mail, "ON")
	p.setLegalHold(shared, "ON")
	p.hold("A", event.HoldInfo{})
	p.sync(h)
	p.release("A")
	p.sync(p.holder("n1"))
	p.expectHeld("released", shared, mail)
}

func TestNothingIsReleasedWhileDeletionIsPaused(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.deliver()
	p.do(&chatcmd.PauseDeletion{Cause: event.PausedByClock})
	p.hold("A", event.HoldInfo{})
	p.sync(h)
	p.release("A")
	if status := p.sync(h); status.State != HoldsReleaseWaits {
		t.Errorf("%+v", status)
	}
	unaware := p.holder("n1")
	unaware.MayRelease = func() error { return nil }
	if err := unaware.Sync(t.Context()); !errors.Is(err, errInterrupted) {
		t.Errorf("a node that does not know the pause: %v", err)
	}
	p.expectHeld("paused", p.everything()...)
	p.do(&chatcmd.ResumePool{Seen: p.world.Head()})
	p.sync(h)
	p.expectHeld("resumed")
}

// formerLeader has not noticed that it no longer leads.
type formerLeader struct{ compliance.Pool }

func (formerLeader) IsLeader() bool { return true }

func TestNodeWithAnOldStateReleasesNothing(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	p.deliver()
	p.hold("A", event.HoldInfo{})
	p.sync(h)
	p.release("A")
	p.world.Freeze("n1")
	h.Pool = formerLeader{h.Pool}
	p.hold("B", event.HoldInfo{})
	if err := h.Sync(t.Context()); !errors.Is(err, errInterrupted) {
		t.Error(err)
	}
	p.expectHeld("under the new hold", p.everything()...)
}

// The history that a restore has lost may have released the files, and the original pool may still run.
func TestHoldsAfterARestore(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	r := p.deliver()
	p.hold("A", event.HoldInfo{})
	p.sync(h)
	p.setLegalHold(inBucket+r.Name, "OFF")
	p.do(&chat.RecordRecovery{Recovery: event.PoolRecovered{Timeline: 1}})
	p.do(&chat.PauseFeed{Feed: feed})
	if n := p.requests(func() { p.sync(h) }); n != 0 || !strings.Contains(h.Status().Problem, "feed resume") {
		t.Errorf("%d requests, %+v", n, h.Status())
	}
	p.do(&chat.ResumeFeed{Feed: feed})
	if status := p.sync(h); status != (HoldStatus{State: HoldsSet, Files: 2}) {
		t.Errorf("%+v", status)
	}
	p.expectHeld("resumed", p.everything()...)
	p.do(&chatcmd.ResumePool{Seen: p.world.Head()})
	p.release("A")
	p.sync(h)
	p.expectHeld("released")
}

func TestRestoredPoolLeavesAFormerBucketAlone(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.deliver()
	p.do(&chat.RecordRecovery{Recovery: event.PoolRecovered{Timeline: 1}})
	p.do(&chat.PauseFeed{Feed: feed})
	fd, _ := p.State().Feed(feed)
	fd.Last.Lock = event.FeedLock{} // its last delivery went to a directory
	if got := obstacle(p.State(), &fd); !strings.Contains(got, "feed resume") {
		t.Errorf("before its first delivery since the restore: %q", got)
	}
	fd.Receipt = p.world.Head()
	if got := obstacle(p.State(), &fd); got != "" {
		t.Errorf("after it: %q", got)
	}
}

func TestMissingPermissionAndMissingFileAreCounted(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	h := p.holder("n1")
	gone := p.deliver()
	p.deliver()
	p.server.Set(inBucket + gone.Name)
	p.hold("A", event.HoldInfo{})
	p.refuse(changesHold)
	p.sync(h)
	head := p.world.Head()
	p.sync(h)
	status := p.sync(p.holder("n2"))
	if !strings.Contains(status.Problem, "of 3 files") || !strings.Contains(status.Problem, "s3:PutObjectLegalHold") ||
		status.State != HoldsSetting || p.world.Head() != head {
		t.Errorf("%+v, and %d events for the same failure", status, p.world.Head()-head)
	}
	p.server.Intercept(nil)
	status = p.sync(h)
	if status.State != HoldsSet || status.Missing != 1 || !strings.HasPrefix(status.Problem, "a legal hold covers") {
		t.Errorf("%+v", status)
	}
	p.expectHeld("with the permission", p.everything()...)
	p.release("A")
	if status := p.sync(h); status != (HoldStatus{}) {
		t.Errorf("after the release: %+v", status)
	}
}

func TestRetiredFileIsNotMissed(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	gone := p.deliver()
	p.do(&chatcmd.RetireDeliveries{Feed: feed, Last: gone.Last, Until: p.State().At()})
	p.deliver()
	p.server.Set(inBucket + gone.Name)
	p.hold("A", event.HoldInfo{})
	h := p.holder("n1")
	if status := p.sync(h); status.State != HoldsSet || status.Problem != "" {
		t.Errorf("%+v", status)
	}
	p.expectHeld("what is left", p.everything()...)
	fd, _ := p.State().Feed(feed)
	for from, want := range []int{0, 1} { // whoever asks for a retired delivery learns that it is gone
		var faults []Fault
		err := h.Archive.ReadBack(t.Context(), &fd, event.Offset(from), 0, Reader{Fault: func(f Fault) error {
			faults = append(faults, f)
			return nil
		}})
		if err != nil || len(faults) != want {
			t.Errorf("from event %d: %v, %v", from, faults, err)
		}
	}
}

func TestRetirementExcusesOnlyDeliveries(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	retired := p.deliver()
	p.do(&chatcmd.RetireDeliveries{Feed: feed, Last: retired.Last, Until: p.State().At()})
	kept, files := p.deliver(), map[string]string{}
	if deep, listed := p.faults(files); deep+listed != "" || len(files) != 1 || files[kept.Name] == "" {
		t.Errorf("faults %q and %q, and %d files for the proof", deep, listed, len(files))
	}
	shared, stored := p.named(".txt")
	p.server.Set(shared)
	p.server.Set(inBucket+"zzz", stored)
	if deep, _ := p.faults(nil); deep != "missing foreign" {
		t.Errorf("faults: %q", deep)
	}
	p.hold("A", event.HoldInfo{})
	if status := p.sync(p.holder("n1")); status.Missing != 1 {
		t.Errorf("%+v", status)
	}
}

func TestServerThatIgnoresLegalHoldsIsReported(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.deliver()
	p.hold("A", event.HoldInfo{})
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if !changesHold(r) {
			serve(w, r)
		}
	})
	if status := p.sync(p.holder("n1")); !strings.Contains(status.Problem, "has not set it") {
		t.Errorf("%+v", status)
	}
}

func TestBrokenFolderHoldsUpNoOther(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.deliver()
	p.set("folder=new", "lock=6y")
	p.deliver()
	p.hold("A", event.HoldInfo{})
	p.refuse(func(r *http.Request) bool { return strings.Contains(r.URL.Query().Get("prefix"), inBucket) })
	if status := p.sync(p.holder("n1")); !strings.Contains(status.Problem, inBucket) {
		t.Errorf("%+v", status)
	}
	inNewFolder := p.names(func(name string, _ s3test.Stored) bool { return strings.HasPrefix(name, "new/") })
	p.expectHeld("the new folder", inNewFolder...)
}

func TestReadBackFindsALegalHoldThatWasRemoved(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.deliver()
	p.hold("A", event.HoldInfo{})
	p.sync(p.holder("n1"))
	for _, name := range p.everything() {
		p.setLegalHold(name, "OFF")
	}
	if deep, _ := p.faults(nil); deep != "hold hold hold" {
		t.Errorf("faults of a file, a proof and a shared file: %q", deep)
	}
}

// Holds come and go while requests and commands fail, before or after they took effect, and nodes restart. A file that
// was reached never loses its legal hold while it is covered, and in the end the bucket has exactly what is covered.
func TestHoldsSurviveFaults(t *testing.T) {
	for seed := range uint64(suite.Size(4, 60)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, random := newPool(t, &eml.Kind), rand.New(rand.NewPCG(seed, 0))
			var receipts []event.FeedReceipt
			var periods []event.HoldInfo
			for range 6 {
				r, period := p.deliverPeriod()
				receipts, periods = append(receipts, r), append(periods, period)
			}
			foreign, _ := p.named(".eml")
			p.setLegalHold(foreign, "ON")
			active, h := map[string][]event.FeedReceipt{}, p.holder("n1")
			covered := func() []string {
				names := []string{foreign}
				if len(active) > 0 {
					names = append(names, p.objectsOf(slices.Concat(slices.Collect(maps.Values(active))...)...)...)
				}
				return slices.Compact(slices.Sorted(slices.Values(names)))
			}
			for range 12 {
				name, first := fmt.Sprint("H", random.IntN(3)), random.IntN(len(periods))
				if last := first + random.IntN(len(periods)-first); active[name] == nil {
					p.hold(name, event.HoldInfo{From: periods[first].From, To: periods[last].To})
					active[name] = receipts[first : last+1]
				} else {
					p.release(name)
					delete(active, name)
				}
				before := p.held()
				p.syncWithFaults(h, random)
				for _, name := range covered() {
					if slices.Contains(before, name) && !slices.Contains(p.held(), name) {
						t.Fatalf("%s has lost its legal hold", name)
					}
				}
				if random.IntN(2) == 0 {
					h = p.holder("n1")
				}
				if random.IntN(3) == 0 {
					p.sync(h)
					p.expectHeld("without faults", covered()...)
				}
			}
			for name := range active {
				p.release(name)
			}
			if status := p.sync(h); status != (HoldStatus{}) {
				t.Errorf("in the end: %+v", status)
			}
			p.expectHeld("in the end", foreign)
		})
	}
}

// syncWithFaults lets the requests and the commands of a Sync fail from some point on.
func (p *pool) syncWithFaults(h *Holder, random *rand.Rand) {
	var requests atomic.Int32
	goodRequests, goodCommands, tookEffect := random.Int32N(40), random.IntN(6), random.IntN(2) == 0
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if requests.Add(1) <= goodRequests {
			serve(w, r)
			return
		}
		if tookEffect {
			serve(httptest.NewRecorder(), r)
		}
		s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
	})
	p.world.Faults(func(event.NodeID, chat.Command) (before, after error) {
		if goodCommands--; goodCommands >= 0 {
			return nil, nil
		}
		if tookEffect {
			return nil, chat.ErrUnavailable
		}
		return chat.ErrUnavailable, nil
	})
	if err := h.Sync(p.t.Context()); err != nil && !errors.Is(err, errInterrupted) {
		p.t.Error(err)
	}
	p.server.Intercept(nil)
	p.world.Faults(nil)
}
