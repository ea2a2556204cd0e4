package observe_test

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/observe/internal/observetest"
)

// Would catch metrics that reveal a silent sensor, and aggregates that would suppress an alarm.
func TestPublicMetricsNameNoSensor(t *testing.T) {
	t.Parallel()
	w := observetest.New(t)
	lost := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "lost_total"}, []string{"source", "reason"})
	clock := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "clock_error"}, []string{"sensor"})
	other := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "seen_twice"}, []string{"nation"})
	w.Config.Registerer.MustRegister(lost, clock, other)
	lost.WithLabelValues("array-east", "late").Add(2)
	lost.WithLabelValues("array-west", "late").Add(3)
	lost.WithLabelValues("array-west", "cut").Add(4)
	clock.WithLabelValues("acoustic:1").Set(0.5)
	clock.WithLabelValues("acoustic:2").Set(0.25)
	other.WithLabelValues("AUT").Set(1)
	got := w.Request("GET", "/metrics").Body.String()
	for _, want := range []string{`lost_total{reason="late"} 5`, `lost_total{reason="cut"} 4`, "clock_error 0.5", `seen_twice{nation="AUT"} 1`} {
		if !strings.Contains(got, "\n"+want+"\n") {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
	for _, secret := range []string{"acoustic", "array-"} {
		if strings.Contains(got, secret) {
			t.Errorf("names %s:\n%s", secret, got)
		}
	}
	all, err := w.Config.Gatherer.Gather()
	if err != nil || len(all) == 0 {
		t.Errorf("the operator's are gone: %v", err)
	}
}
