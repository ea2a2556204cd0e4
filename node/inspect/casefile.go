package inspect

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// ErrNoIncident means that an incident is unknown, or that the tally has pruned it.
var ErrNoIncident = errors.New("no such incident within the accord's horizon: " +
	"truceline verdict list shows what was decided")

// CaseFile returns the case file of an incident, or ErrNoIncident.
func (in *Inspector) CaseFile(incident treaty.Hash) (*casefile.File, error) {
	var view tally.IncidentView
	known := false
	in.Tally(func(s *tally.State) { view, known = s.Incident(incident) })
	if !known {
		return nil, ErrNoIncident
	}
	accord := in.Net.Accord
	f := &casefile.File{
		Incident: incident, Exercise: accord.Exercise, Proposer: view.Proposer, Proposed: view.Incident,
		Verdict: view.Verdict, Outcome: view.Outcome, Nations: summarizeVotes(&view),
		Cited:   []casefile.CitedDetection{},
		Parties: accord.Parties,
		Zones:   []treaty.Zone{},
	}
	in.Tally(func(s *tally.State) { f.Withdrawn = s.CaseWithdrawn(incident) })
	if err := in.addOwnAssessment(f); err != nil {
		return nil, err
	}
	at, cites := f.Proposed.Time, f.Proposed.Cites
	if f.Own != nil {
		if at = f.Own.Time; !search.IsNotConfirmed(f.Own) {
			cites = f.Own.Cites
		}
		f.Basis = in.Net.Accord.Policy.BasisOf(f.Own.Finding, f.Own.Flight)
	}
	through, _ := accord.NoticesUntil(at)
	var facts *treaty.LedgerFacts
	in.Tally(func(s *tally.State) { facts = s.Facts(through) })
	covers := func(x *treaty.Notice) bool { return at >= x.From && at < x.Until }
	facts.Filings = slices.DeleteFunc(facts.Filings, func(x treaty.Filing) bool { return !covers(&x.Notice) })
	f.Notices = append(casefile.GroupFilings(in.Net, facts), casefile.CarriedNotices(in.CarriedNotices(), covers)...)
	inForce := func(from, until treaty.Time) bool { return from <= at && (until == 0 || at < until) }
	for _, l := range accord.Lines {
		if inForce(l.From, l.Until) && l.BorderOf == "" {
			f.Line, f.LineSD = l.Vertices, l.SigmaMm
		}
	}
	for _, z := range accord.Zones {
		if inForce(z.From, z.Until) {
			f.Zones = append(f.Zones, z)
		}
	}
	return f, in.addCited(f, cites)
}

// summarizeVotes returns a summary of each attestation to an incident.
func summarizeVotes(v *tally.IncidentView) []casefile.NationSays {
	out := make([]casefile.NationSays, 0, len(v.Attestations))
	for _, a := range v.Attestations {
		out = append(out, casefile.NationSays{
			Nation: a.Nation, Finding: a.Finding, Party: a.Party, Clause: a.Clause,
			Position: a.Position, Likelihood: a.Likelihood,
		})
	}
	return out
}

// addOwnAssessment adds this nation's assessment from the review queue, from the outbox of signed records that are not
// FINAL yet, or from the ledger.
func (in *Inspector) addOwnAssessment(f *casefile.File) error {
	if p, err := in.Evidence.Review(f.Incident); err == nil {
		f.Own = &p.Attestation.Assessment
		return nil
	} else if !errors.Is(err, evidence.ErrNotFound) {
		return err
	}
	id, err := in.Evidence.Attested(f.Incident)
	if errors.Is(err, evidence.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	f.Signed = true
	i, final, ok := in.Ledger.Find(id)
	if !ok || !final {
		for r, err := range in.Evidence.Outbox() {
			if err != nil {
				return err
			}
			if r.ID == id && r.Attestation != nil {
				f.Own = &r.Attestation.Assessment
			}
		}
		return nil
	}
	raw, err := in.Ledger.Entry(i)
	if err != nil {
		return err
	}
	r, err := treaty.ParseRecord(raw)
	if err != nil || r.Attestation == nil {
		return fmt.Errorf("own attestation to incident %s: ledger entry %d has another type: %w",
			f.Incident.Short(), i, err)
	}
	f.Own = &r.Attestation.Assessment
	return nil
}

// addCited adds the cited detections in time order. Unavailable detections come last.
func (in *Inspector) addCited(f *casefile.File, cites treaty.Cites) error {
	for _, c := range cites {
		var seal tally.SealView
		known := false
		in.Tally(func(s *tally.State) { seal, known = s.Seal(c.Seal) })
		var b *treaty.Batch
		if known {
			var err error
			if b, err = in.Evidence.Batch(seal.Digest); err != nil && !errors.Is(err, evidence.ErrNotFound) {
				return err
			}
		}
		for _, i := range c.Indexes {
			d := casefile.CitedDetection{Seal: c.Seal, Index: i, Nation: seal.Nation, Late: seal.Late}
			if b != nil && int(i) < len(b.Detections) {
				d.Detection = in.Pseudonyms.Restore(&b.Detections[i])
			}
			f.Cited = append(f.Cited, d)
		}
	}
	when := func(d casefile.CitedDetection) treaty.Time {
		if d.Detection == nil {
			return math.MaxInt64
		}
		return d.Detection.Time.Value
	}
	slices.SortStableFunc(f.Cited, func(a, b casefile.CitedDetection) int { return cmp.Compare(when(a), when(b)) })
	return nil
}
