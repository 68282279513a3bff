package objects

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"parley/internal/text/addresslist"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
)

// User is an account in the API, without its password.
type User struct {
	User                 event.Principal   `json:"user"`
	DisplayName          string            `json:"display_name"`
	Email                string            `json:"email"`
	EnablePersistentChat bool              `json:"enable_persistent_chat" doc:"setting of the account; a policy may still forbid persistent chat"`
	MayChat              bool              `json:"may_chat" doc:"may use persistent chat, according to the account and the policy that applies"`
	Policy               event.Scope       `json:"policy" doc:"policy that is granted to the user; empty: none"`
	PasswordSet          bool              `json:"password_set"`
	OIDCIssuer           string            `json:"oidc_issuer,omitempty" doc:"OpenID Connect service to whose user the account is bound"`
	OIDCSubject          string            `json:"oidc_subject,omitempty" doc:"that user"`
	GroupsWaiting        bool              `json:"groups_waiting,omitempty" doc:"to be accepted"`
	Name                 string            `json:"name" doc:"relative name in the unit"`
	GivenName            string            `json:"given_name"`
	Surname              string            `json:"surname"`
	Company              string            `json:"company"`
	Unit                 string            `json:"unit" doc:"distinguished name of the organisational unit; empty: the top"`
	MemberOf             []Who             `json:"member_of" doc:"groups, directly"`
	DistinguishedName    string            `json:"distinguished_name"`
	Revision             event.Offset      `json:"revision"`
	ID                   event.UserID      `json:"id" doc:"stays when the address changes; that of the directory, if the account is from one"`
	FormerAddresses      []event.Principal `json:"former_addresses,omitempty" doc:"of this person, the earliest first"`
	EarlierOwners        []event.Principal `json:"earlier_owners,omitempty" doc:"other people who have had this address"`
	Directory            string            `json:"directory,omitempty" doc:"LDAP directory that keeps the account up to date"`
	DisabledInDirectory  bool              `json:"disabled_in_directory,omitempty" doc:"it is disabled there, or gone"`

	SecondFactors []event.FactorType `json:"second_factors,omitempty" doc:"enrolled: passkey, totp or recovery"`

	Title string `json:"title,omitempty" doc:"job title; it replaces the one in the user's profile"`
	Bot   bool   `json:"bot,omitempty" doc:"it is a bot account, or a program has a token for all its rooms"`

	PasswordRefused bool `json:"password_refused,omitempty" doc:"single sign-on or a directory replaces the password"`

	BotAccount bool `json:"bot_account,omitempty" doc:"an administrator has made or declared it for a program"`

	Privileged bool `json:"privileged,omitempty" doc:"has a role, so only an administrator may change the account"`

	MailRefused string `json:"mail_refused,omitempty" doc:"why the mail server has refused the last mail for good"`

	InvitationQueued bool `json:"invitation_queued,omitempty" doc:"an invitation waits for the mail server"`

	GuestUntil string `json:"guest_until,omitempty" doc:"it is a guest's account, whose access ends at this time"`

	EffectivePolicy       event.Scope `json:"effective_policy" doc:"chat policy that applies to the user; empty: none"`
	EffectivePolicyReason string      `json:"effective_policy_reason" doc:"for people: why that policy applies"`
}

// UserChange is the body of POST and PATCH. Missing fields stay as they are. A new account is enabled by default, and
// cannot sign in with a password until it has one.
type UserChange struct {
	User                 *string `json:"user,omitempty" doc:"POST only: address, or a name in the pool's domain"`
	Address              *string `json:"address,omitempty" doc:"PATCH only: the new address of the same person"`
	DisplayName          *string `json:"display_name,omitempty"`
	Email                *string `json:"email,omitempty"`
	EnablePersistentChat *bool   `json:"enable_persistent_chat,omitempty"`
	Password             *string `json:"password,omitempty" doc:"8 characters or more, and no name or common password"`
	Name                 *string `json:"name,omitempty"`
	GivenName            *string `json:"given_name,omitempty"`
	Surname              *string `json:"surname,omitempty"`
	Company              *string `json:"company,omitempty"`
	Unit                 *string `json:"unit,omitempty" doc:"organisational unit; empty: the top"`
	Seen

	Title *string `json:"title,omitempty" doc:"job title, which the user then cannot change"`
	Bot   *bool   `json:"bot,omitempty" doc:"the account belongs to a program; turning this off revokes its tokens"`

	GuestUntil *string `json:"guest_until,omitempty" doc:"only for a guest: the time at which the access ends"`
}

