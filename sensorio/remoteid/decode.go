package remoteid

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// A Receiver holds the configured identity and position of a receiver of Remote ID, the broadcast by which drones
// identify themselves.
type Receiver struct {
	Sensor treaty.SensorID
	Pose   treaty.Pose
}

// A Decoder converts the broadcasts that receivers pick up to detections.
type Decoder struct {
	// Receivers lists the receivers that may report, keyed by the name in their messages.
	Receivers map[string]Receiver
	// PlaceSigmaMm is the default sigma of a position that states no accuracy. The position of a drone's operator never
	// states one.
	PlaceSigmaMm int64
	Mode         treaty.Mode
	Trust        treaty.Trust
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "remoteid/1" }

// Check returns all errors in the decoder's configuration.
func (d Decoder) Check() error {
	var errs []error
	if len(d.Receivers) == 0 {
		errs = append(errs, errors.New("receivers: list those that may report, with their places"))
	}
	for _, name := range slices.Sorted(maps.Keys(d.Receivers)) {
		x := d.detection(&reception{at: treaty.Time(1e18)}, d.Receivers[name], treaty.ClassUAV, 1, 1, Unknown,
			d.PlaceSigmaMm)
		if err := x.Check(); err != nil {
			errs = append(errs, fmt.Errorf("receivers: %q: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// PassedOver returns the reason why a message yields no detection.
func (Decoder) PassedOver(sensorio.Raw) string {
	return "the drone is on the ground, or has not said where it is"
}

// Unused names the parts of a drone's broadcast that the decoder does not use.
func (Decoder) Unused(r sensorio.Raw) (names []string) {
	all, _ := readReceptions(r.Bytes) // Decode reports the error
	for _, h := range all {
		for _, m := range h.messages {
			switch m := m.(type) {
			case AuthPage:
				names = append(names, "authentication pages")
			case Location:
				if m.SpeedCmS != Unknown {
					names = append(names, "velocity")
				}
				if m.PressureDm != Unknown || m.HeightDm != Unknown {
					names = append(names, "pressure altitude and height above ground")
				}
			}
		}
	}
	return names
}

// Decode returns a detection for each airborne aircraft's position, and one for each operator's position. Messages
// without a position yield none.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	all, err := readReceptions(r.Bytes)
	errs := []error{err}
	for i := range all {
		h := &all[i]
		rec, ok := d.Receivers[h.receiver]
		if !ok {
			errs = append(errs, fmt.Errorf("%w: no Remote ID receiver of the name %q", sensorio.ErrIdentity,
				h.receiver))
			continue
		}
		found, err := d.detections(h, rec)
		errs = append(errs, err)
		for _, x := range found {
			x.Raw = treaty.HashOf(r.Bytes)
			if err := x.Check(); err != nil {
				errs = append(errs, err)
				continue
			}
			ds = append(ds, x)
		}
	}
	return ds, errors.Join(errs...)
}

func (d Decoder) detections(h *reception, rec Receiver) (ds []treaty.Detection, err error) {
	name := h.mac
	for _, m := range h.messages {
		switch m := m.(type) {
		case BasicID:
			if m.ID != "" && (name == h.mac || m.Type == IDSerial) {
				name = printable(m.ID)
			}
			h.noteMode(m.ID)
		case SelfID:
			h.noteMode(m.Text)
		case OperatorID:
			h.noteMode(m.ID)
		}
	}
	var errs []error
	for _, m := range h.messages {
		switch m := m.(type) {
		case Location:
			if m.LatE7 == Unknown || m.Status == StatusGround {
				continue
			}
			at, sigma, ahead, err := m.timestamp(h.at)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			x := d.detection(h, rec, treaty.ClassUAV, m.LatE7, m.LonE7, m.GeodeticDm, m.sigmaMm(d.PlaceSigmaMm))
			x.Time = treaty.TimeQuantity{Value: at, SigmaNs: int64(sigma)}
			if r := horizontalMm[m.Horizontal]; r > 0 {
				x.AddOriginal(treaty.Original{
					Field: "location.cov_ee_m2", Value: fmt.Sprintf("%v m", float64(r)/1000),
					Statistic: "CE 95 %",
				})
			}
			switch {
			case ahead != 0:
				x.AddOriginal(treaty.Original{
					Field: "time", Value: h.at.Add(ahead).String(),
					Datum: fmt.Sprintf("the drone's clock, %+g s to its reception", ahead.Seconds()),
				})
			case m.Tenths != Unknown && m.TenthsAccuracy > 0:
				x.AddOriginal(treaty.Original{
					Field: "time_sigma_s",
					Value: fmt.Sprintf("%v s", float64(m.TenthsAccuracy)/10), Statistic: "half width",
				})
			}
			// A drone broadcasts every second, to every receiver, which is more than is needed. The sensor intake drops
			// detections that repeat a NativeID. This ID changes every ten seconds, so one position per ten seconds is
			// kept.
			//
			// An attacker could broadcast under the drone's name to get the real positions dropped as repeats. The ID
			// therefore also includes the position to 0.01 degree, which confines that attack to a small area.
			x.NativeID = nativeID(fmt.Sprintf("%s@%d,%d@%d", name, m.LatE7/1e5, m.LonE7/1e5, at/1e10))
			x.SetTrack(name)
			ds = append(ds, x)
		case System:
			if m.LatE7 == Unknown {
				continue
			}
			// The operator's position is rebroadcast constantly. NativeID stays the same while that position does, so
			// the sensor intake drops the repeats as duplicates.
			x := d.detection(h, rec, treaty.ClassPerson, m.LatE7, m.LonE7, m.GeodeticDm, d.PlaceSigmaMm)
			x.NativeID = nativeID(fmt.Sprintf("operator of %s@%d,%d", name, m.LatE7, m.LonE7))
			if m.From == 0 {
				x.AddOriginal(treaty.Original{Field: "location", Value: "the take-off place"})
			}
			ds = append(ds, x)
		}
	}
	return ds, errors.Join(errs...)
}

// noteMode searches a broadcast text for a word that marks the flight as a test or an exercise, since Remote ID has no
// field for that. A match can only change the mode away from REAL. So a false match, such as a flight described as a
// "roof test", cannot cause a breach.
func (h *reception) noteMode(text string) { h.mode = max(h.mode, sapient.ModeIn(text)) }

// unauthenticatedConfidence is the confidence, in parts per million, of a broadcast that anyone could have forged.
const unauthenticatedConfidence = 500_000

// detection returns a detection of a broadcast position, dated at its reception.
func (d Decoder) detection(
	h *reception, rec Receiver, class treaty.EventClass, lat, lon, heightDm int32, sigmaMm int64,
) treaty.Detection {
	p := treaty.Position{LatE7: int64(lat), LonE7: int64(lon)}
	if heightDm != Unknown {
		p.HAEmm = int64(heightDm) * 100
	}
	return treaty.Detection{
		Sensor: rec.Sensor, Modality: treaty.ModalityPassiveRF, Mode: max(d.Mode, h.mode),
		Time: treaty.TimeQuantity{Value: h.at, SigmaNs: int64(time.Second)}, TimeSource: treaty.TimeUnknown,
		// A smaller Trust value means more trust, so max ensures that a broadcast is trusted no more than TrustNetwork.
		Pose: rec.Pose, Class: class, Confidence: unauthenticatedConfidence, Trust: max(d.Trust, treaty.TrustNetwork),
		Location: &treaty.Location{
			Position:   p,
			Covariance: treaty.Covariance{EE: sigmaMm * sigmaMm, NN: sigmaMm * sigmaMm},
		},
	}
}

// horizontalMm maps each horizontal accuracy class to its 95 % error radius. Class 0 means unknown. Remote ID takes
// these classes from ADS-B, the position broadcast of aircraft (NACp in RTCA DO-260B).
var horizontalMm = [lastHorizontal + 1]int64{
	0, 18_520_000, 7_408_000, 3_704_000, 1_852_000, 926_000, 555_600, 185_200, 92_600, 30_000, 10_000, 3_000, 1_000,
}

// sigmaMm returns the sigma of each horizontal coordinate, or `unknown` if the message states no accuracy. The message
// states a radius that contains 95 % of positions. For a circular normal distribution that radius is sqrt(-2 ln 0.05) =
// 2.4477 sigma.
func (m Location) sigmaMm(unknown int64) int64 {
	if r := horizontalMm[m.Horizontal]; r > 0 {
		return r * 10_000 / 24_477
	}
	return unknown
}

const (
	// worstTenths is the default timestamp accuracy, in 0.1 s: the worst that the format can express.
	worstTenths = 15
	// maxClockOff is the greatest accepted difference between a position's timestamp and its reception. The standard,
	// ASTM F3411, requires positions to be only seconds old.
	maxClockOff = time.Minute
	// A drone's timestamp is trusted if it lies at most maxAhead after its reception and at most maxBehind before it.
	// maxAhead allows for an error of the receiver's clock, and maxBehind for receivers that batch messages.
	maxAhead, maxBehind = 2 * time.Second, 10 * time.Second
	// gpsAhead is GPS time minus UTC since 2017. Some autopilots send GPS time although the standard requires UTC.
	gpsAhead = 18 * time.Second
)

// timestamp returns the time of a position and its sigma. The message gives only tenths of a second after the hour, so
// timestamp picks the hour nearest to the reception. It treats the stated accuracy as the half width of a uniform
// distribution.
//
// If the drone's clock appears to be wrong, timestamp returns the time of reception instead. `ahead` is then how far
// the drone's timestamp lies after the reception.
func (m Location) timestamp(received treaty.Time) (at treaty.Time, sigma, ahead time.Duration, err error) {
	if m.Tenths == Unknown {
		return received, time.Second, 0, nil
	}
	const hour = treaty.Time(time.Hour)
	at = received - received%hour + treaty.Time(m.Tenths)*1e8
	switch off := at - received; {
	case off > hour/2:
		at -= hour
	case off < -hour/2:
		at += hour
	}
	switch off := at.Sub(received); {
	case off.Abs() > maxClockOff:
		return 0, 0, 0, fmt.Errorf(
			"%w: a drone's place is dated %s from its reception: a wrong clock, or an old transmission played again",
			treaty.ErrMalformed, off,
		)
	case (off - gpsAhead).Abs() <= maxAhead:
		return received, time.Second, off, nil
	case off > maxAhead || off < -maxBehind: // either the drone's or the receiver's clock is wrong
		// The sigma is the difference between the two clocks, so that it covers both readings.
		return received, off.Abs(), off, nil
	}
	tenths := m.TenthsAccuracy
	if tenths == 0 {
		tenths = worstTenths
	}
	return at, time.Duration(tenths) * 57_735_027, 0, nil // ns per tenth of a second, divided by sqrt(3)
}

// printable returns id if it is printable ASCII, and otherwise its hexadecimal form. Some drones broadcast a binary
// session ID instead of a serial number.
func printable(id string) string {
	for i := range len(id) {
		if id[i] < ' ' || id[i] > '~' {
			return fmt.Sprintf("%x", id)
		}
	}
	return id
}

func nativeID(id string) string {
	if id = printable(id); len(id) > treaty.MaxName {
		return treaty.HashOf([]byte(id)).String()
	}
	return id
}
