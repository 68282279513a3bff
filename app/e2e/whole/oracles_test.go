package whole

import (
	"fmt"
	"time"
)

// An oracle compares answers that must agree, and complains if they do not.
type oracle struct {
	name    string
	when    moment
	compare func(*world, complaint)
}

// A complaint has the kind of a finding, and its details.
type complaint func(kind, format string, args ...any)

// A moment says when an oracle is asked.
type moment int

const (
	afterEachStep moment = iota
	atChecks
	duringOperations // it has no function here, because the operations call it
)

// oracles are asked in this order. Those that let people read come after those that look at who has read what.
var oracles = []oracle{
	{"secrecy", afterEachStep, compareShownWithRights},
	{"read markers", afterEachStep, compareReadMarkersWithShown},
	{"catching up", afterEachStep, compareUnreadWithScreens},
	{guestOracle, afterEachStep, compareGuestsWithTheirRooms},
	{lossOracle, afterEachStep, compareLossesWithIntent},
	{"recovery", duringOperations, nil},
	{"preview", duringOperations, nil},
	{filePolicyOracle, duringOperations, nil},
	{listOracle, duringOperations, nil},
	{chatPolicyOracle, duringOperations, nil},
	{noticeOracle, duringOperations, nil},
	{"answers", duringOperations, nil},
	{preparationOracle, duringOperations, nil},
	{signOnOracle, duringOperations, nil},
	{upgradeOracle, duringOperations, nil},

	{"file reading", atChecks, checkAllFilesAreRead},
	{"who saw this", atChecks, compareReadersWithShown},
	{"recorded reads", atChecks, compareRecordedReadsWithSent},
	{"copies", atChecks, searchScreensForCopies},
	{"exports", atChecks, compareExportsWithShown},
	{discreetOracle, atChecks, searchDefaultExports},
	{"withheld rooms", atChecks, searchExportsForWithheldRooms},
	{cullingOracle, atChecks, searchCulledExports},
	{termListOracle, atChecks, compareListWithItsTerms},
	{screenCopyOracle, atChecks, searchExportForCopy},
	{"legal holds", atChecks, compareHeldWithStored},
	{"lists of holds", atChecks, compareListedHoldsWithCustodians},
	{"matters", atChecks, compareMattersWithExports},
	{"windows", atChecks, compareWindowsWithRooms},
	{"proofs", atChecks, verifyProofs},
	{"rights", atChecks, compareRightsWithAttempts},
	{"search", atChecks, compareSearchWithHistory},
	{forwardOracle, atChecks, compareForwardsWithHistory},
	{"interfaces", atChecks, compareInterfaces},
	{"threads", atChecks, compareThreadsWithHistory},
	{unreadReplyOracle, atChecks, compareUnreadRepliesWithLists},
	{"mentions", atChecks, compareMentionsWithHistory},
	{"topic feeds", atChecks, compareTopicFeedsWithSearch},
	{newMatchOracle, atChecks, compareNewMatchesWithLists},
	{"counts", atChecks, compareCountsWithLists},
	{"compliance search", atChecks, compareComplianceSearch},
	{fileSearchOracle, atChecks, compareFileSearchWithDownloads},
	{oneAnswerOracle, atChecks, compareCommandsWithAPI},
	{mailOracle, atChecks, compareMailsWithInvitations},
	{"erasure", atChecks, searchForErasedWords},
	{"export and import", atChecks, compareImportedCopy},
	{"health", atChecks, checkHealth},
}

// check is the operation that asks the oracles before the end of a plan.
func check(w *world) {
	w.donef("the oracles are asked")
	w.check()
}

// check waits for the pool's background work, and asks the oracles.
func (w *world) check() {
	w.reconnect()
	w.awaitBackgroundWork()
	w.ask(atChecks)
	w.intent.onlyChats = false
	w.ask(afterEachStep)
}

func (w *world) awaitBackgroundWork() {
	w.awaitFileReading() // an oracle complains if that fails
	w.pool.AwaitErasure()
	w.pool.AwaitProjections()
	w.collect()
	clear(w.views)
	clear(w.rights)
}

func (w *world) ask(now moment) {
	for _, o := range oracles {
		if o.when == now && w.asks(o.name) {
			w.askUntilSure(o)
		}
	}
}

func (w *world) asks(oracle string) bool {
	return w.plan.oracle == "" || w.plan.oracle == oracle || oracle == "health"
}

// askUntilSure reports the complaints that last. A job may have erased something between two answers, and a client may
// not have got yet what it was sent.
func (w *world) askUntilSure(o oracle) {
	pauses := []time.Duration{0, time.Second, 3 * time.Second, 10 * time.Second}
	switch {
	case o.when == afterEachStep:
		pauses = nil
	case w.plan.oracle != "" && o.name != "health": // while shrinking. A job needs time to recover from a start
		pauses = pauses[:1]
	}
	for {
		if o.when == atChecks { // each attempt makes the same choices, and shrinking keeps them
			w.dice = &dice{step: w.step.number / stepsPerSeed}
		}
		var found []finding
		o.compare(w, func(kind, format string, args ...any) {
			found = append(found, finding{oracle: o.name, kind: kind, detail: fmt.Sprintf(format, args...)})
		})
		if len(pauses) == 0 || len(found) == 0 {
			for _, f := range found {
				w.result.add(f)
			}
			return
		}
		w.result.counts["asked again, because "+found[0].kind]++
		time.Sleep(pauses[0])
		pauses = pauses[1:]
		w.awaitBackgroundWork()
	}
}

// report notes a finding at once, for an oracle that an operation or a client calls.
func (w *world) report(oracle, kind, format string, args ...any) {
	if w.asks(oracle) {
		w.result.add(finding{oracle: oracle, kind: kind, detail: fmt.Sprintf(format, args...)})
	}
}
