package scenario

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"truceline/sensorio/thinning"
	"truceline/treaty"
)

// Timed is a detection with the time at which its nation's node receives it.
type Timed struct {
	At        treaty.Time
	Detection treaty.Detection
}

// Run is the result of playing a scenario: the true events, and each nation's detections.
type Run struct {
	Truth []Event // sorted by time
	// Feed holds every nation's detections, sorted by the time at which the node receives them (Timed.At). A
	// detection's own timestamp comes from its sensor's clock, and may be later than Timed.At if that clock is wrong.
	Feed map[treaty.Nation][]Timed
	// Ends is the arrival time of the last report, or the scenario's end if that is later.
	Ends treaty.Time
}

// player holds the state of one run of a scenario, while its events and detections are generated.
type player struct {
	s             *Scenario
	nations       int
	sensors       []*sensor
	groundSensors []*groundSensor
	movers        []*mover
	line          []treaty.Position
	paths         *soundPaths // nil without a sounding

	airSensors []*airSensor
	flyers     []*flyer

	weaponRadars []*weaponRadar

	thinned []bool // by nation: whether its radars' reports are thinned
	lines   thinning.Lines

	out   []report
	heard []heardBlast // the detections in `out` that another blast can mask
	truth []Event
	err   error
}

// report is a detection d by sensor x. `real` is the true time of the measurement, and `at` the time at which the node
// receives it. Both count from the start of the scenario.
type report struct {
	x    *sensor
	real time.Duration
	at   time.Duration
	d    treaty.Detection
}

// OtherSide returns a copy of s in which every event, movement and flight is mirrored across the line, and caused by
// the other party. Lying nations report the copy as a self-consistent false story.
func (s *Scenario) OtherSide() *Scenario {
	o := *s
	o.Events = slices.Clone(s.Events)
	for i := range o.Events {
		if side := s.Terms.side(o.Events[i].Side); side >= 0 {
			o.Events[i].Side = s.Terms.Parties[1-side].Code
		}
	}
	o.Movers = slices.Clone(s.Movers)
	for i := range o.Movers {
		if side := s.Terms.side(o.Movers[i].Side); side >= 0 {
			o.Movers[i].Side = s.Terms.Parties[1-side].Code
		}
	}
	o.Flights = slices.Clone(s.Flights)
	for i := range o.Flights {
		if side := s.Terms.side(o.Flights[i].Side); side >= 0 {
			o.Flights[i].Side = s.Terms.Parties[1-side].Code
		}
	}
	return &o
}

// Play generates the scenario's true events, and the detections of the given 4 to 40 nations. The radars' tracks are
// not thinned.
func (s *Scenario) Play(nations []treaty.Nation) (*Run, error) {
	return s.PlayThinned(nations, nations...)
}

// PlayThinned is like Play, but thins the radars' tracks as a node does before sealing. It is for callers that pass the
// detections directly to a judge. The reports of the nations in `except` are not thinned.
func (s *Scenario) PlayThinned(nations []treaty.Nation, except ...treaty.Nation) (*Run, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	if len(nations) < treaty.MinNations || len(nations) > treaty.MaxNations {
		return nil, fmt.Errorf("play scenario %s: %d nations, must be %d to %d", s.Name, len(nations),
			treaty.MinNations, treaty.MaxNations)
	}
	if err := s.checkRoster(len(nations)); err != nil {
		return nil, err
	}
	names := slices.Clone(nations)
	slices.Sort(names)
	for i, n := range names {
		if !n.Valid() || i > 0 && n == names[i-1] {
			return nil, fmt.Errorf("play scenario %s: nation %q is not an alpha-3 code or named twice", s.Name, n)
		}
	}
	p := &player{s: s, nations: len(names), sensors: s.placeMicrophones(len(names)), line: s.Terms.line()}
	for _, n := range names {
		p.thinned = append(p.thinned, !slices.Contains(except, n))
	}
	p.lines, p.weaponRadars = p.lines.With(p.line), s.weaponRadars(len(names))
	p.paths = newSoundPaths(s.Sounding)
	p.events()
	p.watchWeapons()
	p.receiveWeaponRadars()
	p.falsePicks()
	p.gusts()
	p.convoys()
	p.statuses()
	p.playMovers()
	p.playFlights()
	p.mergeOverlaps()
	p.faults()
	p.dropDestroyed()
	if p.err != nil {
		return nil, fmt.Errorf("play scenario %s: %w", s.Name, p.err)
	}
	return p.night(names), nil
}

