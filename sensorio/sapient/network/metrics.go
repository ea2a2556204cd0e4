package network

import (
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio/sapient/session"
)

// metrics holds the SAPIENT-specific metrics of one source. The metrics that all sources share belong to
// sensorio.Intake.
type metrics struct {
	links  prometheus.Gauge
	events *prometheus.CounterVec
}

func newMetrics() *metrics {
	return &metrics{
		links: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "sapient_links",
			Help: "Connections of SAPIENT nodes, or to a middleware.",
		}),
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sapient_events_total",
			Help: "SAPIENT session events: registered, refused, malformed, silent, goodbye, alert, task, peer_error.",
		}, []string{"event"}),
	}
}

func (c *metrics) event(e session.Event) {
	if e != "" {
		c.events.WithLabelValues(string(e)).Inc()
	}
}

// measure registers the metrics with the source's ID as a label.
func (c *metrics) measure(reg prometheus.Registerer, source string) error {
	reg = prometheus.WrapRegistererWith(prometheus.Labels{"source": source}, reg)
	for _, m := range []prometheus.Collector{c.links, c.events} {
		if err := reg.Register(m); err != nil {
			return err
		}
	}
	return nil
}
