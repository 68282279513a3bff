package proof_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance/proof"
	"parley/internal/testutil/oldlog"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
)

var allTime event.Period

// reviewedDesk has a finished review with something of each kind. It also returns some events by name.
func reviewedDesk(t testing.TB) (*desk, map[string]event.Offset) {
	d := &desk{bank: newBank(t)}
	d.must(olivia, history(vacant, 1, nora)) // before the supervision
	d.start(event.WholeSample, 0)
	events := map[string]event.Offset{}
	events["policy"] = d.record(olivia, &event.ContentPolicySet{Policy: "Promises",
		Info: event.ContentPolicyInfo{Action: event.ActionFlag, Terms: list("SECRET watch list")}})
	message, erased := d.post(ravi, notes), d.post(ravi, notes)
	flagged, blocked := d.match(event.OutcomeFlagged), d.match(event.OutcomeBlocked)
	events["message"], events["match"], events["block"] = message, flagged, blocked
	d.post(bea, deal)
	d.must(olivia, d.group(research, list(ben), nil))
	events["change of a group"] = d.head()
	for id := range uint64(5) {
		d.must(olivia, history(vacant, id+2, nora))
	}
	events["report"] = d.record("node:n1", &event.MessageReported{Report: event.Report{Reporter: "sip:SECRET@x.test"}})
	events["verdict on a report"] = d.record(oscar, &event.MessageReviewed{
		Item: event.ReviewItem{Offset: events["report"]}, Verdict: event.VerdictViolation, OfReport: true})
	d.commit(draft(olivia, notes, &event.MessagesRemoved{Messages: list(d.reference(erased))}))
	d.close()
	events["verdict"] = d.review(nora, message, event.VerdictNoIssue, func(v *event.MessageReviewed) { v.Bulk = true })
	d.review(nora, flagged, event.VerdictFalsePositive)
	d.review(nora, blocked, event.VerdictEscalated)
	d.close()
	d.now += 10 * hour
	d.review(oscar, blocked, event.VerdictViolation, asOfficer)
	events["correcting verdict"] = d.review(nora, flagged, event.VerdictViolation)
	return d, events
}

func asOfficer(v *event.MessageReviewed) { v.AsOfficer = true }

func TestSupervisionReport(t *testing.T) {
	d, _ := reviewedDesk(t)
	dir := d.report(allTime, `^COMPLETE: supervision "Desk <b>"`, "3 periods", " 3 supervised messages", " 3 drawn",
		" 2 flagged or blocked", " 4 items in all", " 3 reviewed", " 1 closed in bulk", " 1 closed late",
		" 1 erased before review", "nora@contoso.test: 1 no-issue, 1 violation", `supervision of group "Research"`,
		`content policy "Promises": flag`, "bea@contoso.test: 1 message\n", "nor sampled: 5.",
		"Reports of messages: 1. Their verdicts: 1 violation.")
	for name, file := range dir {
		if bytes.Contains(file.Data, []byte("SECRET")) || bytes.Contains(file.Data, []byte("CANARY")) {
			t.Errorf("%s reveals a text, a term, a note, a reporter or a name", name)
		}
	}
	if bytes.Contains(dir["index.html"].Data, []byte("Desk <b>")) {
		t.Error("a name became markup")
	}
}

func TestSupervisionCoversSomebodyAtOnce(t *testing.T) {
	d := &desk{bank: newBank(t)}
	d.start(event.WholeSample, 0)
	s, _ := d.state.Supervision(deskID)
	d.record("node:n1", &event.SupervisionSet{Supervision: deskID, Name: s.Name, Info: s.Info, AtOnce: list(bea)})
	message := d.post(bea, deal)
	d.close()
	d.review(nora, message, event.VerdictNoIssue)
	d.report(allTime, `^COMPLETE`, " 1 supervised message")
}

