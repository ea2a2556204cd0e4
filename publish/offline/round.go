package offline

import (
	"fmt"
	"maps"
	"slices"

	"truceline/treaty"
)

// EarlierRounds counts what a consultation had before the period that an excerpt shows.
type EarlierRounds struct {
	Rounds   int `json:"rounds"`
	Verdicts int `json:"verdicts"` // those that met their triggers
	// Corrected counts the breaches of that time that were withdrawn, were overturned or have lost their sources.
	Corrected int `json:"corrected"`
}

// A round is what the verifier has selected from an Excerpt, beyond the fields of a Dossier.
type round struct {
	from treaty.Time // the start of the period
	// whole is true if the range has every record of the period.
	whole bool
	// mayContinue is true if the period includes an opening that may continue the previous accord's consultation.
	mayContinue bool
	earlier     EarlierRounds
	// earlierUntil is the end of the breaches behind the earlier rounds.
	earlierUntil treaty.Time
	idle         int // see withoutFlood
	// end is the index after the last entry on which the result depends. `counted` is the time of the last hourly
	// count.
	end     uint64
	counted treaty.Time
}

// expand verifies d.Excerpt, and returns a Dossier with the entries that matter to the consultation's latest round.
// `size` is that of the checkpoint.
func (c *checked) expand(d Dossier, size uint64) (*Dossier, error) {
	x, id := d.Excerpt, treaty.HashOf(d.Excerpt.Opening.Entry)
	first, count, err := c.proveExcerpt(x, size)
	if err != nil {
		return nil, err
	}
	earlier, err := c.proveEarlier(x, first)
	if err != nil {
		return nil, err
	}
	// Under rules 0 the consultation's entries and the verdicts come singly, and have indexes.
	entries, positions := slices.Concat(x.NonVerdicts, x.Verdicts, x.Range), map[treaty.Hash]uint64{}
	if len(x.Range) == 0 {
		earlier = slices.DeleteFunc(earlier, func(p Proven) bool {
			if treaty.IsDerived(p.Entry) {
				entries, positions[treaty.HashOf(p.Entry)] = append(entries, p.Entry), p.position
			}
			return treaty.IsDerived(p.Entry)
		})
	}
	told, raw := EntriesOf(c.net, id, entries)
	if len(told) == 0 || treaty.HashOf(raw[0]) != id {
		return nil, fmt.Errorf("%w: the entry that opened the consultation is missing", treaty.ErrMalformed)
	}
	r := &round{from: roundStart(c.net.Accord, told)}
	r.mayContinue = MayContinue(c.net, told, entries)
	since := r.from.Add(-periodMargin)
	if d.round = r; d.Before != nil {
		if since = 0; !r.mayContinue {
			return nil, fmt.Errorf("%w: this round does not continue one under the previous accord", treaty.ErrMalformed)
		}
	}
	if r.whole, err = c.proveVerdicts(x, count, since, size); err != nil {
		return nil, err
	}
	named, decided := NamedRecords(c.net, told, entries, since)
	records, err := c.selectRecords(r, earlier, x.Range, first, named, since)
	if err != nil {
		return nil, err
	}
	verdicts, err := c.selectVerdicts(entries, since)
	if err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(entries, func(e []byte) bool {
		return !treaty.IsConsultation(e) && !treaty.IsInquiry(e) && !treaty.IsSuccessor(e)
	})
	verdicts, r.idle = withoutFlood(verdicts, records.subjects, others)
	d.Entries, d.Answers, d.Harm, d.Determinations = nil, records.unannounced, records.harm, records.determinations
	for i, met := range r.selectGrounds(c.net.Accord, told, verdicts) {
		t := ConsultationEntry{Proven: placed(raw[i], uint64(i+1)), Verdicts: met}
		if at, ok := positions[treaty.HashOf(raw[i])]; ok {
			t.position = at
		}
		t.isEarlier = beginsRound(told[i]) && periodStart(c.net.Accord, told[i]) < r.from ||
			told[i].Event == treaty.EventAnswer && !named[told[i].Answer]
		if answer := records.answers[told[i].Answer]; answer != nil {
			d.Answers = append(d.Answers, placed(answer, t.position))
		}
		d.Entries = append(d.Entries, t)
	}
	r.earlier.Corrected = r.countCorrected(told, verdicts, others)
	for _, q := range decided {
		d.Inquiries = append(d.Inquiries, placed(c.net.InquiryEntry(q), 0))
	}
	period := &PeriodProof{Harm: records.harm, Replies: records.replies}
	for _, v := range verdicts {
		period.Verdicts = append(period.Verdicts, v.entry)
		// Under rules 3 a breach by inquiry counts long after its act, whose harm was reported at once.
		r.whole = r.whole && (v.verdict == nil || v.verdict.TriggerTime() < r.from || v.verdict.Time >= since)
	}
	if len(x.Range) > 0 {
		d.Complete, d.Period = &Completeness{Between: others}, period
		return &d, nil
	}
	for _, at := range positions {
		r.end = max(r.end, at+1)
	}
	for _, e := range period.Verdicts {
		d.Related = append(d.Related, placed(e, 0))
	}
	if i := slices.IndexFunc(others, func(e []byte) bool { return !containsEntry(raw, e) }); i >= 0 {
		d.Other = new(placed(others[i], 0))
	}
	return &d, nil
}

