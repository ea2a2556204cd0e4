// Package pseudonym hides the identity of human observers from all nodes but their own nation's.
//
// Every member judges for itself, so every member gets every detection. From a person's report it needs the time, the
// class, the direction and distance, and roughly where the observer stood. It does not get the name, the free text or
// the exact position. Photos are in the raw message, which only `truceline evidence open` passes on.
package pseudonym

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"math"
	"sync"

	"truceline/treaty"
)

// KeySize is the length of the secret from which pseudonyms are derived.
const KeySize = 32

// remembered is how many original reports a Book keeps for Restore. It exceeds the number that a nation's observers
// send within an accord's horizon.
const remembered = 8192

// Book assigns pseudonyms to observers. It is safe for concurrent use.
type Book struct {
	key []byte

	mu        sync.Mutex
	originals map[treaty.Hash]*treaty.Detection // by originalKey
	order     []treaty.Hash                     // oldest first
}

// New returns a book with a secret of KeySize bytes. The same secret gives the same pseudonyms.
func New(key []byte) *Book { return &Book{key: key, originals: map[treaty.Hash]*treaty.Detection{}} }

func (b *Book) digest(kind, text string) string {
	mac := hmac.New(sha256.New, b.key)
	mac.Write([]byte(kind + "\x00" + text))
	return hex.EncodeToString(mac.Sum(nil)[:8])
}

// Of returns an observer's pseudonym.
func (b *Book) Of(observer treaty.SensorID) treaty.SensorID {
	return treaty.SensorID(treaty.PseudonymPrefix + b.digest("observer", string(observer)))
}

// Conceal returns a detection as other nations may see it. A machine's detection is returned unchanged, and so is a
// weather report.
func (b *Book) Conceal(d treaty.Detection) treaty.Detection {
	if d.Human == nil && (d.Modality != treaty.ModalityHuman || d.Status != nil) {
		return d
	}
	out := d
	out.Sensor, out.Originals = b.Of(d.Sensor), nil
	if d.NativeID != "" {
		out.NativeID = b.digest("report", d.NativeID)
	}
	if d.Human != nil {
		out.Human = new(*d.Human)
		out.Human.Text, out.Human.Weapon = "", ""
	}
	out.Pose = coarsened(d.Pose, toleranceMm(&d))
	b.remember(originalKey(&out), &d)
	return out
}

// originalKey returns the key under which the original of a concealed report is remembered. It ignores the class, which
// the accord's rules may change before the report is sealed.
func originalKey(concealed *treaty.Detection) treaty.Hash {
	d := *concealed
	d.Class, d.NotFiring = 0, false
	return d.ID()
}

func (b *Book) remember(key treaty.Hash, d *treaty.Detection) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.originals[key] == nil {
		b.order = append(b.order, key)
	}
	b.originals[key] = d
	if len(b.order) > remembered {
		delete(b.originals, b.order[0])
		b.order = b.order[1:]
	}
}

// Restore returns a recent report of this nation as the observer wrote it, for this nation's duty officer. It returns
// any other detection unchanged. The result must not be modified.
func (b *Book) Restore(d *treaty.Detection) *treaty.Detection {
	if !d.HasPseudonym() {
		return d
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if original := b.originals[originalKey(d)]; original != nil {
		return original
	}
	return d
}

// An observer's position is moved to the centre of a square grid cell. The cell's side is the largest of 50, 100, ...
// 800 m that does not exceed the report's own error. The grid is fixed and its cells are nested, so averaging many
// reports from one position does not reveal that position.
const (
	smallestCellMm = 50_000
	largestCellMm  = 800_000
	// assumedRangeMm is how far away an event is taken to be if the report gives no distance.
	assumedRangeMm = 1_000_000
	// rangeError is the relative error of a distance that a person estimates.
	rangeError = 0.35
)

// toleranceMm returns the standard deviation of the error with which a report locates its event. The observer's
// position may be blurred by that much. The result is 0 if that position is itself the measurement, as with a crater or
// an arrival time.
func toleranceMm(d *treaty.Detection) float64 {
	switch h := d.Human; {
	case d.Location != nil:
		return largestCellMm // the report names the event's place, so the observer's position hardly matters
	case d.Bearing != nil:
		return assumedRangeMm * float64(d.Bearing.Azimuth.SigmaUrad) / 1e6
	case d.RangeBearing != nil:
		r := d.RangeBearing
		return min(float64(r.SigmaRangeMm), float64(r.RangeMm)*float64(r.Azimuth.SigmaUrad)/1e6)
	case h == nil || h.Observation == "FOUND":
		return 0
	default:
		distance, relative := float64(assumedRangeMm), rangeError
		if h.DistanceMaxMm > 0 {
			distance = float64(max(h.DistanceMinMm, h.DistanceMaxMm/4))
		}
		if h.Azimuth != nil {
			relative = min(relative, float64(h.Azimuth.SigmaUrad)/1e6)
		}
		return distance * relative
	}
}

// coarsened moves an observer's position to the middle of its grid cell, and adds the resulting error to the position's
// uncertainty. toleranceMm is the report's own error. The added error is under 0.3 of that, and independent errors add
// in quadrature, so the total grows by 4 % at most.
func coarsened(p treaty.Pose, toleranceMm float64) treaty.Pose {
	if toleranceMm < smallestCellMm {
		return p
	}
	cell := int64(smallestCellMm)
	for cell < largestCellMm && float64(2*cell) <= toleranceMm {
		cell *= 2
	}
	// 50 m of latitude are 4,500 units of 1e-7 degrees. All cells within one whole degree of latitude have the same
	// width in longitude.
	const smallestE7, degreeE7 = 4_500, 10_000_000
	height := smallestE7 * cell / smallestCellMm
	latitude := (math.Floor(float64(p.Position.LatE7)/degreeE7) + 0.5) * math.Pi / 180
	width := int64(smallestE7/max(math.Cos(latitude), 0.05)) * cell / smallestCellMm
	at := treaty.Position{
		LatE7: middle(p.Position.LatE7, height), LonE7: middle(p.Position.LonE7, width),
		// Round the height too: an exact height would place the observer on one contour line of the map.
		HAEmm: p.Position.HAEmm / smallestCellMm * smallestCellMm,
	}
	out := treaty.Pose{Position: at, SigmaMm: int64(math.Hypot(float64(p.SigmaMm), float64(cell)/math.Sqrt(12)))}
	if at.Check() != nil { // at a pole or the date line
		return p
	}
	return out
}

// middle returns the centre of the grid interval of the given length that contains x.
func middle(x, length int64) int64 { return x - (x%length+length)%length + length/2 }
