package sensorio

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
)

// metrics holds the intake's Prometheus metrics. Do not rename them: operators' alarms would silently stop firing.
type metrics struct {
	raw, detections, decodeErrors, passed, rejected, gaps, lost, late *prometheus.CounterVec
	deadBytes, rawBytes, lag, pending                                 prometheus.Gauge
	thinned                                                           prometheus.Counter
	inflight, up                                                      *prometheus.GaugeVec
	clockError, lastSeen                                              *prometheus.GaugeVec

	mu      sync.Mutex
	sensors map[treaty.SensorID]string
}

// maxSensorLabels bounds the cardinality of the label "sensor". Further sensors share the value "other".
const maxSensorLabels = 1024

func newMetrics(reg prometheus.Registerer) (*metrics, error) {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	gauges := func(name, help string, labels ...string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
	}
	m := &metrics{
		raw:        counter("sensorio_raw_total", "Messages kept in the raw log.", "source"),
		detections: counter("sensorio_detections_total", "Detections accepted, before thinning.", "source", "modality"),
		decodeErrors: counter("sensorio_decode_errors_total", "Messages that went to the dead letters.", "source",
			"reason"),
		passed: counter("sensorio_passed_over_total",
			"Messages that report nothing for this node, such as others' on a shared server.", "source"),
		rejected: counter("sensorio_rejected_total", "Detections kept from the sealer by policy.", "source",
			"reason"),
		gaps: counter("sensorio_gaps_total", "Gaps that sensors reported, or that lost messages caused.", "source"),
		lost: counter("sensorio_lost_total",
			"Messages that a source has counted as lost; losses without a number are only gaps.", "source"),
		late: counter("sensorio_late_total",
			"Detections that arrived too late after their measurement to have full weight.", "source"),
		thinned: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "sensorio_thinned_total",
			Help: "Plots that were not sealed, because they added nothing to their track.",
		}),
		deadBytes: gauge("sensorio_deadletter_bytes", "Size of the dead letters on disk."),
		rawBytes:  gauge("sensorio_rawlog_bytes", "Size of the messages on disk."),
		lag: gauge("sensorio_ingest_lag_seconds",
			"From arrival to hand-over, of the message handed over last, on the sensor clock."),
		pending:  gauge("sensorio_pending", "Detections handed over and not sealed yet."),
		inflight: gauges("sensorio_inflight", "Messages read and not in the raw log yet.", "source"),
		up:       gauges("sensorio_source_up", "1 while the source is connected.", "source"),
		clockError: gauges("sensorio_clock_error_seconds", "The sensor's own estimate of its clock's error.",
			"sensor"),
		lastSeen: gauges("sensorio_last_seen_timestamp_seconds", "Arrival of the sensor's latest detection.",
			"sensor"),
		sensors: map[treaty.SensorID]string{},
	}
	for _, c := range []prometheus.Collector{
		m.raw, m.detections, m.decodeErrors, m.passed, m.rejected, m.gaps, m.lost, m.late, m.deadBytes, m.rawBytes,
		m.lag, m.pending, m.inflight, m.thinned,
		m.up, m.clockError, m.lastSeen,
	} {
		if err := reg.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *metrics) sensor(id treaty.SensorID) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s, ok := m.sensors[id]; ok {
		return s
	}
	if len(m.sensors) >= maxSensorLabels {
		return "other"
	}
	m.sensors[id] = string(id)
	return string(id)
}

// accepted updates the metrics for a detection that passed the intake's checks.
func (m *metrics) accepted(source string, recv treaty.Time, d *treaty.Detection) {
	m.detections.WithLabelValues(source, d.Modality.String()).Inc()
	label := m.sensor(d.Sensor)
	m.lastSeen.WithLabelValues(label).Set(float64(recv) / 1e9)
	if d.Status != nil && d.Status.ClockNs != 0 {
		m.clockError.WithLabelValues(label).Set(float64(d.Status.ClockNs) / 1e9)
	}
	if d.Gap != nil {
		m.gaps.WithLabelValues(source).Inc()
	}
}
