package inquiry

import (
	"strings"
	"testing"
	"time"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a growing column that opens several inquiries, or that keeps the officers from ever deciding.
func TestMajorIncursionIsDecided(t *testing.T) {
	m := newMission(t, groundFixture(), nil)
	if m.count(5); len(m.Tally().Inquiries()) > 0 {
		t.Fatal("a small incursion opens an inquiry")
	}
	seen, id := m.count(12), m.only()
	finding := api.Determine{Clause: "G1", Subject: seen, Exhibits: []treaty.Hash{m.file(0, "a report")}}
	m.accuse(finding, 0)
	m.count(15)
	m.overtake = func() { m.count(20) }
	m.accuse(finding, 1, 2)
	last := m.count(30)
	if v := m.decision(id, 59*time.Minute); v != nil || m.consultations() > 0 {
		t.Fatalf("decided during the hearing: %+v", v)
	}
	v := m.decision(id, 2*time.Minute)
	if v == nil || v.Party != "B" || v.Amends != last || v.Incursion.Vehicles != 30 || m.consultations() != 1 {
		t.Fatalf("%d consultations follow %+v", m.consultations(), v)
	}
	if c := m.Tally().Contests()[0]; c.Until != 0 || c.Invaded != "A" || len(m.Tally().Inquiries()) > 0 {
		t.Errorf("the contest is %+v", c)
	}
}

// Would catch requests that new counts split or reject, and a hearing that is cut short without notice.
func TestRequestedInquiryBecomesUrgent(t *testing.T) {
	m := newMission(t, groundFixture(), nil)
	first := m.count(3)
	m.overtake = func() { m.count(4) }
	must(m.desks[0].Open(t.Context(), &api.Open{Verdict: first, Question: "Who?"}))
	must(m.desks[1].Open(t.Context(), &api.Open{Verdict: m.count(5), Question: "Who?"}))
	id := m.only()
	m.accuse(api.Determine{Clause: "G1", Exhibits: []treaty.Hash{m.file(0, "a report")}}, 0, 1, 2)
	m.pass(70 * time.Minute)
	if m.count(12); m.only() != id || m.decision(id, 59*time.Minute) != nil || m.decision(id, 2*time.Minute) == nil {
		t.Error("the inquiry was not decided one hour after the incursion became major")
	}
}

// Would catch an inquiry, a determination or the urgent hearing that is lost in a change of accord.
func TestIncursionInquiryContinues(t *testing.T) {
	old := newMission(t, groundFixture(), nil)
	old.count(12)
	old.accuse(api.Determine{Clause: "G2", Occupied: old.file(0, box(48.01, 37.5, 0.1))}, 0, 1, 2)
	last := old.count(20)
	m := newMission(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Hour), old.Net.Nations(), nil), old)
	for i := range 2 * len(m.desks) {
		must(0, m.desks[i%len(m.desks)].Continue(t.Context()))
	}
	if v := m.decision(m.only(), 61*time.Minute); v == nil || v.Amends != last || v.Occupation == nil {
		t.Errorf("the verdict is %+v", v)
	}
}

// Would catch a liar that moves the occupied ground, and an area other than the median.
func TestOccupiedGround(t *testing.T) {
	const west = 37.5
	for name, c := range map[string]struct {
		lons, widths [3]float64
		want         string
	}{
		"nested":              {[3]float64{west, west, west}, [3]float64{0.15, 0.05, 0.1}, "16.5"},
		"liar has the median": {[3]float64{37.9, west, west}, [3]float64{0.11, 0.1, 0.15}, "16.5"},
		"liar has their area": {[3]float64{37.51, west, west}, [3]float64{0.1, 0.1, 0.1}, "16.5"},
		"only a speck agrees": {[3]float64{west, west, 37.9}, [3]float64{0.002, 0.1, 0.1}, ""},
	} {
		m := newMission(t, groundFixture(), nil)
		id, sources := m.open(treaty.Hash{}), []treaty.Hash{m.file(0, "a report"), m.file(1, "another")}
		for i := range 3 {
			polygon := m.file(i, box(48.01, c.lons[i], c.widths[i]))
			m.accuse(api.Determine{Clause: "G2", Time: m.Now, Exhibits: sources, Occupied: polygon}, i)
		}
		v := m.decision(id, 25*time.Hour)
		if (v == nil) != (c.want == "") ||
			v != nil && (v.Occupation.Ring[0].LonE7 != west*1e7 || !strings.Contains(v.Summary, "measures "+c.want)) {
			t.Errorf("%s: the verdict is %+v", name, v)
		}
	}
}

