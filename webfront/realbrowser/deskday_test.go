package realbrowser

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

var dayMessages = flag.Int("day.messages", 0, "how many messages arrive in TestDesksDay, if not the usual number")

// tradingDesk has Alice's rooms, and colleagues who write there.
type tradingDesk struct {
	alice   func(method, path string, in, out any)
	writers []*user
	rooms   []string
	posted  int
}

// newTradingDesk makes rooms that are all favourites, so that Alice's tab receives every message.
func newTradingDesk(t *testing.T, p *place, rooms int) *tradingDesk {
	d := &tradingDesk{alice: p.apiClient(t, "alice")}
	for _, name := range []string{"bob", "carol"} {
		writer := client(t, p.page(1), name)
		writer.http.Transport = &http.Transport{MaxIdleConnsPerHost: 64}
		t.Cleanup(writer.http.CloseIdleConnections)
		d.writers = append(d.writers, writer)
	}
	markets := []string{"Credit", "Equities", "Rates"}
	for i := range rooms {
		var made struct{ ID string }
		d.alice("POST", "/rooms", map[string]any{
			"name": fmt.Sprintf("%s %02d", markets[i/20], i+1), "category": "General", "privacy": "closed",
			"members": map[string]any{"set": []string{"alice", "bob", "carol"}},
		}, &made)
		d.alice("PUT", "/rooms/"+made.ID+"/mark", map[string]bool{"favourite": true}, &struct{}{})
		d.rooms = append(d.rooms, made.ID)
	}
	return d
}

// post repeats a message while the node is busy. The text is its key. It may be called from any goroutine.
func (d *tradingDesk) post(writer *user, room, text string) error {
	body, err := json.Marshal(map[string]string{"key": text, "text": text})
	if err != nil {
		return err
	}
	url := writer.base + "/rooms/" + room + "/posts"
	for began := time.Now(); ; backOff(began) {
		request, err := http.NewRequestWithContext(writer.t.Context(), "POST", url, bytes.NewReader(body))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "application/json")
		response, err := writer.http.Do(request)
		if err != nil {
			return err
		}
		answer, err := io.ReadAll(response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil || response.StatusCode == http.StatusOK {
			return err
		}
		if response.Header.Get("Retry-After") == "" || time.Since(began) > 4*patience {
			return fmt.Errorf("%s: %s", response.Status, answer)
		}
	}
}

func (d *tradingDesk) write(t *testing.T, room int, text string) {
	t.Helper()
	if err := d.post(d.writers[0], d.rooms[room], text); err != nil {
		t.Fatal(err)
	}
}

var tradedCurrencies = []string{"Dollar", "Euro", "Franc", "Sterling", "Yen"}

// quote posts many messages at once: a third to the first room, and the others evenly. It returns the last text there.
func (d *tradingDesk) quote(t *testing.T, messages int) string {
	t.Helper()
	failures := make([]error, 32)
	var writing sync.WaitGroup
	for worker := range failures {
		writing.Go(func() {
			for n := d.posted + worker; n < d.posted+messages && failures[worker] == nil; n += len(failures) {
				room := d.rooms[n/3%len(d.rooms)]
				if n%3 == 0 {
					room = d.rooms[0]
				}
				text := fmt.Sprintf("%s bid 2.%04d", tradedCurrencies[n%len(tradedCurrencies)], n)
				failures[worker] = d.post(d.writers[n%len(d.writers)], room, text)
			}
		})
	}
	writing.Wait()
	if err := errors.Join(failures...); err != nil {
		t.Fatal(err)
	}
	d.posted += messages
	last := fmt.Sprintf("%d quotes so far", d.posted)
	d.write(t, 0, last)
	return last
}

func (d *tradingDesk) readMarker(room int) int {
	var about struct{ Room struct{ Read int } }
	d.alice("GET", "/rooms/"+d.rooms[room]+"/members", nil, &about)
	return about.Room.Read
}

func (d *tradingDesk) link(room int) string { return `//nav//a[@href="#` + d.rooms[room] + `"]` }

// watch opens the first room on a small laptop, and waits until its first message is read.
func (d *tradingDesk) watch(t *testing.T, p *place) *browser {
	d.write(t, 0, "Good morning")
	b := open(t, p.driver, p.page(1), "en")
	b.device(1366, 768, false)
	b.click(`//button[.="Alice"]`)
	b.click(d.link(0))
	b.inView("Good morning")
	b.wait("the first message to be read", func() bool { return d.readMarker(0) == 1 })
	return b
}

