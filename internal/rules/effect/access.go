package effect

import (
	"slices"

	"parley/log/event"
)

// Past tells how things were just before an event.
type Past interface {
	// Account returns the id and the mail address of an account.
	Account(event.Principal) (id event.UserID, email string)
	// Feed returns the configuration of a feed, nil if there is none or it was removed.
	Feed(name string) *event.FeedInfo
	// Directory returns the configuration of a directory, nil if there is none.
	Directory(name string) *event.DirectoryInfo
}

// AccessKinds returns the kinds of events in which Of can find an effect.
func AccessKinds() []event.Kind {
	return []event.Kind{
		event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindPasswordLinkIssued,
		event.KindTokenIssued, event.KindFactorsReset, event.KindAccountUnbound, event.KindDirectorySet,
		event.KindFeedSet, event.KindFormerAddressImported, event.KindEnrolmentLinkIssued, event.KindBotTokenIssued,
	}
}

// Of returns the indirect access that somebody's event gives: to an account, through a feed, or by changing authors.
// If the event opens an account in several ways, the most direct one counts. The effect has no words and no Roles.
func Of(by event.Principal, e event.Event, past Past) Effect {
	switch v := e.(type) {
	case *event.UserCreated:
		if v.NewPassword || hasPassword(&v.Secret) {
			return OnAccount(CreateAccount, by, v.User)
		}
	case *event.UserChanged:
		id, email := past.Account(v.User)
		switch {
		case v.NewPassword || hasPassword(&v.Secret):
			return OnAccount(SetPassword, by, v.User)
		case v.Info.ID != "" && v.Info.ID != id:
			return OnAccount(ChangeAccountID, by, v.User, v.Info.ID)
		case v.Info.Email != "" && v.Info.Email != email:
			return OnAccount(ChangeMailAddress, by, v.User)
		}
	case *event.UserRenamed:
		renamed := OnAccount(RenameAccount, by, v.User)
		renamed.NewAddress = v.To
		return renamed
	case *event.PasswordLinkIssued:
		return OnAccount(IssuePasswordLink, by, v.User)
	case *event.BotTokenIssued:
		return OnAccount(IssueBotToken, by, v.User)
	case *event.TokenIssued:
		return OnAccount(IssueToken, by, v.Admin)
	case *event.FactorsReset:
		return OnAccount(ResetFactors, by, v.User)
	case *event.EnrolmentLinkIssued:
		return OnAccount(IssueFactorLink, by, v.User)
	case *event.AccountUnbound:
		return OnAccount(UnbindAccount, by, v.User)
	case *event.DirectorySet:
		if old := past.Directory(v.Directory); old == nil || !old.ReadsAs(&v.Info) {
			return On(TrustDirectory, Directory, v.Directory, v.Info.URL)
		}
	case *event.FeedSet:
		return ofFeed(v, past.Feed(v.Feed))
	case *event.FormerAddressImported:
		if !v.User.Parked() { // a parked address means one person at all times
			return OnAccount(ChangeAuthors, by, v.User)
		}
	}
	return Effect{}
}

func hasPassword(s *event.Secret) bool { return len(s.HA1SHA256)+len(s.HA1MD5)+len(s.Sealed) > 0 }

func ofFeed(v *event.FeedSet, old *event.FeedInfo) Effect {
	var e Effect
	switch now := &v.Info; {
	case len(contentKinds(now)) == 0:
		return Effect{}
	case old == nil || v.From != 0 || hasMore(contentKinds(now), contentKinds(old)) || hasMorePlaces(now, old):
		e = On(WidenFeed, Feed, v.Feed)
	case now.Adapter != old.Adapter || !slices.Equal(now.Options, old.Options): // any option may be the target
		e = On(RedirectFeed, Feed, v.Feed)
	default:
		return Effect{}
	}
	e.Rooms, e.Categories = v.Info.Rooms, v.Info.Categories
	return e
}

// contentKinds returns the kinds of events in which a feed delivers something of conversations.
func contentKinds(feed *event.FeedInfo) (kinds []event.Kind) {
	if feed.Adapter == "syslog" { // it sends security events without texts
		return nil
	}
	for _, kind := range event.Kinds() {
		selected := len(feed.Kinds) == 0 || slices.Contains(feed.Kinds, kind.String())
		if selected && kind.Traits().Content != event.NoContent {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

func hasMorePlaces(now, old *event.FeedInfo) bool {
	hasAll := func(feed *event.FeedInfo) bool { return len(feed.Rooms)+len(feed.Categories) == 0 }
	return !hasAll(old) && (hasAll(now) || hasMore(now.Rooms, old.Rooms) || hasMore(now.Categories, old.Categories))
}

func hasMore[T comparable](now, old []T) bool {
	return slices.ContainsFunc(now, func(item T) bool { return !slices.Contains(old, item) })
}
