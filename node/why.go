package node

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/judging/search"
	"truceline/node/observe"
	"truceline/treaty"
)

// Why is what this node knows of something on which somebody expects a verdict: what all nations heard of it, and what
// that comes to.
type Why struct {
	At   treaty.Time     `json:"at"`
	Near treaty.Position `json:"near"`
	// Now is the sensors' clock: sound is under way for up to a minute, and what was heard is shown to all some seconds
	// later.
	Now treaty.Time `json:"now"`
	// Heard are the nations whose sensors reported something that fits the time and place.
	Heard []WhyHeard `json:"heard"`
	// Events are those found near there, the nearest first.
	Events []WhyEvent `json:"events"`
}

// WhyHeard is what one nation reported: so many detections, and how many of them came too late to count like the
// others.
type WhyHeard struct {
	Nation     treaty.Nation `json:"nation"`
	Detections int           `json:"detections"`
	Late       int           `json:"late,omitempty"`
}

// WhyEvent is an event as this node finds it now, and what came of it. Its finding and reasons are those that the nation
// has signed, if it has signed any.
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
	Incident  treaty.Hash       `json:"incident,omitzero"`   // zero: nobody has proposed it
	Verdict   treaty.Hash       `json:"verdict,omitzero"`    // the one that stands; zero: there is none yet
	Concluded treaty.Finding    `json:"outcome,omitzero"`    // what that says
	Withdrawn bool              `json:"withdrawn,omitempty"` // the finding was withdrawn
}

const (
	// whyBefore and whyAfter are how long before and after a moment evidence of it is looked for: sensors say every few
	// minutes that they work, and what comes an hour late has most likely the wrong time zone.
	whyBefore, whyAfter = 5 * time.Minute, 65 * time.Minute
	// maxWhyBatches bounds what is read: 35 nations for a quarter of an hour. The earliest are read.
	maxWhyBatches = 16_384
	soundMS       = 340.0
)

// Why searches the evidence around a time and place as a backfill does. The place is known to so many kilometres.
func (n *Node) Why(at treaty.Time, near observe.Near) (*Why, error) {
	place := treaty.Position{LatE7: int64(math.Round(near.Lat * 1e7)), LonE7: int64(math.Round(near.Lon * 1e7))}
	out := &Why{At: at, Near: place, Now: n.cfg.Clock.Now(), Events: []WhyEvent{}}
	batches, err := n.batchesAround(at)
	if err != nil {
		return nil, err
	}
	radius := 1000 * near.Km
	out.Heard = n.heardIn(batches, func(d *treaty.Detection) bool { return mayBeOf(d, at, place, radius) })
	judge, err := attribution.New(attribution.Config{Net: n.cfg.Net})
	if err != nil {
		return nil, err
	}
	slack := time.Duration((5 + radius/soundMS) * float64(time.Second))
	backfill := search.NewStore(n.cfg.Net).Backfill(at.Add(-slack), at.Add(slack), math.MaxUint64)
	late, _ := slices.BinarySearchFunc(batches, backfill.Last+1, func(b search.Batch, w treaty.Window) int {
		return cmp.Compare(b.Window, w)
	})
	snapshot, _ := backfill.Load(slices.Values(batches[:late]), slices.Values(batches[late:]))
	searcher := search.Searcher{Judge: judge, Sightings: n.member.Sightings}
	found := searcher.Find(&snapshot, nil)
	for i := range found.Events {
		e := &found.Events[i]
		away := distance(place, e.Position)
		if away > radius {
			continue
		}
		w := WhyEvent{Time: e.Time, Position: e.Position, AwayM: int(away), Nations: e.Nations}
		a, err := n.signedOn(e, &w)
		if err != nil {
			return nil, err
		}
		if a == nil {
			a = new(searcher.Assess(&snapshot, found.All, e, n.groundsAt(e.Time), search.Complete).Assessment)
		}
		w.Class, w.Finding, w.Party, w.Clause = a.Class, a.Finding, a.Party, a.Clause
		w.Reasons = append([]treaty.Reason{}, a.Reasons...)
		out.Events = append(out.Events, w)
	}
	slices.SortStableFunc(out.Events, func(a, b WhyEvent) int { return cmp.Compare(a.AwayM, b.AwayM) })
	return out, nil
}

// groundsAt returns the notices and passages that bear on an act.
func (n *Node) groundsAt(t treaty.Time) (g search.Grounds) {
	through, _ := n.cfg.Net.Accord.NoticesUntil(t)
	n.member.Tally(func(s *tally.State) {
		g.Docket = s.Docket(through)
		g.Docket.Passages = s.Passages(t)
	})
	g.Docket.Carried = n.member.NoticesBefore()
	return g
}

