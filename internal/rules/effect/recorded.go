package effect

import (
	"fmt"
	"slices"

	"parley/log/event"
)

// Recorded is Of for an event of the audit log by itself, and needs neither its label nor its body. Every change of a
// feed or a directory counts, because proofs do not show their targets.
//
// Signed reports on information barriers depend on its results and on Sentence. A change of either needs a new version
// of the report.
func Recorded(by event.Principal, e event.Event) Effect {
	var past markedPast
	if changed, ok := e.(*event.UserChanged); ok {
		if changed.NewEmail && !changed.NewPassword && !changed.NewID { // the address itself is in the label
			return OnAccount(ChangeMailAddress, by, changed.User)
		}
		past.email = changed.Info.Email
		if !changed.NewID {
			past.id = changed.Info.ID
		}
	}
	return Of(by, e, past)
}

// markedPast is what an event itself tells of the time before it.
type markedPast struct {
	id    event.UserID
	email string
}

func (p markedPast) Account(event.Principal) (event.UserID, string) { return p.id, p.email }
func (markedPast) Feed(string) *event.FeedInfo                      { return nil }
func (markedPast) Directory(string) *event.DirectoryInfo            { return nil }

var sentences = map[Kind]string{
	CreateAccount:     "created the account %s with a password",
	SetPassword:       "set the password of %s",
	IssuePasswordLink: "made a link that sets the password of %s",
	IssueBotToken:     "got a token of the bot %s",
	IssueToken:        "issued a token that acts as %s",
	ResetFactors:      "reset the second factors of %s",
	IssueFactorLink:   "made a link that enrols a second factor for %s",
	UnbindAccount:     "let another single sign-on identity claim the account %s",
	RenameAccount:     "changed the address of an account to %s",
	ChangeAccountID:   "gave another person's id to the account %s",
	ChangeMailAddress: "changed the mail address that gets the password links of %s",
	TrustDirectory:    "set up or changed a directory, which decides who signs in to %s",
	WidenFeed:         "set up or changed the feed %s",
	ChangeAuthors:     "imported a former address, which changes who wrote as %s",
	LeaveSide:         "took %s off that side",
}

// Sentence says what somebody did who got indirect access of this kind. object names the account or the feed.
func (k Kind) Sentence(object string) string {
	if format, known := sentences[k]; known {
		return fmt.Sprintf(format, object)
	}
	return string(k) + ": " + object
}

// DeliversAll reports whether the effect is that of a feed of all rooms.
func (e Effect) DeliversAll() bool {
	return e.Kind == WidenFeed && len(e.Rooms)+len(e.Categories) == 0
}

// Delivers reports whether the effect is that of a feed which can have a room. categories are all that the room has
// been in, because a feed can begin in the past.
func (e Effect) Delivers(room event.RoomID, categories []event.CategoryID) bool {
	selected := func(id event.CategoryID) bool { return slices.Contains(e.Categories, id) }
	return e.DeliversAll() ||
		e.Kind == WidenFeed && (slices.Contains(e.Rooms, room) || slices.ContainsFunc(categories, selected))
}
