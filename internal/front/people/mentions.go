package people

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/front/access/apart"
	"parley/internal/text/namematch"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// A stored mention names an account, as in "@tom.baker", because display names change and repeat. The web client shows
// it as "@Tom Baker", so everybody can also write that.

// Writer is a user who writes a message in a room.
type Writer struct {
	names    Names
	state    *chat.State
	accounts spans.Accounts
	mayName  func(event.Principal) bool
}

// WriterIn returns a user who writes in a room, or with "" in the search box.
func (n Names) WriterIn(st *chat.State, room event.RoomID, user event.Principal) Writer {
	accounts := st.Directory().Addresses().For(user, st.Offset(), st.Domain())
	accounts = apart.AccountsFor(st, user, accounts)
	return Writer{names: n, state: st, accounts: accounts, mayName: apart.Mentionable(st, user, room)}
}

// called returns the people with a display name whom the writer may know of, and whether a longer name may follow.
// Disabled accounts count only if no enabled one has the name, so that the name of a leaver means nobody else.
func (w Writer) called(name string) (users []event.Principal, longer bool) {
	users, longer = w.names.called(namematch.Fold(name))
	users = slices.DeleteFunc(users, func(p event.Principal) bool { return !w.mayName(p) })
	if slices.ContainsFunc(users, w.state.Enabled) {
		users = slices.DeleteFunc(users, func(p event.Principal) bool { return !w.state.Enabled(p) })
	}
	return users, longer
}

// spans splits a text as the pool will, once it is posted.
func (w Writer) spans(text string, accounts spans.Accounts) []spans.Span {
	return w.state.SpansWith(text, accounts, w.state.Offset()+1)
}

// byAddress returns the shortest mention of an account.
func (w Writer) byAddress(user event.Principal) string {
	account, _, _ := strings.Cut(user.Address(), "@")
	if meant, _, _ := w.accounts(account); meant == user {
		return "@" + account
	}
	return "@" + user.Address()
}

// MentionOf returns what the writer types to mention a person: the display name if it means nobody else.
func (w Writer) MentionOf(u *chat.User) string {
	byName, byAddress := "@"+u.Info.DisplayName, w.byAddress(u.URI)
	resolved, err := w.Resolve(byName)
	if err != nil || strings.EqualFold(byName, byAddress) {
		return byAddress
	}
	if slices.Equal(spans.Mentioned(w.spans(resolved, w.accounts)), []event.Principal{u.URI}) {
		return byName
	}
	return byAddress
}

// Resolve returns a text with an account in the place of each display name that follows an @. It refuses a text in
// which that name can mean several people.
func (w Writer) Resolve(text string) (string, error) {
	if !strings.ContainsAny(text, spans.AtSigns) {
		return text, nil
	}
	all := w.spans(text, w.accountsOrNames)
	if all == nil {
		return text, nil
	}
	var resolved strings.Builder
	for _, span := range all {
		if span.Type == spans.Mention {
			var err error
			if span.Text, err = w.resolveMention(span.Text); err != nil {
				return "", err
			}
		}
		resolved.WriteString(span.Text)
	}
	return resolved.String(), nil
}

// ResolveIfClear is Resolve for SIP clients and bots, whose authors see no preview of their mentions. It leaves a text
// as it is if a name can mean several people, or if the text would outgrow its limit.
func (x *Index) ResolveIfClear(st *chat.State, author event.Principal, post *chat.Post) string {
	if !mayMention(post.Text) {
		return post.Text
	}
	limit := st.Limits().MessageSizeLimit
	if post.Story {
		limit = st.Limits().StorySizeLimit
	}
	resolved, err := x.At(st).WriterIn(st, post.Room, author).Resolve(post.Text)
	if err != nil || uint64(len(resolved)) > limit {
		return post.Text
	}
	return resolved
}

// mayMention reports whether a text has an @ that is not part of a link or an e-mail address.
func mayMention(text string) (found bool) {
	if strings.ContainsAny(text, spans.AtSigns) {
		spans.Flat(text, func(string) (user event.Principal, known, more bool) {
			found = true
			return "", false, false
		})
	}
	return found
}

// accountsOrNames is spans.Accounts that also knows display names. Of namesakes it returns one.
func (w Writer) accountsOrNames(name string) (user event.Principal, known, more bool) {
	user, known, more = w.accounts(name)
	if strings.Contains(name, "\n") {
		return user, known, more
	}
	users, longer := w.called(name)
	last, _ := utf8.DecodeLastRuneInString(name)
	if !known && len(users) > 0 && !unicode.IsSpace(last) {
		user, known = users[0], true
	}
	return user, known, more || longer
}

// resolveMention returns the stored form of one mention.
func (w Writer) resolveMention(typed string) (string, error) {
	_, atSign := utf8.DecodeRuneInString(typed)
	name := typed[atSign:]
	if _, isAccount, _ := w.accounts(name); isAccount {
		return typed, nil
	}
	users, _ := w.called(name)
	if len(users) != 1 {
		const mostListed = 5
		var accounts []string
		for _, user := range users[:min(len(users), mostListed)] {
			accounts = append(accounts, w.byAddress(user))
		}
		return "", chat.Refuse(chat.CodeInvalid,
			"several people are called %s: write %s", name, strings.Join(accounts, " or "))
	}
	u, _ := w.state.User(users[0])
	shorter := spans.Mentioned(spans.Parse(typed, w.accounts))
	if slices.Equal(shorter, users) && strings.EqualFold(name, u.Info.DisplayName) {
		return typed, nil // "@Ann Lee" begins with her account, ann
	}
	// "@bob will do" is not sure to mean Bob Will.
	if len(shorter) == 1 && shorter[0] != u.URI && !sameCase(name, u.Info.DisplayName) {
		return "", chat.Refuse(chat.CodeInvalid,
			"@%s can mean two people: write %s for %s, or put a comma after %s",
			name, w.byAddress(u.URI), u.Info.DisplayName, w.byAddress(shorter[0]))
	}
	return w.byAddress(users[0]), nil
}

// sameCase reports whether the last words of two names both begin with a small letter, or both do not.
func sameCase(a, b string) bool {
	beginsSmall := func(name string) bool {
		first, _ := utf8.DecodeRuneInString(name[strings.LastIndexByte(name, ' ')+1:])
		return unicode.IsLower(first)
	}
	return beginsSmall(a) == beginsSmall(b)
}