func TestSupervisionReportShowsCorrections(t *testing.T) {
	d, events := reviewedDesk(t)
	d.review(oscar, events["block"], event.VerdictNoIssue, asOfficer)
	d.record(oscar, &event.MessageReviewed{
		Item: event.ReviewItem{Offset: events["report"]}, Verdict: event.VerdictFalsePositive, OfReport: true})
	dir := d.report(allTime, `^COMPLETE`, "Overturned violations: 2.", " 2 corrected\n",
		fmt.Sprintf("\nOverturned violations\n  1-%d of ravi@contoso.test: violation by admin:oscar", events["block"]),
		fmt.Sprintf("\n  0-%d, a reported message: violation by admin:oscar", events["report"]),
		"\nOther corrected verdicts\n  1-", "of ravi@contoso.test: false-positive by nora@contoso.test")
	if !bytes.Contains(dir["index.html"].Data, []byte("then no-issue by admin:oscar")) {
		t.Error("the page lacks the overturned violation")
	}
}

type supervised = map[event.Principal]event.OffsetRanges

// reportWithout is the report of a pool that hides some events, and signs a page and CSV files that fit the rest.
func (d *desk) reportWithout(hidden ...event.Offset) fstest.MapFS {
	honest := d.source()
	lying := *honest
	lying.Find = func(first, last event.Offset, kinds []event.Kind, visit func(*event.Envelope)) error {
		return honest.Find(first, last, kinds, func(e *event.Envelope) {
			if !slices.Contains(hidden, e.Offset) {
				visit(e)
			}
		})
	}
	lying.WriteIndex = func(ctx context.Context, w io.Writer, id event.SupervisionID, events event.OffsetRange,
		members supervised, kinds []event.Kind,
	) ([]event.Offset, error) {
		all, err := honest.WriteIndex(ctx, w, id, events, members, kinds)
		return slices.DeleteFunc(all, func(o event.Offset) bool { return slices.Contains(hidden, o) }), err
	}
	dir, err := d.writeReport(&lying, allTime)
	d.check(err)
	return dir
}

func TestSupervisionWithADroppedEvent(t *testing.T) {
	d, events := reviewedDesk(t)
	for name, offset := range events {
		t.Log(name)
		d.refuses(d.reportWithout(offset), fmt.Sprintf("lacks event %d ", offset))
	}
	d.post(ravi, notes)
	closed := d.close()
	d.refuses(d.reportWithout(closed, closed+1), fmt.Sprintf("lacks event %d ", closed))
}

// Only its label says that the record of a supervised person's text is no match.
func TestSupervisionWithoutTheScreeningOfAText(t *testing.T) {
	d := newDesk(t, 0, 0)
	screened := d.record(ravi, &event.ContentScreened{ForRoom: notes})
	d.close()
	d.report(allTime, "^COMPLETE")
	d.refuses(d.reportWithout(screened), "of sip:ravi")
}

// Here the file index is a valid proof, but of less than the report needs.
func TestSupervisionWithANarrowIndex(t *testing.T) {
	d, named := reviewedDesk(t)
	for reason, narrow := range map[string]func(*event.OffsetRange, supervised, []event.Kind){
		"lacks the proof for sip:ravi": func(_ *event.OffsetRange, m supervised, _ []event.Kind) { delete(m, ravi) },
		"lacks the proof for node:(concealed)": func(_ *event.OffsetRange, m supervised, _ []event.Kind) {
			delete(m, event.ConcealedAuthor)
		},
		"of sip:ravi": func(_ *event.OffsetRange, m supervised, _ []event.Kind) {
			m[ravi][0].First = named["message"] + 1
		},
		"lacks an event of the access": func(_ *event.OffsetRange, _ supervised, kinds []event.Kind) {
			kinds[slices.Index(kinds, event.KindGroupChanged)] = 0
		},
		"of supervision 0": func(events *event.OffsetRange, _ supervised, _ []event.Kind) {
			events.Last = named["report"] - 1
		},
	} {
		src := d.source()
		honest := src.WriteIndex
		src.WriteIndex = func(ctx context.Context, w io.Writer, id event.SupervisionID, events event.OffsetRange,
			members supervised, kinds []event.Kind,
		) ([]event.Offset, error) {
			kinds = slices.Clone(kinds)
			narrow(&events, members, kinds)
			return honest(ctx, w, id, events, members, kinds)
		}
		dir, err := d.writeReport(src, allTime)
		d.check(err)
		d.refuses(dir, reason)
	}
}

