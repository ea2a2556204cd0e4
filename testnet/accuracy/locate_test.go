package accuracy

import (
	"testing"
	"time"
)

// Would catch a confidence region that covers only the best-fitting position, although the event has few arrivals and
// one of them is false.
func TestSecondPlaces(t *testing.T) {
	n, err := lineNight(8<<32+505, 400, time.Hour, nil)
	if err != nil {
		t.Fatal(err)
	}
	var g regions
	g.add(n, n.judge.Associate(n.ev))
	if g.far < 5 || g.far-g.farIn > 2 {
		t.Errorf("of %d events %d are over 1 km off, %d of them within their region", len(g.nees), g.far, g.farIn)
	}
}
