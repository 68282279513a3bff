package evidence

import (
	"net/url"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/internal/text/textkinds"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// Bob posts the card and Alice the account. Searches and notes with these numbers are quotations.
const card, account = "4000123412341234", "998877"

// planters store a word in each kind of text. Alice writes it, or it concerns her, if the kind allows that.
var planters = map[*textkinds.Kind]func(r *textRoom, word string){
	textkinds.Messages:       func(r *textRoom, word string) { r.post(r.alice, word) },
	textkinds.FileNames:      func(r *textRoom, word string) { r.post(r.alice, "a file", r.upload(word+".txt")) },
	textkinds.FileExtensions: func(r *textRoom, word string) { r.post(r.alice, "a file", r.upload("a."+word)) },
	textkinds.FileContents: func(r *textRoom, word string) {
		r.post(r.alice, "a file", r.uploadAndAwaitReading("it says "+word))
	},
	textkinds.Reactions: func(r *textRoom, emoji string) {
		r.asAlice("PUT %s/posts/%d/reactions/%s", r.path, r.post(r.bob, "news"), url.PathEscape(emoji))
	},
	textkinds.Replacements: func(r *textRoom, word string) {
		id := r.post(r.bob, "wrong")
		r.officer.Must(`POST %s/messages/remove {"id":%d,"replace_message":%q}`, r.path, id, word)
	},
	textkinds.RoomNames: func(r *textRoom, word string) {
		r.asAlice(`POST /rooms {"name":%q,"category":"Texts","privacy":"open"}`, word)
	},
	textkinds.Topics: func(r *textRoom, word string) {
		r.asAlice(`PATCH %s {"topic":%q}`, r.path, word)
		r.officer.Must(`PATCH %s {"topic":"a later topic"}`, r.path)
	},
	textkinds.Profiles: func(r *textRoom, word string) { r.asAlice(`PATCH /me/profile {"status":%q}`, word) },
	textkinds.Identities: func(r *textRoom, word string) {
		r.officer.Must(`PATCH /users/alice {"surname":%q}`, word)
	},
	textkinds.SearchWords: func(r *textRoom, word string) {
		r.asAlice("GET /messages?text=%s+%s", word, card)
	},
	textkinds.NotificationWords: func(r *textRoom, word string) {
		r.asAlice(`PATCH /me/preferences {"words":[%q]}`, word)
	},
	textkinds.Sidebars: func(r *textRoom, word string) {
		r.asAlice(`PUT /me/topic-feeds/a {"name":%q,"query":%[1]q}`, word)
		r.asAlice(`PUT /me/sections/a {"name":%q}`, word)
	},
	textkinds.Contacts: func(r *textRoom, word string) {
		r.alicesDevice().ChangeContacts("setContact", "displayName", word, "URI", pooltest.UserAddress("bob"))
	},
	textkinds.DeviceNames: func(r *textRoom, word string) { r.asAlice(`POST /me/device-passwords {"name":%q}`, word) },
	textkinds.ClientSettings: func(r *textRoom, word string) {
		device := r.alicesDevice()
		device.OpenChat()
		device.Try(xccos.CmdSetPref, &xccos.Data{Pref: &xccos.Pref{Label: "note", Content: word}})
	},
	textkinds.BlockedTexts: func(r *textRoom, word string) {
		r.officer.Must(`PUT /content-policies/Blocking {"action":"block","terms":["forbidden"]}`)
		r.alice.Do(`POST %s/posts {"key":"blocked","text":"forbidden %s"}`, r.path, word)
	},
	textkinds.FlaggedCopies: func(r *textRoom, word string) {
		r.officer.Must(`PUT /content-policies/Topics {"action":"flag","terms":["abroad"]}`)
		r.asAlice(`PATCH %s {"topic":"abroad %s"}`, r.path, word)
		r.officer.Must(`PATCH %s {"topic":"a later topic"}`, r.path)
	},
	textkinds.Matches: func(r *textRoom, word string) {
		r.officer.Must(`PUT /content-policies/%s {"action":"flag","terms":["takeover"]}`, word)
		r.post(r.alice, "a takeover")
	},
	textkinds.Policies: func(r *textRoom, word string) {
		r.officer.Must(`PUT /content-policies/Watched {"action":"flag","terms":[%q]}`, word)
	},
	textkinds.Notes: func(r *textRoom, word string) {
		r.officer.Must(`PUT /content-policies/Promises {"action":"flag","terms":["guarantee"]}`)
		r.post(r.alice, "a guarantee for "+account)
		r.closeItems(word)
	},
	textkinds.Reports: func(r *textRoom, word string) { r.reportBob(word) },
	textkinds.ReportNotes: func(r *textRoom, word string) {
		r.reportBob("")
		r.closeItems(word)
	},
	textkinds.AdminQueries: func(r *textRoom, word string) {
		r.officer.Must("GET /messages?filter=%s+%s", word, card)
	},
	textkinds.HoldTerms: func(r *textRoom, word string) {
		id := r.post(r.bob, "my card is "+card)
		r.officer.Must(`PUT /holds/Settled {"user_uri":["bob"]}`)
		r.officer.Must(`PUT /holds/Settled/terms {"terms":"%s %s"}`, word, card)
		const mark = `POST /holds/Settled/marks {"room":%q,"message_id":%d,"mark":"withhold","reason":"%s %s"}`
		r.officer.Must(mark, r.id, id, word, card)
		r.officer.Must("DELETE /holds/Settled")
	},
	textkinds.Reasons: func(r *textRoom, word string) {
		id := r.post(r.bob, "rude")
		r.officer.Must(`POST %s/messages/remove?reason=%s {"id":%d,"hide":true}`, r.path, word, id)
	},
	textkinds.Configuration: func(r *textRoom, word string) { r.officer.Must(`POST /groups {"name":%q}`, word) },
}

func (r *textRoom) alicesDevice() *pooltest.Device {
	return r.pool.Device(r.pool.Nodes[0], siptest.Options{User: "alice"})
}

func (r *textRoom) reportBob(note string) {
	id := r.post(r.bob, "her card is "+card)
	r.asAlice(`POST /reports {"room":%q,"message":%d,"reason":"other","note":"%s %s"}`, r.id, id, note, card)
}

// closeItems closes all items of the review queue with a note, so that they keep no text.
func (r *textRoom) closeItems(note string) {
	note += " " + card + " " + account
	for _, item := range pooltest.Decode[[]adminapi.ReviewItem](r.t, r.officer.Do("GET /review/items")) {
		r.officer.Must("GET /review/context?item=%s", item.Item)
		r.officer.Must(`POST /review/close {"items":[%q],"verdict":"violation","note":%q}`, item.Item, note)
		r.officer.Must("POST /review/items/%s/release", item.Item)
	}
}