func containsEntry(entries [][]byte, entry []byte) bool {
	return slices.ContainsFunc(entries, func(e []byte) bool { return string(e) == string(entry) })
}

// MayContinue reports whether the period of a consultation's latest round includes an opening with which nations may
// have continued the previous accord's consultation. Only the first consultation about a party among `entries` can, and
// only before that accord has ended.
func MayContinue(net *treaty.Network, told []*treaty.Consultation, entries [][]byte) bool {
	opening := told[0]
	if opening.Event != treaty.EventAsked || net.Accord.Follows.IsZero() ||
		opening.LedgerTime.Sub(net.Accord.Founded) > treaty.LateEvidence ||
		periodStart(net.Accord, opening) < roundStart(net.Accord, told) {
		return false
	}
	return !slices.ContainsFunc(entries, func(e []byte) bool {
		if !treaty.IsConsultation(e) {
			return false
		}
		c, err := net.ParseConsultation(e)
		return err == nil && c.Party == opening.Party && c.LedgerTime < opening.LedgerTime
	})
}

// ClosedBefore reports whether a consultation of the previous accord had closed before `next` began, and so is not
// continued. `state` and `at` are those of its last entry.
func ClosedBefore(next *treaty.Accord, state treaty.ConsultationState, at treaty.Time) bool {
	return state == treaty.ConsultationClosed && at < next.Founded
}

// selectedRecords holds the nations' records that matter to a round.
type selectedRecords struct {
	answers map[treaty.Hash][]byte // by the id of the record
	// unannounced holds the answers under rules 0, whose ledger has no entry for each.
	unannounced, determinations, harm, replies []Proven
	// subjects holds the ids that the reports of harm and the replies name.
	subjects map[treaty.Hash]bool
}

// selectRecords reads the records among an excerpt's single entries and its range, which begins at the index `first`.
// It requires all that are `named`, and ignores reports and replies from before `since`, so that the result does not
// depend on how far back the exporter went. It sets r.end and r.counted.
func (c *checked) selectRecords(
	r *round, earlier []Proven, entries [][]byte, first uint64, named map[treaty.Hash]bool, since treaty.Time,
) (*selectedRecords, error) {
	s := &selectedRecords{answers: map[treaty.Hash][]byte{}, subjects: map[treaty.Hash]bool{}}
	missing, isPublic := maps.Clone(named), c.net.LogOf([]byte(c.text)).IsPublicLog()
	// take reports whether the result depends on a record. `unnamed` allows those that no entry names.
	take := func(p Proven, unnamed bool) bool {
		if treaty.IsDerived(p.Entry) != isPublic { // the members' ledger has a record, and also its public form
			return false
		}
		record, err := c.net.ReadRecord(p.Entry)
		if err != nil {
			return false
		}
		_, isHarm := treaty.ReadHarm(record.Remark)
		switch {
		case record.Delivery != nil && !c.net.Accord.Policy.RoundsBind():
			s.unannounced = append(s.unannounced, p)
		case named[record.ID] && record.Delivery != nil:
			s.answers[record.ID] = p.Entry
		case named[record.ID]:
			s.determinations = append(s.determinations, p)
		case !unnamed || record.Time < since:
			return unnamed && (isHarm || record.Reply != nil)
		case isHarm:
			s.harm, s.subjects[record.Remark.About] = append(s.harm, p), true
		case record.Reply != nil && c.net.Accord.Party(record.Reply.Party) >= 0:
			s.replies, s.subjects[record.Reply.About] = append(s.replies, p), true
		default:
			return false
		}
		delete(missing, record.ID)
		return true
	}
	for _, p := range earlier {
		if !take(p, !r.whole) {
			return nil, fmt.Errorf("%w: entry %s precedes the range, and nothing in the folder names it",
				treaty.ErrMalformed, treaty.EntryID(p.Entry).Short())
		}
		r.end = max(r.end, p.position+1)
	}
	for i, e := range entries {
		index := first + uint64(i)
		if treaty.IsHourlyCount(e) {
			count, err := c.net.ParseHourlyCount(e)
			if err != nil {
				return nil, err
			}
			r.counted = count.LedgerTime
		}
		if treaty.IsDerived(e) && !treaty.IsStatement(e) || take(placed(e, index), true) {
			r.end = index + 1
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("%w: record %s is missing, which is a government's answer or a determination",
			treaty.ErrMalformed, slices.MinFunc(slices.Collect(maps.Keys(missing)), treaty.CompareHash).Short())
	}
	return s, nil
}
