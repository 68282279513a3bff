package pooldir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
)

// Carried says which pool-wide settings of an old pool a restored one has got, by key or section.
type Carried struct {
	Taken []string
	Left  []string // the configuration files have these as comments

	// AcceptsSIP says that the new nodes listen for SIP clients. A backup does not say whether the old ones did.
	AcceptsSIP bool
}

// wholeSections are the sections whose keys work only together.
var wholeSections = []string{"tls.acme", "raft", "oidc", "push", "mail", "tracing", "files.s3", "backup.s3"}

// neverRestored are settings that are left out even if all their values are known. With them the new pool would order
// certificates for the old pool's names, use its buckets, or let programs sign in without a password.
var neverRestored = []string{"tls.acme", "files.s3", "backup.s3", "backup.dir", "locked_buckets",
	"sip.loopback_without_challenge"}

// leftOutHead precedes the settings that a restore has left out.
const leftOutHead = `# The old pool also had the settings below. They need its files, secrets or services.
# To use one, add it to the sections above on every node, and replace each "…".
`

// TakeSettings gives the nodes of a new pool the pool-wide settings that an old pool has recorded. It keeps what the
// new pool sets itself, and leaves out what the nodes could not start with.
func (p *Pool) TakeSettings(old config.Settings, now time.Time) (c Carried, err error) {
	first := p.Nodes[0]
	fresh, err := first.Load(nil)
	if err != nil {
		return c, err
	}
	template, err := os.ReadFile(first.Config)
	if err != nil {
		return c, err
	}
	c.AcceptsSIP = fresh.HasSIP()
	var taken, left []string
	for _, group := range groupsToRestore(old, &fresh) {
		isUsable := isPortable(old, group)
		if isUsable {
			if err := writeRestored(first, template, old, slices.Concat(taken, group.keys), nil); err != nil {
				return c, err
			}
			tried, err := first.Load(nil)
			isUsable = err == nil && tried.Check(now) == nil
		}
		switch {
		case isUsable:
			taken, c.Taken = append(taken, group.keys...), append(c.Taken, group.name)
		case group.name == "oidc" && old["oidc.only"] == "true":
			// Without the policy, leavers' passwords would work again. So only the keys of files are left out.
			for _, key := range group.keys {
				if old.Withholds(key) {
					left, c.Left = append(left, key), append(c.Left, key)
				} else {
					taken, c.Taken = append(taken, key), append(c.Taken, key)
				}
			}
		default:
			left, c.Left = append(left, group.keys...), append(c.Left, group.name)
		}
	}
	for i, n := range p.Nodes {
		if i > 0 {
			if template, err = os.ReadFile(n.Config); err != nil {
				return c, err
			}
		}
		if err := writeRestored(n, template, old, taken, left); err != nil {
			return c, err
		}
	}
	return c, nil
}

// keyGroup is what is restored whole or not at all: one of wholeSections, a list, or a single key.
type keyGroup struct {
	name string
	keys []string
}

// groupsToRestore returns the settings of the old pool that a new node lacks.
func groupsToRestore(old config.Settings, fresh *config.Config) (groups []keyGroup) {
	defaults := config.Default()
	has, unset := fresh.PoolWide(nil), defaults.PoolWide(nil)
	for _, key := range config.KeysToCarry(old, has) {
		isNew := has[key] != unset[key]
		if key == "admin.credentials" { // the new token replaces only that of the same name
			isNew = !slices.ContainsFunc(old.Items(key), func(name string) bool { return name != AdminName })
		}
		if key == "backup.every" && old[key] != unset[key] { // an operator's choice outranks that of `parley init`
			isNew = false
		}
		if isNew || old[key] == "" {
			continue
		}
		name := key
		for _, section := range wholeSections {
			if strings.HasPrefix(key, section+".") {
				name = section
			}
		}
		if len(groups) == 0 || groups[len(groups)-1].name != name { // the keys are sorted
			groups = append(groups, keyGroup{name: name})
		}
		last := &groups[len(groups)-1]
		last.keys = append(last.keys, key)
	}
	// The section mail names one of mail_servers, so it can be tried only after that list.
	if i := slices.IndexFunc(groups, func(g keyGroup) bool { return g.name == "mail" }); i >= 0 {
		return slices.Concat(groups[:i], groups[i+1:], groups[i:i+1])
	}
	return groups
}

// isPortable reports whether some settings need nothing that only the old pool's machines had.
func isPortable(old config.Settings, group keyGroup) bool {
	needsKeytab := group.name == "sip.authentication" && slices.Equal(old.Items(group.name), []string{"kerberos"})
	return !needsKeytab && !slices.Contains(neverRestored, group.name) &&
		!slices.ContainsFunc(group.keys, old.Withholds)
}

// writeRestored writes a node's configuration: the template with the keys taken, and those left out as comments.
func writeRestored(n Node, template []byte, old config.Settings, taken, left []string) error {
	text, err := config.WithSettings(template, old, taken, "the old pool")
	if err != nil {
		return err
	}
	if len(left) > 0 {
		comment, err := old.AsComment(left)
		if err != nil {
			return err
		}
		text = slices.Concat(text, []byte(leftOutHead), comment)
	}
	return file{ConfigFile, 0o644, text}.write(filepath.Dir(n.Config))
}
