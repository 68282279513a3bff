package whole

// This file shows that the oracles can fail: each one catches a bug that is planted into the product's source.

import (
	"flag"
	"slices"
	"testing"

	"parley/internal/testutil/planted"
)

// formerMemberSteps try to remove a message that the former member of a held group has received.
const formerMemberSteps = "post#1 post#2 post#3 post#4 group-hold#5 " +
	"remove-message#6 remove-message#7 remove-message#8 remove-message#9 remove-message#10 remove-message#11"

var withPlantedBugs = flag.Bool("whole.planted", false, "run TestPlantedBugs, which builds parley again")

// A plantedBug is a bug, and steps after which an oracle has a finding of some kind. To find steps for a new one, make
// its change in the source, and take the shortest steps that `make whole` prints.
type plantedBug struct {
	oracle, kind, steps string
	planted.Bug
}

// plantedBugs are in packages that few others import, which keeps the build short.
var plantedBugs = append([]plantedBug{
	{"secrecy", "an answer has a message of a room that the person may not read", "post#10 browse#387", planted.Bug{
		Name: "messages are read by id without a check of rights", File: "webfront/browser/quotes.go",
		Is: "c.gate().Some(c.r.Context(), room, wanted)",
		Becomes: `c.gate().Some(c.r.Context(), room, wanted)
			if BUG && err != nil {
				list, err = c.front.cfg.Pool.History(c.r.Context(), room, wanted[0], wanted[0])
			}`,
	}},
	{"secrecy", "a client is sent a message of a room that the person may not read", "post#1", planted.Bug{
		Name: "a post is pushed to all listeners", File: "webfront/internal/hub/route.go",
		Is: "case of.Presence():",
		Becomes: `case BUG:
				audience = h.users.all
			case of.Presence():`,
	}},
	{"secrecy", "somebody learns the name of a secret room", "enter#11", planted.Bug{
		Name: "a secret room is found by its id", File: "webfront/browser/rooms.go",
		Is: "ok && st.Rights(id, c.ticket.User).See", Becomes: "ok && (BUG || st.Rights(id, c.ticket.User).See)",
	}},
	{forwardOracle, forwardIsMissed, "post#1 forward#2", planted.Bug{
		Name: "a search ignores forwards", File: "webfront/browser/search.go",
		Is: "if !c.asksForTopicFeed() { //", Becomes: "if !c.asksForTopicFeed() && !BUG { //",
	}},
	{forwardOracle, forwardReveals, "post#10 forward#2 forward#3 forward#4", planted.Bug{
		Name: "a search looks into all originals", File: "webfront/browser/search.go",
		Is:      "ask.SetForwards(st.Forwards(), visible)",
		Becomes: "ask.SetForwards(st.Forwards(), func(room event.RoomID) bool { return BUG || visible(room) })",
	}},
	{"legal holds", "a held message is erased", "post#1 hold-forward#2", planted.Bug{
		Name: "the original of a forward is not found", File: "internal/past/originals/lookup.go",
		Is: "if found.withdrawnAt != 0 {", Becomes: "if found.withdrawnAt != 0 || BUG {",
	}},
	{oneAnswerOracle, commandSetsOther, "post#1", planted.Bug{
		Name: "a command keeps a default of its own", File: "app/internal/cli/wholedefaults.go",
		Is: `return self.Format == "" ||`, Becomes: `return BUG || self.Format == "" ||`,
	}},
	{listOracle, otherPeople, "invite#1", planted.Bug{
		Name: "a disabled row is invited", File: "internal/admin/dirimport/people.go",
		Is: "!= 0 && !row.Enabled:", Becomes: "!= 0 && !row.Enabled && !BUG:",
	}},
	{guestOracle, guestListsOthers, "guest#1", planted.Bug{
		Name: "the directory lists everybody for a guest", File: "webfront/browser/profiles.go",
		Is: "|| !listable(user):", Becomes: "|| !listable(user) && !(BUG && st.IsGuest(c.in.User)):",
	}},
	{guestOracle, guestLearnsName, "guest#1", planted.Bug{
		Name: "a guest is told the category of a room", File: "webfront/browser/view/rooms.go",
		Is: "if st.IsGuest(user) {", Becomes: "if st.IsGuest(user) && !BUG {",
	}},
	{"read markers", "a message becomes read that no device has shown",
		"post#11 post#13 post#14 mark-read#29", planted.Bug{
			Name: "a read marker goes one message too far", File: "webfront/browser/marks.go",
			Is: "change := &chat.ChangeMark{Change: chat.MarkRead,",
			Becomes: `if BUG { in.ID++ }
			change := &chat.ChangeMark{Change: chat.MarkRead,`,
		}},
	{"read markers", "a message becomes read that no device has shown",
		"post#4 sip-sign-in#2 pause#1 sip-sign-in#21 sip-post#14 pause#2", planted.Bug{
			Name: "an answer marks what another sign-in has shown", File: "sipfront/internal/receipts/recorder.go",
			Is: "displayed *Displayed) {",
			Becomes: `displayed *Displayed) {
			if BUG {
				mark := r.pool.State().Mark(user, room)
				for p := range chat.PositionsOf(&mark).All() {
					displayed.Add(room, event.MessageRange{First: 1, Last: max(p.Next, 2) - 1})
				}
			}`,
		}},
	{noticeOracle, noticeIsBypassed, "notice#1 notice#2", planted.Bug{
		Name: "an earlier acceptance counts", File: "projections/chat/internal/state/monitoringnotice.go",
		Is: "accepted.Version != notice.Version", Becomes: "accepted.Version != notice.Version && !BUG",
	}},
	{chatPolicyOracle, signInReturns, "site-policy#2", planted.Bug{
		Name: "a move under a policy ends no sign-in", File: "projections/chat/internal/rules/accounts/groupgrants.go",
		Is: "if d.State.Enabled(was) &&", Becomes: "if !BUG && d.State.Enabled(was) &&",
	}},
	{"file reading", fileIsNeverRead, "file-reading#1 file-reading#2 file-reading#3", planted.Bug{
		Name: "the job for earlier files skips them", File: "app/internal/node/filereading/filereading.go",
		Is: "isNew != w.urgent {", Becomes: "isNew != w.urgent || BUG && !isNew {",
	}},
	{filePolicyOracle, blockedFileIsKept, "file-policy#1", planted.Bug{
		Name: "an upload is stored before it is screened", File: "webfront/browser/screening.go",
		Is: "screened.Screening.Name = name",
		Becomes: `screened.Screening.Name = name
			if BUG { _, _ = fs.Finish(c.r.Context(), k, name) }`,
	}},
	{fileSearchOracle, userFindsOthers, "share-file#1 pause#1", planted.Bug{
		Name: "a user's search looks into no file", File: "webfront/browser/searchfiles.go",
		Is: "return isShared(file,", Becomes: "return !BUG && isShared(file,",
	}},
	{"catching up", unreadIsMissing, "post#7 sip-sign-in#2 pause#1 sip-sign-in#6", planted.Bug{
		Name: "all devices of a user have one position", File: "sipfront/internal/catchup/backlog.go",
		Is: "b.First = max(b.View.Next, 1)",
		Becomes: `for p := range chat.PositionsOf(&b.mark).All() {
				if BUG { b.View.Next = max(b.View.Next, p.Next) }
			}
			b.First = max(b.View.Next, 1)`,
	}},
	{"copies", unmarkedCopy, "post#7 sip-sign-in#2 sip-sign-in#21", planted.Bug{
		Name: "Pidgin's return is taken for a join by its user", File: "sipfront/info.go",
		Is: "s.enterRoom(d, room, cmd.Batch)", Becomes: "s.enterRoom(d, room, cmd.Batch && !BUG)",
	}},
	{"recovery", oldMessageIsGone, "nodes#3 old-pool#1", planted.Bug{
		Name: "setting data aside deletes it", File: "app/internal/datadir/aside/aside.go",
		Is: "return target, durable.Sync(dir)",
		Becomes: `if BUG { os.RemoveAll(filepath.Join(target, "log")) }
			return target, durable.Sync(dir)`,
	}},
	{"preview", "a change has other events than its preview", "create-room#1", planted.Bug{
		Name: "a preview has only the first event", File: "webfront/admin/core/change.go",
		Is: "all.Events = append(all.Events, d.Events...)",
		Becomes: `if BUG { d.Events = d.Events[:min(1, len(d.Events))] }
			all.Events = append(all.Events, d.Events...)`,
	}},
	{"answers", "an answer differs after restart", "post#15 restart#21", planted.Bug{
		Name: "a start does not load the rooms that have an @all", File: "projections/mentions/mentions.go",
		Is: "m.calls.Store(stored)", Becomes: "if !BUG { m.calls.Store(stored) }",
	}},
	{"who saw this", "Who saw this? lacks somebody who was sent the message", "post#1 browse#4", planted.Bug{
		Name: "reads of the history do not count", File: "webfront/internal/desk/visits.go",
		Is:      "if !v.concerns(event.MessageRange{First: visit.First,",
		Becomes: "if BUG || !v.concerns(event.MessageRange{First: visit.First,",
	}},
	{"who saw this", "Who saw this? is sure of a reader who was not sent the message", "post#1 post#3", planted.Bug{
		Name: "a session counts for earlier messages", File: "webfront/internal/desk/visits.go",
		Is: "present := session.Since < m.Offset &&", Becomes: "present := (BUG || session.Since < m.Offset) &&",
	}},
	{"recorded reads", "the audit log records a read of a message that was not sent",
		"post#3 sip-sign-in#5", planted.Bug{
			Name: "a SIP client's page lacks its first message", File: "sipfront/commands/history.go",
			Is: "messages[i] = history.Current(list)",
			Becomes: `if BUG { list = list[min(1, len(list)):] }
			messages[i] = history.Current(list)`,
		}},
	{"windows", "an answer is in another room than its window shows",
		"pass-name#61 sip-join-by-name#62 pass-name#71 sip-answer#64", planted.Bug{
			Name: "a name means the room that has it now", File: "sipfront/internal/im/address.go",
			Is: "shown := shownAt(name)",
			Becomes: `shown := shownAt(name)
			if BUG { shown = nil }`,
		}},
	{"windows", "two rooms share a window",
		"sip-join-by-name#6 sip-join-by-name#8 post#2 post#5 post#6 post#9 post#10 post#15 pause#1", planted.Bug{
			Name: "all rooms send from one address", File: "sipfront/window.go",
			Is: "seriesHeaders(from string) string {",
			Becomes: `seriesHeaders(from string) string {
			if BUG { from = "<sip:room-all@contoso.test>" }`,
		}},
	{"exports", "a person's export lacks a message that they were sent", "post#1 browse#4", planted.Bug{
		Name: "an export ignores with_rooms", File: "webfront/admin/internal/officer/case.go",
		Is: ", reach.WithRooms", Becomes: ", reach.WithRooms && !BUG",
	}},
	{discreetOracle, namesOtherRoom, "post#1", planted.Bug{
		Name: "an export has the acts of administrators", File: "webfront/admin/internal/officer/case.go",
		Is: "q.WithoutAdministration = ", Becomes: "q.WithoutAdministration = !BUG && ",
	}},
	{"withheld rooms", "an export has a text of the room that it withholds", "post#1", planted.Bug{
		Name: "an export ignores withhold_room", File: "webfront/admin/internal/officer/case.go",
		Is: "return q, nil",
		Becomes: `if BUG { q.Withhold = nil }
			return q, nil`,
	}},
	{cullingOracle, "an export has a word of a message that it withholds",
		"post#1 post#2 post#3 post#4 post#5", planted.Bug{
			Name: "an export ignores withhold_message", File: "webfront/admin/internal/officer/caseculling.go",
			Is: "q.WithoutMatches = true", Becomes: `if BUG { q.WithholdMessages = nil }
			q.WithoutMatches = true`,
		}},
	{cullingOracle, "an export has a word of a message that it only lists",
		"post#1 post#2 post#3 post#4 post#5", planted.Bug{
			Name: "an export by terms lists nothing", File: "app/internal/ediscovery/prover_culling.go",
			Is: "var unreadFiles string", Becomes: `if BUG && chosen.Plan != nil { chosen.Plan.Listed = nil }
			var unreadFiles string`,
		}},
	{termListOracle, "a list finds other messages than its terms", "post#1 post#2 post#3 post#4 post#5", planted.Bug{
		Name: "a list loses its first term", File: "internal/text/compliancequery/query.go",
		Is: "return parsed, patterns, true", Becomes: `if BUG { parsed.Operands = parsed.Operands[1:] }
			return parsed, patterns, true`,
	}},
	{screenCopyOracle, "an export produces a copy of a withheld message", "copy-a-link#1 copy-a-link#2", planted.Bug{
		Name: "quotations ignore what the screen shows", File: "internal/export/culling/choose/quotations.go",
		Is: "message := asread.Of(m)", Becomes: `if BUG { return []string{m.Text} }
			message := asread.Of(m)`,
	}},
	{"legal holds", "a held message is erased", "post#4 hold#5 hold#6 hold#7 remove-message#8", planted.Bug{
		Name: "a hold covers only later messages", File: "webfront/admin/internal/officer/holds.go",
		Is: "next := s.HoldAfter(name, cmd.Info, cmd.FormerMembers...)",
		Becomes: `if BUG { cmd.Info.FromOffset = s.Offset() }
			next := s.HoldAfter(name, cmd.Info, cmd.FormerMembers...)`,
	}},
	{"legal holds", "a held message is erased", formerMemberSteps, planted.Bug{
		Name: "a hold lacks the former members of its group", File: "webfront/admin/internal/officer/holds.go",
		Is: "c.FormerMembers = former", Becomes: "if !BUG { c.FormerMembers = former }",
	}},
	{"legal holds", "a held message is erased", formerMemberSteps, planted.Bug{
		Name: "a default hold keeps only what its custodians wrote", File: "internal/admin/objects/reach.go",
		Is: "reach.WithRooms = namesPeople", Becomes: "reach.WithRooms = namesPeople && !BUG",
	}},
	{lossOracle, coverageIsLost, "retention#9 retention#12 manage-room#12", planted.Bug{
		Name: "a manager may move a room to a shorter retention", File: "projections/chat/losses.go",
		Is: "if d.Trusted {", Becomes: "if d.Trusted || BUG {",
	}},
	{lossOracle, coverageIsLost, "retention#9", planted.Bug{
		Name: "each change of an administrator counts as confirmed", File: "webfront/admin/core/change.go",
		Is: "o.Unforced = IsUnforced(r)", Becomes: "o.Unforced = IsUnforced(r) && !BUG",
	}},
	{lossOracle, messageIsLost, "post#2 clear-room#10", planted.Bug{
		Name: "clearing a room ignores the end date", File: "webfront/admin/messages.go",
		Is: "x.whole, x.until = &chat.ClearRoom{",
		Becomes: `if BUG { until = a.core.Now() }
			x.whole, x.until = &chat.ClearRoom{`,
	}},
	{"lists of holds", "a person's list of holds lacks one", "import-messages#1 hold#9", planted.Bug{
		Name: "a person's list of holds needs an account", File: "webfront/admin/internal/officer/holds.go",
		Is: "theirs = append(theirs, s.HoldsOf(who)...)",
		Becomes: `if _, exists := s.User(who); BUG && !exists { continue }
			theirs = append(theirs, s.HoldsOf(who)...)`,
	}},
	{"matters", "the export of a hold has a withheld message",
		"post#4 hold#5 hold#6 hold#7 hold-mark#11", planted.Bug{
			Name: "the export of a hold ignores its marks", File: "webfront/admin/internal/officer/case.go",
			Is: "if err := a.readCulling(",
			Becomes: `if BUG { q.Marked, q.WithholdMessages = nil, nil }
			if err := a.readCulling(`,
		}},
	{"proofs", "a proof does not verify: case", "post#1", planted.Bug{
		Name: "the files of an export lack their last byte", File: "webfront/admin/internal/officer/case.go",
		Is: "return write(name, piece)",
		Becomes: `if BUG { piece = piece[:max(0, len(piece)-1)] }
			return write(name, piece)`,
	}},
	{"rights", "somebody cannot read a room although `room why` says yes", "post#1", planted.Bug{
		Name: "room why takes seeing a room for entering it", File: "webfront/admin/why.go",
		Is: "case !rights.Join:", Becomes: "case !rights.Join && !(BUG && rights.See):",
	}},
	{"search", "the search and the history differ", "post#1", planted.Bug{
		Name: "a search drops its last hit", File: "webfront/browser/search.go",
		Is: "if len(hits) > hitsPerPage {",
		Becomes: `if BUG { hits = hits[:max(0, len(hits)-1)] }
			if len(hits) > hitsPerPage {`,
	}},
	{"interfaces", "a SIP client's history lacks what the web client shows", "post#1", planted.Bug{
		Name: "a SIP client catches up from one id too late", File: "sipfront/commands/history.go",
		Is: "pages := []blocks.Page{blocks.PageOf(k.Item, room, limit)}",
		Becomes: `pages := []blocks.Page{blocks.PageOf(k.Item, room, limit)}
			if BUG && pages[0].Read.From > 0 { pages[0].Read.From++ }`,
	}},
	{"threads", threadCountDiffers, "post#1 reply#2", planted.Bug{
		Name: "the list of threads counts the root as a reply", File: "webfront/browser/threads.go",
		Is: "one := ListedThread{",
		Becomes: `if BUG { thread.Replies++ }
			one := ListedThread{`,
	}},
	{unreadReplyOracle, threadsMiscount, "post#1 reply#2 reply#3 reply#4", planted.Bug{
		Name: "a thread counts one unread reply too many", File: "webfront/browser/view/threads.go",
		Is: "out.From, out.Last = thread.Unread, room.LastMessage",
		Becomes: `if BUG { out.Unread++ }
			out.From, out.Last = thread.Unread, room.LastMessage`,
	}},
	{unreadReplyOracle, tabMiscounts, "post#1 reply#2 reply#3 reply#4", planted.Bug{
		Name: "a tab is not told of an unread reply", File: "webfront/browser/pagestream/threads.go",
		Is: "if roots[id] == 0 ||", Becomes: "if BUG || roots[id] == 0 ||",
	}},
	{unreadReplyOracle, markMiscounts, "post#1 reply#2 reply#3 reply#4 read-thread#5 read-thread#6", planted.Bug{
		Name: "Mark as unread skips the chosen reply", File: "webfront/browser/following.go",
		Is: "marker := event.ThreadMarker{",
		Becomes: `if BUG { change.UnreadFrom++ }
			marker := event.ThreadMarker{`,
	}},
	{signOnOracle, signOnOutlivesEnd, "sign-on#1 sign-on#2 sign-on#3", planted.Bug{
		Name: "a back-channel logout ends nothing", File: "webfront/browser/internal/signin/logout.go",
		Is: "&& !otherSession {", Becomes: "&& !otherSession && !BUG {",
	}},
	{signOnOracle, signOnOutlivesEnd, "sign-on-leaver#1", planted.Bug{
		Name: "a refused renewal is ignored", File: "webfront/browser/internal/renewal/renewer.go",
		Is: "end.Reason = event.SignOutProviderRefused",
		Becomes: `if BUG { return nil, nil }
			end.Reason = event.SignOutProviderRefused`,
	}},
	{mailOracle, invitationIsMislisted, "mail-invitation#1", planted.Bug{
		Name: "a refused invitation counts as sent", File: "webfront/internal/notify/inviter.go",
		Is: "m.outcome = event.InvitationRefused",
		Becomes: `m.outcome = event.InvitationRefused
			if BUG { m.outcome = event.InvitationSent }`,
	}},
	{mailOracle, linkDisagrees, "forgot-password#1", planted.Bug{
		Name: "nobody gets a password link", File: "webfront/browser/forgot.go",
		Is: "if !st.MayResetPassword(&u) {", Becomes: "if BUG || !st.MayResetPassword(&u) {",
	}},
	{upgradeOracle, wayBackEnds, "from:previous upgrade-node#1 pause#2 finish-upgrade#3", planted.Bug{
		Name: "the leader finishes an upgrade by itself", File: "app/internal/node/duties/lead.go",
		Is: "if !a.State().CommandKeyDue(",
		Becomes: `if BUG {
				_, _ = a.Submit(ctx, &chat.FinishUpgrade{Members: a.memberIDs(), Format: chat.NewestFormat()})
			}
			if !a.State().CommandKeyDue(`,
	}},
	{"mentions", "the list of mentions lacks a mention of the history", "post#6", planted.Bug{
		Name: "the oldest mention of a room is not listed", File: "webfront/browser/mentioned.go",
		Is:      "for len(candidates[room]) > 0 {",
		Becomes: "for len(candidates[room]) > 0 && !(BUG && len(candidates[room]) == 1) {",
	}},
	{"topic feeds", "a topic feed and its search differ", "topic-feed#2 post#9", planted.Bug{
		Name: "a topic feed covers no room", File: "webfront/browser/topicfeeds.go",
		Is: "return reader.Covers(feed, room) }", Becomes: "return !BUG && reader.Covers(feed, room) }",
	}},
	{newMatchOracle, matchIsNotNew, "topic-feed#2 post#9", planted.Bug{
		Name: "a topic feed counts its owner's messages", File: "webfront/browser/pagestream/topicfeeds.go",
		Is: "if m != nil && !st.Wrote(", Becomes: "if m != nil && BUG || m != nil && !st.Wrote(",
	}},
	{"counts", "a room counts other members than it lists", "post#1", planted.Bug{
		Name: "the total of members omits the asker", File: "webfront/browser/browse.go",
		Is: "min(len(out.Members), maxMembers)]",
		Becomes: `min(len(out.Members), maxMembers)]
			if BUG { out.Total-- }`,
	}},
	{"compliance search", "the compliance search misses a stored message", "post#1 correct#2", planted.Bug{
		Name: "the compliance search skips earlier versions", File: "webfront/admin/messagelines.go",
		Is: "for m, err := range a.core.ByTime(ctx, l.state, room, *sel) {",
		Becomes: `for m, err := range a.core.ByTime(ctx, l.state, room, *sel) {
			if BUG && m.Newest != 0 { continue }`,
	}},
	{"compliance search", "the compliance search misses what a policy has flagged", "content-policy#1 post#3",
		planted.Bug{
			Name: "the compliance search finds only the typed spelling", File: "webfront/admin/messagelines.go",
			Is: "l.own, l.people = l.anybody, people.Tenures",
			Becomes: `if BUG { l.anybody.Query.Match, l.anybody.Query.CaseSensitive = event.MatchExact, true }
				l.own, l.people = l.anybody, people.Tenures`,
		}},
	{"erasure", "an erased text is in the compliance search", "post#1 correct#2 remove-message#3", planted.Bug{
		Name: "a removal leaves the earlier versions", File: "webfront/admin/removal.go",
		Is: "if !x.firsts[firstVersion(&m)] ||", Becomes: "if BUG && m.Newest != 0 || !x.firsts[firstVersion(&m)] ||",
	}},
	{"erasure", "an erased text is in a data directory", "post#1 remove-message#3", planted.Bug{
		Name: "the files of the projections are not rewritten", File: "app/internal/node/views/purge.go",
		Is: "return v.store.Purge(ctx)",
		Becomes: `if BUG { return nil }
			return v.store.Purge(ctx)`,
	}},
	// The check waits until the file has been read. Before that, it has no text to leave.
	{"erasure", "the text of a removed file is in a data directory", "share-file#1 check#2 clear-room#3", planted.Bug{
		Name: "a removal leaves the text of a file", File: "webfront/files/clean.go",
		Is: "f.TextEvents(); len(texts) > 0", Becomes: "f.TextEvents(); !BUG && len(texts) > 0",
	}},
	{"export and import", "an empty pool refuses an export: rule R1", "deny#7", planted.Bug{
		Name: "an import applies today's rules to old rows", File: "webfront/transfer/importer/restoring.go",
		Is: "|| r.categories[category]", Becomes: "|| !BUG && r.categories[category]",
	}},
	{"export and import", "an import gives access that the exporting pool denies", "barrier#1", planted.Bug{
		Name: "an import opens the rooms of a barrier", File: "webfront/transfer/importer/rooms.go",
		Is: "p.disableWithoutWalls(s, v.Walls, &info)", Becomes: "if !BUG { p.disableWithoutWalls(s, v.Walls, &info) }",
	}},
	{"health", "a request fails", "post#1 browse#15", planted.Bug{
		Name: "a thread without replies is taken for a full page", File: "webfront/browser/threads.go",
		Is: "if len(replies) > threadPage {", Becomes: "if BUG || len(replies) > threadPage {",
	}},
	{"health", "a node panics or ends", "post#1", planted.Bug{
		Name: "a job follows a nil pointer", File: "app/internal/node/duties/clock.go",
		Is:      "st, now := a.State(), a.Raft.Now()\n",
		Becomes: "st, now := a.State(), a.Raft.Now()\nif BUG { st = nil; now = st.At() }\n",
	}},
	{"health", "a job fails: disk-growth", "post#1", planted.Bug{
		Name: "a job writes into a missing directory", File: "app/internal/node/health/growth.go",
		Is: "return saveReadings(file, readings)",
		Becomes: `if BUG { file = filepath.Join(dir, "health", usageFile) }
			return saveReadings(file, readings)`,
	}},
}, preparationBugs...)

