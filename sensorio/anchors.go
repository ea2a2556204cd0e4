package sensorio

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// Spoofed satellite navigation shifts the positions of all nations' sensors at once, and with them the computed
// position of a shot. A fixed sensor that the inventory does not list is therefore checked against its anchor: the
// first position that it reported. The anchor does not follow the sensor, or a slow drift would go undetected.

const (
	// A reported position matches the sensor's reference position (its anchor) if their distance is at most
	// jitterSigmas times their combined sigma. A distance of up to minJumpM always matches, because satellite receivers
	// understate their error near buildings.
	jitterSigmas, minJumpM = 4, 50
	// These limits decide whether a sensor that could be on a vehicle or aircraft, such as a camera, is fixed or
	// mobile. The sensor is fixed once it has stood still for settleAfter. It is mobile if it changes position
	// travelMoves times before it counts as fixed. A fixed sensor becomes mobile if it leaves its position and climbs
	// at least takeOffMm.
	settleAfter, travelMoves, takeOffMm = time.Minute, 3, 50_000
	// maxAnchors bounds the number of stored reference positions (anchors). Beyond that number, the sensors that have
	// been silent longest lose their anchors.
	maxAnchors = 20_000
	// reportMovedFor is how long Stats lists a sensor after its position was refused.
	reportMovedFor = 10 * time.Minute
)

// errJump rejects a position that is too far from where a fixed sensor is known to stand.
var errJump = errors.New("place: the position of a fixed sensor has jumped")

// placeError is the error for a refused position. It records the sensor, so that Stats can list it.
type placeError struct {
	sensor treaty.SensorID
	error
}

func (e placeError) Unwrap() error { return e.error }

// An anchor is the reference position against which a sensor's reported positions are checked. A sensor has a separate
// anchor for each mode, such as REAL and EXERCISE, so that an exercise cannot set the position of a real sensor.
type anchor struct {
	Pose treaty.Pose `json:"pose"`
	// Since is the time at which the sensor reached the position in `Pose`, by the sensor's own clock.
	Since treaty.Time `json:"since"`
	// Changed is the arrival time of the message that last changed the anchor.
	Changed treaty.Time `json:"changed"`
	// Heard is the arrival time of the sensor's latest message.
	Heard treaty.Time `json:"heard"`
	Fixed bool        `json:"fixed,omitempty"`
	Moves int         `json:"moves,omitempty"`
	// Source and Modality are set once the sensor has reported through a source with LearnsStations.
	Source   string          `json:"source,omitempty"`
	Modality treaty.Modality `json:"modality,omitempty"`
}

// anchorName returns the key of the anchor of d's sensor.
func anchorName(d *treaty.Detection) string { return d.Mode.String() + " " + string(d.Sensor) }

// anchors holds the reference positions of a node's sensors. mu guards all fields.
type anchors struct {
	mu      sync.Mutex
	byName  map[string]anchor
	unsaved bool
	refused map[treaty.SensorID]treaty.Time // when each sensor's position was last refused
}

// admit is like decodeAndCheck, but also drops a detection if its sensor has jumped away from its reference position
// (anchor). It updates the anchors only if `learn` is true. Only the goroutine that decodes the raw log passes true, so
// that the anchors depend only on the order of the stored messages. It also completes microphones' statuses.
func (in *Intake) admit(c *SourceConfig, r Raw, learn bool) ([]treaty.Detection, error) {
	if r.MediaType == MediaLoss {
		learned := *c
		learned.Stations = in.stations(c)
		c = &learned
	}
	ds, err := decodeAndCheck(c, in.cfg.MaxClockError, r)
	errs := []error{err}
	a := &in.anchors
	a.mu.Lock()
	defer a.mu.Unlock()
	ds = slices.DeleteFunc(ds, func(d treaty.Detection) bool {
		err := a.check(c, &d, r.Recv, learn)
		if err != nil {
			errs = append(errs, err)
		}
		return err != nil
	})
	for i := range ds {
		in.unlisted.addRange(&ds[i], in.cfg.Inventory)
		in.unlisted.note(&ds[i], r.Recv, in.cfg.Inventory, a.isUnsurveyed(c, &ds[i]))
	}
	for _, err := range errs {
		var p placeError
		if learn && errors.As(err, &p) && len(a.refused) < maxAnchors {
			a.refused[p.sensor] = r.Recv
		}
	}
	return ds, errors.Join(errs...)
}

