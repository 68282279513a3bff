package pooltest

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"

	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// A ChatClient is a Device that keeps the replies to its commands apart from what the node pushes to it.
type ChatClient struct {
	*Device
	Pushed  *Inbox // messages and notices
	Replies *Inbox
}

// ChatClient is Device, and also tries to open the dialog for commands.
func (p *Pool) ChatClient(node *Node, options siptest.Options) *ChatClient {
	c := &ChatClient{Pushed: new(Inbox), Replies: new(Inbox)}
	options.OnInfo = func(body []byte) {
		inbox := c.Pushed
		if bytes.Contains(body, []byte("<rpl ")) || bytes.Contains(body, []byte("<err ")) {
			inbox = c.Replies
		}
		_, _ = inbox.Write(body) // an Inbox takes everything
	}
	c.Device = p.Device(node, options)
	c.OpenChat()
	return c
}

// Ask gives a command, and returns the bytes of the reply, or why there is none.
func (c *ChatClient) Ask(command string, data *xccos.Data) string {
	return c.AskAs(c.NextEnv(), command, data)
}

// AskAs is Ask with a chosen envelope id. The node takes a second command with that id for a repetition.
func (c *ChatClient) AskAs(envelope uint64, command string, data *xccos.Data) string {
	answer := c.SendItem(envelope, xccos.Item{Kind: xccos.Cmd, ID: command, Data: data})
	if answer == nil || answer.Status() != 200 {
		return fmt.Sprint(answer, c.Err())
	}
	c.ReplyTo(envelope)
	return c.Replies.Take()
}

// SendItem sends a command or a post, and returns the SIP answer, or nil if there is none.
func (c *ChatClient) SendItem(envelope uint64, item xccos.Item) *siptest.Message {
	c.ClearErr()
	return c.InDialog("INFO", []string{"Content-Type: text/plain"}, xccos.AppendClient(nil, envelope, item))
}

// softphoneTimeout limits how long a Softphone may get no message, because it always waits for the next one.
const softphoneTimeout = 5 * Patience

// A Softphone is a SIP client whose user types commands, such as "last 20". It keeps the answers apart from what the
// node pushes to it.
type Softphone struct {
	*siptest.Client
	Pushed *Inbox
	Missed *Inbox // the earlier messages that it gets when it enters a room

	answers chan string
}

// missedMessage matches a text with one dated line. So the answer to "last" must have several messages.
var missedMessage = regexp.MustCompile(`^\[\d{4}-.*(\n([^\[\n]|\[\D).*)*$`)

// Softphone is Device for a softphone. An answer does not name its question, so pushed must match all other messages.
func (p *Pool) Softphone(node *Node, options siptest.Options, pushed *regexp.Regexp) *Softphone {
	options.Timeout = cmp.Or(options.Timeout, softphoneTimeout)
	return newSoftphone(p.Device(node, options).Client, pushed)
}

func newSoftphone(client *siptest.Client, pushed *regexp.Regexp) *Softphone {
	s := &Softphone{Client: client, Pushed: new(Inbox), Missed: new(Inbox), answers: make(chan string, 100)}
	go func() {
		defer close(s.answers)
		defer s.Pushed.end()
		for m := client.ExpectRequest("MESSAGE"); m != nil; m = client.ExpectRequest("MESSAGE") {
			switch {
			case pushed.Match(m.Body):
				_, _ = s.Pushed.Write(m.Body) // an Inbox takes everything
			case missedMessage.Match(m.Body):
				_, _ = s.Missed.Write(m.Body)
			default:
				s.answers <- string(m.Body)
			}
		}
	}()
	return s
}

// Type sends a text to an address, and returns the answer, or why there is none.
func (s *Softphone) Type(to, text string) string {
	answer := s.DoWithCredentials(siptest.Request{
		Method: "MESSAGE", URI: to, Headers: []string{"Content-Type: text/plain"}, Body: []byte(text),
	})
	if answer == nil || answer.Status() != 200 {
		return fmt.Sprint(answer, s.Err())
	}
	return <-s.answers
}
