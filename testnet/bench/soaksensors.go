package bench

import (
	"slices"
	"strconv"

	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// soakSensors numbers the detections of a soak test, and accounts for those that are read back.
type soakSensors struct {
	sensors     int
	sent, again int
	// `read` is a bit set of the detections that were read back, and `distinct` is its size.
	read            []uint64
	distinct, twice int
}

// report returns n new detections of the given time, from each sensor in turn. Every hundredth is there twice, as after
// a missed acknowledgement.
func (s *soakSensors) report(nations []treaty.Nation, n int, at treaty.Time, statuses bool) testnet.Playback {
	reports := testnet.Playback{}
	for range n {
		sensor := s.sent % s.sensors
		d := treaty.Detection{
			Sensor: s.sensorOf(s.sent), NativeID: strconv.Itoa(s.sent), Modality: treaty.ModalityAcoustic,
			Mode: treaty.ModeExercise, Class: treaty.ClassUndetermined, Confidence: 800_000,
			Time: treaty.TimeQuantity{Value: at, SigmaNs: 1e6}, TimeSource: treaty.TimeGNSS, Trust: treaty.TrustChannel,
			Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7 + int64(sensor)*1000, LonE7: 38e7}, SigmaMm: 2000},
		}
		if statuses {
			d.Status = &treaty.SensorStatus{System: "OK", RangeM: 15_000, ClockNs: 1000}
		} else {
			d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, SNRmB: 1800, AmplitudeMB: 9000}
		}
		k, report := nations[sensor%len(nations)], scenario.Timed{At: at, Detection: d}
		if reports[k] = append(reports[k], report); s.sent%100 == 0 {
			reports[k] = append(reports[k], report)
			s.again++
		}
		s.sent++
	}
	return reports
}

func (s *soakSensors) sensorOf(n int) treaty.SensorID {
	return treaty.SensorID("acoustic:" + strconv.Itoa(n%s.sensors))
}

// count accounts for one detection that was read back.
func (s *soakSensors) count(d *treaty.Detection) {
	s.read = slices.Grow(s.read, s.sent/64+1-len(s.read))[:s.sent/64+1]
	n, err := strconv.Atoi(d.NativeID)
	if err != nil || n < 0 || n >= s.sent || d.Sensor != s.sensorOf(n) || s.read[n/64]>>(n%64)&1 == 1 {
		s.twice++ // a duplicate, or a detection that was never sent
		return
	}
	s.read[n/64] |= 1 << (n % 64)
	s.distinct++
}
