package inspect

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/judging/search"
	"truceline/publish/view"
	"truceline/treaty"
)

// Why explains what the network detected at a time and place, and what verdict followed, if any.
type Why struct {
	At   treaty.Time     `json:"at"`
	Near treaty.Position `json:"near"`
	// Now is the current time of the sensors' clock. An event shortly before Now may be missing, because sound travels
	// for up to a minute, and detections are revealed some seconds later.
	Now treaty.Time `json:"now"`
	// Heard lists the nations with detections that fit the time and place.
	Heard []WhyHeard `json:"heard"`
	// Events lists the events found nearby, nearest first.
	Events []WhyEvent `json:"events"`
	// Expired reports that the time lies beyond the horizon, or before this accord. The node no longer holds all
	// detections, so Heard and Events are incomplete.
	Expired bool `json:"expired,omitempty"`
	// Verdicts lists the standing FINAL verdicts on that time and place, nearest first, if Expired is set.
	Verdicts []WhyVerdict `json:"verdicts,omitempty"`
}

// WhyHeard counts one nation's matching detections, and those among them that were sealed too late to count in full.
type WhyHeard struct {
	Nation     treaty.Nation `json:"nation"`
	Detections int           `json:"detections"`
	Late       int           `json:"late,omitempty"`
	// AfterClose counts the detections that are late because the tally had already closed their window when their seal
	// was ordered. The other late detections were sealed more than treaty.MaxBehind after they were measured.
	AfterClose int `json:"after_close,omitempty"`
}

// WhyEvent is an event that the query found by searching the evidence again, with its state in the ledger. If this
// nation has signed an assessment of the event, the finding and reasons are the signed ones.
type WhyEvent struct {
	Time      treaty.Time       `json:"time"`
	Position  treaty.Position   `json:"position"`
	AwayM     int               `json:"away_m"`
	Class     treaty.EventClass `json:"class"`
	Nations   []treaty.Nation   `json:"nations"`
	Finding   treaty.Finding    `json:"finding"`
	Party     treaty.Party      `json:"party,omitempty"`
	Clause    treaty.ClauseID   `json:"clause,omitempty"`
	Reasons   []treaty.Reason   `json:"reasons"`
	Incident  treaty.Hash       `json:"incident,omitzero"`   // zero if no nation has proposed one
	Verdict   treaty.Hash       `json:"verdict,omitzero"`    // the current verdict, or zero
	Concluded treaty.Finding    `json:"outcome,omitzero"`    // that verdict's outcome
	Withdrawn bool              `json:"withdrawn,omitempty"` // the finding was withdrawn
	// Round says whether the shot's round landed across the line, and in a protected zone, if that matters.
	Round string `json:"round,omitempty"`
}

const (
	// A query reads the evidence from whyBefore before the queried time to whyAfter after it. whyBefore is long enough
	// to include the sensors' status reports, which come every few minutes. whyAfter allows for a sensor whose times
	// are an hour late because its time zone is wrong.
	whyBefore, whyAfter = 5 * time.Minute, 65 * time.Minute
	// maxWhyBatches is the most batches that a query reads, the earliest first. It suffices for 35 nations and a
	// quarter of an hour.
	maxWhyBatches = 16_384
	soundSpeed    = 340.0 // m/s
)

