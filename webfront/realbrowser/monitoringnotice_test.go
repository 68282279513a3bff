package realbrowser

import (
	"testing"

	"parley/internal/testutil/suite"
)

func TestNoticeOfMonitoring(t *testing.T) {
	suite.Long(t)
	const (
		text = "Contoso records all chats and shared files, and keeps them for seven years. Compliance officers may " +
			"read them, and give them to a regulator.\n\nQuestions: <img src=x onerror=alert(1)> **legal** {0}"
		accept  = `//main//button[.="Accept"]`
		signOut = `//main//button[.="Sign out"]`
	)
	shown := func(text string) string { return `//div[@class="notice-text"][not(*)][.="` + text + `"]` }
	p := start(t)
	p.sandbox(t)
	p.verb(t, "admin", "set", "alice@contoso.test", "--roles-add", "administrator")
	alice := open(t, p.driver, p.page(1)+"admin", "en")
	alice.quiet = true // the browser reports refusals as errors
	alice.click(`//button[.="Alice"]`)
	alice.find(`//nav//a[contains(., "Users")]`)
	alice.visit("#/notice")
	alice.click(`//button[.="Write a notice"]`)
	alice.enter(`//dialog//textarea`, text)
	alice.answer("Save")
	alice.find(shown(text))

	bob := open(t, p.driver, p.page(2), "en")
	bob.quiet = true
	bob.click(`//button[.="Bob"]`)
	bob.find(shown(text))
	bob.inspect("notice")
	bob.click(accept)
	bob.click(lobby)
	bob.enter(box, "half a thought")

	p.verb(t, "notice", "set", "--text", "يتم تسجيل جميع المحادثات.\nAll chats are recorded.")
	bob.find(shown("يتم تسجيل جميع المحادثات.\nAll chats are recorded."))
	bob.photograph("changed-notice")
	bob.click(accept)
	bob.enter(box, ", finished"+enterKey)
	bob.find(article("half a thought, finished"))
	if accepted := p.audited(t, "monitoring_notice_accepted", "bob@").Now(); len(accepted) != 2 {
		t.Errorf("the audit log has the acceptances %q", accepted)
	}

	alice.visit("#/users")
	alice.visit("#/notice")
	alice.find(`//section[@aria-label="Accepted (1)"][contains(., "bob@")]`)
	alice.inspect("console-notice")

	release := bob.holdRequests("/posts")
	bob.enter(box, "on its way"+enterKey)
	p.verb(t, "notice", "set", "--text", "Third")
	bob.find(shown("Third"))
	release()
	bob.click(accept)
	alice.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
	alice.click(accept)
	alice.click(lobby)
	alice.find(article("on its way"))

	bob.enter(box, "left behind")
	p.verb(t, "notice", "set", "--text", "Fourth")
	bob.find(shown("Fourth"))
	bob.click(signOut)
	bob.answer("Sign out")
	bob.find(`//button[.="Bob"]`)
	bob.waitUntilTrue(`return !JSON.stringify(localStorage).includes("left behind")`)

	bob.click(`//button[.="Bob"]`)
	bob.find(shown("Fourth"))
	bob.inNewTab(p.page(2), func(other *browser) {
		other.click(signOut)
		other.click(`//button[.="Carol"]`)
		other.find(shown("Fourth"))
	})
	bob.click(accept)
	bob.find(`//button[.="Bob"]`)
	if accepted := p.audited(t, "monitoring_notice_accepted", "carol@").Now(); len(accepted) != 0 {
		t.Errorf("Bob's tab has accepted for Carol: %q", accepted)
	}
}
