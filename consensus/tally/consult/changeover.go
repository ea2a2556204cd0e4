package consult

import (
	"iter"
	"slices"

	"truceline/treaty"
)

// MetAcross returns the id of a trigger that a party's breaches meet only when the breaches before and after a change
// of accord are added up. It returns "" if there is none. Neither accord's own ledger detects such a trigger.
// `verdicts` yields the verdicts of the predecessor and of the accord of `net`, in the order in which they became
// FINAL. Acts before the time `since` are ignored, and an act that both ledgers have judged counts once.
func MetAcross(
	net *treaty.Network, about treaty.Party, since treaty.Time, verdicts iter.Seq2[treaty.Hash, *treaty.Verdict],
) (trigger string) {
	s, i, founded := New(net), net.Accord.Party(about), net.Accord.Founded
	type standing struct {
		id treaty.Hash
		*treaty.Verdict
	}
	var stand []standing
	// late marks the verdicts of this accord's inquiries that prove, for the first time, an act committed before this
	// accord was founded.
	late := map[treaty.Hash]bool{}
	for id, v := range verdicts {
		confirms := slices.ContainsFunc(stand, func(x standing) bool { return x.id == v.Amends && !late[x.id] })
		late[id] = net.Accord.Policy.CountsActTimes() && v.Basis == treaty.BasisInquiry && !confirms &&
			v.LedgerTime >= founded && v.TriggerTime() < founded
		stand = slices.DeleteFunc(stand, func(x standing) bool { return x.id == v.Amends })
		if v.Outcome == treaty.Breach && v.Party == about && v.TriggerTime() >= since {
			stand = append(stand, standing{id, v})
		}
	}
	for k, v := range stand {
		if !slices.ContainsFunc(stand[:k], func(x standing) bool { return x.SameAct(v.Verdict) }) {
			// Look up the stretch no earlier than at the founding, because the accord may define no contact line before
			// it.
			s.insert(i, v.id, v.Verdict, max(v.Time, founded))
		}
	}
	for t := range net.Accord.Triggers {
		looked := int64(-1)
		for b := range s.Breaches.by(i, t, 0, founded.Add(net.Accord.Triggers[t].Within())) {
			if quarterOf(b.Time) == looked || b.Time < founded && !late[b.Verdict] {
				continue
			}
			looked = quarterOf(b.Time)
			if g := s.findGrounds(i, t, looked); g != nil {
				for earlier := range s.Breaches.by(i, t, g.From, min(founded, g.Until)) {
					if !late[earlier.Verdict] {
						return net.Accord.Triggers[t].ID
					}
				}
			}
		}
	}
	return ""
}
