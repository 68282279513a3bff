package whole

// These oracles compare the ways in which people find the same messages.

import (
	"fmt"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
)

// differences describes how two sets differ, and is empty if they are equal.
func differences(a, b wordSet) string {
	if len(a.without(b))+len(b.without(a)) == 0 {
		return ""
	}
	return fmt.Sprintf("only the first has %v, and only the second %v", a.without(b), b.without(a))
}

// compareRightsWithAttempts compares `room why` with what happens when the person asks for a message.
func compareRightsWithAttempts(w *world, complain complaint) {
	for _, p := range w.online() {
		for _, r := range w.rooms {
			if reply := p.browser.Do("GET /rooms/%s/posts?ids=1", r.id); reply.OK() && !w.mayRead(p, r) {
				complain("somebody reads a room although `room why` says no", "%s in %s", p, r)
			} else if !reply.OK() && w.mayRead(p, r) && !strings.Contains(reply.Text, `"R14"`) {
				complain("somebody cannot read a room although `room why` says yes", "%s in %s: %v", p, r, reply)
			}
		}
	}
}

func compareSearchWithHistory(w *world, complain complaint) {
	for _, p := range w.online() {
		v := w.viewOf(p)
		if d := differences(w.wordsOfHits(v.found.Hits), w.wordsOfHistory(v, anyMessage)); d != "" {
			complain("the search and the history differ", "for %s, %s", p, d)
		}
		for query, selects := range map[string]func(*shownMessage) bool{
			"is:important": func(m *shownMessage) bool { return m.Alert },
			"has:file":     func(m *shownMessage) bool { return len(m.Files) > 0 },
		} {
			found := w.search(p.browser, textQuery(commonWord+" "+query))
			if d := differences(w.wordsOfHits(found.Hits), w.wordsOfHistory(v, selects)); d != "" {
				complain("a filter of the search and the history differ", "%s for %s: %s", query, p, d)
			}
		}
	}
}

// compareInterfaces compares the web client's history with what a bot and a SIP client of the same person get.
func compareInterfaces(w *world, complain complaint) {
	p := w.people[1]
	v, bot := w.viewOf(p), w.botOf(p)
	defer bot.Do("DELETE /token")
	chatClient := w.pool.Device(w.nodeOf(p), siptest.Options{User: p.name})
	defer chatClient.Received.Close()
	chatClient.OpenChat()
	w.listen(p, "a SIP client of the oracles", chatClient.Received)
	for r, messages := range v.history {
		var ids []string
		for _, m := range messages[max(0, len(messages)-20):] {
			ids = append(ids, fmt.Sprint(m.ID))
		}
		if len(ids) == 0 {
			continue
		}
		list := strings.Join(ids, ",")
		byBrowser := w.wordsIn(p.browser.Do("GET /rooms/%s/posts?ids=%s", r.id, list).Text, messageText)
		byBot := w.wordsIn(bot.Do("GET /rooms/%s/history?ids=%s", r.id, list).Text, messageText)
		if d := differences(byBrowser, byBot); d != "" {
			complain("the web client and a bot get other messages", "%s in %s: %s", p, r, d)
		}
		if r.direct { // SIP clients get a direct conversation as instant messages
			continue
		}
		chatClient.CatchUp(pooltest.RoomURI(r.id), 1)
		chatClient.ClearErr()
		if lacking := byBrowser.without(w.wordsIn(chatClient.Received.Text())); len(lacking) > 0 {
			complain("a SIP client's history lacks what the web client shows", "%s in %s: %v", p, r, lacking)
		}
	}
}

func compareThreadsWithHistory(w *world, complain complaint) {
	type thread struct {
		Messages []shownMessage
		Replies  struct{ Count int }
	}
	compared := map[*room]bool{} // all readers of a room get the same threads
	for _, p := range w.online() {
		v := w.viewOf(p)
		for r, history := range v.history {
			for _, root := range rootsIn(history) {
				replies := textsOfReplies(history, root)
				for _, listed := range v.threads {
					if listed.Room == r.id && listed.Root == root && listed.Replies != len(replies) {
						complain(threadCountDiffers, "%s's list has %+v, and the history %q", p, listed, replies)
					}
				}
				if compared[r] {
					continue
				}
				whole := pooltest.Decode[thread](w.t, p.browser.Do("GET /rooms/%s/posts/%d/thread", r.id, root))
				if inThread := textsOfReplies(oncePerMessage(whole.Messages), root); !slices.Equal(inThread, replies) {
					complain("a thread and the history differ", "%d in %s: %q and %q", root, r, inThread, replies)
				}
				counts := []int{whole.Replies.Count}
				if i := slices.IndexFunc(history, func(m shownMessage) bool { return m.firstID() == root }); i >= 0 &&
					history[i].Replies != nil {
					counts = append(counts, history[i].Replies.Count)
				}
				if slices.Min(counts) != len(replies) || slices.Max(counts) != len(replies) {
					complain(threadCountDiffers, "%d in %s counts %d, and has %q", root, r, counts, replies)
				}
			}
			compared[r] = true
		}
	}
}

const threadCountDiffers = "a thread counts other replies than it shows"

// rootsIn returns the ids of the messages that have replies, or that replies name.
func rootsIn(history []shownMessage) (roots []uint64) {
	for _, m := range history {
		if m.Thread != 0 {
			roots = append(roots, m.Thread)
		} else if m.Replies != nil {
			roots = append(roots, m.firstID())
		}
	}
	slices.Sort(roots)
	return slices.Compact(roots)
}

