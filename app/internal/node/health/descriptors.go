package health

import (
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/shortage"
	"parley/webfront/ops"
)

// Descriptors are the file descriptors of this process.
type Descriptors struct{}

func countDescriptors() (open, limit int, err error) {
	if limit, err = shortage.DescriptorLimit(); err != nil {
		return 0, 0, err
	}
	open, err = shortage.OpenDescriptors()
	if shortage.OfDescriptors(err) {
		return limit, limit, nil
	}
	return open, limit, err
}

// Problem warns when nine tenths of the file descriptors are in use, and fails when all are.
func (Descriptors) Problem() error { return descriptorProblem(countDescriptors()) }

func descriptorProblem(open, limit int, err error) error {
	switch {
	case err != nil:
		return ops.Unchecked("this system does not tell the number of open files: " + err.Error())
	case open >= limit:
		return fmt.Errorf("%w; the limit is %d", shortage.ErrNoDescriptors, limit)
	case limit-open <= limit/10:
		return ops.Warning(fmt.Errorf("this node has nearly run out of file descriptors, "+
			"and may refuse new clients: raise its limit (LimitNOFILE, ulimit -n); %d of %d are open", open, limit))
	}
	return nil
}

var (
	openDescriptorsDesc = prometheus.NewDesc("parley_file_descriptors_open",
		"Open files and connections of the node.", nil, nil)
	descriptorLimitDesc = prometheus.NewDesc("parley_file_descriptors_limit",
		"Files and connections that the node may have open.", nil, nil)
)

// Describe implements prometheus.Collector.
func (Descriptors) Describe(ch chan<- *prometheus.Desc) {
	ch <- openDescriptorsDesc
	ch <- descriptorLimitDesc
}

// Collect implements prometheus.Collector. Unlike process_open_fds, the metrics are there when no descriptor is free.
func (Descriptors) Collect(ch chan<- prometheus.Metric) {
	if open, limit, err := countDescriptors(); err == nil {
		ch <- prometheus.MustNewConstMetric(openDescriptorsDesc, prometheus.GaugeValue, float64(open))
		ch <- prometheus.MustNewConstMetric(descriptorLimitDesc, prometheus.GaugeValue, float64(limit))
	}
}

// NameShortage puts a shortage before the finding of a check that it caused. The check may take it for another fault.
func NameShortage(finding error) error {
	cause := shortage.Cause(finding)
	if cause == "" || errors.As(finding, new(ops.Unchecked)) {
		return finding
	}
	return shortageError{cause, finding}
}

// shortageError is a finding with the shortage that has caused it.
type shortageError struct {
	cause   string
	finding error
}

func (e shortageError) Error() string { return e.cause + ". The effect: " + e.finding.Error() }
func (e shortageError) Unwrap() error { return e.finding }
