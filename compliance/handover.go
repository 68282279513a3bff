package compliance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

// A feed leaves a living owner in five steps:
//
//  1. The owner is drained, or its deliveries fail or hang and so does its own probe. It offers the feed.
//  2. The other nodes probe the destination, and tell what they have found.
//  3. The owner probes again. So a fault that all nodes had, and that has just been repaired, moves nothing.
//  4. The owner stops delivering, and names a successor that has reached the same destination.
//  5. The successor probes again, and claims the feed.
//
// The owner and its successor have thus failed and passed the same test, in turns. A failure that the probe does not
// show, such as a refused mail, moves nothing. If the owner is lost, the others probe, and the best of them claims. So
// do all nodes for a new feed.
const (
	failingFor = 10 * time.Second // until a failing owner probes
	silentFor  = 5 * time.Second  // until an owner probes whose delivery does not advance
	hungAfter  = 20 * time.Second // a delivery that advances more often is never interrupted
	stuckAfter = time.Minute      // one call to a directory hangs, although the directory answers the probe

	// An owner has more time than a successor, so that a slow destination does not pass the feed round.
	ownerProbeLimit     = 10 * time.Second
	successorProbeLimit = 7 * time.Second
	orphanProbeLimit    = time.Minute

	firstProbePause = 2 * time.Second // it doubles
	lastProbePause  = 30 * time.Second

	awaitNotices   = 2 * time.Second  // of the nodes that probe at the same time
	awaitBetter    = 5 * time.Second  // before a feed goes to a second choice, or is reported as stranded
	awaitSuccessor = 15 * time.Second // then the owner delivers again
)

// role is what a node does about the ownership of a feed.
type role int

const (
	bystander role = iota
	owning
	offered  // the owner offers the feed
	orphaned // the owner is lost
	unowned  // the feed is new
)

// situation is what the results of probes are valid for.
type situation struct {
	role     role
	epoch    uint64
	revision event.Offset
}

// handover moves a feed to this node, or away from it. It has a goroutine of its own, because that of the feed may
// hang in the destination.
type handover struct {
	*Feed
	node takeover.Node
	self string

	situation
	since time.Time // when the situation, or the owner's offer, began
	told  takeover.Notice

	probing    chan struct{} // closed when the last probe has returned
	reach      takeover.Reach
	fault      error // of the last probe
	nextProbe  time.Time
	probePause time.Duration

	successor     string
	lastSuccessor string
	confirmedAt   time.Time // when the owner has last failed a probe although a successor was ready
	releasedAt    time.Time
	inherited     event.Offset // the first event of the cut that was open when this node claimed the feed
}

// runHandover runs until ctx ends.
func (f *Feed) runHandover(ctx context.Context) {
	h := &handover{Feed: f, node: f.cfg.Takeover, self: string(f.pool.Node())}
	defer h.begin(situation{})
	place := panics.Place{Kind: panics.Feed, Name: f.cfg.Name}
	for ctx.Err() == nil {
		state := f.pool.State()
		if panics.From(ctx).Run(place, func() { h.step(ctx, state) }) != nil {
			_ = wait.Sleep(ctx, maxBackoff) // the panic is recorded
		}
		if h.told != (takeover.Notice{}) || h.role == orphaned || h.role == unowned {
			_ = wait.Sleep(ctx, lookAgain/4)
		} else {
			awaitChangeWithin(ctx, f.src.Source, state.Offset(), lookAgain)
		}
	}
}

func (h *handover) step(ctx context.Context, state *chat.State) {
	fd, _ := state.Feed(h.cfg.Name)
	if now := (situation{h.roleIn(state, &fd), fd.Epoch, fd.Revision}); now != h.situation {
		h.begin(now)
	}
	switch h.role {
	case bystander:
	case owning:
		h.own(ctx, state, &fd)
	case offered:
		h.answerOffer(ctx, &fd)
	case orphaned:
		h.adopt(ctx, state, &fd)
	case unowned:
		h.findFirstOwner(ctx, state, &fd)
	}
}

func (h *handover) roleIn(state *chat.State, fd *chat.Feed) role {
	owner, _ := state.Node(fd.Owner)
	self, _ := state.Node(h.pool.Node())
	switch {
	case h.choosesFirstOwner(state, fd):
		return unowned
	case fd.Owner == "" || fd.Paused || fd.Removed:
		return bystander
	case fd.Owner == h.pool.Node():
		return owning
	case !self.Alive:
		return bystander
	case !owner.Alive:
		return orphaned
	case h.noticeOf(fd.Owner, fd).Offer != takeover.NoOffer:
		return offered
	}
	return bystander
}