// events generates the scenario's events. They are independent, and a day of war has 60,000, so they are generated in
// parallel.
func (p *player) events() {
	const each = 64
	parts := make([]player, (len(p.s.Events)+each-1)/each)
	var taken atomic.Int64
	var all sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for i := int(taken.Add(1)) - 1; i < len(parts); i = int(taken.Add(1)) - 1 {
				parts[i] = *p
				for _, e := range p.s.Events[i*each : min(len(p.s.Events), (i+1)*each)] {
					parts[i].event(e)
				}
			}
		})
	}
	all.Wait()
	for i := range parts {
		p.out, p.truth = append(p.out, parts[i].out...), append(p.truth, parts[i].truth...)
		p.heard = append(p.heard, parts[i].heard...)
	}
}

// time converts an offset from the start of the night to an absolute time.
func (p *player) time(d time.Duration) treaty.Time { return treaty.TimeOf(p.s.Start.Add(d)) }

func (p *player) night(names []treaty.Nation) *Run {
	n := &Run{Truth: p.truth, Feed: map[treaty.Nation][]Timed{}, Ends: p.time(p.s.Duration)}
	slices.SortStableFunc(n.Truth, func(a, b Event) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.ID, b.ID))
	})
	order, counts := make([]*report, len(p.out)), make([]int, len(names))
	for i := range p.out { // sort pointers, because reports are large
		order[i] = &p.out[i]
		counts[p.out[i].x.nation]++
	}
	slices.SortStableFunc(order, func(a, b *report) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.d.Time.Value, b.d.Time.Value),
			cmp.Compare(a.d.Sensor, b.d.Sensor))
	})
	for i, k := range names {
		n.Feed[k] = slices.Grow([]Timed(nil), counts[i])
	}
	serial := map[treaty.SensorID]int{}
	for _, r := range order {
		// Number each sensor's detections in order of arrival, so that the ID reveals nothing about the truth.
		serial[r.d.Sensor]++
		r.d.NativeID = fmt.Sprintf("%s/%d", r.d.Sensor, serial[r.d.Sensor])
		at := p.time(r.at)
		n.Feed[names[r.x.nation]] = append(n.Feed[names[r.x.nation]], Timed{At: at, Detection: r.d})
		n.Ends = max(n.Ends, at)
	}
	return n
}

// Postpone shifts all times of the night later by the given duration.
func (n *Run) Postpone(by time.Duration) {
	later := func(t *treaty.Time) { *t = t.Add(by) }
	later(&n.Ends)
	for i := range n.Truth {
		later(&n.Truth[i].Time)
		later(&n.Truth[i].LastArrival)
	}
	for _, fs := range n.Feed {
		for i := range fs {
			later(&fs[i].At)
			d := &fs[i].Detection
			later(&d.Time.Value)
			if d.Gap != nil {
				later(&d.Gap.Begin)
				later(&d.Gap.End)
			}
			if d.Trajectory != nil {
				for k := range d.Trajectory.Points {
					later(&d.Trajectory.Points[k].Time)
				}
			}
		}
	}
}

// silent reports whether a FaultSilent cuts the nation off from its sensors at the given time.
func (p *player) silent(nation int, at time.Duration) bool {
	for _, f := range p.s.Faults {
		if f.Kind == FaultSilent && f.Nation%p.nations == nation && at >= f.From && at < f.To {
			return true
		}
	}
	return false
}

func (p *player) faults() {
	for _, f := range p.s.Faults {
		hit := f.Nation % p.nations
		switch f.Kind {
		case FaultSilent:
			p.out = slices.DeleteFunc(p.out, func(r report) bool {
				return r.x.nation == hit && r.at >= f.From && r.at < f.To
			})
			for _, x := range p.everySensor() {
				if x.nation != hit {
					continue
				}
				d := p.base(x, f.To, 1e-3)
				d.Class = treaty.ClassOther
				d.Gap = &treaty.Gap{Begin: p.time(f.From), End: p.time(f.To), Cause: "link to the sensor lost"}
				p.out = append(p.out, report{x, f.To, f.To + time.Second, d})
			}
		case FaultBacklog:
			for i := range p.out {
				if r := &p.out[i]; r.x.nation == hit && r.at >= f.From && r.at < f.To {
					r.at = f.To + (r.at-f.From)/100 // delayed reports then arrive a hundred times as fast
				}
			}
		case FaultClock:
			x := p.s.faulty(p.sensors, p.nations, f)
			for i := range p.out {
				if r := &p.out[i]; r.x == x && r.real >= f.From && r.real < f.To {
					r.d.Time.Value = r.d.Time.Value.Add(f.By)
				}
			}
		}
	}
}
