package directories

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"parley/internal/admin/dirimport"
	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/registry"
)

// passwordChange says when the password of an entry was last set.
type passwordChange struct {
	user           event.UserID
	at             event.Time
	hasGracePeriod bool // the entry is in Active Directory, or a replica may lag behind
}

// passwordChanges takes the changes from a listing, which need not stay in memory for them.
func passwordChanges(list *dirimport.Listing, hasReplicas bool) []passwordChange {
	var changes []passwordChange
	for _, entry := range list.Accounts {
		if !entry.PasswordChanged.IsZero() {
			at := latestMomentOf(entry.PasswordChanged)
			changes = append(changes, passwordChange{event.UserID(entry.ID), at, entry.SID != "" || hasReplicas})
		}
	}
	return changes
}

// endOutdatedSignIns ends what users began before their password was changed in a directory, and returns the number of
// these sign-ins. With whatIf it only counts. Removing access never waits for a confirmation.
func (r *Runner) endOutdatedSignIns(
	ctx context.Context, name string, changes []passwordChange, by chat.Origin, whatIf bool,
) (int, error) {
	outdated := outdatedSignIns(r.Pool.State(), name, changes, event.Time(time.Now().UnixNano()))
	if whatIf {
		return len(outdated), nil
	}
	reason := fmt.Sprintf("the password was changed in directory %s", name)
	for i := range outdated {
		if err := r.Admission.Wait(ctx, admission.Import, 1, admission.Forever); err != nil {
			return i, err
		}
		request := chat.Request{
			Origin:  chat.Origin{By: by.By, Node: by.Node, Reason: reason}.AsPool(),
			Command: &outdated[i],
		}
		_, _ = rand.Read(request.ID[:]) // it never fails
		_, err := r.Pool.Submit(ctx, request)
		if err != nil && chat.AsRefusal(err).Code != chat.CodeNotFound { // not found: it has ended meanwhile
			return i, fmt.Errorf("end a sign-in of %s, whose password has changed: %w", outdated[i].User.Address(), err)
		}
	}
	return len(outdated), nil
}

// outdatedSignIns returns the sign-ins and admin API tokens that may rest on an earlier password in a directory.
func outdatedSignIns(state *chat.State, name string, changes []passwordChange, now event.Time) []chat.SignOut {
	tokensOf := map[event.Principal][]registry.Token{}
	for token := range state.AdminTokens() {
		tokensOf[token.Admin] = append(tokensOf[token.Admin], token)
	}
	var outdated []chat.SignOut
	for _, change := range changes {
		user, ok := state.UserByID(change.user)
		if !ok || user.Info.Origin.Directory != name {
			continue
		}
		for _, id := range change.outdatedCredentials(state, &user, tokensOf[user.URI], now) {
			outdated = append(outdated, chat.SignOut{User: user.URI, ID: id})
		}
	}
	return outdated
}

// gracePeriod is how long Active Directory, by default at most, still accepts the previous password. A replica of any
// directory gets as long to learn of the change.
const gracePeriod = event.Time(time.Hour)

// outdatedCredentials returns the ids of one user's outdated tokens and sign-ins. Each comes before those that could
// have made it: if the sync is interrupted, the next one still finds the cause.
func (c passwordChange) outdatedCredentials(
	state *chat.State, user *chat.User, tokens []registry.Token, now event.Time,
) []string {
	all := slices.DeleteFunc(slices.Collect(state.SignIns(user.URI)), func(in chat.SignedIn) bool {
		return in.Expired(now)
	})
	inPastGracePeriod := func(since, extension event.Time) bool {
		end := c.at + gracePeriod + extension
		return c.hasGracePeriod && since < end && end <= now
	}
	hadFactor := false // a later factor may be the thief's
	for _, factor := range state.Factors(user.URI) {
		hadFactor = hadFactor || factor.Added < c.at
	}
	// The browser that has made a token or a device password may have signed out since, so only the time tells.
	mayBeFromThief := func(since event.Time, offset event.Offset) bool {
		return !hadFactor && (offset < user.PasswordNoticed || inPastGracePeriod(since, event.Time(chat.FreshSignIn)))
	}

	// An outdated sign-in or token could have made a newer token, so all tokens end with it.
	endsTokens := slices.ContainsFunc(tokens, func(t registry.Token) bool {
		isFromConsole := t.By == user.URI && t.Parent == ""
		return t.Issued < c.at || isFromConsole && user.PasswordNoticed != 0 && mayBeFromThief(t.Issued, t.Revision)
	})
	var tokenIDs, devices, signIns []string
	for _, in := range all {
		switch {
		case in.Since < c.at:
			endsTokens = true
			signIns = append(signIns, string(in.SignIn))
		case in.MayRestOnOldPassword(user),
			in.Door == event.DoorPage && in.Scheme == "bind" && inPastGracePeriod(in.Since, 0):
			signIns = append(signIns, string(in.SignIn))
		case in.Door == event.DoorDevice && !in.NeedsProvider && mayBeFromThief(in.Since, in.Offset):
			devices = append(devices, string(in.SignIn))
		}
	}
	if endsTokens {
		slices.SortFunc(tokens, func(a, b registry.Token) int { return cmp.Compare(b.Issued, a.Issued) })
		for _, token := range tokens {
			tokenIDs = append(tokenIDs, string(token.ID))
		}
	}
	return slices.Concat(tokenIDs, devices, signIns)
}

// latestMomentOf returns the end of the second if a directory has only whole seconds, as OpenLDAP does.
func latestMomentOf(changed time.Time) event.Time {
	if changed.Nanosecond() == 0 {
		changed = changed.Add(time.Second)
	}
	return event.Time(changed.UnixNano())
}