// check returns an error if d states a position that is too far from its sensor's reference position (anchor).
func (a *anchors) check(c *SourceConfig, d *treaty.Detection, recv treaty.Time, learn bool) error {
	if !c.needsAnchor(d) {
		return nil
	}
	name := anchorName(d)
	old, known := a.byName[name]
	// The inventory gives a listed sensor's position, so an anchor serves only to remember the sensor as a station.
	if entry, listed := c.Inventory.At(d.Sensor, d.Time.Value); listed || len(c.Inventory.Of(d.Sensor)) > 0 {
		switch {
		case !learn:
		case listed && !entry.Mobile && (c.LearnsStations || old.Source != ""):
			a.store(c, d, anchor{Pose: entry.Pose, Fixed: true}, recv)
		case known:
			delete(a.byName, name)
			a.unsaved = true
		}
		return nil
	}
	next := old
	surveyed, isSurveyed := c.Surveyed[d.Sensor]
	switch {
	case isSurveyed && !canBeMobile(d.Modality):
		next = anchor{Pose: surveyed, Heard: old.Heard, Fixed: true}
	case !known || isSurveyed && d.Pose == surveyed && old.Fixed && !positionsAgree(old.Pose, surveyed):
		next = anchor{Pose: d.Pose, Since: d.Time.Value, Changed: recv, Fixed: !canBeMobile(d.Modality)}
	// The message arrived before the sensor's reference position last changed, so the message is being reread after a
	// restart. Its position was accepted the first time, and is not checked again.
	case canBeMobile(d.Modality) && recv < old.Changed:
		return nil
	}
	if !next.follow(d, recv) {
		return placeError{d.Sensor, fmt.Errorf("%w: %q says %s, which is %.0f m from %s: its satellite navigation may be "+
			"spoofed. If it was moved, or is mobile, list it in the inventory "+
			"(docs/integrators/README.md)", errJump, d.Sensor,
			d.Pose.Position, inventory.Apart(next.Pose.Position, d.Pose.Position), next.Pose.Position)}
	}
	if learn {
		a.store(c, d, next, recv)
	}
	return nil
}

// store replaces the anchor of d's sensor.
func (a *anchors) store(c *SourceConfig, d *treaty.Detection, next anchor, recv treaty.Time) {
	name := anchorName(d)
	old := a.byName[name]
	next.Source, next.Modality, next.Heard = old.Source, old.Modality, old.Heard
	if c.LearnsStations {
		next.Source, next.Modality = c.ID, d.Modality
	}
	a.unsaved = a.unsaved || next != old
	next.Heard = recv
	a.byName[name] = next
	a.forgetSilent()
}

// isUnsurveyed reports whether d's sensor is fixed, and its source's configuration does not give its position.
func (a *anchors) isUnsurveyed(c *SourceConfig, d *treaty.Detection) bool {
	_, surveyed := c.Surveyed[d.Sensor]
	return c.needsAnchor(d) && !surveyed && (!canBeMobile(d.Modality) || a.byName[anchorName(d)].Fixed)
}

// follow updates the sensor's reference position with the position that d reports, and reports whether d's position is
// accepted.
func (a *anchor) follow(d *treaty.Detection, recv treaty.Time) bool {
	switch {
	case a.Moves >= travelMoves:
	case positionsAgree(a.Pose, d.Pose):
		if d.Pose.SigmaMm <= a.Pose.SigmaMm/2 { // prefer a much more precise position: a receiver's first fix is coarse
			a.Pose = d.Pose
		}
		if !a.Fixed && d.Time.Value.Sub(a.Since) >= settleAfter {
			a.Fixed, a.Changed = true, recv
		}
	case !a.Fixed:
		*a = anchor{Pose: d.Pose, Since: d.Time.Value, Changed: recv, Moves: a.Moves + 1}
	case canBeMobile(d.Modality) && d.Pose.Position.HAEmm-a.Pose.Position.HAEmm >= takeOffMm:
		a.Fixed, a.Moves = false, travelMoves
	default:
		return false
	}
	return true
}

// positionsAgree reports whether a and b are horizontally close enough to be the same position, given their
// uncertainties.
func positionsAgree(a, b treaty.Pose) bool {
	limit := max(minJumpM, jitterSigmas*math.Hypot(float64(a.SigmaMm), float64(b.SigmaMm))/1000)
	return a.Position == b.Position || inventory.Apart(a.Position, b.Position) <= limit
}

// canBeMobile reports whether sensors of a modality also work on a moving vehicle or aircraft.
func canBeMobile(m treaty.Modality) bool {
	return m == treaty.ModalityCamera || m == treaty.ModalityRadar || m == treaty.ModalityLidar ||
		m == treaty.ModalityPassiveRF
}

// needsAnchor reports whether d's position must be compared with its sensor's reference position (anchor). The check is
// for positions that may come from a fixed sensor's satellite receiver, which can be spoofed. Simulations and
// recordings are exempt: they have no receiver, and reuse a sensor's name at different positions.
func (c *SourceConfig) needsAnchor(d *treaty.Detection) bool {
	return !c.Unanchored && !c.Replay && d.Mode != treaty.ModeSimulated && d.Mode != treaty.ModeReplay &&
		d.Gap == nil && d.Human == nil && d.Modality != treaty.ModalityHuman && d.Modality != treaty.ModalitySatellite
}

// forgetSilent bounds the number of reference positions (anchors). Once there are more than maxAnchors, it evicts a
// tenth of them, starting with the sensors that have been silent longest.
func (a *anchors) forgetSilent() {
	if len(a.byName) <= maxAnchors {
		return
	}
	names := slices.SortedFunc(maps.Keys(a.byName), a.compareHeard)
	for _, name := range names[:maxAnchors/10] {
		delete(a.byName, name)
	}
}

// compareHeard orders anchors' names by their sensors' latest messages.
func (a *anchors) compareHeard(x, y string) int {
	return cmp.Or(cmp.Compare(a.byName[x].Heard, a.byName[y].Heard), cmp.Compare(x, y))
}

// moved returns, in sorted order, the sensors that have recently (within reportMovedFor) reported a position that was
// refused.
func (a *anchors) moved(now treaty.Time) []treaty.SensorID {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.refused, func(_ treaty.SensorID, at treaty.Time) bool { return now.Sub(at) > reportMovedFor })
	return slices.Sorted(maps.Keys(a.refused))
}