// begin forgets what was found in the last situation.
func (h *handover) begin(now situation) {
	if now.role != owning && (h.role == owning || h.role == orphaned) {
		h.reportStandby() // the feed's goroutine may hang
	}
	if now.revision != h.revision {
		h.inherited = 0
	}
	h.situation, h.since = now, time.Now()
	h.lastSuccessor, h.confirmedAt, h.releasedAt = "", time.Time{}, time.Time{}
	h.forgetProbes()
	h.resume()
	h.tell(takeover.Notice{})
	h.setStranded("")
}

func (h *handover) forgetProbes() {
	h.reach, h.fault, h.nextProbe, h.probePause = takeover.Unknown, nil, time.Time{}, 0
}

func (h *handover) resume() {
	h.successor = ""
	h.leaving.Store(false)
	h.watchdog.Resume()
}

func (h *handover) tell(notice takeover.Notice) {
	if notice != (takeover.Notice{}) {
		notice.Epoch = h.epoch
	}
	if notice != h.told {
		h.told = notice
		h.node.Tell(h.cfg.Name, notice)
	}
}

// noticeOf returns what a node says about the present ownership of the feed.
func (h *handover) noticeOf(node event.NodeID, fd *chat.Feed) takeover.Notice {
	if notice := h.node.Told(string(node), h.cfg.Name); notice.Epoch == fd.Epoch {
		return notice
	}
	return takeover.Notice{}
}

// others returns the other living nodes.
func (h *handover) others(state *chat.State, fd *chat.Feed) (others []takeover.Candidate) {
	for node := range state.Nodes() {
		if id := string(node.ID); node.Alive && id != h.self {
			reach := h.noticeOf(node.ID, fd).Reach
			others = append(others, takeover.Candidate{ID: id, Reach: reach, Drained: h.node.IsDrained(id)})
		}
	}
	return others
}

// leastReach is what a successor must show. A feed that has delivered nothing has no archive that could be split.
func leastReach(fd *chat.Feed, offer takeover.Offer) takeover.Reach {
	if fd.At == 0 && offer == takeover.Failing {
		return takeover.Chosen
	}
	return takeover.Same
}

// own is the owner's part of the steps.
func (h *handover) own(ctx context.Context, state *chat.State, fd *chat.Feed) {
	if h.successor != "" {
		stillReady := h.noticeOf(event.NodeID(h.successor), fd).Reach >= leastReach(fd, h.told.Offer)
		if stillReady && time.Since(h.releasedAt) < awaitSuccessor {
			return
		}
		h.resume()
	}
	offer := h.examine(ctx, state, fd, false)
	if offer == takeover.NoOffer {
		h.leaving.Store(false)
		h.tell(takeover.Notice{})
		h.setStranded("")
		return
	}
	if h.told.Offer == takeover.NoOffer {
		h.since = time.Now()
	}
	notice := takeover.Notice{Offer: offer, Server: h.node.Server(fd.Name)}
	h.tell(notice)
	others := h.others(state, fd)
	best, found := h.chooseSuccessor(others, leastReach(fd, offer))
	waited := time.Since(h.since) >= awaitBetter
	if !found && waited && offer != takeover.Drained {
		h.setStranded(h.whyItStays(offer, others))
	} else {
		h.setStranded("")
	}
	found = found && (!best.Drained || waited && offer != takeover.Drained)
	// A successor that has not claimed the feed must not keep the owner from delivering.
	found = found && time.Since(h.releasedAt) >= 2*awaitSuccessor
	h.leaving.Store(found && offer == takeover.Drained)
	if found && h.release(ctx, offer, state) {
		h.successor, h.lastSuccessor, h.releasedAt = best.ID, best.ID, time.Now()
		notice.Successor = best.ID
		h.tell(notice)
		h.log.Info("compliance: this node hands the feed over", "to", best.ID, "drained", offer == takeover.Drained,
			keyError, h.fault)
	}
}

// chooseSuccessor prefers another node to the last successor, which has not claimed the feed.
func (h *handover) chooseSuccessor(others []takeover.Candidate, least takeover.Reach) (takeover.Candidate, bool) {
	isLast := func(c takeover.Candidate) bool { return c.ID == h.lastSuccessor }
	if best, found := takeover.Best(slices.DeleteFunc(slices.Clone(others), isLast), least); found {
		return best, true
	}
	return takeover.Best(others, least)
}

