package commands

import (
	"strings"
	"testing"

	"parley/internal/text/namematch"
	"parley/sipfront/xccos"
)

// Text that looks like a story or a link but is invalid is plain text. The message is not refused.
func TestPostOf(t *testing.T) {
	long := strings.Repeat("x", maxLink)
	for _, c := range []struct {
		text  string
		title string
		links int
	}{
		{"plain", "", 0},
		{"[STORY]Night watch\nquiet", "Night watch", 0},
		{"[STORY]Night watch", "", 0},
		{"[STORY]\nquiet", "", 0},
		{"[STORY]Night watch\nsee http://x.test/", "Night watch", 1},
		{"see http://x.test/" + long, "", 0},
		{`<a href="http://x.test/">` + long + "x</a>", "", 0},
		{`<a href="http://x.test/&#10;">x</a> and <a href="ma-filelink://x/y" size="7">y</a>`, "", 1},
	} {
		p := PostOf("r", &xccos.Post{Text: c.text, RTF: "r", Alert: true})
		text := c.text
		if c.title != "" {
			_, text, _ = strings.Cut(text, "\n")
		}
		if p.Text != text || p.RTF != "r" || !p.Alert || p.Room != "r" || p.Title != c.title || p.Story != (c.title != "") || len(p.Links) != c.links {
			t.Errorf("%.40q: %+v", c.text, p)
		}
	}
}

func TestRankOfWords(t *testing.T) {
	for _, c := range []struct {
		words string
		every bool
		want  namematch.Rank
	}{
		{"", false, namematch.Whole},
		{"alice", false, namematch.Whole},
		{"ad", false, namematch.WordBeginnings},
		{"lice", false, namematch.Inside},
		{"zoe ad", false, namematch.WordBeginnings},
		{"zoe ad", true, namematch.None},
		{"al ad", true, namematch.WordBeginnings},
	} {
		var words []namematch.Query
		for word := range strings.FieldsSeq(c.words) {
			words = append(words, namematch.Parse(word))
		}
		if got := rankOf(words, c.every, []string{"Alice Adams", "alice"}); got != c.want {
			t.Errorf("%q: rank %d, want %d", c.words, got, c.want)
		}
	}
}
