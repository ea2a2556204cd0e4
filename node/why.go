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

// WhyEvent is an event as this node finds it now, and what came of it.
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
	// maxWhyBatches bounds what is read: 35 nations for over four minutes. The earliest are read.
	maxWhyBatches = 4096
	soundMS       = 340.0
)

// Why finds out. The place is known to so many kilometres.
func (n *Node) Why(at treaty.Time, near observe.Near) (*Why, error) {
	place := treaty.Position{LatE7: int64(math.Round(near.Lat * 1e7)), LonE7: int64(math.Round(near.Lon * 1e7))}
	out := &Why{At: at, Near: place, Now: n.cfg.Clock.Now(), Heard: []WhyHeard{}, Events: []WhyEvent{}}
	all, err := n.evidenceAround(at)
	if err != nil {
		return nil, err
	}
	radius := 1000 * near.Km
	heard := map[treaty.Nation]*WhyHeard{}
	ev := make([]attribution.Evidence, len(all))
	for i, x := range all {
		if ev[i] = x.Evidence; !x.fits(at, place, radius) {
			continue
		}
		if heard[x.Nation] == nil {
			heard[x.Nation] = &WhyHeard{Nation: x.Nation}
		}
		heard[x.Nation].Detections++
		if x.late {
			heard[x.Nation].Late++
		}
	}
	for _, k := range n.cfg.Net.Nations() {
		if h := heard[k]; h != nil {
			out.Heard = append(out.Heard, *h)
		}
	}
	judge, err := attribution.New(attribution.Config{Net: n.cfg.Net})
	if err != nil {
		return nil, err
	}
	for _, e := range judge.Associate(ev) {
		away := distance(place, e.Position)
		if away > radius || e.Time.Sub(at).Abs().Seconds() > 5+radius/soundMS {
			continue
		}
		through, _ := n.cfg.Net.Accord.NoticesUntil(e.Time)
		var docket *treaty.Docket
		n.member.Tally(func(s *tally.State) { docket = s.Docket(through) })
		docket.Carried = n.member.NoticesBefore()
		a := judge.AssessWith(ev, e, docket)
		w := WhyEvent{
			Time: e.Time, Position: e.Position, AwayM: int(away), Class: a.Class, Nations: e.Nations,
			Finding: a.Finding, Party: a.Party, Clause: a.Clause, Reasons: a.Reasons,
		}
		n.member.Tally(func(s *tally.State) {
			if id, ok := s.SameEvent(treaty.NewCites(e.Members), treaty.Hash{}); ok {
				v, _ := s.Incident(id)
				w.Incident, w.Verdict, w.Concluded = id, v.Current, v.CurrentOutcome
				w.Withdrawn = s.CaseWithdrawn(id)
				w.take(v.Attestations, n.cfg.Nation)
			}
		})
		out.Events = append(out.Events, w)
	}
	slices.SortStableFunc(out.Events, func(a, b WhyEvent) int { return cmp.Compare(a.AwayM, b.AwayM) })
	return out, nil
}

// take puts what a nation has signed in place of what was worked out here, which knows one accord alone.
func (w *WhyEvent) take(signed []tally.AttestationView, by treaty.Nation) {
	i := slices.IndexFunc(signed, func(a tally.AttestationView) bool { return a.Nation == by })
	if i < 0 || signed[i].Finding == w.Finding {
		return
	}
	w.Finding, w.Party, w.Clause, w.Reasons = signed[i].Finding, signed[i].Party, signed[i].Clause, []treaty.Reason{}
}

// whyEvidence is a detection that some nation has revealed.
type whyEvidence struct {
	attribution.Evidence
	late bool
}

// fits reports whether a detection can be of what was at a time and place.
func (x *whyEvidence) fits(at treaty.Time, place treaty.Position, radius float64) bool {
	d := x.Detection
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

// evidenceAround is what all nations have revealed of the time around a moment.
func (n *Node) evidenceAround(at treaty.Time) (all []whyEvidence, err error) {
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
		end := s.Window.End(length)
		for i := range b.Detections {
			d := &b.Detections[i]
			all = append(all, whyEvidence{
				attribution.Evidence{
					Ref: treaty.Ref{Seal: s.ID, Index: uint32(i)}, Nation: s.Nation, Detection: d,
					Independent: !s.Late,
				},
				s.Late || end.Sub(d.Time.Value) > treaty.MaxBehind,
			})
		}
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
