package offline

import (
	"errors"
	"fmt"

	"truceline/treaty"
)

// maxPeriod is the number of verdicts above which releases up to 1.4.0 wrote no PeriodProof.
const maxPeriod = 100_000

// The last rules that the releases knew which wrote no Completeness, no PeriodProof and no inquiries.
const rulesWithoutCompleteness, rulesWithoutPeriod, rulesWithoutInquiries = 1, 2, 3

// CheckProofs returns an error if the dossier from which v was verified lacks a proof that its exporter would have
// written. Removing a proof must not turn a refusal into a smaller result. If `released` is true, a release up to 1.3.0
// may have written it.
func (v *Consulted) CheckProofs(released bool) error {
	d, policy := v.dossier, v.Net.Accord.Policy
	if d.round != nil { // an Excerpt has no optional proof
		return nil
	}
	excused := func(lastRules uint32) bool { return released && policy.Rules <= lastRules }
	switch {
	case d.Complete == nil && policy.CountsHourly() && !excused(rulesWithoutCompleteness):
		return errors.New("the proof that no entry is missing was removed: export the consultation again")
	case d.Complete != nil && d.Period == nil && !excused(rulesWithoutPeriod) && !v.mayExceedPeriod(d.Complete):
		return errors.New("both parties' verdicts of the period were removed: export the consultation again")
	}
	if !excused(rulesWithoutInquiries) {
		if err := v.checkInquiries(); err != nil {
			return err
		}
	}
	if v.Before == nil {
		return nil
	}
	if err := v.Before.CheckProofs(released); err != nil {
		return fmt.Errorf("the consultation under the previous accord: %w", err)
	}
	return nil
}

// mayExceedPeriod reports whether the ledger has more than maxPeriod verdicts.
func (v *Consulted) mayExceedPeriod(p *Completeness) bool {
	until, err := v.Net.ParseHourlyCount(p.Until.Entry)
	if err != nil {
		return false
	}
	count := uint64(until.Verdicts.Count)
	for _, e := range p.After {
		if treaty.IsVerdict(e) {
			count++
		}
	}
	return count > maxPeriod
}

// checkInquiries requires the inquiry behind each verdict, because only its entry shows the reasons and dissents.
func (v *Consulted) checkInquiries() error {
	decided := map[treaty.Hash]bool{}
	for _, q := range v.Inquiries {
		decided[q.ID] = true
	}
	var verdicts []*treaty.Verdict
	for _, b := range v.Breaches {
		verdicts = append(verdicts, b.Verdict)
	}
	if v.Period != nil {
		for _, j := range v.Period.Verdicts {
			verdicts = append(verdicts, j.Verdict)
		}
	}
	for _, x := range verdicts {
		if !x.Inquiry.IsZero() && !x.Withdrawn && !decided[x.Inquiry] {
			return fmt.Errorf("the entry that decided inquiry %s is missing: export the consultation again",
				x.Inquiry.Short())
		}
	}
	return nil
}
