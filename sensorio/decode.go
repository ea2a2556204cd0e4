package sensorio

import (
	"errors"
	"fmt"

	"truceline/treaty"
)

// ErrNowhere: sensors write latitude 0, longitude 0 where they have no fix, and detectors for a drone whose place they
// do not know.
var ErrNowhere = errors.New("latitude 0, longitude 0 is not a place: the sender has no position")

// Explainer is a Decoder that can say why a message has brought nothing.
type Explainer interface {
	// PassedOver is about a message that Decode reads without an error and without a detection, such as another's
	// report on a shared server. Empty: it is part of the format's own work, and nobody needs to hear of it.
	PassedOver(Raw) string
}

// Read decodes one message as the intake does, before the rules of its source are applied.
func Read(d Decoder, r Raw) ([]treaty.Detection, error) {
	ds, err := tryDecode(d.Decode, r)
	errs, ok := []error{err}, ds[:0]
	for i := range ds {
		if nowhere(&ds[i]) {
			errs = append(errs, fmt.Errorf("sensor %q: %w", ds[i].Sensor, ErrNowhere))
			continue
		}
		ok = append(ok, ds[i])
	}
	return ok, errors.Join(errs...)
}

// nowhere reports whether a detection has a place that is none.
func nowhere(d *treaty.Detection) bool {
	none := func(p treaty.Position) bool { return p.LatE7 == 0 && p.LonE7 == 0 }
	return none(d.Pose.Position) || d.Location != nil && none(d.Location.Position)
}

// PassedOver says why a message has brought neither a detection nor an error; empty where there is nothing to say.
func PassedOver(d Decoder, r Raw) string {
	if e, ok := d.(Explainer); ok && !ownWords(r.MediaType) {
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
