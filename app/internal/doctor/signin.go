package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// SignInFacts are what is known about secrets, single sign-on and accounts. What is nil is not known.
type SignInFacts struct {
	Secrets      []adminapi.UnsafeSecrets
	SingleSignOn *adminapi.SingleSignOn
	Duplicates   []adminapi.DuplicateAccount
	Guests       []adminapi.Guest // those who may chat
}

// askSignIn asks what the caller may read.
func askSignIn(ctx context.Context, c *apiclient.Client, may []roles.Action) (f SignInFacts, err error) {
	err = c.Do(ctx, apiclient.Get(nil, "keys", "secrets"), &f.Secrets)
	if err == nil && slices.Contains(may, roles.UserRead) {
		err = c.Do(ctx, apiclient.Get(nil, "single-sign-on"), &f.SingleSignOn)
	}
	if err == nil && slices.Contains(may, roles.UserRead) {
		err = c.Do(ctx, apiclient.Get(nil, "duplicate-accounts"), &f.Duplicates)
	}
	if err == nil && slices.Contains(may, roles.UserRead) {
		f.Guests, err = askGuests(ctx, c)
	}
	return f, optional(err)
}

func (f *findings) hint(check, format string, args ...any) {
	*f = append(*f, Finding{Check: check, OK: true, Advice: true, Text: fmt.Sprintf(format, args...)})
}

func unsafeSecrets(f Facts, out *findings) {
	for _, group := range f.SignIn.Secrets {
		out.bad("secrets", "", "%s. `parley pool key secrets` lists them", group)
	}
}

func singleSignOn(f Facts, out *findings) {
	const names = 20
	sso := f.SignIn.SingleSignOn
	if sso != nil && sso.Only != nil && sso.Only.On {
		for _, effect := range sso.Only.Sentences(names) {
			out.hint("sign-in", "%s", effect)
		}
	}
	if sso == nil || sso.Accounts == 0 {
		return
	}
	for _, accounts := range sso.Doubles {
		out.bad("sign-in", "", "one person of the single sign-on provider has the accounts %s. Check their legal "+
			"holds and barriers. Then disable all but one, run `parley user unbind` for those, and give them "+
			"addresses that the provider does not send",
			adminapi.Examples(accounts, len(accounts)))
	}
	if sso.Unrenewed > 0 {
		out.hint("sign-in", "%d of %d single sign-ons have no refresh token, so somebody who is disabled at the "+
			"provider keeps access for oidc.lifetime_without_renewal. Providers give one for the scope offline_access "+
			"in oidc.scopes, some only with oidc.ask_consent", sso.Unrenewed, sso.SignIns)
	}
	if len(sso.OnNoSide) > 0 {
		out.hint("sign-in", "the provider puts these people on no side of an information barrier, so they can read "+
			"the open rooms of both sides: %s. If that is wrong, correct their groups at the provider",
			adminapi.FirstNames(sso.OnNoSide, names, len(sso.OnNoSide)))
	}
	if len(sso.LockedOut) > 0 {
		out.bad("sign-in", "", "these people cannot sign in, because they are bound to a single sign-on provider that "+
			"the pool does not use: %s. Disable the leavers. For the others, run `parley user unbind ADDRESS`, "+
			"and send a password link",
			adminapi.FirstNames(sso.LockedOut, names, len(sso.LockedOut)))
	}
	if len(sso.UnmatchedValues) > 0 {
		out.hint("sign-in", "the provider sends these values, which match no group: %s. To use one, run "+
			"`parley group set GROUP --claim-value VALUE`", describeUnmatched(sso.UnmatchedValues))
	}
}

func describeUnmatched(values []adminapi.UnmatchedValue) string {
	var described []string
	for _, v := range values {
		accounts := adminapi.Examples([]event.Principal{v.Example}, v.Accounts)
		described = append(described, fmt.Sprintf("%s (for %s)", plain.Quote(v.Value), accounts))
	}
	return strings.Join(described, ", ")
}
