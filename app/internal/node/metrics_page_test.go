package node

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/config"
	"parley/compliance/adaptertest"
	"parley/internal/testutil/manual"
)

var (
	// description reads prometheus.Desc.String, which is the only access to the parts of a description.
	description = regexp.MustCompile(
		`^Desc\{fqName: "(\w+)", help: (".*"), unit: "\w*", constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	labelValue = regexp.MustCompile(`="[^"]*"`)
	// internalMetric matches the metrics that mean something only to a reader of the code.
	internalMetric = regexp.MustCompile(`^parley_(admission_round|state_|(projection|scrub|search)_offset|` +
		`log_(append_bytes|appends|committed_index|decoded|last|void)|raft_(apply|commits|forward|last|term)|` +
		`sequencer_(entry|panics|restarts|unknown)|sip_(probes|unfinished))`)
)

type describedMetric struct {
	help   string
	labels []string
}

// describedMetrics returns parley's own metrics by name, including those that have no value yet.
func describedMetrics(t *testing.T, registry prometheus.Collector) map[string]describedMetric {
	descriptions := make(chan *prometheus.Desc)
	go func() {
		defer close(descriptions)
		registry.Describe(descriptions)
	}()
	metrics := map[string]describedMetric{}
	for d := range descriptions {
		parts := description.FindStringSubmatch(d.String())
		if parts == nil {
			t.Errorf("cannot read %s", d)
			continue
		}
		help, err := strconv.Unquote(parts[2])
		if err != nil || help == "" {
			t.Errorf("%s has no help: %v", parts[1], err)
		}
		labels := strings.ReplaceAll(labelValue.ReplaceAllString(parts[3], "")+","+parts[4], ",", " ")
		if strings.HasPrefix(parts[1], "parley_") {
			metrics[parts[1]] = describedMetric{help: help, labels: strings.Fields(labels)}
		}
	}
	return metrics
}

// metricType returns the type that a node reports. A metric without a value is not reported, so its name decides.
func metricType(t *testing.T, name string, reported map[string]string) string {
	isTotal := strings.HasSuffix(name, "_total")
	kind, ok := reported[name]
	switch {
	case !ok && isTotal:
		return "counter"
	case !ok:
		return "gauge"
	case isTotal != (kind == "counter"):
		t.Errorf("%s is a %s, but counters and no other metrics end with _total", name, kind)
	}
	return kind
}

// The page lists the registry of a running node, in which every setting that adds metrics is on.
func TestMetricsPage(t *testing.T) {
	t.Parallel()
	registry := newTrio(t, func(c *config.Config) {
		c.Scrub = config.Scrub{Every: time.Hour, CompareEvery: time.Hour}
		c.TLS.PublicCert, c.TLS.PublicKey = c.TLS.Cert, c.TLS.Key
	}).nodes[0].registry
	until(t, "the comparison of nodes has registered its metrics", func() bool {
		return describedMetrics(t, registry)["parley_scrub_compared_total"].help != ""
	})
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	reported := map[string]string{}
	for _, family := range families {
		reported[family.GetName()] = strings.ToLower(family.GetType().String())
	}
	metrics := describedMetrics(t, registry)
	const forOperators, forDevelopers = "docs/reference/metrics.md", "docs/develop/inside-a-node.md"
	const head = "| Metric | Type | Meaning |\n|---|---|---|\n"
	tables := map[string]string{forOperators: head, forDevelopers: head}
	for _, name := range slices.Sorted(maps.Keys(metrics)) {
		page, series := forOperators, name
		if internalMetric.MatchString(name) {
			page = forDevelopers
		}
		if labels := metrics[name].labels; len(labels) > 0 {
			series += "{" + strings.Join(labels, ",") + "}"
		}
		tables[page] += fmt.Sprintf("| `%s` | %s | %s |\n", series, metricType(t, name, reported),
			strings.ReplaceAll(metrics[name].help, "|", `\|`))
	}
	for page, table := range tables {
		manual.Generated(t, page, "metrics", table, *adaptertest.Update) // the flag -update
	}
}