// examine returns why the owner should give the feed away. It probes only while deliveries fail or do not advance.
func (h *handover) examine(ctx context.Context, state *chat.State, fd *chat.Feed, atOnce bool) takeover.Offer {
	silence, _ := h.watchdog.Silence()
	switch failing := h.timeFailing() >= failingFor && len(h.others(state, fd)) > 0; {
	case !failing && silence < silentFor:
		h.forgetProbes()
	case atOnce || !time.Now().Before(h.nextProbe):
		hadFault := h.fault != nil
		h.probe(ctx, ownerProbeLimit)
		if hadFault && h.fault == nil {
			h.retry.Store(true)
		}
		silence, _ = h.watchdog.Silence()
	}
	// The server of any other destination has a time limit. A cut that hangs on every node moves only once.
	stuck := silence >= stuckAfter && h.node.Server(fd.Name) == 0 && (h.inherited == 0 || fd.CutFirst != h.inherited)
	switch {
	case stuck || h.fault != nil && silence >= hungAfter:
		return takeover.Hung
	case h.fault != nil:
		return takeover.Failing
	case h.node.IsDrained(h.self):
		return takeover.Drained
	}
	return takeover.NoOffer
}

// release stops the deliveries of the owner, if the reason for its offer still holds and no delivery advances.
func (h *handover) release(ctx context.Context, offer takeover.Offer, state *chat.State) bool {
	fd, _ := h.pool.State().Feed(h.cfg.Name)
	if offer == takeover.Drained {
		return fd.CutLast == 0 && h.watchdog.Release(hungAfter)
	}
	patience := hungAfter
	if h.timeFailing() >= failingFor { // its attempts may run into their own time limit before they count as hung
		patience = silentFor
	}
	if time.Since(h.confirmedAt) > 2*silentFor { // long enough for an attempt that has just begun to fall silent
		if h.examine(ctx, state, &fd, true) < takeover.Failing {
			return false
		}
		h.confirmedAt = time.Now()
	}
	return h.watchdog.Release(patience)
}

// whyItStays says why no other node gets the feed of a failing owner, and what to do.
func (h *handover) whyItStays(offer takeover.Offer, others []takeover.Candidate) string {
	var parts, reasons []string
	if offer == takeover.Hung {
		parts = append(parts, "the delivery hangs: the destination does not answer; check its server")
	}
	unreachable := " cannot write there either"
	if h.node.Server(h.cfg.Name) != 0 {
		unreachable = " cannot reach it either"
	}
	for _, other := range others {
		switch {
		case other.Reach == takeover.Unreachable:
			reasons = append(reasons, other.ID+unreachable)
		case other.Reach == takeover.Different:
			reasons = append(reasons, other.ID+" has another destination or an old copy under that name")
		default:
			reasons = append(reasons, other.ID+" has not shown that it reaches the same destination")
		}
	}
	if len(reasons) > 0 {
		parts = append(parts, fmt.Sprintf("the feed stays on %s until one node can deliver: %s",
			h.self, strings.Join(reasons, ", ")))
	}
	return strings.Join(parts, "; ")
}

// answerOffer is the part of the other nodes.
func (h *handover) answerOffer(ctx context.Context, fd *chat.Feed) {
	offer := h.noticeOf(fd.Owner, fd)
	least := leastReach(fd, offer.Offer)
	chosen := offer.Successor == h.self && h.reach >= least
	switch {
	case offer.Server != h.node.Server(fd.Name):
		h.found(takeover.Different, fmt.Errorf("its configuration names another server than that of %s", fd.Owner))
	case chosen || !time.Now().Before(h.nextProbe):
		h.probeAsCandidate(ctx, successorProbeLimit)
	}
	h.tell(takeover.Notice{Reach: h.reach})
	if chosen && h.reach >= least && h.noticeOf(fd.Owner, fd).Successor == h.self {
		h.claim(ctx)
	}
}

