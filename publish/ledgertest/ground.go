package ledgertest

import (
	"slices"
	"time"

	"truceline/treaty"
)

// ForbidAttacks raises an accord with inquiries and consultations to rules 5. It adds the clauses "incursion",
// "occupation" and "interference", and a trigger that one breach of the first two meets.
func ForbidAttacks(a *treaty.Accord) {
	a.Policy.Rules = 5
	for _, act := range []treaty.Act{treaty.ActIncursion, treaty.ActInterference, treaty.ActOccupation} {
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: treaty.ClauseID(act.String()), Text: "No " + act.String() + ".", Act: act, Severity: 5, From: a.Founded,
		})
	}
	a.Triggers = append(a.Triggers, treaty.Trigger{
		ID: "taken", Clauses: []treaty.ClauseID{"incursion", "occupation"}, Quarters: 1, WithinNs: int64(time.Hour),
	})
}

// Cross has all nations attest the successive counts of one incursion. It returns the last incident.
func (w *World) Cross(at treaty.Position, counts ...treaty.Incursion) (incident treaty.Hash) {
	began := w.Now
	for _, in := range counts {
		cites := treaty.NewCites(slices.AppendSeq(slices.Collect(w.Seal().All()), w.cited[incident].All()))
		incident = w.Submit("AUT", &treaty.Incident{
			Time: began, Position: at, Class: in.Class(), Cites: cites, Amends: incident, IncursionFrom: in.CameFrom,
		}).ID
		w.cited[incident], in.CountedAt = cites, w.Now
		for _, nation := range w.Net.Nations() {
			w.Submit(nation, &treaty.Attestation{Incident: incident, Assessment: treaty.Assessment{
				Finding: treaty.Inconclusive, Class: in.Class(), Time: began, Position: at, Incursion: &in,
				Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Confidence: treaty.ConfidenceModerate,
				Contributors: w.Net.Nations(), Modalities: []treaty.Modality{treaty.ModalityCamera},
				Reasons: []treaty.Reason{treaty.ReasonOwnerUnknown}, Cites: cites, Method: "test",
				Control: treaty.PartyOdds{A: treaty.Certain},
			}})
		}
	}
	return incident
}

// FindBreach has a quorum submit d as a party's breach of a clause, and then lets the party's hearing pass.
func (w *World) FindBreach(d treaty.Determination, party treaty.Party, clause treaty.ClauseID) {
	d.Finding, d.Party, d.Clause = treaty.Breach, party, clause
	for _, nation := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(nation, &d)
	}
	w.Advance(w.Net.Accord.Inquiries.Hearing() + 2*treaty.PublishEvery)
}

// Occupy is like FindBreach, for tanks that hold the ground within a ring.
func (w *World) Occupy(d treaty.Determination, party treaty.Party, ring []treaty.Position) {
	d.Class, d.Occupation = treaty.ClassTank, Must(treaty.NewOccupation(d.Exhibits[0].ID, ring))
	w.FindBreach(d, party, "occupation")
}
