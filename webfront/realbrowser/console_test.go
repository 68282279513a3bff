package realbrowser

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// Keys of WebDriver.
const (
	consoleTab  = "\uE004"
	consoleDown = "\uE015"
	consoleAll  = "\uE009a\uE000" // Ctrl+A
)

// openConsole signs a user of the sandbox in at the console, by the name on their button.
func openConsole(t *testing.T, p *place, name string) *browser {
	t.Helper()
	b := open(t, p.driver, p.page(2)+"admin", "en")
	b.quiet = true // the browser reports each refusal as an error; consoleClean looks for the others
	t.Cleanup(func() { consoleClean(b) })
	b.click(`//button[.="` + name + `"]`)
	b.find(`//*[@class="console"]//h1`)
	return b
}

// consoleClean fails if a script has failed, or the page has violated its policy.
func consoleClean(b *browser) {
	var lines []struct{ Level, Message string }
	b.call("POST", "/se/log", map[string]string{"type": "browser"}, &lines)
	for _, l := range lines {
		if l.Level == "SEVERE" && !strings.Contains(l.Message, "responded with a status of 4") {
			b.t.Errorf("console: %s", l.Message)
		}
	}
}

// labelled is the XPath of the field with a label, below another XPath.
func labelled(in, label string) string {
	return fmt.Sprintf(`%s//*[@id=%[1]s//label[.="%s"]/@for]`, in, label)
}

// visit opens an address of the console, and waits until all of the page is there.
func (b *browser) visit(hash string) {
	b.t.Helper()
	b.run(nil, `history.pushState(null, "", arguments[0]); dispatchEvent(new Event("hashchange"))`, hash)
	b.find(`//main[.//h1][not(.//*[@aria-busy])]`)
}

// texts returns the texts of the elements that a CSS selector finds.
func (b *browser) texts(selector string) (all []string) {
	b.run(&all, `return [...document.querySelectorAll(arguments[0])].filter((e) => !e.hidden).map((e) => e.textContent)`, selector)
	return all
}

// tabTo presses Tab until an element with a text has the focus.
func (b *browser) tabTo(text string) {
	b.t.Helper()
	for range 40 {
		var at string
		if b.run(&at, `return document.activeElement.textContent`); at == text {
			return
		}
		b.press(consoleTab)
	}
	b.t.Fatalf("Tab does not lead to %q", text)
}

// verb runs the command line, and returns what it prints.
func (p *place) verb(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", args, err, out)
	}
	return string(out)
}

