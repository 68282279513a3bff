package directories

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/app/internal/importer/ldapread"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// homeForests has the real accounts of the users of a resource or central forest.
type homeForests struct {
	bySID    map[string]*dirimport.HomeAccount
	failures []string        // of the directories that could not be read
	domains  map[string]bool // by SID: those of which a directory shows accounts
	unclear  map[string]bool // by SID: the accounts whose entry does not say whether they are enabled
	hasEmpty bool            // a directory shows nobody, as when its bind account has lost its permissions
}

// readHomeForests looks for the users of other forests in the pool's other directories. It reads nothing if the listing
// has no such users.
func (r *Runner) readHomeForests(
	ctx context.Context, name string, list *dirimport.Listing, paged func(int) error,
) *homeForests {
	missing := map[string]bool{}
	for _, entry := range list.Accounts {
		if entry.InOtherForest && !entry.Off {
			missing[entry.SID] = true
		}
	}
	homes := &homeForests{
		bySID:   map[string]*dirimport.HomeAccount{},
		domains: map[string]bool{},
		unclear: map[string]bool{},
	}
	for source := range r.Pool.State().Sources() {
		if source.Name == name || len(missing) == 0 {
			continue
		}
		source.Info.Filter = "" // a sign-in ignores it too
		var other *dirimport.Listing
		password, err := r.Vault.Reveal(source.Info.Account(), &source.Secret)
		if err == nil {
			other, err = ldapread.Read(ctx, &source.Info, password, paged)
		}
		if err != nil {
			homes.failures = append(homes.failures, fmt.Sprintf("directory %s cannot be read: %v", source.Name, err))
			continue
		}
		homes.hasEmpty = homes.hasEmpty || len(other.Accounts) == 0
		for _, entry := range other.Accounts {
			if entry.InOtherForest || entry.SID == "" {
				continue
			}
			homes.domains[domainOfSID(entry.SID)] = true
			if entry.Login == dirimport.LoginUnknown {
				homes.unclear[entry.SID] = true
			} else if missing[entry.SID] {
				homes.bySID[entry.SID] = &dirimport.HomeAccount{
					Disabled:        entry.Login == dirimport.LoginDisabled,
					Changed:         entry.Changed,
					PasswordChanged: entry.PasswordChanged,
				}
				delete(missing, entry.SID)
			}
		}
	}
	return homes
}

func domainOfSID(sid string) string { return sid[:strings.LastIndexByte(sid, '-')+1] }

// mayInclude reports whether the forest of an account can be among the pool's directories.
func (h *homeForests) mayInclude(sid string) bool {
	return len(h.failures) > 0 || h.hasEmpty || h.domains[domainOfSID(sid)]
}

// lacks reports whether all directories were read, and show the domain of an account, but not the account.
func (h *homeForests) lacks(sid string) bool {
	return len(h.failures) == 0 && !h.hasEmpty && h.domains[domainOfSID(sid)] && h.bySID[sid] == nil && !h.unclear[sid]
}

// applyTo gives the users of other forests the state of their real account, and the time at which its password was
// set. A real account that has vanished counts as disabled. Users keep their state in the pool if their forest cannot
// be read, or has never shown them.
func (h *homeForests) applyTo(list *dirimport.Listing, state *chat.State, readAt event.Time) {
	for _, entry := range list.Accounts {
		if !entry.InOtherForest || entry.Off {
			continue
		}
		if home, found := h.bySID[entry.SID]; found {
			entry.Home = home
			entry.Off = home.Disabled
			entry.PasswordChanged = home.PasswordChanged
			continue
		}
		user, known := state.UserByID(event.UserID(entry.ID))
		if !known {
			continue
		}
		switch origin := user.Info.Origin; {
		case !origin.Off && origin.HomeChanged != 0 && origin.SID == entry.SID && h.lacks(entry.SID):
			entry.Off = true
			entry.Home = &dirimport.HomeAccount{Disabled: true, Changed: readAt}
			entry.Fault = "its own forest no longer shows the user; the account counts as disabled"
		case origin.Off && h.mayInclude(entry.SID):
			entry.Off = true
			entry.Fault = "the account stays disabled until a directory shows that it is enabled in its own forest"
		}
	}
}

// keptAccess returns warnings about accounts that may keep access which their directory has taken away. What is merely
// unknown counts only for an account that has a credential to lose.
func keptAccess(state *chat.State, name string, list *dirimport.Listing, homes *homeForests, noTimes bool) []string {
	now := event.Time(time.Now().UnixNano())
	hasToken := map[event.Principal]bool{}
	for token := range state.AdminTokens() {
		hasToken[token.Admin] = hasToken[token.Admin] || token.Expires == 0 || now < token.Expires
	}
	var notFound, withoutTime []event.Principal
	for _, entry := range list.Accounts {
		user, ok := state.UserByID(event.UserID(entry.ID))
		if !ok || entry.Off || user.Info.Origin.Directory != name || !user.Info.Active() {
			continue
		}
		hasCredential := hasToken[user.URI] ||
			!directory.NoSecret(&user.Secret) && state.CheckOwnPassword(user.URI) == nil
		usedDirectoryPassword := false
		for in := range state.SignIns(user.URI) {
			if in.Expired(now) || in.Door == event.DoorProvider || in.NeedsProvider { // the provider ends these
				continue
			}
			hasCredential = true
			if in.Scheme == "bind" || strings.HasPrefix(in.Scheme, "kerberos") || in.Door == event.DoorDevice {
				usedDirectoryPassword = true
			}
		}
		// Active Directory has a time for every user. Other servers may have one only after the first change.
		isTimeHidden := entry.PasswordChanged.IsZero() && (entry.SID != "" || noTimes)
		switch _, found := homes.bySID[entry.SID]; {
		case entry.InOtherForest && !found && hasCredential:
			notFound = append(notFound, user.URI)
		case isTimeHidden && usedDirectoryPassword:
			withoutTime = append(withoutTime, user.URI)
		}
	}

	var warnings []string
	warn := func(accounts []event.Principal, problem, advice string) {
		if len(accounts) > 0 {
			slices.Sort(accounts)
			examples := adminapi.Examples(accounts, len(accounts))
			warnings = append(warnings, fmt.Sprintf("%s (%s): %s", problem, examples, advice))
		}
	}
	advice := "add their forest as a directory with --every 0, or disable them if they have left"
	if len(homes.failures) > 0 {
		advice = strings.Join(homes.failures, "; ")
	}
	warn(notFound, "no directory shows whether users of another forest are still enabled there", advice)
	warn(withoutTime, "a changed password would not end the sign-ins of some users",
		"let the bind account read pwdLastSet, pwdChangedTime, pwdUpdateTime or krbLastPwdChange")
	return warnings
}
