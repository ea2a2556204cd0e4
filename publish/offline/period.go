package offline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// PeriodProof is a proof that an exported consultation includes all verdicts from a time before the consultation's
// period began (see periodStart) onwards. The exporter therefore cannot omit either party's breaches. The proof extends
// the export's Completeness.
type PeriodProof struct {
	// Since is an hourly count (a ledger entry; see Completeness) from before the period, from which the list of
	// verdicts is checked for completeness. A nil value stands for the beginning of the ledger.
	Since *Proven
	// Verdicts are the entries of all verdicts between Since and Completeness.Until.
	Verdicts [][]byte
	// Harm holds the nations' reports of harm, and Replies the records of the parties' replies. The ledger's hourly
	// counts do not count such records, so the proof does not show that they are complete.
	Harm, Replies []Proven
}

// Period holds the facts that a PeriodProof proves.
type Period struct {
	From treaty.Time
	// Verdicts includes every verdict that was decided between periodMargin before `From` and the checkpoint. It may
	// include earlier verdicts too.
	Verdicts []events.Judged
	// Inquiries holds the inquiries that are still open at the checkpoint.
	Inquiries []*treaty.Inquiry
	// Replies holds the parties' replies that at least f+1 nations have filed, oldest first.
	Replies []treaty.Reply
}

// periodMargin is how far a PeriodProof reaches back before the period, so that it shows barrages that were already
// under way.
const periodMargin = time.Hour

// periodStart returns the start of the time for which an export shows both parties' verdicts: the day on which a round
// of answers began or, if earlier, the day from which its trigger counted breaches. `first` is the round's first entry.
func periodStart(a *treaty.Accord, first *treaty.Consultation) treaty.Time {
	start := first.LedgerTime
	if first.Grounds != nil {
		start = min(start, first.Grounds.From)
	}
	return max(treaty.DayOf(start), a.Founded)
}

// inquiriesSince returns a lower bound on the opening time of any inquiry that is still open at `now`.
func inquiriesSince(a *treaty.Accord, now treaty.Time) treaty.Time {
	if a.Inquiries == nil {
		return now
	}
	return now.Add(-a.Inquiries.Within() - periodMargin)
}

// checkPeriod verifies a dossier's PeriodProof for a period that starts at `from`. The dossier's Completeness must be
// verified already.
func (c *checked) checkPeriod(d *Dossier, from treaty.Time) error {
	_, until, err := c.hourlyCount(d.Complete.Until)
	if err != nil {
		return err
	}
	if d.Before != nil && d.Period.Since != nil {
		return fmt.Errorf("%w: the proof must begin where the previous accord ended", treaty.ErrMalformed)
	}
	since, errVerdicts := c.countBefore(d.Period.Since, from.Add(-periodMargin))
	_, errInquiries := c.countBefore(d.Complete.Since, inquiriesSince(c.net.Accord, until.LedgerTime))
	if err := cmp.Or(errVerdicts, errInquiries); err != nil {
		return err
	}
	if extend(since.Verdicts, d.Period.Verdicts) != until.Verdicts {
		return fmt.Errorf("%w: the verdicts up to %s are not those that the ledger counts", treaty.ErrMalformed,
			until.LedgerTime)
	}
	return nil
}

// period returns the facts of a dossier's period. `first` is the consultation's first entry.
func (c *checked) period(d *Dossier, first *treaty.Consultation) (*Period, error) {
	p := &Period{From: periodStart(c.net.Accord, first)}
	if d.round != nil {
		p.From = d.round.from
	} else if err := c.checkPeriod(d, p.From); err != nil {
		return nil, err
	}
	for _, e := range slices.Concat(d.Period.Verdicts, d.Complete.Between, d.Complete.After) {
		if err := p.add(c.net, e); err != nil {
			return nil, err
		}
	}
	remarks, err := c.harmRemarks(d.Period.Harm)
	if err != nil {
		return nil, err
	}
	p.addHarm(c.net, remarks)
	p.Replies, err = c.replies(d.Period.Replies)
	return p, err
}

