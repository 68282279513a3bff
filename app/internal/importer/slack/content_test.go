package slack_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestNothingInCodeIsALink(t *testing.T) {
	for text, want := range map[string]string{
		"`https://a.test`":                                 "",
		"`<https://a.test>` and <https://b.test>":          "https://b.test",
		"```curl <https://a.test>\n<#C1>```":               "",
		"`[click](https://a.test)`":                        "",
		"`<#C1>` is <#C1>":                                 "#general",
		"*<https://a.test|label>* <mailto:a@b.test|write>": "https://a.test",
	} {
		f := general(fmt.Sprintf(`{"user":"U1","ts":"1709283600.000000","text":%q}`, text)).converted(t)
		var names []string
		for _, link := range f.Messages[0].Links {
			names = append(names, link.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q has the links %q, want %q", f.Messages[0].Text, got, want)
		}
	}
}
