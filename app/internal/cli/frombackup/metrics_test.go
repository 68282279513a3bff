package frombackup

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/manual"
)

var update = flag.Bool("update", false, "write the table of the metrics page")

var (
	newestEvent = time.Unix(1_800_000_001, 0)
	errRun      = errors.New("the share is not mounted")
)

func succeed() (time.Time, error) { return newestEvent, nil }
func fail() (time.Time, error)    { return time.Time{}, errRun }

func TestFailedRunKeepsTheLastSuccess(t *testing.T) {
	file := filepath.Join(t.TempDir(), "prepare.prom")
	err := WithMetricsFile(file, fail)
	if !errors.Is(err, errRun) || readMetrics(file) != (prepareMetrics{failing: 1}) {
		t.Fatalf("after a failed first run: %v, %+v", err, readMetrics(file))
	}
	if err := WithMetricsFile(file, succeed); err != nil {
		t.Fatal(err)
	}
	want := readMetrics(file)
	if want.failing != 0 || want.lastSuccess == 0 || want.newestEvent != float64(newestEvent.Unix()) {
		t.Fatalf("after a success: %+v", want)
	}
	want.failing = 1
	if err := WithMetricsFile(file, fail); !errors.Is(err, errRun) || readMetrics(file) != want {
		t.Errorf("after a failure: %v, %+v, want %+v", err, readMetrics(file), want)
	}
}

// What the file contains during a run is what a kill leaves.
func TestKilledRunLeavesMetrics(t *testing.T) {
	file := filepath.Join(t.TempDir(), "prepare.prom")
	var during []byte
	look := func() (_ time.Time, err error) {
		during, err = os.ReadFile(file)
		return newestEvent, err
	}
	err := WithMetricsFile(file, look)
	if err != nil || !strings.Contains(string(during), "\nparley_prepare_last_success_timestamp_seconds 0\n") {
		t.Fatalf("during the first run: %v\n%s", err, during)
	}
	before, err := os.ReadFile(file)
	if err := errors.Join(err, WithMetricsFile(file, look)); err != nil || string(during) != string(before) {
		t.Errorf("during the second run: %v\n%s\nwant\n%s", err, during, before)
	}
}

func TestRunGoesOnWithoutItsMetricsFile(t *testing.T) {
	ran := false
	err := WithMetricsFile(filepath.Join(t.TempDir(), "missing", "prepare.prom"), func() (time.Time, error) {
		ran = true
		return succeed()
	})
	if !ran || !errors.Is(err, os.ErrNotExist) {
		t.Errorf("ran: %t, error: %v", ran, err)
	}
}

func TestAlertUsesTheMetricsOfTheFile(t *testing.T) {
	rules, err := os.ReadFile(filepath.Join(manual.Root(t), "cmd/packaging/prometheus-alerts.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var written []string
	for _, g := range new(prepareMetrics).gauges() {
		written = append(written, g.name)
	}
	used := regexp.MustCompile(`parley_prepare_\w+`).FindAllString(string(rules), -1)
	if fmt.Sprint(used) != fmt.Sprint(written) {
		t.Errorf("the alert uses %v, and the file has %v", used, written)
	}
}

func TestMetricsPage(t *testing.T) {
	table := "| Metric | Type | Meaning |\n|---|---|---|\n"
	for _, g := range new(prepareMetrics).gauges() {
		table += fmt.Sprintf("| `%s` | gauge | %s |\n", g.name, g.help)
	}
	manual.Generated(t, "docs/reference/metrics.md", "metrics of a preparation", table, *update)
}
