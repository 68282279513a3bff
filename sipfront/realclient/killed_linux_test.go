package realclient

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
)

// failover kills the readers' node while the web client writes in its direct conversation with each of them. Each
// reader ends with every message, and the archive has each once. A SIP client may show a message again, with a mark,
// if the node died before it had recorded the delivery.
func (o *office) failover() {
	t, by, archive := o.t, o.authors[0], o.t.TempDir()
	o.pool.admin(t, "feed", "set", "archive", "--adapter", "jsonl", "--option", "dir="+archive, "--every", "0s",
		"--from", "now")
	notDirect := func(c conversation) bool { return c.place != inDirect }
	direct := slices.DeleteFunc(slices.Clone(by.conversations), notDirect)
	sent := map[*reader][]string{}
	write := func(when string) {
		for _, c := range direct {
			for range 2 {
				text := fmt.Sprintf("Sell %s %s.", o.pool.word(), when)
				by.post(c, text)
				sent[c.readers[0]] = append(sent[c.readers[0]], text)
			}
		}
	}
	arrive := func() {
		for _, c := range direct {
			r := c.readers[0]
			var want []line
			for _, text := range sent[r] {
				want = append(want, r.frame(c, by, text))
			}
			await(t, fmt.Sprintf("%s shows %q", r.program, want), func() bool {
				got := r.unread(c)
				if r.kind != fromWeb {
					got = withoutRepeats(got, sipURI(by.user))
				}
				return slices.Equal(got, want)
			})
		}
	}

	write("before the failure")
	arrive()
	write("just before the failure")
	o.pool.nodes[1].kill()
	write("during the failure")
	for _, r := range o.readers {
		if r.reconnect != nil {
			r.reconnect()
		}
	}
	write("after the failure")
	arrive()

	for _, r := range o.readers {
		for _, text := range sent[r] {
			await(t, "the archive has "+text, func() bool { return o.archived(archive, text) > 0 })
		}
	}
	for _, r := range o.readers {
		for _, text := range sent[r] {
			if n := o.archived(archive, text); n != 1 {
				t.Errorf("the archive has %q %d times", text, n)
			}
		}
	}
}

// missedMark is before a message that a SIP client gets after it has signed in again.
var missedMark = regexp.MustCompile(`^\[Sent [-\d :]+ UTC\] `)

const repeatMark = "[Possible repeat] "

// withoutRepeats returns the messages of a window without their marks. It omits the copies that are marked as such.
func withoutRepeats(lines []line, window string) (first []line) {
	for _, l := range lines {
		var marked bool
		l.text, marked = strings.CutPrefix(missedMark.ReplaceAllString(l.text, ""), repeatMark)
		if l.window == window && (!marked || !slices.Contains(first, l)) {
			first = append(first, l)
		}
	}
	return first
}

// archived counts a text in the files that a feed has delivered.
func (o *office) archived(dir, text string) (count int) {
	files := os.DirFS(dir)
	names, err := fs.Glob(files, "*.jsonl")
	check(o.t, err)
	for _, name := range names {
		content, err := fs.ReadFile(files, name)
		check(o.t, err)
		count += strings.Count(string(content), text)
	}
	return count
}
