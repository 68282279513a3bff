package released_test

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/semver"

	"parley/internal/past/logreplay"
	"parley/internal/testutil/released"
	"parley/internal/version"
	"parley/log"
	"parley/log/event"
)

//suite:core it checks the fixtures of the releases

// featuresSince has what the fixtures must contain from a release on: kinds of events, and files, which begin with ./.
var featuresSince = map[string]string{
	"v0.1": `posted hold_set feed_receipt ./export.jsonl ./checkpoint ./proofs/feed-lyncxml ./proofs/feed-jsonl
		./proofs/feed-csv ./proofs/feed-eml ./proofs/feed-actiance`,
	"v0.2": `file_uploaded file_downloaded messages_removed ./backup ./bot.token ./proofs/case-lyncxml
		./proofs/case-jsonl ./proofs/case-csv ./proofs/case-eml ./proofs/case-actiance ./proofs/case-since`,
	"v0.3": `reacted signed_in wall_set rooms_sided ./proofs/wall.zip`,
	"v0.4": `factor_added preferences_set token_issued ./encrypted ./officer.token ./proofs/traders.zip`,
	"v0.5": `supervision_set review_period_closed content_matched message_reported message_reviewed hold_resolved
		profile_set device_password_issued thread_marked wall_refused index_committed ./bot-account.token
		./proofs/supervision.zip ./proofs/selection.zip ./proofs/received.zip ./proofs/wall-short.zip`,
	"v0.6": `./bot-made.token ./proofs/feed-retired ./proofs/without-matches.zip`,
	"v0.7": `./export-with-files.jsonl ./proofs/hold.zip ./proofs/terms.zip ./proofs/guests.zip`,
}

// completeSince is the first release whose fixture must also have every kind of event that the release knows, and
// every field that is new since then, except those in notStored.
const completeSince = "v0.6"

// notStored has, by reason, the kinds and fields that store.sh leaves out. The goldens of log/event fix their encoding.
var notStored = map[string]string{
	"needs several nodes, or the loss of one": `active_servers_set voters_chosen node_lost pool_recovered`,
	"needs a wrong clock or a restore":        `clock_corrected time_skipped deletion_paused pool_resumed`,
	"needs an LDAP server":                    `directory_set directory_removed directory_synced picture_synced`,
	"needs WORM storage":                      `feed_hold_changed`,
	"needs two imports from Slack":            `MessageImported.VersionOf`,
	"upgrade.sh stores it":                    onlyInUpgradedPool,
}

const onlyInUpgradedPool = `format_raised delivered signing_key_rotated`

// storedLater has the kinds that store.sh stores only from a later release on than the one that added them.
var storedLater = map[string]string{
	"v0.7": `feed_released push_subscribed provider_logged_out contacts_changed invitations_read setting_published
		setting_removed status_published files_removed`,
}

func TestStoredFixturesHaveTheFeaturesOfTheirReleases(t *testing.T) {
	for _, number := range released.Versions {
		t.Run(number, func(t *testing.T) {
			release, dir := semver.MajorMinor("v"+number), released.UnpackAll(t, number)
			stored := storedKindsAndFields(t, dir)
			if featuresSince[release] == "" {
				t.Errorf("featuresSince lacks %s", release)
			}
			for _, feature := range featuresOf(release) {
				_, err := os.Stat(filepath.Join(dir, feature))
				if isFile := strings.HasPrefix(feature, "./"); isFile && err != nil || !isFile && !stored[feature] {
					t.Errorf("the fixture lacks %s: let store.sh store it, or give a reason in notStored", feature)
				}
			}
		})
	}
}

// An exception that the newest fixture does not need would let the next fixture lose a feature.
func TestStoredKindsHaveNoNeedlessException(t *testing.T) {
	newest := released.Versions[len(released.Versions)-1]
	stored, known := storedKindsAndFields(t, released.UnpackAll(t, newest)), kindsAndFields()
	for _, name := range exceptions() {
		if stored[name] || known[name] == "" {
			t.Errorf("remove %s from notStored: the fixture of %s has it, or it does not exist", name, newest)
		}
	}
}