// countBefore verifies p, a ledger entry that holds a treaty.HourlyCount, and checks that the count is not later than
// `latest`. If p is nil, it returns the empty count at the start of the ledger.
func (c *checked) countBefore(p *Proven, latest treaty.Time) (*treaty.HourlyCount, error) {
	if p == nil {
		return new(treaty.HourlyCount), nil
	}
	_, count, err := c.hourlyCount(*p)
	if err == nil && count.LedgerTime > latest {
		err = fmt.Errorf("%w: the proof begins at %s, and must begin by %s", treaty.ErrMalformed,
			count.LedgerTime, latest)
	}
	return count, err
}

// yieldsText ends the signed summary of an INCONCLUSIVE verdict that leaves an earlier verdict in force. This text is
// the only way to recognize such a verdict offline, because an export does not include the incidents' records.
const yieldsText = " stands; this does not supersede it."

// add applies a verdict or an inquiry's entry to p, and ignores any other entry.
func (p *Period) add(net *treaty.Network, entry []byte) error {
	switch {
	case treaty.IsVerdict(entry):
		v, err := net.ParseVerdict(entry)
		if err != nil || strings.HasSuffix(v.Summary, yieldsText) {
			return err
		}
		p.Verdicts = append(p.Verdicts, events.Judged{ID: treaty.HashOf(entry), Verdict: v, Accord: net.Digest})
	case treaty.IsInquiry(entry):
		q, err := net.ParseInquiry(entry)
		if err != nil {
			return err
		}
		id := q.Request.ID()
		p.Inquiries = slices.DeleteFunc(p.Inquiries, func(open *treaty.Inquiry) bool { return open.Request.ID() == id })
		if q.State == treaty.InquiryOpen {
			p.Inquiries = append(p.Inquiries, q)
		}
	}
	return nil
}

// addHarm sets each verdict's harm from the nations' reports. A report counts for a verdict if it names any verdict or
// incident in the same chain of superseding verdicts.
func (p *Period) addHarm(net *treaty.Network, remarks []harmRemark) {
	var set standing.Set
	for _, j := range p.Verdicts {
		set.Add(j.ID, j.Verdict)
	}
	first := map[treaty.Hash]treaty.Hash{}
	for _, j := range p.Verdicts {
		id := set.Chain(j.ID)[0].ID
		first[j.ID], first[j.Verdict.Incident] = id, id
	}
	said := map[treaty.Hash][]treaty.SaidHarm{}
	for _, r := range remarks {
		said[first[r.about]] = append(said[first[r.about]], r.SaidHarm)
	}
	for i, j := range p.Verdicts {
		p.Verdicts[i].SetHarm(net, said[first[j.ID]])
	}
}

// replies verifies the records in which nations filed the parties' replies. It returns the replies that at least f+1
// nations have filed.
func (c *checked) replies(filings []Proven) (replies []treaty.Reply, err error) {
	filers, latest := map[treaty.Reply][]treaty.Nation{}, map[treaty.Reply]uint64{}
	for _, p := range filings {
		index, errProof := c.prove(p)
		r, err := c.net.ReadRecord(p.Entry)
		if err == nil && (r.Reply == nil || c.net.Accord.Party(r.Reply.Party) < 0) {
			err = fmt.Errorf("%w: it is not a party's reply", treaty.ErrMalformed)
		}
		if err := cmp.Or(errProof, err); err != nil {
			return nil, fmt.Errorf("record %s: %w", treaty.EntryID(p.Entry).Short(), err)
		}
		reply := *r.Reply
		if slices.Contains(filers[reply], r.Nation) {
			continue
		}
		filers[reply], latest[reply] = append(filers[reply], r.Nation), max(latest[reply], index)
		if len(filers[reply]) == c.net.F+1 {
			replies = append(replies, reply)
		}
	}
	slices.SortFunc(replies, func(a, b treaty.Reply) int { return cmp.Compare(latest[a], latest[b]) })
	return replies, nil
}
