package tickets

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// LinkLife is how long a password link from an administrator works.
const LinkLife = 7 * 24 * time.Hour

// NewLink returns the ticket of a password link for an account with a mail address, which may be empty. The secret
// ends with a digest of that address, so the hash in the log covers it.
func NewLink(user event.Principal, mailAddress string) Ticket {
	t := New(user)
	t.Token += digestOf(mailAddress)
	return t
}

func digestOf(mailAddress string) string {
	sum := sha256.Sum256([]byte(directory.Mailbox(mailAddress)))
	return "-" + base32.StdEncoding.EncodeToString(sum[:5])
}

// Issue returns the command that makes the ticket a password link.
func (t Ticket) Issue(now event.Time) *chat.IssuePasswordLink {
	return &chat.IssuePasswordLink{User: t.User, SignIn: t.ID(), SHA256: t.Sum(), Expires: now + event.Time(LinkLife)}
}

// Link returns the password link for the web client at an address.
func (t Ticket) Link(pageURL string) string { return pageURL + "/#password=" + t.String() }

// IsOutdatedLink reports whether a stored link has outlasted its mailbox, or a single sign-on. The rules end such
// links, but release 0.5 did not, and they do not if the mailbox changed while the link was being issued.
func (t Ticket) IsOutdatedLink(st *chat.State, link *chat.SignedIn) bool {
	if binding, bound := st.Binding(link.User); bound && binding.Since > link.Since {
		return true
	}
	for in := range st.SignIns(link.User) {
		if in.Door == event.DoorProvider && in.Offset > link.Offset {
			return true
		}
	}
	account, _ := st.User(link.User)
	if !strings.Contains(t.Token, "-") { // a link of release 0.5: any change may have been one of the mailbox
		return account.Revision > link.Offset
	}
	return !strings.HasSuffix(t.Token, digestOf(account.Info.Email)) && !strings.HasSuffix(t.Token, digestOf(""))
}

// ProviderLink returns the link that begins a single sign-on in the web client at an address.
func ProviderLink(pageURL string) string { return pageURL + "/chat/v1/provider" }
