package attribution

import (
	"reflect"
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a field of Event that is lost in the conversion to or from the subpackages' type.
func TestEventsKeepTheirFields(t *testing.T) {
	t.Parallel()
	place := Component{Weight: 7, Time: 8, Position: treaty.Position{LatE7: 1}, Covariance: treaty.Covariance{EE: 2}}
	refs := func(i uint32) []treaty.Ref { return []treaty.Ref{{Index: i}} }
	e := Event{
		Time: 1, TimeSigma: int64(time.Second), Position: treaty.Position{LatE7: 3},
		Covariance: treaty.Covariance{NN: 4}, Mixture: []Component{place},
		Members: refs(1), Corroborating: refs(2), OfOthers: refs(4), Borrowed: refs(5), Tracks: refs(3), Landing: &place,
		Nations: []treaty.Nation{"AUT"}, Score: 5, Misfit: 6, Quiet: 7, MayBeNoise: true,
		ClassGuess: treaty.ClassMortar, Impact: true, Dense: true, Act: treaty.ActFlight, LatestArrival: 9,
	}
	for v, i := reflect.ValueOf(e), 0; i < v.NumField(); i++ {
		if v.Field(i).IsZero() {
			t.Errorf("%s is not set: this tests nothing of it", v.Type().Field(i).Name)
		}
	}
	if back := fromInternal(e.toInternal()); !reflect.DeepEqual(back, e) {
		t.Errorf("%+v came back as %+v", e, back)
	}
}