func TestStoredDataExistsOfEveryEarlierRelease(t *testing.T) {
	current := semver.MajorMinor("v" + version.Number)
	for name, since := range kindsAndFields() {
		isOfRelease := func(number string) bool { return semver.MajorMinor("v"+number) == since }
		if semver.Compare(since, current) < 0 && !slices.ContainsFunc(released.Versions, isOfRelease) {
			t.Fatalf("release %s, which added %s, has no fixture", since, name)
		}
	}
}

func TestStoredLogOfTheUpgradedPoolWentThroughEveryFormat(t *testing.T) {
	const firstRecorded = 2 // the log has recorded the format since release 0.3
	dir := released.Fixture{Version: "0.7.0", Upgraded: true}.Unpack(t)
	var started, raised []string
	for _, e := range storedEvents(t, dir) {
		switch v := e.(type) {
		case *event.NodeStarted:
			started = append(started, semver.MajorMinor("v"+v.Version))
		case *event.FormatRaised:
			raised = append(raised, v.Format)
		}
	}
	releases := strings.Fields("v0.1 v0.2 v0.3 v0.4 v0.5 v0.6 v0.7")
	if !slices.Equal(slices.Compact(started), releases) || !slices.Equal(raised, releases[firstRecorded:]) {
		t.Errorf("the releases %v have run the pool, and it rose to the formats %v", started, raised)
	}
	stored := storedKindsAndFields(t, dir)
	for kind := range strings.FieldsSeq(onlyInUpgradedPool) {
		if !stored[kind] {
			t.Errorf("the log lacks %s", kind)
		}
	}
}

// featuresOf returns what the fixture of a release must contain.
func featuresOf(release string) (features []string) {
	for since, list := range featuresSince {
		if semver.Compare(since, release) <= 0 {
			features = append(features, strings.Fields(list)...)
		}
	}
	if semver.Compare(release, completeSince) >= 0 {
		excepted := exceptions()
		for since, list := range storedLater {
			if semver.Compare(since, release) > 0 {
				excepted = append(excepted, strings.Fields(list)...)
			}
		}
		for name, since := range kindsAndFields() {
			if semver.Compare(since, release) <= 0 && !slices.Contains(excepted, name) {
				features = append(features, name)
			}
		}
	}
	slices.Sort(features)
	return slices.Compact(features)
}

func exceptions() []string {
	return strings.Fields(strings.Join(slices.Collect(maps.Values(notStored)), " "))
}

// kindsAndFields returns the first release of each kind of event, and of each field from completeSince on.
func kindsAndFields() map[string]string {
	first := map[string]string{}
	for _, kind := range event.Kinds() {
		first[kind.String()] = kind.Traits().Since
		visitNewFields(reflect.ValueOf(event.New(kind)).Elem(), func(name, since string, _ bool) {
			first[name] = since
		})
	}
	return first
}

// storedEvents returns the events in the audit log of a fixture.
func storedEvents(t *testing.T, dir string) (events []event.Event) {
	t.Helper()
	audit, err := log.Open(filepath.Join(dir, "data", "log"), log.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer audit.Close()
	for e, err := range logreplay.Events(t.Context(), audit, 1, audit.Head().Offset) {
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, e.Event)
	}
	return events
}

// storedKindsAndFields returns the kinds of events in the audit log of a fixture, and the new fields that are set.
func storedKindsAndFields(t *testing.T, dir string) map[string]bool {
	t.Helper()
	stored := map[string]bool{}
	for _, e := range storedEvents(t, dir) {
		stored[e.Kind().String()] = true
		visitNewFields(reflect.ValueOf(e).Elem(), func(name, _ string, isSet bool) {
			stored[name] = stored[name] || isSet
		})
	}
	return stored
}

// visitNewFields visits the fields from completeSince on of a struct and the structs in it. A name is Type.Field.
func visitNewFields(value reflect.Value, visit func(name, since string, isSet bool)) {
	for i := range value.NumField() {
		field := value.Type().Field(i)
		if since := field.Tag.Get("since"); semver.Compare(since, completeSince) >= 0 {
			visit(value.Type().Name()+"."+field.Name, since, !value.Field(i).IsZero())
		}
		if field.Type.Kind() == reflect.Struct {
			visitNewFields(value.Field(i), visit)
		}
	}
}