// signedOn fills in what the ledger says of an event, and returns the assessment that this nation has signed
// last in its case; nil if there is none.
func (n *Node) signedOn(e *attribution.Event, w *WhyEvent) (*treaty.Assessment, error) {
	var last tally.AttestationView
	n.member.Tally(func(s *tally.State) {
		id, ok := s.SameEvent(treaty.NewCites(e.Members), treaty.Hash{})
		if !ok {
			return
		}
		v, _ := s.Incident(id)
		w.Incident, w.Verdict, w.Concluded, w.Withdrawn = id, v.Current, v.CurrentOutcome, s.CaseWithdrawn(id)
		inCase := []tally.IncidentView{v}
		if v.Verdict != v.Current || v.Undecided > 0 { // it may have been amended
			inCase = slices.DeleteFunc(s.Kept(), func(o tally.IncidentView) bool { return o.First != v.First })
		}
		for _, o := range inCase {
			for _, a := range o.Attestations {
				if a.Nation == n.cfg.Nation && a.OrderedAt >= last.OrderedAt {
					last = a
				}
			}
		}
	})
	i, _, ok := n.member.Ledger().Find(last.Record)
	if !ok {
		return nil, nil
	}
	raw, err := n.member.Ledger().Entry(i)
	if err != nil {
		return nil, err
	}
	r, err := n.cfg.Net.ParseRecord(raw)
	if err != nil || r.Attestation == nil {
		return nil, err
	}
	return &r.Attestation.Assessment, nil
}

// heardIn counts each nation's detections that fit.
func (n *Node) heardIn(batches []search.Batch, fit func(*treaty.Detection) bool) []WhyHeard {
	heard := make([]WhyHeard, n.cfg.Net.N)
	for _, b := range batches {
		h, end := &heard[n.cfg.Net.Index(b.Nation)], b.Window.End(n.cfg.Net.Accord.Policy.Window())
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
		}
	}
	return slices.DeleteFunc(heard, func(h WhyHeard) bool { return h.Detections == 0 })
}

// mayBeOf reports whether a detection can be of what was at a time and place.
func mayBeOf(d *treaty.Detection, at treaty.Time, place treaty.Position, radius float64) bool {
	if d.Status != nil || d.Gap != nil {
		return false
	}
	after := d.Time.Value.Sub(at).Seconds()
	off := 2 + radius/soundMS + 2*float64(d.Time.SigmaNs)/1e9
	if d.Arrival == nil {
		return math.Abs(after) <= off
	}
	travel := distance(place, d.Pose.Position) / soundMS
	return math.Abs(after-travel) <= off+0.05*travel // wind and cold
}

func distance(a, b treaty.Position) float64 {
	east, north, _ := attribution.Offset(a, b)
	return math.Hypot(east, north)
}

// batchesAround returns the batches that all nations have revealed of the time around a moment, by window.
func (n *Node) batchesAround(at treaty.Time) (all []search.Batch, err error) {
	length := n.cfg.Net.Accord.Policy.Window()
	var seals []tally.SealView
	n.member.Tally(func(s *tally.State) {
		first, last := treaty.WindowOf(max(0, at.Add(-whyBefore)), length), treaty.WindowOf(at.Add(whyAfter), length)
		seals = s.SealsBetween(first, last)
	})
	slices.SortStableFunc(seals, func(a, b tally.SealView) int { return cmp.Compare(a.Window, b.Window) })
	for _, s := range seals[:min(len(seals), maxWhyBatches)] {
		b, err := n.member.Evidence().Batch(s.Digest)
		if errors.Is(err, evidence.ErrNotFound) {
			continue // it is not revealed yet, or gone by its age
		}
		if err != nil {
			return nil, err
		}
		all = append(all, search.Batch{Batch: b, Seal: s.ID, Independent: !s.Late})
	}
	return all, nil
}

func (n *Node) getWhy(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	at, err := time.Parse(time.RFC3339Nano, q.Get("at"))
	if err != nil {
		refuse(w, http.StatusBadRequest,
			fmt.Errorf("at is %q: write a moment such as 2026-12-20T03:00:00Z", q.Get("at")))
		return
	}
	f, err := observe.ParseFilter(url.Values{"near": {q.Get("near")}})
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	why, err := n.Why(treaty.TimeOf(at), *f.Near)
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	reply(w, http.StatusOK, why)
}
