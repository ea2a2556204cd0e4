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
	// Deadline is when the attestations are counted; a later one still counts while the outcome is INCONCLUSIVE.
	// Now is the ledger time. Both are zero once the tally has pruned the incident.
	Deadline treaty.Time `json:"deadline,omitzero"`
	Now      treaty.Time `json:"ledger_time,omitzero"`
	// Outcome is zero while the incident has no verdict. Nations lists the attestations that count.
	Outcome treaty.Finding        `json:"outcome,omitzero"`
	Nations []casefile.NationSays `json:"nations"`
}

// Reviews returns the pending reviews, ordered by deadline.
func (in *Inspector) Reviews() ([]ReviewItem, error) {
	items := []ReviewItem{}
	for p, err := range in.Evidence.Reviews() {
		if err != nil {
			return nil, err
		}
		a := p.Attestation.Assessment
		items = append(items, ReviewItem{
			Incident: p.Attestation.Incident, Since: p.At, Likelihood: treaty.Likelihood(a.Likelihood), Assessment: a,
			Nations: []casefile.NationSays{},
		})
	}
	in.Tally(func(s *tally.State) {
		for i := range items {
			it := &items[i]
			if v, known := s.Incident(it.Incident); known {
				it.Deadline, it.Now, it.Outcome, it.Nations = v.Deadline, s.LedgerTime(), v.Outcome, summarizeVotes(&v)
			}
		}
	})
	slices.SortStableFunc(items, func(a, b ReviewItem) int { return cmp.Compare(a.Deadline, b.Deadline) })
	return items, nil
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
	return all[:min(len(all), maxDecisions)], nil
}
