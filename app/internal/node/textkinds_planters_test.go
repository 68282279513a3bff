package node

import (
	"fmt"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// Bob posts the card and Alice the account. Searches and notes with these numbers are quotations.
const card, account = "4000123412341234", "998877"

// planters store a word in each kind of text. Alice writes it, or it concerns her, if the kind allows that.
var planters = map[*textkinds.Kind]func(p *textPool, word string){
	textkinds.Messages:       func(p *textPool, word string) { p.post(p.alice, word) },
	textkinds.FileNames:      func(p *textPool, word string) { p.post(p.alice, "a file", p.upload(word+".txt")) },
	textkinds.FileExtensions: func(p *textPool, word string) { p.post(p.alice, "a file", p.upload("a."+word)) },
	textkinds.Reactions: func(p *textPool, emoji string) {
		p.asAlice("PUT %s/posts/%d/reactions/%s", p.room, p.post(p.bob, "news"), url.PathEscape(emoji))
	},
	textkinds.Replacements: func(p *textPool, word string) {
		p.admin(`POST %s/messages/remove {"id":%d,"replace_message":%q}`, p.room, p.post(p.bob, "wrong"), word)
	},
	textkinds.RoomNames: func(p *textPool, word string) {
		p.asAlice(`POST /rooms {"name":%q,"category":"Texts","privacy":"open"}`, word)
	},
	textkinds.Topics: func(p *textPool, word string) {
		p.asAlice(`PATCH %s {"topic":%q}`, p.room, word)
		p.admin(`PATCH %s {"topic":"a later topic"}`, p.room)
	},
	textkinds.Profiles:   func(p *textPool, word string) { p.asAlice(`PATCH /me/profile {"status":%q}`, word) },
	textkinds.Identities: func(p *textPool, word string) { p.admin(`PATCH /users/alice {"surname":%q}`, word) },
	textkinds.SearchWords: func(p *textPool, word string) {
		p.asAlice("GET /messages?text=%s+%s", word, card)
	},
	textkinds.NotificationWords: func(p *textPool, word string) {
		p.asAlice(`PATCH /me/preferences {"words":[%q]}`, word)
	},
	textkinds.Sidebars: func(p *textPool, word string) {
		p.asAlice(`PUT /me/topic-feeds/a {"name":%q,"query":%[1]q}`, word)
		p.asAlice(`PUT /me/sections/a {"name":%q}`, word)
	},
	textkinds.Contacts: func(p *textPool, word string) {
		contacts := []event.Contact{{Address: "sip:bob@contoso.test", Name: word}}
		p.byAlicesDevice(&chatcmd.ChangeContacts{Change: event.ContactChange{Contacts: contacts}})
	},
	textkinds.DeviceNames: func(p *textPool, word string) { p.asAlice(`POST /me/device-passwords {"name":%q}`, word) },
	textkinds.ClientSettings: func(p *textPool, word string) {
		setting := event.Setting{Category: "note", ExpireType: "static", Content: word}
		p.byAlicesDevice(&chat.PublishSetting{Setting: setting})
	},
	textkinds.BlockedTexts: func(p *textPool, word string) {
		p.admin(`PUT /content-policies/Blocking {"action":"block","terms":["forbidden"]}`)
		body := fmt.Sprintf(`{"key":"blocked","text":"forbidden %s"}`, word)
		p.request(p.nodes[0], p.alice, "", "POST", browser.Prefix+p.room+"/posts", body)
	},
	textkinds.FlaggedCopies: func(p *textPool, word string) {
		p.admin(`PUT /content-policies/Topics {"action":"flag","terms":["abroad"]}`)
		p.asAlice(`PATCH %s {"topic":"abroad %s"}`, p.room, word)
		p.admin(`PATCH %s {"topic":"a later topic"}`, p.room)
	},
	textkinds.Matches: func(p *textPool, word string) {
		p.admin(`PUT /content-policies/%s {"action":"flag","terms":["takeover"]}`, word)
		p.post(p.alice, "a takeover")
	},
	textkinds.Policies: func(p *textPool, word string) {
		p.admin(`PUT /content-policies/Watched {"action":"flag","terms":[%q]}`, word)
	},
	textkinds.Notes: func(p *textPool, word string) {
		p.admin(`PUT /content-policies/Promises {"action":"flag","terms":["guarantee"]}`)
		p.post(p.alice, "a guarantee for "+account)
		p.closeItems(word)
	},
	textkinds.Reports: func(p *textPool, word string) { p.reportBob(word) },
	textkinds.ReportNotes: func(p *textPool, word string) {
		p.reportBob("")
		p.closeItems(word)
	},
	textkinds.AdminQueries: func(p *textPool, word string) {
		p.admin("GET /messages?filter=%s+%s", word, card)
	},
	textkinds.Reasons: func(p *textPool, word string) {
		p.admin(`POST %s/messages/remove?reason=%s {"id":%d,"hide":true}`, p.room, word, p.post(p.bob, "rude"))
	},
	textkinds.Configuration: func(p *textPool, word string) { p.admin(`POST /groups {"name":%q}`, word) },
}

func (p *textPool) byAlicesDevice(c chat.Command) {
	p.do(chat.Origin{By: "sip:alice@contoso.test", Endpoint: "phone", Node: p.nodes[0].id}, c)
}

func (p *textPool) reportBob(note string) {
	id := p.post(p.bob, "her card is "+card)
	p.asAlice(`POST /reports {"room":"{room}","message":%d,"reason":"other","note":"%s %s"}`, id, note, card)
}

// closeItems closes all items of the review queue with a note.
func (p *textPool) closeItems(note string) {
	note += " " + card + " " + account
	var items []adminapi.ReviewItem
	p.decode(p.admin("GET /review/items"), &items)
	for _, item := range items {
		p.admin("GET /review/context?item=%s", item.Item)
		p.admin(`POST /review/close {"items":[%q],"verdict":"violation","note":%q}`, item.Item, note)
	}
}
