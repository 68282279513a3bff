package blocks

import "strings"

// Site is the address of the chat page, without a slash at the end; empty: there is none. Users of SIP clients find the
// files of a message there.
type Site string

// SiteOf returns the site of the room pages, whose address clients are told.
func SiteOf(roomPages string) Site { return Site(strings.TrimSuffix(roomPages, "/rooms")) }
