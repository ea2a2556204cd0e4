package status

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"truceline/node/alert"
	"truceline/publish/index"
	"truceline/treaty"
)

// Would catch an amended breach that is reported twice, and a withdrawal that is not reported.
func TestAddVerdict(t *testing.T) {
	t.Parallel()
	id := func(s string) treaty.Hash {
		if s == "" {
			return treaty.Hash{}
		}
		return treaty.HashOf([]byte(s))
	}
	for _, c := range []struct{ verdicts, want string }{
		{"1 BREACH A", "1"},
		{"1 INCONCLUSIVE, 2 BREACH A 1", "2"},
		{"1 BREACH A, 2 BREACH A 1, 3 BREACH A 2", "1"},
		{"1 BREACH A, 2 BREACH B 1", "1 withdrawn, 2"},
		{"1 BREACH A, 2 NO_BREACH - 1", "1 withdrawn"},
		{"1 BREACH A, 2 BREACH A 1, 3 NO_BREACH - 2", "1 withdrawn"},
		{"1 BREACH A, 2 NO_BREACH - 1, 3 BREACH A 2", "1 withdrawn, 3"},
		{"1 BREACH A, 2 BREACH A", "1, 2"},
	} {
		var all []Breach
		names, verdicts := map[treaty.Hash]string{}, map[treaty.Hash]*treaty.Verdict{}
		for s := range strings.SplitSeq(c.verdicts, ", ") {
			f := append(strings.Fields(s), "", "")
			v := &treaty.Verdict{Party: treaty.Party(f[2]), Amends: id(f[3])}
			if err := v.Outcome.UnmarshalText([]byte(f[1])); err != nil {
				t.Fatal(err)
			}
			names[id(f[0])], verdicts[id(f[0])] = f[0], v
			all = addVerdict(all, index.FinalVerdict{ID: id(f[0]), Verdict: v}, verdicts[v.Amends])
		}
		var got []string
		for _, b := range all {
			got = append(got, strings.TrimSpace(names[b.ID]+map[bool]string{true: " withdrawn"}[b.Withdrawn]))
		}
		if fmt.Sprint(got) != fmt.Sprint(strings.Split(c.want, ", ")) {
			t.Errorf("%s: %v, want %s", c.verdicts, got, c.want)
		}
	}
}

// Would catch a defender that is cleared without a reason, or with one alert for each of its rounds.
func TestContestedSeriesAlertsOnce(t *testing.T) {
	c := conditions{s: new(Status)}
	for i := range byte(20) {
		breach := &treaty.Verdict{Outcome: treaty.Breach, Party: "A", LedgerTime: 1e18 + treaty.Time(i)}
		reversal := &treaty.Verdict{
			Amends: treaty.Hash{1, i}, Outcome: treaty.Inconclusive,
			Reasons:  []treaty.Reason{treaty.ReasonContestedGround},
			Dissents: slices.Repeat([]treaty.Dissent{{Finding: treaty.Breach, Party: "A"}}, 4),
		}
		c.s.Breaches = addVerdict(c.s.Breaches, index.FinalVerdict{ID: reversal.Amends, Verdict: breach}, nil)
		c.s.Breaches = addVerdict(c.s.Breaches, index.FinalVerdict{ID: treaty.Hash{2, i}, Verdict: reversal}, breach)
	}
	c.breaches()
	sent := slices.DeleteFunc(c.all, func(k alert.Condition) bool { return k.Kind != alert.BreachUndone || k.Silent })
	if len(sent) != 1 || !strings.Contains(sent[0].What, "no longer accuses party A: its ground is contested") {
		t.Errorf("%+v", sent)
	}
}
