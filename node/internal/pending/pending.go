// Package pending joins one nation's unsigned attestations into events, by the rules that join verdicts. The duty
// officer thus decides on the events that the public will read about.
package pending

import (
	"cmp"
	"slices"

	"truceline/publish/events"
	"truceline/treaty"
)

// Event is a group of attestations about one occurrence.
type Event struct {
	// Lead is the attestation that determines the event's finding. Members holds all of the event's attestations,
	// including Lead, ordered by the time of their acts. Of an incursion, they are its counts, and Lead is the latest.
	Lead    *treaty.Attestation
	Members []*treaty.Attestation
	// Public is the event that the public would read about if all nations agreed. It omits earlier counts.
	Public *events.Event
}

// Join groups attestations into events, newest first. The attestations must concern distinct incidents.
func Join(accord *treaty.Accord, all []*treaty.Attestation) []Event {
	all, earlier := latestCounts(all)
	judged, byIncident := make([]events.Judged, len(all)), make(map[treaty.Hash]*treaty.Attestation, len(all))
	for i, a := range all {
		judged[i], byIncident[a.Incident] = events.Judged{ID: a.Incident, Verdict: AsVerdict(accord, &a.Assessment)}, a
	}
	var list []Event
	for _, joined := range events.Join(judged) {
		e := Event{Lead: byIncident[joined.Lead], Public: &joined}
		if f := e.Lead.Assessment.Flight; f != nil && !f.Passage.IsZero() && joined.From != nil {
			joined.From.Likely = false // AsVerdict has hidden that the strike cites its passage
		}
		for _, m := range joined.Members {
			e.Members = append(append(e.Members, earlier[m.ID]...), byIncident[m.ID])
		}
		list = append(list, e)
	}
	return list
}

// latestCounts removes all but the latest count of each incursion. `earlier` holds the others, oldest first, by the
// incident of the latest.
func latestCounts(
	all []*treaty.Attestation,
) (rest []*treaty.Attestation, earlier map[treaty.Hash][]*treaty.Attestation) {
	var counts []*treaty.Attestation
	for _, a := range all {
		if a.Assessment.Incursion == nil {
			rest = append(rest, a)
		} else {
			counts = append(counts, a)
		}
	}
	slices.SortFunc(counts, func(a, b *treaty.Attestation) int {
		x, y := a.Assessment.Incursion, b.Assessment.Incursion
		return cmp.Or(cmp.Compare(x.CountedAt, y.CountedAt), cmp.Compare(x.ReturnedAt, y.ReturnedAt),
			cmp.Compare(x.Vehicles+x.People, y.Vehicles+y.People), treaty.CompareHash(a.Incident, b.Incident))
	})
	var latest treaty.Contests
	earlier = map[treaty.Hash][]*treaty.Attestation{}
	for _, a := range slices.Backward(counts) {
		k := treaty.Contest{
			Time: a.Assessment.Time, Position: a.Assessment.Position, Incursion: *a.Assessment.Incursion,
			Incident: a.Incident,
		}
		if same := latest.Same(&k); same != nil {
			earlier[same.Incident] = slices.Insert(earlier[same.Incident], 0, a)
		} else {
			latest, rest = append(latest, k), append(rest, a)
		}
	}
	return rest, earlier
}

// AsVerdict returns the verdict that would follow if all nations agreed with an assessment.
func AsVerdict(accord *treaty.Accord, a *treaty.Assessment) *treaty.Verdict {
	v := &treaty.Verdict{
		Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position,
		Modalities: a.Modalities, Reasons: a.Reasons, Ground: accord.Holder(a.Control),
		Attesters: make([]treaty.Nation, len(accord.Members)), Incursion: a.Incursion,
		Basis: accord.Policy.BasisOf(a.Finding, a.Flight),
	}
	if a.Flight != nil {
		v.Flight = new(*a.Flight)
		// Clear the reference to the passage. [events.Join] would look it up as a verdict's id, but here the verdicts
		// are identified by the ids of their incidents.
		v.Flight.Passage = treaty.Hash{}
	}
	return v
}

// IDs returns the ids by which an officer's decision can refer to the event. There is one id for each attestation, so
// that a known id stays valid when more rounds join the event. All ids change when the event gains a new BREACH or
// NO_BREACH finding, or a new count, so that a decision cannot cover what the officer has not seen. An id ends like its
// incident's, so that an outdated one still leads there.
func (e *Event) IDs() []treaty.Hash {
	var findings []string
	for _, m := range e.Members {
		if a := &m.Assessment; a.Incursion != nil {
			findings = append(findings, string(treaty.Encode(a.Incursion)))
		} else if a.Finding != treaty.Inconclusive {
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
		copy(ids[i][ownBytes:], m.Incident[ownBytes:])
	}
	return ids
}

// ownBytes is the length of the part of an event's id that depends on its findings.
const ownBytes = 16

// IsIDOf reports whether id is, or once was, the id that an incident gives to its event.
func IsIDOf(id, incident treaty.Hash) bool { return slices.Equal(id[ownBytes:], incident[ownBytes:]) }