// leaveUntouched lets six minutes pass for the page.
func (b *browser) leaveUntouched() {
	b.run(nil, `const { now } = Date; Date.now = () => now() + 6 * 60_000`)
}

// tabMemory is what a page holds after a garbage collection. Nodes include those outside the document.
type tabMemory struct{ UsedSize, Nodes int }

func (b *browser) memory() (m tabMemory) {
	for _, cmd := range []string{"HeapProfiler.collectGarbage", "Runtime.getHeapUsage", "Memory.getDOMCounters"} {
		b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": cmd, "params": struct{}{}}, &m)
	}
	return m
}

// countInView returns how many elements lie wholly inside the visible part of a list.
func (b *browser) countInView(list, elements string) (n int) {
	b.run(&n, `const list = document.querySelector(arguments[0]), view = list.getBoundingClientRect();
		return [...list.querySelectorAll(arguments[1])].map((e) => e.getBoundingClientRect())
			.filter((at) => at.height > 0 && at.top >= view.top && at.bottom <= view.bottom).length`, list, elements)
	return n
}

// inspectAsItIs is inspect without a change of the window's size.
func (b *browser) inspectAsItIs(name string) {
	b.t.Helper()
	for _, theme := range []string{"dark", "light"} {
		b.run(nil, `document.documentElement.dataset.theme = arguments[0]`, theme)
		if *axe != "" {
			b.checkAccessible(name + ", " + theme)
		}
		if *screenshots != "" {
			var picture []byte
			b.call("GET", "/screenshot", nil, &picture)
			if err := os.WriteFile(filepath.Join(*screenshots, name+"-"+theme+".png"), picture, 0o600); err != nil {
				b.t.Fatal(err)
			}
		}
	}
}

// fullRound is the number of messages that fill every list of the page.
const fullRound = 1500

// checkGrowth allows for a swing, because the open room has 300 to 400 messages.
func checkGrowth(t *testing.T, perRound int, used []tabMemory) {
	t.Helper()
	t.Logf("heap and nodes after each %d messages: %v", perRound, used)
	early, late := used[1], used[len(used)-1]
	if perRound >= fullRound && (late.UsedSize > early.UsedSize+2<<20 || late.Nodes > early.Nodes*3/2) {
		t.Errorf("the tab has grown from %+v to %+v", early, late)
	}
}

// An untouched tab with 60 rooms and five topic feeds shows the newest message, reads nothing, and stops growing.
func TestDesksDay(t *testing.T) {
	const rounds, burst = 5, 1000
	messages := suite.Size(100, 50_000)
	if *dayMessages > 0 {
		messages = *dayMessages
	}
	t.Setenv("PARLEY_LIMITS_POSTS_PER_MINUTE", "1000000")
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	d := newTradingDesk(t, p, suite.Size(25, 60))
	for i, word := range tradedCurrencies {
		d.alice("PUT", fmt.Sprint("/me/topic-feeds/f", i), map[string]string{"name": word, "query": word}, &struct{}{})
	}
	d.alice("PATCH", "/me/preferences", map[string]any{"compact": true, "words": []string{"halt"}}, &struct{}{})
	for i, name := range []string{"Morning", "Clients", "Markets"} {
		section := map[string]any{"name": name, "add": d.rooms[i*8:]}
		d.alice("PUT", fmt.Sprint("/me/sections/s", i), section, &struct{}{})
	}
	b := d.watch(t, p)
	b.find(`//nav//a[contains(., "Sterling")]`)
	b.leaveUntouched()

	d.write(t, 3, "@alice your price?")
	var used []tabMemory
	for range rounds {
		for left := messages / rounds; left > 0; left -= burst {
			b.inView(d.quote(t, min(left, burst)))
		}
		used = append(used, b.memory())
	}
	checkGrowth(t, messages/rounds, used)
	for i, word := range tradedCurrencies {
		b.find(topicFeedLink(word, (d.posted-i-1)/len(tradedCurrencies)+1))
	}
	rooms, lines := b.countInView(".roomlist", ".rooms a"), b.countInView(".messages", "article")
	t.Logf("%d rooms and %d messages are in view", rooms, lines)
	if min(rooms, lines) < 22 {
		t.Error("the compact style must show at least 22 of each")
	}
	b.inspectAsItIs("desk")
	d.checkBothStyles(t, b)

	d.watchTopicFeed(t, b, min(messages/rounds, fullRound)) // leaving the room tells the server what is read
	d.aimAtReply(t, b)
	b.click(operations)
	b.find(`//h1[.="Operations"]`)
	b.find(d.link(0) + `[contains(@aria-description, "unread")]`)
	read := 0
	for room := range d.rooms {
		read += d.readMarker(room)
	}
	if read != 1 {
		t.Errorf("%d messages are read, want only the first", read)
	}
	if !testing.Short() {
		d.onGermanPhone(b)
	}
}

