package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

func secondFactors() []Verb {
	const rule = "/second-factor"
	return []Verb{
		{Words: "second-factor require", Short: "Require a second factor for all roles in the console, or of everybody",
			Long: "An account with a role and no second factor can then only enrol one in the console. " +
				"Tokens and configured credentials work as before. With --everybody, people without a factor can " +
				"only enrol one in the web client, and SIP devices need device passwords. --what-if names these " +
				"people. Without --everybody, an earlier requirement for everybody stays.",
			Options: []Option{{Name: "everybody", Kind: Flag, Query: true, Help: "of all people, in every client",
				Question: AfterWarnings + "Require a second factor of everybody?"}},
			Method: http.MethodPost, Path: rule, Right: roles.AdminChange},
		{Words: "second-factor optional", Short: "Stop requiring a second factor; whoever has one must still use it",
			Options: []Option{{Name: "keep-roles", Kind: Flag, Query: true, Help: "only for people without a role"}},
			Method:  http.MethodDelete, Path: rule, Right: roles.AdminChange},
		{Words: "second-factor status", Short: "Show who needs a second factor, and who has enrolled one",
			Options: []Option{{Name: "everybody", Kind: Flag, Query: true, Help: "also list people without a role"}},
			Method:  http.MethodGet, Path: rule, Right: roles.AdminRead},
		{Words: "second-factor link", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity",
			Short: "Make a one-time link with which a user enrols a first second factor",
			Long: "It is for users whose single sign-on provider cannot confirm a fresh sign-in, such as Google. " +
				"The link works once, for 7 days, and replaces an earlier one. It sets no password, and the user " +
				"must still sign in. `parley user sign-out` revokes it.",
			Method: http.MethodPost, Path: "/users/{}/second-factor-link", Right: roles.UserChange, Done: "{link}"},
		{Words: "second-factor reset", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity",
			Short: "Remove the second factors of a user who has lost them",
			Long: "The user's passkeys, authenticator apps and recovery codes stop working, and the user's browsers " +
				"and device passwords end. The password alone then signs the user in, so make sure who is asking. " +
				"Only an administrator can reset an account that has a role.",
			Method: http.MethodDelete, Path: "/users/{}/second-factors", Right: roles.UserChange,
			Done: "{user} has no second factor any more (event {offset})"},
	}
}

func devicePasswords() []Verb {
	const rule = "/device-passwords"
	return []Verb{
		{Words: "device-password require", Short: "Let SIP devices sign in only with device passwords",
			Long: "Users make a password for each device in the web client, after they have shown their second " +
				"factor. Devices that have signed in with the account's password or with Kerberos are signed out.",
			Method: http.MethodPost, Path: rule, Right: roles.AdminChange},
		{Words: "device-password optional",
			Short:  "Let users without a second factor also use their password or Kerberos",
			Method: http.MethodDelete, Path: rule, Right: roles.AdminChange},
		{Words: "device-password status", Short: "Show whether SIP devices need device passwords, and who has none",
			Method: http.MethodGet, Path: rule, Right: roles.UserRead},
	}
}
