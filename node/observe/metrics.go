package observe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	dto "github.com/prometheus/client_model/go"
)

// requestCounter counts requests by route and status. Clients cannot invent values for either label, so the number of
// time series is bounded.
type requestCounter struct{ *prometheus.CounterVec }

// newRequestCounter registers the server's metrics, unless r is nil.
func newRequestCounter(r prometheus.Registerer, streams *streamLimit) (requestCounter, error) {
	c := requestCounter{prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "truceline_observe_requests_total", Help: "Observers' requests by route and status.",
	}, []string{"route", "status"})}
	if r == nil {
		return c, nil
	}
	open := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "truceline_observe_streams", Help: "Open streams of verdicts.",
	}, func() float64 { return float64(streams.count()) })
	return c, errors.Join(r.Register(c.CounterVec), r.Register(open))
}

func (c requestCounter) count(r *http.Request, code int) {
	c.WithLabelValues(cmp.Or(r.Pattern, "refused"), strconv.Itoa(cmp.Or(code, http.StatusOK))).Inc()
}

// visibleMetrics returns the metrics that observers may scrape. Nearly every metric of a node, even processor time and
// traffic, reveals when its sensors are active. A node that hides its sensors therefore shows only the metrics of this
// HTTP server.
func visibleMetrics(cfg *Config) prometheus.Gatherer {
	if !cfg.HideSensors && !cfg.Net.IsPublicLog() {
		return publicMetrics(cfg.Gatherer)
	}
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := cfg.Gatherer.Gather()
		return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool {
			return !strings.HasPrefix(f.GetName(), "truceline_observe_")
		}), err
	})
}

// operatorMetrics are hidden from observers, because they reveal the node's weak points, such as silent sensors, a full
// disk or an old version.
var operatorMetrics = []string{
	"truceline_duty_conditions", "truceline_alerts_waiting", "truceline_disk_days_left", "truceline_build_info",
}

// publicMetrics hides individual sensors and sources, whose silence would show an attacker the gaps in coverage.
func publicMetrics(g prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := g.Gather()
		families = slices.DeleteFunc(families, func(f *dto.MetricFamily) bool {
			return slices.Contains(operatorMetrics, f.GetName())
		})
		for _, f := range families {
			f.Metric = aggregateSensors(f.Metric)
		}
		return families, err
	})
}

// aggregateSensors removes the labels "sensor" and "source", and merges the series that then coincide. It sums
// counters, and takes the maximum of gauges.
func aggregateSensors(metrics []*dto.Metric) (out []*dto.Metric) {
	sums := map[string]*dto.Metric{} // by the remaining labels
	for _, m := range metrics {
		labels := slices.DeleteFunc(slices.Clone(m.Label), func(l *dto.LabelPair) bool {
			return l.GetName() == "sensor" || l.GetName() == "source"
		})
		if len(labels) == len(m.Label) {
			out = append(out, m)
			continue
		}
		m.Label = labels
		key := ""
		for _, l := range labels {
			key += fmt.Sprintf("%s=%q ", l.GetName(), l.GetValue())
		}
		sum := sums[key]
		switch {
		case m.Counter == nil && m.Gauge == nil: // no histogram has these labels
		case sum == nil:
			sums[key] = m
			out = append(out, m)
		case m.Counter != nil:
			*sum.Counter.Value += m.Counter.GetValue()
		default:
			*sum.Gauge.Value = max(sum.Gauge.GetValue(), m.Gauge.GetValue())
		}
	}
	return out
}