// The index lists the matches of all authors together, and the verdicts of all periods.
func TestSupervisionReportHasOnlyTheAssignmentsOfOtherEvents(t *testing.T) {
	d := newDesk(t, 0, 0)
	const elsewhere = "a text of somebody else"
	own := d.match(event.OutcomeBlocked)
	d.record(bea, &event.ContentMatched{Outcome: event.OutcomeBlocked, Written: elsewhere})
	d.review(nora, own, event.VerdictNoIssue)
	firstPeriod := event.Period{Until: d.now}
	d.close()
	d.now += hour
	d.review(nora, d.match(event.OutcomeFlagged), event.VerdictFalsePositive)

	dir := d.report(firstPeriod, "^COMPLETE")
	if items := d.offsetsIn(dir["items.csv"]); !slices.Equal(items, list(own)) {
		t.Errorf("the items are %v", items)
	}
	for _, secret := range []string{elsewhere, string(bea), string(event.VerdictFalsePositive)} {
		if strings.Contains(string(dir["labels"].Data), secret) {
			t.Errorf("the labels reveal %q", secret)
		}
	}

	// A pool cannot pass a match of the supervision off as another one.
	src := d.source()
	honest := src.Stored
	src.Stored = func(o event.Offset) (event.Time, []byte, []byte, error) {
		at, stored, label, err := honest(o)
		if o == own {
			label, err = event.AssignmentIn(label)
		}
		return at, stored, label, err
	}
	_, err := d.writeReport(src, firstPeriod)
	if want := fmt.Sprintf("the label of event %d ", own); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("without the label of a blocked text: %v", err)
	}
}

func TestSupervisionWithChangedFiles(t *testing.T) {
	d, events := reviewedDesk(t)
	right := d.report(allTime)
	replaced := func(name, old, with string) fstest.MapFS {
		dir := maps.Clone(right)
		dir[name] = &fstest.MapFile{Data: bytes.ReplaceAll(right[name].Data, []byte(old), []byte(with))}
		dir[proof.FileCheckpoint] = new(fstest.MapFile)
		d.resign(dir)
		return dir
	}
	d.refuses(replaced("verdicts.csv", "violation", "no-issue"), "verdicts.csv: does not say what the events say")
	d.refuses(replaced("entries", "sip:nora", "sip:rita"), "are not of the log")
	d.refuses(replaced("labels", "violation", "escalated"), "not the content")
	d.refuses(replaced("proof.json", `"complete": true`, `"complete": false`), "does not say")
	for _, field := range []string{`"id": `, `"since": `, `"until": `} {
		dir := maps.Clone(right)
		altered := regexp.MustCompile(field+`\d+`).ReplaceAll(right[proof.FileProof].Data, []byte(field+"7"))
		dir[proof.FileProof] = &fstest.MapFile{Data: altered}
		if r := d.verify(dir); len(r.Findings) == 0 {
			t.Errorf("proof.json passes with %s7", field)
		}
	}
	message := events["message"]
	d.refuses(replaced("vouched", fmt.Sprintf(`"%d"`, message+1), fmt.Sprintf(`"%d"`, message)), "has not erased")
	if r := d.verify(replaced("items.csv", "\n", "\r\n")); len(r.Findings) > 0 {
		t.Errorf("with the line ends of Windows: %v", r.Findings)
	}
	for name, file := range right {
		dir := maps.Clone(right)
		dir[name] = &fstest.MapFile{Data: bytes.Clone(file.Data)}
		dir[name].Data[len(file.Data)/2] ^= 1
		d.refuses(dir, name)
		delete(dir, name)
		d.refuses(dir, name+": is missing")
	}
	right["more.csv"] = new(fstest.MapFile)
	d.refuses(right, "does not belong")
}

func TestSupervisionWithADroppedPeriod(t *testing.T) {
	d, _ := reviewedDesk(t)
	dir := d.report(event.Period{Since: d.now}, "1 period ")
	statement := dir[proof.FileProof]
	statement.Data = bytes.Replace(statement.Data, fmt.Appendf(nil, "%d", int64(d.now)), []byte("0"), 1)
	d.resign(dir)
	d.refuses(dir, "lack")
}

