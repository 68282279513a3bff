package realbrowser

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

const ordersPage = `<!doctype html><title>Orders</title><input aria-label="Order"><output></output>
<a target="_blank" rel="opener" href="/ticket">ticket</a><button>copy</button><button>ask</button><button>leave</button>
<script>
const [copy, ask, leave] = document.querySelectorAll("button");
const report = (text) => (document.querySelector("output").value = text);
copy.onclick = () => navigator.clipboard.writeText("42").then(() => report("copied"), () => report("not copied"));
ask.onclick = () => setTimeout(() => report("answer " + confirm("Send it?")));
leave.onclick = () => { try { top.location = "/away"; } catch { report("stays"); } };
</script>`

// A tab that has left the sandbox could navigate the window, if it had an opener.
const ticketPage = `<!doctype html><title>Ticket</title><h1></h1>
<script>document.querySelector("h1").textContent = opener ? "with opener" : "without opener"</script>`

func TestAddInSurvives(t *testing.T) {
	_, alice, command := signedInSandbox(t)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := ticketPage
		switch r.URL.Path {
		case "/":
			page = ordersPage
		case "/isolated":
			w.Header().Set("Cross-Origin-Opener-Policy", "same-origin")
		}
		_, _ = io.WriteString(w, page)
	}))
	defer site.Close()
	alice.quiet = true // the browser reports what it has refused
	command("addin", "new", "Orders", "--url", site.URL)
	command("room", "set", "Operations", "--addin", "Orders")
	press := func(button, want string) {
		t.Helper()
		alice.inAddIn(func() {
			alice.enter(`//button[.="`+button+`"]`, enterKey)
			alice.find(`//output[.="` + want + `"]`)
		})
	}
	press("ask", "answer false")
	press("copy", "not copied")

	t.Log("trust brings more permissions, but not the window")
	command("addin", "set", "Orders", "--trusted")
	alice.find(`//iframe[@allow]`)
	press("copy", "copied")
	press("leave", "stays")
	alice.inAddIn(func() {
		alice.enter(`//button[.="ask"]`, enterKey)
		alice.wait("the question", func() bool { return alice.try("POST", "/alert/accept", struct{}{}, nil) == nil })
		alice.find(`//output[.="answer true"]`)
	})
	for _, path := range []string{"/ticket", "/isolated"} {
		alice.inAddIn(func() {
			alice.run(nil, `document.querySelector("a").href = arguments[0]`, path)
			alice.enter(`//a`, enterKey)
		})
		alice.inOpenedTab(func() { alice.find(`//h1[.="without opener"]`) })
	}

	t.Log("what was typed outlasts a thread, a panel and closing")
	alice.inAddIn(func() { alice.enter(`//input`, "buy 100") })
	wantOrder := func() {
		t.Helper()
		alice.find(`//aside[@aria-label="Add-in"][not(@hidden)]/*[not(@hidden)]//iframe`)
		alice.inAddIn(func() { alice.waitUntilTrue(`return document.querySelector("input").value === "buy 100"`) })
	}
	alice.enter(box, "a question"+enterKey)
	alice.activate(article("a question") + openThreadButton)
	alice.find(threadPanel + `[following::*[@hidden]//iframe]`)
	alice.click(closePanel)
	wantOrder()
	for _, tab := range []string{"People", "Files", "Add-in"} {
		button := `//main/header//button[@aria-label="` + tab + `"]`
		alice.click(button)
		alice.find(`//*[@hidden]//iframe`)
		alice.click(button)
		wantOrder()
	}

	t.Log("it ends with the room, and when the room loses it")
	alice.click(lobby)
	alice.lacks(`//iframe`)
	alice.click(operations)
	alice.find(`//iframe`)
	alice.click(closePanel)
	command("room", "set", "Operations", "--addin", "")
	alice.lacks(`//iframe`)
}

// inOpenedTab takes steps in the tab that has just been opened, and closes it.
func (b *browser) inOpenedTab(steps func()) {
	b.t.Helper()
	var own string
	var others []string
	b.call("GET", "/window", nil, &own)
	b.wait("a new tab", func() bool {
		b.call("GET", "/window/handles", nil, &others)
		others = slices.DeleteFunc(others, func(handle string) bool { return handle == own })
		return len(others) == 1
	})
	b.call("POST", "/window", map[string]string{"handle": others[0]}, nil)
	steps()
	b.call("DELETE", "/window", nil, nil)
	b.call("POST", "/window", map[string]string{"handle": own}, nil)
}
