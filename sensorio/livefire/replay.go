package livefire

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// A Plan sets the position and time at which a recording is replayed.
type Plan struct {
	Placement Placement
	// Start is when the first test begins: its first pulse comes one second later.
	Start treaty.Time
	// Spacing is the interval between the starts of tests. If it is 0, the tests are as far apart as they were
	// recorded, which is some minutes.
	Spacing time.Duration
	// Nations is the number of nations among which the sensors are divided.
	Nations int
}

// lead is how long the weather report precedes a test's first pulse.
const lead = time.Second

// message is one message of a replay, with the time at which it is due.
type message struct {
	at  treaty.Time
	raw []byte
}

// messages returns the messages of one nation's sensors, sorted by time.
func (r *Recording) messages(p Plan, nation int) ([]message, error) {
	if p.Nations < 1 || nation < 0 || nation >= p.Nations {
		return nil, fmt.Errorf("recording: there is no nation %d of %d", nation, p.Nations)
	}
	deal := r.Deal(p.Nations)
	var out []message
	var begin time.Time
	for i, t := range r.Tests {
		if len(t.Pulses) == 0 {
			continue
		}
		if begin.IsZero() {
			begin = t.Pulses[0].Time
		}
		start := p.Start.Add(time.Duration(i) * p.Spacing)
		if p.Spacing == 0 {
			start = p.Start.Add(t.Pulses[0].Time.Sub(begin))
		}
		shift := start.Add(lead) - treaty.TimeOf(t.Pulses[0].Time)
		put := func(e envelope, at time.Time) error {
			e.Placement, e.ShiftNs = p.Placement, int64(shift)
			b, err := json.Marshal(e)
			if err != nil {
				return fmt.Errorf("recording: %s: %w", t.Name, err)
			}
			out = append(out, message{treaty.TimeOf(at) + shift, b})
			return nil
		}
		told := map[string]bool{}
		for _, q := range t.Pulses {
			if deal[q.Serial] != nation {
				continue
			}
			if !told[q.Serial] && t.Weather.raw != nil {
				told[q.Serial] = true
				at := t.Pulses[0].Time.Add(-lead)
				if err := put(envelope{Weather: t.Weather.raw, Serial: q.Serial, At: at, Where: &q.Location}, at); err != nil {
					return nil, err
				}
			}
			if err := put(envelope{Pulse: q.raw}, q.Time); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(out, func(a, b message) int {
		switch {
		case a.at < b.at:
			return -1
		case a.at > b.at:
			return 1
		}
		return strings.Compare(string(a.raw), string(b.raw))
	})
	return out, nil
}

// Detections returns each nation's detections from a replay, sorted by time. It serves tests and solvers that run
// without a network.
func (r *Recording) Detections(p Plan) ([][]treaty.Detection, error) {
	out := make([][]treaty.Detection, p.Nations)
	for n := range out {
		ms, err := r.messages(p, n)
		if err != nil {
			return nil, err
		}
		for _, m := range ms {
			ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: m.raw})
			if err != nil {
				return nil, err
			}
			out[n] = append(out[n], ds...)
		}
	}
	return out, nil
}

// CutFolder loads the recording in a folder, and returns a Splitter over the messages of all its sensors in order of
// time. The replay starts at the recording's own date, with the shooter at the given position.
func CutFolder(folder string, at treaty.Position) (sensorio.Splitter, error) {
	rec, err := Load(folder)
	if err != nil {
		return nil, err
	}
	if len(rec.Tests) == 0 {
		return nil, fmt.Errorf("%s holds no test of a live-fire recording", folder)
	}
	p := Plan{Nations: 1, Placement: Placement{Anchor: at, Origin: rec.Tests[0].Survey.Shooter}}
	for _, t := range rec.Tests {
		if len(t.Pulses) > 0 {
			p.Start = treaty.TimeOf(t.Pulses[0].Time)
			break
		}
	}
	ms, err := rec.messages(p, 0)
	if err != nil {
		return nil, err
	}
	return &folderSplitter{ms: ms}, nil
}

type folderSplitter struct{ ms []message }

// Next returns the next message.
func (c *folderSplitter) Next() (sensorio.Piece, error) {
	if len(c.ms) == 0 {
		return sensorio.Piece{}, io.EOF
	}
	m := c.ms[0]
	c.ms = c.ms[1:]
	return sensorio.Piece{Bytes: m.raw}, nil
}
