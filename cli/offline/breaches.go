package offline

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Breach is a breach behind a consultation, with the status and harm that a dossier proves.
type Breach struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	// Latest is the last verdict that has taken its place, and SupersededBy that verdict's id.
	SupersededBy treaty.Hash       `json:"superseded_by,omitzero"`
	Latest       *treaty.Verdict   `json:"latest,omitempty"`
	Withdrawn    bool              `json:"withdrawn,omitempty"`
	Harm         *treaty.HarmCount `json:"harm,omitempty"`
}

// breaches returns the breaches of a dossier whose entries are proven already, and proves its related verdicts and
// remarks on harm.
func (c *checked) breaches(d *Dossier) ([]Breach, error) {
	out, withdrawn := []Breach{}, map[treaty.Hash]bool{}
	verdicts, successor := map[treaty.Hash]*treaty.Verdict{}, map[treaty.Hash]treaty.Hash{}
	add := func(entry []byte) error {
		id := treaty.HashOf(entry)
		v, err := c.net.ParseVerdict(entry)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		verdicts[id] = v
		if !v.Amends.IsZero() {
			successor[v.Amends] = id
		}
		return nil
	}
	var announced []treaty.Hash // the withdrawals that the governments were told of, in the ledger's order
	for _, t := range d.Told {
		told, err := c.net.ParseConsultation(t.Entry)
		if err != nil {
			return nil, err
		}
		withdrawn[told.Withdrawn], announced = true, append(announced, told.Withdrawn)
		for _, p := range t.Verdicts {
			id := treaty.HashOf(p.Entry)
			if verdicts[id] != nil {
				continue
			}
			if err := add(p.Entry); err != nil {
				return nil, err
			}
			out = append(out, Breach{ID: id, Verdict: verdicts[id]})
		}
	}
	for _, p := range d.Related {
		if _, err := c.prove(p); err != nil {
			return nil, fmt.Errorf("verdict %s: %w", treaty.HashOf(p.Entry).Short(), err)
		}
		if err := add(p.Entry); err != nil {
			return nil, err
		}
	}
	for _, id := range announced { // a consultation that nations asked for has no other breaches
		v := verdicts[id]
		if v != nil && !slices.ContainsFunc(out, func(b Breach) bool { return b.ID == id || b.ID == v.Amends }) {
			out = append(out, Breach{ID: id, Verdict: v})
		}
	}
	remarks, err := c.harmRemarks(d.Harm)
	if err != nil {
		return nil, err
	}
	for i := range out {
		b := &out[i]
		last := b.ID
		b.Withdrawn = withdrawn[last]
		for !successor[last].IsZero() {
			last = successor[last]
			// A withdrawal is final, whatever nodes of earlier versions signed after it.
			if b.Latest == nil || !b.Latest.Withdrawn {
				b.SupersededBy, b.Latest = last, verdicts[last]
			}
			b.Withdrawn = b.Withdrawn || withdrawn[last] || verdicts[last].Withdrawn
		}
		event := map[treaty.Hash]bool{} // the ids by which a remark can name it
		for id := last; verdicts[id] != nil; id = verdicts[id].Amends {
			event[id], event[verdicts[id].Incident] = true, true
		}
		var said []treaty.SaidHarm
		for _, r := range remarks {
			if event[r.about] {
				said = append(said, r.SaidHarm)
			}
		}
		b.Harm = c.net.CountHarm(said)
	}
	return out, nil
}

type harmRemark struct {
	treaty.SaidHarm
	about treaty.Hash
	index uint64
}

// harmRemarks proves remarks on harm, and returns them in the ledger's order.
func (c *checked) harmRemarks(records []Proven) (out []harmRemark, err error) {
	for _, p := range records {
		name := treaty.HashOf(p.Entry).Short()
		index, err := c.prove(p)
		if err != nil {
			return nil, fmt.Errorf("remark %s: %w", name, err)
		}
		r, err := c.net.ReadRecord(p.Entry)
		if err != nil {
			return nil, fmt.Errorf("remark %s: %w", name, err)
		}
		h, ok := treaty.ReadHarm(r.Remark)
		if !ok {
			return nil, fmt.Errorf("%w: record %s is not a remark on harm", treaty.ErrMalformed, name)
		}
		out = append(out, harmRemark{treaty.SaidHarm{Nation: r.Nation, Harm: *h}, r.Remark.About, index})
	}
	slices.SortFunc(out, func(a, b harmRemark) int { return cmp.Compare(a.index, b.index) })
	return out, nil
}