// Would catch an end that overturns the breach, that counts it again, or whose time one nation decides.
func TestInquiryEndsOccupation(t *testing.T) {
	m := newMission(t, groundFixture(), nil)
	id, report := m.open(treaty.Hash{}), []treaty.Hash{m.file(0, "a report")}
	polygon := m.file(1, box(48.01, 37.5, 0.1))
	m.accuse(api.Determine{Clause: "G1", Time: m.Now, Exhibits: report, Occupied: polygon}, 0, 1, 2)
	taken := m.decision(id, 25*time.Hour)
	if taken.Incursion.CameFrom != "B" || m.consultations() != 1 {
		t.Fatalf("%d consultations follow %+v", m.consultations(), taken)
	}
	id, sources, end := m.open(taken.ID), []treaty.Hash{m.file(0, "gone"), m.file(1, "empty")}, m.Now
	m.accuse(api.Determine{Clause: "G2", Exhibits: sources, EndedAt: taken.Time}, 0)
	m.accuse(api.Determine{Clause: "G2", Exhibits: sources, EndedAt: end}, 1, 2)
	m.pass(24 * time.Hour)
	v, contests := m.decision(id, time.Minute), m.Tally().Contests()
	if v.Party != "B" || v.CountsAt != taken.CountsAt || v.Occupation.AreaM2 != taken.Occupation.AreaM2 ||
		len(contests) != 1 || contests[0].Until != end {
		t.Errorf("verdict %+v, contests %+v", v.Verdict, contests)
	}
}

// Would catch a node that signs ground which its officer cannot have meant, or has not seen.
func TestWrongGroundIsRefused(t *testing.T) {
	m := newMission(t, groundFixture(), nil)
	id, held, report := m.open(treaty.Hash{}), m.file(0, box(48.01, 37.5, 0.1)), m.file(0, "a report")
	own := m.file(0, box(47.9, 37.5, 0.1))
	m.accuse(api.Determine{Clause: "G2", Time: m.Now, Occupied: held}, 3)
	forged := *must(m.desks[0].load(id)).Determinations[0].Determination
	ring := forged.Occupation.Ring
	forged.Occupation = must(treaty.NewOccupation(held, []treaty.Position{ring[0], ring[1], ring[2], ring[0]}))
	for want, o := range map[string]api.Determine{
		"needs a polygon":  {Clause: "G2", Exhibits: []treaty.Hash{report}},
		"have 2 polygons":  {Clause: "G2", Exhibits: []treaty.Hash{held, own}},
		"of B itself":      {Clause: "G2", Occupied: own},
		"% of the polygon": {Clause: "G2", Occupied: m.file(0, box(47.995, 37.5, 0.1))},
		"longitude first":  {Clause: "G2", Occupied: m.file(0, box(37.5, 48.01, 0.1))},
		"such a clause":    {Clause: "G3", Occupied: held},
		"in the future":    {Clause: "G2", Occupied: held, EndedAt: m.Now.Add(time.Hour)},
		"is not a polygon": {Adopt: must(m.desks[3].Submit(t.Context(), &forged)).ID},
	} {
		o.Finding, o.Party, o.Time, o.Reasons = treaty.Breach, "B", m.Now, "See the exhibits."
		if _, err := m.desks[0].Determine(t.Context(), id, &o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
