package offline

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// Decided is an inquiry that ended in a verdict, with the determinations that counted.
type Decided struct {
	ID       treaty.Hash `json:"id"`
	Question string      `json:"question"`
	Verdict  treaty.Hash `json:"verdict"`
	// Determinations are sorted by nation.
	Determinations []NationDetermination `json:"determinations"`
}

// NationDetermination is a determination with its author.
type NationDetermination struct {
	Nation treaty.Nation `json:"nation"`
	*treaty.Determination
}

// OtherConsultation is the last known state of a consultation about the other party.
type OtherConsultation struct {
	ID    treaty.Hash              `json:"id"`
	Party treaty.Party             `json:"party"`
	State treaty.ConsultationState `json:"state"`
	// Due is the last deadline for answers, or zero if it has passed.
	Due treaty.Time `json:"due,omitempty"`
	// Corrected is true if the export shows that a breach by that party was annulled during the consultation, or has
	// lost its sources.
	Corrected bool `json:"corrected,omitempty"`
}

// decided verifies the final entries of the inquiries in d. It requires every determination that such an entry names,
// so that the exporter cannot omit a dissent.
func (c *checked) decided(d *Dossier) (list []Decided, err error) {
	determinations := map[treaty.Hash]*treaty.Determination{}
	for _, p := range d.Determinations {
		var r *treaty.Record
		if _, err = c.prove(p); err == nil {
			r, err = c.net.ReadRecord(p.Entry)
		}
		if err != nil {
			return nil, fmt.Errorf("determination %s: %w", treaty.EntryID(p.Entry).Short(), err)
		}
		determinations[treaty.EntryID(p.Entry)] = r.Determination
	}
	for _, p := range d.Inquiries {
		var q *treaty.Inquiry
		if _, err = c.prove(p); err == nil {
			q, err = c.net.ParseInquiry(p.Entry)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %s of an inquiry: %w", treaty.HashOf(p.Entry).Short(), err)
		}
		one := Decided{ID: q.Request.ID(), Question: q.Request.Question, Verdict: q.Verdict}
		for _, vote := range q.Votes {
			if determinations[vote.Record] == nil {
				return nil, fmt.Errorf("%w: inquiry %s: the determination of %s is missing, record %s",
					treaty.ErrMalformed, one.ID.Short(), vote.Nation, vote.Record.Short())
			}
			one.Determinations = append(one.Determinations,
				NationDetermination{vote.Nation, determinations[vote.Record]})
		}
		if q.State == treaty.InquiryDecided {
			list = append(list, one)
		}
	}
	slices.SortFunc(list, func(a, b Decided) int { return treaty.CompareHash(a.Verdict, b.Verdict) })
	return list, nil
}

// other returns the latest consultation about the opponent of the party `own`, or nil. It prefers the entries in
// d.Complete, which must be verified already. It uses d.Other only if those entries include no such consultation.
func (c *checked) other(d *Dossier, own treaty.Party) (o *OtherConsultation, _ error) {
	var entries [][]byte
	if d.Other != nil {
		if _, err := c.prove(*d.Other); err != nil {
			return nil, fmt.Errorf("the consultation about the other party: %w", err)
		}
		entries = append(entries, d.Other.Entry)
	}
	if d.Complete != nil {
		entries = slices.Concat(entries, d.Complete.Between, d.Complete.After)
	}
	for _, e := range slices.Backward(entries) {
		if !treaty.IsConsultation(e) {
			continue
		}
		told, err := c.net.ParseConsultation(e)
		if err != nil {
			return nil, err
		}
		id := told.Name(treaty.HashOf(e))
		if o == nil && told.Party != own {
			o = &OtherConsultation{ID: id, Party: told.Party, State: told.State, Due: told.Full}
		}
		if o != nil && o.ID == id && (!told.Withdrawn.IsZero() || told.Event == treaty.EventUndone) {
			o.Corrected = true
		}
	}
	return o, nil
}

// successor returns the successor that the entries in d.Complete name, or nil. They must be verified already.
func (c *checked) successor(d *Dossier) *Successor {
	if d.Complete == nil {
		return nil
	}
	for _, e := range slices.Concat(d.Complete.Between, d.Complete.After) {
		if !treaty.IsSuccessor(e) {
			continue
		}
		if s, err := c.net.ParseSuccessor(e); err == nil {
			return &Successor{s.Accord, s.From}
		}
	}
	return nil
}