// adopt finds a new owner for the feed of a lost node.
func (h *handover) adopt(ctx context.Context, state *chat.State, fd *chat.Feed) {
	if !time.Now().Before(h.nextProbe) {
		before := h.reach
		h.probeAsCandidate(ctx, orphanProbeLimit)
		if h.reach >= takeover.Chosen && before < takeover.Chosen {
			h.since = time.Now()
		}
	}
	h.tell(takeover.Notice{Reach: h.reach})
	self := takeover.Candidate{ID: h.self, Reach: h.reach, Drained: h.node.IsDrained(h.self)}
	others := h.others(state, fd)
	best, found := takeover.Best(append(others, self), takeover.Chosen)
	firstChoice := self.Reach >= takeover.Unprovable && !self.Drained
	switch waited := time.Since(h.since); {
	case firstChoice && h.pool.IsLeader(), // it knows first that the owner is lost
		best == self && (len(others) == 0 || waited >= awaitBetter || firstChoice && waited >= awaitNotices):
		h.claim(ctx)
	case !found && waited >= awaitBetter:
		// The text does not name this node, so that doctor states the same fault of several nodes once.
		h.setStranded(fmt.Sprintf("its owner %s is down, and no node can take it over. If %[1]s does not return, "+
			"repair this on one of the other nodes: %v", fd.Owner, h.fault))
	default:
		h.setStranded("")
	}
}

// findFirstOwner gives a new feed to a node that has the mark of its directory, and otherwise to the leader.
func (h *handover) findFirstOwner(ctx context.Context, state *chat.State, fd *chat.Feed) {
	if !time.Now().Before(h.nextProbe) {
		h.probeAsCandidate(ctx, successorProbeLimit)
	}
	self := takeover.Candidate{ID: h.self, Reach: h.reach, Drained: h.node.IsDrained(h.self)}
	if h.pool.IsLeader() && self.Reach >= takeover.Unprovable {
		h.claim(ctx)
		return
	}
	h.tell(takeover.Notice{Reach: h.reach})
	others := h.others(state, fd)
	best, found := takeover.Best(append(others, self), takeover.Chosen)
	waited := time.Since(h.since)
	isSilent := func(c takeover.Candidate) bool { return c.Reach == takeover.Unknown }
	if waited < awaitBetter && slices.ContainsFunc(others, isSilent) {
		return
	}
	if best == self || h.pool.IsLeader() && (!found || waited >= awaitSuccessor) {
		h.claim(ctx)
	}
}

// claim makes this node the owner, unless the situation has changed. A node that lags behind may see an old one.
func (h *handover) claim(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, awaitBetter)
	defer cancel()
	err := h.node.CatchUp(limited)
	state := h.pool.State()
	fd, _ := state.Feed(h.cfg.Name)
	if err == nil && (situation{h.roleIn(state, &fd), fd.Epoch, fd.Revision}) == h.situation {
		h.inherited = fd.CutFirst
		err = h.claimFeed(limited)
	}
	if err != nil && ctx.Err() == nil {
		h.log.Info("compliance: this node cannot claim the feed now, and tries again", keyError, err)
		_ = wait.Sleep(ctx, lookAgain)
	}
}

// probeAsCandidate is probe for a node that is not the owner.
func (h *handover) probeAsCandidate(ctx context.Context, limit time.Duration) {
	if silence, _ := h.watchdog.Silence(); silence >= silentFor {
		h.found(takeover.Unreachable, errors.New("an earlier call to the destination still hangs; check its server"))
		h.nextProbe = time.Now().Add(firstProbePause)
		return
	}
	h.probe(ctx, limit)
}

// probe asks the destination. While a probe hangs it starts no other one, because each may hold a thread.
func (h *handover) probe(ctx context.Context, limit time.Duration) {
	defer func() {
		h.probePause = min(max(2*h.probePause, firstProbePause), lastProbePause)
		h.nextProbe = time.Now().Add(h.probePause)
	}()
	noAnswer := errors.New("the destination does not answer; check its server")
	if h.probing != nil {
		select {
		case <-h.probing:
		default:
			h.found(takeover.Unreachable, noAnswer)
			return
		}
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var reach takeover.Reach
	var fault error
	done := make(chan struct{})
	h.probing = done
	go func() {
		defer close(done)
		fault = panics.From(ctx).Contain(panics.Place{Kind: panics.Feed, Name: h.cfg.Name}, func() (err error) {
			reach, err = h.node.Probe(limited, h.cfg.Name)
			return err
		})
	}()
	select {
	case <-done:
		h.found(cmp.Or(reach, takeover.Unreachable), fault)
	case <-limited.Done():
		if ctx.Err() == nil {
			h.found(takeover.Unreachable, noAnswer)
		}
	}
}

func (h *handover) found(reach takeover.Reach, fault error) {
	if fault != nil && reach != h.reach && h.role != owning && h.role != unowned {
		h.log.Warn("compliance: the feed needs another owner, but this node cannot deliver it", keyError, fault)
	}
	h.reach, h.fault = reach, fault
}
