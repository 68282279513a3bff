package archives

import (
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/jsonl"
	"parley/log/event"
)

func TestRSMFIsNoFeed(t *testing.T) {
	archives := &Archives{Feeds: new(compliance.Feeds)}
	err := archives.Check("review", &event.FeedInfo{Adapter: "rsmf"}, true)
	if err == nil || !strings.Contains(err.Error(), "case export --format rsmf") {
		t.Error(err)
	}
}

func TestCheckAdded(t *testing.T) {
	named := func(names ...string) (kinds []compliance.Kind) {
		for _, name := range names {
			kinds = append(kinds, compliance.Kind{Name: name, New: jsonl.Kind.New})
		}
		return kinds
	}
	if err := CheckAdded(named("vault", "vault-2")); err != nil {
		t.Error(err)
	}
	for want, added := range map[string][]compliance.Kind{
		`"syslog" belongs to a built-in`:     named("syslog"),
		`two adapters have the name "vault"`: named("vault", "other", "vault"),
		`"Vault" is not valid`:               named("Vault"),
		`"" is not valid`:                    named(""),
		"lacks the function New":             {{Name: "vault"}},
	} {
		if err := CheckAdded(added); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}
