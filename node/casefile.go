package node

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/treaty"
)

// What a case file is made of: package casefile puts it into words and draws it.
type (
	CaseFile       = casefile.File
	NationSays     = casefile.NationSays
	CitedDetection = casefile.CitedDetection
)

// errNoIncident is an incident that is not, or no longer, before the nations.
var errNoIncident = errors.New("no such incident within the accord's horizon: truceline verdict list shows what was decided")

// CaseFile collects it. Errors: errNoIncident.
func (n *Node) CaseFile(incident treaty.Hash) (*CaseFile, error) {
	var view tally.IncidentView
	known := false
	n.member.Tally(func(s *tally.State) { view, known = s.Incident(incident) })
	if !known {
		return nil, errNoIncident
	}
	accord := n.cfg.Net.Accord
	f := &CaseFile{
		Incident: incident, Exercise: accord.Exercise, Proposer: view.Proposer, Proposed: view.Incident,
		Verdict: view.Verdict, Outcome: view.Outcome, Nations: saying(&view), Cited: []CitedDetection{},
		Parties: accord.Parties,
		Zones:   []treaty.Zone{},
	}
	n.member.Tally(func(s *tally.State) { f.Withdrawn = s.CaseWithdrawn(incident) })
	if err := n.ownAssessment(f); err != nil {
		return nil, err
	}
	at, cites := f.Proposed.Time, f.Proposed.Cites
	if f.Own != nil {
		at, cites = f.Own.Time, f.Own.Cites
	}
	through, _ := accord.NoticesUntil(at)
	var docket *treaty.Docket
	n.member.Tally(func(s *tally.State) { docket = s.Docket(through) })
	covers := func(x *treaty.Notice) bool { return at >= x.From && at < x.Until }
	docket.Filings = slices.DeleteFunc(docket.Filings, func(x treaty.Filing) bool { return !covers(&x.Notice) })
	f.Notices = append(noticeItems(n.cfg.Net, docket), n.noticesBefore(covers)...)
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
	return f, n.cited(f, cites)
}

// saying are the attestations to an incident in short.
func saying(v *tally.IncidentView) []NationSays {
	out := make([]NationSays, 0, len(v.Attestations))
	for _, a := range v.Attestations {
		out = append(out, NationSays{
			Nation: a.Nation, Finding: a.Finding, Party: a.Party, Clause: a.Clause,
			Position: a.Position, Likelihood: a.Likelihood,
		})
	}
	return out
}

// ownAssessment finds what this nation says: in the review queue, or in the ledger.
func (n *Node) ownAssessment(f *CaseFile) error {
	if p, err := n.member.Evidence().Review(f.Incident); err == nil {
		f.Own = &p.Attestation.Assessment
		return nil
	} else if !errors.Is(err, evidence.ErrNotFound) {
		return err
	}
	id, err := n.member.Evidence().Attested(f.Incident)
	if errors.Is(err, evidence.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	f.Signed = true
	i, final, ok := n.member.Ledger().Find(id)
	if !ok || !final {
		for r, err := range n.member.Evidence().Outbox() {
			if err != nil {
				return err
			}
			if r.ID == id && r.Attestation != nil {
				f.Own = &r.Attestation.Assessment
			}
		}
		return nil
	}
	raw, err := n.member.Ledger().Entry(i)
	if err != nil {
		return err
	}
	r, err := treaty.ParseRecord(raw)
	if err != nil || r.Attestation == nil {
		return fmt.Errorf("own attestation to incident %s: ledger entry %d has another type: %w", f.Incident.Short(), i, err)
	}
	f.Own = &r.Attestation.Assessment
	return nil
}

// cited reads the detections.
func (n *Node) cited(f *CaseFile, cites treaty.Cites) error {
	for _, c := range cites {
		var seal tally.SealView
		known := false
		n.member.Tally(func(s *tally.State) { seal, known = s.Seal(c.Seal) })
		var b *treaty.Batch
		if known {
			var err error
			if b, err = n.member.Evidence().Batch(seal.Digest); err != nil && !errors.Is(err, evidence.ErrNotFound) {
				return err
			}
		}
		for _, i := range c.Indexes {
			d := CitedDetection{Seal: c.Seal, Index: i, Nation: seal.Nation, Late: seal.Late}
			if b != nil && int(i) < len(b.Detections) {
				d.Detection = n.pseudonyms.Restore(&b.Detections[i])
			}
			f.Cited = append(f.Cited, d)
		}
	}
	when := func(d CitedDetection) treaty.Time {
		if d.Detection == nil {
			return math.MaxInt64
		}
		return d.Detection.Time.Value
	}
	slices.SortStableFunc(f.Cited, func(a, b CitedDetection) int { return cmp.Compare(when(a), when(b)) })
	return nil
}
