package api

import (
	"cmp"
	"errors"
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
// traffic, reveals when its sensors are active. A node therefore shows only the metrics of this HTTP server.
func visibleMetrics(cfg *Config) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := cfg.Gatherer.Gather()
		return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool {
			return !strings.HasPrefix(f.GetName(), "truceline_observe_")
		}), err
	})
}
