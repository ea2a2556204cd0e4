package sim

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/node"
	"truceline/node/alert"
	"truceline/node/status"
	"truceline/sensorio/inventory"
)

// Would catch a sensor's stored position that a power cut erases or a test message sets, a jump in position that raises
// no alarm, and a sensor that the operator cannot move.
func TestSpoofedPosition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		moved, err := inventory.Parse(
			[]byte(`sensors: [{sensor: "acoustic:1", modality: acoustic, lat: 48.02, lon: 37, pose_sigma_m: 2}]`), nil)
		if err != nil {
			t.Fatal(err)
		}
		w := New(t, Options{})
		defer w.Close()
		for i, c := range []struct {
			mode, lat string
			inventory *inventory.Inventory
			refused   bool
		}{
			{"TEST", "48.02", nil, false},
			{"EXERCISE", "48.00", nil, false},
			{"EXERCISE", "48.02", nil, true},
			{"EXERCISE", "48.02", moved, false},
		} {
			s := w.seats[0]
			s.nextConfig = func(cfg *node.Config) { cfg.Inventory = c.inventory }
			w.Start(0)
			w.post(s, fmt.Appendf(nil, `{"sensor":"acoustic:1","modality":"acoustic","mode":%q,"time":%q,"time_sigma_s":1,`+
				`"time_source":"GNSS","lat":%s,"lon":37,"pose_sigma_m":2,"class":"OTHER","confidence":1,"trust":"channel",`+
				`"status":{"system":"OK"}}`, c.mode, w.now(), c.lat))
			synctest.Wait()
			state := s.node.Status()
			told := slices.ContainsFunc(status.Conditions(&state, time.Now()), func(k alert.Condition) bool {
				return k.Kind == alert.SensorsMoved
			})
			if told != c.refused || c.refused && state.Sensors.DeadLetters != 1 {
				t.Errorf("start %d: alarm %v, %+v", i, told, state.Sensors)
			}
			w.PowerCut(0)
			time.Sleep(time.Hour)
		}
	})
}