// Users is a type of object.
func Users(env *Env) *Resource[chat.User, User, UserChange, *UserChange] {
	return &Resource[chat.User, User, UserChange, *UserChange]{
		Path: "/users", Key: "user", Noun: "user", Identity: "address, a name in the pool's domain, or id",
		Read: roles.UserRead, Create: roles.UserChange, Change: roles.UserChange, Remove: roles.UserChange,
		Lists: "Accounts, by address", Makes: "Create an account", Alters: "Change an account; a disabled user leaves all rooms",
		Drops: "Remove an account with its sessions and roles", AsObjects: true,
		ListParams: []Param{
			{Name: "filter", Doc: "words in the address or display name"},
			{Name: "member_of", Doc: "only users in one of these groups, units or domains, directly or not",
				Many: true, Exists: FoundBy(Principal)},
			{Name: "policy", Doc: "only users to whom one of these policies is granted; empty: those without one",
				Many: true, Exists: isPolicy},
			{Name: "enabled", Kind: "boolean", Doc: "only users who may use persistent chat, or only those who may not"},
			{Name: "guests", Kind: "boolean", Doc: "only guests, or only the others"},
		},
		Find:     findUser,
		List:     listUsers,
		MatchIDs: matchUserIDs,
		ByID:     userByID,
		Order:    func(u User) string { return string(u.User) },
		Place:    func(_ *chat.State, u *chat.User) string { return string(u.URI) },
		ID:       func(u chat.User) string { return string(u.URI) },
		Name:     func(u chat.User) string { return string(u.URI) },
		Revision: func(u chat.User) event.Offset { return u.Revision },
		Show:     showUser,
		Make: func(s *chat.State, c *UserChange) (chat.Command, error) {
			if c.User == nil || c.Address != nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new user needs an address, in the field user").
					InField("user")
			}
			u, err := Address(s, *c.User)
			if err != nil {
				return nil, InField("user", err)
			}
			info, secret, err := env.account(s, c, u, event.UserInfo{Enabled: true})
			if pasted, _ := addresslist.Unwrap(*c.User); info.DisplayName == "" {
				info.DisplayName = pasted.Name
			}
			if info.DisplayName == "" {
				info.DisplayName, _, _ = strings.Cut(u.Address(), "@")
			}
			return &chat.CreateUser{User: u, Info: info, Secret: secret}, err
		},
		Made: func(s *chat.State, c *UserChange, _ chat.Result) string {
			u, _ := Address(s, *c.User) // it was checked before
			return string(u)
		},
		Alter: func(s *chat.State, u chat.User, c *UserChange, revision event.Offset) (chat.Command, error) {
			if c.User != nil {
				return nil, chat.Refuse(chat.CodeInvalid, "the field user is for new accounts; give a new address as address").About(u.URI)
			}
			to, err := newAddress(s, u.URI, c.Address)
			if err != nil {
				return nil, InField("address", err)
			}
			info, secret, err := env.account(s, c, cmp.Or(to, u.URI), u.Info)
			return &chat.ChangeUser{User: u.URI, To: to, Info: info, Secret: secret, Revision: revision}, err
		},
		Altered: func(c chat.Command) string { return string(cmp.Or(c.(*chat.ChangeUser).To, c.(*chat.ChangeUser).User)) },
		Drop:    func(u chat.User, _ url.Values) (chat.Command, error) { return &chat.RemoveUser{User: u.URI}, nil },
	}
}

// newAddress reads the address that an account is to get, "" if it keeps its own.
func newAddress(s *chat.State, old event.Principal, text *string) (event.Principal, error) {
	if text == nil {
		return "", nil
	}
	to, err := Address(s, *text)
	if err != nil || to == old {
		return "", err
	}
	return to, nil
}

// past returns the other addresses of an account, and the other owners of its address.
func past(s *chat.State, u event.Principal) (addresses, owners []event.Principal) {
	book := s.People()
	for _, o := range book.Addresses(book.ID(u)) {
		if o.Address != u && !o.Address.Parked() && !slices.Contains(addresses, o.Address) {
			addresses = append(addresses, o.Address)
		}
	}
	for _, o := range book.Owners(u) {
		if other := book.Name(o.ID); other != u && !slices.Contains(owners, other) {
			owners = append(owners, other)
		}
	}
	return addresses, owners
}

