package sensorio

import (
	"errors"
	"fmt"

	"truceline/treaty"
)

// ErrNowhere rejects latitude 0, longitude 0. Sensors report that position when they have no fix, and drone detectors
// when they have not located the drone.
var ErrNowhere = errors.New("latitude 0, longitude 0 is not a place: the sender has no position")

// An Explainer is a Decoder that can explain why a message yielded no detection.
type Explainer interface {
	// PassedOver returns the reason why Decode returned neither a detection nor an error for a message. For example,
	// the message may be another organisation's report on a shared server. PassedOver returns "" for routine protocol
	// messages, which are not worth reporting.
	PassedOver(Raw) string
}

// Read decodes one message as the intake does, but skips the checks that depend on the source's configuration, such as
// whether the sender may report for the sensor.
func Read(d Decoder, r Raw) ([]treaty.Detection, error) {
	ds, err := tryDecode(d.Decode, r)
	errs, ok := []error{err}, ds[:0]
	for i := range ds {
		if hasNullPosition(&ds[i]) {
			errs = append(errs, fmt.Errorf("sensor %q: %w", ds[i].Sensor, ErrNowhere))
			continue
		}
		ok = append(ok, ds[i])
	}
	return ok, errors.Join(errs...)
}

// hasNullPosition reports whether the sensor or the target of d is at latitude 0, longitude 0.
func hasNullPosition(d *treaty.Detection) bool {
	none := func(p treaty.Position) bool { return p.LatE7 == 0 && p.LonE7 == 0 }
	return none(d.Pose.Position) || d.Location != nil && none(d.Location.Position)
}

// PassedOver returns d's reason why a message yielded neither a detection nor an error, or "" if d gives none.
func PassedOver(d Decoder, r Raw) string {
	if e, ok := d.(Explainer); ok && !isSourceNotice(r.MediaType) {
		return e.PassedOver(r)
	}
	return ""
}

func tryDecode(decode func(Raw) ([]treaty.Detection, error), r Raw) (ds []treaty.Detection, err error) {
	defer func() {
		if p := recover(); p != nil {
			ds, err = nil, fmt.Errorf("%w: %v", errPanic, p)
		}
	}()
	return decode(r)
}
