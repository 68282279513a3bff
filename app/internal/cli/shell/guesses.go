package shell

import (
	"slices"
	"strings"
)

// Guesses say what to suggest for words that people know from other programs. A row has a group ("" for the root), the
// words that are no commands of it, and the command that does what they mean.
var Guesses = []struct{ Group, Words, Meant string }{
	{"", "start run server daemon", "serve"},
	{"", "install setup", "init"},
	{"", "demo try", "sandbox"},
	{"", "docs doc guide", "manual"},
	{"", "health healthcheck diagnose", "doctor"},
	{"", "cluster node nodes", "pool"},
	{"", "whoami", "admin self"},
	{"", "role roles permissions", "admin set"},
	{"", "account accounts people", "user"},
	{"", "password", "user passwd"},
	{"", "channel channels", "room"},
	{"", "categories", "category"},
	{"", "policies", "policy"},
	{"", "settings", "config"},
	{"", "legal-hold legalhold", "hold"},
	{"", "barriers information-barrier ethical-wall", "barrier"},
	{"", "archive journal journaling worm siem syslog", "feed"},
	{"", "audit audit-log auditlog", "log"},
	{"", "four-eyes", "approval"},
	{"", "dlp lexicon", "content-policy"},
	{"", "2fa mfa totp passkey", "second-factor"},
	{"", "ldap ad", "directory"},
	{"", "erase redact", "message rm"},
	{"", "migrate", "data convert"},
	{"", "reindex", "projection rebuild"},
	{"", "sso oidc saml", "manual administer/single-sign-on"},
	{"", "bots webhook webhooks", "bot"},
	{"", "cert certs certificate tls", "manual operate/certificates"},
	{"", "login", "manual reference/commands#choosing-the-pool"},
	{"user", "deactivate suspend block ban lock offboard", "user disable"},
	{"user", "activate reactivate unblock", "user enable"},
	{"user", "password set-password change-password", "user passwd"},
	{"user", "reset-password", "user password-link"},
	{"user", "logout kick", "user sign-out"},
	{"user", "sessions", "user sign-ins"},
	{"user", "search find", "user get --filter WORDS"},
	{"user", "promote grant role", "admin set ADDRESS --roles-add ROLES"},
	{"user", "reset-mfa reset-2fa", "second-factor reset"},
	{"room", "archive", "room set ROOM --read-only"},
	{"room", "unarchive", "room set ROOM --read-only=false"},
	{"room", "disable close", "room set ROOM --disabled"},
	{"room", "enable reopen", "room set ROOM --disabled=false"},
	{"room", "invite join add-member", "room set ROOM --members-add ADDRESSES"},
	{"room", "kick remove-member", "room set ROOM --members-remove ADDRESSES"},
	{"room", "members", "room get ROOM"},
	{"room", "search find", "room get --filter WORDS"},
	{"room", "history messages", "message get ROOM"},
	{"room", "export", "ediscovery export --room ROOM"},
	{"group", "add-member", "group set GROUP --members-add ADDRESSES"},
	{"group", "remove-member", "group set GROUP --members-remove ADDRESSES"},
	{"group", "members", "group get GROUP"},
	{"admin", "grant", "admin set ADMIN --roles-add ROLES"},
	{"admin", "revoke rm remove delete", "admin set ADMIN --roles-remove ROLES"},
	{"message", "send post", "manual administer/bots"},
	{"message", "erase redact", "message rm"},
	{"message", "hide", "message rm ROOM --id IDS --hide"},
	{"message", "export", "ediscovery export"},
	{"hold", "place", "hold set"},
	{"hold", "lift end", "hold release"},
	{"retention", "purge run", "category purge"},
	{"case", "new create", "ediscovery export"},
	{"case", "verify", "manual compliance/checking-a-proof"},
	{"approval", "reject deny", "approval decline"},
	{"backup", "run start", "backup now"},
	{"backup", "list status", "doctor"},
	{"log", "follow", "log tail"},
	{"log", "export search", "log dump"},
	{"pool", "failover", "pool transfer"},
	{"pool", "nodes members health", "pool status"},
}

// guessedCommand returns the command line to suggest for a word after the path of a group, or "".
func guessedCommand(groupPath, word string) string {
	for _, guess := range Guesses {
		if strings.TrimSpace("parley "+guess.Group) == groupPath && slices.Contains(strings.Fields(guess.Words), word) {
			return "parley " + guess.Meant
		}
	}
	return ""
}
