package site_test

import (
	"fmt"
	"slices"

	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Package standing writes the table: every chain of three verdicts of these kinds. Would catch a script that calls a
// confirmed breach superseded, or revives an annulled one.
func browserKnowsWhatStands(c console) {
	contested := func(accusers int) treaty.Verdict {
		return treaty.Verdict{
			Outcome: treaty.Inconclusive, Reasons: []treaty.Reason{treaty.ReasonContestedGround},
			Dissents: slices.Repeat([]treaty.Dissent{{Finding: treaty.Breach}}, accusers),
			Missing:  make([]treaty.Nation, 5-accusers),
		}
	}
	kinds := []treaty.Verdict{{Outcome: treaty.Inconclusive, Withdrawn: true}, contested(3), contested(4)}
	for _, basis := range []treaty.Basis{treaty.BasisMeasured, treaty.BasisInquiry} {
		kinds = append(kinds, treaty.Verdict{Basis: basis, Outcome: treaty.Breach, Party: "A"},
			treaty.Verdict{Basis: basis, Outcome: treaty.Breach, Party: "B"},
			treaty.Verdict{Basis: basis, Outcome: treaty.NoBreach},
			treaty.Verdict{Basis: basis, Outcome: treaty.Inconclusive})
	}
	var set standing.Set
	var table []map[string]any
	var want []string
	for chain, n := 0, len(kinds); chain < n*n*n; chain++ {
		var ids [4]treaty.Hash
		for i, kind := range []int{chain % n, chain / n % n, chain / n / n} {
			v := kinds[kind]
			ids[i+1] = treaty.HashOf(fmt.Append(nil, chain, i))
			v.Incident, v.Amends, v.Class, v.Confidence = ids[1], ids[i], treaty.ClassMortar, treaty.ConfidenceLow
			set.Add(ids[i+1], &v)
			table = append(table, map[string]any{"id": ids[i+1], "verdict": v})
		}
		for _, id := range ids[1:] {
			change, label := set.Of(id).Change, ""
			if change != standing.Unchanged {
				label = report.ChangeKey(change)
			}
			want = append(want, fmt.Sprint(label, " ", !change.Stands()))
		}
	}
	c.expect("withStatus("+js(table)+").reverse().map(({ status }) => `${status} ${hasFallen(status)}`)", want)
}