func TestSupervisionWithBrokenRules(t *testing.T) {
	const fine = event.VerdictNoIssue
	flagged := func(d *desk) event.Offset { return d.match(event.OutcomeFlagged) }
	for want, story := range map[string]func(*desk){
		"were no reviewer": func(d *desk) { d.review(bea, flagged(d), fine) },
		"were no compliance officer": func(d *desk) {
			d.record(olivia, &event.AdminChanged{Admin: oscar, Roles: list("auditor")})
			d.review(oscar, flagged(d), fine, asOfficer)
		},
		"they wrote the text": func(d *desk) {
			own := d.post(rita, notes)
			d.close()
			d.rename(rita, user("margarita"))
			d.review(user("margarita"), own, fine)
		},
		"their own direct conversation": func(d *desk) {
			room := guid[event.RoomID](77)
			d.commit(draft(ravi, room, &event.RoomCreated{Access: members(nora, ravi),
				Info: event.RoomInfo{Name: "Two", Category: general, Direct: 2}}))
			d.commit(draft(ravi, room, &event.Posted{MessageID: 1, Supervisions: list(deskID)}))
			d.review(nora, d.close()-1, fine)
		},
		"not shown to them": func(d *desk) {
			item := flagged(d)
			toRita := d.review(rita, item, event.VerdictEscalated) - 1
			d.review(nora, item, fine, func(v *event.MessageReviewed) { v.Shown = toRita })
		},
		"closed their own escalation": func(d *desk) {
			item := flagged(d)
			d.review(nora, item, event.VerdictEscalated)
			d.review(nora, item, fine)
		},
		"blocked text was closed in bulk": func(d *desk) {
			d.review(nora, d.match(event.OutcomeBlocked), fine, func(v *event.MessageReviewed) { v.Bulk = true })
		},
		"neither drawn nor flagged": func(d *desk) { d.review(nora, d.post(ravi, notes), fine) },
		": escalated, due":          func(d *desk) { d.review(nora, flagged(d), event.VerdictEscalated) },
		" 1 overdue": func(d *desk) {
			flagged(d) // its time counts from the match, and that of the other message from the draw
			d.post(ravi, notes)
			d.close()
			d.now += 40 * hour
		},
		"did not treat event": func(d *desk) {
			unmarked := edit(func(_ *event.Meta, posted *event.Posted) { posted.Supervisions = nil })
			d.must(ravi, &chat.Post{Room: notes, Text: "x"}, unmarked)
		},
		"as supervised": func(d *desk) {
			d.record(ravi, &event.ContentScreened{})
			d.record(ravi, &event.ContentMatched{Outcome: event.OutcomeFlagged, Written: "topic"})
		},
		"not the one that the pool committed": func(d *desk) {
			d.close(func(closed *event.ReviewPeriodClosed) { closed.Seed[0]++ })
		},
		"closed before its end": func(d *desk) { d.close(func(*event.ReviewPeriodClosed) { d.now -= hour }) },
		"nobody had removed":    func(d *desk) { d.close(asFinal) },
		"still not drawn": func(d *desk) {
			d.post(ravi, notes)
			d.now += 26 * hour
		},
	} {
		t.Run(want, func(t *testing.T) {
			d := newDesk(t, event.WholeSample, 0)
			story(d)
			d.report(allTime, "^INCOMPLETE", want)
		})
	}
}

// As in the pool, the id decides whether a new account at an old address is the author of the old messages.
func TestSupervisionWithARecreatedAuthor(t *testing.T) {
	for isAuthor, want := range map[bool]string{true: "they wrote the text", false: "^COMPLETE"} {
		d := newDesk(t, event.WholeSample, 0)
		info := event.UserInfo{DisplayName: "Rita", Enabled: true, ID: guid[event.UserID](77)}
		d.must(olivia, d.account(rita, func(c *chat.ChangeUser) { c.Info.ID = info.ID }))
		message := d.post(rita, notes)
		d.close()
		d.must(olivia, &chat.RemoveUser{User: rita})
		if !isAuthor {
			info.ID = guid[event.UserID](78)
		}
		d.must(olivia, &chat.CreateUser{User: rita, Info: info})
		if author, _ := d.state.Author(rita, d.events[message-1].At); (author == rita) != isAuthor {
			t.Errorf("for the pool, the author is %s", author)
		}
		d.define(event.WholeSample, 0, ravi) // makes the new account a reviewer
		d.review(rita, message, event.VerdictNoIssue)
		d.report(allTime, want)
	}
}

func asFinal(closed *event.ReviewPeriodClosed) { closed.Final = true }

func (d *desk) rename(from, to event.Principal) {
	d.must(olivia, d.account(from, func(c *chat.ChangeUser) { c.To = to }))
}

