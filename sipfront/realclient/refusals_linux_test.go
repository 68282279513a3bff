package realclient

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// unreachable are an unknown user, a disabled one, and one behind an information barrier.
var unreachable = []string{"nobody", "dora", "rita"}

// dialogSays is the web client's refusal.
var dialogSays = map[string]string{
	"nobody": "nobody@contoso.test",
	"dora":   "dora@contoso.test",
	"rita":   "An information barrier keeps these people apart.",
}

func (o *office) addUnreachable() {
	o.pool.admin(o.t, "user", "new", "dora")
	o.pool.admin(o.t, "user", "set", "dora", "--enable-persistent-chat=false")
	o.pool.admin(o.t, "user", "new", "rita")
	o.pool.admin(o.t, "group", "new", "Research", "--members-add", "rita")
	o.pool.admin(o.t, "wall", "new", "Deals", "--between", "Authors", "--and", "Research", "--reason", "Policy 7")
}

// refusals lets each client write to people whom it cannot reach. It must show that the message has failed. A SIP
// client gives the reason that the web client's API gives.
func (o *office) refusals() {
	for _, by := range o.authors {
		for _, user := range unreachable {
			switch s := by.sender.(type) {
			case *webSender:
				s.beginConversation(user)
				s.find(dialog + `//*[@role="alert"][contains(., "` + dialogSays[user] + `")]`)
				s.click(dialog + `//button[.="Cancel"]`)
			case *pidginSender:
				s.IM(user, "Buy 50")
				has(o.t, s.WaitUndelivered(user), "This message was not delivered", "Buy 50")
				o.explained(by, user, pidginScreen(s.Client))
			case *baresipSender:
				s.writeTo(sipURI(user), "Buy 50")
				o.explained(by, user, phoneScreen(s.peer, baresipMessage))
			case *linphoneSender:
				s.writeTo(sipURI(user), "Buy 50")
				o.explained(by, user, phoneScreen(s.peer, linphoneMessage))
			}
		}
	}
}

// explained waits until an author's window of a user says why a message was not delivered.
func (o *office) explained(by *author, user string, on *transcript) {
	status, body, _ := strings.Cut(by.api.ask("POST", "/chat/v1/direct", map[string]any{"with": []string{user}}), " ")
	var refusal struct{ Detail string }
	if err := json.Unmarshal([]byte(body), &refusal); err != nil || refusal.Detail == "" {
		o.t.Fatalf("a conversation of %s with %s: %s %s", by.user, user, status, body)
	}
	want := line{sipURI(user), "[parley] Not delivered: " + refusal.Detail}
	await(o.t, fmt.Sprintf("%s shows %q", by.program, want), func() bool { return slices.Contains(on.all(), want) })
}
