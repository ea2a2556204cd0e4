package changeover

import (
	"bytes"
	"log/slog"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A standby may not sign during an outage, while radars report one plot at a time. Would catch a queue that is full
// within a minute, or that drops the latest detections, which the active node may not have sealed either.
func TestSharedDetectionsOutlastAnOutage(t *testing.T) {
	var log bytes.Buffer
	in := newInstance(Accord{Net: treatytest.New(4).Net}, Config{Log: slog.New(slog.NewTextHandler(&log, nil))})
	var sent treaty.Time
	send := func(n int) {
		for range n {
			in.enqueueShared([]treaty.Detection{{Time: treaty.TimeQuantity{Value: sent}}})
			sent++
		}
	}
	const inTenMinutes = 100 * 600
	if send(inTenMinutes); log.Len() > 0 {
		t.Fatalf("%.200s", log.String())
	}
	const excess = 3
	if send(maxShared - inTenMinutes + excess); log.Len() == 0 {
		t.Error("the overflow is not logged")
	}
	next := treaty.Time(excess)
	for ds := in.shared.take(); len(ds) > 0; ds = in.shared.take() {
		for _, d := range ds {
			if d.Time.Value != next {
				t.Fatalf("got detection %d, want %d", d.Time.Value, next)
			}
			next++
		}
	}
	if next != sent {
		t.Errorf("the queue ends at detection %d of %d", next, sent)
	}
}
