package adversary

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/node"
	"truceline/node/peer"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// phantom reports microphones that do not exist ("ghosts"). It places a few ghosts beside each microphone that another
// nation reveals. If the search for events believed in the ghosts, it would treat each true microphone and its ghosts
// as one tiny array, which cannot locate a gun.
type phantom struct {
	base
	known map[phantomKey]bool // guarded by mu
	// waiting holds the status reports of true microphones that have no invented neighbours yet. It is guarded by mu.
	waiting []treaty.Detection
}

type phantomKey struct {
	nation treaty.Nation
	sensor treaty.SensorID
}

const (
	// Each true microphone gets ghostsEach invented neighbours (ghosts), on a ring of radius ghostDistanceM.
	ghostsEach, ghostDistanceM = 9, 30
	// maxTargets is the maximum number of true microphones that get invented neighbours.
	maxTargets = 60
)

func newPhantom(s Self) *phantom { return &phantom{base: newBase(s), known: map[phantomKey]bool{}} }

// In collects the microphones that appear in other nations' batches.
func (p *phantom) In(_ treaty.Nation, class peer.Class, msg []byte) bool {
	if class != peer.Evidence {
		return true
	}
	b, err := treaty.DecodeBatch(msg)
	if err != nil || b.Nation == p.Nation {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, d := range b.Detections {
		k := phantomKey{b.Nation, d.Sensor}
		if d.Status != nil && d.Modality == treaty.ModalityAcoustic && !p.known[k] && len(p.known) < maxTargets {
			p.known[k] = true
			p.waiting = append(p.waiting, d)
		}
	}
	return true
}

// Run posts status reports for the invented microphones to the node, as real sensors would.
func (p *phantom) Run(ctx context.Context, h node.AdversaryAPI) error {
	return p.every(ctx, time.Second, func() {
		p.mu.Lock()
		targets := slices.Clone(p.waiting)
		first := len(p.known) - len(targets)
		p.mu.Unlock()
		var lines []byte
		for i, d := range targets {
			lines = append(lines, ghostsOf(d, first+i, h.Now())...)
		}
		if len(lines) == 0 || h.Post(ctx, lines) != nil {
			return
		}
		p.mu.Lock()
		p.waiting = p.waiting[len(targets):]
		p.mu.Unlock()
	})
}

// ghostsOf returns NDJSON lines with the status reports of a ring of invented microphones around the true microphone
// that sent d.
func ghostsOf(d treaty.Detection, number int, now treaty.Time) (lines []byte) {
	centre := d.Pose.Position
	for k := range ghostsEach {
		north, east := math.Sincos(2 * math.Pi * float64(k) / ghostsEach)
		d.NativeID = fmt.Sprintf("ghost-%d-%d", number, k)
		d.Sensor, d.Time.Value = treaty.SensorID("acoustic:"+d.NativeID), now
		d.Pose.Position = ground.Shifted(centre, ghostDistanceM*east, ghostDistanceM*north, 0)
		if line, err := ndjson.Encode(&d); err == nil {
			lines = append(append(lines, line...), '\n')
		}
	}
	return lines
}
