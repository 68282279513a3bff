package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

func monitoringNotice() []Verb {
	const path = "/notice"
	return []Verb{
		{Words: "notice get", Short: "Show the notice of monitoring, and who has accepted it",
			Method: http.MethodGet, Path: path, Right: roles.UserRead},
		{Words: "notice set", Short: "Set the notice of monitoring",
			Long: "People must accept the notice in the web client before they chat, and again after each change. " +
				"A script that uses a person's cookie at /chat/v1 is blocked too, until that person accepts. " +
				"SIP devices get the notice as one line. They, bots and other tokens are not blocked.",
			Method: http.MethodPut, Path: path, Right: roles.ConfigurationChange, OneOf: [][]string{{"file", "text"}},
			Options: []Option{
				{Name: "file", Kind: FileContent, Value: "FILE",
					Help: "with plain text of at most 4,000 characters; - reads standard input"},
				{Name: "text", Value: "TEXT", Help: "the notice itself, instead of a file"},
				{Name: "encoding", Value: "CODE PAGE",
					Help: "code page of the file, if it is neither UTF-8 nor UTF-16: for example windows-1252"},
			},
			Done: "the notice of monitoring has version {version}"},
		{Words: "notice rm", Short: "Remove the notice of monitoring",
			Long:   "The audit log keeps its texts, and who has accepted them.",
			Method: http.MethodDelete, Path: path, Right: roles.ConfigurationChange,
			Question: "Remove the notice of monitoring?", Done: "the pool has no notice of monitoring"},
	}
}
