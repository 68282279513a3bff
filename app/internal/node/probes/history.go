package probes

import (
	"slices"
	"time"

	"parley/app/internal/network"
	"parley/internal/admin/adminapi"
)

const (
	idleInterval = 10 * time.Second // between two probes of a link without trouble

	keptSamples = 30
	// lossySamples is how many of the kept samples must have lost a packet. That takes a loss of about 7 %.
	lossySamples = 7
	// lastingFailures is how many probes must fail in a row before a port counts as closed. Where packets are lost,
	// that happens by chance, so a link with some loss needs lastingFailuresWithLoss.
	lastingFailures         = 3
	lastingFailuresWithLoss = 6
	// lastingTime keeps a node that starts or stops, and opens its ports one after the other, from raising an alarm.
	lastingTime = 10 * time.Second

	suspiciousSamples = 10               // after trouble, a link is probed each second for this many probes
	cleanSamples      = 3                // in a row, before a failure counts as a new outage
	watchedTime       = 60 * time.Second // after an outage, a link is probed each second for this long
)

// history is what the probes of one link have found lately.
type history struct {
	samples      []sample // the newest last
	failingSince time.Time
	outages      network.Incidents
	roundTrip    time.Duration
}

func (s sample) failed() bool { return s.failure != "" }

func (s sample) troubled() bool { return s.failed() || s.retransmitted }

// add stores the result of a probe.
func (h *history) add(s sample) {
	if s.failed() && len(h.failures()) == 0 {
		h.failingSince = s.at
		// A name server that drops some queries does not disturb the open connections between the nodes.
		byNetwork := s.failure == adminapi.LinkUnreachable || s.failure == adminapi.LinkLargePackets
		if byNetwork && !slices.ContainsFunc(h.newest(cleanSamples), sample.troubled) {
			h.outages.Add(s.at)
		}
	}
	if !s.failed() {
		h.roundTrip = s.roundTrip
	}
	h.samples = append(h.newest(keptSamples-1), s)
}

func (h *history) newest(count int) []sample { return h.samples[max(0, len(h.samples)-count):] }

// failures returns the newest samples, as far as all of them have failed.
func (h *history) failures() []sample {
	first := len(h.samples)
	for first > 0 && h.samples[first-1].failed() {
		first--
	}
	return h.samples[first:]
}

// lossy counts the probes that succeeded although packets were lost. The first success after a failure does not count,
// because its first packets were sent during the outage.
func (h *history) lossy() (count int) {
	for i, s := range h.samples {
		if s.retransmitted && !s.failed() && i > 0 && !h.samples[i-1].failed() {
			count++
		}
	}
	return count
}

// fault says what is wrong with the link. If the peer is silent anyway, the probes need only tell why.
func (h *history) fault(now time.Time, silent bool) adminapi.LinkFault {
	failures, lossy := h.failures(), h.lossy()
	needed := lastingFailures
	switch {
	case lossy >= lastingFailures:
		needed = lastingFailuresWithLoss
	case silent:
		needed = 1
	}
	if len(failures) >= needed && (silent || now.Sub(h.failingSince) >= lastingTime) {
		return commonFailure(failures)
	}
	switch {
	case lossy >= lossySamples:
		return adminapi.LinkLoss
	case h.outages.Repeated(now) > 0 && lossy < lastingFailures:
		return adminapi.LinkFlapping
	}
	return ""
}

// commonFailure returns the kind of the newest failures. A link that breaks during a handshake looks once as if it
// dropped large packets, so that kind needs two failures.
func commonFailure(failures []sample) adminapi.LinkFault {
	last := len(failures) - 1
	kind := failures[last].failure
	if kind == adminapi.LinkLargePackets && (last == 0 || failures[last-1].failure != kind) {
		return ""
	}
	return kind
}

// due reports whether the link should be probed now. A link with trouble is probed at each call.
func (h *history) due(now time.Time, silent bool) bool {
	if silent || len(h.samples) == 0 || h.lossy() >= lastingFailures {
		return true
	}
	return slices.ContainsFunc(h.newest(suspiciousSamples), sample.troubled) ||
		h.outages.Within(now, watchedTime) > 0 ||
		now.Sub(h.samples[len(h.samples)-1].at) >= idleInterval
}

// losesPackets reports whether the newest probes suggest a loss of packets. A single one may be chance.
func (h *history) losesPackets() bool {
	recent := history{samples: h.newest(suspiciousSamples)}
	return recent.lossy() > 1
}

// forgetFailures drops the failures of a time in which the peer did not answer at all. They say nothing about one port.
func (h *history) forgetFailures(now time.Time) {
	if failures := h.failures(); len(failures) > 0 {
		h.samples = h.samples[:len(h.samples)-len(failures)+1] // one stays, for lossy
		h.failingSince = now
	}
}