func textsOfReplies(messages []shownMessage, root uint64) (texts []string) {
	for _, m := range messages {
		if m.Thread == root && m.firstID() != root && m.isShown() {
			texts = append(texts, m.Text)
		}
	}
	slices.Sort(texts)
	return texts
}

func compareMentionsWithHistory(w *world, complain complaint) {
	const longestList = 50
	for _, p := range w.online() {
		v := w.viewOf(p)
		listed := w.wordsOfHits(v.mentions.Hits)
		personal := w.wordsOfHistory(v, func(m *shownMessage) bool {
			return m.mentions(p) && m.By.Address != p.address()
		})
		possible := w.wordsOfHistory(v, func(m *shownMessage) bool {
			return m.mentions(p) || strings.Contains(m.Text, "@all")
		})
		if extra := listed.without(possible); len(extra) > 0 {
			complain("the list of mentions has a message that mentions nobody in the history", "%s: %v", p, extra)
		}
		if lacking := personal.without(listed); len(lacking) > 0 && len(listed) < longestList {
			complain("the list of mentions lacks a mention of the history", "%s: %v", p, lacking)
		}
	}
}

func compareTopicFeedsWithSearch(w *world, complain complaint) {
	for _, p := range w.online() {
		for _, feed := range w.topicFeedsOf(p) {
			if feed.BuiltIn {
				continue
			}
			// A topic feed keeps a room or a person that the user cannot name in a search any more.
			author := strings.TrimSuffix(strings.TrimPrefix(feed.Query, "from:"), "@"+pooltest.Domain)
			if slices.Contains(w.formerNames, author) || !p.browser.Do("GET /messages?%s", textQuery(feed.Query)).OK() {
				w.result.counts["skipped: topic feeds that cannot be typed"]++
				continue
			}
			matches, found := w.search(p.browser, "topic_feed="+feed.ID), w.search(p.browser, textQuery(feed.Query))
			inFeed := w.withoutForwards(w.wordsOfHits(matches.Hits))
			if d := differences(inFeed, w.withoutForwards(w.wordsOfHits(found.Hits))); d != "" {
				complain("a topic feed and its search differ", "%s of %s: %s", feed.Query, p, d)
			}
		}
	}
}

func compareCountsWithLists(w *world, complain complaint) {
	type members struct {
		Members []struct{}
		Total   int
		Room    struct{ Pins []uint64 }
	}
	for _, p := range w.online() {
		for r, history := range w.viewOf(p).history {
			listed := pooltest.Decode[members](w.t, p.browser.Do("GET /rooms/%s/members", r.id))
			if listed.Total != len(listed.Members) {
				complain("a room counts other members than it lists", "%s for %s: %+v", r, p, listed)
			}
			var pinned []uint64
			for _, m := range history {
				if m.Pinned {
					pinned = append(pinned, m.firstID())
				}
				if m.Reactions == nil {
					continue
				}
				for _, reaction := range m.Reactions.List {
					if reaction.Count != len(reaction.People) {
						complain("a reaction counts other people than it lists", "%d in %s: %+v", m.ID, r, reaction)
					}
				}
			}
			pins := slices.Sorted(slices.Values(listed.Room.Pins))
			if !slices.Equal(pins, slices.Sorted(slices.Values(pinned))) {
				complain("a room's pins and its pinned messages differ", "%s has %d and %d", r, pins, pinned)
			}
		}
	}
	for _, r := range w.existingRooms() {
		counted := w.admin().Do("GET /case/count?%sroom=%s", w.despiteMarks(), r.id)
		count := pooltest.Decode[struct{ Messages int }](w.t, counted).Messages
		if posts := w.pool.Events(1, "kind=posted&kind=message_imported", "room="+r.id); count != len(posts) {
			complain("an export counts other messages than the audit log lists", "%s: %d and %d", r, count, len(posts))
		}
	}
}

// compareComplianceSearch checks that the compliance search finds all that is stored, all that a user finds, and all
// that a policy flags.
func compareComplianceSearch(w *world, complain complaint) {
	searchAll := func(term string) wordSet {
		return w.wordsIn(w.officer().Must("GET /messages?filter=%s", term).Text, messageText)
	}
	found := searchAll(commonWord)
	for _, stored := range w.storedMessages().without(found) {
		if !stored.room.removed {
			complain("the compliance search misses a stored message", "%s in %s", stored, stored.room)
		}
	}
	colleague := w.people[0]
	for _, p := range w.present() {
		byColleague := w.wordsOfHits(w.search(colleague.browser, textQuery(p.surname)).Hits)
		if missed := byColleague.without(searchAll(p.surname)); len(missed) > 0 {
			complain("the compliance search misses a mention that a colleague finds by the name",
				"%s finds %v by %q", colleague, missed, p.surname)
		}
	}
	byTerm, events := searchAll(policyTerm), w.pool.Events(1, "kind=posted&kind=content_matched")
	for i, e := range events {
		if i == 0 || e.Kind != "content_matched" || e.MessageID == 0 {
			continue
		}
		for _, flagged := range w.wordsIn(events[i-1].Line, messageText).without(byTerm) {
			if found[flagged] {
				complain("the compliance search misses what a policy has flagged", "%s in %s", flagged, flagged.room)
			}
		}
	}
}

// storedMessages returns the words of the messages that the audit log has.
func (w *world) storedMessages() wordSet {
	w.pool.Settle()
	return w.wordsIn(w.admin().Must("GET /log/events?kind=posted&kind=message_imported").Text, messageText)
}
