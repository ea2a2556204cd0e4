package observe

import (
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// metrics returns what observers may scrape. Nearly every metric of a node moves when its sensors hear something, even
// those of processor time and traffic, so a node that hides its sensors shows only the counters of this server.
func (s *Server) metrics() prometheus.Gatherer {
	if !s.cfg.HideSensors && !s.public() {
		return publicMetrics(s.cfg.Gatherer)
	}
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := s.cfg.Gatherer.Gather()
		return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool {
			return !strings.HasPrefix(f.GetName(), "truceline_observe_")
		}), err
	})
}

// operatorsOwn are metrics that would tell everybody what the duty officer has to do, and that the sensors are silent.
var operatorsOwn = []string{"truceline_duty_conditions", "truceline_alerts_waiting"}

// publicMetrics keeps single sensors and sources out of what everybody may read: where they are, and when they are
// silent, would tell an attacker where nobody listens. Of all together, counters are added up, and of gauges the
// largest stands.
func publicMetrics(g prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := g.Gather()
		families = slices.DeleteFunc(families, func(f *dto.MetricFamily) bool {
			return slices.Contains(operatorsOwn, f.GetName())
		})
		for _, f := range families {
			f.Metric = together(f.Metric)
		}
		return families, err
	})
}

func together(metrics []*dto.Metric) (out []*dto.Metric) {
	sums := map[string]*dto.Metric{} // by the labels that are left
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
		case m.Counter == nil && m.Gauge == nil: // of histograms there is none by sensor or source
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