// An administrator's hour, without a terminal. The command line only looks at the results, and plays a colleague.
func TestConsole(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	b := openConsole(t, p, "Olivia")
	const (
		form     = `//dialog[not(contains(@class, "preview"))]`
		preview  = `//dialog[contains(@class, "preview")]`
		settings = `//section[h2="Settings"]`
		markup   = `<img src=x onerror=alert(1)> & Co`
	)
	create := func(page, noun string) {
		b.click(`//nav//a[.="` + page + `"]`)
		b.click(`//button[.="New ` + noun + `"]`)
	}
	shows := func(want string, args ...string) {
		t.Helper()
		if got := p.verb(t, append(args, "--json")...); !strings.Contains(got, want) {
			t.Errorf("%q lacks %s: %s", args, want, got)
		}
	}
	b.find(`//h2[.="People can chat"]`)
	b.find(`//section[h2="To do"]//li[contains(., "disable them before the pool has other users")]`)
	b.find(`//table[@aria-label="Nodes"]//tr[td="n2"]`)

	// A group, with the keyboard alone.
	b.tabTo("Groups")
	b.press(enterKey)
	b.find(`//button[.="New group"]`)
	b.tabTo("New group")
	b.press(enterKey)
	b.find(form)
	b.press("Contractors" + consoleTab + markup + consoleTab + "da")
	b.find(`//*[@role="option"][contains(., "dave@")]`)
	b.press(consoleDown + enterKey + enterKey)
	b.find(`//main[.//h1="Contractors"]//li[.="Dave"]`)

	// A category that denies it. The refusals stand beside their fields, and what was typed stays.
	create("Categories", "category")
	b.enter(labelled(form, "Name"), "general")
	b.enter(labelled(form, "Allowed"), "everyone"+enterKey)
	b.enter(labelled(form, "Denied"), "Contracters"+enterKey+enterKey)
	b.find(form + `//div[label="Denied"]/p[@role="alert"][contains(., "Contracters")]`)
	b.click(`//button[@aria-label="Remove Contracters"]`)
	b.enter(labelled(form, "Denied"), "Contractors")
	b.enter(labelled(form, "Name"), enterKey)
	b.find(form + `//div[label="Name"]/p[@role="alert"][string-length(.) > 10]`)
	b.enter(labelled(form, "Name"), consoleAll+"Deals"+enterKey)
	b.find(`//main[.//h1="Deals"]//div[label="Denied"]//li[.="Contractors"]`)

	// A room in it, and why Dave cannot enter.
	create("Rooms", "room")
	b.enter(labelled(form, "Name"), markup)
	b.click(labelled(form, "Privacy") + `/option[@value="open"]`)
	b.enter(labelled(form, "Category"), "deals"+enterKey)
	b.find(`//h1[.="` + markup + `"]`)
	b.enter(labelled("//main", "Person"), "Dave"+enterKey)
	b.find(`//li[@class="unmet"][contains(., "denies Dave, through the group Contractors")]`)
	b.find(`//strong[.="Dave cannot enter ` + markup + `."]`)

	// A colleague changes the room meanwhile.
	p.verb(t, "room", "set", markup, "--topic", "theirs")
	b.enter(labelled(settings, "Description"), "mine"+enterKey)
	b.find(`//*[@role="alert"][contains(., "Somebody else has changed this room")][contains(., "Topic is now “theirs”")]`)
	b.click(settings + `//button[.="Save"]`)
	b.find(`//*[@role="status"][.="Saved."]`)
	shows(`"description":"mine","topic":"theirs"`, "room", "get", markup)

	// The end of a long list can be found and removed.
	var guests []string
	for i := range 202 {
		guests = append(guests, fmt.Sprintf("domain:guest%03d.test", i))
	}
	p.verb(t, "category", "new", "Guests", "--denied-members-add", strings.Join(guests, ","))
	b.visit("#/categories/Guests")
	b.enter(settings+`//div[label="Denied"][count(.//li) = 200]//input[@type="search"]`, "guest201")
	b.click(`//button[@aria-label="Remove domain:guest201.test"]`)
	b.click(settings + `//button[.="Save"]`)
	b.find(settings + `//input[starts-with(@placeholder, "200 of 201 ")]`)

	// Taking over a room without a manager.
	b.visit("#/rooms")
	b.click(labelled("//main", "Manager") + `/option[@value="false"]`)
	b.find(`//table[not(.//a[.="Operations"])]`)
	b.click(`//table//a[.="Board"]`)
	b.enter(labelled(settings, "Description"), consoleAll+"typed before")
	b.click(`//main//button[.="Take over"]`)
	b.click(form + `//button[.="Take over"]`)
	b.find(`//div[label="Managers"]//li[.="Olivia"]`)
	b.click(settings + `[contains(., "not saved it: Description.")]//button[.="Save"]`)
	b.find(`//*[@role="status"][.="Saved."]`)
	shows(`"description":"typed before"`, "room", "get", "Board")

	// A new user sets her password by a link, which works once.
	create("Users", "user")
	b.enter(labelled(form, "Name"), markup)
	b.enter(labelled(form, "Address"), "nora"+enterKey)
	b.click(`//button[.="Make a link to set it"]`)
	b.find(labelled(form, "Link"))
	link := b.texts("dialog textarea")[0]
	b.click(form + `//button[.="Close"]`)
	nora := open(t, p.driver, link, "en")
	nora.quiet = true
	nora.enter(labelled("", "New password"), "her very own")
	nora.enter(labelled("", "Repeat the password"), "her very own"+enterKey)
	nora.find(`//nav[@aria-label="Rooms"]`)

	// She loses her laptop.
	b.visit("#/users/nora")
	b.click(`//table[@aria-label="Devices"]//tr[contains(., "Browser: Chrome")]//button[.="Sign out"]`)
	b.click(preview + `//button[.="Sign out"]`)
	b.find(`//p[.="Not signed in anywhere."]`)
	nora.find(signIn)
	nora.call("POST", "/url", map[string]string{"url": link}, nil)
	nora.find(`//*[@role="alert"][contains(., "has been used")]`)

	// A policy keeps Bob out. He is not connected, and the preview names him.
	create("Policies", "policy")
	b.click(labelled(form, "Allows chat"))
	b.enter(labelled(form, "Name"), "leave"+enterKey)
	b.click(`//button[.="Grant to people"]`)
	b.enter(labelled(form, "People"), "bob"+enterKey+enterKey)
	b.click(preview + `[.//tr[contains(., "bob@contoso.test")][td="The whole chat"]]//button[.="Cancel"]`)
	shows(`"may_chat":true`, "user", "get", "bob")
	b.click(form + `//button[.="Grant"]`)
	b.click(preview + `//button[@type="submit"]`)
	b.find(`//section[h2="Granted to"]//a[.="Bob"]`)
	shows(`"may_chat":false`, "user", "get", "bob")
	p.audited(t, "policy_granted", `"kind":"policy_granted","by":"sip:olivia@contoso.test"`).Await(1)

	// The same policy keeps Dave out through his group, until it is revoked.
	b.click(`//button[.="Grant to groups or units"]`)
	b.enter(labelled(form, "Groups"), "Contractors"+enterKey+enterKey)
	b.click(preview + `[.//tr[contains(., "dave@contoso.test")][td="The whole chat"]]//button[@type="submit"]`)
	b.click(`//section[h2="Groups and units"]//a[.="Contractors"]`)
	b.find(`//main[.//h1="Contractors"][contains(., "The chat policy leave is granted to it.")]`)
	b.visit("#/users/dave")
	b.find(`//main[contains(., "leave: it forbids chat, and is granted to the group Contractors")]`)
	b.visit("#/policies/user:leave")
	b.click(`//section[h2="Groups and units"]//button[.="Revoke"]`)
	b.find(`//section[h2="Groups and units"][contains(., "None yet.")]`)
	shows(`"may_chat":true`, "user", "get", "dave")

	for _, page := range []string{"#/users", "#/groups", "#/rooms"} {
		if b.visit(page); !slices.Contains(b.texts("td"), markup) || len(b.texts("main img")) > 0 {
			t.Errorf("%s does not show the text as it is: %q", page, b.texts("td"))
		}
	}

	// A room suggests only those who can be added: its category denies Dave.
	b.click(`//table//a[.="` + markup + `"]`)
	b.click(labelled(settings, "Members"))
	b.find(`//*[@role="listbox"][contains(., "alice@")][not(contains(., "dave@"))]`)

	// A dialog outlasts the sign-in.
	const password = "a password of her own"
	reset := exec.Command(p.parley, "user", "set", "olivia", "--password-file", "-", "--dir", p.dir)
	reset.Stdin = strings.NewReader(password)
	create("Groups", "group")
	b.enter(labelled(form, "Name"), "Typed before")
	if out, err := reset.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	p.verb(t, "user", "sign-out", "olivia")
	b.press(enterKey)
	b.enter(labelled(`//dialog[@aria-label="Sign in again"]`, "Password"), password+enterKey)
	b.find(`//main[.//h1="Typed before"]`)

	consoleApprovals(t, p, b)
	consoleRoles(t, p, b)
}

