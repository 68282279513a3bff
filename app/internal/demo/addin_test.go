package demo

import (
	"os"
	"strings"
	"testing"
)

func TestGuidePrintsTheAddIn(t *testing.T) {
	guide, err := os.ReadFile("../../../docs/administer/rooms.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(guide), "```html\n"+addInPage+"```\n") {
		t.Error("the example in docs/administer/rooms.md differs from addin.html")
	}
}
