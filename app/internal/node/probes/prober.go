package probes

import (
	"context"
	"crypto/tls"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log/event"
)

// Port names one of the ports that nodes need of each other. It is the label of the metrics.
type Port string

// The ports.
const (
	PeerPort  Port = "peer"
	HTTPSPort Port = "https"
)

// Endpoint is one port of another node.
type Endpoint struct {
	Node event.NodeID
	Port Port
}

// Target says where an endpoint is.
type Target struct {
	Address string
	Silent  bool // the node does not answer the other calls of this node
}

// Prober probes the links of one node. It is a prometheus.Collector.
type Prober struct {
	TLS func(node string) *tls.Config // for calling a node

	running panics.WaitGroup

	mu    panics.Mutex
	links map[Endpoint]*link
}

type link struct {
	Target
	history
	probing                         bool
	probes, failed, withRetransmits int
}

// Probe begins the probes that are due, and forgets the links that are not among the targets. Call it once a second.
// The probes go on after the call, and end early with ctx.
func (p *Prober) Probe(ctx context.Context, targets map[Endpoint]Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	links := make(map[Endpoint]*link, len(targets))
	suspicious := false // a bad cable concerns all links of a machine
	for _, l := range p.links {
		suspicious = suspicious || !l.Silent && l.losesPackets()
	}
	for endpoint, target := range targets {
		l := p.links[endpoint]
		if l == nil || l.Address != target.Address {
			l = &link{}
		}
		if l.Silent && !target.Silent {
			l.forgetFailures(now)
		}
		l.Target = target
		links[endpoint] = l
		if !l.probing && (suspicious || l.due(now, l.Silent)) {
			l.probing = true
			p.running.Go(func() { p.probeLink(ctx, endpoint.Node, target.Address, l) })
		}
	}
	p.links = links
}

// Wait returns when all probes have ended.
func (p *Prober) Wait() { p.running.Wait() }

func (p *Prober) probeLink(ctx context.Context, node event.NodeID, address string, l *link) {
	result, valid := probe(ctx, address, p.TLS(string(node)))
	p.mu.Lock()
	defer p.mu.Unlock()
	l.probing = false
	if !valid {
		return
	}
	l.add(result)
	l.probes++
	if result.failed() {
		l.failed++
	} else if result.retransmitted {
		l.withRetransmits++
	}
}

// Link returns what was measured of an endpoint. It is empty if the endpoint is not probed.
func (p *Prober) Link(endpoint Endpoint) adminapi.Link {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.links[endpoint]
	if l == nil {
		return adminapi.Link{}
	}
	return adminapi.Link{Address: l.Address, Fault: l.fault(time.Now(), l.Silent),
		RoundTripMS: float64(l.roundTrip.Microseconds()) / 1000}
}

func linkDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("parley_link_"+name, help, []string{"peer", "port"}, nil)
}

var (
	roundTripDesc = linkDesc("round_trip_seconds", "Round-trip time to a port of another node, at the last probe.")
	probesDesc    = linkDesc("probes_total", "Probes of a port of another node.")
	failedDesc    = linkDesc("probes_failed_total", "Probes that did not complete a TLS handshake.")
	lossyDesc     = linkDesc("probes_retransmitted_total", "Probes that succeeded although packets were lost.")
)

// Describe implements prometheus.Collector.
func (*Prober) Describe(descriptions chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{roundTripDesc, probesDesc, failedDesc, lossyDesc} {
		descriptions <- desc
	}
}

// Collect implements prometheus.Collector.
func (p *Prober) Collect(metrics chan<- prometheus.Metric) {
	for _, metric := range p.metrics() {
		metrics <- metric
	}
}

func (p *Prober) metrics() (all []prometheus.Metric) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for endpoint, l := range p.links {
		add := func(desc *prometheus.Desc, kind prometheus.ValueType, value float64) {
			metric := prometheus.MustNewConstMetric(desc, kind, value, string(endpoint.Node), string(endpoint.Port))
			all = append(all, metric)
		}
		if l.roundTrip > 0 {
			add(roundTripDesc, prometheus.GaugeValue, l.roundTrip.Seconds())
		}
		add(probesDesc, prometheus.CounterValue, float64(l.probes))
		add(failedDesc, prometheus.CounterValue, float64(l.failed))
		add(lossyDesc, prometheus.CounterValue, float64(l.withRetransmits))
	}
	return all
}
