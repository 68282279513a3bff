package realclient

import (
	"regexp"
	"strings"
	"testing"
)

// sipURI returns the address of a user of the test pools.
func sipURI(user string) string { return "sip:" + user + "@contoso.test" }

// IM sends an instant message to a user. It does not wait for the server's answer.
func (c *Client) IM(user, text string) {
	c.t.Helper()
	c.Send("im " + sipURI(user) + " " + text)
}

// WaitIM waits for an instant message, or a post, of a user that matches a pattern.
func (c *Client) WaitIM(user, pattern string) {
	c.t.Helper()
	c.Do("wait-msg-from ^" + sipURI(user) + "$ " + pattern)
}

// IMs returns the texts that the conversation with a user has received, in order.
func (c *Client) IMs(user string) (texts []string) {
	for _, row := range c.fields(0, "im") {
		if row[0] == sipURI(user) {
			texts = append(texts, row[3])
		}
	}
	return texts
}

// WaitUndelivered waits for an error in the conversation with a user, and returns its text.
func (c *Client) WaitUndelivered(user string) (text string) {
	c.t.Helper()
	c.Do(`wait-error ^error\tmessage\t` + sipURI(user) + `\t`)
	for _, row := range c.fields(0, "error") {
		if row[0] == "message" && row[1] == sipURI(user) {
			text = row[2]
		}
	}
	return text
}

// Buddy is a line of the buddy list. Note is the text below the name.
type Buddy struct{ URI, Alias, Group, Status, Note string }

// AddBuddy adds a user to a group of the buddy list. It does not wait for the server's answer.
func (c *Client) AddBuddy(user, group string) {
	c.t.Helper()
	c.Send("add-buddy " + sipURI(user) + " " + group)
}

// RemoveBuddy removes a user from a group of the buddy list. It does not wait for the server's answer.
func (c *Client) RemoveBuddy(user, group string) {
	c.t.Helper()
	c.Send("remove-buddy " + sipURI(user) + " " + group)
}

// Buddies returns the buddy list, in no particular order.
func (c *Client) Buddies() (all []Buddy) {
	c.t.Helper()
	from := c.mark()
	c.Do("buddies")
	for _, row := range c.fields(from, "buddy") {
		all = append(all, Buddy{URI: row[0], Alias: row[1], Group: row[2], Status: row[3], Note: row[4]})
	}
	return all
}

// WaitBuddy waits until the buddy list shows a user with a name and a status, such as "available" or "offline".
func (c *Client) WaitBuddy(user, alias, status string) {
	c.t.Helper()
	c.Do("wait-buddy ^" + sipURI(user) + `\t` + regexp.QuoteMeta(alias) + `\t[^\t]*\t` + status + `\t`)
}

// SetStatus sets the own status, such as "busy" or "away", and the note. The plugin publishes them a second later.
func (c *Client) SetStatus(status, note string) {
	c.t.Helper()
	c.Send("status " + status + " " + note)
}

// Pidgin shows that an instant message to an unknown address has failed, and the session goes on.
func TestInstantMessageToNobody(t *testing.T) {
	p := sandbox(t)
	erin := p.signIn(t, "erin", p.nodes[0], "tcp")
	erin.IM("nobody", "is anybody there?")
	if text := erin.WaitUndelivered("nobody"); !strings.Contains(text, "not delivered") {
		t.Errorf("the conversation shows %q", text)
	}
	erin.rooms()
	erin.Quit()
}