func TestSupervisionFollowsGroupsAndRenames(t *testing.T) {
	d := newDesk(t, 0, 0)
	d.post(bea, deal)
	want := list(d.post(ravi, notes))
	d.must(olivia, d.group(equities, list(bea), list(ravi)))
	d.post(ravi, notes)
	want = append(want, d.post(bea, deal))
	renameAndPost := func(from, to event.Principal) event.Offset {
		d.rename(from, to)
		d.must(to, &chat.Join{Rooms: list(deal)})
		return d.post(to, deal)
	}
	want = append(want, renameAndPost(bea, user("beatrice")))
	d.define(0, 0, ben, event.UnitPrincipal(backOffice)) // from the next period on
	renameAndPost(ben, user("benno"))
	d.close()
	d.post(rita, notes)
	want = append(want, d.post(nora, notes), renameAndPost(user("benno"), user("-benedict")))
	dir := d.report(allTime, "^COMPLETE", "benno@contoso.test: 1 message", "no sample of its 2 messages")
	d.wantPopulation(dir, want...)
	if !bytes.Contains(dir["population.csv"].Data, []byte(",'-benedict@")) {
		t.Errorf("an address looks like a formula:\n%s", dir["population.csv"].Data)
	}
}

func TestSupervisionPeriods(t *testing.T) {
	d := newDesk(t, 0, 0)
	began := d.now
	first := d.post(ravi, notes)
	var second, third event.Offset // each is posted while a period is being closed
	d.close(func(*event.ReviewPeriodClosed) { second = d.post(ravi, notes) })
	d.record(olivia, &event.SupervisionRemoved{Supervision: deskID})
	d.close(asFinal, func(closed *event.ReviewPeriodClosed) {
		third = d.post(ravi, notes)
		closed.Seed = nil
	})
	d.post(ravi, notes)
	if _, err := d.writeReport(d.source(), event.Period{Since: d.now}); !errors.Is(err, proof.ErrNotInForce) {
		t.Errorf("after the last period: %v", err)
	}
	d.start(0, 0)
	fourth := d.post(ravi, notes)
	d.wantPopulation(d.report(event.Period{Since: began - hour, Until: began + hour}, "not in force"), first)
	d.wantPopulation(d.report(event.Period{Since: began + 30*hour, Until: began + 31*hour},
		"Period 2 was drawn without its seed"), second, third)
	d.wantPopulation(d.report(allTime, "^COMPLETE", "not in force"), first, second, third, fourth)
}

func TestSupervisionKeepsItsSchedule(t *testing.T) {
	const offSchedule = "not its end in the schedule"
	withEndError := func(by event.Time) func(*desk) {
		return func(d *desk) {
			d.endError = by
			d.close()
		}
	}
	postTwice := func(d *desk, apart event.Time) {
		d.post(ravi, notes)
		d.now += apart
		d.post(ravi, notes)
	}
	for name, c := range map[string]struct {
		story          func(*desk)
		fault, warning string
	}{
		"shortened":            {story: withEndError(-hour), fault: offSchedule},
		"shortened to nothing": {story: withEndError(-24 * hour), fault: offSchedule},
		"stretched":            {story: withEndError(24 * hour), fault: offSchedule},
		"opened late": {fault: "not opened when the previous one was closed", story: func(d *desk) {
			d.now = d.ends
			d.record("node:n1", &event.ReviewPeriodClosed{Supervision: deskID, Period: 1, Last: d.head(),
				LastChain: slices.Clone(d.chain[:]), Seed: d.seed()})
			d.now += 48 * hour
			d.open()
		}},
		"closed early after a small correction": {fault: "closed before its end", story: func(d *desk) {
			d.now += 2 * hour
			d.post(ravi, notes)
			d.correctClock(d.now - hour)
			d.ends = d.now
			d.close()
		}},
		"left open while people wrote": {warning: "more than an hour after its end", story: func(d *desk) {
			d.now = d.ends
			postTwice(d, 2*hour)
			d.close()
		}},
		"ended with an early event": {warning: "more than an hour before it was opened", story: func(d *desk) {
			d.close(func(*event.ReviewPeriodClosed) {
				d.now -= 2 * hour
				postTwice(d, 2*hour)
			})
			d.close()
		}},
		"stopped for days": {story: func(d *desk) {
			d.post(ravi, notes)
			d.now += 100 * hour
			postTwice(d, 1)
			d.close()
			d.close()
		}},
		"closed at once, because the clock went back before it": {story: func(d *desk) {
			d.correctClock(d.now - 100*hour)
			d.ends = d.now
			d.close()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t, 0, 0)
			c.story(d)
			verdict := "^COMPLETE"
			if c.fault != "" {
				verdict = "^INCOMPLETE"
			}
			gaps := d.verify(d.report(allTime, verdict, c.fault, c.warning)).Supervision.Gaps
			if c.warning == "" && len(gaps) > 0 && c.fault == "" {
				t.Errorf("the report warns: %q", gaps)
			}
		})
	}
}

