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

// Spoofed satellite navigation moves all sensors of all nations at once, and a shot with them. So a fixed sensor that
// the inventory does not list is held to its anchor: the position that it stated first. The anchor does not follow the
// sensor, or a slow walk would carry it along.

const (
	// A position fits its anchor within jitterSigmas of both, and always within leastJumpM: receivers understate their
	// error near buildings.
	jitterSigmas, leastJumpM = 4, 50
	// A sensor of a kind that vehicles and aircraft carry is fixed once it has stood for settleAfter. It is mobile if it
	// changes its position travelMoves times before that, or leaves its anchor at least takeOffMm higher.
	settleAfter, travelMoves, takeOffMm = time.Minute, 3, 50_000
	// maxAnchors bounds the sensors that are remembered; beyond it those that were silent longest are forgotten.
	maxAnchors = 20_000
	// movedFor is how long Stats lists a sensor after its position was refused.
	movedFor = 10 * time.Minute
)

// errJump is the reason for which a fixed sensor's position is refused.
var errJump = errors.New("place: the position of a fixed sensor has jumped")

// placeError is a refused position, with its sensor.
type placeError struct {
	sensor treaty.SensorID
	error
}

func (e placeError) Unwrap() error { return e.error }

// anchor is what is remembered of one sensor in one mode: an exercise must not place a real sensor.
type anchor struct {
	Pose treaty.Pose `json:"pose"`
	// Since is the sensor's time when it came there. Changed is when the message arrived that last changed the anchor,
	// and Heard when the latest did.
	Since   treaty.Time `json:"since"`
	Changed treaty.Time `json:"changed"`
	Heard   treaty.Time `json:"heard"`
	Fixed   bool        `json:"fixed,omitempty"`
	Moves   int         `json:"moves,omitempty"`
}

// anchors holds the anchors of a node's sensors. Its methods may run at once.
type anchors struct {
	mu      sync.Mutex
	of      map[string]anchor
	unsaved bool
	refused map[treaty.SensorID]treaty.Time // when a position was last refused
}

// admit is judge, without the detections whose sensor has jumped. Only the consumer learns, so that anchors follow
// from the order of the raw log.
func (in *Intake) admit(c *SourceConfig, r Raw, learn bool) ([]treaty.Detection, error) {
	ds, err := judge(c, in.cfg.MaxClockError, r)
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
	for _, err := range errs {
		var p placeError
		if learn && errors.As(err, &p) && len(a.refused) < maxAnchors {
			a.refused[p.sensor] = r.Recv
		}
	}
	return ds, errors.Join(errs...)
}

// check returns an error if d states a position away from its sensor's anchor.
func (a *anchors) check(c *SourceConfig, d *treaty.Detection, recv treaty.Time, learn bool) error {
	if !c.mayJump(d) {
		return nil
	}
	name := d.Mode.String() + " " + string(d.Sensor)
	old, known := a.of[name]
	if len(c.Inventory.Of(d.Sensor)) > 0 { // the operator's word replaces the anchor
		if learn && known {
			delete(a.of, name)
			a.unsaved = true
		}
		return nil
	}
	next := old
	surveyed, isSurveyed := c.Surveyed[d.Sensor]
	switch {
	case isSurveyed && !carried(d.Modality):
		next = anchor{Pose: surveyed, Heard: old.Heard, Fixed: true}
	case !known || isSurveyed && d.Pose == surveyed && old.Fixed && !fits(old.Pose, surveyed):
		next = anchor{Pose: d.Pose, Since: d.Time.Value, Changed: recv, Fixed: !carried(d.Modality)}
	case carried(d.Modality) && recv < old.Changed: // read again after a restart: it was accepted then
		return nil
	}
	if !next.follow(d, recv) {
		return placeError{d.Sensor, fmt.Errorf("%w: %q says %s, which is %.0f m from %s: its satellite navigation may be "+
			"spoofed. If it was moved, or is mobile, list it in the inventory "+
			"(docs/integrators/README.md)", errJump, d.Sensor,
			d.Pose.Position, inventory.Apart(next.Pose.Position, d.Pose.Position), next.Pose.Position)}
	}
	if learn {
		a.unsaved = a.unsaved || next != old
		next.Heard = recv
		a.of[name] = next
		a.forgetSilent()
	}
	return nil
}

// follow updates the anchor with a detection, and reports whether its position is believed.
func (a *anchor) follow(d *treaty.Detection, recv treaty.Time) bool {
	switch {
	case a.Moves >= travelMoves:
	case fits(a.Pose, d.Pose):
		if d.Pose.SigmaMm <= a.Pose.SigmaMm/2 { // a receiver's first fix is coarse
			a.Pose = d.Pose
		}
		if !a.Fixed && d.Time.Value.Sub(a.Since) >= settleAfter {
			a.Fixed, a.Changed = true, recv
		}
	case !a.Fixed:
		*a = anchor{Pose: d.Pose, Since: d.Time.Value, Changed: recv, Moves: a.Moves + 1}
	case carried(d.Modality) && d.Pose.Position.HAEmm-a.Pose.Position.HAEmm >= takeOffMm:
		a.Fixed, a.Moves = false, travelMoves
	default:
		return false
	}
	return true
}

// fits reports whether two positions agree on the ground.
func fits(a, b treaty.Pose) bool {
	limit := max(leastJumpM, jitterSigmas*math.Hypot(float64(a.SigmaMm), float64(b.SigmaMm))/1000)
	return a.Position == b.Position || inventory.Apart(a.Position, b.Position) <= limit
}

// carried reports whether sensors of a kind also work on a moving vehicle or aircraft.
func carried(m treaty.Modality) bool {
	return m == treaty.ModalityCamera || m == treaty.ModalityRadar || m == treaty.ModalityLidar ||
		m == treaty.ModalityPassiveRF
}

// mayJump reports whether a detection's position may be that of a fixed sensor's own receiver. Simulations and
// recordings have no receiver, and use one name for different places.
func (c *SourceConfig) mayJump(d *treaty.Detection) bool {
	return !c.Unanchored && !c.Replay && d.Mode != treaty.ModeSimulated && d.Mode != treaty.ModeReplay &&
		d.Gap == nil && d.Human == nil && d.Modality != treaty.ModalityHuman && d.Modality != treaty.ModalitySatellite
}

// forgetSilent makes room when there are too many anchors.
func (a *anchors) forgetSilent() {
	if len(a.of) <= maxAnchors {
		return
	}
	names := slices.SortedFunc(maps.Keys(a.of), func(x, y string) int {
		return cmp.Or(cmp.Compare(a.of[x].Heard, a.of[y].Heard), cmp.Compare(x, y))
	})
	for _, name := range names[:maxAnchors/10] {
		delete(a.of, name)
	}
}

// moved returns the sensors whose position was refused lately, sorted.
func (a *anchors) moved(now treaty.Time) []treaty.SensorID {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.refused, func(_ treaty.SensorID, at treaty.Time) bool { return now.Sub(at) > movedFor })
	return slices.Sorted(maps.Keys(a.refused))
}
