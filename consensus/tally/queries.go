package tally

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"truceline/treaty"
)

// SealView describes a stored seal, which has at least one detection.
type SealView struct {
	ID     treaty.Hash
	Nation treaty.Nation
	Window treaty.Window
	Count  uint32
	Digest treaty.Hash
	// Late is true if the seal was ordered after the batches of its window could be revealed. Its detections may then
	// be copies, so they count as evidence but not as independent evidence.
	Late bool
	// OrderedAt is the ledger time just before the seal was applied.
	OrderedAt treaty.Time
}

// Seal returns the seal with the given id if it can be cited: it was accepted, has detections and is within the
// horizon.
func (s *State) Seal(id treaty.Hash) (SealView, bool) {
	e := s.seals[id]
	if e == nil {
		return SealView{}, false
	}
	return SealView{
		ID: e.id, Nation: s.net.Members()[e.nation].Nation, Window: e.window, Count: e.count, Digest: e.digest,
		Late: e.late, OrderedAt: e.at,
	}, true
}

// LastSeal returns the record id and window of a nation's last accepted seal. The next seal must name that id as Prev,
// and have a later window. ok is false before the nation's first seal.
func (s *State) LastSeal(k treaty.Nation) (id treaty.Hash, w treaty.Window, ok bool) {
	if i := s.net.Index(k); i >= 0 {
		n := &s.nations[i]
		return n.lastSeal, n.lastWindow, !n.lastSeal.IsZero()
	}
	return treaty.Hash{}, 0, false
}

// Closed returns the first window whose batches may not be revealed yet. All earlier windows are closed, and a new seal
// for one of them is late. The result never decreases. A node reveals a batch only when the FINAL state contains the
// batch's seal and has closed its window.
func (s *State) Closed() treaty.Window { return s.closedBefore }

// SealAt returns the id of a nation's seal for window w, if that seal can be cited.
func (s *State) SealAt(k treaty.Nation, w treaty.Window) (id treaty.Hash, ok bool) {
	i := s.net.Index(k)
	if i < 0 {
		return treaty.Hash{}, false
	}
	seals := s.nations[i].seals
	at, ok := slices.BinarySearchFunc(seals, w, func(e *seal, w treaty.Window) int { return cmp.Compare(e.window, w) })
	if !ok {
		return treaty.Hash{}, false
	}
	return seals[at].id, true
}

// SealsBetween returns the citable seals of the windows `first` to `last` inclusive, sorted by nation and window.
func (s *State) SealsBetween(first, last treaty.Window) (out []SealView) {
	for i := range s.nations {
		seals := s.nations[i].seals
		at, _ := slices.BinarySearchFunc(seals, first, func(e *seal, w treaty.Window) int {
			return cmp.Compare(e.window, w)
		})
		for ; at < len(seals) && seals[at].window <= last; at++ {
			v, _ := s.Seal(seals[at].id)
			out = append(out, v)
		}
	}
	return out
}

// LatestSeals returns the ids of the n most recently ordered citable seals, newest first. It includes any further seals
// with the same ledger time as the oldest of these.
func (s *State) LatestSeals(n int) (ids []treaty.Hash) {
	all := slices.SortedFunc(maps.Values(s.seals), func(a, b *seal) int {
		return cmp.Or(cmp.Compare(b.at, a.at), treaty.CompareHash(a.id, b.id))
	})
	for i, e := range all {
		if i >= n && (n == 0 || e.at < all[n-1].at) {
			break
		}
		ids = append(ids, e.id)
	}
	return ids
}

// AttestationView describes a counted attestation.
type AttestationView struct {
	Nation     treaty.Nation
	Record     treaty.Hash // the id of the record with the full attestation
	OrderedAt  treaty.Time
	Reviewed   bool
	Finding    treaty.Finding
	Party      treaty.Party
	Clause     treaty.ClauseID
	Class      treaty.EventClass
	Time       treaty.Time
	Position   treaty.Position
	Likelihood treaty.PPM
	Confidence treaty.Confidence
	Resilience uint32
	// Sealed lists the nations whose detections the attestation cites, counting only detections that were sealed before
	// their window could be revealed.
	Sealed []treaty.Nation
	// Withdrawn is true if the nation has since moved this BREACH vote to a separate incident on the same detections.
	Withdrawn bool
}

// IncidentView describes an incident within the horizon.
type IncidentView struct {
	ID        treaty.Hash
	Proposer  treaty.Nation
	Incident  treaty.Incident // shares its Cites with the tally: do not modify them
	OrderedAt treaty.Time
	Deadline  treaty.Time
	// Attestations lists the counted attestations, in roster order.
	Attestations []AttestationView
	// Verdict and Outcome describe the incident's latest verdict. They are zero while it is open.
	Verdict treaty.Hash
	Outcome treaty.Finding
	// First is the id of the original incident, which is this one unless it is an amendment. Current and CurrentOutcome
	// describe the verdict that is now in force for the original incident and its amendments.
	First          treaty.Hash
	Current        treaty.Hash
	CurrentOutcome treaty.Finding
	// Undecided counts the incidents without a verdict among the original incident and its amendments.
	Undecided int
}

