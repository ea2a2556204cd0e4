package judging

import "github.com/prometheus/client_golang/prometheus"

// metrics holds the pipeline's Prometheus metrics.
type metrics struct {
	sealed, revealed prometheus.Counter
	attested         *prometheus.CounterVec
	uncounted        *prometheus.CounterVec
	events           prometheus.Gauge
	dismissed        prometheus.Counter
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		sealed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "truceline_windows_sealed_total",
			Help: "Own windows with detections that were sealed.",
		}),
		revealed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "truceline_batches_revealed_total",
			Help: "Batches of all nations that are stored and match their seal.",
		}),
		attested: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "truceline_attestations_total",
			Help: "Own attestations by finding.",
		}, []string{"finding"}),
		uncounted: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "truceline_detections_uncounted_total",
			Help: "Detections that are stored but not judged, because they exceed their nation's share.",
		},
			[]string{"nation"}),
		events: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_events",
			Help: "Events in the rolling window of evidence.",
		}),
		dismissed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "truceline_events_not_proposed_total",
			Help: "Events that this node does not propose, as there is nothing to judge: thunder, for example.",
		}),
	}
	r.MustRegister(m.sealed, m.revealed, m.attested, m.uncounted, m.events, m.dismissed)
	return m
}
