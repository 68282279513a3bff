package chat

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat/feeds"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/roles"
)

// Release 0.3 knows these kinds of events and their fields, but not these values.
func TestNewValuesWaitForTheFormat(t *testing.T) {
	s, _ := markPool(t, true)
	s.raise()
	officer, err := roles.Of(string(roles.ComplianceOfficer))
	if err != nil {
		t.Fatal(err)
	}
	commands := []Command{
		&ChangeAdmin{Admin: "admin:olga", Roles: officer},
		&IssueToken{Admin: "admin:otto", Roles: officer, SHA256: make([]byte, accounts.TokenHashBytes)},
		&SetFeed{Feed: "siem", Info: event.FeedInfo{Adapter: feeds.SyslogAdapter}},
		&SetDirectory{Directory: "corp", Secret: event.Secret{Sealed: []byte{1}},
			Info: event.DirectoryInfo{URL: "ldaps://dc1 ldaps://dc2", BindDN: "CN=reader", Base: "DC=test"}},
	}
	for _, command := range commands {
		_, _, err := s.do(admin, command)
		wantCode(t, err, CodeUnsupported)
	}
	s.must(admin, &FinishUpgrade{Members: []event.NodeID{"n1"}, Format: NewestFormat()})
	for _, command := range commands {
		s.must(admin, command)
	}
}
