package members

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	spareVotersDesc = prometheus.NewDesc("parley_pool_spare_voters",
		"How many more voters the pool can lose; less than 0 if it has no majority.", nil, nil)
	repeatedElectionsDesc = prometheus.NewDesc("parley_pool_repeated_elections",
		"Elections within 5 minutes, while the check nodes warns of them; otherwise 0.", nil, nil)
)

// Describe implements prometheus.Collector.
func (p *Pool) Describe(descriptions chan<- *prometheus.Desc) {
	descriptions <- spareVotersDesc
	descriptions <- repeatedElectionsDesc
	p.prober.Describe(descriptions)
}

// Collect implements prometheus.Collector. The spare voters are known once this node has heard from the others.
func (p *Pool) Collect(metrics chan<- prometheus.Metric) {
	if members, settled := p.raft.Presence(); settled {
		metrics <- prometheus.MustNewConstMetric(spareVotersDesc, prometheus.GaugeValue, float64(spareVoters(members)))
	}
	_, repeated := p.watch.countElections(time.Now())
	metrics <- prometheus.MustNewConstMetric(repeatedElectionsDesc, prometheus.GaugeValue, float64(repeated))
	p.prober.Collect(metrics)
}
