package plot

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Stage founds the accords and simulates the sensors.
func (p *Plot) Stage() error {
	for _, a := range p.Accords {
		if err := p.found(a); err != nil {
			return err
		}
	}
	night, err := p.land.Play(p.Nations)
	if err != nil {
		return err
	}
	lie := new(scenario.Run)
	if len(p.Liars) > 0 {
		if lie, err = p.land.OtherSide().Play(p.Nations); err != nil {
			return err
		}
	}
	p.Truth, p.Reports = night.Truth, night.Feed
	if p.Attack != nil {
		p.stageAttack()
	}
	for i := range p.Truth {
		if e := &p.Truth[i]; e.Party != "" {
			e.Party = p.ActOfEvent(e).Party // the scenario assigns parties by the first accord's line only
		}
	}
	for _, k := range p.Liars {
		p.Reports[k] = lie.Feed[k]
	}
	for k, reports := range p.Reports {
		if p.Brief != nil && !slices.Contains(p.Brief.Round.Witnesses, k) {
			reports = nil
		}
		p.Reports[k] = slices.DeleteFunc(reports, func(r scenario.Timed) bool {
			return r.Detection.Status == nil && (p.Modelled && !IsSighting(&r.Detection) || r.At > p.End)
		})
	}
	if p.Modelled {
		p.stageMovements()
		p.stageSignals(slices.DeleteFunc(lie.Truth, isMovement))
	}
	return nil
}

// Signal is a true or invented event, as the sensors of a modelled plot report it.
type Signal struct {
	*scenario.Event
	// Witnesses are the nations that report the event, each within HeardWithin.
	Witnesses []treaty.Nation
	Tracked   bool
	// Other is the event that a finding on this one depends on: a round's impact, or a strike's passage. It may be nil.
	Other *Signal
}

// HeardWithin is the longest time from a Signal to its detection.
const HeardWithin = 6 * time.Second

// arrival identifies a detection.
type arrival struct {
	sensor treaty.SensorID
	at     treaty.Time
}

// SourceOf returns the signal that caused a detection, or nil.
func (p *Plot) SourceOf(d *treaty.Detection) *Signal {
	return p.sources[arrival{d.Sensor, d.Time.Value}]
}

// SensorThatHeard returns a nation's sensor that detects a true event of a modelled plot, or "".
func (p *Plot) SensorThatHeard(k treaty.Nation, e *scenario.Event) treaty.SensorID {
	for i := range p.Reports[k] {
		if d := &p.Reports[k][i].Detection; p.SourceOf(d) != nil && p.SourceOf(d).Event == e {
			return d.Sensor
		}
	}
	return ""
}

// stageSignals adds the arrivals of all events to the reports. The liars report the invented events instead.
func (p *Plot) stageSignals(invented []scenario.Event) {
	p.sources = map[arrival]*Signal{}
	stage := func(events []scenario.Event, byLiars bool) map[string]*Signal {
		signals := map[string]*Signal{}
		for i := range events {
			act := p.ActOfEvent(&events[i])
			s := &Signal{Event: &events[i], Tracked: act.Tracked}
			signals[s.ID] = s
			for _, k := range act.Witnesses {
				if slices.Contains(p.Liars, k) != byLiars {
					continue
				}
				if microphones := p.microphones(k, s.Time); len(microphones) > 0 {
					s.Witnesses = append(s.Witnesses, k)
					p.report(k, microphones, s)
				}
			}
		}
		for id, s := range signals {
			if s.Other = signals[id+"-impact"]; s.Kind == scenario.KindStrike {
				s.Other = signals[strings.TrimSuffix(id, "-strike")]
			}
		}
		return signals
	}
	p.Signals = stage(p.Truth, false)
	stage(invented, true)
	for _, reports := range p.Reports {
		slices.SortStableFunc(reports, func(a, b scenario.Timed) int { return cmp.Compare(a.At, b.At) })
	}
}

// microphones returns one status of each microphone of a nation that works at time t.
func (p *Plot) microphones(k treaty.Nation, t treaty.Time) (working []treaty.Detection) {
	for i := range p.Reports[k] {
		d := &p.Reports[k][i].Detection
		if d.Status != nil && d.Modality == treaty.ModalityAcoustic &&
			d.Time.Value > t.Add(-p.land.Sensors.StatusEvery) &&
			!slices.ContainsFunc(working, func(o treaty.Detection) bool { return o.Sensor == d.Sensor }) {
			working = append(working, *d)
		}
	}
	return working
}

// report has a nation's nearest microphone detect a signal. For most nations the second nearest does too. Like real
// sensors, they number their detections independently of each other.
func (p *Plot) report(k treaty.Nation, microphones []treaty.Detection, s *Signal) {
	// The signal is faster than sound, so that it fills few windows. Each window costs a round of finality.
	const speedMS = 4000
	distanceM := func(d treaty.Detection) float64 { return wgs84.Apart(d.Pose.Position, s.Position) }
	slices.SortStableFunc(microphones, func(a, b treaty.Detection) int { return cmp.Compare(distanceM(a), distanceM(b)) })
	number, hearing := strconv.Itoa(len(p.sources)), 2
	if (slices.Index(p.Nations, k)+int(p.Seed%3))%3 == 0 {
		hearing = 1
	}
	for _, d := range microphones[:min(hearing, len(microphones))] {
		d.Time.Value = s.Time.Add(min(HeardWithin, time.Duration(distanceM(d)/speedMS*float64(time.Second))))
		d.Time.Value = treaty.TimeOf(d.Time.Value.Std().Truncate(time.Microsecond))
		d.NativeID, d.Class, d.Status = "signal "+number, treaty.ClassExplosion, nil
		d.Arrival = &treaty.Arrival{Phase: treaty.PhaseUnknown, SNRmB: 2000}
		p.sources[arrival{d.Sensor, d.Time.Value}] = s
		p.Reports[k] = append(p.Reports[k], scenario.Timed{At: d.Time.Value.Add(300 * time.Millisecond), Detection: d})
	}
}