// consoleRoles gives the user each role in turn. The links and buttons are those that the API allows that role, and no page meets a refusal.
func consoleRoles(t *testing.T, p *place, b *browser) {
	var description struct {
		Paths map[string]map[string]struct {
			Roles []string `json:"x-roles"`
		}
	}
	b.call("POST", "/execute/async", map[string]any{"args": []any{}, "script": `fetch("/api/v1/openapi.json").then((r) => r.json()).then(arguments[0])`}, &description)
	links := map[string]string{"Overview": "get /status", "Users": "get /users", "Groups": "get /groups", "Categories": "get /categories", "Rooms": "get /rooms",
		"Policies": "get /policies", "Add-ins": "get /add-ins", "Units": "get /units", "Directories": "get /directories", "Roles": "get /admins",
		"Bots and webhooks": "get /bots", "Limits": "get /configurations", "My tokens": "get /self/tokens",
		"Information barriers": "get /walls"}
	links["Compliance overview"], links["Legal holds"] = "get /compliance-overview", "get /holds"
	links["Content policies"], links["Supervisions"] = "get /content-policies", "get /supervisions"
	links["Review"], links["Notice of monitoring"] = "get /review/items", "get /notice"
	links["Invitations"] = "get /invitations"
	buttons := []struct{ page, read, button, route string }{
		{"#/users", "get /users", "New user", "post /users"}, {"#/groups", "get /groups", "New group", "post /groups"},
		{"#/rooms", "get /rooms", "New room", "post /rooms"}, {"#/categories", "get /categories", "New category", "post /categories"},
		{"#/policies", "get /policies", "New policy", "post /policies"}, {"#/add-ins", "get /add-ins", "New add-in", "post /add-ins"},
		{"#/roles", "get /admins", "Give a role", "patch /admins/{admin}"}, {"#/directories", "get /directories", "New directory", "put /directories/{directory}"},
		{"#/users/erin", "get /users", "Save", "patch /users/{user}"}, {"#/users/erin", "get /users", "Remove", "delete /users/{user}"},
		{"#/users/erin", "get /users", "Make a link", "post /users/{user}/password-link"}, {"#/users/erin", "get /users", "Change the policy", "post /policies/grant"},
		{"#/users/erin", "get /users", "Change the roles", "patch /admins/{admin}"}, {"#/users/erin", "get /users", "Add to a group", "patch /groups/{group}"},
		{"#/rooms/Lobby", "get /rooms", "Take over", "patch /rooms/{room}"}, {"#/rooms/Lobby", "get /rooms", "Remove", "delete /rooms/{room}"},
		{"#/rooms/Lobby", "get /rooms", "Explain", "get /rooms/{room}/why"}, {"#/policies/user:leave", "get /policies", "Revoke", "post /policies/grant"},
		{"#/categories/Deals", "get /categories", "Save", "patch /categories/{category}"}, {"#/limits/global", "get /configurations", "Save", "patch /configurations/{scope}"},
		{"#/users/erin", "get /users", "Make an enrolment link", "post /users/{user}/second-factor-link"},
		{"#/users/audrey", "get /users", "Save", "patch /admins/{admin}"}, // she has a role
		{"#/users/audrey", "get /users", "Remove", "patch /admins/{admin}"},
		{"#/users/audrey", "get /users", "Set a password", "patch /admins/{admin}"},
		{"#/content-policies", "get /content-policies", "New policy", "put /content-policies/{policy}"},
		{"#/supervisions", "get /supervisions", "New supervision", "put /supervisions/{supervision}"},
		{"#/holds", "get /holds", "New hold", "put /holds/{hold}"},
		{"#/retention", "get /holds", "Change…", "patch /categories/{category}"},
		{"#/removal", "get /holds", "Show what would be removed", "post /rooms/{room}/messages/remove"},
	}
	var all []string
	for _, methods := range description.Paths {
		for _, op := range methods {
			all = append(all, op.Roles...)
		}
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) < 4 {
		t.Fatalf("the description has the roles %q", all)
	}
	for _, role := range all {
		may := func(route string) bool {
			method, path, _ := strings.Cut(route, " ")
			return slices.Contains(description.Paths[path][method].Roles, role)
		}
		p.verb(t, "admin", "set", "olivia@contoso.test", "--roles-set", role)
		b.call("POST", "/refresh", nil, nil)
		b.find(`//*[@class="me"]//small[.="` + role + `"]`)
		shown := b.texts(".side nav a")
		for name, route := range links {
			if slices.Contains(shown, name) != may(route) {
				t.Errorf("%s has the links %q; %s is allowed: %t", role, shown, route, may(route))
			}
		}
		var pages []string
		b.run(&pages, `return [...document.querySelectorAll(".side nav a")].map((a) => a.hash)`)
		for _, x := range buttons {
			if may(x.read) && !slices.Contains(pages, x.page) {
				pages = append(pages, x.page)
			}
		}
		for _, page := range pages {
			b.visit(page)
			if refused := b.texts("main .banner[role=alert]"); len(refused) > 0 {
				t.Errorf("%s on %s: %q", role, page, refused)
			}
			b.find(`//header/a[.="Help for this page"][starts-with(@href, "/help/")]`)
			offered := b.texts("main button, main a.button")
			for _, x := range buttons {
				if x.page == page && slices.Contains(offered, x.button) != may(x.route) {
					t.Errorf("%s has on %s the buttons %q; %s is allowed: %t", role, page, offered, x.route, may(x.route))
				}
			}
		}
	}
	// The role and the sign-in end in a page that is open.
	p.verb(t, "admin", "set", "olivia@contoso.test", "--roles-remove", all[len(all)-1])
	b.visit("#/users")
	b.find(`//*[@class="console"][not(.//nav)]//main[contains(., "You have no role here")]`)
	b.find(`//main//button[.="Sign in as somebody else"]`)
	p.verb(t, "admin", "set", "olivia@contoso.test", "--roles-add", "auditor")
	b.call("POST", "/refresh", struct{}{}, nil)
	b.find(`//main//table`)
	p.verb(t, "user", "sign-out", "olivia")
	b.click(`//nav//a[.="Groups"]`)
	b.find(`//*[@role="alert"][.="You have been signed out."]`)
}

