package inspect

import (
	"cmp"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/treaty"
)

// ReviewItem is an assessment that awaits the duty officer's decision.
type ReviewItem struct {
	Incident   treaty.Hash       `json:"incident"`
	Since      treaty.Time       `json:"since"`
	Likelihood string            `json:"likelihood"`
	Assessment treaty.Assessment `json:"assessment"`
	// Basis is how the assessment names its party. JSON omits the basis "measured".
	Basis treaty.Basis `json:"basis,omitzero"`
	// Deadline is when the attestations are counted. An attestation after the deadline still counts while the outcome
	// is INCONCLUSIVE. Now is the ledger time. Both are zero once the tally has pruned the incident.
	Deadline treaty.Time `json:"deadline,omitzero"`
	Now      treaty.Time `json:"ledger_time,omitzero"`
	// Clock is the node's time. On a quiet line ledger time advances only with each heartbeat.
	Clock treaty.Time `json:"now,omitzero"`
	// Outcome is zero while the incident has no verdict. Nations lists the attestations that count.
	Outcome treaty.Finding        `json:"outcome,omitzero"`
	Nations []casefile.NationSays `json:"nations"`
	// Settled is true if this nation's vote can no longer change the verdict.
	Settled bool `json:"settled"`
	// Event is the id of the event to which this review belongs. A decision on that id covers all of the event's
	// pending reviews.
	Event treaty.Hash `json:"event,omitzero"`

	firstIncident treaty.Hash // the first incident about the same act, which later incidents re-examine
}

func newReviewItem(p *evidence.Pending) ReviewItem {
	a := p.Attestation.Assessment
	return ReviewItem{
		Incident: p.Attestation.Incident, Since: p.At, Likelihood: treaty.Likelihood(a.Likelihood), Assessment: a,
		Nations: []casefile.NationSays{}, Settled: true,
	}
}

func (it *ReviewItem) attestation() *treaty.Attestation {
	return &treaty.Attestation{Incident: it.Incident, Assessment: it.Assessment}
}

// addVotes adds the state of the vote, unless the tally has pruned the incident.
func (in *Inspector) addVotes(it *ReviewItem, s *tally.State) {
	if v, known := s.Incident(it.Incident); known {
		it.Deadline, it.Now, it.Outcome, it.Nations = v.Deadline, s.LedgerTime(), v.Outcome, summarizeVotes(&v)
		it.Clock = in.Now()
		it.Settled, it.firstIncident = in.isSettled(s, &v, &it.Assessment), v.First
	}
}

// isSettled reports whether the incident's verdict can no longer be changed by the duty officer's decision. After the
// deadline, only an INCONCLUSIVE can change, and only if the nations that have not voted can still complete a quorum
// for NO_BREACH or for the breach in this nation's assessment.
func (in *Inspector) isSettled(s *tally.State, v *tally.IncidentView, own *treaty.Assessment) bool {
	if v.Open() {
		return false
	}
	if v.Outcome != treaty.Inconclusive || v.CurrentOutcome != treaty.Inconclusive || s.CaseWithdrawn(v.ID) {
		return true
	}
	canCarry := func(f treaty.Finding, party treaty.Party) bool {
		against := 0
		for _, a := range v.Attestations {
			if a.Finding != f || a.Party != party || a.Withdrawn {
				against++
			}
		}
		return in.Net.N-against >= in.Net.Q
	}
	if own.Incursion != nil { // a late count can still complete a quorum, or raise the numbers
		return false
	}
	return !canCarry(treaty.NoBreach, "") && (own.Finding != treaty.Breach || !canCarry(treaty.Breach, own.Party))
}

// ByUrgency orders reviews: first the incidents without a verdict, then those whose verdict a late vote can change,
// then the settled ones. Each group is ordered by deadline.
func ByUrgency(a, b ReviewItem) int {
	rank := func(it *ReviewItem) int {
		switch {
		case it.Settled:
			return 2
		case it.Outcome != 0:
			return 1
		case it.Assessment.Incursion != nil: // the defender can be accused until it has a verdict
			return -1
		}
		return 0
	}
	return cmp.Or(rank(&a)-rank(&b), cmp.Compare(a.Deadline, b.Deadline))
}

// Reviews returns the pending reviews, the most urgent first.
func (in *Inspector) Reviews() ([]ReviewItem, error) {
	list, err := in.ReviewEvents()
	items := []ReviewItem{}
	for _, e := range list {
		items = append(items, e.Items...)
	}
	slices.SortStableFunc(items, ByUrgency)
	return items, err
}

// Notes returns the reasons why reviews were declined or have expired.
func (in *Inspector) Notes() ([]*evidence.Note, error) {
	notes := []*evidence.Note{}
	for note, err := range in.Evidence.Notes() {
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// maxDecisions limits the result of Decisions.
const maxDecisions = 100

// Decisions returns the duty officers' latest decisions, newest first.
func (in *Inspector) Decisions() ([]*evidence.Decision, error) {
	all, err := in.allDecisions()
	return all[:min(len(all), maxDecisions)], err
}

func (in *Inspector) allDecisions() ([]*evidence.Decision, error) {
	all := []*evidence.Decision{}
	for d, err := range in.Evidence.Decisions() {
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	slices.SortFunc(all, func(a, b *evidence.Decision) int {
		return cmp.Or(cmp.Compare(b.At, a.At), treaty.CompareHash(a.Incident, b.Incident))
	})
	return all, nil
}
