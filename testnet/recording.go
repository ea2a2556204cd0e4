package testnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/sensorio/livefire"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// RecordingConfig selects a recording of real sensors, and places it beside the accord's line.
type RecordingConfig struct {
	// Dir is one test's folder, or the folder of a firing position: several tests that share one set of sensors.
	Dir string
	// LineM is the distance of the first test's shooter from the contact line, and Party the side on which the shooter
	// stands.
	LineM float64
	Party treaty.Party
	// Spacing is the time between the starts of two tests, on the nodes' clock. The default is a minute.
	Spacing time.Duration
	// Only thins out the recorded tests: if it is a value k above 1, every k-th test is played and the others are
	// skipped.
	Only int
}

// Validate reports all problems.
func (c RecordingConfig) Validate(net *treaty.Network) error {
	var errs []error
	if c.Dir == "" {
		errs = append(errs, errors.New("recording: no folder"))
	}
	if !(c.LineM > 0 && c.LineM <= 100_000) {
		errs = append(errs, fmt.Errorf("recording: %g m from the line: must be more than 0, at most 100,000", c.LineM))
	}
	if side(net, c.Party) == 0 {
		errs = append(errs, fmt.Errorf("recording: %q is not a party of the accord: %s or %s", c.Party,
			net.Accord.Parties[0].Code, net.Accord.Parties[1].Code))
	}
	if c.Spacing < 0 {
		errs = append(errs, errors.New("recording: spacing is negative"))
	}
	return errors.Join(errs...)
}

// side returns +1 for the party on the left of the line, -1 for the other party, and 0 if p is not a party.
func side(net *treaty.Network, p treaty.Party) float64 {
	switch p {
	case net.Accord.Parties[0].Code:
		return 1
	case net.Accord.Parties[1].Code:
		return -1
	}
	return 0
}

// Shot is one shot that was really fired.
type Shot struct {
	Test     string
	Index    int
	Time     treaty.Time // when the shot is replayed, on the sensor clock
	Position treaty.Position
}

// Recording replays the sound pulses that real sensors recorded to the nations' nodes, each at its own time. It
// compares the verdicts with the shots' surveyed positions. The nodes are not told which pulses belong to which shot.
func (n *Session) Recording(ctx context.Context, c RecordingConfig) (*FireReport, error) {
	if err := c.Validate(n.Net.Net); err != nil {
		return nil, err
	}
	rec, err := livefire.Load(c.Dir)
	if err != nil {
		return nil, err
	}
	if c.Only > 1 {
		rec.Tests = slices.DeleteFunc(slices.Clone(rec.Tests), func(t livefire.Test) bool {
			return slices.IndexFunc(rec.Tests, func(o livefire.Test) bool { return o.Name == t.Name })%c.Only != 0
		})
	}
	plan := livefire.Plan{
		Placement: n.placement(c, rec.Tests[0].Survey.Shooter), Start: n.nextStart(),
		Spacing: cmp.Or(c.Spacing, time.Minute), Nations: n.Net.Net.N,
	}
	per, err := rec.Detections(plan)
	if err != nil {
		return nil, err
	}
	play := Playback{}
	for i, k := range n.Net.Net.Nations() {
		for _, d := range per[i] {
			play[k] = append(play[k], scenario.Timed{At: d.Time.Value, Detection: d})
		}
	}
	play.sorted()
	shots := trueShots(rec, plan)
	n.Watch.say("%d tests with %d shots: %d pulses and weather reports of %d real sensors, dealt to %d nations; the shooter stands %g m on %s's side of the line",
		len(rec.Tests), len(shots), play.total(), len(rec.Serials()), n.Net.Net.N, c.LineM, c.Party)
	verdicts, err := n.play(ctx, play, plan.Start, play.last())
	if err != nil {
		return nil, err
	}
	r := &FireReport{Name: filepath.Base(filepath.Clean(c.Dir)), Party: c.Party, LineM: c.LineM}
	r.score(len(rec.Tests), shots, Standing(verdicts))
	r.Outcome = n.outcome(ctx, verdicts)
	for i := range r.Rows {
		if r.Unfinished != "" && r.Rows[i].Result == "missed" {
			r.Rows[i].Result = string(scenario.ResultOpen)
		}
	}
	return r, nil
}

// placement positions the recording beside the middle of the line's longest segment.
func (n *Session) placement(c RecordingConfig, shooter livefire.Point) livefire.Placement {
	line := n.Net.Net.Accord.Lines[0].Vertices
	best := 0
	for i := range line[1:] {
		if wgs84.Apart(line[i], line[i+1]) > wgs84.Apart(line[best], line[best+1]) {
			best = i
		}
	}
	anchor := livefire.Beside(line, best, c.LineM*side(n.Net.Net, c.Party), line[best].HAEmm)
	return livefire.Placement{Anchor: anchor, Origin: shooter}
}

// trueShots returns the time and the surveyed position of each shot.
func trueShots(rec *livefire.Recording, plan livefire.Plan) []Shot {
	var out []Shot
	for i, t := range rec.Tests {
		if len(t.Pulses) == 0 {
			continue
		}
		shift := plan.Start.Add(time.Duration(i)*plan.Spacing + time.Second).Sub(treaty.TimeOf(t.Pulses[0].Time))
		for _, s := range t.Shots {
			if at, ok := t.FiredAt(s); ok {
				out = append(out, Shot{
					Test: t.Name, Index: s.Index, Time: treaty.TimeOf(at).Add(shift),
					Position: plan.Placement.Position(t.Survey.Shooter),
				})
			}
		}
	}
	return out
}
