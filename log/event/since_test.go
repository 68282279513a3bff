package event

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/semver"
)

// ignored are fields that nodes of the first version may ignore, with the reason.
var ignored = map[string]string{
	"Link.Type": "only messages with uploaded files have it", "Link.Width": "the same", "Link.Height": "the same",
	"Secret.Sealed":     "such a node cannot check the password; others can",
	"FeedReceipt.Limit": "only proofs need it", "FeedReceipt.Refused": "the same",
}

const next = "What is new needs the version that has it first, such as v0.2: Number in internal/version without the last part"

// TestSince compares the events with those of the first version, which are in testdata/v0.1.txt. Its nodes stop at a kind that
// they do not know, and lose a field that they do not know, so Since must have both.
func TestSince(t *testing.T) {
	b, err := os.ReadFile("testdata/v0.1.txt")
	if err != nil {
		t.Fatal(err)
	}
	first := map[string][]string{} // fields in lower case, by type
	for line := range strings.Lines(string(b)) {
		words := strings.Fields(line)
		first[words[0]] = words[1:]
	}
	checked := map[reflect.Type]bool{}
	var check func(in reflect.Type)
	check = func(in reflect.Type) {
		if checked[in] {
			return
		}
		checked[in] = true
		for _, f := range fieldsOf(in) {
			known := slices.Contains(first[in.Name()], strings.ToLower(f.Name))
			of := f.Type
			if of.Kind() == reflect.Slice {
				of = of.Elem()
			}
			inner := of.Kind() == reflect.Struct && first[of.Name()] != nil
			if inner {
				check(of)
			}
			name, since := in.Name()+"."+f.Name, f.Tag.Get("since")
			if gated := since != "" || ignored[name] != ""; gated == (known || inner) {
				t.Errorf("%s: the first version knows it: %v; tag since: %q. %s", name, known || inner, since, next)
			}
			if since != semver.MajorMinor(since) {
				t.Errorf("%s: tag since: %q. %s", name, since, next)
			}
		}
	}
	for k, row := range kinds {
		made := reflect.TypeOf(row.make()).Elem()
		if (first[made.Name()] != nil) != (row.first == "") || row.first != semver.MajorMinor(row.first) {
			t.Errorf("%s: since %q. %s", k, row.first, next)
		}
		if first[made.Name()] != nil {
			check(made)
		}
	}
}

func TestSinceOfFields(t *testing.T) {
	for want, events := range map[string][]Event{
		"": {&Posted{MessageID: 1, Text: "hello"}, &RoomCreated{Info: RoomInfo{Name: "Lobby"}}, &FeedCut{Feed: "archive"}},
		"v0.2": {&FileUploaded{}, &RoomChanged{Info: RoomInfo{Topic: "tides"}}, &RoomCreated{Info: RoomInfo{FileQuota: 1}}, &CategoryChanged{Info: CategoryInfo{FileQuota: 1}},
			&ConfigurationSet{Info: ConfigurationInfo{FileQuota: 1}}, &FeedCut{Smaller: true},
			&Posted{Replaces: Replaced{MessageID: 1}}, &MessageImported{Replaces: Replaced{MessageID: 1}}},
		"v0.8": {&MessageImported{Reactions: []Reaction{{Bots: []Principal{"sip:build@a.test"}}}},
			&ConfigurationSet{Info: ConfigurationInfo{DefaultKeepDays: 1}}, &PoolRecovered{SignedOut: true}},
		"v0.5": {
			&UserChanged{Info: UserInfo{Origin: Origin{PasswordChanged: 1}}},
			&UserChanged{Info: UserInfo{Origin: Origin{HomeChanged: 1}}},
		},
	} {
		for _, e := range events {
			if got := Since(e); got != want {
				t.Errorf("%s %+v is known since %q, want %q", e.Kind(), e, got, want)
			}
		}
	}
}

func TestKnows(t *testing.T) {
	for version, want := range map[string]bool{"0.1.0-dev": false, "0.1.9": false, "0.2.0-dev": true, "0.2.0-dev.20261222+gabc": true, "0.10.0": true, "1.0.0": true,
		"test": true, "": true} {
		if got := Knows(version, "v0.2"); got != want {
			t.Errorf("%q knows what exists since v0.2: %v", version, got)
		}
	}
}

func TestSinceOfValues(t *testing.T) {
	feed := func(adapter, option string) Event {
		return &FeedSet{Info: FeedInfo{Adapter: adapter, Options: []FeedOption{{Name: option, Value: "x"}}}}
	}
	hold := func(author Principal) Event { return &HoldSet{Info: HoldInfo{Authors: []Principal{author}}} }
	for want, events := range map[string][]Event{
		"":       {feed("jsonl", "dir"), hold("sip:ann@a.test"), &AdminChanged{Roles: []string{"auditor"}}},
		Format03: {feed("jsonl", "bucket"), feed("smtp", "pass_over"), &DirectorySet{Info: DirectoryInfo{URL: "a"}}},
		Format04: {feed("syslog", "server"), hold("group:0f8fad5b-d9cb-469f-a165-70867728950e"),
			&AdminChanged{Roles: []string{"compliance-officer"}}, &DirectorySet{Info: DirectoryInfo{URL: "a b"}}},
	} {
		for _, e := range events {
			if got := Since(e); got != want {
				t.Errorf("%s %+v is known since %q, want %q", e.Kind(), e, got, want)
			}
		}
	}
}
