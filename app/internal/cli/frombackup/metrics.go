package frombackup

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// MetricsFileHelp is the help of the option --metrics-file.
const MetricsFileHelp = "with --prepare: write the result to `FILE` for the textfile collector of node_exporter, " +
	"even if the run fails"

// prepareMetrics are the values in a metrics file.
type prepareMetrics struct{ failing, lastSuccess, newestEvent float64 }

// A gauge describes one of these values.
type gauge struct {
	name, help string
	value      *float64
}

func (m *prepareMetrics) gauges() []gauge {
	return []gauge{
		{"parley_prepare_failing", "1 if the last run has failed. A run that is killed changes no metric.", &m.failing},
		{"parley_prepare_last_success_timestamp_seconds",
			"When the last successful run ended, as a Unix time; 0: there was none.", &m.lastSuccess},
		{"parley_prepare_newest_event_timestamp_seconds",
			"Unix time of the newest event after the last successful run; 0: there was none.", &m.newestEvent},
	}
}

// WithMetricsFile runs a preparation, which returns the time of its newest event, and writes the result to a file in
// the text format of Prometheus. An empty name means no file. A file that cannot be written is an error, but does not
// keep the preparation from running.
func WithMetricsFile(file string, prepare func() (newestEvent time.Time, err error)) error {
	if file == "" {
		_, err := prepare()
		return err
	}
	// If every run is killed, an alert still needs a file. The write after the run reports any error.
	if _, err := os.Stat(file); err != nil {
		_ = new(prepareMetrics).write(file)
	}
	newestEvent, err := prepare()
	metrics := prepareMetrics{lastSuccess: float64(time.Now().Unix()), newestEvent: float64(newestEvent.Unix())}
	if err != nil {
		metrics = readMetrics(file)
		metrics.failing = 1
	}
	return errors.Join(err, metrics.write(file))
}

// readMetrics returns what an earlier run has written. A value that cannot be read is 0, so the run counts as overdue.
func readMetrics(file string) (m prepareMetrics) {
	content, err := os.ReadFile(file)
	if err != nil {
		return m
	}
	for line := range strings.Lines(string(content)) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		value, err := strconv.ParseFloat(text, 64)
		for _, g := range m.gauges() {
			if err == nil && g.name == name {
				*g.value = value
			}
		}
	}
	return m
}

// write replaces the file atomically.
func (m *prepareMetrics) write(file string) error {
	registry := prometheus.NewRegistry()
	for _, g := range m.gauges() {
		metric := prometheus.NewGauge(prometheus.GaugeOpts{Name: g.name, Help: g.help})
		metric.Set(*g.value)
		registry.MustRegister(metric)
	}
	if err := prometheus.WriteToTextfile(file, registry); err != nil {
		return fmt.Errorf("cannot write the metrics to %s: %w. Give --metrics-file a file in a directory that "+
			"this user can write to", file, err)
	}
	return nil
}
