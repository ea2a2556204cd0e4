// Package pending joins one nation's unsigned attestations into events, by the rules that join verdicts. The duty
// officer thus decides on the events that the public will read about.
package pending

import (
	"slices"

	"truceline/internal/events"
	"truceline/treaty"
)

// Event is a group of attestations about one occurrence.
type Event struct {
	// Lead is the attestation that determines the event's finding. Members includes it, and is in the order of the
	// acts.
	Lead    *treaty.Attestation
	Members []*treaty.Attestation
}

// Join returns the events of attestations to distinct incidents, newest first.
func Join(accord *treaty.Accord, all []*treaty.Attestation) []Event {
	judged, byIncident := make([]events.Judged, len(all)), make(map[treaty.Hash]*treaty.Attestation, len(all))
	for i, a := range all {
		judged[i], byIncident[a.Incident] = events.Judged{ID: a.Incident, Verdict: AsVerdict(accord, &a.Assessment)}, a
	}
	var list []Event
	for _, joined := range events.Join(judged) {
		e := Event{Lead: byIncident[joined.Lead]}
		for _, m := range joined.Members {
			e.Members = append(e.Members, byIncident[m.ID])
		}
		list = append(list, e)
	}
	return list
}

// AsVerdict returns the verdict that would follow if all nations agreed with an assessment.
func AsVerdict(accord *treaty.Accord, a *treaty.Assessment) *treaty.Verdict {
	v := &treaty.Verdict{
		Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position,
		Modalities: a.Modalities, Reasons: a.Reasons, Ground: accord.Holder(a.Control),
		Attesters: make([]treaty.Nation, len(accord.Members)),
	}
	if a.Flight != nil {
		v.Flight = new(*a.Flight)
		v.Flight.Passage = treaty.Hash{} // Passage is a verdict's id, but pending members have incident ids
	}
	return v
}

// IDs returns one id of the event for each member, so that an id stays valid when more rounds join the event. All ids
// change when the event gains a new BREACH or NO_BREACH finding, so that an officer's decision cannot cover a finding
// that the officer has not seen.
func (e *Event) IDs() []treaty.Hash {
	var findings []string
	for _, m := range e.Members {
		if a := &m.Assessment; a.Finding != treaty.Inconclusive {
			findings = append(findings, string(treaty.Encode([]any{a.Finding, a.Party, a.Clause})))
		}
	}
	slices.Sort(findings)
	seen := []byte("pending event")
	for _, f := range slices.Compact(findings) {
		seen = append(seen, f...)
	}
	ids := make([]treaty.Hash, len(e.Members))
	for i, m := range e.Members {
		ids[i] = treaty.HashOf(slices.Concat(seen, m.Incident[:]))
	}
	return ids
}
