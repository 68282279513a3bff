package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

const contentPolicyHelp = `A content policy checks what people write. Each line of the file is a term:

  guarantee        a whole word
  guarant*         the beginning of a word
  off the record   a phrase
  /\d{3}-\d{4}/    an RE2 pattern
  !no guarantee    an exception, which cancels the matches that it overlaps
  gift NEAR/5 cash a query with operators

A new policy needs an action and terms. In a change, an option that you leave out keeps its value.
Warnings and blocks let authors guess the terms, so only flag a confidential list.`

func contentPolicies() []Verb {
	options := []Option{
		{Name: "action", Value: "ACTION", Values: []string{"flag", "warn", "block"},
			Help: "what happens to a text that matches"},
		{Name: "terms-file", Kind: FileContent, Value: "FILE",
			Help: "with one term a line, or a CSV table with the column term; - reads standard input"},
		{Name: "encoding", Value: "CODE PAGE",
			Help: "code page of the file, if it is neither UTF-8 nor UTF-16: for example windows-1252"},
		{Name: "operators", Kind: Flag,
			Help: "let a line combine words and phrases with AND, OR, NOT and NEAR/5; on in a new policy"},
		{Name: "exact-case", Kind: Flag, Help: "match words and phrases only in their own case, as for tickers"},
		{Name: "files", Kind: Flag, Help: "also check the contents of uploaded files; on in a new policy"},
		{Name: "unreadable", Value: "ACTION", Values: []string{"allow", "flag-documents", "flag", "block"},
			Help: "what happens to a file that cannot be read completely; " +
				"flag-documents, as in a new policy, lets pictures, sound and video pass"},
		{Name: "user", Kind: Words, Value: "PEOPLE",
			Help: "check only these people, separated by commas: addresses, group:NAME or domain:NAME; \"\" for all"},
		{Name: "category", Kind: Words, Value: "CATEGORIES",
			Help: "check only the rooms of these categories, separated by commas; \"\" for all"},
		{Name: "notice", Value: "TEXT", Help: "shown to the author with a warning or a block; \"\" for none"},
		{Name: "since", Kind: Time, Value: "TIME", Query: true, Slow: true,
			Help: "with --what-if: show the hits of each term in the messages since this time"},
		{Name: "create", Kind: Switch, Help: "fail if a content policy with this name already exists"},
		revision("content policy"), Purpose,
	}
	columns := []Column{
		{"NAME", "name"}, {"ACTION", "action"}, {"TERMS", "term_count"},
		{"USERS", "users"}, {"CATEGORIES", "categories"},
	}
	return []Verb{
		{Words: "content-policy set", Arg: One, ArgWord: "NAME", ArgFlag: "identity",
			Short: "Set a content policy, change it, or try it on past messages", Long: contentPolicyHelp,
			Method: http.MethodPut, Path: "/content-policies/{}", Right: roles.SupervisionChange, Options: options,
			Done: "content policy {name} is set (action: {action}, terms: {term_count}, revision {revision})"},
		{Words: "content-policy get", Arg: OneOrAll, ArgWord: "NAME", ArgFlag: "identity",
			Short:  "Show a content policy with its terms, or list all",
			Method: http.MethodGet, Path: "/content-policies", Right: roles.SupervisionRead,
			Columns: columns, All: [][]string{{"users"}, {"categories"}}},
		{Words: "content-policy rm", Arg: One, ArgWord: "NAME", ArgFlag: "identity", Short: "Remove a content policy",
			Long:   "Its items stay in the review queue.",
			Method: http.MethodDelete, Path: "/content-policies/{}", Right: roles.SupervisionChange,
			Question: "Remove content policy %s?", Done: "content policy {removed} is removed (event {offset})"},
	}
}
