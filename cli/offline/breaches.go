package offline

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/internal/standing"
	"truceline/treaty"
)

// Breach is one of the breaches that a consultation is about, with the status and harm that the export proves.
type Breach struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	// Latest is the last verdict that has superseded the breach, and SupersededBy is its id.
	SupersededBy treaty.Hash       `json:"superseded_by,omitzero"`
	Latest       *treaty.Verdict   `json:"latest,omitempty"`
	Withdrawn    bool              `json:"withdrawn,omitempty"`
	Harm         *treaty.HarmCount `json:"harm,omitempty"`
	// Overturned is true if an inquiry has cleared the accused party. The breach then also counts as withdrawn.
	Overturned bool `json:"overturned,omitempty"`
	// Group is the index of the consultation's entry whose trigger the breach met. Breaches that met no trigger have
	// higher numbers. Consulted.Breaches is sorted by Group.
	Group int `json:"-"`
}

func (b *Breach) setFate(fate standing.Entry) {
	b.SupersededBy, b.Latest = fate.ID, fate.Verdict
	b.Withdrawn, b.Overturned = fate.Annuls(b.Verdict), fate.Overturns(b.Verdict)
}

// breaches returns the breaches of an exported consultation, whose entries must be verified already. It verifies the
// export's related verdicts and reports of harm. `before` is the previous accord's consultation, or nil. The status of
// the breaches in `before` is updated too, because this accord may have annulled them.
func (c *checked) breaches(d *Dossier, before *Consulted) ([]Breach, error) {
	out, withdrawn := []Breach{}, map[treaty.Hash]bool{}
	var verdicts standing.Set
	add := func(entry []byte) error {
		id := treaty.HashOf(entry)
		v, err := c.net.ParseVerdict(entry)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		verdicts.Add(id, v)
		return nil
	}
	var announced []treaty.Hash // withdrawals announced by the consultation's entries, in order
	for group, t := range d.Told {
		told, err := c.net.ParseConsultation(t.Entry)
		if err != nil {
			return nil, err
		}
		withdrawn[told.Withdrawn], announced = true, append(announced, told.Withdrawn)
		var grounds []standing.Entry
		for _, p := range t.Verdicts {
			id := treaty.HashOf(p.Entry)
			if verdicts.Verdict(id) != nil {
				continue
			}
			if err := add(p.Entry); err != nil {
				return nil, err
			}
			grounds = append(grounds, standing.Entry{ID: id, Verdict: verdicts.Verdict(id)})
		}
		// A folder lists the verdicts by hash. Sort them, so that the page does not depend on that order.
		slices.SortFunc(grounds, standing.CompareGrounds)
		for _, e := range grounds {
			out = append(out, Breach{ID: e.ID, Verdict: e.Verdict, Group: group})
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
	for _, id := range announced { // also list withdrawn breaches that met no trigger
		v := verdicts.Verdict(id)
		if v != nil && !slices.ContainsFunc(out, func(b Breach) bool { return b.ID == id || b.ID == v.Amends }) {
			out = append(out, Breach{ID: id, Verdict: v, Group: len(d.Told) + len(out)})
		}
	}
	for ; before != nil; before = before.Before {
		for i := range before.Breaches {
			b := &before.Breaches[i]
			id := cmp.Or(b.SupersededBy, b.ID)
			if !b.Withdrawn && verdicts.Superseded(id) {
				verdicts.Add(id, cmp.Or(b.Latest, b.Verdict))
				b.setFate(verdicts.Fate(id))
			}
			// An entry of this consultation may announce that the earlier accord's breach is withdrawn. Honour that
			// only from rules 3 on: under rules 2, released programs ignore it, and the bytes of their pages must not
			// change.
			b.Withdrawn = b.Withdrawn || withdrawn[id] && c.net.Accord.Policy.AllowsInquiries()
		}
	}
	remarks, err := c.harmRemarks(d.Harm)
	if err != nil {
		return nil, err
	}
	for i := range out {
		b := &out[i]
		b.setFate(verdicts.Fate(b.ID))
		event := map[treaty.Hash]bool{} // the ids by which a report of harm can refer to this breach
		for _, e := range verdicts.Chain(b.ID) {
			event[e.ID], event[e.Verdict.Incident] = true, true
			// If an entry of the consultation announces the withdrawal of b, or of a verdict that supersedes b, then b
			// is withdrawn even if the export lacks the withdrawing verdict.
			b.Withdrawn = b.Withdrawn || event[b.ID] && withdrawn[e.ID]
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

// harmRemarks verifies the inclusion proofs of the nations' reports of harm, and returns the reports in ledger order.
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
