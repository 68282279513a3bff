package slack_test

import (
	"fmt"
	"testing"
)

func TestCodeInCardsWithMrkdwnIn(t *testing.T) {
	const card = `{"user":"U1","ts":"1709283600.000001","attachments":[{"text":%q,"mrkdwn_in":["fields"]}]}`
	f := general(fmt.Sprintf(card, "```a\nb```")).converted(t)
	same(t, said(f), "ann: ```\na\nb\n```")
}

func TestCodeBesideLiteralMarks(t *testing.T) {
	for text, want := range map[string]string{"- 5`c`": "`-` 5`c`", "~~x `c` y~~": "`~~`x `c` y\u2060`~~`"} {
		f := general(fmt.Sprintf(`{"user":"U1","ts":"1709283600.000001","text":%q}`, text)).converted(t)
		same(t, said(f), "ann: "+want)
	}
}
