package offline

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/consensus/tally/consult"
	"truceline/publish/standing"
	"truceline/treaty"
)

// checkEntries checks that the consultation's entries in d are proven, in order and without gaps. It returns the last
// entry.
func (out *Consulted) checkEntries(d *Dossier, under *checked) (last *treaty.Consultation, err error) {
	before, round := uint64(0), uint32(0)
	answered, received := treaty.RunningCount{}, map[treaty.Hash]*treaty.Consultation{}
	for i, t := range d.Entries {
		at, err := under.prove(t.Proven)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the consultation: %w", i+1, err)
		}
		c, err := under.net.ParseConsultation(t.Entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the consultation: %w", i+1, err)
		}
		if beginsRound(c) {
			round++
		}
		switch {
		case c.Party != out.Party || c.Name(treaty.HashOf(t.Entry)) != out.ID || i > 0 && at <= before:
			return nil, fmt.Errorf("%w: entry %d belongs to another consultation, or comes out of order",
				treaty.ErrMalformed, i+1)
		case c.Round != round:
			return nil, fmt.Errorf("%w: entry %d is of round %d of answers, "+
				"and the entry that began that round is missing", treaty.ErrMalformed, i+1, c.Round)
		}
		if c.Event == treaty.EventAnswer {
			answered = answered.Add(c.Answer)
		}
		if c.Answered != answered {
			return nil, fmt.Errorf("%w: the governments had given %d answers by entry %d, "+
				"but the entries record %d: some are missing, or were exchanged",
				treaty.ErrMalformed, c.Answered.Count, i+1, answered.Count)
		}
		if before, last = at, c; t.isEarlier {
			continue
		}
		if c.Event == treaty.EventAnswer {
			received[c.Answer] = c
		}
		if err := out.checkGrounds(c, at, t.Verdicts, under); err != nil {
			return nil, fmt.Errorf("entry %d, %s: %w", i+1, c.Event, err)
		}
	}
	return last, out.checkAnswers(d.Answers, last, before, received, under)
}

// checkGrounds checks that the given verdicts are exactly the breaches that met a trigger, according to the
// consultation's entry c. `at` is that entry's ledger index.
func (out *Consulted) checkGrounds(c *treaty.Consultation, at uint64, verdicts []Proven, under *checked) error {
	g := c.Grounds
	if g == nil {
		if len(verdicts) > 0 {
			return fmt.Errorf("%w: no breach triggered it, but the folder has %d verdicts", treaty.ErrMalformed,
				len(verdicts))
		}
		return nil
	}
	k := slices.IndexFunc(under.net.Accord.Triggers, func(t treaty.Trigger) bool { return t.ID == g.Trigger })
	if k < 0 {
		return fmt.Errorf("%w: the accord has no trigger %q", treaty.ErrMalformed, g.Trigger)
	}
	ids := make([]treaty.Hash, 0, len(verdicts))
	for _, p := range verdicts {
		id := treaty.HashOf(p.Entry)
		i, err := under.prove(p)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		v, err := under.net.ParseVerdict(p.Entry)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		if i >= at || !standing.MeetsTrigger(v, c, &under.net.Accord.Triggers[k]) {
			return fmt.Errorf("%w: verdict %s is not a breach by %s from %s to %s "+
				"that trigger %s counts and that was known then",
				treaty.ErrMalformed, id.Short(), c.Party, g.From, g.Until, g.Trigger)
		}
		ids = append(ids, id)
	}
	if len(ids) != int(g.Count) || consult.Digest(ids) != g.Verdicts {
		return fmt.Errorf("%w: trigger %s was met by %d verdicts, but the %d in the folder differ: "+
			"some were removed, added or replaced", treaty.ErrMalformed, g.Trigger, g.Count, len(ids))
	}
	out.Triggers, out.Verdicts, out.Grounds = out.Triggers+1, out.Verdicts+len(ids), g
	return nil
}

// checkAnswers verifies the governments' signatures on the answers. It also checks that every answer that the
// consultation's last entry names is present. `told` is that entry's ledger index. `received` maps the id of an
// answer's record to the consultation's entry that reports the answer.
func (out *Consulted) checkAnswers(
	records []Proven, last *treaty.Consultation, told uint64, received map[treaty.Hash]*treaty.Consultation,
	under *checked,
) error {
	have, latest := map[treaty.Hash]bool{}, map[treaty.Nation]Answered{}
	for _, p := range records {
		id := treaty.EntryID(p.Entry)
		at, err := under.prove(p)
		var r *treaty.Record
		if err == nil {
			r, err = under.net.ReadRecord(p.Entry)
		}
		if err == nil && r.Delivery == nil {
			err = fmt.Errorf("%w: the record is not a government's answer", treaty.ErrMalformed)
		}
		if err != nil {
			return fmt.Errorf("answer %s: %w", id.Short(), err)
		}
		a, nation, err := under.net.OpenAnswer(r.Delivery.Answer)
		if err != nil {
			return fmt.Errorf("answer %s: %w", id.Short(), err)
		}
		if a.Consultation != out.ID || last.State == treaty.ConsultationClosed && at > told {
			return fmt.Errorf("%w: answer %s is to another consultation, or came after this one was closed",
				treaty.ErrMalformed, id.Short())
		}
		have[id] = true
		said := Answered{Nation: nation, Answer: *a, Record: id, Received: r.Time, at: at}
		if e := received[id]; e != nil {
			said.Received = e.LedgerTime
			said.Late = slices.ContainsFunc(e.Answers, func(g treaty.GovernmentStance) bool {
				return g.Record == id && g.Late
			})
		} else if under.net.Accord.Policy.RoundsBind() {
			return fmt.Errorf("%w: no entry of the consultation records answer %s", treaty.ErrMalformed, id.Short())
		}
		out.Said = append(out.Said, said)
		if a.Number > latest[nation].Number {
			latest[nation] = said
		}
	}
	slices.SortFunc(out.Said, func(a, b Answered) int { return cmp.Compare(a.at, b.at) })
	for id, e := range received {
		if !have[id] {
			return fmt.Errorf("%w: the answer that came at %s is missing, record %s", treaty.ErrMalformed, e.LedgerTime,
				id.Short())
		}
	}
	for _, a := range last.Answers {
		if !have[a.Record] {
			return fmt.Errorf("%w: the answer of %s is missing, record %s", treaty.ErrMalformed, a.Nation,
				a.Record.Short())
		}
	}
	for _, n := range under.net.Nations() {
		a, ok := latest[n]
		if !ok {
			continue
		}
		a.Current = a.at > told || !slices.Contains(last.Silent, n)
		out.Said[slices.IndexFunc(out.Said, func(x Answered) bool { return x.Record == a.Record })] = a
		out.Answers = append(out.Answers, a)
	}
	return nil
}
