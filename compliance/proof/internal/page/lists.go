package page

// This file draws the lists of rooms, files and authors. Long lists have pages of their own, which verifiers compare.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
)

// A list with more than coverRows rows has pages of its own, of listRows each.
const (
	coverRows = 100
	listRows  = 1000
)

func period(from, to event.Time) string {
	var out []string
	if from != 0 {
		out = append(out, "from "+moment(from))
	}
	if to != 0 {
		out = append(out, "until "+moment(to))
	}
	return strings.Join(out, " ")
}

// list is a table. row draws a row for a page from which up leads to the top.
type list struct {
	name, title string
	head, none  html
	rows        int
	row         func(i int, up string) html
}

func (b *Book) roomList() list {
	const head = `<th>Room</th><th>Time</th><th class="number">Messages</th>`
	const none = "The case has nothing that happened in a room."
	return list{"rooms", "Conversations", head, none, len(b.order), func(i int, up string) html {
		r := b.order[i]
		all, pages := r.pages[0], []html{}
		for n, p := range r.pages {
			all = span{min(all.from, p.from), max(all.to, p.to)}
			pages = append(pages, markup(`<li><a href="%s">%s</a></li>`, up+pagesDir+r.file(n+1), p))
		}
		when := markup("%s", all)
		if len(pages) > 1 {
			when = markup("<details><summary>%s, on %s pages</summary><ol>%s</ol></details>",
				when, number(len(pages)), join(pages, ""))
		}
		messages := number(r.messages)
		if r.id == "" {
			messages = ""
		}
		return markup(`<td><a href="%s">%s</a></td><td>%s</td><td class="number">%s</td>`,
			up+pagesDir+r.file(1), own(r.name), when, messages)
	}}
}

func (b *Book) fileList() list {
	const head = `<th>Name in the folder files</th><th>SHA-256</th><th class="number">Size</th>`
	return list{"files", "Files", head, "", len(b.shared), func(i int, up string) html {
		f, bytes := b.shared[i], ""
		name, sum := f.link(up, f.name), fmt.Sprintf("%x", f.sha256)
		if !f.harmless() {
			name += `<p class="fields">No link, because a file of this type may run a program</p>`
		}
		if f.size > 0 {
			bytes = size(f.size)
		}
		return markup(`<td>%s</td><td class="hash"><code>%s<wbr>%s</code></td><td class="number">%s</td>`,
			name, sum[:len(sum)/2], sum[len(sum)/2:], bytes)
	}}
}

func (b *Book) peopleList() list {
	all := slices.Sorted(maps.Keys(b.people))
	const head = `<th>Name</th><th>Address</th><th class="number">Messages</th>`
	return list{"authors", "Authors", head, "", len(all), func(i int, _ string) html {
		a := b.people[all[i]]
		return markup(`<td>%s</td><td>%s</td><td class="number">%s</td>`,
			own(a.name), a.addressCell(all[i]), number(a.messages))
	}}
}

// list draws a list on the cover, or on pages to which the cover leads.
func (b *Book) list(cover *sheet, l list) error {
	table := func(s *sheet, from, to int, up string) {
		s.line(`<table aria-label="%s"><thead><tr>%s</tr></thead><tbody>`, l.title, l.head)
		for i := from; i < to; i++ {
			s.line("<tr>%s</tr>", l.row(i, up))
		}
		s.line("</tbody></table>")
	}
	switch {
	case l.rows == 0 && l.none == "":
	case l.rows == 0:
		cover.line("<h2>%s</h2><p>%s</p>", l.title, l.none)
	case l.rows <= coverRows:
		cover.line("<h2>%s</h2>", l.title)
		table(cover, 0, l.rows, "")
	default:
		cover.line("<h2>%s</h2><ul>", l.title)
		for from := 0; from < l.rows; from += listRows {
			to, name := min(from+listRows, l.rows), fmt.Sprintf("%s%s-%d.html", pagesDir, l.name, from/listRows+1)
			title := fmt.Sprintf("%s %s to %s", l.title, number(from+1), number(to))
			cover.line(`<li><a href="%s">%s</a></li>`, name, title)
			s := newSheet(b.format, title)
			s.line(`<header><nav aria-label="%s">%s</nav><h1>%s</h1></header><main>`,
				b.navigationLabel(), b.overviewLink(), title)
			table(s, from, to, "../")
			s.line("</main>")
			if err := b.put(name, s.end()); err != nil {
				return err
			}
		}
		cover.line("</ul>")
	}
	return nil
}
