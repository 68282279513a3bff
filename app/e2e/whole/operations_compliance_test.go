package whole

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

func (w *world) removeSafeguard(path string) {
	w.nameLoss(path)
	w.sendWithPreview("DELETE %s", path)
}

func changeBarrier(w *world) {
	if !w.admin().Do("GET /walls/Deals").OK() {
		w.sendWithPreview(`PATCH /groups/West {"members":{"set":[%q]}}`, pick(w.dice, w.present()[1:]...).name)
		w.sendWithPreview(`POST /walls {"name":"Deals","between":"East","and":"West"}`)
		return
	}
	switch pick(w.dice, "remove", "choose", "choose", "exempt") {
	case "remove":
		w.removeSafeguard("/walls/Deals")
	case "choose":
		w.sendWithPreview(`POST /walls/Deals/choose {"side":%q,"all":true}`, pick(w.dice, groups...))
	case "exempt":
		w.nameLoss("/walls/Deals")
		w.sendWithPreview(`PATCH /walls/Deals {"exempt":{%q:[%q]}}`,
			pick(w.dice, "add", "remove"), w.someNamedRoom().id)
	}
}

// barredRights returns who of the people online is kept out of which room by an information barrier.
func (w *world) barredRights() (barred []right) {
	isBarred := func(c whyCheck) bool { return c.Check == "wall" && !c.OK }
	for _, p := range w.online() {
		for _, r := range w.namedRoomsWhere(func(r *room) bool { return !w.mayRead(p, r) }) {
			if slices.ContainsFunc(explainRights(w.t, w.admin(), p, r), isBarred) {
				barred = append(barred, right{p, r})
			}
		}
	}
	return barred
}

// barSomebody sets up what a wall crossing needs: a barrier, a room of one side, and a person on the other.
func (w *world) barSomebody() {
	if !w.admin().Do("GET /walls/Deals").OK() {
		changeBarrier(w)
	}
	eastern := w.people[0]
	w.sendWithPreview(`PATCH /groups/East {"members":{"add":[%q]}}`, eastern.name)
	w.sendWithPreview(`PATCH /groups/West {"members":{"add":[%q]}}`, w.somebodyElse(eastern).name)
	w.createRoom(w.sendWithPreview, w.categories[0], "closed", eastern)
	w.pool.Settle()
	w.rightsChanged()
}

// crossBarrier lets somebody who is kept out of a room in for a day, or ends that.
func crossBarrier(w *world) {
	if len(w.barredRights()) == 0 {
		w.aside(w.barSomebody)
	}
	barred := pick(w.dice, w.barredRights()...)
	p, r := barred.person, barred.room
	if p == nil {
		return
	}
	w.aside(func() { w.web(p)("GET /rooms/%s/members", r.id) }) // the attempt is recorded
	until := w.pool.Now().Add(pooltest.Day - time.Hour).Format(time.RFC3339)
	const application = `POST /rooms/%s/crossings {"user":%q,"reason":"a deal","until":%q}`
	if !w.sendWithPreview(application, r.id, p.name, until).OK() {
		return
	}
	r.knownTo[p] = true
	w.send(w.officer(), `POST /rooms/%s/crossings/approve {"user":%q}`, r.id, p.name)
	if w.dice.oneIn(3) {
		w.sendWithPreview(`POST /rooms/%s/crossings/end {"user":%q}`, r.id, p.name)
	}
}

