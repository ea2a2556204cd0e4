package inquiry

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/tally"
	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func must[T any](value T, err error) T { return ledgertest.Must(value, err) }

// A mission is the desks of four nations, which share one ledger and one store of files.
type mission struct {
	*ledgertest.World
	index *index.Index
	views *view.Reader
	desks []*Service
	// overtake runs once, between the signing of the next statement and its entry into the ledger.
	overtake func()

	incursion *treaty.Record // the latest incident
}

func groundFixture() *treatytest.Fixture { return groundFixtureWith(5) }

func groundFixtureWith(rules uint32) *treatytest.Fixture {
	return treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Rules, a.Triggers[0].Clauses = rules, []treaty.ClauseID{"G1", "G2"}
		for i, act := range []treaty.Act{treaty.ActIncursion, treaty.ActOccupation, treaty.ActInterference} {
			id := treaty.ClauseID(fmt.Sprint("G", i+1))
			a.Clauses = append(a.Clauses, treaty.Clause{ID: id, Text: "No.", Act: act, From: a.Founded})
		}
	})
}

// newMission starts a ledger. `before` is the predecessor's mission, or nil.
func newMission(t *testing.T, f *treatytest.Fixture, before *mission) *mission {
	m, log := &mission{World: ledgertest.New(t, f)}, slog.New(slog.DiscardHandler)
	m.index = must(index.Open(index.Config{Net: m.Net, Log: m.Ledger, DB: m.DB, Logger: log}))
	files := exhibitstore.New(exhibitstore.Config{
		FS: vfs.NewMem(), Dir: "/", Log: log, Earlier: func() []exhibitstore.Earlier { return nil },
		Filed: func() ([]exhibitstore.File, error) { return nil, nil },
	})
	m.views = &view.Reader{Index: m.index}
	var earlier []EarlierAccord
	if before != nil {
		read := func(read func(*index.Index) error) error { return read(before.index) }
		m.views.Previous = func(read func(*view.Reader) error) error { return read(before.views) }
		files, earlier = before.desks[0].Files, []EarlierAccord{{Net: before.Net, ReadIndex: read}}
	}
	for _, nation := range m.Net.Nations() {
		m.desks = append(m.desks, &Service{
			Net: m.Net, Nation: nation, Index: m.index, Files: files, Log: log, Ordered: m.index.Indexed,
			Tally: func(read func(*tally.State)) { read(m.Tally()) }, Now: func() treaty.Time { return m.Now },
			Earlier: func() []EarlierAccord { return earlier }, Events: m.views,
			Submit: func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
				if m.overtake != nil {
					m.overtake()
					m.overtake = nil
				}
				defer m.finalize()
				return m.Submit(nation, b), nil
			},
		})
	}
	m.pass(max(0, m.Net.Accord.Founded.Sub(m.Now)) + time.Minute)
	return m
}

func (m *mission) finalize() {
	m.Cosign(m.Certify())
	if err := m.index.CatchUp(m.T.Context()); err != nil {
		m.T.Fatal(err)
	}
}

func (m *mission) pass(d time.Duration) {
	m.Advance(d)
	m.finalize()
}

// count has a quorum attest an incursion from B, or a new count of it, and returns the verdict's id.
func (m *mission) count(vehicles uint32) treaty.Hash {
	b := &treaty.Incident{Position: ledgertest.Place(48, 37.5), Class: treaty.ClassVehicle, IncursionFrom: "B"}
	b.Cites = m.Seal()
	b.Time = m.Now
	if old := m.incursion; old != nil {
		b.Time, b.Amends = old.Incident.Time, old.ID
		b.Cites = treaty.NewCites(slices.AppendSeq(slices.Collect(b.Cites.All()), old.Incident.Cites.All()))
	}
	m.incursion = m.Submit("AUT", b)
	for _, nation := range m.Net.Nations()[:m.Net.Q] {
		m.Submit(nation, &treaty.Attestation{Incident: m.incursion.ID, Assessment: treaty.Assessment{
			Finding: treaty.Inconclusive, Class: b.Class, Time: b.Time, Position: b.Position, Cites: b.Cites,
			Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Confidence: treaty.ConfidenceModerate, Method: "test",
			Control: treaty.PartyOdds{A: treaty.Certain}, Contributors: m.Net.Nations(), Resilience: 1,
			Modalities: []treaty.Modality{treaty.ModalityRadar}, Reasons: []treaty.Reason{treaty.ReasonOwnerUnknown},
			Incursion: &treaty.Incursion{CameFrom: "B", Vehicles: vehicles, Major: vehicles >= 12, CountedAt: m.Now},
		}})
	}
	m.finalize()
	contests := m.Tally().Contests()
	if len(contests) != 1 || contests[0].Incursion.Vehicles != vehicles {
		m.T.Fatalf("after a count of %d the contests are %+v", vehicles, contests)
	}
	return contests[0].Verdict
}

// only returns the id of the only pending inquiry, which must be open.
func (m *mission) only() treaty.Hash {
	m.T.Helper()
	all := m.Tally().Inquiries()
	if len(all) != 1 || all[0].State != treaty.InquiryOpen {
		m.T.Fatalf("want one open inquiry, got %+v", all)
	}
	return all[0].ID
}

// open has two nations request an inquiry into a verdict or, if that is zero, into an area.
func (m *mission) open(verdict treaty.Hash) treaty.Hash {
	m.T.Helper()
	o := &api.Open{Verdict: verdict, Question: "Who?"}
	if verdict.IsZero() {
		o.Area, o.From, o.Until = treaty.Circle{Centre: ledgertest.Place(48.05, 37.5), RadiusM: 5000}, m.Now, m.Now
	}
	for _, d := range m.desks[:2] {
		must(d.Open(m.T.Context(), o))
	}
	return m.only()
}

// file adds an exhibit to the only inquiry.
func (m *mission) file(nation int, content string) treaty.Hash {
	d := m.desks[nation]
	hash, _, err := d.Files.Put(strings.NewReader(content), int64(len(content)))
	add := &api.Add{File: must(hash, err), Name: "file", Kind: treaty.ExhibitDocument, Producer: "a patrol"}
	return must(d.Add(m.T.Context(), m.only(), add)).Exhibit
}

// accuse has nations find a breach by B in the only inquiry.
func (m *mission) accuse(o api.Determine, nations ...int) {
	o.Finding, o.Party, o.Reasons = treaty.Breach, "B", "See the exhibits."
	for _, i := range nations {
		must(m.desks[i].Determine(m.T.Context(), m.only(), &o))
	}
}

// decision returns an inquiry's verdict, or nil, after some more time has passed.
func (m *mission) decision(id treaty.Hash, after time.Duration) *api.Verdict {
	m.pass(after)
	return must(m.desks[0].load(id)).Decision
}

// consultations counts the ledger's entries on consultations.
func (m *mission) consultations() (n int) {
	for i := range m.index.Indexed() {
		if treaty.IsConsultation(must(m.index.Log().Entry(i))) {
			n++
		}
	}
	return n
}

// box returns a GeoJSON rectangle with the given south-western corner. It is 0.02° high, which is 2.22 km.
func box(lat, lon, width float64) string {
	return fmt.Sprintf(`{"type":"Polygon","coordinates":[[[%[1]f,%[2]f],[%[3]f,%[2]f],[%[3]f,%[4]f],[%[1]f,%[4]f]]]}`,
		lon, lat, lon+width, lat+0.02)
}
