package processes

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/manual"
	"parley/internal/testutil/suite"
)

// skippedBlocks has the whole text of each block that the test does not run, and the reason. A block that has changed
// is no longer skipped.
var skippedBlocks = []struct{ reason, commands string }{
	{"it needs a domain controller", "samba-tool spn add HTTP/chat.example.com parley-web\n" +
		"samba-tool domain exportkeytab web.keytab --principal=HTTP/chat.example.com\n"},
	{"it needs a Kerberos ticket", "curl --negotiate -u : -X POST https://chat.example.com/chat/v1/session/kerberos\n"},
	{"it needs the program aws", "aws s3 sync s3://records/vault vault\n" +
		"parley-verify --key pool.vkey --to 2026-06-30 vault\n"},
}

// preparations has what a reader does outside the blocks, because the text around them says so. Each is a function of
// testdata/guides.sh, which runs before the first block that contains a command.
var preparations = []struct{ function, before string }{
	{"connect_outside_systems", `parley user invite "Anna Berg`},
	{"write_new_password", "parley user passwd anna.lund"},
	{"sign_in_alice_and_bob", "parley user sign-ins bob"},
	{"sign_in_at_provider", "parley user unbind alice"},
	{"enrol_authenticator_app bob", "parley second-factor reset bob"},
	{"copy_token_of_bot", "export NODE="},
	{"adapt_dump_to_domain", "parley data convert dump"},
	{"mount_archive_share", "parley feed set journal --adapter"},
	{"write_example_messages", "parley feed set journal --adapter"},
	{"await_journal", "parley feed list"},
	{"await_refused_mails", "parley feed replay mail --refused"},
	{"await_vault", "parley feed prove --feed vault"},
	{"issue_token connie", "parley wall approve"},
	{"send_despite_warning", "parley review list --credentials"},
	{"issue_token alice", "export PARLEY_CREDENTIALS="},
	{"issue_token olivia", "export PARLEY_CREDENTIALS="},
	{"receive_public_key", "parley-verify --key pool.vkey request-114.zip"},
	{"export_since_checkpoint", "--since kept.checkpoint"},
}

// readersValues has the examples for which each reader has another value, and that value in the words of the shell.
var readersValues = []struct{ example, value string }{
	{"--expires 2030-01-01", `--expires "$(date -d '+1 year' +%F)"`},
	{"--url ldaps://dc1.example.com", `--url "$DIRECTORY_URL"`},
	{"--bind-dn cn=parley,dc=example,dc=com", `--bind-dn "$DIRECTORY_BIND_DN"`},
	{"--confirm a3fff13b", `--confirm "$(code_of_held_back_sync)"`},
	{"--id ea4c0eea12e8d717", `--id "$(id_of_browser bob)"`},
	{"--for 10m", "--for 1s"},
	{"--mails 2", `--mails "$(count_refused_mails)"`},
	{"--until 2019-12-31", `--until "$(date -u +%FT%TZ)"`},
	{"bucket=records", `bucket="$BUCKET"`},
	{`'falcon OR "project bird"'`, "Fabrikam"},
	{"'falcon OR peregrine'", "Fabrikam"},
	{"--room Deals --id 41,57", `--room "Project Oak" --id 1`},
	{"1-4711", `"$ITEM"`},
	{"approve 41", `approve "$(number_of_request)"`},
	{"pool.vkey request-114.zip", "pool.vkey request-114.zip --summary"}, // as on the reader's terminal
}

// guideInIndex matches the link to an administrator's or a compliance guide in the lists of docs/README.md.
var guideInIndex = regexp.MustCompile(`(?m)^\* \[.*?\]\(((?:administer|compliance)/.*?\.md)\)`)

// The commands of the administrator's and the compliance guides run in the order of the manual's index, on the server
// that the installation guide sets up.
func TestCommandsOfTheGuides(t *testing.T) {
	suite.Long(t)
	if os.Getenv("SERVE_OUTSIDE_SYSTEMS") != "" {
		serveOutsideSystems(t)
		return
	}
	var steps []step
	for _, link := range guideInIndex.FindAllStringSubmatch(manual.Read(t, "docs/README.md").Text, -1) {
		steps = append(steps, stepsOf(t, manual.Read(t, "docs/"+link[1]))...)
	}
	steps = withoutSkippedBlocks(t, steps)
	t.Logf("%d blocks run, and %d are skipped", len(steps), len(skippedBlocks))
	steps = withPreparations(t, steps)
	insertReadersValues(t, steps)

	testProgram, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeExportsOfOtherServers(t, dir)
	functions := step{commands: manual.Code{Place: "testdata/guides.sh", Text: text(t, "testdata/guides.sh")}}
	install := stepsOf(t, manual.Read(t, "docs/start/single-server.md"))
	follow(t, slices.Concat(install, []step{functions}, steps), dir, "TEST_PROGRAM="+testProgram)
}

func withoutSkippedBlocks(t *testing.T, steps []step) []step {
	for _, skipped := range skippedBlocks {
		i := slices.IndexFunc(steps, func(s step) bool { return s.commands.Text == skipped.commands })
		if i < 0 {
			t.Fatalf("no guide has this block of skippedBlocks:\n%s", skipped.commands)
		}
		t.Logf("%s is skipped: %s", steps[i].commands.Place, skipped.reason)
		steps = slices.Delete(steps, i, i+1)
	}
	return steps
}

func withPreparations(t *testing.T, steps []step) []step {
	for _, p := range preparations {
		i := slices.IndexFunc(steps, func(s step) bool { return strings.Contains(s.commands.Text, p.before) })
		if i < 0 {
			t.Fatalf("no guide has the command %q, which %s prepares", p.before, p.function)
		}
		call := manual.Code{Place: p.function + ", before " + steps[i].commands.Place, Text: p.function + "\n"}
		steps = slices.Insert(steps, i, step{commands: call})
	}
	return steps
}

func insertReadersValues(t *testing.T, steps []step) {
	for _, v := range readersValues {
		if !slices.ContainsFunc(steps, func(s step) bool { return strings.Contains(s.commands.Text, v.example) }) {
			t.Fatalf("no guide has the example %q of readersValues", v.example)
		}
		for i := range steps {
			steps[i].commands.Text = strings.ReplaceAll(steps[i].commands.Text, v.example, v.value)
		}
	}
}