// setOrReleaseHold takes an eDiscovery export with the same selection for what a hold covers. Some steps give a hold
// another custodian, instead of setting a new hold.
func setOrReleaseHold(w *world) {
	if name := pick(w.dice, slices.Sorted(maps.Keys(w.holds))...); name != "" && w.dice.oneIn(2) {
		w.nameLoss("/holds/" + name)
		if w.runWithPreview("hold", "rm", name, "--reason", "settled") {
			delete(w.holds, name)
			delete(w.custodians, name)
		}
		return
	}
	name, r, p := fmt.Sprint("hold", w.step.number), w.someRoom(), pick(w.dice, w.present()...)
	var fields, selection string
	kind := pick(w.dice, "room", "author", "recipient")
	if kind == "author" && len(w.leavers) > 0 && w.dice.oneIn(2) {
		p = pick(w.dice, w.leavers...)
	}
	if kind != "room" && len(w.custodians) > 0 && w.step.number%4 == 0 { // not by the dice, as in shareFile
		name = pick(w.dice, slices.Sorted(maps.Keys(w.custodians))...)
	}
	switch kind {
	case "room":
		fields, selection = fmt.Sprintf(`"rooms":[%q]`, r.id), "room="+r.id
	case "author":
		fields = fmt.Sprintf(`"user_uri":[%q],"with_rooms":false`, p.name)
		selection = "with_rooms=false&user=" + p.name
	case "recipient":
		fields = fmt.Sprintf(`"user_uri":[%q]`, p.name)
		if !w.servesNewest() || w.custodians[name] != nil { // a change leaves the fields that it omits
			fields += `,"with_rooms":true`
		}
		selection = w.ifPrevious("with_rooms=true&") + "user=" + p.name
	}
	if w.sendWithPreview(`PUT /holds/%s {"reason":"a lawsuit",%s}`, name, fields).OK() {
		if kind != "room" {
			w.custodians[name] = p
		}
		w.pool.AwaitErasure() // of what was removed before
		covered := w.wordsIn(w.exportCase("selected_only=true&"+selection), messageText).sorted()
		w.holds[name] = slices.DeleteFunc(covered, func(text *word) bool { return text.message == nil }) // blocked
		if kind == "recipient" {
			w.holds[name] = append(w.holds[name], w.storedAndShownTo(p)...)
		}
		w.holds[name] = w.withStoredVersions(w.holds[name])
	}
}

// withStoredVersions adds the other versions of some messages, which a hold keeps too.
func (w *world) withStoredVersions(covered []*word) []*word {
	stored, all := w.storedMessages(), slices.Clone(covered)
	for _, text := range covered {
		if text.message == nil {
			continue
		}
		for _, version := range text.message.versions {
			if stored[version] && !slices.Contains(all, version) {
				all = append(all, version)
			}
		}
	}
	return all
}

// groupHoldPrefix begins the names of the holds on groups.
const groupHoldPrefix = "desk"

// holdFormerMember sets a default hold on a group whose only member has left it.
func holdFormerMember(w *world) {
	if w.ifPrevious("it knows no former members") != "" {
		return
	}
	name, p := fmt.Sprint(groupHoldPrefix, w.step.number), w.someRecipient()
	if !w.sendWithPreview(`POST /groups {"name":%q,"members":{"add":[%q]}}`, name, p.name).OK() ||
		!w.sendWithPreview(`PATCH /groups/%s {"members":{"remove":[%q]}}`, name, p.name).OK() {
		return
	}
	if w.sendWithPreview(`PUT /holds/%s {"user_uri":["group:%s"]}`, name, name).OK() {
		w.pool.AwaitErasure() // of what was removed before
		w.holds[name] = w.withStoredVersions(w.storedAndShownTo(p))
	}
}

// someRecipient prefers a person who was shown a message of somebody else.
func (w *world) someRecipient() *person {
	w.pool.Settle()
	w.collect()
	recipients := slices.DeleteFunc(slices.Clone(w.present()), func(p *person) bool {
		isOfAnother := func(text *word) bool { return text.message != nil && text.message.author != p }
		return !slices.ContainsFunc(p.shownWords().sorted(), isOfAnother)
	})
	if len(recipients) == 0 {
		recipients = w.present()
	}
	return pick(w.dice, recipients...)
}

// storedAndShownTo returns the messages that must survive every removal under a default hold on a person.
func (w *world) storedAndShownTo(p *person) []*word {
	stored := w.storedMessages()
	return slices.DeleteFunc(p.shownWords().sorted(), func(text *word) bool { return !stored[text] })
}

func setContentPolicy(w *world) {
	w.mayBeDelayed = true
	if action := pick(w.dice, "flag", "flag", "block", ""); action != "" {
		users, categories := []string{}, []string{}
		if w.step.number%2 == 0 { // not by the dice, as in shareFile
			users, categories = pick(w.dice, users, []string{w.somebodyOrGroup()}), w.categories[:1]
		}
		w.sendWithPreview(`PUT /content-policies/Gifts {"action":%q,"terms":[%q],"user":%s,"category":%s}`,
			action, policyTerm, toJSON(users), toJSON(categories))
	} else {
		w.removeSafeguard("/content-policies/Gifts")
	}
}

func setSupervision(w *world) {
	w.mayBeDelayed = true
	if w.dice.oneIn(3) {
		w.removeSafeguard("/supervisions/Desk")
		return
	}
	w.sendWithPreview(`PUT /supervisions/Desk {"user":[%q],"reviewers":{"set":[%q]},"sample":"100%%","every":"1d"}`,
		w.somebodyOrGroup(), officerAddress)
}