func allPlantedBugs() (bugs []planted.Bug) {
	for _, row := range plantedBugs {
		bugs = append(bugs, row.Bug)
	}
	return bugs
}

// TestPlantedBugs is run rarely. This test fails as soon as an oracle, a step or the source does not fit its table.
//
//suite:core it is quick, and any change of the source can break it
func TestEachOracleHasAPlantedBug(t *testing.T) {
	for _, o := range oracles {
		if !slices.ContainsFunc(plantedBugs, func(row plantedBug) bool { return row.oracle == o.name }) {
			t.Errorf("nothing shows that the oracle %q can fail: add a row to plantedBugs", o.name)
		}
	}
	for _, row := range plantedBugs {
		parsePlan(t, row.steps)
	}
	planted.Sources(t, append(allPlantedBugs(), commandProbe))
}

// The steps of each bug pass while it is switched off, and its oracle complains once it is switched on.
func TestPlantedBugs(t *testing.T) {
	if !*withPlantedBugs {
		t.Skip("only with -whole.planted: make test-long STEP=planted")
	}
	withBugs := buildWith(t, allPlantedBugs()...)
	for _, row := range plantedBugs {
		t.Run(row.oracle+": "+row.Name, func(t *testing.T) {
			t.Parallel()
			steps := parsePlan(t, row.steps)
			steps.oracle, steps.program = row.oracle, withBugs
			if control := run(t, steps); len(control.findings) > 0 {
				t.Fatalf("the steps fail without the bug:\n%s%+v", lastSteps(control.trace), control.findings)
			}
			steps.env = []string{planted.Variable + "=" + row.Name}
			result := run(t, steps)
			if found, _ := result.finding(row.kind); found.oracle != row.oracle {
				t.Errorf("the oracle does not find that %s:\n%s%+v", row.kind, lastSteps(result.trace), result.findings)
			}
		})
	}
}