// checkBothStyles checks that the topic feeds have whole names, and leave space for rooms without the compact style.
func (d *tradingDesk) checkBothStyles(t *testing.T, b *browser) {
	const hasWholeNames = `return document.documentElement.matches(".compact") === arguments[0] &&
		[...document.querySelectorAll(".topic-feeds li .name")].every((name) => name.scrollWidth <= name.clientWidth)`
	d.alice("PATCH", "/me/preferences", map[string]bool{"compact": false}, &struct{}{})
	b.waitUntilTrue(hasWholeNames, false)
	b.inspectAsItIs("desk-roomy")
	if rooms := b.countInView(".roomlist", ".rooms a"); rooms < 10 {
		t.Errorf("without the compact style, %d rooms are in view, want at least 10", rooms)
	}
	d.alice("PATCH", "/me/preferences", map[string]bool{"compact": true}, &struct{}{})
	b.waitUntilTrue(hasWholeNames, true)
}

// watchTopicFeed leaves a topic feed open. Each round ends in a room that the tab has not joined, so it reads the text.
func (d *tradingDesk) watchTopicFeed(t *testing.T, b *browser, perRound int) {
	var other struct{ ID string }
	d.alice("POST", "/rooms", map[string]any{
		"name": "Overnight", "category": "General", "privacy": "closed",
		"members": map[string]any{"set": []string{"alice", "bob"}},
	}, &other)
	b.click(`//nav//a[.="Sterling"]`)
	b.find(matchList + "//li")
	b.leaveUntouched()
	var used []tabMemory
	for round := range suite.Size(2, 4) {
		d.quote(t, perRound)
		last := fmt.Sprint("Sterling fixing ", round)
		if err := d.post(d.writers[0], other.ID, last); err != nil {
			t.Fatal(err)
		}
		b.matchInView(last)
		used = append(used, b.memory())
	}
	checkGrowth(t, perRound, used)
}

// aimAtReply keeps the mouse moving on a button while a match arrives.
func (d *tradingDesk) aimAtReply(t *testing.T, b *browser) {
	b.run(nil, `const button = document.querySelector(".topic-feed .hits > li:last-child > button");
		const aim = () => button.dispatchEvent(new MouseEvent("mousemove", { bubbles: true }));
		window.aiming = setInterval(aim, 100);
		aim()`)
	d.write(t, 1, "Sterling closes")
	b.find(`//*[.="Credit 02, Bob: Sterling closes"]`) // for screen readers
	b.find(matchList + `/ul/li[last()][contains(., "Sterling fixing")]`)
	b.run(nil, `clearInterval(aiming); document.querySelector(".topic-feed .hits").click()`)
	b.matchInView("Sterling closes")
}

// onGermanPhone checks that the compact style leaves targets for fingers.
func (d *tradingDesk) onGermanPhone(b *browser) {
	d.alice("PATCH", "/me/preferences", map[string]any{"language": "de", "collapse": "s1"}, &struct{}{})
	b.find(`//nav//button[.="Clients"][@aria-expanded="false"]`)
	b.device(390, 844, true)
	b.call("POST", "/refresh", nil, nil)
	b.find(`/html[@lang="de"]//h1[.="Operations"]`)
	b.click(`//button[@aria-label="Zurück zu den Räumen"]`)
	b.wait("the list", func() bool { return b.countInView(".roomlist", ".entry") > 0 })
	var small []string
	b.run(&small, `return [...document.querySelectorAll(".roomlist :is(.entry, .icon)")]
		.filter((e) => e.offsetWidth > 0 && Math.min(e.offsetWidth, e.offsetHeight) < 44).map((e) => e.outerHTML)`)
	if len(small) > 0 {
		b.t.Errorf("too small for a finger: %q", small)
	}
	b.inspectAsItIs("desk-phone-list")
	b.activate(d.link(0))
	b.find(`//article[contains(., " bid ")]`)
	b.inspectAsItIs("desk-phone-room")
}
