package consult

import (
	"iter"
	"slices"

	"truceline/treaty"
)

// MetAcross names a trigger of an accord that a party's breaches before and after its founding meet together, of acts
// since a time; empty: there is none. The verdicts are those of the accord before and of this one, in the order in
// which they became FINAL. Neither ledger counts them all, and an act near the founding may be in both: it counts once.
func MetAcross(
	net *treaty.Network, about treaty.Party, since treaty.Time, verdicts iter.Seq2[treaty.Hash, *treaty.Verdict],
) (trigger string) {
	s, i, founded := New(net), net.Accord.Party(about), net.Accord.Founded
	type standing struct {
		id treaty.Hash
		*treaty.Verdict
	}
	var stand []standing
	for id, v := range verdicts {
		stand = slices.DeleteFunc(stand, func(x standing) bool { return x.id == v.Amends })
		if v.Outcome == treaty.Breach && v.Party == about && v.TriggerTime() >= since {
			stand = append(stand, standing{id, v})
		}
	}
	for k, v := range stand {
		if !slices.ContainsFunc(stand[:k], func(x standing) bool { return x.SameAct(v.Verdict) }) {
			s.insert(i, v.id, v.Verdict, max(v.Time, founded)) // this accord may know no earlier line
		}
	}
	for t := range net.Accord.Triggers {
		looked := int64(-1)
		for b := range s.against(i, t, founded, founded.Add(net.Accord.Triggers[t].Within())) {
			if quarterOf(b.Time) == looked {
				continue
			}
			looked = quarterOf(b.Time)
			if g := s.met(i, t, looked); g != nil {
				for range s.against(i, t, g.From, founded) {
					return net.Accord.Triggers[t].ID
				}
			}
		}
	}
	return ""
}
