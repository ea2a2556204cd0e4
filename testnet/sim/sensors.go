package sim

import (
	"fmt"
	"time"

	"truceline/testnet/feed"
	"truceline/treaty"
)

// replaceSensors makes a night's sensors new devices, and begins the night with a goodbye from those of the night
// before. Each night places its own: without the goodbye the old ones would seem to listen still, and their silence
// would speak against every shot.
func (d *decade) replaceSensors(night *feed.Night, start time.Time) {
	d.nights++
	for k, items := range night.Feed {
		var goodbyes []feed.Timed
		for _, s := range d.computers[k].sensors {
			s.Time.Value, s.NativeID, s.Status = treaty.TimeOf(start), "", &treaty.SensorStatus{System: "GOODBYE"}
			goodbyes = append(goodbyes, feed.Timed{At: s.Time.Value, Detection: s})
		}
		var sensors []treaty.Detection
		known := map[treaty.SensorID]bool{}
		for i := range items {
			s := &items[i].Detection
			s.Sensor = treaty.SensorID(fmt.Sprintf("%s-%d", s.Sensor, d.nights))
			if s.Status != nil && !known[s.Sensor] {
				sensors, known[s.Sensor] = append(sensors, *s), true
			}
		}
		d.computers[k].sensors, night.Feed[k] = sensors, append(goodbyes, items...)
	}
}
