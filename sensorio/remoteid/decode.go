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

// Receiver is one of ours, with what it does not say of itself.
type Receiver struct {
	Sensor treaty.SensorID
	Pose   treaty.Pose
}

// Decoder makes detections of what receivers hear.
type Decoder struct {
	// Receivers are those that may report, by the name that they give themselves.
	Receivers map[string]Receiver
	// PlaceSigmaMm is the 1 sigma of a place whose accuracy is unknown; the operator's always is.
	PlaceSigmaMm int64
	Mode         treaty.Mode
	Trust        treaty.Trust
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "remoteid/1" }

// Check reports all problems of the decoder's configuration.
func (d Decoder) Check() error {
	var errs []error
	if len(d.Receivers) == 0 {
		errs = append(errs, errors.New("receivers: list those that may report, with their places"))
	}
	for _, name := range slices.Sorted(maps.Keys(d.Receivers)) {
		x := d.detection(&heard{at: treaty.Time(1e18)}, d.Receivers[name], treaty.ClassUAV, 1, 1, Unknown,
			d.PlaceSigmaMm)
		if err := x.Check(); err != nil {
			errs = append(errs, fmt.Errorf("receivers: %q: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// PassedOver says why a message brings nothing.
func (Decoder) PassedOver(sensorio.Raw) string {
	return "the drone is on the ground, or has not said where it is"
}

// Unused names the statements of a drone that the decoder does not use.
func (Decoder) Unused(r sensorio.Raw) (names []string) {
	all, _ := read(r.Bytes) // Decode reports the error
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

// Decode makes a detection of an aircraft that is not on the ground, and one of its operator. Messages without a place
// make none.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	all, err := read(r.Bytes)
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

func (d Decoder) detections(h *heard, rec Receiver) (ds []treaty.Detection, err error) {
	name := h.mac
	for _, m := range h.messages {
		switch m := m.(type) {
		case BasicID:
			if m.ID != "" && (name == h.mac || m.Type == IDSerial) {
				name = printable(m.ID)
			}
			h.says(m.ID)
		case SelfID:
			h.says(m.Text)
		case OperatorID:
			h.says(m.ID)
		}
	}
	var errs []error
	for _, m := range h.messages {
		switch m := m.(type) {
		case Location:
			if m.LatE7 == Unknown || m.Status == StatusGround {
				continue
			}
			at, sigma, ahead, err := m.when(h.at)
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
			// A drone speaks every second, and each receiver hears it: of that, one place in ten seconds becomes
			// evidence, as the intake takes detections of one id for one. Another transmitter that takes the name hides
			// nothing but what is within a hundredth of a degree.
			x.NativeID = native(fmt.Sprintf("%s@%d,%d@%d", name, m.LatE7/1e5, m.LonE7/1e5, at/1e10))
			x.SetTrack(name)
			ds = append(ds, x)
		case System:
			if m.LatE7 == Unknown {
				continue
			}
			// It is said again and again; as long as it stays the same it is one detection (sensorio's dedupe).
			x := d.detection(h, rec, treaty.ClassPerson, m.LatE7, m.LonE7, m.GeodeticDm, d.PlaceSigmaMm)
			x.NativeID = native(fmt.Sprintf("operator of %s@%d,%d", name, m.LatE7, m.LonE7))
			if m.From == 0 {
				x.AddOriginal(treaty.Original{Field: "location", Value: "the take-off place"})
			}
			ds = append(ds, x)
		}
	}
	return ds, errors.Join(errs...)
}

// says looks for a word by which a drone says that its flight is a test or an exercise. F3411 has no field for it. The
// words can only take REAL away; what else they do wrong (a firm that tests roofs) is harmless. REAL is the smallest
// mode.
func (h *heard) says(text string) { h.mode = max(h.mode, sapient.ModeIn(text)) }

// claimed is the confidence in what nobody signs.
const claimed = 500_000

// detection is a claimed place, now.
func (d Decoder) detection(
	h *heard, rec Receiver, class treaty.EventClass, lat, lon, heightDm int32, sigmaMm int64,
) treaty.Detection {
	p := treaty.Position{LatE7: int64(lat), LonE7: int64(lon)}
	if heightDm != Unknown {
		p.HAEmm = int64(heightDm) * 100
	}
	return treaty.Detection{
		Sensor: rec.Sensor, Modality: treaty.ModalityPassiveRF, Mode: max(d.Mode, h.mode),
		Time: treaty.TimeQuantity{Value: h.at, SigmaNs: int64(time.Second)}, TimeSource: treaty.TimeUnknown,
		Pose: rec.Pose, Class: class, Confidence: claimed, Trust: max(d.Trust, treaty.TrustNetwork), // the best is the smallest
		Location: &treaty.Location{
			Position:   p,
			Covariance: treaty.Covariance{EE: sigmaMm * sigmaMm, NN: sigmaMm * sigmaMm},
		},
	}
}

// horizontalMm are the accuracy classes: the radius around the place that holds the aircraft with 95 % (as NACp of
// ADS-B, RTCA DO-260B, from which F3411 takes them). Class 0 is unknown.
var horizontalMm = [lastHorizontal + 1]int64{
	0, 18_520_000, 7_408_000, 3_704_000, 1_852_000, 926_000, 555_600, 185_200, 92_600, 30_000, 10_000, 3_000, 1_000,
}

// sigmaMm is the 1 sigma of each coordinate: of a round normal distribution, sqrt(-2 ln 0.05) = 2.4477 of them are 95
// %.
func (m Location) sigmaMm(unknown int64) int64 {
	if r := horizontalMm[m.Horizontal]; r > 0 {
		return r * 10_000 / 24_477
	}
	return unknown
}

const (
	// worstTenths stands in for an unknown accuracy of time: the worst that has a class.
	worstTenths = 15
	// maxClockOff is how far a claimed time may be from the receiver's: F3411 wants places of the last seconds.
	maxClockOff = time.Minute
	// A place is sent within a second: it may be dated so long after its reception, for receivers have clocks too, and
	// so long before it, for some collect what they hear.
	maxAhead, maxBehind = 2 * time.Second, 10 * time.Second
	// gpsAhead is GPS time less UTC since 2017. Autopilots send the one where the standard wants the other.
	gpsAhead = 18 * time.Second
)

// when finds the hour that the tenths belong to: the one that brings them nearest to the reception. An accuracy is a
// bound either way, and its sigma that of a uniform distribution. What is sent is heard at once: where the drone's
// clock is off, the place is of its reception, and ahead says by how much the clock was.
func (m Location) when(received treaty.Time) (at treaty.Time, sigma, ahead time.Duration, err error) {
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
	case off > maxAhead || off < -maxBehind: // nobody knows which of the two clocks is wrong
		return received, off.Abs(), off, nil
	}
	tenths := m.TenthsAccuracy
	if tenths == 0 {
		tenths = worstTenths
	}
	return at, time.Duration(tenths) * 57_735_027, 0, nil // 0.1 s / sqrt(3)
}

// printable is an identity as it is if it is plain ASCII, else in hexadecimal: those of a session are binary.
func printable(id string) string {
	for i := range len(id) {
		if id[i] < ' ' || id[i] > '~' {
			return fmt.Sprintf("%x", id)
		}
	}
	return id
}

func native(id string) string {
	if id = printable(id); len(id) > treaty.MaxName {
		return treaty.HashOf([]byte(id)).String()
	}
	return id
}
