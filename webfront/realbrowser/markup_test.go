package realbrowser

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// Tables, signs, coloured code, quick reactions, and the place of the bar of actions.
func TestMarkup(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	bob := p.writer(t, "bob")
	b := open(t, p.driver, p.page(1), "en")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	b.find(box)
	is := func(t *testing.T, script string, want any) {
		t.Helper()
		var got any
		b.run(&got, `const all = (selector) => [...document.querySelectorAll("main article " + selector)];
			return `+script)
		if got != want {
			t.Errorf("%s is %#v, want %#v", script, got, want)
		}
	}

	t.Run("table", func(t *testing.T) {
		bob("| Region | P/L |\n|---|--:|\n| <b>UK</b> \\| @alice | - 250k |\n| **US** | 7 | extra |\nso far")
		b.find(lastMessage + `/div[p="so far"]//table[thead/tr[th[1]="Region"][th[2]="P/L"]]//td[strong="US"]`)
		is(t, `all("td").map((cell) => cell.textContent).join()`, "<b>UK</b> | @alice,- 250k,US,7,extra")
		is(t, `all("td").map((cell) => getComputedStyle(cell).textAlign).join()`, "start,right,start,right,start")
		bob(strings.Repeat("| heading ", 60) + "|\n" + strings.Repeat("|-", 60) + "|")
		b.find(lastMessage + `//tr[count(th) = 60]`)
		is(t, `all(".table").map((e) => e.scrollWidth > e.clientWidth).join()`, "false,true")
		is(t, `all(".table").every((e) => e.offsetWidth < e.closest("article").offsetWidth)`, true)
	})
	t.Run("odd tables", func(t *testing.T) {
		bob(strings.Repeat("|a", 500) + "|\n" + strings.Repeat("|-", 500) + "|\n" + strings.Repeat("|b|\n", 500))
		b.find(lastMessage + `//table[count(.//th) = 500][count(.//td) = 500]`) // short rows are not filled up
		tooLarge := "c|d\n-|-\n" + strings.Repeat("e|f\n", 1500) + "end"
		bob(tooLarge)
		b.find(lastMessage + `//p[starts-with(., "c|d")]`)
		is(t, `all(".text > p").at(-1).textContent`, tooLarge)
	})
	t.Run("signs", func(*testing.T) {
		bob("> 5 million")
		b.find(lastMessage + `[p="> 5 million"]`)
		bob("- fees\n- 250k")
		b.find(lastMessage + `//li[@data-mark="-"][.="250k"]`)
	})
	t.Run("colours", func(t *testing.T) {
		const loaded = `performance.getEntriesByType("resource").some((r) => r.name.endsWith("/colours.js"))`
		is(t, loaded, false)
		const code = "if a < b {\n\treturn \"<img src=x>\" // &amp;\n}\n"
		bob("```go\n" + code + "```")
		b.find(lastMessage + `//pre`)
		b.run(nil, `document.querySelector("main pre").scrollIntoView()`) // the page does not follow a flood of posts
		b.find(lastMessage + `//code[span[@class="token-keyword"]="return"][span[@class="token-string"]]`)
		is(t, `all("pre").at(-1).textContent`, code)
		is(t, loaded, true)
	})
	t.Run("quick reactions", func(*testing.T) {
		bob("ship it?")
		message := article("ship it?")
		quick := func(emoji string, pressed bool) string {
			return fmt.Sprintf(`//*[@aria-label="Quick reactions"]/button[@aria-label=%q][@aria-pressed="%t"]`,
				emoji, pressed)
		}
		b.click(message + quick("👍", false))
		b.find(message + quick("👍", true))
		b.click(message + `/ul/li[last()]/button[@aria-label="Add a reaction"]`)
		b.enter(`//dialog//input`, "rocket"+enterKey)
		b.find(message + `/ul[li[1]="👍 1"][li[2]="🚀 1"][count(li) = 3]`)
		b.click(message + quick("👍", true))
		b.find(message + `/ul[li[1]="🚀 1"][count(li) = 2]`)
	})
	t.Run("the bar covers no link", func(t *testing.T) {
		links := strings.Repeat("[a](https://a.test) ", 30)
		bob("first " + links)
		bob("second " + links)
		b.find(lastMessage + `/p[starts-with(., "second a")]`)
		for _, width := range []int{1600, 1280, 1000, 900} {
			b.device(width, 900, false)
			is(t, `all("p a").filter((link) => {
				const a = link.getBoundingClientRect();
				const bar = link.closest("article").querySelector(".actions").getBoundingClientRect();
				return a.right > bar.left && a.top < bar.bottom && a.bottom > bar.top;
			}).length`, 0.0)
		}
	})
	t.Run("colours keep the words of a search", func(t *testing.T) {
		b.device(1280, 800, false)
		bob("```go\nreturn \"a zeppelin here\"\n```")
		b.find(lastMessage + `//code[contains(., "zeppelin")]`)
		if out, err := exec.Command(p.parley, "projection", "wait", "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		const code = `//code[span[@class="token-keyword"]="return"][mark="zeppelin"][contains(., "a zeppelin here")]`
		b.search("zeppelin")
		b.click(results + code)
		b.find(messages + code)
	})
	b.noErrors()
}
