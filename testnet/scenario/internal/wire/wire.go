// Package wire writes a simulated radar's reports in a standard format, and reads them back with the node's decoder.
// A simulation then has only what the format carries, at the format's precision.
package wire

import (
	"fmt"
	"math"
	"time"

	"truceline/internal/wgs84"
	"truceline/sensorio"
	"truceline/treaty"
)

// Format is a standard message format for radar reports.
type Format int

const (
	// ASTERIX carries an air radar's plots (single measurements of a target) in category 015, and a weapon radar's in
	// category 048.
	ASTERIX Format = iota
	// SAPIENT carries a radar's single measurements. It carries a round's origin and predicted impact as further
	// reports of the same object.
	SAPIENT
	// CoT carries only a round's origin and predicted impact. It is not for air radars.
	CoT
)

// Message is a decoded report and the time at which it arrives.
type Message struct {
	At        treaty.Time
	Detection treaty.Detection
}

// codec writes the messages of one radar. In its methods, `track` is the number that the radar has given the target.
type codec interface {
	plot(d *treaty.Detection, track int) ([]byte, error)
	// ends returns the messages about a round's origin and impact.
	ends(d *treaty.Detection, track int) [][]byte
}

// Link is the connection of one radar to its node.
type Link struct {
	codec   codec
	decoder sensorio.Decoder
	numbers map[string]int
	tracks  int
}

// New returns a link in the given format, configured for the radar that made the given detection.
func New(format Format, radar *treaty.Detection) (l *Link, err error) {
	l = &Link{numbers: map[string]int{}}
	switch format {
	case ASTERIX:
		l.codec, l.decoder, err = newASTERIX(radar)
	case SAPIENT:
		l.codec, l.decoder = newSAPIENT(radar)
	case CoT:
		l.codec, l.decoder, err = newCoT(radar)
	}
	return l, err
}

// plotDelay is the transmission delay of one measurement of a weapon radar.
const plotDelay = 300 * time.Millisecond

// Send encodes d, decodes the resulting messages, and appends them to `out`. d is a radar measurement with a track
// number, or a weapon radar's trajectory. `at` is the time at which the radar completed d.
func (l *Link) Send(out []Message, at treaty.Time, d *treaty.Detection) (_ []Message, err error) {
	if d.Trajectory == nil {
		if l.numbers[d.Track()] == 0 {
			l.tracks++
			l.numbers[d.Track()] = l.tracks
		}
		return l.sendPlot(out, at, d, l.numbers[d.Track()])
	}
	l.tracks++
	for _, p := range d.Trajectory.Points {
		if out, err = l.sendPlot(out, p.Time.Add(plotDelay), plotAt(d, p), l.tracks); err != nil {
			return nil, err
		}
	}
	for _, b := range l.codec.ends(d, l.tracks) {
		if out, err = l.receive(out, at, b); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (l *Link) sendPlot(out []Message, at treaty.Time, d *treaty.Detection, track int) ([]Message, error) {
	b, err := l.codec.plot(d, track)
	if err != nil || b == nil {
		return out, err
	}
	return l.receive(out, at, b)
}

func (l *Link) receive(out []Message, at treaty.Time, b []byte) ([]Message, error) {
	ds, err := sensorio.Read(l.decoder, sensorio.Raw{Bytes: b, Recv: at})
	if err != nil || len(ds) != 1 {
		return nil, fmt.Errorf("%s decoded %d detections from %q, want 1: %w", l.decoder.Name(), len(ds), b, err)
	}
	return append(out, Message{at, ds[0]}), nil
}

// The errors that a weapon radar states for its measurements of angle and range, in microradians and millimetres.
const weaponAngleSigma, weaponRangeSigma = 3000, 15_000

// plotAt converts point p of trajectory d back to the range, azimuth and elevation that the radar measured.
func plotAt(d *treaty.Detection, p treaty.TrackPoint) *treaty.Detection {
	east, north, up := wgs84.Offset(d.Pose.Position, p.Position)
	level := math.Hypot(east, north)
	angle := func(rad float64) treaty.Angle {
		return treaty.Angle{Urad: round(rad * 1e6), SigmaUrad: weaponAngleSigma}
	}
	plot := *d
	plot.Time.Value, plot.Trajectory = p.Time, nil
	plot.RangeBearing = &treaty.RangeBearing{
		Azimuth:   angle(math.Mod(math.Atan2(east, north)+2*math.Pi, 2*math.Pi)),
		Elevation: new(angle(math.Atan2(up, level))),
		RangeMm:   round(1000 * math.Hypot(level, up)), SigmaRangeMm: weaponRangeSigma,
	}
	return &plot
}

func round(v float64) int64 { return int64(math.Round(v)) }

func degrees(urad int64) float64 { return float64(urad) / 1e6 * 180 / math.Pi }

// sigmaOf returns the standard deviation of a location, in metres.
func sigmaOf(l *treaty.Location) float64 { return math.Sqrt(float64(l.Covariance.EE)) / 1000 }