// accessibleConsole has each page of the console checked, and its dialogs, in light and dark.
func accessibleConsole(t *testing.T, p *place, check func(*browser, string)) {
	b := openConsole(t, p, "Olivia")
	var pages []string
	b.run(&pages, `return [...document.querySelectorAll(".side nav a")].map((a) => a.hash)`)
	pages = append(pages, "#/search?filter=hello", "#/search/room/Lobby?at=2200-01-01T00:00:00Z", "#/search/readers/Lobby?id=1", "#/search/person/alice?show=read",
		"#/holds/new", "#/walls/new", "#/walls/insiders")
	b.visit("#/search/room/Lobby")
	check(b, "the question for a purpose")
	b.answer("Open")
	b.find(`//ol[@aria-label="Conversation"]`)
	for _, theme := range []string{"light", "dark"} {
		b.run(nil, `document.documentElement.dataset.theme = arguments[0]`, theme)
		for _, page := range append(pages, "#/users/olivia", "#/categories/General", "#/rooms/Board") {
			b.visit(page)
			check(b, theme+" "+page)
		}
		b.enter(labelled("//main", "Person"), "dave"+enterKey)
		b.find(`//li[@class="unmet"]`)
		b.enter(labelled("//main", "Members"), consoleAll+"a") // the form keeps what was typed in the other theme
		b.find(`//*[@role="option"]`)
		check(b, theme+" reasons and suggestions")
		b.click(`//main//button[.="Remove"]`)
		b.find(`//dialog//table`)
		check(b, theme+" preview")
		b.visit("#/categories")
		b.click(`//button[.="New category"]`)
		b.click(`//dialog//button[.="Create"]`)
		check(b, theme+" form with a refusal")
	}
}