// Why searches the evidence around a time and place, in the same way as the node searches a past period when late
// evidence arrives.
func (in *Inspector) Why(ctx context.Context, at treaty.Time, near view.Near) (*Why, error) {
	place := treaty.Position{LatE7: int64(math.Round(near.Lat * 1e7)), LonE7: int64(math.Round(near.Lon * 1e7))}
	out := &Why{At: at, Near: place, Now: in.Now(), Events: []WhyEvent{}}
	radius := 1000 * near.Km
	slack := time.Duration((5 + radius/soundSpeed) * float64(time.Second))
	if err := in.addExpired(out, radius, slack); err != nil {
		return nil, err
	}
	batches, err := in.batchesAround(at)
	if err != nil {
		return nil, err
	}
	out.Heard = in.countByNation(batches, func(d *treaty.Detection) bool { return fitsEvent(d, at, place, radius) })
	judge, err := attribution.New(attribution.Config{Net: in.Net})
	if err != nil {
		return nil, err
	}
	backfill := search.NewStore(in.Net).Backfill(at.Add(-slack), at.Add(slack), math.MaxUint64)
	late, _ := slices.BinarySearchFunc(batches, backfill.Last+1, func(b search.Batch, w treaty.Window) int {
		return cmp.Compare(b.Window, w)
	})
	snapshot, _ := backfill.Load(slices.Values(batches[:late]), slices.Values(batches[late:]))
	searcher := search.Searcher{Judge: judge.WithCancel(ctx), Sightings: in.Sightings}
	found := searcher.Find(&snapshot, nil)
	for i := range found.Events {
		e := &found.Events[i]
		away := distance(place, e.Position)
		if away > radius {
			continue
		}
		w := WhyEvent{Time: e.Time, Position: e.Position, AwayM: int(away), Nations: e.Nations}
		a, err := in.signedAssessment(e, &w)
		if err != nil {
			return nil, err
		}
		if a == nil {
			a = new(searcher.Assess(&snapshot, found.All, e, in.groundsAt(e.Time), search.LastLook).Assessment)
		}
		w.Class, w.Finding, w.Party, w.Clause = a.Class, a.Finding, a.Party, a.Clause
		w.Reasons = append([]treaty.Reason{}, a.Reasons...)
		if out.Now > e.Time.Add(attribution.LandingWait) {
			w.Round = searcher.ExplainRound(&snapshot, found.All, e, in.groundsAt(e.Time))
		}
		out.Events = append(out.Events, w)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	slices.SortStableFunc(out.Events, func(a, b WhyEvent) int { return cmp.Compare(a.AwayM, b.AwayM) })
	return out, nil
}

// groundsAt returns the notices, passages and contested ground that bear on an act.
func (in *Inspector) groundsAt(t treaty.Time) (g search.Grounds) {
	through, _ := in.Net.Accord.NoticesUntil(t)
	in.Tally(func(s *tally.State) {
		g.Facts = s.Facts(through)
		g.Facts.Passages = s.Passages(t)
	})
	g.Facts.Carried = in.CarriedNotices()
	if in.Contested != nil {
		g.Facts.Contested = in.Contested()
	}
	return g
}

// signedAssessment copies an event's incident and verdict from the tally to w. It returns this nation's latest signed
// assessment in any incident about the event, or nil.
func (in *Inspector) signedAssessment(e *attribution.Event, w *WhyEvent) (*treaty.Assessment, error) {
	var last tally.AttestationView
	in.Tally(func(s *tally.State) {
		id, ok := s.SameEvent(treaty.NewCites(e.Members), treaty.Hash{})
		if !ok {
			return
		}
		v, _ := s.Incident(id)
		w.Incident, w.Verdict, w.Concluded, w.Withdrawn = id, v.Current, v.CurrentOutcome, s.CaseWithdrawn(id)
		inCase := []tally.IncidentView{v}
		if v.Verdict != v.Current || v.Undecided > 0 { // later incidents may have re-examined the same event
			inCase = slices.DeleteFunc(s.Kept(), func(o tally.IncidentView) bool { return o.First != v.First })
		}
		for _, o := range inCase {
			for _, a := range o.Attestations {
				if a.Nation == in.Nation && a.OrderedAt >= last.OrderedAt {
					last = a
				}
			}
		}
	})
	i, _, ok := in.Ledger.Find(last.Record)
	if !ok {
		return nil, nil
	}
	raw, err := in.Ledger.Entry(i)
	if err != nil {
		return nil, err
	}
	r, err := in.Net.ParseRecord(raw)
	if err != nil || r.Attestation == nil {
		return nil, err
	}
	return &r.Attestation.Assessment, nil
}

// countByNation counts each nation's matching detections.
func (in *Inspector) countByNation(batches []search.Batch, fit func(*treaty.Detection) bool) []WhyHeard {
	heard := make([]WhyHeard, in.Net.N)
	for _, b := range batches {
		h, end := &heard[in.Net.Index(b.Nation)], b.Window.End(in.Net.Accord.Policy.Window())
		for i := range b.Detections {
			d := &b.Detections[i]
			if !fit(d) {
				continue
			}
			h.Nation = b.Nation
			h.Detections++
			if !b.Independent || end.Sub(d.Time.Value) > treaty.MaxBehind {
				h.Late++
			}
			if !b.Independent {
				h.AfterClose++
			}
		}
	}
	return slices.DeleteFunc(heard, func(h WhyHeard) bool { return h.Detections == 0 })
}

// fitsEvent reports whether an event at the given time, within `radius` metres of `place`, could have caused a
// detection.
func fitsEvent(d *treaty.Detection, at treaty.Time, place treaty.Position, radius float64) bool {
	if d.Status != nil || d.Gap != nil {
		return false
	}
	after := d.Time.Value.Sub(at).Seconds()
	tolerance := 2 + radius/soundSpeed + 2*float64(d.Time.SigmaNs)/1e9
	if d.Arrival == nil {
		return math.Abs(after) <= tolerance
	}
	travel := distance(place, d.Pose.Position) / soundSpeed
	return math.Abs(after-travel) <= tolerance+0.05*travel // wind and temperature change the speed of sound
}

func distance(a, b treaty.Position) float64 {
	east, north, _ := attribution.Offset(a, b)
	return math.Hypot(east, north)
}

// batchesAround returns all nations' revealed batches around a time, ordered by window.
func (in *Inspector) batchesAround(at treaty.Time) (all []search.Batch, err error) {
	length := in.Net.Accord.Policy.Window()
	var seals []tally.SealView
	in.Tally(func(s *tally.State) {
		first, last := treaty.WindowOf(max(0, at.Add(-whyBefore)), length), treaty.WindowOf(at.Add(whyAfter), length)
		seals = s.SealsBetween(first, last)
	})
	slices.SortStableFunc(seals, func(a, b tally.SealView) int { return cmp.Compare(a.Window, b.Window) })
	for _, s := range seals[:min(len(seals), maxWhyBatches)] {
		b, err := in.Evidence.Batch(s.Digest)
		if errors.Is(err, evidence.ErrNotFound) {
			continue // not revealed yet, or pruned
		}
		if err != nil {
			return nil, err
		}
		all = append(all, search.Batch{Batch: b, Seal: s.ID, Independent: !s.Late})
	}
	return all, nil
}
