package manual

import (
	"flag"
	"fmt"
	"html"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

//suite:core any change of the manual can break it

var update = flag.Bool("update", false, "draw the charts of docs/reference/performance.md from its tables")

// bar is a row of a table whose only figure is a time in seconds.
type bar struct {
	label   string
	seconds float64
}

var rowWithSeconds = regexp.MustCompile(`(?m)^\| ([^|]+) \| (?:about )?([0-9.]+) s \|$`)

// barsOf returns the rows of a section of the page on performance, without those of its subsections.
func barsOf(t *testing.T, anchor string) (bars []bar) {
	t.Helper()
	section, _ := pageNamed("reference/performance").Markdown(anchor)
	section, _, _ = strings.Cut(section, "\n#")
	for _, row := range rowWithSeconds.FindAllStringSubmatch(section, -1) {
		seconds, err := strconv.ParseFloat(row[2], 64)
		if err != nil {
			t.Fatal(err)
		}
		bars = append(bars, bar{label: row[1], seconds: seconds})
	}
	if len(bars) < 2 {
		t.Fatalf("the section %s has no table of seconds", anchor)
	}
	return bars
}

// barChart returns an SVG file. It has its own background, so that it is readable on a dark page.
func barChart(title string, bars []bar) string {
	const width, labelWidth, longestBar, rowHeight = 720, 330, 320, 32
	var longest float64
	for _, b := range bars {
		longest = max(longest, b.seconds)
	}
	var svg strings.Builder
	line := func(format string, values ...any) { fmt.Fprintf(&svg, format+"\n", values...) }
	line(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d"`,
		width, (len(bars)+2)*rowHeight)
	line(`  font-family="sans-serif" font-size="14" fill="#1b2230">`)
	line(`<rect width="100%%" height="100%%" fill="#fff"/>`)
	line(`<text x="16" y="28" font-weight="bold">%s</text>`, html.EscapeString(title))
	for i, b := range bars {
		baseline, length := (i+2)*rowHeight, max(1, int(b.seconds/longest*longestBar))
		line(`<text x="16" y="%d">%s</text>`, baseline, html.EscapeString(b.label))
		line(`<rect x="%d" y="%d" width="%d" height="20" fill="#2457c5"/>`, labelWidth, baseline-15, length)
		line(`<text x="%d" y="%d">%g s</text>`, labelWidth+length+8, baseline, b.seconds)
	}
	line(`</svg>`)
	return svg.String()
}

func TestChartOfThePerformancePage(t *testing.T) {
	const file = "../../../docs/reference/failover.svg"
	want := barChart("Longest wait of a post if the leader is", barsOf(t, "failover"))
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != want {
		t.Errorf("%s does not show the figures of its table (%v): run make update", file, err)
	}
}
