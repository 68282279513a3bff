// Package policy holds the policies and configurations of a pool. A policy says who may use persistent chat; a
// configuration defines limits such as the size of a message. Each is set for a scope: a user, the pool, the pool's
// site, or everything (global). Only the policy or configuration with the most specific scope counts, and its values
// are not mixed with values from other scopes:
//
//   - The policy of a user is the first of the following that exists: the policy granted to the user, one granted to
//     a group or unit that contains the user, the pool's policy, the site's policy, the global policy. Among those of
//     groups and units, one that forbids chat comes first. If there is none, the user may chat. In every case the
//     user's account must also be enabled.
//   - The configuration of a pool is the first of the following that exists: the pool's own configuration, the site's
//     configuration, the global configuration. If there is none, the defaults of Microsoft's server apply.
package policy

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"parley/log/event"
)

// Global is the scope that applies when there is no more specific one.
const Global event.Scope = "global"

const (
	sitePrefix = "site:"
	poolPrefix = "pool:"
	userPrefix = "user:"
)

// Site returns the scope of a site.
func Site(name string) event.Scope { return event.Scope(sitePrefix + name) }

// Pool returns the scope of a pool, named by its SIP domain.
func Pool(domain string) event.Scope { return event.Scope(poolPrefix + domain) }

// User returns the scope of a policy that is granted to users.
func User(tag string) event.Scope { return event.Scope(userPrefix + tag) }

// IsUser reports whether a scope is one that is granted to users.
func IsUser(s event.Scope) bool { return strings.HasPrefix(string(s), userPrefix) }

// maxName is the maximum length of a scope's name in bytes.
const maxName = 256

// ParseScope returns the canonical form of a scope, in lower case. It also accepts Microsoft's forms:
// "service:PersistentChatServer:contoso.test" for a pool, and "tag:TAG" or a single word for a policy of users.
func ParseScope(text string) (event.Scope, error) {
	s := strings.ToLower(strings.TrimSpace(text))
	if s == string(Global) {
		return Global, nil
	}
	kind, name, ok := strings.Cut(s, ":")
	if !ok && s != "" {
		kind, name = "tag", s
	}
	switch kind {
	case "service":
		name = strings.TrimPrefix(name, "persistentchatserver:")
		kind = "pool"
	case "tag":
		kind = "user"
	case "site", "pool", "user":
	default:
		kind = ""
	}
	if kind == "" || name == "" || len(name) > maxName || !utf8.ValidString(text) || // on text, because ToLower replaces invalid UTF-8
		strings.ContainsFunc(name, func(r rune) bool { return r <= 0x20 && r != ' ' || r == 0x7f }) {
		return "", fmt.Errorf("the scope %q is not valid; use \"global\", \"site:NAME\", \"pool:DOMAIN\" or \"user:NAME\"", text)
	}
	return event.Scope(kind + ":" + name), nil
}
