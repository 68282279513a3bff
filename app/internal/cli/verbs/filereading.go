package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

func fileReading() []Verb {
	const path = "/file-reading"
	return []Verb{
		{Words: "pool file-reading status", Short: "Show whether the pool reads files, and count the files by outcome",
			Method: http.MethodGet, Path: path, Right: roles.PoolRead},
		{Words: "pool file-reading off", Short: "Stop reading the contents of files",
			Long: "Searches no longer find the contents of new files, and content policies treat each upload as " +
				"unreadable: a policy that blocks unreadable files then blocks every upload that it covers. " +
				"What was read before can still be found.",
			Method: http.MethodDelete, Path: path, Right: roles.SupervisionChange},
		{Words: "pool file-reading on", Short: "Read the contents of files again",
			Long:   "The files that were uploaded meanwhile are read for search. Content policies do not check them.",
			Method: http.MethodPost, Path: path, Right: roles.SupervisionChange},
	}
}