func TestSupervisionAfterACorrectedClock(t *testing.T) {
	d := newDesk(t, 0, 0)
	began := d.now
	d.now += 1000 * hour
	d.close()
	d.correctClock(began + hour)
	message := d.post(ravi, notes)
	d.wantPopulation(d.report(event.Period{Since: began, Until: d.now}), message)
}

func TestSupervisionWithErasures(t *testing.T) {
	d := newDesk(t, event.WholeSample, 0)
	reviewed, held, purged := d.post(ravi, notes), d.post(rita, notes), d.post(ravi, notes)
	blocked := d.match(event.OutcomeBlocked)
	d.close()
	d.review(nora, reviewed, event.VerdictNoIssue)
	d.commit(draft(olivia, notes, &event.MessagesPurged{First: d.reference(reviewed), Last: d.reference(purged),
		Until: d.now, Keeps: []event.Keep{{Hold: "SECRET hold", Authors: list(rita)}}}))
	d.record(olivia, &event.TextsErased{Events: list(blocked)})
	dir := d.report(allTime, "^INCOMPLETE", " 1 reviewed", " 2 erased before review",
		fmt.Sprintf("1-%d of rita@contoso.test: open", held))
	if bytes.Contains(dir["labels"].Data, []byte("SECRET")) {
		t.Error("the report reveals a legal hold")
	}
}

func TestSupervisionOfAPoolFromBeforeFormat03(t *testing.T) {
	d := &desk{bank: bank{newPool(t, oldlog.Format02)}}
	d.must(olivia, &chat.CreateUser{User: ravi, Info: event.UserInfo{DisplayName: "Ravi", Enabled: true}})
	d.must(olivia, &chat.CreateGroup{ID: research, Info: event.GroupInfo{Name: "Research"}, Members: list(ravi)})
	d.start(0, 0)
	d.match(event.OutcomeBlocked)
	dir := d.report(allTime, `group "Research"`, " 1 flagged or blocked", "2 events of the directory")
	entries := dir[proof.FileEntries]
	entries.Data = bytes.ReplaceAll(entries.Data, []byte("Ravi"), []byte("Rave")) // the index has no hash of this
	d.resign(dir)
	d.refuses(dir, "are not of the log")
}

func TestSupervisionSizeFollowsItsMessages(t *testing.T) {
	sizeWith := func(supervisedPosts, othersForEach int) (size int) {
		d := newDesk(t, event.WholeSample/10, 1)
		for range supervisedPosts {
			d.post(ravi, notes)
			for range othersForEach {
				d.post(nora, notes)
			}
		}
		d.close()
		for _, file := range d.report(allTime) {
			size += len(file.Data)
		}
		return size
	}
	base, moreOthers, moreSupervised := sizeWith(200, 1), sizeWith(200, 10), sizeWith(400, 1)
	t.Logf("%d bytes; with ten times the other messages %d; with twice its own %d", base, moreOthers, moreSupervised)
	if moreOthers > base*105/100 || moreSupervised < base*3/2 {
		t.Error("the size does not follow the supervised messages")
	}
}

func TestLogVerifyChecksTheChainOfASupervision(t *testing.T) {
	d := newDesk(t, 0, 0)
	right := d.close()
	wrong := d.close(func(closed *event.ReviewPeriodClosed) { closed.LastChain[0]++ })
	for last, want := range map[event.Offset]error{right: nil, wrong: eventindex.ErrWrongRoot} {
		_, err := eventindex.Verify(t.Context(), memoryLog(d.events), last, func(event.Offset) {})
		if !errors.Is(err, want) {
			t.Errorf("up to event %d: got %v, want %v", last, err, want)
		}
	}
}