// Open reports whether the incident has no verdict yet.
func (v *IncidentView) Open() bool { return v.Outcome == 0 }

// Incident returns the incident with the given id, if it is within the horizon.
func (s *State) Incident(id treaty.Hash) (IncidentView, bool) {
	c := s.incidents[id]
	if c == nil {
		return IncidentView{}, false
	}
	return s.incidentView(c), true
}

// Incidents returns the incidents that have no verdict yet, in ledger order.
func (s *State) Incidents() []IncidentView {
	var vs []IncidentView
	for _, c := range s.open {
		if !c.decided() {
			vs = append(vs, s.incidentView(c))
		}
	}
	return vs
}

// IncidentDeadline returns the earliest deadline of the incidents that have no verdict yet, or zero.
func (s *State) IncidentDeadline() treaty.Time {
	for _, c := range s.open {
		if !c.decided() {
			return c.Deadline
		}
	}
	return 0
}

// Kept returns all incidents within the horizon, in ledger order.
func (s *State) Kept() []IncidentView {
	var vs []IncidentView
	for _, c := range slices.SortedFunc(maps.Values(s.incidents), func(a, b *incident) int {
		return cmp.Compare(a.Order, b.Order)
	}) {
		vs = append(vs, s.incidentView(c))
	}
	return vs
}

// Verdict returns the id (the hash of the ledger entry) and outcome of an incident's latest verdict.
func (s *State) Verdict(incident treaty.Hash) (id treaty.Hash, outcome treaty.Finding, ok bool) {
	if c := s.incidents[incident]; c != nil && c.decided() {
		return c.Verdict, c.Outcome, true
	}
	return treaty.Hash{}, 0, false
}

// Attested reports whether a nation has a counted attestation to an incident.
func (s *State) Attested(incident treaty.Hash, k treaty.Nation) bool {
	c := s.incidents[incident]
	return c != nil && slices.ContainsFunc(c.Attestations, func(a *attestation) bool { return a.Nation == k })
}

// SameEvent checks whether a proposal with the given citations would be rejected as a duplicate (RejectedSameEvent). If
// so, it returns the earliest incident that the proposal duplicates. `amends` is the incident that the proposal amends,
// or zero.
func (s *State) SameEvent(cites treaty.Cites, amends treaty.Hash) (incident treaty.Hash, ok bool) {
	if c := s.sameEvent(cites, s.incidents[amends]); c != nil {
		return c.ID, true
	}
	return treaty.Hash{}, false
}

// Knows reports whether an incident is within the horizon.
func (s *State) Knows(incident treaty.Hash) bool { return s.incidents[incident] != nil }

// Binds reports whether the BREACH votes on an incident can no longer be moved. A nation that cast such a vote may then
// not attest a BREACH on the same detections in another case (another incident and its amendments). It returns false
// for an unknown incident.
func (s *State) Binds(incident treaty.Hash) bool {
	c := s.incidents[incident]
	return c != nil && c.binds()
}

// Concerns reports whether the cited detections, time and position describe the same event as the incident `amended`.
// The tally requires this of every BREACH or NO_BREACH on an amendment to that incident.
func (s *State) Concerns(amended treaty.Hash, cites treaty.Cites, t treaty.Time, p treaty.Position) bool {
	c := s.incidents[amended]
	return c != nil && s.aboutSameEvent(c.inCase, cites, t, p)
}

// Accusers returns the number of nations that have attested a BREACH on any of the given detections, across all
// incidents.
func (s *State) Accusers(cites treaty.Cites) int {
	var all set
	for r := range cites.All() {
		if e := s.seals[r.Seal]; e != nil {
			for _, cit := range e.citations[r.Index] {
				if !cit.incident.pruned {
					all |= cit.breachBy
				}
			}
		}
	}
	return bits.OnesCount64(uint64(all))
}

// Contradictions returns the number of a nation's contradictory attestations, and the latest of them.
func (s *State) Contradictions(k treaty.Nation) (n uint64, last Contradiction) {
	if i := s.net.Index(k); i >= 0 {
		return s.nations[i].contradictions, s.nations[i].lastContradiction
	}
	return 0, Contradiction{}
}

func (s *State) incidentView(c *incident) IncidentView {
	v := IncidentView{
		ID: c.ID, Proposer: c.Proposer, Incident: c.Body, OrderedAt: c.At, Deadline: c.Deadline, Verdict: c.Verdict,
		Outcome: c.Outcome, First: c.inCase.Incidents[0].ID, Current: c.inCase.Current,
		CurrentOutcome: c.inCase.Outcome,
		Undecided:      c.inCase.pending(),
	}
	for _, a := range c.Attestations {
		v.Attestations = append(v.Attestations, AttestationView{
			Nation: a.Nation, Record: a.Record, OrderedAt: a.At, Reviewed: a.Reviewed, Finding: a.Finding,
			Party:  a.Party,
			Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position, Likelihood: a.Likelihood,
			Confidence: a.Confidence, Resilience: a.Resilience, Sealed: s.nationsOf(a.Sealed), Withdrawn: a.Withdrawn,
		})
	}
	return v
}
