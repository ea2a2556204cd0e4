package offline

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/publish/standing"
	"truceline/treaty"
)

// Breach is one of the breaches that a consultation is about, with the status and harm that the export proves.
type Breach struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	standing.Keys
	Harm *treaty.HarmCount `json:"harm,omitempty"`
	// NoTrigger is true for a breach that was withdrawn during the consultation, but met none of its triggers.
	NoTrigger bool `json:"no_trigger,omitempty"`
	// Group is the index of the consultation's entry whose trigger the breach met. Breaches that met no trigger have
	// higher numbers. Consulted.Breaches is sorted by Group.
	Group int `json:"-"`
}

// Result returns what has become of the breach.
func (b *Breach) Result() standing.Result {
	return b.Keys.Result(standing.Entry{ID: b.ID, Verdict: b.Verdict})
}

// update applies the verdicts, withdrawals and lost sources of a set to the breaches of c and its predecessors. c may
// be nil.
func (c *Consulted) update(set *standing.Set) {
	for ; c != nil; c = c.Before {
		for i := range c.Breaches {
			c.Breaches[i].Keys = set.Continue(c.Breaches[i].Result()).Keys()
		}
	}
}

// breaches returns the breaches of an exported consultation, whose entries must be verified already. It verifies the
// export's related verdicts and reports of harm. `before` is the previous accord's consultation, or nil. The status of
// the breaches in `before` is updated too, because this accord may have annulled them.
func (c *checked) breaches(d *Dossier, before *Consulted) ([]Breach, error) {
	h, err := c.readHistory(d)
	if err != nil {
		return nil, err
	}
	remarks, err := c.harmRemarks(d.Harm)
	if err != nil {
		return nil, err
	}
	list, bySubject := h.list(), map[treaty.Hash][]harmRemark{}
	for _, r := range remarks {
		bySubject[r.about] = append(bySubject[r.about], r)
	}
	before.update(&h.verdicts)
	for _, id := range h.announced {
		h.verdicts.Announce(id)
	}
	// Under rules 2, released programs ignore an announcement about an earlier accord's breach, and the bytes of their
	// pages must not change.
	if c.net.Accord.Policy.AllowsInquiries() {
		before.update(&h.verdicts)
	}
	for i := range list {
		b := &list[i]
		b.Keys = h.verdicts.Of(b.ID).Keys()
		b.Harm = c.net.CountHarm(h.harmOf(b.ID, bySubject))
	}
	return list, nil
}

// breachHistory holds the verdicts of an exported consultation, and what the consultation's entries say about them.
type breachHistory struct {
	verdicts standing.Set
	// grounds holds, for each entry, the breaches that met its trigger and no earlier one.
	grounds [][]standing.Entry
	// announced holds the verdicts whose withdrawal an entry announces, in order.
	announced []treaty.Hash
	// listedFrom is the time before which a withdrawn breach may have met the trigger of a round that is not listed.
	listedFrom treaty.Time
}

// readHistory parses the verdicts of d, and verifies the proofs of the related ones.
func (c *checked) readHistory(d *Dossier) (*breachHistory, error) {
	h := new(breachHistory)
	if d.round != nil {
		h.listedFrom = d.round.earlierUntil
	}
	for _, t := range d.Entries {
		told, err := c.net.ParseConsultation(t.Entry)
		if err != nil {
			return nil, err
		}
		grounds, err := h.add(c.net, t.Verdicts)
		if err != nil {
			return nil, err
		}
		// A folder lists the verdicts by hash. Sort them, so that the page does not depend on that order.
		slices.SortFunc(grounds, standing.CompareGrounds)
		h.grounds, h.announced = append(h.grounds, grounds), append(h.announced, told.Withdrawn)
	}
	for _, p := range d.Related {
		if _, err := c.prove(p); err != nil {
			return nil, fmt.Errorf("verdict %s: %w", treaty.HashOf(p.Entry).Short(), err)
		}
	}
	_, err := h.add(c.net, slices.Concat(d.Related, d.countedVerdicts()))
	return h, err
}

// countedVerdicts returns the verdicts in the proofs of completeness, which must be verified already.
func (d *Dossier) countedVerdicts() (verdicts []Proven) {
	if d.Complete == nil || d.AsExported {
		return nil
	}
	entries := d.Complete.After
	if d.Period != nil {
		entries = slices.Concat(d.Period.Verdicts, entries)
	}
	for _, e := range entries {
		if treaty.IsVerdict(e) {
			verdicts = append(verdicts, Proven{Entry: e})
		}
	}
	return verdicts
}

// add parses verdicts, and returns those that were unknown.
func (h *breachHistory) add(net *treaty.Network, verdicts []Proven) (added []standing.Entry, _ error) {
	for _, p := range verdicts {
		id := treaty.HashOf(p.Entry)
		if h.verdicts.Verdict(id) != nil {
			continue
		}
		v, err := net.ParseVerdict(p.Entry)
		if err != nil {
			return nil, fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		h.verdicts.Add(id, v)
		added = append(added, standing.Entry{ID: id, Verdict: v})
	}
	return added, nil
}

// list returns the breaches that met a trigger, followed by the withdrawn breaches that met none.
func (h *breachHistory) list() []Breach {
	list := []Breach{}
	for group, grounds := range h.grounds {
		for _, e := range grounds {
			list = append(list, Breach{ID: e.ID, Verdict: e.Verdict, Group: group})
		}
	}
	for _, id := range h.announced {
		v := h.verdicts.Verdict(id)
		if v != nil && v.TriggerTime() >= h.listedFrom &&
			!slices.ContainsFunc(list, func(b Breach) bool { return b.ID == id || b.ID == v.Amends }) {
			list = append(list, Breach{ID: id, Verdict: v, Group: len(h.grounds) + len(list), NoTrigger: true})
		}
	}
	return list
}

// harmOf selects the reports that name any verdict or incident of a breach's act.
func (h *breachHistory) harmOf(breach treaty.Hash, bySubject map[treaty.Hash][]harmRemark) (said []treaty.SaidHarm) {
	names := map[treaty.Hash]bool{}
	for _, e := range h.verdicts.Chain(breach) {
		names[e.ID], names[e.Verdict.Incident] = true, true
	}
	var remarks []harmRemark
	for name := range names {
		remarks = append(remarks, bySubject[name]...)
	}
	slices.SortFunc(remarks, compareRemarks)
	for _, r := range remarks {
		said = append(said, r.SaidHarm)
	}
	return said
}

type harmRemark struct {
	treaty.SaidHarm
	about treaty.Hash
	index uint64
}

func compareRemarks(a, b harmRemark) int { return cmp.Compare(a.index, b.index) }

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
		about := cmp.Or(c.caseOf[r.Remark.About], r.Remark.About)
		out = append(out, harmRemark{treaty.SaidHarm{Nation: r.Nation, Harm: *h}, about, index})
	}
	slices.SortFunc(out, compareRemarks)
	return out, nil
}