func showUser(v View, u chat.User) User {
	s := v.State
	bound, _ := s.Binding(u.URI)
	addresses, owners := past(s, u.URI)
	_, isQueued := s.OwedInvitation(u.URI)
	effective, reason := effectivePolicy(s, u.URI)
	return User{User: u.URI, ID: s.People().ID(u.URI), FormerAddresses: addresses, EarlierOwners: owners,
		OIDCIssuer: bound.Issuer, OIDCSubject: bound.Subject, DisplayName: u.Info.DisplayName, Email: u.Info.Email, EnablePersistentChat: u.Info.Enabled,
		GroupsWaiting: s.WaitingChanges(u.URI).Any(),
		Directory:     u.Info.Origin.Directory, DisabledInDirectory: u.Info.Origin.Off,
		MayChat: s.Enabled(u.URI), Policy: s.Policies().Granted(u.URI), PasswordSet: !directory.NoSecret(&u.Secret),
		Name: u.Info.Name, GivenName: u.Info.GivenName, Surname: u.Info.Surname, Company: u.Info.Company,
		Unit: unitName(s, u.Info.Unit), MemberOf: v.list(s.Directory().MemberOf(u.URI)),
		Title: u.Info.Title, Bot: s.IsBot(u.URI), BotAccount: u.Info.Bot,
		EffectivePolicy: effective, EffectivePolicyReason: reason,
		MailRefused:       s.MailRecord(u.URI).Refusal,
		InvitationQueued:  isQueued,
		PasswordRefused:   s.CheckOwnPassword(u.URI) != nil,
		GuestUntil:        guestUntil(&u.Info),
		SecondFactors:     factorTypes(s, u.URI),
		Privileged:        s.AdminRoles(u.URI) != 0,
		DistinguishedName: s.DistinguishedName(u.URI), Revision: u.Revision}
}

func guestUntil(info *event.UserInfo) string {
	if info.GuestUntil == 0 {
		return ""
	}
	return info.GuestUntil.String()
}

// setGuestUntil changes the end date of a guest. text may be nil.
func setGuestUntil(info *event.UserInfo, text *string) (err error) {
	if text == nil {
		return nil
	}
	if info.GuestUntil == 0 {
		return chat.Refuse(chat.CodeConflict, "this account is not a guest's; `parley user invite --guest` makes one").
			InField("guest_until")
	}
	info.GuestUntil, err = ParseTime("guest_until", *text)
	return err
}

func factorTypes(s *chat.State, user event.Principal) (types []event.FactorType) {
	for _, factor := range s.Factors(user) {
		types = append(types, factor.Type)
	}
	return types
}

func findUser(s *chat.State, identity string) (chat.User, error) {
	if u, ok := s.UserByID(event.UserID(Lower(identity))); ok {
		return u, nil
	}
	p, err := Address(s, identity)
	if err != nil {
		return chat.User{}, err
	}
	u, ok := s.User(p)
	if !ok {
		return chat.User{}, NoUser(p)
	}
	return u, nil
}

func listUsers(_ context.Context, s *chat.State, q url.Values) (out []chat.User, err error) {
	all, err := matchUserIDs(s, q)
	for _, id := range all {
		out = append(out, userByID(s, id))
	}
	slices.SortFunc(out, func(a, b chat.User) int { return cmp.Compare(a.URI, b.URI) })
	return out, err
}

func userByID(s *chat.State, id string) chat.User {
	u, _ := s.User(event.Principal(id))
	return u
}

func matchUserIDs(s *chat.State, q url.Values) (out []string, err error) {
	in := event.Everyone
	if v := q.Get("member_of"); v != "" {
		if in, err = Principal(s, v); err != nil {
			return nil, err
		}
	}
	named := event.Scope(Lower(q.Get("policy"))) // "": users to whom none is granted
	filter, byPolicy, enabled := q.Get("filter"), q.Has("policy"), q.Get("enabled")
	guests := q.Get("guests")
	for u := range s.Directory().UsersIn(in) {
		if guests != "" && (guests == "true") != (u.Info.GuestUntil != 0) {
			continue
		}
		if (filter == "" || HasWords(filter, string(u.URI)+"\n"+u.Info.DisplayName)) &&
			(!byPolicy || slices.Contains([]event.Scope{named, "user:" + named}, s.Policies().Granted(u.URI))) &&
			(enabled == "" || (enabled == "true") == s.Enabled(u.URI)) {
			out = append(out, string(u.URI))
		}
	}
	return out, nil
}

// account applies a change to the fields of an account.
func (e *Env) account(s *chat.State, c *UserChange, u event.Principal, i event.UserInfo) (event.UserInfo, event.Secret, error) {
	Set(&i.DisplayName, c.DisplayName)
	setMail(&i.Email, c.Email)
	Set(&i.Enabled, c.EnablePersistentChat)
	if _, live := s.Source(i.Origin.Directory); !live && c.EnablePersistentChat != nil { // no run will ever enable it
		i.Origin.Off = false
	}
	Set(&i.GivenName, c.GivenName)
	Set(&i.Surname, c.Surname)
	Set(&i.Company, c.Company)
	Set(&i.Title, c.Title)
	Set(&i.Bot, c.Bot)
	if err := setGuestUntil(&i, c.GuestUntil); err != nil {
		return i, event.Secret{}, err
	}
	if err := setPlace(s, "cn", &i.Name, c.Name, &i.Unit, c.Unit); err != nil {
		return i, event.Secret{}, err
	}
	if c.Password == nil {
		return i, event.Secret{}, nil
	}
	secret, err := e.Secret(s, u, &i, *c.Password)
	return i, secret, InField("password", err)
}