// review closes the open items of the review queue.
func review(w *world) {
	w.pool.AwaitProjections("reviews")
	officer := w.officer()
	for i, open := range pooltest.Decode[[]adminapi.ReviewItem](w.t, officer.Do("GET /review/items")) {
		officer.Do("GET /review/context?item=%s", url.QueryEscape(open.Item))
		if i == 0 && !w.isUpgrading() {
			w.confirmAndRelease(&open)
		} else {
			w.send(officer, `POST /review/close {"items":[%q],"verdict":"no-issue"}`, open.Item)
		}
	}
}

// confirmAndRelease closes an item as a violation, whose message must stay until the release, even if it has expired.
func (w *world) confirmAndRelease(item *adminapi.ReviewItem) {
	w.pool.AwaitErasure() // of what was removed before
	before := w.storedMessages()
	if !w.send(w.officer(), `POST /review/close {"items":[%q],"verdict":"violation","note":"seen"}`, item.Item).OK() {
		return
	}
	w.pool.AwaitErasure()
	after := w.storedMessages()
	for _, m := range w.messages {
		if m.room.id != string(item.RoomID) || m.latest != item.MessageID {
			continue
		}
		if judged := m.versions[len(m.versions)-1]; before[judged] && !after[judged] {
			w.report(lossOracle, violationIsLost, "%s in %s", judged, m.room)
		}
	}
	w.send(w.officer(), "POST /review/items/%s/release {}", item.Item)
}

// eraseSearches erases the words of a new search, because a removal may have erased those of all earlier ones.
func eraseSearches(w *world) {
	searchRoom(w)
	if searches := w.pool.Events(1, "kind=message_searched"); len(searches) > 0 {
		w.sendWithPreview(`POST /searches/erase?reason=private {"offset":%d}`, searches[len(searches)-1].Offset)
	}
}

// removeWithApproval turns four-eyes approval on for one removal, which is approved or declined.
func removeWithApproval(w *world, m *message) {
	admin, approver := w.admin(), w.watched(w.pool.NewAdmin("approver", "administrator"), nil)
	sendForApproval := func(format string, args ...any) { w.aside(func() { w.send(admin, format, args...) }) }
	decide := func(request string) bool {
		waiting := pooltest.Decode[[]struct{ Approval uint64 }](w.t, admin.Do("GET /approvals"))
		if len(waiting) == 0 {
			w.heldUpf("nothing waits for an approval")
			return false
		}
		return w.send(approver, request, waiting[0].Approval).OK()
	}
	const approve, decline = "POST /approvals/%d/approve {}", "DELETE /approvals/%d"
	if !w.send(admin, "POST /approval-rule {}").OK() {
		return
	}
	for _, decision := range []string{decline, approve} {
		sendForApproval(`POST /rooms/%s/messages/remove?reason=asked {"id":%d,"remove":true}`, m.room.id, m.id)
		if decide(decision) && decision == approve {
			m.markErased()
		}
	}
	sendForApproval("DELETE /approval-rule?reason=done")
	if !decide(approve) {
		w.t.Fatal("four-eyes approval cannot be turned off")
	}
}

// changeFeed pauses an archive feed during a post, and replaces all feeds but the first by one of another format.
func changeFeed(w *world) {
	paused := pick(w.dice, w.feeds...)
	w.sendWithPreview(`POST /feeds/%s/pause {"reason":"maintenance"}`, paused)
	w.aside(func() { post(w) })
	w.sendWithPreview("POST /feeds/%s/resume {}", paused)
	if len(w.feeds) > 1 {
		w.pool.AwaitErasure() // which waits for the feeds
		w.sendWithPreview(`POST /feeds/%s/retire?reason=old {"until":%q}`,
			w.feeds[1], w.pool.Now().Format(time.RFC3339Nano))
	}
	w.removeFeeds(1)
	w.addFeed(pick(w.dice, "csv", "eml", "lyncxml", "actiance"), pick(w.dice, nil, w.categories[:1])...)
}

// removeFeeds keeps only the first feeds.
func (w *world) removeFeeds(keep int) {
	for _, name := range w.feeds[keep:] {
		w.nameLoss("/feeds/" + name)
		w.admin().Must("DELETE /feeds/%s", name)
	}
	w.feeds = w.feeds[:keep]
}
