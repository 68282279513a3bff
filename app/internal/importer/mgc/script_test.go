package mgc

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/importer/lync"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/testutil/suite"
)

const script = "../../../../docs/administer/Dump-Mgc.ps1"

// The generator stands for the script in all other tests.
func TestTheScriptWritesWhatTheGeneratorDoes(t *testing.T) {
	source, err := os.ReadFile(script)
	d := generate(t, small)
	d.must(err)
	text := regexp.MustCompile(`' \+\n +['"]`).ReplaceAllString(string(source), "")
	query := regexp.MustCompile(`(?:    |Export-Query ')(\w+)(?: = |' \()'SELECT (?:TOP 100 )?(.*?) FROM`)
	columns := map[string]string{"period": strings.ReplaceAll(dumpPeriod.needs, " ", ",")}
	for _, q := range query.FindAllStringSubmatch(text, -1) {
		columns[q[1]] = regexp.MustCompile(`(?:[A-Z]+\(.*?\)|NULL) AS | `).ReplaceAllString(q[2], "")
	}
	if names, _ := filepath.Glob(filepath.Join(d.dir, "*.csv")); len(columns) != len(names)-1 { // without counts.csv
		t.Fatalf("the script writes %v for %v", columns, names)
	}
	for _, want := range []string{`'` + canaryPrefix + `' + [char] 0xfc + [char] 0x65e5`, columns["period"]} {
		if !strings.Contains(text, want) {
			t.Errorf("the script lacks %s", want)
		}
	}
	for name, header := range columns {
		written, err := os.ReadFile(filepath.Join(d.dir, name+".csv"))
		if err != nil || !strings.HasPrefix(string(written), header+","+canary+"\r\n") {
			t.Errorf("the script writes %s with the columns %s; %v", name, header, err)
		}
	}
}

func TestMessagesOutsideThePeriodAreCounted(t *testing.T) {
	middle := small
	middle.Since, middle.Until = mgctest.Begin.AddDate(1, 0, 0), mgctest.End.AddDate(-2, 0, 0)
	generate(t, middle).expectNote("from 2015-01-01T00:00:00Z until before 2022-01-01T00:00:00Z; " +
		"12 earlier and 24 later messages of the database are NOT in it")
	generate(t, small).expectNote("the database had no others")

	old := unchecked(t) // earlier scripts wrote no period
	old.remove("period.csv")
	old.expectNote("it is not known whether the database has messages outside")
}

func (d database) expectNote(text string) {
	d.Helper()
	if notes := strings.Join(d.convert().Notes, "\n"); !strings.Contains(notes, text) {
		d.Errorf("the notes lack %q:\n%s", text, notes)
	}
}

// dumped runs the script in Berlin's time zone, against a stand-in for SQL Server that has the tables of d.
func (d database) dumped(args ...string) (dump database, output string, err error) {
	dump = database{d.TB, filepath.Join(d.TempDir(), "dump")}
	standIn := []string{"-NoProfile", "-File", "testdata/standin.ps1", "-Script", script, "-Database", d.dir}
	cmd := exec.CommandContext(d.Context(), "pwsh", slices.Concat(standIn, []string{"-Out", dump.dir}, args)...)
	cmd.Env = append(os.Environ(), "TZ=Europe/Berlin", "HOME="+d.TempDir(),
		"POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off")
	said, err := cmd.CombinedOutput()
	return dump, string(said), err
}

func TestScriptLosesNothingBetweenPeriodsOrAtCutover(t *testing.T) {
	suite.Long(t)
	if _, err := exec.LookPath("pwsh"); err != nil {
		t.Skip("PowerShell (pwsh) is not installed")
	}
	size := small
	size.FileEvery = 0
	d := generate(t, size)
	d.remove("counts.csv", "totals.csv")
	border, justNow := time.Date(2024, 3, 1, 3, 0, 0, 0, time.UTC), time.Now()
	for i, at := range []time.Time{border.Add(-100), border, border.Add(30 * time.Minute), justNow} {
		d.add("tblChat", fmt.Sprintf(`3,%d,%d,11,0,"near an end",,,`, 1000+i, lync.Ticks(at)))
	}
	dump := func(args ...string) (database, string) {
		t.Helper()
		dump, output, err := d.dumped(args...)
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, output)
		}
		return dump, output
	}
	messages := func(dumps ...database) (rows []string) {
		for _, dump := range dumps {
			for _, m := range dump.convert().Messages {
				rows = append(rows, fmt.Sprintf("%+v", m))
			}
		}
		return slices.Sorted(slices.Values(rows))
	}

	early, advice := dump("-Until", "2024-03-01T03:00:00", "-MayExecute")
	late, _ := dump("-Since", "2024-03-01T03:00:00Z")
	if got, want := messages(early, late), messages(d); !slices.Equal(got, want) || len(want) != size.Messages+4 {
		t.Errorf("two periods have %d messages, the database has %d, or their texts differ", len(got), len(want))
	}
	if !strings.Contains(advice, "-Since 2024-03-01T03:00:00Z") || strings.Contains(advice, "fnTicksToDate") {
		t.Errorf("the script says:\n%s", advice)
	}
	early.expectNote("until before 2024-03-01T03:00:00Z; 0 earlier and 3 later")
	late.expectNote("121 earlier and 0 later")
	late.expectNote("there is no times.csv")

	withOffset, _ := dump("-Since", "2024-03-01T04:00+01:00", "-Until", "2024-03-02")
	withOffset.expectNote("from 2024-03-01T03:00:00Z until before 2024-03-02T00:00:00Z; 121 earlier and 1 later")
	if _, output, err := d.dumped("-Since", "01/03/2024"); err == nil || !strings.Contains(output, "-Since is") {
		t.Errorf("an ambiguous date: %v\n%s", err, output)
	}
}
