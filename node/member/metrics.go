package member

import (
	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/view"
	"truceline/treaty"
)

// metrics holds the member's own metrics. Its components register theirs separately.
type metrics struct {
	height, final    prometheus.Gauge
	cosigned, leader prometheus.Gauge
	lag              prometheus.Histogram
	stalled          prometheus.Gauge

	complaints *prometheus.CounterVec
	deposed    *prometheus.CounterVec
	tenure     prometheus.Gauge
	backup     prometheus.Gauge
	sync       prometheus.Gauge
	twice      *prometheus.GaugeVec
}

// initAlarmCounters sets to 0 the counters that trigger alerts. Otherwise a series would first appear with the value 1,
// in which Prometheus sees no increase.
func (m *metrics) initAlarmCounters(nations []treaty.Nation) {
	for _, k := range nations {
		for _, about := range []view.Reason{view.RecordLeftOut, view.NoProgress, view.TwoOrders} {
			m.deposed.WithLabelValues(string(k), string(about))
		}
	}
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		height: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_finality_height",
			Help: "Height of the last certificate.",
		}),
		final: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_ledger_final_size",
			Help: "Ledger size under the last certificate.",
		}),
		cosigned: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_ledger_cosigned_size",
			Help: "Ledger size under the last cosigned checkpoint.",
		}),
		leader: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_order_leader",
			Help: "1 while this node is the Raft leader.",
		}),
		lag: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "truceline_final_seconds",
			Help:    "Time from the creation of an own record until it is FINAL.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 16),
		}),

		complaints: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "truceline_order_complaints_total",
			Help: "How often this node wanted another Raft leader, by reason.",
		}, []string{"about"}),
		deposed: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "truceline_order_deposed_total",
			Help: "Raft views that ended, by their leader and this node's reason.",
		},
			[]string{"leader", "about"}),
		tenure: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "truceline_order_tenure_seconds",
			Help: "Age of the present view.",
		}),
	}
	m.stalled = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "truceline_final_standing_seconds",
		Help: "Time for which records have waited without any becoming FINAL; 0 when none waits.",
	})
	m.backup = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "truceline_backup_mode",
		Help: "1 while this node signs nothing because its disk may be older than what its key has signed.",
	})
	m.sync = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "truceline_disk_sync_seconds",
		Help: "How long the store's disk takes to sync, the sync under way included.",
	})
	m.twice = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "truceline_seen_twice",
		Help: "1 while two nodes with one nation's keys are heard at once.",
	}, []string{"nation"})
	r.MustRegister(m.stalled, m.backup, m.sync, m.twice, m.complaints, m.deposed, m.tenure, m.height, m.final,
		m.cosigned, m.leader, m.lag)
	return m
}
