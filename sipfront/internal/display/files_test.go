package display

import (
	"testing"

	"parley/log/event"
)

func TestFilesInText(t *testing.T) {
	site := "https://n1.contoso.test:15012"
	links := []event.Link{{Kind: event.LinkURL, URI: "http://x.test/"}, {Kind: event.LinkFile, URI: "ma-filelink:y", Name: "in the text"},
		{Kind: event.LinkFile, Name: "plan.pdf", Size: 12_345, Type: "application/pdf"}, {Kind: event.LinkFile, Name: "a.txt", Size: 1, Type: "text/plain"}}
	want := "look\nplan.pdf (12 KB): https://n1.contoso.test:15012/#r/7\na.txt (1 bytes): https://n1.contoso.test:15012/#r/7"
	if got := WithFiles(site, "look", links, "r", 7); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := WithFiles("", "", links[2:3], "r", 7); got != "plan.pdf (12 KB)" {
		t.Errorf("without a page: %q", got)
	}
	for n, want := range map[uint64]string{0: "0 bytes", 999: "999 bytes", 1000: "1 KB", 20_480_000: "20 MB", 3_000_000_000: "3 GB"} {
		if got := size(n); got != want {
			t.Errorf("%d: %s, want %s", n, got, want)
		}
	}
}
