package realbrowser

import (
	"bufio"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// dot selects the presence of a person of the sandbox, if it has this label.
func dot(name, label string) string {
	return fmt.Sprintf(`//presence-dot[starts-with(@data-address, "%s@")][@aria-label=%q]`, name, label)
}

func TestPresence(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice, dave := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(2), "en")
	const (
		header       = `//main/header`
		peopleButton = header + `//button[@aria-label="People"]`
		leaverNotice = `//main/p[@role="status"][.="Dave has left the company, and will not read new messages."]`
	)
	daveInList := listed("Direct messages", "Dave")
	alice.click(`//button[.="Alice"]`)
	alice.click(`//button[@aria-label="New message"]`)
	alice.enter(`//input[@aria-label="Add people"]`, "Dave"+enterKey)
	alice.answer("Open conversation")

	t.Run("a direct conversation shows the other person", func(t *testing.T) {
		alice.find(header + `[.//h1="Dave"][.//*[@data-letters="D"]][.//p[starts-with(., "dave@")]]`)
		alice.find(header + dot("dave", "Offline"))
		alice.find(peopleButton + `[@data-count=""]`)
	})
	t.Run("connected, in whatever room", func(t *testing.T) {
		dave.click(`//button[.="Dave"]`)
		dave.click(lobby)
		alice.find(header + dot("dave", "Connected"))
		alice.find(daveInList + `[@aria-description="Connected"]` + dot("dave", "Connected"))
	})
	t.Run("do not disturb", func(t *testing.T) {
		dave.account("Do not disturb")
		dave.click(`//label[contains(., "For 2 hours")]/input`)
		dave.answer("Save")
		dave.find(`//nav/*[@class="entry account"]` + dot("dave", "Do not disturb"))
		alice.find(header + dot("dave", "Do not disturb"))
		dave.account("Do not disturb")
		dave.click(`//label[contains(., "Off")]/input`)
		dave.answer("Save")
		alice.find(header + dot("dave", "Connected"))
	})
	t.Run("quiet hours", func(t *testing.T) {
		const daily = `//label[contains(., "every day")]/input`
		dave.account("Do not disturb")
		dave.click(daily)
		dave.run(nil, `for (const [id, hours] of [["quietfrom", -2], ["quietto", 2]]) {
			const field = document.getElementById(id);
			field.value = new Date(Date.now() + hours * 3600000).toTimeString().slice(0, 5);
			field.dispatchEvent(new Event("input", { bubbles: true }));
		}`)
		dave.answer("Save")
		alice.find(header + dot("dave", "Do not disturb"))
		dave.account("Do not disturb")
		dave.click(daily + `[@checked]`)
		dave.answer("Save")
		alice.find(header + dot("dave", "Connected"))
	})
	t.Run("a room counts its members, and asks only about those on the screen", func(t *testing.T) {
		alice.click(listed("Rooms", "Operations"))
		alice.find(peopleButton + `[@data-count="2"]`)
		p.verb(t, "room", "set", "Operations", "--members-add", "dave")
		alice.find(peopleButton + `[@data-count="3"]`)
		alice.run(nil, `const send = fetch;
			window.fetch = (url, options) => {
				if (url.includes("/presence?")) {
					document.body.dataset.observed = url.match(/(?<=person=)\w+/g).join(" ");
				}
				return send(url, options);
			};`)
		alice.click(peopleButton)
		alice.find(`//aside` + dot("bob", "Offline"))
		alice.find(`//aside` + dot("dave", "Connected"))
		alice.find(`//body[contains(@data-observed, "bob")]`)
		alice.click(peopleButton)
		alice.find(`//body[not(contains(@data-observed, "bob"))][contains(@data-observed, "dave")]`)
	})
	t.Run("the request may come to another node than the stream", func(t *testing.T) {
		presenceAcrossNodes(t, p)
	})
	dave.noErrors()
	t.Run("offline", func(t *testing.T) {
		dave.account("Sign out")
		alice.find(daveInList + dot("dave", "Offline"))
	})
	t.Run("somebody has left the company", func(t *testing.T) {
		alice.click(daveInList)
		p.verb(t, "user", "rm", "dave", "--force")
		alice.find(leaverNotice)
		alice.find(header + `[.//h1="Dave"]//*[.="Has left"]`)
		alice.find(daveInList + `[@aria-description="Has left"]`)
		alice.enter(box, "please cancel the order"+enterKey)
		alice.find(`//*[@role="status"][starts-with(., "Dave cannot read")]`)
	})
	alice.noErrors()
}

// presenceAcrossNodes listens at the first node and asks the second, as a browser behind a load balancer may.
func presenceAcrossNodes(t *testing.T, p *place) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Jar: jar, Timeout: time.Minute}
	send := func(node int, method, path, body string) *bufio.Scanner {
		r, err := http.NewRequestWithContext(t.Context(), method, p.page(node)+"chat/v1"+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		resp, err := client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { resp.Body.Close() })
		if resp.StatusCode >= http.StatusMultipleChoices {
			t.Fatalf("%s %s: %s", method, path, resp.Status)
		}
		return bufio.NewScanner(resp.Body)
	}
	send(1, "POST", "/session", `{"address":"carol","password":"parley"}`)
	stream := send(1, "GET", "/events?tab=1", "")
	send(2, "PUT", "/presence?tab=1&person=dave@contoso.test", "")
	for stream.Scan() {
		if strings.Contains(stream.Text(), `"presence":{"dave@contoso.test":"connected"}`) {
			return
		}
	}
	t.Errorf("the stream has ended without Dave's presence: %v", stream.Err())
}
