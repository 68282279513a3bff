package health

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/log/event"
)

// Jobs shows the background jobs of a node in the admin API and as metrics.
type Jobs struct{ Runner *jobs.Runner }

// Report returns the jobs for the admin API.
func (j Jobs) Report(node event.NodeID) (all []adminapi.JobStatus) {
	for _, s := range j.Runner.Statuses() {
		row := adminapi.JobStatus{
			Job: s.Job.Name, Subject: s.Subject, Node: node, Does: s.Job.Does, State: string(s.State),
			LastSuccess:  s.LastSuccess.UTC().Truncate(time.Second),
			LastFailure:  s.LastFailure.UTC().Truncate(time.Second),
			EverySeconds: s.Job.Every.Seconds(),
			LeaderOnly:   s.Job.LeaderOnly, Deletes: s.Job.Deletes, Outside: s.Job.Outside,
		}
		if s.LastError != nil {
			row.LastError = s.LastError.Error()
		}
		all = append(all, row)
	}
	return all
}

var (
	jobLabels  = []string{"name", "subject"} // Prometheus uses the label "job" itself
	jobFailing = prometheus.NewDesc("parley_job_failing",
		"1 while a background job keeps failing or hangs.", jobLabels, nil)
	jobFailures = prometheus.NewDesc("parley_job_failures_total",
		"Failures of a background job.", jobLabels, nil)
	jobSuccess = prometheus.NewDesc("parley_job_last_success_timestamp_seconds",
		"When a background job last succeeded on this node, as a Unix time; 0: not since the start.", jobLabels, nil)
)

// Describe implements prometheus.Collector.
func (Jobs) Describe(out chan<- *prometheus.Desc) {
	out <- jobFailing
	out <- jobFailures
	out <- jobSuccess
}

// Collect implements prometheus.Collector.
func (j Jobs) Collect(out chan<- prometheus.Metric) {
	for _, s := range j.Runner.Statuses() {
		failing, success := 0.0, float64(max(0, s.LastSuccess.Unix()))
		if s.State == jobs.Failing {
			failing = 1
		}
		labels := []string{s.Job.Name, s.Subject}
		out <- prometheus.MustNewConstMetric(jobFailing, prometheus.GaugeValue, failing, labels...)
		out <- prometheus.MustNewConstMetric(jobFailures, prometheus.CounterValue, float64(s.Failures), labels...)
		out <- prometheus.MustNewConstMetric(jobSuccess, prometheus.GaugeValue, success, labels...)
	}
}
