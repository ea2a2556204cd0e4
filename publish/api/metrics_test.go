package api_test

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/publish/internal/apitest"
)

// Would catch metrics that reveal when a sensor is active or silent.
func TestPublicMetricsCountOnlyRequests(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	lost := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "lost_total"}, []string{"source", "reason"})
	w.Config.Registerer.MustRegister(lost)
	lost.WithLabelValues("array-east", "late").Add(2)
	if got := w.Request("GET", "/metrics").Body.String(); strings.Contains(got, "lost_total") ||
		!strings.Contains(got, "truceline_observe_streams") {
		t.Errorf("want only the server's own metrics:\n%s", got)
	}
	all, err := w.Config.Gatherer.Gather()
	if err != nil || len(all) == 0 {
		t.Errorf("the operator's are gone: %v", err)
	}
}
