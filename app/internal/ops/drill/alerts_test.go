package drill

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
)

const alertRules = "../../../../cmd/packaging/prometheus-alerts.yaml"

// lasting is how long the metrics of one moment are taken to last. That is longer than any alert waits.
const lasting = 26 * time.Hour

var (
	sample = regexp.MustCompile(`(?m)^(parley_\w+)(?:\{(.*)\})? (\S+)$`)
	// firingAlert finds an alert in promtool's report of what it did not expect.
	firingAlert = regexp.MustCompile(`\{alertname="(\w+)"(?:, check="([\w-]+)")?\}`)
)

// series returns the metrics of a node that the rules use, as input for `promtool test rules`.
func (s *scene) series(id event.NodeID, rules string) string {
	var out strings.Builder
	write := func(name, labels string, value float64) {
		fmt.Fprintf(&out, "      - {series: '%s{job=\"parley\", instance=%q, %s}', values: '%f+0x%d'}\n",
			name, id, labels, value, lasting/(4*time.Minute))
	}
	status, page := s.page(id, "/metrics")
	if status != http.StatusOK {
		write("up", "", 0)
		return out.String()
	}
	write("up", "", 1)
	for _, m := range sample.FindAllStringSubmatch(page, -1) {
		name, labels := m[1], m[2]
		value, err := strconv.ParseFloat(m[3], 64)
		s.must(err)
		ofHostDisk := strings.HasPrefix(name, "parley_data_disk_") && !slices.Contains(s.box.mounts, s.box.data(id))
		if !strings.Contains(rules, name) || strings.HasSuffix(name, "_bucket") || ofHostDisk {
			continue
		}
		isTime := strings.HasSuffix(name, "_timestamp_seconds") || strings.HasSuffix(name, "_not_after_seconds")
		if isTime && value != 0 { // promtool's clock begins at 0, and is read after lasting
			value += lasting.Seconds() - float64(time.Now().Unix())
		}
		write(name, labels, value)
	}
	return out.String()
}

// alerts returns the alerts that would fire if all nodes kept their present metrics, each as "NAME CHECK". Prometheus's
// own tool evaluates the rules of the packages.
func (s *scene) alerts() (firing []string) {
	if !installed("promtool") {
		return nil
	}
	rules, err := filepath.Abs(alertRules)
	s.must(err)
	test := fmt.Sprintf("rule_files: [%q]\nevaluation_interval: 2h\n", rules) +
		"tests:\n  - interval: 4m\n    input_series:\n"
	for _, n := range s.box.Pool.Nodes {
		test += s.series(event.NodeID(n.ID), s.read(rules))
	}
	test += fmt.Sprintf("    promql_expr_test:\n      - {expr: '%s', eval_time: %.0fh}\n",
		`count by (alertname, check) (ALERTS{alertstate="firing"})`, lasting.Hours())
	file := filepath.Join(s.box.Dir(), "alerts.yaml")
	s.must(os.WriteFile(file, []byte(test), 0o600))
	out, err := exec.CommandContext(s.t.Context(), "promtool", "test", "rules", file).CombinedOutput()
	for _, m := range firingAlert.FindAllStringSubmatch(string(out), -1) {
		firing = append(firing, m[1]+" "+m[2])
	}
	if err != nil && len(firing) == 0 {
		s.t.Fatalf("promtool: %v: %s", err, out)
	}
	return firing
}

// alertsShow returns the alerts that fire, if one is about the check and one has the name.
func (s *scene) alertsShow(check, name string) (string, error) {
	if !installed("promtool") {
		return "not checked", nil
	}
	firing := strings.Join(s.alerts(), ", ") + ","
	if check != "" && !strings.Contains(firing, " "+check+",") || !strings.Contains(firing, name+" ") {
		return "", fmt.Errorf("these fire: %s and not all of %q and %q", firing, check, name)
	}
	return firing, nil
}
